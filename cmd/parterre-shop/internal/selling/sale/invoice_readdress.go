package sale

import (
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
)

// This file corrects the recipient of a purchase's invoices, as when a buyer needs them in a company's name.

// Readdress gives a purchase's invoices another recipient. An invoice never changes, so the old recipient gets a credit
// note for everything, and the new one gets an invoice for the same. The old references still pay for the purchase.
func (s *Sale) Readdress(ctx context.Context, id string, to *remittance.Address, a *orderhistory.Action) error {
	// The invoices are read outside the transaction. If they change meanwhile, ErrBusy makes all of this run again.
	return whenFree(ctx, func() error {
		p, err := s.Find(ctx, id)
		if err != nil {
			return err
		}
		all, err := s.InvoicesOf(ctx, p)
		if err != nil {
			return err
		}
		switch {
		case len(all.net()) == 0:
			return ErrNoInvoice
		case all.Last().To == *to: // the form was sent twice
			return nil
		}

		lines := all.net()
		if err := s.nameLines(ctx, lines, p.Language); err != nil {
			return err
		}

		return s.change(ctx, id, func(tx *sql.Tx) error {
			if err := s.resume(tx, id, a); err != nil { // it makes the purchase due, and records the action a
				return err
			}
			return s.replaceInvoices(tx, p, all, lines, to)
		})
	})
}

// replaceInvoices writes a credit note for all invoices so far, and a new invoice with the given lines. It returns
// ErrBusy if the purchase or its invoices have changed since they were read.
func (s *Sale) replaceInvoices(
	tx *sql.Tx, p *Purchase, all Invoices, lines []InvoiceLine, to *remittance.Address,
) error {
	var isCurrent bool
	err := tx.QueryRow(`select outstanding = $2 and pay_until = $3
		and (select count(*) from invoices where purchase = $1) = $4 from purchases where purchase = $1`,
		p.ID, p.Outstanding, p.PayUntil, len(all)).Scan(&isCurrent)
	if err != nil {
		return err
	}
	if !isCurrent {
		return ErrBusy
	}

	if err := s.writeAddress(tx, p.ID, to); err != nil {
		return err
	}

	next := &Invoice{
		Purchase: p.ID, Currency: p.Currency, Lines: lines, ToPay: max(p.Outstanding, 0), PayUntil: p.PayUntil, To: *to,
	}
	credit := &Invoice{Purchase: p.ID, Currency: p.Currency, Lines: slices.Clone(next.Lines), To: all.Last().To}
	// nil is an empty bill, so the credit note takes back exactly the VAT that was stated, with all its roundings.
	credit.VAT = all.taxesLeft(nil)
	for i := range credit.Lines {
		credit.Lines[i].Quantity *= -1
	}
	credit.Facts = s.factsOf(credit, all, p, p.Captured)
	next.Facts = s.factsOf(next, nil, p, p.Captured) // nil: the earlier invoices now add up to nothing

	if err := s.writeInvoice(tx, credit); err != nil {
		return err
	}
	return s.writeInvoice(tx, next)
}
