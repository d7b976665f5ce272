package backoffice

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	offersHeading = "Order;Date;Seat;Price\n"
	sellersFile   = offersHeading + "1;1.6.2090;A-1-1;40\n2;1.6.2090;Box;40\n3;1.6.2090;Floor;40\n"
	// rivalsFile has the same places under other order numbers, and the last standing place that nobody has.
	rivalsFile = offersHeading + "4;1.6.2090;Floor;40\n5;1.6.2090;A-1-1;40\n6;1.6.2090;Box;40\n7;1.6.2090;Floor;40\n"
)

// openClub returns a shop whose event "ball" takes offers. It has two seats, a table and two standing places.
func openClub(t *testing.T) *newHome {
	h := openNewHome(t)
	_, err := h.Core.PutChart(t.Context(), "ballroom", client.Drawing(`{"categories": [{"key": "1"}],
		"sections": [{"key": "A", "category": "1", "rows": [{"key": "1", "seats": {"count": 2, "dx": 1}}]}],
		"tables": [{"key": "Box", "category": "1", "seats": 4, "book": "whole", "y": 20}],
		"areas": [{"key": "Floor", "category": "1", "capacity": 2, "y": 30}]}`))
	e2e.Succeeds(t, err)
	h.PutEvent(t, "ball", func(s *client.Settings) {
		s.Chart, s.StartsAt = "ballroom", new(time.Date(2090, 6, 1, 19, 30, 0, 0, time.UTC))
		s.Offers = new(true)
	})
	return h
}

// offersAll offers each ticket of the ball.
func (h *newHome) offersAll() {
	for o, err := range h.Core.AllOrders(h.t.Context(), "ball", client.ListQuery{}) {
		e2e.Succeeds(h.t, err)
		_, err = h.Core.Offer(h.t.Context(), "ball", o.Order, client.OfferRequest{})
		e2e.Succeeds(h.t, err)
	}
	h.AwaitCopy(h.t, "ball")
}

func (h *newHome) hasRefusedRivals() {
	h.t.Helper()
	h.Reads("New 1 Already here 0", "Seat A-1-1 is sold here, and its ticket is offered for resale",
		"Seat Box is sold here, and its ticket is offered for resale", "The area Floor has tickets that are offered for resale")
	places, err := h.Core.Availability(h.t.Context(), "ball", client.Strong())
	e2e.Succeeds(h.t, err)
	if places.Offered != 3 || places.Total.Held != 0 {
		h.t.Errorf("the ball has %d offers and %d held places, want 3 and 0", places.Offered, places.Total.Held)
	}
}

func TestMoveInResellsNoOfferedTicket(t *testing.T) {
	h := openClub(t)
	h.MovesIn("tickets", sellersFile)
	h.offersAll()

	h.MovesIn("tickets", sellersFile)
	h.Reads("New 0 Already here 3", "stay on sale: 0")
	h.PreviewsFile("tickets", rivalsFile)
	h.hasRefusedRivals()
	h.Fill("The new tickets without a seat are further tickets", "yes")
	h.ImportsFile()
	h.hasRefusedRivals()
}

func TestMoveInResellsNoTicketThatWasOfferedAfterThePreview(t *testing.T) {
	h := openClub(t)
	h.PreviewsFile("tickets", offersHeading+"5;1.6.2090;A-1-1;40\n6;1.6.2090;Box;40\n7;1.6.2090;Floor;40\n7;1.6.2090;Floor;40\n"+
		"8;1.6.2090;A-1-2;40\n")
	h.Reads("New 4 Already here 0")

	_, err := h.Core.Sell(t.Context(), "ball", client.SaleRequest{Override: true, Selection: client.Selection{
		Seats: []string{"A-1-1"}, Tables: []client.Table{{Table: "Box"}},
		Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}},
	}})
	e2e.Succeeds(t, err)
	h.offersAll()
	h.ImportsFile()
	h.hasRefusedRivals()
}

func TestAnOfferedTicketMovesOutAndOpensTheDoor(t *testing.T) {
	h := openClub(t)
	h.MovesIn("tickets", sellersFile)
	h.offersAll()

	if file := h.export("tickets", "en"); strings.Count(file, ",valid,") != 3 {
		t.Errorf("three tickets are offered, but the file is\n%s", file)
	}
	h.has(3, validTickets) // the door's lists are made from these rows

	h.SellAndOffer(t) // for the event whose doors are open
	h.AwaitCopy(t, shoptest.Event)
	offered, err := h.Core.Orders(t.Context(), shoptest.Event, client.ListQuery{Offered: true})
	e2e.Succeeds(t, err)
	if !letsIn(h.NewSteward(t, "sam"), ticket.Code(h.DB.TicketSigner, shoptest.Event, offered.Orders[0].Places[0].Ticket)) {
		t.Error("the seller is not let in")
	}
}
