package sale_test

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

func TestCreditNotesLeaveNoVAT(t *testing.T) {
	w := saletest.NewWorld(t)
	w.SetVAT(t, 810)
	w.PutEvent(t, "gala", 3500)
	returnTickets := func(c *saletest.Counter, count int) *saletest.Counter {
		for range count {
			c.BeginsReturn()
		}
		return c
	}
	returnTickets(w.Invoiced(t, "new", "gala", 3), 3).States(787, -262, -263, -262)

	// Earlier versions rounded each credit note alone. The next one takes up the difference.
	old := func(id string) *saletest.Counter {
		c := returnTickets(w.Invoiced(t, id, "gala", 3), 2)
		_, err := w.DB.Exec(`update invoices set taxes = '' where purchase = $1`, id)
		c.Must(err)
		return c
	}
	returnTickets(old("old"), 1).States(787, -262, -262, -263)

	c, other := old("readdressed"), *saletest.School
	other.Name = "Schule Sonne"
	c.Must(c.Readdress(t.Context(), c.ID, &other, saletest.ByOlga))
	returnTickets(c, 1).States(787, -262, -262, -263, 262, -262)
}
