package sale_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// nightOut returns some lines with a car park, a drink and a donation.
func nightOut(lines ...*sale.Line) []*sale.Line {
	return append(lines, oneAddOn(shoptest.Parking), oneAddOn("drink"), oneAddOn("donation"))
}

func TestAddOnsFollowTheirLastTicket(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(nightOut(oneSeat(shoptest.Event), oneSeat(shoptest.Season[0]), oneSeat("equal"))...)
	h.refunds(c, staffsRefund(c.NamesAt(shoptest.Event)...), 5000) // another show is on that evening
	h.refunds(c, staffsRefund(c.NamesAt(shoptest.Season[0])...), 6500)
	h.refunds(c, staffsRefund(c.NamesAt("equal")...), 6200)

	c = h.buys(nightOut(oneSeat(shoptest.Event))...)
	h.refunds(c, sale.ChangeRequest{Kind: sale.ToRefund, Event: shoptest.Event, Keep: c.NamesAt(shoptest.Parking)}, 6200)

	c = h.buys(nightOut(oneSeat(shoptest.Event))...)
	must(t, saletest.Refund(t.Context(), h.Sale, c.ID, c.NamesAt(shoptest.Event))) // a form without a digest
	h.Has(c, 3, 8900, 5000, "")

	c = h.buys(nightOut(oneSeat(shoptest.Event))...)
	h.pays(c.Exchanges(sale.ChangeRequest{Event: shoptest.Event}, oneSeat("equal")))
	h.Has(c, 2, 8900, 1500, "")
}

// stuckCopy waits in vain for the shop's copy.
func stuckCopy(context.Context, string) error { return context.DeadlineExceeded }

// copiesAVisitToTheCarPark lets the shop's copy learn that a purchase's car came and left, once the shop waits for it.
func (h playhouse) copiesAVisitToTheCarPark(c *saletest.Counter) {
	car := c.NamesAt(shoptest.Parking)[0]
	order, _, _ := strings.Cut(car, "-")
	c.Copier = salestub.CopierFunc(func(context.Context, string) error {
		return h.DB.ExecTx(`insert into admissions (event, order_id, ticket, gate, at, left_at)
			values ($1, $2, $3, 'N', $4, $4) on conflict do nothing`, shoptest.Parking, order, car, time.Now().UTC())
	})
}

func TestAnAddOnThatWasJustScannedInAndOutDoesNotFollow(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(nightOut(oneSeat(shoptest.Event))...)
	h.copiesAVisitToTheCarPark(c)
	h.refunds(c, staffsRefund(c.NamesAt(shoptest.Event)...), 6200)
}

func TestACancellationWaitsForTheScansOfAddOns(t *testing.T) {
	h := newPlayhouse(t)
	donor := h.buys(oneSeat(shoptest.Event), oneAddOn("donation"))
	c := h.buys(nightOut(oneSeat(shoptest.Event))...)
	h.Sale.Copier = salestub.CopierFunc(stuckCopy)
	must(t, h.Sale.CancelEvent(t.Context(), h.Sale.Core, shoptest.Event, 0))
	h.finishesCancelling(shoptest.Event)
	h.Has(c, 4, 8900, 0, "")
	if back, err := h.Sale.CancellationOf(t.Context(), c.Now(), shoptest.Event); !errors.Is(err, sale.ErrScansMissing) {
		t.Fatalf("the mail would promise %+v: %v", back, err)
	}
	done, err := h.DB.Texts(t.Context(), `select event from cancelled_events where last_purchase = $1`, donor.ID)
	must(t, err)
	if len(done) != 1 {
		t.Error("the next try does not begin after the donor's purchase")
	}

	h.copiesAVisitToTheCarPark(c)
	h.finishesCancelling(shoptest.Event)
	h.Has(c, 2, 8900, 6200, "")
}

func TestThePlanOfAnExchangeNeedsTheCopyOnlyToChooseItsAddOns(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(nightOut(oneSeat(shoptest.Event))...)
	request := sale.ChangeRequest{Kind: sale.ToExchange, Event: shoptest.Event, ByStaff: true}
	cart := c.Exchanges(request, oneSeat("equal"))
	c.Copier = salestub.CopierFunc(stuckCopy)
	pl, err := c.ExchangeOf(t.Context(), cart.Now())
	must(t, err)
	if pl == nil || pl.Worth != 6500 {
		t.Errorf("the exchange that has begun has the plan %+v", pl)
	}
	if err := c.Plans(request).Err(); !errors.Is(err, sale.ErrScansMissing) {
		t.Errorf("the plan with the car park gives %v", err)
	}
	request.Keep = c.NamesAt(shoptest.Parking)
	must(t, c.Plans(request).Err())
}

func TestABuyerCanRepeatAReturnWhoseAddOnsWereNotCopiedInTime(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(nightOut(oneSeat(shoptest.Event))...)
	c.Copier = salestub.CopierFunc(func(context.Context, string) error {
		c.Copier = salestub.NoCopy{}
		return context.DeadlineExceeded
	})
	request := sale.ChangeRequest{Kind: sale.ToRefund, Event: shoptest.Event}
	if _, err := c.Plan(t.Context(), c.Now(), request); !errors.Is(err, sale.ErrBusy) {
		t.Fatalf("the first plan gives %v", err)
	}
	h.refunds(c, request, 7700)
}

// finishesCancelling does what is left of the cancellation of an event.
func (h playhouse) finishesCancelling(event string) {
	ctx := h.T.Context()
	must(h.T, h.DB.ExecTx(`update cancelled_events set due = 1 where due is not null`))
	h.Sale.CancelledEvents().Run(ctx, event)
	(&saletest.Storm{World: h.World, T: h.T, Ctx: ctx, Sale: h.Sale}).Copy()
	h.Rest()
}

func TestACancellationRefundsWhatItsPageAndItsMailsSay(t *testing.T) {
	h, ctx, show := newPlayhouse(t), t.Context(), shoptest.Event
	plain := h.buys(nightOut(oneSeat(show))...)
	served := h.buys(nightOut(oneSeat(show))...)
	h.scans(served, "drink", true)
	away := h.buys(nightOut(oneSeat(show))...)
	h.pays(away.Exchanges(sale.ChangeRequest{Event: show, OnlyTicked: true}, oneSeat("equal")))
	hither := h.buys(oneSeat("equal"), oneAddOn("drink"))
	successor := h.pays(hither.Exchanges(sale.ChangeRequest{Event: "equal"}, oneSeat(show)))
	giver := h.buys(nightOut(oneSeat(show))...)
	must(t, saletest.Transfer(ctx, h.Sale, giver.Now(), giver.NamesAt(show, "drink"), "ben", saletest.Ann))
	atTill := oneAddOn(shoptest.Parking)
	atTill.IsExtra, atTill.IsBeside = false, true
	twoDates := h.buys(oneSeat(show), oneSeat("equal"), atTill, oneAddOn("drink"))
	err := saletest.PatchEvent(ctx, h.Sale.Core, show, saletest.OrderFee)
	must(t, err)
	bearsFee, lastTicket := h.buys(oneSeat(show), oneSeat("gala")), h.buys(oneSeat("gala"), oneSeat(show))
	h.refunds(lastTicket, staffsRefund(lastTicket.NamesAt("gala")...), 5000)

	var total int64
	for i, want := range []int64{7700, 6500, 1500, 1200, 5000, 7700, 6500, 5000, 5350} {
		c := []*saletest.Counter{plain, served, away, hither, successor, giver, twoDates, bearsFee, lastTicket}[i]
		total += want
		back, err := h.Sale.CancellationOf(ctx, c.Now(), show)
		must(t, err)
		if back.Total() != want {
			t.Errorf("purchase %d is promised %+v, want %d", i, back, want)
		}
	}
	page, err := h.Sale.ImpactOfCancelling(ctx, show)
	before := h.refunded()
	must(t, err, h.Sale.CancelEvent(ctx, h.Sale.Core, show, 0))
	h.finishesCancelling(show)
	if back := h.refunded() - before; back != total || page.Total() != total || page.AddOns != 8 {
		t.Errorf("the page says %+v, and %d went back, want %d", page, back, total)
	}
	h.Has(plain, 1, 8900, 7700, "")
	h.Has(served, 2, 8900, 6500, "")
	mails, err := h.DB.Texts(ctx, `select template || news from mails where purchase = $1 and template != 'tickets'`, plain.ID)
	must(t, err)
	if len(mails) != 1 || !strings.HasPrefix(mails[0], sale.MailCalledOff) || !strings.Contains(mails[0], `"refunded":7700`) {
		t.Errorf("the mails are %q", mails)
	}
}

func TestAddOnsFollowACancellationAtEveryCall(t *testing.T) {
	h := newPlayhouse(t)
	h.atEveryCall(func(killed func(func(*sale.Sale) error)) {
		event := strings.ToLower(rand.Text())
		h.PutEvent(t, event, 5000)
		lines := nightOut(oneSeat(event))
		lines[1].With = event
		c := h.buys(lines...)
		must(t, h.Sale.CancelEvent(t.Context(), h.Sale.Core, event, 0))
		killed(func(s *sale.Sale) error {
			s.CancelledEvents().Run(t.Context(), event)
			s.Queue().Run(t.Context(), c.ID)
			return nil
		})
		h.finishesCancelling(event)
		h.Has(c, 1, 8900, 7700, "")
	})
}

// emptyEvents answers without a cluster.
type emptyEvents struct{ sale.Catalog }

func (emptyEvents) Event(context.Context, string, ...client.Option) (*catalog.Event, error) {
	return &catalog.Event{}, nil
}

// Each of the 20,000 purchases has two tickets and a drink.
func BenchmarkPlanOfACancellation(b *testing.B) {
	const orders = 20_000
	s := salestub.Complete(&sale.Sale{Store: storetest.Open(b, storetest.Database(b))})
	s.Catalog = emptyEvents{s.Catalog}
	seats := saletest.BestOf("show", 2)
	seats.Places = []client.Place{{Seat: "A-1-1", Category: "1", Price: 5000}, {Seat: "A-1-2", Category: "1", Price: 5000}}
	lines, _ := json.Marshal([]*sale.Line{seats, oneAddOn("drink")})
	bill, _ := json.Marshal(sale.Bill{
		{Event: "show", Category: "1", Quantity: 2, Price: 5000}, {Event: "drink", Category: "P", Quantity: 1, Price: 1200},
	})
	err := s.Store.Tx(store.InOrder(
		store.Statement(`with recursive n (i) as (select 1 union all select i + 1 from n where i < $1)
			insert into purchases (purchase, step, created, event, request, lines, bill, sold_at, captured)
			select 'p' || i, 'done', i, 'show', '{}', $2, $3, i, 11200 from n`, orders, string(lines), string(bill)),
		store.Statement(`insert into orders (event, order_id, buyer, reference, state, confirmed_at)
			select e.name, e.name || purchase, purchase, purchase, 'confirmed', current_timestamp
			from purchases, (select 'show' as name union select 'drink') e`),
		store.Statement(`insert into tickets (event, order_id, ticket, kind, place, category, price, sold_at)
			select event, order_id, order_id || t.suffix, 'area', 'A', '1', t.price, confirmed_at from orders
			join (select 'show' as name, '-1' as suffix, 5000 as price union select 'show', '-2', 5000
				union select 'drink', '-1', 1200) t on t.name = event`),
	))
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if page, err := s.ImpactOfCancelling(b.Context(), "show"); err != nil || page.ByProvider != orders*11200 {
			b.Fatalf("%+v, %v", page, err)
		}
	}
}
