package desk

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
)

// Handler answers a request. [Visit.Describe] words its error for the user.
type Handler = func(*Visit) error

// Route is a line of an area's routes.go: an address, and what a request must meet before its handler gets it.
type Route struct {
	Pattern string
	Role    string
	Scope   Scope
	Body    form.Body
	Version VersionReader // nil = the route is about no setting

	do        Handler
	templates templates
}

// Area returns routes whose handlers can show the templates in the folder pages of some files.
func Area(files fs.FS, routes ...Route) []Route {
	all := listTemplates(files)
	for i := range routes {
		routes[i].templates = all
	}
	return routes
}

// Handle declares a route of any method. If it needs no session, its handler checks the sender and reads the body.
func Handle(role string, scope Scope, pattern string, body form.Body, do Handler) Route {
	return Route{Pattern: pattern, Role: role, Scope: scope, Body: body, do: do}
}

// Get declares a page or a file.
func Get(role string, scope Scope, path string, do Handler) Route {
	return Handle(role, scope, "GET "+path, form.Small, do)
}

// Submit declares the target of a form.
func Submit(role string, scope Scope, path string, body form.Body, do Handler) Route {
	return Handle(role, scope, "POST "+path, body, do)
}

// Public declares a route that needs no session.
func Public(pattern string, do Handler) Route {
	return Handle(Everybody, NoEvents, pattern, signInForm, func(v *Visit) error {
		if refused := form.Read(v.W, v.R, signInForm); refused != nil {
			return refused
		}
		return do(v)
	})
}

// With reads what the path of a page names, as an event or an order, and gives it to the page's handler.
func With[T any](read func(*Visit) (T, error), do func(*Visit, T) error) Handler {
	return func(v *Visit) error {
		named, err := read(v)
		if err != nil {
			return err
		}
		return do(v, named)
	}
}

// WithEvent gives a handler the event that the path names.
func WithEvent(do func(*Visit, *catalog.Event) error) Handler { return With(ReadEvent, do) }

func (r *Route) needsSession() bool { return r.Role != Everybody && r.Role != HelpDesk }

// Validate refuses a line that lacks a declaration, or whose scope leaves a part of its path unchecked.
func (r *Route) Validate() error {
	if r.Role == "" || r.Scope == "" || r.Body.Bytes <= 0 {
		return fmt.Errorf("staff: the route %s needs a role, a scope and a largest body", r.Pattern)
	}
	named := ""
	if found := checkedWildcard.FindStringSubmatch(r.Pattern); found != nil {
		named = found[1]
	}
	if wildcards[r.Scope] != named || r.needsSession() == (r.Scope == NoEvents) {
		return fmt.Errorf("staff: the scope %q does not fit the role or the path of %s", r.Scope, r.Pattern)
	}
	return nil
}

// serve answers a request of a route.
func (s *Server) serve(route *Route, w http.ResponseWriter, r *http.Request) {
	v := &Visit{Server: s, W: w, R: r, Words: s.Tickets.Words(words.Of(r)), route: route}
	v.Me = &client.Key{}
	v.returned, _ = r.Context().Value(returnedKey{}).(*Returned)
	var err error
	if route.needsSession() {
		err = v.identify()
	}
	switch {
	case !route.needsSession():
		err = route.do(v)
	case errors.Is(err, session.ErrNobody) && r.Method == http.MethodGet:
		err = v.GoTo(signInPath + "?to=" + url.QueryEscape(r.URL.RequestURI()))
	case err == nil:
		err = v.open()
	case !errors.Is(err, session.ErrNobody):
		v.keepForm()
	}
	if err != nil {
		v.fail(err)
	}
}

// open checks the user's rights, reads the body, and calls the route's handler.
func (v *Visit) open() (err error) {
	if v.route.Role != AnyRole && !v.Has(v.route.Role) {
		return v.NeedRole(v.route.Role)
	}
	if err := v.checkScope(); err != nil {
		if _, isRefused := errors.AsType[*Refusal](err); !isRefused {
			v.keepForm()
		}
		return err
	}
	release, refused := form.Reserve(v.R, v.route.Body)
	if refused != nil {
		return refused
	}
	defer release()
	if refused := form.Read(v.W, v.R, v.route.Body); refused != nil {
		return refused
	}
	if v.route.Scope == OfChoice {
		err = v.CheckCovers(v.R.FormValue(ChoiceField), ErrOtherEvents)
	}
	switch {
	case err != nil:
		return err
	case v.R.PostFormValue(sureField) == "back": // the user has answered a question with no
		return errBack
	case v.route.Version == nil:
		return v.route.do(v)
	case v.R.Method == http.MethodPost:
		return v.saveSetting()
	}
	// The version is read before the setting, so a page is never older than its version.
	if v.FormVersion, err = v.route.Version(v); err != nil {
		return err
	}
	return v.route.do(v)
}
