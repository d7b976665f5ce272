package planning

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestRefusedFormsComeBackAsTheyWereTyped(t *testing.T) {
	s := e2e.Open(t)
	event := "/staff/events/" + shoptest.Event
	o := s.SignIn(t, "/staff/", s.Key(t, "olga", "box_office", "planner"))
	t.Run("a price in words", func(t *testing.T) {
		o.T = t
		o.Open(event + "/prices")
		o.Fill("Name of ticket type 1", `child "<b>`)
		o.Fill("Stalls, type 1", "fünf")
		o.Fill("Booking fee for each order", "3.50")
		o.PressRefused("Set the prices", http.StatusUnprocessableEntity, "is not an amount")
		o.Has("Stalls, type 0", "50.00", false)
		o.Has("Stalls, type 1", "fünf", true)
		o.Has("Name of ticket type 1", `child "<b>`, false)
		o.Has("Booking fee for each order", "3.50", false)
	})
	t.Run("the refused form is still for the old version", func(t *testing.T) {
		o.T = t
		if _, err := s.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{Name: new("Gala")}); err != nil {
			t.Fatal(err)
		}
		o.Fill("Name of ticket type 1", "child")
		o.PressRefused("Set the prices", http.StatusConflict, "changed by others")
		o.PressRefused("Set the prices", http.StatusUnprocessableEntity, "is not an amount")
		o.Fill("Stalls, type 1", "5")
		o.Press("Set the prices")
		o.Sees("The prices are set")

		o.Fill("Stalls, adult", "4")
		o.Press("Set the prices")
		o.Sees("A reduced ticket type now costs more than the full price")
	})
	t.Run("a form with another address, twice, and then its neighbour", func(t *testing.T) {
		o.T = t
		o.Open(event + "/room")
		for _, share := range []string{"0", "half"} {
			o.Fill("Share of visitors, in percent", share)
			o.PressRefused("Set the share", http.StatusUnprocessableEntity, "from 1 to 100")
			o.Has("Share of visitors, in percent", share, true)
		}
		o.Press("Open a waiting room")
		o.Sees("The waiting room is set")
	})
	t.Run("kept places with a name that the cluster refuses", func(t *testing.T) {
		o.T = t
		o.Open(event + "/allotments")
		o.Fill("Allotment for", "Friends of the house")
		o.Fill("Seats", "A-1-1")
		o.PressRefused("Add to the allotment", http.StatusUnprocessableEntity, "as in friends-of-the-house")
		o.Has("Allotment for", "Friends of the house", true)
	})
	t.Run("doors and a sale that open too late", func(t *testing.T) {
		o.T = t
		for _, field := range []string{"Doors open", "Sale begins"} {
			o.Open(event + "/times")
			o.Fill(field, "1 May 2090, 19:30")
			o.PressRefused("Save the times", http.StatusUnprocessableEntity, "“"+field+"” must")
			o.Has(field, "2090-05-01T19:30", true)
		}
	})
	t.Run("a list, a text and a box", func(t *testing.T) {
		o.T = t
		o.Open(event + "/allotments")
		o.Fill("Seats", "A-1-1, Z-9")
		o.Fill("Of these only wheelchair spaces, with their companions’ seats", "")
		o.PressRefused("Add to the allotment", http.StatusUnprocessableEntity, "whom")
		o.Has("Seats", "A-1-1, Z-9", false)
		if !strings.Contains(o.Page, `name="accessible" checked`) {
			t.Error(o.Page)
		}
	})
	t.Run("a key is not written into the page", func(t *testing.T) {
		b := s.NewBrowser(t)
		b.Open("/staff/")
		b.Fill("API key", "ptk_abcdefgh_x")
		b.PressRefused("Sign in", http.StatusUnauthorized, "does not know this key")
		b.Has("API key", "", true)
	})
}

func TestTheFormsOfferTheRoomsOwnOrderAndTheWeekFromMonday(t *testing.T) {
	s, event := e2e.Open(t), "/staff/events/"+shoptest.Event
	olga := s.SignIn(t, event+"/room", s.Key(t, "olga", "planner", "reader"))
	olga.Fill("Who comes in first", "Drawn by lot when it opens")
	olga.Press("Open a waiting room")
	olga.Matches(`<option value="random" selected`)
	olga.Open(event + "/dates")
	olga.Matches(`(?s)name="weekday" value="1"/?> Monday.*name="weekday" value="0"/?> Sunday`)
}
