package staff

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/session"
)

// Route is a line of routetable.go: an address, and what a request must meet before its handler gets it.
type Route struct {
	Pattern string
	Role    string
	Scope   Scope
	Body    form.Body

	do      func(*Visit) error
	version versionReader                                     // nil = the route is about no setting
	plain   func(*Server, http.ResponseWriter, *http.Request) // in place of do, if the route needs no session
}

// get declares a page or a file.
func get(role string, scope Scope, path string, do func(*Visit) error) Route {
	return Route{Pattern: "GET " + path, Role: role, Scope: scope, Body: smallForm, do: do}
}

// submit declares the target of a form.
func submit(role string, scope Scope, path string, body form.Body, do func(*Visit) error) Route {
	return Route{Pattern: "POST " + path, Role: role, Scope: scope, Body: body, do: do}
}

// editorAt declares the files and the requests of the hall editor, which has several methods.
func editorAt(role string, scope Scope, path string, do func(*Visit) error) Route {
	return Route{Pattern: path, Role: role, Scope: scope, Body: chartJSON, do: do}
}

// public declares a route that needs no session.
func public(pattern string, handle func(*Server, http.ResponseWriter, *http.Request)) Route {
	return unread(Everybody, pattern, signInForm, func(s *Server, w http.ResponseWriter, r *http.Request) {
		if refused := form.Read(w, r, signInForm); refused != nil {
			s.nobody(w, r).refuseBody(refused)
			return
		}
		handle(s, w, r)
	})
}

// unread declares a route without a session whose handler checks the sender, and then reads the body itself.
func unread(role, pattern string, body form.Body, handle func(*Server, http.ResponseWriter, *http.Request)) Route {
	return Route{Pattern: pattern, Role: role, Scope: NoEvents, Body: body, plain: handle}
}

// with reads what the path of a page names, as an event or an order, and gives it to the page's handler.
func with[T any](read func(*Visit) (T, error), do func(*Visit, T) error) func(*Visit) error {
	return func(v *Visit) error {
		named, err := read(v)
		if err != nil {
			return err
		}
		return do(v, named)
	}
}

// validate refuses a line that lacks a declaration, or whose scope leaves a part of its path unchecked.
func (r *Route) validate() error {
	if r.Role == "" || r.Scope == "" || r.Body.Bytes <= 0 {
		return fmt.Errorf("staff: the route %s needs a role, a scope and a largest body", r.Pattern)
	}
	named := ""
	if found := checkedWildcard.FindStringSubmatch(r.Pattern); found != nil {
		named = found[1]
	}
	if wildcards[r.Scope] != named {
		return fmt.Errorf("staff: the scope %q does not fit the path of %s", r.Scope, r.Pattern)
	}
	return nil
}

// serve answers a request of a route.
func (s *Server) serve(route *Route, w http.ResponseWriter, r *http.Request) {
	if route.plain != nil {
		route.plain(s, w, r)
		return
	}
	v, err := s.visit(w, r)
	switch v.route = route; {
	case errors.Is(err, session.ErrNobody) && r.Method == http.MethodGet:
		http.Redirect(w, r, "/staff/sign-in?to="+url.QueryEscape(r.URL.RequestURI()), http.StatusSeeOther)
		return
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
func (v *Visit) open() error {
	if v.route.Role != anyRole && !v.Has(v.route.Role) {
		return v.need(v.route.Role)
	}
	if err := v.checkScope(); err != nil {
		if _, isRefused := errors.AsType[*refusal](err); !isRefused {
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
	if v.route.Scope == OfChoice && !v.covers(v.R.FormValue(choiceField)) {
		return errOtherEvents
	}
	switch {
	case v.isGoingBack():
		return errBack
	case v.route.version == nil:
		return v.route.do(v)
	case v.R.Method == http.MethodPost:
		return v.saveSetting()
	}
	return v.showSetting()
}
