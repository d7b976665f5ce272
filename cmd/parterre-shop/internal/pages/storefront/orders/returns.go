package orders

import (
	"errors"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// A return says first what it does, and how much money goes back.

// returnPage asks before tickets are returned.
type returnPage struct {
	*orderPage
	Chosen []ticket.Ticket
	Back   int64
	Ways   sale.Ways
}

// askAboutReturn shows what returning the ticked tickets would do.
func askAboutReturn(v *site.Visit, page *orderPage) (err error) {
	if v.R.FormValue("ticket") == "" {
		return v.GoTo(page.Path + noneTicked)
	}
	names := page.whole(v.R.Form["ticket"])
	err = v.Tickets.CheckLine(v.R.Context(), page.Order, v.R.Form["ticket"])
	if err != nil || !page.CanReturn || len(names) == 0 {
		return site.BackTo(v, page.Purchase, err)
	}
	asked, title := &returnPage{orderPage: page, Chosen: ticket.Only(page.Tickets, names)}, v.T("return_ask")
	if slices.ContainsFunc(asked.Chosen, func(t ticket.Ticket) bool { return t.IsUsed }) {
		return v.GoTo(page.Path + "?note=already_inside")
	}
	if len(names) > 1 {
		title = v.T("return_ask_many", len(names))
	}
	if asked.Back, err = v.Sale.Worth(v.R.Context(), page.Purchase, names); err != nil {
		return err
	}
	if asked.Ways, err = v.Sale.WaysBack(v.R.Context(), page.Purchase, asked.Back); err != nil {
		return err
	}
	asked.Back = asked.Ways.Total() // a bank may have taken back what paid for an exchange
	return pages.Show(v, "return", title, asked)
}

// giveBack returns the tickets that the buyer has ticked.
func giveBack(v *site.Visit, page *orderPage) (err error) {
	if v.R.FormValue("ticket") == "" {
		return v.GoTo(page.Path + noneTicked)
	}
	tickets := page.whole(v.R.Form["ticket"])
	hasGrown := slices.ContainsFunc(tickets, func(name string) bool { return !slices.Contains(v.R.Form["ticket"], name) })
	if v.R.FormValue("asked") != "" && hasGrown { // its date's own returns have closed since
		return askAboutReturn(v, page)
	}
	if page.CanReturn && len(tickets) > 0 {
		alone := ticket.Names(slices.DeleteFunc(slices.Clone(page.Tickets), needsWholePlace))
		err = v.Tickets.Return(v.R.Context(), page.Order, tickets, alone...)
	} else {
		err = v.Tickets.CheckLine(v.R.Context(), page.Order, v.R.Form["ticket"]) // it may have shrunk since the question
	}
	if errors.Is(err, sale.ErrTicketUsed) {
		return v.GoTo(page.Path + "?note=already_inside")
	}
	if errors.Is(err, sale.ErrCardUsed) {
		return v.GoTo(page.Path + "?note=gift_used")
	}
	return site.BackTo(v, page.Purchase, err)
}

// noneTicked is the note for a form that came without a ticket.
const noneTicked = "?note=none_ticked"

// IsWholeReturnable reports whether no ticket of the chosen places is past its deadline.
func (p *orderPage) IsWholeReturnable() bool {
	isLate := func(t ticket.Ticket) bool { return !t.CanReturn() && slices.Contains(p.Dates(), t.Event) }
	return !slices.ContainsFunc(p.Tickets, isLate)
}

// HasOneDeadline reports whether the page's deadline is true for all its tickets.
func (p *orderPage) HasOneDeadline() bool { return p.HasOnlyDeadline(p.Until) }

// places returns the tickets that can be returned, grouped by place. A season's place is the same at all events.
func (p *orderPage) places() [][]ticket.Ticket {
	var places [][]ticket.Ticket
	number, count := map[string]int{}, map[string]int{}
	for _, t := range p.Tickets {
		l := p.LineOf(t.Name)
		if !t.CanReturn() || !t.IsOpened() && slices.Contains(p.PassedOn[l.ID], t.Place) {
			continue
		}
		name := t.Name
		if l.IsSeason() {
			at := l.ID + " " + t.Event + " " + t.Place
			count[at]++ // standing places have one name
			name = fmt.Sprint(l.ID, " ", t.Place, "/", count[at])
		}
		if _, known := number[name]; !known {
			number[name] = len(places)
			places = append(places, nil)
		}
		places[number[name]] = append(places[number[name]], t)
	}
	return places
}

// Returnable returns a ticket for each place that can be returned, and each ticket that can be returned alone.
func (p *orderPage) Returnable() (tickets []ticket.Ticket) {
	for _, of := range p.places() {
		first := slices.IndexFunc(of, needsWholePlace)
		for i := range of {
			if i == first || of[i].IsOpened() {
				tickets = append(tickets, of[i])
			}
		}
	}
	return tickets
}

// needsWholePlace reports whether a ticket can be returned only with the other tickets of its place.
func needsWholePlace(t ticket.Ticket) bool { return !t.IsOpened() }

// whole returns those of the given tickets that can be returned, and the tickets that must be returned with them.
func (p *orderPage) whole(tickets []string) (all []string) {
	for _, of := range p.places() {
		if ticked := ticket.Only(of, tickets); !slices.ContainsFunc(ticked, needsWholePlace) {
			of = ticked
		}
		all = append(all, ticket.Names(of)...)
	}
	return all
}
