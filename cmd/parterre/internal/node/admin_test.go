package node

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheAdminListenerAnswersToItsOwnNamesOnly(t *testing.T) {
	ok := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	loopback, outside := &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 9080}, &net.TCPAddr{IP: net.IPv4(10, 0, 0, 1), Port: 9080}
	for _, c := range []struct {
		listener   net.Addr
		host, path string
		want       int
	}{
		{loopback, "127.0.0.1:9080", "/debug/pprof/heap", http.StatusOK},
		{loopback, "localhost:9080", "/debug/pprof/heap", http.StatusOK},
		{loopback, "[::1]:9080", "/debug/pprof/heap", http.StatusOK},
		{loopback, "[::1]", "/debug/pprof/heap", http.StatusOK},
		{loopback, "N1.tickets.example", "/debug/pprof/heap", http.StatusOK},
		{loopback, "", "/healthz", http.StatusOK},
		{loopback, "rebound.example:9080", "/debug/pprof/heap", http.StatusForbidden},
		{loopback, "rebound.example:9080", "/metrics", http.StatusForbidden},
		{loopback, "127.0.0.1.rebound.example", "/metrics", http.StatusForbidden},
		{loopback, "a-name-of-prometheus:9080", "/metrics", http.StatusOK},
		{loopback, "a-name-of-prometheus:9080", "/debug/pprof/heap", http.StatusForbidden},
		{outside, "rebound.example:9080", "/debug/pprof/heap", http.StatusForbidden},
		{outside, "a-name-of-prometheus:9080", "/metrics", http.StatusOK},
	} {
		r := httptest.NewRequest(http.MethodGet, c.path, nil)
		r.Host = c.host
		if strings.Contains(c.host, "rebound") { // a request from a web page
			r.Header.Set("Accept-Language", "")
		}
		w := httptest.NewRecorder()
		guardHosts(c.listener, []string{"n1.tickets.example"}, ok).ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("%s as %q at %s: %d, want %d", c.path, c.host, c.listener, w.Code, c.want)
		}
	}
}

func TestTheSocketOfACrashedNodeIsReplaced(t *testing.T) {
	dir := t.TempDir()
	for range 2 {
		listener, err := listenForOwner(dir)
		if err != nil {
			t.Fatal(err)
		}
		listener.(*net.UnixListener).SetUnlinkOnClose(false) // as kill -9 leaves it
		info, err := os.Stat(filepath.Join(dir, OwnerSocket))
		if err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%v, %v", info.Mode(), err)
		}
		_ = listener.Close()
	}
	if _, err := listenForOwner(filepath.Join(dir, strings.Repeat("long", 30))); err == nil || !strings.Contains(err.Error(), "--data") {
		t.Errorf("a path that is too long: %v", err)
	}
}
