package sale_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func TestNoMoreCashIsTakenOutThanTheDrawerHas(t *testing.T) {
	t.Parallel()
	shop := salestub.Complete(&sale.Sale{Store: storetest.Open(t, storetest.Database(t))})
	move := func(id, till string, amount int64) error {
		return shop.MoveCash(sale.Payment{ID: id, Till: till, Currency: "CHF", Amount: amount}, "")
	}
	err := errors.Join(move("float", "Foyer", 10000), move("other", "Balcony", 900000),
		shop.CloseTill(sale.Payment{ID: "closing", Till: "Foyer", Currency: "CHF"}, 9000, 10000))
	if tooMuch := move("typo", "Foyer", -9001); err != nil || !errors.Is(tooMuch, sale.ErrNotInDrawer) {
		t.Fatal(err, tooMuch)
	}
	var staff sync.WaitGroup
	for i := range 16 { // eight forms, each sent twice
		staff.Go(func() {
			if err := move(fmt.Sprint("safe", i/2), "Foyer", -3000); err != nil && !errors.Is(err, sale.ErrNotInDrawer) {
				t.Error(err)
			}
		})
	}
	staff.Wait()
	d, err := shop.OpenDrawer(t.Context(), "Foyer", "CHF")
	if err != nil || d.Expected() != 0 {
		t.Fatalf("the drawer has %d: %v", d.Expected(), err)
	}
	if err := move(d.Payments[0].ID, "Foyer", -3000); err != nil {
		t.Errorf("a form that was done comes again: %v", err)
	}
}

func TestAClosingThatCannotBeReadIsNotCalledUnknown(t *testing.T) {
	t.Parallel()
	shop := salestub.Complete(&sale.Sale{Store: storetest.Open(t, storetest.Database(t))})
	if _, err := shop.ClosedDrawer(t.Context(), "closing"); !errors.Is(err, sale.ErrNotFound) {
		t.Errorf("an unknown closing gets %v", err)
	}

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := shop.ClosedDrawer(ended, "closing"); err == nil || errors.Is(err, sale.ErrNotFound) {
		t.Errorf("a failed read gets %v", err)
	}
}
