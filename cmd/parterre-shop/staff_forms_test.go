package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// has checks what a field of the page holds, and whether it is the one that was refused.
func (b *plainBrowser) has(name, value string, isRefused bool) {
	b.t.Helper()
	field := b.field(name)
	got, _ := attribute(field, "value")
	switch field.Data {
	case "select":
		got = chosen(field)
	case "textarea":
		got = textOf(field)
	}
	if _, is := attribute(field, "aria-invalid"); got != value || is != isRefused {
		b.t.Errorf("%q holds %q, refused: %v", name, got, is)
	}
}

func TestRefusedFormsComeBackAsTheyWereTyped(t *testing.T) {
	s := open(t)
	event := "/staff/events/" + shoptest.Event
	o := s.signIn(t, "/staff/", s.key(t, "olga", "box_office", "planner"))
	t.Run("a price in words", func(t *testing.T) {
		o.t = t
		o.open(event + "/prices")
		o.fill("Name of ticket type 1", `child "<b>`)
		o.fill("Stalls, type 1", "fünf")
		o.fill("Booking fee for each order", "3.50")
		o.pressRefused("Set the prices", http.StatusUnprocessableEntity, "is not an amount")
		o.has("Stalls, type 0", "50.00", false)
		o.has("Stalls, type 1", "fünf", true)
		o.has("Name of ticket type 1", `child "<b>`, false)
		o.has("Booking fee for each order", "3.50", false)
	})
	t.Run("the refused form is still for the old version", func(t *testing.T) {
		o.t = t
		if _, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{Name: new("Gala")}); err != nil {
			t.Fatal(err)
		}
		o.fill("Name of ticket type 1", "child")
		o.pressRefused("Set the prices", http.StatusConflict, "changed by others")
		o.pressRefused("Set the prices", http.StatusUnprocessableEntity, "is not an amount")
		o.fill("Stalls, type 1", "5")
		o.press("Set the prices")
		o.sees("The prices are set")
	})
	t.Run("a form with another address, twice, and then its neighbour", func(t *testing.T) {
		o.t = t
		o.open(event + "/room")
		for _, share := range []string{"0", "half"} {
			o.fill("Share of visitors, in percent", share)
			o.pressRefused("Set the share", http.StatusUnprocessableEntity, "from 1 to 100")
			o.has("Share of visitors, in percent", share, true)
		}
		o.press("Open a waiting room")
		o.sees("The waiting room is set")
	})
	t.Run("kept places with a name that the cluster refuses", func(t *testing.T) {
		o.t = t
		o.open(event + "/allotments")
		o.fill("Allotment for", "Friends of the house")
		o.fill("Seats", "A-1-1")
		o.pressRefused("Add to the allotment", http.StatusUnprocessableEntity, "as in friends-of-the-house")
		o.has("Allotment for", "Friends of the house", true)
	})
	t.Run("doors and a sale that open too late", func(t *testing.T) {
		o.t = t
		for _, field := range []string{"Doors open", "Sale begins"} {
			o.open(event + "/times")
			o.fill(field, "1 May 2090, 19:30")
			o.pressRefused("Save the times", http.StatusUnprocessableEntity, "“"+field+"” must")
			o.has(field, "2090-05-01T19:30", true)
		}
	})
	t.Run("a list, a text and a box", func(t *testing.T) {
		o.t = t
		o.open(event + "/allotments")
		o.fill("Seats", "A-1-1, Z-9")
		o.fill("Of these only wheelchair spaces, with their companions’ seats", "")
		o.pressRefused("Add to the allotment", http.StatusUnprocessableEntity, "whom")
		o.has("Seats", "A-1-1, Z-9", false)
		if !strings.Contains(o.page, `name="accessible" checked`) {
			t.Error(o.page)
		}
	})
	t.Run("a key is not written into the page", func(t *testing.T) {
		b := s.newBrowser(t)
		b.open("/staff/")
		b.fill("API key", "ptk_abcdefgh_x")
		b.pressRefused("Sign in", http.StatusUnauthorized, "does not know this key")
		b.has("API key", "", true)
	})
}

func TestTheFormsOfferTheRoomsOwnOrderAndTheWeekFromMonday(t *testing.T) {
	s, event := open(t), "/staff/events/"+shoptest.Event
	olga := s.signIn(t, event+"/room", s.key(t, "olga", "planner", "reader"))
	olga.fill("Who comes in first", "Drawn by lot when it opens")
	olga.press("Open a waiting room")
	olga.matches(`<option value="random" selected`)
	olga.open(event + "/dates")
	olga.matches(`(?s)name="weekday" value="1"/?> Monday.*name="weekday" value="0"/?> Sunday`)
}
