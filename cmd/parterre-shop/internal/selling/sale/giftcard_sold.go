package sale

import (
	"cmp"
	"context"
	"database/sql"
	"math"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// The shop sells a gift card as a ticket of a special event, and the ticket's price is the card's value. The step
// Settle issues a card for each valid ticket, and ends the card of each cancelled ticket. The buyer still pays for the
// part of an ended card that was spent.

// noteGiftCards adds the gift cards of valid tickets to what is sold, and ends the cards of cancelled tickets. family
// has an order, and then the orders that were split off from it.
func (s *Sale) noteGiftCards(p *Purchase, sold *soldOrders, family []*client.Order) error {
	// A ticket's name begins with its order, and so changes with a split. Its card keeps the name in the first order.
	firstName := func(o *client.Order, ticket string) string {
		return family[0].Order + strings.TrimPrefix(ticket, o.Order)
	}

	var cancelled []string
	for _, o := range family {
		for _, place := range o.Places {
			card := codes.Code{Ticket: firstName(o, place.Ticket), Amount: place.Price, Currency: o.Currency}
			sold.cards = append(sold.cards, card)
		}
		for i := range o.Removed {
			if removed := &o.Removed[i]; removed.Order == "" { // otherwise it has only moved to that order
				cancelled = append(cancelled, firstName(o, removed.Ticket))
			}
		}
	}

	return s.endCards(p, sold, family[0].Event, cancelled)
}

// endCards ends the gift cards of cancelled tickets, and adds what was spent of them to what is sold.
func (s *Sale) endCards(p *Purchase, sold *soldOrders, event string, tickets []string) error {
	spent, err := s.voidCards(p, event, tickets)
	if err != nil {
		return err
	}

	for i := range spent {
		sold.bill.add(&spent[i])
		sold.total += spent[i].Price
	}
	return nil
}

// voidCards ends the gift cards of cancelled tickets, and returns a line of the bill for each card of which something
// was spent. It commits at once, and not with the step: a card must be unable to pay before its balance is refunded.
// Ending a card again is harmless.
func (s *Sale) voidCards(p *Purchase, event string, tickets []string) (lines Bill, err error) {
	if len(tickets) == 0 {
		return nil, nil
	}

	cancelledAt, err := s.cancellationTimes(p, event)
	if err != nil {
		return nil, err
	}

	for _, ticket := range tickets {
		// Void needs the time to tell whether the card was blocked before. A cancellation that is not copied yet
		// counts as later than any block.
		at := cmp.Or(cancelledAt[TicketNumber(ticket)], math.MaxInt64)

		var spent int64
		err := s.Store.Tx(func(tx *sql.Tx) (err error) {
			spent, err = codes.Void(tx, p.ID, ticket, at)
			return err
		})
		if err != nil {
			return nil, err
		}

		if spent > 0 {
			lines = append(lines, BillLine{Event: event, Quantity: 1, Price: spent, Kept: true})
		}
	}
	return lines, nil
}

// cancellationTimes returns when a purchase's tickets for an event were cancelled, in milliseconds, by their numbers.
// It reads the shop's copy of the cluster's orders, which may lack the newest cancellations.
func (s *Sale) cancellationTimes(p *Purchase, event string) (map[string]int64, error) {
	times := map[string]int64{}
	for scan := range s.Store.Rows(context.Background(), `select t.ticket, t.cancelled_at from orders o cross join tickets t
		where o.event = $1 and o.reference = $2 and t.event = o.event and t.order_id = o.order_id
		and t.cancelled_at is not null and t.cancelled_why != $3`, event, p.ID, WhyPassedOn) {
		var ticket string
		var at salesdb.Time
		if err := scan(&ticket, &at); err != nil {
			return nil, err
		}

		number := TicketNumber(ticket)
		times[number] = max(times[number], at.UnixMilli())
	}
	return times, nil
}

// issueGiftCards stores the gift cards that a purchase has bought. A ticket that has its card gets no second one, so
// each settling can call it.
func (s *Sale) issueGiftCards(tx *sql.Tx, p *Purchase, sold *soldOrders) error {
	for i := range sold.cards {
		card := &sold.cards[i]
		if err := codes.Issue(tx, s.Store.Keys, p.ID, card.Ticket, card.Amount, card.Currency); err != nil {
			return err
		}
	}
	return nil
}
