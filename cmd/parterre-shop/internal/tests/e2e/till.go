package e2e

import (
	"crypto/rand"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// Seat finds a seat's section, row and number.
var Seat = regexp.MustCompile(`(A) · Row (\d+) · Seat (\d+)`)

// The Seagull begins next. Its button 4 is an adult in category 1, for 60.00, and an order has a fee of 3.50.
const (
	Seagull = "house:seagull"
	Tempest = "house:tempest"
)

// OpenTill opens a house with two plays in a hall of four categories, and with a programme.
func OpenTill(t *testing.T) *House {
	h := OpenHouse(t, func(*app.Config) {})
	h.PutPlay(t, Seagull, "The Seagull", 4, time.Now().Add(20*time.Minute))
	h.PutPlay(t, Tempest, "The Tempest", 4, time.Now().Add(24*time.Hour))
	const stall = `{"categories": [{"key": "P"}], "areas": [{"key": "Booklet", "category": "P", "capacity": 100}]}`
	_, err := h.Core.PutChart(t.Context(), "stall", client.Drawing(stall))
	Succeeds(t, err)
	_, err = h.Core.PutEvent(t.Context(), "house:programme", client.Settings{
		Chart: "stall", Name: new("Programme"), Currency: "CHF", Prices: map[string]int64{"P": 800}, State: "on_sale",
	})
	Succeeds(t, err)
	MakeCode(t, h.DB, &codes.Code{Kind: codes.Plain, Name: "WELCOME", Percent: 2000})
	MakeCode(t, h.DB, &codes.Code{Kind: codes.GiftCard, Name: "LAZY-PRESENT", Amount: 5000, Currency: "CHF"})
	h.Olga.Open("/staff/sell")
	h.Olga.Sees("Programme")
	return h
}

// Find looks for an order. Where there is one only, its page opens.
func (b *PlainBrowser) Find(text string) *PlainBrowser {
	b.T.Helper()
	b.Open("/staff/orders")
	b.Fill("Name, email, ticket or number", text)
	b.Press("Find the order")
	return b
}

// putHallOf makes a chart with so many categories. Each has two rows of 20 seats.
func (s *Street) putHallOf(t *testing.T, name string, categories int) (prices []map[string]int64) {
	t.Helper()
	var kinds, sections []string
	prices = []map[string]int64{{}, {}, {}}
	for i := range categories {
		title := strings.Replace(fmt.Sprint("Category ", i), "Category 0", "Premium", 1)
		kinds = append(kinds, fmt.Sprintf(`{"key": "%d", "name": %q, "color": %q}`, i, title,
			[]string{"#d55e00", "#e69f00", "#009e73", "#56b4e9"}[i%4]))
		sections = append(sections, fmt.Sprintf(`{"key": "%c", "name": "Stalls", "category": "%d", "rows": [
			{"key": "%d", "seats": {"count": 20, "y": %[3]d, "dx": 1}}, {"key": "%d", "seats": {"count": 20, "y": %[4]d, "dx": 1}}]}`,
			'A'+i, i, 2*i+1, 2*i+2))
		for k, first := range []int64{7500, 4500, 3500} {
			prices[k][fmt.Sprint(i)] = first * int64(max(5-i, 1)) / 5
		}
	}
	hall := fmt.Sprintf(`{"categories": [%s], "sections": [%s]}`, strings.Join(kinds, ","), strings.Join(sections, ","))
	_, err := s.Core.PutChart(t.Context(), name, client.Drawing(hall))
	Succeeds(t, err)
	return prices
}

// PutPlay puts a play on sale, in a hall with a number of categories.
func (h *House) PutPlay(t *testing.T, key, name string, categories int, begins time.Time) {
	t.Helper()
	hall := fmt.Sprint("of-", categories)
	prices := h.putHallOf(t, hall, categories)
	h.PutEvent(t, key, func(s *client.Settings) {
		s.Chart, s.Name, s.StartsAt, s.Prices = hall, &name, &begins, prices[0]
		s.TicketTypes = []client.TicketType{
			{Key: "adult"}, {Key: "student", Prices: prices[1]}, {Key: "child", Prices: prices[2]},
		}
	})
}

// HoldsOf returns the open holds of an event.
func (s *Street) HoldsOf(t *testing.T, event string) []client.Hold {
	t.Helper()
	page, err := s.Core.Holds(t.Context(), event, client.ListQuery{}, client.Strong())
	Succeeds(t, err)
	return page.Holds
}

// HeldSeats returns the held seats of an event, sorted.
func (s *Street) HeldSeats(t *testing.T, event string) (seats []string) {
	t.Helper()
	for _, h := range s.HoldsOf(t, event) {
		for _, p := range h.Places {
			seats = append(seats, p.Seat)
		}
	}
	return slices.Sorted(slices.Values(seats))
}

// BooksAgree waits until the books agree with the cluster.
func (h *House) BooksAgree() {
	h.Olga.T.Helper()
	h.Olga.Open("/staff/reports/comparison")
	h.Olga.Sees("agree to the cent")
}

// AwaitsSale opens the till again while its last sale is under way, as its script does, and then reads a text.
func (b *PlainBrowser) AwaitsSale(text string) {
	b.T.Helper()
	waits := func() bool { return strings.Contains(b.Page, "data-waits") }
	poll.Until(b.T, func() error {
		if waits() {
			b.Get(b.At.String())
		}
		return poll.Expect(!waits(), "the sale still waits: %s", b.Page)
	})
	b.Reads(text)
}

// Holds holds the best places at the till, and returns the name of their purchase.
func (b *PlainBrowser) Holds(quantity string) (purchase string) {
	b.T.Helper()
	return b.HoldsAt(shoptest.Event, quantity)
}

// HoldsAt puts places of an event into a new cart at the till.
func (b *PlainBrowser) HoldsAt(event, quantity string) (purchase string) {
	b.T.Helper()
	purchase = rand.Text()
	b.Open("/staff/sell?date=" + event + "&cart=" + purchase)
	b.Enters(quantity + "*1")
	return purchase
}

// Enters types a text into the till's one field, and presses Enter.
func (b *PlainBrowser) Enters(text string) {
	b.T.Helper()
	b.Fill("Scan or type", text)
	b.Press("Enter")
}

// Picks puts named places into the till's cart.
func (b *PlainBrowser) Picks(places string) {
	b.T.Helper()
	b.Press("Seating plan")
	b.Fill("Seats", places)
	b.Press("Add to the cart")
}

// TillState returns a hidden field of the till, such as its cart or its last sale.
func (b *PlainBrowser) TillState(field string) string {
	b.T.Helper()
	return ValuesOf(b.All(func(n *html.Node) bool { id, _ := Attribute(n, "id"); return id == "till" })[0]).Get(field)
}

// SendsLink sells the till's cart to a caller.
func (b *PlainBrowser) SendsLink(fields ...string) {
	b.T.Helper()
	if fields[0] == "Why" {
		b.Fill("Why", fields[1])
	}
	b.Press("Pay by link")
	for pair := range slices.Chunk(fields, 2) {
		b.Fill(pair[0], pair[1])
	}
	b.Press("Send the link")
}

// RefundsOne refunds the first ticket of an order.
func (b *PlainBrowser) RefundsOne(purchase string) {
	b.T.Helper()
	b.AsksToRefundOne(purchase)
	b.Agrees("Ill")
}

// AsksToRefundOne begins the refund of a ticket, and does not confirm it.
func (b *PlainBrowser) AsksToRefundOne(purchase string) {
	b.T.Helper()
	b.Get("/staff/orders/" + purchase).Sees(`name="ticket"`) // the sale may still be under way
	b.Open("/staff/orders/" + purchase)
	b.Fill(Seat.FindString(b.Page[strings.Index(b.Page, `name="ticket"`):]), "")
	b.Press("Refund")
}

// IsTill makes the browser the till with a name.
func (b *PlainBrowser) IsTill(name string) {
	b.T.Helper()
	b.Open("/staff/till")
	b.Fill("Name of the till", name)
	b.Press("Use this till")
}

// MovesCash enters an amount on the till's page, and presses a button.
func (b *PlainBrowser) MovesCash(button, amount string) {
	b.T.Helper()
	b.Open("/staff/till")
	b.Fill("Amount", amount)
	b.Press(button)
}
