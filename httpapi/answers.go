package httpapi

import (
	"sync"
	"sync/atomic"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
)

// This file bounds the memory of large answers that wait to be sent. A small request can have a large answer: an
// operation of 80 bytes may name an order of 1,000 places. An answer is large if Result.LargeBytes is not 0.
//
// A large answer reserves its size in the node's total (api.answerBytes, at most Limits.AnswerBytes), and releases it
// when it is sent. An answer that does not fit is dropped, and the client gets an error. A batch or stream reserves
// through its answerBudget, and a request with one command reserves directly.

// budgetsPerNode divides the node's limit: one answerBudget may reserve a quarter of it.
const budgetsPerNode = 4

// answerBudget counts the bytes that one batch, stream or page of a list has reserved.
type answerBudget struct {
	nodeBytes *atomic.Int64 // api.answerBytes
	nodeLimit int64         // Limits.AnswerBytes

	mu       sync.Mutex // no other lock is taken under it; small answers never take it
	reserved int64      // this budget's part of nodeBytes
	closed   bool
}

// limit returns how many bytes the budget may reserve.
func (budget *answerBudget) limit() int64 { return budget.nodeLimit / budgetsPerNode }

// reserveOrDrop reserves the large answers of a batch that was just decided. It replaces each answer that does not fit
// with an error.
func (budget *answerBudget) reserveOrDrop(b *batch) {
	many := &b.many
	for i := range min(len(many.Commands), len(many.Results)) {
		size := int64(many.Results[i].LargeBytes())
		if size == 0 {
			continue
		}

		switch {
		case many.Errs[i] != nil: // only the error will be sent
			many.Results[i] = command.Result{}
		case budget.tryReserve(size):
			b.answerBytes += size
		default:
			many.Errs[i] = droppedError(many.Commands[i].Request.Op)
			many.Results[i] = command.Result{}
		}
	}
}

// tryReserve reserves size bytes if they fit, and reports whether they do. An empty budget accepts any size. Otherwise
// clients that never read their answers could use up the node's limit, and shut all others out.
func (budget *answerBudget) tryReserve(size int64) bool {
	budget.mu.Lock()
	defer budget.mu.Unlock()

	if budget.closed {
		return false
	}
	isEmpty := budget.reserved <= 0
	fits := budget.reserved+size <= budget.limit() && budget.nodeBytes.Load()+size <= budget.nodeLimit
	if !isEmpty && !fits {
		return false
	}

	budget.reserved += size
	budget.nodeBytes.Add(size)
	return true
}

// release gives back the bytes that a batch has reserved. It also clears the batch's results, so that no pool keeps
// them.
func (budget *answerBudget) release(b *batch) {
	if b.answerBytes == 0 {
		return
	}
	clear(b.many.Results)

	budget.mu.Lock()
	defer budget.mu.Unlock()
	budget.reserved -= b.answerBytes
	budget.nodeBytes.Add(-b.answerBytes)
	b.answerBytes = 0
}

// close releases all reserved bytes, also for answers that were never sent. Later reservations fail.
func (budget *answerBudget) close() {
	budget.mu.Lock()
	defer budget.mu.Unlock()
	budget.nodeBytes.Add(-budget.reserved)
	budget.reserved = 0
	budget.closed = true
}

// neverDroppedBytes is the size up to which a request with one command always gets its answer. It is enough for the
// largest hold in a group of events, at 128 bytes for each place, if its labels are short.
const neverDroppedBytes = command.MaxGroupPlaces * 128

// reserveAnswer adds the answer of a request with one command to the node's total, and reports whether it fits. The
// caller must subtract the size again in either case.
func (a *api) reserveAnswer(size int64) (fits bool) {
	total := a.answerBytes.Add(size)
	isOnlyAnswer := total <= size
	return size <= neverDroppedBytes || isOnlyAnswer || total <= a.limits.AnswerBytes
}

// reserveGroupAnswer reserves the answer of a request for a group of events, or refuses the request if the answer does
// not fit. The caller must call release in either case.
func (a *api) reserveGroupAnswer(r *request, result *command.Result) (release func()) {
	size := int64(result.LargeBytes())
	if !a.reserveAnswer(size) {
		r.refuse(&problem{code: codeOutcomeUnknown, detail: groupAnswerDroppedDetail})
	}
	return func() { a.answerBytes.Add(-size) }
}

// reserveEventAnswer reserves the answer of a request for one event, or returns an error if the answer does not fit.
// The caller must call releaseEventAnswer in either case.
func (a *api) reserveEventAnswer(r *request, op seatmap.Op, result *command.Result) error {
	r.answerBytes = int64(result.LargeBytes())
	if r.answerBytes == 0 || a.reserveAnswer(r.answerBytes) {
		return nil
	}
	return droppedError(op)
}

func (a *api) releaseEventAnswer(r *request) {
	if r.answerBytes > 0 {
		a.answerBytes.Add(-r.answerBytes)
	}
}

// droppedError returns the error of an operation whose large answer does not fit. A read is simply refused. A write was
// already decided, so its error must not promise that nothing was changed.
func droppedError(op seatmap.Op) error {
	if op.ReadOnly() {
		return cluster.ErrOverloaded
	}
	return cluster.ErrAnswerDropped
}

// These are the details of the problem for a write whose answer was dropped: in a group, and in a batch or stream.
const (
	groupAnswerDroppedDetail = "This was decided, but its answer was dropped: too many large answers were waiting. " +
		"Send it again with the same key."
	answerDroppedDetail = groupAnswerDroppedDetail + " Leave out the answered operations. If the keys come from a " +
		"batch's header, send {} in place of each, so that the others keep their positions."
)
