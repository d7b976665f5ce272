package seatmap

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

// split decides OpSplit and OpSplitOrder in the model.
func (m *model) split(now int64, req *Request) (Answer, bool) {
	h, ofOrder := m.holds[req.ID], req.Op == OpSplitOrder
	switch {
	case ofOrder && (h == nil || h.state != HoldConfirmed && h.state != HoldCancelled):
		return Answer{Code: CodeUnknownOrder}, false
	case h == nil:
		return Answer{Code: CodeUnknownHold}, false
	case !ofOrder && h.state != HoldHeld:
		return Answer{Code: m.ended(h)}, false
	}
	part, choose := &modelHold{}, m.partOf
	if ofOrder {
		choose = m.ticketsOf
	}
	if refusal, ok := choose(req, h, part); !ok {
		return refusal, false
	}
	id := req.BoxOffice.Into
	if m.holds[id] != nil {
		reason := "the command names no id for what is split off, or another hold's"
		return Answer{Code: CodeInvalid, Field: "hold", Reason: reason}, false
	}
	buyer, places := cmp.Or(req.Buyer, h.buyer), m.placesOf(part)
	if buyer != h.buyer && !m.withinLimit(req, buyer, places) {
		return Answer{Code: CodeBuyerLimit}, false
	}
	n := &modelHold{
		id: id, state: h.state, deadline: h.deadline, buyer: buyer, reference: h.reference, book: h.book, version: 1,
		extensions: h.extensions, seats: part.seats, tables: part.tables, areas: part.areas, fares: h.fares,
		noOrderFee: h.noOrderFee || places < m.placesOf(h),
	}
	if buyer == h.buyer {
		n.tokenLimit = h.tokenLimit
	}
	if ofOrder {
		n.confirmed, m.orders = now, append(m.orders, id)
		isPaidFee := func(c Charge) bool { return c.Per == FeePerOrder && c.PaidOnly }
		n.inheritsPaidFee = m.level >= feature.InheritedFees && slices.ContainsFunc(m.shown(h).Fees, isPaidFee)
		shown := m.shown(h).Places
		for _, ticket := range req.Tickets {
			at := slices.IndexFunc(shown, func(p Place) bool { return p.Ticket == ticket })
			h.cancelled = append(h.cancelled, Cancelled{shown[at], now, RemovedSplit, id, 0})
		}
	}
	m.handOver(h, n)
	return m.shown(n), true
}

// handOver removes from h the places that n has taken over.
func (m *model) handOver(h, n *modelHold) {
	m.holds[n.id] = n
	given := slices.Concat(n.seats, n.tables)
	for _, label := range given {
		m.owner[label] = n.id
	}
	left := func(label string) bool { return slices.Contains(given, label) }
	h.seats = slices.DeleteFunc(slices.Clone(h.seats), left)
	h.tables = slices.DeleteFunc(slices.Clone(h.tables), left)
	h.areas, n.areas = cutAreas(h.areas, n.areas)
	h.version++
	if m.placesOf(h) == 0 {
		h.state = HoldCancelled
	}
}

// partOf selects the part of a held hold that a request names.
func (m *model) partOf(req *Request, h, part *modelHold) (ans Answer, ok bool) {
	if !m.look(req, &req.Add, "", &ans) {
		return ans, false
	}
	if len(ans.Labels) > 0 {
		ans.Code = CodeUnknownSeat
		return ans, false
	}
	invalid := func(field, reason string) (Answer, bool) {
		return Answer{Code: CodeInvalid, Field: field, Reason: reason}, false
	}
	if req.Add.Empty() {
		return invalid("seats", "name places of the hold")
	}
	for i, label := range req.Add.Seats {
		if !slices.Contains(h.seats, label) {
			return invalid(fmt.Sprintf("seats[%d]", i), "is not in the hold")
		}
	}
	for i, label := range req.Add.Tables {
		if !slices.Contains(h.tables, label) {
			return invalid(fmt.Sprintf("tables[%d]", i), "is not in the hold")
		}
	}
	for i, a := range req.Add.Areas {
		if h.has(a.Area, leaving(req, i)) < a.Quantity {
			return invalid(fmt.Sprintf("areas[%d]", i), "the hold does not have so many")
		}
	}
	for i, a := range req.Add.Areas {
		part.areas = append(part.areas, modelArea{area: a.Area, quantity: a.Quantity, fare: Fare{Type: leaving(req, i)}})
	}
	part.seats, part.tables = req.Add.Seats, req.Add.Tables
	if m.placesOf(part) == m.placesOf(h) {
		return invalid("seats", "a hold keeps at least one place")
	}
	return ans, true
}

// ticketsOf selects the tickets of an order that a request names.
func (m *model) ticketsOf(req *Request, h, part *modelHold) (ans Answer, ok bool) {
	if refusal, other := otherVersion(req, h.version); other {
		return refusal, false
	}
	if len(req.Tickets) == 0 {
		return Answer{Code: CodeInvalid, Field: "tickets", Reason: "name tickets of the order"}, false
	}
	places := m.shown(h).Places
	for i, ticket := range req.Tickets {
		at := slices.IndexFunc(places, func(p Place) bool { return p.Ticket == ticket })
		if at < 0 || slices.Contains(req.Tickets[:i], ticket) {
			reason := "is not part of the order, or not any more"
			return Answer{Code: CodeInvalid, Field: fmt.Sprintf("tickets[%d]", i), Reason: reason}, false
		}
		switch p := places[at]; p.Kind {
		case PlaceSeat:
			part.seats = append(part.seats, p.Label)
		case PlaceTable:
			part.tables = append(part.tables, p.Label)
		case PlaceArea:
			part.areas = append(part.areas, modelArea{area: p.Label, quantity: 1, ticket: ticket})
		}
	}
	return m.keepsInside(req, h, req.Tickets)
}

func TestBothPartsOfASplitCostWhatTheWholeCost(t *testing.T) {
	a := newAsker(t)
	a.ask(Request{Op: OpConfigure, Patch: &ConfigPatch{
		Set:    FieldFees,
		Config: Config{Fees: []Fee{{"booking", FeePerOrder, 350, false}, {"system", FeePerTicket, 100, false}}},
	}})
	whole := cloneAnswer(a.ask(Request{Op: OpHold, Add: seats("A-1-1", "A-1-2", "A-1-3")}))
	part := cloneAnswer(a.ask(Request{Op: OpSplit, ID: whole.ID, Add: seats("A-1-2"), BoxOffice: &BoxOfficeRequest{Into: ID{9}}}))
	rest := cloneAnswer(a.ask(Request{Op: OpGetHold, ID: whole.ID}))
	if part.Total+rest.Total != whole.Total || len(part.Fees) != 1 || part.ExpiresAtMillis != whole.ExpiresAtMillis {
		t.Errorf("%+v and %+v, of %+v", part, rest, whole)
	}
	order := cloneAnswer(a.ask(Request{Op: OpConfirm, ID: whole.ID}))
	all := []uint32{order.Places[0].Ticket, order.Places[1].Ticket}
	again := cloneAnswer(a.ask(Request{Op: OpSplitOrder, ID: whole.ID, Tickets: all, BoxOffice: &BoxOfficeRequest{Into: ID{10}}}))
	if left := cloneAnswer(a.ask(Request{Op: OpGetOrder, ID: whole.ID})); again.Total != order.Total || left.Total != 0 {
		t.Errorf("the fee goes with the last ticket: %+v, left is %+v", again, left)
	}
}

// Random histories seldom get here.
func TestTheModelAgreesOnAnInheritedFee(t *testing.T) {
	h := newHistory(t, rand.New(rand.NewPCG(1, 1)), smallVenues(t)[0])
	h.raiseAt = 0
	config := Config{Prices: []CategoryPrice{{"1", 100}, {"2", 0}}, Fees: []Fee{{"booking", FeePerOrder, 3, true}}}
	const paidTicket, freeTicket = 0, 5
	for i, req := range []Request{
		{Op: OpConfigure, Patch: &ConfigPatch{Set: FieldPrices | FieldTicketTypes | FieldFees, Config: config}},
		{Op: OpSale, ID: ID{1}, Buyer: "ann", Add: Selection{Seats: []string{"A-1-1", "B-1-1"}}},
		{Op: OpCancel, ID: ID{1}, Tickets: []uint32{paidTicket}},
		{Op: OpSplitOrder, ID: ID{1}, Tickets: []uint32{freeTicket}, BoxOffice: &BoxOfficeRequest{Into: ID{2}}},
		{Op: OpSplitOrder, ID: ID{2}, Tickets: []uint32{freeTicket}, BoxOffice: &BoxOfficeRequest{Into: ID{3}}},
	} {
		req.Key = Key{byte(i + 1)}
		h.play(req)
		if h.err != nil || req.Op == OpSplitOrder && h.requests[i].ans.Total != 3 {
			t.Fatalf("%v\n%s", h.err, h.story())
		}
	}
}
