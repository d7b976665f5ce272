package seatmap

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/actors/feature"
)

// A request may state the total that it expects, and is refused if the real total differs. A refused request must
// change nothing, so the functions here compute what a hold or order would cost before any place is taken:
//
//   - checkNewTotal is for a new hold or a sale. It adds the new places to an empty quote.
//   - checkChangedTotal is for a change of a hold. It copies the hold's places into a quote, and changes that.
//   - changedOrderTotal is for a change of an order. Its tickets leave by number, so it needs no quote: it subtracts
//     their prices from a running sum.
//
// Each total is the prices of the places, plus the fees. A fare is a ticket type, perhaps with a price of its own.
// Otherwise the price comes from the hold's book, the version of the price list that the hold uses.

// priceSum adds up the prices of places, and counts the tickets on which fees are charged.
type priceSum struct {
	prices  int64
	tickets feeBase
}

// add adds places at one price. A negative quantity takes places out.
func (s *priceSum) add(price, quantity int64) {
	s.prices += price * quantity
	s.tickets.add(price, quantity)
}

// totalWithFees returns a sum of prices plus the fees that a hold or order would pay for those places.
func (m *Map) totalWithFees(h *hold, sum priceSum) int64 {
	total := sum.prices
	var fees [MaxFees]Charge
	for _, fee := range m.appendFees(fees[:0], h, sum.tickets) {
		total += fee.Amount
	}
	return total
}

// quote is a draft of the places that a hold would have after a request. Changing it leaves the hold as it is. Its
// lines keep the order of the hold's claims, since places leave an area newest first.
type quote struct {
	m     *Map
	hold  *hold
	lines []quoteLine
}

// quoteLine is like a claim. But it has the fare itself, where a claim has the fare's number in m.fares. So a quote
// adds nothing to that table.
type quoteLine struct {
	place    uint32
	quantity int32
	fare     keptFare
}

// checkNewTotal checks the expected total of a new hold or a sale. A request to a group of events expects one total for
// all parts. So the trial of a part (GroupTry) only reports its total, and the partition compares the sum.
func (m *Map) checkNewTotal(d *decision, p *picks) Code {
	if d.req.Op == OpHold && m.level < feature.LivePrices { // below that level, only a sale's total is checked
		return CodeOK
	}

	// The partition sets GroupTotal if the sum is not the expected one. The first event then remembers the refusal.
	if sum := d.req.BoxOffice.GroupTotal; sum.Said() { // Said reports whether an amount is set
		return d.checkTotal(sum.Units())
	}

	q := quote{m: m, hold: &hold{book: m.newestBook()}} // an empty hold with the present price list
	switch d.req.Group {
	case GroupNone:
		return d.checkTotal(q.totalWith(p))
	case GroupTry:
		d.ans.Total = q.totalWith(p)
	}
	return CodeOK
}

// checkChangedTotal checks the total that a hold would have after a change. It does to a quote what applyChange does to
// the hold: it removes places, changes fares, and adds places.
func (m *Map) checkChangedTotal(d *decision, h *hold, remove, add *picks) Code {
	if !d.req.expectsTotal() || m.level < feature.LivePrices {
		return CodeOK
	}

	// Copy the hold into the quote: its slots without those that leave, and all its claims.
	q := quote{m: m, hold: h}
	for slot := h.firstSlot; slot != none; slot = *m.next.At(slot) {
		if !slices.Contains(remove.slots, slot) {
			q.lines = append(q.lines, quoteLine{place: slot, quantity: 1, fare: m.fares.at(m.fareAt(slot))})
		}
	}
	for i := h.firstClaim; i != none; i = m.claims.at(i).next {
		c := m.claims.at(i)
		q.lines = append(q.lines, quoteLine{place: c.place, quantity: int32(c.quantity), fare: m.fares.at(c.fare)})
	}

	// Change the fares, take out the places that leave areas, and add the new places.
	q.changeFares(add.fareChanges)
	for _, a := range remove.areas {
		q.take(m.plan.areaPlace(a.area), a.named.Type, a.quantity)
	}
	return d.checkTotal(q.totalWith(add))
}

// changedOrderTotal returns the total that an order would have after a change.
//
// For example, an order has two seats at 30, and the fees are 1 for each ticket and 2 for the order. One seat leaves,
// and two standing places at 10 join. The prices are 60 - 30 + 20 = 50. The fees for three tickets are 3 + 2, so the
// total is 55.
func (m *Map) changedOrderTotal(change *orderChange) int64 {
	h := change.order
	var sum priceSum
	add := func(place uint32, fare keptFare, quantity int64) { sum.add(m.priceWith(h.book, place, fare), quantity) }
	subtract := func(ticket claim) { add(ticket.place, m.fares.at(ticket.fare), -1) }

	// Start with the order as it is. A fee for paid tickets stays due even if the change removes them all, so hadPaid
	// is settled before any ticket leaves.
	for slot := h.firstSlot; slot != none; slot = *m.next.At(slot) {
		add(slot, m.fares.at(m.fareAt(slot)), 1)
	}
	for i := h.firstClaim; i != none; i = m.claims.at(i).next {
		c := m.claims.at(i)
		add(c.place, m.fares.at(c.fare), int64(c.quantity))
	}
	sum.tickets.hadPaid = sum.tickets.paid > 0 || m.owesForPaidTicket(h, h.epoch)

	for _, ticket := range change.ending {
		subtract(m.claimOfTicket(h, ticket))
	}
	for _, r := range change.replaced {
		subtract(r.old)
		if !r.moves() { // otherwise its new place is in change.add
			add(r.to, r.fare, 1)
		}
	}

	for i, slot := range change.add.slots {
		add(slot, m.fareOfAddedSlot(change, i), 1)
	}
	for _, a := range change.add.areas {
		place := m.plan.areaPlace(a.area)
		add(place, m.fareNow(h.book, place, a.named), int64(a.quantity))
	}
	return m.totalWithFees(h, sum)
}

// changeFares changes the fares of the quote's places, as Map.changeFares does for a hold.
func (q *quote) changeFares(changes []fareChange) {
	var changed []quoteLine
	for _, change := range changes {
		for _, line := range q.take(change.place, change.oldType, change.quantity) {
			line.fare = q.m.changedFare(q.hold.book, &change)
			changed = append(changed, line)
		}
	}

	// The changed places come back last, so that no later change takes them again.
	for _, line := range changed {
		at := slices.IndexFunc(q.lines, func(l quoteLine) bool { return l.place == line.place && l.fare == line.fare })
		if at < 0 {
			q.lines = append(q.lines, line)
		} else {
			q.lines[at].quantity += line.quantity
		}
	}
}

// take removes up to quantity places of one seat, table or area from the quote, the newest first, and returns them. It
// takes only places of ticketType, or of any type if that is "". A fare without a type has the price list's first type.
// For example, an area has a line of 3 places, and a newer line of 1. Taking 2 removes the newer line, and leaves 2
// places in the older one.
func (q *quote) take(place uint32, ticketType string, quantity int32) (taken []quoteLine) {
	firstType := q.m.books[q.hold.book].typeKey(0)
	for i := len(q.lines) - 1; i >= 0 && quantity > 0; i-- {
		line := &q.lines[i]
		if q.m.placeOf(line.place) != place {
			continue
		}
		if ticketType != "" && ticketType != cmp.Or(line.fare.Type, firstType) {
			continue
		}

		part := min(quantity, line.quantity)
		taken = append(taken, quoteLine{place: line.place, quantity: part, fare: line.fare})
		line.quantity -= part
		quantity -= part
		if line.quantity == 0 {
			q.lines = slices.Delete(q.lines, i, i+1)
		}
	}
	return taken
}

// totalWith returns the total of the quote's places, of further places that join them, and of the fees.
func (q *quote) totalWith(joining *picks) int64 {
	m := q.m
	book := q.hold.book
	sum := priceSum{tickets: feeBase{held: true}}
	for _, line := range q.lines {
		sum.add(m.priceWith(book, line.place, line.fare), int64(line.quantity))
	}

	// Further places cost the live prices if there are any, and otherwise the prices of the hold's own list.
	offered := cmp.Or(m.live, &m.books[book])
	for i, slot := range joining.slots {
		sum.add(offered.priceOf(m.plan.CategoryOf(slot), joining.namedAt(i)), 1)
	}
	for _, a := range joining.areas {
		sum.add(offered.priceOf(m.categoryNow(m.plan.areaPlace(a.area)), a.named), int64(a.quantity))
	}
	return m.totalWithFees(q.hold, sum)
}

// priceWith returns the price of a place with a fare in a price list.
func (m *Map) priceWith(book uint16, place uint32, fare keptFare) int64 {
	b := &m.books[book]
	switch {
	case !m.plan.isSlot(place):
		return b.priceOf(m.categoryNow(place), fare.Fare)
	case fare.category != 0: // the fare has the category that was bought, plus one
		return b.priceOf(int(fare.category)-1, fare.Fare)
	}
	return b.priceOf(int(m.plan.drawn[place]), fare.Fare) // the category that the chart draws
}
