package sale

import (
	"cmp"
	"context"
	"database/sql"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
)

// This file writes a purchase's lost invoices again after the database was restored from an older backup. The source is
// the purchase's record, the summary that its orders in the cluster carry. The counters of invoices stay as they are,
// until [Repair.CountInvoices] raises them.

// restoreInvoices returns the function that writes the invoices which the database lacks. It finds them in rec, the
// purchase's record in the cluster. Each gets a case for staff, and no mail. The record has only sums, so each gets one
// line for each rate of VAT. Settling later gives the last of them its detailed lines: see nextInvoice.
func (r *Repair) restoreInvoices(ctx context.Context, p *Purchase, rec *record.Record) (func(*sql.Tx) error, error) {
	known, err := r.sale.readInvoices(ctx, `purchase = $1 order by number`, p.ID)
	if err != nil {
		return nil, err
	}
	account, err := r.sale.Account(ctx)
	if err != nil {
		return nil, err
	}

	var writes []func(*sql.Tx) error
	for _, lost := range rec.Invoices {
		if slices.ContainsFunc(known, func(i Invoice) bool { return i.Number == lost.Number }) {
			continue
		}

		// A record has neither the seller's bank account nor the buyer's address, so those of the database are the best
		// guess.
		i := p.restoredInvoice(&lost)
		if i.ToPay > 0 {
			i.PayUntil = rec.PayUntil
		}
		i.Account = *cmp.Or(account, &remittance.Account{})
		if len(known) > 0 {
			i.To = known.Last().To
		}

		// Staff get the case even if the invoice cannot be written because its number is taken.
		c := p.newCase(CaseRestored, "invoice/"+i.Printed, lost.Total, whyInvoice)
		c.Payment = i.Printed // a case about invoices has their numbers in this field: see IsAboutInvoices
		writes = append(writes, c.open, func(tx *sql.Tx) error { return r.insertUnlessTaken(tx, i) })
	}
	return store.InOrder(writes...), nil
}

// insertUnlessTaken writes a restored invoice, unless another invoice has one of its two numbers. That happens if a
// shop went on selling after a failover.
func (r *Repair) insertUnlessTaken(tx *sql.Tx, i *Invoice) error {
	var isTaken bool
	err := tx.QueryRow(`select exists (select 1 from invoices where number = $1)
		or exists (select 1 from invoices where printed = $2)`, i.Number, i.Printed).Scan(&isTaken)
	if err != nil {
		return err
	}
	if isTaken {
		return nil
	}
	return r.sale.insertInvoice(tx, i)
}

// restoredInvoice returns an invoice with the numbers and sums that a record has kept of it. It has one line for each
// rate of VAT, and one for what is left of the total.
func (p *Purchase) restoredInvoice(lost *record.Invoice) *Invoice {
	i := &Invoice{
		Number: lost.Number, Printed: lost.Printed, Reference: lost.Reference, Purchase: p.ID, At: lost.At,
		Currency: p.Currency, ToPay: lost.ToPay, VAT: []Tax{}, IsRestored: true,
	}

	// add appends a line for a sum, unless that is 0. A price is never below 0, so a credited sum gets the quantity -1.
	add := func(rate int, sum int64) {
		if sign := int64(cmp.Compare(sum, 0)); sign != 0 {
			l := BillLine{Event: p.Event, Category: restoredSum, Quantity: sign, Price: sign * sum, VAT: rate}
			i.Lines = append(i.Lines, InvoiceLine{BillLine: l, Name: restoredSum})
		}
	}
	for _, t := range lost.Taxes {
		rate, gross, vat := int(t[0]), t[1], t[2]
		i.VAT = append(i.VAT, Tax{Rate: rate, Gross: gross, Amount: vat})
		add(rate, gross)
	}
	add(0, lost.Total-i.Total()) // the rest has no VAT
	return i
}

// restoredSum is the category and the name of a line that stands for lost lines.
const restoredSum = "…"
