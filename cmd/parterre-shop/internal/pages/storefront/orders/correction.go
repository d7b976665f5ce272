package orders

import (
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// correctAddress sends the tickets to another mail address, and leads the browser that bought to the new link.
func correctAddress(v *site.Visit) error {
	next := site.NextEdition(v, "")
	p, err := site.ReadPurchase(v)
	if err == nil {
		if p.SoldAt == 0 {
			return site.BackTo(v, p, nil)
		}
		address, wrong := site.ReadMail(v.R, v.Post)
		if wrong != "" {
			v.KeepTyped()
			return v.GoTo(v.Tickets.PathOf(p) + "?note=" + wrong)
		}
		err = v.Sale.CorrectAddress(v.R.Context(), p, address, next)
	}
	if errors.Is(err, sale.ErrNotFound) { // the link has ended, perhaps by this same form
		p, err = site.PurchaseIn(v, next)
	}
	if errors.Is(err, sale.ErrCorrectedOften) {
		return v.GoTo(v.Tickets.PathOf(p) + "?note=corrected_often")
	}
	if errors.Is(err, sale.ErrBound) || errors.Is(err, sale.ErrOverLimit) {
		return v.GoTo(v.Tickets.PathOf(p) + "?note=ask_office")
	}
	if err != nil {
		return err
	}
	if p.Edition == next && !site.HasBought(v, p) {
		return v.GoTo(site.LinkMailed)
	}
	site.KeepOrder(v, p)
	return v.GoTo(v.Tickets.PathOf(p) + "?note=corrected")
}
