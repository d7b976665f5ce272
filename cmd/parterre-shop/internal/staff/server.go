package staff

import (
	"errors"
	"io/fs"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/helpdesk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/letters"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/nodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/notify"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
)

// Server answers browsers of the staff.
type Server struct {
	Shop string // its name
	// Cluster is the shop's own client. A user's requests go through that user's client, [session.User.Core].
	Cluster *client.Client
	// Nodes are asked by the seat map.
	Nodes   *nodes.Nodes
	Sale    *sale.Sale
	Catalog *catalog.Catalog
	Tickets *ticket.Maker
	Log     *slog.Logger
	// RefundAfter is how long after staff have cancelled an event its orders still stand, so that a slip can be put right.
	RefundAfter time.Duration
	Letters     *letters.Letters
	Members     *membership.List
	Notify      *notify.Notify
	Sessions    *session.Sessions
	// HelpDesk tells of new tickets, and gets notes; nil = there is none.
	HelpDesk *helpdesk.Desk
	// Frames are the origins of pages that may show the search for orders in a frame.
	Frames []string

	routes *form.Mux
	halls  catalog.Recent[*hallNames] // by chart
}

// The roles, as the cluster names them.
const (
	reader    = "reader"
	seller    = "seller"
	boxOffice = "box_office"
	gate      = "gate"
	planner   = "planner"
	anyRole   = "" // the handler decides
)

// page is a route, and the role that it needs.
type page struct {
	role, route string
	do          func(*Visit) error
}

// noPage is the route of all addresses that have no page.
const noPage = "/staff/"

// Handler returns all routes below /staff/.
func (s *Server) Handler() http.Handler {
	s.routes = s.Routes()
	return s.allowFrames(s.routes)
}

// Routes returns the routes without the headers of Handler.
func (s *Server) Routes() *form.Mux {
	mux := &form.Mux{}
	for _, p := range slices.Concat(eventPages, reportPages(), paperPages, questionPages, helpPages, moneyPages,
		tillPages, invoicePages,
		letterPages, memberPages, codePages, waitingPages, renewalPages, gatePages, stewardPages, hallPages, showPages) {
		mux.HandleUnread(p.route, s.serve(&p))
	}
	refuse := func(w http.ResponseWriter, r *http.Request, e *form.Error) { s.nobody(w, r).refuseBody(e) }
	for route, handler := range map[string]http.HandlerFunc{
		"GET /staff/sign-in":          s.showSignIn,
		"POST /staff/sign-in":         s.signInWithKey,
		"GET /staff/sign-in/provider": s.goToProvider,
		"GET /staff/sign-in/back":     s.comeFromProvider,
		"GET " + joinPath + "{code}":  s.join,
		"POST " + joinPath + "{code}": s.join,
		"POST /staff/sign-out":        s.signOut,
	} {
		mux.Handle(route, form.Public, refuse, handler)
	}
	mux.HandleUnread("POST /staff/help-desk", s.answerHelpDesk)
	static := must(fs.Sub(staticFiles, "static"))
	mux.HandleUnread(noPage, func(w http.ResponseWriter, r *http.Request) {
		v, _ := s.visit(w, r) // the page is the same for all
		v.show(http.StatusNotFound, "error", &view{Title: v.T("There is no such page"), Data: v.T("Check the address.")})
	})
	mux.HandleUnread("GET /staff/static/", http.StripPrefix("/staff/static/", http.FileServerFS(static)).ServeHTTP)
	return mux
}

// Visit is a request of a signed-in user.
type Visit struct {
	*Server
	W http.ResponseWriter
	R *http.Request
	session.User
	// About is the event that the page is about; nil = none.
	About *catalog.Event
	// Again shows the page of a refused form, if that page is the answer to another form; nil = it has an address.
	Again    func() error
	names    reports.Names // for the report that is being made
	returned *returned     // the form that this page gives back; nil = none
	// Warning stands on top of the page; "" = there is none.
	Warning string
	*words.Words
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

func (s *Server) serve(p *page) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		v, err := s.visit(w, r)
		switch {
		case errors.Is(err, session.ErrNobody) && r.Method == http.MethodGet:
			http.Redirect(w, r, "/staff/sign-in?to="+url.QueryEscape(r.URL.RequestURI()), http.StatusSeeOther)
			return
		case err == nil:
			err = v.open(p)
		case !errors.Is(err, session.ErrNobody):
			v.keepForm(p.route)
		}
		if err != nil {
			v.fail(err)
		}
	}
}

// open checks the user's rights, reads the body, and calls the page's handler.
func (v *Visit) open(p *page) error {
	if p.role != anyRole && !v.Has(p.role) {
		return v.need(p.role)
	}
	if !v.isFor(v.R.PathValue("event")) {
		return &refusal{http.StatusForbidden, v.T("The key %s is not for this event.", v.Me.Key)}
	}
	if err := v.readBody(p.route); err != nil {
		return err
	}
	if v.isGoingBack() {
		return errBack
	}
	return p.do(v)
}

// Has reports whether the user has a role.
func (v *Visit) Has(role string) bool { return slices.Contains(v.Me.Roles, role) }

// need refuses a user who lacks a role.
func (v *Visit) need(role string) error {
	if v.Has(role) {
		return nil
	}
	return &refusal{http.StatusForbidden, v.T("This needs the role %s, which %s does not have.", role, v.Me.Key)}
}

// isFor reports whether the user's key is for the event that a path names; "" = it names none. The cluster checks this
// too, but not while its access is off or only warns.
func (v *Visit) isFor(event string) bool { return event == "" || reports.Matches(v.Me.Events, event) }
