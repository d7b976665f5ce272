package site

import (
	"errors"
	"net/url"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// billing is what a buyer sees of invoices.
type billing struct {
	Invoices []*ticket.Invoice
	Unpaid   *ticket.Invoice // asks for what is outstanding; nil = nothing is
	Country  string          // the seller's; "" = the buyer cannot ask for an invoice here
	Typed    url.Values
	Wrong    map[string]string // what is wrong with a typed field, by its name without "to_"
}

// readBilling adds a purchase's invoices to its page, or the offer of an invoice.
func readBilling(v *Visit, page *OrderPage) (err error) {
	b := &page.Bills
	p := page.Purchase
	if b.Invoices, err = v.Tickets.Invoices(v.R.Context(), page.Order); err != nil {
		return err
	}
	if len(b.Invoices) > 0 && p.Outstanding > 0 {
		b.Unpaid = b.Invoices[len(b.Invoices)-1].Reminder(p)
	}

	isLeftToStaff, err := v.Sale.ReplacesImported(v.R.Context(), p)
	if err != nil {
		return err
	}
	mayAsk := p.CanGetInvoice() && !isLeftToStaff
	if sale.AwaitingBuyer.Has(p.Step) && p.CodeUses > 0 {
		if mayAsk, err = v.Sale.MayPayByBank(v.R.Context(), p); err != nil {
			return err
		}
	}
	if !mayAsk {
		return nil
	}

	account, err := v.Sale.Account(v.R.Context())
	if err != nil {
		return err
	}
	if account != nil {
		b.Country = account.Country
		b.Typed = v.Typed()
		b.Wrong = wrongPart(v)
	}
	return nil
}

// wrongPart returns the message about the part of an address that InvoiceAddress has refused, by the part's name.
func wrongPart(v *Visit) map[string]string {
	part := v.R.FormValue("wrong")
	label, isPart := addressLabels[part]
	if !isPart {
		return nil
	}
	if most, _ := strconv.Atoi(v.R.FormValue("most")); most > 0 {
		return map[string]string{part: v.T("invoice_too_long", v.T(label), most)}
	}
	return map[string]string{part: v.T("invoice_needs", v.T(label))}
}

// addressLabels are the keys of what the form calls the parts of an address.
var addressLabels = map[string]string{
	"name": "invoice_name", "extra": "invoice_extra", "street": "invoice_street", "postcode": "invoice_postcode",
	"town": "invoice_town", "country": "invoice_country", "vat_number": "invoice_ask_vat",
	"order_number": "invoice_ask_order",
}

// InvoiceAddress reads the address of a form; nil = it is wrong, and the buyer is led back to the form.
func InvoiceAddress(v *Visit, p *sale.Purchase) (*remittance.Address, error) {
	account, err := v.Sale.Account(v.R.Context())
	if err != nil {
		return nil, err
	}
	to := remittance.Address{}.With(v.R.Form)
	wrong, _ := errors.AsType[*remittance.FieldError](to.Check())
	isAsked := account != nil && !account.IsInSwitzerland() && v.R.Form.Has("to_extra") // not by an earlier version
	if wrong == nil && to.Street == "" && isAsked {
		wrong = &remittance.FieldError{Field: "street"}
	}
	if wrong == nil {
		return to, nil
	}
	v.KeepTyped()
	query := url.Values{"wrong": {wrong.Field}, "most": {strconv.Itoa(wrong.MaxChars)}}
	if wrong.MaxChars == 0 && wrong.Field != "street" {
		query.Set("note", "address")
	}
	return nil, v.GoTo(WithQuery(v.Tickets.PathOf(p), query))
}
