package programme

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/ticket"
)

// showPage has a show's texts and pictures, and its dates.
type showPage struct {
	About site.About
	Dates []date
	// Earlier and Later are the addresses of the dates before and after these; "" = there are none.
	Earlier, Later string
	Calendar       []calendarMonth
}

// date is a line of a show's list of dates.
type date struct {
	*catalog.Event
	Link, Day, Details string
	Offer              offer
}

const datesPerPage = 20

// readShow reads the show that a path names. An event that is its own show has its key there.
func readShow(v *site.Visit) (*catalog.Production, error) {
	programme, err := site.ReadProgramme(v)
	if err != nil {
		return nil, err
	}
	key := v.R.PathValue("show")
	if show := cmp.Or(programme.Show(shows.ShowScope(key)), programme.Show(key)); show != nil {
		return show, nil
	}
	return nil, site.ErrNotFound
}

func (a *area) showShow(v *site.Visit, show *catalog.Production) error {
	opensPlaces := func(e *catalog.Event) bool { return site.HasAllotment(v, e) }
	if b, err := pendingBallot(v, show.Dates...); err != nil {
		return err
	} else if b != nil && !slices.ContainsFunc(show.Dates, opensPlaces) {
		return a.showBallot(v, b)
	}
	offers, err := readOffers(v)
	if err != nil {
		return err
	}
	page := &showPage{About: site.AboutOf(v.Words, show.Event), Calendar: calendar(v, show, offers)}
	if site.IsOnTour(v.Words, show) {
		page.About.Where = shows.Place{}
	}
	from, _ := strconv.Atoi(v.R.FormValue("from")) // empty = the first date
	from = min(max(0, from), len(show.Dates)-1)
	if from > 0 {
		page.Earlier = datesFrom(v, max(0, from-datesPerPage))
	}
	if from+datesPerPage < len(show.Dates) {
		page.Later = datesFrom(v, from+datesPerPage)
	}
	page.Dates = listDates(v, show, from, offers)
	return pages.Show(v, "show", page.About.Title(), page)
}

// listDates returns a page of a show's dates.
func listDates(v *site.Visit, show *catalog.Production, from int, offers *offers) (all []date) {
	isOnTour := site.IsOnTour(v.Words, show)
	for _, e := range show.Dates[from:min(from+datesPerPage, len(show.Dates))] {
		d := date{Event: e, Link: withInstead(v, e.Path()), Day: v.T("any_day"), Offer: offers.of(e)}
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

func datesFrom(v *site.Visit, first int) string {
	return site.WithQuery("", url.Values{"from": {strconv.Itoa(first)}, "instead": {v.R.FormValue("instead")}}) + "#dates"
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
func calendar(v *site.Visit, show *catalog.Production, offers *offers) (months []calendarMonth) {
	const minDates, maxMonths = 5, 6
	for i := 0; len(show.Dates) >= minDates && i < len(show.Dates) && show.Dates[i].StartsAt != nil; {
		e, end := show.Dates[i], i+1
		for end < len(show.Dates) && show.Dates[end].StartsAt != nil && isSameDay(v, e, show.Dates[end]) {
			end++
		}
		at := v.Local(e.StartsAt)
		if len(months) == 0 || months[len(months)-1].key != monthOf(v, e) {
			if len(months) == maxMonths {
				break
			}
			months = append(months, calendarMonth{Name: v.MonthAndYear(e.StartsAt), key: monthOf(v, e), firstWeek: weekOf(at)})
		}
		day := months[len(months)-1].cell(at)
		day.Link, day.Name, day.Offer = withInstead(v, e.Path()), v.NearDay(e.StartsAt), offers.ofAll(show.Dates[i:end])
		if end > i+1 {
			day.Link = datesFrom(v, i)
		}
		i = end
	}
	return months
}

func isSameDay(v *site.Visit, a, b *catalog.Event) bool {
	return v.Local(a.StartsAt).Format(time.DateOnly) == v.Local(b.StartsAt).Format(time.DateOnly)
}

// weekdayOf counts from Monday, and weekOf from the first week of a day's month.
func weekdayOf(day time.Time) int { return (int(day.Weekday()) + 6) % 7 }

func weekOf(day time.Time) int { return (day.Day() - weekdayOf(day) + 5) / 7 }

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

// sendPicture sends a size of a show's picture. Its address changes with its content, so browsers keep it for ever.
func sendPicture(v *site.Visit) error {
	side, _ := strconv.Atoi(strings.TrimSuffix(v.R.PathValue("file"), ".jpg")) // 0 is no size
	file, err := v.Catalog.Picture(v.R.Context(), v.R.PathValue("picture"), side)
	switch {
	case errors.Is(err, sale.ErrNotFound):
		http.NotFound(v.W, v.R)
	case err != nil:
		http.Error(v.W, "The picture cannot be read now.", http.StatusServiceUnavailable)
	default:
		v.W.Header().Set("Content-Length", strconv.Itoa(len(file)))
		v.W.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		return v.SendFile("image/jpeg", file, nil)
	}
	return nil
}
