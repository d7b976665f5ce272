package storefront

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// donationField has the amount in the cart's form.
const donationField = "donation"

// donation is the offer of a cart whose price the buyer names.
type donation struct {
	*catalog.Event
	Suggested int64
	Given     int64 // is in the cart; 0 = nothing
}

// donationAmong returns the first donation that is offered; nil = there is none. A shop whose key may not set prices
// offers donations as other extras, at their suggested price.
func (v *visit) donationAmong(offers []*catalog.Event, p *sale.Purchase) (*donation, error) {
	i := slices.IndexFunc(offers, func(e *catalog.Event) bool { return e.Kind == shows.Donation && len(e.Areas) > 0 })
	if i < 0 {
		return nil, nil
	}
	if may, err := v.Catalog.MaySetPrices(v.r.Context()); err != nil || !may {
		return nil, err
	}
	d := &donation{Event: offers[i], Suggested: offers[i].Price("", offers[i].Areas[0].Category)}
	for _, e := range p.Extras() {
		if e.Event == d.Key() {
			d.Given += int64(e.Quantity) * e.Price
		}
	}
	return d, nil
}

func (v *visit) donationOf(p *sale.Purchase) (*donation, error) {
	offers, err := v.extrasFor(p)
	if err != nil {
		return nil, err
	}
	return v.donationAmong(offers, p)
}

// donate answers the buttons of a donation. Without an amount, the button that adds it takes the suggestion.
func (v *visit) donate(p *sale.Purchase) error {
	d, err := v.donationOf(p)
	if err != nil || d == nil {
		return v.backTo(p, err)
	}
	text := cmp.Or(typed.Trim(v.r.FormValue(donationField)), v.Amount(d.Suggested, p.Currency))
	if v.r.FormValue("remove") != "" {
		text = "0"
	}
	return v.setDonation(p, d, text, "")
}

// takesDonation reports whether the form for paying has another donation than the cart. The cart then gets it and is
// shown again, so that the buyer reads the total before paying it.
func (v *visit) takesDonation(p *sale.Purchase) (isTaken bool, err error) {
	text := cmp.Or(typed.Trim(v.r.FormValue(donationField)), "0")
	if !v.r.PostForm.Has(donationField) || p.Step != sale.Cart && p.Step != sale.Pay {
		return false, nil
	}
	d, err := v.donationOf(p)
	if err != nil || d == nil {
		return false, err
	}
	if amount, err := i18n.ReadAmount(text, p.Currency); err == nil && amount == d.Given {
		return false, nil
	}
	if p, err = v.cart(); err != nil {
		return false, err
	}
	return true, v.setDonation(p, d, text, "?note=donation_changed")
}

// setDonation puts an amount into the cart, and leads back to it.
func (v *visit) setDonation(p *sale.Purchase, d *donation, text, note string) error {
	const most = 100_000_000 // in minor units
	amount, err := i18n.ReadAmount(text, p.Currency)
	if err != nil || amount > most {
		v.keepTyped()
		return v.goTo(v.Tickets.PathOf(p) + "?note=donation_wrong")
	}
	v.r.PostForm.Del(donationField) // the field shows the cart's amount from now on
	v.keepTyped()
	extra := sale.Extra{Event: d.Key(), Area: d.Areas[0].Key, Quantity: int(min(amount, 1)), Price: amount}
	if err := v.Sale.SetExtra(v.r.Context(), p.ID, extra); err != nil {
		return v.backTo(p, err)
	}
	return v.goTo(v.Tickets.PathOf(p) + note)
}

// isDonation reports whether an extra is the donation that has its own field in the cart.
func (p *orderPage) isDonation(event string) bool {
	return p.Donation != nil && p.Donation.Key() == event
}
