package sale_test

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"runtime/pprof"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// forgetful is a network that drops idempotency keys, as after a day.
type forgetful struct{}

func (forgetful) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Header.Get("Idempotency-Key") != "" {
		r = r.Clone(r.Context())
		r.Header.Set("Idempotency-Key", rand.Text())
	}
	return http.DefaultTransport.RoundTrip(r)
}

// story is what a buyer does.
type story struct {
	keptFee int64 // stays due for other lines, though the core has given it back

	card                   string
	leaves, tooLate, lapse bool
	after                  func(context.Context, *sale.Sale, *sale.Purchase) error // once there are tickets
	parks                  bool                                                    // takes a place in the car park, too
	season                 bool                                                    // buys the same seats at several events
	wanted                 *sale.Purchase                                          // buys something else
	elsewhere              bool                                                    // after is done by others
	followed               bool                                                    // the copier tells the shop of after, too
	changes                bool                                                    // goes back from the payment page, and removes a seat
	till                   bool                                                    // is paid at the till
	invoice                func(*life, *sale.Purchase)                             // happens while its invoice is open
	// begin is another beginning than a form, with the help of tickets that were bought before: as in the story had.
	begin func(context.Context, *sale.Sale, *sale.Purchase, string) error
	had   string // "" = it needs none
	fails bool   // though it has such a beginning
	// meanwhile happens while the payment page is open, and outcome is what an exchange comes to.
	meanwhile func(*life)
	outcome   string
	inSwap    func(*life) // happens once an exchange was judged for the last time
	// taps fill its cart at the till.
	taps []func(context.Context, *sale.Sale, string) error
	// edits returns the next change of the cart, or nil. keeps is what the seller has at the end; 0 = it is not checked.
	edits func(*life, *sale.Purchase) *sale.CartChange
	keeps int64
	// trouble happens at the bank just before after. Then days pass, and cases are what is left for staff.
	trouble func(*fakestripe.Provider)
	days    int
	cases   string
}

var stories = map[string]story{
	"pays":                    {card: fakestripe.Good},
	"comes-by-car":            {card: fakestripe.Good, parks: true},
	"changes-the-cart":        {card: fakestripe.Good, changes: true},
	"pays-at-once":            {card: fakestripe.AtOnce},
	"bank-changes-its-mind":   {card: fakestripe.Good, lapse: true},
	"pays-with-a-stolen-card": {card: fakestripe.Stolen},
	"leaves-the-cart":         {leaves: true},
	"never-pays":              {tooLate: true},
	"pays-too-late":           {card: fakestripe.Good, tooLate: true},
	"returns-a-ticket":        {card: fakestripe.Good, after: returnOne},
	"returns-all-at-once":     {card: fakestripe.AtOnce, after: returnAll, days: 2},
	"box-office-cancels-one":  {card: fakestripe.Good, after: cancelOne, elsewhere: true},
	"gets-a-cheaper-seat":     {card: fakestripe.Good, after: cheaperSeat, followed: true},
	"pays-at-the-till":        {card: fakestripe.Good, till: true, after: saletest.ReturnFirst, cases: "give_back 5000"},
	"exchanges-places":        {card: fakestripe.Good, begin: exchange, had: "pays"},
	"takes-a-friends-ticket":  {begin: takeOver, had: "pays"},

	"swaps-one-for-two": {card: fakestripe.Good, begin: swaps(1, 2), had: "pays", outcome: "1 for 10000, 2 for 5000"},
	"swaps-two-for-one": {begin: swaps(2, 1), had: "pays", outcome: "0 for 5000, 1 for 0"},
	"swaps-at-the-till": {till: true, begin: swaps(1, 2), had: "pays", outcome: "1 for 10000, 2 for 0"},
	"swaps-a-season":    {begin: swaps(1, 1), had: "buys-a-season"},
	"swaps-and-returns": {card: fakestripe.Good, begin: swaps(1, 2), had: "pays", after: returnEvery, outcome: "1 for 5000, 0 for 0"},
	"swaps-a-ticket-that-is-passed-on": {
		card: fakestripe.Good, begin: swaps(1, 2), had: "pays", meanwhile: passOnOld, fails: true, outcome: "1 for 10000, 0 for 0",
	},
	"swaps-a-ticket-that-is-inside": {
		card: fakestripe.Good, begin: swaps(1, 2), had: "pays", meanwhile: letOldIn, fails: true, outcome: "2 for 10000, 0 for 0",
	},

	"pays-an-invoice":           {card: fakestripe.Good, invoice: transferAll},
	"pays-half-of-an-invoice":   {card: fakestripe.Good, invoice: transferHalf, cases: "missing 5000"},
	"is-reminded-of-an-invoice": {card: fakestripe.Good, invoice: transferWhenReminded},
	"never-pays-an-invoice":     {card: fakestripe.Good, invoice: letLapse},
	"is-ill-before-paying":      {card: fakestripe.Good, invoice: returnAndTransfer},
	"asks-for-an-invoice":       {card: fakestripe.Good, after: saletest.AskForInvoice},
	"gets-cash-back":            {card: fakestripe.Good, till: true, after: saletest.ReturnFirst},

	"pays-slowly":        {card: fakestripe.Slow},
	"bank-says-no-later": {card: fakestripe.Bounced},
	"refund-fails-later": {
		card: fakestripe.Closed, after: saletest.ReturnFirst, days: 3, cases: "refund_failed 5000",
	},
	"refund-is-refused": {
		card: fakestripe.AtOnce, after: saletest.ReturnFirst, trouble: payOut, cases: "refund_refused 5000",
	},
	"refund-comes-after-its-500": {card: fakestripe.Good, after: saletest.ReturnFirst, trouble: saletest.FailNow, days: 1},
	"is-charged-back":            {card: fakestripe.Disputed, after: saletest.ReturnFirst, days: 5, cases: "dispute 5000"},

	"buys-a-season":               {card: fakestripe.Good, season: true, parks: true},
	"drops-a-seat-of-a-season":    {card: fakestripe.Good, season: true, changes: true},
	"leaves-a-season":             {leaves: true, season: true},
	"bank-changes-its-mind-later": {card: fakestripe.Good, season: true, lapse: true},
	"returns-a-place-of-a-season": {card: fakestripe.Good, season: true, after: returnPlace},
	"takes-a-friends-season":      {begin: takeOver, had: "buys-a-season"},
}

func payOut(bank *fakestripe.Provider) { bank.SetBalance(0) }

func exchange(ctx context.Context, s *sale.Sale, had *sale.Purchase, id string) error {
	p := saletest.NewPurchase(id)
	p.Request.Instead = had.ID
	return s.Start(ctx, p)
}

func takeOver(ctx context.Context, s *sale.Sale, had *sale.Purchase, id string) error {
	tickets, err := s.Tickets(ctx, had)
	if err != nil {
		return err
	}
	names := []string{tickets[0].Name}
	for i := range tickets {
		if tickets[i].Event != had.Event && tickets[i].Place == tickets[0].Place {
			names = append(names, tickets[i].Name)
		}
	}
	return saletest.Transfer(ctx, s, had, names, id, sale.Person{Name: "Ann", Mail: "ann@buyer.test"})
}

// returnPlace returns one place at all events.
func returnPlace(ctx context.Context, s *sale.Sale, p *sale.Purchase) error {
	tickets, err := s.Tickets(ctx, p)
	if err != nil {
		return err
	}
	var names []string
	for i := range tickets {
		if tickets[i].Place == tickets[0].Place {
			names = append(names, tickets[i].Name)
		}
	}
	if len(names) != len(shoptest.Season) {
		return fmt.Errorf("%s is at %d events", tickets[0].Place, len(names))
	}
	return saletest.Refund(ctx, s, p.ID, names)
}

func returnOne(ctx context.Context, s *sale.Sale, p *sale.Purchase) error {
	o, err := s.Core.Order(ctx, p.Event, p.Hold)
	if err != nil || len(o.Places) < 2 {
		return err
	}
	return saletest.Refund(ctx, s, p.ID, []string{o.Places[0].Ticket})
}

func returnAll(ctx context.Context, s *sale.Sale, p *sale.Purchase) error {
	o, err := s.Core.Order(ctx, p.Event, p.Hold)
	if err != nil || len(o.Places) == 0 {
		return err
	}
	return saletest.Refund(ctx, s, p.ID, []string{o.Places[0].Ticket, o.Places[1].Ticket})
}

func cancelOne(ctx context.Context, s *sale.Sale, p *sale.Purchase) error {
	o, err := s.Core.Order(ctx, p.Event, p.Hold)
	if err != nil {
		return err
	}
	if _, err := s.Core.CancelTickets(ctx, p.Event, p.Hold, []string{o.Places[0].Ticket}); err != nil {
		return err
	}
	return saletest.Follow(ctx, s, p.ID)
}

// The shop is killed before and after each of its calls, in each story. At the end money, places and tickets agree.
// Each story has a world of its own, because a life's checks take longer with every earlier life in it.
func TestKilledAtEveryCall(t *testing.T) {
	for name, s := range stories {
		t.Run(name, func(t *testing.T) { killAtEveryCall(saletest.NewWorld(t), t, name, s) })
	}
}

// killAtEveryCall plays a story twice for each of its calls.
func killAtEveryCall(w *saletest.World, t *testing.T, name string, s story) {
	w.SellGiftCards(t)
	putDates(w, t)
	lives := 0
	for _, answered := range []bool{false, true} {
		for n, more := 1, true; more; n++ {
			c := &saletest.Crash{Call: n, Answered: answered, Long: n%2 == 1}
			if s.lapse {
				c.Then = w.Bank.Lapse
			} else if c.Long {
				c.Then = func() { w.Bank.Pass(1) }
			}
			l := &life{World: w, t: t, story: s, id: fmt.Sprintf("%s-%v-%d", name, answered, n), crash: c}
			l.live()
			l.check()
			more = c.At != "" && !t.Failed()
			lives++
		}
	}
	checkNumbers(w, t)
	t.Log(lives, "lives")
}

// life is one purchase, of a shop that crashes once.
type life struct {
	*saletest.World
	t     *testing.T
	story story
	id    string
	crash *saletest.Crash
	had   string // what was bought before; "" = nothing

	friends []string // purchases that have got tickets of had

	paid, done, parked, waited, wentBack bool // what the buyer did
	tapped                               int
	hasSwapBegun                         bool
}

// act runs a function on the shop that crashes, or later on the shop that replaces it.
func (l *life) act(do func(*sale.Sale) error) {
	l.t.Helper()
	network := http.DefaultTransport
	if l.crash.Long {
		network = forgetful{}
	}
	if l.crash.At == "" && (l.story.after == nil || l.done) { // another story has crashed on the way to the tickets
		network = l.crash
	}
	shop, ended := l.NewShop(l.t, swapWatch{l, network}), make(chan error, 1)
	go func() {
		defer close(ended)
		ended <- do(shop)
	}()
	if err := <-ended; err != nil && !errors.Is(err, sale.ErrBusy) {
		l.t.Errorf("%s: %v", l.id, err)
	}
}

// live plays a story without crashes.
func live(w *saletest.World, t *testing.T, story, id string) *life {
	l := &life{World: w, t: t, story: stories[story], id: id, crash: &saletest.Crash{At: "never"}}
	l.live()
	return l
}

func (l *life) live() {
	if l.story.had != "" {
		l.had = live(l.World, l.t, l.story.had, l.id+"-1").id
	}
	const rounds = 40 // more than any story needs
	for range rounds {
		if l.next() {
			break
		}
	}
	for l.had != "" && !l.isOver(l.had) {
		l.wake(l.had)
	}
}

// next does what comes next, and reports whether all is over.
func (l *life) next() (over bool) {
	p, err := l.NewShop(l.t, http.DefaultTransport).Find(l.t.Context(), l.id)
	switch {
	case l.tapped < len(l.story.taps) && (errors.Is(err, sql.ErrNoRows) || p.Step == sale.Cart):
		l.tapNext()
	case errors.Is(err, sql.ErrNoRows):
		l.act(l.start)
	case err != nil:
		l.t.Fatal(err)
	case l.edit(p):
	case p.Step == sale.Cart && l.story.parks && !l.parked:
		l.parked = true
		l.act(func(s *sale.Sale) error {
			return s.SetExtra(l.t.Context(), l.id, sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1})
		})
	case p.Step == sale.Pay && l.story.changes && !l.wentBack:
		l.wentBack = true
		l.act(func(s *sale.Sale) error { return s.BackToCart(l.t.Context(), l.id) })
	case p.Step == sale.Cart && l.wentBack && len(p.Lines[0].Places) > 1:
		edit := sale.CartEdit{Remove: client.Selection{Seats: []string{p.Lines[0].Places[0].Seat}}}
		l.act(func(s *sale.Sale) error { return s.EditCart(l.t.Context(), l.id, edit) })
	case p.Step == sale.Cart && !l.story.leaves:
		l.act(func(s *sale.Sale) error {
			who := sale.Person{Name: "Zoë Muster", Mail: "zoe@buyer.test"}
			if l.story.invoice != nil {
				return s.CheckoutByInvoice(l.t.Context(), p, who, saletest.School, sale.Withheld, saletest.ByOlga)
			}
			if l.story.till {
				return s.CheckoutFor(l.t.Context(), p, who, saletest.Cash(p),
					&orderhistory.Action{Who: "olga", What: "Sold by staff"})
			}
			return s.Checkout(l.t.Context(), l.id, who)
		})
	case p.Step == sale.Owed && !p.Busy && p.PayUntil > 1:
		l.story.invoice(l, p)
	case p.Step == sale.Pay && !l.paid:
		l.pay(p)
	case p.Step == jobs.Done && l.story.after != nil && !l.done:
		l.done = true
		l.goOn(p)
	case p.Step == jobs.Done && p.ToGiveBack() > 0 && l.story.cases == "":
		l.giveCashBack()
	case p.Step == sale.Arriving:
		l.Bank.Pass(1)
		l.wake(l.id)
	case l.isOver(l.id) && l.story.days > 0 && !l.waited:
		l.waited = true
		l.Bank.Pass(l.story.days)
		l.act(func(s *sale.Sale) error { return s.TakeHint(l.t.Context(), pay.Hint{Purchase: l.id, Mark: "news"}) })
	case l.isOver(l.id):
		return true
	default:
		l.wake(l.id)
	}
	return false
}

func (l *life) isOver(id string) bool {
	var open int64
	l.read(&open, `select count(*) from purchases where purchase = $1 and due is not null`, id)
	return open == 0
}

func (l *life) goOn(p *sale.Purchase) {
	l.Bank.SetBalance(p.Captured)
	if l.story.trouble != nil {
		l.story.trouble(l.Bank)
	}
	after := func(s *sale.Sale) error { return l.story.after(l.t.Context(), s, p) }
	if !l.story.elsewhere {
		l.act(after)
	} else if err := after(l.NewShop(l.t, http.DefaultTransport)); err != nil {
		l.t.Error(err)
	}
	if l.story.followed {
		if err := saletest.Follow(l.t.Context(), l.NewShop(l.t, http.DefaultTransport), l.id); err != nil {
			l.t.Error(err)
		}
	}
}

func (l *life) start(s *sale.Sale) error {
	switch {
	case l.story.wanted != nil:
		return s.Start(l.t.Context(), l.story.wanted)
	case l.story.season:
		return s.Start(l.t.Context(), saletest.NewSeason(l.id))
	case l.story.begin == nil:
		return s.Start(l.t.Context(), saletest.NewPurchase(l.id))
	case l.had == "":
		return l.story.begin(l.t.Context(), s, nil, l.id)
	}
	had, err := s.Find(l.t.Context(), l.had)
	if err != nil {
		return err
	}
	return l.story.begin(l.t.Context(), s, had, l.id)
}

func (l *life) pay(p *sale.Purchase) {
	l.paid = true
	if l.story.meanwhile != nil {
		l.story.meanwhile(l)
	}
	if l.story.tooLate {
		l.set(l.id, `pay_until = 1`)
	}
	if l.story.card != "" {
		l.Bank.Pay(p.Payment, l.story.card)
	}
}

// wake lets time pass: leases end, and what waits is due.
func (l *life) wake(id string) {
	l.set(id, `due = 1`)
	l.act(func(s *sale.Sale) error {
		s.Queue().Run(l.t.Context(), id)
		return nil
	})
}

func (l *life) set(id, columns string) {
	if _, err := l.DB.Exec(`update purchases set `+columns+` where purchase = $1 and due is not null`, id); err != nil {
		l.t.Fatal(err)
	}
}

// books are what bank, core and shop have.
type books struct{ bank, core, tickets, shop int64 }

// check compares them, for all that the buyer has bought.
func (l *life) check() {
	l.t.Helper()
	p, sum := l.sumUp(l.id)
	if l.had != "" {
		_, had := l.sumUp(l.had)
		for _, id := range l.friends {
			_, friend := l.sumUp(id)
			had.core, had.tickets = had.core+friend.core, had.tickets+friend.tickets
		}
		sum = books{sum.bank + had.bank, sum.core + had.core, sum.tickets + had.tickets, sum.shop + had.shop}
	}
	sum.core += l.story.keptFee
	sum.tickets += l.story.keptFee
	if sum.bank != sum.core || sum.tickets != sum.core || sum.shop != sum.core {
		l.t.Errorf("%s, killed at %s: %s %s: %+v", l.id, l.crash.At, p.Step, p.Reason, sum)
	}
	if want := l.story.keeps; sum.bank != want && (want > 0 || l.story.fails && l.had == "") {
		l.t.Errorf("%s, killed at %s: the seller keeps %d, want %d", l.id, l.crash.At, sum.bank, want)
	}
	if want := l.story.outcome; want != "" && l.outcome() != want {
		l.t.Errorf("%s, killed at %s: %s, want %s", l.id, l.crash.At, l.outcome(), want)
	}
	wantsTickets := (l.story.card != "" && l.story.card != fakestripe.Stolen || l.story.begin != nil) && !l.story.lapse &&
		l.story.card != fakestripe.Bounced && !l.story.fails
	l.checkCodes(p)
	l.checkDates(p)
	if _, cases := l.CasesFor(l.t, l.id); cases != l.story.cases {
		l.t.Errorf("%s, killed at %s: staff see %q", l.id, l.crash.At, cases)
	}
	if wantsTickets && p.SoldAt == 0 {
		l.t.Errorf("%s, killed at %s: no tickets: %s", l.id, l.crash.At, p.Reason)
	}
	l.checkInvoices(p, sum.core)
	var mails int64
	l.read(&mails, `select count(*) from mails where purchase = $1`, l.id)
	if money := l.Bank.Books()[l.id]; (p.SoldAt > 0 || money.Captured > 0 ||
		l.story.card == fakestripe.Bounced) != (mails > 0) {
		l.t.Errorf("%s, killed at %s: %d mails", l.id, l.crash.At, mails)
	}
}

func (l *life) sumUp(id string) (p *sale.Purchase, sum books) {
	l.t.Helper()
	ctx, shop := l.t.Context(), l.NewShop(l.t, http.DefaultTransport)
	p, err := shop.Find(ctx, id)
	if err != nil {
		l.t.Fatal(err)
	}
	if p.Step == jobs.Failed && l.Bank.Pay(p.Payment, fakestripe.Good) {
		l.t.Errorf("%s, killed at %s: a buyer whose places are gone can still pay", id, l.crash.At)
	}
	money := l.Bank.Books()[id]
	if money.Reserved > 0 || money.Payments > 1 {
		l.t.Errorf("%s, killed at %s: the bank has %+v", id, l.crash.At, money)
	}
	for _, part := range p.Parts() {
		if o, err := shop.Core.Order(ctx, part.Event, part.Hold); err == nil {
			sum.core += o.Total
			for _, fee := range o.Fees {
				sum.tickets += fee.Amount
			}
		} else if client.CodeOf(err) != client.CodeUnknownOrder && part.Hold != "" { // else nothing was held
			l.t.Error(err)
		}
	}
	l.CheckJournal(l.t, id)
	outside := p.Payments.Sum() + p.Outstanding - p.Owed
	sum.bank, sum.shop = money.Captured-money.Refunded+outside, p.Captured-p.Refunded+outside
	tickets, err := shop.Tickets(ctx, p)
	if err != nil {
		l.t.Error(err)
	}
	for i := range tickets {
		sum.tickets += tickets[i].Price
	}
	return p, sum
}

func (l *life) read(into *int64, query, id string) {
	l.t.Helper()
	if err := l.DB.QueryRowContext(l.t.Context(), query, id).Scan(into); err != nil {
		l.t.Fatal(err)
	}
}

// A database that was restored from a backup lacks the last purchases. The provider's list brings them back.
func TestLostPurchasesAreRecoveredFromTheProvider(t *testing.T) {
	w := saletest.NewWorld(t)
	l := live(w, t, "buys-a-season", "p1")
	for _, table := range []string{"risk_checks", "mails", "people", "tickets", "orders", "purchases"} {
		if _, err := w.DB.Exec(`delete from ` + table); err != nil {
			t.Fatal(err)
		}
	}
	shop := w.NewShop(t, http.DefaultTransport)
	for _, want := range []int{1, 0} {
		found, err := shop.Reconcile(t.Context(), time.Now().Add(-time.Hour))
		if err != nil || found != want {
			t.Errorf("%d payments differed, want %d: %v", found, want, err)
		}
		for !l.isOver(l.id) {
			l.wake(l.id)
		}
	}
	l.check()
}

// meanwhile calls a function once the core has answered with an order: to its sale, or to a read.
type meanwhile struct{ do func() }

func (m *meanwhile) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := http.DefaultTransport.RoundTrip(r)
	if do := m.do; do != nil && strings.Contains(r.URL.Path, "/orders") {
		m.do = nil
		do()
	}
	return answer, err
}

// The box office cancels a ticket between the reading of the order and the end of the purchase.
func TestAnOrderThatChangesWhileItIsSettled(t *testing.T) {
	w := saletest.NewWorld(t)
	l := &life{World: w, t: t, story: stories["pays"], id: "p1", crash: &saletest.Crash{At: "never"}}
	for !l.paid {
		l.next()
	}
	office, p := w.NewShop(t, http.DefaultTransport), w.Purchase(t, l.id)
	shop := w.NewShop(t, &meanwhile{func() {
		if err := cancelOne(t.Context(), office, p); err != nil {
			t.Error(err)
		}
	}})
	if err := shop.LookAtPayment(t.Context(), l.id); err != nil {
		t.Fatal(err)
	}
	for !l.isOver(l.id) {
		l.wake(l.id)
	}
	l.check()
	if money := w.Bank.Books()[l.id]; money.Refunded != 5000 {
		t.Errorf("the bank has %+v", money)
	}
}

// slowly answers only when it is told to.
type slowly struct{ asked, answer chan struct{} }

func (s slowly) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Path == "/v1/checkout/sessions" {
		s.asked <- struct{}{}
		<-s.answer
	}
	return http.DefaultTransport.RoundTrip(r)
}

// A reader that waits during a step sees the step's result.
func TestABuyerWaitsForAStepThatIsUnderWay(t *testing.T) {
	w := saletest.NewWorld(t)
	network := slowly{make(chan struct{}, 1), make(chan struct{})}
	shop := w.NewShop(t, network)
	if err := shop.Start(t.Context(), saletest.NewPurchase("p1")); err != nil {
		t.Fatal(err)
	}
	var buying sync.WaitGroup
	buying.Go(func() {
		if err := shop.Checkout(t.Context(), "p1", sale.Person{Name: "Ann", Mail: "ann@buyer.test"}); err != nil {
			t.Error(err)
		}
	})
	<-network.asked
	buying.Go(func() {
		p, err := shop.Await(t.Context(), "p1", time.Hour)
		if err != nil || p.Busy {
			t.Errorf("%+v, %v", p, err)
		}
	})
	poll.For(t, "Await to pause, or to return too early", func() bool { return t.Failed() || isAwaiting() })
	close(network.answer)
	buying.Wait()
}

// isAwaiting reports whether a goroutine pauses in Await, and so has found its purchase busy.
func isAwaiting() bool {
	var stacks strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&stacks, 2) // a Builder takes everything
	return regexp.MustCompile(`jobs\.Sleep\(.*\n.*\n\S+\(\*Sale\)\.AwaitProgress\(`).MatchString(stacks.String())
}

// Others may use the same account at the provider: a shop for tests, say, with copied settings.
func TestPaymentsThatNobodyCanExplainAreLeftAlone(t *testing.T) {
	w := saletest.NewWorld(t)
	live(w, t, "pays", "p1")
	shop, p := w.NewShop(t, http.DefaultTransport), w.Purchase(t, "p1")
	for _, about := range []pay.About{
		{Shop: "another", Purchase: "p2", Event: p.Event, Hold: p.Hold},
		{Shop: w.DB.Shop(), Purchase: "p3", Event: shoptest.Parking, Hold: p.Hold}, // the core knows no such hold
	} {
		order := &pay.Order{About: about, Title: "x", Currency: "CHF", Amount: 5000, Return: "http://shop.test"}
		money, err := shop.Pay.Open(t.Context(), about.Purchase, order)
		if err != nil || !w.Bank.Pay(money.ID, fakestripe.AtOnce) {
			t.Fatal(err)
		}
	}
	if found, err := shop.Reconcile(t.Context(), time.Now().Add(-time.Hour)); err != nil || found != 0 {
		t.Errorf("%d payments were taken for its own, %v", found, err)
	}
	if _, others := w.CasesFor(t, "p2"); others != "" {
		t.Errorf("staff see a payment of another shop: %s", others)
	}
	cases, text := w.CasesFor(t, "p3")
	if text != "unknown 5000" {
		t.Fatalf("staff see %q", text)
	}
	if err := shop.SettleCase(t.Context(), &cases[0], saletest.Clerk); err != nil {
		t.Error(err)
	}
	_, err := shop.Reconcile(t.Context(), time.Now().Add(-time.Hour))
	if _, text := w.CasesFor(t, "p3"); err != nil || text != "" {
		t.Errorf("it is back after it was settled: %q, %v", text, err)
	}
}

func TestFraudRulesLimitPurchases(t *testing.T) {
	w := saletest.NewWorld(t)
	shop := w.NewShop(t, http.DefaultTransport)
	shop.Rules = sale.FraudRules{Window: time.Hour, Refuse: 1, RefuseAddress: 2}
	for i, c := range []struct{ origin, want string }{
		{"a", sale.Pay}, {"a", sale.Pay}, {"a", jobs.Failed}, {"b", sale.Pay}, // they are asked to pay, and nobody does
	} {
		p := saletest.NewPurchase(fmt.Sprint("p", i))
		p.Origin = c.origin
		who := sale.Person{Name: "Ann", Mail: "ann@buyer.test"}
		if err := errors.Join(shop.Start(t.Context(), p), shop.Checkout(t.Context(), p.ID, who)); err != nil {
			t.Fatal(err)
		}
		if got, err := shop.Find(t.Context(), p.ID); err != nil || got.Step != c.want {
			t.Errorf("purchase %d from %s: %s %s, %v", i, c.origin, got.Step, got.Reason, err)
		}
	}
}

// Each time that tickets are passed on, the shop sends a mail to an address that anybody can type.
func TestTicketsArePassedOnAFewTimesOnly(t *testing.T) {
	w := saletest.NewWorld(t)
	live(w, t, "pays", "p0")
	shop := w.NewShop(t, nil)
	times := 0
	for ; ; times++ {
		from, err := shop.Find(t.Context(), fmt.Sprintf("p%d", times))
		if err != nil {
			t.Fatal(err)
		}
		err = takeOver(t.Context(), shop, from, fmt.Sprintf("p%d", times+1))
		if errors.Is(err, sale.ErrPassedOn) {
			break
		}
		if err != nil || times > 10 {
			t.Fatalf("passed on %d times: %v", times, err)
		}
	}
	if times != 4 {
		t.Errorf("they were passed on %d times", times)
	}
}

// An exchange of places that were never paid has nothing to return, and must not wait for that for ever.
func TestAnExchangeOfUnpaidPlacesDoesNotWait(t *testing.T) {
	w := saletest.NewWorld(t)
	live(w, t, "leaves-the-cart", "left")
	if err := w.NewShop(t, http.DefaultTransport).Start(t.Context(), saletest.NewPurchase("open")); err != nil {
		t.Fatal(err)
	}
	for _, cart := range []string{"left", "open"} {
		wanted := saletest.NewPurchase("instead-of-" + cart)
		wanted.Request.Instead = cart
		if p := buyIn(w, t, wanted); p.SoldAt == 0 {
			t.Errorf("%s: %s %s", p.ID, p.Step, p.Reason)
		}
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}
