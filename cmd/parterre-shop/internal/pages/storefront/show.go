package storefront

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// showPage has a show's texts and pictures, and its dates.
type showPage struct {
	About about
	Dates []date
	// Earlier and Later are the addresses of the dates before and after these; "" = there are none.
	Earlier, Later string
	Calendar       []calendarMonth
}

// about is what pages say of a show.
type about struct {
	*i18n.Words
	*catalog.Event
	catalog.Wording
	// Where is empty for goods, and for a show on tour.
	Where shows.Place
}

// Title returns the show's title in the reader's language.
func (a about) Title() string { return a.Wording.Title }

func aboutOf(w *i18n.Words, e *catalog.Event) about {
	a := about{Words: w, Event: e, Wording: e.In(w.Lang)}
	if !e.IsGoods() {
		a.Where = e.Venue(w)
	}
	return a
}

// Gallery returns the pictures besides the one on top, and besides the poster, which lists show.
func (a about) Gallery() []shows.Picture {
	isShown := func(p shows.Picture) bool { return p == *a.Banner() || p == *a.Poster() }
	return slices.DeleteFunc(slices.Clone(a.Pictures), isShown)
}

// date is a line of a show's list of dates.
type date struct {
	*catalog.Event
	Link, Day, Details string
	Offer              offer
}

const datesPerPage = 20

func (v *visit) programme() (*catalog.Programme, error) { return v.Catalog.Programme(v.r.Context()) }

// production reads the show that a path names. An event that is its own show has its key there.
func (v *visit) production() (*catalog.Production, error) {
	programme, err := v.programme()
	if err != nil {
		return nil, err
	}
	key := v.r.PathValue("show")
	if show := cmp.Or(programme.Show(shows.ShowScope(key)), programme.Show(key)); show != nil {
		return show, nil
	}
	return nil, errNotFound
}

func (v *visit) showShow(show *catalog.Production) error {
	if b, err := v.pendingBallot(show.Dates...); err != nil {
		return err
	} else if b != nil && !slices.ContainsFunc(show.Dates, v.hasAllotment) {
		return v.showBallot(b)
	}
	offers, err := v.offers()
	if err != nil {
		return err
	}
	page := &showPage{About: aboutOf(v.Words, show.Event), Calendar: v.calendar(show, offers)}
	if isOnTour(v.Words, show) {
		page.About.Where = shows.Place{}
	}
	from, _ := strconv.Atoi(v.r.FormValue("from")) // empty = the first date
	if from = min(max(0, from), len(show.Dates)-1); from > 0 {
		page.Earlier = v.datesFrom(max(0, from-datesPerPage))
	}
	if from+datesPerPage < len(show.Dates) {
		page.Later = v.datesFrom(from + datesPerPage)
	}
	page.Dates = v.dates(show, from, offers)
	return v.show("show", page.About.Title(), page)
}

func isOnTour(w *i18n.Words, show *catalog.Production) bool {
	return slices.ContainsFunc(show.Dates, func(e *catalog.Event) bool { return e.Venue(w) != show.Venue(w) })
}

// dates returns a page of a show's dates.
func (v *visit) dates(show *catalog.Production, from int, offers *offers) (all []date) {
	isOnTour := isOnTour(v.Words, show)
	for _, e := range show.Dates[from:min(from+datesPerPage, len(show.Dates))] {
		d := date{Event: e, Link: v.withInstead(e.Path()), Day: v.T("any_day"), Offer: offers.of(e)}
		var clock, place string
		if e.StartsAt != nil {
			d.Day, clock = v.ShortDay(e.StartsAt), v.TimeOfDay(e.StartsAt)
		}
		if e.StartsAt != nil && e.Lasts > 24*time.Hour {
			d.Day += " – " + v.ShortDay(e.EndsAt())
		}
		if isOnTour {
			place = cmp.Or(e.Venue(v.Words).Town, e.Venue(v.Words).Name)
		}
		d.Details = ticket.Join(" · ", clock, place, e.In(v.Lang).Note.Text)
		all = append(all, d)
	}
	return all
}

func (v *visit) datesFrom(first int) string {
	return withQuery("", url.Values{"from": {strconv.Itoa(first)}, "instead": {v.r.FormValue("instead")}}) + "#dates"
}

// calendarMonth has the weeks of a month in which a show has dates.
type calendarMonth struct {
	Name  string
	Weeks [][7]calendarDay

	key       string
	firstWeek int
}

// calendarDay is a cell of a calendar. Its Number is 0 outside the month, and its Link "" on days without a date.
type calendarDay struct {
	Number     int
	Link, Name string
	Offer      offer
}

// calendar returns the next months of a show that has too many dates to take in as a list.
func (v *visit) calendar(show *catalog.Production, offers *offers) (months []calendarMonth) {
	const fewestDates, mostMonths = 5, 6
	for i := 0; len(show.Dates) >= fewestDates && i < len(show.Dates) && show.Dates[i].StartsAt != nil; {
		e, end := show.Dates[i], i+1
		for end < len(show.Dates) && show.Dates[end].StartsAt != nil && v.isSameDay(e, show.Dates[end]) {
			end++
		}
		at := v.Local(e.StartsAt)
		if len(months) == 0 || months[len(months)-1].key != v.monthOf(e) {
			if len(months) == mostMonths {
				break
			}
			months = append(months, calendarMonth{Name: v.MonthAndYear(e.StartsAt), key: v.monthOf(e), firstWeek: weekOf(at)})
		}
		day := months[len(months)-1].cell(at)
		day.Link, day.Name, day.Offer = v.withInstead(e.Path()), v.NearDay(e.StartsAt), offers.ofAll(show.Dates[i:end])
		if end > i+1 {
			day.Link = v.datesFrom(i)
		}
		i = end
	}
	return months
}

func (v *visit) isSameDay(a, b *catalog.Event) bool {
	return v.Local(a.StartsAt).Format(time.DateOnly) == v.Local(b.StartsAt).Format(time.DateOnly)
}

// weekdayOf counts from Monday, and weekOf from the first week of a day's month.
func weekdayOf(day time.Time) int { return (int(day.Weekday()) + 6) % 7 }
func weekOf(day time.Time) int    { return (day.Day() - weekdayOf(day) + 5) / 7 }

// cell returns the cell of a day, and adds the weeks up to it.
func (m *calendarMonth) cell(at time.Time) *calendarDay {
	last := time.Date(at.Year(), at.Month()+1, 0, 0, 0, 0, 0, time.UTC).Day()
	week := max(0, weekOf(at)-m.firstWeek) // on a tour across time zones, a later date can be on an earlier day
	for len(m.Weeks) <= week {
		var days [7]calendarDay
		for i := range days {
			if number := at.Day() - weekdayOf(at) + i - 7*(week-len(m.Weeks)); number >= 1 && number <= last {
				days[i].Number = number
			}
		}
		m.Weeks = append(m.Weeks, days)
	}
	return &m.Weeks[week][weekdayOf(at)]
}

// sendReminder sends the beginning of an event's sale for the visitor's calendar.
func (v *visit) sendReminder(e *catalog.Event) error {
	r, err := v.rightsAt(e)
	if err != nil {
		return err
	}
	reach, _, err := v.reach(e, &r)
	if err != nil {
		return err
	}
	if reach.OpensAt == nil || !e.IsAnnounced() {
		return v.goTo(e.Path())
	}
	return v.sendFile("text/calendar; charset=utf-8", v.Tickets.Reminder(v.Words, e, *reach.OpensAt), nil)
}
