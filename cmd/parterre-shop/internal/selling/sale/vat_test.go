package sale_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// setVAT sets the rate of all events, in hundredths of a percent.
func (w *world) setVAT(t *testing.T, rate int) {
	t.Helper()
	err := shows.Tables{Store: w.store}.SaveLayout(&shows.Layout{}, shows.All, shows.Rates{"": rate})
	if err != nil {
		t.Fatal(err)
	}
}

// invoiced sells the best seats of an event by invoice. The buyer gets the tickets at once.
func (w *world) invoiced(t *testing.T, id, event string, quantity int) *counter {
	t.Helper()
	c, p := &counter{w, w.shop(t, http.DefaultTransport), t, id}, newPurchase(id)
	p.Event, p.Request.BestAvailable.Quantity = event, quantity
	c.must(c.Start(t.Context(), p))
	c.must(c.CheckoutByInvoice(t.Context(), c.now(), ann, school, sale.Invoiced, byOlga))
	c.end(t, c.Sale, id, sale.Owed)
	return c
}

// states checks the VAT of the purchase's invoices, as they state it and as the report has it.
func (c *counter) states(want ...int64) {
	c.t.Helper()
	invoices, err := c.InvoicesOf(c.t.Context(), c.now())
	c.must(err)
	table, err := (&reports.Books{Store: c.store, Zone: time.UTC}).
		Invoices(c.t.Context(), &reports.Query{Until: time.Now().Add(time.Hour)})
	c.must(err)
	var stated, reported []int64
	for i := range invoices {
		stated = append(stated, invoices[i].Taxes()[0].Amount)
	}
	for _, row := range table.Rows {
		if slices.Contains(row.Cells, any(c.id)) {
			reported = append(reported, int64(row.Cells[7].(reports.Money)))
		}
	}
	if !slices.Equal(stated, want) || !slices.Equal(reported, want) {
		c.t.Errorf("%s: the invoices state %d, and the report has %d, want %d", c.id, stated, reported, want)
	}
}

func TestCreditNotesLeaveNoVAT(t *testing.T) {
	w := newWorld(t)
	w.setVAT(t, 810)
	w.putEvent(t, "gala", 3500)
	returnTickets := func(c *counter, count int) *counter {
		for range count {
			c.beginsReturn()
		}
		return c
	}
	returnTickets(w.invoiced(t, "new", "gala", 3), 3).states(787, -262, -263, -262)

	// Earlier versions rounded each credit note alone. The next one takes up the difference.
	old := func(id string) *counter {
		c := returnTickets(w.invoiced(t, id, "gala", 3), 2)
		_, err := w.store.Exec(`update invoices set taxes = '' where purchase = $1`, id)
		c.must(err)
		return c
	}
	returnTickets(old("old"), 1).states(787, -262, -262, -263)

	c, other := old("readdressed"), *school
	other.Name = "Schule Sonne"
	c.must(c.Readdress(t.Context(), c.id, &other, byOlga))
	returnTickets(c, 1).states(787, -262, -262, -263, 262, -262)
}
