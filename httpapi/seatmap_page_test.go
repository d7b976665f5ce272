package httpapi

import (
	"net/http"
	"strings"
	"testing"
)

func TestTheSeatMapIsForPagesOfAnyOrigin(t *testing.T) {
	h := newHarness(t, 1)
	script := h.raw("GET", "/seatmap.js", "", "Origin: https://shop.example")
	if script.header.Get("Access-Control-Allow-Origin") != "*" || !strings.Contains(string(script.body), "SeatMap") {
		t.Errorf("%d %v", script.status, script.header)
	}
	again := h.raw("GET", "/seatmap.js", "", "If-None-Match: "+script.header.Get("ETag"))
	if again.status != http.StatusNotModified {
		t.Errorf("the script is sent again: %d", again.status)
	}
	hash := strings.TrimSuffix(strings.Trim(script.header.Get("ETag"), `"`), ".gz")
	for query, want := range map[string]string{"?h=" + hash: cacheForAll[0], "?h=0": "no-cache", "?v=3": "no-cache"} {
		if got := h.raw("GET", "/seatmap.js"+query, ""); got.status != 200 || got.header.Get("Cache-Control") != want {
			t.Errorf("%s: %d %v", query, got.status, got.header)
		}
	}
	page := h.raw("GET", "/map/opening", "")
	if !strings.Contains(page.header.Get("Content-Security-Policy"), "default-src 'none'") {
		t.Errorf("%d %v", page.status, page.header)
	}
	if p := h.raw("GET", "/map/a%20b", "").problem(t); p.Code != codeInvalid {
		t.Errorf("%+v", p)
	}
}
