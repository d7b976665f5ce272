package actors

import (
	"math"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file bounds the memory that the results of one log entry take. A short command can have a large result: reading
// an order, for example, lists all its places and its history.
//
// A result is large if its lists have more than command.MaxSmallResultEntries entries, or if it has much metadata. The
// large results of an entry share a budget of bytes, and a large result that does not fit is dropped. A whole answer
// has its lists in full. A short answer ends each list as soon as it makes the result large: that result will be
// dropped, so building the rest would be wasted work. Seat maps give short answers once the budget is spent, and on
// replicas where no caller waits. Only the answers differ: every replica decides alike.

// tooLong is the length at which a list makes its result large.
const tooLong = command.MaxSmallResultEntries + 1

var (
	// wholeAnswers is for a result that consists of one answer.
	wholeAnswers = seatmap.WholeAnswers(1)
	// shortAnswers ends both the list of places (the first argument) and the history (the second) at tooLong.
	shortAnswers = seatmap.ShortAnswers(tooLong, tooLong)
	// shortParts ends only the history. It keeps all places, since an answer's total price is added up from them, and a
	// command about a group of events is decided by the totals of its parts.
	shortParts = seatmap.ShortAnswers(math.MaxInt, tooLong)
)

// wantsLargeAnswers reports whether a large result can still reach a caller. w.results is nil if no caller waits.
func (w *entryWork) wantsLargeAnswers() bool { return w.results != nil && !w.budget.Spent() }

// limitOfParts returns the limit for each answer of a command that is decided in parts, one part for each event.
func (w *entryWork) limitOfParts(parts int) seatmap.AnswerLimit {
	if w.wantsLargeAnswers() {
		return seatmap.WholeAnswers(parts)
	}
	return shortParts
}

// answerLimit returns the limit for the next answer of a batch, which has an entry's commands for one event.
func (b *batch) answerLimit() seatmap.AnswerLimit {
	switch {
	case b.budget == nil: // the batch has only a part of a command: see limitOfParts
		return b.partLimit
	case b.results == nil || b.budget.Spent(): // no caller waits, or a large result would be dropped
		return shortAnswers
	}
	return wholeAnswers
}

// mayBeLarge is a quick test of whether countResult must measure an answer. It is inlined, so most commands need no
// call.
func mayBeLarge(a *seatmap.Answer) bool {
	return len(a.Places)+len(a.Cancelled)+len(a.Labels) >= tooLong || a.Metadata != ""
}

// countResult counts a large result against its entry's budget, or drops it.
func countResult(budget *command.ResultBudget, c *command.Command, result *command.Result) {
	size := result.LargeBytes()
	if size > 0 && !budget.Take(size) {
		result.Drop(c)
	}
}
