package programme

import (
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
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
	Exchange       *site.Exchange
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

func showHome(v *site.Visit, programme *catalog.Programme) error {
	offers, err := readOffers(v)
	if err != nil {
		return err
	}
	page := &homePage{Query: strings.TrimSpace(v.R.FormValue("q")), Month: v.R.FormValue("month")}
	page.Instead = v.R.FormValue("instead")
	if page.Exchange, _, err = site.ReadExchange(v, page.Instead, 0); err != nil {
		return err
	}
	shows := slices.DeleteFunc(slices.Clone(programme.Shows), func(s *catalog.Production) bool {
		return !matches(v, s.Event, page.Query)
	})
	page.Chips = chips(v, page, shows)
	number, _ := strconv.Atoi(v.R.FormValue("page")) // empty = the first page
	shows = page.turnTo(number, inMonth(v, shows, page.Month))
	isFront := page.Query == "" && page.Month == "" && page.Earlier == ""
	for _, show := range shows {
		link := withInstead(v, show.ListedPath())
		c := card{show.Event, show.TitleIn(v.Lang), link, site.RunOf(v, show), offers.ofAll(show.Dates)}
		page.HasPictures = page.HasPictures || c.Poster() != nil
		if isFront && page.Lead == nil && c.Banner() != nil && c.Offer.chance == isOnSale {
			page.Lead = &c
			continue
		}
		page.add(monthName(v, show.StartsAt), &c)
	}
	if page.Month == "" && page.Earlier == "" {
		if page.More, err = more(v, offers, programme.Goods, page.Query); err != nil {
			return err
		}
	}
	return pages.Show(v, "home", v.T("events"), page)
}

// add adds a card to its month. That month need not be the last in the list, since shows' time zones differ.
func (p *homePage) add(name string, c *card) {
	at := slices.IndexFunc(p.Months, func(m month) bool { return m.Name == name })
	if at < 0 {
		at, p.Months = len(p.Months), append(p.Months, month{Name: name})
	}
	p.Months[at].Cards = append(p.Months[at].Cards, *c)
}

func monthName(v *site.Visit, t *time.Time) string {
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
	return site.WithQuery("/", query)
}

// turnTo returns the shows of one page. A number beyond the last page is taken for the last.
func (p *homePage) turnTo(number int, shows []*catalog.Production) []*catalog.Production {
	last := max(1, (len(shows)+showsPerPage-1)/showsPerPage)
	number = min(max(1, number), last)
	if number > 1 {
		p.Earlier = p.address(p.Month, number-1)
	}
	if number < last {
		p.Later = p.address(p.Month, number+1)
	}
	return shows[(number-1)*showsPerPage : min(number*showsPerPage, len(shows))]
}

// chips returns a link for all months, and one for each month that has a date. A single month needs none.
func chips(v *site.Visit, page *homePage, shows []*catalog.Production) []chip {
	names := map[string]string{}
	for _, show := range shows {
		for _, e := range show.Dates {
			if key := monthOf(v, e); key != "" && names[key] == "" {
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

func monthOf(v *site.Visit, e *catalog.Event) string {
	if e.StartsAt == nil {
		return ""
	}
	return v.Local(e.StartsAt).Format(monthFormat)
}

// inMonth returns the shows that have dates in a month, with these dates only. The month "" stands for all.
func inMonth(v *site.Visit, shows []*catalog.Production, month string) (found []*catalog.Production) {
	if month == "" {
		return shows
	}
	for _, show := range shows {
		dates := slices.DeleteFunc(slices.Clone(show.Dates), func(e *catalog.Event) bool { return monthOf(v, e) != month })
		if len(dates) > 0 {
			found = append(found, &catalog.Production{Event: dates[0], Dates: dates})
		}
	}
	slices.SortStableFunc(found, func(a, b *catalog.Production) int { return a.StartsAt.Compare(*b.StartsAt) })
	return found
}

// more returns the seasons and the goods that match a search.
func more(v *site.Visit, offers *offers, goods []*catalog.Event, query string) (all []card, err error) {
	onSale, err := v.Catalog.OnSale(v.R.Context())
	if err != nil {
		return nil, err
	}

	for _, s := range season.Find(onSale) {
		first := s.Events[0]
		name := v.Type(s.Types[0])
		isFound := func(e *catalog.Event) bool { return matches(v, e, query) }
		if i18n.HasWords(name, query) || slices.ContainsFunc(s.Events, isFound) {
			about := first.TitleIn(v.Lang) + " … " + v.T("season_events", len(s.Events))
			all = append(all, card{first, name, withInstead(v, s.Path()), about, offers.ofSeason(s)})
		}
	}

	for _, e := range goods {
		if matches(v, e, query) {
			all = append(all, card{e, e.TitleIn(v.Lang), e.Path(), e.In(v.Lang).Line.Text, offers.of(e)})
		}
	}
	return all, nil
}

// matches reports whether a search finds an event: by its titles, its first lines, its cast or its place.
func matches(v *site.Visit, e *catalog.Event, query string) bool {
	if query == "" {
		return true
	}
	text := []string{e.Title(), e.Venue(v.Words).String()}
	for _, fields := range e.Texts {
		text = append(text, fields[shows.Title], fields[shows.Line], fields[shows.Cast])
	}
	return i18n.HasWords(strings.Join(text, " "), query)
}

// withInstead returns an address at which the request's exchange goes on.
func withInstead(v *site.Visit, path string) string {
	return site.WithQuery(path, url.Values{"instead": {v.R.FormValue("instead")}})
}
