//go:build browser

package main

import (
	"fmt"
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// Two organisers have a program in common. Buyers see whose shop it is, and staff see only what is theirs, in a browser
// in which both have signed in.
func TestBrowserTwoOrganisers(t *testing.T) {
	o := openOrganisers(t)
	newBuyer(t).buy(o.city, "anna", "2")
	places := url.Values{"quantity": {"3"}}
	newBuyer(t).get(o.gala.shop+"/e/"+ball).send("quantity", places).pay("anna")
	p, carPark := newPhone(t), "Car park"
	for group, shop := range map[string]*street{"tour": o.city, "gala": o.gala} {
		(&phoneBrowser{p, shop.shop}).signIn("/staff/", shop.officeKey(t, group))
	}
	planner := o.city.core.As(o.city.keyFor(t, "paula", []string{"tour:*"}, "planner"))
	if _, err := planner.PatchEvent(t.Context(), shoptest.Parking, client.Settings{Name: &carPark}); err != nil {
		t.Fatal(err)
	}
	seesOnly(t, p, o.city.shop, "city", "Opening night", "Winter ball")
	seesOnly(t, p, o.gala.shop, "gala", "Winter ball", "Opening night")
}

// officeKey creates a key for the staff of one organiser, as docs/how-to/shop/organisers.md does.
func (s *street) officeKey(t *testing.T, group string) string {
	t.Helper()
	made, err := s.core.PutKey(t.Context(), group+"-office", client.KeySettings{
		Roles: []string{"box_office", "planner"}, Events: []string{group + ":*"}, Charts: []string{group + "-*"},
	})
	if err != nil {
		t.Fatal(err)
	}
	return made.Secret
}

// seesOnly looks at a shop as buyers and staff do: of one event there is a sale, and the other one is nowhere.
func seesOnly(t *testing.T, p *phone, shop, name, own, other string) {
	t.Helper()
	b := &phoneBrowser{p, shop}
	b.open("/")
	b.hasColour(colours[name])
	b.resize(400) // there are one or two events
	b.check("organisers-" + name)
	b.resize(844)
	for _, path := range []string{"/", "/staff/", "/staff/reports/settlement", "/staff/letters"} {
		b.open(path)
		b.until(fmt.Sprintf(`document.querySelector("main").textContent.includes(%q)`, own))
		if b.eval(fmt.Sprintf(`String(document.body.textContent.includes(%q))`, other)) != "false" {
			t.Errorf("%s%s names %s", shop, path, other)
		}
	}
	b.press("Orders")
	b.fill("Name, email, ticket or number", "anna")
	b.press("Find the order")
	b.until(fmt.Sprintf(`document.querySelector("h1").textContent === %q`, own)) // it is the only one
	b.press("Marketing")
	b.press("Newsletters")
	b.fill("To", "everybody with tickets, about their visit")
	b.eval(`document.querySelector("[name=event]").selectedIndex = 1, ""`) // behind "all events"
	b.fill("Subject", "Doors")
	b.fill("Text", "They open at 19:00.")
	b.press("Preview")
	b.press("Send it to 1 reader")
	b.until(`document.querySelector("tbody").rows.length === 1`)
}

func (b *phoneBrowser) hasColour(colour string) {
	b.t.Helper()
	var red, green, blue int
	if _, err := fmt.Sscanf(colour, "#%02x%02x%02x", &red, &green, &blue); err != nil {
		b.t.Fatal(err)
	}
	b.until(fmt.Sprintf(`getComputedStyle(document.querySelector(".leaf")).backgroundColor === "rgb(%d, %d, %d)"`, red, green, blue))
}
