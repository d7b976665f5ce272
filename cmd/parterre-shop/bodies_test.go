package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/helpdesk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/post"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/store/storetest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
)

const asForm = "Content-Type: application/x-www-form-urlencoded\r\n"

// sendAndStop sends a request line, the browser's cookies and the rest as it is. Then it stops sending, and returns the
// answer.
func (b *buyer) sendAndStop(method, address, rest string) (status int, page string) {
	b.t.Helper()
	to, err := url.Parse(address)
	if err != nil {
		b.t.Fatal(err)
	}
	conn, err := net.Dial("tcp", to.Host)
	if err != nil {
		b.t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	head := fmt.Sprintf("%s %s HTTP/1.1\r\nHost: %s\r\n", method, to.RequestURI(), to.Host)
	for _, cookie := range b.http.Jar.Cookies(to) {
		head += "Cookie: " + cookie.String() + "\r\n"
	}
	_ = conn.SetDeadline(time.Now().Add(patience))
	_, _ = io.WriteString(conn, head+rest) // the answer is then missing
	_ = conn.(*net.TCPConn).CloseWrite()
	answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		b.t.Fatalf("%s %s: %v", method, address, err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, _ := io.ReadAll(answer.Body) // the caller checks it
	return answer.StatusCode, string(text)
}

// losesSignal sends the header of a form, and none of its fields.
func (b *buyer) losesSignal(address, fields string) {
	b.t.Helper()
	status, page := b.sendAndStop("POST", address, fmt.Sprintf("%sContent-Length: %d\r\n\r\n", asForm, len(fields)))
	if status != http.StatusBadRequest || !strings.Contains(page, "nothing was done") {
		b.t.Errorf("%s: %d %s", address, status, page)
	}
}

// sellDonations offers a donation of 10 francs in every cart.
func (s *street) sellDonations(t *testing.T) (manager *plainBrowser) {
	t.Helper()
	manager = s.signIn(t, "/staff/", s.key(t, "olga", "planner", "box_office", "gate"))
	(&showHouse{street: s, plainBrowser: manager}).sell("Friends", "Kind of offer", "A donation", "Price of a place", "10")
	return manager
}

// subscribe returns the page on which a visitor of a sold-out event confirms the wish for mails.
func (s *street) subscribe(t *testing.T) (order *buyer, question string) {
	t.Helper()
	booth := openBooth(t, s)
	order = buyBooth(t, booth)
	newBuyer(t).get(booth).sees("Sold out").askForPlaces("ben@buyer.test")
	return order, s.question(t, "ben@buyer.test")
}

// An empty form would mean no.
func TestAYesThatBreaksOffKeepsTheSubscriber(t *testing.T) {
	_, question := open(t).subscribe(t)
	ben := newBuyer(t)
	ben.losesSignal(question, "yes=1")
	ben.get(question).send("Yes", url.Values{}).says("email you when tickets")
}

// An empty form would mean the suggested amount.
func TestARemovalThatBreaksOffDoesNotRaiseTheDonation(t *testing.T) {
	s := open(t)
	s.sellDonations(t)
	dora := newBuyer(t).choose(s, "1").sees("Your donation in CHF")
	dora.send("Donate", url.Values{"donation": {"2"}}).sees("CHF\u00a052.00")
	cart := s.shop + dora.at.Path
	dora.losesSignal(cart+"/donate", "remove=1")
	dora.get(cart).says("CHF\u00a052.00")
}

// stillCopy ends a shop, and serves its database with a copy that does nothing in the background, so only requests
// change it. The test fails if the copy asks the cluster for a change, or the payment provider for anything.
func (s *street) stillCopy(t *testing.T) (address string, db *store.Store, routes []string) {
	t.Helper()
	db = s.openBooks(t)
	s.stop()
	node := proxy(t, s.node, func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodGet || r.Header.Get("Stripe-Version") != "" {
			t.Errorf("the shop has sent %s %s", r.Method, r.URL)
		}
		return false
	})
	c := &config{
		url: s.url, name: s.name, endpoints: []string{node}, log: s.log, zone: s.zone, returns: s.returns,
		provider:   &stripe.Client{URL: node, WebhookSecret: s.bank.WebhookSecret, HTTP: http.DefaultClient},
		mailServer: s.mailServer, from: s.from, helpDesk: &helpdesk.Desk{URL: node, Secret: "desk"},
	}
	core, err := cli.Client("test", c.endpoints, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(core.Close)
	c.core = core.As(s.key(t, "copy", "box_office", "planner"))
	server, err := c.build(db)
	if err != nil {
		t.Fatal(err)
	}
	front := httptest.NewServer(server.Handler())
	t.Cleanup(front.Close)
	return front.URL, db, slices.Concat(server.Routes().Patterns(), (&staff.Server{}).Routes().Patterns())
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
	if storetest.OnPostgres {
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

// badBodies are the ends of requests, with the statuses that refuse them.
var badBodies = map[string]int{
	asForm + "Content-Length: 20\r\n\r\n":                            http.StatusBadRequest,
	asForm + "Content-Length: 20\r\n\r\nsure=yes&":                   http.StatusBadRequest,
	asForm + "Transfer-Encoding: chunked\r\n\r\n8\r\nsure=yes\r\n":   http.StatusBadRequest,
	"Content-Type: application/json\r\nContent-Length: 20\r\n\r\n[]": http.StatusBadRequest,
	asForm + "Content-Length: 1000000000\r\n\r\n":                    http.StatusRequestEntityTooLarge,
	"Content-Type: multipart/form-data; boundary=b\r\nContent-Length: 200\r\n\r\n" +
		"--b\r\nContent-Disposition: form-data; name=sure\r\n\r\nyes\r\n--b\r\n": http.StatusBadRequest,
}

var wildcard = regexp.MustCompile(`\{[^}]*\}`)

func TestNoRouteActsOnABodyThatBreaksOff(t *testing.T) {
	s := open(t)
	olga := s.sellDonations(t)
	olga.open(gatePath + "/stewards")
	olga.press("Show a code")
	_, news := s.subscribe(t)
	cart := newBuyer(t).choose(s, "1").sees("Your donation in CHF")
	order := newBuyer(t).buy(s, "carla", "2")
	orderLink := strings.TrimPrefix(order.at.Path, "/o/")
	purchase, _, _ := strings.Cut(orderLink, ".")
	take := order.send("Create a link", url.Values{"ticket": order.tickets()[:1]}).link("/take/")
	gina := s.signIn(t, "/staff/", s.keyFor(t, "gina", []string{shoptest.Parking}, "box_office")).buyer
	shop, db, routes := s.stillCopy(t)
	batch := &codes.Code{Kind: codes.Plain, Name: "FRIENDS", Batch: "friends", Percent: 1000}
	if err := codes.Make(db, batch); err != nil {
		t.Fatal(err)
	}
	last := func(address string) string { return address[strings.LastIndex(address, "/")+1:] }
	// A wildcard is looked up with the path before it, and then alone.
	valid := map[string][]string{
		"/o/{link}": {last(cart.at.Path), orderLink}, "/take/{link}": {last(take)}, "/news/{link}": {last(news)},
		"/letters/{link}":       {last((&post.Post{Store: db, Tickets: &ticket.Maker{}}).LettersLink("carla@buyer.test"))},
		"/staff/steward/{code}": {last(stewardsLink.FindString(olga.page))},
		"{event}":               {shoptest.Event}, "{purchase}": {purchase},
		"{chart}": {"hall"}, "{batch}": {batch.Batch}, "{file...}": {"chart", "check"},
	}
	before, tried := allRows(t, db), 0
	for _, route := range routes {
		method, pattern, hasMethod := strings.Cut(route, " ")
		if !hasMethod {
			method, pattern = "POST", route
		}
		if method == "GET" {
			continue
		}
		tried++
		for _, path := range fillWildcards(pattern, valid) {
			for body, want := range badBodies {
				if route == "/" || route == "/staff/" { // these are the addresses without a page
					want = http.StatusNotFound
					path = route + "nothing"
				}
				if got, page := olga.sendAndStop(method, shop+path, "Authorization: Bearer desk\r\n"+body); got != want {
					t.Errorf("%s %s with %q: %d, want %d: %.200s", method, path, body, got, want, page)
				}
			}
		}
	}
	if diff := cmp.Diff(before, allRows(t, db)); diff != "" || tried < 80 || len(before["purchases"]) == 0 {
		t.Errorf("after %d routes, with %d purchases: %s", tried, len(before["purchases"]), diff)
	}

	t.Run("a stranger's long body is not read", func(t *testing.T) {
		const waits = asForm + "Content-Length: 2000000\r\nExpect: 100-continue\r\n\r\n"
		for path, want := range map[string]int{
			"/orders":                      http.StatusRequestEntityTooLarge,
			"/o/other/checkout":            http.StatusRequestEntityTooLarge,
			"/staff/sign-in":               http.StatusRequestEntityTooLarge,
			"/o/other/answers":             http.StatusNotFound,
			"/o/" + orderLink + "/answers": http.StatusContinue,
		} {
			if got, _ := newBuyer(t).sendAndStop("POST", shop+path, waits); got != want {
				t.Errorf("%s: %d, want %d", path, got, want)
			}
		}
	})

	t.Run("an upload is not read before its sender is known", func(t *testing.T) {
		const waits = "Content-Type: multipart/form-data; boundary=b\r\nContent-Length: 1000\r\nExpect: 100-continue\r\n\r\n"
		olga.t = t
		gina.t = t
		for _, c := range []struct {
			sender *buyer
			path   string
			want   int
		}{
			{olga.buyer, "/staff/new-event", http.StatusContinue},
			{newBuyer(t), "/staff/new-event", http.StatusUnauthorized},
			{gina, "/staff/new-event", http.StatusForbidden},
			{gina, "/staff/bank", http.StatusForbidden},
		} {
			if got, _ := c.sender.sendAndStop("POST", shop+c.path, waits); got != c.want {
				t.Errorf("%s: %d, want %d", c.path, got, c.want)
			}
		}
	})
}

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

// Mail programs are careless with the body. The example in RFC 8058, 8.3 is itself no valid multipart form.
func TestAMailProgramUnsubscribesWithAnyWholeBody(t *testing.T) {
	s := open(t)
	_, question := s.subscribe(t)
	letters := (&post.Post{Store: s.openBooks(t), Tickets: &ticket.Maker{URL: s.shop}}).LettersLink("ben@buyer.test")
	ben := newBuyer(t)
	ben.get(question).send("Yes", url.Values{}).says("email you when tickets")
	for header, body := range map[string]string{
		"":                             "List-Unsubscribe=One-Click",
		"Content-Type: text/plain\r\n": "List-Unsubscribe=One-Click",
		"Content-Type: multipart/form-data; boundary=---b\r\n": "---b\r\n" +
			"Content-Disposition: form-data; name=\"List-Unsubscribe\"\r\n\r\nOne-Click\r\n---b--",
	} {
		for _, address := range []string{question, letters} {
			rest := fmt.Sprintf("%sContent-Length: %d\r\n\r\n%s", header, len(body), body)
			if got, _ := newBuyer(t).sendAndStop("POST", address, rest); got != http.StatusOK {
				t.Errorf("%s with %q: %d", address, header, got)
			}
		}
	}
	ben.get(question).says("You are off the list")
}
