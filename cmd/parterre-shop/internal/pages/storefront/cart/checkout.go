package cart

import (
	"cmp"
	"errors"
	"strconv"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// checkOut takes the buyer to the payment page.
func checkOut(v *site.Visit, p *sale.Purchase) error {
	if p.IsReserved() {
		return site.BackTo(v, p, sale.ErrReserved)
	}
	if codes.Plainest(v.R.FormValue("code")) != "" { // Enter in the code's field presses Pay
		return site.With(readCart, useCode)(v)
	}
	isTaken, err := takesDonation(v, p)
	if err != nil {
		return err
	}
	if isTaken {
		return nil
	}

	v.KeepTyped()
	who, wrong := site.ReadPerson(v.R, v.Post)
	if p.Request.Entry != "" {
		entrant, err := v.Notify.Entrant(v.R.Context(), p)
		if err != nil {
			return err
		}
		if entrant.Mail == "" {
			return site.ErrNotFound
		}
		who = entrant
		wrong = ""
	}

	isNew, err := hasNewTotal(v, p)
	if err != nil {
		return err
	}
	if isNew {
		wrong = cmp.Or(wrong, "new_total")
	}
	if wrong != "" {
		return v.GoTo(v.Tickets.PathOf(p) + "?note=" + wrong)
	}

	if v.Sale.WasMailedToOther(p, who.Mail) {
		return correctCart(v, p, who)
	}
	if !p.Request.ByStaff && sale.AtCheckout.Has(p.Step) {
		if err := v.Sale.CheckLimit(v.R.Context(), p, who.Mail); errors.Is(err, sale.ErrOverLimit) {
			return site.BackTo(v, p, err) // after any other error, the sale checks
		}
		site.KeepBought(v, p)
	}

	if v.R.FormValue("letters") != "" { // before the mail goes out that asks about it
		if err := v.Post.AskForLetters(who.Mail); err != nil {
			return err
		}
	}

	if v.R.FormValue("by") == sale.Bank {
		return checkOutByBank(v, p, who)
	}
	if err := v.Sale.Checkout(v.R.Context(), p.ID, who); errors.Is(err, sale.ErrTooSmall) {
		return v.GoTo(v.Tickets.PathOf(p) + "?note=too_small")
	} else if errors.Is(err, sale.ErrOffline) {
		return v.GoTo(v.Tickets.PathOf(p) + "?note=offline")
	} else if err != nil {
		return site.BackTo(v, p, err)
	}

	site.KeepOrder(v, p)
	now, err := site.ReadProgress(v, p) // another request may be opening the payment
	if err != nil {
		return site.BackTo(v, p, err)
	}
	switch now.Step {
	case sale.Pay:
		return v.GoTo(now.PaymentURL)
	case sale.Open:
		return v.GoTo(v.Tickets.PathOf(p) + "?" + site.BeforePayment)
	}
	return site.BackTo(v, p, nil)
}

// hasNewTotal reports whether a cart is no longer what its buyer has read: the form chooses other ticket types, which
// it then gets, or another tab has changed it.
func hasNewTotal(v *site.Visit, p *sale.Purchase) (bool, error) {
	if !sale.AwaitingBuyer.Has(p.Step) {
		return false, nil
	}
	types, err := newTypes(v, p)
	if err == nil && len(types) > 0 {
		_, err = readCart(v)
	}
	differs := func(field, now string) bool { return cmp.Or(v.R.PostFormValue(field), now) != now }
	return len(types) > 0 || differs("total", strconv.FormatInt(p.Amount, 10)) || differs("version", p.Version()), err
}

// checkOutOnce works like checkOut. A second click finds that the first has ended the link, and gets the same answer.
func checkOutOnce(v *site.Visit) error {
	err := site.With(site.ReadPurchase, checkOut)(v)
	if errors.Is(err, sale.ErrNotFound) {
		if _, err = site.PurchaseIn(v, site.NextEdition(v, v.R.FormValue("mail"))); err == nil {
			site.ForgetCart(v, "/o/"+v.R.PathValue("link"))
			return v.GoTo(site.LinkMailed)
		}
	}
	return err
}

// correctCart mails a new link for paying to the address that was typed into a cart.
func correctCart(v *site.Visit, p *sale.Purchase, who sale.Person) error {
	switch err := v.Sale.CorrectCart(v.R.Context(), p, who, site.NextEdition(v, v.R.FormValue("mail"))); {
	case err == nil:
		site.ForgetCart(v, v.Tickets.PathOf(p))
		return v.GoTo(site.LinkMailed)
	case errors.Is(err, sale.ErrCorrectedOften):
		return v.GoTo(v.Tickets.PathOf(p) + "?note=corrected_often")
	case !errors.Is(err, sale.ErrNotFound):
		return err
	}
	now, err := site.ReadPurchase(v)
	return site.BackTo(v, now, err)
}

// checkOutByBank sells a cart on an invoice.
func checkOutByBank(v *site.Visit, p *sale.Purchase, who sale.Person) error {
	to, err := site.InvoiceAddress(v, p)
	if err != nil {
		return err
	}
	if to == nil { // the answer has been sent, and says what is wrong
		return nil
	}

	if err := v.Sale.BackToCart(v.R.Context(), p.ID); err != nil { // a payment page may be open
		return err
	}
	err = v.Sale.CheckoutByBank(v.R.Context(), p.ID, who, to)
	if errors.Is(err, sale.ErrNoTransfer) || errors.Is(err, sale.ErrNoAccount) {
		return v.GoTo(v.Tickets.PathOf(p) + "?note=no_transfer")
	}
	site.KeepOrder(v, p)
	return site.BackTo(v, p, err)
}
