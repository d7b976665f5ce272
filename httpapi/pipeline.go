package httpapi

import (
	"context"
	"iter"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/httpapi/http1"
)

// This file lets ordinary requests that arrive at the same time share one trip to the log. Each handler runs in a
// coroutine (iter.Pull), and pauses when it submits its command. When all have paused or answered, the commands are
// submitted together, and the handlers resume with their results. Only one handler runs at a time.

// pipeline holds requests that arrived together, on one or several connections. Their commands are submitted in the
// order of the requests.
type pipeline struct {
	handler http.Handler
	node    Cluster
	filling []*cluster.Many // batches that are not submitted yet, by partition; nil = none
	used    []*cluster.Many // submitted batches, whose results the handlers read
	waiting []*worker       // their handlers wait for a result
	idle    []*worker
}

// workers pools coroutines, so that a request rarely needs a new stack.
var workers = make(chan *worker, 1_024)

// batchPool pools batches, which have the type cluster.Many, with their memory.
var batchPool = sync.Pool{New: func() any { return &cluster.Many{} }}

// worker runs handlers, one after the other, in a coroutine.
type worker struct {
	pipeline *pipeline
	exchange *http1.Exchange

	// The pipeline calls next to run the handler, and the handler calls yield to give control back.
	next  func() (answered, alive bool)
	stop  func()
	yield func(answered bool) bool

	// The position of the command that the handler waits for.
	batch        *cluster.Many
	commandIndex int
}

// These are the values that a worker yields.
const (
	hasAnswered  = true
	awaitsResult = false
)

// ServeTogether serves requests that arrived together, and returns how many of them, from the first on, it has served.
// It implements the Serve of http1.Together for this package's handlers.
func ServeTogether(handler http.Handler, requests []*http1.Exchange) (served int) {
	if len(requests) == 1 { // it has nothing to share, and needs no coroutine
		requests[0].Serve(handler)
		return 1
	}

	p := &pipeline{handler: handler}
	defer p.end()

	for i, x := range requests {
		if _, isSale := saleEvent(x.Request); !isSale {
			p.decide() // any other request, such as a read, must see the effects of the earlier ones
		}
		p.serve(x)

		if p.servesAgain(x.Status()) {
			requests = requests[:i]
			break
		}
		if x.Last() { // no later request may join, for example because it ends the connection
			requests = requests[:i+1]
			break
		}
	}

	p.decide()
	return len(requests)
}

// servesAgain reports whether an answer with this status is dropped. A 429 may only mean that the paused requests of
// this pipeline use up the limit on concurrent requests. So its request is served again after them.
func (p *pipeline) servesAgain(status int) bool {
	return status == http.StatusTooManyRequests && len(p.waiting) > 0
}

// isServedAgain reports whether a request's problem will never reach the client.
func (r *request) isServedAgain() bool {
	w, together := http1.AttachedTo(r.Request.Context()).(*worker)
	return together && w.pipeline.servesAgain(problemKinds[r.problem.code].status)
}

// saleEvent reports whether a request only submits one command about an event's hold or order, and returns that event.
func saleEvent(r *http.Request) (event string, isSale bool) {
	path, ofEvent := strings.CutPrefix(r.URL.Path, "/v1/events/")
	event, rest, _ := strings.Cut(path, "/")
	what, _, _ := strings.Cut(rest, "/")
	return event, ofEvent && r.Method != http.MethodGet && (what == "holds" || what == "orders" || what == "sales")
}

// Group implements the Group of http1.Together: sales in one partition are submitted together, also if they come on
// different connections.
func (h *Handler) Group(r *http.Request) (partition uint32, shared bool) {
	event, isSale := saleEvent(r)

	// A handler in a group must wait for nothing but its command, or it would hold the others up. So a request stays
	// alone while a node that has just started does not know the API keys, or if its credential is not an API key.
	credential := credentialOf(r)
	knowsKeys := h.api.auth == access.Off || h.api.node.Access().Known
	hasToken := credential != "" && !strings.HasPrefix(credential, access.KeyPrefix)
	if !isSale || !knowsKeys || hasToken {
		return 0, false
	}

	// A request without an idempotency key can be refused without the log, but only if it is submitted alone.
	if firstHeader(r.Header, headerKey) == "" {
		return 0, false
	}
	return h.api.node.PartitionOf(event), true
}

// serve runs the handler until it has answered, or waits.
func (p *pipeline) serve(x *http1.Exchange) {
	w := p.worker()
	w.exchange = x
	x.Attached = w // api.submit finds the worker there
	p.resume(w)
}

// resume runs a worker's handler until it has answered, or waits again.
func (p *pipeline) resume(w *worker) {
	if answered, _ := w.next(); answered {
		p.idle = append(p.idle, w)
		return
	}
	p.waiting = append(p.waiting, w)
}

// worker returns a worker without a request: one of this pipeline, a pooled one, or a new one.
func (p *pipeline) worker() *worker {
	if n := len(p.idle); n > 0 {
		w := p.idle[n-1]
		p.idle = p.idle[:n-1]
		return w
	}

	select {
	case w := <-workers:
		w.pipeline = p
		return w
	default:
		return newWorker(p)
	}
}

func newWorker(p *pipeline) *worker {
	w := &worker{pipeline: p}
	w.next, w.stop = iter.Pull(func(yield func(bool) bool) {
		w.yield = yield
		for {
			w.exchange.Serve(w.pipeline.handler)
			if !yield(hasAnswered) { // the worker was stopped
				return
			}
		}
	})
	return w
}

// end returns the coroutines and unused memory to their pools.
func (p *pipeline) end() {
	for _, w := range p.waiting { // another handler panicked
		w.stop()
	}

	for _, w := range p.idle {
		w.pipeline = nil
		w.exchange = nil
		w.batch = nil
		select {
		case workers <- w:
		default:
			w.stop()
		}
	}

	if len(p.waiting) > 0 {
		return // the node may still be deciding the batches, so no other request may get them
	}
	for _, many := range p.used {
		clear(many.Commands)
		clear(many.Results)
		many.Commands = many.Commands[:0]
		many.Done = nil
		batchPool.Put(many)
	}
}

// submit submits a command, alone or with its pipeline, and waits for the result.
func (a *api) submit(ctx context.Context, c *command.Command) (*command.Result, error) {
	w, together := http1.AttachedTo(ctx).(*worker)
	if !together {
		return a.node.Submit(ctx, c)
	}

	if err := a.node.Permits(c); err != nil {
		return nil, err // fail alone, without the other commands
	}

	// The handler pauses here, until the pipeline has the results.
	w.pipeline.add(a, w, c)
	if !w.yield(awaitsResult) {
		return nil, cluster.ErrOutcomeUnknown // another handler panicked
	}
	return &w.batch.Results[w.commandIndex], w.batch.Errs[w.commandIndex]
}

// add puts a command into the batch of its partition.
func (p *pipeline) add(a *api, w *worker, c *command.Command) {
	p.node = a.node
	part := int(a.node.PartitionOf(c.Event))
	for part >= len(p.filling) {
		p.filling = append(p.filling, nil)
	}

	many := p.filling[part]
	if many == nil {
		many = batchPool.Get().(*cluster.Many)
		many.Deadline = time.Now().Add(a.limits.RequestTimeout)
		p.filling[part] = many
	}

	w.batch = many
	w.commandIndex = len(many.Commands)
	many.Commands = append(many.Commands, *c)
}

// decide submits the collected commands and resumes their handlers, until no handler waits any more.
func (p *pipeline) decide() {
	for len(p.waiting) > 0 {
		p.submit()

		// A resumed handler may submit another command, and then waits again.
		waiting := p.waiting
		p.waiting = nil
		for _, w := range waiting {
			p.resume(w)
		}
	}
}

// submit submits the collected commands and waits for their results.
func (p *pipeline) submit() {
	var undecided sync.WaitGroup
	for i, many := range p.filling {
		if many == nil {
			continue
		}
		p.filling[i] = nil
		p.used = append(p.used, many)

		undecided.Add(1)
		many.Done = func(*cluster.Many) { undecided.Done() }
		p.node.SubmitMany(many)
	}

	undecided.Wait()
}
