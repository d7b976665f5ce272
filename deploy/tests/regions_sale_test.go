//go:build hostslong

package tests

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

const (
	festival       = "festival"
	festivalBuyers = 12
	buyersPause    = 50 * time.Millisecond
)

// steadySale has buyers who each hold and confirm one place after the other. No request may fail.
type steadySale struct {
	t      *testing.T
	api    *client.Client
	buyers sync.WaitGroup
	ends   atomic.Bool

	mu     sync.Mutex
	orders []acknowledgedOrder // by time
}

type acknowledgedOrder struct {
	id       string
	at       time.Time
	holdTook time.Duration
}

func startSteadySale(t *testing.T, api *client.Client) *steadySale {
	const field = `{"categories": [{"key": "1"}], "areas": [{"key": "Field", "category": "1", "capacity": 100000}]}`
	_, err := api.PutChart(t.Context(), "field", client.Drawing(field))
	must(t, err)
	_, err = api.PutEvent(t.Context(), festival, client.Settings{Chart: "field", Currency: "CHF", State: "on_sale"})
	must(t, err)
	s := &steadySale{t: t, api: api}
	t.Cleanup(s.stop)
	for range festivalBuyers {
		s.buyers.Go(func() {
			for !s.ends.Load() {
				if err := s.buy(); err != nil {
					t.Errorf("a purchase has failed: %v", err)
					return
				}
				time.Sleep(buyersPause)
			}
		})
	}
	s.awaitOrders()
	return s
}

func (s *steadySale) buy() error {
	begun := time.Now()
	place := client.Selection{Areas: []client.AreaQuantity{{Area: "Field", Quantity: 1}}}
	hold, err := s.api.Hold(s.t.Context(), festival, client.HoldRequest{Selection: place})
	if err != nil {
		return err
	}
	took := time.Since(begun)
	order, err := s.api.Confirm(s.t.Context(), festival, client.ConfirmRequest{Hold: hold.Hold})
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.orders = append(s.orders, acknowledgedOrder{order.Order, time.Now(), took})
	return nil
}

func (s *steadySale) soFar() []acknowledgedOrder {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.orders
}

// awaitOrders waits for more orders than can have been under way.
func (s *steadySale) awaitOrders() {
	want := len(s.soFar()) + 3*festivalBuyers
	poll.For(s.t, "sales go on", func() bool { return len(s.soFar()) >= want })
}

// during logs how the sale goes while something happens, and returns the longest time without an order.
func (s *steadySale) during(what string, happen func()) (pause time.Duration) {
	first := len(s.soFar()) - 1
	happen()
	s.awaitOrders()
	orders := s.soFar()[first:]
	var holds []time.Duration
	for i, order := range orders[1:] {
		pause = max(pause, order.at.Sub(orders[i].at))
		holds = append(holds, order.holdTook)
	}
	slices.Sort(holds)
	s.t.Logf("%s: %d orders in %.0f s, median hold %d ms, longest pause %.2f s", what, len(holds),
		time.Since(orders[0].at).Seconds(), holds[len(holds)/2].Milliseconds(), pause.Seconds())
	return pause
}

func (s *steadySale) stop() {
	s.ends.Store(true)
	s.buyers.Wait()
}

// checkAt ends the sale, and checks that a node has exactly the acknowledged orders.
func (s *steadySale) checkAt(node *client.Client) {
	s.stop()
	stored := map[string]bool{}
	for order, err := range node.AllOrders(s.t.Context(), festival, client.ListQuery{}, client.Strong()) {
		must(s.t, err)
		stored[order.Order] = true
	}
	for _, order := range s.orders {
		if !stored[order.id] {
			s.t.Errorf("the order %s of %s is lost", order.id, order.at)
		}
	}
	s.t.Logf("%d orders were acknowledged, and a node has %d", len(s.orders), len(stored))
	if len(stored) != len(s.orders) {
		s.t.Fail()
	}
}
