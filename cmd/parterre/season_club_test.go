package main

// This file has the helpers of the tests of `parterre season sync`.

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// ground is a chart with a row of seats, a table that is sold whole, one that is sold by the seat, and a terrace.
const ground = `{"categories": [{"key": "1", "name": "All"}],
	"sections": [{"key": "A", "category": "1", "rows": [{"key": "1", "seats": {"count": 150, "y": 5, "dx": 1}}]}],
	"tables": [{"key": "Box", "category": "1", "seats": 4, "book": "whole", "x": 1, "y": 20},
		{"key": "T", "category": "1", "seats": 2, "book": "seat", "x": 20, "y": 20}],
	"areas": [{"key": "Kop", "category": "1", "capacity": 200}]}`

// club is a group of events: a season and its matches. Its methods take the events' names without the group.
type club struct {
	*testing.T
	api      *client.Client
	endpoint string // for the command
	group    string
	matches  []string
	cache    string
}

func newClub(t *testing.T, p *processes, group string, matches ...string) *club {
	c := &club{T: t, api: p.api, endpoint: p.Endpoints()[0], group: group, cache: t.TempDir()}
	c.ok(c.api.PutChart(t.Context(), "ground", client.Drawing(ground)))
	c.ok(c.api.PutEvent(t.Context(), c.event("season"), client.Settings{
		Chart: "ground", Currency: "GBP", Prices: map[string]int64{"1": 57_000}, State: "on_sale",
		TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child"}},
	}))
	for _, match := range matches {
		c.addMatch(match)
	}
	return c
}

func (c *club) ok(_ any, err error) {
	c.Helper()
	noError(c.T, err)
}

func (c *club) event(name string) string { return c.group + ":" + name }

// addMatch makes a draft whose allotment "season" has all seats and tables, and half of the terrace.
func (c *club) addMatch(name string) {
	c.ok(c.api.PutEvent(c.Context(), c.event(name), client.Settings{
		Chart: "ground", Currency: "GBP", Prices: map[string]int64{"1": 4_500}, State: "draft",
		TicketTypes: []client.TicketType{{Key: "adult"}, {Key: "child"}},
		Fees:        []client.Fee{{Key: "booking", Per: "order", Amount: 150, PaidOnly: true}},
	}))
	for _, places := range []client.AllottedPlaces{{Where: &client.Where{}}, {Selection: terrace(100)}} {
		c.ok(c.api.PutAllotment(c.Context(), c.event(name), "season", client.AllotmentRequest{Add: &places}))
	}
	c.matches = append(c.matches, name)
}

func seatsNamed(labels ...string) client.Selection { return client.Selection{Seats: labels} }

func terrace(quantity int) client.Selection {
	return client.Selection{Areas: []client.AreaQuantity{{Area: "Kop", Quantity: quantity}}}
}

// sell sells places of the season, or of a match's allotment.
func (c *club) sell(event, buyer string, places client.Selection) *client.Order {
	c.Helper()
	sale := client.SaleRequest{Buyer: buyer, Selection: places, Override: true}
	if event != "season" {
		sale.Allotments = []string{"season"}
	}
	order, err := c.api.Sell(c.Context(), c.event(event), sale)
	noError(c.T, err)
	return order
}

// pass splits the first ticket of an order off, for a buyer.
func (c *club) pass(order *client.Order, buyer string) *client.Order {
	c.Helper()
	split := client.OrderSplitRequest{Tickets: []string{order.Places[0].Ticket}, Buyer: buyer}
	part, err := c.api.SplitOrder(c.Context(), order.Event, order.Order, split)
	noError(c.T, err)
	return part
}

func (c *club) change(order *client.Order, change client.OrderChangeRequest) *client.Order {
	c.Helper()
	change.Override = true
	changed, err := c.api.ChangeOrder(c.Context(), order.Event, order.Order, change)
	noError(c.T, err)
	return changed
}

func (c *club) cancel(order *client.Order) {
	c.Helper()
	c.ok(c.api.CancelOrder(c.Context(), order.Event, order.Order))
}

func (c *club) orders(event string, query client.ListQuery) (all []*client.Order) {
	c.Helper()
	query.Limit = 1_000
	for order, err := range c.api.AllOrders(c.Context(), c.event(event), query) {
		noError(c.T, err)
		all = append(all, order)
	}
	return all
}

// orderFor returns a match's only order for the first ticket of a season order.
func (c *club) orderFor(match string, card *client.Order) *client.Order {
	c.Helper()
	orders := c.orders(match, client.ListQuery{Reference: card.Places[0].Ticket})
	if len(orders) != 1 {
		c.Fatalf("%s has %d orders for %s", match, len(orders), card.Places[0].Ticket)
	}
	return orders[0]
}

// wantTickets compares a match's valid tickets, each written as buyer=place.
func (c *club) wantTickets(match, want string) {
	c.Helper()
	var tickets []string
	for _, order := range c.orders(match, client.ListQuery{}) {
		for _, p := range order.Places {
			tickets = append(tickets, order.Buyer+"="+p.Seat+p.Table+p.Area)
		}
	}
	slices.Sort(tickets)
	if got := strings.Join(tickets, " "); got != want {
		c.Fatalf("%s has the tickets %q, want %q", match, got, want)
	}
}

func (c *club) revision(event string) uint64 {
	c.Helper()
	e, err := c.api.Event(c.Context(), c.event(event), client.Strong())
	noError(c.T, err)
	return e.Revision
}

func (c *club) syncArgs(flags ...string) []string {
	args := []string{"season", "sync", c.event("season")}
	for _, match := range c.matches {
		args = append(args, c.event(match))
	}
	return slices.Concat(args, []string{"--endpoints", c.endpoint, "--cache", c.cache}, flags)
}

// syncWith runs the command, checks its exit code and a part of its output, and returns all output.
func (c *club) syncWith(wantCode int, want string, flags ...string) string {
	c.Helper()
	code, out, errs := call(c.T, c.syncArgs(flags...)...)
	if code != wantCode || !strings.Contains(out+errs, want) {
		c.Fatalf("exit code %d, want %d and %q:\n%s%s", code, wantCode, want, out, errs)
	}
	return out + errs
}

// sync runs the command, and checks its counts. Further runs must change nothing, with and without the checkpoint.
func (c *club) sync(sold, cancelled int, flags ...string) {
	c.Helper()
	c.syncWith(cli.ExitOK, fmt.Sprintf("Orders: %d sold, %d cancelled.", sold, cancelled), flags...)
	c.syncWith(cli.ExitOK, "Orders: 0 sold, 0 cancelled.", flags...)
	c.syncWith(cli.ExitOK, "Orders: 0 sold, 0 cancelled.", append(flags, "--cache", c.TempDir())...)
}

// through returns the club with a proxy between the command and the node. The handler calls pass to forward a request.
func (c *club) through(handle func(r *http.Request, pass func())) *club {
	target, err := url.Parse(c.endpoint)
	noError(c.T, err)
	proxy := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) }}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// The answer is sent only when the handler has returned.
		answer := httptest.NewRecorder()
		handle(r, func() { proxy.ServeHTTP(answer, r) })
		for name, values := range answer.Header() {
			w.Header()[name] = values
		}
		w.WriteHeader(answer.Code)
		_, _ = answer.Body.WriteTo(w)
	}))
	c.Cleanup(server.Close)

	proxied := *c
	proxied.endpoint = server.URL
	return &proxied
}

func isBatch(r *http.Request) bool { return r.URL.Path == "/v1/batch" }

// syncUntilKilled runs the command as a process, and kills it when its first batch is decided but not answered. That
// batch waits until meanwhile has returned. The trial of a handover does not count.
func (c *club) syncUntilKilled(meanwhile func()) {
	c.Helper()
	arrived := make(chan func(), 1)
	killed := make(chan struct{})
	defer close(killed)
	proxied := c.through(func(r *http.Request, pass func()) {
		if !isBatch(r) {
			pass()
			return
		}

		// On a busy machine the run may give its request up and repeat it, while the first must still arrive.
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		*r = *r.WithContext(c.Context())
		r.Body = io.NopCloser(bytes.NewReader(body))
		if isTrial := bytes.Contains(body, []byte("if_cancelled")) && !bytes.Contains(body, []byte(`"cancel"`)); isTrial {
			pass()
			return
		}

		select {
		case arrived <- pass:
		default:
		}
		<-killed
	})

	binary, err := os.Executable()
	noError(c.T, err)
	process := exec.CommandContext(c.Context(), binary, proxied.syncArgs()...)
	noError(c.T, process.Start())
	exited := make(chan error, 1)
	go func() { exited <- process.Wait() }()

	select {
	case pass := <-arrived:
		meanwhile()
		pass()
	case err := <-exited:
		c.Fatalf("the run sent no batch: %v", err)
	}
	noError(c.T, process.Process.Kill())
	<-exited
}
