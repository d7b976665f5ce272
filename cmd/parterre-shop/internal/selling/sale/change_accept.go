package sale

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// This file carries out a plan (change_plan.go) that a user has accepted: a refund, a transfer, other seats or other
// ticket types. One attempt goes like this:
//
//  1. accept makes the plan again. It stops if the plan has an "obstacle", which is a reason to refuse it. It also
//     stops if the plan's "digest", a hash of its tickets and sums, is not the one that the user has seen.
//  2. refund, give (change_transfer.go) or replace stores the change in the database, and then carries it out. A refund
//     runs as the step Cancel (change_end_tickets.go), and a transfer as the step Take of the new owner's purchase. If
//     the shop crashes now, a worker goes on from what is stored.
//  3. These steps return nothing to the request. So resultOf waits for them, and finds out what has happened: readDone
//     asks the core about the tickets, and readMoved compares the money with what it was before.
//
// In a plan, old is the purchase that owns the tickets, and payer is the one that has paid for them. They differ after
// a transfer. The plan's "endings" are its changes, one for each order.

// Accept plans a change request again, and carries the plan out. It waits while the purchase is busy. With
// ErrPlanChanged or the error of an obstacle nothing has changed, and the result has the plan to show. An exchange does
// not come here: it is carried out when its cart is paid.
func (s *Sale) Accept(ctx context.Context, p *Purchase, request ChangeRequest, c Consent) (r *Result, err error) {
	// Without a digest nobody has seen a plan, so only the tickets that the request names may end, and no add-on such
	// as parking.
	request.OnlyTicked = request.OnlyTicked || c.Digest == ""

	err = whenFree(ctx, func() error {
		r, err = s.accept(ctx, p.ID, request, c)
		return err
	})
	return r, err
}

// accept makes one attempt of Accept. It returns ErrBusy if the purchase has changed between the plan and its first
// write.
func (s *Sale) accept(ctx context.Context, id string, request ChangeRequest, c Consent) (*Result, error) {
	// The row's version is read before all else, so that seize notices any change that the plan may have missed.
	seen, err := s.readState(ctx, id)
	if err != nil {
		return nil, err
	}

	// Every change waits while tickets are being cancelled. A refund also waits for any other step, since it would
	// replace that step.
	if Returning.Has(seen.step) || (request.Kind == ToRefund && !seen.isFree) {
		return nil, ErrBusy
	}

	p, err := s.Find(ctx, id)
	if err != nil {
		return nil, err
	}
	pl, err := s.Plan(ctx, p, request)
	if err != nil {
		return nil, err
	}
	r := &Result{Plan: pl, Payer: pl.payer}

	// A form that comes twice finds its tickets gone, which must not count as an obstacle.
	if request.Kind == ToTransfer {
		isRepeated, err := s.hasGiven(ctx, id, c.NewID)
		if err != nil {
			return nil, err
		}
		if isRepeated {
			return r, nil
		}
	}

	// Refuse a plan that has an obstacle, or that differs from the one that was shown.
	if err := pl.Err(); err != nil {
		return r, err
	}
	if c.Digest != "" && c.Digest != pl.Digest() {
		return r, ErrPlanChanged
	}

	worker := id // the purchase whose steps carry the plan out
	switch request.Kind {
	case ToRefund:
		err = s.refund(ctx, pl, seen, c.Action)
	case ToTransfer:
		worker = c.NewID
		err = s.give(ctx, pl, c)
	case ToOtherSeats, ToTicketType:
		worker = pl.Payer
		err = s.replace(ctx, pl, c)
	default:
		err = fmt.Errorf("sale: a wish of the kind %q cannot be accepted", request.Kind)
	}
	if err != nil {
		return nil, err
	}

	return s.resultOf(context.WithoutCancel(ctx), pl, worker)
}

// rowState is the state of a purchase's row before a plan reads anything else. readState reads it without a lock, and
// seize later changes the row only if its version is still the same.
type rowState struct {
	id, step string
	version  int64
	isFree   bool // it is not sold, or no worker has it and no step is under way: its tickets can be changed
}

func (s *Sale) readState(ctx context.Context, id string) (rowState, error) {
	r := rowState{id: id}
	err := s.Store.QueryRowContext(ctx, `select step, version, sold_at = 0 or busy = 0 and step in `+StepsWith(Resting)+`
		from purchases where purchase = $1`, id).Scan(&r.step, &r.version, &r.isFree)
	return r, err
}

// seize moves the purchase to a step, which is due after wait. It returns ErrBusy if the row has changed since it was
// read, or if tickets are being passed on.
func (r rowState) seize(tx *sql.Tx, step string, wait time.Duration) error {
	isSame, err := store.Changed(tx.Exec(`update purchases set step = $3, due = $4, tries = 0, version = version + 1
		where purchase = $1 and version = $2`, r.id, r.version, step, jobs.Now()+wait.Milliseconds()))
	if err != nil {
		return err
	}
	if !isSame {
		return ErrBusy
	}

	// A transfer does not raise this row's version. But give writes the step Take under the lock of the same row, so
	// one of the two transactions sees the other.
	var isTaken bool
	err = tx.QueryRow(`select exists (select 1 from purchases where payer = $1 and payer != '' and sold_at = 0
		and step in ($2, $3))`, r.id, Take, Settle).Scan(&isTaken)
	if err != nil {
		return err
	}
	if isTaken {
		return ErrBusy
	}
	return nil
}

// refund moves the purchase to the step Cancel, and runs that step. The first ending is the order whose refusal stops
// the whole refund: see change_end_tickets.go.
func (s *Sale) refund(ctx context.Context, pl *Plan, seen rowState, a *orderhistory.Action) error {
	first := pl.endings[0]
	terms := acceptedPlan{
		First: first.Part, Version: first.version, AllTheSame: pl.Request.AllTheSame && pl.Request.ByStaff,
	}

	// The tickets are stored before the core is called, so that the step can go on after a crash.
	return s.change(ctx, seen.id, func(tx *sql.Tx) error {
		const noWait = 0
		if err := seen.seize(tx, Cancel, noWait); err != nil {
			return err
		}

		if a != nil {
			terms.Action = rand.Text()
			if err := s.History().AddAs(tx, terms.Action, seen.id, a); err != nil {
				return err
			}
		}

		return pl.old.set(`cancelling = $2, accepted = $3`, asJSON{pl.Names()}, asJSON{terms})(tx)
	})
}

// resultPatience is how long a result waits for a purchase that another worker settles.
const resultPatience = 3 * time.Second

// resultOf reads what a plan has done. worker is the ID of the purchase whose steps carry it out. There are three
// outcomes: the change is still under way, it is done for at least one ticket, or the core has refused it. If the
// database or the core fails while the result is read, the steps still go on, so that counts as under way.
func (s *Sale) resultOf(ctx context.Context, pl *Plan, worker string) (*Result, error) {
	r := &Result{Plan: pl, Payer: pl.payer}
	underWay := func() (*Result, error) {
		r.IsUnderWay = true
		return r, nil
	}

	p, err := s.Await(ctx, worker, resultPatience)
	if err != nil {
		return underWay()
	}

	// The steps Cancel and Take carry out a refund and a transfer. A change of seats or types is stored as the Intent
	// of the first line, and is not finished while that names orders.
	if p.Step == Cancel || p.Step == Take || p.Lines[0].Intent.orders() > 0 {
		return underWay()
	}

	// The change has succeeded if any ticket shows it.
	if err := s.readDone(ctx, r); err != nil {
		return underWay()
	}
	if len(r.Done) > 0 && p.Step != jobs.Failed {
		if err := s.readMoved(ctx, r); err != nil {
			return underWay()
		}
		return r, nil
	}

	// The core has refused the change. A new plan shows why.
	if pl, err = s.Plan(ctx, pl.old, pl.Request); err != nil {
		return nil, err
	}

	// The new plan may miss a check-in that the core knows: the copy is behind, or the shop's key cannot override it.
	if pl.Err() == nil && p.Reason == client.CodeAlreadyInside {
		pl.refuse(pl.errScanned())
	}
	return &Result{Plan: pl, Payer: pl.payer}, cmp.Or(pl.Err(), ErrPlanChanged)
}

// readDone asks the core which tickets of the plan have changed, and sorts them into r.Done and r.Stayed.
func (s *Sale) readDone(ctx context.Context, r *Result) error {
	for _, e := range r.Plan.endings {
		o, err := s.Core.Order(ctx, e.Event, e.Hold)
		if err != nil {
			return err
		}

		for _, t := range e.tickets {
			if r.Plan.isDone(t, o) {
				r.Done = append(r.Done, t)
			} else {
				r.Stayed = append(r.Stayed, t)
			}
		}
	}
	return nil
}

// isDone reports whether an order shows the planned change of a ticket.
func (pl *Plan) isDone(t Ticket, o *client.Order) bool {
	// A ticket with a new seat or type is done if the order has such a place.
	if next, has := pl.Becomes[t.Name]; has {
		return slices.ContainsFunc(o.Places, func(p client.Place) bool {
			isSame := p.Area == "" || p.Ticket == t.Name // standing places have one label
			return isSame && labelOf(&p) == next.Place && p.Type == next.Type
		})
	}

	// Any other ticket must have left the order for the planned reason.
	why := WhyCancelled
	if pl.Request.Kind == ToTransfer {
		why = WhyPassedOn
	}
	return lastEnd(o, t.Name).Why == why
}

// readMoved settles the purchases whose money the plan moves. It notes in r.Back how much of the plan's money has gone
// back, and in r.Waiting how much could not. It learns both from how the purchases' sums have grown since the plan read
// them.
func (s *Sale) readMoved(ctx context.Context, r *Result) error {
	pl := r.Plan
	if pl.Request.Kind == ToTransfer {
		return nil
	}

	// If the tickets were passed on, the money is another purchase's. Follow would have it settled a moment later,
	// which is too late for the result.
	if pl.payer != pl.old {
		if err := s.Store.Tx(func(tx *sql.Tx) error { return SettleAgain(tx, pl.Payer) }); err != nil {
			return err
		}
	}

	// pl.funding has the payer, and then the earlier purchases whose exchanged tickets have paid for it. Money goes
	// back along that chain, so they are settled in that order. source.of is a purchase as the plan has read it, and
	// now is the same purchase after settling.
	var refunded, toCards, byHand int64
	for i, source := range pl.funding {
		s.Queue().Run(ctx, source.of.ID)
		now, err := s.Await(ctx, source.of.ID, resultPatience)
		if err != nil {
			return err
		}
		if i == 0 {
			r.Payer = now
		}

		// Unfunded is the part of Refunded that waits until the seller's balance covers it. So it counts as waiting,
		// and not as refunded.
		refunded += now.Refunded - now.Unfunded - (source.of.Refunded - source.of.Unfunded)
		toCards += now.ToGiftCard() - source.of.ToGiftCard()
		byHand += now.ToGiveBack() - source.of.ToGiveBack()

		// Owed is what the buyer should get back, and the provider did not send.
		r.Waiting += max(0, now.Owed+now.Unfunded-source.of.Owed-source.of.Unfunded)
		r.IsUnderWay = r.IsUnderWay || !Resting.Has(now.Step)
	}

	// An earlier change may have been settled at the same time. So no sum counts for more than the plan has: if the
	// provider has refunded 50, and the plan has 30 for it, the result says 30.
	r.Back = pl.Back
	r.Back.ByProvider = min(pl.Back.ByProvider, max(0, refunded))
	r.Back.ToGiftCards = min(pl.Back.ToGiftCards, max(0, toCards))
	r.Back.ByBank = min(pl.Back.ByBank, max(0, byHand))
	r.Back.AtTill = min(pl.Back.AtTill, max(0, byHand-r.Back.ByBank))

	// Money whose payment is too old for a refund through the provider is among the owed sums. The result shows it
	// apart.
	r.Back.TooOld = min(pl.Back.TooOld, r.Waiting)
	r.Waiting -= r.Back.TooOld
	if pl.IsHeld { // staff must decide, so all that has not gone back waits
		r.Back.TooOld = 0
		r.Waiting = pl.Back.Total() - r.Back.Total()
	}

	// A purchase that is still busy does not matter once all money of the plan is accounted for.
	r.IsUnderWay = r.IsUnderWay && r.Back.Total()+r.Waiting < pl.Back.Total()
	return nil
}
