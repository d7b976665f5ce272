package sale

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/nameindex"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// Staff can take an import back, for example after loading a wrong file. That ends each order from the other system
// that nobody has touched since, without a mail or a refund. A paid order ([Purchase.IsPaidBefore]) has its tickets
// cancelled, and a reservation is released. The purchase then "leaves its import": Purchase.Import becomes "".

// ErrTouched says that an order stays, since it was changed, scanned, refunded or paid after its import.
var ErrTouched = errors.New("sale: the order was changed or used after its import")

// IsTakenBack reports whether staff have taken the purchase's import back, or are doing so.
func (p *Purchase) IsTakenBack() bool { return p.Request.Old != nil && p.Request.Old.IsTakenBack }

// TakeBack ends an imported order without a mail or a refund, so that it can be imported again. Repeating it changes
// nothing. It returns ErrTouched if the order stays, and ErrBusy if it is still under way.
func (s *Sale) TakeBack(ctx context.Context, id, who string) error {
	a := &orderhistory.Action{Who: who, What: "Import taken back"}
	if err := whenFree(ctx, func() error { return s.beginTakingBack(ctx, id, a) }); err != nil {
		return err
	}

	// A purchase that is still in its import has kept its tickets: see endImport.
	p, err := s.awaitImport(ctx, id)
	if err != nil {
		return err
	}
	if p.Import != "" {
		return ErrTouched
	}
	return nil
}

// beginTakingBack writes the step that ends an imported order, and works on it.
func (s *Sale) beginTakingBack(ctx context.Context, id string, a *orderhistory.Action) error {
	s.Queue().Run(ctx, id) // finishes any step that is due

	// The row's version is read before the purchase. So any change after this read makes the write fail with ErrBusy.
	seen, err := s.readState(ctx, id)
	if err != nil {
		return err
	}
	p, err := s.Find(ctx, id)
	if err != nil {
		return err
	}

	switch {
	case p.Request.Old == nil:
		return ErrNotFound
	case p.Import == "" || p.IsTakenBack(): // the request is repeated
		return nil
	case p.Busy:
		return ErrBusy
	}

	p.Request.Old.IsTakenBack = true
	if p.IsPaidBefore() {
		return s.cancelImported(ctx, p, seen, a)
	}
	return s.releaseImported(ctx, p, seen, a)
}

// cancelImported cancels all tickets of an imported order, as a refund does.
func (s *Sale) cancelImported(ctx context.Context, p *Purchase, seen rowState, a *orderhistory.Action) error {
	// The order was touched if it has an invoice, an open sum, or a doubt after a recovery. So it was if it has any
	// payment but the imported one, whose means is Opening.
	isOtherMoney := func(m Payment) bool { return m.Means != Opening }
	if p.Billing != "" || p.Outstanding != 0 || p.IsDoubted() || slices.ContainsFunc(p.Payments, isOtherMoney) {
		return ErrTouched
	}
	if !Resting.Has(p.Step) { // only an order that is sold and settled can be changed
		return ErrBusy
	}

	tickets, err := s.Tickets(ctx, p)
	if err != nil {
		return err
	}
	pl, err := s.Plan(ctx, p, ChangeRequest{Kind: ToRefund, Tickets: namesOf(tickets), ByStaff: true, OnlyTicked: true})
	if err != nil {
		return err
	}
	if errors.Is(pl.Err(), ErrScansMissing) { // it is not known yet whether a ticket was used
		return ErrBusy
	}
	used, err := s.usedTickets(ctx, p)
	if err != nil {
		return err
	}

	isChanged := func(o *client.Order) bool { return len(o.Removed)+len(o.Repriced) > 0 }
	endsAll := pl.Err() == nil && len(pl.Stays) == 0 && len(pl.endings) == len(p.Parts())
	if !endsAll || len(used) > 0 || slices.ContainsFunc(pl.families.orders(), isChanged) {
		return ErrTouched
	}

	// The terms have the order's version, so that the core refuses if the order changes before it is cancelled.
	terms := acceptedPlan{First: pl.endings[0].Part, Version: pl.endings[0].version, Action: rand.Text()}
	return s.change(ctx, p.ID, store.InOrder(
		func(tx *sql.Tx) error { return seen.seize(tx, Cancel, 0) }, // the step Cancel is due at once (0)
		func(tx *sql.Tx) error { return s.History().AddAs(tx, terms.Action, p.ID, a) },
		p.set(`cancelling = $2, accepted = $3, request = $4`, asJSON{pl.Names()}, asJSON{terms}, asJSON{&p.Request}),
	))
}

// releaseImported releases an imported reservation, unless some of it is paid. It may have ended already.
func (s *Sale) releaseImported(ctx context.Context, p *Purchase, seen rowState, a *orderhistory.Action) error {
	next := Undo
	switch {
	case p.Step == jobs.Failed && p.PlaceCount() == p.Request.Old.Places: // it has ended, and need only leave its import
		next = Settle
	case p.PayUntil == 0 && p.SoldAt == 0, Holding.Has(p.Step), p.Step == Undo: // it is taking or releasing its places
		return ErrBusy
	case p.Step != Cart || p.Payments.Sum() != 0 || p.PlaceCount() != p.Request.Old.Places: // it was paid or changed
		return ErrTouched
	}

	return s.change(ctx, p.ID, store.InOrder(
		func(tx *sql.Tx) error { return seen.seize(tx, next, 0) }, // the step next is due at once (0)
		func(tx *sql.Tx) error { return s.History().Add(tx, p.ID, a) },
		p.set(`request = $2`, asJSON{&p.Request}),
	))
}

// endImport returns the write that must be made before a paid, imported order is settled, or nil. If the order was
// never sold or is taken back, and has no tickets, it loses its payment, so that settling refunds nothing. If the core
// has refused to cancel its tickets, it is not taken back after all.
func (s *Sale) endImport(p *Purchase, sold *soldOrders) func(*sql.Tx) error {
	switch {
	case !p.IsPaidBefore() || p.Import == "": // it is no paid import, or has left its import already
	case sold.places == 0 && (p.SoldAt == 0 || p.IsTakenBack()):
		return store.InOrder(p.unbookOpening, s.forgetImport(p))
	case p.IsTakenBack():
		p.Request.Old.IsTakenBack = false
		return p.set(`request = $2`, asJSON{&p.Request})
	}
	return nil
}

// forgetFailedImport works like forgetImport for a purchase that fails. A reservation that has lapsed or was released
// stays in its import, so that the same file does not bring it back.
func (s *Sale) forgetFailedImport(p *Purchase) func(*sql.Tx) error {
	isEndedReservation := !p.IsPaidBefore() && !p.IsTakenBack() && p.PayUntil > 0
	if p.Import == "" || isEndedReservation {
		return nil
	}
	return s.forgetImport(p)
}

// forgetImport returns the function that takes a purchase out of its import, and deletes its buyer.
func (s *Sale) forgetImport(p *Purchase) func(*sql.Tx) error {
	return func(tx *sql.Tx) error {
		if _, err := tx.Exec(`delete from people where purchase = $1`, p.ID); err != nil {
			return err
		}
		if err := nameindex.ReplaceBuyer(tx, s.Store.Keys, p.ID, ""); err != nil {
			return err
		}
		return p.set(`imported = ''`)(tx)
	}
}
