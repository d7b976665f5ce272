package main

import (
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/shoptest"
)

// fetch asks for a path with headers such as "Cookie: a=b", and returns the answer with its body as it was sent.
func (s *street) fetch(t *testing.T, path string, headers ...string) (*http.Response, string) {
	t.Helper()
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, s.shop+path, nil)
	r.Header.Set("Accept-Encoding", "identity")
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Set(name, value)
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer, string(body)
}

func TestWhatVisitorsDownload(t *testing.T) {
	s := open(t)
	event := "/e/" + shoptest.Event
	isCached := func(t *testing.T, want, path string, headers ...string) {
		t.Helper()
		if answer, _ := s.fetch(t, path, headers...); answer.Header.Get("Cache-Control") != want {
			t.Errorf("%s with %q: %s %v", path, headers, answer.Status, answer.Header)
		}
	}

	t.Run("script and layout are cached for good by their hashes", func(t *testing.T) {
		const forGood = "public, max-age=31536000, immutable"
		for _, file := range []string{"/shop.js", "/embed.js"} {
			_, script := s.fetch(t, file)
			isCached(t, forGood, regexp.MustCompile(`/seatmap\.js[?=\w]*`).FindString(script))
		}
		isCached(t, "no-cache", "/seatmap.js")
		e, err := s.core.Event(t.Context(), shoptest.Event)
		if err != nil {
			t.Fatal(err)
		}
		_, page := s.fetch(t, event)
		token := "Authorization: Bearer " + regexp.MustCompile(` token="([^"]+)"`).FindStringSubmatch(page)[1]
		isCached(t, forGood, "/v1/charts/hall/layout?h="+e.Layout, token)
		isCached(t, "no-cache", "/v1/charts/hall/layout", token)
	})

	t.Run("proxies may keep only the pages that are the same for all", func(t *testing.T) {
		show := "/s/" + shoptest.Event
		for _, path := range []string{"/", "/?q=night", show} {
			isCached(t, "public, max-age=0, s-maxage=5", path)
			answer, _ := s.fetch(t, path)
			if vary := strings.Join(answer.Header.Values("Vary"), ", "); !strings.Contains(vary, "Accept-Language, Cookie") {
				t.Errorf("%s varies by %q", path, vary)
			}
			isCached(t, "no-store", path, "Cookie: member=1")
		}
		cart := newBuyer(t).choose(s, "1").at.Path
		for _, path := range []string{event, cart, show + "?instead=" + cart, "/orders", "/s/none"} {
			isCached(t, "no-store", path)
		}
	})
}
