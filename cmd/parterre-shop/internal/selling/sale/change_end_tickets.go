package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"net/http"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// This file is the step Cancel, which ends the tickets that a purchase lists in Cancelling. Settling then refunds them.
// A refund comes here with an acceptedPlan, which change_accept.go has stored with that list. A lapsed invoice and the
// add-ons of a cancelled performance come without one.
//
// The core cancels one order at a time, and a Part names one order. So the orders of a plan have two roles:
//
//   - The first order "decides" (cancelFirst). It is cancelled only as it was planned, and its refusal stops
//     everything. After that there is no way back, since a cancelled seat may be sold at once.
//   - The other orders "follow" (cancelIn, which calls cancelFollowing for each). They are cancelled even if a ticket
//     is scanned meanwhile, and also after a crash. If the core refuses a ticket, staff get a case.
//
// Without a plan no order decides: all are cancelled as far as the core allows, and no check-in is overridden. Both
// ways call the core through cancelTickets. The step Swap of an exchange uses cancelFirst and cancelFollowing, too.

// acceptedPlan says how the step Cancel carries out a plan.
type acceptedPlan struct {
	First      Part   `json:"first"`                  // the order that decides
	Version    uint32 `json:"version"`                // of that order, as the plan has read it
	AllTheSame bool   `json:"all_the_same,omitempty"` // staff cancel even if a ticket's holder is inside
	Action     string `json:"action,omitempty"`       // the ID of its line in the history
}

// cancel is the step Cancel. Whether the core cancels the tickets or refuses, the next step is Settle.
func (s *Sale) cancel(ctx context.Context, p *Purchase) (jobs.Next, error) {
	// Read the plan. p.accepted stays nil if there is none.
	err := s.Store.QueryRowContext(ctx, `select accepted from purchases where purchase = $1`, p.ID).
		Scan(asJSON{&p.accepted})
	if err != nil {
		return jobs.Next{}, err
	}

	// If the database is lost now, a recovery has only the orders. They do not show a refund that is half done, a fee
	// per order that stays due for other lines, or an import that is taken back. So these are first written into the
	// purchase's record, the signed summary that its orders carry.
	if p.refundsSeveralOrders() || p.hasLineWithoutFee() || p.IsTakenBack() {
		if err := s.recordChange(ctx, p); err != nil {
			return jobs.Next{}, err
		}
	}

	// An exchange that release 0.3.0 began comes here without a list of tickets.
	if len(p.Cancelling) == 0 {
		if p.Cancelling, err = s.ticketsOfKeylessExchange(ctx, p); err != nil {
			return jobs.Next{}, err
		}
	}

	// Cancel the order that decides. Afterwards, parts has only the orders that follow.
	terms := p.accepted
	parts := p.Parts()
	if terms != nil {
		firstTickets := terms.First.own(p.Cancelling) // own picks the tickets that belong to that order
		_, err := s.cancelFirst(ctx, terms, firstTickets)
		if IsRefusal(err) { // nothing has changed, so the history must not tell of a refund
			if err := s.History().Withdraw(terms.Action); err != nil {
				return jobs.Next{}, err
			}
			return p.afterCancel(err), nil
		}
		if err != nil {
			return jobs.Next{}, err
		}
		parts = slices.DeleteFunc(parts, func(part Part) bool { return part == terms.First })
	}

	// Cancel the orders that follow. A ticket that the core refuses stays valid and paid.
	openItems, err := s.cancelIn(ctx, p, p.ID, parts)
	if err != nil {
		return jobs.Next{}, err
	}

	// Add-ons, such as parking, may belong to a purchase whose tickets were exchanged for these.
	var settleEarlier func(*sql.Tx) error
	if terms != nil {
		if settleEarlier, err = s.cancelEarlier(ctx, p); err != nil {
			return jobs.Next{}, err
		}
	}

	next := p.afterCancel(nil)
	next.Write = store.InOrder(next.Write, openItems, settleEarlier)
	return next, nil
}

// cancelIn cancels the tickets of p.Cancelling in some orders that follow. owner is the purchase that has those orders:
// p itself, or an earlier purchase with add-ons. If p has a plan, cancelIn returns the write that opens cases for staff
// about the tickets that the core has refused to cancel.
func (s *Sale) cancelIn(ctx context.Context, p *Purchase, owner string, parts []Part) (open func(*sql.Tx) error, _ error) {
	for _, part := range parts {
		tickets := part.own(p.Cancelling)
		overridesCheckIn := p.accepted != nil
		if err := s.cancelFollowing(ctx, part, tickets, overridesCheckIn); err != nil {
			return nil, err
		}

		// cancelFollowing reports no refusal, so the order is read again to see which tickets have stayed.
		var stayed []string
		if p.accepted != nil && len(tickets) > 0 {
			var err error
			if stayed, err = s.notCancelled(ctx, part, tickets); err != nil {
				return nil, err
			}
		}
		open = store.InOrder(open, unfinished(owner, ToRefund, part.Event, stayed))
	}
	return open, nil
}

// refundsSeveralOrders reports whether p has a plan with tickets in more than one order. It needs p.accepted, which the
// step Cancel reads.
func (p *Purchase) refundsSeveralOrders() bool {
	return p.accepted != nil && len(p.accepted.First.own(p.Cancelling)) < len(p.Cancelling)
}

// notCancelled returns the places of those tickets of an order that are not cancelled.
func (s *Sale) notCancelled(ctx context.Context, part Part, tickets []string) (places []string, _ error) {
	o, err := s.readFollowing(ctx, part)
	if err != nil {
		return nil, err
	}

	for _, name := range tickets {
		if lastEnd(o, name).Why != WhyCancelled {
			places = append(places, placeOf(o, name))
		}
	}
	return places, nil
}

// afterCancel returns the step that follows Cancel. If the core has refused because a holder is inside, it stores that
// reason, so that resultOf can tell the user.
func (p *Purchase) afterCancel(refusal error) jobs.Next {
	reason := ""
	if client.CodeOf(refusal) == client.CodeAlreadyInside {
		reason = client.CodeAlreadyInside
	}
	return jobs.Next{Step: Settle, Write: p.set(`cancelling = '', accepted = '', reason = $2`, reason)}
}

// ticketsOfKeylessExchange returns the tickets that an exchange of release 0.3.0 gives back. That release stored no
// list of them, so the exchange is planned again. If that plan is refused, no tickets are returned.
func (s *Sale) ticketsOfKeylessExchange(ctx context.Context, p *Purchase) ([]string, error) {
	pl, err := s.Plan(ctx, p, ChangeRequest{Kind: ToExchange, BeganMillis: p.Created})
	if err != nil {
		return nil, err
	}
	if pl.Err() != nil {
		return nil, nil
	}
	return pl.Names(), nil
}

// cancelFirst cancels the tickets of the order that decides, and returns when they were cancelled. It also succeeds if
// they are all cancelled already, as by a call before a crash. The core refuses an order that is not as planned.
func (s *Sale) cancelFirst(ctx context.Context, terms *acceptedPlan, tickets []string) (at int64, _ error) {
	if len(tickets) == 0 { // a recovery has sold them again, in another order
		return 0, &client.Problem{Status: http.StatusConflict, Code: client.CodeVersionChanged}
	}

	request := client.CancelRequest{Tickets: tickets, IfVersion: terms.Version}
	o, refusal := s.cancelTickets(ctx, terms.First, request, terms.AllTheSame)
	if refusal != nil && !IsRefusal(refusal) {
		return 0, refusal
	}

	// A repeated step is refused, since its first call has raised the version. Only the order tells that from a real
	// refusal.
	if refusal != nil {
		var err error
		if o, err = s.readOld(ctx, terms.First); err != nil {
			return 0, err
		}
	}

	// Either way, the order must now list each ticket as cancelled.
	for _, name := range tickets {
		end := lastEnd(o, name)
		if end.Why != WhyCancelled {
			return 0, cmp.Or(refusal, errors.New("sale: the core does not list a cancelled ticket"))
		}
		at = end.At.UnixMilli()
	}
	return at, nil
}

// lastEnd returns how a ticket has left its order; zero = it has not. A seat that leaves an order and comes back gets
// its old ticket's name again, so a name can be both among the removed places and valid.
func lastEnd(o *client.Order, ticket string) client.RemovedPlace {
	isValid := slices.ContainsFunc(o.Places, func(p client.Place) bool { return p.Ticket == ticket })
	for _, gone := range slices.Backward(o.Removed) {
		if gone.Ticket == ticket && !isValid {
			return gone
		}
	}
	return client.RemovedPlace{}
}

// cancelFollowing cancels what the core allows of some tickets of an order that does not decide, but follows. A ticket
// that stays valid is still charged. With overrides, it also cancels tickets whose holders are checked in.
func (s *Sale) cancelFollowing(ctx context.Context, part Part, tickets []string, overrides bool) error {
	if len(tickets) == 0 {
		return nil
	}

	_, err := s.cancelTickets(ctx, part, client.CancelRequest{Tickets: tickets}, overrides)
	if !IsRefusal(err) {
		return err
	}

	// One ticket makes the core refuse the whole request, so each is tried alone. If there was only one, it has just
	// been tried alone, and the recursion ends.
	for i := 0; i < len(tickets) && len(tickets) > 1; i++ {
		if err := s.cancelFollowing(ctx, part, tickets[i:i+1], overrides); err != nil {
			return err
		}
	}
	return nil
}

// cancelTickets makes one cancellation. If asked to, it overrides a check-in, as far as the shop's key may.
func (s *Sale) cancelTickets(
	ctx context.Context, part Part, request client.CancelRequest, overrides bool,
) (*client.Order, error) {
	o, refusal := s.Core.Cancel(ctx, part.Event, part.Hold, request)
	if !overrides || client.CodeOf(refusal) != client.CodeAlreadyInside {
		return o, refusal
	}

	request.Override = true
	o, err := s.Core.Cancel(ctx, part.Event, part.Hold, request)
	if client.CodeOf(err) == client.CodeNotAllowed { // the key may not override, so the first refusal is the reason
		return nil, refusal
	}
	return o, err
}

// readOld reads an order whose tickets are to end. If a restored cluster has lost the order, the result has only the
// tickets that have ended in the shop's copy. The recovery has not sold those again, and they count as cancelled.
func (s *Sale) readOld(ctx context.Context, part Part) (*client.Order, error) {
	o, err := s.Core.Order(ctx, part.Event, part.Hold, client.Strong())
	if client.CodeOf(err) != client.CodeUnknownOrder {
		return o, err
	}

	removed, err := s.endedInCopy(ctx, part)
	if err != nil {
		return nil, err
	}
	return &client.Order{Removed: removed}, nil
}

// readFollowing works like readOld, and returns an empty order if the event was deleted.
func (s *Sale) readFollowing(ctx context.Context, part Part) (*client.Order, error) {
	o, err := s.readOld(ctx, part)
	if IsRefusal(err) {
		return &client.Order{}, nil
	}
	return o, err
}
