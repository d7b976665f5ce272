package bankimport

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

// The outcomes of rows. Each row has one.
const (
	Booked  i18n.Label = "Booked"
	Listed  i18n.Label = "Listed"
	Known   i18n.Label = "Already known"
	Ignored i18n.Label = "Ignored"
)

// Report says what became of each row of a file.
type Report struct {
	ID    string
	Lines []*Line
}

// Line is a row of a file in a report.
type Line struct {
	File     string     `json:"file,omitempty"` // in a ZIP file
	Line     int        `json:"line"`
	Day      time.Time  `json:"day,omitzero"`
	Amount   int64      `json:"amount,omitempty"` // below 0 = a debit; 0 = it is no payment
	Currency string     `json:"currency,omitempty"`
	Outcome  i18n.Label `json:"outcome"`
	Reason   i18n.Label `json:"reason,omitempty"`
	Purchase string     `json:"purchase,omitempty"` // for which it was booked, or the first of them
	// Payer and Text are left out for a debit that has nothing to do with invoices, such as a salary.
	Payer string `json:"payer,omitempty"`
	Text  string `json:"text,omitempty"`

	transfer string // that it is; "" = none
}

// NewLine returns the line of a row. It is ignored so far, with a reason if the bank has not booked it.
func NewLine(s *bankfile.Statement, r *bankfile.Row) *Line {
	l := &Line{File: s.Name, Line: r.Line, Day: r.Day, Amount: r.Amount, Currency: r.Currency, Outcome: Ignored}
	if r.IsDebit {
		l.Amount = -l.Amount
	} else {
		l.name(r.Payer, r.Text)
	}
	switch r.State {
	case bankfile.Pending:
		l.Reason = isPending
	case bankfile.Unknown:
		l.Reason = isNotBooked
	case bankfile.Booked:
	}
	return l
}

// name gives the line a payer and a text, or as much of them as it takes to know the row.
func (l *Line) name(payer, text string) {
	l.Payer, l.Text = fmt.Sprintf("%.70s", payer), fmt.Sprintf("%.140s", text)
}

// Count returns the number of rows with an outcome.
func (r *Report) Count(o i18n.Label) (count int) {
	for _, l := range r.Lines {
		if l.Outcome == o {
			count++
		}
	}
	return count
}

// follow gives the lines what was decided about their transfers. Of several lines with one transfer the last that was
// listed counts, and the others are known.
func (r *Report) follow(decided []*transfer) {
	last := map[string]*Line{}
	for _, l := range r.Lines {
		switch earlier := last[l.transfer]; {
		case earlier == nil:
			last[l.transfer] = l
		case l.Outcome == Listed:
			earlier.Outcome, earlier.Reason, last[l.transfer] = Known, isRepeated, l
		}
	}
	for _, t := range decided {
		switch l := last[t.id]; {
		case l == nil:
		case t.state == stateBooked:
			l.Outcome, l.Reason, l.Purchase = Booked, isCertain, t.purchases[0]
		case t.state == stateOpen:
			l.Outcome, l.Reason = Listed, t.reasonText()
		default:
			l.Outcome, l.Reason = Known, t.reasonText()
		}
	}
}

func (im Import) keep(r *Report) error {
	r.ID = rand.Text()
	return im.Sale.Store.ExecTx(`insert into bank_reports (report, at, lines) values ($1, $2, $3)`,
		r.ID, jobs.Now(), im.seal(r.Lines, "report", r.ID))
}

// Report returns the report of a file that was read; nil = there is none, or it has expired.
func (im Import) Report(ctx context.Context, id string) (*Report, error) {
	var sealed []byte
	err := im.Sale.Store.QueryRowContext(ctx, `select lines from bank_reports where report = $1`, id).Scan(&sealed)
	if err != nil {
		return nil, store.Optional(err)
	}
	r := &Report{ID: id}
	return r, im.unseal(sealed, "report", id, &r.Lines)
}
