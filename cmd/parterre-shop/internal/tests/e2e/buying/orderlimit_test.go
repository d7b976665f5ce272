package buying

import (
	"net/http"
	"net/url"
	"regexp"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

func TestASchoolBooksItsClass(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.Run(t, "with the event's limit", func(t *testing.T) {
		h.PutEvent(t, "matinee", nil)
		h.Olga.Open("/staff/events/matinee/dates")
		h.Olga.Fill("Days and times", "2099-03-05 19:30")
		h.Olga.Press("Show the performances")
		h.Olga.Press("Make 1 performance")
		h.Olga.Open("/staff/events/matinee/prices")
		for _, wrong := range []string{"0", "1001", "many"} {
			h.Olga.Fill(e2e.LimitField, wrong)
			h.Olga.PressRefused("Set the prices", http.StatusUnprocessableEntity, e2e.LimitField)
		}
		h.Olga.Fill(e2e.LimitField, "26")
		h.Olga.Fill("For all later performances, too", "yes")
		h.Olga.Press("Set the prices")
		b := e2e.NewBuyer(t).Get(h.Shop + "/e/matinee-2099-03-05").Sees(`max="26"`)
		b.Send(`name="where"`, h.HoldByHand(b, "matinee-2099-03-05", e2e.BestOf(26))).Sees("173.50")
		h.Cart(e2e.NewBuyer(t), "matinee", "adult", "27").Sees("Order not completed")

		_, err := h.Core.PatchEvent(t.Context(), "matinee-2099-03-05", client.Settings{MaxPlacesPerHold: new(40)})
		e2e.Succeeds(t, err)
		h.Olga.Fill("Stalls, adult", "50")
		h.Olga.Fill("For all later performances, too", "yes")
		h.Olga.Press("Set the prices")
		later, err := h.Core.Event(t.Context(), "matinee-2099-03-05", client.Strong())
		if err != nil || later.MaxPlacesPerHold != 40 || later.Prices["1"] != 5000 {
			t.Errorf("new prices, and a date with its own limit: %+v, %v", later, err)
		}
	})
	h.Run(t, "with the limit of a code", func(t *testing.T) {
		h.PutEvent(t, "faust", nil)
		h.MakeCode("faust", "CLASS", e2e.LimitField, "30", "Its customers may pay by bank transfer", "yes")
		h.Olga.Sees("Up to 30 tickets in one order")
		h.Cart(e2e.NewBuyer(t), "faust", "adult", "9").Sees("Order not completed")
		h.Cart(e2e.NewBuyer(t).Get(h.Shop+"/c/CLASS"), "faust", "adult", "31").Sees("Order not completed")
		b := e2e.NewBuyer(t).Get(h.Shop + "/c/CLASS").Sees(`max="30"`)
		if n := len(h.Cart(b, "faust", "adult", "2", "child", "26").Pay("teacher").Tickets()); n != 28 {
			t.Errorf("%d tickets", n)
		}
		h.Becomes(t, 28, usedOf, "CLASS")

		b = e2e.NewBuyer(t).Get(h.Shop + "/c/CLASS")
		fields := h.HoldByHand(b, "faust", e2e.BestOf(26))
		fields.Set("id", regexp.MustCompile(`name="id" value="([^"]+)"`).FindStringSubmatch(b.Page)[1])
		if got := b.Status(http.PostForm(h.Shop+"/e/faust", fields)); got != http.StatusNotFound {
			t.Errorf("a form without the code takes 26 seats: %d", got)
		}
		b.Send(`name="where"`, fields)
		b.Take(b.HTTP.PostForm(b.Resolve(b.At.Path+"/code"), url.Values{"remove": {"code"}}))
		if n := len(b.Pay("teacher").Tickets()); n != 26 {
			t.Errorf("%d tickets", n)
		}
		h.Becomes(t, 28+26, usedOf, "CLASS")
		e2e.NewBuyer(t).Get(h.Shop + "/c/CLASS").Get(h.Shop + "/v1/events/faust").Sees(`"max_places_per_hold":30`)
	})
	h.Run(t, "over all choices of a date", func(t *testing.T) {
		b := e2e.NewBuyer(t).Get(h.Shop + "/c/CLASS")
		for _, quantity := range []string{"26", "5", "4", "1"} {
			h.Cart(b, "faust", "adult", quantity)
		}
		if n := len(b.Pay("teacher").Tickets()); n != 30 {
			t.Errorf("%d tickets", n)
		}
	})
	h.Run(t, "also beside a waiting list, which keeps the event's limit", func(t *testing.T) {
		h.OpenListIn(t, "listed", e2e.MixedHall)
		h.MakeCode("listed", "LISTED", e2e.LimitField, "9")
		e2e.NewBuyer(t).Get(h.Shop + "/c/LISTED").Sees(`max="9"></parterre-seatmap>`).Sees(`min="1" max="8"`)
	})
	h.Run(t, "and a code may allow fewer", func(t *testing.T) {
		h.PutEvent(t, "pair", nil)
		h.MakeCode("pair", "PAIR", e2e.LimitField, "2", "Percent off", "100")
		h.Cart(e2e.NewBuyer(t).Get(h.Shop+"/c/PAIR"), "pair", "adult", "3").Sees("Order not completed")
		h.Cart(e2e.NewBuyer(t), "pair", "adult", "5").Redeem("PAIR").Sees(e2e.Francs("138.50"))
	})
}
