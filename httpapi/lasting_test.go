package httpapi

import (
	"bytes"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// usedShares returns the highest use of each limit.
func (h *harness) usedShares(registry *prometheus.Registry) map[string]float64 {
	families, err := registry.Gather()
	h.ok(err)
	shares := map[string]float64{}
	for _, family := range families {
		if family.GetName() != "parterre_cluster_limit_used_ratio" {
			continue
		}
		for _, m := range family.GetMetric() {
			limit := m.GetLabel()[0].GetValue()
			shares[limit] = max(shares[limit], m.GetGauge().GetValue())
		}
	}
	return shares
}

func TestAnOperatorFindsTheEventAtALimitAndItsRemedyWorks(t *testing.T) {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })
	registry := prometheus.NewRegistry()
	h := harnessOf(t, clustertest.Start(t, 1, clustertest.Alone(), clustertest.Configure(func(_ int, c *cluster.Config) {
		c.Registerer, c.Logger = registry, slog.New(slog.NewTextHandler(log, nil))
	})), 1)
	h.atNewestLevel()
	h.opening("calm")
	h.opening("opening")
	order, err := h.Sell(h.ctx(), "opening", client.SaleRequest{Selection: seats("A-1-1", "A-1-2")})
	h.ok(err)
	setPrice := func(price int64) error {
		settings := client.Settings{State: "paused", Prices: map[string]int64{"1": price, "2": price}}
		_, err := h.PatchEvent(h.ctx(), "opening", settings, client.WithKey(fmt.Sprint(price)))
		return err
	}
	for price := range int64(seatmap.MaxPriceBooks - 1) {
		h.ok(setPrice(price))
	}
	p := h.refused(setPrice(5_000), client.CodeLimitReached)
	if !strings.Contains(p.Detail, "/move, and put it on sale again") || p.RetryAfterSeconds != 0 {
		t.Errorf("%+v", p)
	}
	poll.For(t, "the metric shows the limit", func() bool { return h.usedShares(registry)["event_price_lists"] == 1 })
	manual, err := os.ReadFile("../docs/reference/growth.md")
	h.ok(err)
	for limit := range h.usedShares(registry) {
		if !bytes.Contains(manual, []byte("`"+limit+"`")) {
			t.Errorf("growth.md lacks the limit %s", limit)
		}
	}
	logged, err := os.ReadFile(log.Name())
	h.ok(err)
	if bytes.Count(logged, []byte("event=opening limit=event_price_lists")) != 1 {
		t.Errorf("the log must name the event once:\n%s", logged)
	}

	_, err = h.MoveEvent(h.ctx(), "opening", client.MoveRequest{Chart: "arena"})
	h.ok(err)
	h.ok(setPrice(5_000))
	kept, err := h.Order(h.ctx(), "opening", order.Order)
	h.ok(err)
	if kept.Total != order.Total || kept.Places[0].Ticket != order.Places[0].Ticket {
		t.Errorf("the move made %+v of %+v", kept, order)
	}
}

// atLevel is a cluster that only knows its feature level.
type atLevel struct {
	Cluster
	level uint8
}

func (c atLevel) FeatureLevel() cluster.FeatureLevel { return cluster.FeatureLevel{Level: c.level} }

func TestTheLimitsOfKeysAndMembersKeepTheirCodesBelowLevel7(t *testing.T) {
	full := access.State{Keys: make([]access.Key, access.MaxKeys)}
	another := access.Key{Name: "another", Roles: []string{"reader"}}
	_, ofKeys := full.With(&access.Change{Put: &another}, another.CreatedAt)
	ofMembers := &cluster.MemberError{Code: cluster.MemberLimit, Reason: "remove a member first"}
	for level, want := range map[uint8][]string{
		6: {codeInvalid, codeMemberRefused}, 7: {codeLimitReached, codeLimitReached},
	} {
		a := &api{node: atLevel{level: level}}
		if got := []string{a.failed(ofKeys, true, "").code, a.failed(ofMembers, true, "").code}; !slices.Equal(got, want) {
			t.Errorf("level %d: %v", level, got)
		}
	}
}

// useAllFares sells places at different prices until the event takes no further price.
func (h *harness) useAllFares(event, area string) {
	h.t.Helper()
	for price := int64(1_000); ; {
		sale := client.SaleRequest{Override: true}
		for range 50 {
			price++
			sale.Areas = append(sale.Areas, client.AreaQuantity{Area: area, Quantity: 1, Price: new(price)})
		}
		r := h.unchecked(0).raw("POST", "/v1/events/"+event+"/sales", h.encoded(sale, false), asJSON)
		if r.status == http.StatusTooManyRequests {
			return
		}
		if r.status != http.StatusCreated {
			h.t.Fatalf("%d %s", r.status, r.body)
		}
	}
}

func TestAtALastingLimitASaleIsAskedToWaitOnEveryPath(t *testing.T) {
	const event, areas = "tour:basel", `"areas": [{"area": "Lawn", "quantity": 1, "price": 7}]`
	const body = `{"override": true, ` + areas + `}`
	h := newHarness(t, 1)
	h.field(event, "Lawn")
	h.useAllFares(event, "Lawn")
	post := func(path, body string) outcome {
		r := h.raw("POST", path, body, asJSON)
		return outcome{Status: r.status, Body: r.body}
	}
	streamed := func(word string) outcome { return h.lines(op(word, event, body, `"id": 1`) + "\n")[0] }
	for path, answers := range map[string][]outcome{
		"routes": {post("/v1/events/"+event+"/sales", body), post("/v1/events/"+event+"/holds", body)},
		"batch":  h.batch(op("sale", event, body), op("hold", event, body)),
		"stream": {streamed("sale"), streamed("hold")},
	} {
		sale, hold := answers[0].problem(t, client.CodeOverloaded), answers[1].problem(t, client.CodeLimitReached)
		if sale.RetryAfterSeconds != fullTableSeconds || sale.Detail != hold.Detail {
			t.Errorf("%s: the sale got %+v, and the hold %+v", path, sale, hold)
		}
	}
	ofGroup := post("/v1/groups/tour/holds", `{"events": {"basel": {`+areas+`}}}`)
	ofGroup.problem(t, client.CodeLimitReached)
}

func TestALayoutIsDroppedWithItsChart(t *testing.T) {
	var cache layouts
	_, _ = cache.of(&actors.StoredChart{}) // an error is cached, too
	poll.For(t, "the layout is dropped", func() bool {
		runtime.GC()
		_, kept := cache.byContent.Load(actors.StoredChart{}.Content)
		return !kept
	})
}
