package storefront

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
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
	for _, edit := range types {
		if err := v.Sale.EditCart(v.r.Context(), p.ID, edit); err != nil {
			return nil, err
		}
	}
	return v.purchase()
}

// newTypes returns an edit for each line with seats for which the form chooses another ticket type. The form also names
// the type that its page showed, so that a second tab undoes nothing.
func (v *visit) newTypes(p *sale.Purchase) (edits []sale.CartEdit, err error) {
	for _, l := range p.Chosen() {
		var types []client.SeatTicket
		for _, place := range l.Places {
			shown, chosen, _ := strings.Cut(v.r.PostFormValue(typeField(l, place.Seat)), ">")
			if place.Seat != "" && chosen != shown && chosen != place.Type {
				types = append(types, client.SeatTicket{Seat: place.Seat, Type: chosen})
			}
		}
		if len(types) == 0 {
			continue
		}
		event, err := v.Catalog.Event(v.r.Context(), l.Event)
		if err != nil {
			return nil, err
		}
		types = slices.DeleteFunc(types, func(t client.SeatTicket) bool { return !slices.Contains(typesFor(l, event), t.Type) })
		if len(types) > 0 {
			edits = append(edits, sale.CartEdit{Line: l.ID, Types: types})
		}
	}
	return edits, nil
}

// typesFor returns the ticket types among which the buyer of a line can choose.
func typesFor(l *sale.Line, event *catalog.Event) []string {
	if l.IsSeason() {
		return nil
	}
	return event.Types(l.IsMember)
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
	line := cmp.Or(v.r.FormValue("line"), sale.FirstLine)
	hasIt := func(p *sale.Purchase) bool {
		return p.Line(line) != nil && slices.ContainsFunc(p.Line(line).Places, isIt)
	}
	if !hasIt(p) {
		return v.backTo(p, nil)
	}
	l, edit := p.Line(line), sale.CartEdit{Line: line}
	if l.Count() == 1 && p.PlaceCount() > 1 {
		return v.removeLines(p, line)
	}
	switch at := &l.Places[slices.IndexFunc(l.Places, isIt)]; {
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
	return v.afterEdit(now, err == nil && hasIt(now), err)
}

// CanBeHadAgain reports whether a cart has ended for no reason that would end it again. Of several lines, the
// others can be had if one was lost.
func (p *orderPage) CanBeHadAgain() bool {
	harmless := []string{
		"", sale.ReasonNotPaid, sale.ReasonPaymentLost, sale.ReasonPaymentFailed, sale.ReasonPriceChanged,
		client.CodeHoldExpired,
	}
	isOnSale := slices.ContainsFunc(p.Chosen(), func(l *sale.Line) bool { return p.EventOf(l.Event).OnSale() })
	isHarmless := slices.Contains(harmless, p.Reason) || p.HasSeveral() && len(p.Refused) > 0
	return p.Step == jobs.Failed && p.PlaceCount() > 0 && isOnSale && isHarmless &&
		!p.IsOffer() && // those places are the next person's
		(p.Request.Instead == "" || p.Instead != "") // else it would be no exchange any more
}

// again begins a purchase with the places and extras of a cart that has ended. Its id follows from the form's secret.
// So the button begins one purchase, however often it is pressed, and the old link alone does not lead to that purchase.
func (v *visit) again(old *orderPage) error {
	if !old.CanBeHadAgain() {
		return v.backTo(old.Purchase, nil)
	}
	var events []*catalog.Event
	for _, key := range old.Dates() {
		events = append(events, old.EventOf(key))
	}
	if !v.isAdmitted(events...) { // the page says so
		return v.goTo(old.Choice())
	}
	id := sha256.Sum256([]byte(v.Keys.Link("again", old.ID) + cmp.Or(v.r.PostFormValue("once"), rand.Text())))
	p := &sale.Purchase{
		ID: base32.StdEncoding.EncodeToString(id[:])[:len(old.ID)], Event: old.Purchase.Event, Language: v.Lang,
		Origin: v.origin(),
	}
	p.Code, p.GiftCard = old.Code, old.GiftCard
	for i, was := range old.Chosen() {
		l := &sale.Line{ID: fmt.Sprintf("%.8s%d", p.ID, i), Event: was.Event}
		if err := v.askForSame(l, was, old); err != nil {
			return err
		}
		switch path, err := v.changedSubscription(l.Choice.Season); {
		case err != nil:
			return err
		case path != "" && old.IsSeason():
			return v.goTo(path)
		case path != "", !old.EventOf(l.Event).OnSale(): // the cart gets the other lines, and names this one
			l.HasEnded = true
		}
		p.Lines = append(p.Lines, l)
	}
	for i, e := range old.Extras() {
		if err := v.checkOffer(old.Purchase, &e); err == nil {
			p.Request.IsMember = v.isMember()
			p.AddExtra(fmt.Sprintf("%.8sx%d", p.ID, i), e)
		} else if !errors.Is(err, errNotFound) {
			return err
		}
	}
	v.isNameShared = !v.hasBegun(old.Purchase) // the sender of the old link may have passed the form on, too
	if err := v.keepBuyer(old.ID); err != nil {
		return err
	}
	return v.begin(p)
}

// askForSame makes a line ask for the places of an earlier one, as far as its visitor may have their ticket types.
func (v *visit) askForSame(l, before *sale.Line, old *orderPage) error {
	code, err := v.Sale.FindCode(v.r.Context(), old.Code)
	if err != nil {
		return err
	}
	r, had := &l.Choice, rights{IsMember: v.isMember(), Code: code, Opens: code != nil}
	r.Pass, r.IsMember, r.HasCodeRights, r.IsBeside = before.Pass, had.IsMember, before.HasCodeRights, before.IsBeside
	event := old.EventOf(before.Event)
	allowed := event.Types(r.IsMember, had.opened()...)
	if was := before.Choice.Season; was != nil {
		r.Season = &sale.SeasonRequest{ID: was.ID, Group: was.Group, Type: was.Type, Events: was.Events}
		if kept := before.Allotments; len(kept) > 0 && strings.HasPrefix(kept[0], season.Renewals) {
			r.Allotments = kept
		}
	} else {
		had.Opens = had.Opens && r.HasCodeRights
		reach, _, err := v.reach(event, &had)
		if err != nil {
			return err
		}
		r.Allotments, r.MaxPlacesPerHold = reach.Allotments, had.ownLimit()
	}
	for _, at := range before.Places {
		if r.Season == nil && !slices.Contains(allowed, at.Type) {
			at.Type = event.UsualType(r.IsMember)
		}
		r.AskFor(&at)
	}
	return v.wrapAgain(before, event, r)
}

// insteadOf returns the value of the field instead with which a purchase began to exchange another one; "" = it
// is no exchange, or this browser did not begin it. The value has the old order's link, and the exchange's own link may
// have been mailed or passed to a stranger.
func (v *visit) insteadOf(p *sale.Purchase) string {
	if p.Request.Instead == "" || p.Request.ByStaff {
		return ""
	}
	path := v.Tickets.PathOf(&sale.Purchase{ID: p.Request.Instead, Edition: p.Request.InsteadEdition})
	if !slices.Contains(v.exchangedOrders(), path) {
		return ""
	}
	return strings.TrimSuffix(path+","+p.Request.Exchanged, ",")
}

// purchaseAt reads the purchase whose page has a path; nil = there is none.
func (v *visit) purchaseAt(path string) (*sale.Purchase, error) {
	path, _, _ = strings.Cut(path, ",") // the tickets of an exchange follow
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
