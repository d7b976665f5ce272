package storefront

import (
	"cmp"
	"crypto/rand"
	mathrand "math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// eventPage is where a buyer chooses.
type eventPage struct {
	*catalog.Event
	Name  string   // of the purchase that begins here
	Token string   // for the seat map
	Carts []string // addresses of the buyer's carts
	// InCart names the places that the browser's open cart has here, and OpenCart is its path. Maps show them as taken.
	InCart, OpenCart string
	Types            []string
	Usual            string // the ticket type whose prices are shown
	// Instead is the path of an order whose places are exchanged.
	Instead  string
	Exchange *exchange
	Former   *orderPage // a cart that the buyer has just left
	IsExtra  bool       // it is sold by a form, without a map
	// OpensAt is when the sale begins for this visitor, and RestOpensAt when the sale of further places begins; nil = it
	// has.
	OpensAt, RestOpensAt *time.Time
	Left                 *catalog.Stock // for this visitor
	Device               *deviceOffer
	Season               *season.Season   // nil = it is one event
	About                *listing.Event   // for search engines; nil = it is nothing for them
	Also                 []*catalog.Event // that its buyers went to
	Gift                 *giftForm        // nil = it is no gift card
	rights
	List   *waitingList   // nil = none is offered
	Ballot *ballot.Ballot // nil = it has none
	needed rights         // for the places that Token reaches

	isAtBoxOffice bool // the visitor has no way to pay
	isFeeShared   bool // the open cart has a fee per order, and a choice here adds nothing to it
}

// Facts returns what the page says of the show.
func (p *eventPage) Facts(w *i18n.Words) about { return aboutOf(w, p.Event) }

// OnlyArea returns the area of an event that has no other places; nil = the buyer has a choice.
func (p *eventPage) OnlyArea() *catalog.Part {
	if p.HasSeats() || len(p.Areas) != 1 {
		return nil
	}
	return &p.Areas[0]
}

// lastMinutes is how long before a sale its buttons work, so that a buyer who waits for it need not reload the page.
const lastMinutes = 5 * time.Minute

// IsEarly reports whether the page only shows places and prices, since the sale is still some time away.
func (p *eventPage) IsEarly() bool { return p.OpensAt != nil && time.Until(*p.OpensAt) > lastMinutes }

// Closed returns the key of the text that says why nothing can be bought; "" = it can.
func (p *eventPage) Closed() string {
	switch {
	case p.IsCancelled():
		return "why_event_cancelled"
	case p.IsOver():
		return "over"
	case len(p.TicketTypes) > 0 && len(p.Types) == 0 && len(p.Event.Types(true)) > 0:
		return "members_only"
	case len(p.TicketTypes) > 0 && len(p.Types) == 0 && len(p.Event.Types(false, catalog.HiddenTypes)) > 0:
		return "code_only"
	case len(p.TicketTypes) > 0 && len(p.Types) == 0:
		return "season_only"
	case !p.OnSale(), p.HasClosed():
		return "not_on_sale"
	case p.isAtBoxOffice:
		return "at_box_office"
	}
	return ""
}

func (v *visit) showEvent(event *catalog.Event) error {
	r, err := v.rightsAt(event)
	if err != nil {
		return err
	}
	page := &eventPage{Event: event, rights: r}
	page.Types, page.Usual = event.Types(r.IsMember, r.opened()...), event.UsualType(r.IsMember, r.opened()...)
	reach, needed, err := v.reach(event, &r)
	if err != nil {
		return err
	}
	if page.Ballot, err = v.ballotOf(event); err != nil {
		return err
	}
	if b := page.Ballot; b != nil && b.Phase != ballot.Drawn && !v.hasAllotment(event) {
		return v.showBallot(b)
	}
	page.needed, page.OpensAt, page.RestOpensAt = needed, reach.OpensAt, reach.RestOpensAt
	if page.Gift, err = v.readGift(event); err != nil {
		return err
	}
	var places *client.Availability
	if event.OnSale() {
		if places, err = v.Catalog.Places(v.r.Context(), event, reach.OnSale...); err != nil {
			return err
		}
		page.Left, page.Device = catalog.StockOf(places), v.offerDevice(v.r, v.r.URL.Path+"/news", "seats_push")
	}
	if page.List, err = v.waitingListOf(page, reach.OnSale); err != nil {
		return err
	}
	event.MaxPlacesPerHold = cmp.Or(r.ownLimit(), event.MaxPlacesPerHold) // in this copy
	if page.About, err = v.describe(v.r.Context(), v.Words, event, places); err != nil {
		return err
	}
	if page.Also, err = v.alsoWent(event.Key()); err != nil {
		return err
	}
	if page.IsExtra, err = v.Catalog.IsExtra(v.r.Context(), event); err != nil {
		return err
	}
	return v.showChoice(page, event.TitleIn(v.Lang), reach.Allotments...)
}

// showChoice shows a page on which places are chosen. The cluster is asked for no more than the seat map's token.
func (v *visit) showChoice(page *eventPage, title string, allotments ...string) error {
	next, err := v.purchasesOf(v.cookie(cookies.Purchase.Name), page.needed.purpose())
	if err != nil {
		return err
	}
	v.setCookie(cookies.Purchase.At(v.r.URL.Path), next.names)
	page.Name, page.Carts, page.Chart = next.name, next.carts, page.NamedIn(v.Lang)
	page.Instead = v.r.FormValue("instead")
	if page.Exchange, _, err = v.readExchange(page.Instead, 0); err != nil {
		return err
	}
	if err := v.nameSeatsInCart(page, next.id); err != nil {
		return err
	}
	if page.Former, err = v.orderAt(v.r.FormValue("left")); err != nil {
		return err
	}
	if page.isAtBoxOffice = v.cannotPay(page.Event, page.Types, &page.rights); page.isAtBoxOffice {
		page.List = nil // its offers are paid online
	}
	if page.Closed() == "" {
		if page.Token, err = v.mapToken(page, next.id, allotments...); err != nil {
			return err
		}
	}
	shown := &view{Title: title, Data: page}
	// Waiting browsers come back spread over two minutes.
	if page.IsEarly() && time.Until(*page.OpensAt) < cookies.Purchase.Lasts {
		shown.Refresh = int((time.Until(*page.OpensAt) - lastMinutes + mathrand.N(2*time.Minute)).Seconds()) + soon
	}
	if page.Gift.isWrong() {
		return v.send(http.StatusUnprocessableEntity, "event", shown)
	}
	return v.send(http.StatusOK, "event", shown)
}

// usualUnpaid is how many places nodes let a token hold by default, unless the token names its own number.
const usualUnpaid = 2 * seatmap.DefaultPlacesInHold

// mapToken returns the token with which a seat map holds places for a purchase.
func (v *visit) mapToken(page *eventPage, buyer string, allotments ...string) (string, error) {
	const seconds = 3600
	request := client.BuyerTokenRequest{Buyer: buyer, Seconds: seconds, Allotments: allotments}
	if request.MaxPlacesPerHold = page.ownLimit(); page.ownLimit() == 0 && page.MaxPlacesPerHold > usualUnpaid {
		request.Places = page.MaxPlacesPerHold
	}
	token, err := v.Sale.Core.BuyerToken(v.r.Context(), page.Key(), request)
	if err != nil {
		return "", err
	}
	return token.Token, nil
}

// sendEvent sends the prices to the seat map. The map must not offer tickets of seasons, nor other buyers' types.
func (v *visit) sendEvent(event *catalog.Event) error {
	if !event.IsAnnounced() { // it has no prices
		return errNotFound
	}
	types, limit, err := v.mapTypes(event)
	if err != nil {
		return err
	}
	event.MaxPlacesPerHold = max(limit, event.MaxPlacesPerHold) // the page gives the map the exact limit
	event.TicketTypes = slices.DeleteFunc(slices.Clone(event.TicketTypes), func(t client.TicketType) bool {
		return !slices.Contains(types, t.Key)
	})
	return v.sendJSON(&event.Event)
}

// namedEvent reads the event that a path names.
func (v *visit) namedEvent() (*catalog.Event, error) {
	return v.Catalog.Event(v.r.Context(), v.r.PathValue("event"))
}

// event works like namedEvent, and returns the event as it is for this visitor: while its sale is open for a share of
// the visitors only, the others find it paused.
func (v *visit) event() (*catalog.Event, error) {
	event, err := v.namedEvent()
	if err == nil && event.OnSale() && !v.isAdmitted(event) {
		event.State = "paused" // in this copy
	}
	return event, err
}

// isAdmitted reports whether the visitor may buy at events in one step. The smallest share of their silent launches
// decides, and a share that cannot be read admits nobody.
func (v *visit) isAdmitted(events ...*catalog.Event) bool {
	least, key := shows.Everybody, ""
	for _, e := range events {
		if !e.IsLaunching {
			continue
		}
		percent, err := v.Catalog.Share(v.r.Context(), e) // a larger share counts at once
		if err != nil {
			v.Log.Warn("the share of a silent launch cannot be read", "error", err)
			return false
		}
		if percent < least {
			least, key = percent, e.Key()
		}
	}
	return least == shows.Everybody || shows.Admits(v.visitor(), key, least)
}

// extrasFor returns what the visitor can buy together with the dates of a cart.
func (v *visit) extrasFor(p *sale.Purchase) (all []*catalog.Event, _ error) {
	for _, l := range p.Chosen() {
		offers, err := v.extrasAt(l.Event)
		if err != nil {
			return nil, err
		}
		for _, offer := range offers {
			if !slices.ContainsFunc(all, func(e *catalog.Event) bool { return e.Key() == offer.Key() }) {
				all = append(all, offer)
			}
		}
	}
	return all, nil
}

// checkOffer refuses an extra that is not offered with a date of a cart: it may lack its prices, or have another
// currency. An extra for one evening gets that evening's date as its With.
func (v *visit) checkOffer(p *sale.Purchase, e *sale.Extra) error {
	for _, l := range p.Chosen() {
		offers, err := v.extrasAt(l.Event)
		if at := slices.IndexFunc(offers, func(offer *catalog.Event) bool { return offer.Key() == e.Event }); at >= 0 {
			if e.With = ""; offers[at].StartsAt != nil {
				e.With = l.Event
			}
			return nil
		} else if err != nil {
			return err
		}
	}
	return errNotFound
}

// extrasAt returns what the visitor can buy together with an event.
func (v *visit) extrasAt(key string) ([]*catalog.Event, error) {
	e, err := v.Catalog.Event(v.r.Context(), key)
	if err != nil {
		return nil, err
	}
	offers, err := v.Catalog.Extras(v.r.Context(), e)
	return slices.DeleteFunc(offers, func(offer *catalog.Event) bool { return !v.isAdmitted(offer) }), err
}

const visitorPurpose = "visitor"

// visitor names a browser by a cookie. The name is signed, so that a visitor cannot compute a name that is admitted.
func (v *visit) visitor() string {
	name := v.cookie(cookies.Visitor.Name)
	if _, valid := v.Keys.ReadLink(visitorPurpose, name); valid {
		return name
	}
	name = v.Keys.Link(visitorPurpose, rand.Text())
	v.setCookie(cookies.Visitor, name)
	return name
}
