package nodeproxy

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// frozenAndSound starts a shop before two nodes. The first one begins the answer to /live, and answers nothing else.
func frozenAndSound(t *testing.T) (shop *httptest.Server, soundAsked *atomic.Int32) {
	thaw, soundAsked := make(chan struct{}), new(atomic.Int32)
	frozen := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/live" {
			_ = http.NewResponseController(w).Flush()
		}
		<-thaw
	}))
	sound := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/healthz" {
			soundAsked.Add(1)
		}
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, "%s %s %s", r.URL, r.Header.Get("Idempotency-Key"), body)
	}))
	n := &Nodes{Endpoints: []string{frozen.URL, sound.Listener.Addr().String()}, Log: slog.New(slog.DiscardHandler)}
	shop = httptest.NewServer(n.Proxy(func(*httputil.ProxyRequest) {}, nil))
	shop.Client().Timeout = time.Minute
	t.Cleanup(func() {
		close(thaw)
		shop.Close()
		frozen.Close()
		sound.Close()
	})
	return shop, soundAsked
}

func ask(t *testing.T, shop *httptest.Server, method, path, key, body string) (int, string, error) {
	t.Helper()
	r, _ := http.NewRequest(method, shop.URL+path, strings.NewReader(body))
	r.Header.Set("Idempotency-Key", key)
	answer, err := shop.Client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	read, err := io.ReadAll(answer.Body)
	return answer.StatusCode, string(read), err
}

func TestAWriteWithAKeyGoesOnFromAFrozenNode(t *testing.T) {
	t.Parallel()
	shop, _ := frozenAndSound(t)
	if _, got, err := ask(t, shop, "POST", "/holds?a=1", "k", "{}"); err != nil || got != "/holds?a=1 k {}" {
		t.Fatal(got, err)
	}
}

func TestAWriteWithoutAKeyIsNotSentTwice(t *testing.T) {
	t.Parallel()
	shop, soundAsked := frozenAndSound(t)
	status, _, _ := ask(t, shop, "POST", "/holds", "", "{}")
	if status != http.StatusBadGateway || soundAsked.Load() > 0 {
		t.Fatal(status, soundAsked.Load())
	}
	if status, _, _ := ask(t, shop, "POST", "/holds", "", "{}"); status != http.StatusOK {
		t.Fatal("the next request:", status)
	}
}

func TestLiveUpdatesOfAFrozenNodeEndAndBeginAtAnother(t *testing.T) {
	t.Parallel()
	shop, _ := frozenAndSound(t)
	if _, _, err := ask(t, shop, "GET", "/live", "", ""); err != io.ErrUnexpectedEOF {
		t.Fatal(err)
	}
	if _, got, err := ask(t, shop, "GET", "/live", "", ""); err != nil || got != "/live  " {
		t.Fatal(got, err)
	}
}

func TestStreamsGoToAllNodesAndOtherRequestsStay(t *testing.T) {
	n := &Nodes{Log: slog.New(slog.DiscardHandler)}
	for _, name := range []string{"a", "b", "c"} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, name) }))
		defer node.Close()
		n.Endpoints = append(n.Endpoints, node.URL)
	}
	shop := httptest.NewServer(n.Proxy(func(*httputil.ProxyRequest) {}, nil))
	defer shop.Close()
	var streams, others string
	for range 3 {
		for _, path := range []string{"/v1/events/gala/live", "/v1/events/gala/room/visitors/me/events"} {
			_, stream, _ := ask(t, shop, "GET", path, "", "")
			_, other, _ := ask(t, shop, "GET", "/v1/events/gala/seats", "", "")
			streams, others = streams+stream, others+other
		}
	}
	if streams != "abcabc" || others != "aaaaaa" {
		t.Errorf("streams went to %s, and other requests to %s", streams, others)
	}
}

// The node refuses a misspelt key, so it must see the header.
func TestAMisspeltKeyReachesTheNode(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _ = r.Header.Write(w) }))
	defer node.Close()
	n := &Nodes{Endpoints: []string{node.URL}, Log: slog.New(slog.DiscardHandler)}
	for _, name := range []string{"X-Idempotency-Key", "Idempotency_key"} {
		r, answer := httptest.NewRequest("POST", "/holds", strings.NewReader("{}")), httptest.NewRecorder()
		r.Header.Set(name, "k")
		n.Proxy(func(*httputil.ProxyRequest) {}, nil).ServeHTTP(answer, r)
		if got := answer.Body.String(); !strings.Contains(got, name+": k") || strings.Count(got, "Idempotency") != 1 {
			t.Errorf("with %s, the node got %q", name, got)
		}
	}
}
