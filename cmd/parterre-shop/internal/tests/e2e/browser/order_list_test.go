//go:build browser

package browser

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestBrowserTheListOfOrdersAndTheBooks(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	e2e.NewBuyer(t).Buy(h.Street, "anna", "2")
	reserved := h.Olga.Holds("2")
	h.Olga.Press("Reserve")
	h.Olga.Fills("Name", "Heidi Muster", "Telephone", "555 01 23")
	h.Olga.Press("Keep the seats")
	b := &phoneBrowser{newPhone(t), h.Shop}
	b.signIn("/staff/orders", h.Key(t, "bea", "box_office", "planner"))
	b.Open("/language/de?to=/staff/orders")
	b.looksAt("order-list")
	b.Open("/staff/orders/" + reserved)
	b.looksAt("order-reserved")
	b.Open("/staff/reports/books")
	b.click("main summary")
	b.looksAt("books")
}
