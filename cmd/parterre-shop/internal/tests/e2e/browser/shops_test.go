//go:build browser

package browser

import (
	"fmt"
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// Two organisers have a program in common. Buyers see whose shop it is, and staff see only what is theirs, in a browser
// in which both have signed in.
func TestBrowserTwoOrganisers(t *testing.T) {
	o := e2e.OpenOrganisers(t)
	e2e.NewBuyer(t).Buy(o.City, "anna", "2")
	places := url.Values{"quantity": {"3"}}
	e2e.NewBuyer(t).Get(o.Gala.Shop+"/e/"+e2e.Ball).Send("quantity", places).Pay("anna")
	p, carPark := newPhone(t), "Car park"
	for group, shop := range map[string]*e2e.Street{"tour": o.City, "gala": o.Gala} {
		(&phoneBrowser{p, shop.Shop}).signIn("/staff/", officeKey(t, shop, group))
	}
	planner := o.City.Core.As(o.City.KeyFor(t, "paula", []string{"tour:*"}, "planner"))
	if _, err := planner.PatchEvent(t.Context(), shoptest.Parking, client.Settings{Name: &carPark}); err != nil {
		t.Fatal(err)
	}
	seesOnly(t, p, o.City.Shop, "city", "Opening night", "Winter ball")
	seesOnly(t, p, o.Gala.Shop, "gala", "Winter ball", "Opening night")
}

// officeKey creates a key for the staff of one organiser, as docs/how-to/shop/organisers.md does.
func officeKey(t *testing.T, s *e2e.Street, group string) string {
	t.Helper()
	made, err := s.Core.PutKey(t.Context(), group+"-office", client.KeySettings{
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
	b.Open("/")
	b.hasColour(e2e.Colours[name])
	b.resize(400) // there are one or two events
	b.check("organisers-" + name)
	b.resize(844)
	for _, path := range []string{"/", "/staff/", "/staff/reports/settlement", "/staff/letters"} {
		b.Open(path)
		b.until(fmt.Sprintf(`document.querySelector("main").textContent.includes(%q)`, own))
		if b.eval(fmt.Sprintf(`String(document.body.textContent.includes(%q))`, other)) != "false" {
			t.Errorf("%s%s names %s", shop, path, other)
		}
	}
	b.Press("Orders")
	b.Fill("Name, email, ticket or number", "anna")
	b.Press("Find the order")
	b.until(fmt.Sprintf(`document.querySelector("h1").textContent === %q`, own)) // it is the only one
	b.Press("Marketing")
	b.Press("Newsletters")
	b.Fill("To", "everybody with tickets, about their visit")
	b.eval(`document.querySelector("[name=event]").selectedIndex = 1, ""`) // behind "all events"
	b.Fill("Subject", "Doors")
	b.Fill("Text", "They open at 19:00.")
	b.Press("Preview")
	b.Press("Send it to 1 reader")
	b.until(`document.querySelector("tbody").rows.length === 1`)
}

func (b *phoneBrowser) hasColour(colour string) {
	b.t.Helper()
	var red, green, blue int
	if _, err := fmt.Sscanf(colour, "#%02x%02x%02x", &red, &green, &blue); err != nil {
		b.t.Fatal(err)
	}
	b.until(fmt.Sprintf(`getComputedStyle(document.querySelector(".leaf")).backgroundColor === "rgb(%d, %d, %d)"`, red,
		green, blue))
}
