package sale_test

import (
	"crypto/rand"
	"net/http"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestTheShopMovesNoMoneyThatStaffHaveSettled(t *testing.T) {
	w := saletest.NewWorld(t)
	for name, story := range map[string]func(*saletest.Counter){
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
		t.Run(name, func(t *testing.T) { story(w.Counter(t)) })
	}
}

func stuckRefundWasPaid(c *saletest.Counter) {
	keysReturn := c.Pays(fakestripe.Good).SettlesWithoutKeys(c.BeginsReturn)
	if p := keysReturn().Has("refund_held 5000", 0).Now(); p.Owed != 0 {
		c.T.Errorf("the buyer is told of a debt of %d", p.Owed)
	}
	if p := c.After(1).Settles().Has("", 0).Now(); p.ByHand() != 5000 {
		c.T.Errorf("the books have %d as paid by hand", p.ByHand())
	}
	c.Returns().Has("refund_held 5000", 0) // staff may have paid all
}

func stuckRefundWasNotPaid(c *saletest.Counter) {
	keysReturn := c.Pays(fakestripe.Good).SettlesWithoutKeys(c.BeginsReturn)
	c.Must(c.RetryCase(c.T.Context(), keysReturn().Has("refund_held 5000", 0).FirstCase(), saletest.Clerk))
	c.Has("", 5000).Returns().Has("", 10000)
}

func stuckRefundWasMadeAtTheProvider(c *saletest.Counter) {
	keysReturn := c.Pays(fakestripe.Good).SettlesWithoutKeys(c.BeginsReturn)
	c.Bank.RefundByHand(c.Now().Payment, 5000)
	keysReturn().Has("", 5000)
}

func stuckRefundGrows(c *saletest.Counter) {
	keysReturn := c.Pays(fakestripe.Good).SettlesWithoutKeys(c.BeginsReturn)
	_, err := c.Core.CancelOrder(c.T.Context(), shoptest.Event, c.Now().Hold)
	c.Must(err)
	c.TriesAgain()
	c.Has("refund_held 10000 stuck 10000", 0)
	keysReturn().Has("refund_held 10000", 0)
}

func stuckPaymentIsReserved(c *saletest.Counter) {
	c.Bank.Pay(c.Now().Payment, fakestripe.Good)
	c.SettlesWithoutKeys(c.TriesAgain)().WasNotSold(0).Has("", 0)
}

func stuckOrderIsReserved(c *saletest.Counter) {
	c.Bank.Pay(c.Now().Payment, fakestripe.Good)
	c.Exec(`step = $2`, sale.Confirm)
	c.SettlesWithoutKeys(c.TriesAgain)().WasNotSold(0).Has("", 0)
}

func stuckPaymentHasAGiftCard(c *saletest.Counter) {
	c.ID = rand.Text()
	c.Must(withGiftCard(c.T.Context(), c.Sale, nil, c.ID))
	c.Must(c.Checkout(c.T.Context(), c.ID, sale.Person{Name: "Ann", Mail: "ann@buyer.test"}))
	c.Bank.Pay(c.End(c.T, c.Sale, c.ID, sale.Pay).Payment, fakestripe.AtOnce)
	c.SettlesWithoutKeys(c.TriesAgain)().WasNotSold(3000).Has("refund_held 10000", 0)
	if p := c.Settles().Has("", 0).Now(); p.ToGiftCard() != 0 || p.ByHand() != 10000 {
		c.T.Errorf("%d went to the gift card, and %d by hand", p.ToGiftCard(), p.ByHand())
	}
}

func unknownPaymentWasSettled(c *saletest.Counter) {
	c.LosesPurchase()
	c.Must(c.SettleCase(c.T.Context(), c.FirstCase(), saletest.Clerk))
	c.ComparesThrough(http.DefaultTransport, "", false)
}

func unknownPaymentIsExplained(c *saletest.Counter) {
	c.LosesPurchase()
	c.ComparesThrough(http.DefaultTransport, "", true)
}
