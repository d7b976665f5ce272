package replay

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/parterre/parterre/bench/queue"
	"github.com/parterre/parterre/httpapi/client"
)

// Rooms are the waiting rooms that a replay puts in front of its events. Times are the trace's: the speed shortens
// them.
type Rooms struct {
	Mode string // random or fifo
	// Before is the time from the trace's start until the rooms open. If it is negative, they open after 30 s in mode
	// random, and otherwise at once. In mode random, visitors who arrive before the opening are drawn.
	Before time.Duration
	// MaxInside limits the visitors inside, and PerMinute the admissions per minute of the trace; 0 = derived from the
	// number of places.
	MaxInside, PerMinute    int64
	EnterWithin, Idle, Stay time.Duration
	TargetCommit            time.Duration // 0 = the node's default; not shortened
	Patience                time.Duration // how long visitors keep waiting after the trace's last action
	// Guests makes the rooms admit only these shoppers, by invitation; nil = the rooms admit everybody.
	Guests Guests

	enterWithin, idle, stays, perMinute int64 // seconds and visitors, scaled by the speed
}

// The modes.
const (
	Random = "random"
	FIFO   = "fifo"
)

// Default admission: one visitor a second for each placesPerEntry places, like `parterre-bench trace --admit`, and room
// inside for the visitors that arrive during a usual stay.
const (
	placesPerEntry = 800
	usualStay      = 3 * time.Minute
	minInside      = 20
)

// DefaultRooms returns rooms of a mode that leave all numbers to the replay.
func DefaultRooms(mode string) Rooms {
	return Rooms{
		Mode: mode, Before: -1, EnterWithin: 2 * time.Minute, Idle: 5 * time.Minute, Stay: 15 * time.Minute,
		Patience: 10 * time.Minute,
	}
}

// Check validates the rooms for a speed.
func (r *Rooms) Check(s Speed) error {
	switch {
	case r.Mode != Random && r.Mode != FIFO:
		return fmt.Errorf("%w: mode %q is neither %s nor %s", ErrRoom, r.Mode, Random, FIFO)
	case s == Max:
		return fmt.Errorf("%w: speed max ignores the trace's times, so visitors cannot wait", ErrRoom)
	case r.MaxInside < 0 || r.PerMinute < 0 || r.EnterWithin <= 0 || r.Idle <= 0 || r.Stay <= 0 || r.Patience < 0 ||
		r.TargetCommit < 0:
		return fmt.Errorf("%w: its limits and times must be positive", ErrRoom)
	}
	return nil
}

// complete fills in the defaults and the values that depend on the speed.
func (r *Rooms) complete(s Speed, places int64) {
	r.PerMinute = cmp.Or(r.PerMinute, max(60, places*60/placesPerEntry))
	r.MaxInside = cmp.Or(r.MaxInside, max(minInside, r.PerMinute*int64(usualStay/time.Minute)))
	if r.Before < 0 {
		r.Before = 0
		if r.Mode == Random {
			r.Before = 30 * time.Second
		}
	}
	seconds := func(d time.Duration) int64 {
		return max(minLimitSeconds, int64((s.shorten(d)+time.Second-1)/time.Second))
	}
	r.enterWithin, r.idle, r.stays = max(seconds(r.EnterWithin), minCallSeconds), seconds(r.Idle), seconds(r.Stay)
	r.perMinute = max(1, int64(float64(r.PerMinute)*float64(s)))
}

// A room's shortest time limits at any speed, since answers and polls do not get faster.
const (
	minLimitSeconds = 10
	minCallSeconds  = 20 // a room waits this long for a visitor's next poll
)

// roomSetup is the time allowed for setting up the rooms. It delays the replay's start.
const roomSetup = 500 * time.Millisecond

// openRooms sets up a room in front of every event, and returns the replay's start, from which their opening counts.
func (e *engine) openRooms(ctx context.Context, r *Rooms) (start time.Time, err error) {
	if r.Guests != nil {
		if err := e.invite(ctx, r); err != nil {
			return start, err
		}
	}
	start = time.Now().Add(roomSetup)
	opens := start.Add(e.speed.shorten(r.Before)).UTC().Truncate(time.Millisecond)
	for _, event := range e.stage.Events {
		if _, err := e.api.PutRoom(ctx, event.Name, r.settings(opens)); err != nil {
			return start, fmt.Errorf("%w of %s: %w", ErrRoom, event.Name, err)
		}
		e.admission.line.Rooms = append(e.admission.line.Rooms, queue.Room{
			Event: event.Name, Mode: r.Mode, MaxInside: r.MaxInside, PerMinute: r.perMinute, IdleSeconds: r.idle,
			StaySeconds: r.stays, Opens: int64(opens.Sub(start)),
		})
	}
	return start, nil
}

// settings returns the rooms' settings for the API.
func (r *Rooms) settings(opens time.Time) client.RoomSettings {
	s := client.RoomSettings{
		Mode: r.Mode, OpensAt: &opens, MaxInside: int(r.MaxInside), AdmitPerMinute: int(r.perMinute),
		EnterWithinSeconds: int(r.enterWithin), IdleSeconds: int(r.idle), StaySeconds: int(r.stays),
	}
	if r.Guests != nil {
		s.Join = "invitation"
	}
	if r.TargetCommit > 0 {
		target := int(r.TargetCommit.Milliseconds())
		s.TargetCommitMS = &target
	}
	return s
}
