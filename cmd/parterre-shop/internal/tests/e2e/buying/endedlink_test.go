package buying

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/internal/testing/poll"
)

// askForLink returns a page's status, and what it tells the browser's worker about its link.
func askForLink(t *testing.T, link string) (status int, verdict string) {
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, link, nil)
	e2e.Succeeds(t, err)
	answer, err := http.DefaultClient.Do(request)
	e2e.Succeeds(t, err)
	e2e.Succeeds(t, answer.Body.Close())
	return answer.StatusCode, answer.Header.Get("Parterre-Link")
}

func TestTheShopTellsItsWorkerThatALinkHasEnded(t *testing.T) {
	anna := e2e.NewBuyer(t).Buy(e2e.OpenTeam(t).Street, "anna", "1")
	for path, want := range map[string]string{anna.At.Path: "", "/o/unknown": "ended"} {
		if _, got := askForLink(t, anna.Resolve(path)); got != want {
			t.Errorf("%s: %q, want %q", path, got, want)
		}
	}
}

func TestANodeThatIsBehindEndsNoLink(t *testing.T) {
	var isBehind atomic.Bool
	h := e2e.OpenHouse(t, func(c *app.Config) {
		node, err := url.Parse(c.Endpoints[0])
		e2e.Succeeds(t, err)
		proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(node) }}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !isBehind.Load() || !strings.HasPrefix(r.URL.Path, "/v1/events/gig") {
				proxy.ServeHTTP(w, r)
				return
			}
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, `{"status":404,"code":"unknown_event"}`)
		}))
		t.Cleanup(server.Close)
		c.Endpoints = []string{server.URL}
	})
	h.PutEvent(t, "gig", nil)
	anna := h.Cart(e2e.NewBuyer(t), "gig", "adult", "1").PayBy("anna", fakestripe.Good).Sees("Your tickets")
	isBehind.Store(true)
	defer isBehind.Store(false)
	poll.For(t, "the cached event to be read again", func() bool {
		status, verdict := askForLink(t, anna.At.String())
		if verdict != "" {
			t.Fatalf("the link has %s", verdict)
		}
		return status == http.StatusNotFound
	})
}
