package programme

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
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

// The description of all events takes a request to the cluster for each.
const (
	freshFeed    = time.Minute     // after which it is made anew
	feedPatience = 3 * time.Second // after which the stale feed is sent
	feedRequests = 8               // at once
)

func (a *area) sendFeed(v *site.Visit) error {
	text, err := a.feed.ReadOrLast(v.R.Context(), "", freshFeed, feedPatience, func(ctx context.Context) ([]byte, error) {
		events, err := describeAll(v.Server, ctx)
		if err != nil {
			v.Log.Warn("the list of events for other sites cannot be made", "error", err)
			return nil, err
		}
		return json.Marshal(events)
	})
	return v.SendFile("application/json", text, err)
}

func describeAll(s *site.Server, ctx context.Context) ([]*listing.Event, error) {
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
			all[i], err = describeNow(s, ctx, events[i])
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

func describeNow(s *site.Server, ctx context.Context, e *catalog.Event) (_ *listing.Event, err error) {
	var places *client.Availability
	if e.OnSale() {
		if places, err = s.Catalog.Places(ctx, e); err != nil {
			return nil, err
		}
	}
	return site.Describe(s, ctx, s.Tickets.Words(i18n.Languages[0]), e, places)
}

// sitemap is what https://www.sitemaps.org describes.
type sitemap struct {
	XMLName xml.Name      `xml:"http://www.sitemaps.org/schemas/sitemap/0.9 urlset"`
	Pages   []sitemapPage `xml:"url"`
}

type sitemapPage struct {
	Address string `xml:"loc"`
}

func sendSitemap(v *site.Visit, programme *catalog.Programme) error {
	all := sitemap{Pages: []sitemapPage{{v.Tickets.URL + "/"}}}
	isListed := map[string]bool{}
	for _, e := range slices.Concat(programme.Events, programme.Goods) {
		paths := []string{e.Path()}
		if programme.Show(e.ShowScope()) != nil {
			paths = append(paths, e.ShowPath())
		}
		for _, path := range paths {
			if !isListed[path] {
				all.Pages = append(all.Pages, sitemapPage{v.Tickets.URL + path})
				isListed[path] = true
			}
		}
	}

	text, err := xml.Marshal(&all)
	if err != nil {
		return err
	}
	return v.SendFile("application/xml", append([]byte(xml.Header), text...), nil)
}

// sendRobots points search engines to the sitemap, and keeps them from private pages.
func sendRobots(v *site.Visit) error {
	const rules = "User-agent: *\nDisallow: /o/\nDisallow: /orders/\nDisallow: /take/\nDisallow: /news/\n" +
		"Disallow: /entry/\nDisallow: /letters/\nDisallow: /members\nDisallow: /staff/\nSitemap: %s/sitemap.xml\n"
	return v.SendFile("text/plain; charset=utf-8", fmt.Appendf(nil, rules, v.Tickets.URL), nil)
}
