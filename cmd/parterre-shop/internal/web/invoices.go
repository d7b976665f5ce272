package web

import (
	"errors"
	"net/url"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
)

// billing is what a buyer sees of invoices.
type billing struct {
	Invoices []*ticket.Invoice
	Unpaid   *ticket.Invoice // asks for what is outstanding; nil = nothing is
	Country  string          // the seller's; "" = the buyer cannot ask for an invoice here
	Typed    url.Values
}

// readBilling adds a purchase's invoices to its page, or the offer of an invoice.
func (v *visit) readBilling(page *orderPage) (err error) {
	b, p := &page.Bills, page.Purchase
	if b.Invoices, err = v.Tickets.Invoices(v.r.Context(), page.Order); err != nil {
		return err
	}
	if len(b.Invoices) > 0 && p.Outstanding > 0 {
		b.Unpaid = b.Invoices[len(b.Invoices)-1].Reminder(p)
	}
	mayAsk := p.CanGetInvoice()
	if (p.Step == sale.Cart || p.Step == sale.Pay) && p.CodeUses > 0 {
		mayAsk, err = v.Sale.MayPayByBank(v.r.Context(), p)
	}
	if err != nil || !mayAsk {
		return err
	}
	account, err := v.Sale.Account(v.r.Context())
	if account != nil {
		b.Country, b.Typed = account.Country, v.typed()
	}
	return err
}

// sendInvoice sends one of an order's invoices, in the language in which it was written.
func (v *visit) sendInvoice(p *sale.Purchase) error {
	number, _ := strconv.ParseInt(v.r.PathValue("number"), 10, 64) // no invoice has the number 0
	invoice, err := v.Tickets.Invoice(v.r.Context(), p, number)
	if err != nil {
		return err
	}
	file, err := v.Tickets.InvoicePDF(invoice)
	return v.sendFile("application/pdf", file, err)
}

// invoiceAddress reads the address of a form; nil = it is wrong, and the buyer is led back to the form.
func (v *visit) invoiceAddress(p *sale.Purchase) *bank.Address {
	to := bank.ReadAddress(v.r.FormValue)
	if to.Check() != nil {
		v.keepTyped()
		_ = v.goTo(v.Tickets.PathOf(p) + "?note=address") // it cannot fail
		return nil
	}
	return to
}

// checkOutByBank sells a cart on an invoice.
func (v *visit) checkOutByBank(p *sale.Purchase, who sale.Person) error {
	to := v.invoiceAddress(p)
	if to == nil {
		return nil
	}
	if err := v.Sale.BackToCart(v.r.Context(), p.ID); err != nil { // a payment page may be open
		return err
	}
	err := v.Sale.CheckoutByBank(v.r.Context(), p.ID, who, to)
	if errors.Is(err, sale.ErrNoTransfer) || errors.Is(err, sale.ErrNoAccount) {
		return v.goTo(v.Tickets.PathOf(p) + "?note=no_transfer")
	}
	v.keepOrder(p)
	return v.backTo(p, err)
}

// askForInvoice writes an invoice for an order that is paid.
func (v *visit) askForInvoice(p *sale.Purchase) error {
	to := v.invoiceAddress(p)
	if to == nil {
		return nil
	}
	err := v.Sale.AskForInvoice(v.r.Context(), p, to)
	if errors.Is(err, sale.ErrNoInvoice) || errors.Is(err, sale.ErrNoAccount) {
		return errNotFound
	}
	v.forgetTyped()
	return v.backTo(p, err)
}
