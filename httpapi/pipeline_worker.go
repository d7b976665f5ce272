package httpapi

import (
	"iter"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/httpapi/http1"
)

// This file runs the handlers of a pipeline (pipeline.go) in coroutines, so that a handler can pause while it waits for
// the result of its command.

// worker runs handlers, one after the other, in a coroutine.
type worker struct {
	pipeline *pipeline
	exchange *http1.Exchange

	// The pipeline calls next to run the handler, and the handler calls yield to give control back.
	next  func() (state handlerState, alive bool)
	yield func(handlerState) (resumed bool)
	stop  func() // ends the coroutine; a waiting yield then returns false

	// The position of the command that the handler waits for.
	batch        *cluster.Many
	commandIndex int
}

// handlerState says why a handler has given control back.
type handlerState uint8

const (
	awaitsResult handlerState = iota
	hasAnswered
)

// workers pools coroutines, so that a request rarely needs a new stack.
var workers = make(chan *worker, 1_024)

// start runs a request's handler until it has answered, or waits for a result.
func (p *pipeline) start(exchange *http1.Exchange) {
	w := p.takeWorker()
	w.exchange = exchange
	exchange.Attached = w // api.submit finds the worker there
	p.resume(w)
}

// resume runs a worker's handler until it has answered, or waits again.
func (p *pipeline) resume(w *worker) {
	if state, _ := w.next(); state == hasAnswered {
		p.idle = append(p.idle, w)
		return
	}
	p.waiting = append(p.waiting, w)
}

// takeWorker returns a worker without a request: one of this pipeline, a pooled one, or a new one.
func (p *pipeline) takeWorker() *worker {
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
	w.next, w.stop = iter.Pull(func(yield func(handlerState) bool) {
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
