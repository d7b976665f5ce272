package orders

import (
	"net/url"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// An exchange goes from page to page in the field instead: the path of the old order, and after a comma the key of
// its tickets. A path alone means all tickets of the order's first date.

// HasEvenings reports whether the order has tickets at a subscription's price.
func (p *orderPage) HasEvenings() bool { return slices.ContainsFunc(p.Lines, hasSeasonPrice) }

// HasOrdinaryLine reports whether the order has other tickets than those.
func (p *orderPage) HasOrdinaryLine() bool {
	return len(slices.DeleteFunc(p.Chosen(), hasSeasonPrice)) > 0
}

func hasSeasonPrice(l *sale.Line) bool { return l.IsSeason() || l.IsFromSeason() }

// chooseInstead leads from the ticked tickets to where new ones are chosen. It asks first if add-ons would end, too.
func chooseInstead(v *site.Visit, page *orderPage) error {
	request, wanted := readChangeRequest(v, page, sale.ToExchange), v.R.FormValue("for")
	if len(request.Tickets) == 0 { // such a request would take the first date
		return v.GoTo(page.Path + noneTicked)
	}
	request.OnlyTicked = wanted == "" // other seats at the same date need the same add-ons
	pl, err := v.Sale.Plan(v.R.Context(), page.Purchase, request)
	switch {
	case err != nil:
		return err
	case pl.Err() != nil:
		return v.GoTo(site.RefusalOf(page.Order, pl))
	case !request.OnlyTicked && len(pl.Followers) > 0 && !v.R.Form.Has("offered"):
		asked := newPlanPage(page, pl)
		asked.For = wanted
		return pages.Show(v, "exchange", v.T("exchange_title"), asked)
	}
	first := pl.Tickets[0]
	hasDates := slices.ContainsFunc(pl.Tickets, func(t sale.Ticket) bool { return t.Event != first.Event })
	to, fragment := page.EventOf(first.Event).Path(), ""
	switch r := page.LineOf(first.Name).Choice.Season; {
	case wanted == "date":
		to, fragment = page.EventOf(first.Event).ShowPath(), "#dates"
	case wanted == "show":
		to = "/"
	case r != nil && hasDates:
		to = r.Path()
	}
	return v.GoTo(site.WithQuery(to, url.Values{"instead": {page.Path + "," + pl.Key()}}) + fragment)
}
