package frame

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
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
	Version VersionReader       // nil = the route is about no setting
	Guard   securitylog.Subject // "" = the route is not guarded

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
		if refused := form.Read(v.W, v.R, v.route.Body); refused != nil {
			return refused
		}
		return do(v)
	})
}

// With reads what a page is about, such as the event or the order in its path, and gives it to the page's handler.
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
	return r.validateGuard()
}

// serve answers a request of a route.
func (s *Server) serve(route *Route, w http.ResponseWriter, r *http.Request) {
	v := &Visit{Server: s, W: w, R: r, Words: s.Tickets.Words(i18n.Of(r)), route: route}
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
	needsPasskey := errors.Is(err, staffaccounts.ErrUsePasskey)
	if needsPasskey || errors.Is(err, staffaccounts.ErrSignInAgain) {
		err = v.askToSignInAgain(needsPasskey)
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
	if v.route.Guard != "" {
		if err := v.checkGuard(v.route.Role); err != nil {
			return err
		}
	}
	if err := v.checkScope(); err != nil {
		if _, isRefused := errors.AsType[*i18n.Refusal](err); !isRefused {
			v.keepForm()
		}
		return err
	}
	release, refused := v.Bodies.Read(v.W, v.R, v.route.Body)
	defer release()
	if refused != nil {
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
		return v.handle()
	case v.R.Method == http.MethodPost:
		return v.saveSetting()
	}
	// The version is read before the setting, so a page is never older than its version.
	if v.FormVersion, err = v.route.Version(v); err != nil {
		return err
	}
	return v.handle()
}

// The sizes of forms without files that are larger than form.Small.
const (
	LongFormBytes = 1 << 20  // with a long text, a table, or the places of an order
	ListFormBytes = 10 << 20 // with all seats of a hall, all members, or all answers of a large order
)

// The limits of fields that are more than a short line. Where a handler has a limit, it is lower: the handler's refusal
// comes back with the form.
var (
	Paragraph = form.Text(form.URLBytes) // also what a scanner types, a token, or an address
	LongText  = form.Text(LongFormBytes)
	LongList  = form.List(ListFormBytes, 2*seatmap.MaxSeats) // a line break may have two characters
)

// The bodies of forms that several areas have.
var (
	signInForm  = form.Small.With(Paragraph, "*") // a provider chooses its fields
	ScanForm    = form.Small.With(Paragraph, "code", "wanted", "text")
	TicketsForm = form.Fields(LongFormBytes).With(LongText, "places").With(Paragraph, "why")
)

// keepForm reads a form that will not be carried out, so that it comes back as it was typed. Its sender is unchecked,
// so a long list or a large file is not read.
func (v *Visit) keepForm() {
	if body := v.route.Body; !body.IsRaw {
		body.Bytes = min(body.Bytes, LongFormBytes)
		_ = form.Read(v.W, v.R, body) // the request fails either way
	}
}

// refuseBody explains why a body was refused: to a script in plain text, and otherwise on a page. The form's own page
// cannot show what was typed, but the browser still has it.
func (v *Visit) refuseBody(e *form.Error) {
	text := v.T("The form did not arrive in full, and nothing was done. Go back and send it again.")
	if e.IsTooLarge() && e.Bytes < 1<<20 {
		text = v.T("The form is too large, and nothing was done. It may have at most %d KiB.", e.Bytes>>10)
	} else if e.IsTooLarge() {
		text = v.T("The form is too large, and nothing was done. With its files it may have at most %d MiB.", e.Bytes>>20)
	} else if e.Status == http.StatusServiceUnavailable {
		text = v.T("The shop is busy with other large files, and nothing was done. Go back and send it again in a minute.")
	}
	if e.Field != "" {
		text = v.Words.T("error_422", e.Field)
	}
	if v.route.Body.IsRaw {
		http.Error(v.W, text, e.Status)
		return
	}
	_ = v.ShowWithStatus(e.Status, "error", v.T("That did not work"), text)
}
