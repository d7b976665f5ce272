package storefront

import (
	"cmp"
	"context"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

// MinBuyers returns how many buyers the other events on an event's page have in common with it.
func (*eventPage) MinBuyers() int { return listing.MinBuyers }

// describe describes an event for search engines; nil = it is not for them: it has no prices, or is an extra.
func (s *Server) describe(
	ctx context.Context, in *i18n.Words, e *catalog.Event, places *client.Availability,
) (*listing.Event, error) {
	isExtra, err := s.Catalog.IsExtra(ctx, e)
	if err != nil || isExtra || !e.IsAnnounced() {
		return nil, err
	}
	name := fmt.Sprint(e.Key(), " ", e.StartsAt) // a new date counts at once
	from, err := s.postponed.Read(ctx, name, s.Catalog.Pauses().EventCache, func(ctx context.Context) (*time.Time, error) {
		return s.Notify.PostponedFrom(ctx, e)
	})
	if err != nil {
		return nil, err
	}
	shop := listing.Shop{Name: s.Name, URL: s.Tickets.URL, Zone: s.Tickets.Zone, Words: in}
	return shop.Describe(e, places, from), nil
}

// alsoWent returns other events that an event's buyers went to, and that still have tickets.
func (v *visit) alsoWent(event string) (found []*catalog.Event, err error) {
	const most = 3
	events, err := v.Catalog.OnSale(v.r.Context())
	if err != nil {
		return nil, err
	}
	for _, key := range v.Also.WentTo(v.r.Context(), event) {
		i := slices.IndexFunc(events, func(e *catalog.Event) bool { return e.Key() == key })
		if i < 0 || len(found) == most {
			continue
		}
		e, err := v.Catalog.WithChart(v.r.Context(), events[i])
		if err != nil {
			return nil, err
		}
		isExtra, err := v.Catalog.IsExtra(v.r.Context(), e)
		if err != nil {
			return nil, err
		}
		if !isExtra {
			found = append(found, e)
		}
	}
	return found, nil
}

// The description of all events takes a request to the cluster for each.
const (
	freshFeed    = time.Minute     // after which it is made anew
	feedPatience = 3 * time.Second // after which the stale feed is sent
	feedRequests = 8               // at once
)

func (v *visit) sendFeed() error {
	text, err := v.feed.ReadOrLast(v.r.Context(), "", freshFeed, feedPatience, func(ctx context.Context) ([]byte, error) {
		events, err := v.describeAll(ctx)
		if err != nil {
			v.Log.Warn("the list of events for other sites cannot be made", "error", err)
			return nil, err
		}
		return json.Marshal(events)
	})
	return v.sendFile("application/json", text, err)
}

func (s *Server) describeAll(ctx context.Context) ([]*listing.Event, error) {
	programme, err := s.Catalog.Programme(ctx)
	if err != nil {
		return nil, err
	}
	events := programme.Events
	all := make([]*listing.Event, len(events))
	reading, ctx := errgroup.WithContext(ctx)
	reading.SetLimit(feedRequests)
	for i := 0; i < len(events) && ctx.Err() == nil; i++ {
		reading.Go(guard.Task(s.Log, "describing an event").Failing(func() (err error) {
			all[i], err = s.describeNow(ctx, events[i])
			if client.CodeOf(err) == client.CodeUnknownEvent { // it was deleted meanwhile
				return nil
			}
			return err
		}))
	}
	stopped := context.Cause(ctx)
	if err := cmp.Or(reading.Wait(), stopped); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(about *listing.Event) bool { return about == nil }), nil
}

func (s *Server) describeNow(ctx context.Context, e *catalog.Event) (_ *listing.Event, err error) {
	var places *client.Availability
	if e.OnSale() {
		if places, err = s.Catalog.Places(ctx, e); err != nil {
			return nil, err
		}
	}
	return s.describe(ctx, s.Tickets.Words(i18n.Languages[0]), e, places)
}

// sitemap is what https://www.sitemaps.org describes.
type sitemap struct {
	XMLName xml.Name      `xml:"http://www.sitemaps.org/schemas/sitemap/0.9 urlset"`
	Pages   []sitemapPage `xml:"url"`
}

type sitemapPage struct {
	Address string `xml:"loc"`
}

func (v *visit) sendSitemap(programme *catalog.Programme) error {
	all, isListed := sitemap{Pages: []sitemapPage{{v.Tickets.URL + "/"}}}, map[string]bool{}
	for _, e := range slices.Concat(programme.Events, programme.Goods) {
		paths := []string{e.Path()}
		if programme.Show(e.ShowScope()) != nil {
			paths = append(paths, e.ShowPath())
		}
		for _, path := range paths {
			if !isListed[path] {
				all.Pages, isListed[path] = append(all.Pages, sitemapPage{v.Tickets.URL + path}), true
			}
		}
	}
	text, err := xml.Marshal(&all)
	return v.sendFile("application/xml", append([]byte(xml.Header), text...), err)
}

// sendRobots points search engines to the sitemap, and keeps them from private pages.
func (v *visit) sendRobots() error {
	const rules = "User-agent: *\nDisallow: /o/\nDisallow: /orders/\nDisallow: /take/\nDisallow: /news/\n" +
		"Disallow: /entry/\nDisallow: /letters/\nDisallow: /members\nDisallow: /staff/\nSitemap: %s/sitemap.xml\n"
	return v.sendFile("text/plain; charset=utf-8", fmt.Appendf(nil, rules, v.Tickets.URL), nil)
}
