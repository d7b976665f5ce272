package silence

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/parterre/parterre/internal/guard"
)

const (
	// askAfter is how long a node that owes an answer may be quiet until it is asked for /healthz.
	askAfter = 300 * time.Millisecond
	// The number of steps in which a node must answer. After half of them the other nodes are probed, too.
	step  = 100 * time.Millisecond
	steps = 10
	// maxHealthBytes bounds what is read of the answer.
	maxHealthBytes = 4 << 10
)

// node is what a watch knows of one node.
type node struct {
	watch    *Watch
	endpoint string
	base     *url.URL

	heard  atomic.Int64 // when the last sign of life came, by Watch.now
	silent atomic.Bool
	asked  atomic.Bool // a health check is under way

	mu      sync.Mutex
	open    map[*request]struct{}
	looking bool // a timer will call look
}

func (n *node) hear() {
	n.heard.Store(n.watch.now())
	n.silent.Store(false)
}

func (n *node) add(q *request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.open[q] = struct{}{}
	if !n.looking {
		n.looking = true
		time.AfterFunc(askAfter, probing.Func(n.look))
	}
}

func (n *node) remove(q *request) {
	n.mu.Lock()
	delete(n.open, q)
	n.mu.Unlock()
	q.cancel(nil)
}

// look probes the node if it has been quiet for too long, and reschedules itself while requests are open.
func (n *node) look() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.looking = len(n.open) > 0
	if !n.looking {
		return
	}
	left := askAfter - time.Duration(n.watch.now()-n.heard.Load())
	if left <= 0 {
		n.ask()
		left = step
	}
	time.AfterFunc(left, probing.Func(n.look))
}

// ask starts a probe of the node, unless one is running.
func (n *node) ask() {
	if !n.asked.CompareAndSwap(false, true) {
		return
	}
	closes := n.watch.closes.Load()
	probing.Go(func() {
		defer n.asked.Store(false)
		if n.staysSilent(closes) {
			n.giveUp()
		}
	})
}

// staysSilent asks for /healthz, and reports whether nothing came from the node while another one answered.
func (n *node) staysSilent(closes uint64) bool {
	w := n.watch
	began, othersAsked := w.now(), int64(0)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	answered := make(chan struct{})
	probing.Go(func() {
		if n.lives(ctx) {
			n.hear()
			close(answered)
		}
	})
	for i := range steps {
		if i == steps/2 && n.owes() {
			othersAsked = w.now()
			for _, other := range w.nodes {
				other.ask()
			}
		}
		select {
		case <-answered:
			return false
		case <-time.After(step):
		}
		if w.closes.Load() != closes {
			return false
		}
	}
	answers := func(other *node) bool { return other.heard.Load() > othersAsked }
	return n.heard.Load() < began && othersAsked > 0 && slices.ContainsFunc(w.nodes, answers)
}

// owes reports whether a request waits for the node.
func (n *node) owes() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.open) > 0
}

// lives reports whether the node answers /healthz, with whatever status. A connection that is refused or closed counts
// if requests are open: a node that stops, or has no room for more connections, still answers those that it has.
func (n *node) lives(ctx context.Context) bool {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, n.base.JoinPath("healthz").String(), nil)
	if err != nil {
		return true // no request to it can be made either
	}
	answer, err := n.watch.asking.RoundTrip(r)
	if err != nil {
		var failed net.Error
		gone := errors.As(err, &failed) && failed.Timeout() ||
			errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.ENETUNREACH)
		return ctx.Err() == nil && !gone && n.owes()
	}
	_, _ = io.CopyN(io.Discard, answer.Body, maxHealthBytes) // so that the connection is kept
	_ = answer.Body.Close()
	return true
}

// giveUp ends all requests that wait for the node.
func (n *node) giveUp() {
	n.silent.Store(true)
	n.mu.Lock()
	defer n.mu.Unlock()
	for q := range n.open {
		q.cancel(ErrSilent)
	}
}

// probing starts the probes. After a panic, the requests to a silent node wait for their own timeouts.
var probing = guard.Task(nil, "probing a silent node")
