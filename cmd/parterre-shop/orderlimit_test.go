package main

import (
	"net/http"
	"net/url"
	"regexp"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

const limitField = "Most tickets in one order"

func bestOf(quantity int) client.HoldRequest {
	return client.HoldRequest{BestAvailable: &client.BestAvailable{Quantity: quantity}}
}

func TestASchoolBooksItsClass(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.run(t, "with the event's limit", func(t *testing.T) {
		h.putEvent(t, "matinee", nil)
		h.olga.open("/staff/events/matinee/dates")
		h.olga.fill("Days and times", "2099-03-05 19:30")
		h.olga.press("Show the performances")
		h.olga.press("Make 1 performance")
		h.olga.open("/staff/events/matinee/prices")
		for _, wrong := range []string{"0", "1001", "many"} {
			h.olga.fill(limitField, wrong)
			h.olga.pressRefused("Set the prices", http.StatusUnprocessableEntity, limitField)
		}
		h.olga.fill(limitField, "26")
		h.olga.fill("For all later performances, too", "yes")
		h.olga.press("Set the prices")
		b := newBuyer(t).get(h.shop + "/e/matinee-2099-03-05").sees(`max="26"`)
		b.send(`name="where"`, h.holdByHand(b, "matinee-2099-03-05", bestOf(26))).sees("173.50")
		h.cart(newBuyer(t), "matinee", "adult", "27").sees("Order not completed")

		_, err := h.core.PatchEvent(t.Context(), "matinee-2099-03-05", client.Settings{MaxPlacesPerHold: new(40)})
		succeeds(t, err)
		h.olga.fill("Stalls, adult", "50")
		h.olga.fill("For all later performances, too", "yes")
		h.olga.press("Set the prices")
		later, err := h.core.Event(t.Context(), "matinee-2099-03-05", client.Strong())
		if err != nil || later.MaxPlacesPerHold != 40 || later.Prices["1"] != 5000 {
			t.Errorf("new prices, and a date with its own limit: %+v, %v", later, err)
		}
	})
	h.run(t, "with the limit of a code", func(t *testing.T) {
		h.putEvent(t, "faust", nil)
		h.makeCode("faust", "CLASS", limitField, "30", "Its customers may pay by bank transfer", "yes")
		h.olga.sees("Up to 30 tickets in one order")
		h.cart(newBuyer(t), "faust", "adult", "9").sees("Order not completed")
		h.cart(newBuyer(t).get(h.shop+"/c/CLASS"), "faust", "adult", "31").sees("Order not completed")
		b := newBuyer(t).get(h.shop + "/c/CLASS").sees(`max="30"`)
		if n := len(h.cart(b, "faust", "adult", "2", "child", "26").pay("teacher").tickets()); n != 28 {
			t.Errorf("%d tickets", n)
		}
		h.becomes(t, 28, usedOf, "CLASS")

		b = newBuyer(t).get(h.shop + "/c/CLASS")
		fields := h.holdByHand(b, "faust", bestOf(26))
		fields.Set("id", regexp.MustCompile(`name="id" value="([^"]+)"`).FindStringSubmatch(b.page)[1])
		if got := b.status(http.PostForm(h.shop+"/e/faust", fields)); got != http.StatusNotFound {
			t.Errorf("a form without the code takes 26 seats: %d", got)
		}
		b.send(`name="where"`, fields)
		b.take(b.http.PostForm(b.resolve(b.at.Path+"/code"), url.Values{"remove": {"code"}}))
		if n := len(b.pay("teacher").tickets()); n != 26 {
			t.Errorf("%d tickets", n)
		}
		h.becomes(t, 28+26, usedOf, "CLASS")
		newBuyer(t).get(h.shop + "/c/CLASS").get(h.shop + "/v1/events/faust").sees(`"max_places_per_hold":30`)
	})
	h.run(t, "over all choices of a date", func(t *testing.T) {
		b := newBuyer(t).get(h.shop + "/c/CLASS")
		for _, quantity := range []string{"26", "5", "4", "1"} {
			h.cart(b, "faust", "adult", quantity)
		}
		if n := len(b.pay("teacher").tickets()); n != 30 {
			t.Errorf("%d tickets", n)
		}
	})
	h.run(t, "also beside a waiting list, which keeps the event's limit", func(t *testing.T) {
		h.openListIn(t, "listed", mixedHall)
		h.makeCode("listed", "LISTED", limitField, "9")
		newBuyer(t).get(h.shop + "/c/LISTED").sees(`max="9"></parterre-seatmap>`).sees(`min="1" max="8"`)
	})
	h.run(t, "and a code may allow fewer", func(t *testing.T) {
		h.putEvent(t, "pair", nil)
		h.makeCode("pair", "PAIR", limitField, "2", "Percent off", "100")
		h.cart(newBuyer(t).get(h.shop+"/c/PAIR"), "pair", "adult", "3").sees("Order not completed")
		h.cart(newBuyer(t), "pair", "adult", "5").redeem("PAIR").sees(chf("138.50"))
	})
}
