package web

import (
	"net/http"
	"net/url"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// showCart shows a cart, also while its payment page is open. Its fields have what was typed last.
func (v *visit) showCart(page *orderPage) (err error) {
	if page.Offers, err = v.extrasWith(page.Event); err != nil {
		return err
	}
	if page.Donation, err = v.donationAmong(page.Offers, page.Purchase); err != nil {
		return err
	}
	if page.Exchange, err = v.exchangeIn(page.Purchase); err != nil {
		return err
	}
	if page.cartCodes, err = v.readCartCodes(page.Purchase); err != nil {
		return err
	}
	known := page.Buyer
	if known.Mail == "" && page.Exchange != nil {
		if known, err = v.Sale.Buyer(v.r.Context(), page.Request.Instead); err != nil {
			return err
		}
	}
	if page.Typed = v.typed(); !page.Typed.Has("name") {
		page.Typed = url.Values{"name": {known.Name}, "mail": {known.Mail}}
	}
	link := &cartLink{page.Path, page.PlaceCount(), page.PayUntil}
	v.keepCart(link)
	return v.send(http.StatusOK, "cart", &view{Title: v.T("cart"), Cart: link, Typed: page.Typed, Data: page})
}

// typeChoice is an option of the list of a seat's ticket types.
type typeChoice struct {
	Value, Name string
	IsChosen    bool
}

// TypesOf returns the ticket types that a place in the cart can have; nil = there is no choice.
func (p *orderPage) TypesOf(place *client.Place) (all []typeChoice) {
	types := typesFor(p.Purchase, p.Event)
	if place.Seat == "" || len(types) < 2 || !slices.Contains(types, place.Type) {
		return nil
	}
	for _, key := range types {
		name := p.Type(key)
		if key != place.Type {
			name += " · " + p.Money(p.Event.Price(key, place.Category), p.Currency)
		}
		all = append(all, typeChoice{place.Type + ">" + key, name, key == place.Type})
	}
	return all
}

// HasTypes reports whether a seat of the cart can have another ticket type.
func (p *orderPage) HasTypes() bool {
	return slices.ContainsFunc(p.Places, func(at client.Place) bool { return p.TypesOf(&at) != nil })
}

// PlaceOf returns what a place in the cart is called.
func (p *orderPage) PlaceOf(place *client.Place) catalog.Place {
	return p.Event.PlaceName(p.Words, place.Seat+place.Table+place.Area, place.Area != "")
}

// PriceOf returns the price of a place, or of all standing places in an area.
func (p *orderPage) PriceOf(place *client.Place) int64 {
	return place.Price * int64(max(place.Quantity, 1))
}

// Fees returns the part of the cart's total that is not for places.
func (p *orderPage) Fees() int64 {
	fees := p.Purchase.Amount + p.Discount - p.PlacesPrice()
	for i := range p.Extras {
		fees -= p.Extras[i].Total
	}
	return fees
}

// NameOf returns the display name of an extra.
func (p *orderPage) NameOf(e *sale.Extra) string {
	for _, offer := range p.Offers {
		switch {
		case offer.Key() != e.Event:
		case offer.Kind.IsNoEvent() && len(offer.Areas) == 1:
			return offer.TitleIn(p.Lang)
		case offer.IsGoods():
			return offer.NamedIn(p.Lang).AreaName(e.Area)
		default:
			return offer.TitleIn(p.Lang) + ", " + offer.NamedIn(p.Lang).AreaName(e.Area)
		}
	}
	return e.Area
}

// extraLine is an extra that the cart offers, and how many of it are in the cart.
type extraLine struct {
	sale.Extra
	Name, Line string
	Price, Fee int64 // of one, and per order
	Less, More int   // the quantities that its buttons ask for; More 0 = no more can be had
}

// ExtraLines returns the extras that are offered, and those in the cart that no longer are.
func (p *orderPage) ExtraLines() (lines []extraLine) {
	at := map[[2]string]int{}
	for _, offer := range p.Offers {
		line := offer.In(p.Lang).Line.Text
		if len(offer.Areas) > 1 { // it would stand under each
			line = ""
		}
		for _, area := range offer.Areas {
			at[[2]string{offer.Key(), area.Key}] = len(lines)
			lines = append(lines, extraLine{
				Extra: sale.Extra{Event: offer.Key(), Area: area.Key}, More: offer.MaxPlacesPerHold,
				Line:  line,
				Price: offer.PriceWithFees("", area.Category), Fee: offer.OrderFee(),
			})
		}
	}
	for _, e := range p.Extras {
		if i, isOffered := at[[2]string{e.Event, e.Area}]; isOffered {
			lines[i].Extra = e
		} else if e.Quantity > 0 {
			lines = append(lines, extraLine{Extra: e, Price: e.Total / int64(e.Quantity)})
		}
	}
	for i := range lines {
		l := &lines[i]
		most := l.More
		if l.Name, l.Less, l.More = p.NameOf(&l.Extra), l.Quantity-1, l.Quantity+1; l.More > most {
			l.More = 0
		}
	}
	return slices.DeleteFunc(lines, func(l extraLine) bool { return p.isDonation(l.Event) })
}
