//go:build peers

package commands

import (
	"crypto/rand"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

var oldEvents = flag.Int("old-events", 120, "events of which 95 % are retired")

// nodeMemory is in MiB.
type nodeMemory struct{ heap, resident float64 }

// memory returns the node's live heap and resident set, and leaves its heap profile among the test's artifacts.
func (n *agingNode) memory(t *testing.T, when string) nodeMemory {
	t.Helper()
	profile := "http://" + n.Admin + "/debug/pprof/heap?gc=1"
	file := e2e.NewBuyer(t).Get(profile).Get(profile).Page // a pool is empty after two collections
	e2e.Succeeds(t, os.WriteFile(filepath.Join(t.ArtifactDir(), when+".pprof"), []byte(file), 0o600))
	all, err := n.Metrics(t.Context())
	e2e.Succeeds(t, err)
	m := nodeMemory{all["go_memstats_heap_alloc_bytes"] / (1 << 20), all["process_resident_memory_bytes"] / (1 << 20)}
	t.Logf("%s: heap %.1f MiB, resident %.1f MiB", when, m.heap, m.resident)
	return m
}

// sellEight sells eight tickets at a till, and returns their purchase.
func (h *oldHouse) sellEight(t *testing.T, till *sale.Sale, event string) string {
	p := &sale.Purchase{ID: rand.Text(), Event: event, Language: "en"}
	p.Request.ByStaff, p.Request.BestAvailable = true, &client.BestAvailable{Types: map[string]int{"adult": 8}}
	const isAt = `select count(*) from purchases where purchase = $1 and step = $2 and busy = 0`
	e2e.Succeeds(t, till.Start(t.Context(), p))
	h.Becomes(t, 1, isAt, p.ID, sale.Cart)
	p, err := till.Find(t.Context(), p.ID)
	e2e.Succeeds(t, err)
	paid := &sale.Payment{Means: sale.Terminal, Till: "1", Amount: p.ToPay()}
	e2e.Succeeds(t, till.CheckoutFor(t.Context(), p, sale.Person{}, paid,
		&orderhistory.Action{Who: "olga", What: "Chosen by staff"}))
	h.Becomes(t, 1, isAt, p.ID, "done")
	return p.ID
}

// sellAndRetire makes every step-th event, sells eight tickets of each, and retires all but every 20th. It compares
// each receipt before and after, and returns the node's memory without and with a restart.
func sellAndRetire(t *testing.T, step int) (running, restarted nodeMemory) {
	const atOnce = 8
	h, count := openOldHouse(t), *oldEvents/step
	till := h.SellingAlone(h.DB, h.UsualChoices(nil))
	each := func(do func(i int, key string)) {
		var all sync.WaitGroup
		for first := range atOnce {
			all.Go(func() {
				for i := first; i < count && !t.Failed(); i += atOnce {
					do(i, fmt.Sprint("night-", i*step))
				}
			})
		}
		all.Wait()
		if t.Failed() {
			t.FailNow()
		}
	}
	orders, receipts := make([]string, count), make([][sha256.Size]byte, count)
	receipt := func(i int) [sha256.Size]byte {
		return sha256.Sum256([]byte(pagesOfPDF(t, e2e.NewBuyer(t).Get(orders[i]+"/receipt.pdf").Page)))
	}
	each(func(i int, key string) {
		h.PutEvent(t, key, func(s *client.Settings) {
			s.Name = new("Show " + key)
			if i*step%20 == 0 {
				s.StartsAt = new(time.Now().AddDate(1, 0, 0))
			}
		})
		orders[i] = h.Shop + till.Tickets.Path(h.sellEight(t, till.Sale, key))
		receipts[i] = receipt(i)
	})
	h.memory(t, "filled")
	h.pass(t, 70*oneDay)
	h.retireAll(t)
	h.Becomes(t, int64(*oldEvents/20), `select count(*) from events where event like 'night-%' and state != 'deleted'`)
	each(func(i int, key string) {
		if i*step%20 == 1 {
			e2e.NewBuyer(t).Get(orders[i]).Sees("Past events")
		}
		if receipt(i) != receipts[i] {
			t.Errorf("the receipt for %s has changed", key)
		}
	})
	report := h.Olga.Get("/staff/reports/pivot?rows=event&sum=takings&as=csv").Page
	if named := strings.Count(report, "Show night-"); named != count {
		t.Errorf("a report names %d of %d events", named, count)
	}
	e2e.Succeeds(t, h.Core.Snapshot(t.Context()))
	h.Street.Stop()
	running = h.memory(t, "running")
	e2e.Succeeds(t, h.agingNode.Stop(t.Context()))
	e2e.Succeeds(t, h.Start())
	e2e.Succeeds(t, h.WaitReady(t.Context()))
	return running, h.memory(t, "restarted")
}

func TestRetiredEventsLeaveTheNodesMemory(t *testing.T) {
	t.Parallel()
	const maxRatio = 1.2
	var running, restarted [2]nodeMemory
	t.Run("only the others", func(t *testing.T) { running[0], restarted[0] = sellAndRetire(t, 20) })
	t.Run("all", func(t *testing.T) { running[1], restarted[1] = sellAndRetire(t, 1) })
	for what, ratio := range map[string]float64{
		"heap without a restart":       running[1].heap / running[0].heap,
		"heap after a restart":         restarted[1].heap / restarted[0].heap,
		"resident set after a restart": restarted[1].resident / restarted[0].resident,
	} {
		t.Logf("%s: %.2f times", what, ratio)
		if !(ratio <= maxRatio) {
			t.Errorf("the %s is too large", what)
		}
	}
}
