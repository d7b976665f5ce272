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
// keep the 20.00 for ever. So addDeletedPart (settle_sold.go) calls lessReturnedToCards, which makes the kept lines
// again from the shop's own tables. If those do not explain the stored bill, it is "in doubt", and staff must decide.

// lessReturnedToCards returns the purchase's stored bill, less the money that has come back since to its cancelled gift
// cards of a deleted event. If the bill is in doubt, it is returned as it is.
func (s *Sale) lessReturnedToCards(ctx context.Context, p *Purchase, event string) (_ Bill, isInDoubt bool, _ error) {
	rest, billed := p.Bill.withoutSpentLines(event) // those lines are made again below

	cards, err := s.readForgottenCards(ctx, p, event)
	if err != nil {
		return p.Bill, false, err
	}
	if len(cards.ended) == 0 && billed.spent == 0 { // no card has ended, so the bill stays as it is
		return p.Bill, false, nil
	}

	if !cards.explain(billed) {
		return p.Bill, true, nil
	}
	if cards.isFeeHiddenIn(billed) { // it was removed with the lines for spent money, and stays due
		rest = append(rest, BillLine{Event: event, Quantity: 1, Price: cards.fee, Kept: true, IsFee: true})
	}

	// Make the new lines for spent money. voidCards is called for its result: a line for each card of which something
	// is spent now. The cards have ended already, and ending them again is harmless.
	spent, err := s.voidCards(p, event, cards.ended)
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

// forgottenCards are a purchase's gift cards of an event that the core has deleted, as the shop's own tables have them.
type forgottenCards struct {
	orders       int      // in how many orders they were first sold
	valid        int64    // how many cards the buyer has to pay for in full
	ended        []string // the tickets of the cards that have ended, and whose tickets are cancelled
	hasUnsettled bool     // the ticket of a valid card was cancelled, but the event was deleted before that was settled
	// fee has the fees per order that the core gave back when it cancelled orders. They stay due while a card is valid.
	fee int64
}

// explain reports whether the cards account for the stored bill. It must charge as many cards as are valid, and the
// amount of a hidden fee must be certain.
func (f forgottenCards) explain(billed billedCards) bool {
	isFeeUncertain := f.isFeeHiddenIn(billed) && (f.hasUnsettled || f.orders > 1)
	return billed.count == f.valid && !isFeeUncertain
}

// isFeeHiddenIn reports whether a fee per order stays due, and the stored bill has no line that is marked as a fee.
// Earlier versions wrote such a fee like money that was spent of a card.
func (f forgottenCards) isFeeHiddenIn(billed billedCards) bool {
	return f.fee > 0 && billed.count > 0 && !billed.hasFee
}

// readForgottenCards reads the cards of an event that a purchase has bought.
func (s *Sale) readForgottenCards(ctx context.Context, p *Purchase, event string) (f forgottenCards, _ error) {
	// A card is named after the order with which it was first sold, so the reissued orders are left out.
	orders := slices.DeleteFunc(p.Parts(), func(o Part) bool { return o.Event != event || p.IsReissued(event, o.Hold) })
	f.orders = len(orders)

	// Read the purchase's cancelled tickets from the shop's copy. A ticket that only moved to another order is left
	// out.
	cancelled, err := s.Store.Texts(ctx, `select t.ticket from orders o cross join tickets t
		where o.event = $1 and o.reference = $2 and t.event = o.event and t.order_id = o.order_id
		and t.cancelled_at is not null and t.cancelled_why != $3`, event, p.ID, WhyPassedOn)
	if err != nil {
		return f, err
	}

	cards, err := codes.BoughtBy(ctx, s.Store, p.ID)
	if err != nil {
		return f, err
	}

	// Sort the cards of these orders into ended and valid ones.
	for _, card := range cards {
		hasCard := func(part Part) bool { return part.hasTicket(card.Ticket) }
		if !slices.ContainsFunc(orders, hasCard) {
			continue
		}

		isCardsTicket := func(ticket string) bool { return p.isTicketOfCard(ticket, card) }
		isCancelled := slices.ContainsFunc(cancelled, isCardsTicket)
		if isCancelled && card.Until > 0 { // Until is when the card has ended
			f.ended = append(f.ended, card.Ticket)
		} else {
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
		event, p.ID, WhyPassedOn).Scan(&f.fee)
	return f, err
}

// isTicketOfCard reports whether a ticket is the one with which a card was bought.
//
// A ticket's name is its order's ID and a number. When it is split off into another order, only the number stays, but
// its card keeps the first name. So tickets are compared by their number and their line of the purchase. The line of an
// order that was passed on is unknown, so its ticket counts for each line. If that ends a valid card, the bill does not
// add up and is in doubt.
func (p *Purchase) isTicketOfCard(ticket string, card *codes.Code) bool {
	l := p.LineOf(ticket)
	return TicketNumber(ticket) == TicketNumber(card.Ticket) && (l == nil || l == p.LineOf(card.Ticket))
}

// billedCards is what a stored bill says about the gift cards of one event.
type billedCards struct {
	count  int64 // the cards that it charges in full
	spent  int64 // the sum of its lines for what was spent of ended cards
	hasFee bool  // it has a kept line that is a real fee
}

// withoutSpentLines returns the bill without its lines for what was spent of an event's gift cards, and what the whole
// bill says about those cards.
func (b Bill) withoutSpentLines(event string) (rest Bill, billed billedCards) {
	for _, l := range b {
		switch {
		case l.Event != event: // a line of another event stays as it is
		case l.IsFee:
			billed.hasFee = true
		case l.Kept:
			billed.spent += l.Quantity * l.Price
			continue
		case l.Category != "": // the cards themselves
			billed.count += l.Quantity
		}
		rest = append(rest, l)
	}
	return rest, billed
}
