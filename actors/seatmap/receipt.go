package seatmap

import (
	"encoding/binary"
	"slices"
	"strconv"
)

// This file builds answers from receipts. A receipt (records.go) is what the map remembers of a decided request. Every
// success is answered from its receipt, the first time as well as on a retry, so the two answers cannot differ.
//
// decide (do.go) makes the receipt with describe, and calls answerTo. On a retry, replay (keys.go) finds the receipt by
// the request's key, and calls answerTo again.
//
// A receipt is too small to list places. It notes only the hold's epoch, which counts the changes of its places, in the
// field about. Say a request holds seat 1, and a later one exchanges it for seat 2. The hold then keeps a roster, a
// list of the places of the earlier epoch. A retry of the first request is answered from that roster, and lists seat 1.
//
// The end of the file packs the texts of remembered refusals.

// describe copies into r those facts about a hold that the answer needs and that may change later. number is the hold's
// number, or none.
func (m *Map) describe(r *receipt, number uint32) {
	r.hold = number
	if number == none {
		return
	}

	h := m.holds.at(number)
	r.state = h.state
	r.about = h.epoch
	r.extensionsLeft = m.extensionsLeft(h)
	if h.state == HoldHeld {
		r.expiresAfterMillis = uint32(h.deadlineMillis() - r.atMillis)
	}
}

// extensionsLeft returns how often a hold can still be extended.
func (m *Map) extensionsLeft(h *hold) uint8 {
	if h.state != HoldHeld {
		return 0
	}
	return uint8(max(0, m.config.HoldExtensions-int32(h.extensions)))
}

// answerTo builds the answer to a request, the first time or again.
func (m *Map) answerTo(d *decision, r *receipt) {
	if d.req.Op.aboutTicket() {
		m.answerTicket(r, d.req, d.ans)
	} else {
		m.answer(r, d.ans, d.limit)
	}
}

// answer builds the answer of a receipt. It equals the first answer, except that it has the hold's current state and
// metadata: a caller that retries must not believe that an ended hold is still held. limit bounds the answer's lists.
// For a refusal, the caller has put the texts into ans already.
func (m *Map) answer(r *receipt, ans *Answer, limit *AnswerLimit) {
	ans.Code = r.code
	ans.Created = r.created
	ans.Revision = r.revision
	if r.hold == none {
		// A receipt without a hold reuses two fields: state says whether a change of settings has left all places
		// without a price, and extensionsLeft has the warnings.
		ans.Unpriced = r.state == unpriced
		if r.code == CodeOK {
			ans.Warnings = Warnings(r.extensionsLeft)
		}
		return
	}

	// These facts come from the hold as it is now.
	h := m.holds.at(r.hold)
	ans.State = h.now()
	ans.ID = h.id
	ans.Currency = m.config.Currency
	owner := m.buyerID(h.buyer)
	ans.Buyer = owner.name
	ans.Account = owner.account
	if m.metadata.count > 0 {
		ans.Metadata = m.metadataOf(r.hold)
	}

	// The rest is as it was at the time of the receipt. r.about is the hold's epoch at that time.
	ans.ExtensionsLeft = int32(r.extensionsLeft)
	if r.expiresAfterMillis > 0 {
		ans.ExpiresAtMillis = r.atMillis + int64(r.expiresAfterMillis)
	}
	if r.state == HoldConfirmed || r.state == HoldCancelled {
		ans.Reference = m.text.get(h.reference)
		ans.Version = m.version(r.about)
		ans.ConfirmedAtMillis = h.confirmedMicros() / microsPerMilli
		m.listCancelled(r, h, ans, limit)
	}

	// List the places, and then add the fees, which are computed from them. h.book is the hold's price list.
	if r.state == HoldHeld || r.state == HoldConfirmed {
		m.listPlaces(r, h, ans, limit.places)
	}
	// An answer that the caller will discard for its length needs no fees.
	if len(m.books[h.book].fees) > 0 && r.state != HoldReleased && !limit.discards(ans) {
		m.addFees(r, h, ans)
	}
}

// listPlaces lists the places that the hold had in the receipt's epoch, up to a limit. It also adds their prices to the
// answer's total, and says whether they are together.
func (m *Map) listPlaces(r *receipt, h *hold, ans *Answer, limit int) {
	l := lister{m: m, ans: ans, book: h.book, order: r.state == HoldConfirmed}

	// Growing the list step by step would triple a large answer's memory.
	if capacity := min(int(h.places), limit); l.order && cap(ans.Places) < capacity {
		ans.Places = append(make([]Place, 0, capacity), ans.Places...)
	}

	// If the hold is still in that epoch, its places are in two linked lists: one of slots, and one of claims on areas.
	// Otherwise they are in a roster, which is one list of claims: there, a claim can also name a slot. So the second
	// loop walks the claims of either kind.
	first := h.firstClaim
	if r.about == h.epoch {
		for slot := h.firstSlot; slot != none && len(ans.Places) < limit; slot = *m.next.At(slot) {
			l.slot(slot, m.fareAt(slot))
		}
	} else {
		first = m.rosters.at(m.rosterOf(h, r.about)).first
	}
	for number := first; number != none && len(ans.Places) < limit; {
		c := m.claims.at(number)
		if c.place < uint32(m.plan.slots) {
			l.slot(c.place, c.fare)
		} else {
			l.area(c, limit)
		}
		number = c.next
	}

	// Say whether the places are together. If there are slots, they alone decide.
	if l.near.count > 0 {
		ans.Together = l.near.together(m.plan)
		return
	}
	// Without any slot, the places are together if they are all in one area.
	ans.Together = !slices.ContainsFunc(ans.Places, func(p Place) bool { return p.Label != ans.Places[0].Label })
}

// lister adds places to an answer.
type lister struct {
	m     *Map
	ans   *Answer
	near  neighbours // finds out whether the listed seats are side by side
	book  uint16     // the hold's price list; a fare picks a ticket type and a price from it
	order bool       // the places are those of an order, so each has a ticket
}

// slot lists a seat or whole table.
func (l *lister) slot(slot uint32, fare uint16) {
	l.near.add(l.m.plan, slot)
	l.add(slot, fare, 1 /* quantity */, l.m.ticketOf(slot))
}

// area lists the places of a claim: a hold's as one entry, and an order's one by one, since each has a ticket.
func (l *lister) area(c *claim, limit int) {
	if !l.order {
		l.add(c.place, c.fare, int32(c.quantity), 0 /* ticket */) // a hold has no tickets
		return
	}
	for i := range uint32(min(int(c.quantity), limit-len(l.ans.Places))) {
		l.add(c.place, c.fare, 1 /* quantity */, c.ticket+i)
	}
}

// add appends an entry, and adds its price to the total. number names the place, as for describePlace.
func (l *lister) add(number uint32, fare uint16, quantity int32, ticket uint32) {
	l.ans.Places = append(l.ans.Places, Place{Quantity: quantity})
	place := &l.ans.Places[len(l.ans.Places)-1]
	l.m.describePlace(place, number, l.book, fare)
	if l.order {
		place.Ticket = ticket
	}
	l.ans.Total += place.Price * int64(quantity)

	if !l.order && place.Kind == PlaceArea && (l.m.allotments != nil || l.m.fares.used()) {
		l.join()
	}
}

// join merges the last entry, which has places of an area, into an equal earlier entry if there is one. A hold has
// several claims that look alike if its places came from different allotments, or have the same price by different
// fares. So 2 open places and 1 from an allotment are listed as 3 places.
func (l *lister) join() {
	end := len(l.ans.Places) - 1
	last := l.ans.Places[end]
	for i := range end {
		same := l.ans.Places[i]
		same.Quantity = last.Quantity // so that the comparison ignores the quantity
		if same == last {
			l.ans.Places[i].Quantity += last.Quantity
			l.ans.Places = l.ans.Places[:end]
			return
		}
	}
}

// describePlace fills in a place's kind, label and category, and the ticket type and price that a fare has in a book.
// number is one of three things:
//
//   - Below plan.slots, it is a slot: a seat or a whole table.
//   - From plan.slots on, it is the place of a claim on an area. placeOf finds that area.
//   - From formerPlaces on, it is a place of an earlier chart (moved.go).
func (m *Map) describePlace(place *Place, number uint32, book, fare uint16) {
	plan := m.plan
	if number >= formerPlaces { // a place of an earlier chart, whose fare has a price of its own
		former := &m.former[number-formerPlaces]
		place.Kind = former.kind
		place.Label = former.label
		place.Category = former.category
		place.Type, place.Price = m.fareIn(book, 0, fare) // so the category, 0, does not matter
		return
	}

	var category int
	if number < uint32(plan.slots) {
		place.Kind = PlaceSeat
		place.Label = plan.Label(number)
		category = m.takenIn(number, fare) // the category in which it was bought
		if plan.IsTable(number) {
			place.Kind = PlaceTable
		}
	} else {
		area := &plan.areas[m.placeOf(number)-uint32(plan.slots)]
		place.Kind = PlaceArea
		place.Label = area.Key
		category = area.Category
	}

	place.Category = plan.categories[category].Key
	place.Type, place.Price = m.fareIn(book, category, fare)
}

// neighbours finds out whether slots sit together: at one table, or in one row with no seat and no aisle in between.
// add is called with each slot, and together gives the result. In one row, the slots 7, 5 and 6 are together, since
// there are 3 slots from the lowest to the highest. The slots 5 and 7 are not.
type neighbours struct {
	group, lowest, highest, count uint32 // group is the first slot's row or table
	scattered                     bool   // some slot is in another group
}

func (n *neighbours) add(p *Plan, slot uint32) {
	if n.count == 0 {
		n.group = p.group[slot]
		n.lowest, n.highest = slot, slot
	}
	n.scattered = n.scattered || p.group[slot] != n.group
	n.lowest, n.highest = min(n.lowest, slot), max(n.highest, slot)
	n.count++
}

func (n *neighbours) together(p *Plan) bool {
	if n.count == 0 || n.scattered {
		return false
	}
	if n.group >= uint32(len(p.rows)) { // the groups after the rows are tables
		return n.group != noGroup || n.count == 1 // whole tables have no group
	}

	// The seats of a row have consecutive slots, so a wider range has a gap.
	if n.highest-n.lowest+1 != n.count {
		return false
	}
	for slot := n.lowest; slot < n.highest; slot++ {
		if p.AisleAfter(slot) {
			return false
		}
	}
	return true
}

// A remembered refusal keeps its texts as one string: field, reason and labels, each with its length first. Without a
// field or a reason, the labels A1 and A2 give 0, 0, 2, "A1", 2, "A2". After a total mismatch, the total replaces the
// field.

// appendRefusal appends the packed texts of a refusal to b.
func appendRefusal(b []byte, code Code, ans *Answer) []byte {
	field := ans.Field
	if code == CodeTotalMismatch {
		field = strconv.FormatInt(ans.Total, 10)
	}

	b = appendText(appendText(b, field), ans.Reason)
	for _, label := range ans.Labels {
		b = appendText(b, label)
	}
	return b
}

// readRefusal puts a refusal's texts back into an answer.
func readRefusal(packed string, code Code, ans *Answer) {
	ans.Field, packed = cutText(packed)
	if code == CodeTotalMismatch {
		ans.Total, _ = strconv.ParseInt(ans.Field, 10, 64)
		ans.Field = ""
	}

	ans.Reason, packed = cutText(packed)
	var label string
	for packed != "" {
		label, packed = cutText(packed)
		ans.Labels = append(ans.Labels, label)
	}
}

// cutText splits the first text off packed, in which each text follows its length. If packed is damaged, which only a
// damaged snapshot causes, it returns the bytes that are there.
func cutText(packed string) (first, rest string) {
	var head [binary.MaxVarintLen32]byte // Uvarint needs bytes, not a string
	copied := copy(head[:], packed)
	length, width := binary.Uvarint(head[:copied])
	if width <= 0 || length > uint64(len(packed)-width) {
		return packed, ""
	}
	return packed[width : width+int(length)], packed[width+int(length):]
}
