package sale_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// sellAndOffer lets another program sell places as soon as they are free, and offer their tickets.
func sellAndOffer(t *testing.T, core *client.Client, event string, request client.SaleRequest) {
	t.Helper()
	must(t, saletest.PatchEvent(t.Context(), core, event, client.Settings{Offers: new(true)}))
	var order *client.Order
	poll.Until(t, func() (err error) {
		order, err = core.Sell(t.Context(), event, request)
		return err
	})
	_, err := core.Offer(t.Context(), event, order.Order, client.OfferRequest{})
	must(t, err)
	wantOneOffer(t, core, event)
}

func saleOfSeat(seat string) client.SaleRequest {
	return client.SaleRequest{Selection: client.Selection{Seats: []string{seat}}}
}

func wantOneOffer(t *testing.T, core *client.Client, event string) {
	t.Helper()
	places, err := core.Availability(t.Context(), event, client.Strong())
	must(t, err)
	if places.Offered != 1 {
		t.Fatalf("%s has %d offers, want 1", event, places.Offered)
	}
}

func TestAnImportTakesNoOfferedEveningOfASubscription(t *testing.T) {
	h := openNewHouse(t)
	last := shoptest.Season[2]
	sellAndOffer(t, h.Sale.Core, last, saleOfSeat("A-1-1"))

	reservation := h.mixedOrder("2", "A-1-1")
	reservation.ReserveUntil = time.Now().Add(48 * time.Hour).UnixMilli()
	for _, o := range []*sale.OldOrder{h.mixedOrder("1", "A-1-1"), reservation} {
		h.refuses(o, sale.ImportRefusal{Event: last, Reason: sale.ReasonOffered, Place: "A-1-1"})
		h.hasOnly(0, 1)
	}
	h.Imports(t, h.mixedOrder("1", "A-1-2"))
	wantOneOffer(t, h.Sale.Core, last)
}

func TestAnImportTakesNoOfferedStandingPlaceBesideAnAllotment(t *testing.T) {
	for name, releasesAt := range map[string]*client.Moment{"kept": nil, "released": {Time: time.Now()}} {
		t.Run(name, func(t *testing.T) {
			h := openNewHouse(t)
			places, err := h.Sale.Core.Availability(t.Context(), shoptest.Parking, client.Strong())
			must(t, err)
			parking := func(count int) client.Selection {
				return client.Selection{Areas: []client.AreaQuantity{{Area: "Parking", Quantity: count}}}
			}

			// Two places are open, and one of them is offered.
			kept := &client.AllottedPlaces{Selection: parking(int(places.Total.Free) - 2)}
			_, err = h.Sale.Core.PutAllotment(t.Context(), shoptest.Parking, "staff",
				client.AllotmentRequest{Add: kept, ReleasesAt: releasesAt})
			must(t, err)
			sellAndOffer(t, h.Sale.Core, shoptest.Parking, client.SaleRequest{Selection: parking(1)})

			h.Imports(t, saletest.OldOrder("1", saletest.OldParking(900)))
			want := sale.ImportRefusal{Event: shoptest.Parking, Reason: sale.ReasonOffered, Place: "Parking"}
			h.refuses(saletest.OldOrder("2", saletest.OldParking(900)), want)
			h.refuses(saletest.OldOrder("3", saletest.OldParking(900), saletest.OldParking(900)), want)
			wantOneOffer(t, h.Sale.Core, shoptest.Parking)
		})
	}
}

// pausingNetwork calls a function before the second read of an event's availability.
type pausingNetwork struct {
	reads int
	pause func()
}

func (n *pausingNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.HasSuffix(r.URL.Path, "/availability") {
		n.reads++
		if n.reads == 2 {
			n.pause()
		}
	}
	return http.DefaultTransport.RoundTrip(r)
}

func TestAnImportWhoseHoldHasExpiredTakesNoOfferedSeat(t *testing.T) {
	h := openNewHouse(t)
	h.patch("a", client.Settings{HoldTTLSeconds: new(1)})
	slow := h.NewShop(t, &pausingNetwork{pause: func() { sellAndOffer(t, h.Sale.Core, "a", saleOfSeat("A-1-1")) }})

	_, err := slow.Import(t.Context(), saletest.OldOrder("1", saletest.OldSeat("a", "A-1-1", 3333)))
	want := sale.ImportRefusal{Event: "a", Reason: sale.ReasonOffered, Place: "A-1-1"}
	if got, _ := errors.AsType[*sale.ImportRefusal](err); got == nil || *got != want {
		t.Fatalf("the import gives %v, want %v", err, want)
	}
	h.hasOnly(0, 1)
	wantOneOffer(t, h.Sale.Core, "a")
}

func TestAnOfferedSeatIsNotDroppedFromASubscription(t *testing.T) {
	f := saletest.NewFair(t)
	event := shoptest.Season[1]
	sellAndOffer(t, f.Sale.Core, event, saleOfSeat("A-1-1"))
	p := saletest.NewSeason("p")
	p.Request.BestAvailable = nil
	for _, seat := range []string{"A-1-1", "A-1-2", "A-1-3"} {
		p.Request.Season.Seats = append(p.Request.Season.Seats, client.SeatTicket{Seat: seat, Type: "season"})
	}
	c := f.Start(p)

	drop := func(seat string) error {
		return c.EditCart(t.Context(), c.ID, sale.CartEdit{Remove: saleOfSeat(seat).Selection})
	}
	if err := drop("A-1-1"); !errors.Is(err, sale.ErrDropOffered) {
		t.Fatalf("dropping the offered seat gives %v", err)
	}
	must(t, drop("A-1-3"))

	// The subscriber pays for the offered seat, and gets it.
	c.Buys()
	f.Has(c, 6, c.Now().Amount, 0, "")
	c.TicketFor(event, "A-1-1")
}

func TestAnOfferedSeatIsNotDroppedFromAReservedSubscription(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	event := shoptest.Season[1]
	sellAndOffer(t, w.NewShop(t, http.DefaultTransport).Core, event, saleOfSeat("A-1-1"))
	l := subscriptionLine()
	l.BestAvailable = nil
	l.Choice.Season.Seats = []client.SeatTicket{{Seat: "A-1-1", Type: "season"}, {Seat: "A-1-2", Type: "season"}}
	c := w.Reserved(t, "p", l)

	err := c.ReleaseSome(ctx, c.ID, c.Now().Version(), saletest.FirstTicks(c.Now(), 1))
	if !errors.Is(err, sale.ErrDropOffered) || c.Now().PlaceCount() != 2 {
		t.Errorf("releasing the offered seat gives %v, and leaves %d places", err, c.Now().PlaceCount())
	}
}

func TestADroppedSeatThatWasOfferedSinceIsNotSold(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	event := shoptest.Season[1]
	c := w.Reserved(t, "p", reservedLines["subscription"]()...)
	must(t, c.ReleaseSome(ctx, c.ID, c.Now().Version(), saletest.FirstTicks(c.Now(), 1)))
	dropped := c.Now().Lines[0].Season.Dropped[0].Seat

	c.LosesHolds()
	sellAndOffer(t, c.Core, event, saleOfSeat(dropped))
	must(t, c.TakeToTill(ctx, c.ID))
	_ = c.CheckoutFor(ctx, c.Now(), saletest.Ann, saletest.Cash(c.Now()), saletest.ByOlga) // its result is checked below
	c.IsUndone(client.CodeSeatUnavailable)
	wantOneOffer(t, c.Core, event)
}

func floorPlaces(count int) client.Selection {
	return client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: count, Type: "season"}}}
}

// openClub creates two evenings whose area has eight places. At the second evening, four are in a released allotment,
// and the others are in the order that it returns.
func openClub(t *testing.T, core *client.Client) *client.Order {
	t.Helper()
	ctx := t.Context()
	_, err := core.PutChart(ctx, "club", client.Drawing(
		`{"categories": [{"key": "1"}], "areas": [{"key": "Floor", "category": "1", "capacity": 8}]}`))
	must(t, err)

	for _, event := range []string{"club:a", "club:b"} {
		_, err := core.PutEvent(ctx, event, client.Settings{
			Chart: "club", Currency: "CHF", Prices: map[string]int64{"1": 4000}, State: "on_sale",
			TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "season", Price: new(int64(2500))}},
		})
		must(t, err)
	}

	four := client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 4}}}
	_, err = core.PutAllotment(ctx, "club:b", "agency", client.AllotmentRequest{
		Add: &client.AllottedPlaces{Selection: four}, ReleasesAt: &client.Moment{Time: time.Now().Add(-time.Hour)},
	})
	must(t, err)
	crowd, err := core.Sell(ctx, "club:b", client.SaleRequest{Selection: four})
	must(t, err)
	return crowd
}

func TestADroppedStandingPlaceResellsNoOffer(t *testing.T) {
	for _, isOffered := range []bool{false, true} {
		t.Run(fmt.Sprint("offered: ", isOffered), func(t *testing.T) {
			f, ctx := saletest.NewFair(t), t.Context()
			core := f.Sale.Core
			crowd := openClub(t, core)

			p := &sale.Purchase{ID: "p", Event: "club:a"}
			p.Request.Areas = floorPlaces(2).Areas
			p.Request.Season = &sale.SeasonRequest{Group: "club", Type: "season", Events: []string{"a", "b"}}
			c := f.Start(p)
			must(t, c.EditCart(ctx, c.ID, sale.CartEdit{Remove: floorPlaces(1)}))
			if !isOffered {
				c.Buys()
				f.Has(c, 2, 5000, 0, "")
				return
			}

			// The subscriber holds two places of the allotment. Its other two are sold, and one of them is offered.
			// The open places that become free do not protect that offer.
			sellAndOffer(t, core, "club:b", client.SaleRequest{Selection: floorPlaces(1)})
			_, err := core.Sell(ctx, "club:b", client.SaleRequest{Selection: floorPlaces(1)})
			must(t, err)
			_, err = core.Cancel(ctx, "club:b", crowd.Order, client.CancelRequest{})
			must(t, err)
			wantOneOffer(t, core, "club:b")

			c.Buys()
			c.IsUndone(client.CodeSeatUnavailable)
			wantOneOffer(t, core, "club:b")
		})
	}
}

func TestAnImportWhoseHoldHasExpiredTakesNoOfferedStandingPlace(t *testing.T) {
	h := openNewHouse(t)
	parking := func(count int64) client.SaleRequest {
		return client.SaleRequest{
			Selection: client.Selection{Areas: []client.AreaQuantity{{Area: "Parking", Quantity: int(count)}}},
		}
	}
	places, err := h.Sale.Core.Availability(t.Context(), shoptest.Parking, client.Strong())
	must(t, err)
	others := &client.AllottedPlaces{Selection: parking(places.Total.Free - 1).Selection}
	_, err = h.Sale.Core.PutAllotment(t.Context(), shoptest.Parking, "staff", client.AllotmentRequest{Add: others})
	must(t, err)

	h.patch(shoptest.Parking, client.Settings{HoldTTLSeconds: new(1)})
	slow := h.NewShop(t, &pausingNetwork{pause: func() { sellAndOffer(t, h.Sale.Core, shoptest.Parking, parking(1)) }})
	_, err = slow.Import(t.Context(), saletest.OldOrder("1", saletest.OldParking(900)))
	want := sale.ImportRefusal{Event: shoptest.Parking, Reason: sale.ReasonOffered, Place: "Parking"}
	if got, _ := errors.AsType[*sale.ImportRefusal](err); got == nil || *got != want {
		t.Fatalf("the import gives %v, want %v", err, want)
	}
	wantOneOffer(t, h.Sale.Core, shoptest.Parking)
}

// A crash may come after the confirmation. The repeated step must not take its own order for a resale.
func TestARepeatedConfirmationKeepsItsOrderBesideAnOffer(t *testing.T) {
	h := openNewHouse(t)
	network := &answerLosingNetwork{meanwhile: func() {
		must(t, saletest.PatchEvent(t.Context(), h.Sale.Core, "a", client.Settings{Offers: new(true)}))
		for o, err := range h.Sale.Core.AllOrders(t.Context(), "a", client.ListQuery{}) {
			must(t, err)
			_, err = h.Sale.Core.Offer(t.Context(), "a", o.Order, client.OfferRequest{})
			must(t, err)
		}
		wantOneOffer(t, h.Sale.Core, "a")
	}}

	order := saletest.OldOrder("1", saletest.OldSeat("a", "A-1-1", 3333))
	shop := h.NewShop(t, network)
	poll.Until(t, func() error {
		_, err := shop.Import(t.Context(), order)
		if _, isRefused := errors.AsType[*sale.ImportRefusal](err); isRefused {
			t.Fatal(err)
		}
		return err
	})
	wantOneOffer(t, h.Sale.Core, "a")
}

// answerLosingNetwork replaces the answer to the first confirmation with an error that no client retries by itself.
type answerLosingNetwork struct {
	meanwhile func()
}

func (n *answerLosingNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if n.meanwhile != nil && r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/orders") {
		n.meanwhile()
		n.meanwhile = nil
		answer.StatusCode = http.StatusTeapot
	}
	return answer, nil
}
