package seatmap

import (
	"iter"
	"math"
	"slices"
)

// An order from before feature.BoundedOrders may have a history of any length. An answer lists only its newest records
// within these limits. An order within maxOrderSize reaches them only where many orders share them: see WholeAnswers.
const (
	// MaxListedRecords is also the highest number that the nodes of every release can decode.
	MaxListedRecords = 60_000
	// maxListedTextBytes bounds the labels, categories and ticket types of the listed records together.
	maxListedTextBytes = 8 << 20
)

// AnswerLimit bounds the lists of answers while they are built. It affects no decision.
type AnswerLimit struct {
	places    int // an answer with so many places may lack others, and its total is then wrong
	records   int
	textBytes int // of the records
}

// WholeAnswers returns the limit for answers that are sent together, such as the parts of a group's answer. They list
// all places, and share the room for history.
func WholeAnswers(together int) AnswerLimit {
	together = max(1, together)
	return AnswerLimit{math.MaxInt, MaxListedRecords / together, maxListedTextBytes / together}
}

// ShortAnswers returns the limit for a caller that discards long answers. The list of places and the history each end
// at the given length. An answer that reaches either length has the right total only if places is math.MaxInt.
func ShortAnswers(places, records int) AnswerLimit { return AnswerLimit{places, records, math.MaxInt} }

// discards reports whether the caller will discard an answer for its length. A caller that needs the totals keeps all
// places.
func (l *AnswerLimit) discards(ans *Answer) bool {
	return l.places < math.MaxInt && (len(ans.Places) >= l.places || len(ans.Cancelled) >= l.records)
}

// withoutHistory is the limit for an answer that is built only for its total.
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
	newest := h.lastCancelled()
	for newest != none && m.cancelled.at(newest).epoch > r.about {
		newest = m.cancelled.at(newest).before
	}
	if newest == none {
		return
	}

	count := 0 // growing the list step by step would take several times its memory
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

// History yields the whole history of an order that Find found, oldest first, even where Read truncates it.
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
