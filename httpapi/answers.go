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

// answerShares is the number of batches or streams that can use their whole share of Limits.AnswerBytes at once.
const answerShares = 4

const (
	groupAnswerDroppedDetail = "This was decided, but its answer was dropped: too many large answers were waiting. " +
		"Send it again with the same key."
	answerDroppedDetail = groupAnswerDroppedDetail + " Leave out the answered operations. If the keys come from a " +
		"batch's header, send {} in place of each, so that the others keep their positions."
)

// answerShare counts the large answers that one batch or stream has in memory, from their decision until they are sent.
type answerShare struct {
	node  *atomic.Int64 // the bytes of all large answers on this node
	limit int64         // Limits.AnswerBytes, which bounds node

	mu    sync.Mutex // no other lock is taken under it; small answers never take it
	bytes int64      // counted for this share
	ended bool       // the stream or page is over, and nothing more is counted
}

// droppedError returns the error of an operation whose large answer does not fit. A read is simply refused. A write was
// already decided, so its error must not promise that nothing was changed.
func droppedError(op seatmap.Op) error {
	if op.ReadOnly() {
		return cluster.ErrOverloaded
	}
	return cluster.ErrAnswerDropped
}

// keep counts the large answers of a batch that was just decided, and drops the answers that do not fit.
func (s *answerShare) keep(b *batch) {
	m := &b.many
	for i := range min(len(m.Commands), len(m.Results)) {
		size := int64(m.Results[i].LargeBytes())
		switch {
		case size == 0: // the answer is small
			continue
		case m.Errs[i] != nil: // only the error will be sent, so the result is cleared below
		case s.take(size):
			b.answerBytes += size
			continue
		default:
			m.Errs[i] = droppedError(m.Commands[i].Request.Op)
		}
		m.Results[i] = command.Result{}
	}
}

// take counts an answer if it fits, and reports whether it does. A share's first answer always fits. Otherwise clients
// that never read their answers could use up the limit, and shut all others out.
func (s *answerShare) take(size int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.ended {
		return false
	}
	isFirst := s.bytes <= 0
	exceedsShare := s.bytes+size > s.limit/answerShares
	if !isFirst && (exceedsShare || s.node.Load()+size > s.limit) {
		return false
	}

	s.bytes += size
	s.node.Add(size)
	return true
}

// release frees the large answers of a batch, so that no pool keeps them.
func (s *answerShare) release(b *batch) {
	if b.answerBytes == 0 {
		return
	}
	clear(b.many.Results)

	s.mu.Lock()
	defer s.mu.Unlock()
	s.bytes -= b.answerBytes
	s.node.Add(-b.answerBytes)
	b.answerBytes = 0
}

// end gives back all bytes of the share, including those of answers that were never written.
func (s *answerShare) end() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.node.Add(-s.bytes)
	s.bytes = 0
	s.ended = true
}

// usualGroupBytes is the size of the answer to the largest hold in a group of events, at 128 bytes for each place. That
// is enough if its labels are short. A request with one command never loses an answer up to this size.
const usualGroupBytes = command.MaxGroupPlaces * 128

// countAnswer counts the large answer of a request with one command, and reports whether other answers have left room
// for it. The caller must subtract the size again in either case.
func (a *api) countAnswer(size int64) (fits bool) {
	all := a.answerBytes.Add(size)
	return size <= usualGroupBytes || all <= max(size, a.limits.AnswerBytes) // an answer that is alone always fits
}

// countGroupAnswer counts a group's large answer until the returned function is called. It refuses the request if other
// answers have left no room.
func (a *api) countGroupAnswer(r *request, result *command.Result) (release func()) {
	size := int64(result.LargeBytes())
	if !a.countAnswer(size) {
		r.refuse(&problem{code: codeOutcomeUnknown, detail: groupAnswerDroppedDetail})
	}
	return func() { a.answerBytes.Add(-size) }
}

// countEventAnswer counts the large answer of an operation on its own route, until releaseEventAnswer. It returns an
// error if other answers have left no room.
func (a *api) countEventAnswer(r *request, op seatmap.Op, result *command.Result) error {
	r.answerBytes = int64(result.LargeBytes())
	if r.answerBytes == 0 || a.countAnswer(r.answerBytes) {
		return nil
	}
	return droppedError(op)
}

func (a *api) releaseEventAnswer(r *request) {
	if r.answerBytes > 0 {
		a.answerBytes.Add(-r.answerBytes)
	}
}

// pageShare counts a page of a list from its first bytes until it is sent.
type pageShare struct {
	answerShare
	counted    int  // bytes of the page
	beforeLast int  // its size before its last entry was written
	hasLarge   bool // one of its entries has at least pageStepBytes
}

// pageStepBytes is how much a page grows before it is counted again. A smaller page never ends early for other answers.
const pageStepBytes = 256 << 10

func (a *api) newPageShare() *pageShare {
	return &pageShare{answerShare: answerShare{node: &a.answerBytes, limit: a.limits.AnswerBytes}}
}

// mayGrow reports whether a page of this size, in bytes, may take another entry. It also counts the page's growth
// against the node's limit, in steps of at least pageStepBytes.
func (s *pageShare) mayGrow(size int) bool {
	s.hasLarge = s.hasLarge || size-s.beforeLast >= pageStepBytes
	s.beforeLast = size
	if int64(size) > s.limit/answerShares {
		return false
	}

	grown := size - s.counted
	if grown < pageStepBytes {
		return true
	}
	s.counted = size
	return s.take(int64(grown))
}

// countPage counts the final size of a page. Small entries only make a page end early, but a single large entry cannot
// be cut. So the request is refused if the page has such an entry, and the node's limit is exceeded.
func (a *api) countPage(r *request, s *pageShare, size int) {
	if size < pageStepBytes {
		return
	}

	s.mu.Lock()
	all := s.node.Add(int64(size) - s.bytes)
	s.bytes = int64(size)
	s.mu.Unlock()

	hasLarge := s.hasLarge || size-s.beforeLast >= pageStepBytes
	if hasLarge && all > max(int64(size), s.limit) {
		r.refuse(a.failed(cluster.ErrOverloaded, timeoutNoLeader, "a list failed"))
	}
}

// encodeTruncation reports that an answer lacks a part of a list.
func encodeTruncation(w *writer, ans *seatmap.Answer) {
	if ans.Truncated() {
		w.Boolean("truncated", true)
	}
}
