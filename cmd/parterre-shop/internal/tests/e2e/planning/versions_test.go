package planning

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

const eventPages = "/staff/events/" + shoptest.Event

func TestAnOldTabDoesNotTakeACancellationBack(t *testing.T) {
	s := e2e.Open(t)
	olga := s.SignIn(t, eventPages+"/cancel", s.Key(t, "olga", "planner"))
	is := func(want string) {
		t.Helper()
		if e, err := s.Core.Event(t.Context(), shoptest.Event, client.Strong()); err != nil || e.State != want {
			t.Fatalf("want %s: %+v, %v", want, e, err)
		}
	}
	ending, pausing, again := olga.Tab(s, eventPages), olga.Tab(s, eventPages), olga.Tab(s, eventPages+"/cancel")
	olga.CancelsForGood()
	ending.PressRefused("End the sale", http.StatusConflict, "changed by others")
	pausing.PressRefused("Pause the sale", http.StatusConflict, "changed by others")
	for _, state := range []string{"closed", "on_sale", "draft", ""} {
		olga.IsRefused(s.Shop+eventPages+"/state", url.Values{"state": {state}}, http.StatusConflict, "changed by others")
	}
	is("cancelled")

	olga.Take(olga.HTTP.PostForm(s.Shop+eventPages+"/state", url.Values{"state": {"paused"}})) // it has no version
	again.PressRefused("Cancel the event for good", http.StatusConflict, "changed by others")
	is("paused")
}

func TestOnlyAnotherStateStopsAChangeOfState(t *testing.T) {
	var s *e2e.Street
	between := make(chan client.Settings, 1) // it comes between the shop's read and its change
	s = e2e.OpenAt(t, e2e.Proxy(t, shoptest.StartNode(t), func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPatch && len(between) > 0 {
			if _, err := s.Core.PatchEvent(r.Context(), shoptest.Event, <-between); err != nil {
				t.Error(err)
			}
		}
		return false
	}), func(*app.Config) {})
	olga := s.SignIn(t, eventPages, s.Key(t, "olga", "planner"))
	between <- client.Settings{Prices: map[string]int64{"1": 60_00}}
	olga.Press("Pause the sale")
	between <- client.Settings{State: "cancelled"}
	olga.PressRefused("Go on selling", http.StatusConflict, "changed by others")
	olga.Tab(s, eventPages).Sees("It takes place after all")
}

func TestAStaleFormUndoesNoSetting(t *testing.T) {
	s := e2e.Open(t)
	olga := s.SignIn(t, "/staff/codes", s.Key(t, "olga", "planner", "operator"))
	olga.Fill("Code", "FRIENDS")
	olga.Fill("Percent off", "10")
	olga.Press("Make the code")
	account := []string{
		"Name on the invoice", "Theatre", "Street and number", "Way 1", "Postcode", "8001", "Town", "Bern", "Country", "CH",
		"IBAN", "CH9300762011623852957",
	}
	for _, c := range []struct {
		path, button, field, first, second string
		rest                               []string
	}{
		{"/staff/paper", "Save", "VAT in prices and fees", "8.1", "2.6", nil},
		{"/staff/account", "Save the account", "VAT number", "A", "B", account},
		{"/staff/codes", "Save", "New number of tickets", "5", "9", nil},
		{eventPages + "/prices", "Set the prices", "Booking fee for each order", "1", "2", nil},
		{eventPages + "/touts", "Save", e2e.PersonField, "4", "6", nil},
		{eventPages + "/times", "Save the times", "Name", "A", "B", nil},
		{eventPages + "/page", "Save the page", "Town", "A", "B", nil},
		{eventPages + "/waiting", "Set the waiting list", "Keep seats for so many minutes", "10", "20", nil},
		{eventPages + "/room", "Set the share", "Share of visitors, in percent", "10", "20", nil},
		{eventPages + "/room", "Open a waiting room|Change the waiting room", "Customers inside at once", "10", "20", nil},
		{eventPages + "/questions", "Save the question", "Question in English", "A?", "B?", nil},
		{eventPages + "/allotments", "Add to the allotment", "Rows", "A-1", "A-2", []string{"Allotment for", "press"}},
	} {
		first, second := olga.Tab(s, c.path), olga.Tab(s, c.path)
		for tab, value := range map[*e2e.PlainBrowser]string{first: c.first, second: c.second} {
			for i := 0; i < len(c.rest); i += 2 {
				tab.Fill(c.rest[i], c.rest[i+1])
			}
			tab.Fill(c.field, value)
		}
		before, after, _ := strings.Cut(c.button, "|")
		first.Press(before)
		second.PressRefused(before, http.StatusConflict, "changed by others")
		if typed, _ := e2e.Attribute(second.Field(c.field), "value"); typed != c.second {
			t.Errorf("%s comes back with %q", c.path, typed)
		}
		second.Press(cmp.Or(after, before)) // now the user knows of the other change
	}

	t.Run("the length of an event is part of its times", func(t *testing.T) {
		times := olga.Tab(s, eventPages+"/times")
		page := olga.Tab(s, eventPages+"/page")
		e2e.SetAttribute(page.All(named("minutes"))[0], "value", "90")
		page.Press("Save the page")
		times.PressRefused("Save the times", http.StatusConflict, "changed by others")
	})
	t.Run("a form that is sent twice is done once", func(t *testing.T) {
		const parking = "/staff/events/" + shoptest.Parking + "/allotments"
		area := regexp.MustCompile(`name="(area:[^"]*)"`).FindStringSubmatch(olga.Tab(s, parking).Page)[1]
		for path, form := range map[string]url.Values{
			parking: {"name": {"press"}, area: {"3"}, "do": {"add"}}, eventPages + "/times": {"name": {"New"}},
		} {
			version, _ := e2e.Attribute(olga.Tab(s, path).All(named("version"))[0], "value")
			form.Set("version", version)
			for range 3 {
				olga.Take(olga.HTTP.PostForm(s.Shop+path, form))
			}
		}
		kept, err := s.Core.Allotments(t.Context(), shoptest.Parking, client.Strong())
		e2e.Succeeds(t, err)
		if !slices.ContainsFunc(kept.Allotments, func(a client.Allotment) bool {
			return a.Allotment == "press" && a.Free == 3
		}) {
			t.Errorf("%+v", kept)
		}
	})
	t.Run("pictures are part of the page, and a script may leave its texts alone", func(t *testing.T) {
		old, page := olga.Tab(s, eventPages+"/page"), olga.Tab(s, eventPages+"/page")
		page.Fill("Add pictures", "bluehour-wide.png")
		page.Press("Save the page")
		old.PressRefused("Save the page", http.StatusConflict, "changed by others")
		olga.Take(olga.HTTP.PostForm(s.Shop+eventPages+"/page", url.Values{"town": {"B"}, "minutes": {"90"}}))
		olga.IsRefused(s.Shop+eventPages+"/page", url.Values{"town": {"C"}}, http.StatusConflict, "changed by others")
	})
	t.Run("a new price does not stand in the way of a pause", func(t *testing.T) {
		overview := olga.Tab(s, eventPages)
		s.SetPrice(t, 1234)
		overview.Press("Pause the sale")
	})
	t.Run("of two saves at once one wins, and may be sent twice", func(t *testing.T) {
		version, _ := e2e.Attribute(olga.Tab(s, "/staff/paper").All(named("version"))[0], "value")
		save := func(rate int) bool {
			form := url.Values{"version": {version}, "vat:": {fmt.Sprint(rate)}}
			answer, err := olga.HTTP.PostForm(s.Shop+"/staff/paper", form)
			return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
		}
		var wins, winner atomic.Int32
		var all sync.WaitGroup
		for rate := range 12 {
			all.Go(func() {
				if save(10 + rate) {
					wins.Add(1)
					winner.Store(int32(10 + rate))
				}
			})
		}
		all.Wait()
		if wins.Load() != 1 || !save(int(winner.Load())) ||
			!strings.Contains(olga.Tab(s, "/staff/paper").Page, fmt.Sprintf(`value="%d"`, winner.Load())) {
			t.Errorf("%d saves have won, the last with %d", wins.Load(), winner.Load())
		}
	})
}

func named(name string) func(*html.Node) bool {
	return func(n *html.Node) bool { value, _ := e2e.Attribute(n, "name"); return value == name }
}

func TestAnOldTabPutsNoNewDraftOnSale(t *testing.T) {
	s := e2e.OpenInZurich(t)
	h := &e2e.ShowHouse{
		Street: s, PlainBrowser: s.SignIn(t, "/staff/", s.Key(t, "olga", "planner")), Books: s.OpenBooks(t),
	}
	const date = "/staff/events/owls-2030-08-01"
	h.Open("/staff/new-event")
	h.FillAll("Name", "Owls", "Seating plan", "hall", "Ticket price", "50", "Begins", "1 August 2030, 20:00")
	h.Use(h.All(func(n *html.Node) bool { return e2e.IsA("button")(n) && strings.Contains(e2e.TextOf(n), "draft") })[0])
	h.Tab(s, date+"/room").Says("makes the event’s name public")
	old := h.Tab(s, date+"/dates")
	h.CopyTo("owls-2030-08-01", "2030-08-05 20:00", "Make 1 performance")
	old.PressRefused("Put all drafts on sale", http.StatusConflict, "changed by others")
}

func TestAnOldTabAsksBeforeItUndoesACorrectedEmail(t *testing.T) {
	s := e2e.Open(t)
	olga := s.SignIn(t, "/staff/", s.Key(t, "olga", "box_office"))
	path := "/staff/orders/" + olga.SellsTo("Anna", "typo@buyer.test", "A-1-1") + "/send"
	first, old := olga.Tab(s, path), olga.Tab(s, path)
	first.Fill("To", "right@buyer.test")
	for _, tab := range []*e2e.PlainBrowser{first, old} {
		e2e.SetAttribute(tab.All(named("why"))[0], "value", "She called")
		tab.Press("Send all tickets")
	}
	old.Says("Send the tickets to typo@buyer.test?", "was changed to right@buyer.test")
	olga.Tab(s, path).Says(`value="right@buyer.test"`)
	old.Press("Yes, send them")
	old.Says("typo@buyer.test").Lacks("right@buyer.test")
}

func TestAnOldTabErasesNoAnswer(t *testing.T) {
	a := e2e.OpenAsking(t)
	id := rand.Text()
	a.Olga.Take(a.Olga.HTTP.PostForm(a.Shop+"/staff/events/"+e2e.Cosi+"/sell", url.Values{
		"id": {id}, "pay": {"cash"}, "name": {"Anna"}, "quantity": {"1"}, "type:adult": {"1"},
	}))
	path := "/staff/orders/" + id + "/answers"
	first, old := a.Olga.Tab(a.Street, path), a.Olga.Tab(a.Street, path)
	first.Fill("Allergies", "peanuts")
	first.Press("Save")
	old.Fill("Meal", "Fish")
	old.PressRefused("Save", http.StatusConflict, "changed by others")
	a.Olga.Tab(a.Street, path).Says("peanuts")
}
