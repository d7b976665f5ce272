package httpapi

import (
	"sync"
	"sync/atomic"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster"
)

// This file bounds the memory of answers that wait to be sent, by Limits.AnswerBytes. That is needed because a small
// request can have a large answer: an operation of 80 bytes may name an order of 1,000 places. Only "large" answers
// count, which are those for which Result.LargeBytes is not 0. An answer that does not fit is dropped, and the client
// gets an error. The file covers batches and streams, then single requests, and then pages of lists.

// budgetsPerNode is the number of batches or streams that can use their whole share of Limits.AnswerBytes at once.
const budgetsPerNode = 4

const (
	groupAnswerDroppedDetail = "This was decided, but its answer was dropped: too many large answers were waiting. " +
		"Send it again with the same key."
	answerDroppedDetail = groupAnswerDroppedDetail + " Leave out the answered operations. If the keys come from a " +
		"batch's header, send {} in place of each, so that the others keep their positions."
)

// answerBudget counts the large answers that one batch or stream has in memory, from their decision until they are
// sent.
type answerBudget struct {
	nodeBytes *atomic.Int64 // the bytes of all large answers on this node
	nodeLimit int64         // Limits.AnswerBytes, which bounds node

	mu       sync.Mutex // no other lock is taken under it; small answers never take it
	reserved int64      // counted for this share
	closed   bool       // the stream or page is over, and nothing more is counted
}

// droppedError returns the error of an operation whose large answer does not fit. A read is simply refused. A write was
// already decided, so its error must not promise that nothing was changed.
func droppedError(op seatmap.Op) error {
	if op.ReadOnly() {
		return cluster.ErrOverloaded
	}
	return cluster.ErrAnswerDropped
}

// reserveOrDrop counts the large answers of a batch that was just decided, and drops the answers that do not fit.
func (budget *answerBudget) reserveOrDrop(b *batch) {
	m := &b.many
	for i := range min(len(m.Commands), len(m.Results)) {
		size := int64(m.Results[i].LargeBytes())
		switch {
		case size == 0: // the answer is small
			continue
		case m.Errs[i] != nil: // only the error will be sent, so the result is cleared below
		case budget.tryReserve(size):
			b.answerBytes += size
			continue
		default:
			m.Errs[i] = droppedError(m.Commands[i].Request.Op)
		}
		m.Results[i] = command.Result{}
	}
}

// tryReserve counts an answer if it fits, and reports whether it does. A share's first answer always fits. Otherwise
// clients that never read their answers could use up the limit, and shut all others out.
func (budget *answerBudget) tryReserve(size int64) bool {
	budget.mu.Lock()
	defer budget.mu.Unlock()

	if budget.closed {
		return false
	}
	isFirst := budget.reserved <= 0
	exceedsShare := budget.reserved+size > budget.nodeLimit/budgetsPerNode
	if !isFirst && (exceedsShare || budget.nodeBytes.Load()+size > budget.nodeLimit) {
		return false
	}

	budget.reserved += size
	budget.nodeBytes.Add(size)
	return true
}

// release frees the large answers of a batch, so that no pool keeps them.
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

// close gives back all bytes of the share, including those of answers that were never written.
func (budget *answerBudget) close() {
	budget.mu.Lock()
	defer budget.mu.Unlock()
	budget.nodeBytes.Add(-budget.reserved)
	budget.reserved = 0
	budget.closed = true
}

// neverDroppedBytes is the size of the answer to the largest hold in a group of events, at 128 bytes for each place.
// That is enough if its labels are short. A request with one command never loses an answer up to this size.
const neverDroppedBytes = command.MaxGroupPlaces * 128

// reserveAnswer counts the large answer of a request with one command, and reports whether other answers have left room
// for it. The caller must subtract the size again in either case.
func (a *api) reserveAnswer(size int64) (fits bool) {
	all := a.answerBytes.Add(size)
	return size <= neverDroppedBytes || all <= max(size, a.limits.AnswerBytes) // an answer that is alone always fits
}

// reserveGroupAnswer counts a group's large answer until the returned function is called. It refuses the request if
// other answers have left no room.
func (a *api) reserveGroupAnswer(r *request, result *command.Result) (release func()) {
	size := int64(result.LargeBytes())
	if !a.reserveAnswer(size) {
		r.refuse(&problem{code: codeOutcomeUnknown, detail: groupAnswerDroppedDetail})
	}
	return func() { a.answerBytes.Add(-size) }
}

// reserveEventAnswer counts the large answer of an operation on its own route, until releaseEventAnswer. It returns an
// error if other answers have left no room.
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

// pageBudget counts a page of a list from its first bytes until it is sent.
type pageBudget struct {
	answerBudget
	countedSize   int  // bytes of the page
	previousSize  int  // its size before its last entry was written
	hasLargeEntry bool // one of its entries has at least pageStepBytes
}

// pageStepBytes is how much a page grows before it is counted again. A smaller page never ends early for other answers.
const pageStepBytes = 256 << 10

func (a *api) newPageBudget() *pageBudget {
	return &pageBudget{answerBudget: answerBudget{nodeBytes: &a.answerBytes, nodeLimit: a.limits.AnswerBytes}}
}

// mayGrow reports whether a page of this size, in bytes, may take another entry. It also counts the page's growth
// against the node's limit, in steps of at least pageStepBytes.
func (budget *pageBudget) mayGrow(size int) bool {
	budget.hasLargeEntry = budget.hasLargeEntry || size-budget.previousSize >= pageStepBytes
	budget.previousSize = size
	if int64(size) > budget.nodeLimit/budgetsPerNode {
		return false
	}

	grown := size - budget.countedSize
	if grown < pageStepBytes {
		return true
	}
	budget.countedSize = size
	return budget.tryReserve(int64(grown))
}

// reserveWholePage counts the final size of a page. Small entries only make a page end early, but a single large entry
// cannot be cut. So the request is refused if the page has such an entry, and the node's limit is exceeded.
func (a *api) reserveWholePage(r *request, budget *pageBudget, size int) {
	if size < pageStepBytes {
		return
	}

	budget.mu.Lock()
	all := budget.nodeBytes.Add(int64(size) - budget.reserved)
	budget.reserved = int64(size)
	budget.mu.Unlock()

	hasLarge := budget.hasLargeEntry || size-budget.previousSize >= pageStepBytes
	if hasLarge && all > max(int64(size), budget.nodeLimit) {
		r.refuse(a.failed(cluster.ErrOverloaded, timeoutNoLeader, "a list failed"))
	}
}

// encodeTruncation reports that an answer lacks a part of a list.
func encodeTruncation(w *writer, ans *seatmap.Answer) {
	if ans.Truncated() {
		w.Boolean("truncated", true)
	}
}
