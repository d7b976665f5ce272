package recovery_test

import (
	"slices"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func (d *disaster) reserves(id string, seats int) *saletest.Counter {
	return d.Reserved(d.T, id, saletest.BestOf(shoptest.Event, seats))
}

// keepsReserved checks the places of reservations after the shop's start.
func (d *disaster) keepsReserved(want map[*saletest.Counter][]string) {
	d.T.Helper()
	for c, places := range want {
		c.Sale = d.Sale
		c.Queue().Run(d.T.Context(), c.ID)
		if got := c.Kept(); !slices.Equal(got, places) || c.Now().PlaceCount() != len(places) {
			d.T.Errorf("%s has %q, want %q", c.ID, got, places)
		}
		c.PaysCash().Has("", 0)
	}
}

func TestReservationsOutliveAnOlderCluster(t *testing.T) {
	d := newDisaster(t)
	_, err := d.Sale.Core.PatchEvent(t.Context(), shoptest.Event, saletest.OrderFee)
	must(t, err)
	split, shrunk := d.reserves("split", 4), d.reserves("shrunk", 3)
	d.backUpCluster()
	paid, unpaid, later := split.SplitsOff(2).PaysCash(), shrunk.SplitsOff(1), d.reserves("later", 2)
	want := map[*saletest.Counter][]string{split: split.Kept(), shrunk: shrunk.Kept(), later: later.Kept()}
	want[shrunk] = slices.Concat(unpaid.Kept(), want[shrunk]) // the older hold has all three seats
	must(t, unpaid.Release(t.Context(), unpaid.ID, nil))
	d.storm().Copy()
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster)
	d.keepsReserved(want)
	d.Finish(t, paid.ID)
	paid.Has("", 0)
	if tickets := d.TicketsOf(t, paid.ID); len(tickets) != 2 || !d.isValid(tickets[0]) {
		t.Errorf("the paid seats have %+v", tickets)
	}
}

func TestReservationsOutliveAnOlderDatabase(t *testing.T) {
	d := newDisaster(t)
	split, retaken, whole := d.reserves("split", 4), d.reserves("retaken", 2), d.reserves("whole", 2)
	d.backUpDatabase()
	paid := []string{split.SplitsOff(2).PaysCash().ID, whole.PaysCash().ID}
	retaken.LosesHolds()
	retaken.TriesAgain()
	want := map[*saletest.Counter][]string{split: split.Kept(), retaken: retaken.Kept()}
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.keepsReserved(want)
	for _, id := range paid {
		if p, tickets := d.Finish(t, id), d.TicketsOf(t, id); p.Outstanding != 0 || len(tickets) != 2 || !d.isValid(tickets[0]) {
			t.Errorf("%s owes %d for %+v", id, p.Outstanding, tickets)
		}
	}
	d.reads("1", `select count(*) from money_cases where detail like 'Reservations %'`)
}

func TestStaffHearOfLostReservationsThoughTheBackupHasNone(t *testing.T) {
	for name, hasSold := range map[string]bool{"a sale is lost, too": true, "nothing else is lost": false} {
		t.Run(name, func(t *testing.T) {
			d := newDisaster(t)
			d.backUpDatabase()
			d.reserves("lost", 2)
			if hasSold {
				d.reserves("paid", 2).PaysCash()
			}
			d.restoreDatabase()
			if hasSold {
				d.recover(sale.ErrOlderDatabase)
			} else {
				r, err := recovery.Plan(t.Context(), d.Sale)
				must(t, err)
				must(t, r.CheckCarts(t.Context()))
			}
			d.reads("1", `select count(*) from money_cases where detail like 'Reservations %'`)
		})
	}
}
