package sale

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// This file has what the steps of a purchase do after a recovery has found that some of its orders are lost.
//
// The recovery marks such a purchase as "doubted" (doubt), and opens a case for staff. None of its money goes back
// until staff settle that case (endDoubt). p.doubted is the time of the recovery, and p.lost lists the lost orders.
// Each is a Part: an event and an order's ID.
//
// The hard case is a purchase that was paid, but whose row comes from a backup and says "unsold". Its buyer may have
// the tickets already (mayHaveTickets). Normally a purchase is undone as a whole if one line cannot be sold. This one
// is not:
//  1. The steps Confirm and Undo ask keepsWhatIsLeft, and then leave the other lines alone.
//  2. The step Settle calls sellWhatIsLeft, which marks the purchase as sold with the orders that exist.
//
// Settling adds up what a purchase's orders cost, in a soldOrders. Lost orders are not among them, so addLost adds what
// the buyer still has to pay for those.

// mayHaveTickets reports whether the buyer may have tickets although the row says "unsold", because the row comes from
// a backup. That applies to a doubted purchase that has an online payment and is no exchange.
func (p *Purchase) mayHaveTickets() bool {
	isExchange := p.Request.Instead != ""
	return p.doubted > 0 && p.SoldAt == 0 && p.HasProvider() && !isExchange
}

// keepsWhatIsLeft reports whether a purchase keeps its other lines when one is lost. It does if its buyer may have
// tickets, and the provider has taken money that was not given back.
func (s *Sale) keepsWhatIsLeft(ctx context.Context, p *Purchase) (bool, error) {
	if !p.mayHaveTickets() {
		return false, nil
	}

	money, err := s.readPayment(ctx, p)
	if err != nil {
		return false, err
	}
	return money.Kept() > 0, nil
}

// sellWhatIsLeft marks a purchase as sold with the orders that it still has, and returns the step Settle to run again.
// The parts for which the core has no order (sold.unsoldParts) are listed as lost, and their money waits for staff.
func (p *Purchase) sellWhatIsLeft(sold *soldOrders) jobs.Next {
	p.leaveOut(sold.unsoldParts)
	p.Refused = nil

	// The case tells staff that a part of the order was lost (whyPartly). The purchase is doubted already, so doubt
	// ignores the time that it is given.
	const unusedTime = 0
	return jobs.Next{Step: Settle, Write: store.InOrder(
		p.set(`sold_at = $2, lost = $3, reason = ''`, jobs.Now(), asJSON{append(p.lost, sold.unsoldParts...)}),
		p.writeLines, p.doubt(unusedTime, whyPartly), p.notifyOfLoss,
	)}
}

// notifyOfLoss queues the mail that tells the buyer of the loss.
func (p *Purchase) notifyOfLoss(tx *sql.Tx) error {
	return AddMail(tx, p.ID+"."+MailLost, p.ID, MailLost)
}

// HasLost reports whether an order is one of the purchase's that a restored cluster lacks.
func (p *Purchase) HasLost(order Part) bool { return slices.Contains(p.lost, order) }

// doubt returns the write that marks a purchase as doubted since the time at, and opens its case. All its money then
// stays where it is, until staff settle that case. A purchase that is doubted already keeps its time, which is part of
// the case's ID: see endDoubt.
func (p *Purchase) doubt(at int64, why string) func(*sql.Tx) error {
	if p.doubted > 0 {
		at = p.doubted
	}
	return store.InOrder(p.set(`doubted = $2`, at), p.newCase(CaseRestored, fmt.Sprint(at), p.Amount, why).open)
}

// IsDoubted reports whether the purchase is doubted, so that the money which it is Owed waits for staff.
func (p *Purchase) IsDoubted() bool { return p.doubted > 0 }

// endDoubt lets a purchase's money move again, if this is the case that doubt has opened. The ID of that case is the
// purchase's ID, "/restored/" and the time in the column doubted.
func (c *Case) endDoubt(tx *sql.Tx) error {
	_, err := tx.Exec(`update purchases set doubted = 0 where purchase = $1
		and purchase || '/restored/' || cast(doubted as text) = $2`, c.Purchase, c.ID)
	return err
}

// addLost adds to sold.bill and sold.total what a purchase must still pay for orders that the cluster has lacked since
// a recovery. It also ends the gift cards of those orders.
//
// It skips sold.deletedEvents: their lines were taken from the stored bill already, and must not count twice.
func (s *Sale) addLost(ctx context.Context, p *Purchase, sold *soldOrders) error {
	// The stored bill may have one sum in place of lines that are lost. It has the category restoredSum, and stays due.
	for _, l := range p.Bill {
		if l.Category == restoredSum && l.Quantity > 0 && !slices.Contains(sold.deletedEvents, l.Event) {
			sold.bill.add(&l)
			sold.total += l.Price
		}
	}

	// A gift card whose order is lost ends, but what was spent of it stays due. If 2000 of a card of 5000 were spent,
	// its buyer still pays 2000.
	for _, part := range p.lost {
		if !sold.kinds.isGiftCard(part.Event) || slices.Contains(sold.deletedEvents, part.Event) {
			continue
		}

		cards, err := codes.BoughtBy(ctx, s.Store, p.ID)
		if err != nil {
			return err
		}
		for _, card := range cards {
			// endCards ends the card, and adds what was spent of it to sold.
			lostTickets := part.ticketsAmong([]string{card.Ticket}) // empty if the card is from another order
			if err := s.endCards(p, sold, part.Event, lostTickets); err != nil {
				return err
			}
		}
	}
	return nil
}
