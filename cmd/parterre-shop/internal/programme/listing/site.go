package listing

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
)

// Site is a company that has events of its own.
type Site interface {
	// Name returns the site's name in the keys of imported events.
	Name() string
	// Events returns the organiser's upcoming events on the site.
	Events(ctx context.Context) ([]Found, error)
	// List lists our event on the site, and returns where it is listed. Repeated calls list it once.
	List(ctx context.Context, e *Ours) (where string, err error)
}

// Found is an event of a site.
type Found struct {
	ID, Name string
	StartsAt *time.Time       // nil = unknown
	Currency string           // "" = unknown
	Prices   map[string]int64 // by the names of its tickets
}

// IsAs reports whether the site's event is the same as our event e.
func (f *Found) IsAs(e *catalog.Event) bool {
	return f.Name == e.Title() && f.StartsAt != nil && e.StartsAt != nil &&
		f.StartsAt.Equal(e.StartsAt.Truncate(time.Second))
}

// Ours is an event as it is sent to a site. StartsAt is in the time zone of its hall.
type Ours struct {
	Shop                     string // its host
	Key, Name, URL, Currency string
	StartsAt                 time.Time
	Lasts                    time.Duration // 0 = not known
}

// errSite does not repeat the address, since it has a key.
var errSite = errors.New("want eventbrite://TOKEN@ORGANIZATION, or ticketmaster://KEY@VENUE")

// Parse reads the address of a site.
func Parse(address string) (Site, error) {
	u, err := url.Parse(address)
	if err != nil || u.User.Username() == "" || u.Host == "" {
		return nil, errSite
	}
	switch u.Scheme {
	case "eventbrite":
		return &Eventbrite{"https://www.eventbriteapi.com", u.User.Username(), u.Host}, nil
	case "ticketmaster":
		return &Ticketmaster{"https://app.ticketmaster.com", u.User.Username(), u.Host}, nil
	}
	return nil, errSite
}

// PricesFor returns prices for the categories of a hall. A category gets the price of the ticket with the same name.
// All other categories get the highest price, so that nothing is sold too cheaply by mistake. Without any price the
// event cannot be sold.
func (f *Found) PricesFor(categories []catalog.Part) map[string]int64 {
	if len(f.Prices) == 0 {
		return nil
	}
	highest, prices := slices.Max(slices.Collect(maps.Values(f.Prices))), map[string]int64{}
	for _, c := range categories {
		prices[c.Key] = highest
		for name, price := range f.Prices {
			if strings.EqualFold(name, c.Key) || strings.EqualFold(name, c.Name) {
				prices[c.Key] = price
			}
		}
	}
	return prices
}
