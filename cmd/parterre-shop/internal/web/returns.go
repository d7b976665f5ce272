package web

import (
	"errors"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/ticket"
)

// A return and an exchange say first what they do, and how much money goes back.

// returnPage asks before tickets are returned.
type returnPage struct {
	*orderPage
	Chosen []ticket.Ticket
	Back   int64
}

// askAboutReturn shows what returning the ticked tickets would do.
func (v *visit) askAboutReturn(page *orderPage) (err error) {
	if v.r.FormValue("ticket") == "" {
		return v.goTo(page.Path + noneTicked)
	}
	names := page.whole(v.r.Form["ticket"])
	if !page.CanReturn || len(names) == 0 {
		return v.backTo(page.Purchase, nil)
	}
	asked, title := &returnPage{orderPage: page, Chosen: ticket.Only(page.Tickets, names)}, v.T("return_ask")
	if slices.ContainsFunc(asked.Chosen, func(t ticket.Ticket) bool { return t.IsUsed }) {
		return v.goTo(page.Path + "?note=already_inside")
	}
	if len(names) > 1 {
		title = v.T("return_ask_many", len(names))
	}
	if asked.Back, err = v.Sale.Worth(v.r.Context(), page.Purchase, names); err != nil {
		return err
	}
	return v.show("return", title, asked)
}

// giveBack returns the tickets that the buyer has ticked.
func (v *visit) giveBack(page *orderPage) (err error) {
	if v.r.FormValue("ticket") == "" {
		return v.goTo(page.Path + noneTicked)
	}
	tickets := page.whole(v.r.Form["ticket"])
	if page.CanReturn && len(tickets) > 0 {
		err = v.Sale.ReturnTickets(v.r.Context(), page.Purchase, tickets)
	}
	if errors.Is(err, sale.ErrTicketUsed) {
		return v.goTo(page.Path + "?note=already_inside")
	}
	if errors.Is(err, sale.ErrCardUsed) {
		return v.goTo(page.Path + "?note=gift_used")
	}
	return v.backTo(page.Purchase, err)
}

// noneTicked is the note for a form that came without a ticket.
const noneTicked = "?note=none_ticked"

// exchange is what goes back when new places are paid.
type exchange struct{ Places, Back string }

// OwnPlaces returns the names of the places that an exchange takes back. Extras are not among them.
func (p *orderPage) OwnPlaces() (names []string) {
	for _, t := range p.Returnable() {
		if slices.Contains(p.SeasonEvents(), t.Event) {
			names = append(names, t.PlaceName)
		}
	}
	return names
}

// HasUsedPlace reports whether a ticket that an exchange would take back was scanned.
func (p *orderPage) HasUsedPlace() bool {
	isUsed := func(t ticket.Ticket) bool { return t.IsUsed && slices.Contains(p.SeasonEvents(), t.Event) }
	return slices.ContainsFunc(p.Tickets, isUsed)
}

// exchangeIn describes the exchange that paying a cart would make; nil = none.
func (v *visit) exchangeIn(p *sale.Purchase) (*exchange, error) {
	if isLost, err := v.Sale.HasLostExchange(v.r.Context(), p); isLost || err != nil || p.Request.Instead == "" {
		return nil, err
	}
	old, err := v.Sale.Find(v.r.Context(), p.Request.Instead)
	if err != nil {
		return nil, err
	}
	return v.exchangeOf(v.Tickets.PathOf(old))
}

// exchangeOf describes the exchange of the order at a path; nil = there is no such order, or nothing is left of it.
func (v *visit) exchangeOf(path string) (*exchange, error) {
	old, err := v.orderAt(path)
	if old == nil || err != nil {
		return nil, err
	}
	places := old.OwnPlaces()
	if len(places) == 0 {
		return nil, nil
	}
	back, err := v.Sale.Worth(v.r.Context(), old.Purchase, nil)
	what := strings.Join(places, ", ")
	if !old.IsSeason() && old.Event.StartsAt != nil {
		what += " (" + v.ShortDay(old.Event.StartsAt) + ")"
	}
	return &exchange{what, v.Money(back, old.Currency)}, err
}
