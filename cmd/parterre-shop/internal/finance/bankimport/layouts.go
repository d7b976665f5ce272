package bankimport

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/personaldata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

// Layout is a row of bank_layouts: what staff have said of the columns of one bank's CSV files.
type Layout struct {
	bankfile.Columns
	Headings []string `json:"headings"`
	At       int64    `json:"-"` // when it was saved
}

// Layouts returns the layouts that are saved, the oldest first.
func (im Import) Layouts(ctx context.Context) (all []Layout, err error) {
	for scan := range im.Sale.Store.Rows(ctx, `select at, columns from bank_layouts order by at, layout`) {
		var l Layout
		var columns string
		err := scan(&l.At, &columns)
		if err == nil {
			err = json.Unmarshal([]byte(columns), &l)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, l)
	}
	return all, nil
}

// ForgetLayout deletes a layout, so that its next file asks for the columns again.
func (im Import) ForgetLayout(layout string) error {
	return im.Sale.Store.ExecTx(`delete from bank_layouts where layout = $1`, layout)
}

// Parse works like [bankfile.Read] with some layouts.
func Parse(content []byte, layouts []Layout) (*bankfile.File, error) {
	var named []bankfile.Columns
	for i := range layouts {
		named = append(named, layouts[i].Columns)
	}
	return bankfile.Read(content, named...)
}

// ToConfirm returns the layouts of a file whose rows staff have to see each time: see [bankfile.Statement.Lookalike].
// That it has only credits they have to say anew.
func ToConfirm(file *bankfile.File, layouts []Layout) (unsure []Layout) {
	for _, l := range layouts {
		if slices.ContainsFunc(file.Statements, func(s bankfile.Statement) bool { return s.Lookalike == l.Layout }) {
			l.HasOnlyCredits = false
			unsure = append(unsure, l)
		}
	}
	return unsure
}

// Draft is a row of bank_drafts: a file that waits until staff have named its columns. Nothing of it is booked.
type Draft struct {
	ID      string
	Tried   []Layout // are not saved yet; the last is the one that staff are at
	content string
}

// maxDrafts bounds the files that wait. A new one pushes the oldest out.
const maxDrafts = 5

// KeepDraft keeps a file, sealed, for use within [personaldata.BankDraft]. Tried are layouts to change or to confirm.
func (im Import) KeepDraft(content []byte, tried ...Layout) (id string, err error) {
	id = rand.Text()
	sealed := im.Sale.Store.Seal(string(content), "draft", id)
	return id, im.Sale.Store.Tx(func(tx *sql.Tx) error {
		_, err := tx.Exec(`delete from bank_drafts where draft not in (select draft from bank_drafts order by at desc
			limit $1)`, maxDrafts-1)
		if err == nil {
			_, err = tx.Exec(`insert into bank_drafts (draft, at, content, tried) values ($1, $2, $3, $4)`,
				id, jobs.Now(), sealed, im.seal(tried, "tried", id))
		}
		return err
	})
}

// Draft returns a file that waits; nil = there is none, or its time is over.
func (im Import) Draft(ctx context.Context, id string) (*Draft, error) {
	var at int64
	var content, tried []byte
	err := im.Sale.Store.QueryRowContext(ctx, `select at, content, tried from bank_drafts where draft = $1`, id).
		Scan(&at, &content, &tried)
	if err != nil {
		return nil, store.Optional(err)
	}
	if at < jobs.Now()-personaldata.BankDraft.Milliseconds() {
		return nil, im.DropDraft(id)
	}
	d := &Draft{ID: id}
	if d.content, err = im.Sale.Store.Unseal(content, "draft", id); err != nil {
		return nil, err
	}
	return d, im.unseal(tried, "tried", id, &d.Tried)
}

const dropDraft = `delete from bank_drafts where draft = $1`

// DropDraft deletes a file that waits.
func (im Import) DropDraft(id string) error { return im.Sale.Store.ExecTx(dropDraft, id) }

// Preview is how a draft is read with the columns that were named so far.
type Preview struct {
	// Unsure has the columns that staff are at, with their meanings so far as the guess; nil = there are none.
	Unsure *bankfile.Unsure
	File   *bankfile.File // nil = it cannot be read yet
	Wrong  error          // as of [bankfile.Read], if that is no doubt about columns
}

// Preview reads a draft with the saved layouts and the tried ones.
func (d *Draft) Preview(saved []Layout) *Preview {
	content, layouts := []byte(d.content), slices.Concat(saved, d.Tried)
	for i := range d.Tried {
		layouts[len(saved)+i].IsOnTrial = true
	}
	file, err := Parse(content, layouts)
	if unsure, is := errors.AsType[*bankfile.Unsure](err); is {
		return &Preview{Unsure: unsure}
	}
	p := &Preview{Wrong: err}
	if err == nil {
		p.File = file
	}
	if len(d.Tried) > 0 {
		last := &d.Tried[len(d.Tried)-1]
		p.Unsure = last.ColumnsIn(content, layouts)
		if p.Unsure != nil {
			p.Unsure.Guess, p.Unsure.Doubts = last.Columns, nil
			p.Unsure.Asked = askedIn(p.File, last.Layout)
		}
	}
	return p
}

// maxAnswers bounds the answers that a preview offers to change.
const maxAnswers = 100

// askedIn returns the phrases in a file's statements of one layout, each once. The file may be nil.
func askedIn(file *bankfile.File, layout string) (all []bankfile.Phrase) {
	for i := 0; file != nil && i < len(file.Statements); i++ {
		for _, p := range file.Statements[i].Asked {
			if file.Statements[i].AskedOf == layout && len(all) < maxAnswers &&
				!slices.ContainsFunc(all, func(other bankfile.Phrase) bool { return other.Key == p.Key }) {
				all = append(all, p)
			}
		}
	}
	return all
}

// ColumnsIn returns the columns and sample rows of a file with this layout; nil = the file has another.
func (l *Layout) ColumnsIn(content []byte, others []Layout) *bankfile.Unsure {
	unnamed := Layout{Columns: bankfile.Columns{Layout: l.Layout, Meanings: make([]bankfile.Meaning, len(l.Meanings))}}
	_, err := Parse(content, append(slices.Clone(others), unnamed))
	if unsure, is := errors.AsType[*bankfile.Unsure](err); is && unsure.Guess.Layout == l.Layout {
		return unsure
	}
	return nil
}

// Try notes how the columns of a draft are to be read. It saves nothing for other files.
func (im Import) Try(d *Draft, of *bankfile.Unsure, named *bankfile.Columns) error {
	l := Layout{Columns: *named}
	for i, c := range of.Columns {
		l.HasMinus = l.HasMinus || c.HasMinus && l.Meanings[i] == bankfile.OfAmount
		l.Headings = append(l.Headings, c.Heading)
	}
	d.Tried = append(slices.DeleteFunc(d.Tried, func(other Layout) bool { return other.Layout == l.Layout }), l)
	return im.Sale.Store.ExecTx(`update bank_drafts set tried = $2 where draft = $1`,
		d.ID, im.seal(d.Tried, "tried", d.ID))
}

// SaveLayouts saves what was tried for all files of these layouts, and deletes the draft.
func (im Import) SaveLayouts(d *Draft) error {
	return im.Sale.Store.Tx(func(tx *sql.Tx) error {
		for i := range d.Tried {
			d.Tried[i].ForgetPayers()
			_, err := tx.Exec(`insert into bank_layouts (layout, at, columns) values ($1, $2, $3)
				on conflict (layout) do update set at = $2, columns = $3`, d.Tried[i].Layout, jobs.Now(), asJSON(&d.Tried[i]))
			if err != nil {
				return err
			}
		}
		return store.Statement(dropDraft, d.ID)(tx)
	})
}
