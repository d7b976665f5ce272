package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/httpapi/http1"
)

// arena is a small venue with everything that a chart can have.
const arena = `{"name": "Arena", "focal_point": {"x": 0, "y": 0},
 "categories": [{"key": "1", "name": "Front", "color": "#c0392b"}, {"key": "2", "name": "Standing"}],
 "sections": [{"key": "A", "name": "Block A", "category": "1",
   "rows": [{"key": "1", "seats": {"count": 20, "first": 1, "x": 10, "y": 30, "dx": 5, "dy": 0}},
            {"key": "2", "seats": [{"key": "1", "x": 10, "y": 40, "accessible": true}, {"key": "2", "x": 15, "y": 40}]}]}],
 "areas": [{"key": "Floor", "name": "Standing", "category": "2", "capacity": 100}],
 "tables": [{"key": "T1", "category": "1", "seats": 8, "book": "whole", "x": 0, "y": 0}]}`

const arenaSeats, arenaPlaces = 22, 22 + 1 + 100

// harness is a cluster with an HTTP server in front of every node, and a client whose every request and answer is held
// against the contract.
type harness struct {
	t       *testing.T
	cluster *clustertest.Cluster
	urls    []string
	http    *http.Client
	handler *Handler // of the last node
	*client.Client
}

func newHarness(t *testing.T, nodes int, change ...func(*Options)) *harness {
	t.Helper()
	var options []clustertest.Option
	if nodes == 1 {
		options = append(options, clustertest.Alone())
	}
	c := clustertest.Start(t, nodes, options...)
	c.Wait("the newest feature level", func() (bool, string) { // which takes longer if a node was out of reach meanwhile
		l := c.Node(0).FeatureLevel()
		return l.Level == l.Newest, l.Waits
	})
	if nodes > 1 {
		pinLeaders(c)
	}
	return harnessOf(t, c, nodes, change...)
}

// pinLeaders keeps each leadership where it is. A new cluster would balance them after a few seconds. A request that is
// under way then may get outcome_unknown in place of its refusal, and the harness repeats no request.
func pinLeaders(c *clustertest.Cluster) {
	node := c.Node(0)
	for partition := range uint32(node.Partitions()) {
		c.Wait("a pinned leader", func() (bool, string) {
			err := node.Transfer(context.Background(), partition, c.Name(c.LeaderOf(partition)))
			return err == nil, fmt.Sprint(err)
		})
	}
}

func harnessOf(t *testing.T, c *clustertest.Cluster, nodes int, change ...func(*Options)) *harness {
	t.Helper()
	h := &harness{t: t, cluster: c}
	for i := range nodes {
		o := Options{
			Node: pausing{Node: h.cluster.Node(i)}, NodeName: h.cluster.Name(i), Version: "test",
			Logger: slog.New(slog.NewTextHandler(io.Discard, &slog.HandlerOptions{Level: slog.LevelDebug})),
			Limits: Limits{RequestTimeout: 3 * time.Minute}, // a busy machine may elect more than once
		}
		for _, c := range change {
			c(&o)
		}
		h.handler = New(o)
		server := serveBy(t, h.handler, byNetHTTP() || i%2 == 1)
		h.urls = append(h.urls, server.URL)
	}
	h.http, h.Client = newTestClient(t, h.urls)
	return h
}

// pausing is a node that was just paused only if a test says so. On a busy machine the race detector stalls the process
// for seconds, and the harness repeats no refused request.
type pausing struct {
	*cluster.Node
	justResumed bool
}

func (p pausing) JustResumed() bool { return p.justResumed }

// byNetHTTP reports whether all tests run without package http1. Otherwise every second node of a cluster does.
func byNetHTTP() bool { return os.Getenv("PARTERRE_TEST_NET_HTTP") != "" }

// serve starts the server that a node would use.
func serve(t *testing.T, handler http.Handler) *httptest.Server {
	return serveBy(t, handler, byNetHTTP())
}

func serveBy(t *testing.T, handler http.Handler, netHTTP bool) *httptest.Server {
	server := httptest.NewUnstartedServer(nil)
	server.Config = NewServer(handler)
	if !netHTTP {
		together := http1.Together{Serve: ServeTogether, ReadsWhole: ReadsWhole}
		if api, ok := handler.(*Handler); ok {
			together.Group = api.Group
		}
		server.Listener = http1.Listen(server.Listener, server.Config, together)
	}
	server.Start()
	t.Cleanup(server.Close)
	return server
}

func newTestClient(t *testing.T, urls []string) (*http.Client, *client.Client) {
	t.Helper()
	transport := &http.Transport{MaxIdleConnsPerHost: 64}
	t.Cleanup(transport.CloseIdleConnections)
	checked := &http.Client{Transport: &contractChecker{t: t, next: transport}}
	c, err := client.New(client.Options{Endpoints: urls, HTTP: checked, Attempts: 1})
	if err != nil {
		t.Fatal(err)
	}
	return checked, c
}

// opening puts the arena and an event of it on sale.
func (h *harness) opening(event string, change ...func(*client.Settings)) {
	h.t.Helper()
	_, err := h.PutChart(h.ctx(), "arena", client.Drawing(arena))
	h.ok(err)
	s := client.Settings{
		Chart: "arena", Currency: "CHF", Prices: map[string]int64{"1": 12000, "2": 6500},
		State: "on_sale",
	}
	for _, c := range change {
		c(&s)
	}
	_, err = h.PutEvent(h.ctx(), event, s)
	h.ok(err)
}

func (h *harness) ctx() context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	h.t.Cleanup(cancel)
	return ctx
}

func (h *harness) ok(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

// refused requires a problem of that code and returns it.
func (h *harness) refused(err error, code string) *client.Problem {
	h.t.Helper()
	if client.CodeOf(err) != code {
		h.t.Fatalf("got %v, want %s", err, code)
	}
	p := err.(*client.Problem)
	if want := problemKinds[code].status; p.Status != want {
		h.t.Fatalf("%s has status %d, want %d", code, p.Status, want)
	}
	return p
}

// refusedField requires an invalid body with that field among its errors.
func (h *harness) refusedField(err error, field string) {
	h.t.Helper()
	p := h.refused(err, client.CodeInvalid)
	for _, e := range p.Errors {
		if e.Field == field && e.Reason != "" {
			return
		}
	}
	h.t.Fatalf("got %+v, want an error at %s", p.Errors, field)
}

// revision returns the event's current revision, by a strong read.
func (h *harness) revision(event string) uint64 {
	h.t.Helper()
	e, err := h.Event(h.ctx(), event, client.Strong())
	h.ok(err)
	return e.Revision
}

// reply is an answer as it came.
type reply struct {
	status int
	header http.Header
	body   []byte
}

// problem parses the reply as a problem.
func (r *reply) problem(t *testing.T) *client.Problem {
	t.Helper()
	p := &client.Problem{}
	if err := json.Unmarshal(r.body, p); err != nil || r.header.Get("Content-Type") != "application/problem+json" {
		t.Fatalf("no problem: %d %s %q", r.status, r.header.Get("Content-Type"), r.body)
	}
	return p
}

// raw sends a request as given to the first node; headers are "Name: value".
func (h *harness) raw(method, path, body string, headers ...string) *reply {
	h.t.Helper()
	return h.rawBody(method, path, strings.NewReader(body), headers...)
}

func (h *harness) rawBody(method, path string, body io.Reader, headers ...string) *reply {
	h.t.Helper()
	if r, ok := body.(*strings.Reader); ok && r.Len() == 0 {
		body = nil
	}
	r, err := http.NewRequestWithContext(h.ctx(), method, h.urls[0]+path, body)
	h.ok(err)
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Add(name, value)
	}
	answer, err := h.http.Do(r)
	h.ok(err)
	defer func() { _ = answer.Body.Close() }()
	read, err := io.ReadAll(answer.Body)
	h.ok(err)
	if answer.Header.Get("Content-Type") != mediaMsgpack { // its last number may look like a space
		read = bytes.TrimSpace(read)
	}
	return &reply{status: answer.StatusCode, header: answer.Header, body: read}
}

const (
	asJSON    = "Content-Type: application/json"
	asMsgpack = "Content-Type: application/msgpack"
	inMsgpack = "Accept: application/msgpack"
)

func seats(labels ...string) client.Selection { return client.Selection{Seats: labels} }

func ptr[T any](v T) *T { return &v }
