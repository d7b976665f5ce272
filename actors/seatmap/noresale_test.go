package seatmap

import "testing"

func withoutResale(sale Request, allotments ...string) Request {
	return withBox(sale, BoxOfficeRequest{NoResale: true, Override: true, Allotments: allotments})
}

func TestASaleWithoutResaleWaitsForAnOfferedSeatUnderOneKey(t *testing.T) {
	e := newExchange(t)
	ann := e.annOffers(seats("A-1-1"))
	sale := withoutResale(saleTo("bob", seats("A-1-2", "A-1-1")))
	sale.Key = Key{0xC0}
	sale.ID = ID(sale.Key)
	sale.CallerKey = true

	e.want(CodeInUse, sale)
	e.wantOffered(1)

	e.ok(aboutTickets(OpCancel, ann))
	e.ok(sale)
}

func TestASaleWithoutResaleGetsOnlyFreshStandingPlaces(t *testing.T) {
	e := newExchange(t)
	e.annOffers(bar(2))

	e.want(CodeNotEnoughSeats, withoutResale(saleTo("bob", bar(5))))
	e.want(CodeInUse, withoutResale(saleTo("bob", bar(3))))
	e.ok(withoutResale(saleTo("bob", bar(2))))
	e.want(CodeInUse, withoutResale(saleTo("cy", bar(1))))
	e.wantOffered(2)
}

func TestASaleWithoutResaleLeavesTheOffersToThoseWhoHoldPlaces(t *testing.T) {
	e := newExchange(t)
	e.annOffers(bar(2))
	fan := e.ok(holdFor("fan", bar(3))).ID

	e.want(CodeNotEnoughSeats, withoutResale(saleTo("bob", bar(2))))
	e.ok(withoutResale(saleTo("bob", bar(1))))
	e.wantOffered(2)

	e.ok(Request{Op: OpConfirm, ID: fan})
	e.wantOffered(0)
}

func TestASaleWithoutResaleTurnsToItsNextAllotment(t *testing.T) {
	e := newExchange(t)
	e.ok(allottingTo("first", bar(2)))
	e.ok(allottingTo("second", bar(2)))
	e.offerAll(takingFrom("first", saleTo("ann", bar(1))))

	e.want(CodeInUse, withoutResale(saleTo("bob", bar(4)), "first", "second"))
	e.ok(withoutResale(saleTo("bob", bar(3)), "first", "second"))
	e.wantOffered(1)
}

func TestASaleWithoutResaleMustNameItsPlaces(t *testing.T) {
	e := newExchange(t)
	sale := withoutResale(Request{Op: OpSale, Buyer: "bob", BestAvailable: BestAvailable{Quantity: 1}})
	if field := e.want(CodeInvalid, sale).Field; field != "no_resale" {
		t.Errorf("the refusal names %q", field)
	}
}
