package form

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
)

// The limits of a URL's path and query. The first is that of the usual proxies. The second has room for 1,000 tickets.
const (
	URLBytes     = 8 << 10
	LongURLBytes = 48 << 10
)

// Mux is a ServeMux whose routes say how their bodies are read. The zero value is ready.
type Mux struct {
	mux      http.ServeMux
	patterns []string
}

// Refuse answers a request whose body was refused.
type Refuse func(http.ResponseWriter, *http.Request, *Error)

// Handle registers a route. Its handler gets only requests whose bodies were read.
func (m *Mux) Handle(pattern string, body Body, refuse Refuse, handler http.HandlerFunc) {
	m.handle(pattern, body.HasLongURL, func(w http.ResponseWriter, r *http.Request) {
		if refused := Read(w, r, body); refused != nil {
			refuse(w, r, refused)
			return
		}
		handler(w, r)
	})
}

// HandleUnread registers a route whose handler checks the sender, and calls Read before it changes anything. Until then
// the request has only the fields of its query.
func (m *Mux) HandleUnread(pattern string, handler http.HandlerFunc) {
	m.handle(pattern, false, handler)
}

func (m *Mux) handle(pattern string, hasLongURL bool, handler http.HandlerFunc) {
	m.patterns = append(m.patterns, pattern)
	limit := URLBytes
	if hasLongURL {
		limit = LongURLBytes
	}
	m.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		telemetry.Route(r.Context(), pattern)
		if len(r.RequestURI) > limit {
			http.Error(w, fmt.Sprintf("The address is too long, and nothing was done. It may have at most %d bytes.", limit),
				http.StatusRequestURITooLong)
			return
		}
		setFields(r, url.Values{})
		handler(w, r)
	})
}

func (m *Mux) ServeHTTP(w http.ResponseWriter, r *http.Request) { m.mux.ServeHTTP(w, r) }

// Pattern returns the pattern of the route that would serve a request; "" = none would.
func (m *Mux) Pattern(r *http.Request) string {
	_, pattern := m.mux.Handler(r)
	return pattern
}

// Patterns returns the patterns of all routes.
func (m *Mux) Patterns() []string { return m.patterns }
