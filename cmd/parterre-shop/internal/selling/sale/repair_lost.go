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

// This file has what the steps of a purchase do after a recovery has found that some of its orders are lost. Such a
// purchase is called doubted: p.doubted is the time of that recovery, and none of its money goes back until staff have
// settled its case.

// mayHaveTickets reports whether the buyer may have tickets although the row says "unsold", because the row comes from
// a backup. That applies to a doubted purchase that has an online payment and is no exchange.
func (p *Purchase) mayHaveTickets() bool {
	isExchange := p.Request.Instead != ""
	return p.doubted > 0 && p.SoldAt == 0 && p.HasProvider() && !isExchange
}

// keepsWhatIsLeft reports whether a purchase keeps its other lines when one is lost. Once the money is taken, undoing
// them would void tickets that the buyer may have.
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

// sellWhatIsLeft returns the step that marks such a purchase as sold with the orders that it still has. sold.never has
// the parts for which the core has no order. They are listed as lost, and their money waits for staff.
func (p *Purchase) sellWhatIsLeft(sold *soldOrders) jobs.Next {
	p.leaveOut(sold.never)
	p.Refused = nil
	// The case tells staff that a part of the order was lost (whyPartly). The purchase is doubted already, so doubt
	// ignores the time that it is given.
	const unusedTime = 0
	return jobs.Next{Step: Settle, Write: store.InOrder(
		p.set(`sold_at = $2, lost = $3, reason = ''`, jobs.Now(), asJSON{append(p.lost, sold.never...)}),
		p.writeLines, p.doubt(unusedTime, whyPartly), p.notifyOfLoss,
	)}
}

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
// a recovery. There are two such amounts. One is a line of the stored bill that stands for lost lines; it has the
// category restoredSum. The other is what was spent of gift cards whose orders are lost; addLost also ends those cards.
//
// Both loops skip the events in sold.over, which the core has deleted since they are long over. Their lines were taken
// from the stored bill already, and must not count twice.
func (s *Sale) addLost(ctx context.Context, p *Purchase, sold *soldOrders) error {
	for _, l := range p.Bill {
		if l.Category == restoredSum && l.Quantity > 0 && !slices.Contains(sold.over, l.Event) {
			sold.bill.add(&l)
			sold.total += l.Price
		}
	}

	for _, part := range p.lost {
		if !sold.kinds.isGiftCard(part.Event) || slices.Contains(sold.over, part.Event) {
			continue
		}

		cards, err := codes.BoughtBy(ctx, s.Store, p.ID)
		if err != nil {
			return err
		}
		for _, card := range cards {
			// endCards ends the card, and adds what was spent of it to sold.
			lostTickets := part.own([]string{card.Ticket}) // empty if the card is from another order
			if err := s.endCards(p, sold, part.Event, lostTickets); err != nil {
				return err
			}
		}
	}
	return nil
}
