package sale

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// The shop sells a gift card as a ticket of a special event. If that ticket is cancelled, the card ends, but its buyer
// still pays for what was spent of it: the bill has a "kept" line for that. This sum falls if something that the card
// has paid for is refunded.
//
// That can happen after the core has deleted ("forgotten") the cards' event, so that its orders cannot be read. This
// file then works the bill out from the shop's own tables.

// forgottenCards are a purchase's gift cards of an event that the core has deleted, as the shop's own tables have them.
type forgottenCards struct {
	valid        int64    // how many the buyer has to pay for in full
	ended        []string // the tickets of those that were ended and cancelled
	hasUnsettled bool     // the ticket of a valid card was cancelled, but the event was deleted before that was settled
	// fee is the fee per order that the core has given back. It stays due while a card is valid.
	fee int64
}

// readForgottenCards reads the cards of a purchase's holds in an event.
func (s *Sale) readForgottenCards(ctx context.Context, p *Purchase, holds []Part) (f forgottenCards, _ error) {
	cancelled, err := s.Store.Texts(ctx, `select t.ticket from orders o cross join tickets t
		where o.event = $1 and o.reference = $2 and t.event = o.event and t.order_id = o.order_id
		and t.cancelled_at is not null and t.cancelled_why != $3`, holds[0].Event, p.ID, WhyPassedOn)
	if err != nil {
		return f, err
	}

	isOfHolds := func(ticket string) bool {
		return slices.ContainsFunc(holds, func(part Part) bool { return part.own([]string{ticket}) != nil })
	}
	cards, err := codes.BoughtBy(ctx, s.Store, p.ID)
	if err != nil {
		return f, err
	}

	for _, c := range cards {
		// A ticket that was split off into another order has a new name, but its card keeps the first one. So tickets
		// are compared by number and line. The line of an order that was passed on is unknown, so its ticket counts for
		// each line. If that ends a valid card, the bill does not add up and is in doubt.
		isCancelled := isOfHolds(c.Ticket) && slices.ContainsFunc(cancelled, func(ticket string) bool {
			l := p.LineOf(ticket)
			return TicketNumber(ticket) == TicketNumber(c.Ticket) && (l == nil || l == p.LineOf(c.Ticket))
		})
		switch {
		case isCancelled && c.Until > 0: // Until is when the card has ended
			f.ended = append(f.ended, c.Ticket)
		case isOfHolds(c.Ticket):
			f.valid++
			f.hasUnsettled = f.hasUnsettled || isCancelled
		}
	}
	slices.Sort(f.ended)

	// The core gives the fee back when an order's last ticket is cancelled, but not when that ticket is passed on.
	err = s.Store.QueryRowContext(ctx, `select cast(coalesce(sum(o.fees), 0) as bigint) from orders o
		where o.event = $1 and o.reference = $2 and o.state = 'cancelled' and $3 != (select t.cancelled_why from tickets t
			where t.event = o.event and t.order_id = o.order_id order by t.cancelled_at desc limit 1)`,
		holds[0].Event, p.ID, WhyPassedOn).Scan(&f.fee)
	return f, err
}

// lessReturnedToCards returns the purchase's last bill, less the money that has come back to its cancelled gift cards
// since. The core has deleted their event. If the shop's own tables do not explain the bill, it stays as it is, and is
// in doubt.
func (s *Sale) lessReturnedToCards(ctx context.Context, p *Purchase, event string) (_ Bill, isInDoubt bool, _ error) {
	// rest is the bill without its lines for money that was spent of ended cards. Those are worked out again below.
	var rest Bill
	var billed, spentBefore int64 // the number of cards on the bill; the sum of its lines for spent money
	var hasFee bool
	for _, l := range p.Bill {
		switch {
		case l.Event != event: // a line of another event stays as it is
		case l.IsFee:
			hasFee = true
		case l.Kept:
			spentBefore += l.Quantity * l.Price
			continue
		case l.Category != "": // the cards themselves
			billed += l.Quantity
		}
		rest = append(rest, l)
	}

	holds := slices.DeleteFunc(p.Parts(), func(o Part) bool { return o.Event != event || p.IsReissued(event, o.Hold) })
	f, err := s.readForgottenCards(ctx, p, holds)
	if err != nil {
		return p.Bill, false, err
	}
	if len(f.ended) == 0 && spentBefore == 0 {
		return p.Bill, false, nil
	}

	// Earlier versions wrote a fee that stays due like money that was spent, so rest lacks it.
	hasHiddenFee := f.fee > 0 && billed > 0 && !hasFee
	isFeeUncertain := hasHiddenFee && (f.hasUnsettled || len(holds) > 1)
	if billed != f.valid || isFeeUncertain {
		return p.Bill, true, nil
	}
	if hasHiddenFee {
		rest = append(rest, BillLine{Event: event, Quantity: 1, Price: f.fee, Kept: true, IsFee: true})
	}

	// These cards have ended already, and ending them again is harmless. The call is made for its result: a line for
	// each card of which something was spent.
	spent, err := s.voidCards(p, event, f.ended)
	if err != nil {
		return p.Bill, false, err
	}
	bill := append(rest, spent...)

	// An ended card pays for nothing more. So a sum that has risen means that the tables do not explain the bill.
	_, keptBefore := p.Bill.kept()
	if _, keptNow := bill.kept(); keptNow > keptBefore {
		return p.Bill, true, nil
	}
	return bill, false, nil
}
