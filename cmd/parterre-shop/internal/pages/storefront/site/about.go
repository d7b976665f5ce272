package site

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// About is what pages say of a show.
type About struct {
	*i18n.Words
	*catalog.Event
	catalog.Wording
	// Where is empty for goods, and for a show on tour.
	Where shows.Place
}

// Title returns the show's title in the reader's language.
func (a About) Title() string { return a.Wording.Title }

// AboutOf returns what pages say of an event's show, in the reader's language.
func AboutOf(w *i18n.Words, e *catalog.Event) About {
	a := About{Words: w, Event: e, Wording: e.In(w.Lang)}
	if !e.IsGoods() {
		a.Where = e.Venue(w)
	}
	return a
}

// Gallery returns the pictures besides the one on top, and besides the poster, which lists show.
func (a About) Gallery() []shows.Picture {
	isShown := func(p shows.Picture) bool { return p == *a.Banner() || p == *a.Poster() }
	return slices.DeleteFunc(slices.Clone(a.Pictures), isShown)
}

// IsOnTour reports whether the dates of a show have several venues.
func IsOnTour(w *i18n.Words, show *catalog.Production) bool {
	return slices.ContainsFunc(show.Dates, func(e *catalog.Event) bool { return e.Venue(w) != show.Venue(w) })
}

// Describe describes an event for search engines; nil = it is not for them: it has no prices, or is an extra.
func Describe(
	s *Server, ctx context.Context, in *i18n.Words, e *catalog.Event, places *client.Availability,
) (*listing.Event, error) {
	isExtra, err := s.Catalog.IsExtra(ctx, e)
	if err != nil {
		return nil, err
	}
	if isExtra || !e.IsAnnounced() {
		return nil, nil
	}
	name := fmt.Sprint(e.Key(), " ", e.StartsAt) // a new date counts at once
	fresh := s.Catalog.Pauses().EventCache
	from, err := s.postponed.Read(ctx, name, fresh, func(ctx context.Context) (*time.Time, error) {
		return s.Notify.PostponedFrom(ctx, e)
	})
	if err != nil {
		return nil, err
	}
	shop := listing.Shop{Name: s.Name, URL: s.Tickets.URL, Zone: s.Tickets.Zone, Words: in}
	return shop.Describe(e, places, from), nil
}
