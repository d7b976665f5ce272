package orders

import (
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

const (
	invoicesPath = "/staff/invoices"
	bankPath     = "/staff/bank"
	accountPath  = "/staff/account"
)

// newInvoicePage asks who gets an invoice for an order that is paid.
type newInvoicePage struct {
	*ticket.Order
	frame.InvoiceForm
	ReplacesImported bool
}

func showNewInvoice(v *frame.Visit, o *ticket.Order) error {
	if !o.CanGetInvoice() {
		return v.GoTo(orderPath(o.ID) + "/pay?ask=invoice")
	}
	f, err := frame.ReadInvoiceForm(v, o.Purchase)
	if err != nil {
		return err
	}
	replacesImported, err := v.Sale.ReplacesImported(v.R.Context(), o.Purchase)
	if err != nil {
		return err
	}
	return v.Show("new-invoice", "Invoice", &newInvoicePage{o, f, replacesImported})
}

func makeInvoice(v *frame.Visit, o *ticket.Order) error {
	if o.Step == sale.Cart { // releases sent a cart's invoice here
		http.Redirect(v.W, v.R, orderPath(o.ID)+"/pay?pay=invoice", http.StatusTemporaryRedirect)
		return nil
	}
	if !o.CanGetInvoice() { // the form may have come twice
		return v.GoTo(orderPath(o.ID))
	}
	to, err := frame.PostalAddress(v, &remittance.Address{})
	if err != nil {
		return err
	}
	if err := v.Sale.AskForInvoice(v.R.Context(), o.Purchase, to); err != nil {
		return frame.InvoiceError(err)
	}
	return v.Done(orderPath(o.ID), "The invoice is made.")
}

func showRecipient(v *frame.Visit, o *ticket.Order) error {
	all, err := v.Sale.InvoicesOf(v.R.Context(), o.Purchase)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return frame.Refuse(http.StatusNotFound, "There is no such invoice.")
	}
	return v.Show("readdress", "Correct the invoice’s address", all.Last().To)
}

var recipientVersion = frame.VersionWith(readOrder, func(v *frame.Visit, o *ticket.Order) (string, error) {
	all, err := v.Sale.InvoicesOf(v.R.Context(), o.Purchase)
	if err != nil {
		return "", err
	}
	if len(all) == 0 {
		return "", nil
	}
	return frame.Digest(all.Last().To), nil
})

func readdress(v *frame.Visit, o *ticket.Order) error {
	all, err := v.Sale.InvoicesOf(v.R.Context(), o.Purchase)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return frame.InvoiceError(sale.ErrNoInvoice)
	}

	to, err := frame.PostalAddress(v, &all.Last().To)
	if err != nil {
		return err
	}

	action := &orderhistory.Action{Who: v.Me.Key, What: "Invoice’s address corrected"}
	if err := v.Sale.Readdress(v.R.Context(), o.ID, to, action); err != nil {
		return frame.InvoiceError(err)
	}
	return v.Done(orderPath(o.ID), "The newest invoice has this address.")
}

// invoicesPage lists what is not paid, and a page of all invoices.
type invoicesPage struct {
	Unpaid []sale.Unpaid
	All    sale.Invoices
	Older  int64 // the number below which the next page begins; 0 = there is none
	Now    int64
	// LacksExemption says that invoices have no VAT, and that the next ones would give no reason.
	LacksExemption bool
}

func showInvoices(v *frame.Visit) (err error) {
	const ofPage = 50
	below, err := v.CountField("below")
	if err != nil {
		return err
	}
	ctx, p := v.R.Context(), &invoicesPage{Now: jobs.Now()}
	if below == 0 {
		if p.Unpaid, err = v.Sale.UnpaidInvoices(ctx); err != nil {
			return err
		}
	}
	if p.All, err = v.Sale.InvoicesBelow(ctx, int64(below), ofPage); err != nil {
		return err
	}
	if len(p.All) > 0 && p.All.Last().Number > 1 {
		p.Older = p.All.Last().Number
	}
	account, err := readAccount(v)
	if err != nil {
		return err
	}
	p.LacksExemption = account.Exemption == "" &&
		slices.ContainsFunc(p.All, func(i sale.Invoice) bool { return i.Facts != nil && i.HasExempt() })
	return v.Show("invoices", "Invoices", p)
}

// waitLonger gives more time for an invoice, unless its day has changed since staff saw it.
func waitLonger(v *frame.Visit, o *ticket.Order) (done string, err error) {
	due := o.PayUntil
	if seen := v.Field("due"); seen == "" || seen == strconv.FormatInt(due, 10) || due == 0 {
		due, err = v.Sale.WaitLonger(v.R.Context(), o.Purchase,
			&orderhistory.Action{Who: v.Me.Key, What: "More time for paying"})
	}
	if errors.Is(err, sale.ErrNoMoreTime) {
		return "", frame.Invalid(
			"The performance is too near for more time. Send the tickets now, or book a payment by hand.")
	}
	return v.T("The invoice is now due on %s.", v.OnDay(due)), err
}
