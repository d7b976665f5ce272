package bankimport

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// Import reads banks' files for a shop.
type Import struct{ Sale *sale.Sale }

// row is a row of a statement that moves money for which an invoice may wait.
type row struct {
	*bankfile.Row
	*transfer           // as this row has it
	is        *transfer // that was known before; nil = none
	isCopy    bool      // an earlier file had this very row
	line      *Line
}

func (r *row) sighting() *sighting { return r.sightings[0] }

// reading is the work on one file.
type reading struct {
	Import
	house   *house
	known   *known
	formers *formers
	booked  map[string][]marks // of the credits that name a purchase, as far as they were needed
	writes  [][]write          // for each row those that belong into one transaction
	changed []*transfer        // that the file as a whole has told more about
	report  *Report
}

// Read writes the transfers of a file that are new, books those that are certain, and keeps the report. A file may come
// any number of times, also after a crash, and files may overlap. Files take turns, also among several shops.
func (im Import) Read(ctx context.Context, file *bankfile.File, who string) (*Report, error) {
	unlock, err := im.Sale.Store.Lock(ctx, "bank import")
	if err != nil {
		return nil, err
	}
	defer unlock()
	ctx = context.WithoutCancel(ctx)
	r, err := im.plan(ctx, file)
	if err != nil {
		return nil, err
	}
	if err := r.commit(); err != nil {
		return nil, err
	}
	checked, err := im.checkAll(ctx, who)
	if err != nil {
		return nil, err
	}
	if err := r.noteDays(file); err != nil {
		return nil, err
	}
	r.report.follow(append(r.changed, checked...))
	return r.report, im.keep(r.report)
}

// plan works out what a file changes, and writes nothing.
func (im Import) plan(ctx context.Context, file *bankfile.File) (r *reading, err error) {
	r = &reading{Import: im, report: &Report{}, booked: map[string][]marks{}}
	first, last := daysOf(file)
	from, until := (first-nearDays)*dayMillis, (last+nearDays)*dayMillis
	if r.house, err = im.readHouse(ctx); err != nil {
		return nil, err
	}
	if r.known, err = im.readKnown(ctx, from, until); err != nil {
		return nil, err
	}
	if r.formers, err = im.readFormers(ctx, from, until); err != nil {
		return nil, err
	}
	for i := range file.Statements {
		if err := r.add(ctx, &file.Statements[i]); err != nil {
			return nil, err
		}
	}
	for _, t := range r.known.coveredSums() {
		r.changed = append(r.changed, t)
		r.writes = append(r.writes, []write{
			func(tx *sql.Tx) error { return unlessGone(t.decide(tx, stateAside, hasDetails)) },
		})
	}
	for _, t := range r.known.toldApart(first, last) {
		r.changed, r.writes = append(r.changed, t), append(r.writes, []write{t.relist(t.otherwise, "")})
	}
	return r, nil
}

func unlessGone(err error) error {
	if errors.Is(err, ErrGone) {
		return nil
	}
	return err
}

// daysOf returns the first and the last day that a file's rows have.
func daysOf(file *bankfile.File) (first, last int64) {
	first, last = math.MaxInt32, math.MinInt32
	include := func(day time.Time) {
		if !day.IsZero() {
			first, last = min(first, dayOf(day)), max(last, dayOf(day))
		}
	}
	for _, s := range file.Statements {
		for i := range s.Rows {
			include(s.Rows[i].Day)
			include(s.Rows[i].ValueDay)
			if t := s.Rows[i].Former; t != nil {
				include(t.Day)
			}
		}
	}
	return first, last
}

// add works out what becomes of each row of a statement.
func (r *reading) add(ctx context.Context, s *bankfile.Statement) error {
	var lines []*Line
	var rows, cancelled []*row
	for _, ignored := range s.Ignored {
		lines = append(lines, &Line{File: s.Name, Line: ignored.Line, Outcome: Ignored, Reason: ignored.Reason})
	}
	for i, old := range r.formers.pair(s.Rows) {
		read := &s.Rows[i]
		line := NewLine(s, read)
		lines = append(lines, line)
		if old != nil && old.state == stateBooked && read.Former != nil && read.Former.Amount > 0 && read.IsDebit {
			old, read = nil, new(*read)
			read.Doubt = wasReadWrongly
		}
		switch {
		case old != nil:
			line.Outcome, line.Reason = Known, knownTexts[old.state]
		case read.State == bankfile.Booked:
			t, err := r.judge(ctx, r.house, read)
			if err != nil {
				return err
			}
			line.Reason = cmp.Or(read.Doubt, isOtherDebit)
			if t != nil {
				line.name(t.about.Payer, t.about.Text)
				rows = append(rows, &row{Row: read, transfer: t, line: line})
			}
		case read.State == bankfile.Unknown && read.Format == "csv" && !read.IsDebit:
			cancelled = append(cancelled, &row{Row: read, line: line})
		}
	}
	debits, err := r.takeBack(ctx, cancelled, rows)
	if err != nil {
		return err
	}
	rows = append(rows, debits...)
	r.known.pair(rows)
	copies := map[string]int{}
	for _, one := range rows {
		if err := r.doubtReread(ctx, one); err != nil {
			return err
		}
		r.place(one, copies[one.sighting().Print])
		copies[one.sighting().Print]++
	}
	slices.SortStableFunc(lines, func(a, b *Line) int { return a.Line - b.Line })
	r.report.Lines = append(r.report.Lines, lines...)
	return nil
}

// place makes a row a new transfer, or a sighting of its known one. before is the number of equal rows above it.
func (r *reading) place(one *row, before int) {
	s, t := one.sighting(), one.is
	var writes []write
	switch {
	case t == nil:
		t = new(*one.transfer)
		t.id = fmt.Sprint(s.Print, ".", len(r.known.by[s.printKeys()[0]]))
		t.sightings, t.takenBy = nil, []int{r.known.statement}
		rivals, isBlocked := r.known.rivals(s)
		isCopied := before > 0 && len(s.Names) > 0 && s.Batch == "" // as in two statements that were joined
		switch {
		case t.reason == sumOnly || t.reason == otherAccount:
		case isCopied || r.formers.mayHave(one) || r.known.mayBeSummed(s):
			t.reason = maybeTwice
		case isBlocked || len(rivals) > 0 && len(s.For) == 0:
			t.reason, t.otherwise = maybeTwice, t.reason
		default:
			writes = warnOf(rivals)
		}
		writes = append(writes, r.write(t, s.Format, "")...)
		one.line.Outcome, one.line.Reason = Listed, t.reasonText()
	case one.improves(t):
		if r.formers.mayHave(one) || r.known.mayBeSummed(s) {
			one.reason = maybeTwice
		} else if _, isBlocked := r.known.rivals(s); isBlocked {
			one.reason, one.otherwise = maybeTwice, one.reason
		}
		one.id = t.id
		writes = r.write(one.transfer, s.Format, t.state)
		t.state, t.reason, t.otherwise = stateOpen, one.reason, one.otherwise
		one.line.Outcome, one.line.Reason = Listed, one.reasonText()
	default:
		one.line.Outcome, one.line.Reason = Known, knownTexts[t.state]
	}
	one.line.transfer = t.id
	if !one.isCopy {
		r.known.add(t, s)
		writes = append(writes, s.write(t.id))
	}
	if writes != nil {
		r.writes = append(r.writes, writes)
	}
}

// improves reports whether a row has what an earlier file lacked to book its transfer. If that was the reference, it
// also brings back a transfer that staff have ignored. A copy can only end a doubt, as one about its file's balances.
func (r *row) improves(t *transfer) bool {
	if r.isCopy && t.reason != doubted {
		return false
	}
	if !t.namesInvoice() {
		return r.namesInvoice() && t.state != stateBooked && t.reason != otherAccount
	}
	return t.state == stateOpen && r.reason == unchecked &&
		slices.Contains([]reason{noCurrency, doubted, sumOnly, severalNamed}, t.reason)
}

// warnOf returns the statements that say of listed transfers that a later row may be the same payment.
func warnOf(rivals []*transfer) (writes []write) {
	for _, t := range rivals {
		if t.state == stateOpen && (t.reason == noReference || t.reason == otherReference) {
			writes = append(writes, t.relist(maybeTwice, t.reason))
		}
	}
	return writes
}

// rowsPerCommit bounds how long a large file keeps buyers from writing.
const rowsPerCommit = 100

func (r *reading) commit() error {
	for chunk := range slices.Chunk(r.writes, rowsPerCommit) {
		err := r.Sale.Store.Tx(func(tx *sql.Tx) error {
			for _, do := range slices.Concat(chunk...) {
				if err := do(tx); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
