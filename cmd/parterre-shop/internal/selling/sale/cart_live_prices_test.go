package sale_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/httpapi/client"
)

// tour is a purchase at an event of its own with live prices. Both have the same name.
type tour struct {
	*saletest.Counter
	hold string
}

// holdOnTour holds places for 100.00 each, as a seat map does. A child pays half.
func holdOnTour(w *saletest.World, t *testing.T, name string, places client.Selection) *tour {
	const hall = `{"categories": [{"key": "1"}, {"key": "platinum"}],
		"sections": [{"key": "A", "category": "1", "rows": [{"key": "1", "seats": {"count": 9, "dx": 1}}]}],
		"areas": [{"key": "Floor", "category": "1", "capacity": 9}]}`
	c := &tour{Counter: &saletest.Counter{World: w, Sale: w.NewShop(t, http.DefaultTransport), T: t, ID: name}}
	_, err := c.Core.PutChart(t.Context(), "tour", client.Drawing(hall))
	c.Must(err)
	_, err = c.Core.PutEvent(t.Context(), name, client.Settings{
		Chart: "tour", Currency: "CHF", State: "on_sale", LivePrices: new(true), Orphans: "allow",
		Prices: map[string]int64{"1": 100_00, "platinum": 400_00},
	})
	c.Must(err)
	c.setPrice(100_00)
	h, err := c.Core.Hold(t.Context(), name, client.HoldRequest{Buyer: name, Selection: places})
	c.Must(err)
	c.hold = h.Hold
	return c
}

func (c *tour) setPrice(price int64) {
	err := saletest.PatchEvent(c.T.Context(), c.Core, c.ID, client.Settings{
		Prices:      map[string]int64{"1": price},
		TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child", Price: new(price / 2)}},
	})
	c.Must(err)
}

func (c *tour) begin(code string) {
	c.Must(c.Start(c.T.Context(), &sale.Purchase{ID: c.ID, Event: c.ID, Hold: c.hold, Code: code}))
}

func (c *tour) changeOnMap(change client.ChangeRequest) {
	c.Tamper(change)
	c.Must(c.FollowMap(c.T.Context(), c.Now(), c.hold))
}

// costs checks that the cart shows a total and a discount, and that its buyer pays just that.
func (c *tour) costs(total, discount int64) {
	c.T.Helper()
	if p := c.Now(); p.Step != sale.Cart || p.Amount != total || p.Discount != discount {
		c.T.Fatalf("%s %s costs %d less %d, want %d less %d", p.Step, p.Reason, p.Amount, p.Discount, total, discount)
	}
	if p := c.Buys(); p.Captured != total || p.Discount != discount || saletest.SumOf(p.Bill) != total {
		c.T.Errorf("%s %s took %d less %d for %+v", p.Step, p.Reason, p.Captured, p.Discount, p.Bill)
	}
}

func TestWithLivePricesEachPlaceKeepsItsOwnPrice(t *testing.T) {
	w := saletest.NewWorld(t)
	pair := client.Selection{Seats: []string{"A-1-1", "A-1-2"}}
	standing := client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}}
	for name, code := range map[string]string{"plain": "", "half": w.Code(t, "HALF", codes.Code{Percent: 50_00})} {
		run := func(example string, places client.Selection, listed int64, steps func(*tour)) {
			t.Run(name+"-"+example, func(t *testing.T) {
				c := holdOnTour(w, t, name+"-"+example, places)
				steps(c)
				if code == "" {
					c.costs(listed, 0)
				} else {
					c.costs(listed/2, listed/2)
				}
			})
		}
		run("rise-before-the-cart", pair, 200_00, func(c *tour) {
			c.setPrice(160_00)
			c.begin(code)
		})
		run("more-seats", pair, 400_00, func(c *tour) {
			c.begin(code)
			c.setPrice(160_00)
			c.changeOnMap(saletest.Adding("A-1-3"))
			c.setPrice(40_00)
			c.changeOnMap(saletest.Adding("A-1-4"))
		})
		run("more-standing-places", standing, 200_00, func(c *tour) {
			c.begin(code)
			c.setPrice(50_00)
			c.changeOnMap(client.ChangeRequest{Add: &standing})
			c.changeOnMap(client.ChangeRequest{Add: &standing})
		})
		run("other-types", pair, 130_00, func(c *tour) {
			c.begin(code)
			for _, seat := range pair.Seats {
				c.Must(c.EditCart(t.Context(), c.ID, sale.CartEdit{Types: []client.SeatTicket{{Seat: seat, Type: "child"}}}))
				c.setPrice(160_00)
			}
		})
		run("moved-seats", pair, 600_00, func(c *tour) {
			row := client.AllottedPlaces{Where: &client.Where{Rows: []string{"A-1"}}}
			_, err := c.Core.PutCategory(t.Context(), c.ID, "platinum", client.CategoryRequest{Add: row})
			c.Must(err)
			c.begin(code)
			c.changeOnMap(saletest.Adding("A-1-3"))
		})
	}
}

func TestASeatThatIsTakenAgainIsNotSoldAtAnUnseenPrice(t *testing.T) {
	w := saletest.NewWorld(t)
	takeAgain := func(c *tour) {
		c.setPrice(160_00)
		c.Tamper(client.ChangeRequest{Remove: saletest.Adding("A-1-2").Add})
		c.Tamper(saletest.Adding("A-1-2"))
	}
	pair := client.Selection{Seats: []string{"A-1-1", "A-1-2"}}
	c := holdOnTour(w, t, "unseen", pair)
	c.begin("")
	takeAgain(c)
	c.Buys()
	c.IsUndone(sale.ReasonPriceChanged)

	c = holdOnTour(w, t, "seen", pair)
	c.begin("")
	c.Must(c.Checkout(t.Context(), c.ID, saletest.Ann))
	takeAgain(c)
	c.Must(c.FollowMap(t.Context(), c.Now(), c.hold))
	c.costs(260_00, 0)
}

func TestAReturnedStandingPlaceTakesItsOwnDiscountAlong(t *testing.T) {
	w := saletest.NewWorld(t)
	standing := client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}}
	// The places are listed at 100.00 and at a second price. A single use goes to the dearer one.
	for name, example := range map[string]struct{ second, uses, returned, discountLeft, usesLeft int64 }{
		"cheaper":   {80_00, 2, 40_00, 50_00, 1},
		"dearer":    {80_00, 2, 50_00, 40_00, 1},
		"unreduced": {80_00, 1, 80_00, 50_00, 1},
		"reduced":   {80_00, 1, 50_00, 0, 0},
		"risen":     {300_00, 1, 100_00, 150_00, 1},
	} {
		t.Run(name, func(t *testing.T) {
			c := holdOnTour(w, t, name, standing)
			c.begin(w.Code(t, strings.ToUpper(name), codes.Code{Percent: 50_00, PerBuyer: example.uses}))
			c.setPrice(example.second)
			c.changeOnMap(client.ChangeRequest{Add: &standing})
			c.Buys()
			c.ReturnsAt(example.returned)
			if p := c.Now(); p.Discount != example.discountLeft || p.CodeUses != example.usesLeft {
				t.Errorf("a discount of %d and %d uses are left, want %+v", p.Discount, p.CodeUses, example)
			}
		})
	}
}
