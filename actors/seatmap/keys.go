package seatmap

import (
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/pages"
)

// ledger remembers keys in the order in which they were used, and so forgets the oldest first.
type ledger struct {
	records pages.Queue[receipt]
	keys    pages.Index
	seed    uint64
	bytes   int // size of the refusals' texts in the arena
}

func newLedger(seed uint64) ledger {
	return ledger{records: pages.NewQueue[receipt](recordPageShift), seed: seed}
}

// number returns a record's full number from the low bits that the index keeps.
func (l *ledger) number(low uint32) uint64 {
	head := l.records.Head
	return head + uint64((low-uint32(head))&(pages.Capacity-1))
}

// each lists the records for the index of keys.
func (l *ledger) each(place func(hash uint64, number uint32)) {
	for number := l.records.Head; number < l.records.Tail; number++ {
		place(hashID(l.records.At(number).key), uint32(number)&(pages.Capacity-1))
	}
}

func (l *ledger) rehash(low uint32) uint64 { return hashID(l.records.At(l.number(low)).key) }

func (l *ledger) find(key Key) (r *receipt, number uint64, ok bool) {
	for at := l.keys.Start(hashID(key)); ; {
		low, ok := l.keys.Next(&at)
		if !ok {
			return nil, 0, false
		}
		number := l.number(low)
		if r := l.records.At(number); r.key == key {
			return r, number, true
		}
	}
}

// note appends a receipt and counts it in everything that depends on it.
func (m *Map) note(l *ledger, r *receipt) {
	number := l.records.Push(*r)
	l.keys.Insert(hashID(r.key), uint32(number)&(pages.Capacity-1), l.each)
	m.sum += m.receiptElement(l.seed, number, r)
	if r.code != CodeOK {
		l.bytes += textSize(m.text.get(text(r.about)))
	}
	if r.hold != none {
		m.holds.edit(r.hold).receipts++
	}
}

// drop forgets the oldest receipt.
func (m *Map) drop(l *ledger) {
	number := l.records.Head
	r := *l.records.At(number)
	m.sum -= m.receiptElement(l.seed, number, &r)
	l.keys.Remove(hashID(r.key), uint32(number)&(pages.Capacity-1), l.rehash)
	l.records.Pop()
	if r.code != CodeOK {
		l.bytes -= textSize(m.text.get(text(r.about)))
		m.text.drop(text(r.about))
	}
	if r.hold != none {
		m.holds.edit(r.hold).receipts--
		m.tidy(r.hold)
	}
}

// ledgers returns all ledgers. A key is looked up in this order.
func (m *Map) ledgers() [3]*ledger { return [...]*ledger{&m.changes, &m.kept, &m.recent} }

// receiptOf returns the receipt of a key, or nil.
func (m *Map) receiptOf(key Key) *receipt {
	r, _, ok := m.changes.find(key)
	if !ok && m.kept.records.Count() > 0 {
		r, _, ok = m.kept.find(key)
	}
	if !ok && m.recent.records.Count() > 0 {
		r, _, _ = m.recent.find(key)
	}
	return r
}

// receiptAnywhere returns the receipt of a key and the map that has it, which may be from before a move, or nil.
func (m *Map) receiptAnywhere(key Key) (*receipt, *Map) {
	r := m.receiptOf(key)
	if r == nil && m.moved != nil {
		return m.moved.before.receiptAnywhere(key)
	}
	return r, m
}

// replay answers a request whose key is known, and reports whether the key is known.
func (m *Map) replay(d *decision, answered bool) bool {
	r := m.receiptOf(d.key)
	if r == nil {
		return m.replayBefore(d, answered)
	}
	if r.fingerprint != d.req.Fingerprint {
		d.ans.Code, d.ans.Revision, d.first = CodeIdempotencyMismatch, m.revision, r.code
		d.ans.Reason, d.mendable = "the key was used with another request", r.mendable()
		return true
	}
	d.ans.Replayed = true
	if m.moved != nil && m.moved.key == r.key {
		d.ans.Moved = m.moved.answer
	}
	if answered {
		if r.code != CodeOK {
			readRefusal(m.text.get(text(r.about)), r.code, d.ans)
		}
		m.answerTo(d, r)
		if d.req.Op.settles() && m.keepsPast(d) {
			m.answerDue(r, d.ans, d.limit)
		}
	}
	return true
}

// maxMends bounds how often a confirmation can be mended under one key.
const maxMends = 8

// keyIsUsed reports whether the answer that replay has given stays. It does not if a confirmation mends an earlier
// one: that refusal stays under its key, and the new request is decided under the key's successor. So each request
// gets its own first answer again, and a key still buys at most one hold. Labels of a mismatch have the first answer.
func (m *Map) keyIsUsed(d *decision, answered bool) bool {
	for mends := 0; d.ans.Code == CodeIdempotencyMismatch && m.level >= feature.FreeKeys; mends++ {
		if d.req.Op != OpConfirm || !d.mendable || mends == maxMends {
			d.ans.Labels = append(d.ans.Labels, d.first.String())
			break
		}
		d.ans.Code, d.ans.Revision, d.ans.Reason = CodeOK, 0, ""
		d.key = d.key.successor()
		if !m.replay(d, answered) {
			return false
		}
	}
	refused := d.ans.Code != CodeOK && (d.ans.Replayed || d.first != CodeOK)
	if refused && answered && d.req.Op.pays() && m.level >= feature.FinalRefusals {
		m.preferOrder(d)
	}
	return true
}

func (k Key) successor() Key {
	le.PutUint64(k[:8], finish(fold(le.Uint64(k[:8]), mixFinal)))
	return k
}

// Remembers reports whether the key is known. A request with that key gets its first answer again, or is refused if it
// differs from the first request.
func (m *Map) Remembers(key Key) bool {
	r, _ := m.receiptAnywhere(key)
	return key != (Key{}) && r != nil
}

// remember keeps the receipt of a request: for every change, and for a request that changed nothing if the caller chose
// the key.
func (m *Map) remember(r *receipt, d *decision) {
	if r.code.mendable() && m.level >= feature.FinalPayments && d.req.IsRefundedAfter(r.code) {
		r.state = beyondMending
	}
	switch {
	case d.changed:
		m.note(&m.changes, r)
	case !d.req.CallerKey || r.code.LeavesKeyFree(d.req.Op, m.level):
	case m.level < feature.FinalRefusals:
		m.noteAmongNewest(&m.kept, r, d.ans)
	case !d.req.Op.pays():
		m.noteAmongNewest(&m.recent, r, d.ans)
	case r.code != CodeOK || m.hasRoomFor(d.req.Op): // a refusal was given only if it had room
		m.noteUnchanged(&m.kept, r, d.ans)
	}
	if d.first != CodeOK && m.level >= feature.FinalRefusals && m.receiptOf(d.key) != nil {
		m.keepMended(d)
	}
}

// noteUnchanged notes the receipt of a request that changed nothing, with the texts of its refusal.
func (m *Map) noteUnchanged(l *ledger, r *receipt, ans *Answer) {
	if r.code != CodeOK {
		m.scratch.words = appendRefusal(m.scratch.words[:0], r.code, ans)
		if len(m.scratch.words) > m.limits.refusalBytes {
			return
		}
		r.about = uint32(m.text.putBytes(m.scratch.words))
	}
	m.note(l, r)
}

// noteAmongNewest calls noteUnchanged, and forgets the oldest receipts beyond the limits of refusals.
func (m *Map) noteAmongNewest(l *ledger, r *receipt, ans *Answer) {
	m.noteUnchanged(l, r, ans)
	for l.records.Count() > uint64(m.limits.refusals) || l.bytes > m.limits.refusalBytes {
		m.drop(l)
	}
}

// forget clears away keys and tombstones that are old enough, a bounded number at a time.
func (m *Map) forget(now int64) {
	for _, l := range m.ledgers() {
		for range forgetPerCommand {
			if l.records.Count() == 0 || now-l.records.At(l.records.Head).atMillis < m.keyLife(l) {
				break
			}
			if m.level < feature.FinalRefusals {
				m.drop(l)
			} else if !m.retire(l, now) {
				break
			}
		}
	}
	for range forgetPerCommand {
		if m.buried == 0 || now-m.holds.at(*m.tombstones.At(m.tombstones.Head)).endedMillis() < KeyLifeMillis {
			break
		}
		m.forgetTombstone()
	}
}
