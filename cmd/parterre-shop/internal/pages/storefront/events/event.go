package events

import (
	"cmp"
	mathrand "math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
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
	Exchange *site.Exchange
	Former   *site.OrderPage // a cart that the buyer has just left
	IsExtra  bool            // it is sold by a form, without a map
	// OpensAt is when the sale begins for this visitor, and RestOpensAt when the sale of further places begins; nil = it
	// has.
	OpensAt, RestOpensAt *time.Time
	Left                 *catalog.Stock // for this visitor
	Device               *site.DeviceOffer
	Season               *season.Season        // nil = it is one event
	About                *listing.Event        // for search engines; nil = it is nothing for them
	Also                 []*catalog.Production // that its buyers went to
	Gift                 *giftForm             // nil = it is no gift card
	site.Rights
	List   *waitingList   // nil = none is offered
	Ballot *ballot.Ballot // nil = it has none
	Room   *client.Room   // in which buyers gather before a sale or release; nil = none
	needed site.Rights    // for the places that Token reaches

	isAtBoxOffice bool // the visitor has no way to pay
	isFeeShared   bool // the open cart has a fee per order, and a choice here adds nothing to it
}

// Facts returns what the page says of the show.
func (p *eventPage) Facts(w *i18n.Words) site.About { return site.AboutOf(w, p.Event) }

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

func (a *area) showEvent(v *site.Visit, event *catalog.Event) error {
	r, err := site.RightsAt(v, event)
	if err != nil {
		return err
	}
	page := &eventPage{Event: event, Rights: r}
	page.Types, page.Usual = event.Types(r.IsMember, r.Opened()...), event.UsualType(r.IsMember, r.Opened()...)
	reach, needed, err := site.ReachAt(v, event, &r)
	if err != nil {
		return err
	}
	if page.Ballot, err = site.BallotOf(v, event); err != nil {
		return err
	}
	if b := page.Ballot; b != nil && b.Phase != ballot.Drawn && !site.HasAllotment(v, event) {
		return a.showBallot(v, b)
	}
	page.needed, page.OpensAt, page.RestOpensAt = needed, reach.OpensAt, reach.RestOpensAt
	page.Room = gatheringRoom(v, event)
	if page.Gift, err = readGift(v, event); err != nil {
		return err
	}
	var places *client.Availability
	if event.OnSale() {
		if places, err = v.Catalog.Places(v.R.Context(), event, reach.OnSale...); err != nil {
			return err
		}
		page.Left = catalog.StockOf(places)
		page.Device = site.OfferDevice(v.Server, v.R, v.R.URL.Path+"/news", "seats_push")
	}
	if page.List, err = waitingListOf(v, page, reach.OnSale); err != nil {
		return err
	}
	event.MaxPlacesPerHold = cmp.Or(r.OwnLimit(), event.MaxPlacesPerHold) // in this copy
	if page.About, err = site.Describe(v.Server, v.R.Context(), v.Words, event, places); err != nil {
		return err
	}
	page.Also = v.Also.WentTo(v.R.Context(), v.Catalog, event.ShowScope())
	if page.IsExtra, err = v.Catalog.IsExtra(v.R.Context(), event); err != nil {
		return err
	}
	return showChoice(v, page, event.TitleIn(v.Lang), reach.Allotments...)
}

// gatheringRoom returns an event's waiting room if it is for everybody, and the room or its sale is still to open, as
// before a second release. Otherwise, or if the room is unknown, it returns nil: a choice of places leads to the room.
func gatheringRoom(v *site.Visit, event *catalog.Event) *client.Room {
	if event.IsCancelled() || event.IsOver() || event.HasClosed() || event.State == "closed" {
		return nil
	}
	room := v.Catalog.Room(v.R.Context(), event)
	if room == nil || room.Join == "invitation" {
		return nil
	}
	if room.Phase == "before" || room.Phase == "pre_queue" || room.Phase == "sale_not_open" && room.SaleOpensAt != nil {
		return room
	}
	return nil
}

// showChoice shows a page on which places are chosen. The cluster is asked for no more than the seat map's token.
func showChoice(v *site.Visit, page *eventPage, title string, allotments ...string) error {
	next, err := purchasesOf(v, v.Cookie(cookies.Purchase.Name), page.needed.Purpose())
	if err != nil {
		return err
	}
	v.SetCookie(cookies.Purchase.At(v.R.URL.Path), next.names)
	page.Name, page.Carts, page.Chart = next.name, next.carts, page.NamedIn(v.Lang)
	page.Instead = v.R.FormValue("instead")
	if page.Exchange, _, err = site.ReadExchange(v, page.Instead, 0); err != nil {
		return err
	}
	if err := nameSeatsInCart(v, page, next.id); err != nil {
		return err
	}
	if page.Former, err = site.OrderAt(v, v.R.FormValue("left")); err != nil {
		return err
	}
	page.isAtBoxOffice = cannotPay(v, page.Event, page.Types, &page.Rights)
	if page.isAtBoxOffice {
		page.List = nil // its offers are paid online
	}
	if page.Closed() == "" {
		if page.Token, err = mapToken(v, page, next.id, allotments...); err != nil {
			return err
		}
	}
	shown := &site.View{Title: title, Data: page}
	// Waiting browsers come back spread over two minutes.
	if page.IsEarly() && time.Until(*page.OpensAt) < cookies.Purchase.Lasts {
		wait := time.Until(*page.OpensAt) - lastMinutes + mathrand.N(2*time.Minute)
		shown.Refresh = int(wait.Seconds()) + site.RefreshSoon
	}
	if page.Gift.isWrong() {
		return pages.Send(v, http.StatusUnprocessableEntity, "event", shown)
	}
	return pages.Send(v, http.StatusOK, "event", shown)
}

// usualUnpaid is how many places nodes let a token hold by default, unless the token names its own number.
const usualUnpaid = 2 * seatmap.DefaultPlacesInHold

// mapToken returns the token with which a seat map holds places for a purchase.
func mapToken(v *site.Visit, page *eventPage, buyer string, allotments ...string) (string, error) {
	const seconds = 3600
	request := client.BuyerTokenRequest{Buyer: buyer, Seconds: seconds, Allotments: allotments}
	request.MaxPlacesPerHold = page.OwnLimit()
	if page.OwnLimit() == 0 && page.MaxPlacesPerHold > usualUnpaid {
		request.Places = page.MaxPlacesPerHold
	}
	token, err := v.Sale.Core.BuyerToken(v.R.Context(), page.Key(), request)
	if err != nil {
		return "", err
	}
	return token.Token, nil
}

// sendEvent sends the prices to the seat map. The map must not offer tickets of seasons, nor other buyers' types.
func sendEvent(v *site.Visit, event *catalog.Event) error {
	if !event.IsAnnounced() { // it has no prices
		return site.ErrNotFound
	}
	types, limit, err := site.MapTypes(v, event)
	if err != nil {
		return err
	}
	event.MaxPlacesPerHold = max(limit, event.MaxPlacesPerHold) // the page gives the map the exact limit
	event.TicketTypes = slices.DeleteFunc(slices.Clone(event.TicketTypes), func(t client.TicketType) bool {
		return !slices.Contains(types, t.Key)
	})
	return v.SendJSON(&event.Event)
}

// readEvent works like site.NamedEvent, and returns the event as it is for this visitor: while its sale is open for a
// share of the visitors only, the others find it paused.
func readEvent(v *site.Visit) (*catalog.Event, error) {
	event, err := site.NamedEvent(v)
	if err == nil && event.OnSale() && !site.IsAdmitted(v, event) {
		event.State = "paused" // in this copy
	}
	return event, err
}

// cannotPay works like site.IsAtBoxOffice for a visitor, who may pay with a code, a gift card or the tickets of an
// exchange.
func cannotPay(v *site.Visit, e *catalog.Event, types []string, r *site.Rights) bool {
	return r.Code == nil && r.GiftCard == nil && v.R.FormValue("instead") == "" && site.IsAtBoxOffice(v.Server, e, types)
}

// FeeToPay returns the fee per order that a choice on this page will bear.
func (p *eventPage) FeeToPay() int64 {
	if p.Season == nil && (p.isFeeShared || p.Exchange != nil && p.Exchange.WaivesFee) {
		return 0
	}
	return p.OrderFee()
}

// Wanted returns with how many places of a ticket type the form begins. An exchange begins with its old tickets.
func (p *eventPage) Wanted(ticketType string) int {
	types := []string{p.Usual, p.Usual}
	if p.Exchange != nil {
		types = p.Exchange.TypesAmong(p.Types, p.Usual)
	} else if len(p.Types) == 0 && (p.IsGoods() || p.IsExtra) {
		return 1
	}
	return len(slices.DeleteFunc(types, func(t string) bool { return t != ticketType }))
}

// nameSeatsInCart gives the page of an event the seats and tables that the browser's open cart has there, and
// notes whether that cart bears the fee already.
func nameSeatsInCart(v *site.Visit, page *eventPage, next string) error {
	if v.LastCart() == nil {
		return nil
	}
	cart, err := site.OpenCart(v, &sale.Purchase{ID: next})
	if err != nil {
		return err
	}
	if cart == nil {
		return nil
	}

	for _, l := range cart.Chosen() {
		for _, at := range l.Places {
			if at.Area == "" && slices.Contains(l.Events(), page.Key()) {
				page.InCart = ticket.Join(", ", page.InCart, page.PlaceName(v.Words, at.Seat+at.Table, false).Name)
			}
		}
	}

	shown, err := site.PageOf(v, cart)
	if err != nil {
		return err
	}
	fee, err := site.SharedFee(v, shown, nil, page.Event)
	if err != nil {
		return err
	}
	page.OpenCart = shown.Path
	page.isFeeShared = fee >= page.OrderFee() && page.Instead == "" // an exchange is a cart of its own
	return nil
}

// MinBuyers returns how many buyers the other events on an event's page have in common with it.
func (*eventPage) MinBuyers() int { return listing.MinBuyers }

// sendReminder sends the beginning of an event's sale for the visitor's calendar.
func sendReminder(v *site.Visit, e *catalog.Event) error {
	r, err := site.RightsAt(v, e)
	if err != nil {
		return err
	}
	reach, _, err := site.ReachAt(v, e, &r)
	if err != nil {
		return err
	}
	if reach.OpensAt == nil || !e.IsAnnounced() {
		return v.GoTo(e.Path())
	}
	return v.SendFile("text/calendar; charset=utf-8", v.Tickets.Reminder(v.Words, e, *reach.OpensAt), nil)
}
