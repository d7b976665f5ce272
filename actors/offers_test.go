package actors

import (
	"slices"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

func takingOffers(event string, n uint64) command.Command {
	return patched(event, n, seatmap.FieldOffers, seatmap.Config{Offers: true})
}

func selling(event string, n uint64, places seatmap.Selection) command.Command {
	return request(event, n, seatmap.Request{Op: seatmap.OpSale, ID: idOf(n), Buyer: "seller", Add: places})
}

func offering(event string, n, order uint64) command.Command {
	return request(event, n, seatmap.Request{Op: seatmap.OpOffer, ID: idOf(order)})
}

// The twins compare an event that sleeps after each step with one that never does.
func TestAnEventWithOffersSleepsAndWakes(t *testing.T) {
	w := newTwins(t, "a")
	w.do(takingOffers("a", 1), seatmap.CodeOK)
	w.do(selling("a", 2, seatmap.Selection{Seats: []string{"A-1", "A-2"}, Areas: floor(2).Areas}), seatmap.CodeOK)
	w.wait(3 * dayMillis)
	w.do(expire("a"), seatmap.CodeOK)

	// This offer has no key, so nothing else in the event has its time.
	unkeyed := offering("a", 3, 2)
	unkeyed.Request.Key = seatmap.Key{}
	w.do(unkeyed, seatmap.CodeOK)
	if offered := w.sleepy.fresh("a").Offered(); offered != 4 {
		t.Errorf("the sleeping event shows %d offers", offered)
	}
	w.wantDue()

	w.both(func(r *replica) { r.setTimeBack(hour) })
	rightTime := w.sleepy.nowMillis
	order := w.do(request("a", 4, seatmap.Request{Op: seatmap.OpGetOrder, ID: idOf(2)}), seatmap.CodeOK).Answer
	if at := order.Places[0].OfferedAtMillis; at != rightTime {
		t.Errorf("the offer is dated %d ms ahead", at-rightTime)
	}

	// Offers have no timer, and outlast every key.
	w.wait(3 * dayMillis)
	w.do(expire("a"), seatmap.CodeOK)
	w.do(hold("a", 5, "A-1"), seatmap.CodeOK)
	w.do(request("a", 6, seatmap.Request{Op: seatmap.OpWithdraw, ID: idOf(2)}), seatmap.CodeInUse)
	w.sleepy.restart()
	w.do(confirm("a", 7, 5), seatmap.CodeOK)

	order = w.do(request("a", 8, seatmap.Request{Op: seatmap.OpWithdraw, ID: idOf(2)}), seatmap.CodeOK).Answer
	if len(order.Places) != 3 || order.Cancelled[0].Why != seatmap.RemovedResold {
		t.Errorf("the seller's order is %+v", order)
	}
}

func TestAPartnersGroupPaymentResellsInEveryEventOrInNone(t *testing.T) {
	w := newTwins(t, "tour:a", "tour:b")
	for i, event := range []string{"tour:a", "tour:b"} {
		n := uint64(10 * i)
		w.do(takingOffers(event, n+1), seatmap.CodeOK)
		w.do(selling(event, n+2, named("A-1")), seatmap.CodeOK)
		w.do(offering(event, n+3, n+2), seatmap.CodeOK)
	}
	places := map[string]seatmap.Selection{"a": named("A-1"), "b": named("A-1")}
	w.do(sentBy("agency", holdTogether(20, places)), seatmap.CodeOK)

	wrong := aboutTogether(21, seatmap.OpConfirm, idOf(20))
	wrong.Request.WithBoxOffice().ExpectedTotal = seatmap.AmountOf(1)
	w.do(sentBy("agency", wrong), seatmap.CodeTotalMismatch)
	if offered := w.awake.fresh("tour:a").Offered(); offered != 1 {
		t.Fatalf("%d offers are left after a refused payment", offered)
	}

	w.do(sentBy("agency", aboutTogether(22, seatmap.OpConfirm, idOf(20))), seatmap.CodeOK)
	type told struct {
		event, account  string
		resold, inGroup bool
	}
	var got []told
	err := EachChange(w.awake.entries[w.awake.index], "", func(event string, c *seatmap.Change) {
		got = append(got, told{event, c.Account, c.Resold, !c.GroupHold.IsZero()})
	})
	want := []told{
		{"tour:a", "", true, false},
		{"tour:a", "agency", false, true},
		{"tour:b", "", true, false},
		{"tour:b", "agency", false, true},
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("the feed has %+v: %v", got, err)
	}
}

func TestAfterARestoreAGroupPaymentResellsNoStandingOfferInAnyEvent(t *testing.T) {
	w := newTwins(t, "tour:a", "tour:b")
	w.do(takingOffers("tour:b", 1), seatmap.CodeOK)
	w.do(selling("tour:b", 2, floor(1)), seatmap.CodeOK)
	crowd := selling("tour:b", 3, floor(39))
	crowd.Request.WithBoxOffice().Override = true
	w.do(crowd, seatmap.CodeOK)
	w.do(offering("tour:b", 4, 2), seatmap.CodeOK)
	w.do(holdTogether(5, map[string]seatmap.Selection{"a": named("A-1"), "b": floor(1)}), seatmap.CodeOK)
	w.both(func(r *replica) {
		if err := r.SkipNumbers(0, 1<<32); err != nil {
			t.Fatal(err)
		}
	})

	w.do(aboutTogether(6, seatmap.OpConfirm, idOf(5)), seatmap.CodeNotOnSale)
	if offered := w.awake.fresh("tour:b").Offered(); offered != 1 {
		t.Errorf("%d offers are left", offered)
	}
	w.do(aboutTogether(7, seatmap.OpRelease, idOf(5)), seatmap.CodeOK)
	w.do(hold("tour:a", 8, "A-1"), seatmap.CodeOK)
}

func TestAnOfferLetsASoldOutRoomCall(t *testing.T) {
	p := newPhases(t)
	sale := holdFrom("card", p.next(), noPass, "A-7", "A-8", "A-9")
	sale.Request.Op = seatmap.OpSale
	sale.Request.Buyer = "seller"
	order := p.expect(sale, seatmap.CodeOK).Answer

	p.put("card")
	number := p.operate("card", waitroom.Request{Op: waitroom.OpJoin, Count: 1}).First
	enter := waitroom.Request{Op: waitroom.OpEnter, Room: "card", Number: number}
	if early := p.send(roomCommand("a", enter)).Room; early.Code == waitroom.CodeOK {
		t.Fatalf("the visitor enters a sold-out room: %+v", early)
	}

	p.offer(order)
	p.nowMillis += 5_000
	if late := p.send(roomCommand("a", enter)).Room; late.Code != waitroom.CodeOK {
		t.Errorf("the visitor is not called after the offer: %+v", late)
	}
}

func TestAnEventThatTakesOffersIsAnotherCreation(t *testing.T) {
	r := newReplica(t)
	event := create("b", r.open(12, "a"), 7)
	r.do(event, seatmap.CodeOK)
	event.Create.Key = keyOf(8)
	event.Create.Config.Offers = true
	r.do(event, seatmap.CodeEventExists)
}
