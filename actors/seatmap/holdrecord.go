package seatmap

import "github.com/parterre/parterre/actors/feature"

// This file has the life cycle of a hold's record, for all operations. The record is opened and closed around every
// change, which keeps the state hash up to date. It is found by id, and freed when neither the hold nor a remembered
// key needs it.

// open begins a change of a hold's record: it takes the record out of the state hash, and returns it for writing.
func (m *Map) open(number uint32) *hold {
	m.sum -= m.holdElement(number)
	return m.holds.edit(number)
}

// close ends the change that open began, and puts the record back into the state hash.
func (m *Map) close(number uint32) { m.sum += m.holdElement(number) }

// eachHold calls visit for every hold that can be found by id. The index of ids uses it to rebuild itself.
func (m *Map) eachHold(visit func(hash uint64, number uint32)) {
	for number := range m.holds.high {
		if h := m.holds.at(number); h.state != 0 && !h.forgotten() { // state 0 is a free record
			visit(hashID(h.id), number)
		}
	}
}

func (m *Map) holdHash(number uint32) uint64 { return hashID(m.holds.at(number).id) }

// findHold finds a hold or order of any account. Use findNamed or findOwn for an id that a caller has sent.
func (m *Map) findHold(id ID) (number uint32, ok bool) {
	// The index yields candidates for the hash, so their ids must be compared.
	for at := m.holdIDs.Start(hashID(id)); ; {
		number, ok = m.holdIDs.Next(&at)
		if !ok || m.holds.at(number).id == id {
			return number, ok
		}
	}
}

// findOwn finds the hold that a request is about. If the request names a buyer, holds of other buyers are not found.
func (m *Map) findOwn(r *Request) (number uint32, ok bool) {
	number, ok = m.findNamed(r)
	if ok && r.Buyer != "" && m.level >= feature.BuyerTokens && m.buyerID(m.holds.at(number).buyer) != r.buyerID() {
		return none, false
	}
	return number, ok
}

// setState moves an opened hold from one state to another and updates the counts.
func (m *Map) setState(h *hold, state HoldState) {
	if h.state != 0 { // a new record has no state yet
		m.byState[h.state]--
	}
	h.state = state
	m.byState[state]++
}

// freeUnneeded frees what nobody can ask for any more. A hold's rosters (the list that begins at h.past) are needed
// while receipts refer to the hold, for retries, and while it is expired, for a retake. Otherwise they are freed. If
// the hold's tombstone has been forgotten, too, it frees the whole record.
func (m *Map) freeUnneeded(number uint32) {
	h := m.holds.at(number)
	if h.receipts > 0 || h.state == HoldExpired {
		return
	}

	if h.past != none {
		m.freeRosters(m.open(number))
		m.close(number)
	}

	h = m.holds.at(number) // open may have copied the record's page
	if h.forgotten() {
		m.sum -= m.holdElement(number)
		m.setTokenLimit(number, 0)
		m.text.drop(h.reference)
		m.leaveBuyer(h.buyer)
		m.holds.give(number) // gives the record back to the slab, for reuse
	}
}
