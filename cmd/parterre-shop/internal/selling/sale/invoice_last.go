package sale

import (
	"context"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// An invoice's number must never be given out twice, even if the database is restored from an older backup. So the
// purchase's record in the cluster has it. But a purchase whose orders were all deleted or lost has no place for a
// record. This file then notes the shop's last invoice on the order of another purchase, where a recovery finds it.

// lastInvoiceName is the key of that note in an order's metadata. Its value is signed, and has the invoice's Number and
// its printed number.
const lastInvoiceName = "shop.last_invoice"

// noteLastInvoice writes that note on a recent order. If no order takes it, it only logs a warning.
func (s *Sale) noteLastInvoice(ctx context.Context) error {
	var last record.Invoice
	err := s.Store.QueryRowContext(ctx, `select number, printed from invoices
		where number = (select max(number) from invoices)`).Scan(&last.Number, &last.Printed)
	if err != nil {
		return err
	}

	// Read the first orders of the 50 newest sold purchases whose events still exist. An order has the ID of its hold.
	rows := s.Store.Rows(ctx, `select event, hold from purchases p where sold_at > 0
		and not exists (select 1 from events e where e.event = p.event and e.state = 'deleted')
		order by created desc limit 50`)
	recent, err := store.All(rows, func(p *Part) []any { return []any{&p.Event, &p.Hold} })
	if err != nil {
		return err
	}

	// Printed is a text, which %x writes in hexadecimal, so that InvoiceAhead can read it back even if it has spaces.
	text := fmt.Sprintf("%d-%x", last.Number, last.Printed)
	note := client.Metadata{lastInvoiceName: s.Store.Link(lastInvoiceName, text)} // Link appends the signature

	// The first order that takes the note is enough. An order that is lost or deleted refuses it.
	for _, order := range recent {
		_, err := s.Core.SetOrderMetadata(ctx, order.Event, order.Hold, note)
		if client.CodeOf(err) == client.CodeUpgradePending { // this cluster keeps no records at all
			return nil
		}
		if !IsRefusal(err) { // the note is written (nil), or the core cannot be reached
			return err
		}
	}

	s.Log.Warn("no order is left to note an invoice's number: back the database up now", "invoice", last.Printed)
	return nil
}

// InvoiceAhead looks for such notes in the metadata of orders. It returns their highest invoice if the database has not
// counted that far, as after a restore, or else nil.
func (s *Sale) InvoiceAhead(ctx context.Context, all []client.Metadata) (last *record.Invoice, err error) {
	for _, m := range all {
		if m[lastInvoiceName] == "" {
			continue
		}
		text, isSigned := s.Store.ReadLink(lastInvoiceName, m[lastInvoiceName])
		if !isSigned { // another shop has written it
			continue
		}
		i := &record.Invoice{}
		if _, err := fmt.Sscanf(text, "%d-%x", &i.Number, &i.Printed); err != nil {
			continue
		}
		if last == nil || i.Number > last.Number {
			last = i
		}
	}
	if last == nil {
		return nil, nil
	}

	var count int64
	if err := s.Store.QueryRowContext(ctx, `select invoices from shop`).Scan(&count); err != nil {
		return nil, err
	}
	if count >= last.Number {
		return nil, nil
	}
	return last, nil
}
