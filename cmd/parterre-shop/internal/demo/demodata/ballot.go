package demodata

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
)

// BallotShow is the key of the show that is sold by ballot.
const BallotShow = "reunion"

// crowd is the number of entries before the visitor's. They form a group for the review.
const crowd = 10

// reunion gets its second and third date with each ballot. The first is not used, since its key would have no day.
var reunion = show{
	key: BallotShow, name: "Blue Hour Reunion", art: "bluehour", Show: at(playhouse, 120, 0), doors: usualDoors,
	sale:  client.Settings{Chart: "theatre", Prices: opera.Prices, MaxPlacesPerHold: new(4)},
	dates: []date{{}, {day: 77, hour: 20}, {day: 79, hour: 20}},
}

// Ballots keeps a ballot open for the next visitor. Its clock jumps to the draw once a visitor has entered.
type Ballots struct {
	Beacon *fakebeacon.Beacon
	Seats  int           // of the theatre
	Pause  time.Duration // before the closing, and again before the draw
	ahead  atomic.Int64  // of the real clock, in nanoseconds
	event  string        // a date of the newest ballot
}

// Now returns the time of the ballots' clock.
func (d *Ballots) Now() time.Time { return time.Now().Add(time.Duration(d.ahead.Load())) }

// Run plays ballots until ctx ends. service returns the shop's service with its newest settings.
func (d *Ballots) Run(ctx context.Context, service func() *ballot.Ballots) {
	for ; ctx.Err() == nil; _ = jobs.Sleep(ctx, min(time.Second, d.Pause)) {
		if err := d.step(ctx, service()); err != nil && ctx.Err() == nil {
			service().Log.Warn("the example's ballot cannot go on; trying again", "error", err)
			_ = jobs.Sleep(ctx, d.Pause)
		}
	}
}

func (d *Ballots) step(ctx context.Context, s *ballot.Ballots) error {
	b, err := s.Of(ctx, d.event)
	switch {
	case err != nil:
		return err
	case b == nil, b.Phase == ballot.Drawn:
		return d.open(ctx, s)
	case b.Phase == ballot.Open && b.Count > crowd:
		d.jump(ctx, b.Closes)
		return s.Look(ctx, b.Name)
	case b.IsClosed():
		d.jump(ctx, b.Draws.Add(2*time.Minute)) // so that it is overdue
	}

	overdue, err := s.Overdue(ctx) // staff may have made ballots, too
	if err != nil {
		return err
	}
	for _, event := range overdue {
		b, err := s.Of(ctx, event)
		if err != nil {
			return err
		}
		if b == nil || !b.IsClosed() {
			continue
		}
		if err := errors.Join(s.Paste(ctx, b, d.Beacon.Sign(b.Round)), s.Look(ctx, b.Name)); err != nil {
			return err
		}
	}
	return nil
}

// jump pauses, and then moves the clock forward.
func (d *Ballots) jump(ctx context.Context, to time.Time) {
	_ = jobs.Sleep(ctx, d.Pause) // the next step notices an end
	d.ahead.Add(int64(max(0, to.Sub(d.Now()))))
}

// open adds two dates to the show, with a ballot that is open for a week.
func (d *Ballots) open(ctx context.Context, s *ballot.Ballots) error {
	events, now := s.Post.Tickets.Catalog, d.Now().Truncate(time.Hour)
	season, own := &Season{Today: now, Seats: d.Seats}, shows.Show{DateOf: shows.ShowScope(BallotShow)}
	halls, err := season.halls()
	if err == nil && d.event == "" {
		err = reunion.describe(events.Store, own.DateOf)
	}
	for i := 1; i < len(reunion.dates) && err == nil; i++ {
		d.event = season.keyOf(&reunion, i)
		if err = own.Save(events.Store, d.event, shows.DateOfColumn); err == nil {
			err = season.openDate(ctx, events.Core, &reunion, halls["theatre"], i)
		}
	}
	if err != nil {
		return err
	}
	e, err := events.Event(ctx, d.event, client.Strong())
	if err == nil {
		times := ballot.Settings{Opens: now, Closes: now.AddDate(0, 0, 7), Draws: now.AddDate(0, 0, 8), OfferHours: 24}
		err = s.Save(ctx, e, times, nil)
	}
	if err != nil {
		return err
	}
	return d.enterCrowd(ctx, s)
}

func (d *Ballots) enterCrowd(ctx context.Context, s *ballot.Ballots) error {
	b, err := s.Of(ctx, d.event)
	if err != nil {
		return err
	}
	for i := 1; i <= crowd; i++ {
		wish := ballot.Wish{Dates: b.Dates, Quantity: 2, Category: "1", Name: fmt.Sprintf("Guest %c", 'A'+i)}
		request := &ballot.Request{Wish: wish, Address: fmt.Sprint("guest", i, "@mailfarm.example")}
		if err := s.Enter(ctx, b, request); err != nil {
			return err
		}
	}

	ids, err := s.Post.Store.Texts(ctx, `select entry from entries where ballot = $1 and language = ''`, b.Name)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if err := s.Confirm(ctx, &ballot.Entry{ID: id, Ballot: b}); err != nil {
			return err
		}
	}
	return nil
}
