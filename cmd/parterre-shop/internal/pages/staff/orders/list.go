package orders

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ordersearch"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// orderList has the newest orders that fit a filter.
type orderList struct {
	Event, Day, State string
	Rows              []listedOrder
	Older             string // the address of the next page; "" = there is none
}

type listedOrder struct {
	ordersearch.Listed
	Buyer           sale.Person
	Title, Progress string
	Standing        string // whether it is paid; "" = Progress says all
	Begins          string // the next performance
}

// listPatience is how long the list waits for the tickets of all its orders. The search above it must stay usable.
const listPatience = 5 * time.Second

func readList(v *frame.Visit) (*orderList, error) {
	filter, err := readFilter(v)
	if err != nil {
		return nil, err
	}
	found, nextMillis, err := ordersearch.List(v.R.Context(), v.Sale, filter)
	if err != nil {
		return nil, err
	}
	l := &orderList{Event: filter.Event, State: string(filter.State)}
	if filter.SinceMillis > 0 {
		l.Day = time.UnixMilli(filter.SinceMillis).In(v.Tickets.Zone).Format(time.DateOnly)
	}
	if nextMillis > 0 {
		l.Older = "/staff/orders?" + url.Values{
			"date": {l.Event}, "day": {l.Day}, "state": {l.State}, "list": {v.Field("list")},
			"before": {strconv.FormatInt(nextMillis, 10)},
		}.Encode()
	}
	ctx, cancel := context.WithTimeout(v.R.Context(), listPatience)
	defer cancel()
	for _, listed := range found {
		row := listedOrder{Listed: listed, Progress: v.T("Its tickets cannot be read")}
		if row.Buyer, err = v.Sale.BuyerOf(listed.Purchase); err != nil {
			return nil, err
		}
		hasTickets := false
		if o, err := v.Tickets.OrderOf(ctx, listed.Purchase, v.Lang); err == nil { // else the order's page says why
			o.Tickets = append(o.Tickets, o.Donations...)
			row.Title, row.Progress, row.Begins = o.Title(), progressOf(v, o), v.Date(o.Next().StartsAt)
			hasTickets = len(o.WithPast()) > 0
		}
		row.Standing = standingOf(v, listed.Purchase, hasTickets)
		l.Rows = append(l.Rows, row)
	}
	return l, nil
}

// standingOf says whether an order is paid. It returns "" for an order that has neither tickets nor a debt.
func standingOf(v *frame.Visit, p *sale.Purchase, hasTickets bool) string {
	switch {
	case p.Outstanding > 0:
		return v.T("Unpaid: %s", v.Money(p.Outstanding, p.Currency))
	case !hasTickets:
		return ""
	case p.ChargedBack > 0:
		return v.T("Taken back by the bank: %s", v.Money(p.ChargedBack, p.Currency))
	case p.Amount == 0:
		return v.T("Nothing to pay")
	}
	return v.T("Paid")
}

func readFilter(v *frame.Visit) (f ordersearch.Filter, _ error) {
	f = ordersearch.Filter{Events: v.Catalog.Events, Event: v.Field("date"), State: ordersearch.State(v.Field("state"))}
	if f.State != ordersearch.AnyState && f.State != ordersearch.Reserved && f.State != ordersearch.Unpaid {
		return f, frame.ErrIncomplete
	}
	if f.Event != "" && !v.IsFor(f.Event) {
		return f, frame.ErrOtherEvents
	}
	if v.Field("day") != "" {
		day, err := v.DayField("day", "“Day of sale”")
		if err != nil {
			return f, err
		}
		f.SinceMillis, f.BeforeMillis = day.UnixMilli(), day.AddDate(0, 0, 1).UnixMilli()
	}
	if before, err := strconv.ParseInt(v.Field("before"), 10, 64); err == nil && before > 0 { // else the first page
		f.BeforeMillis = min(before, cmp.Or(f.BeforeMillis, before))
	}
	return f, nil
}

// withChosen adds the event of the list's filter to the events that its form offers, since that event may be past.
func withChosen(v *frame.Visit, events []*catalog.Event, key string) ([]*catalog.Event, error) {
	if key == "" || slices.ContainsFunc(events, func(e *catalog.Event) bool { return e.Key() == key }) {
		return events, nil
	}
	e, err := v.Catalog.EventOrDeleted(v.R.Context(), key)
	if err != nil {
		return nil, err
	}
	return append(events, e), nil
}
