package main

import (
	"context"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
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
	s := openAt(t, shoptest.StartNode(t), func(c *config) { provider.Provider, c.provider = c.provider, provider })
	anna := newBuyer(t).choose(s, "2").send("checkout", who("anna")).sees("You are in line")
	provider.hasRoom.Store(true)
	answer, err := anna.http.Get(anna.sees("/pay/").at.String())
	anna.take(answer, err)
	next, found := strings.CutPrefix(answer.Header.Get("Refresh"), "0; url=")
	if !found {
		t.Fatalf("the browser stays on %s", anna.at)
	}
	anna.get(next).send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")
}
