package orders

import (
	"errors"
	"net/url"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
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
func chooseInstead(v *site.Visit, page *orderPage) error {
	chosen := ticket.Only(page.Tickets, v.R.Form["ticket"])
	if len(chosen) == 0 {
		return v.GoTo(page.Path + noneTicked)
	}
	x, err := v.Sale.PlanExchange(v.R.Context(), page.Purchase, ticket.Names(chosen))
	if errors.Is(err, sale.ErrPartOfSeason) {
		return v.GoTo(page.Path + "?note=exchange_whole")
	}
	if errors.Is(err, sale.ErrNoExchange) || chosen[0].Of.IsBound {
		return v.GoTo(page.Path + site.NotExchanged)
	} else if err != nil {
		return err
	}
	to, fragment := chosen[0].Of.Path(), ""
	switch r := page.LineOf(chosen[0].Name).Choice.Season; {
	case r != nil:
		to = r.Path()
	case v.R.FormValue("for") == "date":
		to, fragment = chosen[0].Of.ShowPath(), "#dates"
	case v.R.FormValue("for") == "show":
		to = "/"
	}
	return v.GoTo(site.WithQuery(to, url.Values{"instead": {page.Path + "," + x.Key()}}) + fragment)
}
