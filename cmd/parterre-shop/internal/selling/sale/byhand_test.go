package sale_test

import (
	"crypto/rand"
	"net/http"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestTheShopMovesNoMoneyThatStaffHaveSettled(t *testing.T) {
	w := newWorld(t)
	for name, story := range map[string]func(*counter){
		"the buyer was paid by hand":        stuckRefundWasPaid,
		"the buyer was not paid":            stuckRefundWasNotPaid,
		"it was refunded in the dashboard":  stuckRefundWasMadeAtTheProvider,
		"more is cancelled while it waits":  stuckRefundGrows,
		"a reserved payment is not taken":   stuckPaymentIsReserved,
		"a reserved order is not paid for":  stuckOrderIsReserved,
		"a gift card has paid a part":       stuckPaymentHasAGiftCard,
		"an unknown payment stays as it is": unknownPaymentWasSettled,
		"an open case ends with its cause":  unknownPaymentIsExplained,
	} {
		t.Run(name, func(t *testing.T) { story(w.counter(t)) })
	}
}

// settlesWithoutKeys lets the purchase get stuck, since its provider's keys are gone. Staff then settle it by hand.
func (c *counter) settlesWithoutKeys(getStuck func()) (keysReturn func() *counter) {
	c.t.Helper()
	first, _ := c.switches()
	getStuck()
	c.must(c.SettleCase(c.t.Context(), c.has("stuck 10000", 0).firstCase(), clerk))
	if c.now().SoldAt == 0 {
		c.has("", 0)
	} else {
		c.has("refund_held 5000", 0)
	}
	return func() *counter {
		c.Former = pay.Providers{first}
		c.triesAgain()
		c.finish(c.t, c.id)
		return c
	}
}

// triesAgain ends the purchase's pause.
func (c *counter) triesAgain() {
	c.exec(`due = 1`)
	c.Queue().Run(c.t.Context(), c.id)
}

func (c *counter) beginsReturn() { c.must(returnFirst(c.t.Context(), c.Sale, c.now())) }

func stuckRefundWasPaid(c *counter) {
	keysReturn := c.pays(fakestripe.Good).settlesWithoutKeys(c.beginsReturn)
	if p := keysReturn().has("refund_held 5000", 0).now(); p.Owed != 0 {
		c.t.Errorf("the buyer is told of a debt of %d", p.Owed)
	}
	if p := c.after(1).settles().has("", 0).now(); p.ByHand() != 5000 {
		c.t.Errorf("the books have %d as paid by hand", p.ByHand())
	}
	c.returns().has("refund_held 5000", 0) // staff may have paid all
}

func stuckRefundWasNotPaid(c *counter) {
	keysReturn := c.pays(fakestripe.Good).settlesWithoutKeys(c.beginsReturn)
	c.must(c.RetryCase(c.t.Context(), keysReturn().has("refund_held 5000", 0).firstCase(), clerk))
	c.has("", 5000).returns().has("", 10000)
}

func stuckRefundWasMadeAtTheProvider(c *counter) {
	keysReturn := c.pays(fakestripe.Good).settlesWithoutKeys(c.beginsReturn)
	c.bank.RefundByHand(c.now().Payment, 5000)
	keysReturn().has("", 5000)
}

func stuckRefundGrows(c *counter) {
	keysReturn := c.pays(fakestripe.Good).settlesWithoutKeys(c.beginsReturn)
	_, err := c.Core.CancelOrder(c.t.Context(), shoptest.Event, c.now().Hold)
	c.must(err)
	c.triesAgain()
	c.has("refund_held 10000 stuck 10000", 0)
	keysReturn().has("refund_held 10000", 0)
}

// wasNotSold checks that the purchase has failed, and what the provider has taken.
func (c *counter) wasNotSold(captured int64) *counter {
	c.t.Helper()
	if p, money := c.now(), c.bank.Books()[c.id]; p.Step != jobs.Failed || money.Captured != captured {
		c.t.Fatalf("the purchase is at %s, and the bank has %+v", p.Step, money)
	}
	return c
}

func stuckPaymentIsReserved(c *counter) {
	c.bank.Pay(c.now().Payment, fakestripe.Good)
	c.settlesWithoutKeys(c.triesAgain)().wasNotSold(0).has("", 0)
}

func stuckOrderIsReserved(c *counter) {
	c.bank.Pay(c.now().Payment, fakestripe.Good)
	c.exec(`step = $2`, sale.Confirm)
	c.settlesWithoutKeys(c.triesAgain)().wasNotSold(0).has("", 0)
}

func stuckPaymentHasAGiftCard(c *counter) {
	c.id = rand.Text()
	c.must(withGiftCard(c.t.Context(), c.Sale, nil, c.id))
	c.must(c.Checkout(c.t.Context(), c.id, sale.Person{Name: "Ann", Mail: "ann@buyer.test"}))
	c.bank.Pay(c.end(c.t, c.Sale, c.id, sale.Pay).Payment, fakestripe.AtOnce)
	c.settlesWithoutKeys(c.triesAgain)().wasNotSold(3000).has("refund_held 10000", 0)
	if p := c.settles().has("", 0).now(); p.ToGiftCard() != 0 || p.ByHand() != 10000 {
		c.t.Errorf("%d went to the gift card, and %d by hand", p.ToGiftCard(), p.ByHand())
	}
}

// losesPurchase deletes a purchase that was paid, and compares the books while the core does not know its event.
func (c *counter) losesPurchase() {
	c.t.Helper()
	c.bank.Pay(c.now().Payment, fakestripe.AtOnce)
	for _, table := range []string{"risk_checks", "people", "purchases"} {
		_, err := c.store.Exec(`delete from `+table+` where purchase = $1`, c.id)
		c.must(err)
	}
	c.comparesThrough(&forgetfulCore{shoptest.Event}, "unknown 10000", false)
}

func (c *counter) comparesThrough(network http.RoundTripper, cases string, isBack bool) {
	c.t.Helper()
	_, err := c.shop(c.t, network).Reconcile(c.t.Context(), time.Now().Add(-time.Hour))
	c.must(err)
	_, missing := c.Find(c.t.Context(), c.id)
	if _, got := c.openCases(c.t, c.id); got != cases || (missing == nil) != isBack {
		c.t.Fatalf("cases %q, want %q; the purchase: %v", got, cases, missing)
	}
}

func unknownPaymentWasSettled(c *counter) {
	c.losesPurchase()
	c.must(c.SettleCase(c.t.Context(), c.firstCase(), clerk))
	c.comparesThrough(http.DefaultTransport, "", false)
}

func unknownPaymentIsExplained(c *counter) {
	c.losesPurchase()
	c.comparesThrough(http.DefaultTransport, "", true)
}
