package main

import (
	"crypto/rand"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// unbroken returns a text with the space that pages have in their amounts.
func unbroken(text string) string { return strings.ReplaceAll(text, "CHF ", "CHF\u00a0") }

// reads checks the visible text of a page.
func (b *plainBrowser) reads(texts ...string) {
	b.t.Helper()
	page := textOf(b.all(isA("main"))[0])
	for _, text := range texts {
		if !strings.Contains(strings.ReplaceAll(page, " ", ""), strings.ReplaceAll(text, " ", "")) {
			b.t.Fatalf("%s does not say %q: %s", b.at, text, page)
		}
	}
}

// holds holds the best places at the till, and returns the name of their purchase.
func (b *plainBrowser) holds(quantity string) (purchase string) {
	b.t.Helper()
	return b.holdsAt(shoptest.Event, quantity)
}

func (b *plainBrowser) holdsAt(event, quantity string) (purchase string) {
	b.t.Helper()
	purchase = rand.Text()
	b.open("/staff/sell?date=" + event + "&cart=" + purchase)
	b.enters(quantity + "*1")
	return purchase
}

// enters types a text into the till's one field, and presses Enter.
func (b *plainBrowser) enters(text string) {
	b.t.Helper()
	b.fill("Scan or type", text)
	b.press("Enter")
}

// entersRefused types a text that the till refuses.
func (b *plainBrowser) entersRefused(text, why string) {
	b.t.Helper()
	b.fill("Scan or type", text)
	b.pressRefused("Enter", http.StatusUnprocessableEntity, why)
}

// picks puts named places into the till's cart.
func (b *plainBrowser) picks(places string) {
	b.t.Helper()
	b.press("Seating plan")
	b.fill("Seats", places)
	b.press("Add to the cart")
}

// tillState returns a hidden field of the till, such as its cart or its last sale.
func (b *plainBrowser) tillState(field string) string {
	b.t.Helper()
	return valuesOf(b.all(func(n *html.Node) bool { id, _ := attribute(n, "id"); return id == "till" })[0]).Get(field)
}

// sendsLink sells the till's cart to a caller.
func (b *plainBrowser) sendsLink(fields ...string) {
	b.t.Helper()
	if fields[0] == "Why" {
		b.fill("Why", fields[1])
	}
	b.press("Pay by link")
	for pair := range slices.Chunk(fields, 2) {
		b.fill(pair[0], pair[1])
	}
	b.press("Send the link")
}

// refundsOne refunds the first ticket of an order.
func (b *plainBrowser) refundsOne(purchase string) {
	b.t.Helper()
	b.asksToRefundOne(purchase)
	b.press("Yes, refund")
}

func (b *plainBrowser) asksToRefundOne(purchase string) {
	b.t.Helper()
	b.get("/staff/orders/" + purchase).sees(`name="ticket"`) // the sale may still be under way
	b.open("/staff/orders/" + purchase)
	b.fill(seat.FindString(b.page[strings.Index(b.page, `name="ticket"`):]), "")
	b.fill("Why", "Ill")
	b.press("Refund")
}

func (b *plainBrowser) isTill(name string) {
	b.t.Helper()
	b.open("/staff/till")
	b.fill("Name of the till", name)
	b.press("Use this till")
}

func (b *plainBrowser) movesCash(button, amount string) {
	b.t.Helper()
	b.open("/staff/till")
	b.fill("Amount", amount)
	b.press(button)
}

func (s *street) setPrice(t *testing.T, price int64, fees ...client.Fee) {
	t.Helper()
	settings := client.Settings{Prices: map[string]int64{"1": price}, Fees: fees}
	if _, err := s.core.PatchEvent(t.Context(), shoptest.Event, settings); err != nil {
		t.Fatal(err)
	}
}

func makeCode(t *testing.T, db *store.Store, c *codes.Code) {
	t.Helper()
	c.Batch = c.Name
	succeeds(t, codes.List{Store: db}.Make(c))
}

func numberOf(t *testing.T, db *store.Store, query string, args ...any) (number int64) {
	t.Helper()
	if err := db.QueryRow(query, args...).Scan(&number); err != nil {
		t.Fatal(err)
	}
	return number
}

func TestAnEveningAtTheTill(t *testing.T) {
	s := open(t)
	s.setPrice(t, 4000, client.Fee{Key: "booking", Per: "order", Amount: 300, PaidOnly: true})
	s.awaitCopy(t, shoptest.Event)
	db, key := s.openBooks(t), s.key(t, "olga", "box_office")
	o := s.signIn(t, "/staff/till", key)
	o.isTill("Foyer")
	o.movesCash("Paid in", "200")
	o.reads("Paid in: CHF 200.00")
	var first, second, closing string
	step := func(name string, do func(t *testing.T)) {
		if !t.Run(name, func(t *testing.T) { o.t = t; do(t) }) {
			t.FailNow()
		}
	}
	step("the total comes before the sale, and the change after it", func(t *testing.T) {
		first = o.holds("2")
		o.reads("2 tickets CHF 83.00", "Booking fees Waive 3.00")
		if sold := s.soldAt(t, shoptest.Event); sold != 0 {
			t.Errorf("%d places are sold", sold)
		}
		o.press("Cash")
		o.entersRefused("=80", "CHF 3.00 are missing")
		o.enters("=100.-")
		o.reads("Change: CHF 17.00", "2 tickets")
		if !strings.HasPrefix(o.file("tickets.pdf"), "%PDF") {
			t.Error("there is nothing to print")
		}
	})
	step("free tickets have no fees", func(t *testing.T) {
		press := o.holds("2")
		o.press("Comp")
		o.press("Yes, issue comps")
		o.reads("Paid CHF 0.00", "2 tickets")
		if cost := numberOf(t, db, `select amount + outstanding from purchases where purchase = $1`, press); cost != 0 {
			t.Errorf("they cost %d", cost)
		}
		o.open("/staff/orders/" + press)
		o.reads("Walk-up sale")
	})
	step("free standing places", func(*testing.T) {
		o.open("/staff/events/" + shoptest.Parking + "/sell")
		o.picks("2*Parking")
		o.press("Comp")
		o.press("Yes, issue comps")
		o.reads("Paid CHF 0.00", "2 tickets")
	})
	step("standing places are sold by their number", func(*testing.T) {
		o.open("/staff/events/" + shoptest.Parking + "/sell")
		o.enters("3*1")
		o.reads("3 tickets CHF 45.00")
		o.press("Clear cart")
	})
	step("a form that is sent twice is one order and one payment", func(t *testing.T) {
		second = o.holds("2")
		pay := s.shop + "/staff/orders/" + second + "/pay"
		for range 2 {
			o.take(o.http.PostForm(pay, url.Values{"pay": {"cash"}, "sum": {"8300"}}))
			o.reads("Paid CHF 83.00")
		}
		if paid := numberOf(t, db, `select sum(amount) from payments where purchase = $1`, second); paid != 8300 {
			t.Errorf("%d are paid", paid)
		}
	})
	step("going back for other places gives the first ones up", func(t *testing.T) {
		for _, places := range []string{"A-40-1, A-40-2", "A-40-2, A-40-3", "A-40-2, A-40-3"} {
			o.take(o.http.PostForm(s.shop+"/staff/events/"+shoptest.Event+"/sell", url.Values{"id": {"back"}, "places": {places}}))
		}
		o.reads("Row 40 · Seat 3", "2 tickets CHF 83.00")
		o.press("Clear cart")
		if a, err := s.core.Availability(t.Context(), shoptest.Event, client.Strong()); err != nil || a.Total.Held != 0 {
			t.Errorf("%+v %v", a, err)
		}
	})
	step("it was card, not cash", func(t *testing.T) {
		mistaken := o.holds("2")
		o.press("Cash")
		o.open("/staff/till")
		o.press("It was Card")
		o.reads("In the drawer: CHF 366.00", "Card terminal, not in the drawer CHF 83.00", "Cash: CHF -83.00")
		if rows := numberOf(t, db, `select count(*) from payments where purchase = $1`, mistaken); rows != 3 {
			t.Errorf("%d rows", rows)
		}
	})
	step("money to give back is named until somebody has done it", func(t *testing.T) {
		var third string
		for range 3 {
			third = o.holds("2")
			o.press("Cash")
		}
		var hold, ticket string
		err := db.QueryRow(`select hold, ticket from purchases join tickets on order_id = hold where purchase = $1`, third).
			Scan(&hold, &ticket)
		if err == nil {
			_, err = s.core.CancelTickets(t.Context(), shoptest.Event, hold, []string{ticket})
		}
		if err != nil {
			t.Fatal(err)
		}
		o.open("/staff/money")
		o.sees("Refunds to make (1)").sees(unbroken("CHF 40.00"))
		o.press("The customer has the money")
		o.sees("Nothing needs you")
		o.refundsOne(first)
		o.press("Refund CHF 40.00")
		o.reads("Refunded by hand: CHF 40.00")
	})
	step("the closing says what is missing, and tomorrow begins with the truth", func(*testing.T) {
		o.open("/staff/till")
		o.fill("Amount", "5000")
		o.pressRefused("Paid out", http.StatusUnprocessableEntity, "The drawer has less than CHF 5 000.00")
		o.movesCash("Paid out", "300")
		o.fill("Cash counted", "230")
		o.press("Close the till")
		o.press("Yes, close it")
		o.reads("CHF 5.00 are missing", "Paid in CHF 200.00", "Paid by customers CHF 415.00", "Refunded CHF 80.00",
			"Paid out CHF 300.00", "Cash counted CHF 230.00", "Card terminal, not in the drawer CHF 83.00")
		closing = o.at.Path
		o.open("/staff/till")
		o.reads("Opening float CHF 230.00", "In the drawer: CHF 230.00")
		o.isRefused(s.shop+"/staff/till/swap", url.Values{"payment": {second + "/000"}}, http.StatusConflict, "was closed")
	})
	step("yesterday's ticket is given back at another till", func(t *testing.T) {
		o.open(closing)
		before := textOf(o.all(isA("section"))[0])
		other := s.signIn(t, "/staff/till", key)
		other.isTill("Balcony")
		other.refundsOne(second)
		other.press("Refund CHF 40.00")
		other.open("/staff/till")
		other.reads("Refunded CHF 40.00", "More cash has left this till than has come in")
		if o.open(closing); textOf(o.all(isA("section"))[0]) != before {
			t.Error("the closing has changed")
		}
	})
	step("a gift card pays a part", func(t *testing.T) {
		makeCode(t, db, &codes.Code{Kind: codes.GiftCard, Name: "PRESENT", Amount: 5000, Currency: "CHF"})
		o.holds("2")
		o.entersRefused("absent", "is no code, gift card")
		o.enters("present")
		o.reads("2 tickets CHF 33.00")
		o.press("Card")
		o.press("The order")
		o.reads("Gift card: CHF 50.00", "Card: CHF 33.00")
	})
	step("reports have the means of payment, and the books agree", func(*testing.T) {
		o.open("/staff/reports/payments")
		o.reads("Cash Foyer CHF 415.00 CHF 80.00 CHF 335.00", "Card terminal Foyer CHF 116.00")
		o.open("/staff/reports/comparison")
		o.sees("agree to the cent")
	})
}
