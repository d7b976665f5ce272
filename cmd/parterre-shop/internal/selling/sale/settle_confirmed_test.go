package sale_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

// watchedSale is a network that acts between the core's sale and the arrival of its answer.
type watchedSale struct {
	act        func()
	orderReads int
}

func (n *watchedSale) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := http.DefaultTransport.RoundTrip(r)
	if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/orders") {
		n.act()
	} else if strings.Contains(r.URL.Path, "/orders/") {
		n.orderReads++
	}
	return answer, err
}

func TestSettleUsesTheAnswerOfConfirmAndMissesNoChange(t *testing.T) {
	w := saletest.NewWorld(t)
	for _, isCancelled := range []bool{false, true} {
		c := w.Counter(t)
		cart := c.Now()
		want := cart.Amount
		network := &watchedSale{act: func() {
			if isCancelled {
				_, err := c.Core.CancelOrder(t.Context(), cart.Event, cart.Hold)
				must(t, err, saletest.Follow(t.Context(), c.Sale, c.ID))
				want = 0
			}
		}}
		w.Bank.Pay(cart.Payment, fakestripe.Good)
		c.Must(w.NewShop(t, network).LookAtPayment(t.Context(), c.ID))
		w.Finish(t, c.ID)
		money, tickets := w.Bank.Books()[c.ID], w.TicketsOf(t, c.ID)
		if money.Captured-money.Refunded != want || (len(tickets) == 0) != isCancelled {
			t.Errorf("cancelled %t: the bank has %+v for %d tickets", isCancelled, money, len(tickets))
		}
		if !isCancelled && network.orderReads > 0 {
			t.Errorf("the new order was read %d times", network.orderReads)
		}
	}
}

func TestAnEndedLinkLearnsNoPaymentPage(t *testing.T) {
	c := saletest.NewWorld(t).Counter(t)
	p := c.Now()
	if now, err := c.AwaitProgress(t.Context(), p, 0); err != nil || now.Step != sale.Pay || now.PaymentURL != p.PaymentURL {
		t.Errorf("%+v, %v", now, err)
	}
	c.Exec(`edition = 'next'`)
	if now, err := c.AwaitProgress(t.Context(), p, 0); !errors.Is(err, sale.ErrNotFound) || now.PaymentURL != "" {
		t.Errorf("after a correction: %+v, %v", now, err)
	}
}
