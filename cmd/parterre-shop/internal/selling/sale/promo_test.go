package sale_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func init() {
	for name, s := range map[string]story{
		"has-a-code":                 {card: fakestripe.Good, parks: true, begin: withCode},
		"leaves-with-a-code":         {leaves: true, begin: withCode, fails: true},
		"returns-a-ticket-of-a-code": {card: fakestripe.Good, begin: withCode, after: saletest.ReturnFirst},
		"exchanges-with-a-code":      {card: fakestripe.Good, begin: exchange, had: "has-a-code"},
		"stands-with-a-code":         {card: fakestripe.Good, begin: standingWithCode},
		"pays-a-part-by-gift-card":   {card: fakestripe.Good, begin: withGiftCard, after: saletest.ReturnFirst},
		"never-pays-the-rest":        {tooLate: true, begin: withGiftCard, fails: true},
		"takes-an-offer":             {card: fakestripe.Good, begin: asOffer},
		"lets-an-offer-pass":         {leaves: true, begin: asOffer, fails: true},
		"buys-gift-cards":            {card: fakestripe.Good, begin: forGiftCards},
		"chooses-its-amounts":        {card: fakestripe.Good, begin: withOwnAmounts, keeps: 2*2000 + 700},
		"returns-a-gift-card":        {card: fakestripe.Good, begin: forGiftCards, after: saletest.ReturnFirst},
	} {
		stories[name] = s
	}
}

// makeCode makes a code that takes 20 % off, and returns its key.
func makeCode(s *sale.Sale, name string, uses int64) (string, error) {
	c := &codes.Code{Kind: codes.Plain, Name: name, Batch: name, Percent: 20_00, Uses: uses}
	return codes.IDOf(s.Store.Keys, name), codes.List{Store: s.Store}.Make(c)
}

func withCode(ctx context.Context, s *sale.Sale, _ *sale.Purchase, id string) (err error) {
	p := saletest.NewPurchase(id)
	if p.Code, err = makeCode(s, id, 2); err != nil {
		return err
	}
	return s.Start(ctx, p)
}

func standingWithCode(ctx context.Context, s *sale.Sale, _ *sale.Purchase, id string) (err error) {
	p := &sale.Purchase{ID: id, Event: shoptest.Parking}
	p.Request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 3}}
	if p.Code, err = makeCode(s, id, 2); err != nil {
		return err
	}
	return s.Start(ctx, p)
}

func withGiftCard(ctx context.Context, s *sale.Sale, _ *sale.Purchase, id string) error {
	gift := &codes.Code{Kind: codes.GiftCard, Batch: id, Amount: 7000, Currency: "CHF"}
	err := codes.List{Store: s.Store}.MakeMany(ctx, gift, 1)
	if err != nil {
		return err
	}
	card, err := codes.List{Store: s.Store}.FirstOf(ctx, id)
	if err != nil {
		return err
	}
	p := saletest.NewPurchase(id)
	p.GiftCard = card.ID
	return s.Start(ctx, p)
}

func asOffer(ctx context.Context, s *sale.Sale, _ *sale.Purchase, id string) error {
	p := saletest.NewPurchase(id)
	p.Request.KeepUntil = time.Now().Add(2 * time.Hour).UnixMilli()
	return s.Offer(ctx, p, func(*sql.Tx) (bool, error) { return true, nil })
}

func forGiftCards(ctx context.Context, s *sale.Sale, _ *sale.Purchase, id string) error {
	p := &sale.Purchase{ID: id, Event: saletest.GiftEvent}
	p.Request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 2}}
	return s.Start(ctx, p)
}

// withOwnAmounts buys two gift cards and gives a donation, all for amounts that the buyer has chosen.
func withOwnAmounts(ctx context.Context, s *sale.Sale, _ *sale.Purchase, id string) error {
	p := saletest.WithLines(id, saletest.CardsOf(sale.FirstLine, 2))
	p.Lines[0].Amount = 2000
	p.AddExtra("donation", donationOf(700))
	return s.Start(ctx, p)
}

func donationOf(amount int64) sale.Extra {
	return sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1, Price: amount}
}

func TestADonationGetsRoundNoRuleOfItsEvent(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	c := w.CartOf(t, "new", nil, saletest.BestOf(seagull, 1))
	for _, amount := range []int64{500, 700} {
		c.Must(c.SetExtra(ctx, c.ID, donationOf(amount)))
		if c.Now().Amount != 6350+amount {
			t.Errorf("the cart costs %d with a donation of %d", c.Now().Amount, amount)
		}
	}
	_, err := c.Core.PutRoom(ctx, shoptest.Parking, client.RoomSettings{Mode: "fifo"})
	must(t, err, c.SetExtra(ctx, c.ID, donationOf(900)))
	c.HasRefused(shoptest.Parking, client.CodePassRequired, 6350)

	// Release 0.3.0 was killed after this request.
	c = &saletest.Counter{World: w, Sale: c.Sale, T: t, ID: "old"}
	c.Must(c.Start(ctx, saletest.NewPurchase(c.ID)))
	request := client.HoldRequest{Buyer: c.ID, Override: true}
	request.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 1, Price: new(int64(700))}}
	h, err := c.Core.Hold(ctx, shoptest.Parking, request, client.WithKey("old-key"))
	c.Must(err)
	c.Exec(`step = 'hold', due = 1, lines = '', extras = $2`,
		`[{"event":"`+shoptest.Parking+`","area":"Parking","quantity":1,"key":"old-key","hold":"","total":0,"price":700}]`)
	c.Queue().Run(ctx, c.ID)
	c.Must(c.SetExtra(ctx, c.ID, donationOf(700))) // it is the same
	if p := c.Buys(); p.Captured != 10700 || p.Lines[1].Hold != h.Hold {
		t.Errorf("%d are paid, for %+v without %+v", p.Captured, p.Parts(), p.Refused)
	}
}

func TestAHoldWhoseAmountIsRefusedIsReleased(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	w.SellGiftCards(t)
	const tooMuch = 1 << 60
	cards := saletest.CardsOf(sale.FirstLine, 1)
	cards.Amount = tooMuch
	alone, beside := w.CartOf(t, "alone", nil, cards), w.CartOf(t, "beside", nil, saletest.BestOf(seagull, 1))
	beside.Must(beside.SetExtra(ctx, beside.ID, donationOf(tooMuch)))
	for event, c := range map[string]*saletest.Counter{saletest.GiftEvent: alone, shoptest.Parking: beside} {
		held, err := c.Core.Holds(ctx, event, client.ListQuery{Buyer: c.ID}, client.Strong())
		c.Must(err)
		if len(c.Now().Refused) != 1 || len(held.Holds) > 0 {
			t.Errorf("%s: %+v is refused, and %+v are held", c.ID, c.Now().Refused, held.Holds)
		}
	}
}

// checkCodes compares a purchase's code and gift cards with its tickets and payments.
func (l *life) checkCodes(p *sale.Purchase) {
	l.t.Helper()
	if p.Code == "" && p.GiftCard == "" && p.Event != saletest.GiftEvent {
		return
	}
	for what, query := range map[string]string{
		"uses less reduced tickets": `select coalesce(sum(c.used - (select count(*) from tickets t where t.event = p.event
			and t.order_id = p.hold and cancelled_at is null and price in (4000, 1200))
			- (select count(*) from orders o join tickets t on t.event = o.event and t.order_id = o.order_id
				where o.buyer = p.purchase and cancelled_at is null
				and (t.event = 'seagull' and price = 4800 or t.event = 'tempest' and price = 6000))), 0)
			from purchases p join codes c on c.code = p.code where p.purchase = $1`,
		"sold without the code": `select count(*) from purchases where purchase = $1 and code != '' and sold_at > 0
			and code_uses = 0`,
		"money missing on the gift card": `select coalesce(sum(c.amount - c.balance -
			(select coalesce(sum(amount), 0) from payments m where m.purchase = p.purchase and p.sold_at > 0)), 0)
			from purchases p join codes c on c.code = p.gift_card where p.purchase = $1`,
		"gift cards less their tickets": `select (select count(*) from codes where purchase = $1 and until = 0) - count(*)
			from purchases p join tickets t on t.order_id = p.hold
			where p.purchase = $1 and t.event = 'gifts' and cancelled_at is null`,
	} {
		var differs int64
		l.read(&differs, query, l.id)
		if differs != 0 {
			l.t.Errorf("%s, killed at %s: %s: %d", l.id, l.crash.At, what, differs)
		}
	}
}

// dying is the network of a shop that is killed after some calls: no later call returns.
type dying struct{ left atomic.Int64 }

func (d *dying) RoundTrip(r *http.Request) (*http.Response, error) {
	if d.left.Add(-1) < 0 {
		runtime.Goexit()
	}
	return http.DefaultTransport.RoundTrip(r)
}

// Carts at two shops want a code at once, and one shop is killed. TestACodeInARush does this with real processes.
func TestACodeHasExactlyItsUses(t *testing.T) {
	const carts, uses, unpaid = 60, 10, 3
	w, network := saletest.NewWorld(t), &dying{}
	network.left.Store(carts / 3)
	shops := []*sale.Sale{w.NewShop(t, http.DefaultTransport), w.NewShop(t, network)}
	code, err := makeCode(shops[0], "RUSH", uses)
	if err != nil {
		t.Fatal(err)
	}
	var rush sync.WaitGroup
	for i := range carts {
		rush.Go(func() {
			p := saletest.NewPurchase(fmt.Sprint("cart", i))
			p.Request.BestAvailable.Quantity, p.Code = 1, code
			if err := shops[i%2].Start(t.Context(), p); err != nil {
				t.Error(err)
			}
		})
	}
	rush.Wait()
	l := &life{World: w, t: t, crash: &saletest.Crash{At: "never"}}
	left, err := w.DB.Texts(t.Context(), `select purchase from purchases where step != $1`, sale.Cart)
	if err != nil || len(left) == 0 {
		t.Fatalf("the killed shop has left no work: %v", err)
	}
	for _, id := range left {
		l.wake(id)
	}
	expect := func(want int64, query string) {
		t.Helper()
		var got int64
		l.read(&got, query, code)
		if got != want {
			t.Errorf("%s: %d, want %d", query, got, want)
		}
	}
	expect(uses, `select used from codes where code = $1`)
	expect(uses, `select count(*) from purchases where code = $1 and step = 'cart' and amount = 4000 and code_uses = 1`)
	expect(carts-uses, `select count(*) from purchases where code = $1 and step = 'cart' and amount = 5000`)

	lucky, err := w.DB.Texts(t.Context(), `select purchase from purchases where code_uses > 0`)
	if err != nil {
		t.Fatal(err)
	}
	for i, id := range lucky {
		(&life{World: w, t: t, id: id, story: story{card: fakestripe.Good, leaves: i < unpaid}, crash: l.crash}).live()
	}
	expect(uses-unpaid, `select used from codes where code = $1`)
	expect(uses-unpaid, `select count(*) from tickets t join purchases p on p.hold = t.order_id
		where p.code = $1 and t.price = 4000`)
}

func TestTheTillTakesAGiftCardBeforeTheRest(t *testing.T) {
	w := saletest.NewWorld(t)
	s := w.NewShop(t, http.DefaultTransport)
	gift := &codes.Code{Kind: codes.GiftCard, Batch: "b", Amount: 9990, Currency: "CHF"}
	err := codes.List{Store: w.DB}.MakeMany(t.Context(), gift, 1)
	if err = errors.Join(err, s.Start(t.Context(), saletest.NewPurchase("till"))); err != nil {
		t.Fatal(err)
	}
	card, err := codes.List{Store: w.DB}.FirstOf(t.Context(), "b")
	if err != nil {
		t.Fatal(err)
	}
	if err := s.PayByGiftCard("till", "unknown", "olga"); !errors.Is(err, sale.ErrCardEmpty) {
		t.Errorf("an unknown card: %v", err)
	}
	err = errors.Join(s.PayByGiftCard("till", card.Text, "olga"), s.PayByGiftCard("till", card.Text, "olga"))
	if p, _ := s.Find(t.Context(), "till"); err != nil || p.ToPay() != 10 {
		t.Errorf("%d are left to pay: %v", p.ToPay(), err)
	}
	err = s.LeaveCart(t.Context(), "till")
	card, _ = codes.Find(t.Context(), w.DB, card.ID)
	if err != nil || card.Balance != 9990 {
		t.Errorf("the card has %d after the cart has ended: %v", card.Balance, err)
	}
}

func TestAGiftCardCannotBuyAGiftCard(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	w.SellGiftCards(t)
	c := &saletest.Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: "extra"}
	c.Must(errors.Join(withGiftCard(ctx, c.Sale, nil, c.ID), c.Checkout(ctx, c.ID, saletest.Ann)))
	if p := c.Now(); p.ToPay() != 3000 {
		t.Fatalf("%d are left to pay for the seats", p.ToPay())
	}
	c.Must(c.BackToCart(ctx, c.ID))
	c.Must(c.SetExtra(ctx, c.ID, sale.Extra{Event: saletest.GiftEvent, Area: "Parking", Quantity: 1}))
	if p := c.Buys(); p.Captured != 15000 || p.Payments.Sum() != 0 {
		t.Errorf("the provider has %d, and the card has paid %d", p.Captured, p.Payments.Sum())
	}

	card, err := codes.Find(ctx, w.DB, c.Now().GiftCard)
	c.Must(errors.Join(err, forGiftCards(ctx, c.Sale, nil, "till")))
	if err := c.PayByGiftCard("till", card.Text, "olga"); !errors.Is(err, sale.ErrCardForCard) || card.Balance != 7000 {
		t.Errorf("the till: %v; the card has %d", err, card.Balance)
	}
}
