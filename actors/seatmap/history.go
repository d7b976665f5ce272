package seatmap

import (
	"iter"
	"math"
	"slices"
)

// This file lists an order's history in answers, and bounds the length of answers. The history has one record for each
// ticket that has left the order: cancelled, removed, replaced or split off. The records are a linked list, from
// h.lastCancelled() back through their field before. Answers list them all in Cancelled, whatever the reason was.

// An order from before feature.BoundedOrders may have a history of any length, so an answer lists only its newest
// records, within these limits. Newer orders are smaller (maxOrderSize). Their history is cut only if many answers are
// sent together and divide the limits among them: see WholeAnswers.
const (
	// MaxListedRecords is also the highest number that the nodes of every release can decode.
	MaxListedRecords = 60_000
	// maxListedTextBytes bounds the labels, categories and ticket types of the listed records together.
	maxListedTextBytes = 8 << 20
)

// AnswerLimit bounds the lists of answers while they are built. It affects no decision.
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
		places: math.MaxInt, records: MaxListedRecords / together, textBytes: maxListedTextBytes / together,
	}
}

// ShortAnswers returns the limit for a caller that keeps only short answers, and throws long ones away. Building stops
// at the given number of places or history records, which saves the work, and shows the caller that the answer is too
// long. An answer that reaches either length has the right total only if places is math.MaxInt, which means no limit.
func ShortAnswers(places, records int) AnswerLimit {
	return AnswerLimit{places: places, records: records, textBytes: math.MaxInt}
}

// discards reports whether the caller will throw an answer away for its length, so that its fees need not be computed.
// That is never so without a limit on places: such a caller needs the total.
func (l *AnswerLimit) discards(ans *Answer) bool {
	return l.places < math.MaxInt && (len(ans.Places) >= l.places || len(ans.Cancelled) >= l.records)
}

// withoutHistory is the limit for an answer that is built only for its total: all places, and no history.
var withoutHistory = ShortAnswers(math.MaxInt, 0)

// LimitAnswers sets the limit for the following requests. The default is WholeAnswers(1).
func (m *Map) LimitAnswers(limit AnswerLimit) { m.answerLimit = limit }

// truncated is the Reason of a success with an incomplete list. Older nodes could not decode a new field of Answer,
// but they ignore the Reason of a success.
const truncated = "truncated"

// Truncated reports whether a success lacks the oldest records of Cancelled, or the last places of Moved.
func (a *Answer) Truncated() bool { return a.Code == CodeOK && a.Reason == truncated }

// MarkTruncated makes Truncated report true.
func (a *Answer) MarkTruncated() { a.Reason = truncated }

// listCancelled lists the newest records of an order's history up to the receipt's epoch, oldest first.
func (m *Map) listCancelled(r *receipt, h *hold, ans *Answer, limit *AnswerLimit) {
	// r.about is the order's epoch at the time of the receipt. Skip the tickets that have left since.
	newest := h.lastCancelled()
	for newest != none && m.cancelled.at(newest).epoch > r.about {
		newest = m.cancelled.at(newest).before
	}
	if newest == none {
		return
	}

	// The records are counted first, since growing the list step by step would take several times its memory.
	count := 0
	for i := newest; i != none && count < limit.records; i = m.cancelled.at(i).before {
		count++
	}
	ans.Cancelled = slices.Grow(ans.Cancelled, count)

	next := newest
	for textBytes := 0; len(ans.Cancelled) < count && textBytes < limit.textBytes; {
		record := m.describeCancelled(h, next)
		textBytes += len(record.Place.Label) + len(record.Place.Category) + len(record.Place.Type)
		ans.Cancelled = append(ans.Cancelled, record)
		next = m.cancelled.at(next).before
	}
	slices.Reverse(ans.Cancelled)

	if next != none {
		ans.MarkTruncated()
	}
}

// describeCancelled returns one record of an order's history.
func (m *Map) describeCancelled(h *hold, number uint32) Cancelled {
	c := m.cancelled.at(number)
	record := Cancelled{Place: Place{Quantity: 1, Ticket: c.ticket}, AtMillis: c.atMillis, Why: c.why}
	m.describePlace(&record.Place, c.place, h.book, c.fare)

	switch c.why {
	case RemovedSplit:
		record.Order = m.holds.at(c.into).id
	case RemovedReplaced:
		record.ReplacedBy = c.into
	}
	return record
}

// History yields the whole history of an order, oldest first, even where Records.Read truncates it. number is a result
// of Records.Find.
func (r *Records) History(number uint32) iter.Seq[Cancelled] {
	return func(yield func(Cancelled) bool) {
		m := &r.state
		h := m.holds.at(number)

		var chain []uint32
		for i := h.lastCancelled(); i != none; i = m.cancelled.at(i).before {
			chain = append(chain, i)
		}

		for _, i := range slices.Backward(chain) {
			if !yield(m.describeCancelled(h, i)) {
				return
			}
		}
	}
}
