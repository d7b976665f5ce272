package cart

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// cartPage is a purchase that its buyer can still change.
type cartPage struct {
	*site.OrderPage
	cartCodes
	Offers      []*catalog.Event // that can be added to the cart
	Donation    *donation        // nil = none is offered
	Exchange    *site.Exchange   // nil = nothing goes back
	Typed       url.Values
	IsAboutCode bool   // the page has a note about a typed code
	DeclineText string // of an offer of the waiting list; "" = it is none

	maker      *ticket.Maker
	isOpenCart bool  // its browser has begun it
	sharedFee  int64 // per order, that extras need not bear again
}

// Show shows a cart, also while its payment page is open. Its fields have what was typed last.
func Show(v *site.Visit, order *site.OrderPage) (err error) {
	page := &cartPage{OrderPage: order, maker: v.Tickets}
	if page.Offers, err = extrasFor(v, page.Purchase); err != nil {
		return err
	}
	if page.Donation, err = donationAmong(v, page.Offers, page.Purchase); err != nil {
		return err
	}
	if page.Exchange, err = exchangeIn(v, page.Purchase); err != nil {
		return err
	}
	if page.cartCodes, err = readCartCodes(v, page.Purchase); err != nil {
		return err
	}
	if page.sharedFee, err = site.SharedFee(v, order, page.Exchange, page.Offers...); err != nil {
		return err
	}
	if page.IsOffer() {
		if page.DeclineText, err = v.Notify.DeclineText(v.R.Context(), page.ID); err != nil {
			return err
		}
	}
	if page.Request.Entry != "" {
		if page.Buyer, err = v.Notify.Entrant(v.R.Context(), page.Purchase); err != nil {
			return err
		}
	}
	known := page.Buyer
	if known.Mail == "" && page.Exchange != nil {
		if known, err = v.Sale.Buyer(v.R.Context(), page.Request.Instead); err != nil {
			return err
		}
	}
	page.Typed = v.Typed()
	if !page.Typed.Has("name") {
		page.Typed = url.Values{"name": {known.Name}, "mail": {known.Mail}}
	}
	note, _, _ := strings.Cut(v.R.FormValue("note"), "_")
	page.IsAboutCode = note == "code" || note == "gift"
	page.isOpenCart = hasBegun(v, page.Purchase)
	link := &site.CartLink{Path: page.Path, Count: page.PlaceCount(), Until: page.PayUntil}
	site.KeepCart(v, link)
	return pages.Send(v, http.StatusOK, "cart", &site.View{Title: v.T("cart"), Cart: link, Typed: page.Typed, Data: page})
}

// HasTypes reports whether a seat of the cart can have another ticket type.
func (p *cartPage) HasTypes() bool {
	return slices.ContainsFunc(p.Chosen(), func(l *sale.Line) bool {
		return slices.ContainsFunc(l.Places, func(at client.Place) bool { return p.TypesOf(l, &at) != nil })
	})
}

// TakesMore reports whether the browser's next choice joins the cart.
func (p *cartPage) TakesMore() bool { return p.isOpenCart && site.TakesMore(p.Purchase) }

// IsForGiftCards reports whether a cart has gift cards and no tickets.
func (p *cartPage) IsForGiftCards() bool {
	return !slices.ContainsFunc(p.Chosen(), func(l *sale.Line) bool { return p.EventOf(l.Event).Kind != shows.GiftCard })
}

// ReturnUntil returns until when the tickets of a night could be returned; nil = they could not.
func (p *cartPage) ReturnUntil(n *site.Night) *time.Time {
	return p.maker.ReturnLineUntil(p.Order, n.Lines[0])
}

// IsOfferedApart reports whether the purchase is an offer of the waiting list whose seats are not side by side.
func (p *cartPage) IsOfferedApart() bool {
	return p.IsOffer() && p.Event.TraitsOf(p.Lines[0].Places).Has(catalog.Apart)
}
