package reports_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// close closes the books up to a day in March 2026.
func (h *house) close(day int) {
	h.t.Helper()
	if err := (&sale.Sale{Store: h.Store, Zone: h.Zone}).CloseBooks(time.UnixMilli(h.at(day, 0)).In(h.Zone)); err != nil {
		h.t.Fatal(err)
	}
}

// files returns the files of all reports from the journal.
func (h *house) files(q *reports.Query) []string {
	h.t.Helper()
	var journal strings.Builder
	if err := h.WriteJournalCSV(h.t.Context(), q, &journal, reports.Dialect{}); err != nil {
		h.t.Fatal(err)
	}
	all := []string{journal.String(), h.csv(h.Journal(h.t.Context(), q, reports.MaxLines)), h.ledger(q, nil)}
	for _, report := range []func(context.Context, *reports.Query) (*reports.Table, error){
		h.JournalByDay, h.Balances, h.Orders, h.Invoices, h.Payments,
	} {
		all = append(all, h.csv(report(h.t.Context(), q)))
	}
	return all
}

func TestClosedDaysStayAsTheyAreInAnotherTimeZone(t *testing.T) {
	for _, name := range []string{"UTC", "America/New_York", "Asia/Kolkata"} {
		t.Run(name, func(t *testing.T) {
			h := newHouse(t)
			h.exec(`insert into invoices (number, purchase, at, currency, bill, to_pay, pay_until, account, address)
				values (1, 'a', $1, 'CHF', '[]', 0, 0, '{}', $2)`, h.at(2, 0), []byte{0})
			h.close(30) // with the night in which the clocks are put forward
			h.post("provider/late", h.at(30, 12),
				journal.Row{Kind: journal.KindPayout, Debit: journal.Payouts, Credit: journal.Provider, Currency: "CHF", Amount: 1})
			closed := func() [][]string {
				return [][]string{h.files(h.days(1, 1)), h.files(h.days(2, 30)), h.files(h.days(1, 30))}
			}
			before := closed()

			h.Zone = zone(t, name)
			for _, day := range []int{30, 31} {
				if diff := cmp.Diff(before, closed()); diff != "" {
					t.Errorf("before closing day %d: %s", day, diff)
				}
				if file := h.files(h.days(31, 31))[0]; !strings.Contains(file, "\n2026-03-31,provider/late/1,") {
					t.Errorf("the first open day lacks the late row: %s", file)
				}
				h.close(day)
			}
			if diff := cmp.Diff(before, closed()); diff != "" {
				t.Error(diff)
			}
			if file := h.files(h.days(31, 31))[0]; !strings.Contains(file, "\n2026-03-31,provider/late/1,") {
				t.Errorf("the day that was closed in the new zone lacks the late row: %s", file)
			}
		})
	}
}

func TestAReportReachesBeyondTheLastDayOfALeapYear(t *testing.T) {
	h := newHouse(t)
	q := h.days(1, 1)
	q.Until = q.Until.AddDate(100, 0, 0) // beyond the changes of the clocks that a zone's file lists one by one
	if _, err := h.Sales(t.Context(), q); err != nil {
		t.Error(err)
	}
}

func TestAClosedRowIsTheSameInEveryPeriod(t *testing.T) {
	h := newHouse(t)
	h.exec(`insert into invoices (number, printed, purchase, at, currency, bill, to_pay, pay_until, account, address)
		values (1, 'R-1', 'a', $1, 'CHF', '[]', 0, 0, '{}', $2)`, h.at(2, 15), []byte{0})
	h.exec(`update purchases set cart_event = 'matinee', sold_at = $1`, h.at(2, 0))
	h.close(2)
	for name, file := range map[string]func(*reports.Query) string{
		"journal": func(q *reports.Query) string { return h.csv(h.Journal(t.Context(), q, reports.MaxLines)) },
		"orders":  func(q *reports.Query) string { return h.csv(h.Orders(t.Context(), q)) },
	} {
		first, both := file(h.days(1, 1)), file(h.days(1, 2))
		if second, isSame := strings.CutPrefix(both, first); !isSame || !strings.Contains(second, ",R-1") {
			t.Errorf("%s has of the first day\n%sand of both\n%s", name, first, both)
		}
	}
}
