package sale

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// This file lets a refund end add-ons, such as parking or a programme, that an exchange has left on an earlier
// purchase.
//
// Say that purchase A has a ticket for 4000 and a programme for 500. The buyer exchanges the ticket. The new ticket
// belongs to a new purchase B, whose Request.Instead names A, but the programme stays on A. If the buyer now returns
// B's ticket, the programme "follows" it: it ends, too, and 4500 go back. settle_addons.go says which add-ons follow.
//
// A Plan says what a refund would do, and changes nothing. Its field old is the purchase that has the tickets.
//  1. Sale.Plan makes B's plan, pl, and then calls planEarlier.
//  2. planAddOnsOf makes a second plan for A, called earlier, which has only the add-ons that follow. To find them,
//     addFollowersOf must know which tickets stay, and addLaterTickets tells it about those of B.
//  3. joinPlan adds that plan's tickets and money to pl.
//  4. Once the plan is accepted, a worker runs B's step Cancel. That calls cancelEarlier, which cancels A's add-ons.

// EarlierAddOns are the unused add-ons that an exchange has left on an earlier purchase.
type EarlierAddOns struct {
	Purchase *Purchase
	Tickets  []Ticket // the add-ons; only those that are also in the plan's Tickets end
}

// earlierPurchases follows p's exchanges backwards. If A was exchanged for B, and B for p, it returns B and A.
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

// addLaterTickets follows p's exchanges forwards, and adds the performances of the valid tickets that it finds to o.
// o sorts them by whether the plan pl ends a ticket, exchanges it or lets it stay.
func (s *Sale) addLaterTickets(ctx context.Context, pl *Plan, o *orderPerformances, p *Purchase) error {
	exchanges, err := s.ExchangedFor(ctx, p)
	if err != nil {
		return err
	}

	// exchanges names a later purchase once for each ticket that it has replaced. Each is visited only once.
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

// planEarlier completes the plan of a refund or an exchange. It lists the add-ons of earlier purchases in pl.Earlier. A
// refund also ends those that follow its tickets.
func (s *Sale) planEarlier(ctx context.Context, pl *Plan) error {
	if pl.Request.Kind != ToRefund && pl.Request.Kind != ToExchange {
		return nil
	}

	all, err := s.earlierPurchases(ctx, pl.owner)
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

// planAddOnsOf lists the unused add-ons of the earlier purchase p in pl, and adds those that follow to pl's refund.
func (s *Sale) planAddOnsOf(ctx context.Context, pl *Plan, p *Purchase) error {
	// Begin a refund for p that has no tickets yet. That reads p's valid tickets into earlier.valid.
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

	// Find the add-ons that follow pl's tickets. All of them become Followers, but only those that the request does not
	// keep become Tickets of the plan, and end.
	if err := s.addFollowersOf(ctx, earlier, pl); err != nil {
		return err
	}
	pl.Followers = append(pl.Followers, earlier.Followers...)
	if len(earlier.Tickets) == 0 {
		return nil
	}

	// Work out what these add-ons are worth, and make the two plans one.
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
		and mail_hash = (select mail_hash from people where purchase = $2))`, p.ID, pl.owner.ID).Scan(&may)
	return may, err
}

// joinPlan adds the tickets and the money of an earlier purchase's plan to pl. The two sums cannot simply be added,
// since both may come out of the same payment. So the way back of the money, pl.Back, is worked out anew for both.
func (s *Sale) joinPlan(ctx context.Context, pl, earlier *Plan) error {
	payer, err := s.extendFundingTo(ctx, pl, earlier.Payer)
	if err != nil {
		return err
	}

	// Note the add-ons' cost at their payer. It has a paid part (Worth), and a part that was never paid (OwesLess).
	// RefundSplitOf adds the field addOns by itself. So in the example, pl.Worth stays 4000, and pl.Back comes to 4500.
	payer.addOns += earlier.Worth + earlier.OwesLess
	pl.Back = pl.RefundSplitOf(pl.Worth)

	pl.Tickets = append(pl.Tickets, earlier.Tickets...)
	pl.endings = append(pl.endings, earlier.endings...)
	pl.lacksScans = pl.lacksScans || earlier.lacksScans
	pl.Fees += earlier.Fees
	pl.EarlierWorth += earlier.Worth
	pl.IsHeld = pl.IsHeld || earlier.IsHeld
	return nil
}

// extendFundingTo extends pl.funding until it has the money of an earlier purchase, and returns that entry. pl.funding
// lists the purchases whose money has paid for pl's tickets, the newest first: B and then A, if the value of A's old
// ticket (its credit) has paid for B. It stops at an exchange that has used no credit, and so may lack A.
func (s *Sale) extendFundingTo(ctx context.Context, pl *Plan, id string) (*fundingSource, error) {
	isWanted := func(source fundingSource) bool { return source.purchase.ID == id }
	for !slices.ContainsFunc(pl.funding, isWanted) {
		p, err := s.Find(ctx, cmp.Or(pl.funding.oldest().CreditFrom(), id))
		if err != nil {
			return nil, err
		}
		more, err := s.fundingOf(ctx, p, p.Bill.total())
		if err != nil {
			return nil, err
		}

		more[0].cost = p.Bill.total() // fundingOf has cut the first cost down to what is paid
		if err := s.refreshCosts(ctx, more); err != nil {
			return nil, err
		}
		pl.funding = append(pl.funding, more...)
	}
	return &pl.funding[slices.IndexFunc(pl.funding, isWanted)], nil
}

// cancelEarlier cancels those tickets of p.Cancelling, the list of an accepted refund, that belong to earlier
// purchases. It returns a write for the step's transaction. That write schedules the add-ons' owners and payers for
// settling, which refunds the money. It also opens a case for staff about any add-on that the core has refused to
// cancel.
func (s *Sale) cancelEarlier(ctx context.Context, p *Purchase) (write func(*sql.Tx) error, _ error) {
	all, err := s.earlierPurchases(ctx, p)
	if err != nil {
		return nil, err
	}

	later := p // the exchange that has replaced the earlier purchase, and knows its payer
	for _, earlier := range all {
		// ending has the earlier purchase's orders of which the refund cancels a ticket.
		ending := slices.DeleteFunc(earlier.Parts(), func(part Part) bool { return len(part.ticketsAmong(p.Cancelling)) == 0 })
		if len(ending) > 0 {
			payer := later.CreditFrom()
			openCases, err := s.cancelOtherOrders(ctx, p, earlier.ID, ending)
			if err != nil {
				return nil, err
			}
			write = store.InOrder(write, openCases, func(tx *sql.Tx) error {
				return settleAgain(context.WithoutCancel(ctx), tx, payer, earlier.ID)
			})
		}
		later = earlier
	}
	return write, nil
}
