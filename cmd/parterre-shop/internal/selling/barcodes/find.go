package barcodes

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/scancode"
)

// Found is a ticket that has a barcode. It may be void.
type Found struct {
	Event, Order, Ticket string
	Owner                string // a purchase
	IsDoubtful           bool   // the scanned text may as well be another ticket's barcode, which was not imported
	HasEnded             bool   // the barcode's ticket has ended, and another ticket has its name now
}

// hasEnded is SQL for [Found.HasEnded] of the row b. Release 1.0.0 let an order get the seat of an ended ticket again.
// The copy keeps the earlier sale under the ticket's name, a slash and a number.
const hasEnded = `exists (select 1 from tickets t where t.event = b.event and t.order_id = b.order_id
	and t.ticket like b.ticket || '/%' and t.ticket not like '%/lost%' and t.cancelled_why != 'changed')`

// IsInUse reports whether any ticket has a barcode.
func (t Table) IsInUse(ctx context.Context) (is bool, err error) {
	err = t.Store.QueryRowContext(ctx, `select min(hash) is not null from brought_codes`).Scan(&is)
	return is, err
}

// Find returns the tickets of all events that have one of some barcodes.
func (t Table) Find(ctx context.Context, texts ...string) (all []Found, _ error) {
	hashes := make([]string, len(texts))
	for i, text := range texts {
		hashes[i] = t.hash(text)
	}
	for batch := range store.Batches(hashes) {
		rows := t.Store.Rows(ctx, `select b.event, b.order_id, b.ticket, coalesce(o.buyer, ''), `+hasEnded+`
			from brought_codes b left join orders o on o.event = b.event and o.order_id = b.order_id
			where b.hash`+store.InBatch, batch...)
		some, err := store.All(rows, func(f *Found) []any {
			return []any{&f.Event, &f.Order, &f.Ticket, &f.Owner, &f.HasEnded}
		})
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}

// FindScanned works like Find for a text from a scanner. If no ticket has the text as it has arrived, it tries what
// the scanner may have meant on another keyboard. If only the last look-up fails, which is for doubtful tickets, it
// returns the other tickets beside the error.
func (t Table) FindScanned(ctx context.Context, arrived string) ([]Found, error) {
	if len(arrived) < MinLength || len(arrived) > 2*MaxLength {
		return nil, nil
	}

	found, err := t.Find(ctx, arrived)
	if err != nil {
		return nil, err
	}
	if len(found) > 0 {
		return found, nil
	}

	var likely, neighbours []string
	for _, text := range scancode.Originals(arrived) {
		if areNeighbours(Key(arrived), Key(text)) {
			neighbours = append(neighbours, text)
		} else {
			likely = append(likely, text)
		}
	}
	if found, err = t.Find(ctx, likely...); err != nil {
		return nil, err
	}

	doubtful, err := t.Find(ctx, neighbours...)
	if err != nil {
		return found, err
	}
	for i := range doubtful {
		doubtful[i].IsDoubtful = true
	}
	return append(found, doubtful...), nil
}

// At returns the barcodes of an event by their tickets' names, as the files had them. It leaves out a barcode
// whose name another ticket has now.
func (t Table) At(ctx context.Context, event string) (map[string][]string, error) {
	codes := map[string][]string{}
	const query = `select ticket, code from brought_codes b where event = $1 and not ` + hasEnded
	for scan := range t.Store.Rows(ctx, query, event) {
		var ticket string
		var sealed []byte
		if err := scan(&ticket, &sealed); err != nil {
			return nil, err
		}
		code, err := t.Store.Unseal(sealed, sealedAs, event+" "+ticket)
		if err != nil {
			return nil, err
		}
		codes[ticket] = append(codes[ticket], code)
		slices.Sort(codes[ticket])
	}
	return codes, nil
}
