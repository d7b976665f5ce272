package catalog

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// KeptDays is for how long after its beginning the cluster refuses to delete an event with orders.
const KeptDays = 30

const forgotten = "forgotten" // no state of the core

// Forgotten returns a placeholder for an event of which nothing is known.
func Forgotten(key string) *Event {
	return &Event{Event: client.Event{Event: key, State: forgotten}, Chart: &Chart{}}
}

// IsForgotten reports whether the cluster no longer has the event.
func (e *Event) IsForgotten() bool { return e.State == forgotten }

// EventOrDeleted works like Event, and reads a deleted event from the shop's own tables. The copy may have missed the
// deletion of an old event. Any other event stays unknown, since the node may only be behind.
func (c *Catalog) EventOrDeleted(ctx context.Context, key string, options ...client.Option) (*Event, error) {
	e, unknown := c.Event(ctx, key, options...)
	if client.CodeOf(unknown) != client.CodeUnknownEvent || c.Store == nil {
		return e, unknown
	}
	found, err := c.readCopied(ctx, `e.event = $1 and (e.state = 'deleted' or e.starts_at < $2)`,
		key, time.Now().AddDate(0, 0, -KeptDays).UTC())
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, unknown
	}
	return c.WithChart(ctx, found[0])
}

// Deleted reads all deleted events, without their charts.
func (c *Catalog) Deleted(ctx context.Context) ([]*Event, error) {
	return c.readCopied(ctx, `e.state = 'deleted'`)
}

// readCopied reads events from the shop's copy. An event that was not retired has the time zone of its last change.
func (c *Catalog) readCopied(ctx context.Context, which string, args ...any) (events []*Event, err error) {
	var keys []string
	for scan := range c.Store.Rows(ctx, `select e.event, e.name, e.currency, e.chart, coalesce(r.drawing, ''),
		coalesce(substr(cast(e.starts_at as text), 1, 19), ''), coalesce(r.time_zone, ''),
		coalesce(case when r.event is null then (select cast(body as text) from changes c where c.event = e.event
			and c.type in ('event.created', 'event.changed') order by c.revision desc limit 1) end, '{}')
		from events e left join retired_events r on r.event = e.event and r.chart = e.chart where `+which, args...) {
		var begins, body string
		var last client.Change
		e := Forgotten("")
		err := scan(&e.Event.Event, &e.Name, &e.Currency, &e.Event.Chart, &e.drawing, &begins, &e.TimeZone, &body)
		if err == nil {
			err = json.Unmarshal([]byte(body), &last)
		}
		if err == nil && begins != "" {
			e.StartsAt = new(time.Time)
			*e.StartsAt, err = time.Parse(time.DateTime, begins)
		}
		if err != nil {
			return nil, err
		}
		if last.Settings != nil {
			e.TimeZone = last.Settings.TimeZone
		}
		events, keys = append(events, e), append(keys, e.Key())
	}
	shows, err := shows.ReadShows(ctx, c.Store, keys)
	if err != nil {
		return nil, err
	}
	for i, e := range events {
		events[i] = c.newEvent(&e.Event, shows.Of(e.Key()))
		events[i].drawing = e.drawing
	}
	return events, nil
}

// chartOfDeleted returns the chart that Keep has stored, or else the cluster's chart of that name. If that is deleted,
// too, places and categories are shown by their keys.
func (c *Catalog) chartOfDeleted(ctx context.Context, e *Event) (*Chart, error) {
	return c.oldCharts.Read(ctx, e.Event.Chart+" "+e.drawing, time.Hour, func(ctx context.Context) (*Chart, error) {
		var document []byte
		var err error
		switch {
		case e.drawing != "":
			err = c.Store.QueryRowContext(ctx, `select document from retired_charts where drawing = $1`, e.drawing).
				Scan(&document)
		case e.Event.Chart == "":
			return &Chart{}, nil
		default:
			document, err = c.Core.Chart(ctx, e.Event.Chart)
		}
		if client.CodeOf(err) == client.CodeUnknownChart {
			return &Chart{}, nil
		}
		if err != nil {
			return nil, err
		}
		return readChart(document)
	})
}

// Keep stores an event's time zone and chart, so that its orders read the same once the cluster has deleted both.
func (c *Catalog) Keep(ctx context.Context, e *Event) error {
	document, err := c.Core.Chart(ctx, e.Event.Chart)
	if err != nil {
		return err
	}
	drawing := fmt.Sprintf("%x", sha256.Sum256(document))
	return c.Store.Tx(store.InOrder(
		store.Statement(`insert into retired_charts (drawing, document) values ($1, $2) on conflict do nothing`,
			drawing, string(document)),
		store.Statement(`insert into retired_events (event, time_zone, chart, drawing) values ($1, $2, $3, $4)
			on conflict (event) do update
			set time_zone = excluded.time_zone, chart = excluded.chart, drawing = excluded.drawing`,
			e.Key(), e.TimeZone, e.Event.Chart, drawing),
	))
}
