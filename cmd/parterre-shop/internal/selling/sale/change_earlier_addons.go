package sale

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// An add-on, such as parking, is bought with tickets, and ends when the last of them is refunded. If the tickets are
// exchanged, the new ones belong to a new purchase, but the add-on stays on the earlier one. This file makes a refund
// of the new tickets end such add-ons, too: they "follow" it. Request.Instead leads from an exchange to the purchase
// before it.

// EarlierAddOns are the unused add-ons of a purchase whose tickets were exchanged for those of a plan.
type EarlierAddOns struct {
	Purchase *Purchase
	Tickets  []Ticket // the add-ons; only those that are also in the plan's Tickets end
}

// earlierPurchases returns the purchases whose tickets were exchanged for those of another, the newest first.
func (s *Sale) earlierPurchases(ctx context.Context, p *Purchase) (all []*Purchase, err error) {
	for p.Request.Instead != "" {
		if p, err = s.Find(ctx, p.Request.Instead); err != nil {
			// The earlier purchase may be missing after a recovery. The list then ends here, without an error.
			return all, store.Optional(err)
		}
		all = append(all, p)
	}
	return all, nil
}

// addLaterTickets looks at the purchases for which p's tickets were exchanged, also through several exchanges. It adds
// the performances of their valid tickets to o, which notes for each whether the plan pl ends its tickets.
func (s *Sale) addLaterTickets(ctx context.Context, pl *Plan, o *orderPerformances, p *Purchase) error {
	exchanges, err := s.ExchangedFor(ctx, p)
	if err != nil {
		return err
	}

	for _, id := range slices.Compact(slices.Sorted(maps.Values(exchanges))) {
		later, err := s.Find(ctx, id)
		if err != nil {
			return err
		}
		tickets, err := s.Tickets(ctx, later)
		if err != nil {
			return err
		}

		o.add(pl, where(tickets, func(t Ticket) bool { return pl.events.isPerformance(later.LineOf(t.Name)) }))
		if err := s.addLaterTickets(ctx, pl, o, later); err != nil {
			return err
		}
	}
	return nil
}

// planEarlier lists the add-ons of earlier purchases in a finished plan, and adds those that follow its refund.
func (s *Sale) planEarlier(ctx context.Context, pl *Plan) error {
	if pl.Request.Kind != ToRefund && pl.Request.Kind != ToExchange {
		return nil
	}

	all, err := s.earlierPurchases(ctx, pl.old)
	if err != nil {
		return err
	}

	for _, p := range all {
		// A purchase without add-ons is skipped. But one that has a Payer got its tickets by a transfer, and its lines
		// may not say which are add-ons. So it is always planned.
		if p.Payer == "" && !slices.ContainsFunc(p.Lines, pl.events.isAddOn) {
			continue
		}
		if err := s.planAddOnsOf(ctx, pl, p); err != nil {
			return err
		}
	}
	return nil
}

// planAddOnsOf plans the refund of an earlier purchase's add-ons, and joins it to a plan.
func (s *Sale) planAddOnsOf(ctx context.Context, pl *Plan, p *Purchase) error {
	earlier, err := s.beginPlan(ctx, p, ChangeRequest{
		Kind: ToRefund, Keep: pl.Request.Keep, OnlyTicked: pl.Request.OnlyTicked,
	})
	if err != nil {
		return err
	}

	// The plan names the unused add-ons, even if it may not end them.
	unused := where(earlier.valid, func(t Ticket) bool { return pl.events.isAddOn(earlier.soldIn(t)) && !t.IsUsed })
	if len(unused) == 0 {
		return nil
	}
	pl.Earlier = append(pl.Earlier, EarlierAddOns{Purchase: p, Tickets: unused})

	may, err := s.mayRefundEarlier(ctx, pl, p)
	if err != nil {
		return err
	}
	if !may {
		return nil
	}

	if err := s.addFollowersOf(ctx, earlier, pl); err != nil {
		return err
	}
	pl.Followers = append(pl.Followers, earlier.Followers...)
	if len(earlier.Tickets) == 0 {
		return nil
	}

	if err := s.planMoney(ctx, earlier); err != nil {
		return err
	}
	return s.joinPlan(ctx, pl, earlier)
}

// mayRefundEarlier reports whether a plan may end add-ons of the earlier purchase p. Staff must be allowed to see p.
// For a buyer both purchases need the same mail address, since the new tickets may have gone to another person.
func (s *Sale) mayRefundEarlier(ctx context.Context, pl *Plan, p *Purchase) (may bool, _ error) {
	switch request := pl.Request; {
	case request.Kind != ToRefund || p.Currency != pl.Currency:
		return false, nil
	case request.ByStaff:
		return request.Covers == nil || request.Covers(p.Events()), nil
	}

	err := s.Store.QueryRowContext(ctx, `select exists (select 1 from people where purchase = $1
		and mail_hash = (select mail_hash from people where purchase = $2))`, p.ID, pl.old.ID).Scan(&may)
	return may, err
}

// joinPlan adds the tickets and the money of an earlier purchase's plan to pl. Both may draw on the same payments.
func (s *Sale) joinPlan(ctx context.Context, pl, earlier *Plan) error {
	// pl.funding lists the purchases whose money has paid for pl's tickets, the newest first. It stops at an exchange
	// that has used no credit, so it may have to be extended as far as the payer of the add-ons.
	isPayers := func(source fundingSource) bool { return source.of.ID == earlier.Payer }
	for !slices.ContainsFunc(pl.funding, isPayers) {
		p, err := s.Find(ctx, cmp.Or(pl.funding[len(pl.funding)-1].of.CreditFrom(), earlier.Payer))
		if err != nil {
			return err
		}
		more, err := s.fundingOf(ctx, p, p.Bill.total())
		if err != nil {
			return err
		}

		more[0].cost = p.Bill.total() // fundingOf has cut the first cost down to what is paid
		if err := s.refreshCosts(ctx, more); err != nil {
			return err
		}
		pl.funding = append(pl.funding, more...)
	}

	// The add-ons' cost has a paid part (Worth), and a part that was never paid (OwesLess). Their money is not added to
	// pl.Worth. RefundSplitOf finds it in the field addOns, and so includes it in pl.Back.
	payerAt := slices.IndexFunc(pl.funding, isPayers)
	pl.funding[payerAt].addOns += earlier.Worth + earlier.OwesLess
	pl.Back = pl.RefundSplitOf(pl.Worth)

	pl.Tickets = append(pl.Tickets, earlier.Tickets...)
	pl.endings = append(pl.endings, earlier.endings...)
	pl.lacksScans = pl.lacksScans || earlier.lacksScans
	pl.Fees += earlier.Fees
	pl.EarlierWorth += earlier.Worth
	pl.IsHeld = pl.IsHeld || earlier.IsHeld
	return nil
}

// cancelEarlier ends the add-ons of earlier purchases that an accepted refund names. It returns the write that
// schedules their owners and payers for settling, and opens a case for staff about any add-on that the core has refused
// to cancel.
func (s *Sale) cancelEarlier(ctx context.Context, p *Purchase) (write func(*sql.Tx) error, _ error) {
	all, err := s.earlierPurchases(ctx, p)
	if err != nil {
		return nil, err
	}

	later := p // the exchange that has replaced the earlier purchase, and knows its payer
	for _, earlier := range all {
		// ending has the earlier purchase's orders of which the refund cancels a ticket.
		ending := slices.DeleteFunc(earlier.Parts(), func(part Part) bool { return len(part.own(p.Cancelling)) == 0 })
		if payer := later.CreditFrom(); len(ending) > 0 {
			openItems, err := s.cancelIn(ctx, p, earlier.ID, ending)
			if err != nil {
				return nil, err
			}
			write = store.InOrder(write, openItems, func(tx *sql.Tx) error {
				return settleAgain(context.WithoutCancel(ctx), tx, payer, earlier.ID)
			})
		}
		later = earlier
	}
	return write, nil
}
