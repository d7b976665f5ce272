package site

import "github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"

// Handler answers a request. Its error is explained on a page.
type Handler = func(*Visit) error

// HandlerOf answers a request about something that was read for it, such as an event or an order.
type HandlerOf[T any] = func(*Visit, T) error

// Route is a line of an area's routes.go: an address, and what a request must meet.
type Route struct {
	Who     Who
	Scope   Scope
	Pattern string
	Body    form.Body
	Do      Handler
	// DoWhileClosed answers until staff open the shop; nil = a page says that it will open soon.
	DoWhileClosed Handler
}

// Handle declares a route.
func Handle(who Who, scope Scope, pattern string, body form.Body, do Handler) Route {
	return Route{Who: who, Scope: scope, Pattern: pattern, Body: body, Do: do}
}

// WhileClosed returns the route with its own answer for a shop that is not open yet.
func (r Route) WhileClosed(do Handler) Route {
	r.DoWhileClosed = do
	return r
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

// With answers a request that needs something to be read first.
func With[T any](read func(*Visit) (T, error), do HandlerOf[T]) Handler {
	return func(v *Visit) error {
		needed, err := read(v)
		if err != nil {
			return err
		}
		return do(v, needed)
	}
}
