package ticket

import (
	"crypto/ed25519"
	"crypto/rand"
	"strconv"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// newCodes returns codes that were never drawn.
func newCodes(n int) (codes []string) {
	_, key, _ := ed25519.GenerateKey(nil) // the system has random numbers
	for i := range n {
		codes = append(codes, Code(key, strconv.Itoa(i), name))
	}
	return codes
}

func newMaker(t testing.TB) *Maker {
	t.Helper()
	return &Maker{
		Sale: salestub.Complete(&sale.Sale{Store: storetest.Open(t, storetest.Database(t))}), Fonts: &pdf.Fonts{},
		Shop: "Lake Theatre", URL: "https://shop.test", Zone: time.UTC,
	}
}

// paidOrder returns a new order of three seats.
func paidOrder(m *Maker, title, holder string) *Order {
	gala := catalog.Forgotten("gala")
	gala.Name, gala.StartsAt = title, new(time.Date(2027, 3, 14, 19, 30, 0, 0, time.UTC))
	o := &Order{Words: m.Words("en"), Event: gala, events: map[string]*catalog.Event{"gala": gala}}
	o.Purchase = &sale.Purchase{
		ID: rand.Text(), Event: "gala", Currency: "CHF", Captured: 258_00,
		Bill: sale.Bill{{Event: "gala", Category: "1", Type: "adult", Quantity: 3, Price: 86_00}},
	}
	for k, code := range newCodes(3) {
		row, seat := o.ID[:2], strconv.Itoa(k+1)
		o.Tickets = append(o.Tickets, Ticket{
			Ticket: sale.Ticket{Name: o.ID + "-" + seat, Event: "gala", Category: "1", Type: "adult", Price: 86_00},
			Of:     gala, Code: code, Holder: holder, Title: "Stalls · Row " + row + " · Seat " + seat,
			Named: catalog.Place{Parts: []catalog.PlacePart{
				{Label: "Section", Value: "Stalls"}, {Label: "Row", Value: row}, {Label: "Seat", Value: seat},
			}},
		})
	}
	return o
}

// BenchmarkPurchase draws three new tickets for the page, for the mail and on paper.
func BenchmarkPurchase(b *testing.B) {
	m, orders := newMaker(b), make([]*Order, b.N)
	for i := range orders {
		orders[i] = paidOrder(m, "Così fan tutte", "Anna Jürgens "+strconv.Itoa(i))
	}
	b.ReportAllocs()
	b.ResetTimer()
	for i, o := range orders {
		for k := range o.Tickets {
			if _, err := SVG(o.Tickets[k].Code, "Code"); err != nil {
				b.Fatal(err)
			}
			if _, err := o.PNG(&o.Tickets[k]); err != nil {
				b.Fatal(err)
			}
		}
		if _, err := m.PDF(b.Context(), o); err != nil {
			b.Fatal(err)
		}
		orders[i] = nil
	}
}
