package visittest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
)

// Arrives sends fields to a route, and returns the request if its handler would get all of them.
func Arrives(t *testing.T, routes []site.Route, pattern string, fields url.Values) (got *http.Request) {
	t.Helper()
	route := routes[slices.IndexFunc(routes, func(r site.Route) bool { return r.Pattern == pattern })]
	r, w := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(fields.Encode())), httptest.NewRecorder()
	if strings.HasPrefix(pattern, "GET ") {
		r = httptest.NewRequest(http.MethodGet, "/?"+fields.Encode(), nil)
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	mux := &form.Mux{}
	mux.Handle("/", route.Body, form.Send, func(_ http.ResponseWriter, r *http.Request) { got = r })
	mux.ServeHTTP(w, r)
	if got == nil || got.Form.Encode() != fields.Encode() {
		t.Errorf("%s: %d %s", pattern, w.Code, w.Body)
	}
	return got
}

// LongLabel returns a seat's label with the most characters, in a script that has three bytes for each.
func LongLabel(number int) string {
	return strings.Repeat("席", seatmap.MaxLabelChars-4) + fmt.Sprintf("%04d", number)
}
