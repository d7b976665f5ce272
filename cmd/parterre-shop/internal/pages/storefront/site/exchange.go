package site

import (
	"errors"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// NotExchanged is the note for tickets that cannot be exchanged any more.
const NotExchanged = "?note=not_exchanged"

// Exchange has the tickets that go back when new places are paid.
type Exchange struct {
	*sale.Plan
	Old     *OrderPage
	Shown   []ticket.Ticket  // without their add-ons
	Surplus sale.RefundSplit // of a cart
}

// ReadExchange reads the exchange that a value of the field instead names; nil = nothing goes back. old is nil if there
// is no such order. beganMillis is 0 for an exchange that has no cart yet.
func ReadExchange(v *Visit, instead string, beganMillis int64) (x *Exchange, old *OrderPage, err error) {
	old, err = OrderAt(v, instead)
	if err != nil {
		return nil, nil, err
	}
	if old == nil {
		return nil, nil, nil
	}

	_, key, _ := strings.Cut(instead, ",")
	request := sale.ChangeRequest{Kind: sale.ToExchange, Key: key, BeganMillis: beganMillis}
	plan, err := v.Sale.Plan(v.R.Context(), old.Purchase, request)
	if err != nil {
		return nil, nil, err
	}
	if errors.Is(plan.Err(), sale.ErrNoExchange) || errors.Is(plan.Err(), sale.ErrTicketsChanged) {
		return nil, old, nil
	}

	shown := old.Planned(plan.Tickets)
	if seats := slices.DeleteFunc(slices.Clone(shown), func(t ticket.Ticket) bool { return old.IsAddOn(&t) }); len(seats) > 0 {
		shown = seats
	}
	if len(shown) > 0 {
		x = &Exchange{Plan: plan, Old: old, Shown: shown}
	}
	return x, old, nil
}

// OfFirstDate returns a ticket for each old place. A season has the same places at all dates.
func (x *Exchange) OfFirstDate() []ticket.Ticket {
	return slices.DeleteFunc(slices.Clone(x.Shown), func(t ticket.Ticket) bool { return t.Of != x.Shown[0].Of })
}

// Places returns the names of the old places.
func (x *Exchange) Places() string {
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

// TypesAmong returns the type that each old place has among those of another event.
func (x *Exchange) TypesAmong(offered []string, usual string) (types []string) {
	for _, t := range x.OfFirstDate() {
		if !slices.Contains(offered, t.Type) {
			t.Type = usual
		}
		types = append(types, t.Type)
	}
	return types
}

// InsteadOf returns the value of the field instead with which a purchase began to exchange another one; "" = it
// is no exchange, or this browser did not begin it. The value has the old order's link, and the exchange's own link may
// have been mailed or passed to a stranger.
func InsteadOf(v *Visit, p *sale.Purchase) string {
	if p.Request.Instead == "" || p.Request.ByStaff {
		return ""
	}
	path := v.Tickets.PathOf(&sale.Purchase{ID: p.Request.Instead, Edition: p.Request.InsteadEdition})
	if !slices.Contains(exchangedOrders(v), path) {
		return ""
	}
	return strings.TrimSuffix(path+","+p.Request.Exchanged, ",")
}

// View returns the plan as a cart shows it. A stranger may have the cart's link, so it does not say what else the old
// order has.
func (x *Exchange) View() *ticket.PlanView {
	view := x.Old.Describe(x.Plan)
	view.Stays = nil
	if x.Old.Outstanding > 0 {
		view.Say(x.Old.T("exchange_unpaid"))
	}
	return view
}

// ToBack returns a text that says where a cart's surplus goes, or "".
func (x *Exchange) ToBack() string {
	if x.Old.Payer != "" && x.Surplus.Total() > 0 {
		return x.Old.T("refunded_payer")
	}
	return x.Old.TellWays(x.Surplus)
}
