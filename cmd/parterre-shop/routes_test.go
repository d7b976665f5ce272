package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/helpdesk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/form"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
)

// stillCopy ends a shop, and serves its database with a copy that does nothing in the background, so only requests
// change it. The test fails if the copy asks the cluster for a change, or the payment provider for anything.
func (s *street) stillCopy(t *testing.T) (address string, db *store.Store, server *site.Server) {
	t.Helper()
	db = s.openBooks(t)
	s.stop()
	node := proxy(t, s.node, func(_ http.ResponseWriter, r *http.Request) bool {
		isRead := r.Method == http.MethodGet || strings.HasSuffix(r.URL.Path, "/buyer-tokens") // they are only signed
		if !isRead || r.Header.Get("Stripe-Version") != "" {
			t.Errorf("the shop has sent %s %s", r.Method, r.URL)
		}
		return false
	})
	c := &config{
		url: s.url, name: s.name, endpoints: []string{node}, log: s.log, zone: s.zone, returns: s.returns,
		provider:   &stripe.Client{URL: node, WebhookSecret: s.bank.WebhookSecret, HTTP: http.DefaultClient},
		mailServer: s.mailServer, from: s.from, helpDesk: &helpdesk.Account{URL: node, Secret: "desk"},
	}
	core, err := cli.Client("test", c.endpoints, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(core.Close)
	c.core = core.As(s.key(t, "copy", "box_office", "planner"))
	parts, err := c.build(db)
	if err != nil {
		t.Fatal(err)
	}
	front := httptest.NewServer(storefront.Handler(parts.storefront))
	t.Cleanup(front.Close)
	return front.URL, db, parts.storefront
}

// allRows returns the rows of every table.
func allRows(t *testing.T, db *store.Store) map[string][]string {
	t.Helper()
	texts := func(query string, args ...any) []string {
		found, err := db.Texts(t.Context(), query, args...)
		if err != nil {
			t.Fatal(err)
		}
		return found
	}
	rows := map[string][]string{}
	if storetest.OnPostgres() {
		for _, table := range texts(`select tablename from pg_tables where schemaname = 'public'`) {
			rows[table] = texts(`select whole::text from ` + table + ` whole order by 1`)
		}
		return rows
	}
	for _, table := range texts(`select name from sqlite_schema where type = 'table'`) {
		columns := texts(`select 'quote("' || name || '")' from pragma_table_info($1)`, table)
		rows[table] = texts(`select ` + strings.Join(columns, ` || ', ' || `) + ` from ` + table + ` order by 1`)
	}
	return rows
}

var wildcard = regexp.MustCompile(`\{[^}]*\}`)

// fillWildcards returns the paths of a pattern, with each valid value of its wildcards, or else with a made-up value.
func fillWildcards(pattern string, valid map[string][]string) (paths []string) {
	at := wildcard.FindStringIndex(pattern)
	if at == nil {
		return []string{pattern}
	}
	values := slices.Concat(valid[pattern[:at[1]]], valid[pattern[at[0]:at[1]]])
	if len(values) == 0 {
		values = []string{"other"}
	}
	for _, value := range values {
		paths = append(paths, fillWildcards(pattern[:at[0]]+value+pattern[at[1]:], valid)...)
	}
	return paths
}

// brokenBodies are the ends of requests that break off.
var brokenBodies = []string{
	asForm + "Content-Length: 20\r\n\r\n",
	asForm + "Content-Length: 20\r\n\r\nsure=yes&",
	asForm + "Transfer-Encoding: chunked\r\n\r\n8\r\nsure=yes\r\n",
	"Content-Type: application/json\r\nContent-Length: 20\r\n\r\n[]",
	"Content-Type: multipart/form-data; boundary=b\r\nContent-Length: 200\r\n\r\n" +
		"--b\r\nContent-Disposition: form-data; name=sure\r\n\r\nyes\r\n--b\r\n",
}

// wholeForm returns the end of a request with a form.
func wholeForm(fields string) string {
	return fmt.Sprintf("%sContent-Length: %d\r\n\r\n%s", asForm, len(fields), fields)
}

// announcedForm returns the end of a request that sends its form only after the answer 100.
func announcedForm(bytes int64) string {
	return fmt.Sprintf("%sContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", asForm, bytes)
}

// walker is a kind of user.
type walker struct {
	*buyer
	name   string
	header string   // that it sends
	roles  []string // nil = it has no session
	event  string   // that its key is for; "" = all
	// isFirst marks the user who tries every bad request on a route. Other users try one of each kind.
	isFirst bool
}

// walk is a shop that only requests can change, with a value for each wildcard of its routes.
type walk struct {
	*testing.T
	shop    string
	db      *store.Store
	server  *site.Server
	valid   map[string][]string // by a wildcard with the path before it, or by the wildcard alone
	walkers []*walker
}

const (
	secretEvent = "tour:secret"
	secretTitle = "Hush"
)

func beginWalk(t *testing.T) *walk {
	o := openOffice(t)
	s, w := o.street, &walk{T: t}
	invoice := o.invoices("Class", "1")
	_, err := s.core.PutEvent(t.Context(), secretEvent, client.Settings{
		Chart: "hall", Name: new(secretTitle), Currency: "CHF", Prices: map[string]int64{"1": 1}, State: "draft",
	})
	succeeds(t, err)
	o.open(gatePath + "/stewards")
	o.press("Show a code")
	code, phone := stewardsLink.FindString(o.page), s.newBrowser(t)
	phone.open(code)
	phone.fill("Your name", "Sam")
	phone.press("Begin to scan")
	_, news := s.subscribe(t)
	cart, order := newBuyer(t).choose(s, "1"), newBuyer(t).buy(s, "carla", "2")
	orderLink := strings.TrimPrefix(order.at.Path, "/o/")
	take := order.send("Create a link", url.Values{"ticket": order.tickets()[:1]}).link("/take/")

	w.walkers = []*walker{
		{buyer: newBuyer(t), name: "nobody"},
		{buyer: order, name: "buyer", isFirst: true},
		{buyer: newBuyer(t), name: "help desk", header: "Authorization: Bearer desk\r\n", isFirst: true},
		{buyer: phone.buyer, name: "steward", roles: []string{"gate"}, event: shoptest.Event},
	}
	hire := func(name, event string, roles ...string) {
		settings := client.KeySettings{Roles: roles}
		if event != "" {
			settings.Events, settings.Charts = []string{event}, []string{"other"}
		}
		key, err := s.core.PutKey(t.Context(), name, settings)
		succeeds(t, err)
		me, err := s.core.As(key.Secret).Me(t.Context()) // one role includes others
		succeeds(t, err)
		w.walkers = append(w.walkers, &walker{
			buyer: s.signIn(t, "/staff/", key.Secret).buyer, name: name, roles: me.Roles, event: event, isFirst: name == "all",
		})
	}
	for _, role := range []string{"reader", "seller", "box_office", "gate", "planner", "operator"} {
		hire(role, "", role)
	}
	for name, event := range map[string]string{"all": "", "this-event": shoptest.Event, "another-event": shoptest.Parking} {
		hire(name, event, "box_office", "gate", "planner", "operator")
	}

	w.shop, w.db, w.server = s.stillCopy(t)
	list := codes.List{Store: w.db}
	succeeds(t, list.Make(&codes.Code{Kind: codes.Plain, Name: "FRIENDS", Batch: "friends", Percent: 1000}))
	succeeds(t, list.Make(&codes.Code{Kind: codes.Plain, Name: "EARLY", Batch: "early", Scope: secretEvent}))
	last := func(address string) []string { return []string{address[strings.LastIndex(address, "/")+1:]} }
	purchase, _, _ := strings.Cut(orderLink, ".")
	w.valid = map[string][]string{
		"/o/{link}": append(last(cart.at.Path), orderLink), "/take/{link}": last(take), "/news/{link}": last(news),
		"/letters/{link}": last(w.server.Post.LettersLink("carla@buyer.test")), "/staff/steward/{code}": last(code),
		"/orders/{link}": last(w.server.Post.OrdersLink("carla@buyer.test")), "/c/{code}": {"EARLY"},
		"{event}": {shoptest.Event}, "{purchase}": {purchase}, "{number}": {fmt.Sprint(invoice.number)},
		"{chart}": {"hall"}, "{batch}": {"friends"}, "{file...}": {"chart"}, "{$}": {""},
	}
	return w
}

// send sends a request, and checks that the answer has one of the statuses.
func (w *walk) send(u *walker, method, path, rest string, want ...int) {
	w.Helper()
	got, _ := u.sendAsItIs(method, w.shop+path, u.header+rest, slices.Contains(brokenBodies, rest))
	if !slices.Contains(want, got) {
		w.Errorf("%s: %s %.100s with %.200q: %d, want %d", u.name, method, path, rest, got, want)
	}
}

// split returns the method and the path of a pattern. It tries POST on a route that takes all methods.
func split(pattern string) (method, path string) {
	if method, path, has := strings.Cut(pattern, " "); has {
		return method, path
	}
	return "POST", pattern
}

// tryLimits sends what is outside a route's limits, as a user who may use the route.
func (w *walk) tryLimits(u *walker, method, path string, body form.Body) {
	w.Helper()
	long := strings.Repeat("x", form.URLBytes/2)
	switch {
	case method != "GET" && !body.IsRaw:
		w.send(u, method, path, wholeForm("sure=yes&"+long+"=1"), http.StatusUnprocessableEntity)
	case !body.IsRaw || !body.IsLinked: // else the field is dropped, and a node gets the request
		w.send(u, method, path+"?q="+long+"%00&ticket=%00", "\r\n", http.StatusUnprocessableEntity)
	}
	if method == "GET" {
		return
	}
	w.send(u, method, path, announcedForm(body.Bytes+1), http.StatusRequestEntityTooLarge)
	bodies := brokenBodies[:1]
	if u.isFirst {
		bodies = brokenBodies
		w.send(u, method, path, announcedForm(body.Bytes), http.StatusContinue)
	}
	for _, broken := range bodies {
		w.send(u, method, path, broken, http.StatusBadRequest)
	}
}

// tryURL sends a URL that is one byte too long.
func (w *walk) tryURL(u *walker, method, path string, body form.Body) {
	w.Helper()
	most := form.URLBytes
	if body.HasLongURL {
		most = form.LongURLBytes
	}
	w.send(u, method, path+"?"+strings.Repeat("x", most-len(path)), wholeForm("sure=yes"), http.StatusRequestURITooLong)
}

// endedLinks are the routes that take a wrong link for a link that has ended, and say so.
var endedLinks = map[string]int{
	"GET /news/{link}": http.StatusOK, "POST /news/{link}": http.StatusSeeOther,
	"GET /members/{link}": http.StatusSeeOther,
}

func (w *walk) tryBuyers(route site.Route) {
	method, pattern := split(route.Pattern)
	paths, whole := fillWildcards(pattern, w.valid), wholeForm("sure=yes&mail=eve%40buyer.test")
	for _, u := range w.walkers {
		for _, path := range paths {
			w.tryURL(u, method, path, route.Body)
			w.tryLimits(u, method, path, route.Body)
		}
	}
	nobody := w.walkers[0]
	switch route.Who {
	case site.ByLink:
		valid := w.valid[pattern[:strings.Index(pattern, "{link}")]+"{link}"]
		forged, _, _ := strings.Cut(strings.Join(valid, "."), ".")
		path := fillWildcards(strings.Replace(pattern, "{link}", forged+".forged", 1), w.valid)[0]
		want, explains := endedLinks[route.Pattern]
		if !explains {
			want = http.StatusNotFound
		}
		w.send(nobody, method, path, whole, want)
		if route.Body.Bytes > 1<<20 { // a stranger's long body is not read
			w.send(nobody, method, path, announcedForm(route.Body.Bytes), want)
		}
	case site.Provider:
		w.send(nobody, method, paths[0], whole, http.StatusBadRequest)
	case site.ByNodes:
		if method == "GET" && route.Scope == site.Announced {
			w.send(nobody, method, paths[0], "\r\n", http.StatusUnauthorized)
		}
	case site.Anybody:
		if method == "GET" {
			answer, err := nobody.http.Get(w.shop + paths[0]) // and the page to which it leads
			succeeds(w.T, err)
			page, err := io.ReadAll(answer.Body)
			succeeds(w.T, errors.Join(err, answer.Body.Close()))
			if all := string(page) + answer.Request.URL.Path; answer.StatusCode >= 500 ||
				strings.Contains(all, secretEvent) || strings.Contains(all, secretTitle) {
				w.Errorf("%s: %s %s", paths[0], answer.Status, all)
			}
		}
	default:
		w.Errorf("%s: the test does not know the users %q", route.Pattern, route.Who)
	}
	if hidden := strings.NewReplacer("{event}", secretEvent, "{show}", secretEvent).Replace(pattern); hidden != pattern {
		switch path := fillWildcards(hidden, w.valid)[0]; {
		case route.Scope == site.NoEvents: // it leads on without a look at the event
			w.send(nobody, method, path, whole, http.StatusSeeOther)
		case route.Scope != site.Rooms:
			w.send(nobody, method, strings.Replace(path, secretEvent, "no%20key", 1), whole, http.StatusNotFound)
			fallthrough
		case method == "GET": // the draft has no room
			w.send(nobody, method, path, whole, http.StatusNotFound)
		}
	}
}

// refusals returns the statuses with which a staff's route may refuse a user; nil = the user may use it.
func (w *walk) refusals(u *walker, route desk.Route) []int {
	if route.Role == desk.Manager { // this shop has one organiser
		route.Role = desk.Operator
	}
	switch {
	case route.Role == desk.Everybody, route.Role == "help_desk" && u.header != "":
		return nil
	case u.roles == nil && strings.HasPrefix(route.Pattern, "GET "):
		return []int{http.StatusSeeOther} // to the sign-in
	case u.roles == nil, route.Role == "help_desk":
		return []int{http.StatusUnauthorized}
	case route.Role != "any" && !slices.Contains(u.roles, route.Role):
		return []int{http.StatusForbidden}
	case route.Role == desk.AnyRole && route.Guard != "": // only a person has passkeys
		return []int{http.StatusForbidden}
	}
	isFor := u.event == ""
	switch route.Scope {
	case desk.Filtered:
		isFor = true
	case desk.OfEvent, desk.OfShow, desk.OfOrder, desk.OfInvoice:
		isFor = isFor || u.event == shoptest.Event
	case desk.OfCodes, desk.OfChart, desk.OfChoice, desk.OfShop:
	default:
		w.Fatalf("%s: the test does not know the scope %q", route.Pattern, route.Scope)
	}
	if isFor {
		return nil
	}
	return []int{http.StatusForbidden, http.StatusNotFound}
}

func (w *walk) tryStaff(route desk.Route) {
	method, pattern := split(route.Pattern)
	path := fillWildcards(pattern, w.valid)[0]
	for _, u := range w.walkers {
		w.tryURL(u, method, path, route.Body)
		switch want := w.refusals(u, route); {
		case route.Pattern == "/staff/":
			w.send(u, method, "/staff/nothing", brokenBodies[0], http.StatusNotFound)
		case want == nil:
			w.tryLimits(u, method, path, route.Body)
		case route.Scope == desk.OfChoice: // the form names the event
			w.send(u, method, path+"?for=booth", wholeForm("sure=yes"), want...)
		default:
			if w.send(u, method, path, wholeForm("sure=yes"), want...); method != "GET" { // a stranger's body is not read
				w.send(u, method, path, announcedForm(route.Body.Bytes), want...)
			}
		}
	}
}

// Its address may be printed or shared before the prices are known.
func TestAnEventWithoutPricesSaysThatItIsNotOnSale(t *testing.T) {
	s := open(t)
	_, err := s.core.PutEvent(t.Context(), "soon", client.Settings{
		Chart: "hall", Name: new("Soon"), Currency: "CHF", State: "on_sale",
	})
	succeeds(t, err)
	if page := newBuyer(t).get(s.shop+"/e/soon").says("Soon", "not on sale").page; strings.Contains(page, "ld+json") {
		t.Errorf("it is described for search engines: %s", page)
	}
	if answer, _ := s.fetch(t, "/v1/events/soon"); answer.StatusCode != http.StatusNotFound {
		t.Errorf("its prices: %s", answer.Status)
	}
}

// A room promises that nobody loses a place while its event is a draft.
func TestVisitorsQueueForADraftThatHasARoom(t *testing.T) {
	s := open(t)
	_, err := s.core.PutEvent(t.Context(), secretEvent, client.Settings{Chart: "hall", Currency: "CHF", State: "draft"})
	succeeds(t, err)
	_, err = s.core.PutRoom(t.Context(), secretEvent, client.RoomSettings{Mode: "fifo"})
	succeeds(t, err)
	for path, want := range map[string]int{"/room/": http.StatusOK, "/e/": http.StatusNotFound} {
		if answer, _ := s.fetch(t, path+secretEvent); answer.StatusCode != want {
			t.Errorf("%s: %s", path, answer.Status)
		}
	}
}

// Each route is tried by each kind of user with requests that its line must refuse, so none may change anything.
func TestEveryRouteKeepsToItsLine(t *testing.T) {
	w := beginWalk(t)
	before := allRows(t, w.db)
	declared := []string{"/", "/staff/"} // the addresses without a page, and the way to the staff's routes
	for _, route := range storefront.AllRoutes(w.server) {
		if declared = append(declared, route.Pattern); route.Scope == "" || route.Body.Bytes <= 0 {
			t.Fatalf("%s lacks a scope or a largest body", route.Pattern)
		}
		w.tryBuyers(route)
	}
	for _, route := range staff.AllRoutes() {
		if declared = append(declared, route.Pattern); route.Role == "" || route.Scope == "" || route.Body.Bytes <= 0 {
			t.Fatalf("%s lacks a role, a scope or a largest body", route.Pattern)
		}
		w.tryStaff(route)
	}
	w.tryURL(w.walkers[0], "GET", "/nothing", form.Small)
	w.send(w.walkers[0], "POST", "/nothing", brokenBodies[0], http.StatusNotFound)
	refusesFiles(t, w.shop)

	served := slices.Concat(storefront.Mux(w.server).Patterns(), (&desk.Server{}).Serve(staff.AllRoutes()).Patterns())
	slices.Sort(served)
	if slices.Sort(declared); !slices.Equal(served, declared) || len(served) < 200 {
		t.Errorf("of %d routes, some have no line: %s", len(served), cmp.Diff(declared, served))
	}
	if diff := cmp.Diff(before, allRows(t, w.db)); diff != "" || len(before["purchases"]) == 0 {
		t.Errorf("with %d purchases: %s", len(before["purchases"]), diff)
	}
}
