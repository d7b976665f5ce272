package sale_test

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

func TestARefundWaitsAsACaseForTheKeysOfItsProvider(t *testing.T) {
	c := saletest.NewWorld(t).Counter(t).Pays(fakestripe.Good)
	first, other := c.Switches()
	c.Must(saletest.ReturnFirst(t.Context(), c.Sale, c.Now()))
	stuck := c.Has("stuck 10000", 0).FirstCase()
	if !strings.Contains(stuck.Detail, "Stripe has this payment, and its keys are not set") {
		t.Errorf("the case says %q", stuck.Detail)
	}
	c.Former = pay.Providers{first}
	c.Must(c.RetryCase(t.Context(), stuck, saletest.Clerk))
	c.Has("", 5000)
	if len(other.Calls()) > 0 {
		t.Errorf("the other provider was asked: %v", other.Calls())
	}
}

func TestALostPurchaseComesBackWithItsProvider(t *testing.T) {
	c := saletest.NewWorld(t).Counter(t)
	c.Bank.Pay(c.Now().Payment, fakestripe.Good)
	first, _ := c.Switches()
	c.Former = pay.Providers{saletest.Renamed{Provider: first, As: "Former"}}
	for _, table := range []string{"risk_checks", "people", "purchases"} {
		_, err := c.DB.Exec(`delete from `+table+` where purchase = $1`, c.ID)
		c.Must(err)
	}
	found, err := c.Reconcile(t.Context(), time.Now().Add(-time.Hour))
	c.Must(err)
	if found != 1 || c.Now().Provider != "Former" || c.Now().Step != sale.Pay {
		t.Errorf("%d found: %+v", found, c.Now())
	}
}
