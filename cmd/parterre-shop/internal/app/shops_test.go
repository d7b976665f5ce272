package app

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
)

func TestShopsShareNothing(t *testing.T) {
	city := &openShop{host: "city", keys: "1", events: []string{"tour:*"}}
	for want, other := range map[string]*openShop{
		"url: ": {host: "city", keys: "2"}, "keys: ": {host: "gala", keys: "1"},
		cli.KeyVariable: {host: "gala", keys: "2", events: []string{"gala:*", "tour:opening"}},
	} {
		for _, err := range []error{city.compare(other), other.compare(city)} {
			if !strings.HasPrefix(fmt.Sprint(err), want) {
				t.Errorf("%v, not %s", err, want)
			}
		}
	}
	if err := city.compare(&openShop{host: "gala", keys: "2", events: []string{"gala:*"}}); err != nil {
		t.Error(err)
	}
}

func TestOneReadyShopIsEnoughForALoadBalancer(t *testing.T) {
	several := &Shops{open: map[string]*openShop{"ill.test": {}, "well.test": {}}}
	answers := func(host, path string, want int) {
		t.Helper()
		answer := httptest.NewRecorder()
		several.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "http://"+host+path, nil))
		if answer.Code != want {
			t.Errorf("%s%s gives %d, want %d", host, path, answer.Code, want)
		}
	}
	several.open["ill.test"].watch.Store(telemetry.New(nil, nil, nil, telemetry.Check{IsVital: true}))
	several.hosts.Store("closed.yaml", "closed.test")
	answers("balancer.test", "/readyz", http.StatusServiceUnavailable)
	several.open["well.test"].watch.Store(telemetry.New(nil, nil, nil))
	for host, want := range map[string]int{"balancer.test": 200, "well.test": 200, "ill.test": 503, "closed.test": 503} {
		answers(host, "/readyz", want)
		answers(host, "/healthz", http.StatusOK)
	}
}
