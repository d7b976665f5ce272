package form

import (
	"net/http"
	"net/url"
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
	m.HandleUnread(pattern, func(w http.ResponseWriter, r *http.Request) {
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
	m.patterns = append(m.patterns, pattern)
	m.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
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
