package sale_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// renamed is a provider under another name.
type renamed struct {
	pay.Provider
	name string
}

func (r renamed) Name() string { return r.name }

// switches makes another provider take the new payments, and returns the first provider.
func (c *counter) switches() (first pay.Provider, other *fakestripe.Provider) {
	other = fakestripe.New()
	server := httptest.NewServer(other)
	c.t.Cleanup(server.Close)
	first, c.Sale.Pay = c.Sale.Pay, renamed{&stripe.Client{URL: server.URL, HTTP: http.DefaultClient}, "Other"}
	return first, other
}

func TestARefundWaitsAsACaseForTheKeysOfItsProvider(t *testing.T) {
	c := newWorld(t).counter(t).pays(fakestripe.Good)
	first, other := c.switches()
	c.must(returnFirst(t.Context(), c.Sale, c.now()))
	stuck := c.has("stuck 10000", 0).firstCase()
	if !strings.Contains(stuck.Detail, "Stripe has this payment, and its keys are not set") {
		t.Errorf("the case says %q", stuck.Detail)
	}
	c.Former = pay.Providers{first}
	c.must(c.RetryCase(t.Context(), stuck, clerk))
	if c.has("", 5000); len(other.Calls()) > 0 {
		t.Errorf("the other provider was asked: %v", other.Calls())
	}
}

func TestALostPurchaseComesBackWithItsProvider(t *testing.T) {
	c := newWorld(t).counter(t)
	c.bank.Pay(c.now().Payment, fakestripe.Good)
	first, _ := c.switches()
	c.Former = pay.Providers{renamed{first, "Former"}}
	for _, table := range []string{"risk_checks", "people", "purchases"} {
		_, err := c.store.Exec(`delete from `+table+` where purchase = $1`, c.id)
		c.must(err)
	}
	found, err := c.Reconcile(t.Context(), time.Now().Add(-time.Hour))
	if c.must(err); found != 1 || c.now().Provider != "Former" || c.now().Step != sale.Pay {
		t.Errorf("%d found: %+v", found, c.now())
	}
}
