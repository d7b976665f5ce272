package recovery_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestAnExchangedEveningAndAKeptFeeSurviveARestore(t *testing.T) {
	for _, lost := range []error{sale.ErrOlderDatabase, recovery.ErrOlderCluster} {
		t.Run(lost.Error(), func(t *testing.T) {
			d, ctx := newDisaster(t), t.Context()
			d.backUpCluster()
			d.backUpDatabase()
			subscriber := d.Start(saletest.NewSeason("subscriber"))
			subscriber.Buys()
			evening := subscriber.NamesAt(shoptest.Season[1])[:1]
			moved := subscriber.Exchanges(sale.ChangeRequest{Tickets: evening}, saletest.BestOf(shoptest.Event, 1))
			moved.Must(moved.SetExtra(ctx, moved.ID,
				sale.Extra{Event: shoptest.Parking, Area: "Parking", Quantity: 1, With: shoptest.Event}))
			moved.Buys()
			withFee := d.buys("fee", saletest.LineAt("a", "adult"), saletest.LineAt("b", "adult"))
			withFee.ReturnsAt(6000)
			d.Rest()
			if errors.Is(lost, sale.ErrOlderDatabase) {
				d.restoreDatabase()
			} else {
				d.restoreCluster()
			}
			d.recover(lost)

			d.Has(subscriber, 5, 15000, 0, "")
			d.Has(moved, 2, 1000+1500, 0, "")
			d.Has(withFee, 1, 13850, 6000, "")
			if lines := moved.Now().Lines; !lines[0].IsFromSeason() || lines[1].With != shoptest.Event {
				t.Errorf("the lines are %+v and %+v", lines[0], lines[1])
			}
			err := saletest.Return(ctx, d.Sale, subscriber.Now(), subscriber.NamesAt(shoptest.Season[0])[:1])
			if !errors.Is(err, sale.ErrSeasonBroken) {
				t.Errorf("the return of the subscription's rest gives %v", err)
			}
		})
	}
}

func TestThePayersCreditSurvivesALostDatabaseAtEveryCall(t *testing.T) {
	d := newDisaster(t)
	d.backUpDatabase()
	exchanges := map[*saletest.Counter]*saletest.Counter{}
	for n, isKilled := 1, true; isKilled; n++ {
		payer := d.buys(fmt.Sprint("payer", n), saletest.BestOf(shoptest.Event, 1))
		payer.PassesOn(5000)
		owner := &saletest.Counter{World: d.World, Sale: d.Sale, T: t, ID: payer.ID + "-friend"}
		next := owner.Exchanges(sale.ChangeRequest{Event: shoptest.Event, ByStaff: true},
			saletest.BestOf(shoptest.Season[0], 1))
		isKilled = d.killed(n, func(s *sale.Sale) error { return s.Checkout(t.Context(), next.ID, saletest.Ann) })
		if _, err := d.Sale.Core.Order(t.Context(), shoptest.Season[0], next.Now().Hold); err == nil {
			exchanges[payer] = next
		}
	}
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	for payer, next := range exchanges {
		d.Has(next, 1, 0, 0, "")
		d.Has(payer, 0, 5000, 1000, "")
	}
}
