package seatmap

// This file decides whether an event may be deleted.

// keptAfterStartMillis is how long an event with orders is kept after it started: by then no refunds are expected.
const keptAfterStartMillis = 30 * 24 * 60 * 60 * 1000

// deleteEvent decides OpDelete: it refuses if the event may still be needed. It deletes nothing itself: after CodeOK,
// the partition drops the event and this map.
func (m *Map) deleteEvent(d *decision) Code {
	starts := m.config.StartsAtMillis
	counts := m.Counts()

	var reason string
	switch {
	case m.config.State == SaleOn:
		reason = "The event is on sale."
	case counts.Holds > 0:
		reason = "Somebody holds places."
	case d.now-m.lastUsedMillis() < KeyLifeMillis:
		reason = "The event was changed, or asked for something, less than 24 hours ago."
	case counts.Orders > 0 && (starts == 0 || d.now-starts < keptAfterStartMillis):
		reason = "The event has orders, and did not start 30 days ago."
	default:
		d.changed = true
		return CodeOK
	}
	return d.refuse(CodeInUse, reason)
}

// lastUsedMillis returns the later of two times: when the newest remembered idempotency key was used, and when the
// newest hold ended.
func (m *Map) lastUsedMillis() (millis int64) {
	// A ledger is a queue of receipts, oldest first.
	for _, l := range m.ledgers() {
		if l.records.Count() > 0 {
			millis = max(millis, l.records.At(l.records.Tail-1).atMillis)
		}
	}

	// The function retire moves old receipts of payments to the end of the ledger m.kept. So the last receipt there may
	// not be the newest, and all are looked at.
	kept := &m.kept.records
	for number := kept.Head; number < kept.Tail; number++ {
		millis = max(millis, kept.At(number).atMillis)
	}

	// The newest tombstone is the last one in the queue. An entry is none if a late payment has revived its hold.
	for number := m.tombstones.Tail; number > m.tombstones.Head; number-- {
		if hold := *m.tombstones.At(number - 1); hold != none {
			return max(millis, m.holds.at(hold).endedMillis())
		}
	}
	return millis
}

// CountOn makes this map's revisions continue from the last revision of an earlier map of the same name, so that
// clients cannot confuse the two. The earlier map belongs to a deleted event, or to this event in the cluster that the
// state was restored from.
func (m *Map) CountOn(revision uint64) { m.revision = revision }
