package catalog

import (
	"cmp"
	"context"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// ShowScope returns the scope of the event's show. An event that is its own show has its own scope.
func (e *Event) ShowScope() string { return cmp.Or(e.DateOf, e.Key()) }

// Path returns the path of the event's page.
func (e *Event) Path() string { return "/e/" + e.Key() }

// ShowPath returns the path of the page with all dates of the event's show.
func (e *Event) ShowPath() string {
	if e.DateOf == "" {
		return e.Path()
	}
	return "/s/" + shows.ShowKey(e.DateOf)
}

// ListedPath returns the path that a list uses for the event's show. A single event without pictures or a description
// has no show page: its link leads straight to its places.
func (e *Event) ListedPath() string {
	if e.DateOf == "" && (len(e.Pictures) > 0 || e.In("").Text.Text != "") {
		return "/s/" + e.Key()
	}
	return e.ShowPath()
}

// TitleIn returns the event's title in a language, or else its name.
func (e *Event) TitleIn(lang string) string { return cmp.Or(e.Texts[lang][shows.Title], e.Title()) }

// Wording has the texts of an event for one reader.
type Wording struct {
	Title                          string
	Line, Text, Cast, Spoken, Note shows.Said
}

// In returns the event's texts in a language. A text that is missing in it comes in another language.
func (e *Event) In(lang string) Wording {
	in := func(field shows.Field) shows.Said { return e.Texts.In(lang, field) }
	return Wording{
		e.TitleIn(lang), in(shows.Line), in(shows.Text), in(shows.Cast), in(shows.Spoken), in(shows.Note),
	}
}

// Addresses knows the addresses of halls from an organiser's own texts, as *i18n.Words does.
type Addresses interface{ Address(hall string) string }

// Venue returns where the event takes place. Without a place of its own it is the hall, with the hall's address.
// The name may be empty: a chart's key tells nobody where to go.
func (e *Event) Venue(known Addresses) shows.Place {
	var hall string
	if e.Chart != nil {
		hall = e.Hall
	}
	place := e.Place
	if place == (shows.Place{}) {
		place.Street = strings.ReplaceAll(known.Address(cmp.Or(hall, e.Event.Chart)), "\n", ", ")
	}
	place.Name = cmp.Or(place.Name, hall)
	return place
}

// Production is a show with its dates. The embedded event is the first of them.
type Production struct {
	*Event
	Dates []*Event // with their charts, the next one first
}

// Last returns the last date that is known, or else the first event.
func (p *Production) Last() *Event {
	last := p.Event
	for _, e := range p.Dates {
		if e.StartsAt != nil {
			last = e
		}
	}
	return last
}

// Programme is what the public is offered. It is shared, and must not be changed.
type Programme struct {
	// Shows have the dates that are on sale or have just begun. The show with the next date is first.
	Shows []*Production
	// Goods are sold on their own without a date, as gift cards are.
	Goods []*Event
	// Events are all announced events until they are past, without extras and goods.
	Events []*Event

	byScope map[string]*Production
}

// Show returns the show with a scope, or nil. It has all announced dates that have not ended, cancelled ones as well.
func (p *Programme) Show(scope string) *Production { return p.byScope[scope] }

// Programme returns the shows and their dates. They may be a few seconds old.
func (c *Catalog) Programme(ctx context.Context) (*Programme, error) {
	all, err := c.listed(ctx)
	if err != nil {
		return nil, err
	}
	return all.sorted.Read(ctx, "", ForEver, func(ctx context.Context) (*Programme, error) {
		return c.sort(ctx, all.announced)
	})
}

func (c *Catalog) sort(ctx context.Context, announced []*Event) (*Programme, error) {
	p, offered := &Programme{byScope: map[string]*Production{}}, map[string]*Production{}
	for _, listed := range announced {
		e, err := c.WithChart(ctx, listed)
		if err != nil {
			return nil, err
		}
		isExtra, err := c.IsExtra(ctx, e)
		if err != nil {
			return nil, err
		}
		if isExtra {
			if e.OnSale() && (e.Kind == shows.GiftCard || e.Kind == "" && e.IsGoods()) {
				p.Goods = append(p.Goods, e)
			}
			continue
		}
		p.Events = append(p.Events, e)
		if e.HasEnded() {
			continue
		}
		addDate(p.byScope, e)
		if e.OnSale() || e.IsOver() && !e.IsCancelled() {
			if show := addDate(offered, e); len(show.Dates) == 1 {
				p.Shows = append(p.Shows, show)
			}
		}
	}
	return p, nil
}

// addDate adds an event to its show, and returns the show.
func addDate(shows map[string]*Production, e *Event) *Production {
	show := shows[e.ShowScope()]
	if show == nil {
		show = &Production{Event: e}
		shows[e.ShowScope()] = show
	}
	show.Dates = append(show.Dates, e)
	return show
}
