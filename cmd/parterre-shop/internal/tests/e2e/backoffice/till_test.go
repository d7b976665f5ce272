package backoffice

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// entersRefused types a text that the till refuses.
func entersRefused(b *e2e.PlainBrowser, text, why string) {
	b.T.Helper()
	b.Fill("Scan or type", text)
	b.PressRefused("Enter", http.StatusUnprocessableEntity, why)
}

func TestAnEveningAtTheTill(t *testing.T) {
	s := e2e.Open(t)
	s.SetPrice(t, 4000, client.Fee{Key: "booking", Per: "order", Amount: 300, PaidOnly: true})
	s.AwaitCopy(t, shoptest.Event)
	db, key := s.OpenBooks(t), s.Key(t, "olga", "box_office")
	o := s.SignIn(t, "/staff/till", key)
	o.IsTill("Foyer")
	o.MovesCash("Paid in", "200")
	o.Reads("Paid in: CHF 200.00")
	var first, second, closing string
	step := func(name string, do func(t *testing.T)) {
		if !t.Run(name, func(t *testing.T) { o.T = t; do(t) }) {
			t.FailNow()
		}
	}
	step("the total comes before the sale, and the change after it", func(t *testing.T) {
		first = o.Holds("2")
		o.Reads("2 tickets CHF 83.00", "Booking fees Waive 3.00")
		if sold := s.SoldAt(t, shoptest.Event); sold != 0 {
			t.Errorf("%d places are sold", sold)
		}
		o.Press("Cash")
		entersRefused(o, "=80", "CHF 3.00 are missing")
		o.Enters("=100.-")
		o.Reads("Change: CHF 17.00", "2 tickets")
		if !strings.HasPrefix(o.File("tickets.pdf"), "%PDF") {
			t.Error("there is nothing to print")
		}
	})
	step("free tickets have no fees", func(t *testing.T) {
		press := o.Holds("2")
		o.Press("Comp")
		o.Press("Yes, issue comps")
		o.Reads("Paid CHF 0.00", "2 tickets")
		if cost := e2e.NumberOf(t, db, `select amount + outstanding from purchases where purchase = $1`, press); cost != 0 {
			t.Errorf("they cost %d", cost)
		}
		o.Open("/staff/orders/" + press)
		o.Reads("Walk-up sale")
	})
	step("free standing places", func(*testing.T) {
		o.Open("/staff/events/" + shoptest.Parking + "/sell")
		o.Picks("2*Parking")
		o.Press("Comp")
		o.Press("Yes, issue comps")
		o.Reads("Paid CHF 0.00", "2 tickets")
	})
	step("standing places are sold by their number", func(*testing.T) {
		o.Open("/staff/events/" + shoptest.Parking + "/sell")
		o.Enters("3*1")
		o.Reads("3 tickets CHF 45.00")
		o.Press("Clear cart")
	})
	step("a form that is sent twice is one order and one payment", func(t *testing.T) {
		second = o.Holds("2")
		pay := s.Shop + "/staff/orders/" + second + "/pay"
		for range 2 {
			o.Take(o.HTTP.PostForm(pay, url.Values{"pay": {"cash"}, "sum": {"8300"}}))
			o.Reads("Paid CHF 83.00")
		}
		if paid := e2e.NumberOf(t, db, `select sum(amount) from payments where purchase = $1`, second); paid != 8300 {
			t.Errorf("%d are paid", paid)
		}
	})
	step("going back for other places gives the first ones up", func(t *testing.T) {
		for _, places := range []string{"A-40-1, A-40-2", "A-40-2, A-40-3", "A-40-2, A-40-3"} {
			o.Take(o.HTTP.PostForm(s.Shop+"/staff/events/"+shoptest.Event+"/sell",
				url.Values{"id": {"back"}, "places": {places}}))
		}
		o.Reads("Row 40 · Seat 3", "2 tickets CHF 83.00")
		o.Press("Clear cart")
		if a, err := s.Core.Availability(t.Context(), shoptest.Event, client.Strong()); err != nil || a.Total.Held != 0 {
			t.Errorf("%+v %v", a, err)
		}
	})
	step("it was card, not cash", func(t *testing.T) {
		mistaken := o.Holds("2")
		o.Press("Cash")
		o.Open("/staff/till")
		o.Press("It was Card")
		o.Reads("In the drawer: CHF 366.00", "Card terminal, not in the drawer CHF 83.00", "Cash: CHF -83.00")
		if rows := e2e.NumberOf(t, db, `select count(*) from payments where purchase = $1`, mistaken); rows != 3 {
			t.Errorf("%d rows", rows)
		}
	})
	step("money to give back is named until somebody has done it", func(t *testing.T) {
		var third string
		for range 3 {
			third = o.Holds("2")
			o.Press("Cash")
		}
		var hold, ticket string
		err := db.QueryRow(`select hold, ticket from purchases join tickets on order_id = hold where purchase = $1`, third).
			Scan(&hold, &ticket)
		if err == nil {
			_, err = s.Core.CancelTickets(t.Context(), shoptest.Event, hold, []string{ticket})
		}
		if err != nil {
			t.Fatal(err)
		}
		o.Open("/staff/money")
		o.Sees("Refunds to make (1)").Sees(e2e.Unbroken("CHF 40.00"))
		o.Press("The customer has the money")
		o.Sees("Nothing needs you")
		o.RefundsOne(first)
		o.Press("Refund CHF 40.00")
		o.Reads("Refunded by hand: CHF 40.00")
	})
	step("the closing says what is missing, and tomorrow begins with the truth", func(*testing.T) {
		o.Open("/staff/till")
		o.Fill("Amount", "5000")
		o.PressRefused("Paid out", http.StatusUnprocessableEntity, "The drawer has less than CHF 5 000.00")
		o.MovesCash("Paid out", "300")
		o.Fill("Cash counted", "230")
		o.Press("Close the till")
		o.Press("Yes, close it")
		o.Reads("CHF 5.00 are missing", "Paid in CHF 200.00", "Paid by customers CHF 415.00", "Refunded CHF 80.00",
			"Paid out CHF 300.00", "Cash counted CHF 230.00", "Card terminal, not in the drawer CHF 83.00")
		closing = o.At.Path
		o.Open("/staff/till")
		o.Reads("Opening float CHF 230.00", "In the drawer: CHF 230.00")
		o.IsRefused(s.Shop+"/staff/till/swap", url.Values{"payment": {second + "/000"}}, http.StatusConflict, "was closed")
	})
	step("yesterday's ticket is given back at another till", func(t *testing.T) {
		o.Open(closing)
		before := e2e.TextOf(o.All(e2e.IsA("section"))[0])
		other := s.SignIn(t, "/staff/till", key)
		other.IsTill("Balcony")
		other.RefundsOne(second)
		other.Press("Refund CHF 40.00")
		other.Open("/staff/till")
		other.Reads("Refunded CHF 40.00", "More cash has left this till than has come in")
		o.Open(closing)
		if e2e.TextOf(o.All(e2e.IsA("section"))[0]) != before {
			t.Error("the closing has changed")
		}
	})
	step("a gift card pays a part", func(t *testing.T) {
		e2e.MakeCode(t, db, &codes.Code{Kind: codes.GiftCard, Name: "PRESENT", Amount: 5000, Currency: "CHF"})
		o.Holds("2")
		entersRefused(o, "absent", "is no code, gift card")
		o.Enters("present")
		o.Reads("2 tickets CHF 33.00")
		o.Press("Card")
		o.Press("The order")
		o.Reads("Gift card: CHF 50.00", "Card: CHF 33.00")
	})
	step("reports have the means of payment, and the books agree", func(*testing.T) {
		o.Open("/staff/reports/payments")
		o.Reads("Cash Foyer CHF 415.00 CHF 80.00 CHF 335.00", "Card terminal Foyer CHF 116.00")
		o.Open("/staff/reports/comparison")
		o.Sees("agree to the cent")
	})
}
