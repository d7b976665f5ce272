package buying

import (
	"context"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// crowdedProvider opens no payment page until it has room.
type crowdedProvider struct {
	pay.Provider
	hasRoom atomic.Bool
}

func (c *crowdedProvider) Open(ctx context.Context, key string, o *pay.Order) (*pay.Payment, error) {
	if !c.hasRoom.Load() {
		return nil, pay.ErrBusy
	}
	return c.Provider.Open(ctx, key, o)
}

func TestABuyerInLineIsLedToThePaymentPage(t *testing.T) {
	provider := &crowdedProvider{}
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { provider.Provider, c.Provider = c.Provider, provider })
	anna := e2e.NewBuyer(t).Choose(s, "2").Send("checkout", e2e.Who("anna")).Sees("You are in line")
	provider.hasRoom.Store(true)
	answer, err := anna.HTTP.Get(anna.Sees("/pay/").At.String())
	anna.Take(answer, err)
	next, found := strings.CutPrefix(answer.Header.Get("Refresh"), "0; url=")
	if !found {
		t.Fatalf("the browser stays on %s", anna.At)
	}
	anna.Get(next).Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets")
}
