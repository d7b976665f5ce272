package reports_test

import (
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
)

// oddName has all that hledger or a spreadsheet gives a meaning to.
const oddName = "=a  b; [2020-01-01], date:x\n    assets:x  1 CHF"

// house has the books of two days in Zurich, on which two tickets are sold, and one is returned.
type house struct {
	*reports.Books
	t *testing.T
}

func newHouse(t *testing.T) *house {
	t.Parallel()
	h := &house{&reports.Books{Store: newStore(t), Zone: zone(t, "Europe/Zurich")}, t}
	row := func(kind, debit, credit string, amount, vat int64) journal.Row {
		r := journal.Row{Kind: kind, Debit: debit, Credit: credit, Currency: "CHF", Amount: amount, VAT: vat}
		if kind == journal.KindSale {
			r.Event, r.Rate = "gala", 260
		}
		return r
	}
	fee := row(journal.KindSale, journal.Buyers, journal.Fees, 350, 9)
	paid := row(journal.KindPayment, journal.Provider, journal.Buyers, 10050, 0)
	h.post("a", h.at(1, 23), row(journal.KindSale, journal.Buyers, journal.Tickets, 9700, 246), fee, paid)
	h.post("a", h.at(2, 0), row(journal.KindSale, journal.Buyers, journal.Tickets, 4800, 122), fee, paid,
		row(journal.KindRefund, journal.Buyers, journal.Provider, 4900, 0))
	h.exec(`insert into events (event, revision, chart, name, starts_at, currency, state)
		values ('gala', 1, '', '', $1, 'CHF', 'on_sale')`, time.UnixMilli(h.at(20, 0)).UTC())
	h.exec(`insert into purchases (purchase, step, created, event, request) values ('a', 'done', 1, 'gala', '{}')`)
	h.pays("float", "cash", 200_00, "Foyer")
	h.pays("closing", "closing", -1_50, "Foyer")
	return h
}

// at returns an hour of a day in March 2026.
func (h *house) at(day, hour int) int64 {
	return time.Date(2026, 3, day, hour, 0, 0, 0, h.Zone).UnixMilli()
}

func (h *house) days(first, last int) *reports.Query {
	return &reports.Query{From: time.UnixMilli(h.at(first, 0)), Until: time.UnixMilli(h.at(last+1, 0))}
}

func (h *house) exec(query string, args ...any) {
	h.t.Helper()
	if _, err := h.Store.Exec(query, args...); err != nil {
		h.t.Fatal(err)
	}
}

func (h *house) post(subject string, at int64, rows ...journal.Row) {
	h.t.Helper()
	if err := h.Store.Tx(func(tx *sql.Tx) error { return journal.Post(tx, subject, at, rows...) }); err != nil {
		h.t.Fatal(err)
	}
}

// pays books a drawer's own money on the second day.
func (h *house) pays(id, means string, amount int64, till string) {
	h.t.Helper()
	h.exec(`insert into payments (payment, at, booked, means, amount, currency, till)
		values ($1, $2, $2, $3, $4, 'CHF', $5)`, id, h.at(2, 12), means, amount, till)
}

func (h *house) csv(table *reports.Table, err error) string { return csvOf(h.t, table, err) }

func (h *house) ledger(q *reports.Query, provider map[string]int64) string {
	h.t.Helper()
	var file strings.Builder
	if err := h.WriteLedger(h.t.Context(), q, &file, provider); err != nil {
		h.t.Fatal(err)
	}
	return file.String()
}

func TestTheMoneyOfAGiftCardComesInOnce(t *testing.T) {
	h := newHouse(t)
	pays := func(by string) journal.Row {
		return journal.Row{Kind: journal.KindPayment, Debit: by, Credit: journal.Buyers, Currency: "CHF", Amount: 75_00}
	}
	h.post("card", h.at(3, 10), pays(journal.Provider))
	h.post("tickets", h.at(3, 11), pays(journal.GiftCards))
	const want = `Day,Means,Till,Paid,Given back,Takings,Currency
2026-03-03,Gift card,,75.00,0.00,0.00,CHF
2026-03-03,Payment provider,,75.00,0.00,75.00,CHF
`
	if got := h.csv(h.Payments(t.Context(), h.days(3, 3))); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestTheReportsOfTheJournal(t *testing.T) {
	h := newHouse(t)
	ctx, both := t.Context(), h.days(1, 2)
	err := h.SaveAccountNumbers("tickets 2,6 % = 3200\r\n\r\ntickets = 3000\ncash  Foyer=1001\nbuyers = 1100")
	if err != nil {
		t.Fatal(err)
	}
	others := *both
	others.Allowed = []string{"other:*"}
	const orders = "Day,Order,Event,Total,Without a rate of VAT,Net at 2.6\u00a0%,VAT 2.6\u00a0%,Payment provider,Cash," +
		"Card terminal,Bank transfer,Gift card,Moved between orders,At the till,Not paid,Currency,Invoice,Gift cards sold," +
		"Donations\n2026-03-01,a,gala,100.50,0.00,97.95,2.55,100.50,0.00,0.00,0.00,0.00,0.00,0.00,0.00,CHF,,0.00,0.00\n"
	for name, c := range map[string][2]string{
		"the journal": {
			h.csv(h.Journal(ctx, h.days(2, 2), 4)),
			`Day,Voucher,Kind,Debit,Credit,Amount,VAT rate,VAT,Currency,Event,Event’s date,Till,Invoice
2026-03-02,a/2,refund,1100,provider,49.00,,0.00,CHF,,,,
2026-03-02,a/2,sale,3200,1100,49.00,2.6,1.24,CHF,gala,2026-03-20,,
2026-03-02,closing,closing,till_differences,1001,1.50,,0.00,CHF,,,Foyer,
2026-03-02,float,cash,1001,safe,200.00,,0.00,CHF,,,Foyer,
`,
		},
		"by day": {h.csv(h.JournalByDay(ctx, h.days(1, 1))), `Day,Debit,Credit,Amount,VAT rate,VAT,Currency,Till
2026-03-01,1100,3200,97.00,2.6,2.46,CHF,
2026-03-01,1100,fees,3.50,2.6,0.09,CHF,
2026-03-01,provider,1100,100.50,,0.00,CHF,
`},
		"balances": {h.csv(h.Balances(ctx, h.days(2, 2))), `Account,Name,VAT rate,Till,Debit,Credit,Currency
provider,Payment provider,,,51.50,0.00,CHF
1001,Cash,,Foyer,198.50,0.00,CHF
safe,Floats and cash to the safe,,,0.00,200.00,CHF
vat,Output VAT,2.6,,0.00,1.31,CHF
3200,Tickets,2.6,,0.00,46.78,CHF
fees,Booking fees,2.6,,0.00,3.41,CHF
till_differences,Cash differences,,,1.50,0.00,CHF
`},
		"a refund leaves the day of the sale alone": {h.csv(h.Orders(ctx, h.days(1, 1))), orders},
		"and has a row on its own day": {
			h.csv(h.Orders(ctx, both)),
			orders + "2026-03-02,a,gala,-49.00,0.00,-47.76,-1.24,-49.00,0.00,0.00,0.00,0.00,0.00,0.00,0.00,CHF,,0.00,0.00\n",
		},
		"payments": {h.csv(h.Payments(ctx, both)), `Day,Means,Till,Paid,Given back,Takings,Currency
2026-03-01,Payment provider,,100.50,0.00,100.50,CHF
2026-03-02,Cash differences,Foyer,0.00,1.50,-1.50,CHF
2026-03-02,Floats and cash to the safe,Foyer,200.00,0.00,0.00,CHF
2026-03-02,Payment provider,,0.00,49.00,-49.00,CHF
`},
		"another organiser sees no payment": {h.csv(h.Payments(ctx, &others)), "Day,Means,Till,Paid,Given back,Takings\n"},
		"and no order":                      {fmt.Sprint(strings.Count(h.csv(h.Orders(ctx, &others)), "\n")), "1"},
		"the ledger file": {h.ledger(h.days(2, 2), nil), `decimal-mark .

2026-03-02 opening balances
    assets:provider  100.50 CHF
    liabilities:vat:2.6  -2.55 CHF
    income:tickets:2.6  -94.54 CHF
    income:fees:2.6  -3.41 CHF

2026-03-02 a/2
    assets:buyers  49.00 CHF  ; kind:refund
    assets:provider  -49.00 CHF  ; kind:refund
    assets:buyers  -49.00 CHF  ; kind:sale, event:gala
    income:tickets:2.6  47.76 CHF  ; kind:sale, event:gala
    liabilities:vat:2.6  1.24 CHF  ; kind:sale, event:gala

2026-03-02 closing
    assets:cash:Foyer  -1.50 CHF  ; kind:closing
    expenses:till_differences  1.50 CHF  ; kind:closing

2026-03-02 float
    assets:cash:Foyer  200.00 CHF  ; kind:cash
    assets:safe  -200.00 CHF  ; kind:cash
`},
	} {
		if diff := cmp.Diff(c[1], c[0]); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestALongJournalIsRefusedOrStreamed(t *testing.T) {
	h := newHouse(t)
	h.pays("odd", "cash", 1, oddName)
	q := h.days(1, 2)
	if _, err := h.Journal(t.Context(), q, 7); !errors.Is(err, reports.ErrTooMuch) ||
		!strings.Contains(err.Error(), "more than 7 rows") {
		t.Errorf("eight rows: %v", err)
	}
	var streamed strings.Builder
	err := h.WriteJournalCSV(t.Context(), q, &streamed, reports.Dialect{})
	if want := "\ufeff" + h.csv(h.Journal(t.Context(), q, 8)); err != nil || streamed.String() != want ||
		!strings.Contains(want, `"'=a  b;`) {
		t.Errorf("%s, want %s: %v", &streamed, want, err)
	}
	const escaped = "assets:cash:%3Da %20b%3B %5B2020-01-01%5D%2C date%3Ax%0A %20%20%20assets%3Ax %201 CHF  0.01 CHF"
	if file := h.ledger(q, nil); !strings.Contains(file, escaped) {
		t.Error(file)
	}
}

func TestBalancesSayFromWhenTheyAreExact(t *testing.T) {
	h := newHouse(t)
	for opened, wanted := range map[int64]bool{1: false, h.at(2, 9): true} {
		h.exec(`update shop set books_opened = $1`, opened)
		table, err := h.Balances(t.Context(), h.days(1, 1))
		if err != nil || strings.Contains(fmt.Sprint(table.Notes), "exact from 2026-03-02 on") != wanted {
			t.Errorf("opened at %d: %v: %v", opened, table, err)
		}
	}
}

func TestFaultyAccountNumbersAreRefusedWithTheirLine(t *testing.T) {
	h := newHouse(t)
	for _, line := range []string{
		"tickets", "tickets =", "tickets = =1+1", "tickets = 32 00", "seats = 1", "= 1", "tickets x = 1", "bank 2.6 = 1",
		"fees 2.60 = 2",
	} {
		refusal, is := errors.AsType[*i18n.Refusal](h.SaveAccountNumbers("fees 2.6 = 1\n\n" + line))
		if !is || refusal.Field != "numbers" || !strings.HasPrefix(refusal.Error(), "Line 3") {
			t.Errorf("%q: %v", line, refusal)
		}
	}

	text, err := h.AccountNumbers(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if text != "" {
		t.Errorf("%q was saved", text)
	}
}

func TestADrawerIsAssertedFromItsLastCount(t *testing.T) {
	h := newHouse(t)
	q := h.days(2, 2)
	q.Until = time.Now().Add(time.Hour)
	asserts := func(when, figure string) {
		t.Helper()
		if file := h.ledger(q, nil); !strings.Contains(file, "assets:cash:Foyer  0.00 CHF = "+figure+" CHF") {
			t.Errorf("%s, want %s: %s", when, figure, file)
		}
	}
	asserts("before any count is kept", "198.50")
	shop, foyer := salestub.Complete(&sale.Sale{Store: h.Store}), sale.Payment{Till: "Foyer", Currency: "CHF"}
	first, second, toSafe := foyer, foyer, foyer
	first.ID, second.ID, toSafe.ID, toSafe.Amount = "first", "second", "safe", -50_00
	err := errors.Join(shop.CloseTill(first, 198_00, 198_50), shop.CloseTill(second, 190_00, 198_00),
		shop.CloseTill(first, 198_00, 198_50), shop.MoveCash(toSafe, "")) // the first form comes twice
	if err != nil {
		t.Fatal(err)
	}
	asserts("after two counts", "140.00")
	h.exec(`delete from payments where payment = 'float'`)
	asserts("after a row is lost", "140.00")
}
