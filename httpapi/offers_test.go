package httpapi

import (
	"context"
	"encoding/csv"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testlimits"
)

func withOffers(s *client.Settings) { s.Offers = ptr(true) }

// offer offers some tickets of an order, or all.
func (h *harness) offer(order *client.Order, tickets ...string) *client.Order {
	h.t.Helper()
	offered, err := h.Offer(h.ctx(), order.Event, order.Order, client.OfferRequest{Tickets: tickets})
	h.ok(err)
	return offered
}

// reread returns an order as it is now.
func (h *harness) reread(order *client.Order) *client.Order {
	h.t.Helper()
	now, err := h.Order(h.ctx(), order.Event, order.Order)
	h.ok(err)
	return now
}

// changesAfter returns the changes of the event "opening" that follow a revision.
func (h *harness) changesAfter(revision uint64) []client.Change {
	h.t.Helper()
	newest := h.revision("opening")
	var all []client.Change
	poll.For(h.t, "the newest change", func() bool {
		all, _ = h.allChanges("opening", client.After{})
		return len(all) > 0 && all[len(all)-1].Revision >= newest
	})
	return slices.DeleteFunc(all, func(c client.Change) bool { return c.Revision <= revision })
}

// offeredTickets returns the tickets of an order that have offered_at.
func offeredTickets(order *client.Order) (tickets []string) {
	for _, p := range order.Places {
		if !p.OfferedAt.IsZero() {
			tickets = append(tickets, p.Ticket)
		}
	}
	return tickets
}

func wantEqual[T any](t *testing.T, what string, got, want T, options ...cmp.Option) {
	t.Helper()
	if diff := cmp.Diff(want, got, options...); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

var ignoringTimes = cmpopts.IgnoreFields(client.Change{}, "At")

func TestAnOfferedSeatIsFreeAndItsOrderKeepsIt(t *testing.T) {
	h := newHarness(t, 2) // one of them forwards
	h.opening("opening", withOffers, func(s *client.Settings) { s.Fees = fees })
	sold := h.sell("ann", "psp-1", seats("A-1-1", "A-1-2"))
	h.mustSend("PATCH", "/orders/"+sold.Order, `{"metadata":{"credit":"3000"}}`)
	first := sold.Places[0]
	live := (&display{t: t, event: "opening"}).follow(h.urls[0], "")
	before := h.revision("opening")

	wantMap := func(letters string, want client.Counts, offered int64) {
		t.Helper()
		seatMap, err := h.SeatMap(h.ctx(), "opening", client.Strong())
		h.ok(err)
		wantEqual(t, "the seats", seatMap.States[:2], letters)
		live.reaches(seatMap.Revision)
		live.isLike(seatMap)

		availability, err := h.Availability(h.ctx(), "opening", client.Strong())
		h.ok(err)
		wantEqual(t, "the counts", availability.Total, want)
		wantEqual(t, "the offers", availability.Offered, offered)
	}

	request := client.OfferRequest{Tickets: []string{first.Ticket}, IfVersion: sold.Version}
	for node := range h.urls { // the second request is a retry
		offered, err := h.At(node).Offer(h.ctx(), "opening", sold.Order, request, client.WithKey("offer-1"))
		h.ok(err)
		wantEqual(t, "the offered tickets", offeredTickets(offered), request.Tickets)
		if offered.Total != sold.Total || offered.Due != 0 || len(offered.Places) != 2 || offered.Version != sold.Version+1 {
			t.Errorf("%+v", offered)
		}
	}
	wantMap("fs", client.Counts{Free: arenaPlaces - 1, Sold: 1}, 1)

	withdrawn, err := h.Withdraw(h.ctx(), "opening", sold.Order, client.OfferRequest{})
	h.ok(err)
	wantEqual(t, "the places", withdrawn.Places, sold.Places, cmpopts.SortSlices(func(a, b client.Place) bool {
		return a.Seat < b.Seat
	}))
	wantMap("ss", client.Counts{Free: arenaPlaces - 2, Sold: 2}, 0)

	// No order, state, total or metadata stands at the top, where older programs would act on it.
	seller := &client.ChangedSeller{Order: sold.Order, State: "confirmed", Buyer: "ann", Reference: "psp-1"}
	wantEqual(t, "the changes", h.changesAfter(before), []client.Change{
		{
			Event: "opening", Revision: before + 1, Type: client.ChangeOfferMade, Seller: seller,
			Places: []client.ChangedPlace{{Place: first, Was: "sold", Is: "free"}},
		},
		{
			Event: "opening", Revision: before + 2, Type: client.ChangeOfferWithdrawn, Seller: seller,
			Places: []client.ChangedPlace{{Place: first, Was: "free", Is: "sold"}},
		},
	}, ignoringTimes)
}

func TestOnlyTheSettingAllowsNewOffers(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening")
	sold := h.sell("ann", "psp-1", seats("A-1-1", "A-1-2"))
	switchTo := func(on bool) {
		t.Helper()
		before := h.revision("opening")
		h.mustSend("PATCH", "", `{"offers":%t,"state":"paused"}`, on)
		event, err := h.Event(h.ctx(), "opening", client.Strong())
		h.ok(err)
		if changes := h.changesAfter(before); event.Offers != on || changes[0].Settings.Offers != on {
			t.Errorf("%+v, and the change has %+v", event, changes[0].Settings)
		}
	}

	_, err := h.Offer(h.ctx(), "opening", sold.Order, client.OfferRequest{})
	h.refusedSaying(err, client.CodeNotOnSale, "offers")

	switchTo(true)
	h.offer(sold, sold.Places[0].Ticket)

	switchTo(false)
	_, err = h.Offer(h.ctx(), "opening", sold.Order, client.OfferRequest{})
	h.refused(err, client.CodeNotOnSale)
	h.ok(second(h.Withdraw(h.ctx(), "opening", sold.Order, client.OfferRequest{})))
	wantEqual(t, "the offered tickets", offeredTickets(h.reread(sold)), nil)
}

func TestAHeldOfferCannotBeWithdrawnOrUsed(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", withOffers)
	sold := h.offer(h.sell("ann", "psp-1", seats("A-1-1")))
	ticket := sold.Places[0].Ticket
	hold, err := h.Hold(h.ctx(), "opening", client.HoldRequest{Buyer: "ben", Selection: seats("A-1-1")})
	h.ok(err)

	reason := ticket + " is offered, and a buyer holds its place until"
	_, err = h.Withdraw(h.ctx(), "opening", sold.Order, client.OfferRequest{})
	h.refusedSaying(err, client.CodeInUse, reason)
	_, err = h.SplitOrder(h.ctx(), "opening", sold.Order, client.OrderSplitRequest{Tickets: []string{ticket}})
	h.refusedSaying(err, client.CodeInUse, reason)
	_, err = h.CheckIn(h.ctx(), "opening", ticket, client.Scan{})
	h.refusedSaying(err, client.CodeTicketVoid, reason)
	_, err = h.ChangeOrder(h.ctx(), "opening", sold.Order, client.OrderChangeRequest{Add: ptr(seats("A-1-9"))})
	h.refusedSaying(err, client.CodeInUse, "offer")

	read, err := h.Ticket(h.ctx(), "opening", ticket, client.Strong())
	h.ok(err)
	if read.State != "valid" || read.Resold || read.OfferedAt.IsZero() || !read.OfferedAt.Equal(sold.Places[0].OfferedAt) {
		t.Errorf("the offered ticket is %+v", read)
	}

	h.ok(second(h.Confirm(h.ctx(), "opening", client.ConfirmRequest{Hold: hold.Hold})))
	_, err = h.CheckIn(h.ctx(), "opening", ticket, client.Scan{})
	h.refused(err, client.CodeTicketVoid)
	read, err = h.Ticket(h.ctx(), "opening", ticket, client.Strong())
	h.ok(err)
	if read.State != "void" || read.Why != "cancelled" || !read.Resold || !read.OfferedAt.IsZero() {
		t.Errorf("the resold ticket is %+v", read)
	}
}

func TestAfterTheLastResaleOnlyRetriesOfOffersAndWithdrawalsSucceed(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", withOffers)
	sold := h.sell("ann", "psp-1", seats("A-1-1"))
	ticket, all := sold.Places[0].Ticket, client.OfferRequest{}

	// The first withdrawal finds no offer, and so changes nothing.
	requests := []func(context.Context, string, string, client.OfferRequest, ...client.Option) (*client.Order, error){
		h.Withdraw, h.Offer, h.Withdraw, h.Offer,
	}
	var firsts []*client.Order
	for i, send := range requests {
		first, err := send(h.ctx(), "opening", sold.Order, all, client.WithKey(fmt.Sprint("key-", i)))
		h.ok(err)
		firsts = append(firsts, first)
	}
	h.sell("ben", "psp-2", seats("A-1-1"))

	for i, send := range requests {
		again, err := send(h.ctx(), "opening", sold.Order, all, client.WithKey(fmt.Sprint("key-", i)))
		h.ok(err)
		wantEqual(t, "the retry's answer", again, firsts[i], // the state and the offers are always current
			cmpopts.IgnoreFields(client.Order{}, "State"), cmpopts.IgnoreFields(client.Place{}, "OfferedAt"))

		_, err = send(h.ctx(), "opening", sold.Order, all)
		h.refusedSaying(err, client.CodeTicketVoid, "no ticket left. The ticket "+ticket+" was offered, and has been resold")

		_, err = send(h.ctx(), "opening", sold.Order, client.OfferRequest{Tickets: []string{ticket}})
		wantEqual(t, "the reason", h.refused(err, client.CodeInvalid).Errors[0].Reason, "was offered, and has been resold")
	}
}

func TestTheSellerIsDueThePricePaid(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", withOffers, func(s *client.Settings) {
		s.Prices["1"] = 4000
		s.TicketTypes = []client.TicketType{{Key: "adult"}, {Key: "child", Price: ptr(int64(2000))}}
		s.LivePrices = ptr(true)
	})
	childsSeat := client.Selection{Tickets: []client.SeatTicket{{Seat: "A-1-1", Type: "child"}}}
	child, adult := h.sell("ann", "psp-1", childsSeat), h.sell("ben", "psp-2", seats("A-1-2"))
	h.offer(child)
	h.offer(adult)
	h.mustSend("PATCH", "", `{"prices":{"1":4500}}`)

	for _, seller := range []*client.Order{child, adult} {
		before, place := h.auditedPulse(), seller.Places[0]
		h.sell("cem", "", seats(place.Seat))
		wantEqual(t, "the rise of the revenue", h.auditedPulse().Revenue["CHF"]-before.Revenue["CHF"], 4500-seller.Total)

		wantEqual(t, "the seller's change", h.changesAfter(before.Revision)[0], client.Change{
			Event: "opening", Revision: before.Revision + 1, Type: client.ChangeOrderCancelled, Resold: true,
			Order: seller.Order, State: "cancelled", Buyer: seller.Buyer, Reference: seller.Reference,
			Places: []client.ChangedPlace{{Place: place, Was: "free", Is: "free"}},
			Total:  ptr(int64(0)), Due: ptr(-seller.Total), Currency: "CHF",
		}, ignoringTimes)

		// The order must not name the buyer's order: shops would bill that to the seller.
		want := []client.RemovedPlace{{Place: place, Why: "cancelled", Resold: true}}
		wantEqual(t, "the removed places", h.reread(seller).Removed, want, cmpopts.IgnoreFields(client.RemovedPlace{}, "At"))
	}
}

func TestOnePaymentPaysTwoSellersOnce(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", withOffers)
	ann := h.offer(h.sell("ann", "psp-1", seats("A-1-1")))
	ben := h.offer(h.sell("ben", "psp-2", seats("A-1-2")))
	hold, err := h.Hold(h.ctx(), "opening", client.HoldRequest{Buyer: "cem", Selection: seats("A-1-1", "A-1-2", "A-1-3")})
	h.ok(err)

	for range 2 {
		h.ok(second(h.Confirm(h.ctx(), "opening", client.ConfirmRequest{Hold: hold.Hold}, client.WithKey("psp-3"))))
	}

	var got []string
	for _, c := range h.changesAfter(hold.Revision) {
		got = append(got, fmt.Sprint(c.Type, " ", c.Order, " ", c.Resold, " ", c.Places[0].Was, " ", c.Places[0].Is))
	}
	wantEqual(t, "the changes", got, []string{
		"order.cancelled " + ann.Order + " true held held",
		"order.cancelled " + ben.Order + " true held held",
		"order.confirmed " + hold.Hold + " false held sold",
	})
}

func TestAnOfferedTicketCountsTowardsItsOwnersLimit(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", withOffers, func(s *client.Settings) { s.MaxPlacesPerBuyer = ptr(4) })
	h.offer(h.sell("ann", "psp-1", seats("A-1-1", "A-1-2", "A-1-3", "A-1-4")))
	fifth := client.HoldRequest{Buyer: "ann", Selection: seats("A-1-9")}

	h.refused(second(h.Hold(h.ctx(), "opening", fifth)), client.CodeBuyerLimit)

	h.sell("ben", "psp-2", seats("A-1-1"))
	h.ok(second(h.Hold(h.ctx(), "opening", fifth)))
}

func TestACancelledEventRefundsTheBuyerAndNotTheSellerAgain(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", withOffers)
	seller := h.sell("ann", "psp-1", seats("A-1-1", "A-1-2", "A-1-3"))
	h.offer(seller, seller.Places[0].Ticket, seller.Places[1].Ticket)
	buyer := h.sell("ben", "psp-2", seats("A-1-1"))
	h.mustSend("PATCH", "", `{"state":"cancelled"}`)

	h.refused(second(h.Offer(h.ctx(), "opening", buyer.Order, client.OfferRequest{})), client.CodeEventCancelled)

	for order, due := range map[string]int64{seller.Order: -24000, buyer.Order: -12000} {
		cancelled, err := h.CancelOrder(h.ctx(), "opening", order)
		h.ok(err)
		wantEqual(t, "due", cancelled.Due, due)
	}
	balance := seller.Total + buyer.Total
	for _, c := range h.changesAfter(0) {
		if c.Type == client.ChangeOrderCancelled {
			balance += *c.Due
		}
	}
	wantEqual(t, "the balance of the feed", balance, 0)
	wantEqual(t, "the counts", h.auditedPulse().Places, client.Counts{Free: arenaPlaces})
}

func TestBadOffersAreRefusedWhole(t *testing.T) {
	h := newHarness(t, 1, withOptionalKeys)
	h.opening("opening", withOffers, func(s *client.Settings) { s.MaxPlacesPerHold = ptr(30) })
	sold, large := h.sell("ann", "psp-1", seats("A-1-1", "A-1-2")), h.sell("ben", "psp-2", standingPlaces(21))
	valid := sold.Places[0].Ticket
	h.ok(second(h.CheckIn(h.ctx(), "opening", sold.Places[1].Ticket, client.Scan{})))
	buyer := h.buyerToken("ann", 0)
	before := h.revision("opening")

	for _, word := range []string{"offer", "withdraw"} {
		path := "/v1/events/opening/orders/" + sold.Order + "/" + word
		for _, c := range [][2]string{
			{`null`, "tickets"},
			{`{"tickets":[]}`, "tickets"},
			{`{"tickets":null}`, "tickets"},
			{`{"override":true}`, "override"},
			{fmt.Sprintf(`{"tickets":[%q,%q]}`, valid, large.Places[0].Ticket), "tickets[1]"},
			{fmt.Sprintf(`{"tickets":[%q,%q]}`, valid, sold.Order+"-9"), "tickets[1]"},
			{fmt.Sprintf(`{"tickets":[%q,%q]}`, valid, valid), "tickets[1]"},
		} {
			h.refusedField(h.raw("POST", path, c[0], asJSON).problem(t), c[1])
		}
		h.refused(h.raw("POST", path, `{"if_version":7}`, asJSON).problem(t), client.CodeVersionChanged)
		h.refused(h.raw("POST", path, "", "Authorization: Bearer "+buyer).problem(t), codeNotAllowed)
		h.refused(h.raw("POST", "/v1/events/opening/orders/x/"+word, "").problem(t), client.CodeUnknownOrder)
	}

	_, err := h.Offer(h.ctx(), "opening", sold.Order, client.OfferRequest{})
	wantEqual(t, "the places inside", h.refused(err, client.CodeAlreadyInside).Seats, []string{"A-1-2"})
	_, err = h.Offer(h.ctx(), "opening", large.Order, client.OfferRequest{})
	h.refusedSaying(err, client.CodeLimitReached, "20")
	wantEqual(t, "the revision", h.revision("opening"), before)
}

func TestOffersInBatchesAndOnStreams(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", withOffers)
	sold := h.sell("ann", "psp-1", seats("A-1-1", "A-1-2"))
	both := []string{sold.Places[0].Ticket, sold.Places[1].Ticket}

	outcomes, err := h.Batch(h.ctx(), []client.Operation{
		{Op: client.OpOffer, Event: "opening", Body: client.OrderOffer{Order: sold.Order}},
		{Op: client.OpWithdraw, Event: "opening", Body: client.OrderOffer{Order: sold.Order, IfVersion: sold.Version}},
	})
	h.ok(err)
	offered, err := outcomes[0].Order()
	h.ok(err)
	wantEqual(t, "the offered tickets", offeredTickets(offered), both)
	h.refused(outcomes[1].Err(), client.CodeVersionChanged)

	body := fmt.Sprintf(`{"tickets":[%q],"order":%q}`, both[0], sold.Order)
	withdrawn := h.lines(streamOp(1, "withdraw", "opening", body) + "\n")[0].order(t)
	wantEqual(t, "the offered tickets", offeredTickets(withdrawn), both[1:])
	offered = h.lines(streamOp(1, "offer", "opening", body) + "\n")[0].order(t)
	wantEqual(t, "the number of offered tickets", len(offeredTickets(offered)), 2)
}

func TestASaleInABatchDependsOnTheCancellationBeforeIt(t *testing.T) {
	h := newHarness(t, 2) // one of them forwards
	h.opening("opening", withOffers)
	sold := h.sell("ann", "psp-1", seats("A-1-1"))
	offered := h.offer(sold)
	handOver := func(version uint32) []client.Outcome {
		sale := client.SaleRequest{Buyer: "bob", Selection: seats("A-1-1"), IfCancelled: []string{sold.Order}}
		outcomes, err := h.Batch(h.ctx(), []client.Operation{
			{Op: client.OpCancel, Event: "opening", Body: client.OrderCancel{Order: sold.Order, IfVersion: version}},
			{Op: client.OpSale, Event: "opening", Key: "bobs", Body: sale},
		})
		h.ok(err)
		return outcomes
	}

	stale := handOver(sold.Version)
	h.refused(stale[0].Err(), client.CodeVersionChanged)
	h.refusedSaying(stale[1].Err(), client.CodeInUse, sold.Order)

	h.ok(handOver(offered.Version)[1].Err())
	wantEqual(t, "the resale", h.reread(sold).Removed[0].Resold, false)

	for orders, field := range map[string]string{
		`["x"]`: "if_cancelled[0]", `[""]`: "if_cancelled[0]", `"x"`: "if_cancelled",
		`["` + strings.Repeat("1", len(sold.Order)) + `"]`: "if_cancelled",
	} {
		body := `{"buyer":"cy","seats":["A-1-2"],"if_cancelled":` + orders + `}`
		h.refusedField(h.raw("POST", "/v1/events/opening/sales", body, asJSON).problem(t), field)
	}
}

func TestListsFindOrdersWithOffers(t *testing.T) {
	h := newHarness(t, 1)
	var offering []string
	for _, event := range []string{"tour:a", "tour:b"} {
		h.opening(event, withOffers)
		for i := range 3 {
			order, err := h.Sell(h.ctx(), event, client.SaleRequest{Selection: standingPlaces(2)})
			h.ok(err)
			if i != 1 {
				offering = append(offering, h.offer(order, order.Places[0].Ticket).Order)
			}
		}
	}

	query := client.ListQuery{Offered: true, Limit: 1}
	var ofEvent, ofGroup []string
	for order, err := range h.AllOrders(h.ctx(), "tour:a", query) {
		h.ok(err)
		wantEqual(t, "the number of offered tickets", len(offeredTickets(order)), 1)
		ofEvent = append(ofEvent, order.Order)
	}
	for order, err := range h.GroupOrders(h.ctx(), "tour", query) {
		h.ok(err)
		ofGroup = append(ofGroup, order.Order)
	}
	wantEqual(t, "the event's orders", ofEvent, offering[:2])
	wantEqual(t, "the group's orders", ofGroup, offering)

	var file strings.Builder
	h.ok(h.OrdersCSV(h.ctx(), "tour:a", client.ListQuery{Offered: true}, &file))
	rows, err := csv.NewReader(strings.NewReader(file.String())).ReadAll()
	h.ok(err)
	wantEqual(t, "the lines below the header", len(rows)-1, 4)

	groupPulse, err := h.GroupPulse(h.ctx(), "tour", client.PulseQuery{}, client.Strong())
	h.ok(err)
	wantEqual(t, "the offers of the group and of an event",
		[]int64{groupPulse.Offered, groupPulse.Events[0].Offered}, []int64{4, 2})

	for _, list := range []string{"orders?offered=false", "orders?offered=", "holds?offered=true"} {
		h.refusedField(h.raw("GET", "/v1/events/tour:a/"+list, "").problem(t), "offered")
	}
}

func TestTheCSVMarksOfferedAndResoldTickets(t *testing.T) {
	h := newHarness(t, 1)
	h.opening("opening", withOffers)
	sold := h.sell("ann", "", seats("A-1-1", "A-1-2", "A-1-3", "A-1-4"))
	offered := h.offer(sold, sold.Places[1].Ticket, sold.Places[2].Ticket, sold.Places[3].Ticket)
	h.sell("ben", "", seats("A-1-3"))
	h.ok(second(h.CancelTickets(h.ctx(), "opening", sold.Order, []string{sold.Places[3].Ticket})))

	var file strings.Builder
	h.ok(h.OrdersCSV(h.ctx(), "opening", client.ListQuery{Buyer: "ann"}, &file))
	rows, err := csv.NewReader(strings.NewReader(file.String())).ReadAll()
	h.ok(err)

	const state, place, columnsOfRelease1 = 3, 7, 18
	got := map[string][]string{}
	for _, row := range rows {
		got[row[place]] = append([]string{row[state]}, row[columnsOfRelease1:]...)
	}
	wantEqual(t, "the marks", got, map[string][]string{
		"place": {"state", "offered_at", "resold"},
		"A-1-1": {"confirmed", "", "false"},
		"A-1-2": {"confirmed", timeText(offered.Places[1].OfferedAt.UnixMilli()), "false"},
		"A-1-3": {"cancelled", "", "true"},
		"A-1-4": {"cancelled", "", "false"},
	})
}

func TestASoldOutRoomCallsItsVisitorAfterAnOffer(t *testing.T) {
	h := newHarness(t, 1)
	h.ok(second(h.PutChart(h.ctx(), "box", client.Drawing(`{"categories":[{"key":"1"}],
		"sections":[{"key":"A","category":"1","rows":[{"key":"1","seats":{"count":1,"first":1,"dx":1}}]}]}`))))
	h.mustSend("PUT", "", `{"chart":"box","currency":"CHF","state":"on_sale","offers":true}`)
	sold := h.sell("ann", "psp-1", seats("A-1-1"))
	h.ok(second(h.PutRoom(h.ctx(), "opening", client.RoomSettings{Mode: "fifo", TargetCommitMS: ptr(0)})))
	h.shows("opening", func(r *client.Room) bool { return r.Phase == "sold_out" })
	visitor := h.joins("opening", "ben")
	h.becomes("opening", visitor.Token, client.VisitorSoldOut)

	h.offer(sold) // without a pass

	best := client.SaleRequest{Buyer: "ben", BestAvailable: &client.BestAvailable{Quantity: 1}}
	h.refused(second(h.Sell(h.ctx(), "opening", best)), codePassRequired)
	inside := h.entersWhenCalled("opening", visitor.Token)
	h.ok(second(h.Sell(h.ctx(), "opening", best, client.WithPass(inside.Pass))))
	wantEqual(t, "the seller's order", h.reread(sold).State, "cancelled")
}

func TestBelowTheirLevelOffersWaitForTheUpgrade(t *testing.T) {
	testlimits.Level.Store(uint32(feature.Offers - 1))
	defer testlimits.Level.Store(0)
	sequential := struct{ testing.TB }{t} // it lacks Parallel: the level counts for all clusters of this process
	c := clustertest.Start(sequential, 1, clustertest.Alone())
	poll.For(t, "the level before", func() bool { return c.Node(0).FeatureLevel().Level == feature.Offers-1 })
	h := harnessOf(t, c, 1)
	h.opening("opening")
	sold := h.sell("ann", "psp-1", seats("A-1-1"))

	for _, r := range [][3]string{
		{"PUT", "new", `{"chart":"arena","currency":"CHF","offers":true}`},
		{"PATCH", "opening", `{"offers":true}`},
		{"POST", "opening/orders/" + sold.Order + "/offer", `{}`},
		{"POST", "opening/orders/" + sold.Order + "/withdraw", `{}`},
		{"POST", "opening/sales", fmt.Sprintf(`{"buyer":"bob","seats":["A-1-2"],"if_cancelled":[%q]}`, sold.Order)},
		{"POST", "opening/sales", `{"buyer":"bob","seats":["A-1-2"],"no_resale":true}`},
	} {
		h.refused(h.raw(r[0], "/v1/events/"+r[1], r[2], asJSON).problem(t), codeUpgradePending)
	}
	offer := op("offer", "opening", fmt.Sprintf(`{"order":%q}`, sold.Order), `"key":"offer-1"`)
	h.batch(offer)[0].problem(t, codeUpgradePending)

	testlimits.Level.Store(0)
	h.atNewestLevel()
	h.mustSend("PATCH", "", `{"offers":true}`)
	wantEqual(t, "the status of the same request", h.batch(offer)[0].Status, http.StatusOK)
}
