package replay

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/bench/trace"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/httpapi/client"
)

// Options say what is played where.
type Options struct {
	Events []*Event // from Open
	Speed  float64  // how many times faster than the trace
	Shop   string   // its address
	Core   *client.Client
	// Provider is the host and port of the only payment page that browsers may open; "" = they open any.
	Provider string
	// Progress gets a line every few seconds; nil = nothing is shown.
	Progress io.Writer
}

// player is one replay.
type player struct {
	*Options
	ctx     context.Context
	began   time.Time
	network http.RoundTripper
	line    *client.Client  // asks waiting rooms, as their page does
	waiting context.Context // ends when visitors stop waiting in the rooms
	acting  sync.WaitGroup  // shoppers
	inLine  atomic.Int64    // shoppers who wait in a room
	*Result
}

// connections limits the connections to the shop. Waiting for a connection counts as waiting for the page.
const connections = 1024

// Play plays a trace to its end, and returns when the last shopper has left.
func Play(ctx context.Context, o *Options, source *trace.Reader) (*Result, error) {
	return withPlayer(ctx, o, func(p *player) error { return p.play(source.Next) })
}

// withPlayer calls play with a new player, and returns what its shoppers saw.
func withPlayer(ctx context.Context, o *Options, play func(*player) error) (*Result, error) {
	network := &http.Transport{MaxConnsPerHost: connections, MaxIdleConnsPerHost: connections}
	defer network.CloseIdleConnections()
	p, err := newPlayer(ctx, o, network)
	if err != nil {
		return nil, err
	}
	defer p.showProgress()()
	err = play(p)
	p.Seconds = time.Since(p.began).Seconds()
	return p.Result, errors.Join(err, ctx.Err())
}

func newPlayer(ctx context.Context, o *Options, network http.RoundTripper) (*player, error) {
	if o.Provider != "" {
		shop, err := url.Parse(o.Shop)
		if err != nil {
			return nil, err
		}
		network = &fence{network, shop.Host, o.Provider}
	}
	line, err := client.New(client.Options{Endpoints: []string{o.Shop}, HTTP: &http.Client{Transport: network}})
	return &player{Options: o, ctx: ctx, began: time.Now(), network: network, line: line, Result: newResult()}, err
}

// play plays the records that next reads, and waits for the last shopper.
func (p *player) play(next func(*trace.Record) error) error {
	waiting, leave := context.WithCancel(p.ctx)
	defer leave()
	p.waiting = waiting

	unfinished := map[uint64]*shopper{}
	// Partial result: the shoppers who began before an error still get their time to finish.
	end, err := p.dispatch(next, unfinished)

	left := max(0, end-time.Since(p.began))
	defer time.AfterFunc(left+max(minLastWait, time.Duration(float64(lastWait)/p.Speed)), leave).Stop()
	p.acting.Wait()
	for _, s := range unfinished {
		s.noteCart()
	}
	return err
}

// dispatch gives each record to its shopper, and returns when the last one is due. It waits until a record is due,
// unless the record has a condition: only the shopper knows whether that is worth waiting for. Shoppers stay in the map
// until their last record, which a trace of the first minutes may lack.
func (p *player) dispatch(next func(*trace.Record) error, shoppers map[uint64]*shopper) (end time.Duration, err error) {
	for p.ctx.Err() == nil {
		r := &trace.Record{} // shoppers keep it
		err := next(r)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return end, err
		}
		end = p.due(r)
		if r.If == trace.Always {
			p.sleepUntil(p.ctx, end)
		}
		s := shoppers[r.Shopper]
		if s == nil {
			s = p.newShopper(r.Shopper)
			shoppers[r.Shopper] = s
		}
		if r.Last {
			delete(shoppers, r.Shopper)
		}
		s.add(r)
	}
	return end, nil
}

// due returns when a record is to be played, since the beginning.
func (p *player) due(r *trace.Record) time.Duration {
	return time.Duration(float64(r.AtMicros) / p.Speed * float64(time.Microsecond))
}

// sleepUntil waits for a time since the beginning, or until ctx ends.
func (p *player) sleepUntil(ctx context.Context, due time.Duration) {
	_ = jobs.Sleep(ctx, due-time.Since(p.began))
}

// sleep pauses, and reports whether the replay goes on.
func (p *player) sleep(pause time.Duration) bool { return jobs.Sleep(p.ctx, pause) == nil }

// progressInterval is the time between two lines of progress.
const progressInterval = 15 * time.Second

// showProgress writes a line every few seconds, until stop is called.
func (p *player) showProgress() (stop func()) {
	if p.Progress == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(p.ctx)
	var showing sync.WaitGroup
	showing.Go(func() {
		for jobs.Sleep(ctx, progressInterval) == nil {
			fmt.Fprintln(p.Progress, p.progress())
		}
	})
	return func() {
		cancel()
		showing.Wait()
	}
}

func (p *player) progress() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return fmt.Sprintf("%s: %s come, %s in line, %s tickets", time.Since(p.began).Round(time.Second),
		Plural(p.came(), "person has", "people have"), Plural(p.inLine.Load(), "waits", "wait"),
		Plural(p.outcomes[sold], "has", "have"))
}
