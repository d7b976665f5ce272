package sale_test

import (
	"errors"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// buyIn completes a purchase, however slow the machine is.
func buyIn(w *saletest.World, t *testing.T, wanted *sale.Purchase) *sale.Purchase {
	t.Helper()
	l := &life{
		World: w, t: t, story: story{card: fakestripe.Good, wanted: wanted}, id: wanted.ID,
		crash: &saletest.Crash{At: "never"},
	}
	l.live()
	return w.Purchase(t, wanted.ID)
}

// Buyers who let the shop choose get the same seats at all events, even if the best seats are taken at one event and
// all buyers come at once.
func TestTheBestSeatsOfASeason(t *testing.T) {
	w := saletest.NewWorld(t)
	core := w.NewShop(t, http.DefaultTransport).Core
	best := client.SaleRequest{BestAvailable: &client.BestAvailable{Quantity: 4}}
	if _, err := core.Sell(t.Context(), shoptest.Season[1], best); err != nil {
		t.Fatal(err)
	}
	var buying sync.WaitGroup
	for _, id := range strings.Fields("a b c d e f") {
		buying.Go(func() {
			p := buyIn(w, t, saletest.NewSeason(id))
			tickets, err := w.NewShop(t, http.DefaultTransport).Tickets(t.Context(), p)
			if err != nil {
				t.Error(err)
				return
			}

			at := map[string]int{}
			for i := range tickets {
				at[tickets[i].Place]++
			}
			if len(at) != 2 || len(tickets) != 2*len(shoptest.Season) || p.Captured != 2*3*2500 {
				t.Errorf("%s has %v for %d", id, at, p.Captured)
			}
		})
	}
	buying.Wait()
}

// The seat map in a browser takes any ticket type.
func TestASeasonsPriceIsForTheSeason(t *testing.T) {
	w := saletest.NewWorld(t)
	p := &sale.Purchase{ID: "p1", Event: shoptest.Season[0], Language: "en"}
	p.Request.BestAvailable = &client.BestAvailable{Types: map[string]int{"season": 1}}
	p = buyIn(w, t, p)
	if p.SoldAt > 0 || p.Reason != sale.ReasonPriceChanged || w.Bank.Books()[p.ID].Reserved > 0 {
		t.Errorf("%+v", p)
	}
}

// Members may have tickets that cost nothing. Other buyers cannot take those tickets on the seat map.
func TestOnlyMembersGetMembersFreeTickets(t *testing.T) {
	w, free := saletest.NewWorld(t), int64(0)
	_, err := w.NewShop(t, http.DefaultTransport).Core.PutEvent(t.Context(), "gala", client.Settings{
		Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 5000}, State: "on_sale",
		TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "member", Price: &free}},
	})
	if err != nil {
		t.Fatal(err)
	}
	for id, isMember := range map[string]bool{"mia": true, "anna": false} {
		p := &sale.Purchase{ID: id, Event: "gala", Language: "en"}
		p.Request.IsMember = isMember
		p.Request.BestAvailable = &client.BestAvailable{Types: map[string]int{"member": 1}}
		p = buyIn(w, t, p)
		tickets, err := w.NewShop(t, http.DefaultTransport).Tickets(t.Context(), p)
		if err != nil || (p.SoldAt > 0) != isMember || (len(tickets) > 0) != isMember {
			t.Errorf("%s has %d tickets: %s %s, %v", id, len(tickets), p.Step, p.Reason, err)
		}
	}
}

// A season costs less than its events. A buyer who passes on the ticket for one event cannot return the rest, also if
// other places are in the cart already.
func TestAPartlyPassedOnSeasonCannotBeReturned(t *testing.T) {
	w := saletest.NewWorld(t)
	ctx, shop := t.Context(), w.NewShop(t, http.DefaultTransport)
	anna := buyIn(w, t, saletest.NewSeason("anna"))
	other := saletest.NewPurchase("other")
	other.Request.Instead = anna.ID
	if err := shop.Start(ctx, other); err != nil {
		t.Fatal(err)
	}
	tickets, err := shop.Tickets(ctx, anna)
	if err != nil {
		t.Fatal(err)
	}
	friend := sale.Person{Name: "Ben", Mail: "ben@buyer.test"}
	if err := saletest.Transfer(ctx, shop, anna, []string{tickets[0].Name}, "ben", friend); err != nil {
		t.Fatal(err)
	}
	w.Finish(t, "ben")
	w.Finish(t, anna.ID)
	var left []string
	for i := range tickets[1:] {
		if tickets[i+1].Place == tickets[0].Place {
			left = append(left, tickets[i+1].Name)
		}
	}
	if err := saletest.Return(ctx, shop, anna, left); !errors.Is(err, sale.ErrSeasonBroken) || len(left) != 2 {
		t.Error(left, err)
	}
	w.Finish(t, anna.ID)
	other = buyIn(w, t, other)
	if other.Reason != sale.ReasonNotExchanged || other.Captured > 0 {
		t.Fatalf("%+v", other)
	}
	w.Finish(t, anna.ID)
	if money := w.Bank.Books()[anna.ID]; money.Refunded != 0 {
		t.Errorf("%d of %d came back", money.Refunded, money.Captured)
	}
}

// A fee per order is for the whole purchase. It stays due for as long as any of its tickets is valid, whoever has it.
func TestTheFeeStaysWithATicketThatWasPassedOn(t *testing.T) {
	w := saletest.NewWorld(t)
	ctx, shop := t.Context(), w.NewShop(t, http.DefaultTransport)
	_, err := shop.Core.PutEvent(ctx, "gala", client.Settings{
		Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 5000}, State: "on_sale",
		Fees: []client.Fee{{Key: "booking", Per: "order", Amount: 350}, {Key: "system", Per: "ticket", Amount: 100}},
	})
	if err != nil {
		t.Fatal(err)
	}
	wanted := saletest.NewPurchase("anna")
	wanted.Event = "gala"
	anna := buyIn(w, t, wanted)
	tickets, err := shop.Tickets(ctx, anna)
	if err != nil || len(tickets) != 2 {
		t.Fatal(tickets, err)
	}
	friend := sale.Person{Name: "Ben", Mail: "ben@buyer.test"}
	if err := saletest.Transfer(ctx, shop, anna, []string{tickets[0].Name}, "ben", friend); err != nil {
		t.Fatal(err)
	}
	w.Finish(t, "ben")
	w.Finish(t, "anna") // she is told that a ticket was taken
	if err := saletest.Refund(ctx, shop, anna.ID, []string{tickets[1].Name}); err != nil {
		t.Fatal(err)
	}
	anna = w.Finish(t, "anna")
	if money := w.Bank.Books()["anna"]; money.Captured-money.Refunded != 5000+100+350 {
		t.Errorf("after one ticket is left: %+v", money)
	}
	if sum := saletest.SumOf(anna.Bill); sum != 5000+100+350 {
		t.Errorf("the bill is for %d: %+v", sum, anna.Bill)
	}
	ben := w.Purchase(t, "ben")
	if _, err := shop.Core.CancelOrder(ctx, "gala", ben.Hold); err != nil {
		t.Fatal(err)
	}
	if err := saletest.Follow(ctx, shop, "anna"); err != nil {
		t.Fatal(err)
	}
	w.Finish(t, "anna")
	if money := w.Bank.Books()["anna"]; money.Captured != money.Refunded {
		t.Errorf("after none is left: %+v", money)
	}
}

// One of the events is cancelled while a buyer is in the cart: the others are sold without it.
func TestASeasonGoesOnWithoutACancelledEvent(t *testing.T) {
	w := saletest.NewWorld(t)
	shop, network := w.NewShop(t, http.DefaultTransport), &saletest.ForgetfulCore{}
	if err := shop.Start(t.Context(), saletest.NewSeason("p1")); err != nil {
		t.Fatal(err)
	}
	err := saletest.PatchEvent(t.Context(), shop.Core, shoptest.Season[0], client.Settings{State: "cancelled"})
	if err != nil {
		t.Fatal(err)
	}
	p := buyIn(w, t, saletest.NewSeason("p1"))
	if p.Event != shoptest.Season[1] || p.Captured != 2*2*2500 || saletest.SumOf(p.Bill) != p.Captured {
		t.Fatalf("%+v", p)
	}

	t.Run("and the reports from before its sale keep their event", func(t *testing.T) {
		_, err := w.DB.Exec(`insert into payments (payment, purchase, at, booked, means, amount, currency)
			values ('in', 'p1', 1, 1, 'gift', 500, 'CHF'), ('out', 'p1', $1, $1, 'gift', -500, 'CHF')`, p.SoldAt)
		if err != nil {
			t.Fatal(err)
		}
		b := &reports.Books{Store: w.DB, Zone: time.UTC}
		for row, until := range []int64{2, p.SoldAt + 1} {
			event := shoptest.Season[row]
			table, err := b.Orders(t.Context(), &reports.Query{Events: event, Until: time.UnixMilli(until)})
			if err != nil || len(table.Rows) != row+1 || table.Rows[0].Cells[2] != shoptest.Season[0] ||
				table.Rows[row].Cells[2] != event {
				t.Errorf("the orders of %s: %+v: %v", event, table, err)
			}
		}
	})

	t.Run("and when another one is long over", func(t *testing.T) {
		network.Event = shoptest.Season[1]
		shop := w.NewShop(t, network)
		tickets, err := shop.Tickets(t.Context(), p)
		if err != nil || len(tickets) != 4 {
			t.Fatal(tickets, err)
		}
		if err := saletest.Refund(t.Context(), shop, p.ID, []string{tickets[3].Name}); err != nil {
			t.Fatal(err)
		}
		if p := w.Finish(t, p.ID); p.Captured-p.Refunded != 3*2500 || saletest.SumOf(p.Bill) != 3*2500 {
			t.Errorf("%+v", p)
		}
	})

	t.Run("and when one was deleted whose tickets were returned", func(t *testing.T) {
		ctx, shop, later := t.Context(), w.NewShop(t, http.DefaultTransport), w.NewShop(t, network)
		tickets, err := shop.Tickets(ctx, p)
		if err != nil || len(tickets) != 3 || tickets[1].Event != network.Event {
			t.Fatal(tickets, err)
		}
		friend := sale.Person{Name: "Ben", Mail: "ben@buyer.test"}
		err = saletest.Transfer(ctx, later, p, []string{tickets[0].Name}, "p2", friend)
		if !errors.Is(err, sale.ErrTicketsChanged) {
			t.Errorf("the transfer of one of its tickets gives %v", err)
		}
		if err := saletest.Refund(ctx, shop, p.ID, []string{tickets[0].Name, tickets[1].Name}); err != nil {
			t.Fatal(err)
		}
		w.Finish(t, p.ID)
		if err := saletest.Refund(ctx, later, p.ID, []string{tickets[2].Name}); err != nil {
			t.Fatal(err)
		}
		if p := w.End(t, later, p.ID, jobs.Done); p.Step != jobs.Done || p.Captured != p.Refunded {
			t.Errorf("the last ticket was returned: %+v", p)
		}
	})
}

// An event can be deleted a day after its last change. A shop that was down for longer must not take money for it.
func TestNobodyPaysForADeletedEvent(t *testing.T) {
	w := saletest.NewWorld(t)
	shop, later := w.NewShop(t, http.DefaultTransport), w.NewShop(t, &saletest.ForgetfulCore{Event: shoptest.Event})
	who := sale.Person{Name: "Ann", Mail: "ann@buyer.test"}
	if err := errors.Join(shop.Start(t.Context(), saletest.NewPurchase("p1")),
		shop.Checkout(t.Context(), "p1", who)); err != nil {
		t.Fatal(err)
	}
	p := w.End(t, shop, "p1", sale.Pay)
	if !w.Bank.Pay(p.Payment, fakestripe.Good) {
		t.Fatal("the payment was refused")
	}
	if err := later.LookAtPayment(t.Context(), p.ID); err != nil {
		t.Fatal(err)
	}
	p = w.End(t, later, p.ID, jobs.Failed, jobs.Done)
	if money := w.Bank.Books()[p.ID]; p.Step != jobs.Failed || money.Captured+money.Reserved > 0 {
		t.Errorf("%s %s, and the bank has %+v", p.Step, p.Reason, money)
	}
}

func TestDroppingAPlaceOfASeasonNeverFreesTheOthers(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	c := &saletest.Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: "p1"}
	const floor = `{"categories": [{"key": "1"}], "areas": [{"key": "Floor", "category": "1", "capacity": 3}],
		"sections": [{"key": "A", "category": "1", "rows": [{"key": "1", "seats": {"count": 2, "dx": 1}}]}]}`
	_, err := c.Core.PutChart(ctx, "club", client.Drawing(floor))
	c.Must(err)
	p := &sale.Purchase{ID: c.ID, Event: "club:a"}
	p.Request.Areas = []client.AreaQuantity{{Area: "Floor", Quantity: 3, Type: "season"}}
	p.Request.Season = &sale.SeasonRequest{Group: "club", Type: "season", Events: []string{"a", "b"}}
	p.Request.Season.Seats = []client.SeatTicket{{Seat: "A-1-1", Type: "season"}, {Seat: "A-1-2", Type: "season"}}
	for _, event := range []string{"club:a", "club:b"} {
		_, err := c.Core.PutEvent(ctx, event, client.Settings{
			Chart: "club", Currency: "CHF", Prices: map[string]int64{"1": 4000}, State: "on_sale",
			TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "season", Price: new(int64(2500))}},
			Fees:        []client.Fee{{Key: "booking", Per: "order", Amount: 350}, {Key: "system", Per: "ticket", Amount: 100}},
		})
		c.Must(err)
	}
	c.Must(c.Start(ctx, p))
	held := c.Now().Lines[0].Season.Hold
	seat := client.Selection{Seats: []string{"A-1-2"}}
	standing := client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1, Type: "season"}}}
	for _, drop := range []client.Selection{seat, seat, standing} {
		c.Must(c.EditCart(ctx, c.ID, sale.CartEdit{Remove: drop}))
	}
	const total = 2 * (3*2600 + 350)
	if p := c.Now(); p.Lines[0].Season.Hold != held || p.PlaceCount() != 3 || p.Amount != total {
		t.Fatalf("%+v", p)
	}
	if p := c.Buys(); p.Captured != total || p.Refunded != 0 || saletest.SumOf(p.Bill) != total {
		t.Errorf("%+v", p)
	}
	for _, event := range []string{"club:a", "club:b"} {
		free, err := c.Core.Availability(ctx, event, client.Strong())
		c.Must(err)
		if free.Total.Free != 2 || free.Total.Sold != 3 {
			t.Errorf("%s: %+v", event, free.Total)
		}
	}
}
