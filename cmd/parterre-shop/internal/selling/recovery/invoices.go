package recovery

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// This file makes sure that no invoice number is used twice after the database was restored from a backup. The records
// in the cluster's orders name invoices that the database has lost. The operator may know of still later ones, and can
// make the numbering skip ahead.

// findInvoices fills r.Invoices with the printed numbers of the invoices that the records have and the database lacks.
func (r *Recovery) findInvoices(ctx context.Context) error {
	for _, rec := range r.records {
		for _, i := range rec.Invoices {
			has, err := r.sale.Store.Texts(ctx, `select purchase from invoices where printed = $1`, i.Printed)
			if err != nil {
				return err
			}
			// The number may exist for another purchase, if the shop went on selling with the older database.
			if !slices.Contains(has, rec.Purchase) {
				r.Invoices = append(r.Invoices, i.Printed)
			}
		}
	}

	slices.SortFunc(r.Invoices, sale.CompareLabels)
	return nil
}

// SkipTo makes the shop's next invoice have a number that the operator has typed. It must be above all lost numbers.
func (r *Recovery) SkipTo(ctx context.Context, typed string) error {
	// r.lastInvoice is the highest invoice that an order notes, if the database has not counted that far.
	lost := append([]string{r.lastInvoice.Printed}, r.Invoices...)
	printed, leavesGap, err := r.repair.ReadNextInvoice(ctx, typed, lost)
	if err != nil {
		return err
	}

	// If nothing is skipped and nothing is to repair, the operator has only repeated the command.
	if leavesGap || r.IsNeeded() {
		r.skips = append(r.skips, printed)
	}
	return nil
}

// SkipAhead makes the numbering continue at a distance above the highest invoice that database or cluster know.
func (r *Recovery) SkipAhead(ctx context.Context, distance int64) (err error) {
	lost := append([]string{r.lastInvoice.Printed}, r.Invoices...)
	r.skips, err = r.repair.InvoicesAhead(ctx, distance, lost)
	return err
}

// Skips returns the numbers at which the numbering will continue, as they will be printed on invoices.
// [Recovery.SkipTo] and [Recovery.SkipAhead] set them.
func (r *Recovery) Skips() []string { return r.skips }

// countInvoices raises the database's invoice counters past all lost and skipped numbers.
func (r *Recovery) countInvoices(ctx context.Context) error {
	return r.repair.CountInvoices(ctx, &r.lastInvoice, r.skips)
}
