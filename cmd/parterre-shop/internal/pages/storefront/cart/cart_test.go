package cart

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/visittest"
	"github.com/parterre/parterre/httpapi/client"
)

// Three standing places cost three times as much as one, also in the cart's line.
func TestALineOfTheCartIsForAllItsPlaces(t *testing.T) {
	v, answer := visittest.NewVisit(t)
	floor := client.Place{Area: "Floor", Quantity: 3, Price: 5000}
	order := &site.OrderPage{Order: &ticket.Order{
		Purchase: &sale.Purchase{Lines: []*sale.Line{{Places: []client.Place{floor}}}, Amount: 15350, Currency: "CHF"},
		Words:    v.Words, Event: catalog.Forgotten("gala"),
	}}
	if err := pages.Show(v, "cart", "", &cartPage{OrderPage: order}); err != nil {
		t.Fatal(err)
	}
	for _, sum := range []string{"150.00", "3.50", "153.50"} {
		if !strings.Contains(answer.Body.String(), "<dd>CHF\u00a0"+sum+"</dd>") {
			t.Errorf("%s is missing: %s", sum, answer.Body)
		}
	}
}
