package sale_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// playhouse has the performances of the examples. A seat costs 50.00, at "dear" 70.00 and at "cheap" 30.00. Only "gala"
// and "ball" have a fee, of 3.50. A subscription has three evenings at 40.00. The car park is for shoptest.Event.
type playhouse struct{ *saletest.Fair }

func newPlayhouse(t *testing.T) playhouse {
	h := playhouse{saletest.NewFair(t)}
	ctx, core := t.Context(), h.Sale.Core
	for key, price := range map[string]int64{"equal": 5000, "dear": 7000, "cheap": 3000, "gala": 5000, "ball": 5000} {
		h.PutEvent(t, key, price)
		settings := client.Settings{StartsAt: new(time.Now().AddDate(0, 6, 0))}
		if key == "gala" || key == "ball" {
			settings.Fees = saletest.OrderFee.Fees
		}
		err := saletest.PatchEvent(ctx, core, key, settings)
		must(t, err)
	}
	for _, key := range shoptest.Season {
		err := saletest.PatchEvent(ctx, core, key, client.Settings{
			Prices:      map[string]int64{"1": 5000},
			TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "season", Price: new(int64(4000))}},
		})
		must(t, err)
	}
	for key, kind := range map[string]shows.Kind{"drink": shows.Extra, "donation": shows.Donation} {
		_, err := core.PutEvent(ctx, key, client.Settings{
			Chart: "garage", Currency: "CHF", Prices: map[string]int64{"P": 1200}, State: "on_sale",
		})
		must(t, err, shows.Show{Kind: kind}.Save(h.DB, key, shows.KindColumn))
	}
	return h
}

func oneSeat(event string) *sale.Line { return saletest.BestOf(event, 1) }

func oneAddOn(event string) *sale.Line {
	l := &sale.Line{ID: event, Event: event, IsExtra: true}
	l.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1}}
	return l
}

func (h playhouse) buys(lines ...*sale.Line) *saletest.Counter {
	h.T.Helper()
	return h.pays(h.Start(saletest.WithLines(rand.Text(), lines...)))
}

func (h playhouse) pays(c *saletest.Counter) *saletest.Counter {
	h.T.Helper()
	if p := c.Buys(); p.SoldAt == 0 {
		h.T.Fatalf("not sold: %s %s", p.Step, p.Reason)
	}
	h.Rest()
	return c
}

// scans checks a purchase's first ticket for an event in, and tells the copy if asked to.
func (h playhouse) scans(c *saletest.Counter, event string, isCopied bool) {
	h.T.Helper()
	ticket, err := h.Sale.Core.CheckIn(h.T.Context(), event, c.NamesAt(event)[0], client.Scan{})
	must(h.T, err)
	if isCopied {
		must(h.T, h.DB.ExecTx(`insert into admissions (event, order_id, ticket, gate, at) values ($1, $2, $3, 'N', $4)`,
			event, ticket.Order, ticket.Ticket, time.Now().UTC()))
	}
}

func staffsRefund(tickets ...string) sale.ChangeRequest {
	return sale.ChangeRequest{Kind: sale.ToRefund, Tickets: tickets, ByStaff: true}
}

// refunds accepts a plan, and checks that plan, result and bank name the same sum.
func (h playhouse) refunds(c *saletest.Counter, request sale.ChangeRequest, want int64) {
	h.T.Helper()
	pl, before := c.Plans(request), h.refunded()
	r, err := c.Accept(h.T.Context(), c.Now(), request, sale.Consent{Digest: pl.Digest()})
	must(h.T, err)
	h.Rest()
	back := h.refunded() - before
	if pl.Back.Total() != want || r.Back != pl.Back || back != want || len(r.Done) != len(pl.Tickets) || r.IsUnderWay {
		h.T.Errorf("planned %+v, got %+v, and the bank has refunded %d; want %d", pl.Back, r, back, want)
	}
}

func (h playhouse) refunded() (sum int64) {
	for _, money := range h.Bank.Books() {
		sum += money.Refunded
	}
	return sum
}

// atEveryCall plays a scene twice for each call that its shop makes in killed: the shop dies before the call, or before
// the answer.
func (h playhouse) atEveryCall(scene func(killed func(func(*sale.Sale) error))) {
	for _, isAnswered := range []bool{false, true} {
		for n, more := 1, true; more; n++ {
			crash := &saletest.Crash{Call: n, Answered: isAnswered}
			scene(func(do func(*sale.Sale) error) {
				var running sync.WaitGroup
				var err error
				running.Go(func() { err = do(h.NewShop(h.T, crash)) })
				running.Wait()
				must(h.T, err)
			})
			if h.T.Failed() {
				h.T.Fatalf("killed at call %d, %s; answered: %t", n, crash.At, isAnswered)
			}
			more = crash.At != ""
		}
	}
}

func TestAHolderInsideStopsTheWholeRefund(t *testing.T) {
	h := newPlayhouse(t)
	for _, scan := range []struct {
		event    string
		isCopied bool
	}{{shoptest.Event, true}, {"equal", true}, {shoptest.Event, false}} {
		c := h.buys(saletest.BestOf("equal", 2), oneSeat(shoptest.Event))
		request := staffsRefund(c.NamesAt("equal", shoptest.Event)...)
		shown := c.Plans(request)
		h.scans(c, scan.event, scan.isCopied)
		r, err := c.Accept(t.Context(), c.Now(), request, sale.Consent{Digest: shown.Digest(), Action: saletest.ByOlga})
		if shown.Err() != nil || !errors.Is(err, sale.ErrInside) || !errors.Is(r.Plan.Err(), sale.ErrInside) {
			t.Fatalf("%+v: %v", scan, err)
		}
		h.Has(c, 3, 15000, 0, "")
		told, err := h.DB.Texts(t.Context(), `select what from staff_actions where purchase = $1`, c.ID)
		must(t, err)
		if len(told) > 0 {
			t.Errorf("the history says %q", told)
		}
		request.AllTheSame = true
		h.refunds(c, request, 15000)
	}
}

func TestAStuckCopyStopsOnlyARefundThatTheCoreCannotCheck(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(saletest.BestOf("equal", 2), oneSeat(shoptest.Event))
	h.scans(c, "equal", false) // not in the order that decides
	c.Copier = salestub.CopierFunc(stuckCopy)
	request := staffsRefund(c.NamesAt("equal", shoptest.Event)...)
	if _, err := c.Accept(t.Context(), c.Now(), request, sale.Consent{}); !errors.Is(err, sale.ErrScansMissing) {
		t.Fatalf("the refund of two orders gives %v", err)
	}
	h.Has(c, 3, 15000, 0, "")

	h.refunds(c, staffsRefund(c.NamesAt("equal")[1]), 5000)
	forced := staffsRefund(c.NamesAt("equal", shoptest.Event)...)
	forced.AllTheSame = true
	h.refunds(c, forced, 10000)
}

func TestAnAcceptedRefundEndsWholeAtEveryCall(t *testing.T) {
	h := newPlayhouse(t)
	h.atEveryCall(func(killed func(func(*sale.Sale) error)) {
		c, refunds := h.buys(saletest.BestOf("equal", 2), oneSeat(shoptest.Event)), h.Calls(saletest.RefundRoute)
		h.scans(c, "equal", false) // too late for the plan, and not in the order that decides
		killed(func(s *sale.Sale) error {
			return saletest.Refund(t.Context(), s, c.ID, c.NamesAt("equal", shoptest.Event))
		})
		h.Has(c, 0, 15000, 15000, "")
		if made := h.Calls(saletest.RefundRoute) - refunds; made != 1 {
			t.Errorf("%d refunds", made)
		}
	})
}

// sellersKey is the network of a shop that may not override.
type sellersKey struct{}

func (sellersKey) RoundTrip(r *http.Request) (*http.Response, error) {
	if text, err := httputil.DumpRequest(r, true); err != nil || !strings.Contains(string(text), `"override":true`) {
		return http.DefaultTransport.RoundTrip(r)
	}
	answer := httptest.NewRecorder()
	answer.Header().Set("Content-Type", "application/problem+json")
	answer.WriteHeader(http.StatusForbidden)
	_, err := answer.WriteString(`{"status": 403, "code": "not_allowed"}`)
	return answer.Result(), err
}

func TestTheResultNamesWhatASellersKeyCouldNotEnd(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(saletest.BestOf("equal", 2), oneSeat(shoptest.Event))
	all := c.NamesAt("equal", shoptest.Event)
	h.scans(c, "equal", false)
	r, err := h.NewShop(t, sellersKey{}).Accept(t.Context(), c.Now(), staffsRefund(all...), sale.Consent{})
	if err != nil || !slices.Equal(namesOf(r.Stayed), all[:1]) || r.Back.Total() != 10000 {
		t.Errorf("%+v, %v", r, err)
	}
	h.Has(c, 1, 15000, 10000, "unfinished 0")
	wantUnfinished(c, "refund: "+c.TicketAt(5000).Place)
}

func TestAHolderInsideStopsTheWholeTransfer(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(oneSeat("equal"), oneSeat(shoptest.Event))
	h.scans(c, shoptest.Event, false)
	if saletest.Transfer(t.Context(), h.Sale, c.Now(), c.NamesAt("equal", shoptest.Event), "ben", saletest.Ann) == nil {
		t.Error("it was not refused")
	}
	h.Has(c, 2, 10000, 0, "")
}

func TestAPlanThatHasChangedIsNotCarriedOut(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(saletest.BestOf("gala", 2))
	names := c.NamesAt("gala")
	shown := c.Plans(staffsRefund(names[0]))
	h.refunds(c, staffsRefund(names[1]), 5000)
	r, err := c.Accept(t.Context(), c.Now(), shown.Request, sale.Consent{Digest: shown.Digest()})
	if !errors.Is(err, sale.ErrPlanChanged) || r.Plan.Fees != 350 {
		t.Errorf("%+v, %v", r, err)
	}
	for want, ticked := range map[error][]string{sale.ErrTicketsChanged: names, sale.ErrNoneTicked: nil} {
		if err := saletest.Refund(t.Context(), h.Sale, c.ID, ticked); !errors.Is(err, want) {
			t.Errorf("%v, want %v", err, want)
		}
	}
	h.Has(c, 1, 10350, 5000, "")
}

func TestASeatThatCameBackIsRefunded(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(oneSeat("equal"))
	first := c.TicketAt(5000).Place
	for _, move := range [][]string{{first, "A-40-1"}, {"A-40-1", first}} {
		_, err := h.Sale.Core.ChangeOrder(t.Context(), "equal", c.Now().Hold, client.OrderChangeRequest{
			Remove: &client.Selection{Seats: move[:1]}, Add: &client.Selection{Seats: move[1:]}, Override: true,
		})
		must(t, err)
	}
	h.refunds(c, sale.ChangeRequest{Kind: sale.ToRefund, Event: "equal"}, 5000)
}

func TestTheFeeStaysUntilThePurchasesLastTicketEnds(t *testing.T) {
	h := newPlayhouse(t)
	for _, other := range []string{"gala", "ball"} {
		c := h.buys(oneSeat("gala"), saletest.BestOf(other, 2), oneAddOn("donation"))
		for i, name := range c.NamesAt("gala", other) {
			h.refunds(c, staffsRefund(name), []int64{5000, 5000, 5350}[i])
			h.CheckJournal(t, c.ID)
		}
	}
}

func TestAFeeThatWasRefundedIsNotChargedAgain(t *testing.T) {
	h := newPlayhouse(t)
	for _, perTicket := range []int64{0, 350} { // the bill has both fees in one line
		fees := append([]client.Fee{{Key: "ticket", Per: "ticket", Amount: perTicket}}, saletest.OrderFee.Fees...)
		if perTicket > 0 {
			err := saletest.PatchEvent(t.Context(), h.Sale.Core, "gala", client.Settings{Fees: fees})
			must(t, err)
		}
		c, each := h.buys(oneSeat("gala"), saletest.BestOf("gala", 2)), 5000+perTicket
		c.Exec(`lines = replace(lines, '"no_fee"', '"unread"')`) // release 0.4.0 settled each line by itself
		h.refunds(c, staffsRefund(c.NamesAt("gala")[0]), each+350)
		lines := c.Now().Lines
		lines[1].NoFee = true
		text, err := json.Marshal(lines)
		must(t, err)
		c.Exec(`lines = $2`, string(text))
		settleAsFollowed(h.World, t, c.ID)
		h.Has(c, 2, 3*each+350, each+350, "")
		h.refunds(c, staffsRefund(c.NamesAt("gala")...), 2*each)
	}
}

func (h playhouse) passesOn(c *saletest.Counter) *saletest.Counter {
	c.PassesOn(5000)
	return &saletest.Counter{World: h.World, Sale: h.Sale, T: h.T, ID: c.ID + "-friend"}
}

func TestThePayersMoneyFollowsATransferredTicket(t *testing.T) {
	h := newPlayhouse(t)
	for event, want := range map[string]struct{ toPay, back int64 }{"equal": {}, "cheap": {0, 2000}, "dear": {2000, 0}} {
		payer := h.buys(saletest.BestOf(shoptest.Event, 2))
		owner := h.passesOn(h.passesOn(payer))
		next := owner.Exchanges(sale.ChangeRequest{Event: shoptest.Event, ByStaff: true}, oneSeat(event))
		h.Asks(next, want.toPay, want.back)
		h.Has(h.pays(next), 1, want.toPay, 0, "")
		h.Has(owner, 0, 0, 0, "")
		h.Has(payer, 1, 10000, want.back, "")

		h.refunds(next, staffsRefund(next.NamesAt(event)...), 5000+want.toPay-want.back)
		h.Has(payer, 1, 10000, 5000, "")
	}
}

func TestATransferredTicketIsExchangedAtEveryCall(t *testing.T) {
	h := newPlayhouse(t)
	h.atEveryCall(func(killed func(func(*sale.Sale) error)) {
		payer := h.buys(oneSeat(shoptest.Event))
		owner := h.passesOn(payer)
		next := owner.Exchanges(sale.ChangeRequest{Event: shoptest.Event, ByStaff: true}, oneSeat("cheap"))
		killed(func(s *sale.Sale) error { return s.Checkout(t.Context(), next.ID, saletest.Ann) })
		must(t, saletest.Follow(t.Context(), h.Sale, payer.ID))
		h.Sale.Queue().Run(t.Context(), payer.ID) // it must not take the ticket for returned
		h.Has(next, 1, 0, 0, "")
		h.Has(owner, 0, 0, 0, "")
		h.Has(payer, 0, 5000, 2000, "")
	})
}

func TestOnlyItsSignatureLetsAKeyExchangeAScannedTicket(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(oneSeat(shoptest.Event))
	h.scans(c, shoptest.Event, true)
	key := c.Plans(sale.ChangeRequest{
		Kind: sale.ToExchange, Event: shoptest.Event, ByStaff: true, AllTheSame: true,
	}).Key()
	for _, request := range []sale.ChangeRequest{{Key: key}, {Key: key[:len(key)-1], ByStaff: true}} {
		request.Kind = sale.ToExchange
		if c.Plans(request).Err() == nil {
			t.Errorf("%+v is not refused", request)
		}
	}
	h.pays(c.Exchanges(sale.ChangeRequest{Key: key, ByStaff: true}, oneSeat("equal")))
	h.Has(c, 0, 5000, 0, "")
}

// The carts have the keys that release 0.4.0 wrote.
func TestOpenExchangesOfTheLastReleaseKeepTheirSums(t *testing.T) {
	h := newPlayhouse(t)
	exchange := func(old *saletest.Counter, key, event string, toPay, surplus int64) {
		t.Helper()
		next := h.CartOf(t, rand.Text(), func(p *sale.Purchase) {
			p.Request.Instead, p.Request.Exchanged, p.Request.ByStaff = old.ID, key, true
		}, oneSeat(event))
		h.Asks(next, toPay, surplus)
		h.Has(h.pays(next), 1, toPay, 0, "")
	}
	for _, key := range []string{sale.FirstLine, sale.FirstLine + ",all"} {
		subscriber := h.subscribes()
		exchange(subscriber, key, "equal", 0, 19000)
		h.Has(subscriber, 0, 24000, 19000, "")
	}

	withFee := h.buys(oneSeat("gala"), oneSeat("ball"))
	exchange(withFee, "gala1,"+sale.TicketNumber(withFee.NamesAt("gala")[0]), "equal", 0, 350)
	h.Has(withFee, 1, 10350, 350, "")

	byCar := h.buys(oneSeat(shoptest.Event), oneAddOn(shoptest.Parking))
	exchange(byCar, shoptest.Event+"1", "equal", 0, 0)
	h.Has(byCar, 1, 6500, 0, "")

	payer := h.buys(oneSeat(shoptest.Event))
	exchange(h.passesOn(payer), sale.FirstLine, "equal", 5000, 0)
	settleAsFollowed(h.World, t, payer.ID)
	h.Has(payer, 0, 5000, 5000, "")
}

// worthOf returns what the refund of exactly some tickets would bring.
func worthOf(ctx context.Context, s *sale.Sale, p *sale.Purchase, tickets []string) (int64, error) {
	pl, err := s.Plan(ctx, p, sale.ChangeRequest{Kind: sale.ToRefund, Tickets: tickets, ByStaff: true, OnlyTicked: true})
	if err != nil {
		return 0, err
	}
	return pl.Worth, nil
}
