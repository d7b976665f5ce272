package frame

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
)

// Guarded declares that a route shows or changes something that can redirect money or access. One rule then applies:
//
//   - The user is an admin or a [Manager], or changes only the user's own passkeys.
//   - The user has signed in lately, with the strongest proof that the user has.
//   - A change is kept in the security log, and mailed to all admins.
//
// The handler of a form passes [Visit.Change] to the service, which records it in its transaction. If the handler
// leads to another page without that, the guard records the form's address.
func (r Route) Guarded(subject securitylog.Subject) Route {
	r.Guard = subject
	return r
}

// Guarded applies [Route.Guarded] to several routes.
func Guarded(subject securitylog.Subject, routes ...Route) []Route {
	for i := range routes {
		routes[i] = routes[i].Guarded(subject)
	}
	return routes
}

// validateGuard refuses a line that has only a part of the rule.
func (r *Route) validateGuard() error {
	isForAdmins := r.Role == Operator || r.Role == Manager
	isForOwner := r.Role == AnyRole && r.Guard == securitylog.Passkeys
	switch {
	case isForAdmins && r.Guard.Name() == "":
		return fmt.Errorf("staff: the route %s is for admins, so it must be guarded", r.Pattern)
	case r.Guard != "" && !isForAdmins && !isForOwner:
		return fmt.Errorf("staff: the route %s is guarded, so it must be for admins", r.Pattern)
	}
	return nil
}

// checkGuard refuses a user who lacks the role or the proof for a guarded route.
func (v *Visit) checkGuard(role string) error {
	if role != AnyRole && !v.Has(role) {
		return v.NeedRole(role)
	}
	if role == AnyRole && v.Person == "" {
		return Refuse(http.StatusForbidden, "Passkeys are for people who were invited. Sign in by email first.")
	}
	return v.People.CheckProof(v.R.Context(), &v.User)
}

// handle calls the route's handler, behind the guard if the route has one.
func (v *Visit) handle() error {
	if v.route.Guard == "" || v.R.Method == http.MethodGet || v.R.Method == http.MethodHead {
		return v.route.do(v)
	}
	return v.Guard(v.route.Role, v.route.Guard, v.route.do)
}

// Guard makes a change under the rule of [Route.Guarded]. A handler calls it if only some uses of its form need the
// rule. It reads the user again, since a sender can hold a form back until the sender's rights have ended.
func (v *Visit) Guard(role string, subject securitylog.Subject, change Handler) (err error) {
	if err := v.identify(); err != nil {
		return err
	}
	if err := v.checkGuard(role); err != nil {
		return err
	}
	v.Change, err = v.People.BeginChange(v.R.Context(), &v.User, subject, v.Lang)
	if err != nil {
		return err
	}
	if err := change(v); err != nil {
		return err
	}
	if v.Change.IsRecorded() || v.W.Header().Get("Location") == "" {
		return nil
	}
	return v.Change.Save(i18n.NewText("The form at %s was saved.", v.R.URL.Path))
}

// signInAgainPage says why a form was not carried out.
type signInAgainPage struct {
	Path         string
	NeedsPasskey bool
}

// askToSignInAgain leads to the sign-in. A form stays in its tab, from which the browser can send it again.
func (v *Visit) askToSignInAgain(needsPasskey bool) error {
	path := signInPath + "?again=yes"
	if needsPasskey {
		path = signInPath + "?again=passkey"
	}
	if v.Sessions.Provider != nil {
		v.Sessions.Provider.AskAgain(v.W)
	}
	if v.R.Method == http.MethodGet {
		return v.GoTo(path + "&to=" + url.QueryEscape(v.R.URL.RequestURI()))
	}
	page := &signInAgainPage{path, needsPasskey}
	return v.ShowWithStatus(http.StatusUnauthorized, "sign-in-again", v.T("Sign in again"), page)
}
