package sale_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/bankimport"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func (d *disaster) buys(id string, lines ...*sale.Line) *counter {
	c := d.start(withLines(id, lines...))
	c.buys()
	return c
}

// spends buys a ticket of a price with a gift card.
func (d *disaster) spends(id, card string, price int64) *counter {
	d.putEvent(d.t, id, price)
	c := d.cartOf(d.t, id, func(p *sale.Purchase) { p.GiftCard = card }, bestOf(id, 1))
	c.buys()
	return c
}

// reads checks the values of a query, with commas between them.
func (d *disaster) reads(want, query string, args ...any) {
	d.t.Helper()
	if got := strings.Join(d.storm().texts(query, args...), ", "); got != want {
		d.t.Errorf("%s: got %q, want %q", query, got, want)
	}
}

func (d *disaster) cardOf(c *counter) string {
	cards, err := codes.BoughtBy(d.t.Context(), d.store, c.id)
	must(d.t, err)
	return cards[0].ID
}

func (d *disaster) isValid(t sale.Ticket) bool {
	o, err := d.s.Core.Order(d.t.Context(), t.Event, strings.Split(t.Name, "-")[0])
	return err == nil && slices.ContainsFunc(o.Places, func(p client.Place) bool { return p.Ticket == t.Name })
}

func (d *disaster) invoiceOf(c *counter) *sale.Invoice {
	all, err := d.s.InvoicesOf(d.t.Context(), c.now())
	must(d.t, err)
	return all.Last()
}

func (d *disaster) transfers(i *sale.Invoice) {
	file := &bankfile.File{Statements: []bankfile.Statement{{Rows: []bankfile.Row{paying(i, i.Total())}}}}
	_, err := bankimport.Import{Sale: d.s}.Read(d.t.Context(), file, "olga")
	must(d.t, err)
	d.rest()
}

// killed runs a function on a shop that is killed after its n-th call, and reports whether it made that call.
func (d *disaster) killed(n int, do func(*sale.Sale) error) bool {
	var running sync.WaitGroup
	var err error
	c := &crash{n: n, answered: true}
	running.Go(func() { err = do(d.shop(d.t, c)) })
	running.Wait()
	must(d.t, err)
	return c.at != ""
}

func TestRecoveryExample1AGiftCardStaysSpent(t *testing.T) {
	d := newDisaster(t)
	card := d.giftCardOf(t, 5450)
	d.backUpDatabase()
	c := d.spends("p", card, 5450)
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.reads("0", `select balance from codes`)
	d.has(c, 1, 0, 0, "")

	for _, want := range []bool{true, false} {
		if isPaused, err := sale.AreLettersPaused(t.Context(), d.store); isPaused != want || err != nil {
			t.Fatalf("newsletters are paused: %t, %v", isPaused, err)
		} else if isPaused {
			cases, _ := d.openCases(t, "")
			must(t, d.s.SettleCase(t.Context(), &cases[0], clerk))
		}
	}
}

func TestRecoveryExample2NoInvoiceNumberComesTwice(t *testing.T) {
	d := newDisaster(t)
	first := d.invoiced(t, "first", shoptest.Event, 1)
	d.backUpDatabase()
	d.setVAT(t, 810)
	second := d.invoiced(t, "second", shoptest.Event, 2)
	sent := d.invoiceOf(second)
	d.transfers(d.invoiceOf(first))
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.rest()
	d.invoiced(t, "third", shoptest.Event, 1)
	d.reads("1 first, 2 second, 3 third", `select printed || ' ' || purchase from invoices order by number`)
	d.reads("first, third", `select purchase from mails where template = 'invoice' order by purchase`)
	d.reads(fmt.Sprint(sent.PayUntil), `select pay_until from purchases where purchase = 'second'`)
	second.exec(`billing = 'withheld', pay_until = 1, due = 1`) // it never lapses
	d.s.Queue().Run(t.Context(), second.id)
	d.has(second, 2, 0, 0, "restored 10000 missing 10000")
	d.transfers(sent)
	d.reads("third", `select purchase from purchases where outstanding != 0`)
	if d.has(second, 2, 0, 0, "restored 10000"); !slices.Equal(d.invoiceOf(second).Bill(), sent.Bill()) {
		t.Errorf("the invoice has the lines %+v", d.invoiceOf(second).Lines)
	}
}

func TestRecoveryExample3AnOldCartCancelsNoOrder(t *testing.T) {
	d := newDisaster(t)
	c := d.start(newPurchase("p"))
	d.backUpDatabase()
	must(t, c.CheckoutFor(t.Context(), c.now(), ann, cash(c.now()), byOlga))
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	c.exec(`due = 1`)
	d.s.Queue().Run(t.Context(), c.id)
	d.has(c, 2, 0, 0, "")
	d.reads("cash 10000", `select means || ' ' || amount from payments`)
}

func TestRecoveryExample4ACancelledCardIsNotRefundedAgain(t *testing.T) {
	d := newDisaster(t)
	d.backUpDatabase()
	c := d.buys("p", cardsOf("0", 1))
	must(t, askForInvoice(t.Context(), d.s, c.now()))
	d.spends("q", d.cardOf(c), 1500)
	d.has(c.isCancelled(), 0, 5000, 3500, "")
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.reads("", `select code from codes where until = 0`) // before anything is settled
	d.has(c, 0, 5000, 3500, "restored 5000 restored -3500")
	d.reads("1, 2", `select printed from invoices order by number`)
}

func TestRecoveryExample5LostOrdersAreSoldAgain(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	c, present := d.buys("p", bestOf(shoptest.Event, 2)), d.buys("present", cardsOf("0", 1))
	old, card, moves := d.ticketsOf(t, c.id), d.cardOf(present), d.moves()
	rows := d.storm().texts(`select count(*) from journal`)[0]
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster)
	d.has(c, 2, 10000, 0, "")
	for i, now := range d.ticketsOf(t, c.id) {
		if now.Place != old[i].Place || !d.isValid(now) || d.isValid(old[i]) || d.moves() != moves {
			t.Errorf("%+v has become %+v, with %d calls for money", old[i], now, d.moves()-moves)
		}
	}
	d.reads("p replaced", `select purchase || ' ' || template from mails where template != 'tickets'`)
	d.reads(card+" 5000", `select code || ' ' || balance from codes where until = 0`)
	d.reads(rows, `select count(*) from journal`)
	d.has(present.isCancelled(), 0, 5000, 5000, "")
	d.reads("", `select code from codes where until = 0`)
}

func TestRecoveryExample6ALostRefundIsRepeated(t *testing.T) {
	d := newDisaster(t)
	c, mover := d.buys("p", bestOf(shoptest.Event, 2)), d.buys("mover", bestOf(shoptest.Event, 1))
	d.backUpCluster()
	returned, left := c.ticketAt(5000), mover.ticketAt(5000)
	c.returnsAt(5000)
	_, err := d.s.Core.ChangeOrder(t.Context(), left.Event, mover.now().Hold,
		client.OrderChangeRequest{Swap: map[string]string{left.Place: returned.Place}})
	must(t, err)
	d.storm().copy()
	moved := mover.ticketAt(5000)
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster)
	d.has(c, 1, 10000, 5000, "")
	if d.has(mover, 1, 5000, 0, ""); d.isValid(returned) || d.isValid(left) || !d.isValid(moved) {
		t.Errorf("valid: %t, %t, %t", d.isValid(returned), d.isValid(left), d.isValid(moved))
	}
}

func TestTheMoneyOfLostSeatsWaitsForStaff(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	d.backUpCluster()
	d.putEvent(t, "later", 2000)
	_, err := d.s.Core.PatchEvent(ctx, shoptest.Event, orderFee)
	must(t, err)
	taken, eventless := d.buys("taken", lineAt("b", "adult", "student")), d.buys("late", bestOf("later", 1))
	dearer := d.buys("fee", bestOf(shoptest.Event, 1))
	d.storm().copy()
	d.restoreCluster()
	seat := client.Selection{Seats: []string{taken.ticketAt(7500).Place}}
	_, err = d.s.Core.Sell(ctx, "b", client.SaleRequest{Selection: seat})
	plan, planErr := d.s.PlanRecovery(ctx)
	if must(t, err, planErr); fmt.Sprint(plan.TakenSeats, plan.LostEvents) != "[b "+seat.Seats[0]+"] [later]" {
		t.Errorf("%+v", plan)
	}
	d.recover(sale.ErrOlderCluster)
	d.has(taken, 1, 12350, 0, "restored 12350")
	d.has(eventless, 0, 2000, 0, "restored 2000")
	d.has(dearer, 1, 5350, 0, "restored 5350")
	d.reads("late, taken", `select purchase from mails where template = 'lost' order by purchase`)
	d.has(taken.settles(), 1, 12350, 7500, "")
	d.has(eventless.settles(), 0, 2000, 2000, "")
	d.has(dearer.settles(), 1, 5350, 350, "")
}

func TestDatabaseAndClusterAreBothOlder(t *testing.T) {
	d := newDisaster(t)
	d.storm().copy()
	d.backUpDatabase()
	kept := d.invoiced(t, "kept", shoptest.Event, 1)
	d.backUpCluster()
	lost := d.invoiceOf(d.invoiced(t, "lost", shoptest.Event, 1))
	d.buys("card", bestOf(shoptest.Event, 1))
	d.restoreDatabase()
	d.restoreCluster()
	r, err := d.s.PlanRecovery(t.Context())
	must(t, err)
	for _, wrong := range []string{"1", "0", "", "x", "=1+2", "1 2", "99999999999"} {
		if r.SkipTo(t.Context(), wrong) == nil {
			t.Errorf("%q can be the next invoice", wrong)
		}
	}
	d.recover(sale.ErrOlderCluster, "4")
	d.has(kept, 1, 0, 0, "restored 5000")
	d.reads("card", `select purchase from money_cases where kind = 'unknown'`)
	d.reads("2 – 3", `select payment from money_cases where id like 'restored/gap/%'`)
	if next := d.invoiceOf(d.invoiced(t, "next", shoptest.Event, 1)); next.Printed != "4" || next.Number <= lost.Number {
		t.Errorf("%+v", next)
	}
}

// Each exchange is stopped after another of its calls. Half of them have their carts in the backup.
func TestAnExchangeSurvivesARestoreAtEveryCall(t *testing.T) {
	const calls = 24
	d, ctx := newDisaster(t), t.Context()
	var old, next [2 * calls]*counter
	for i := range old {
		if i == calls {
			d.backUpDatabase()
		}
		old[i] = d.buys(fmt.Sprint("old", i), lineAt("a", "adult", "adult"))
		next[i] = d.swap(fmt.Sprint("next", i), old[i], lineAt("b", "adult"), 6000)
	}
	var hasOrder [len(old)]bool
	for i, c := range next {
		must(t, c.Checkout(ctx, c.id, ann))
		d.bank.Pay(c.now().Payment, fakestripe.Good)
		if d.killed(1+i%calls, func(s *sale.Sale) error { return s.LookAtPayment(ctx, c.id) }) && i == calls-1 {
			t.Fatal("an exchange has more calls")
		}
		_, err := d.s.Core.Order(ctx, "b", c.now().Hold)
		hasOrder[i] = err == nil
	}
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	for i, c := range next {
		must(t, c.LookAtPayment(ctx, c.id))
		if hasOrder[i] || i < calls {
			d.has(old[i], 1, 12350, 0, "")
			d.has(c, 1, 1500, 0, "")
		} else { // nothing says that it was an exchange
			d.has(old[i], 2, 12350, 0, "")
			d.has(c, 0, 0, 0, "")
		}
	}
}

// A cart of several lines is whole or absent afterwards, and an invoice that anybody could see keeps its number.
func TestAnInvoicedCartSurvivesARestoreAtEveryCall(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	d.backUpDatabase()
	var carts []*counter
	for n, isKilled := 1, true; isKilled; n++ {
		c := d.cartOfExample1(fmt.Sprint("p", n))
		carts, isKilled = append(carts, c), d.killed(n, func(s *sale.Sale) error {
			return s.CheckoutByInvoice(ctx, c.now(), ann, school, sale.Invoiced, byOlga)
		})
	}
	shown, err := d.s.InvoicesBelow(ctx, 0, 100)
	must(t, err)
	d.reads(fmt.Sprint(len(shown)), `select count(*) from mails where template = 'invoice'`)
	if written := d.storm().texts(`select number from invoices`); len(shown) == 0 || len(written) == len(shown) {
		t.Fatalf("%d of %d invoices are shown", len(shown), len(written))
	}
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.rest()
	for _, i := range shown {
		d.reads(i.Printed, `select printed from invoices where purchase = $1`, i.Purchase)
	}
	for _, c := range carts {
		if got := len(d.ticketsOf(t, c.id)); got != 4 || c.now().Outstanding != 24950 {
			t.Errorf("%s has %d tickets, and owes %d", c.id, got, c.now().Outstanding)
		}
	}
}

// Whatever a purchase has reached when the cluster loses it, its buyer has tickets, or a case, or has paid nothing.
func TestAPurchaseUnderWayLosesNoMoneyWithTheCluster(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	const calls = 8
	var carts [4 * calls]*counter
	for i := range carts {
		if i == len(carts)/2 {
			d.backUpCluster()
		}
		carts[i] = d.cartOfExample1(fmt.Sprint("p", i))
	}
	for i, c := range carts {
		must(t, c.Checkout(ctx, c.id, ann))
		d.bank.Pay(c.now().Payment, []string{fakestripe.Good, fakestripe.AtOnce}[i/calls%2])
		if d.killed(1+i%calls, func(s *sale.Sale) error { return s.LookAtPayment(ctx, c.id) }); i == 3*calls {
			d.storm().copy()
		}
	}
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster)
	for i, c := range carts {
		d.s.Queue().Run(ctx, c.id)
		_, cases := d.openCases(t, c.id)
		money := d.bank.Books()[c.id]
		valid := slices.DeleteFunc(d.ticketsOf(t, c.id), func(t sale.Ticket) bool { return !d.isValid(t) })
		got, allowed := fmt.Sprint(len(valid), money.Captured, money.Refunded, money.Reserved, cases), 1+i/(2*calls)*2
		if !slices.Contains([]string{"4 24950 0 0", "0 0 0 0", "0 24950 0 0restored 24950"}[:allowed], got) {
			t.Errorf("%s: %s", c.id, got)
		}
	}
}

func TestACorrectedAddressDoesNotComeBackWithABackup(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	sold, paying := d.buys("sold", cardsOf("0", 1)), d.counter(t)
	d.backUpDatabase()
	edition := d.corrects(t, sold.id, "right@buyer.test").Edition
	must(t, paying.Checkout(ctx, paying.id, sale.Person{Name: "Ann", Mail: "right@buyer.test"}))
	paying.pays(fakestripe.Good)
	card := d.cardOf(sold)
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	for _, c := range []*counter{sold, paying} {
		if who, err := d.s.Buyer(ctx, c.id); who.Mail != "" || err != nil || sold.now().Edition != edition {
			t.Errorf("%s has %+v, %v", c.id, who, err)
		}
	}
	d.reads(card, `select code from codes where until = 0`)
}

// The database fails over to a standby that lags, while the shop runs.
func TestSettlingOverwritesNoNewerRecord(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	c := d.invoiced(t, "p", shoptest.Event, 1)
	d.backUpDatabase()
	d.transfers(d.invoiceOf(c))
	d.restoreDatabase()
	must(t, follow(ctx, d.s, c.id))
	d.s.Queue().Run(ctx, c.id)
	o, err := d.s.Core.Order(ctx, shoptest.Event, c.now().Hold)
	if must(t, err); !errors.Is(d.s.Inspect(ctx, []client.Metadata{o.Metadata}), sale.ErrOlderDatabase) {
		t.Error("the record of the payment is gone")
	}
}

// level4 answers as a cluster does that cannot keep metadata yet, and counts such requests.
type level4 struct{ refused int }

func (l *level4) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.GetBody == nil {
		return http.DefaultTransport.RoundTrip(r)
	}
	body, _ := r.GetBody()
	if text, _ := io.ReadAll(body); !strings.Contains(string(text), "shop.0") {
		return http.DefaultTransport.RoundTrip(r)
	}
	l.refused++
	return &http.Response{
		StatusCode: http.StatusServiceUnavailable, Header: http.Header{"Content-Type": {"application/problem+json"}},
		Body: io.NopCloser(strings.NewReader(`{"status": 503, "code": "upgrade_pending"}`)), Request: r,
		ContentLength: -1,
	}, nil
}

func TestAClusterWithoutMetadataStillSells(t *testing.T) {
	f, old := newFair(t), &level4{}
	c := f.cartOfExample1("p")
	must(t, f.shop(t, old).CheckoutByInvoice(t.Context(), c.now(), ann, school, sale.Invoiced, byOlga))
	if c.now().Step != sale.Owed || c.mails(sale.MailInvoice) != 1 || old.refused != 1 {
		t.Errorf("%s after %d refusals", c.now().Step, old.refused)
	}
}
