package clients

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/parterre/parterre/internal/clientaddr"
)

func TestOnlyACustomersNetworkCounts(t *testing.T) {
	byHeader := Reader{Header: "X-Forwarded-For"}
	byProxies := Reader{Proxies: clientaddr.Proxies{netip.MustParsePrefix("192.0.2.0/24")}}
	for _, c := range []struct {
		reader             Reader
		peer, header, want string
	}{
		{Reader{}, "192.0.2.1", "198.51.100.8", ""},
		{Reader{IsDirect: true}, "192.0.2.1", "198.51.100.8", "192.0.2.1"},
		{Reader{IsDirect: true}, "172.18.0.1", "", ""},
		{byHeader, "10.0.0.1", "203.0.113.9, 198.51.100.8:40001", "198.51.100.8"},
		{byHeader, "10.0.0.1", "2001:db8::8", "2001:db8::/64"},
		{byHeader, "10.0.0.1", "64:ff9b::198.51.100.8", "198.51.100.8"},
		{byHeader, "10.0.0.1", "203.0.113.9, 172.18.0.1", ""},
		{byHeader, "10.0.0.1", "100.64.0.1", ""},
		{byHeader, "10.0.0.1", "unknown", ""},
		{byProxies, "192.0.2.1", "198.51.100.8, 192.0.2.50", "198.51.100.8"},
		{byProxies, "192.0.2.1", "", ""},
		{byProxies, "203.0.113.9", "198.51.100.8", "203.0.113.9"},
	} {
		r := &http.Request{RemoteAddr: c.peer + ":4711", Header: http.Header{"X-Forwarded-For": {c.header}}}
		if got := c.reader.Network(r); got != c.want {
			t.Errorf("%v: got %q", c, got)
		}
	}
}

func TestFindingsComeAndGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		w := &Watch{Log: slog.New(slog.NewTextHandler(&log, nil))}
		finds := func(want Findings, warnings int) {
			t.Helper()
			if got := w.Findings(); got != want || strings.Count(log.String(), "\n") != warnings {
				t.Errorf("%+v, want %+v and %d warnings:\n%s", got, want, warnings, &log)
			}
		}
		for i := range 30 {
			w.Refused(fmt.Sprint(i % 3))
		}
		finds(Findings{}, 0)
		for range 2 * keptRefusals {
			w.Saw("proxy", "192.0.2.50")
			w.Refused("proxy")
		}
		finds(Findings{keptRefusals, "192.0.2.50", false}, 1)
		for range minUnknown {
			w.SawUnknown(netip.IPv6Loopback())
		}
		finds(Findings{keptRefusals, "192.0.2.50", true}, 2)
		time.Sleep(window + time.Second)
		finds(Findings{}, 2)
	})
}
