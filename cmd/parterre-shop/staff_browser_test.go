//go:build browser

package main

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// looksAt checks a page on a dark phone, on a phone with letters of twice the size, and on a desk. It saves a picture
// of the whole page for each in the directory SHOTS.
func (b *phoneBrowser) looksAt(name string) {
	b.t.Helper()
	if b.eval(`String(!!document.querySelector("parterre-seatmap"))`) == "true" {
		b.awaitMap()
	}
	b.t.Log(name)
	b.isLight()
	for _, look := range []struct {
		name, scheme, letters string
		width                 int64
	}{{"phone", "dark", "100%", 390}, {"large", "light", "200%", 390}, {"desk", "light", "100%", 1280}} {
		b.do(chromedp.EmulateViewport(look.width, 844))
		b.prefer(look.scheme)
		b.eval(fmt.Sprintf(`document.documentElement.style.fontSize = %q`, look.letters))
		if wide := b.eval(`document.documentElement.scrollWidth <= innerWidth ? "" : [...document.querySelectorAll("body *")]
			.filter(e => e.getBoundingClientRect().right > innerWidth && !e.closest(".scroll")).map(e => e.outerHTML.slice(0, 80))
			.at(-1) ?? "a text"`); wide != "" {
			b.t.Errorf("%s, %s, is wider than the screen: %s", name, look.name, wide)
		}
		if dir := os.Getenv("SHOTS"); dir != "" {
			var height int64
			_, _ = fmt.Sscan(b.eval(`String(Math.min(document.documentElement.scrollHeight, 2400))`), &height)
			b.do(chromedp.EmulateViewport(look.width, max(height, 600)))
			if err := os.WriteFile(filepath.Join(dir, "staff-"+name+"-"+look.name+".png"), b.picture(), 0o644); err != nil {
				b.t.Fatal(err)
			}
		}
		if look.letters == "100%" {
			if found := b.axe(); found != "" {
				b.t.Errorf("%s, %s: %s", name, look.name, found)
			}
		}
	}
}

var notInAName = regexp.MustCompile(`[^a-z]+`)

// The test follows the menu, so it also sees the pages that are added to it. German has the longest words.
func TestBrowserStaffsPagesFitAndAreAccessible(t *testing.T) {
	s := openExample(t)
	event := strings.TrimPrefix(newBuyer(t).get(s.shop+"/s/mozart:cosi").link("/e/"), "/e/")
	newBuyer(t).get(s.shop+"/e/"+event).send("type:adult", url.Values{"type:adult": {"2"}}).pay("anna")
	b := &phoneBrowser{newPhone(t), s.shop}
	b.open("/staff/")
	b.looksAt("sign-in")
	b.signIn("/staff/", s.key(t, "olga", "box_office", "planner", "gate", "operator"))
	b.looksAt("home")
	b.open("/language/de?to=/staff/")
	paths := []string{"/staff/", "/staff/events/" + event, "/staff/events/" + event + "/cancel", "/staff/new-event", "/staff/reports/pivot", "/staff/nothing"}
	seen := map[string]bool{}
	for i := 0; i < len(paths); i++ {
		path, _, _ := strings.Cut(paths[i], "?show=")
		if seen[path] || strings.Contains(path, "?list=") || strings.Contains(path, "/sell?") {
			continue
		}
		seen[path] = true
		b.open(path)
		paths = append(paths, strings.Fields(b.eval(`[...document.querySelectorAll("nav a[href^='/staff/']")]
			.map(a => a.getAttribute("href")).concat(document.querySelector("#scan a")?.pathname ?? []).join(" ")`))...)
		b.looksAt("de" + strings.TrimRight(notInAName.ReplaceAllString(strings.Replace(path[len("/staff"):], event, "", 1), "-"), "-"))
	}
	b.open("/language/en?to=/staff/orders")
	b.fill("Name, email, ticket or number", "anna")
	b.press("Find the order")
	b.looksAt("order")
	b.eval(`document.querySelector("[name=ticket]").click(), ""`)
	b.fill("Why", "She is ill")
	b.press("Refund")
	b.looksAt("question")
	b.open("/staff/events/" + event + "/prices")
	b.fill("Booking fee for each order", "five")
	b.press("Set the prices")
	b.until(`document.activeElement.name === "fee:order"`)
	b.looksAt("refused")

	b.open("/staff/gate/" + event + "/stewards")
	b.press("Show a code")
	b.looksAt("code")
	link := strings.TrimSpace(string(b.pipe(b.picture(), "zbarimg", "-q", "--raw", "-")))
	b.do(chromedp.Navigate(link))
	b.looksAt("steward")
}

// The page goes on by itself when the last cart ends, and the editor saves the hall that the event then moves to.
func TestBrowserTheHallChanges(t *testing.T) {
	s := open(t)
	s.sellSeats(t, 3)
	hold, err := s.core.Hold(t.Context(), shoptest.Event, client.HoldRequest{Selection: client.Selection{Seats: []string{"A-9-9"}}})
	if err != nil {
		t.Fatal(err)
	}
	b := &phoneBrowser{newPhone(t), s.shop}
	b.signIn("/staff/events/"+shoptest.Event+"/hall", s.key(t, "olga", "planner"))
	b.fill("Seats", "A-1-1, A-1-2")
	b.press("Take them out of use")
	b.looksAt("hall-review")
	b.press("Pause the sale and go on")
	if err := s.core.Release(t.Context(), shoptest.Event, hold.Hold); err != nil {
		t.Fatal(err)
	}
	b.until(`document.body.textContent.includes("Give these seats")`)
	b.looksAt("hall-change")
	b.press("Give these seats")

	b.press("Change it in the editor")
	b.until(`globalThis.editor?.order?.length === 1998`)
	b.eval(`editor.pick(editor.order.slice(48, 98)), document.querySelector("[data-mark=companion]").click(), editor.pick([]), ""`)
	b.until(`!editor.asking && editor.order[50].companion`)
	b.eval(`document.querySelector("[data-tool=select]").click(), ""`)
	b.until(`overlay.getContext("2d").getImageData(0, 0, overlay.width, overlay.height).data.some(Boolean)`)
	b.check("organiser-editor")
	b.eval(`document.getElementById("save").click(), ""`)
	b.press("Move the event")
	b.press("Pause the sale and go on")
	b.until(`document.body.textContent.includes("The seating plan is changed")`)
	e, err := s.core.Event(t.Context(), shoptest.Event, client.Strong())
	if err != nil {
		t.Fatal(err)
	}
	if drawing, err := s.core.Chart(t.Context(), e.Chart); err != nil || strings.Count(string(drawing), `"companion"`) != 50 {
		t.Errorf("the event is in %s: %v", e.Chart, err)
	}
}
