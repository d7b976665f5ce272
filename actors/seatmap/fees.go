package seatmap

import (
	"slices"

	"github.com/parterre/parterre/actors/feature"
)

// This file computes the fees of a hold or order. A fee is charged for each ticket, or once for the order. Amounts are
// not stored: they follow from the fees in the hold's price list (m.books[h.book]) and from its places. An order's
// history lists the tickets that have left it, by cancellation or by a split into a new order.

// Fee is a cost of an order besides its places.
type Fee struct {
	Key    string
	Per    FeePer
	Amount int64
	// PaidOnly leaves out the places that cost nothing, since feature.PaidOnlyFees. A fee per order then applies once
	// the order has a place with a price, and ends with the order's last ticket as usual.
	PaidOnly bool
}

// FeePer says how often a fee counts. Numbers are stored in logs: never renumber.
type FeePer uint8

// The units that a fee is charged for.
const (
	FeePerOrder  FeePer = 1 // once, as long as the order has a ticket
	FeePerTicket FeePer = 2
)

// paidOnlyBit is the bit for PaidOnly in the byte that stores a FeePer. A fee without PaidOnly has the same byte as in
// the releases that did not know this bit.
const paidOnlyBit = 4

// Stored returns the byte that stands for a fee's unit and PaidOnly in snapshots, changes, hashes and fingerprints.
func (p FeePer) Stored(paidOnly bool) uint8 { return uint8(p) | (paidOnlyBit * octetOf(paidOnly)) } // octetOf is 0 or 1

// readFeePer returns the unit and PaidOnly of a stored byte.
func readFeePer(stored uint8) (per FeePer, paidOnly bool) {
	return FeePer(stored &^ paidOnlyBit), stored&paidOnlyBit != 0
}

// HasPaidOnly reports whether a list has a fee that is PaidOnly.
func HasPaidOnly(fees []Fee) bool {
	return slices.ContainsFunc(fees, func(f Fee) bool { return f.PaidOnly })
}

// orderFees says whether a hold or order pays the fees per order. The numbers are hashed: never renumber.
type orderFees uint8

const (
	// feesCharged: it pays them, which is the usual case.
	feesCharged orderFees = 0
	// feesParted: the hold or order that this one was split off from pays them.
	feesParted orderFees = 1
	// feesWaived: the confirmation has waived them. A retry of a request from before the confirmation still shows them.
	feesWaived orderFees = 2
	// feesInherited: a split has taken all places of an order that owed a PaidOnly fee for a former ticket. The new
	// order pays that fee, even if its places cost nothing.
	feesInherited orderFees = 3
)

// waive waives a hold's fees per order, if its confirmation r asks for that. h must come from Map.open, which takes the
// record out of the state hash while it changes.
func (h *hold) waive(r *Request) {
	if r.WaivesOrderFees() && h.orderFees == feesCharged {
		h.orderFees = feesWaived
	}
}

// feesOfPart returns the orderFees of a new hold or order that is split off from h. The fees per order are paid only
// once: by h if it keeps some places, and else by the new part, unless h did not pay them either.
func (m *Map) feesOfPart(h *hold, placesRemain bool) orderFees {
	if placesRemain || h.orderFees == feesParted || h.orderFees == feesWaived {
		return feesParted
	}

	base := m.feeBaseOf(h)
	if base.hadPaid && base.paid == 0 && m.level >= feature.InheritedFees {
		return feesInherited
	}
	return h.orderFees
}

// checkPartnersSplit refuses a partner's split that takes some places away from a fee per order, unless the partner may
// waive that fee anyway. The fee would stay with h, which the partner could then release or cancel. A PaidOnly fee
// counts even if the places cost nothing, since the part could get other places later.
func (m *Map) checkPartnersSplit(d *decision, h *hold, places int64) Code {
	if d.req.Account == "" || d.req.boxOffice().MayPrice || m.level < feature.PartnersFees {
		return CodeOK
	}

	isPerOrder := func(f Fee) bool { return f.Per != FeePerTicket && f.Amount > 0 }
	paysFees := h.orderFees == feesCharged || h.orderFees == feesInherited
	if !paysFees || places == int64(h.places) || !slices.ContainsFunc(m.books[h.book].fees, isPerOrder) {
		return CodeOK
	}

	const reason = "a partner needs the role pricing to split places off from a fee per order: "
	if h.ordered() {
		return d.invalid("tickets", reason+"name all tickets, or ask the organiser to split the order")
	}
	return d.invalid("seats", reason+"remove the places from the hold, and make another hold")
}

// feeBase counts the places for which a hold or order pays fees.
type feeBase struct {
	places  int64
	paid    int64 // the places that cost something
	hadPaid bool  // a ticket that cost something has left the order; it matters only if paid is 0
	held    bool  // the places are not confirmed yet, so no fee is waived
}

func (b *feeBase) add(price, quantity int64) {
	b.places += quantity
	if price > 0 {
		b.paid += quantity
	}
}

// feeBaseOf counts the current places of a hold or order. It looks at prices only if a fee depends on them.
func (m *Map) feeBaseOf(h *hold) feeBase {
	// A hold without places has no prices to look at. An order without places still has those of its history.
	if !HasPaidOnly(m.books[h.book].fees) || (h.places == 0 && !h.ordered()) {
		return feeBase{places: int64(h.places)}
	}

	var base feeBase
	var place Place
	for slot := h.firstSlot; slot != none; slot = *m.next.At(slot) {
		m.describePlace(&place, slot, h.book, m.fareAt(slot))
		base.add(place.Price, 1)
	}
	for i := h.firstClaim; i != none; i = m.claims.at(i).next {
		c := m.claims.at(i)
		m.describePlace(&place, c.place, h.book, c.fare)
		base.add(place.Price, int64(c.quantity))
	}

	base.hadPaid = base.paid == 0 && m.hadPaidTicket(h, h.epoch)
	return base
}

// owesForPaidTicket reports whether an order that has only places without a price still owes a PaidOnly fee per order,
// because it once had a ticket with a price. Only tickets that left up to the given epoch count. It walks the history,
// which may be long, only if there is such a fee.
func (m *Map) owesForPaidTicket(h *hold, epoch uint32) bool {
	isDueOnce := func(f Fee) bool { return f.PaidOnly && f.Per != FeePerTicket }
	return slices.ContainsFunc(m.books[h.book].fees, isDueOnce) && m.hadPaidTicket(h, epoch)
}

// hadPaidTicket reports whether a ticket that cost something has left an order up to an epoch.
func (m *Map) hadPaidTicket(h *hold, epoch uint32) bool {
	for i := h.lastCancelled(); i != none; i = m.cancelled.at(i).before {
		c := m.cancelled.at(i)
		var place Place
		m.describePlace(&place, c.place, h.book, c.fare)
		if c.epoch <= epoch && place.Price > 0 {
			return true
		}
	}
	return false
}

// appendFees appends the fees of a hold or order.
func (m *Map) appendFees(charges []Charge, h *hold, base feeBase) []Charge {
	for _, fee := range m.books[h.book].fees {
		if fee.Per != FeePerTicket && !h.paysOrderFee(fee.PaidOnly, base) {
			continue
		}

		times := base.timesCharged(fee.Per, fee.PaidOnly)
		charges = append(charges, Charge{
			Key: fee.Key, Per: fee.Per, Each: fee.Amount, Amount: times * fee.Amount, PaidOnly: fee.PaidOnly,
		})
	}
	return charges
}

// paysOrderFee reports whether a fee per order applies to a hold or order.
func (h *hold) paysOrderFee(paidOnly bool, base feeBase) bool {
	isWaived := h.orderFees == feesWaived && !base.held
	if h.orderFees == feesParted || isWaived {
		return false
	}
	everHadPaidPlace := base.paid != 0 || base.hadPaid || h.orderFees == feesInherited
	return !paidOnly || everHadPaidPlace
}

// timesCharged returns how often a fee that applies is charged.
func (b *feeBase) timesCharged(per FeePer, paidOnly bool) int64 {
	switch {
	case per != FeePerTicket:
		return min(1, b.places) // an order without tickets pays nothing
	case paidOnly:
		return b.paid
	}
	return b.places
}

// addFees adds the fees that a hold had at the time of a receipt to an answer that has its places.
func (m *Map) addFees(r *receipt, h *hold, ans *Answer) {
	base := feeBase{held: r.state == HoldHeld}
	for i := range ans.Places {
		base.add(ans.Places[i].Price, int64(ans.Places[i].Quantity))
	}
	if !base.held && base.paid == 0 {
		// The order's own history is read, since the list in the answer may be cut short.
		base.hadPaid = m.owesForPaidTicket(h, r.holdEpoch())
	}

	ans.Fees = m.appendFees(ans.Fees, h, base)
	for i := range ans.Fees {
		ans.Total += ans.Fees[i].Amount
	}
}
