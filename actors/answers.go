package actors

import (
	"math"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// The large results of one entry share a budget. Once it is spent, the seat maps stop each list as soon as it is too
// long for a small result, and such a result is dropped. Replicas on which no caller waits build only short answers.
// Only the answers differ: every replica decides alike.

// tooLong is the length at which a list makes its result large.
const tooLong = command.MaxSmallResultEntries + 1

var (
	wholeAnswers = seatmap.WholeAnswers(1)
	shortAnswers = seatmap.ShortAnswers(tooLong, tooLong)
	// shortParts keeps all places, since a group decides by the totals of its parts.
	shortParts = seatmap.ShortAnswers(math.MaxInt, tooLong)
)

// wantsLargeAnswers reports whether a large result can still reach a caller.
func (w *entryWork) wantsLargeAnswers() bool { return w.results != nil && !w.budget.Spent() }

// limitOfParts returns the limit for the answers from which a command's result is put together.
func (w *entryWork) limitOfParts(parts int) seatmap.AnswerLimit {
	if w.wantsLargeAnswers() {
		return seatmap.WholeAnswers(parts)
	}
	return shortParts
}

// answerLimit returns the limit for the batch's next answer.
func (b *batch) answerLimit() seatmap.AnswerLimit {
	switch {
	case b.budget == nil:
		return b.partLimit
	case b.results == nil || b.budget.Spent():
		return shortAnswers
	}
	return wholeAnswers
}

// mayBeLarge reports whether a seat map's answer must be measured. It is inlined, so most commands need no call.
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
