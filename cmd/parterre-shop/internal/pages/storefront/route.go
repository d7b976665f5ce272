package storefront

import (
	"net/http"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
)

// Route is a line of routes.go: an address, and what a request must meet.
type Route struct {
	Who     Who
	Scope   Scope
	Pattern string
	Body    form.Body
	do      func(*visit) error
}

// Who names the users of a route.
type Who string

// The users of routes. A handler learns what a link or a webhook is about only by checking its signature.
const (
	Anybody  Who = "anybody"
	ByLink   Who = "link"     // the path has a signed {link}
	ByNodes  Who = "nodes"    // the request is passed on, and a node decides
	Provider Who = "provider" // the payment provider has signed the body
)

// Scope says which events a route may show.
type Scope string

// The scopes of routes. No handler's catalogue has drafts, unless the scope is Own.
const (
	NoEvents  Scope = "no events"
	Announced Scope = "announced"
	Own       Scope = "own"   // also the events of the visitor's own order or subscription, in any state
	Rooms     Scope = "rooms" // this shop's events with a waiting room: visitors may queue for a draft, too
)

// with answers a request that needs something to be read first.
func with[T any](read func(*visit) (T, error), do func(*visit, T) error) func(*visit) error {
	return func(v *visit) error {
		needed, err := read(v)
		if err != nil {
			return err
		}
		return do(v, needed)
	}
}

// Handler returns all routes. It refuses forms that other sites' pages send (CSRF).
func (s *Server) Handler() http.Handler {
	s.proxy = s.nodeProxy()
	mux := s.Routes()
	return secure(s.admitSites(mux, http.NewCrossOriginProtection().Handler(mux)))
}

// Routes returns the routes without the checks of Handler. It panics if a line lacks a declaration.
func (s *Server) Routes() *form.Mux {
	mux := &form.Mux{}
	refuse := func(w http.ResponseWriter, r *http.Request, e *form.Error) { s.visit(w, r).fail(e) }
	for _, route := range s.AllRoutes() {
		serve := func(w http.ResponseWriter, r *http.Request) {
			v := s.visit(w, r)
			if err := v.open(&route); err != nil {
				v.fail(err)
			}
		}
		switch {
		case route.Who == "" || route.Scope == "" || route.Body.Bytes <= 0:
			panic("web: the route " + route.Pattern + " needs its users, a scope and a largest body")
		case route.isLarge():
			mux.HandleUnread(route.Pattern, serve)
		case route.Body.IsRaw:
			mux.Handle(route.Pattern, route.Body, form.Send, serve)
		default:
			mux.Handle(route.Pattern, route.Body, refuse, serve)
		}
	}
	mux.HandleUnread("/", func(w http.ResponseWriter, r *http.Request) { s.visit(w, r).fail(errNotFound) })
	mux.HandleUnread("/staff/", func(w http.ResponseWriter, r *http.Request) { s.Staff.ServeHTTP(w, r) })
	return mux
}

// isLarge reports whether a route's body is read only for a sender who has the link of an order.
func (r *Route) isLarge() bool { return r.Body.Bytes > maxNodeBytes }

// open checks a route's scope, and calls its handler.
func (v *visit) open(route *Route) error {
	v.scope = route.Scope
	switch event := v.r.PathValue("event"); {
	case v.isClosedFor(route):
		return v.showSoon(route)
	case event != "" && !v.Catalog.IsOwn(event):
		return errNotFound
	case event != "" && route.Who == ByNodes && route.Scope != Rooms: // nodes would show a draft
		if err := v.Catalog.Check(v.r.Context(), event); err != nil {
			return err
		}
	case route.isLarge():
		if _, err := v.purchase(); err != nil {
			return err
		}
		release, refused := v.Bodies.Read(v.w, v.r, route.Body)
		defer release()
		if refused != nil {
			return refused
		}
	}
	return route.do(v)
}

// owns adds the events of the visitor's own order or subscription to the catalogue, if the route's scope allows it.
func (v *visit) owns(events ...string) {
	if v.scope == Own {
		v.Catalog = v.Catalog.With(events...)
	}
}
