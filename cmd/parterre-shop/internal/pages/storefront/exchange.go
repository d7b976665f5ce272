package storefront

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
	"github.com/parterre/parterre/httpapi/client"
)

// An exchange goes from page to page in the field instead: the path of the old order, and after a comma the key of
// its tickets. A path alone means all tickets of the order's first date.

// exchangeForm offers the tickets of one date. A season is exchanged whole.
type exchangeForm struct {
	Line    *sale.Line
	Of      *catalog.Event
	Tickets []ticket.Ticket
}

// IsWhole reports whether the buyer has no tickets to choose from.
func (f exchangeForm) IsWhole() bool { return f.Line.IsSeason() || len(f.Tickets) == 1 }

// Exchangeable returns a form for each date or season that has tickets which its buyer can exchange.
func (p *orderPage) Exchangeable() (forms []exchangeForm) {
	for i, l := range p.Chosen() {
		isOther := func(t ticket.Ticket) bool { return !l.GoesWith(p.LineOf(t.Name)) }
		isBarred := func(t ticket.Ticket) bool {
			return !t.CanExchange() || t.IsUsed || t.Of.Kind.IsUntaxed() || len(p.PassedOn[l.ID]) > 0
		}
		all := slices.DeleteFunc(slices.Clone(p.Tickets), isOther)
		open := slices.DeleteFunc(slices.Clone(all), isBarred)
		if len(open) > 0 && slices.IndexFunc(p.Chosen(), l.GoesWith) == i && (!l.IsSeason() || len(open) == len(all)) {
			forms = append(forms, exchangeForm{l, open[0].Of, open})
		}
	}
	return forms
}

// chooseInstead leads from the ticked tickets to where new ones are chosen.
func (v *visit) chooseInstead(page *orderPage) error {
	chosen := ticket.Only(page.Tickets, v.r.Form["ticket"])
	if len(chosen) == 0 {
		return v.goTo(page.Path + noneTicked)
	}
	x, err := v.Sale.PlanExchange(v.r.Context(), page.Purchase, ticket.Names(chosen))
	if errors.Is(err, sale.ErrPartOfSeason) {
		return v.goTo(page.Path + "?note=exchange_whole")
	}
	if errors.Is(err, sale.ErrNoExchange) || chosen[0].Of.IsBound {
		return v.goTo(page.Path + notExchanged)
	} else if err != nil {
		return err
	}
	to, fragment := chosen[0].Of.Path(), ""
	switch r := page.LineOf(chosen[0].Name).Choice.Season; {
	case r != nil:
		to = r.Path()
	case v.r.FormValue("for") == "date":
		to, fragment = chosen[0].Of.ShowPath(), "#dates"
	case v.r.FormValue("for") == "show":
		to = "/"
	}
	return v.goTo(withQuery(to, url.Values{"instead": {page.Path + "," + x.Key()}}) + fragment)
}

// notExchanged is the note for tickets that cannot be exchanged any more.
const notExchanged = "?note=not_exchanged"

// withInstead returns an address at which the request's exchange goes on.
func (v *visit) withInstead(path string) string {
	return withQuery(path, url.Values{"instead": {v.r.FormValue("instead")}})
}

// exchange has the tickets that go back when new places are paid.
type exchange struct {
	*sale.Exchange
	Old    *orderPage
	Shown  []ticket.Ticket
	ToBack string // says where a cart's surplus goes
}

// readExchange reads the exchange that a value of the field instead names; nil = nothing goes back. old is nil if there
// is no such order. beganMillis is 0 for an exchange that has no cart yet.
func (v *visit) readExchange(instead string, beganMillis int64) (x *exchange, old *orderPage, err error) {
	if old, err = v.orderAt(instead); old == nil {
		return nil, nil, err
	}
	_, key, _ := strings.Cut(instead, ",")
	plan, err := v.Sale.PlanExchangeSince(v.r.Context(), old.Purchase, key, beganMillis)
	if errors.Is(err, sale.ErrNoExchange) {
		return nil, old, nil
	} else if err != nil {
		return nil, nil, err
	}
	if shown := ticket.Only(old.Tickets, plan.Names()); len(shown) > 0 {
		x = &exchange{Exchange: plan, Old: old, Shown: shown}
	}
	return x, old, nil
}

// exchangeIn returns the exchange that paying a cart would make; nil = none.
func (v *visit) exchangeIn(p *sale.Purchase) (*exchange, error) {
	ctx := v.r.Context()
	if isLost, err := v.Sale.HasLostExchange(ctx, p); isLost || err != nil || p.Request.Instead == "" {
		return nil, err
	}
	old, err := v.Sale.Find(ctx, p.Request.Instead)
	if err != nil {
		return nil, err
	}
	x, _, err := v.readExchange(v.Tickets.PathOf(old)+","+p.Request.Exchanged, p.Created)
	if x == nil {
		return nil, err
	}
	ways, err := v.Sale.WaysBack(ctx, old, p.Surplus())
	x.ToBack = x.Old.TellWays(ways)
	return x, err
}

// OfFirstDate returns a ticket for each old place. A season has the same places at all dates.
func (x *exchange) OfFirstDate() []ticket.Ticket {
	return slices.DeleteFunc(slices.Clone(x.Shown), func(t ticket.Ticket) bool { return t.Of != x.Shown[0].Of })
}

// Places returns the names of the old places.
func (x *exchange) Places() string {
	var names []string
	for _, t := range x.OfFirstDate() {
		names = append(names, t.PlaceName)
	}
	text := strings.Join(names, ", ")
	if begins := x.Shown[0].Of.StartsAt; len(names) == len(x.Shown) && begins != nil {
		text += " (" + x.Old.ShortDay(begins) + ")"
	}
	return text
}

// types returns the type that each old place has among those of another event.
func (x *exchange) types(offered []string, usual string) (types []string) {
	for _, t := range x.OfFirstDate() {
		if !slices.Contains(offered, t.Type) {
			t.Type = usual
		}
		types = append(types, t.Type)
	}
	return types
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
		types = p.Exchange.types(p.Types, p.Usual)
	} else if len(p.Types) == 0 && (p.IsGoods() || p.IsExtra) {
		return 1
	}
	return len(slices.DeleteFunc(types, func(t string) bool { return t != ticketType }))
}

// replace makes a new purchase the exchange that the request names, if any. note is an address that says why the
// tickets cannot be exchanged; "" = they can.
func (v *visit) replace(p *sale.Purchase) (x *exchange, note string, err error) {
	instead := v.r.FormValue("instead")
	if instead == "" {
		return nil, "", nil
	}
	x, old, err := v.readExchange(instead, 0)
	switch {
	case old == nil || old.SoldAt == 0:
		return nil, "", cmp.Or(err, errNotFound)
	case x == nil:
		return nil, old.Path + notExchanged, nil
	case slices.ContainsFunc(x.Shown, func(t ticket.Ticket) bool { return !t.CanExchange() }):
		return nil, "", errNotFound
	case slices.ContainsFunc(x.Shown, func(t ticket.Ticket) bool { return t.IsUsed }):
		return nil, x.Old.Path + "?note=already_inside", nil
	}
	p.Replace(x.Old.Purchase, x.Exchange)
	v.keepExchanged(x.Old.Path)
	return x, "", nil
}

// keepTypes gives the seats of a new cart the types of the old tickets, if the buyer has picked as many on the map and
// has chosen no type there.
func (v *visit) keepTypes(id string, x *exchange) error {
	p, err := v.Sale.Find(v.r.Context(), id)
	if err != nil || p.Step != sale.Cart || p.IsSeason() {
		return err
	}
	event, err := v.Catalog.Event(v.r.Context(), p.Event)
	if err != nil {
		return err
	}
	l, usual := p.Lines[0], event.UsualType(p.Request.IsMember)
	types := x.types(event.Types(l.IsMember), usual)
	isOwnChoice := func(at client.Place) bool { return at.Seat == "" || at.Type != usual }
	if len(types) != len(l.Places) || slices.ContainsFunc(l.Places, isOwnChoice) {
		return nil
	}
	var edit sale.CartEdit
	for i, kind := range types {
		if kind != usual {
			edit.Types = append(edit.Types, client.SeatTicket{Seat: l.Places[i].Seat, Type: kind})
		}
	}
	if len(edit.Types) == 0 {
		return nil
	}
	return v.Sale.EditCart(v.r.Context(), id, edit)
}
