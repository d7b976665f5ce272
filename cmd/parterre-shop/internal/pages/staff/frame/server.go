package frame

import (
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/customers"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/newsletter"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/support"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/clients"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/nodeproxy"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/bankimport"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/payouts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/moving"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/planner"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/securitylog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/staffaccounts"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/checkin"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// Server has the services that the staff's pages call.
type Server struct {
	Shop string // its name
	// Cluster is the shop's own client. A user's requests go through that user's client, [session.User.Core].
	Cluster *client.Client
	// Nodes are asked by the seat map.
	Nodes   *nodeproxy.Nodes
	Sale    *sale.Sale
	Bank    bankimport.Import
	Catalog *catalog.Catalog
	Tickets *ticket.Maker
	Log     *slog.Logger
	// RefundAfter is how long after staff have cancelled an event its orders still stand, so that a slip can be put right.
	RefundAfter time.Duration
	Letters     *newsletter.Letters
	Customers   *customers.Records
	Mover       *moving.Mover
	Members     *membership.List
	Notify      *notices.Notify
	Ballots     *ballot.Ballots
	Gates       *checkin.Gates
	Planner     *planner.Planner
	Books       reports.Books
	Payouts     *payouts.Importer
	Codes       codes.List
	House       *shopsettings.House
	Settings    shows.Tables
	Sessions    *session.Sessions
	People      *staffaccounts.People
	// HelpDesk tells of new tickets, and gets notes; nil = there is none.
	HelpDesk *support.HelpDesk
	// Frames are the origins of pages that may show the search for orders in a frame.
	Frames []string
	// Clients reads visitors' network addresses, and ClientWatch notices when a proxy hides them.
	Clients     clients.Reader
	ClientWatch *clients.Watch
	// LastSaves has the last save of each route. It outlasts the server, which a save may replace.
	LastSaves *sync.Map
	// Bodies is the shop's share of the memory for large bodies.
	Bodies *form.Share

	routes *form.Mux
	halls  catalog.Recent[*HallNames] // by chart
}

// The roles, as the cluster names them.
const (
	Reader    = "reader"
	Seller    = "seller"
	BoxOffice = "box_office"
	Gate      = "gate"
	Planner   = "planner"
)

// These stand in place of a role.
const (
	// Everybody may use a route without signing in.
	Everybody = "everybody"
	AnyRole   = "any"       // of a user who has signed in
	HelpDesk  = "help_desk" // the sender of the help desk's secret
)

// NoPage is the route of all addresses that have no page.
const NoPage = "/staff/"

// Serve returns the handler of all routes. It panics if a route's line is not valid.
func (s *Server) Serve(all []Route) *form.Mux {
	s.routes = &form.Mux{}
	for _, route := range all {
		if err := route.Validate(); err != nil {
			panic(err)
		}
		s.routes.HandleUnread(route.Pattern, func(w http.ResponseWriter, r *http.Request) { s.serve(&route, w, r) })
	}
	return s.routes
}

// ShowNoPage answers an address that has no page, with the menu if the user is signed in.
func ShowNoPage(v *Visit) error {
	_ = v.identify() // the page is the same for all
	return v.ShowWithStatus(http.StatusNotFound, "error", v.T("There is no such page"), v.T("Check the address."))
}

// Visit is a request with its user.
type Visit struct {
	*Server
	W http.ResponseWriter
	R *http.Request
	session.User
	// Catalog and Planner work in the user's name, and hide those of the Server; nil = nobody has signed in.
	Catalog *scope.Catalog
	Planner *planner.Planner
	// Change records what a guarded form does; nil = the request has not passed [Visit.Guard].
	Change *securitylog.Change
	// About is the event that the page is about; nil = none.
	About *catalog.Event
	// Again shows the page of a refused form, if that page is the answer to another form; nil = it has an address.
	Again    func() error
	route    *Route
	names    map[string]string // of people, by their keys
	returned *Returned         // the form that this page gives back; nil = none
	// FormVersion is the version of the route's setting, for the page's forms.
	FormVersion string
	// Warning and Note stand on top of the page; "" = there is none. Note is the outcome of the last form.
	Warning, Note string
	*i18n.Words
}

// Has reports whether the user has a role.
func (v *Visit) Has(role string) bool {
	if role == Manager {
		return v.Sessions.IsManager(&v.User)
	}
	return v.User.Has(role)
}

// NeedRole refuses a user who lacks a role.
func (v *Visit) NeedRole(role string) error {
	if v.Has(role) {
		return nil
	}
	if role == Manager && !v.HasAdmins() {
		return Refuse(http.StatusForbidden, "This needs both roles %s and %s, for all events of the shop.",
			v.RoleName(BoxOffice), v.RoleName(Planner))
	}
	if role == Manager {
		role = Operator
	}
	return Refuse(http.StatusForbidden, "This needs the role %s, which %s does not have.", v.RoleName(role), v.UserName())
}

// identify reads the request's user with the current rights.
func (v *Visit) identify() error {
	cookie, err := v.R.Cookie(cookies.Session.Name)
	if err != nil {
		return session.ErrNobody
	}

	// Partial result: a user whose key this shop does not admit comes beside the refusal.
	user, err := v.Sessions.User(v.R.Context(), cookie.Value)
	if user != nil {
		v.User = *user
		v.Planner = v.Server.Planner.As(user.Core, user.Me)
		v.Catalog = scope.Cut(v.R.Context(), v.Server.Catalog, user.Me, user.Core)
	}
	return err
}

// IsFramed reports whether a browser shows the page in a frame, which offers only the pages for helping buyers.
func (v *Visit) IsFramed() bool { return v.R.Header.Get("Sec-Fetch-Dest") == "iframe" }

// AllowOwnFrames lets the answer have frames of the shop's own pages, and stand in one.
func (v *Visit) AllowOwnFrames() {
	const header = "Content-Security-Policy"
	own := strings.NewReplacer("frame-ancestors 'none'", "frame-ancestors 'self'", "frame-ancestors", "frame-ancestors 'self'")
	v.W.Header().Set(header, own.Replace(v.W.Header().Get(header))+"; frame-src 'self'")
}

// SetCookie sets a cookie that browsers send in frames of help desks, too. They keep it apart from the cookie of other
// windows. An empty value deletes the cookie.
func (v *Visit) SetCookie(kind cookies.Kind, value string) {
	c := kind.New(value, v.Tickets.URL)
	if len(v.Frames) > 0 && c.Secure {
		c.SameSite, c.Partitioned = http.SameSiteNoneMode, true
	}
	http.SetCookie(v.W, c)
}
