package storefront

import (
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// homePage is the front page: one featured show, the other shows by month, and then seasons and goods.
type homePage struct {
	Lead   *card
	Chips  []chip // links that filter by month
	Months []month
	More   []card
	// Query is what was searched for, and Month the month that was chosen, as 2027-01.
	Query, Month string
	// Earlier and Later are the addresses of the previous and the next page; "" = no such page.
	Earlier, Later string
	HasPictures    bool
	Instead        string // an exchange that goes on
	Exchange       *exchange
}

type chip struct {
	Name, Path string
	IsCurrent  bool
}

type month struct {
	Name  string
	Cards []card
}

// card is an entry of a list: a show, a season, or goods.
type card struct {
	*catalog.Event
	Name, Link, When string
	Offer            offer
}

const (
	showsPerPage = 100
	monthFormat  = "2006-01"
)

func (v *visit) showHome(programme *catalog.Programme) error {
	offers, err := v.offers()
	if err != nil {
		return err
	}
	page := &homePage{Query: strings.TrimSpace(v.r.FormValue("q")), Month: v.r.FormValue("month")}
	page.Instead = v.r.FormValue("instead")
	if page.Exchange, _, err = v.readExchange(page.Instead, 0); err != nil {
		return err
	}
	shows := slices.DeleteFunc(slices.Clone(programme.Shows), func(s *catalog.Production) bool {
		return !v.matches(s.Event, page.Query)
	})
	page.Chips = v.chips(page, shows)
	number, _ := strconv.Atoi(v.r.FormValue("page")) // empty = the first page
	shows = page.turnTo(number, v.inMonth(shows, page.Month))
	isFront := page.Query == "" && page.Month == "" && page.Earlier == ""
	for _, show := range shows {
		c := card{show.Event, show.TitleIn(v.Lang), v.withInstead(linkOf(show.Event)), v.when(show), offers.ofAll(show.Dates)}
		page.HasPictures = page.HasPictures || c.Poster() != nil
		if isFront && page.Lead == nil && c.Banner() != nil && c.Offer.chance == isOnSale {
			page.Lead = &c
			continue
		}
		page.add(v.monthName(show.StartsAt), &c)
	}
	if page.Month == "" && page.Earlier == "" {
		if page.More, err = v.more(offers, programme.Goods, page.Query); err != nil {
			return err
		}
	}
	return v.show("home", v.T("events"), page)
}

// add adds a card to its month. That month need not be the last in the list, since shows' time zones differ.
func (p *homePage) add(name string, c *card) {
	at := slices.IndexFunc(p.Months, func(m month) bool { return m.Name == name })
	if at < 0 {
		at, p.Months = len(p.Months), append(p.Months, month{Name: name})
	}
	p.Months[at].Cards = append(p.Months[at].Cards, *c)
}

func (v *visit) monthName(t *time.Time) string {
	if t == nil {
		return v.T("any_day")
	}
	return v.MonthAndYear(t)
}

// address returns the address of the front page with the same search, and with a month and a page's number.
func (p *homePage) address(month string, number int) string {
	query := url.Values{"q": {p.Query}, "month": {month}, "instead": {p.Instead}}
	if number > 0 {
		query.Set("page", strconv.Itoa(number))
	}
	return withQuery("/", query)
}

// turnTo returns the shows of one page. A number beyond the last page is taken for the last.
func (p *homePage) turnTo(number int, shows []*catalog.Production) []*catalog.Production {
	last := max(1, (len(shows)+showsPerPage-1)/showsPerPage)
	if number = min(max(1, number), last); number > 1 {
		p.Earlier = p.address(p.Month, number-1)
	}
	if number < last {
		p.Later = p.address(p.Month, number+1)
	}
	return shows[(number-1)*showsPerPage : min(number*showsPerPage, len(shows))]
}

// chips returns a link for all months, and one for each month that has a date. A single month needs none.
func (v *visit) chips(page *homePage, shows []*catalog.Production) []chip {
	names := map[string]string{}
	for _, show := range shows {
		for _, e := range show.Dates {
			if key := v.monthOf(e); key != "" && names[key] == "" {
				names[key] = v.MonthAndYear(e.StartsAt)
			}
		}
	}
	if len(names) < 2 && page.Month == "" {
		return nil
	}
	all := []chip{{v.T("all_months"), page.address("", 0), page.Month == ""}}
	for _, key := range slices.Sorted(maps.Keys(names)) {
		all = append(all, chip{names[key], page.address(key, 0), key == page.Month})
	}
	return all
}

func (v *visit) monthOf(e *catalog.Event) string {
	if e.StartsAt == nil {
		return ""
	}
	return v.Local(e.StartsAt).Format(monthFormat)
}

// inMonth returns the shows that have dates in a month, with these dates only. The month "" stands for all.
func (v *visit) inMonth(shows []*catalog.Production, month string) (found []*catalog.Production) {
	if month == "" {
		return shows
	}
	for _, show := range shows {
		dates := slices.DeleteFunc(slices.Clone(show.Dates), func(e *catalog.Event) bool { return v.monthOf(e) != month })
		if len(dates) > 0 {
			found = append(found, &catalog.Production{Event: dates[0], Dates: dates})
		}
	}
	slices.SortStableFunc(found, func(a, b *catalog.Production) int { return a.StartsAt.Compare(*b.StartsAt) })
	return found
}

// linkOf returns the address that a list uses for an event's show. A single event without pictures or a description has
// no show page: its link leads straight to its places.
func linkOf(e *catalog.Event) string {
	if e.DateOf == "" && (len(e.Pictures) > 0 || e.In("").Text.Text != "") {
		return "/s/" + e.Key()
	}
	return e.ShowPath()
}

// when writes the date of a show, or the span of its dates.
func (v *visit) when(show *catalog.Production) string {
	if len(show.Dates) == 1 || show.StartsAt == nil {
		return v.Period(show.StartsAt, show.EndsAt())
	}
	first, last := v.NearDay(show.StartsAt), v.NearDay(show.Last().StartsAt)
	if first == last {
		return v.T("run_day", first, len(show.Dates))
	}
	if v.monthOf(show.Event) == v.monthOf(show.Last()) {
		first = strings.Fields(first)[0]
	}
	return v.T("run", first, last, len(show.Dates))
}

// more returns the seasons and the goods that match a search.
func (v *visit) more(offers *offers, goods []*catalog.Event, query string) (all []card, err error) {
	onSale, err := v.Catalog.OnSale(v.r.Context())
	for _, s := range season.Find(onSale) {
		first, name := s.Events[0], v.Type(s.Types[0])
		isFound := func(e *catalog.Event) bool { return v.matches(e, query) }
		if i18n.HasWords(name, query) || slices.ContainsFunc(s.Events, isFound) {
			about := first.TitleIn(v.Lang) + " … " + v.T("season_events", len(s.Events))
			all = append(all, card{first, name, v.withInstead(s.Path()), about, offers.ofSeason(s)})
		}
	}
	for _, e := range goods {
		if v.matches(e, query) {
			all = append(all, card{e, e.TitleIn(v.Lang), e.Path(), e.In(v.Lang).Line.Text, offers.of(e)})
		}
	}
	return all, err
}

// matches reports whether a search finds an event: by its titles, its first lines, its cast or its place.
func (v *visit) matches(e *catalog.Event, query string) bool {
	if query == "" {
		return true
	}
	text := []string{e.Title(), e.Venue(v.Words).String()}
	for _, fields := range e.Texts {
		text = append(text, fields[shows.Title], fields[shows.Line], fields[shows.Cast])
	}
	return i18n.HasWords(strings.Join(text, " "), query)
}
