//go:build peers

package operations

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb/pgtest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/internal/testing/poll"
)

var (
	outages    = flag.Int("outages", 1, "how often the database falls silent, or a shop vanishes")
	afterwards = flag.Int("afterwards", 10, "purchases that are awaited after each outage")
)

// reloading is a transport that repeats a request after a 5xx answer, like a buyer who reloads the page.
type reloading struct{}

func (reloading) RoundTrip(r *http.Request) (*http.Response, error) {
	for ; ; time.Sleep(250 * time.Millisecond) {
		answer, err := http.DefaultTransport.RoundTrip(r)
		if err != nil || answer.StatusCode < http.StatusInternalServerError {
			return answer, err
		}
		_ = answer.Body.Close()
		r = r.Clone(r.Context())
		if r.GetBody != nil {
			r.Body, _ = r.GetBody()
		}
	}
}

// arrivals are a stream of buyers who arrive whether or not earlier buyers are served.
type arrivals struct {
	t      *testing.T
	over   atomic.Bool
	buying sync.WaitGroup

	mu      sync.Mutex
	served  int
	last    time.Time
	longest time.Duration // between two purchases
}

var rushBuyers atomic.Int64

func startRush(t *testing.T, s *e2e.Street) *arrivals {
	r := &arrivals{t: t}
	const pause = 300 * time.Millisecond
	r.buying.Go(func() {
		var waiting atomic.Int64
		for ; !r.over.Load(); time.Sleep(pause) {
			if waiting.Load() == int64(*afterwards) {
				continue
			}
			waiting.Add(1)
			r.buying.Go(func() {
				defer waiting.Add(-1)
				b := e2e.NewBuyer(t)
				b.HTTP.Transport, b.HTTP.Timeout = reloading{}, e2e.Patience
				b.Buy(s, fmt.Sprint("buyer", rushBuyers.Add(1)), "1")
				r.count()
			})
		}
	})
	t.Cleanup(r.end)
	r.await(5)
	return r
}

func (r *arrivals) count() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.served++
	if r.served > 1 {
		r.longest = max(r.longest, time.Since(r.last))
	}
	r.last = time.Now()
}

// await waits until the given number of further buyers have their tickets. It returns the longest time between two
// purchases since the last call.
func (r *arrivals) await(more int) (longest time.Duration) {
	r.t.Helper()
	served := func() int {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.served
	}
	want := served() + more
	poll.For(r.t, "buyers to be served", func() bool { return served() >= want })
	r.mu.Lock()
	defer r.mu.Unlock()
	longest, r.longest = r.longest, 0
	return longest.Round(100 * time.Millisecond)
}

// end waits until every buyer who came has tickets.
func (r *arrivals) end() {
	r.over.Store(true)
	r.buying.Wait()
}

func openOn(t *testing.T, dsn string) *e2e.Street {
	t.Helper()
	return e2e.OpenAt(t, shoptest.StartSecondNode(t), func(c *app.Config) {
		e2e.WithUsualPauses(c)
		c.Database = dsn
	})
}

func TestBuyersBuyAgainWhenTheDatabaseFallsSilent(t *testing.T) {
	t.Parallel()
	for name, pooled := range map[string]bool{"direct": false, "pooled": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dsn := storetest.Postgres(t)
			if pooled {
				dsn = pgtest.Pooler(t, dsn)
			}
			network := pgtest.Before(t, dsn)
			r := startRush(t, openOn(t, network.DSN()))
			for range *outages {
				network.Silence()
				t.Logf("nobody bought for %s", r.await(*afterwards))
			}
		})
	}
}

func TestBuyersBuyAgainAfterAFailover(t *testing.T) {
	t.Parallel()
	primary, standby := pgtest.StartWithStandby(t)
	network := pgtest.Before(t, primary)
	r := startRush(t, openOn(t, network.DSN()))
	network.Vanish()
	pgtest.Promote(t, primary, standby)
	network.LeadTo(standby)
	t.Logf("nobody bought for %s", r.await(*afterwards))
}

func TestOtherShopsGoOnWhenOneVanishesWhileItWrites(t *testing.T) {
	t.Parallel()
	dsn := storetest.Postgres(t)
	s, network := openOn(t, dsn), pgtest.Before(t, dsn)
	others := startRush(t, s)
	twin := &app.Config{
		Listener: e2e.Listen(t), URL: s.URL, Name: s.Name, Endpoints: s.Endpoints, Core: s.Config.Core, Log: s.Log,
		Database: network.DSN(), Keys: s.Keys, Provider: s.Provider,
		MailServer: s.MailServer, From: s.From, Zone: s.Zone,
		Pauses: s.Pauses,
	}
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = twin.Run(ctx) })
	t.Cleanup(func() { stop(); running.Wait() })
	own := startRush(t, &e2e.Street{Shop: "http://" + twin.Listener.Addr().String()})
	t.Logf("before, the longest time between two purchases was %s", others.await(*afterwards/2))
	for range *outages {
		network.VanishBefore("commit")
		poll.For(t, "the shop to commit", network.IsGone)
		t.Logf("with the shop gone it was %s", others.await(*afterwards))
		network.LeadTo(dsn)
		own.await(5)
	}
}
