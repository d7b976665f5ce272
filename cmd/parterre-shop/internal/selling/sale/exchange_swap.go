package sale

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// This file ends the old tickets of an exchange, and moves their money. An exchange is a purchase that gives back
// tickets of an old purchase (Request.Instead), whose money pays for the new ones. That money is the credit. In the
// functions of the steps, p is the exchange. A worker takes it through these steps:
//
//  1. Settle (settle.go) captures the payment for the new tickets, which are sold by then.
//  2. ClaimOld (claimOld) moves the old purchase to the step Halted. Otherwise that purchase would refund the old
//     tickets as soon as they are cancelled. It lists the old orders in the table exchanges.
//  3. Swap (swap) reads that list, cancels the old tickets, moves the credit, and lets the old purchase go on.
//  4. Settle runs again: first for the exchange, and then for the old purchase, which refunds any money that is left.
//
// The credit is a pair of [Payment] rows, one in each purchase. The Source of both is the old purchase: it has "lent"
// the money, and the exchange has "borrowed" it. If the old tickets came by a transfer, the lender is the purchase that
// paid for them: see [Purchase.CreditFrom].
//
// For example, old tickets are worth 50, and the new ones cost 80. The buyer pays 30 online. swap books -50 in the old
// purchase, and +50 in the exchange. Later the buyer returns a new ticket for 40. The provider refunds its 30, and
// returnCredit books 10 back to the old purchase, which refunds them. For the exchange, FromExchanged is now 50,
// ToEarlier is 10, and borrowed is 40. For the old purchase, ToExchanges is 40.

// maxClaims is how often an exchange may find the old purchase busy before the exchange is undone. That many tries take
// about three minutes.
const maxClaims = 24

// claimOld checks for the last time that an exchange is allowed. It then halts the old purchase, unless that has
// changed since the check. So no other exchange and no return gets the same tickets.
func (s *Sale) claimOld(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	// Read the step and the version of each purchase that is to be halted. This comes before the exchange is judged, so
	// that seize notices any later change. If one is busy, the step fails with ErrBusy, and the worker tries again.
	var halting []rowState
	for _, id := range p.halts() {
		seen, err := s.readState(ctx, id)
		if err != nil {
			return jobs.Next{}, err
		}
		if !seen.isFree && t.Tries >= maxClaims {
			return p.undo(ReasonNotExchanged), nil
		}
		if !seen.isFree {
			return jobs.Next{}, ErrBusy
		}
		halting = append(halting, seen)
	}

	isLost, err := s.HasLostExchange(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if isLost { // the old purchase's address was corrected, so a stranger may have begun this exchange
		return p.undo(client.CodeHoldExpired), nil
	}

	// Check the exchange once more. The plan says which old tickets it gives back.
	plan, why, err := s.judgeExchange(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if why != "" {
		return p.undo(why), nil
	}

	// admit returns the step that it is given, or Undo if the buyer is over the limit for each person. That limit is
	// checked again, since old tickets may have been passed on, and then still count. admit can also count by the
	// payment's card, but this step has none to give.
	const noCard = ""
	if len(plan.Tickets) == 0 { // there is nothing to cancel
		return s.admit(ctx, p, noCard, jobs.Next{Step: Settle, Write: p.set(`swapped = 1`)})
	}
	return s.admit(ctx, p, noCard, jobs.Next{Step: Swap, Write: func(tx *sql.Tx) error {
		for _, seen := range halting {
			if err := seen.seize(tx, Halted, stuckPause); err != nil {
				return err
			}
		}
		return p.noteExchanged(plan)(tx)
	}})
}

// halts returns the purchases that an exchange halts: the payer's and the owner's, which are mostly the same.
func (p *Purchase) halts() []string {
	return slices.Compact([]string{p.CreditFrom(), p.Request.Instead})
}

// noteExchanged returns the function that writes which tickets an exchange gives back. The purchase's column cancelling
// gets all their names, and the table exchanges gets a row for each of x.endings. An ending is one old order, with the
// tickets that it loses and the version at which the plan has read it.
//
// The column place is no seat: it is the order's position in the sequence in which swap cancels them. The column
// evenings has the tickets of a subscription whose price the exchange carries over.
func (p *Purchase) noteExchanged(x *Plan) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		for i, e := range x.endings {
			evenings := where(e.tickets, func(t Ticket) bool { return x.isEvening(t) && !p.hasSeason() })
			_, err := tx.Exec(`insert into exchanges
				(purchase, place, event, order_id, version, tickets, prices, fees, names, evenings)
				values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)`,
				p.ID, i, e.Event, e.Hold, e.version, len(e.tickets), e.prices, e.fees,
				strings.Join(namesOf(e.tickets), " "), strings.Join(namesOf(evenings), " "))
			if err != nil {
				return err
			}
		}

		return p.set(`cancelling = $2`, asJSON{x.Names()})(tx)
	}
}

// releaseOld returns the write that moves the halted purchases to the step Settle, due after wait milliseconds.
func (p *Purchase) releaseOld(wait int64) func(*sql.Tx) error {
	return store.Statement(`update purchases set step = $4, due = $5, busy = 0, tries = 0, version = version + 1
		where purchase in ($1, $2) and step = $3`, p.CreditFrom(), p.Request.Instead, Halted, Settle, jobs.Now()+wait)
}

// swap cancels the old tickets. One transaction then moves their money, and lets the old purchase go on.
//
// The tickets may be in several orders, and each order is cancelled by a call of its own. So the first order decides:
// if the core refuses it, nothing has ended yet, and the exchange is undone. A refusal of a later order is accepted.
func (s *Sale) swap(ctx context.Context, p *Purchase) (jobs.Next, error) {
	// Read the old orders, which noteExchanged has listed, and then the exchange's own new orders (sold).
	const query = `select event, order_id, version from exchanges where purchase = $1 order by place`
	orders, err := store.All(s.Store.Rows(ctx, query, p.ID), func(e *ending) []any {
		return []any{&e.Event, &e.Hold, &e.version}
	})
	if err != nil {
		return jobs.Next{}, err
	}

	sold, err := s.sold(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}

	// The signed records in the core's orders must tell of the exchange before a ticket is cancelled. Otherwise a
	// database that is restored from a backup would treat the old tickets as returned.
	if err := s.keepRecord(ctx, p, sold); err != nil {
		return jobs.Next{}, err
	}
	if err := s.recordSharedFee(ctx, p.CreditFrom()); err != nil {
		return jobs.Next{}, err
	}

	if p.doubted > 0 && sold.places == 0 { // a recovery could not sell the new tickets again
		return p.undoSwap(ReasonNotExchanged), nil
	}

	// Cancel the tickets of the first order, if it still has the version that claimOld has seen. AllTheSame cancels a
	// ticket even if its holder is inside. Only staff may do that, with a signed list of the old tickets.
	terms := &acceptedPlan{First: orders[0].Part, Version: orders[0].version}
	terms.AllTheSame = p.Request.ByStaff && s.isForced(p.Request.Instead, p.Request.Exchanged)
	firstTickets := orders[0].own(p.Cancelling)
	cancelledAt, err := s.cancelFirst(ctx, terms, firstTickets)
	switch {
	case client.CodeOf(err) == client.CodeAlreadyInside:
		return p.undoSwap(client.CodeAlreadyInside), nil
	case IsRefusal(err):
		return p.undoSwap(ReasonNotExchanged), nil
	case err != nil:
		return jobs.Next{}, err
	}

	// From here on there is no way back.
	for _, o := range orders[1:] {
		if err := s.cancelExchanged(ctx, p, o.Part); err != nil {
			return jobs.Next{}, err
		}
	}

	// The copy learns that the old tickets have ended before their money moves. Else a recovery could sell them again.
	for _, o := range orders {
		if err := s.copyOrder(ctx, o.Part); err != nil {
			return jobs.Next{}, err
		}
	}

	// The credit was only a promise in p.Credit so far, and now becomes a pair of payments. The old purchase is given a
	// wait, so that it is settled after this one, and one mail can tell of both. affectOthers ends that wait.
	return jobs.Next{Step: Settle, Write: store.InOrder(
		p.releaseOld(exchangePatience.Milliseconds()),
		p.set(`credit = 0, swapped = 1`),
		store.Statement(`update exchanges set at = $2 where purchase = $1`, p.ID, cancelledAt),
		func(tx *sql.Tx) error {
			from := p.CreditFrom()
			return moveCredit(tx, Payment{Source: from, Amount: p.Credit, Currency: p.Currency}, from, p.ID)
		},
	)}, nil
}

// undoSwap returns the step that undoes an exchange, and lets the old purchase go on.
func (p *Purchase) undoSwap(reason string) jobs.Next {
	next := p.undo(reason)
	const noWait = 0
	next.Write = store.InOrder(next.Write, p.releaseOld(noWait))
	return next
}

// cancelExchanged cancels an exchange's old tickets in one of the orders after the first.
func (s *Sale) cancelExchanged(ctx context.Context, p *Purchase, part Part) error {
	old, err := s.Find(ctx, p.Request.Instead)
	if err != nil {
		return err
	}
	o, err := s.Core.Order(ctx, part.Event, part.Hold)
	if IsRefusal(err) {
		return nil
	}
	if err != nil {
		return err
	}

	// A ticket goes if claimOld has listed it in p.Cancelling, or if the exchange's key names it. The key is the
	// buyer's choice of old tickets, and may say "all of this order". Then a seat that the box office has changed since
	// goes, too.
	var tickets []string
	key := readKey(old, p.Request.Exchanged)
	l := old.LineOf(part.Hold + "-") // the names of an order's tickets begin like this
	for _, place := range o.Places {
		if slices.Contains(p.Cancelling, place.Ticket) || (l != nil && key.names(l, o.Event, place.Ticket)) {
			tickets = append(tickets, place.Ticket)
		}
	}

	const overridesCheckIn = true // the first order is cancelled, so there is no way back
	return s.cancelFollowing(ctx, part, tickets, overridesCheckIn)
}

// moveCredit books an amount from one purchase to another. The caller has locked the rows of both.
func moveCredit(tx *sql.Tx, m Payment, from, to string) error {
	if m.Amount <= 0 {
		return nil
	}
	m.Means = Credit
	m.At = jobs.Now() // both rows get the same time, by which Successors finds the pair

	out := m
	out.Purchase = from
	out.Amount = -m.Amount
	if _, err := book(tx, &out); err != nil {
		return err
	}

	m.Purchase = to
	_, err := book(tx, &m)
	return err
}

// returnCredit books an amount of credit back from the exchange p to its lender, but no more than p still has. It then
// has the lender settled again, which refunds that money.
func (p *Purchase) returnCredit(tx *sql.Tx, amount int64) error {
	if amount <= 0 {
		return nil
	}

	source := p.CreditFrom()
	if err := lockRow(tx, source); err != nil {
		return err
	}
	all, err := paymentsOf(tx, p.ID)
	if err != nil {
		return err
	}

	m := Payment{Source: source, Amount: min(amount, all.borrowed()), Currency: p.Currency}
	if err := moveCredit(tx, m, p.ID, source); err != nil {
		return err
	}
	return SettleAgain(tx, source)
}

// lockRow keeps other transactions from changing a purchase, by an update that changes nothing.
func lockRow(tx *sql.Tx, id string) error {
	_, err := tx.Exec(`update purchases set stale = stale where purchase = $1`, id)
	return err
}

// isBorrowed reports whether a row moves the money of an earlier purchase: into an exchange, or back.
func (m *Payment) isBorrowed() bool { return m.Source != "" && m.Source != m.Purchase }

// isLent reports whether a row moves the purchase's own money: to a later exchange, or back.
func (m *Payment) isLent() bool { return m.Source != "" && m.Source == m.Purchase }

// borrowed returns the credit that an exchange has not given back.
func (all Payments) borrowed() int64 { return all.sum((*Payment).isBorrowed) }

// FromExchanged returns how much of an exchange its old tickets have paid.
func (p *Purchase) FromExchanged() int64 { return p.Payments.borrowed() + p.ToEarlier() }

// ToExchanges returns how much of a purchase's money now pays for the tickets of later exchanges.
func (p *Purchase) ToExchanges() int64 { return -p.Payments.sum((*Payment).isLent) }

// Successors returns the exchanges that a purchase's money has paid for, the oldest first.
func (s *Sale) Successors(ctx context.Context, p *Purchase) ([]string, error) {
	if p.ToExchanges() == 0 {
		return nil, nil
	}
	return s.Store.Texts(ctx, `select got.purchase from payments gave
		join payments got on got.at = gave.at and got.source = $1 and got.purchase != $1
		where gave.purchase = $1 and gave.source = $1 group by got.purchase order by min(got.at), got.purchase`, p.ID)
}

// ToEarlier returns the credit that an exchange has given back to the earlier purchase, which refunds it.
func (p *Purchase) ToEarlier() int64 {
	return -p.Payments.sum(func(m *Payment) bool { return m.isBorrowed() && m.Amount < 0 })
}

// ExchangedFor returns the exchanges that have ended tickets of a purchase, by the names of those tickets.
func (s *Sale) ExchangedFor(ctx context.Context, p *Purchase) (map[string]string, error) {
	all := map[string]string{}
	for _, part := range p.Parts() {
		for scan := range s.Store.Rows(ctx, `select x.purchase, x.names, p.cancelling from exchanges x
			join purchases p on p.purchase = x.purchase where x.event = $1 and x.order_id = $2 and x.at > 0`,
			part.Event, part.Hold) {
			var exchange, names string
			// Release 0.4.0 left the column names empty. It had the names only in the column cancelling, and only until
			// the exchange's first refund.
			var oldNames []string
			if err := scan(&exchange, &names, asJSON{&oldNames}); err != nil {
				return nil, err
			}

			tickets := strings.Fields(cmp.Or(names, strings.Join(oldNames, " ")))
			for _, name := range part.own(tickets) {
				all[name] = exchange
			}
		}
	}
	return all, nil
}
