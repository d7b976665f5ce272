package till

import (
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// giveAway sets the prices of a cart to 0, and makes its tickets.
func (v *visit) giveAway() error {
	p := v.cart
	switch buysCard, err := v.Sale.BuysGiftCard(p); {
	case err != nil:
		return err
	case buysCard:
		return frame.Invalid("A free gift card would be worth nothing. Give one away under Marketing, Gift cards.")
	case p.Payments.Sum() > 0:
		return frame.Invalid("A gift card has paid a part of this. Take it out of the cart first.")
	case slices.ContainsFunc(p.Lines, (*sale.Line).IsSeason):
		return frame.Invalid("A subscription cannot be a comp.")
	case !v.IsSure():
		return v.Ask(v.T("Issue these tickets as comps?"), v.T("Yes, issue comps"),
			v.T("The customer pays nothing instead of %s.", v.Money(p.Amount, p.Currency)))
	}
	if p.Code != "" { // it would set the prices again
		if err := v.useCode(""); err != nil {
			return err
		}
	}
	if err := v.Sale.GiveAway(v.R.Context(), v.Core, p); err != nil {
		return err
	}
	if p.ToPay() > 0 {
		return frame.Invalid("The tickets are comps now, but this event’s fees are also for free " +
			"tickets. That ends for later sales once a planner saves the page Prices again.")
	}
	return v.checkOut(sale.Terminal) // there is nothing to book
}
