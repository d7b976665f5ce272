package sale_test

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func (d *disaster) isSettled(event string) {
	d.t.Helper()
	d.storm().copy()
	if why, err := d.s.WhyUnsettled(d.t.Context(), event); why != "" || err != nil {
		d.t.Errorf("%s cannot be retired: %s, %v", event, why, err)
	}
}

func TestAnEventWhoseOrdersWereSoldAgainCanBeRetired(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	c := d.buys("p", bestOf(shoptest.Event, 3))
	c.returnsAt(5000)
	d.storm().copy()
	d.restoreCluster()
	d.recover(sale.ErrOlderCluster)
	d.has(c, 2, 15000, 5000, "")
	d.reads("p", `select purchase from purchases where lost != ''`)
	d.isSettled(shoptest.Event)
	d.reads("", `select event from events where revision != changes_revision`)
	d.deleted.Store(&[]string{shoptest.Event})
	must(t, d.store.ExecTx(`update purchases set step = 'settle', due = 1`))
	d.has(c, 2, 15000, 5000, "")
}

func TestARestoredSumKeepsNoEventFromBeingRetired(t *testing.T) {
	d := newDisaster(t)
	d.backUpDatabase()
	c := d.buys("cart", lineAt("a", "adult"), lineAt("b", "adult"))
	d.deleted.Store(&[]string{"b"})
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.rest()
	d.has(c.settles(), 2, 13850, 0, "")
	d.isSettled("a")
	d.deleted.Store(&[]string{"a", "b"})
	must(t, d.store.ExecTx(`update purchases set step = 'settle', due = 1`))
	d.has(c, 2, 13850, 0, "")
}
