package seatmap

import (
	"strings"
	"testing"
)

// restore does to the event what a restore of its cluster does.
func (e *offerEvent) restore() {
	e.t.Helper()
	e.m.CountOn(e.m.Revision() + restoreGap)
	e.replica.CountOn(e.m.Revision())
	e.book.places.revision += restoreGap
	e.ok(inState(SalePaused))
}

func overriding(req Request) Request { return withBox(req, BoxOfficeRequest{Override: true}) }

func TestARestoredEventStaysOffSaleUntilItsOffersHaveEnded(t *testing.T) {
	e := newExchange(t)
	withdrawn := e.annOffers(seats("A-1-1"))
	standing := e.annOffers(bar(1))
	e.annOffers(seats("A-1-2"))
	e.restore()

	if reason := e.want(CodeInUse, inState(SaleOn)).Reason; !strings.Contains(reason, "before a restore: 3.") {
		t.Errorf("the reason is %q", reason)
	}
	e.ok(inState(SaleClosed))
	e.want(CodeInUse, inState(SaleOn))

	e.ok(overriding(saleTo("bob", seats("A-1-2")))) // a lost resale is repeated
	e.ok(aboutTickets(OpWithdraw, standing))
	e.ok(aboutTickets(OpOffer, withdrawn)) // an offered ticket is skipped, so its offer stays in doubt
	e.want(CodeInUse, inState(SaleOn))

	e.ok(aboutTickets(OpWithdraw, withdrawn))
	e.ok(aboutTickets(OpOffer, standing))
	e.ok(inState(SaleOn))
	e.wantOffered(1)
	e.want(CodeSeatUnavailable, saleTo("eve", seats("A-1-1")))
}

func TestAPauseWithoutARestoreKeepsTheOffers(t *testing.T) {
	e := newExchange(t)
	e.annOffers(seats("A-1-1"))
	e.ok(inState(SalePaused))
	e.ok(inState(SaleOn))
	e.wantOffered(1)
}

func TestALatePaymentResellsNoSeatThatWasOfferedBeforeARestore(t *testing.T) {
	e := newExchange(t)
	e.annOffers(seats("A-1-1"))
	late := e.ok(holdFor("bob", seats("A-1-1"))).ID
	fresh := e.ok(holdFor("eve", seats("A-1-3"))).ID
	e.letHoldsExpire()
	e.restore()

	e.want(CodeNotOnSale, Request{Op: OpConfirm, ID: late, Retake: true})
	e.ok(Request{Op: OpConfirm, ID: fresh, Retake: true})
	e.wantOffered(1)

	e.ok(overriding(Request{Op: OpConfirm, ID: late, Retake: true}))
	e.wantOffered(0)
}

func TestALatePaymentAfterARestoreGetsOnlyFreshStandingPlaces(t *testing.T) {
	e := newExchange(t)
	e.annOffers(bar(2))
	first := e.ok(holdFor("bob", bar(2))).ID
	second := e.ok(holdFor("eve", bar(1))).ID
	e.letHoldsExpire()
	e.restore()

	e.ok(Request{Op: OpConfirm, ID: first, Retake: true})
	e.want(CodeNotOnSale, Request{Op: OpConfirm, ID: second, Retake: true})
	e.wantOffered(2)
}

// Bob may have changed his hold to another seat before Ann's withdrawal, and the restore has lost both.
func TestALiveHoldResellsNoSeatThatWasOfferedBeforeARestore(t *testing.T) {
	e := newExchange(t)
	e.annOffers(seats("A-1-1"))
	bob := e.ok(holdFor("bob", seats("A-1-1", "A-1-2"))).ID
	fresh := e.ok(holdFor("eve", seats("A-1-3"))).ID
	e.restore()

	e.want(CodeNotOnSale, Request{Op: OpConfirm, ID: bob})
	e.ok(Request{Op: OpConfirm, ID: fresh})
	e.wantOffered(1)

	e.ok(overriding(Request{Op: OpConfirm, ID: bob}))
	e.wantOffered(0)
	e.ok(inState(SaleOn))
}

func TestALiveHoldAfterARestoreGetsOnlyFreshStandingPlaces(t *testing.T) {
	e := newExchange(t)
	ann := e.annOffers(bar(2))
	first := e.ok(holdFor("bob", bar(2))).ID
	second := e.ok(holdFor("eve", bar(1))).ID
	e.restore()

	e.ok(Request{Op: OpConfirm, ID: first})
	e.want(CodeNotOnSale, Request{Op: OpConfirm, ID: second})
	e.wantOffered(2)

	e.ok(Request{Op: OpRelease, ID: second})
	e.ok(aboutTickets(OpWithdraw, ann))
	e.ok(inState(SaleOn))
}

// Another hold may have ended before the seller's withdrawal, and the restore has lost both.
func TestTheLastLiveHoldResellsNoStandingOfferInDoubtWithoutAnOverride(t *testing.T) {
	e := newExchange(t)
	e.annOffers(bar(1))
	e.ok(saleTo("crowd", bar(3)))
	bob := e.ok(holdFor("bob", Selection{Seats: []string{"A-1-1"}, Areas: bar(1).Areas})).ID
	e.restore()

	e.want(CodeNotOnSale, Request{Op: OpConfirm, ID: bob})
	e.wantOffered(1)

	e.ok(overriding(Request{Op: OpConfirm, ID: bob}))
	e.wantOffered(0)
}

func TestALiveHoldResellsAStandingOfferThatIsNewerThanTheRestore(t *testing.T) {
	e := newExchange(t)
	ann := e.ok(saleTo("ann", bar(4))).ID
	e.restore()
	e.ok(inState(SaleOn))
	e.ok(aboutTickets(OpOffer, ann))

	e.ok(Request{Op: OpConfirm, ID: e.ok(holdFor("bob", bar(1))).ID})
	e.wantOffered(3)
}
