package seatmap

import "math"

// This file bounds the two lists of an answer that can be long: its places, and an order's history (history.go). The
// caller of Do chooses the limit, which affects no decision.

// An order from before feature.BoundedOrders may have a history of any length, so an answer lists only its newest
// records, within these limits. Newer orders are smaller (maxOrderSize). Their history is cut only if many answers are
// sent together and divide the limits among them: see WholeAnswers.
const (
	// MaxListedRecords is also the highest number that the nodes of every release can decode.
	MaxListedRecords = 60_000
	// maxListedTextBytes bounds the labels, categories and ticket types of the listed records together.
	maxListedTextBytes = 8 << 20
)

// unlimited is the value of a field of AnswerLimit that bounds nothing.
const unlimited = math.MaxInt

// AnswerLimit bounds the lists of answers while they are built.
type AnswerLimit struct {
	places    int // listing stops at this many places; such an answer may lack places, and its total is then wrong
	records   int // the most records of history that are listed
	textBytes int // the most bytes of text in those records
}

// WholeAnswers returns the limit for answers that will be sent to a client: they list all their places. together is the
// number of answers that are sent at once, such as the parts of a group's answer, or 1. They divide the room for
// history among them.
func WholeAnswers(together int) AnswerLimit {
	together = max(1, together)
	return AnswerLimit{
		places: unlimited, records: MaxListedRecords / together, textBytes: maxListedTextBytes / together,
	}
}

// ShortAnswers returns the limit for a caller that keeps only short answers, and throws long ones away. Building stops
// at the given number of places or history records, which saves the work, and shows the caller that the answer is too
// long. An answer that reaches either length has the right total only if places is math.MaxInt, which means no limit.
func ShortAnswers(places, records int) AnswerLimit {
	return AnswerLimit{places: places, records: records, textBytes: unlimited}
}

// withoutHistory is the limit for an answer that is built only for its total.
var withoutHistory = AnswerLimit{places: unlimited, records: 0, textBytes: unlimited}

// LimitAnswers sets the limit for the following requests. The default is WholeAnswers(1).
func (m *Map) LimitAnswers(limit AnswerLimit) { m.answerLimit = limit }

// discards reports whether the caller will throw an answer away for its length, so that its fees need not be computed.
func (l *AnswerLimit) discards(ans *Answer) bool {
	if l.places == unlimited {
		return false // such a caller needs the total
	}
	return len(ans.Places) >= l.places || len(ans.Cancelled) >= l.records
}

// reasonTruncated is the Reason of a success with an incomplete list. Older nodes could not decode a new field of
// Answer, but they ignore the Reason of a success.
const reasonTruncated = "truncated"

// Truncated reports whether a success lacks the oldest records of Cancelled, or the last places of Moved.
func (a *Answer) Truncated() bool { return a.Code == CodeOK && a.Reason == reasonTruncated }

// MarkTruncated makes Truncated report true.
func (a *Answer) MarkTruncated() { a.Reason = reasonTruncated }
