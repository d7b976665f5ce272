package main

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

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

const eventPages = "/staff/events/" + shoptest.Event

// tab opens a page in another tab of the same browser.
func (b *plainBrowser) tab(s *street, path string) *plainBrowser {
	tab := s.newBrowser(b.t)
	tab.http.Jar = b.http.Jar
	tab.open(path)
	return tab
}

func TestAnOldTabDoesNotTakeACancellationBack(t *testing.T) {
	s := open(t)
	olga := s.signIn(t, eventPages+"/cancel", s.key(t, "olga", "planner"))
	is := func(want string) {
		t.Helper()
		if e, err := s.core.Event(t.Context(), shoptest.Event, client.Strong()); err != nil || e.State != want {
			t.Fatalf("want %s: %+v, %v", want, e, err)
		}
	}
	ending, pausing, again := olga.tab(s, eventPages), olga.tab(s, eventPages), olga.tab(s, eventPages+"/cancel")
	olga.press("Cancel the event for good")
	ending.pressRefused("End the sale", http.StatusConflict, "changed by others")
	pausing.pressRefused("Pause the sale", http.StatusConflict, "changed by others")
	for _, state := range []string{"closed", "on_sale", "draft", ""} {
		olga.isRefused(s.shop+eventPages+"/state", url.Values{"state": {state}}, http.StatusConflict, "changed by others")
	}
	is("cancelled")

	olga.take(olga.http.PostForm(s.shop+eventPages+"/state", url.Values{"state": {"paused"}})) // it has no version
	again.pressRefused("Cancel the event for good", http.StatusConflict, "changed by others")
	is("paused")
}

func TestAStaleFormUndoesNoSetting(t *testing.T) {
	s := open(t)
	olga := s.signIn(t, "/staff/codes", s.key(t, "olga", "planner", "operator"))
	olga.fill("Code", "FRIENDS")
	olga.fill("Percent off", "10")
	olga.press("Make the code")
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
		{eventPages + "/times", "Save the times", "Name", "A", "B", nil},
		{eventPages + "/page", "Save the page", "Town", "A", "B", nil},
		{eventPages + "/waiting", "Set the waiting list", "Keep seats for so many minutes", "10", "20", nil},
		{eventPages + "/room", "Set the share", "Share of visitors, in percent", "10", "20", nil},
		{eventPages + "/room", "Open a waiting room|Change the waiting room", "Customers inside at once", "10", "20", nil},
		{eventPages + "/questions", "Save the question", "Question in English", "A?", "B?", nil},
		{eventPages + "/allotments", "Add to the allotment", "Rows", "A-1", "A-2", []string{"Allotment for", "press"}},
	} {
		first, second := olga.tab(s, c.path), olga.tab(s, c.path)
		for tab, value := range map[*plainBrowser]string{first: c.first, second: c.second} {
			for i := 0; i < len(c.rest); i += 2 {
				tab.fill(c.rest[i], c.rest[i+1])
			}
			tab.fill(c.field, value)
		}
		before, after, _ := strings.Cut(c.button, "|")
		first.press(before)
		second.pressRefused(before, http.StatusConflict, "changed by others")
		if typed, _ := attribute(second.field(c.field), "value"); typed != c.second {
			t.Errorf("%s comes back with %q", c.path, typed)
		}
		second.press(cmp.Or(after, before)) // now the user knows of the other change
	}

	t.Run("the length of an event is part of its times", func(t *testing.T) {
		times := olga.tab(s, eventPages+"/times")
		page := olga.tab(s, eventPages+"/page")
		set(page.all(named("minutes"))[0], "value", "90")
		page.press("Save the page")
		times.pressRefused("Save the times", http.StatusConflict, "changed by others")
	})
	t.Run("a form that is sent twice is done once", func(t *testing.T) {
		const parking = "/staff/events/" + shoptest.Parking + "/allotments"
		area := regexp.MustCompile(`name="(area:[^"]*)"`).FindStringSubmatch(olga.tab(s, parking).page)[1]
		for path, form := range map[string]url.Values{
			parking: {"name": {"press"}, area: {"3"}, "do": {"add"}}, eventPages + "/times": {"name": {"New"}},
		} {
			version, _ := attribute(olga.tab(s, path).all(named("version"))[0], "value")
			form.Set("version", version)
			for range 3 {
				olga.take(olga.http.PostForm(s.shop+path, form))
			}
		}
		kept, err := s.core.Allotments(t.Context(), shoptest.Parking, client.Strong())
		succeeds(t, err)
		if !slices.ContainsFunc(kept.Allotments, func(a client.Allotment) bool {
			return a.Allotment == "press" && a.Free == 3
		}) {
			t.Errorf("%+v", kept)
		}
	})
	t.Run("pictures are part of the page, and a script may leave its texts alone", func(t *testing.T) {
		old, page := olga.tab(s, eventPages+"/page"), olga.tab(s, eventPages+"/page")
		page.fill("Add pictures", "bluehour-wide.png")
		page.press("Save the page")
		old.pressRefused("Save the page", http.StatusConflict, "changed by others")
		olga.take(olga.http.PostForm(s.shop+eventPages+"/page", url.Values{"town": {"B"}, "minutes": {"90"}}))
		olga.isRefused(s.shop+eventPages+"/page", url.Values{"town": {"C"}}, http.StatusConflict, "changed by others")
	})
	t.Run("a new price does not stand in the way of a pause", func(t *testing.T) {
		overview := olga.tab(s, eventPages)
		s.setPrice(t, 1234)
		overview.press("Pause the sale")
	})
	t.Run("of two saves at once one wins, and may be sent twice", func(t *testing.T) {
		version, _ := attribute(olga.tab(s, "/staff/paper").all(named("version"))[0], "value")
		save := func(rate int) bool {
			form := url.Values{"version": {version}, "vat:": {fmt.Sprint(rate)}}
			answer, err := olga.http.PostForm(s.shop+"/staff/paper", form)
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
			!strings.Contains(olga.tab(s, "/staff/paper").page, fmt.Sprintf(`value="%d"`, winner.Load())) {
			t.Errorf("%d saves have won, the last with %d", wins.Load(), winner.Load())
		}
	})
}

func named(name string) func(*html.Node) bool {
	return func(n *html.Node) bool { value, _ := attribute(n, "name"); return value == name }
}

func TestAnOldTabPutsNoNewDraftOnSale(t *testing.T) {
	s := openInZurich(t)
	h := &showHouse{s, s.signIn(t, "/staff/", s.key(t, "olga", "planner")), s.openBooks(t)}
	const date = "/staff/events/owls-2030-08-01"
	h.open("/staff/new-event")
	h.fillAll("Name", "Owls", "Seating plan", "hall", "Ticket price", "50", "Begins", "1 August 2030, 20:00")
	h.use(h.all(func(n *html.Node) bool { return isA("button")(n) && strings.Contains(textOf(n), "draft") })[0])
	h.tab(s, date+"/room").says("makes the event’s name public")
	old := h.tab(s, date+"/dates")
	h.copyTo("owls-2030-08-01", "2030-08-05 20:00", "Make 1 performance")
	old.pressRefused("Put all drafts on sale", http.StatusConflict, "changed by others")
}

func TestAnOldTabAsksBeforeItUndoesACorrectedEmail(t *testing.T) {
	s := open(t)
	olga := s.signIn(t, "/staff/", s.key(t, "olga", "box_office"))
	path := "/staff/orders/" + olga.sellsTo("Anna", "typo@buyer.test", "A-1-1")
	first, old := olga.tab(s, path), olga.tab(s, path)
	first.fill("To", "right@buyer.test")
	for _, tab := range []*plainBrowser{first, old} {
		set(tab.all(named("why"))[0], "value", "She called")
		tab.press("Send all tickets")
	}
	old.says("Send the tickets to typo@buyer.test?", "was changed to right@buyer.test")
	olga.tab(s, path).says(`value="right@buyer.test"`)
	old.press("Yes, send them")
	old.says(`value="typo@buyer.test"`)
}

func TestAnOldTabErasesNoAnswer(t *testing.T) {
	a := openAsking(t)
	id := rand.Text()
	a.olga.take(a.olga.http.PostForm(a.shop+"/staff/events/"+cosi+"/sell", url.Values{
		"id": {id}, "pay": {"cash"}, "name": {"Anna"}, "quantity": {"1"}, "type:adult": {"1"},
	}))
	path := "/staff/orders/" + id + "/answers"
	first, old := a.olga.tab(a.street, path), a.olga.tab(a.street, path)
	first.fill("Allergies", "peanuts")
	first.press("Save")
	old.fill("Meal", "Fish")
	old.pressRefused("Save", http.StatusConflict, "changed by others")
	a.olga.tab(a.street, path).says("peanuts")
}
