package catalog

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// Public is the catalogue as a buyer may see it. It answers for a draft, and for another shop's event, as the cluster
// does for an unknown one. An event without prices is in no list, but is found by its key.
type Public struct {
	announcedOnly
	whole *Catalog
	known []string // events that this buyer sees in any state
}

// announcedOnly are the methods of a Catalog that return only announced events, or facts about a given event.
type announcedOnly interface {
	OnSale(ctx context.Context) ([]*Event, error)
	Programme(ctx context.Context) (*Programme, error)
	Bookable(ctx context.Context) ([]*Production, error)
	Extras(ctx context.Context, with *Event) ([]*Event, error)
	Stocks(ctx context.Context, allotment string) (map[string]*Stock, error)
	IsExtra(ctx context.Context, e *Event) (bool, error)
	WithChart(ctx context.Context, listed *Event) (*Event, error)
	MaySetPrices(ctx context.Context) (bool, error)
	IsOwn(event string) bool
	Pauses() pauses.Pauses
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
	if err == nil && e.IsDraft() && !slices.Contains(p.known, key) {
		return nil, errHidden
	}
	return e, hide(err)
}

// Check returns nil for an event that buyers may see. It is for the seat map's many requests: it needs no database,
// and asks the cluster once a minute. While the cluster does not answer, a public event stays public.
func (p Public) Check(ctx context.Context, key string) error {
	if !p.IsOwn(key) {
		return errHidden
	}
	_, err := p.whole.isPublic.Read(ctx, key, time.Minute, func(ctx context.Context) (bool, error) {
		e, err := p.whole.Core.Event(ctx, key)
		switch err = hide(err); {
		case err == nil && e.State == draft:
			err = errHidden // errors are not cached, so the map works as soon as the sale does
		case client.CodeOf(err) != client.CodeUnknownEvent && p.whole.isPublic.Last(key):
			err = nil
		}
		return true, err
	})
	return err
}

// Places returns the cached availability of an event: in the given allotments, or else of the open places. It takes an
// event, since a key might name a draft.
func (p Public) Places(ctx context.Context, e *Event, allotments ...string) (*client.Availability, error) {
	name, options := e.Key(), []client.Option(nil)
	if len(allotments) > 0 {
		name += " " + strings.Join(allotments, " ")
		options = append(options, client.TakingFrom(allotments...))
	}
	return p.whole.places.Read(ctx, name, p.Pauses().EventCache, func(ctx context.Context) (*client.Availability, error) {
		return p.whole.Core.Availability(ctx, e.Key(), options...)
	})
}

// roomPatience is how long a page waits for a room. To say that there is none, the cluster needs a leader.
const roomPatience = 200 * time.Millisecond

// Room returns the cached waiting room of an event's general sale, or nil if it has none. If the read fails or is slow,
// it returns the last known room.
func (p Public) Room(ctx context.Context, e *Event) *client.Room {
	read := func(ctx context.Context) (*client.Room, error) {
		ctx, cancel := context.WithTimeout(ctx, readLimit)
		defer cancel()
		room, err := p.whole.Core.Room(ctx, e.Key())
		if client.CodeOf(err) == client.CodeUnknownRoom {
			return nil, nil
		}
		return room, err
	}
	ctx, cancel := context.WithTimeout(ctx, roomPatience)
	defer cancel()
	room, err := p.whole.rooms.ReadOrLast(ctx, e.Key(), p.Pauses().EventCache, roomPatience, read)
	if err != nil {
		return p.whole.rooms.Last(e.Key())
	}
	return room
}

// FreeTraits returns the cached traits of an event's free places, in some allotments or else among the open places.
func (p Public) FreeTraits(ctx context.Context, e *Event, allotments ...string) (Traits, error) {
	name := strings.Join(append([]string{e.Key()}, allotments...), " ")
	return p.whole.vacancies.Read(ctx, name, p.Pauses().EventCache, func(ctx context.Context) (Traits, error) {
		var options []client.Option
		if len(allotments) > 0 {
			options = append(options, client.TakingFrom(allotments...))
		}
		free, err := p.whole.Vacancies(ctx, e, options...)
		if err != nil {
			return 0, err
		}
		return free.Traits(), nil
	})
}

// Allotment works like Catalog.Allotment.
func (p Public) Allotment(ctx context.Context, e *Event, name string) (*client.Allotment, error) {
	return p.whole.Allotment(ctx, e.Key(), name)
}

// Share returns the percentage of visitors for whom an event's sale is open. It is not cached.
func (p Public) Share(ctx context.Context, e *Event) (int, error) {
	return shows.Tables{Store: p.whole.Store}.Share(ctx, e.Key())
}

// Layout returns the layout of an event's tickets.
func (p Public) Layout(ctx context.Context, e *Event) (*shows.Layout, error) {
	return shows.Tables{Store: p.whole.Store}.LayoutOf(ctx, e.Key())
}

// Picture returns a size of a picture. Its id is a hash of its content, so only the readers of a page with the picture
// know the id. A thumbnail is cached for an hour, since it has to be made.
func (p Public) Picture(ctx context.Context, id string, side int) ([]byte, error) {
	if side != shows.Tiny {
		return shows.PictureFile(ctx, p.whole.Store, id, side)
	}
	return p.whole.thumbnails.Read(ctx, id, time.Hour, func(ctx context.Context) ([]byte, error) {
		return shows.Thumbnail(ctx, p.whole.Store, id)
	})
}
