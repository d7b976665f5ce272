package access

import (
	"compress/gzip"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestWhatVisitorsDownload(t *testing.T) {
	s := e2e.Open(t)
	event := "/e/" + shoptest.Event
	isCached := func(t *testing.T, want, path string, headers ...string) {
		t.Helper()
		if answer, _ := s.Fetch(t, path, headers...); answer.Header.Get("Cache-Control") != want {
			t.Errorf("%s with %q: %s %v", path, headers, answer.Status, answer.Header)
		}
	}

	t.Run("script and layout are cached for good by their hashes", func(t *testing.T) {
		const forGood = "public, max-age=31536000, immutable"
		for _, file := range []string{"/shop.js", "/embed.js"} {
			_, script := s.Fetch(t, file)
			isCached(t, forGood, regexp.MustCompile(`/seatmap\.js[?=\w]*`).FindString(script))
		}
		isCached(t, "no-cache", "/seatmap.js")
		e, err := s.Core.Event(t.Context(), shoptest.Event)
		if err != nil {
			t.Fatal(err)
		}
		_, page := s.Fetch(t, event)
		token := "Authorization: Bearer " + regexp.MustCompile(` token="([^"]+)"`).FindStringSubmatch(page)[1]
		isCached(t, forGood, "/v1/charts/hall/layout?h="+e.Layout, token)
		isCached(t, "no-cache", "/v1/charts/hall/layout", token)
	})

	t.Run("proxies may keep only the pages that are the same for all", func(t *testing.T) {
		show := "/s/" + shoptest.Event
		for _, path := range []string{"/", "/?q=night", show} {
			isCached(t, "public, max-age=0, s-maxage=5", path)
			answer, _ := s.Fetch(t, path)
			if vary := strings.Join(answer.Header.Values("Vary"), ", "); !strings.Contains(vary, "Accept-Language, Cookie") {
				t.Errorf("%s varies by %q", path, vary)
			}
			isCached(t, "no-store", path, "Cookie: member=1")
		}
		cart := e2e.NewBuyer(t).Choose(s, "1").At.Path
		for _, path := range []string{event, cart, show + "?instead=" + cart, "/orders", "/s/none"} {
			isCached(t, "no-store", path)
		}
	})

	t.Run("pages are compressed unless their length could tell a secret", func(t *testing.T) {
		if _, err := s.Core.PutRoom(t.Context(), shoptest.Parking, client.RoomSettings{Mode: "fifo"}); err != nil {
			t.Fatal(err)
		}
		const cookie, own, other = "Cookie: lang=en", "Sec-Fetch-Site: same-origin", "Sec-Fetch-Site: cross-site"
		room := "/room/" + shoptest.Parking
		cart := fmt.Sprintf("Cookie: cart=1~%d~/o/secret", time.Now().Add(time.Hour).UnixMilli())
		for _, c := range []struct {
			path    string
			headers []string
			want    bool
		}{
			{"/?q=night", []string{other}, true},
			{event, []string{cookie, own}, true},
			{room, []string{cookie, other}, true},
			{event, []string{cookie, other}, false},
			{event, []string{cookie}, false},
			{"/?q=night", []string{cookie, own}, false},
			{"/o/guess", []string{cart, own}, false},
			{"/", []string{"Accept-Encoding: br, gzip;q=0"}, false},
			{"/", []string{"Accept-Encoding: br, gzip;q=0.5"}, true},
			{room, []string{"Accept-Encoding: identity"}, false},
		} {
			answer, page := s.Fetch(t, c.path, append([]string{"Accept-Encoding: gzip, br"}, c.headers...)...)
			if unpacked, err := gzip.NewReader(strings.NewReader(page)); err == nil {
				text, _ := io.ReadAll(unpacked)
				page = string(text)
			}
			isCompressed := answer.Header.Get("Content-Encoding") == "gzip"
			varies := slices.Contains(answer.Header.Values("Vary"), "Accept-Encoding")
			if isCompressed != c.want || !varies || !strings.Contains(page, "</html>") {
				t.Errorf("%s with %q: %v\n%s", c.path, c.headers, answer.Header, page)
			}
		}
	})
}
