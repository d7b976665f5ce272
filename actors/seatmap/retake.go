package seatmap

import (
	"fmt"
	"math"
	"strings"

	"github.com/parterre/parterre/actors/feature"
)

// This file decides a retake: the late payment of an expired hold, which becomes an order if its places are still free.
// A refusal is final, and the buyer gets a refund, except that a wrong total can be corrected.
//
// confirm calls retake, which changes nothing until checkRetake has passed these steps:
//  1. pickPast lists the places that the hold had.
//  2. guard checks the buyer's limits, among them those of the waiting rooms (roomLimitOfRetake) and of the hold's
//     buyer token (tokenlimits.go).
//  3. checkReturn (reach.go) checks that the places are free, and checkOffersBeforeRetake that no restore has put
//     their offers in doubt.
//  4. checkPartnersRetake checks that a partner, which is another seller, may still sell them.
//  5. checkOldPrice refuses a very late payment if they have become dearer.
//  6. checkHoldTotal compares the total with the one that the caller expects.
//
// An expired hold owns no places. Its newest roster, h.past, remembers them as a chain of claims.

// maxLateAtOldPriceMillis is how long after its deadline a hold can be paid although its places have become dearer.
const maxLateAtOldPriceMillis = 30 * 60 * 1000

// expiredMillis returns the time of ending to store for a hold that expires now. checkOldPrice measures from that time,
// and the day in which the hold can be retaken begins at it.
//
// Normally it is the hold's deadline. But an outage must not use up that day, so it is at most 30 minutes and one
// millisecond ago: just far enough for checkOldPrice to see that a payment is very late. A hold that was due at 12:00
// gets 12:00 if it expires at 12:10, and 14:29:59.999 if it expires at 15:00. Before feature.GuardedSteps, it gets now.
func (m *Map) expiredMillis(now int64, h *hold) int64 {
	if m.level < feature.GuardedSteps {
		return now
	}
	return max(min(now, h.deadlineMillis()), now-maxLateAtOldPriceMillis-1)
}

// retake makes an expired hold an order if all its places are still free.
func (m *Map) retake(d *decision, number uint32) Code {
	p := &m.scratch.add
	if code := m.checkRetake(d, number, p); code != CodeOK {
		return code
	}
	if d.req.Group == GroupTry { // only the trial of a group's part, which changes nothing
		return CodeOK
	}

	h := m.open(number) // open and close keep the state hash right across the change
	m.unbury(h)         // it is no tombstone any more
	// A tombstone's position is its place in the queue of tombstones. An order uses the same field for its last
	// cancelled ticket, and this order has none yet.
	h.position = none

	// Take the places back as sold, with the fares that they had.
	m.setFares(p)
	m.own(number, h, p.slots, StatusSold)
	m.claimAreas(h, p.areas, StatusSold)
	m.addPlaces(h, int(p.places))

	h.waive(d.req) // drops the fees per order, if the request asks for that
	m.setTokenLimit(number, 0)
	m.becomeOrder(h, d.req.Reference, d.now)
	m.close(number)
	m.freeUnneeded(number) // frees the roster that was kept for this retake
	return CodeOK
}

// checkRetake fills p with the places that an expired hold had, and checks that its buyer may have them again.
func (m *Map) checkRetake(d *decision, number uint32, p *picks) Code {
	if m.config.State == SaleDraft && !d.req.Overrides() {
		return d.refuse(CodeNotOnSale, "the event is a draft")
	}

	h := m.holds.at(number)
	m.pickPast(p, h.past)

	// guard checks the buyer's limits. It reads the waiting rooms' limit from m.terms, so that is set first.
	if m.terms.Rooms != nil {
		m.terms.PlacesPerBuyer = m.roomLimitOfRetake(d.now, h)
	}
	taking := step{buyer: m.buyerID(h.buyer), taken: p.places, tokenLimit: m.tokenLimitOf(number)}
	if code := m.guard(d, &taking); code != CodeOK {
		return code
	}
	if code := m.checkReturn(d, p, m.rosters.at(h.past).first); code != CodeOK {
		return code
	}
	if code := m.checkOffersBeforeRetake(d, p); code != CodeOK {
		return code
	}

	// These checks come before the total. A wrong total invites the caller to correct it and try again, which is
	// useless if one of these checks fails.
	if m.level >= feature.GuardedSteps {
		if code := m.checkPartnersRetake(d, h, p); code != CodeOK {
			return code
		}
		if code := m.checkOldPrice(d, h); code != CodeOK {
			return code
		}
	}
	return m.checkHoldTotal(d, number)
}

// pickPast fills into with the places of the roster that has this number.
func (m *Map) pickPast(into *picks, number uint32) {
	into.reset()
	for i := m.rosters.at(number).first; i != none; i = m.claims.at(i).next {
		c := m.claims.at(i)
		into.places += int64(c.quantity)
		if m.plan.isSlot(c.place) {
			into.slots = append(into.slots, c.place)
			into.fares = append(into.fares, c.fare)
			continue
		}

		area := m.plan.areaIndex(c.place)
		into.areas = append(into.areas, areaPick{area: area, quantity: int32(c.quantity), fare: c.fare})
		into.repeats = len(into.areas) > 1 // several claims may be on one area
	}
}

// roomLimitOfRetake returns the limit that the waiting rooms set for the buyer of an expired hold; 0 = none.
//
// A hold does not know through which room it came, or when. Say that two rooms guard its places, with the limits 2 and
// 6. A buyer who has no other places gets the highest limit, 6, since the hold has met one of those limits before. Any
// other buyer gets the lowest, 2: only that keeps a buyer from letting many holds expire and then paying them all.
func (m *Map) roomLimitOfRetake(now int64, h *hold) int32 {
	lowest, highest := m.roomLimitsOfPast(now, m.rosters.at(h.past))
	places, passed := m.countOf(m.buyerID(h.buyer)) // passed counts the places that the buyer has transferred to others
	limit := lowest
	if places+passed == 0 {
		limit = highest
	}
	if limit == math.MaxInt32 { // no room has a limit
		return 0
	}
	return limit
}

// roomLimitsOfPast returns the lowest and the highest limit among the rooms of all allotments that the places of a
// roster came from.
func (m *Map) roomLimitsOfPast(now int64, past *roster) (lowest, highest int32) {
	lowest = math.MaxInt32
	var seen allotmentSet
	for i := past.first; i != none; i = m.claims.at(i).next {
		allotment := m.allotmentOfPast(m.claims.at(i))
		if seen.has(allotment) {
			continue
		}
		seen.add(allotment)

		rules := m.roomRules(now, m.allotmentName(allotment))
		lowest = min(lowest, rules.LowestLimit)
		highest = max(highest, rules.HighestLimit)
	}
	return lowest, highest
}

// allotmentOfPast returns the allotment from which the places of a roster's claim were taken, or openPlaces for none.
func (m *Map) allotmentOfPast(c *claim) uint8 {
	switch {
	case m.allotments == nil:
		return openPlaces
	case m.plan.isSlot(c.place):
		return c.pastAllotment()
	}
	return m.claimedShare(c).allotment // a share is one allotment's part of an area
}

func (m *Map) allotmentName(allotment uint8) string {
	if m.allotments == nil {
		return OpenPlaces
	}
	return m.allotments.list[allotment].Name
}

func (m *Map) roomRules(now int64, allotment string) RoomRules {
	return m.terms.Rooms.RulesOf(now, allotment, m.AllotmentState(now, allotment))
}

// checkPartnersRetake refuses a partner's late payment unless the partner could hold the picked places anew. Otherwise
// expired holds would let it sell past a waiting room, or after the organiser has ended its sale.
func (m *Map) checkPartnersRetake(d *decision, h *hold, p *picks) Code {
	if d.req.Account == "" {
		return CodeOK
	}
	if m.buyerName(h.buyer) == "" && m.buyerRequired(d.req) {
		return d.refuse(CodeNotOnSale, "The hold has expired, and a new hold would need a buyer. Give the payment back.")
	}

	if m.mayTakeAll(m.partnersAllotments(d), p) {
		return CodeOK
	}

	return d.refuse(CodeNotOnSale, "The hold has expired, and the partner could not hold its places now: "+
		"they are not on sale, its key does not allow their allotment, or a waiting room asks for a pass. "+
		"Give the payment back.")
}

// mayTakeAll reports whether a set of allotments reaches all picked places, by the allotments that they are in now.
func (m *Map) mayTakeAll(allowed allotmentSet, p *picks) bool {
	a := m.allotments
	if a == nil {
		return allowed.has(openPlaces)
	}

	for _, slot := range p.slots {
		if !allowed.takes(*m.status.At(slot), a.slots.At(slot).allotment) {
			return false
		}
	}
	for i := range p.areas {
		allotment := a.shares.At(p.areas[i].share()).allotment
		if !allowed.takes(a.unownedStatus(allotment), allotment) {
			return false
		}
	}
	return true
}

// partnersAllotments returns the allotments from which the sender of a request could now hold places without a pass.
func (m *Map) partnersAllotments(d *decision) (set allotmentSet) {
	for _, name := range m.SellableAllotments() {
		allotment, _ := m.allotments.find(name) // the name is known
		if !d.req.keyAllows(name) || m.offSale(d, allotment) != "" {
			continue
		}
		if m.terms.Rooms != nil && m.roomRules(d.now, name).NeedsPass {
			continue
		}
		set.add(allotment)
	}
	return set
}

// keyAllows reports whether the sender's API key may sell from an allotment. KeyAllotments lists the allowed names with
// commas between them, and "press*" stands for all names that begin with "press". An empty list allows all.
func (r *Request) keyAllows(name string) bool {
	if r.KeyAllotments == "" {
		return true
	}

	for pattern := range strings.SplitSeq(r.KeyAllotments, ",") {
		beginning, isPrefix := strings.CutSuffix(pattern, "*")
		if pattern == name || (isPrefix && strings.HasPrefix(name, beginning)) {
			return true
		}
	}
	return false
}

// checkOldPrice refuses a very late payment for places that cost more now. Otherwise a buyer could let a hold expire,
// and still buy at the old price for a day. The places are never repriced, since the buyer has paid already.
func (m *Map) checkOldPrice(d *decision, h *hold) Code {
	if d.now-h.endedMillis() <= maxLateAtOldPriceMillis {
		return CodeOK
	}

	// Add up what the places cost then and now, each time with the fees per ticket. A price that the caller chose stays
	// as it is. Only the totals count: if one seat has risen by 500 and another has fallen by 500, the payment passes.
	var oldTotal, newTotal int64
	for i := m.rosters.at(h.past).first; i != none; i = m.claims.at(i).next {
		c := m.claims.at(i)
		var held Place
		m.describePlace(&held, c.place, h.book, c.fare)

		priceNow := held.Price
		if fare := m.fares.at(c.fare); !fare.hasOwnPrice() {
			priceNow = m.pricesNow().priceOf(m.categoryNow(c.place), Fare{Type: held.Type})
		}
		oldTotal += withTicketFees(held.Price, m.books[h.book].fees) * int64(c.quantity)
		newTotal += withTicketFees(priceNow, m.config.Fees) * int64(c.quantity)
	}
	if newTotal <= oldTotal {
		return CodeOK
	}

	return d.refuse(CodeHoldExpired, fmt.Sprintf("The hold expired more than 30 minutes ago, "+
		"and its places now cost %d minor units instead of %d. Give the payment back.", newTotal, oldTotal))
}
