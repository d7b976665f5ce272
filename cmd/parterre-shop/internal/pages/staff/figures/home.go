package figures

import (
	"maps"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/staff/frame"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
)

// homePage has what needs the staff, the takings, and the shows.
type homePage struct {
	Today, Week recentSales
	Next        *catalog.Event // on stage; nil = none has a date
	Tasks       []task
	Lists       []frame.Link
	Shows       []*showRow
	Extras      []*showRow // add-ons, donations and gift cards
	More        int        // how many shows come before the next page; 0 = there is none
	List        string
}

// Parts returns the lists of the page.
func (p *homePage) Parts() [][]*showRow { return [][]*showRow{p.Shows, p.Extras} }

// recentSales are the places and the money of some days, with an amount for each currency.
type recentSales struct {
	Places int64
	Money  []string
}

// showRow is a show or one of its dates, with its sale.
type showRow struct {
	*catalog.Event // the first date
	When           string
	Sold, Places   int64 // Places is 0 unless a date is on sale, and for what never runs out
	Free, Money    int64
	Dates          int
}

// Initial returns the first letter of the title, which stands in place of a picture.
func (r *showRow) Initial() string { return string([]rune(r.Title())[:1]) }

// IsSoldOut reports whether everybody who may buy has bought.
func (r *showRow) IsSoldOut() bool { return r.Places > 0 && r.Sold > 0 && r.Free == 0 && !r.HasBallot }

// HasFew reports whether at most a tenth is left.
func (r *showRow) HasFew() bool { return r.Free > 0 && 10*(r.Places-r.Sold) <= r.Places }

// eventLists sort events for the first page. The first list is the default.
var eventLists = []struct {
	key, name string
	has       func(*catalog.Event) bool
}{
	{"", "Coming", func(e *catalog.Event) bool { return !e.IsPast() && e.State != "draft" }},
	{"drafts", "Drafts", func(e *catalog.Event) bool { return !e.IsPast() && e.State == "draft" }},
	{"past", "Past", (*catalog.Event).IsPast},
}

const (
	showsOfPage = 100
	daysOfWeek  = 7
)

// showHome shows the events that the user may see. A key for the gate alone is led there.
func showHome(v *frame.Visit) error {
	if v.House.IsClosed && !v.R.Form.Has("list") && setsUp(v) {
		return showReady(v)
	}
	if !v.Has(frame.Reader) && v.Has(frame.Gate) {
		return v.GoTo("/staff/gate/")
	}
	if !v.Has(frame.Reader) && v.Has(frame.Operator) {
		return showWarnings(v)
	}
	if err := v.NeedRole(frame.Reader); err != nil {
		return err
	}
	skip, err := v.CountField("skip")
	if err != nil {
		return err
	}
	p := &homePage{List: v.Field("list")}
	all, err := v.ComingEvents(p.List == "past")
	if err != nil {
		return err
	}
	rows, err := rowsOf(v, p.choose(v, catalog.SortByDate(all)))
	if err != nil {
		return err
	}
	shows := byShow(v, rows)
	p.Shows = shows[min(skip, len(shows)):]
	if len(p.Shows) > showsOfPage {
		p.Shows, p.More = p.Shows[:showsOfPage], skip+showsOfPage
	}
	if first := slices.IndexFunc(p.Shows, func(r *showRow) bool { return r.Kind.IsNoEvent() }); first >= 0 {
		p.Shows, p.Extras = p.Shows[:first], p.Shows[first:]
	}
	if p.Today, err = salesOfDays(v, 1); err != nil {
		return err
	}
	if p.Week, err = salesOfDays(v, daysOfWeek); err != nil {
		return err
	}
	if p.Tasks, err = shopTasks(v, all); err != nil {
		return err
	}
	return v.Show("events", "Events", p)
}

// choose returns the events of the chosen list, extras last, and notes the other lists and the next event.
func (p *homePage) choose(v *frame.Visit, all []*catalog.Event) (chosen []*catalog.Event) {
	for _, list := range eventLists {
		events := slices.DeleteFunc(slices.Clone(all), func(e *catalog.Event) bool { return !list.has(e) })
		link := frame.Link{Path: "/staff/?list=" + list.key, Name: v.T(list.name), IsCurrent: list.key == p.List}
		if list.key == "drafts" && len(events) > 0 {
			link.Name = v.T("Drafts: %s", len(events))
		}
		p.Lists = append(p.Lists, link)
		if link.IsCurrent {
			chosen = events
		}
	}
	if p.List == "past" {
		slices.Reverse(chosen)
	}
	isExtra := func(e *catalog.Event) bool { return e.Kind.IsNoEvent() }
	isShow := func(e *catalog.Event) bool { return !isExtra(e) }
	chosen = append(slices.DeleteFunc(slices.Clone(chosen), isExtra), slices.DeleteFunc(chosen, isShow)...)
	if i := slices.IndexFunc(all, func(e *catalog.Event) bool {
		return isShow(e) && e.StartsAt != nil && e.StartsAt.After(time.Now()) && e.IsAnnounced() && !e.IsCancelled()
	}); i >= 0 {
		p.Next = all[i]
	}
	return chosen
}

// rowsOf returns a row for each event. The cluster has the places of those on sale, and the books have the rest.
func rowsOf(v *frame.Visit, events []*catalog.Event) ([]*showRow, error) {
	stocks, err := v.Catalog.Stocks(v.R.Context(), "")
	if err != nil {
		return nil, err
	}
	keys := make([]string, len(events))
	for i, e := range events {
		keys[i] = e.Key()
	}
	sums, err := v.Books.SumsOf(v.R.Context(), keys)
	if err != nil {
		return nil, err
	}
	rows := make([]*showRow, len(events))
	for i, e := range events {
		sold := sums[e.Key()]
		rows[i] = &showRow{Event: e, When: v.Period(e.StartsAt, e.EndsAt()), Sold: sold.Places, Money: sold.Money, Dates: 1}
		if s := stocks[e.Key()]; s != nil && e.Kind != shows.GiftCard && e.Kind != shows.Donation {
			rows[i].Places, rows[i].Free = s.Free+s.Held+s.Sold+s.Blocked, s.Free+s.Held
		}
	}
	return rows, nil
}

// byShow adds up the dates of each show.
func byShow(v *frame.Visit, dates []*showRow) (shows []*showRow) {
	known := map[string]*showRow{}
	for _, date := range dates {
		scope := date.ShowScope() + " " + date.Currency
		show := known[scope]
		if show == nil {
			known[scope], shows = date, append(shows, date)
			continue
		}
		if show.Places > 0 || date.Places > 0 { // a date that is not on sale has no more places than it has sold
			show.Places = max(show.Places, show.Sold) + max(date.Places, date.Sold)
		}
		show.Sold, show.Free, show.Money = show.Sold+date.Sold, show.Free+date.Free, show.Money+date.Money
		show.Dates++
		show.When = v.Count(show.Dates, "performance")
		if show.StartsAt != nil && date.StartsAt != nil {
			days := []time.Time{*show.StartsAt, *date.StartsAt}
			slices.SortFunc(days, time.Time.Compare)
			show.When = v.T("%s to %s, %s", v.ShortDay(&days[0]), v.ShortDay(&days[1]), show.When)
		}
	}
	return shows
}

// midnight returns the beginning of the day some days ago, in the shop's zone.
func midnight(v *frame.Visit, daysAgo int) time.Time {
	year, month, day := time.Now().In(v.Tickets.Zone).Date()
	return journal.EndOf(time.Date(year, month, day-daysAgo-1, 0, 0, 0, 0, time.UTC), v.Tickets.Zone)
}

// ownEvents returns the query for all events of the user's key.
func ownEvents(v *frame.Visit) *reports.Query { return &reports.Query{Allowed: v.Me.Events} }

func salesOfDays(v *frame.Visit, days int) (sales recentSales, err error) {
	sums, err := v.Books.SumsSince(v.R.Context(), &reports.Query{Allowed: v.Me.Events, From: midnight(v, days-1)})
	if err != nil {
		return sales, err
	}

	for _, currency := range slices.Sorted(maps.Keys(sums)) {
		sales.Places += sums[currency].Places
		sales.Money = append(sales.Money, v.Money(sums[currency].Money, currency))
	}
	return sales, nil
}
