package sale

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// This file works out what a purchase of gift cards costs after the core has deleted ("forgotten") the cards' event.
//
// The shop sells a gift card as a ticket of a special event. If that ticket is cancelled, the card ends, but its buyer
// still pays for what was spent of it: the bill has a "kept" line for that. This sum falls if money comes back to the
// card. Say a cart has taken 20.00 of a card of 50.00 when the card is cancelled. The buyer gets 30.00 back, and the
// bill keeps 20.00. If that cart is never sold, the card has its 20.00 again, and the buyer is to get them, too.
//
// Settling normally makes the bill from the core's orders. For a deleted event it uses the stored bill, which would
// keep the 20.00 for ever. So addPart (settle.go) calls lessReturnedToCards, which makes the kept lines again from the
// shop's own tables. If those do not explain the stored bill, it is "in doubt", and staff must decide.

// forgottenCards are a purchase's gift cards of an event that the core has deleted, as the shop's own tables have them.
type forgottenCards struct {
	valid        int64    // how many cards the buyer has to pay for in full
	ended        []string // the tickets of the cards that have ended, and whose tickets are cancelled
	hasUnsettled bool     // the ticket of a valid card was cancelled, but the event was deleted before that was settled
	// fee has the fees per order that the core gave back when it cancelled orders. They stay due while a card is valid.
	fee int64
}

// readForgottenCards reads the cards that a purchase has bought with some of its orders (holds). These are all of one
// event, and there must be at least one.
func (s *Sale) readForgottenCards(ctx context.Context, p *Purchase, holds []Part) (f forgottenCards, _ error) {
	// Read the purchase's cancelled tickets from the shop's copy. A ticket that only moved to another order is left
	// out.
	cancelled, err := s.Store.Texts(ctx, `select t.ticket from orders o cross join tickets t
		where o.event = $1 and o.reference = $2 and t.event = o.event and t.order_id = o.order_id
		and t.cancelled_at is not null and t.cancelled_why != $3`, holds[0].Event, p.ID, WhyPassedOn)
	if err != nil {
		return f, err
	}

	// Read the purchase's cards. isOfHolds reports whether a ticket's name is that of one of the given orders.
	isOfHolds := func(ticket string) bool {
		return slices.ContainsFunc(holds, func(part Part) bool { return part.own([]string{ticket}) != nil })
	}
	cards, err := codes.BoughtBy(ctx, s.Store, p.ID)
	if err != nil {
		return f, err
	}

	// Sort the cards of these orders into ended and valid ones.
	for _, c := range cards {
		// A ticket's name is its order's ID and a number. When it is split off into another order, only the number
		// stays, but its card keeps the first name. So tickets are compared by their number and their line of the
		// purchase. The line of an order that was passed on is unknown, so its ticket counts for each line. If that
		// ends a valid card, the bill does not add up and is in doubt.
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

	// Add up the fees of the cancelled orders. An order counts only if its last ticket was cancelled. If that ticket
	// was passed on, the core has not given the fee back.
	err = s.Store.QueryRowContext(ctx, `select cast(coalesce(sum(o.fees), 0) as bigint) from orders o
		where o.event = $1 and o.reference = $2 and o.state = 'cancelled' and $3 != (select t.cancelled_why from tickets t
			where t.event = o.event and t.order_id = o.order_id order by t.cancelled_at desc limit 1)`,
		holds[0].Event, p.ID, WhyPassedOn).Scan(&f.fee)
	return f, err
}

// lessReturnedToCards returns the purchase's stored bill, less the money that has come back since to its cancelled gift
// cards of a deleted event. If the bill is in doubt, it is returned as it is.
func (s *Sale) lessReturnedToCards(ctx context.Context, p *Purchase, event string) (_ Bill, isInDoubt bool, _ error) {
	// Take the lines for spent money out of the bill, since they are made again below. rest gets all other lines.
	var rest Bill
	var billed, spentBefore int64 // the number of cards on the bill; the sum of its lines for spent money
	var hasFee bool
	for _, l := range p.Bill {
		switch {
		case l.Event != event: // a line of another event stays as it is
		case l.IsFee: // a kept line that is a real fee
			hasFee = true
		case l.Kept: // what was spent of an ended card
			spentBefore += l.Quantity * l.Price
			continue
		case l.Category != "": // the cards themselves
			billed += l.Quantity
		}
		rest = append(rest, l)
	}

	// Read the cards, by the orders that they were first sold with. If none has ended, the bill stays as it is.
	holds := slices.DeleteFunc(p.Parts(), func(o Part) bool { return o.Event != event || p.IsReissued(event, o.Hold) })
	f, err := s.readForgottenCards(ctx, p, holds)
	if err != nil {
		return p.Bill, false, err
	}
	if len(f.ended) == 0 && spentBefore == 0 {
		return p.Bill, false, nil
	}

	// Check that the tables explain the bill: it must charge as many cards as are valid. Earlier versions wrote a fee
	// that stays due like money that was spent, so rest lacks it. Such a hidden fee is added again if its amount is
	// certain.
	hasHiddenFee := f.fee > 0 && billed > 0 && !hasFee
	isFeeUncertain := hasHiddenFee && (f.hasUnsettled || len(holds) > 1)
	if billed != f.valid || isFeeUncertain {
		return p.Bill, true, nil
	}
	if hasHiddenFee {
		rest = append(rest, BillLine{Event: event, Quantity: 1, Price: f.fee, Kept: true, IsFee: true})
	}

	// Make the new lines for spent money. voidCards is called for its result: a line for each card of which something
	// is spent now. The cards have ended already, and ending them again is harmless.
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
