package main

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// mixedHall has a wheelchair place at seat 7, its companion seat at 8, a restricted view at 9, and a standing place.
const mixedHall = `{"categories": [{"key": "1"}, {"key": "2"}], "areas": [{"key": "Floor", "category": "2", "capacity": 1}],
	"sections": [{"key": "A", "category": "1", "rows": [{"key": "1", "seats": [{"key": "1", "x": 1}, {"key": "2", "x": 2},
	{"key": "3", "x": 3}, {"key": "4", "x": 4}, {"key": "5", "x": 5}, {"key": "6", "x": 6},
	{"key": "7", "x": 7, "accessible": true}, {"key": "8", "x": 8, "companion": true},
	{"key": "9", "x": 9, "restricted_view": true}]}]}]}`

// theFloor is the number of the standing place in mixedHall.
const theFloor = 10

// sellMixed makes an event in mixedHall with a waiting list, and sells all places but some.
func (h *house) sellMixed(t *testing.T, event string, unsold ...int) *soldOut {
	t.Helper()
	s := h.openListIn(t, event, mixedHall)
	for place := 1; place <= theFloor; place++ {
		if slices.Contains(unsold, place) {
			s.orders = append(s.orders, "")
		} else {
			s.sellOne(place == theFloor)
		}
	}
	return s
}

// cancel gives places back, by their numbers.
func (s *soldOut) cancel(places ...int) {
	s.t.Helper()
	for _, place := range places {
		if _, err := s.core.CancelOrder(s.t.Context(), s.event, s.orders[place-1]); err != nil {
			s.t.Fatal(err)
		}
	}
}

func TestAWaitingListOffersOnlyWhatWasAskedFor(t *testing.T) {
	h := openHouse(t, func(*config) {})
	for event, c := range map[string]struct {
		first, second string // wishes; the second person gets the offer
		back          []int
		sees          string
	}{
		"wheelchair": {"quantity=1", "quantity=1&wheelchairs=1", []int{7}, "Wheelchair space"},
		"both":       {"quantity=2&apart=1", "quantity=2&wheelchairs=1", []int{7, 8}, "Companion seat"},
		"companion":  {"quantity=1&restricted=1", "quantity=1&companion=1", []int{8}, "Companion seat"},
		"view":       {"quantity=1&standing=1", "quantity=1&restricted=1", []int{9}, "Restricted view"},
		"standing":   {"quantity=1", "quantity=1&standing=1", []int{theFloor}, "Floor"},
		"category":   {"quantity=1&category=1&standing=1", "quantity=1&category=2", []int{theFloor}, "Floor"},
		"apart":      {"quantity=2", "quantity=2&apart=1", []int{1, 6}, "These seats are not side by side"},
		"ordinary":   {"quantity=1&wheelchairs=1", "quantity=1", []int{6}, "Seat 6"},
	} {
		h.run(t, event, func(t *testing.T) {
			s := h.sellMixed(t, event)
			s.begin()
			s.wish("anna", c.first)
			s.wish("ben", c.second)
			s.cancel(c.back...)
			s.offer("ben").sees(c.sees)
			if m := s.mail(t, s.address("ben"), offerSubject); !strings.Contains(m.Text, c.sees) {
				t.Errorf("the mail lacks %q: %s", c.sees, m.Text)
			}
			s.waits(1)
			h.becomes(t, 1, `select count(*) from purchases where event = $1`, event)
		})
	}
	h.run(t, "the list is there while only special places are free", h.listBesideSpecialPlaces)
	h.run(t, "special places that nobody waits for go on sale", h.unwantedPlacesGoOnSale)
	h.run(t, "a wheelchair user waits while other seats are on sale", h.wheelchairUserWaitsEarly)
	h.run(t, "an offer of 0.3.0 that nobody asked for", h.unaskedOfferCostsNoPlace)
}

func (h *house) listBesideSpecialPlaces(t *testing.T) {
	s := h.sellMixed(t, "special", 7, 8, 9)
	b := newBuyer(t).get(h.shop + "/e/special").sees("Only special seats are left").sees("Join the waiting list")
	for _, wrong := range []string{"wheelchairs=2", "wheelchairs=-1", "wheelchairs=x", "wheelchairs=1&category=2"} {
		form, _ := url.ParseQuery(wrong + "&quantity=1&apart=1&mail=x@special.test")
		b.send("/news", form).sees("These wheelchair spaces are not possible").sees("x@special.test").sees(" checked")
	}
	s.join("anna", "1")
	h.becomes(t, -2, `select sold_out_at from watched_events where event = 'special'`)
	if open, err := s.core.Availability(t.Context(), s.event, client.Strong()); err != nil || open.Total.Free != 3 {
		t.Errorf("the special places are not on sale any more: %+v, %v", open, err)
	}
	s.cancel(3)
	s.offer("anna").sees("Seat 3")
	h.becomes(t, 0, `select count(*) from notices where event = 'special' and template = 'seats'`)

	_, err := s.core.Sell(t.Context(), s.event, client.SaleRequest{
		Selection: client.Selection{Seats: []string{"A-1-7", "A-1-8", "A-1-9"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	s.begin() // now these are kept, too
	h.becomes(t, -1, `select sold_out_at from watched_events where event = 'special'`)
}

func (h *house) unwantedPlacesGoOnSale(t *testing.T) {
	s := h.sellMixed(t, "unwanted")
	sell := func(places client.Selection) error {
		_, err := s.core.Sell(t.Context(), s.event, client.SaleRequest{Selection: places})
		return err
	}
	const state = `select sold_out_at from watched_events where event = 'unwanted'`
	s.begin()
	s.wish("ben", "quantity=2&wheelchairs=1")
	s.cancel(1, 7, 9)
	h.becomes(t, -2, state)
	for seat, isOpen := range map[string]bool{"A-1-1": false, "A-1-7": false, "A-1-9": true} {
		if err := sell(client.Selection{Seats: []string{seat}}); (err == nil) != isOpen {
			t.Errorf("the sale of %s: %v", seat, err)
		}
	}
	h.becomes(t, -1, state) // the sold seat is kept again
	s.cancel(8, theFloor)
	s.offer("ben").sees("Companion seat").pay("ben")
	// Nobody can join while the standing place is on sale, so the ordinary seat is not kept either.
	rest := client.Selection{Seats: []string{"A-1-1"}, Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}}
	poll.Until(t, func() error { return sell(rest) })
}

func (h *house) wheelchairUserWaitsEarly(t *testing.T) {
	s := h.sellMixed(t, "early", 1, 2)
	newBuyer(t).get(h.shop + "/e/early").sees("No wheelchair space left?").lacks("Only special seats")
	s.wish("anna", "quantity=1&wheelchairs=1").sees("Of these, wheelchair spaces: 1")
	s.wish("ben", "quantity=1")
	s.mail(t, s.address("ben"), "Tickets available again")
	h.becomes(t, 0, `select told from subscribers where event = 'early' and wheelchairs = 1`)
	h.becomes(t, 1, `update subscribers set told = 1, confirmed = 0 where event = 'early' and wheelchairs = 0 returning 1`)
	s.cancel(7)
	s.mail(t, s.address("anna"), "Tickets available again")
}

// Release 0.3.0 let the core choose, and stored no more than a number and a category.
func (h *house) unaskedOfferCostsNoPlace(t *testing.T) {
	for event, decline := range map[string]func(s *soldOut, cart *buyer){
		"old-mail": func(s *soldOut, _ *buyer) {
			newBuyer(t).get(linkIn(s.mail(t, s.address("anna"), offerSubject), "news")).sees("you keep your place").
				send("No, thanks", url.Values{}).sees("You are on the waiting list")
		},
		"old-cart": func(_ *soldOut, cart *buyer) { cart.take(cart.http.PostForm(cart.at.String()+"/leave", nil)) },
	} {
		s := h.sellMixed(t, event)
		s.begin()
		s.wish("anna", "quantity=2&apart=1")
		s.wish("ben", "quantity=2")
		s.cancel(1, 6)
		cart := s.offer("anna").sees("you leave the list")
		h.becomes(t, 1, `update subscribers set accepts = 0 where event = $1 and offer != '' returning 1`, event)
		h.becomes(t, 1, `update purchases set request = replace(request, '"typed_seats"', '"seats_then"'),
			lines = replace(lines, '"typed_seats"', '"seats_then"') where event = $1 returning 1`, event)
		decline(s, cart.get(cart.at.String()).sees("you keep your place").lacks("you leave the list"))
		s.waits(2)
		s.cancel(2)
		h.becomes(t, 1, `select count(*) from subscribers where event = $1 and offer != '' and address_hash = $2`,
			event, h.db.HashMail(s.address("anna")))
	}
}

func TestTheBoxOfficeSeesTheLineAndTakesPeopleOff(t *testing.T) {
	h := openHouse(t, func(*config) {})
	s, other := h.sellMixed(t, "gala"), h.sellOut(t, "other", 1, false)
	s.begin()
	s.join("anna", "1")
	s.wish("ben", "quantity=1&restricted=1")
	other.join("carl", "1")
	s.cancel(1)
	anna := s.offer("anna")
	anna.send("checkout", who("anna")).goToPayment()
	for i := range 100 {
		newBuyer(t).status(http.PostForm(h.shop+"/e/gala/news", url.Values{"mail": {s.address(fmt.Sprint("p", i))}}))
	}
	const path = "/staff/events/gala/line"
	h.olga.open(path)
	h.olga.sees("anna@gala.test").sees("Paying for the offer").sees("Number 1 in line").sees("Address not confirmed").
		sees("Also takes: Seats with a restricted view").sees("Next page")
	if n := strings.Count(h.olga.page, `name="person"`); n != 100 || strings.Contains(h.olga.page, "carl") {
		t.Errorf("the first page has %d people, or a person of another event", n)
	}
	h.olga.open(path + "?part=2")
	if n := strings.Count(h.olga.sees("Previous page").page, `name="person"`); n != 2 {
		t.Errorf("the second page has %d people", n)
	}
	h.olga.fill("Find by email address", "Anna@gala.test")
	h.olga.press("Find")
	id := regexp.MustCompile(`name="person" value="([^"]+)"`).FindStringSubmatch(h.olga.page)[1]
	h.olga.press("Take off the list")
	h.olga.sees("Take anna@gala.test off the waiting list?")

	remove := url.Values{"person": {id}, "sure": {"yes"}}
	for name, key := range map[string]string{
		"a planner":             h.key(t, "pia", "planner"),
		"another event's staff": h.keyFor(t, "otto", []string{"other"}, "box_office"),
	} {
		b := h.signIn(t, "/staff/", key)
		if b.status(b.http.Get(h.shop+path)) != http.StatusForbidden ||
			b.status(b.http.PostForm(h.shop+path+"/remove", remove)) != http.StatusForbidden {
			t.Errorf("%s can reach the list", name)
		}
		b.status(b.http.PostForm(h.shop+"/staff/events/other/line/remove", remove))
	}
	h.becomes(t, 1, `select count(*) from subscribers where subscriber = $1`, id)
	h.olga.press("Take off the list")
	h.olga.sees("This person is no longer on the list")
	s.offer("ben").sees("Seat 1")
	h.olga.open(path)
	if h.olga.sees("Offer until"); strings.Contains(h.olga.page, "anna@") {
		t.Error("anna is still on the list")
	}
}

func TestTheExamplesWaitingListCanBeTriedToItsEnd(t *testing.T) {
	node := shoptest.StartEmptyNode(t)
	s := openAt(t, node, func(c *config) { // as the demonstration does it, before the shop starts
		d := &demo{config: config{
			database: c.database, keys: c.keys, log: c.log, zone: c.zone, provider: c.provider, url: c.url,
			core: plainClient(t, node),
		}, seats: venue.MinSeats}
		succeeds(t, d.openSale(t.Context(), d.core))
		succeeds(t, d.describeSeason(t.Context(), t.TempDir()))
	})
	h := &house{s, s.openBooks(t), s.signIn(t, "/staff/", s.key(t, "olga", "box_office"))}
	hansel := &soldOut{house: h, t: t, event: "hansel"}
	hansel.join("anna", "2").sees("You are on the waiting list")
	h.becomes(t, 1, `select count(*) from watched_events where event = 'hansel' and kept != ''`)
	h.becomes(t, int64(len(demodata.Buyers)), `select count(*) from purchases where step = 'done'`)
	h.olga.find("Lindner")
	h.olga.press(demodata.Buyers[0])
	for _, box := range regexp.MustCompile(`name="ticket" value="[^"]+" aria-label="([^"]+)"`).
		FindAllStringSubmatch(h.olga.page, -1) {
		h.olga.fill(box[1], "")
	}
	h.olga.fill("Why", "She is ill")
	h.olga.press("Refund")
	h.olga.press("Yes, refund")
	hansel.offer("anna").sees("2 tickets").pay("anna")
}
