package sale

import (
	"context"
	"slices"

	"github.com/parterre/parterre/httpapi/client"
)

// Worth returns how much money would go back if tickets were returned now, with the fees that go with them. An empty
// list means all tickets except extras, as in an exchange. It changes nothing.
func (s *Sale) Worth(ctx context.Context, p *Purchase, tickets []string) (int64, error) {
	var before, after sold
	chosen := p.reservations()[0].parts
	for _, part := range p.Parts() {
		family, err := s.family(ctx, p, part)
		if client.CodeOf(err) == client.CodeUnknownEvent {
			before.remember(p.Bill, part.Event)
			after.remember(p.Bill, part.Event)
			continue
		}
		if err != nil {
			return 0, err
		}
		if len(family) == 0 {
			continue
		}
		before.add(family)
		for i, o := range family {
			takesAll := len(tickets) == 0 && slices.Contains(chosen, part) && (i == 0 || p.IsReissued(o.Event, o.Order))
			isReturned := func(place client.Place) bool { return takesAll || slices.Contains(tickets, place.Ticket) }
			if slices.ContainsFunc(o.Places, isReturned) {
				family[i] = without(o, isReturned)
			}
		}
		after.add(family)
	}
	kept := p.Taken() - p.GivenBack() - p.ChargedBack // an invoice may not be paid yet
	return max(0, min(before.total, kept)-after.total), nil
}

// WorthToPayer works like Worth. For tickets that were passed on, it returns what goes back to the person who paid.
func (s *Sale) WorthToPayer(ctx context.Context, p *Purchase, tickets []string) (_ int64, err error) {
	for p.Payer != "" { // they may have been passed on several times
		if p, err = s.Find(ctx, p.Payer); err != nil {
			return 0, err
		}
	}
	return s.Worth(ctx, p, tickets)
}

// without returns an order as the core would have it after some of its places were cancelled.
func without(o *client.Order, isCancelled func(client.Place) bool) *client.Order {
	left := *o
	left.Places, left.Fees, left.Removed = nil, slices.Clone(o.Fees), slices.Clone(o.Removed)
	paid := int64(0)
	for _, place := range o.Places {
		if isCancelled(place) {
			left.Removed = append(left.Removed, client.RemovedPlace{Place: place, Why: WhyCancelled})
			continue
		}
		left.Places = append(left.Places, place)
		if place.Price > 0 {
			paid++
		}
	}
	left.Total = worth(left.Places)
	for i := range left.Fees {
		switch fee := &left.Fees[i]; {
		case len(left.Places) == 0:
			fee.Amount = 0
		case fee.Per == "ticket" && fee.PaidOnly:
			fee.Amount = fee.Each * paid
		case fee.Per == "ticket":
			fee.Amount = fee.Each * int64(len(left.Places))
		}
		left.Total += left.Fees[i].Amount
	}
	return &left
}
