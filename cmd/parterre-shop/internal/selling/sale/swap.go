package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// mostClaims is how often an exchange finds the old purchase busy before it is undone: for about three minutes.
const mostClaims = 24

// claimOld judges an exchange for the last time, and halts the old purchase if it has not changed since. So no other
// exchange and no return gets the same tickets.
func (s *Sale) claimOld(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	old := p.Request.Instead
	var version int64
	var isFree bool
	err := s.Store.QueryRowContext(ctx, `select version, sold_at = 0 or busy = 0 and step in `+StepsWith(Resting)+`
		from purchases where purchase = $1`, old).Scan(&version, &isFree)
	if err == nil && !isFree && t.Tries >= mostClaims {
		return p.undo(ReasonNotExchanged), nil
	}
	if err != nil || !isFree {
		return jobs.Next{}, cmp.Or(err, ErrBusy)
	}
	if isLost, err := s.HasLostExchange(ctx, p); err != nil || isLost {
		return p.undo(client.CodeHoldExpired), err
	}
	x, why, err := s.judgeExchange(ctx, p)
	if err != nil || why != "" {
		return p.undo(why), err
	}
	// The limit is checked again, since old tickets may have been passed on, and then still count.
	if len(x.Tickets) == 0 {
		return s.admit(ctx, p, "", jobs.Next{Step: Settle, Write: p.set(`swapped = 1`)})
	}
	return s.admit(ctx, p, "", jobs.Next{Step: Swap, Write: func(tx *sql.Tx) error {
		isSame, err := store.Changed(tx.Exec(`update purchases set step = $3, due = $4, version = version + 1
			where purchase = $1 and version = $2`, old, version, Halted, jobs.Now()+stuckPause.Milliseconds()))
		var isTaken bool // give writes the step Take under the lock of the same row
		if err == nil {
			err = tx.QueryRow(`select exists (select 1 from purchases where payer = $1 and payer != '' and step = $2)`,
				old, Take).Scan(&isTaken)
		}
		if err != nil || !isSame || isTaken {
			return cmp.Or(err, ErrBusy)
		}
		return p.noteExchanged(x)(tx)
	}})
}

// noteExchanged writes which tickets and orders an exchange gives back.
func (p *Purchase) noteExchanged(x *Exchange) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		for i, e := range x.orders {
			_, err := tx.Exec(`insert into exchanges (purchase, place, event, order_id, version, tickets, prices, fees)
				values ($1, $2, $3, $4, $5, $6, $7, $8)`, p.ID, i, e.Event, e.Hold, e.version, e.tickets, e.prices, e.fees)
			if err != nil {
				return err
			}
		}
		return p.set(`cancelling = $2`, asJSON{x.Names()})(tx)
	}
}

// releaseOld lets a halted purchase go on after some milliseconds.
func releaseOld(id string, wait int64) func(*sql.Tx) error {
	return store.Statement(`update purchases set step = $3, due = $4, busy = 0, tries = 0, version = version + 1
		where purchase = $1 and step = $2`, id, Halted, Settle, jobs.Now()+wait)
}

// swap cancels the old tickets. One transaction then moves their money, and lets the old purchase go on. The first
// order decides: if the core refuses it, the new purchase is undone. After that there is no way back, since a cancelled
// seat may be sold at once.
func (s *Sale) swap(ctx context.Context, p *Purchase) (jobs.Next, error) {
	const query = `select event, order_id, version from exchanges where purchase = $1 order by place`
	orders, err := store.All(s.Store.Rows(ctx, query, p.ID), func(e *ending) []any {
		return []any{&e.Event, &e.Hold, &e.version}
	})
	if err != nil {
		return jobs.Next{}, err
	}
	sold, err := s.sold(ctx, p)
	if err == nil {
		err = s.keepRecord(ctx, p, sold) // else a database from a backup would take the old tickets for returned
	}
	if err != nil {
		return jobs.Next{}, err
	}
	if p.doubted > 0 && sold.places == 0 { // a recovery could not sell the new tickets again
		return p.undoSwap(ReasonNotExchanged), nil
	}
	at, err := s.cancelOld(ctx, &orders[0], orders[0].own(p.Cancelling))
	switch {
	case client.CodeOf(err) == client.CodeAlreadyInside:
		return p.undoSwap(client.CodeAlreadyInside), nil
	case IsRefusal(err):
		return p.undoSwap(ReasonNotExchanged), nil
	}
	for i := 1; i < len(orders) && err == nil; i++ {
		if _, err = s.cancelOld(ctx, &orders[i], orders[i].own(p.Cancelling)); IsRefusal(err) {
			err = s.cancelEach(ctx, p, orders[i].Part)
		}
	}
	for i := 0; i < len(orders) && err == nil; i++ {
		err = s.copyOrder(ctx, orders[i].Part)
	}
	if err != nil {
		return jobs.Next{}, err
	}
	// The old purchase is settled after this one, so that one mail can tell of both: see affectOthers.
	return jobs.Next{Step: Settle, Write: store.InOrder(
		releaseOld(p.Request.Instead, exchangePatience.Milliseconds()), p.set(`credit = 0, swapped = 1`),
		store.Statement(`update exchanges set at = $2 where purchase = $1`, p.ID, at),
		func(tx *sql.Tx) error {
			return moveCredit(tx, Payment{Source: p.Request.Instead, Amount: p.Credit, Currency: p.Currency},
				p.Request.Instead, p.ID)
		},
	)}, nil
}

// undoSwap returns the step that undoes an exchange, and lets the old purchase go on.
func (p *Purchase) undoSwap(reason string) jobs.Next {
	next := p.undo(reason)
	next.Write = store.InOrder(next.Write, releaseOld(p.Request.Instead, 0))
	return next
}

// cancelOld cancels tickets of an order as it was claimed, and returns when they were cancelled. They may be cancelled
// already, as by a call before a crash: their money is still there, since their purchase is halted.
func (s *Sale) cancelOld(ctx context.Context, e *ending, tickets []string) (at int64, _ error) {
	o, refusal := s.Core.Cancel(ctx, e.Event, e.Hold, client.CancelRequest{Tickets: tickets, IfVersion: e.version})
	if err := refusal; err != nil {
		if IsRefusal(err) {
			o, err = s.readOld(ctx, e.Part)
		}
		if err != nil {
			return 0, err
		}
	}
	for _, name := range tickets {
		i := slices.IndexFunc(o.Removed, func(r client.RemovedPlace) bool { return r.Ticket == name })
		if i < 0 || o.Removed[i].Why != WhyCancelled {
			return 0, cmp.Or(refusal, errors.New("sale: the core does not list a cancelled ticket"))
		}
		at = o.Removed[i].At.UnixMilli()
	}
	return at, nil
}

// readOld reads an order that an exchange has claimed. If the cluster has lost it, the copy tells which tickets the
// recovery has not sold again. Those count as cancelled.
func (s *Sale) readOld(ctx context.Context, part Part) (*client.Order, error) {
	o, err := s.Core.Order(ctx, part.Event, part.Hold, client.Strong())
	if client.CodeOf(err) != client.CodeUnknownOrder {
		return o, err
	}
	removed, err := s.endedInCopy(ctx, part)
	return &client.Order{Removed: removed}, err
}

// cancelEach cancels what the core allows of an order that has changed since it was claimed. A ticket that stays valid,
// as when its holder is inside, is still charged to the old purchase: that refunds less, or shows staff a missing sum.
func (s *Sale) cancelEach(ctx context.Context, p *Purchase, part Part) error {
	isWhole := numbersIn(p.Request.Exchanged) == nil // so a seat that the box office has changed goes, too
	o, err := s.Core.Order(ctx, part.Event, part.Hold, client.Strong())
	for i := 0; o != nil && i < len(o.Places) && (err == nil || IsRefusal(err)); i++ {
		if name := o.Places[i].Ticket; isWhole || slices.Contains(p.Cancelling, name) {
			_, err = s.Core.CancelTickets(ctx, part.Event, part.Hold, []string{name})
		}
	}
	if IsRefusal(err) {
		return nil
	}
	return err
}

// moveCredit books an amount from one purchase to another. The caller has locked the rows of both.
func moveCredit(tx *sql.Tx, m Payment, from, to string) error {
	m.Means, m.At = Credit, jobs.Now()
	if m.Amount <= 0 { // Successors finds the pair by its time
		return nil
	}
	out := m
	out.Purchase, out.Amount, m.Purchase = from, -m.Amount, to
	_, err := book(tx, &out)
	if err == nil {
		_, err = book(tx, &m)
	}
	return err
}

// returnCredit books credit back to the purchase that has paid for an exchange, which then refunds it: an amount, or
// all that is left if that is less.
func (p *Purchase) returnCredit(tx *sql.Tx, amount int64) error {
	if amount <= 0 {
		return nil
	}
	source := p.Request.Instead
	if err := lockRow(tx, source); err != nil {
		return err
	}
	all, err := paymentsOf(tx, p.ID)
	if err != nil {
		return err
	}
	m := Payment{Source: source, Amount: min(amount, all.borrowed()), Currency: p.Currency}
	return errors.Join(moveCredit(tx, m, p.ID, source), SettleAgain(tx, source))
}

// lockRow keeps other transactions from changing a purchase.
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
