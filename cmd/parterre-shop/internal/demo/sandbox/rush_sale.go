package sandbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
)

// rushedShow is the show of the example's season that a rush buys further dates of.
const rushedShow = "mozart:giovanni"

// maxDates bounds the dates of a run.
const maxDates = 500

// buyersPerDate returns how many buyers fill two thirds of the hall. In a fuller hall, seats may not be side by side.
func (r *rushed) buyersPerDate() int { return r.seats * 2 / 3 / replay.Party }

func (r *rushed) dates() int { return 1 + (r.warmUp+r.purchases-1)/r.buyersPerDate() }

func (r *rushed) checkSeats() error {
	switch {
	case r.seats < venue.MinSeats || r.seats > venue.MaxSeats:
		return fmt.Errorf("--seats must be %d to %d", venue.MinSeats, venue.MaxSeats)
	case r.dates() > maxDates:
		return fmt.Errorf("the run needs more than %d dates of this hall: give more --seats", maxDates)
	}
	return nil
}

func (r *rushed) season() *demodata.Season {
	return &demodata.Season{Today: r.today, Seats: r.seats, HasOrders: true}
}

// openDates puts the example's season on sale, and as many further dates of one show as the run needs. Nothing is sold
// yet, so the shop has no sales to copy while it is measured.
func (r *rushed) openDates(ctx context.Context) error {
	r.today = time.Now()
	season := r.season()
	season.Unsold = true
	if err := season.Open(ctx, r.Core); err != nil {
		return err
	}
	date, err := replay.ReadCopy(ctx, r.Core, rushedShow)
	if err != nil {
		return err
	}
	for i := range r.dates() {
		date.Event.Event = fmt.Sprint(rushedShow, "-", i+1)
		opened, err := replay.Open(ctx, r.Core, date, 1)
		if err != nil {
			return err
		}
		r.events = append(r.events, opened...)
	}
	return nil
}

// withStore calls do with the tables that the shop has made.
func (r *rushed) withStore(do func(*store.Store) error) (err error) {
	keys, err := store.ReadKeys(r.Keys)
	if err != nil {
		return err
	}
	db, err := store.OpenAsIs(r.Database, keys, r.Log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	return do(db)
}

// describeDates stores the season's texts and pictures.
func (r *rushed) describeDates(db *store.Store) error {
	date := shows.Show{DateOf: shows.ShowScope(rushedShow)}
	for _, e := range r.events {
		if err := date.Save(db, e.Name, shows.DateOfColumn); err != nil {
			return err
		}
	}
	return r.season().DescribeShows(db)
}
