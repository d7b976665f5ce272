package httpapi

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/ops"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/client"
)

// key makes an API key and returns its text.
func (h *harness) key(k access.Key) string {
	h.t.Helper()
	text := k.MakeSecret()
	// A slow node may take longer than one call waits for it.
	h.cluster.Wait("all nodes to know a key", func() (bool, string) {
		_, waits, err := h.cluster.Node(0).PutKey(h.ctx(), k)
		h.ok(err)
		return len(waits) == 0, fmt.Sprint(waits)
	})
	return text
}

// revoke deletes an API key at all nodes.
func (h *harness) revoke(name string) {
	h.t.Helper()
	h.cluster.Wait("all nodes to forget a key", func() (bool, string) {
		waits, err := h.cluster.Node(0).DeleteKey(h.ctx(), name)
		h.ok(err)
		return len(waits) == 0, fmt.Sprint(waits)
	})
}

// with returns a client that sends a key or token.
func (h *harness) with(key string) *client.Client {
	h.t.Helper()
	c, err := client.New(client.Options{Endpoints: h.urls, HTTP: h.http, Attempts: 1, Key: key})
	h.ok(err)
	return c
}

func TestARequestIsRefusedThatItsKeyDoesNotAllow(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	h.opening("other")
	seller := h.with(h.key(access.Key{Name: "shop", Roles: []string{"seller"}, Events: []string{"opening"}}))

	_, err := h.Event(h.ctx(), "opening")
	h.refused(err, codeKeyRequired)
	_, err = h.with("ptk_nobody").Event(h.ctx(), "opening")
	h.refused(err, codeKeyUnknown)
	_, err = seller.Hold(h.ctx(), "opening", client.HoldRequest{Selection: seats("A-1-1")})
	h.ok(err)
	_, err = seller.Hold(h.ctx(), "other", client.HoldRequest{Selection: seats("A-1-1")})
	h.refused(err, codeNotAllowed)
	_, err = seller.Block(h.ctx(), "opening", seats("A-1-2"))
	h.refused(err, codeNotAllowed)
	if r := h.raw(http.MethodGet, "/v1/events", ""); r.header.Get("WWW-Authenticate") != "Bearer" {
		t.Errorf("%v", r.header)
	}
}

func TestAKeyCountsUntilItExpires(t *testing.T) {
	var ahead atomic.Int64
	h := newHarness(t, 1, func(o *Options) {
		o.Clock = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	})
	reader := h.with(h.key(access.Key{Name: "today", Roles: []string{"reader"}, ExpiresAt: time.Now().Add(time.Hour)}))
	_, err := reader.Events(h.ctx(), client.Page{})
	h.ok(err)
	ahead.Store(int64(time.Hour))
	_, err = reader.Events(h.ctx(), client.Page{})
	h.refused(err, codeKeyExpired)
}

func TestAKeyIsMadeChangedAndRevoked(t *testing.T) {
	h := newHarness(t, 2)
	made, err := h.PutKey(h.ctx(), "ops", client.KeySettings{Roles: []string{"operator"}})
	h.ok(err)
	operator := h.with(made.Secret)
	shop, err := operator.PutKey(h.ctx(), "shop", client.KeySettings{Roles: []string{"reader"}, Events: []string{"a"}})
	h.ok(err)
	if shop.CreatedBy != "ops" || shop.Secret == "" {
		t.Errorf("%+v", shop)
	}
	_, err = h.with(shop.Secret).PutKey(h.ctx(), "shop", client.KeySettings{Roles: []string{"operator"}})
	h.refused(err, codeNotAllowed)

	var m client.Meta
	var changed *client.Key
	h.cluster.Wait("no node to be pending", func() (bool, string) { // a node that has stalled is not waited for
		changed, err = operator.PutKey(h.ctx(), "shop", client.KeySettings{Roles: []string{"planner"}},
			client.WithMeta(&m))
		h.ok(err)
		return len(changed.PendingNodes) == 0, fmt.Sprint(changed.PendingNodes)
	})
	if m.Status != http.StatusOK || changed.Secret != "" || changed.ID != shop.ID {
		t.Errorf("%d %+v", m.Status, changed)
	}
	_, err = h.with(shop.Secret).PutChart(h.ctx(), "arena", client.Drawing(arena))
	h.ok(err)
	_, err = operator.PutKey(h.ctx(), "shop", client.KeySettings{Roles: []string{"king"}})
	h.refusedField(err, "roles[0]")
	keys, err := operator.Keys(h.ctx())
	h.ok(err)
	one, err := operator.Key(h.ctx(), "shop")
	h.ok(err)
	if len(keys) != 2 || one.Roles[0] != "planner" {
		t.Errorf("%+v, %+v", keys, one)
	}
	left, err := operator.DeleteKey(h.ctx(), "shop")
	h.ok(err)
	if left.Keys != 1 || left.Mode != "on" {
		t.Errorf("%+v", left)
	}
	_, err = operator.Key(h.ctx(), "shop")
	h.refused(err, codeUnknownKey)
	if len(left.PendingNodes) > 0 {
		h.revoke("shop")
	}
	for i := range h.urls {
		_, err = h.with(shop.Secret).At(i).Charts(h.ctx(), client.Page{})
		h.refused(err, codeKeyUnknown)
	}
}

func TestWarnModeRefusesOnlyChangesOfKeys(t *testing.T) {
	registry, log := prometheus.NewRegistry(), &logLines{}
	h := newHarness(t, 1, func(o *Options) {
		o.Registerer, o.Logger = registry, slog.New(slog.NewJSONHandler(log, nil))
		o.Clock = func() time.Time { return time.Unix(1_800_000_000, 0) }
	})
	operator := h.with(h.key(access.Key{Name: "ops", Roles: []string{"operator"}}))
	_, err := h.Charts(h.ctx(), client.Page{})
	h.refused(err, codeKeyRequired)
	_, err = operator.SetAccess(h.ctx(), "warn")
	h.ok(err)
	for range 3 {
		_, err = h.Charts(h.ctx(), client.Page{})
		h.ok(err)
	}
	lines := log.with("reason", codeKeyRequired)
	if len(lines) != 1 {
		t.Fatalf("%d lines in a minute about the same", len(lines))
	}
	if lines[0]["address"] != "127.0.0.1" || lines[0]["user_agent"] == "" {
		t.Errorf("who it was cannot be found: %v", lines[0])
	}
	_, err = operator.Charts(h.ctx(), client.Page{})
	h.ok(err)
	_, err = h.PutKey(h.ctx(), "mine", client.KeySettings{Roles: []string{"operator"}})
	h.refused(err, codeKeyRequired)
	families, err := registry.Gather()
	h.ok(err)
	at := slices.IndexFunc(families, func(f *dto.MetricFamily) bool {
		return f.GetName() == "parterre_http_unauthorized_total"
	})
	if n := len(families[at].GetMetric()); n != 3 {
		t.Errorf("%d series", n) // charts without a key and with an operator's, and the key
	}
}

func TestListsAreFilteredByTheKey(t *testing.T) {
	h := newHarness(t, 1)
	for _, event := range []string{"a:1", "b:1", "b:2", "c:1", "c:2", "c:3"} {
		h.opening(event)
	}
	reader := h.with(h.key(access.Key{
		Name: "page", Roles: []string{"reader"}, Events: []string{"a:*", "c:*"}, Charts: []string{"other"},
	}))
	var got []string
	for page := (client.Page{Limit: 2}); ; {
		list, err := reader.Events(h.ctx(), page)
		h.ok(err)
		for _, e := range list.Events {
			got = append(got, e.Event)
		}
		page.After = list.Next
		if page.After == "" {
			break
		}
	}
	if want := []string{"a:1", "c:1", "c:2", "c:3"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	charts, err := reader.Charts(h.ctx(), client.Page{})
	h.ok(err)
	if len(charts.Charts) != 0 {
		t.Errorf("%+v", charts)
	}
	planner := h.with(h.key(access.Key{Name: "plan", Roles: []string{"planner"}, Charts: []string{"other"}}))
	_, err = planner.PutEvent(h.ctx(), "d", client.Settings{Chart: "arena", Currency: "CHF"})
	h.refused(err, codeNotAllowed)
}

func TestPersonsAreNotNamedUnderAKey(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	shop := h.with(h.key(access.Key{Name: "shop", Roles: []string{"seller"}}))
	named := h.with(h.key(access.Key{Name: "old", Roles: []string{"seller"}, PersonalIDs: true}))
	for buyer, fits := range map[string]bool{"b-81": true, "jo@shop.example": false, "Jo Doe": false} {
		_, err := shop.Hold(h.ctx(), "opening", client.HoldRequest{Buyer: buyer, Selection: seats("A-1-1")})
		if (client.CodeOf(err) == codeInvalid) == fits {
			t.Errorf("%s: %v", buyer, err)
		}
	}
	sale := client.SaleRequest{Reference: "jo@shop.example", Selection: seats("A-1-5")}
	_, err := shop.Sell(h.ctx(), "opening", sale)
	h.refusedField(err, "reference")
	_, err = named.Sell(h.ctx(), "opening", sale)
	h.ok(err)
}

// starting is a node that has not loaded the permissions yet.
type starting struct {
	faulty
	asked sync.Once
	known chan struct{}
}

func (s *starting) Access() *access.Table {
	select {
	case <-s.known:
		return withoutKeys
	default:
		return access.Unknown()
	}
}

// AccessKnown loads the permissions when a request first waits for them.
func (s *starting) AccessKnown() <-chan struct{} {
	s.asked.Do(func() { close(s.known) })
	return s.known
}

func TestANodeThatJustStartedLetsRequestsWaitUntilItKnowsTheKeys(t *testing.T) {
	node := &starting{known: make(chan struct{})}
	node.submit = func(context.Context, *command.Command) (*command.Result, error) {
		return &command.Result{Answer: seatmap.Answer{Code: seatmap.CodeUnknownOrder}}, nil
	}
	h := newFaultyNode(t, Options{}, node)
	_, err := h.Order(h.ctx(), "opening", seatmap.ID{1}.String())
	h.refused(err, "unknown_order")
}

// shopRequest returns a hold request with a key, and the node to send it to.
func shopRequest(tb testing.TB) (*api, *gin.Context) {
	tb.Helper()
	k := access.Key{Name: "shop", Roles: []string{"seller"}, Events: []string{"tour-2027:*"}}
	text := k.MakeSecret()
	state, err := (&access.State{}).With(&access.Change{ID: "1", Put: &k}, time.Now())
	if err != nil {
		tb.Fatal(err)
	}
	table, err := access.NewTable(state)
	if err != nil {
		tb.Fatal(err)
	}
	table.Known, table.Mode = true, access.On
	r, _ := http.NewRequestWithContext(tb.Context(), http.MethodPost, "/", nil)
	r.Header.Set("Authorization", "Bearer "+text)
	c := &gin.Context{Request: r, Params: gin.Params{{Key: "event", Value: "tour-2027:1"}}}
	return New(Options{Node: &keyed{table: table}}).api, c
}

// keyed is a node that knows keys, and nothing else.
type keyed struct {
	faulty
	table *access.Table
}

func (k *keyed) Access() *access.Table { return k.table }

func authorizeHold(a *api, c *gin.Context) *problem {
	who := a.identify(c)
	return a.authorize(&who, need{"/v1/events/:event/holds", ops.Seller, forBuyers, c.Param("event"), c.Param("chart")})
}

// A node's owner may do everything, with or without a key. A key only identifies the caller.
func TestAnOwnerIsNamedByTheKeyThatTheyShow(t *testing.T) {
	a, c := shopRequest(t)
	c.Request = c.Request.WithContext(context.WithValue(t.Context(), reachKey{}, byOwner))
	if who := a.identify(c); !who.unrestricted || who.name() != "shop" {
		t.Errorf("with a key it is %q, free: %t", who.name(), who.unrestricted)
	}
	c.Request.Header.Del("Authorization")
	if who := a.identify(c); !who.unrestricted || who.name() != ownerName {
		t.Errorf("without a key it is %q, free: %t", who.name(), who.unrestricted)
	}
}

// BenchmarkAuthorize measures the cost of checking a key for each request of an on-sale.
func BenchmarkAuthorize(b *testing.B) {
	a, c := shopRequest(b)
	b.ReportAllocs()
	for b.Loop() {
		if p := authorizeHold(a, c); p != nil {
			b.Fatal(p)
		}
	}
}

func TestAKeyIsCheckedWithoutAnAllocation(t *testing.T) {
	a, c := shopRequest(t)
	if n := testing.AllocsPerRun(100, func() { authorizeHold(a, c) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}

func TestAPageCannotMakeAKeyByDNSRebinding(t *testing.T) {
	h := newHarness(t, 1)
	for host, want := range map[string]int{"evil.example": http.StatusUnauthorized, "localhost:8081": http.StatusOK} {
		for _, path := range []string{"/v1/keys", "/v1/access"} {
			r, err := http.NewRequestWithContext(h.ctx(), http.MethodGet, h.urls[0]+path, nil)
			h.ok(err)
			r.Host = host
			r.Header.Set("Sec-Fetch-Site", "same-origin")
			answer, err := http.DefaultClient.Do(r)
			h.ok(err)
			_ = answer.Body.Close()
			if answer.StatusCode != want {
				t.Errorf("%s at %s: %d", path, host, answer.StatusCode)
			}
		}
	}
}

func TestAClientBehindALocalProxyNeedsAKey(t *testing.T) {
	h := newHarness(t, 2, func(o *Options) {
		if o.NodeName == "n2" {
			o.Auth = access.Off
		}
	})
	open := *h
	open.urls = h.urls[1:]
	for _, header := range []string{
		"X-Forwarded-For: 203.0.113.9", "Forwarded: for=203.0.113.9", "Via: 1.1 proxy", "X-Real-IP: 203.0.113.9",
	} {
		p := h.raw(http.MethodGet, "/v1/events", "", header).problem(t)
		if p.Code != codeKeyRequired || !strings.Contains(p.Detail, "proxy") {
			t.Errorf("%s: %+v", header, p)
		}
		if r := h.raw(http.MethodGet, "/readyz", "", header); r.status != http.StatusOK {
			t.Errorf("readiness with %s: %d", header, r.status)
		}
		events := open.raw(http.MethodGet, "/v1/events", "", header)
		if keys := open.raw(http.MethodGet, "/v1/keys", "", header); events.status != http.StatusOK || keys.status != http.StatusUnauthorized {
			t.Errorf("without access control, with %s: events %d, keys %d", header, events.status, keys.status)
		}
	}
	if r := h.raw(http.MethodGet, "/v1/events", ""); r.status != http.StatusOK {
		t.Errorf("without a proxy: %d", r.status)
	}
}

func TestAnAuthorizationIsReadAsTheStandardHasIt(t *testing.T) {
	h := newHarness(t, 1)
	key := h.key(access.Key{Name: "page", Roles: []string{"reader"}})
	for _, scheme := range []string{"Bearer ", "bearer ", "BEARER  "} {
		if r := h.raw(http.MethodGet, "/v1/events", "", "Authorization: "+scheme+key); r.status != http.StatusOK {
			t.Errorf("%q: %d %s", scheme, r.status, r.body)
		}
	}
	r := h.raw(http.MethodGet, "/v1/events", "", "Authorization: Bearer "+key, "Authorization: Bearer "+key)
	if p := r.problem(t); p.Code != codeMalformed || !strings.Contains(p.Detail, "twice") {
		t.Errorf("%+v", p)
	}
}

// The first node answers by package http1, and the second by net/http. Two of the three pass the hold on to the leader.
func TestWhatAShopPassesOnNeedsATokenInEveryMode(t *testing.T) {
	const holds, viaShop = "/v1/events/opening/holds", "Via: 1.1 cache, 1.1 parterre-shop"
	const free = `{"buyer": "b", "areas": [{"area": "Floor", "quantity": 1, "price": 0}]}`
	const plain = `{"areas": [{"area": "Floor", "quantity": 1}]}`
	h := newHarness(t, 3)
	h.opening("opening")
	boss := h.with(h.key(access.Key{Name: "boss", Roles: []string{"operator", "seller"}}))
	token, err := boss.BuyerToken(h.ctx(), "opening", client.BuyerTokenRequest{Buyer: "b"})
	h.ok(err)
	for _, mode := range []string{"warn", "off"} {
		_, err := boss.SetAccess(h.ctx(), mode)
		h.ok(err)
		for i := range h.urls {
			node := *h
			node.urls = h.urls[i:]
			want := func(status int, body string, headers ...string) {
				t.Helper()
				if r := node.raw("POST", holds, body, append(headers, asJSON, headerKey+": "+rand.Text())...); r.status != status {
					t.Errorf("%s, node %d, %q: %d %s", mode, i, headers, r.status, r.body)
				}
			}
			want(http.StatusCreated, free, "Via: 1.1 cache")
			want(http.StatusUnauthorized, free, viaShop)
			want(http.StatusUnauthorized, free, "Via: 1.1 cache", "Via: 1.1 parterre-shop")
			want(http.StatusCreated, plain, viaShop, "Authorization: Bearer "+token.Token)
		}
	}
}

func TestAccessTellsWhatTheNodeThatAnswersDoes(t *testing.T) {
	h := newHarness(t, 1, func(o *Options) { o.Auth = access.Warn })
	now, err := h.Access(h.ctx())
	h.ok(err)
	if now.Mode != "on" || now.Node != h.cluster.Name(0) || now.NodeMode != "warn" {
		t.Errorf("%+v", now)
	}
}
