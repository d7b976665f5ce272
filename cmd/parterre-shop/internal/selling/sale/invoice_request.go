package sale

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// This file makes a purchase one that gets invoices: at its checkout, or when its buyer asks for an invoice later. It
// only marks the purchase and stores the recipient's address. The step Settle then writes the invoices.

// ErrNoInvoice says that a purchase cannot get an invoice.
var ErrNoInvoice = errors.New("sale: nothing was sold to this buyer")

// CanGetInvoice reports whether [Sale.AskForInvoice] would write an invoice. The purchase must have none yet, be sold,
// and have been paid something. Its tickets must not have been passed on from another purchase (Payer). An imported
// order gets none (IsPaidBefore): the old system has stated its VAT, and VAT that is stated twice may be owed twice.
func (p *Purchase) CanGetInvoice() bool {
	return p.Billing == "" && p.SoldAt > 0 && p.Payer == "" && p.Taken() > 0 && len(p.Bill) > 0 && !p.IsPaidBefore()
}

// ReplacesImported reports whether a purchase comes from an exchange of imported tickets, in any number of steps. Only
// staff make its invoice, since they must first correct that of the old system.
func (s *Sale) ReplacesImported(ctx context.Context, p *Purchase) (bool, error) {
	earlier, err := s.earlierPurchases(ctx, p)
	if err != nil {
		return false, err
	}
	return slices.ContainsFunc(earlier, (*Purchase).IsPaidBefore), nil
}

// AskForInvoice gets an invoice for a purchase that was paid without one. It has the purchase settled again, which
// writes the invoice. From then on, changes of the purchase get further invoices or credit notes.
func (s *Sale) AskForInvoice(ctx context.Context, p *Purchase, to *remittance.Address) error {
	if p.Billing != "" { // the form was sent twice
		return nil
	}
	if !p.CanGetInvoice() {
		return ErrNoInvoice
	}

	return s.changeWhenFree(ctx, p.ID, func(tx *sql.Tx) error {
		// resume makes the step Settle due. nil = there is no action of staff to record.
		if err := s.resume(tx, p.ID, nil); err != nil {
			return err
		}
		return s.beginBilling(tx, p.ID, Invoiced, to)
	})
}

// beginBilling makes the step Settle write invoices for the purchase id from now on. billing is Invoiced or Withheld,
// and to is the recipient. The purchase's row in people must exist.
func (s *Sale) beginBilling(tx *sql.Tx, id, billing string, to *remittance.Address) error {
	seller, err := ReadSeller(context.Background(), tx)
	if err != nil {
		return err
	}
	if seller.IBAN == "" {
		return ErrNoAccount
	}

	if _, err := tx.Exec(`update purchases set billing = $2 where purchase = $1`, id, billing); err != nil {
		return err
	}
	return s.writeAddress(tx, id, to)
}

// writeAddress writes the address for a purchase's next invoices. It returns ErrNoInvoice if the buyer was erased.
func (s *Sale) writeAddress(tx *sql.Tx, id string, to *remittance.Address) error {
	hasBuyer, err := store.Changed(tx.Exec(`update people set address = $2 where purchase = $1`,
		id, s.sealJSON(to, "address", id)))
	if err != nil {
		return err
	}
	if !hasBuyer {
		return ErrNoInvoice
	}
	return nil
}
