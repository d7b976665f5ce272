package simulator

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// This file has the stadium's rules for limits and late payments.

// oldPriceMillis is how long after its deadline a hold can be paid whatever its places cost by then.
const oldPriceMillis = 30 * 60 * 1000

// buyersStep is what a request would do to the places of one buyer.
type buyersStep struct {
	buyer      buyer
	taken      int // places that the buyer did not have in the hold or order
	gain       int
	isTransfer bool // the places come from another buyer
}

// stepOf returns the step of a request, which the ledger has not recorded yet.
func (b *stadiumBook) stepOf(q *seatmap.Request) buyersStep {
	if makesClaim(q) {
		places := len(b.quote(q, nil).places) + int(q.BestAvailable.Quantity)
		return buyersStep{buyer: buyerOf(q), taken: places, gain: places}
	}

	named := b.ledger.claims[q.ID]
	if named == nil {
		return buyersStep{}
	}

	s := buyersStep{buyer: named.buyer}
	switch q.Op {
	case seatmap.OpConfirm:
		if b.isRetake(q) {
			s.taken = quantity(named.places)
			s.gain = s.taken
		}
	case seatmap.OpSplit, seatmap.OpSplitOrder:
		s.buyer = receiverOf(q, named.buyer)
		s.isTransfer = s.buyer != named.buyer
		if s.isTransfer {
			s.gain = len(b.quote(q, nil).places)
		}
	case seatmap.OpChange, seatmap.OpChangeOrder:
		before, after := singly(named.places), b.quote(q, nil).places
		s.taken = countJoining(before, after)
		s.gain = len(after) - len(before)
	}
	return s
}

// countJoining returns how many of the places after a change are new.
func countJoining(before, after []seatmap.Place) (count int) {
	had := map[string]int{}
	for _, p := range before {
		had[p.Label]++
	}

	for _, p := range after {
		had[p.Label]--
		if had[p.Label] < 0 {
			count++
		}
	}
	return count
}

func (b *stadiumBook) isRetake(q *seatmap.Request) bool {
	return q.Op == seatmap.OpConfirm && q.Retake && b.ledger.claims[q.ID].hasLapsed(b.w.checker.logMillis)
}

// checkLimit checks that a request is refused exactly if it exceeds the limit of its room or of the event. Buyers of
// the same name in other accounts must not count.
func (b *stadiumBook) checkLimit(q *seatmap.Request, a *seatmap.Answer, now int64) string {
	if a.Code != seatmap.CodeOK && a.Code != seatmap.CodeBuyerLimit {
		return ""
	}

	s := b.stepOf(q)
	places, passed := b.ledger.placesOf(s.buyer, now)+s.gain, b.ledger.passed[s.buyer]
	roomLimit := b.roomLimitOf(q, now)

	meetsRoom := s.taken > 0
	if !b.isGuarded() {
		meetsRoom = s.gain > 0 && takesPlaces(q)
	}
	exceeds := s.gain > 0 && places > perBuyer || meetsRoom && roomLimit > 0 && places+passed > roomLimit
	if exceeds == (a.Code == seatmap.CodeBuyerLimit) {
		return ""
	}
	return fmt.Sprintf("%s of buyer %q gets %s for %d places in all and %d passed on; the event allows %d, the room %d",
		q.Op, s.buyer, a.Code, places, passed, perBuyer, roomLimit)
}

// roomLimitOf returns the limit of the rooms that bind a request. For a late payment, that is the lowest limit among
// the rooms of its places, or the highest if nothing else counts for the buyer.
// The room of a released allotment still counts among these rooms.
func (b *stadiumBook) roomLimitOf(q *seatmap.Request, now int64) int {
	if !b.isRetake(q) {
		return b.guardOf(b.termsOf(q).allotment, now).limit
	}

	hold := b.ledger.claims[q.ID]
	var limits []int
	for _, p := range hold.places {
		allotment := b.ledger.allotted[p.Label]
		for _, r := range []*room{b.guardOf(allotment, now), b.rooms.guardUntilRelease(allotment)} {
			limits = append(limits, cmp.Or(r.limit, math.MaxInt))
		}
	}

	if b.ledger.placesOf(hold.buyer, now)+b.ledger.passed[hold.buyer] == 0 {
		return slices.Max(limits)
	}
	return slices.Min(limits)
}

// checkExtension checks that a buyer cannot shorten a hold.
func (b *stadiumBook) checkExtension(q *seatmap.Request, a *seatmap.Answer) string {
	if q.Op != seatmap.OpExtend || q.Buyer == "" || a.Code != seatmap.CodeOK || !b.isGuarded() {
		return ""
	}

	if was := b.ledger.claims[q.ID].deadline; a.ExpiresAtMillis < was {
		return fmt.Sprintf("buyer %q moves the deadline of %s from %d to %d", q.Buyer, q.ID, was, a.ExpiresAtMillis)
	}
	return ""
}

// checkPartnersRetake checks that a late payment is refused as not on sale exactly if it is a partner's, and the
// partner could not hold its places without a pass.
func (b *stadiumBook) checkPartnersRetake(q *seatmap.Request, a *seatmap.Answer, now int64) string {
	if !b.isRetake(q) || a.Code != seatmap.CodeOK && a.Code != seatmap.CodeNotOnSale {
		return ""
	}

	allotment := b.termsOf(q).allotment
	keyAllows := q.KeyAllotments == "" || slices.Contains(strings.Split(q.KeyAllotments, ","), allotment)
	isBarred := q.Account != "" && b.isGuarded() && (!keyAllows || b.guardOf(allotment, now).needsPass)
	if isBarred == (a.Code == seatmap.CodeNotOnSale) {
		return ""
	}
	return fmt.Sprintf("the late payment of %s in %s gets %s from the account %q, whose key allows %q",
		q.ID, allotment, a.Code, q.Account, q.KeyAllotments)
}

// checkOldPrice checks that a late payment is refused as expired exactly if it is very late, and its places cost more.
func (b *stadiumBook) checkOldPrice(q *seatmap.Request, a *seatmap.Answer, now int64) string {
	if !b.isRetake(q) || a.Code != seatmap.CodeOK && a.Code != seatmap.CodeHoldExpired {
		return ""
	}

	held := b.quote(q, nil)
	today := &quote{fee: b.prices.list.fee, joining: b.prices.list, moved: b.prices.moved}
	for _, p := range held.places {
		today.places = append(today.places, today.priced(p.Label, p.Type))
	}

	lateMillis := now - b.ledger.claims[q.ID].deadline
	mayRefuse := b.isGuarded() && lateMillis > oldPriceMillis && today.total() > held.total()
	// Earlier levels count from the entry that found the hold expired, which the book does not know.
	mustRefuse := mayRefuse && b.termsOf(q).level >= feature.GuardedSteps
	if a.Code == seatmap.CodeOK && !mustRefuse || a.Code == seatmap.CodeHoldExpired && mayRefuse {
		return ""
	}
	return fmt.Sprintf("the payment of %s gets %s, %d ms after its deadline; its places cost %d then, and %d now",
		q.ID, a.Code, lateMillis, held.total(), today.total())
}

// countRefusal counts the refusals that the rules of feature.GuardedSteps have given.
func (b *stadiumBook) countRefusal(c *command.Command, r *command.Result, now int64) {
	q, code := &c.Request, r.Answer.Code
	if q.ID.IsZero() || q.Op.ReadOnly() || code == seatmap.CodeOK || !b.isGuarded() {
		return
	}

	s, isRetake := b.stepOf(q), b.isRetake(q)
	isOverLimit := code == seatmap.CodeBuyerLimit
	isChangeRefused := code == seatmap.CodeWaitingRoom && takesPlaces(q) && !makesClaim(q)
	shown := b.guardOf(b.termsOf(q).allotment, now).visits[c.Pass]
	for situation, happens := range [guardSituations]bool{
		lentPasses:       isChangeRefused && r.Room.Code == waitroom.CodePassBorrowed,
		lateChanges:      isChangeRefused && shown != nil && shown.endsMillis <= now,
		limitedExchanges: isOverLimit && s.gain == 0,
		limitedGivers:    isOverLimit && b.ledger.placesOf(s.buyer, now)+s.gain <= presaleLimit,
		limitedRetakes:   isRetake && isOverLimit,
		partnerRetakes:   isRetake && code == seatmap.CodeNotOnSale,
		oldPrices:        isRetake && code == seatmap.CodeHoldExpired,
	} {
		if happens {
			b.w.counts.guards[situation]++
		}
	}
}
