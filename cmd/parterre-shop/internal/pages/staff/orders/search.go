package orders

import (
	"errors"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// searchPage looks for orders.
type searchPage struct {
	Text, Event string
	Events      []*catalog.Event
	HasPast     bool // Events has the past events, too
	Found       []foundOrder
	Others      int64      // that were found, and cannot be shown
	IsCut       bool       // the search has stopped at its limit
	List        *orderList // nil = the page has the result of a search, or stands in a help desk
}

type foundOrder struct {
	*ticket.Order
	Buyer    sale.Person
	Progress string
}

func showSearch(v *frame.Visit) (err error) {
	p := &searchPage{}
	if !v.IsFramed() {
		if p.List, err = readList(v); err != nil {
			return err
		}
	}
	return showFound(v, p)
}

func showFound(v *frame.Visit, p *searchPage) (err error) {
	p.HasPast = v.R.FormValue("list") == "past"
	list := v.Catalog.NotPast
	if p.HasPast {
		list = v.Catalog.AllAndDeleted
	}
	if p.Events, err = list(v.R.Context()); err != nil {
		return err
	}
	if p.Events, err = withChosen(v, p.Events, v.Field("date")); err != nil {
		return err
	}
	p.Events = catalog.SortByDate(p.Events)
	return v.Show("orders", "Orders", p)
}

func search(v *frame.Visit) error {
	p := &searchPage{Text: v.Field("text"), Event: v.R.FormValue("event")}
	if p.Text == "" {
		return frame.InvalidAt("text", "Type what the customer tells you, such as the name.")
	}
	ids, err := findPurchases(v, p.Text, p.Event)
	if err != nil {
		return err
	}
	if p.Found, p.Others, err = visibleOrders(v, ids); err != nil {
		return err
	}
	p.IsCut = len(ids) >= ordersearch.MaxFound
	for i, o := range p.Found {
		if p.Found[i].Buyer, err = v.Sale.Buyer(v.R.Context(), o.ID); err != nil {
			return err
		}
	}
	if len(p.Found) == 1 && p.Others == 0 && !p.IsCut {
		return v.GoTo(orderPath(p.Found[0].ID))
	}
	return showFound(v, p)
}

// findPurchases finds purchases at an event, where one is chosen and has matches, and else in all events.
func findPurchases(v *frame.Visit, text, event string) (ids []string, err error) {
	if event != "" && v.IsFor(event) {
		e, err := v.Catalog.EventOrDeleted(v.R.Context(), event)
		if err != nil {
			return nil, err
		}

		hits, err := ordersearch.LookUp(v.R.Context(), v.Sale, &ordersearch.Query{Text: text, Event: e, People: true})
		if err != nil {
			return nil, err
		}
		ids = ordersearch.OwnersOf(hits)
		if len(ids) > 0 {
			return ids[:min(len(ids), ordersearch.MaxFound)], nil
		}
	}
	return ordersearch.Search(v.R.Context(), v.Sale, text, v.Catalog.Events...)
}

// visibleOrders reads the orders that the user may see. It counts the others only for a key with all events.
func visibleOrders(v *frame.Visit, ids []string) (found []foundOrder, others int64, err error) {
	for _, id := range ids {
		o, err := frame.ReadOrder(v, id)
		if _, isHidden := errors.AsType[*i18n.Refusal](err); isHidden {
			others++
			continue
		}
		if err != nil {
			return nil, 0, err
		}
		found = append(found, foundOrder{Order: o, Progress: progressOf(v, o)})
	}
	if !v.Covers(shows.All) {
		others = 0
	}
	return found, others, nil
}
