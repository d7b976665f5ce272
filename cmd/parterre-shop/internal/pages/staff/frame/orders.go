package frame

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// ReadOrder reads an order, if the user may see all events that it is about. The order lacks the codes of
// its gift cards, and the buyer's link if that leads to such a code.
func ReadOrder(v *Visit, id string) (*ticket.Order, error) {
	o, err := v.Tickets.Order(v.R.Context(), id, v.Lang)
	switch {
	case errors.Is(err, sale.ErrNotFound):
		return nil, ErrNoOrder
	case client.CodeOf(err) == client.CodeUnknownEvent:
		return nil, Refuse(http.StatusNotFound, "The event of this order was deleted.")
	case err != nil:
		return nil, err
	case !v.Catalog.Events.Covers(o.Purchase.Events()):
		return nil, ErrNoOrder
	}

	o.Tickets = append(o.Tickets, o.Donations...) // staff can refund them
	if err := hideGiftCodes(v, o); err != nil {
		return nil, err
	}
	return o, nil
}

// hideGiftCodes removes the codes of an order's gift cards, and its link. The user who has made a link for paying
// keeps it until it is paid, to hand it over.
func hideGiftCodes(v *Visit, o *ticket.Order) error {
	if !o.BuysGiftCard() {
		return nil
	}

	for i := range o.Tickets {
		o.Tickets[i].HideGiftCode()
	}

	if o.Step == sale.Pay {
		keepsLink, err := v.Sale.HasCheckedOut(v.R.Context(), v.Me.Key, o.Purchase)
		if err != nil {
			return err
		}
		if keepsLink {
			return nil
		}
	}

	o.Path = ""
	o.Link = ""
	return nil
}

// ReadAction returns the record of what the user does for a buyer, with the form's reason.
func ReadAction(v *Visit, what i18n.Label, values ...any) (*orderhistory.Action, error) {
	why := v.Field("why")
	if why == "" {
		return nil, InvalidAt("why", "“Why” is empty. The reason is kept with the order.")
	}
	return &orderhistory.Action{Who: v.Me.Key, What: what, Values: values, Why: why}, nil
}

const (
	firstTill   = "1"
	MaxTillName = 40 // characters
)

// TillOf returns the name of the till that this browser is.
func TillOf(v *Visit) string {
	if cookie, err := v.R.Cookie(cookies.Till.Name); err == nil {
		if name, err := url.QueryUnescape(cookie.Value); err == nil && IsTillName(name) {
			return name
		}
	}
	return firstTill
}

// TillWaives reports whether this browser's till begins each sale without the fee per order.
func TillWaives(v *Visit) bool { return len(v.R.CookiesNamed(cookies.TillWaives.Name)) > 0 }

// IsTillName reports whether a till may have a name.
func IsTillName(name string) bool {
	return name != "" && utf8.ValidString(name) && utf8.RuneCountInString(name) <= MaxTillName && name == typed.Name(name)
}

// UsualMeans returns the way in which staff most likely move money for a purchase: as they did last.
func UsualMeans(p *sale.Purchase) string {
	for _, m := range slices.Backward(p.Payments.Valid()) {
		if m.Means == sale.Cash || m.Means == sale.Terminal || m.Means == sale.Bank {
			return m.Means
		}
	}
	if p.Billing != "" {
		return sale.Bank
	}
	return sale.Cash
}

// HandedBy returns the sum that changes hands if a buyer pays an amount by a means, or gets it back. It has no sign.
// Cash must be what staff saw, if the form says so.
func HandedBy(v *Visit, means, purchase, currency string, amount int64) (_ int64, err error) {
	if means == sale.Cash {
		amount, err = v.Sale.InCash(v.R.Context(), purchase, currency, amount)
		if seen := v.Field("cash"); err == nil && seen != "" && seen != strconv.FormatInt(amount, 10) {
			err = ErrSumChanged
		}
	}
	return max(amount, -amount), err
}

// ErrSumChanged refuses a form that names another sum than the one that is due.
var ErrSumChanged = Refuse(http.StatusConflict,
	"The sum has changed meanwhile, and nothing was done. Look at it again.")

// ShownAllotments returns the allotments that the page's map shows as free.
func ShownAllotments(v *Visit) []string {
	return slices.Compact([]string{OpenAllotment, cmp.Or(v.R.FormValue("show"), OpenAllotment)})
}

// addressNames are what the forms call the parts of an address.
var addressNames = map[string]string{
	"name": "“Name on the invoice”", "street": "“Street and number”", "postcode": "“Postcode”", "town": "“Town”",
	"extra": "“Second line”", "vat_number": "“Customer’s VAT number”", "order_number": "“Customer’s order number”",
}

// PostalAddress reads the address of a form. The parts for which the form has no field come from an old address.
func PostalAddress(v *Visit, old *remittance.Address) (*remittance.Address, error) {
	address := old.With(v.R.Form)
	wrong, isWrong := errors.AsType[*remittance.FieldError](address.Check())
	if !isWrong {
		return address, nil
	}
	switch name := i18n.Label(addressNames[wrong.Field]); {
	case wrong.Field == "country":
		return nil, InvalidAt("to_country", "“Country” must be the two letters of a country, such as CH or DE.")
	case wrong.MaxChars > 0:
		return nil, InvalidAt("to_"+wrong.Field, "%s may have %s characters.", name, wrong.MaxChars)
	default:
		return nil, InvalidAt("to_"+wrong.Field, "%s is empty.", name)
	}
}

// InvoiceError explains why no invoice is made.
func InvoiceError(err error) error {
	switch {
	case errors.Is(err, sale.ErrNoAccount):
		return Invalid("Invoices need the house’s address and IBAN. They are entered under Settings, Bank account.")
	case errors.Is(err, sale.ErrNoInvoice):
		return Invalid("This order cannot get an invoice: its customer was erased, or it has no tickets left.")
	}
	return err
}

// InvoiceForm is what a form for a new invoice needs.
type InvoiceForm struct {
	Address        *remittance.Address // nil = the shop has no account yet
	LacksExemption bool                // the invoice would have no VAT, and no reason for that
}

// ReadInvoiceForm reads the form for the invoice of a purchase.
func ReadInvoiceForm(v *Visit, p *sale.Purchase) (f InvoiceForm, err error) {
	account, err := v.Sale.Account(v.R.Context())
	if err != nil {
		return f, err
	}
	if account == nil {
		return f, nil
	}

	isExempt, err := v.Sale.IsExempt(v.R.Context(), p)
	if err != nil {
		return f, err
	}
	return InvoiceForm{&remittance.Address{Country: account.Country}, isExempt && account.Exemption == ""}, nil
}
