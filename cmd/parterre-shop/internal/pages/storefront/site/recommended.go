package site

import (
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// Recommended is a show that a page proposes. Its event is the next date that has places.
type Recommended struct {
	*catalog.Event
	Name, When string
	Day, Month string // stand in for a picture
}

// Recommend returns shows for the buyer of some orders. A page passes only the orders that it shows, so that the list
// tells its reader nothing about other orders.
func Recommend(v *Visit, orders ...*ticket.Order) (all []Recommended) {
	if len(orders) == 0 {
		return nil
	}
	var booked []string
	for _, o := range orders {
		for _, key := range o.Purchase.Events() {
			if e := o.EventOf(key); !e.Kind.IsNoEvent() {
				booked = append(booked, e.ShowScope())
			}
		}
	}
	for _, show := range v.Also.Recommend(v.R.Context(), v.Catalog, booked) {
		r := Recommended{Event: show.Event, Name: show.TitleIn(v.Lang), When: RunOf(v, show)}
		if show.StartsAt != nil {
			r.Day, r.Month = strconv.Itoa(v.Day(show.StartsAt)), v.Month(show.StartsAt)
		}
		all = append(all, r)
	}
	return all
}

// RunOf writes the date of a show, or the span of its dates.
func RunOf(v *Visit, show *catalog.Production) string {
	if len(show.Dates) == 1 || show.StartsAt == nil {
		return v.Period(show.StartsAt, show.EndsAt())
	}
	first, last := v.NearDay(show.StartsAt), v.NearDay(show.Last().StartsAt)
	if first == last {
		return v.T("run_day", first, len(show.Dates))
	}
	if v.MonthAndYear(show.StartsAt) == v.MonthAndYear(show.Last().StartsAt) {
		first = strings.Fields(first)[0]
	}
	return v.T("run", first, last, len(show.Dates))
}
