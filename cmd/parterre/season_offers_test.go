package main

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

func TestSeasonSyncGivesNoOfferedOrResoldTicketAgain(t *testing.T) {
	p := startNodes(t, 1)
	p.atNewestLevel(t)
	c := newClub(t, p, "fc", "m1")
	match := c.event("m1")
	c.ok(c.api.PatchEvent(t.Context(), match, client.Settings{Offers: new(true)}))
	cards := map[string]*client.Order{
		"ann": c.sell("season", "ann", seatsNamed("A-1-1")),
		"bob": c.sell("season", "bob", seatsNamed("A-1-2")),
		"cy":  c.sell("season", "cy", seatsNamed("A-1-3")),
		"dan": c.sell("season", "dan", seatsNamed("A-1-4")),
		"eve": c.sell("season", "eve", terrace(1)),
	}
	c.sync(5, 0)
	for _, card := range cards {
		c.ok(c.api.Offer(t.Context(), match, c.orderFor("m1", card).Order, client.OfferRequest{}))
	}
	c.sync(0, 0)

	// A resold ticket stays sold after a transfer, and replaced cards leave their offers open.
	c.sell("m1", "fan", seatsNamed("A-1-1"))
	c.pass(cards["ann"], "heir")
	c.pass(cards["bob"], "bob")
	c.pass(cards["cy"], "cy")
	c.sync(0, 0)

	c.sell("m1", "fan", seatsNamed("A-1-2"))
	c.ok(c.api.Withdraw(t.Context(), match, c.orderFor("m1", cards["cy"]).Order, client.OfferRequest{}))
	c.sync(1, 1)

	// An offer ends with the transfer of its season ticket.
	c.pass(cards["dan"], "gus")
	c.pass(cards["eve"], "hal")
	c.sync(2, 2)
	c.wantTickets("m1", "cy=A-1-3 fan=A-1-1 fan=A-1-2 gus=A-1-4 hal=Kop")
}

func TestSeasonSyncResellsNoOfferedTicket(t *testing.T) {
	p := startNodes(t, 1)
	p.atNewestLevel(t)
	c := newClub(t, p, "fc", "m1")
	match := c.event("m1")
	c.ok(c.api.PatchEvent(t.Context(), match, client.Settings{Offers: new(true)}))
	ann := c.sell("season", "ann", terrace(1))
	c.sync(1, 0)

	// Fans offer a seat, a table and one standing place. The allotment has one more standing place.
	box := client.Selection{Tables: []client.Table{{Table: "Box"}}}
	crowd := c.sell("m1", "crowd", terrace(97))
	for _, places := range []client.Selection{seatsNamed("A-1-1"), box, terrace(1)} {
		c.ok(c.api.Offer(t.Context(), match, c.sell("m1", "fan", places).Order, client.OfferRequest{}))
	}
	bob := c.sell("season", "bob", seatsNamed("A-1-1"))
	c.sell("season", "cy", box)
	c.sell("season", "dan", terrace(2))

	wantOffers := func(output string, refused, offers int) {
		t.Helper()
		places, err := c.api.Availability(t.Context(), match, client.Strong())
		noError(t, err)
		if got := strings.Count(output, saysResale); got != refused || places.Offered != int64(offers) {
			t.Fatalf("%d refusals and %d offers, want %d and %d:\n%s", got, places.Offered, refused, offers, output)
		}
	}
	wantOffers(c.syncWith(1, "would sell Kop", "--dry-run"), 3, 3)
	output := c.syncWith(1, "Orders: 1 sold, 0 cancelled.")
	wantOffers(output, 3, 3)
	if strings.Count(output, "Check that --allotment") != 1 {
		t.Errorf("only the standing place can be helped by another allotment:\n%s", output)
	}

	// A transfer keeps its standing place, and Dan's second ticket does not get it.
	heir := c.pass(ann, "heir")
	wantOffers(c.syncWith(1, "Orders: 1 sold, 1 cancelled."), 3, 3)
	c.orderFor("m1", heir)

	// The club resells the seat itself, and a standing place becomes free.
	c.ok(c.api.Sell(t.Context(), match, client.SaleRequest{
		Buyer: "bob", Reference: bob.Places[0].Ticket, Selection: seatsNamed("A-1-1"), Allotments: []string{"season"},
		Override: true,
	}))
	c.ok(c.api.CancelTickets(t.Context(), match, crowd.Order, []string{crowd.Places[0].Ticket}))
	wantOffers(c.syncWith(1, "Orders: 1 sold, 0 cancelled."), 1, 2)
}
