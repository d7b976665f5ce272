package main

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// A second shop has the same keys and a database that lacks a sale, as after a failover to a standby that lags.
func TestAShopStopsOnceItsDatabaseLacksASale(t *testing.T) {
	s := open(t)
	b := newBuyer(t).get(s.shop + "/e/" + shoptest.Event)
	database := storetest.Database(t)
	start := func() (address string, ended chan error) {
		c := &config{
			listener: listen(t), url: s.shop, endpoints: s.endpoints, log: s.log, database: database, keys: s.keys,
			provider: s.provider, mailServer: s.mailServer, from: s.from, zone: s.zone, core: s.config.core,
			pauses: s.pauses,
		}
		ctx, stop := context.WithTimeout(t.Context(), 2*patience)
		ended = make(chan error, 1)
		go func() { defer stop(); ended <- c.run(ctx) }()
		return "http://" + c.listener.Addr().String(), ended
	}
	address, running := start()
	newBuyer(t).get(address)
	b.send("quantity", url.Values{"quantity": {"1"}}).pay("ann")
	whileRunning := <-running
	_, restarted := start()
	for _, err := range []error{whileRunning, <-restarted} {
		if !errors.Is(err, sale.ErrOlderDatabase) || !strings.Contains(err.Error(), "parterre-shop recover") {
			t.Errorf("the shop ends with %v", err)
		}
	}
}

func TestNothingWorksBeforeTheComparison(t *testing.T) {
	stopped, stop := context.WithCancel(t.Context())
	stop()
	h, answer := &history{checked: make(chan struct{})}, httptest.NewRecorder()
	h.then(stopped, func(context.Context) { t.Error("a worker has started") })
	h.before(stopped, http.NotFoundHandler()).ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "/", nil))
	if answer.Code != http.StatusServiceUnavailable {
		t.Errorf("a page gives %d", answer.Code)
	}
}
