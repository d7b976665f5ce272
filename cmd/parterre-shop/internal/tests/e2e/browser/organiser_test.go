//go:build browser

package browser

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/browsertest"
)

// phoneBrowser goes by what people read, as plainBrowser does.
type phoneBrowser struct {
	*phone
	shop string
}

// reading finds what people read on a page, without what stands in fields.
const reading = `globalThis.textOf = e => [...e.childNodes].filter(n => !n.matches?.("input, select, textarea"))
	.map(n => n.nodeType === 3 ? n.data : textOf(n)).join("").replace(/\s+/g, " ").trim(),
globalThis.field = name => document.querySelector("[aria-label=" + JSON.stringify(name) + "]")
	?? [...document.querySelectorAll("label")].find(l => textOf(l) === name)?.control,
globalThis.thing = name => [...document.querySelectorAll("a, button, summary")]
	.find(e => e.offsetParent && textOf(e) === name),
globalThis.unfold = name => [...document.querySelectorAll("[popovertarget]")].find(e => e.offsetParent &&
	[...e.popoverTargetElement.querySelectorAll("a")].some(a => textOf(a) === name))?.click(), `

func (b *phoneBrowser) Open(path string) { b.do(chromedp.Navigate(b.shop + path)) }

func (b *phoneBrowser) Fill(name, value string) {
	b.t.Helper()
	b.until(fmt.Sprintf("%s field(%q)", reading, name))
	if b.eval(fmt.Sprintf("field(%q).type", name)) == "datetime-local" {
		value = e2e.TypedTime(b.t, value)
	}
	b.eval(fmt.Sprintf(`(f => {
		if (f.type === "checkbox") return String(f.checked = true);
		const option = [...f.options ?? []].find(o => textOf(o) === %[2]q);
		f.value = option ? option.value : %[2]q;
		f.dispatchEvent(new Event("change", { bubbles: true }));
		return f.value;
	})(field(%[1]q))`, name, value))
}

// Press waits for the next page where there is one, so that the next step does not see this one.
func (b *phoneBrowser) Press(name string) {
	b.t.Helper()
	b.until(fmt.Sprintf("%s thing(%[2]q) ?? (unfold(%[2]q), thing(%[2]q))", reading, name))
	b.eval(fmt.Sprintf(`(e => {
		globalThis.leaves = e.matches("a[href], form button");
		e.click();
		globalThis.stays = !!document.querySelector("form[data-busy]"); // the page's script has taken the press
		return "";
	})(thing(%q))`, name))
	b.until(`(!globalThis.leaves || globalThis.stays && !document.querySelector("[data-busy]")) &&
		document.readyState === "complete"`)
}

func (b *phoneBrowser) signIn(path, key string) {
	b.t.Helper()
	b.Open(path)
	b.Fill("API key", key)
	b.Press("Sign in")
}

// An organiser makes an event as the tutorial says, watches another one sell, and draws a box on its map.
func TestBrowserAnOrganisersDay(t *testing.T) {
	s := e2e.Open(t)
	openOpera(t, s)
	pretendWeeks(t, s.OpenBooks(t))
	page, err := os.ReadFile(e2e.OrganisersPage)
	if err != nil {
		t.Fatal(err)
	}
	b := &phoneBrowser{newPhone(t), s.Shop}
	b.Open("/staff/new-event")
	e2e.Follow(b, string(page), s.Key(t, "olga", "box_office", "planner", "gate"))
	if _, err := s.Core.Event(t.Context(), "cosi-fan-tutte-2030-05-01"); err != nil {
		t.Error(err)
	}

	b.Open("/staff/events/" + mozart + "?with=tour:before")
	b.awaitMap()
	b.check("organiser-sale")
	b.eval(`document.querySelector("figure").scrollIntoView(), ""`)
	b.check("organiser-figures")
	b.do(chromedp.EmulateViewport(1200, 1500))
	b.eval(`scrollTo(0, 0), ""`)
	b.check("organiser-desk")
	b.resize(844)
	b.Press("Allotments")
	b.awaitMap()
	b.Fill("Allotment for", "fans")
	b.Press("Choose with a box")
	b.drawBox()
	b.until(`document.getElementById("drawn").textContent.includes("Seats in the box")`)
	b.check("organiser-box")
	names := b.eval(`(f => f.seats.value + "," + f.tables.value)(document.forms.allotment.elements)`)
	chosen := len(strings.FieldsFunc(names, func(r rune) bool { return r == ',' })) // the box may have no table
	b.Press("Add to the allotment")
	b.until(`document.body.textContent.includes("“fans” is changed")`)
	all, err := s.Core.Allotments(t.Context(), mozart, client.Strong())
	if err != nil || len(all.Allotments) < 2 {
		t.Fatal(all, err)
	}
	fans := all.Allotments[1]
	if in := fans.Free + fans.Held + fans.Sold; in != chosen || in < 10 || in > 900 {
		t.Errorf("%d of %d seats are in %+v", in, chosen, fans)
	}
	for _, page := range []string{"prices", "times", "room"} {
		b.Open("/staff/events/" + mozart + "/" + page)
		b.check("organiser-" + page)
	}
	b.Open("/staff/events/" + mozart + "/cancel")
	b.check("organiser-cancel")
	for _, report := range []string{"", "pivot", "sales"} {
		b.Open("/staff/reports/" + report)
		b.eval(`document.querySelector(".chart")?.scrollIntoView(), ""`)
		b.check("organiser-reports" + report)
	}
	b.Open("/staff/reports/settlement") // a phone shows money beside the events
	b.until(`document.querySelector("tbody td:nth-child(3)")?.getBoundingClientRect().right < innerWidth`)
	b.check("organiser-settlement")
}

// mozart is an opera in a theatre, and half of it is sold.
const (
	mozart    = "tour:mozart"
	operaSold = 450 // places
)

func openOpera(t *testing.T, s *e2e.Street) {
	t.Helper()
	s.OpenTheatre(t)
	name, begins := "Così fan tutte", time.Now().AddDate(0, 0, 20)
	_, err := s.Core.PutEvent(t.Context(), mozart, client.Settings{
		Chart: "theatre", Name: &name, StartsAt: &begins, Currency: "CHF", State: "on_sale",
		Prices: map[string]int64{"1": 12000, "2": 9000, "3": 7000, "4": 5000, "R": 4000, "B": 15000, "T": 8000},
	})
	const together = 5
	for range operaSold / together {
		if err == nil {
			wish := &client.BestAvailable{Quantity: together}
			_, err = s.Core.Sell(t.Context(), mozart, client.SaleRequest{BestAvailable: wish})
		}
	}
	if err != nil {
		t.Fatal(err)
	}
}

// pretendWeeks rewrites the books as if the sale had taken three weeks, and adds an earlier event.
func pretendWeeks(t *testing.T, db *store.Store) {
	t.Helper()
	awaitSales(t, db, operaSold)
	begins := time.Now().AddDate(-1, 0, 0)
	e2e.WritePastEvent(t, db, begins)
	const forget = `delete from sales_totals where event = $1 returning category, tickets_sold, prices`
	sold := map[string][2]int{}
	for scan := range db.Rows(t.Context(), forget, mozart) {
		var category string
		var places, money int
		if err := scan(&category, &places, &money); err != nil {
			t.Fatal(err)
		}
		sold[category] = [2]int{sold[category][0] + places, money / places}
	}
	for category, s := range sold {
		writeCourse(t, db, mozart, category, time.Now(), 21, s[0], s[1])
		writeCourse(t, db, "tour:before", category, begins, 60, 2*s[0], s[1])
	}
}

// awaitSales waits until the books have what was sold of the opera.
func awaitSales(t *testing.T, db *store.Store, places int) {
	t.Helper()
	browsertest.Until(t, "the sales in the books", func() (bool, string) {
		var sold int
		err := db.QueryRow(`select coalesce(sum(tickets_sold), 0) from sales_totals where event = $1`, mozart).Scan(&sold)
		if err != nil {
			t.Fatal(err)
		}
		return sold >= places, fmt.Sprint(sold, " of ", places)
	})
}

// writeCourse writes sales as they usually go until a moment: many on the first days, and more again on the last ones.
func writeCourse(t *testing.T, db *store.Store, event, category string, until time.Time, days, places, price int) {
	t.Helper()
	wanted := func(day int) int { return 6*days/(day+1) + 10 + 3*day*day/days }
	all, passed, sold := 0, 0, 0
	for day := range days {
		all += wanted(day)
	}
	for day := range days {
		passed += wanted(day)
		now := places*passed/all - sold
		sold += now
		e2e.WriteSales(t, db, event, category, "open", until.AddDate(0, 0, day+1-days).Add(-time.Hour), now, now*price)
	}
}

// drawBox draws a box from a quarter to three quarters of the map.
func (b *phoneBrowser) drawBox() {
	b.t.Helper()
	b.eval(`document.querySelector(".board").scrollIntoView({ block: "center" }), ""`)
	var x, y, width, height float64
	corners := b.eval(`(r => [r.x, r.y, r.width, r.height].join(" "))(document.querySelector(".board").getBoundingClientRect())`)
	if _, err := fmt.Sscan(corners, &x, &y, &width, &height); err != nil {
		b.t.Fatal(err)
	}
	for _, step := range []struct {
		kind input.DispatchMouseEventType
		part float64
	}{
		{input.DispatchMouseEventTypeMousePressed, 0.25},
		{input.DispatchMouseEventTypeMouseMoved, 0.75},
		{input.DispatchMouseEventTypeMouseReleased, 0.75},
	} {
		b.do(chromedp.MouseEvent(step.kind, x+width*step.part, y+height*step.part, chromedp.ButtonLeft,
			chromedp.ClickCount(1)))
	}
}
