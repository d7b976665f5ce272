package storefront

import (
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/einvoice"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// linkedInvoice is an invoice with the address of its order.
type linkedInvoice struct {
	*ticket.Invoice
	OrderPath string
}

// Path returns the address of the invoice's PDF file. Its other forms are below it.
func (i *linkedInvoice) Path() string {
	return i.OrderPath + "/invoices/" + strconv.FormatInt(i.Number, 10)
}

// Linked returns one of the order's invoices; nil = it has none of that number.
func (p *orderPage) Linked(number int64) *linkedInvoice {
	for _, i := range p.Bills.Invoices {
		if i.Number == number {
			return &linkedInvoice{i, p.Path}
		}
	}
	return nil
}

// invoice reads one of an order's invoices, in the language in which it was written.
func (v *visit) invoice() (*linkedInvoice, error) {
	p, err := v.purchase()
	if err != nil {
		return nil, err
	}
	number, _ := strconv.ParseInt(v.r.PathValue("number"), 10, 64) // no invoice has the number 0
	invoice, err := v.Tickets.Invoice(v.r.Context(), p, number)
	return &linkedInvoice{invoice, v.Tickets.PathOf(p)}, err
}

func (v *visit) sendInvoice(i *linkedInvoice) error {
	file, err := v.Tickets.InvoicePDF(v.r.Context(), i.Invoice)
	return v.sendFile("application/pdf", file, err)
}

func (v *visit) sendEInvoice(i *linkedInvoice) error {
	file := i.XML()
	if file != nil {
		v.w.Header().Set("Content-Disposition", `attachment; filename="`+i.XMLName()+`"`)
	}
	return v.sendFile(einvoice.MediaType, file, nil)
}

func (v *visit) showInvoice(i *linkedInvoice) error { return v.show("invoice", i.Title(), i) }
