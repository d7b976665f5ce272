package sale_test

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/bankimport"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

// transfer lets a bank's file list a payment for a purchase. A file that comes again books nothing.
func (l *life) transfer(p *sale.Purchase, amount int64) {
	l.act(func(s *sale.Sale) error {
		invoices, err := s.InvoicesOf(l.t.Context(), p)
		if err != nil {
			return err
		}
		paid := bankfile.Statement{Rows: []bankfile.Row{saletest.Paying(&invoices[0], amount)}}
		_, err = bankimport.Import{Sale: s}.Read(l.t.Context(), &bankfile.File{Statements: []bankfile.Statement{paid, paid}}, "olga")
		return err
	})
}

func transferAll(l *life, p *sale.Purchase) { l.transfer(p, p.Outstanding) }

func letLapse(l *life, _ *sale.Purchase) {
	if err := saletest.NoteStatement(l.DB); err != nil {
		l.t.Fatal(err)
	}
	l.set(l.id, `pay_until = 1`)
}

func transferHalf(l *life, p *sale.Purchase) {
	if len(p.Payments) == 0 {
		l.transfer(p, p.Outstanding/2)
	} else {
		letLapse(l, p)
	}
}

func transferWhenReminded(l *life, p *sale.Purchase) {
	var reminders int64
	l.read(&reminders, `select count(*) from mails where purchase = $1 and template = 'payment_reminder'`, l.id)
	if reminders > 0 {
		transferAll(l, p)
		return
	}
	l.set(l.id, fmt.Sprint(`pay_until = `, jobs.Now()))
	l.wake(l.id)
}

func returnAndTransfer(l *life, p *sale.Purchase) {
	if p.Outstanding < p.Amount {
		transferAll(l, p)
		return
	}
	l.act(func(s *sale.Sale) error { return saletest.ReturnFirst(l.t.Context(), s, p) })
}

// giveCashBack books the cash that a buyer gets back for a ticket.
func (l *life) giveCashBack() {
	l.act(func(s *sale.Sale) error {
		cases, err := s.CasesOf(l.t.Context(), l.id)
		if err != nil || len(cases) != 1 {
			return fmt.Errorf("%v: %v", cases, err)
		}
		return s.PayCase(l.t.Context(), &cases[0], sale.Cash, "Foyer", saletest.ByOlga)
	})
}

// checkInvoices checks that a purchase's invoices add up to what it costs, and that codes are shown once it is paid.
func (l *life) checkInvoices(p *sale.Purchase, cost int64) {
	l.t.Helper()
	invoices, err := l.NewShop(l.t, http.DefaultTransport).InvoicesOf(l.t.Context(), p)
	if err != nil {
		l.t.Fatal(err)
	}
	if p.Billing == "" && l.story.invoice == nil {
		return
	}
	var total, mails int64
	for i := range invoices {
		total += invoices[i].Total()
	}
	l.read(&mails, `select count(*) from mails where purchase = $1 and template = 'invoice'`, l.id)
	if total != cost || len(invoices) == 0 || mails != int64(len(invoices)) ||
		p.HidesCodes() != (cost == 0 || p.Outstanding > 0) {
		l.t.Errorf("%s, killed at %s: %d invoices of %d in %d mails for %d; %s", l.id, l.crash.At, len(invoices), total,
			mails, cost, p.Billing)
	}
}

// checkNumbers checks that no number of an invoice is missing, and returns the last one.
func checkNumbers(w *saletest.World, t *testing.T) (last int64) {
	t.Helper()
	var count, next int64
	err := w.DB.QueryRow(`select count(*), coalesce(max(number), 0), (select invoices from shop) from invoices`).
		Scan(&count, &last, &next)
	if err != nil || count != last || next != last {
		t.Errorf("%d invoices, the last is %d, the shop has counted %d: %v", count, last, next, err)
	}
	return last
}

func TestFiftyInvoicesAtOnceHaveFiftyNumbersThoughShopsAreKilled(t *testing.T) {
	w := saletest.NewWorld(t)
	const invoices = 50
	var lives sync.WaitGroup
	for i := range invoices {
		c := &saletest.Crash{Call: 1 + i%6, Answered: i%4 == 1}
		if i%2 == 0 {
			c.At = "never"
		}
		l := &life{World: w, t: t, story: stories["pays-an-invoice"], id: fmt.Sprint("class", i), crash: c}
		lives.Go(func() {
			l.live()
			l.check()
		})
	}
	lives.Wait()
	if last := checkNumbers(w, t); last != invoices {
		t.Errorf("%d invoices", last)
	}
}

func TestTheTillsMoneyGoesBackIfTheCoreRefusesThePlaces(t *testing.T) {
	w := saletest.NewWorld(t)
	ctx, shop := t.Context(), w.NewShop(t, http.DefaultTransport)
	if err := shop.Start(ctx, saletest.NewPurchase("p1")); err != nil {
		t.Fatal(err)
	}
	cart := w.Purchase(t, "p1")
	l := &life{World: w, t: t, id: "p1", crash: &saletest.Crash{Call: 1}}
	l.act(func(s *sale.Sale) error {
		return s.CheckoutFor(ctx, cart, sale.Person{}, saletest.Cash(cart), saletest.ByOlga)
	})
	if err := shop.Core.Release(ctx, cart.Event, cart.Hold); err != nil {
		t.Fatal(err)
	}
	l.wake("p1")
	if _, cases := w.CasesFor(t, "p1"); cases != "give_back 10000" || w.Purchase(t, "p1").Step != jobs.Failed {
		t.Errorf("staff see %q", cases)
	}
}

// overdueWith makes an invoice of Monday, 20 to 26 days ago, that was due on Friday, and imports statements. Each has
// the first and the last of its days, counted from that Monday. An empty account is the invoice's.
func overdueWith(
	t *testing.T, w *saletest.World, shop *sale.Sale, account string, statements [][2]int,
) (*sale.Purchase, *sale.Invoice) {
	t.Helper()
	p, invoice := withheldIn(w, t, shop)
	monday := time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, -20)
	for monday.Weekday() != time.Monday {
		monday = monday.AddDate(0, 0, -1)
	}
	noon := monday.Add(12 * time.Hour)
	must(t, w.DB.ExecTx(`update invoices set at = $1`, noon.UnixMilli()))

	for _, days := range statements {
		period := bankfile.Period{
			Account: cmp.Or(account, invoice.Account.IBAN),
			First:   monday.AddDate(0, 0, days[0]), Last: monday.AddDate(0, 0, days[1]),
		}
		file := &bankfile.File{Statements: []bankfile.Statement{{Periods: []bankfile.Period{period}}}}
		_, err := bankimport.Import{Sale: shop}.Read(t.Context(), file, "olga")
		must(t, err)
	}

	must(t, w.DB.ExecTx(`update purchases set pay_until = $1, due = 1`, noon.AddDate(0, 0, 4).UnixMilli()))
	return w.Finish(t, p.ID), invoice
}

func TestAnInvoiceLapsesOnceStatementsCoverItsWorkingDays(t *testing.T) {
	w := saletest.NewWorld(t)
	p, _ := overdueWith(t, w, w.NewShop(t, http.DefaultTransport), "", [][2]int{{7, 8}, {0, 4}})
	if p.Billing != sale.Lapsed {
		t.Errorf("the order is %s", p.Billing)
	}
}

func TestAnInvoiceDoesNotLapseWithoutItsStatements(t *testing.T) {
	for name, c := range map[string]struct {
		account    string
		statements [][2]int
	}{
		"none":            {},
		"another account": {"DE89370400440532013000", [][2]int{{0, 20}}},
		"earlier days":    {"", [][2]int{{-5, 7}}},
		"later days":      {"", [][2]int{{1, 20}}},
		"a missing day":   {"", [][2]int{{0, 1}, {3, 20}}},
	} {
		t.Run(name, func(t *testing.T) {
			w := saletest.NewWorld(t)
			shop := w.NewShop(t, http.DefaultTransport)
			p, invoice := overdueWith(t, w, shop, c.account, c.statements)
			if _, cases := w.CasesFor(t, p.ID); p.Billing != sale.Withheld || cases != "missing 10000" {
				t.Fatalf("the order is %s, and staff see %q", p.Billing, cases)
			}

			paid := bankfile.Statement{Rows: []bankfile.Row{saletest.Paying(invoice, p.Outstanding)}}
			file := &bankfile.File{Statements: []bankfile.Statement{paid}}
			_, err := bankimport.Import{Sale: shop}.Read(t.Context(), file, "olga")
			must(t, err)
			p = w.Finish(t, p.ID)
			if _, cases := w.CasesFor(t, p.ID); p.Billing != sale.Invoiced || cases != "" {
				t.Errorf("after the import, the order is %s, and staff see %q", p.Billing, cases)
			}
		})
	}
}

func TestAnInvoiceDoesNotLapseWhileATotalMayHaveItsPayment(t *testing.T) {
	w := saletest.NewWorld(t)
	shop := w.NewShop(t, http.DefaultTransport)
	p, _ := withheldIn(w, t, shop)
	must(t, saletest.NoteStatement(w.DB))

	total := bankfile.Row{
		State: bankfile.Booked, Day: time.Now().UTC().Truncate(24 * time.Hour), Amount: p.Outstanding + 500,
		Currency: "CHF", IsSum: true,
	}
	file := &bankfile.File{Statements: []bankfile.Statement{{Rows: []bankfile.Row{total}}}}
	_, err := bankimport.Import{Sale: shop}.Read(t.Context(), file, "olga")
	must(t, err)

	must(t, w.DB.ExecTx(`update purchases set pay_until = 1, due = 1`))
	p = w.Finish(t, p.ID)
	if p.Billing != sale.Withheld {
		t.Errorf("the order is %s", p.Billing)
	}
}

func TestAnInvoiceDoesNotLapseWhileItsPaymentIsListed(t *testing.T) {
	w := saletest.NewWorld(t)
	ctx, shop := t.Context(), w.NewShop(t, http.DefaultTransport)
	p, invoice := withheldIn(w, t, shop)
	must(t, saletest.NoteStatement(w.DB))
	tooMuch := bankfile.Statement{Rows: []bankfile.Row{saletest.Paying(invoice, p.Outstanding+1)}}
	_, err := bankimport.Import{Sale: shop}.Read(ctx, &bankfile.File{Statements: []bankfile.Statement{tooMuch}}, "olga")
	if err := errors.Join(err, shop.Store.ExecTx(`update purchases set pay_until = 1, due = 1`)); err != nil {
		t.Fatal(err)
	}
	p = w.Finish(t, p.ID)
	if p.Billing != sale.Withheld || p.Outstanding != invoice.ToPay {
		t.Errorf("the order is %s, and %d are open", p.Billing, p.Outstanding)
	}
}

func TestAnInvoiceDoesNotLapseWhileAPaymentFromBeforeTwoExchangesIsListed(t *testing.T) {
	w := saletest.NewWorld(t)
	shop := w.NewShop(t, http.DefaultTransport)
	p, _ := withheldIn(w, t, shop)
	must(t, saletest.NoteStatement(w.DB))
	for _, statement := range []string{
		`insert into purchases (purchase, step, created, event, language, request)
			values ('first', 'done', 1, 'gala', 'en', '{}'), ('second', 'done', 1, 'gala', 'en', '{"instead":"first"}')`,
		`insert into transfers (transfer, at, amount, currency, format, name) values ('t', 1, 1, 'CHF', 'csv', '')`,
		`insert into transfer_purchases (transfer, purchase) values ('t', 'first')`,
		`update purchases set pay_until = 1, due = 1, request = '{"instead":"second",' || substr(request, 2)
			where purchase = 'p1'`,
	} {
		if err := shop.Store.ExecTx(statement); err != nil {
			t.Fatal(err)
		}
	}
	p = w.Finish(t, p.ID)
	if p.Billing != sale.Withheld {
		t.Errorf("the order is %s", p.Billing)
	}
}

// withheldIn sells the purchase p1 on an invoice, without its codes.
func withheldIn(w *saletest.World, t *testing.T, shop *sale.Sale) (*sale.Purchase, *sale.Invoice) {
	t.Helper()
	if err := shop.Start(t.Context(), saletest.NewPurchase("p1")); err != nil {
		t.Fatal(err)
	}
	err := shop.CheckoutByInvoice(t.Context(), w.Purchase(t, "p1"), sale.Person{Name: "Anna"}, saletest.School,
		sale.Withheld, saletest.ByOlga)
	p := w.Purchase(t, "p1")
	invoices, notFound := shop.InvoicesOf(t.Context(), p)
	if err := errors.Join(err, notFound); err != nil {
		t.Fatal(err)
	}
	return p, &invoices[0]
}

// A debit with the reference may be the same money on its way back, whichever file is read first.
func TestTicketsWaitUntilStaffHaveDecidedAboutADebit(t *testing.T) {
	w := saletest.NewWorld(t)
	ctx, shop := t.Context(), w.NewShop(t, http.DefaultTransport)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	p, invoice := withheldIn(w, t, shop)
	credit := saletest.Paying(invoice, p.Outstanding)
	debit := credit
	debit.IsDebit = true
	files := bankimport.Import{Sale: shop}
	_, err := files.Read(ctx, &bankfile.File{Statements: []bankfile.Statement{{Rows: []bankfile.Row{credit, debit}}}}, "olga")
	must(err)
	p = w.Finish(t, "p1")
	if p.Outstanding != 0 || !p.HidesCodes() {
		t.Fatalf("%d are open, and the order is %s", p.Outstanding, p.Billing)
	}
	listed, err := files.Listed(ctx, 0, 10)
	must(err)
	must(files.SetAside(ctx, []string{listed[0].ID}))
	p = w.Finish(t, "p1")
	if p.HidesCodes() {
		t.Error("the tickets still wait")
	}
}
