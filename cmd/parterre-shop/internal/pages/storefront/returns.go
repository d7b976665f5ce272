package storefront

import (
	"errors"
	"slices"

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
func (v *visit) askAboutReturn(page *orderPage) (err error) {
	if v.r.FormValue("ticket") == "" {
		return v.goTo(page.Path + noneTicked)
	}
	names := page.whole(v.r.Form["ticket"])
	err = v.Tickets.CheckLine(v.r.Context(), page.Order, v.r.Form["ticket"])
	if err != nil || !page.CanReturn || len(names) == 0 {
		return v.backTo(page.Purchase, err)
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
	if asked.Ways, err = v.Sale.WaysBack(v.r.Context(), page.Purchase, asked.Back); err != nil {
		return err
	}
	asked.Back = asked.Ways.Total() // a bank may have taken back what paid for an exchange
	return v.show("return", title, asked)
}

// giveBack returns the tickets that the buyer has ticked.
func (v *visit) giveBack(page *orderPage) (err error) {
	if v.r.FormValue("ticket") == "" {
		return v.goTo(page.Path + noneTicked)
	}
	tickets := page.whole(v.r.Form["ticket"])
	hasGrown := slices.ContainsFunc(tickets, func(name string) bool { return !slices.Contains(v.r.Form["ticket"], name) })
	if v.r.FormValue("asked") != "" && hasGrown { // its date's own returns have closed since
		return v.askAboutReturn(page)
	}
	if page.CanReturn && len(tickets) > 0 {
		alone := ticket.Names(slices.DeleteFunc(slices.Clone(page.Tickets), needsWholePlace))
		err = v.Tickets.Return(v.r.Context(), page.Order, tickets, alone...)
	} else {
		err = v.Tickets.CheckLine(v.r.Context(), page.Order, v.r.Form["ticket"]) // it may have shrunk since the question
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

// IsWholeReturnable reports whether no ticket of the chosen places is past its deadline.
func (p *orderPage) IsWholeReturnable() bool {
	isLate := func(t ticket.Ticket) bool { return !t.CanReturn() && slices.Contains(p.Dates(), t.Event) }
	return !slices.ContainsFunc(p.Tickets, isLate)
}

// HasOneDeadline reports whether the page's deadline is true for all its tickets.
func (p *orderPage) HasOneDeadline() bool { return p.HasOnlyDeadline(p.Until) }
