package commands

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// openWithAccount opens a shop that reaches an account of Stripe through a handler.
func openWithAccount(t *testing.T, account *fakestripe.Provider, handler http.Handler) *e2e.Street {
	t.Helper()
	provider := httptest.NewServer(handler)
	t.Cleanup(provider.Close)
	s := e2e.OpenAt(t, shoptest.StartSecondNode(t), func(c *app.Config) {
		account.Webhook = c.URL + "/webhooks/payment"
		account.WebhookSecret = "whsec_test"
		c.Provider.(*stripe.Client).URL = provider.URL
	})
	e2e.NewBuyer(t).Get(s.Shop) // its database is there once it answers
	return s
}

func TestCheckNamesAllRightsThatAKeyLacks(t *testing.T) {
	t.Parallel()
	account := fakestripe.New()
	account.Rights = []string{"read Checkout Sessions", "read Charges and Refunds", "read Disputes"}
	account.PaidOutIn = "nok"
	s := openWithAccount(t, account, account)
	code, text := checkShop(t, s, s.Key(t, "sam", "seller"), nil)
	for _, want := range []string{
		"MISSING Stripe", "page in CHF", "write Checkout Sessions", "write Payment Intents", "write Charges and Refunds",
	} {
		if code != cli.ExitFailure || !strings.Contains(text, want) {
			t.Errorf("want %q: %d\n%s", want, code, text)
		}
	}
}

// A recovery reads payments as the reconciliation does.
func TestASessionThatACheckLeftOpenIsNoPurchase(t *testing.T) {
	t.Parallel()
	account := fakestripe.New()
	account.HasManagedPayments = true
	account.Events = append([]string{"checkout.session.expired"}, stripe.WebhookEvents...)
	account.Plan("POST /v1/checkout/sessions/{id}/expire", fakestripe.Only500)
	s := openWithAccount(t, account, account)
	key := s.Key(t, "sam", "seller")
	for _, want := range []int{cli.ExitFailure, cli.ExitOK} {
		if code, text := checkShop(t, s, key, nil); code != want {
			t.Fatalf("want %d: %d\n%s", want, code, text)
		}
	}
	shop := s.Parts(t).Sale
	found, err := shop.Reconcile(t.Context(), time.Time{})
	e2e.Succeeds(t, err)
	purchases, err := shop.Store.Texts(t.Context(), `select purchase from purchases`)
	if err != nil || found > 0 || len(purchases) > 0 {
		t.Errorf("%d payments differ, and the purchases are %q: %v", found, purchases, err)
	}
	e2e.NewBuyer(t).Buy(s, "ann", "1")
}

// Release 0.4.0 sent no opt-out, and Stripe refuses an idempotency key that comes again with other parameters.
func TestAPurchaseGoesOnWhoseSessionAnOlderReleaseBegan(t *testing.T) {
	t.Parallel()
	for _, isManaged := range []bool{false, true} {
		account := fakestripe.New()
		account.HasManagedPayments = isManaged
		var isUpgraded atomic.Bool
		s := openWithAccount(t, account, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodPost || isUpgraded.Swap(true) {
				account.ServeHTTP(w, r)
				return
			}
			body, _ := io.ReadAll(r.Body)
			older := strings.Replace(string(body), "&managed_payments%5Benabled%5D=false", "", 1)
			request := httptest.NewRequest(r.Method, r.URL.Path, strings.NewReader(older))
			request.Header = r.Header
			lost := httptest.NewRecorder()
			account.ServeHTTP(lost, request)
			if strings.Contains(lost.Body.String(), "Managed Payments") != isManaged {
				t.Errorf("the older release got %s", lost.Body)
			}
			w.WriteHeader(http.StatusBadGateway)
		}))
		e2e.NewBuyer(t).Buy(s, "ann", "1")
		payments := 0
		for _, money := range account.Books() {
			payments += money.Payments
		}
		if payments != 1 {
			t.Errorf("the account has %+v", account.Books())
		}
	}
}
