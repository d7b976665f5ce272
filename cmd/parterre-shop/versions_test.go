package main

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/shoptest"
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
	olga := s.signIn(t, "/staff/codes", s.key(t, "olga", "planner"))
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
		{"/staff/codes", "Save", "New number of places", "5", "9", nil},
		{eventPages + "/prices", "Set the prices", "Fee for each order", "1", "2", nil},
		{eventPages + "/times", "Set name and times", "Name", "A", "B", nil},
		{eventPages + "/page", "Save the page", "Town", "A", "B", nil},
		{eventPages + "/waiting", "Set the waiting list", "Keep places for so many minutes", "10", "20", nil},
		{eventPages + "/room", "Set the share", "Share of visitors, in percent", "10", "20", nil},
		{eventPages + "/questions", "Save the question", "Question in English", "A?", "B?", nil},
		{eventPages + "/allotments", "Keep these places", "Rows", "A-1", "A-2", []string{"Kept for", "press"}},
	} {
		first, second := olga.tab(s, c.path), olga.tab(s, c.path)
		for tab, value := range map[*plainBrowser]string{first: c.first, second: c.second} {
			for i := 0; i < len(c.rest); i += 2 {
				tab.fill(c.rest[i], c.rest[i+1])
			}
			tab.fill(c.field, value)
		}
		first.press(c.button)
		second.pressRefused(c.button, http.StatusConflict, "changed by others")
		if typed, _ := attribute(second.field(c.field), "value"); typed != c.second {
			t.Errorf("%s comes back with %q", c.path, typed)
		}
		second.press(c.button) // now the user knows of the other change
	}

	t.Run("the length of an event is part of its times", func(t *testing.T) {
		times := olga.tab(s, eventPages+"/times")
		page := olga.tab(s, eventPages+"/page")
		set(page.all(named("minutes"))[0], "value", "90")
		page.press("Save the page")
		times.pressRefused("Set name and times", http.StatusConflict, "changed by others")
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
