package sale

import (
	"context"
	"errors"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file finds out whether the database is older than the cluster, from the records in the cluster's orders.
//
// Each record has a serial number. The purchase's row has it in the column recorded, and is always written before the
// record. So a row with 3 and a record with 2 mean only that a record has not arrived. But a row with 2 and a record
// with 3 prove that the database is older than the cluster.

// ErrOlderDatabase says that the cluster has the record of something that the database lacks.
var ErrOlderDatabase = errors.New("the database is older than the cluster, or is the wrong one")

// Inspect checks the metadata of orders before salesdb.Copier writes them into the shop's copy. It returns
// ErrOlderDatabase if they name an invoice or a state of a purchase that the database lacks. Otherwise it deletes the
// records from the metadata, since the copy has no use for them.
func (s *Sale) Inspect(ctx context.Context, all []client.Metadata) error {
	last, err := s.InvoiceAhead(ctx, all)
	if err != nil {
		return err
	}
	if last != nil {
		return fmt.Errorf("%w (see the invoice %s)", ErrOlderDatabase, last.Printed)
	}

	ahead, err := s.RecordsAhead(ctx, all)
	if err != nil {
		return err
	}
	for id := range ahead { // any one of them serves as an example
		return fmt.Errorf("%w (see the purchase %s)", ErrOlderDatabase, id)
	}

	for _, m := range all {
		delete(m, lastInvoiceName)
		for i := 0; i < record.MaxNames && len(m) > 0; i++ {
			delete(m, record.Name(i))
		}
	}
	return nil
}

// RecordsAhead returns the newest record of each purchase whose row is older than that record, or missing. all has the
// metadata of some orders. Age is compared by the serial number, and then by the round, which counts the purchase's
// attempts to buy.
func (s *Sale) RecordsAhead(ctx context.Context, all []client.Metadata) (map[string]*record.Record, error) {
	// At first, ahead gets the newest record of every purchase.
	var ids []string
	ahead := map[string]*record.Record{}
	for _, m := range all {
		r, err := record.Read(s.Store.Keys, m)
		if err != nil {
			return nil, err
		}
		if r != nil && r.IsNewer(ahead[r.Purchase]) {
			ahead[r.Purchase] = r
			ids = append(ids, r.Purchase)
		}
	}

	// Then each purchase whose row is up to date is taken out again. A purchase without a row stays.
	for batch := range store.Batches(ids) {
		for scan := range s.Store.Rows(ctx, `select purchase, recorded, round, step from purchases
			where purchase`+store.InBatch, batch...) {
			var row record.Record // only the row's stamp, so that IsNewer can compare it
			var step string
			if err := scan(&row.Purchase, &row.Serial, &row.Round, &step); err != nil {
				return nil, err
			}

			// The step Confirm sends its records without raising the serial. So a row with the same stamp is older,
			// too, if it has not reached that step.
			r := ahead[row.Purchase]
			if row.IsNewer(r) || (!r.IsNewer(&row) && !BeforeConfirm.Has(step)) {
				delete(ahead, row.Purchase)
			}
		}
	}
	return ahead, nil
}
