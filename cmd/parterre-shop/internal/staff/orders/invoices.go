package orders

import (
	"cmp"
	"errors"
	"io"
	"net/http"
	"unicode/utf8"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/staff/desk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
)

const (
	invoicesPath = "/staff/invoices"
	bankPath     = "/staff/bank"
	accountPath  = "/staff/account"
)

// newInvoicePage asks who gets an invoice: for a cart, or for an order that is paid.
type newInvoicePage struct {
	*totalPage
	Address *bank.Address // nil = the shop has no account yet
}

func showNewInvoice(v *desk.Visit, o *ticket.Order) error {
	if !o.CanGetInvoice() && !isAtTill(o) {
		return goToOutcome(v, o)
	}
	total, err := readTotal(v, o)
	if err != nil {
		return err
	}
	p := &newInvoicePage{totalPage: total}
	account, err := v.Sale.Account(v.R.Context())
	if err != nil {
		return err
	}
	if account != nil {
		p.Address = &bank.Address{Country: account.Country}
	}
	return v.Show("new-invoice", "Invoice", p)
}

// addressNames are what the forms call the parts of an address.
var addressNames = map[string]string{
	"name": "“Name on the invoice”", "street": "“Street and number”", "postcode": "“Postcode”", "town": "“Town”",
}

// postalAddress reads the address of a form.
func postalAddress(v *desk.Visit) (*bank.Address, error) {
	address := bank.ReadAddress(v.R.FormValue)
	wrong, isWrong := errors.AsType[*bank.FieldError](address.Check())
	if !isWrong {
		return address, nil
	}
	switch name := words.Label(addressNames[wrong.Field]); {
	case wrong.Field == "country":
		return nil, desk.InvalidAt("to_country", "“Country” must be two letters, such as CH or DE.")
	case wrong.Most > 0:
		return nil, desk.InvalidAt("to_"+wrong.Field, "%s may have %s characters.", name, wrong.Most)
	default:
		return nil, desk.InvalidAt("to_"+wrong.Field, "%s is empty.", name)
	}
}

func makeInvoice(v *desk.Visit, o *ticket.Order) error {
	if !o.CanGetInvoice() && !isAtTill(o) {
		return goToOutcome(v, o)
	}
	to, err := postalAddress(v)
	if err != nil {
		return err
	}
	if o.CanGetInvoice() {
		if err := v.Sale.AskForInvoice(v.R.Context(), o.Purchase, to); err != nil {
			return invoiceError(err)
		}
		return v.Done(orderPath(o.ID), "The invoice is made.")
	}
	who, action, err := buyerOf(v, o.Purchase)
	if err != nil {
		return err
	}
	who.Name = cmp.Or(who.Name, to.Name)
	billing := sale.Withheld
	if v.Field("codes") != "" {
		billing = sale.Invoiced
	}
	err = v.Sale.CheckoutByInvoice(v.R.Context(), o.Purchase, who, to, billing, action)
	return endSale(v, o.ID, 0, invoiceError(err))
}

func showRecipient(v *desk.Visit, o *ticket.Order) error {
	all, err := v.Sale.InvoicesOf(v.R.Context(), o.Purchase)
	if err != nil || len(all) == 0 {
		return cmp.Or[error](err, desk.Refuse(http.StatusNotFound, "There is no such invoice."))
	}
	return v.Show("readdress", "Correct the invoice’s address", all.Last().To)
}

var recipientVersion = desk.VersionWith(readOrder, func(v *desk.Visit, o *ticket.Order) (string, error) {
	all, err := v.Sale.InvoicesOf(v.R.Context(), o.Purchase)
	if len(all) == 0 {
		return "", err
	}
	return desk.Digest(all.Last().To), err
})

func readdress(v *desk.Visit, o *ticket.Order) error {
	to, err := postalAddress(v)
	if err != nil {
		return err
	}
	action := &sale.Action{Who: v.Me.Key, What: "Invoice’s address corrected"}
	if err := v.Sale.Readdress(v.R.Context(), o.ID, to, action); err != nil {
		return invoiceError(err)
	}
	return v.Done(orderPath(o.ID), "The newest invoice has this address.")
}

func invoiceError(err error) error {
	switch {
	case errors.Is(err, sale.ErrNoAccount):
		return desk.Invalid("Invoices need the house’s address and IBAN. A planner enters them under Settings, Bank account.")
	case errors.Is(err, sale.ErrNoInvoice):
		return desk.Invalid("This order cannot get an invoice: its customer was erased, or it has no tickets left.")
	}
	return err
}

// invoicesPage lists what is not paid, and a page of all invoices.
type invoicesPage struct {
	Unpaid []sale.Unpaid
	All    sale.Invoices
	Older  int64 // the number below which the next page begins; 0 = there is none
	Now    int64
}

func showInvoices(v *desk.Visit) (err error) {
	const ofPage = 50
	below, err := v.CountField("below")
	if err != nil {
		return err
	}
	ctx, p := v.R.Context(), &invoicesPage{Now: work.Now()}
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
	return v.Show("invoices", "Invoices", p)
}

// sendInvoice sends an invoice, also if its event was deleted since.
func sendInvoice(v *desk.Visit) error {
	number, p, err := desk.ReadInvoiceOwner(v)
	if err != nil {
		return err
	}
	invoice, err := v.Tickets.Invoice(v.R.Context(), p, number)
	if err != nil {
		return err
	}
	file, err := v.Tickets.InvoicePDF(invoice)
	if err != nil {
		return err
	}
	return desk.SendFile(v, invoice.FileName(), "application/pdf", func(out io.Writer) error {
		_, err := out.Write(file)
		return err
	})
}

func showAccount(v *desk.Visit) error {
	account, err := v.Sale.Account(v.R.Context())
	if err != nil {
		return err
	}
	account = cmp.Or(account, &bank.Account{})
	account.IBAN = bank.InFours(account.IBAN)
	return v.Show("account", "Bank account", account)
}

func saveAccount(v *desk.Visit) error {
	const maxVATNumber = 70
	address, err := postalAddress(v)
	if err != nil {
		return err
	}
	account := &bank.Account{Address: *address, VATNumber: v.Field("vat_number")}
	account.IBAN, err = bank.ReadIBAN(v.Field("iban"))
	switch {
	case errors.Is(err, bank.ErrQRIBAN):
		return desk.InvalidAt("iban", "This is a QR-IBAN. Enter the ordinary IBAN of the same account.")
	case err != nil:
		return desk.InvalidAt("iban", "This is no IBAN: a character is wrong or missing.")
	case utf8.RuneCountInString(account.VATNumber) > maxVATNumber:
		return desk.InvalidAt("vat_number", "%s may have %s characters.", words.Label("“VAT number”"), maxVATNumber)
	}
	if err := v.Sale.SetAccount(account); err != nil {
		return err
	}
	v.Log.Info("the bank account for invoices was set", "by", v.Me.Key, "iban", account.IBAN)
	return v.Done(accountPath, "The account is saved. It stands on all invoices from now on.")
}

func accountVersion(v *desk.Visit) (string, error) {
	account, err := v.Sale.Account(v.R.Context())
	return desk.Digest(account), err
}
