package web

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/work"
	"github.com/parterre/parterre/httpapi/client"
)

// Buyers change a cart here, and get its places again after it has ended.

// cart reads a purchase for a button of its cart. It keeps what was typed, closes a payment page that is open, and
// gives the seats the ticket types that the form has chosen.
func (v *visit) cart() (*sale.Purchase, error) {
	p, err := v.purchase()
	if err != nil {
		return nil, err
	}
	v.keepTyped()
	if p.Step == sale.Pay {
		if err := v.Sale.BackToCart(v.r.Context(), p.ID); err != nil {
			return nil, err
		}
		if p, err = v.purchase(); err != nil {
			return nil, err
		}
	}
	types, err := v.newTypes(p)
	if err != nil || len(types) == 0 {
		return p, err
	}
	if err := v.Sale.EditCart(v.r.Context(), p.ID, sale.CartEdit{Types: types}); err != nil {
		return nil, err
	}
	return v.purchase()
}

// newTypes returns the seats for which the form chooses another ticket type. The form also names the type that its page
// showed, so that a second tab undoes nothing.
func (v *visit) newTypes(p *sale.Purchase) (types []client.SeatTicket, err error) {
	for _, place := range p.Places {
		shown, chosen, _ := strings.Cut(v.r.PostFormValue("type:"+place.Seat), ">")
		if place.Seat != "" && chosen != shown && chosen != place.Type {
			types = append(types, client.SeatTicket{Seat: place.Seat, Type: chosen})
		}
	}
	if len(types) == 0 {
		return nil, nil
	}
	event, err := v.Catalog.Event(v.r.Context(), p.Event)
	if err != nil {
		return nil, err
	}
	offered := typesFor(p, event)
	return slices.DeleteFunc(types, func(t client.SeatTicket) bool { return !slices.Contains(offered, t.Type) }), nil
}

// typesFor returns the ticket types among which the buyer of a cart can choose.
func typesFor(p *sale.Purchase, event *catalog.Event) []string {
	if p.IsSeason() {
		return nil
	}
	return event.Types(p.Request.IsMember)
}

// updateCart leads back to a cart whose ticket types were changed.
func (v *visit) updateCart(p *sale.Purchase) error {
	types, err := v.newTypes(p)
	return v.afterEdit(p, len(types) > 0, err)
}

func (v *visit) afterEdit(p *sale.Purchase, isRefused bool, err error) error {
	if err != nil {
		return err
	}
	if isRefused && p.Step == sale.Cart && !p.Busy {
		return v.goTo(v.Tickets.PathOf(p) + "?note=not_changed")
	}
	return v.goTo(v.Tickets.PathOf(p) + "#places")
}

// drop removes one place from a cart. The form names how many there were, so that a double click removes one.
func (v *visit) drop(p *sale.Purchase) error {
	label, ticketType := v.r.FormValue("place"), v.r.FormValue("type")
	had, _ := strconv.Atoi(v.r.FormValue("had")) // 0 for a seat or a table
	isIt := func(at client.Place) bool {
		return at.Seat+at.Table+at.Area == label && (at.Area == "" || at.Type == ticketType && at.Quantity == had)
	}
	i := slices.IndexFunc(p.Places, isIt)
	if i < 0 {
		return v.backTo(p, nil)
	}
	var edit sale.CartEdit
	switch at := &p.Places[i]; {
	case at.Seat != "":
		edit.Remove.Seats = []string{at.Seat}
	case at.Table != "":
		edit.Remove.Tables = []client.Table{{Table: at.Table}}
	default:
		edit.Remove.Areas = []client.AreaQuantity{{Area: at.Area, Quantity: 1, Type: at.Type}}
	}
	if err := v.Sale.EditCart(v.r.Context(), p.ID, edit); err != nil {
		return err
	}
	now, err := v.purchase()
	return v.afterEdit(now, err == nil && slices.ContainsFunc(now.Places, isIt), err)
}

// leave gives the places of a cart back, and leads to where others can be chosen. That page offers the old ones again.
func (v *visit) leave(p *sale.Purchase) error {
	if err := v.Sale.LeaveCart(v.r.Context(), p.ID); err != nil {
		return err
	}
	v.forgetCart(v.Tickets.PathOf(p))
	query := url.Values{"left": {v.Tickets.PathOf(p)}, "instead": {v.insteadOf(p)}}
	return v.goTo(withQuery((&orderPage{Order: &ticket.Order{Purchase: p}}).Choice(), query))
}

// CanBeHadAgain reports whether a cart has ended for no reason that would end it again.
func (p *orderPage) CanBeHadAgain() bool {
	harmless := []string{
		"", sale.ReasonNotPaid, sale.ReasonPaymentLost, sale.ReasonPaymentFailed, sale.ReasonPriceChanged,
		client.CodeHoldExpired,
	}
	return p.Step == work.Failed && len(p.Places) > 0 && p.Event.OnSale() && slices.Contains(harmless, p.Reason) &&
		!p.IsOffer() && // those places are the next person's
		(p.Request.Instead == "" || p.Instead != "") // else it would be no exchange any more
}

// again begins a purchase with the places and extras of a cart that has ended. Its id follows from the old one's, so
// that the button begins one purchase, however often it is pressed. The form has a secret if the old
// link may be in a stranger's mail.
func (v *visit) again(old *orderPage) error {
	if !old.CanBeHadAgain() {
		return v.backTo(old.Purchase, nil)
	}
	var events []*catalog.Event
	for _, key := range old.SeasonEvents() {
		e, err := v.Catalog.Event(v.r.Context(), key)
		if err != nil {
			return err
		}
		events = append(events, e)
	}
	if !v.isAdmitted(events...) { // the page says so
		return v.goTo(old.Choice())
	}
	id := sha256.Sum256([]byte(v.Keys.Link("again", old.ID) + v.r.PostFormValue("once")))
	p := &sale.Purchase{
		ID: base32.StdEncoding.EncodeToString(id[:])[:len(old.ID)], Event: old.Purchase.Event, Language: v.Lang,
		Origin: v.origin(),
	}
	p.Request.Pass, p.Request.IsMember = old.Request.Pass, v.isMember()
	if err := v.askForSame(p, old); err != nil {
		return err
	}
	offers, err := v.extrasWith(old.Event)
	if err != nil {
		return err
	}
	for _, e := range old.Extras {
		if slices.ContainsFunc(offers, func(offer *catalog.Event) bool { return offer.Key() == e.Event }) {
			e.Key, e.Hold = rand.Text(), ""
			p.Extras = append(p.Extras, e)
		}
	}
	if err := v.keepBuyer(old.ID); err != nil {
		return err
	}
	return v.begin(p)
}

// askForSame makes a purchase ask for the places of an earlier one, as far as its visitor may have their ticket types.
func (v *visit) askForSame(p *sale.Purchase, old *orderPage) error {
	code, err := v.Sale.FindCode(v.r.Context(), old.Code)
	if err != nil {
		return err
	}
	r, had := &p.Request, rights{IsMember: p.Request.IsMember, Code: code, Opens: code != nil}
	allowed := old.Event.Types(r.IsMember, had.opened()...)
	p.Code, p.GiftCard, r.InCodeAllotment = old.Code, old.GiftCard, old.Request.InCodeAllotment
	seats := &r.TypedSeats
	if was := old.Request.Season; was != nil {
		r.Season = &sale.SeasonRequest{Group: was.Group, Type: was.Type, Events: was.Events}
		seats = &r.Season.Seats
		if kept := old.Request.Allotments; len(kept) > 0 && strings.HasPrefix(kept[0], season.RenewalOf("")) {
			r.Allotments = kept
		}
	} else {
		had.Opens = had.Opens && r.InCodeAllotment
		reach, _, err := v.reach(old.Event, &had)
		if err != nil {
			return err
		}
		r.Allotments = reach.Allotments
	}
	for _, at := range old.Places {
		if r.Season == nil && !slices.Contains(allowed, at.Type) {
			at.Type = old.Event.UsualType(r.IsMember)
		}
		switch {
		case at.Seat != "":
			*seats = append(*seats, client.SeatTicket{Seat: at.Seat, Type: at.Type})
		case at.Table != "":
			r.Tables = append(r.Tables, client.Table{Table: at.Table, Type: at.Type})
		default:
			r.Areas = append(r.Areas, client.AreaQuantity{Area: at.Area, Quantity: at.Quantity, Type: at.Type})
		}
	}
	return nil
}

// insteadOf returns the path with which a purchase began to exchange another one; "" = it is no exchange, or
// staff began it, who may have mailed its link to a stranger.
func (v *visit) insteadOf(p *sale.Purchase) string {
	if p.Request.Instead == "" || p.Request.ByStaff {
		return ""
	}
	return v.Tickets.PathOf(&sale.Purchase{ID: p.Request.Instead, Edition: p.Request.InsteadEdition})
}

// purchaseAt reads the purchase whose page has a path; nil = there is none.
func (v *visit) purchaseAt(path string) (*sale.Purchase, error) {
	p, err := v.Sale.FindByLink(v.r.Context(), strings.TrimPrefix(path, "/o/"), 0)
	if errors.Is(err, sale.ErrNotFound) {
		err = nil
	}
	return p, err
}

// orderAt reads the order whose page has a path; nil = there is none.
func (v *visit) orderAt(path string) (*orderPage, error) {
	p, err := v.purchaseAt(path)
	if p == nil {
		return nil, err
	}
	return v.pageOf(p)
}
