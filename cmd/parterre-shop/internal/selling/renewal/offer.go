package renewal

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/season"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

// Offer is a subscriber's regular seats in the next season.
type Offer struct {
	Purchase  string // that has the ending subscription
	Event     string // its first date
	Next      *season.Season
	Allotment string // that keeps the seats
	Until     *time.Time
	Seats     []client.SeatTicket
}

// Finder finds offers in the catalogue of a buyer or of staff.
type Finder struct {
	Sale      *sale.Sale
	Seasons   []*season.Season // on sale
	Allotment func(ctx context.Context, e *catalog.Event, name string) (*client.Allotment, error)
}

// Offers returns an offer for each subscription of a purchase whose seats are kept.
func (f *Finder) Offers(ctx context.Context, p *sale.Purchase) (all []*Offer, _ error) {
	for _, l := range p.Lines {
		offer, err := f.nextSeasonOf(ctx, l)
		if err != nil {
			return nil, err
		}
		if offer == nil {
			continue
		}
		if offer.Seats, err = f.Sale.RegularSeats(ctx, p, l); err != nil {
			return nil, err
		}
		offer.Purchase = p.ID
		offer.renameTypes(l.Choice.Season)
		if at := slices.IndexFunc(all, func(o *Offer) bool { return o.Key() == offer.Key() }); at >= 0 {
			all[at].Seats = append(all[at].Seats, offer.Seats...) // its seats were chosen one after the other
		} else if len(offer.Seats) > 0 {
			all = append(all, offer)
		}
	}
	return all, nil
}

// Key returns a text that no other offer has.
func (o *Offer) Key() string { return o.Purchase + " " + o.Allotment + " " + o.Next.Path() }

// nextSeasonOf returns the offer for a line without its seats; nil = no season keeps seats for it.
func (f *Finder) nextSeasonOf(ctx context.Context, l *sale.Line) (*Offer, error) {
	if !l.IsSeason() {
		return nil, nil
	}
	names := []string{l.Event}
	if r := l.Choice.Season; r != nil && r.ID != "" {
		names = append(names, r.ID)
	}
	seasons := slices.Clone(f.Seasons) // they may share dates: the longest one that has the seats throughout is meant
	slices.SortStableFunc(seasons, func(a, b *season.Season) int { return len(b.Events) - len(a.Events) })
	for _, next := range seasons {
		for _, name := range names {
			kept, err := f.keptThroughout(ctx, next, next.KeptFor(name))
			if err != nil {
				return nil, err
			}
			if kept != nil {
				return &Offer{Event: l.Event, Next: next, Allotment: kept.Allotment, Until: kept.ReleasesAt}, nil
			}
		}
	}
	return nil, nil
}

// keptThroughout returns an allotment that has seats at all dates of a season and is not released, or nil.
func (f *Finder) keptThroughout(ctx context.Context, s *season.Season, name string) (kept *client.Allotment, err error) {
	for _, e := range s.Events {
		kept, err = f.Allotment(ctx, e, name)
		if err != nil {
			return nil, err
		}
		if kept == nil || kept.Released || kept.Free+kept.Held+kept.Sold == 0 {
			return nil, nil
		}
	}
	return kept, nil
}

// renameTypes gives the seats the types of the next season: season-spring-child becomes season-autumn-child.
func (o *Offer) renameTypes(was *sale.SeasonRequest) {
	for i := range o.Seats {
		seat := &o.Seats[i]
		if was != nil && !slices.Contains(o.Next.Types, seat.Type) {
			seat.Type = o.Next.Types[0] + strings.TrimPrefix(seat.Type, was.Type)
		}
		if !slices.Contains(o.Next.Types, seat.Type) {
			seat.Type = o.Next.Types[0]
		}
	}
}
