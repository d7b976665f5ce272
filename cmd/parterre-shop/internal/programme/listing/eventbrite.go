package listing

import (
	"cmp"
	"context"
	"html"
	"net/http"
	"net/url"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jsonapi"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// Eventbrite follows https://www.eventbrite.com/platform/api, and was not tried against the real service.
type Eventbrite struct{ URL, Token, Organization string }

// Name implements Site.
func (*Eventbrite) Name() string { return "eventbrite" }

type eventbriteEvent struct {
	ID       string
	Name     struct{ Text string }
	Start    struct{ UTC time.Time }
	Currency string
	Tickets  []struct {
		Name           string
		Free, Donation bool
		Cost           struct{ Value int64 } // in minor units
	} `json:"ticket_classes"`
}

// Events implements Site.
func (s *Eventbrite) Events(ctx context.Context) (found []Found, err error) {
	query := url.Values{"status": {"draft,live"}, "time_filter": {"current_future"}, "expand": {"ticket_classes"}}
	for {
		var page struct {
			Events     []eventbriteEvent
			Pagination struct {
				More         bool `json:"has_more_items"`
				Continuation string
			}
		}
		if err := s.ask(ctx, http.MethodGet, "?"+query.Encode(), nil, &page); err != nil {
			return nil, err
		}
		for i := range page.Events {
			found = append(found, page.Events[i].found())
		}
		if !page.Pagination.More || page.Pagination.Continuation == "" {
			return found, nil
		}
		query.Set("continuation", page.Pagination.Continuation)
	}
}

func (e *eventbriteEvent) found() Found {
	f := Found{ID: e.ID, Name: e.Name.Text, StartsAt: &e.Start.UTC, Currency: e.Currency, Prices: map[string]int64{}}
	for _, t := range e.Tickets {
		if t.Free || t.Cost.Value > 0 && !t.Donation {
			f.Prices[t.Name] = max(f.Prices[t.Name], t.Cost.Value)
		}
	}
	return f
}

// List makes a draft there that leads to the shop. To publish it, Eventbrite wants tickets of its own, of which the
// cluster knows nothing: so a person has to decide that there.
func (s *Eventbrite) List(ctx context.Context, e *Ours) (where string, err error) {
	const page = "https://www.eventbrite.com/myevent?eid="
	has, err := s.Events(ctx)
	if err != nil {
		return "", err
	}
	begins := e.StartsAt.Truncate(time.Second)
	for i := range has {
		if has[i].Name == e.Name && has[i].StartsAt.Equal(begins) {
			return page + has[i].ID, nil
		}
	}
	moment := func(at time.Time) map[string]string {
		return map[string]string{"timezone": at.Location().String(), "utc": at.UTC().Format(time.RFC3339)}
	}
	lasts := cmp.Or(e.Lasts, 2*time.Hour) // an end is asked for, known or not
	var made struct{ ID string }
	err = s.ask(ctx, http.MethodPost, "", map[string]any{"event": map[string]any{
		"name": map[string]string{"html": html.EscapeString(e.Name)}, "summary": "Tickets: " + e.URL,
		"start": moment(begins), "end": moment(shows.AddByClock(begins, lasts)), "currency": e.Currency,
	}}, &made)
	if err != nil {
		return "", err
	}
	return page + made.ID, nil
}

func (s *Eventbrite) ask(ctx context.Context, method, query string, body, answer any) error {
	address := s.URL + "/v3/organizations/" + url.PathEscape(s.Organization) + "/events/" + query
	return (&jsonapi.Request{Method: method, URL: address, Token: s.Token, Body: body, Answer: answer}).Do(ctx)
}
