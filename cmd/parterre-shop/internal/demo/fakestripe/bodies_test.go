package fakestripe

import (
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/iotest"
)

// A capture that lost its amount would take all the money.
func TestARequestThatBreaksOffIsNotServed(t *testing.T) {
	p := New()
	for _, route := range p.mux.Patterns() {
		path, isPost := strings.CutPrefix(regexp.MustCompile(`\{.*\}`).ReplaceAllString(route, "a"), "POST ")
		if !isPost {
			continue
		}
		r, w := httptest.NewRequest("POST", path, iotest.ErrReader(io.ErrUnexpectedEOF)), httptest.NewRecorder()
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		p.ServeHTTP(w, r)
		if w.Code != http.StatusBadRequest || len(p.calls) > 0 {
			t.Errorf("%s: %d, after the calls %v", route, w.Code, p.calls)
		}
	}
}
