package seatmap

import "testing"

func ifCancelled(sale Request, orders ...ID) Request {
	return withBox(sale, BoxOfficeRequest{IfCancelled: orders})
}

func TestAConditionalSaleWaitsForEachCancellationUnderOneKey(t *testing.T) {
	e := newExchange(t)
	offered := e.annOffers(seats("A-1-1"))
	standing := e.ok(saleTo("ann", bar(2)))
	sale := ifCancelled(saleTo("bob", seats("A-1-1")), offered, standing.ID)
	sale.Key = Key{0xC0}
	sale.ID = ID(sale.Key)
	sale.CallerKey = true
	wantAnswer := func(code Code, isReplayed bool) {
		t.Helper()
		if ans := e.send(sale); ans.Code != code || ans.Replayed != isReplayed {
			t.Fatalf("%s, replayed: %t; want %s, %t", ans.Code, ans.Replayed, code, isReplayed)
		}
	}

	wantAnswer(CodeInUse, false)
	e.wantOffered(1)
	e.ok(aboutTickets(OpCancel, offered))
	e.ok(aboutTickets(OpCancel, standing.ID, standing.Places[0].Ticket))
	wantAnswer(CodeInUse, false)

	e.ok(aboutTickets(OpCancel, standing.ID))
	wantAnswer(CodeOK, false)
	wantAnswer(CodeOK, true)
}

func TestAResaleOrSplitIsNoCancellation(t *testing.T) {
	e := newExchange(t)
	resold := e.annOffers(seats("A-1-1"))
	e.ok(saleTo("fan", seats("A-1-1")))
	e.want(CodeInUse, ifCancelled(saleTo("bob", bar(1)), resold))

	given := e.ok(saleTo("ann", bar(1)))
	e.ok(aboutTickets(OpSplitOrder, given.ID, given.Places[0].Ticket))
	e.want(CodeInUse, ifCancelled(saleTo("bob", bar(1)), given.ID))
}

func TestAConditionNamesOnlyOrdersThatItsSenderReaches(t *testing.T) {
	e := newExchange(t)
	released := e.ok(holdFor("ann", seats("A-1-1"))).ID
	e.ok(Request{Op: OpRelease, ID: released})
	cancelled := e.ok(saleTo("ann", seats("A-1-1"))).ID
	e.ok(aboutTickets(OpCancel, cancelled))

	partners := ifCancelled(saleTo("bob", bar(1)), cancelled)
	partners.Account = "agency"
	for _, sale := range []Request{
		partners, ifCancelled(saleTo("bob", bar(1)), released), ifCancelled(saleTo("bob", bar(1)), ID{0xF1}),
	} {
		if field := e.want(CodeInvalid, sale).Field; field != "if_cancelled" {
			t.Errorf("the refusal names %q", field)
		}
	}
}
