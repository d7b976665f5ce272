package storefront

import (
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// showCart shows a cart, also while its payment page is open. Its fields have what was typed last.
func (v *visit) showCart(page *orderPage) (err error) {
	if page.Offers, err = v.extrasFor(page.Purchase); err != nil {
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
	if page.sharedFee, err = v.sharedFee(page, page.Offers...); err != nil {
		return err
	}
	if page.IsOffer() {
		if page.DeclineText, err = v.Notify.DeclineText(v.r.Context(), page.ID); err != nil {
			return err
		}
	}
	if page.Request.Entry != "" {
		if page.Buyer, err = v.Notify.Entrant(v.r.Context(), page.Purchase); err != nil {
			return err
		}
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
	note, _, _ := strings.Cut(v.r.FormValue("note"), "_")
	page.IsAboutCode = note == "code" || note == "gift"
	page.isOpenCart = v.hasBegun(page.Purchase)
	link := &cartLink{page.Path, page.PlaceCount(), page.PayUntil}
	v.keepCart(link)
	return v.send(http.StatusOK, "cart", &view{Title: v.T("cart"), Cart: link, Typed: page.Typed, Data: page})
}

// sharedFee returns the fee per order that a further line of a cart need not bear, at one of some events.
func (v *visit) sharedFee(page *orderPage, at ...*catalog.Event) (fee int64, _ error) {
	if !slices.ContainsFunc(at, func(e *catalog.Event) bool { return e.OrderFee() > 0 }) {
		return 0, nil
	}
	if page.Exchange != nil && page.Exchange.WaivesFee && page.Request.Exchanged != "" {
		return math.MaxInt64, nil
	}
	for _, l := range page.Chosen() {
		if l.Price() > l.Discount {
			fee = max(fee, page.EventOf(l.Event).OrderFee())
		}
	}
	if may, err := v.Sale.MayWaive(v.r.Context()); !may {
		return 0, err
	}
	return fee, nil
}

// typeChoice is an option of the list of a seat's ticket types.
type typeChoice struct {
	Value, Name string
	IsChosen    bool
}

// typesOf returns the ticket types that a place of a line can have; nil = there is no choice.
func (p *orderPage) typesOf(l *sale.Line, place *client.Place) (all []typeChoice) {
	event := p.EventOf(l.Event)
	types := typesFor(l, event)
	if place.Seat == "" || len(types) < 2 || !slices.Contains(types, place.Type) {
		return nil
	}
	for _, key := range types {
		name := p.Type(key)
		if key != place.Type {
			name += " · " + p.Money(event.Price(key, place.Category), p.Currency)
		}
		all = append(all, typeChoice{place.Type + ">" + key, name, key == place.Type})
	}
	return all
}

// HasTypes reports whether a seat of the cart can have another ticket type.
func (p *orderPage) HasTypes() bool {
	return slices.ContainsFunc(p.Chosen(), func(l *sale.Line) bool {
		return slices.ContainsFunc(l.Places, func(at client.Place) bool { return p.typesOf(l, &at) != nil })
	})
}

// TakesMore reports whether the browser's next choice joins the cart.
func (p *orderPage) TakesMore() bool { return p.isOpenCart && takesMore(p.Purchase) }

// Fees returns the part of the cart's total that is not for places.
func (p *orderPage) Fees() int64 {
	fees := p.Purchase.Amount + p.Discount
	for _, l := range p.Lines {
		if l.IsExtra {
			fees -= l.Total
		} else {
			fees -= l.Price()
		}
	}
	return fees
}

// NameOf returns the display name of an extra.
func (p *orderPage) NameOf(e *sale.Extra) string {
	for _, offer := range p.Offers {
		switch {
		case offer.Key() != e.Event:
		case offer.Kind.IsNoEvent() && len(offer.Areas) == 1:
			return p.offerTitle(offer)
		case offer.IsGoods():
			return offer.NamedIn(p.Lang).AreaName(e.Area)
		default:
			return p.offerTitle(offer) + ", " + offer.NamedIn(p.Lang).AreaName(e.Area)
		}
	}
	return e.Area
}

// offerTitle returns the title of an offer, and its day if the cart has several dates.
func (p *orderPage) offerTitle(offer *catalog.Event) string {
	if offer.StartsAt == nil || len(p.Dates()) < 2 {
		return offer.TitleIn(p.Lang)
	}
	return offer.TitleIn(p.Lang) + " (" + p.ShortDay(offer.StartsAt) + ")"
}

// extraLine is an extra that the cart offers, and how many of it are in the cart.
type extraLine struct {
	sale.Extra
	Name, Line string
	Price, Fee int64 // of one, and what its fee per order may add
	Less, More int   // the quantities that its buttons ask for; More 0 = no more can be had
}

// HasExtras reports whether the cart has an extra that is no donation.
func (p *orderPage) HasExtras() bool {
	return slices.ContainsFunc(p.Extras(), func(e sale.Extra) bool { return !p.isDonation(e.Event) })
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
				Price: offer.PriceWithFees("", area.Category), Fee: max(0, offer.OrderFee()-p.sharedFee),
			})
		}
	}
	for _, e := range p.Extras() {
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
