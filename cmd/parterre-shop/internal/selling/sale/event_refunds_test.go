package sale_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// The shop is killed before and after each call while it cancels the orders of a cancelled event. None is left.
func TestKilledWhileOrdersOfAnEventAreCancelled(t *testing.T) {
	w := saletest.NewWorld(t)
	office := w.NewShop(t, http.DefaultTransport)
	for _, answered := range []bool{false, true} {
		for n, more := 1, true; more; n++ {
			id := fmt.Sprintf("p-%v-%d", answered, n)
			live(w, t, "pays", id)
			setState(w, t, "cancelled")
			if err := office.Store.Tx(sale.RefundEvent(shoptest.Event, time.Now())); err != nil {
				t.Fatal(err)
			}
			c := &saletest.Crash{Call: n, Answered: answered}
			sweepOrders(w, t, w.NewShop(t, c))
			for sweepOrders(w, t, office) {
			}
			page, err := office.Core.Orders(t.Context(), shoptest.Event, client.ListQuery{State: "confirmed"})
			if err != nil || len(page.Orders) > 0 {
				t.Fatalf("killed at %s: %d orders are left, %v", c.At, len(page.Orders), err)
			}
			revive(w, t)
			more = c.At != ""
		}
	}
}

// An event goes on sale again while its orders are being cancelled, and is cancelled once more.
func TestASecondCancellationBeginsWithTheFirstOrder(t *testing.T) {
	w := saletest.NewWorld(t)
	office := w.NewShop(t, http.DefaultTransport)
	refund := func() {
		t.Helper()
		setState(w, t, "cancelled")
		if err := office.Store.Tx(sale.RefundEvent(shoptest.Event, time.Now().Add(time.Hour))); err != nil {
			t.Fatal(err)
		}
	}
	refund()
	q := office.CancelledEvents()
	cancelOrders := q.Do
	q.Do = func(ctx context.Context, task *jobs.Task) (jobs.Next, error) {
		next, err := cancelOrders(ctx, task) // it has read the last page
		revive(w, t)
		live(w, t, "pays", "late")
		refund()
		var isBusy bool // buyers' mails say by this that the refunds have begun
		if err := w.DB.QueryRow(`select busy = 1 from cancelled_events`).Scan(&isBusy); err != nil || !isBusy {
			t.Errorf("the refunds no longer count as begun: %v", err)
		}
		return next, err
	}
	_, err := w.DB.Exec(`update cancelled_events set due = 1, last_order = '7ZZZZZZZZZZZZZZZZZZZZZZZZZ'`)
	if err != nil {
		t.Fatal(err)
	}
	q.Run(t.Context(), shoptest.Event)
	for sweepOrders(w, t, office) {
	}
	page, err := office.Core.Orders(t.Context(), shoptest.Event, client.ListQuery{State: "confirmed"})
	if err != nil || len(page.Orders) > 0 {
		t.Errorf("orders are left: %+v, %v", page, err)
	}
}

// An event is paused when its refunds are due. It is cancelled again while the step that has seen the pause runs.
func TestRefundsGoOnAfterAPauseThatEndsDuringAStep(t *testing.T) {
	w := saletest.NewWorld(t)
	office := w.NewShop(t, http.DefaultTransport)
	for _, during := range []string{"cancel_orders", "give_up"} {
		live(w, t, "pays", during)
		setState(w, t, "paused")
		if err := office.Store.Tx(sale.RefundEvent(shoptest.Event, time.Now())); err != nil {
			t.Fatal(err)
		}
		if _, err := w.DB.Exec(`update cancelled_events set created = 1`); err != nil {
			t.Fatal(err)
		}
		q := office.CancelledEvents()
		cancelOrders := q.Do
		q.Do = func(ctx context.Context, task *jobs.Task) (jobs.Next, error) {
			next, err := cancelOrders(ctx, task)
			if task.Step == during {
				setState(w, t, "cancelled")
				err = errors.Join(err, office.Store.Tx(sale.RefundAgain(shoptest.Event, time.Now())))
			}
			return next, err
		}
		q.Run(t.Context(), shoptest.Event)
		for sweepOrders(w, t, office) {
		}
		page, err := office.Core.Orders(t.Context(), shoptest.Event, client.ListQuery{State: "confirmed"})
		if err != nil || len(page.Orders) > 0 {
			t.Fatalf("%s: orders are left: %+v, %v", during, page, err)
		}
		revive(w, t)
	}
}

func TestOfTwoRequestsForRefundsTheEarlierTimeCounts(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	for event, times := range map[string][]int64{"soon-first": {1000, 2000}, "late-first": {2000, 1000}} {
		for _, at := range times {
			if err := s.Tx(sale.RefundEvent(event, time.UnixMilli(at))); err != nil {
				t.Fatal(err)
			}
		}
		var due int64
		err := s.QueryRow(`select due from cancelled_events where event = $1`, event).Scan(&due)
		if err != nil || due != 1000 {
			t.Errorf("%s is due at %d, %v", event, due, err)
		}
	}
}

// An event that goes on keeps its orders, whoever pressed the button.
func TestOrdersOfAnEventThatGoesOnStay(t *testing.T) {
	w := saletest.NewWorld(t)
	live(w, t, "pays", "p1")
	office := w.NewShop(t, http.DefaultTransport)
	if err := office.Store.Tx(sale.RefundEvent(shoptest.Event, time.Now())); err != nil {
		t.Fatal(err)
	}
	if !sweepOrders(w, t, office) {
		t.Error("it did not wait for the event to be cancelled")
	}
	if _, err := w.DB.Exec(`update cancelled_events set created = 1`); err != nil {
		t.Fatal(err)
	}
	if sweepOrders(w, t, office) {
		t.Error("it waits for ever")
	}
	page, err := office.Core.Orders(t.Context(), shoptest.Event, client.ListQuery{State: "confirmed"})
	if err != nil || len(page.Orders) != 1 {
		t.Errorf("%+v %v", page, err)
	}
}

// revive puts the cancelled event on sale again.
func revive(w *saletest.World, t *testing.T) {
	t.Helper()
	setState(w, t, "paused")
	setState(w, t, "on_sale")
}

func setState(w *saletest.World, t *testing.T, state string) {
	t.Helper()
	err := saletest.PatchEvent(t.Context(), w.NewShop(t, http.DefaultTransport).Core, shoptest.Event,
		client.Settings{State: state})
	if err != nil {
		t.Fatal(err)
	}
}

// sweepOrders lets time pass, and reports whether something is left to do.
func sweepOrders(w *saletest.World, t *testing.T, shop *sale.Sale) (more bool) {
	t.Helper()
	if _, err := w.DB.Exec(`update cancelled_events set due = 1 where due is not null`); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		shop.CancelledEvents().Run(t.Context(), shoptest.Event)
	}()
	<-ended
	if err := w.DB.QueryRow(`select count(*) > 0 from cancelled_events where due is not null`).Scan(&more); err != nil {
		t.Fatal(err)
	}
	return more
}

// A purchase with add-ons ends its tickets itself, so it may be settled before the copy knows of the cancellation.
func TestABuyerIsToldOfACancellationThatIsNotCopiedYet(t *testing.T) {
	h := newPlayhouse(t)
	c := h.buys(oneSeat(shoptest.Event), oneAddOn("donation"), oneAddOn("drink"))
	must(t, h.Sale.CancelEvent(t.Context(), h.Sale.Core, shoptest.Event, 0))

	h.Sale.Copier = salestub.CopierFunc(func(ctx context.Context, event string) error {
		if event == shoptest.Event {
			return stuckCopy(ctx, event)
		}
		return nil
	})
	sweepOrders(h.World, t, h.Sale)
	h.Rest()

	mails, err := h.DB.Texts(t.Context(), `select template from mails where purchase = $1 and template != $2`,
		c.ID, sale.MailTickets)
	if err != nil || !slices.Equal(mails, []string{sale.MailCalledOff}) {
		t.Errorf("the buyer gets the mails %v: %v", mails, err)
	}
	if noted, err := h.Sale.CalledOff(t.Context(), c.Now()); err != nil || len(noted) != 2 {
		t.Errorf("of the ticket and its drink, %v count as cancelled: %v", noted, err)
	}

	h.Sale.Copier = salestub.NoCopy{}
	if sweepOrders(h.World, t, h.Sale) {
		t.Error("the cancellation does not end once it is copied")
	}
}

func TestARenewedCancellationHasNoFailedTries(t *testing.T) {
	t.Parallel()
	db := storetest.Open(t, storetest.Database(t))
	err := db.Tx(store.InOrder(sale.RefundEvent("show", time.Now()),
		store.Statement(`update cancelled_events set step = $1, tries = 1`, jobs.Failed),
		sale.RefundAgain("show", time.Now().Add(time.Hour))))
	if err != nil {
		t.Fatal(err)
	}

	var tries int
	if err := db.QueryRowContext(t.Context(), `select tries from cancelled_events`).Scan(&tries); err != nil {
		t.Fatal(err)
	}
	if tries != 0 {
		t.Error("the renewed job counts as under way during its delay")
	}
}
