package ticket

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/httpapi/client"
)

// NameLine returns what a line of an invoice is called: its event with the date, and below it the kind of place.
func (m *Maker) NameLine(ctx context.Context, l *sale.Line, lang string) (string, error) {
	e, err := m.Catalog.Event(ctx, l.Event)
	if client.CodeOf(err) == client.CodeUnknownEvent {
		e, err = catalog.Forgotten(l.Event), nil
	}
	if err != nil {
		return "", err
	}
	w := m.Words(lang)
	event, kind := e.TitleIn(lang), w.T("fees")
	if e.StartsAt != nil {
		event += " · " + w.Date(e.StartsAt)
	}
	if l.Category != "" {
		kind = e.NamedIn(lang).CategoryName(l.Category)
	}
	if l.Type != "" {
		kind += " · " + w.Type(l.Type)
	}
	return event + "\n" + kind, nil
}

// Invoice is an invoice or a credit note, in its buyer's language.
type Invoice struct {
	*sale.Invoice
	*words.Words
	// Payable is the invoice whose reference the buyer is to name.
	Payable    *sale.Invoice
	isReminder bool
	replacedBy int64 // the invoice for another recipient that follows this credit note; 0 = none
}

// Invoices returns an order's invoices and credit notes, the oldest first.
func (m *Maker) Invoices(ctx context.Context, o *Order) (all []*Invoice, err error) {
	invoices, err := m.Sale.InvoicesOf(ctx, o.Purchase)
	for i := range invoices {
		all = append(all, &Invoice{Invoice: &invoices[i], Words: o.Words, Payable: invoices.Payable(invoices[i].Number)})
		if i > 0 && invoices[i].To != invoices[i-1].To {
			all[i-1].replacedBy = invoices[i].Number
		}
	}
	return all, err
}

// Invoice returns one of a purchase's invoices, in the language in which it was written, or sql.ErrNoRows.
func (m *Maker) Invoice(ctx context.Context, p *sale.Purchase, number int64) (*Invoice, error) {
	all, err := m.Invoices(ctx, &Order{Purchase: p, Words: m.Words(p.Language)})
	for _, i := range all {
		if i.Number == number {
			return i, nil
		}
	}
	return nil, cmp.Or(err, sql.ErrNoRows)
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
func (i *Invoice) Title() string { return i.T("invoice_title_"+i.kind(), i.Number) }

// FileName returns the name of its PDF file.
func (i *Invoice) FileName() string {
	return fmt.Sprintf("%s-%d.pdf", i.T("invoice_file_"+i.kind()), i.Number)
}

// Reference returns the reference for a transfer, as paper has it.
func (i *Invoice) Reference() string { return bank.InFours(bank.Reference(i.Payable.Number)) }

// IBAN returns the seller's account, as paper has it.
func (i *Invoice) IBAN() string { return bank.InFours(i.Account.IBAN) }

// Request returns the sentence that says what is to be paid or comes back.
func (i *Invoice) Request() string {
	switch {
	case i.replacedBy != 0:
		return i.T("invoice_replaced", i.replacedBy)
	case i.ToPay < 0:
		return i.T("invoice_back", i.Money(-i.ToPay, i.Currency))
	case i.ToPay == 0:
		return i.T("invoice_settled")
	case i.PayUntil == 0:
		return i.T("invoice_pay_now", i.Money(i.ToPay, i.Currency))
	}
	return i.T("invoice_pay", i.Money(i.ToPay, i.Currency), i.OnDay(i.PayUntil))
}

// BankDetails returns the lines that a buyer needs for a transfer.
func (i *Invoice) BankDetails() []string {
	return []string{
		i.T("invoice_payee", i.Account.Name), i.T("invoice_iban", i.IBAN()), i.T("invoice_reference", i.Reference()),
	}
}

// Where the parts of an invoice begin, in millimetres. The address fits the window of a Swiss envelope.
const (
	addressLeft = 120.0
	addressTop  = 52.0
	titleTop    = 88.0
	bodySize    = 10.0
)

// InvoicePDF returns an invoice's file. An invoice that asks for money has a code for the buyer's banking app.
func (m *Maker) InvoicePDF(i *Invoice) ([]byte, error) {
	doc, home := pdf.New(m.Fonts, margin), i.Account.Country
	doc.AddPage()
	seller := i.Account.Lines(home)
	write(doc, "B", medium, seller[0])
	write(doc, "", small, strings.Join(append(seller[1:], i.Account.VATNumber), "\n"))
	if i.To.Name != "" {
		style := styleOf("", bodySize)
		style.Left, style.Width = addressLeft, margin+width-addressLeft
		doc.WriteAt(addressTop, strings.Join(i.To.Lines(home), "\n"), style)
	}
	doc.Y = titleTop
	write(doc, "B", large, i.Title())
	about := i.OnDay(i.Invoice.At) + " · " + i.T("money_order", i.Purchase)
	if i.IsCredit() {
		about += "\n" + i.T("invoice_corrects", i.Payable.Number)
	}
	write(doc, "", small, about)
	i.drawLines(doc)
	doc.Ln(rowHeight)
	write(doc, "B", bodySize, i.Request())
	if i.ToPay <= 0 {
		return doc.Bytes(), nil
	}
	slip := &bank.Slip{
		To: i.Account, From: i.To, Amount: i.ToPay, Currency: i.Currency, Reference: bank.Reference(i.Payable.Number),
	}
	write(doc, "", bodySize, strings.Join(i.BankDetails(), "\n"))
	var err error
	if slip.IsSwiss() {
		err = drawQRBill(doc, i.Words, slip)
	} else if slip.IsEPC() {
		err = drawEPC(doc, i.Words, slip)
	}
	return doc.Bytes(), err
}

// drawLines draws the lines under their events, with the total and its VAT.
func (i *Invoice) drawLines(doc *pdf.Document) {
	if len(i.Lines) == 0 {
		return
	}
	last := ""
	for k := range i.Lines {
		l := &i.Lines[k]
		event, kind, _ := strings.Cut(l.Name, "\n")
		if event != last {
			last = event
			doc.Ln(rowHeight / 2)
			write(doc, "B", bodySize, event)
		}
		row(doc, "", i.Money(l.Quantity*l.Price, i.Currency), fmt.Sprintf("%d × ", l.Quantity), kind,
			" · "+i.Money(l.Price, i.Currency)+i.rateOf(l.VAT))
	}
	row(doc, "B", i.Money(i.Total(), i.Currency), i.T("total"))
	for _, tax := range i.Bill().Taxes() {
		row(doc, "", i.Money(tax.Amount, i.Currency),
			i.T("invoice_vat", i.TaxRate(tax.Rate), i.Money(tax.Gross-tax.Amount, i.Currency)))
	}
}

// rateOf names a line's VAT if the lines have several rates.
func (i *Invoice) rateOf(rate int) string {
	for k := range i.Lines {
		if i.Lines[k].VAT != rate {
			return " · " + i.TaxRate(rate)
		}
	}
	return ""
}
