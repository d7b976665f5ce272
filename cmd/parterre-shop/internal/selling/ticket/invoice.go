package ticket

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// NameLine names a line of an invoice: its event with the date, and below it the kind of place. A line whose event was
// deleted keeps the name that it has. An invoice never changes, so the event does not come from a cache.
func (m *Maker) NameLine(ctx context.Context, l *sale.InvoiceLine, lang string) error {
	e, err := m.Catalog.EventOrDeleted(ctx, l.Event, client.Strong())
	if client.CodeOf(err) == client.CodeUnknownEvent {
		e, err = catalog.Forgotten(l.Event), nil
	}
	if err != nil {
		return err
	}
	if e.IsForgotten() && l.Name != "" {
		return nil
	}
	l.Day, l.IsUntaxed = "", e.Kind.IsUntaxed()
	w := m.Words(lang)
	event, kind := e.TitleIn(lang), w.T("fees")
	if e.StartsAt != nil {
		event += " · " + w.Date(e.StartsAt)
		l.Day = e.StartsAt.In(cmp.Or(e.Zone, m.Zone, time.UTC)).Format(time.DateOnly)
	}
	if l.Category != "" {
		kind = e.NamedIn(lang).CategoryName(l.Category)
	}
	if l.Type != "" {
		kind += " · " + w.Type(l.Type)
	}
	l.Name = event + "\n" + kind
	return nil
}

// Invoice is an invoice or a credit note, in its buyer's language.
type Invoice struct {
	*sale.Invoice
	*i18n.Words
	// Payable is the invoice whose reference the buyer is to name.
	Payable *sale.Invoice
	// Corrected are the invoices that a credit note corrects.
	Corrected  []*sale.Invoice
	isReminder bool
	replacedBy *sale.Invoice // the invoice for another recipient that follows this credit note; nil = none
	// unpaidBefore is what the paper before it asked for, or the one that replaces it: that one knows later payments.
	unpaidBefore int64
	credited     int64 // what the earlier credit notes have said that the buyer is yet to get
}

// Invoices returns an order's invoices and credit notes, the oldest first.
func (m *Maker) Invoices(ctx context.Context, o *Order) (all []*Invoice, err error) {
	invoices, err := m.Sale.InvoicesOf(ctx, o.Purchase)
	if err != nil {
		return nil, err
	}

	var credited int64
	for k := range invoices {
		i := &Invoice{Invoice: &invoices[k], Words: o.Words, Payable: invoices.Payable(invoices[k].Number)}
		if i.Facts == nil && m.InvoiceZone != nil {
			i.Words = m.Texts.In(o.Lang, m.InvoiceZone)
		}
		if i.Facts == nil && i.IsCredit() {
			i.Corrected = []*sale.Invoice{i.Payable}
		} else if i.Facts != nil {
			zone, _ := time.LoadLocation(i.Facts.Zone) // nil = this machine does not know it
			i.Words = m.Texts.In(o.Lang, cmp.Or(zone, m.Zone))
		}

		for _, earlier := range all {
			if i.Facts != nil && slices.Contains(i.Facts.Corrects, earlier.Number) {
				i.Corrected = append(i.Corrected, earlier.Invoice)
			}
		}

		if k > 0 {
			before := all[k-1]
			i.unpaidBefore = before.ToPay
			if i.To != before.To {
				before.replacedBy = i.Invoice
				before.unpaidBefore = i.ToPay
			} else {
				i.credited = credited
			}
		}
		if i.IsCredit() {
			credited -= i.Sums().Due
			if i.Facts != nil {
				credited += i.Facts.Owed
			}
		}

		all = append(all, i)
	}
	return all, nil
}

// printed is an invoice's number in a text. Texts take it as %d, also those that a house has reworded.
type printed string

// Format implements fmt.Formatter.
func (p printed) Format(out fmt.State, _ rune) { fmt.Fprint(out, string(p)) }

// Invoice returns one of a purchase's invoices, in the language in which it was written, or sql.ErrNoRows.
func (m *Maker) Invoice(ctx context.Context, p *sale.Purchase, number int64) (*Invoice, error) {
	all, err := m.Invoices(ctx, &Order{Purchase: p, Words: m.Words(p.Language)})
	if err != nil {
		return nil, err
	}

	for _, i := range all {
		if i.Number == number {
			return i, nil
		}
	}
	return nil, sql.ErrNoRows
}

// Reminder returns a request for what is outstanding now, in the form of an invoice without lines.
func (i *Invoice) Reminder(p *sale.Purchase) *Invoice {
	now := *i.Payable
	now.At, now.Lines, now.ToPay, now.PayUntil = time.Now().UnixMilli(), nil, p.Outstanding, p.PayUntil
	return &Invoice{Invoice: &now, Words: i.Words, Payable: i.Payable, isReminder: true}
}

func (i *Invoice) kind() string {
	switch {
	case i.isReminder:
		return "reminder"
	case i.IsCredit():
		return "credit"
	}
	return "invoice"
}

// Title returns the kind and the number, as "Credit note 18".
func (i *Invoice) Title() string {
	title := i.T("invoice_title_"+i.kind(), printed(i.Printed))
	if i.IsRestored && !i.isReminder {
		return i.T("invoice_restored", title)
	}
	return title
}

// Name works like Title, and calls a reminder by the name of its invoice.
func (i *Invoice) Name() string {
	return (&Invoice{Invoice: i.Invoice, Words: i.Words}).Title()
}

// FileName returns the name of its PDF file.
func (i *Invoice) FileName() string {
	return i.T("invoice_file_"+i.kind()) + "-" + strings.ReplaceAll(i.Printed, "/", "_") + ".pdf"
}

// Reference returns the reference for a transfer, as paper has it.
func (i *Invoice) Reference() string { return remittance.InFours(i.Payable.Reference) }

// IBAN returns the seller's account, as paper has it.
func (i *Invoice) IBAN() string { return remittance.InFours(i.Account.IBAN) }
