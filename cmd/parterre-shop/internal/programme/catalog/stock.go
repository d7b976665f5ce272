package catalog

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/guard"
)

// Stock is what a buyer can still get at an event. A nil Stock stands for a failed read, and refuses nothing.
type Stock struct {
	client.Counts
	categories []string // in which places are free
	revision   uint64
}

// StockOf creates a Stock from the core's numbers.
func StockOf(places *client.Availability) *Stock {
	s := &Stock{Counts: places.Total, revision: places.Revision}
	for i := range places.Categories {
		if c := &places.Categories[i]; c.Free > 0 {
			s.categories = append(s.categories, c.Category)
		}
	}
	return s
}

// Has reports whether a place of a category is free.
func (s *Stock) Has(category string) bool { return s == nil || slices.Contains(s.categories, category) }

// IsEmpty reports whether no place is free.
func (s *Stock) IsEmpty() bool { return s != nil && s.Free == 0 }

// IsFew reports whether no more than a tenth of the places is free.
func (s *Stock) IsFew() bool { return s != nil && 9*s.Free <= s.Held+s.Sold }

// IsInCarts reports whether the last places are held, so that they may be free again soon.
func (s *Stock) IsInCarts() bool { return s.IsEmpty() && s.Held > 0 }

// IsSoldOut reports whether the last places are sold. An event whose places are all kept for others is not sold out.
func (s *Stock) IsSoldOut() bool { return s.IsEmpty() && s.Held == 0 && s.Sold > 0 }

// And returns what is left for a buyer who needs the same place in both.
func (s *Stock) And(other *Stock) *Stock {
	switch {
	case s == nil, other.IsEmpty() && !s.IsSoldOut():
		return other
	case other == nil, s.IsEmpty():
		return s
	}
	both := *s
	both.categories = slices.DeleteFunc(slices.Clone(s.categories), func(c string) bool { return !other.Has(c) })
	if len(both.categories) == 0 {
		both.Free = 0
	}
	return &both
}

const (
	openPlaces = "open" // the core's name for places in no allotment
	// stockTime is how long a list waits for stocks. Events that were not reached are read for the next list.
	stockTime    = time.Second
	stockReaders = 8
)

// Stocks returns the stocks of the events on sale by their keys, for buyers who take open places and those of an
// allotment ("" = none). Only events that have changed are read again.
func (c *Catalog) Stocks(ctx context.Context, allotment string) (map[string]*Stock, error) {
	return c.stocks.Read(ctx, allotment, c.Pauses().ListCache, func(ctx context.Context) (map[string]*Stock, error) {
		events, err := c.OnSale(ctx)
		if err != nil {
			return nil, err
		}
		ctx, cancel := context.WithTimeout(ctx, stockTime)
		defer cancel()
		before, all := c.stocks.Last(allotment), make(map[string]*Stock, len(events))
		var mu sync.Mutex
		var readers errgroup.Group
		readers.SetLimit(stockReaders)
		for _, e := range events {
			readers.Go(guard.Task(nil, "reading an event's stock").Failing(func() error {
				left := before[e.Key()]
				if ctx.Err() == nil && (left == nil || left.revision < e.Revision) {
					if now, err := c.readStock(ctx, e.Key(), allotment); err == nil { // else the older one stands
						left = now
					}
				}
				mu.Lock()
				defer mu.Unlock()
				all[e.Key()] = left
				return nil
			}))
		}
		return all, readers.Wait()
	})
}

func (c *Catalog) readStock(ctx context.Context, event, allotment string) (*Stock, error) {
	var options []client.Option
	if allotment != "" {
		own, err := c.Allotment(ctx, event, allotment)
		if err != nil {
			return nil, err
		}
		if own != nil {
			options = append(options, client.TakingFrom(allotment, openPlaces))
		}
	}
	places, err := c.Core.Availability(ctx, event, options...)
	if err != nil {
		return nil, err
	}
	return StockOf(places), nil
}

// Waiting is the allotment in which a waiting list keeps the places that come back.
const Waiting = "waiting"

// Allotment returns an allotment of an event, or nil if it does not exist or the shop's key may not use it.
func (c *Catalog) Allotment(ctx context.Context, event, name string) (*client.Allotment, error) {
	all, err := c.Allotments(ctx, event)
	if err != nil {
		return nil, err
	}
	if at := slices.IndexFunc(all, func(a client.Allotment) bool { return a.Allotment == name }); at >= 0 {
		return &all[at], nil
	}
	return nil, nil
}

// Reach is where a buyer may take places.
type Reach struct {
	// Allotments are all that the buyer may name, now or later; nil = open places.
	Allotments []string
	// OnSale are the allotments that sell now, or all of them while no allotment sells.
	OnSale []string
	// OpensAt is when the first allotment begins to sell, and RestOpensAt when the next does; nil = it has begun.
	OpensAt, RestOpensAt *time.Time
}

// Reach returns where a buyer may take places. own are the buyer's allotments besides the open places; nil is skipped.
func (e *Event) Reach(own ...*client.Allotment) (r Reach) {
	var next *time.Time
	add := func(name string, opensAt *time.Time) {
		r.Allotments = append(r.Allotments, name)
		if opensAt == nil || hasCome(opensAt) {
			r.OnSale = append(r.OnSale, name)
		} else if next == nil || opensAt.Before(*next) {
			next = opensAt
		}
	}
	for _, a := range own {
		if a != nil && !slices.Contains(r.Allotments, a.Allotment) {
			add(a.Allotment, cmp.Or(a.OpensAt, e.OpensAt()))
		}
	}
	if len(r.Allotments) == 0 {
		return Reach{OpensAt: e.OpensAt()}
	}
	add(openPlaces, e.OpensAt())
	if len(r.OnSale) == 0 {
		r.OnSale, r.OpensAt = r.Allotments, next
	} else {
		r.RestOpensAt = next
	}
	return r
}
