package ordersearch

import (
	"context"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/barcodes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// byBarcode finds imported tickets by the barcode that another system has given them.
func byBarcode(ctx context.Context, s *sale.Sale, q *Query) (hits []Hit, _ error) {
	table := barcodes.Table{Store: s.Store}
	isInUse, err := table.IsInUse(ctx)
	if err != nil {
		return nil, err
	}
	if !isInUse {
		return nil, nil
	}

	found, err := table.FindScanned(ctx, q.Text)
	if err != nil {
		return nil, err
	}

	for _, f := range found {
		if f.Owner != "" && q.Events.Has(f.Event) && (q.Event == nil || q.Event.Key() == f.Event) {
			hits = append(hits, Hit{Owner: f.Owner, Order: f.Order, Ticket: f.Ticket})
		}
	}
	return hits, nil
}
