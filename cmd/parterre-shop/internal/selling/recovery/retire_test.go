package recovery_test

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func (d *disaster) isSettled(event string) {
	d.T.Helper()
	d.storm().Copy()
	why, err := d.Sale.WhyUnsettled(d.T.Context(), event)
	must(d.T, err)
	if why != "" {
		d.T.Errorf("%s cannot be retired: %s", event, why)
	}
}

func TestAnEventWhoseOrdersWereSoldAgainCanBeRetired(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	c := d.buys("p", saletest.BestOf(shoptest.Event, 3))
	c.ReturnsAt(5000)
	d.storm().Copy()
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster)
	d.Has(c, 2, 15000, 5000, "")
	d.reads("p", `select purchase from purchases where lost != ''`)
	d.isSettled(shoptest.Event)
	d.reads("", `select event from events where revision != changes_revision`)
	d.deleted.Store(&[]string{shoptest.Event})
	must(t, d.DB.ExecTx(`update purchases set step = 'settle', due = 1`))
	d.Has(c, 2, 15000, 5000, "")
}

func TestARestoredSumKeepsNoEventFromBeingRetired(t *testing.T) {
	d := newDisaster(t)
	d.backUpDatabase()
	c := d.buys("cart", saletest.LineAt("a", "adult"), saletest.LineAt("b", "adult"))
	d.deleted.Store(&[]string{"b"})
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.Rest()
	d.Has(c.Settles(), 2, 13850, 0, "")
	d.isSettled("a")
	d.deleted.Store(&[]string{"a", "b"})
	must(t, d.DB.ExecTx(`update purchases set step = 'settle', due = 1`))
	d.Has(c, 2, 13850, 0, "")
}
