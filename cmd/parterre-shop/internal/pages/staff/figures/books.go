package figures

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

const booksPath = "/staff/reports/books"

// booksPage closes the books, and has the house's numbers for the accounts.
type booksPage struct {
	ClosedDay string // the last one; "" = none
	Proposed  string // the end of the last month, if it is open
	Accounts  []journal.Numbering
	Parts     []journal.Numbering // and empty rows, for more
}

// emptyParts is how many more rates or tills can get a number at once.
const emptyParts = 4

func showBooks(v *frame.Visit) error {
	closed, err := v.Books.LastClosedDay(v.R.Context())
	if err != nil {
		return err
	}
	p := &booksPage{ClosedDay: closed}
	now := time.Now().In(v.Tickets.Zone)
	if monthEnd := now.AddDate(0, 0, -now.Day()).Format(time.DateOnly); monthEnd > p.ClosedDay {
		p.Proposed = monthEnd
	}
	if p.Accounts, p.Parts, err = v.Books.Numberings(v.R.Context()); err != nil {
		return err
	}
	p.Parts = append(p.Parts, make([]journal.Numbering, emptyParts)...)
	return v.Show("books", "Books", p)
}

// closeBooks asks first. Then it reads the provider's movements, so that they count on their own days.
func closeBooks(v *frame.Visit) error {
	if err := v.NeedRole(frame.BoxOffice); err != nil { // an admin without it cannot see the books
		return err
	}
	day, err := v.DayField("until", "“Close the books up to”")
	if err != nil {
		return err
	}
	if err := v.Sale.CheckClosing(v.R.Context(), day); err != nil {
		return closingError(err)
	}
	named := day.Format(time.DateOnly)
	if !v.IsSure() {
		return v.Ask(v.T("Close the books up to %s?", named), v.T("Yes, close them"),
			v.T("This cannot be undone."),
			v.T("A bank transfer or a fee that is read later for a closed day counts on the first open day. Import the "+
				"bank’s files for this period first."))
	}
	if err := v.Payouts.Import(v.R.Context()); err != nil {
		return providerFailed(v, err)
	}
	record := v.Change.Write(i18n.NewText("The books are closed up to %s.", named))
	if err := v.Sale.CloseBooks(day, record); err != nil {
		return closingError(err)
	}
	return v.Done(booksPath, "The books are closed up to %s.", named)
}

func closingError(err error) error {
	switch {
	case errors.Is(err, sale.ErrTooEarly):
		return frame.InvalidAt("until", "A day can be closed one hour after its end at the earliest.")
	case errors.Is(err, sale.ErrClosedLater):
		return frame.InvalidAt("until", "The books are closed up to a later day already.")
	case errors.Is(err, sale.ErrBooksInUse):
		return frame.Refuse(http.StatusConflict, "The books are in use, as during a backup, and were not closed. Try again.")
	}
	return err
}

func providerFailed(v *frame.Visit, err error) error {
	v.Log.Warn("the provider's fees, payouts or balance cannot be read", "error", err)
	return frame.Refuse(http.StatusServiceUnavailable,
		"The payment provider’s fees and payouts cannot be read, so nothing was done. Try again. If this lasts, the "+
			"shop’s operator must put it right, or turn their booking off with --no-provider-fees. The reason: %s",
		pay.Reason(err))
}

// readNumbers reads the rows of the form. The form of release 0.4.0 has one text instead.
func readNumbers(v *frame.Visit) (string, error) {
	accounts, parts, numbers := v.R.PostForm["account"], v.R.PostForm["part"], v.R.PostForm["number"]
	if len(parts) != len(accounts) || len(numbers) != len(accounts) {
		return "", frame.ErrIncomplete
	}
	if len(accounts) == 0 {
		return v.R.FormValue(journal.NumbersField), nil
	}
	rows := make([]journal.Numbering, len(accounts))
	for i, key := range accounts {
		rows[i] = journal.Numbering{Title: journal.TitleOf(key), Part: typed.Trim(parts[i]), Number: typed.Trim(numbers[i])}
	}
	return journal.NumbersText(rows)
}

func saveNumbers(v *frame.Visit) error {
	text, err := readNumbers(v)
	if err != nil {
		return err
	}
	if err := v.Books.SaveAccountNumbers(text); err != nil {
		return err
	}
	return v.Done(booksPath, "Saved.")
}

func numbersVersion(v *frame.Visit) (string, error) {
	numbers, err := v.Books.AccountNumbers(v.R.Context())
	if err != nil {
		return "", err
	}
	return frame.Digest(numbers), nil
}

func journalTable(ctx context.Context, v *frame.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
	if v.R.FormValue("as") == "xlsx" {
		return b.Journal(ctx, q, reports.MaxLines)
	}
	return b.Journal(ctx, q, reports.MaxJournalPage)
}

// overdueReading is the age at which the daily reading of the provider's movements must have failed.
const overdueReading = 2 * 24 * time.Hour

func balancesTable(ctx context.Context, v *frame.Visit, b *reports.Books, q *reports.Query) (*reports.Table, error) {
	t, err := b.Balances(ctx, q)
	if err != nil {
		return nil, err
	}
	hasMoneyAtPayPal, err := v.Payouts.HasMoneyAtPayPal(ctx)
	if err != nil {
		return nil, err
	}
	if hasMoneyAtPayPal {
		t.Notes = append(t.Notes, i18n.NewText("Some payments have stayed at PayPal, whose fees and payouts are not in "+
			"the books. Ask Stripe to settle PayPal payments in your Stripe balance."))
	}
	readAt, err := v.Payouts.ReadAt(ctx)
	if readAt == 0 {
		t.Notes = append(t.Notes, i18n.NewText("The payment provider’s fees and payouts are not in the books."))
	} else if at := time.UnixMilli(readAt); at.Before(q.Until) && time.Since(at) > overdueReading {
		t.Notes = append(t.Notes, i18n.NewText(
			"The payment provider’s fees and payouts were last read on %s. Tell the shop’s operator.",
			at.In(b.Zone).Format(time.DateOnly)))
	}
	return t, err
}

// maxDownloadTime bounds how long a file of the journal may take. Such files are written one after the other.
const maxDownloadTime = 30 * time.Minute

// streamJournal sends the journal as CSV or as a ledger file, while it is read.
func streamJournal(v *frame.Visit, q *reports.Query, isLedger bool) (err error) {
	ctx, cancel := context.WithTimeout(v.R.Context(), maxDownloadTime)
	defer cancel()
	if !isLedger {
		return frame.StreamCSV(v, "journal", func(out io.Writer, d reports.Dialect) error {
			return v.Books.WriteJournalCSV(ctx, q, out, d)
		})
	}
	var provider map[string]int64
	if q.IncludesNow() && v.Payouts.IsOn() {
		if err = v.Payouts.Import(ctx); err == nil {
			provider, err = v.Payouts.Balance(ctx)
		}
		if err != nil {
			return providerFailed(v, err)
		}
	}
	return frame.SendFile(v, "books.journal", "text/plain; charset=utf-8", func(out io.Writer) error {
		return v.Books.WriteLedger(ctx, q, out, provider)
	})
}
