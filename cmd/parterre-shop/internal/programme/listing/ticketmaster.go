package listing

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jsonapi"
)

// Ticketmaster follows what https://developer.ticketmaster.com says of the Discovery API and the Publish API, and was
// not tried against the real service.
type Ticketmaster struct{ URL, Key, Venue string }

// Name implements Site.
func (*Ticketmaster) Name() string { return "ticketmaster" }

type ticketmasterEvent struct {
	ID, Name string
	Dates    struct{ Start struct{ DateTime *time.Time } }
	Prices   []struct {
		Type, Currency string
		Max            float64
	} `json:"priceRanges"`
}

// Events implements Site. It gives the first 1,000.
func (s *Ticketmaster) Events(ctx context.Context) (found []Found, err error) {
	const size, maxEvents = 200, 1000
	for number := 0; number*size < maxEvents; number++ {
		query := url.Values{"venueId": {s.Venue}, "size": {strconv.Itoa(size)}, "page": {strconv.Itoa(number)}}
		query.Set("sort", "date,asc")
		var page struct {
			Embedded struct{ Events []ticketmasterEvent } `json:"_embedded"`
			Page     struct{ TotalPages int }
		}
		if err := s.ask(ctx, http.MethodGet, "/discovery/v2/events.json", query, nil, &page); err != nil {
			return nil, err
		}
		for i := range page.Embedded.Events {
			f, err := page.Embedded.Events[i].found()
			if err != nil {
				return nil, err
			}
			found = append(found, f)
		}
		if number+1 >= page.Page.TotalPages {
			break
		}
	}
	return found, nil
}

func (e *ticketmasterEvent) found() (Found, error) {
	f := Found{ID: e.ID, Name: e.Name, StartsAt: e.Dates.Start.DateTime, Prices: map[string]int64{}}
	for _, p := range e.Prices {
		price, err := i18n.ReadAmount(strconv.FormatFloat(p.Max, 'f', -1, 64), p.Currency)
		if err != nil {
			return f, fmt.Errorf("%s: the price %v %s %w", e.Name, p.Max, p.Currency, err)
		}
		f.Currency, f.Prices[p.Type] = p.Currency, price
	}
	return f, nil
}

// List implements Site. The event is known there by its key, so listing it again updates it.
func (s *Ticketmaster) List(ctx context.Context, e *Ours) (where string, err error) {
	start := map[string]string{
		"dateTime":  e.StartsAt.UTC().Format(time.RFC3339),
		"localDate": e.StartsAt.Format(time.DateOnly), "localTime": e.StartsAt.Format(time.TimeOnly),
	}
	var made struct{ ID string }
	err = s.ask(ctx, http.MethodPost, "/publish/v2/events", url.Values{}, map[string]any{
		"source": map[string]string{"id": sourceName(e.Key), "name": sourceName(e.Shop)},
		"names":  map[string]string{"en-us": e.Name}, "url": e.URL, "venue": map[string]string{"id": s.Venue},
		"dates":            map[string]any{"start": start, "timezone": e.StartsAt.Location().String()},
		"publicVisibility": map[string]any{"startDateTime": time.Now().UTC().Format(time.RFC3339), "visible": true},
	}, &made)
	if err != nil {
		return "", err
	}
	return "event " + made.ID + " of the Discovery API", nil
}

// foreign matches what the Publish API refuses in the name and id of a source, and the underscore that stands for it.
var foreign = regexp.MustCompile(`[^A-Za-z0-9-]`)

// sourceName returns a name in letters, digits, dashes and underscores. Two names never become one.
func sourceName(name string) string {
	return foreign.ReplaceAllStringFunc(name, func(c string) string { return fmt.Sprintf("_%x", c) })
}

func (s *Ticketmaster) ask(ctx context.Context, method, path string, query url.Values, body, answer any) error {
	query.Set("apikey", s.Key)
	address := s.URL + path + "?" + query.Encode()
	header := http.Header{"Tmps-Correlation-Id": {rand.Text()}}
	return (&jsonapi.Request{Method: method, URL: address, Header: header, Body: body, Answer: answer}).Do(ctx)
}
