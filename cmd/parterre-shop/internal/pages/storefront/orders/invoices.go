package orders

import (
	"errors"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/einvoice"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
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

// readInvoice reads one of an order's invoices, in the language in which it was written.
func readInvoice(v *site.Visit) (*linkedInvoice, error) {
	p, err := site.ReadPurchase(v)
	if err != nil {
		return nil, err
	}
	number, _ := strconv.ParseInt(v.R.PathValue("number"), 10, 64) // no invoice has the number 0
	invoice, err := v.Tickets.Invoice(v.R.Context(), p, number)
	return &linkedInvoice{invoice, v.Tickets.PathOf(p)}, err
}

func sendInvoice(v *site.Visit, i *linkedInvoice) error {
	file, err := v.Tickets.InvoicePDF(v.R.Context(), i.Invoice)
	return v.SendFile("application/pdf", file, err)
}

func sendEInvoice(v *site.Visit, i *linkedInvoice) error {
	file := i.XML()
	if file != nil {
		v.W.Header().Set("Content-Disposition", `attachment; filename="`+i.XMLName()+`"`)
	}
	return v.SendFile(einvoice.MediaType, file, nil)
}

func showInvoice(v *site.Visit, i *linkedInvoice) error {
	return pages.Show(v, "invoice", i.Title(), i)
}

// askForInvoice writes an invoice for an order that is paid.
func askForInvoice(v *site.Visit, p *sale.Purchase) error {
	isLeftToStaff, err := v.Sale.ReplacesImported(v.R.Context(), p)
	if err != nil {
		return err
	}
	if isLeftToStaff {
		return site.ErrNotFound
	}

	to, err := site.InvoiceAddress(v, p)
	if err != nil {
		return err
	}
	if to == nil { // the answer has been sent, and says what is wrong
		return nil
	}

	err = v.Sale.AskForInvoice(v.R.Context(), p, to)
	if errors.Is(err, sale.ErrNoInvoice) || errors.Is(err, sale.ErrNoAccount) {
		return site.ErrNotFound
	}
	v.ForgetTyped()
	return site.BackTo(v, p, err)
}
