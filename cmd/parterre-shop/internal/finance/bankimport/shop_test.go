package bankimport

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	ownIBAN   = "CH9300762011623852957"
	otherIBAN = "DE89370400440532013000"
)

// references are those of the invoices 1 to 5, as version 0.3.0 made them.
var references = []string{"", "RF741", "RF472", "RF203", "RF904", "RF635"}

// shop has unpaid invoices of CHF 100.00. Its cluster does not answer, so purchases stay as the import leaves them.
type shop struct {
	*testing.T
	Import
	invoices int
}

func openShop(t *testing.T, invoices int) *shop {
	down := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	t.Cleanup(down.Close)
	core, err := client.New(client.Options{Endpoints: []string{down.URL}, Attempts: 1})
	s := &shop{T: t}
	s.must(err)
	s.Sale = salestub.Complete(&sale.Sale{
		Store: storetest.Open(t, storetest.Database(t)), Core: core, Log: slog.New(slog.DiscardHandler),
		Pay: &stripe.Client{URL: down.URL, HTTP: down.Client()},
	})
	return s.anew(t, invoices)
}

// anew empties the shop for another case, and gives it new invoices. A database for each case is slow on PostgreSQL.
func (s *shop) anew(t *testing.T, invoices int) *shop {
	s = &shop{T: t, Import: s.Import}
	for _, table := range []string{"sightings", "transfer_purchases", "transfers", "payments", "invoices", "purchases"} {
		s.exec(`delete from ` + table)
	}
	for i := range invoices {
		s.bill(references[i+1], "CHF", ownIBAN)
	}
	return s
}

func (s *shop) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *shop) exec(statement string, args ...any) {
	s.Helper()
	s.must(s.Sale.Store.ExecTx(statement, args...))
}

// bill adds an unpaid invoice of 100.00, whose purchase is p and its number.
func (s *shop) bill(reference, currency, iban string) {
	s.Helper()
	s.invoices++
	id := fmt.Sprint("p", s.invoices)
	s.exec(`insert into purchases (purchase, step, created, event, language, request, payment, billing, currency, amount,
		outstanding) values ($1, 'owed', 1, 'gala', 'en', '{}', 'invoice', 'withheld', $2, 10000, 10000)`, id, currency)
	s.exec(`insert into invoices (number, printed, reference, purchase, at, currency, bill, to_pay, pay_until, account,
		address) values ($1, $2, $3, $4, 1, $5, '[]', 10000, 0, $6, $7)`, s.invoices, fmt.Sprint(s.invoices), reference, id,
		currency, asJSON(remittance.Account{IBAN: iban}), s.seal(remittance.Address{Name: "Schule"}, "address", id))
}

var today = time.Date(2025, 12, 26, 0, 0, 0, 0, time.UTC)

// credit returns a booked row of CSV. Each change is called with it.
func credit(francs int64, text string, changes ...func(*bankfile.Row)) bankfile.Row {
	r := bankfile.Row{Format: "csv", State: bankfile.Booked, Day: today, Amount: 100 * francs, Currency: "CHF", Text: text}
	for _, change := range changes {
		change(&r)
	}
	return r
}

func debit(r *bankfile.Row)    { r.IsDebit = true }
func reversal(r *bankfile.Row) { r.IsReversal = true }
func asSum(r *bankfile.Row)    { r.IsSum = true }

func elsewhere(r *bankfile.Row) { r.Account = otherIBAN }
func inEuros(r *bankfile.Row)   { r.Currency = "EUR" }

// on moves the day and the value day some days from today.
func on(day, value int) func(*bankfile.Row) {
	return func(r *bankfile.Row) { r.Day, r.ValueDay = today.AddDate(0, 0, day), today.AddDate(0, 0, value) }
}

func from(payer string) func(*bankfile.Row) { return func(r *bankfile.Row) { r.Payer = payer } }

func in(format string, names ...string) func(*bankfile.Row) {
	return func(r *bankfile.Row) { r.Format, r.Names, r.Account = format, names, ownIBAN }
}

func fileOf(statements ...[]bankfile.Row) *bankfile.File {
	file := &bankfile.File{}
	for _, rows := range statements {
		file.Statements = append(file.Statements, bankfile.Statement{Rows: rows})
	}
	return file
}

// read reads a file, and checks that each row has an outcome and a reason.
func (s *shop) read(file *bankfile.File) *Report {
	s.Helper()
	r, err := s.Read(s.Context(), file, "olga")
	s.must(err)
	rows := 0
	for _, part := range file.Statements {
		rows += len(part.Rows) + len(part.Ignored)
	}
	counted := r.Count(Booked) + r.Count(Listed) + r.Count(Known) + r.Count(Ignored)
	if counted != rows || len(r.Lines) != rows {
		s.Errorf("%d rows have %d lines and %d outcomes", rows, len(r.Lines), counted)
	}
	for _, l := range r.Lines {
		if l.Reason == "" {
			s.Errorf("%+v has no reason", l)
		}
	}
	return r
}

// readText reads a file of a bank that gives its debits a minus.
func (s *shop) readText(content string) *Report {
	s.Helper()
	file, err := bankfile.Read([]byte(content))
	if u, is := errors.AsType[*bankfile.Unsure](err); is && strings.HasPrefix(u.Doubts[0].Error(), "No amount has a sign") {
		u.Guess.HasMinus = true
		file, err = bankfile.Read([]byte(content), u.Guess)
	}
	s.must(err)
	return s.read(file)
}

func (s *shop) listed() []Entry {
	s.Helper()
	list, err := s.Listed(s.Context(), 0, 100)
	s.must(err)
	return list
}

// stands returns the francs that are booked for each invoice, and after a bar the sums and reasons on the list.
func (s *shop) stands() string {
	s.Helper()
	paid, err := s.Sale.Store.Texts(s.Context(), `select cast(cast(coalesce((select sum(amount) from payments m
		where m.purchase = i.purchase), 0) as bigint) / 100 as text) from invoices i order by number`)
	s.must(err)
	listed, err := s.Sale.Store.Texts(s.Context(), `select cast(amount / 100 as text) || ' ' || reason from transfers
		where state = 'open' order by amount, reason`)
	s.must(err)
	return strings.TrimSpace(strings.Join(paid, " ") + " | " + strings.Join(listed, ", "))
}

func (s *shop) has(want string) {
	s.Helper()
	if got := s.stands(); got != want {
		s.Errorf("the shop has %q, want %q", got, want)
	}
}
