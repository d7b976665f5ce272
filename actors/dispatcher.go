package actors

import (
	"runtime"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/parterre/parterre/internal/guard"
)

// dispatcher chooses the goroutine that runs an event's actor when a message arrives. The apply goroutine, which
// applies the log's entries, sends each actor its commands as one batch, and then waits for it. So it runs those actors
// itself: waking another goroutine and being woken by it costs more than most decisions. For any other sender, a new
// goroutine is started.
type dispatcher struct {
	// inline asks Schedule to run the actor on the sender's goroutine, once. It is set before the apply goroutine
	// sends. If another goroutine is running the actor at that moment, it also decides the batch, and inline stays set
	// for the next sender. The choice of goroutine does not affect the result.
	inline atomic.Bool
}

var _ actor.Dispatcher = (*dispatcher)(nil)

// Schedule implements actor.Dispatcher: run handles the messages in the mailbox.
func (d *dispatcher) Schedule(run func()) {
	if d.inline.CompareAndSwap(true, false) {
		run()
		return
	}
	fatalOnPanic.Go(run)
}

// Throughput implements actor.Dispatcher: after so many messages in a row the actor's goroutine yields.
func (d *dispatcher) Throughput() int { return mailboxThroughput }

// dispatch decides the batches on this goroutine or, if there are many commands and cores, on several goroutines.
func (p *Partition) dispatch(batches []*batch, commands int) {
	// Each runner gets an equal share of the batches. This goroutine is the last runner.
	runners := min(runtime.GOMAXPROCS(0), commands/runnerCommands, len(batches))
	for ; runners > 1; runners-- {
		share := len(batches) / runners
		some := batches[:share]
		fatalOnPanic.Go(func() { p.send(some) })
		batches = batches[share:]
	}

	p.send(batches)
}

// send sends each batch and runs its actor. A batch must not be touched once it is sent.
func (p *Partition) send(batches []*batch) {
	for _, b := range batches {
		e := b.event
		e.dispatcher.inline.Store(true)
		p.root.Send(e.pid, b)
	}
}

// fatalOnPanic starts the goroutines of this package. Actors handle the panics of their commands themselves.
var fatalOnPanic = guard.Process("the state may be half changed; a restart builds it again from the log")
