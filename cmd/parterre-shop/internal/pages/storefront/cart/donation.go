package cart

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// donation is the offer of a cart whose price the buyer names.
type donation struct {
	*catalog.Event
	Suggested int64
	Given     int64 // is in the cart; 0 = nothing
}

// donationAmong returns the first donation that is offered; nil = there is none. A shop whose key may not set prices
// offers donations as other extras, at their suggested price.
func donationAmong(v *site.Visit, offers []*catalog.Event, p *sale.Purchase) (*donation, error) {
	i := slices.IndexFunc(offers, func(e *catalog.Event) bool { return e.Kind == shows.Donation && len(e.Areas) > 0 })
	if i < 0 {
		return nil, nil
	}
	may, err := v.Catalog.MaySetPrices(v.R.Context())
	if err != nil {
		return nil, err
	}
	if !may {
		return nil, nil
	}
	d := &donation{Event: offers[i], Suggested: offers[i].Price("", offers[i].Areas[0].Category)}
	for _, e := range p.Extras() {
		if e.Event == d.Key() {
			d.Given += int64(e.Quantity) * e.Price
		}
	}
	return d, nil
}

func donationOf(v *site.Visit, p *sale.Purchase) (*donation, error) {
	offers, err := extrasFor(v, p)
	if err != nil {
		return nil, err
	}
	return donationAmong(v, offers, p)
}

// donate answers the buttons of a donation. Without an amount, the button that adds it takes the suggestion.
func donate(v *site.Visit, p *sale.Purchase) error {
	d, err := donationOf(v, p)
	if err != nil {
		return site.BackTo(v, p, err)
	}
	if d == nil {
		return site.BackTo(v, p, nil)
	}

	text := cmp.Or(typed.Trim(v.R.FormValue(site.DonationField)), v.Amount(d.Suggested, p.Currency))
	if v.R.FormValue("remove") != "" {
		text = "0"
	}
	return setDonation(v, p, d, text, "")
}

// takesDonation reports whether the form for paying has another donation than the cart. The cart then gets it and is
// shown again, so that the buyer reads the total before paying it.
func takesDonation(v *site.Visit, p *sale.Purchase) (isTaken bool, err error) {
	text := cmp.Or(typed.Trim(v.R.FormValue(site.DonationField)), "0")
	if !v.R.PostForm.Has(site.DonationField) || !sale.AwaitingBuyer.Has(p.Step) {
		return false, nil
	}
	d, err := donationOf(v, p)
	if err != nil {
		return false, err
	}
	if d == nil {
		return false, nil
	}
	if amount, err := i18n.ReadAmount(text, p.Currency); err == nil && amount == d.Given {
		return false, nil
	}
	if p, err = readCart(v); err != nil {
		return false, err
	}
	return true, setDonation(v, p, d, text, "?note=donation_changed")
}

// setDonation puts an amount into the cart, and leads back to it.
func setDonation(v *site.Visit, p *sale.Purchase, d *donation, text, note string) error {
	const maxAmount = 100_000_000 // in minor units
	amount, err := i18n.ReadAmount(text, p.Currency)
	if err != nil || amount > maxAmount {
		v.KeepTyped()
		return v.GoTo(v.Tickets.PathOf(p) + "?note=donation_wrong")
	}
	v.R.PostForm.Del(site.DonationField) // the field shows the cart's amount from now on
	v.KeepTyped()
	extra := sale.Extra{Event: d.Key(), Area: d.Areas[0].Key, Quantity: int(min(amount, 1)), Price: amount}
	if err := v.Sale.SetExtra(v.R.Context(), p.ID, extra); err != nil {
		return site.BackTo(v, p, err)
	}
	return v.GoTo(v.Tickets.PathOf(p) + note)
}

// isDonation reports whether an extra is the donation that has its own field in the cart.
func (p *cartPage) isDonation(event string) bool {
	return p.Donation != nil && p.Donation.Key() == event
}
