package catalog

import (
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/setting"
	"github.com/parterre/parterre/httpapi/client"
)

// Public is the catalogue as a buyer may see it: the announced events of this shop. It answers for any other event as
// the cluster does for an unknown one, so a buyer cannot even learn that a draft exists.
type Public struct {
	announcedOnly
	whole *Catalog
	known []string // events that this buyer sees in any state
}

// announcedOnly are the methods of a Catalog that return only announced events, or facts about a given event.
type announcedOnly interface {
	Announced(ctx context.Context) ([]*Event, error)
	OnSale(ctx context.Context) ([]*Event, error)
	Programme(ctx context.Context) (*Programme, error)
	Extras(ctx context.Context, with *Event) ([]*Event, error)
	Stocks(ctx context.Context, allotment string) (map[string]*Stock, error)
	IsExtra(ctx context.Context, e *Event) (bool, error)
	WithChart(ctx context.Context, listed *Event) (*Event, error)
	Places(ctx context.Context, event string, allotments ...string) (*client.Availability, error)
	Allotments(ctx context.Context, event string) ([]client.Allotment, error)
	Allotment(ctx context.Context, event, name string) (*client.Allotment, error)
	MaySetPrices(ctx context.Context) (bool, error)
	IsOwn(event string) bool
}

// Public returns the catalogue for buyers.
func (c *Catalog) Public() Public { return Public{announcedOnly: c, whole: c} }

// With returns a catalogue that also has the events of a buyer's own order.
func (p Public) With(events ...string) Public {
	p.known = events
	return p
}

// IsOwn reports whether an event's key is one of this shop's.
func (c *Catalog) IsOwn(event string) bool { return c.Owns == nil || c.Owns(event) }

var errHidden = &client.Problem{Code: client.CodeUnknownEvent}

// hide returns errHidden for an event that the shop's key is not for, or whose key is malformed. Other errors stay.
func hide(err error) error {
	if code := client.CodeOf(err); code == client.CodeNotAllowed || code == client.CodeInvalid {
		return errHidden
	}
	return err
}

// Event works like Catalog.Event.
func (p Public) Event(ctx context.Context, key string) (*Event, error) {
	if !p.IsOwn(key) {
		return nil, errHidden
	}
	e, err := p.whole.Event(ctx, key)
	if err == nil && !e.IsAnnounced() && !slices.Contains(p.known, key) {
		return nil, errHidden
	}
	return e, hide(err)
}

// Check returns nil for an announced event of this shop. It is for the seat map's many requests: it needs no database,
// and asks the cluster once a minute. While the cluster does not answer, an announced event stays announced.
func (p Public) Check(ctx context.Context, key string) error {
	if !p.IsOwn(key) {
		return errHidden
	}
	_, err := p.whole.isAnnounced.Read(ctx, key, time.Minute, func(ctx context.Context) (bool, error) {
		e, err := p.whole.Core.Event(ctx, key)
		switch err = hide(err); {
		case err == nil && !(&Event{Event: *e}).IsAnnounced():
			err = errHidden // errors are not cached, so the map works as soon as the sale does
		case client.CodeOf(err) != client.CodeUnknownEvent && p.whole.isAnnounced.Last(key):
			err = nil
		}
		return true, err
	})
	return err
}

// Share returns the percentage of visitors for whom an event's sale is open. It is not cached.
func (p Public) Share(ctx context.Context, e *Event) (int, error) {
	return setting.Tables{Store: p.whole.Store}.Share(ctx, e.Key())
}

// Layout returns the layout of an event's tickets.
func (p Public) Layout(ctx context.Context, e *Event) (*setting.Layout, error) {
	return setting.Tables{Store: p.whole.Store}.LayoutOf(ctx, e.Key())
}

// Picture returns a size of a picture. Its id is a hash of its content, so only the readers of a page with the picture
// know the id. A thumbnail is cached for an hour, since it has to be made.
func (p Public) Picture(ctx context.Context, id string, side int) ([]byte, error) {
	if side != setting.Tiny {
		return setting.PictureFile(ctx, p.whole.Store, id, side)
	}
	return p.whole.thumbnails.Read(ctx, id, time.Hour, func(ctx context.Context) ([]byte, error) {
		return setting.Thumbnail(ctx, p.whole.Store, id)
	})
}
