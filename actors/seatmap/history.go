package seatmap

import (
	"iter"
	"slices"
)

// This file reads an order's history, which has one record for each ticket that has left the order: cancelled, removed,
// replaced or split off. The records are in m.cancelled. They form a linked list, from the newest, h.lastCancelled(),
// back through their field before. Answers list them in Answer.Cancelled, whatever the reason was.

// listCancelled puts the history that an order had at the time of a receipt into an answer, oldest record first. If the
// limit does not allow all records, it leaves the oldest out, and marks the answer as truncated.
func (m *Map) listCancelled(r *receipt, h *hold, ans *Answer, limit *AnswerLimit) {
	if h.lastCancelled() == none {
		return // most orders have no history
	}

	next := m.newestCancelledAt(h, r.holdEpoch())
	if next == none {
		return
	}

	// The records are counted first, since growing the list step by step would take several times its memory.
	count := m.countCancelled(next, limit.records)
	ans.Cancelled = slices.Grow(ans.Cancelled, count)

	textBytes := 0
	for len(ans.Cancelled) < count && textBytes < limit.textBytes {
		record := m.describeCancelled(h, next)
		ans.Cancelled = append(ans.Cancelled, record)
		textBytes += len(record.Place.Label) + len(record.Place.Category) + len(record.Place.Type)
		next = m.cancelled.at(next).before
	}
	slices.Reverse(ans.Cancelled)

	if next != none {
		ans.MarkTruncated()
	}
}

// newestCancelledAt returns the newest record that an order's history had in an epoch, or none.
func (m *Map) newestCancelledAt(h *hold, epoch uint32) uint32 {
	number := h.lastCancelled()
	for number != none && m.cancelled.at(number).epoch > epoch {
		number = m.cancelled.at(number).before
	}
	return number
}

// countCancelled counts the records of a history from newest backwards, but no more than limit.
func (m *Map) countCancelled(newest uint32, limit int) (count int) {
	for number := newest; number != none && count < limit; number = m.cancelled.at(number).before {
		count++
	}
	return count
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

// historyOldestFirst returns the numbers of all records of an order's history.
func (m *Map) historyOldestFirst(h *hold) (numbers []uint32) {
	for number := h.lastCancelled(); number != none; number = m.cancelled.at(number).before {
		numbers = append(numbers, number)
	}
	slices.Reverse(numbers)
	return numbers
}

// History yields the whole history of an order, oldest first, even where Records.Read truncates it. number is a result
// of Records.Find.
func (r *Records) History(number uint32) iter.Seq[Cancelled] {
	return func(yield func(Cancelled) bool) {
		m := &r.state
		h := m.holds.at(number)
		for _, record := range m.historyOldestFirst(h) {
			if !yield(m.describeCancelled(h, record)) {
				return
			}
		}
	}
}
