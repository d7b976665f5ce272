package staff

import (
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/form"
	gates "github.com/parterre/parterre/cmd/parterre-shop/internal/gate"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/hall"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/helpdesk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/letters"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/membership"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/nodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/notify"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/session"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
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
	Gates       *gates.Gates
	Planner     *hall.Planner
	Books       reports.Books
	Codes       codes.List
	Settings    setting.Tables
	Sessions    *session.Sessions
	// HelpDesk tells of new tickets, and gets notes; nil = there is none.
	HelpDesk *helpdesk.Desk
	// Frames are the origins of pages that may show the search for orders in a frame.
	Frames []string

	routes    *form.Mux
	lastSaves sync.Map                   // by route: the form that last changed a setting, and the version after it
	halls     catalog.Recent[*hallNames] // by chart
}

// The roles, as the cluster names them.
const (
	reader    = "reader"
	seller    = "seller"
	boxOffice = "box_office"
	gate      = "gate"
	planner   = "planner"
)

// These stand in place of a role.
const (
	// Everybody may use a route without signing in.
	Everybody = "everybody"
	anyRole   = "any"       // of a user who has signed in
	helpDesk  = "help_desk" // the sender of the help desk's secret
)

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
	for _, route := range AllRoutes() {
		if err := route.validate(); err != nil {
			panic(err)
		}
		mux.HandleUnread(route.Pattern, func(w http.ResponseWriter, r *http.Request) { s.serve(&route, w, r) })
	}
	return mux
}

func (*Server) sendStatic(w http.ResponseWriter, r *http.Request) {
	http.StripPrefix("/staff/", http.FileServerFS(staticFiles)).ServeHTTP(w, r)
}

func (s *Server) showNoPage(w http.ResponseWriter, r *http.Request) {
	v, _ := s.visit(w, r) // the page is the same for all
	v.show(http.StatusNotFound, "error", &view{Title: v.T("There is no such page"), Data: v.T("Check the address.")})
}

// Visit is a request of a signed-in user.
type Visit struct {
	*Server
	W http.ResponseWriter
	R *http.Request
	session.User
	// Catalog has only the events of the user's key. It hides that of the Server; nil = nobody has signed in.
	Catalog *scope.Catalog
	// About is the event that the page is about; nil = none.
	About *catalog.Event
	// Again shows the page of a refused form, if that page is the answer to another form; nil = it has an address.
	Again    func() error
	names    reports.Names // for the report that is being made
	route    *Route        // nil = the page needs no session
	returned *returned     // the form that this page gives back; nil = none
	// FormVersion is the version of the route's setting, for the page's forms.
	FormVersion string
	// Warning stands on top of the page; "" = there is none.
	Warning string
	*words.Words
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
