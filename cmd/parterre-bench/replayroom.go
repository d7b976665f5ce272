package main

import (
	"errors"
	"strconv"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/bench/replay"
)

// noRoom is the mode of a replay without waiting rooms.
const noRoom = "off"

// roomFlags registers the flags for a replay's waiting rooms.
func roomFlags(f *pflag.FlagSet, r *replay.Rooms) {
	*r = replay.DefaultRooms(noRoom)
	f.StringVar(&r.Mode, "room", r.Mode,
		"put a waiting room in front of every event: random, fifo, or off; use a trace without one (trace --admit 0)")
	f.Var(auto{&r.MaxInside}, "room-max-inside",
		"visitors inside at once, or auto: as many as are let in within three minutes")
	f.Var(auto{&r.PerMinute}, "room-admit-per-minute",
		"visitors let in per minute of the trace, or auto: one a second for each 800 places")
	f.DurationVar(&r.Before, "room-opens-after", r.Before,
		"when the room opens in the trace; mode random draws earlier visitors. Default 30s in mode random, else 0s")
	f.DurationVar(&r.EnterWithin, "room-enter-within", r.EnterWithin,
		"how long a called visitor may enter (trace time)")
	f.DurationVar(&r.Idle, "room-idle", r.Idle, "a session expires this long after its last command (trace time)")
	f.DurationVar(&r.Stay, "room-stay", r.Stay, "a session expires after this time at the latest (trace time)")
	f.DurationVar(&r.Patience, "room-patience", r.Patience, "how long people wait after the trace's end (trace time)")
	f.DurationVar(&r.TargetCommit, "room-target-commit", 0,
		"propose-to-commit p99 above which the room slows; 0 = the node's own")
}

// auto is a flag for a number, where 0 means that it is chosen automatically.
type auto struct{ number *int64 }

func (a auto) String() string {
	if a.number == nil || *a.number == 0 {
		return "auto"
	}
	return strconv.FormatInt(*a.number, 10)
}

func (a auto) Set(text string) (err error) {
	*a.number = 0
	if text == "auto" {
		return nil
	}
	*a.number, err = strconv.ParseInt(text, 10, 64)
	if err == nil && *a.number < 1 {
		err = errors.New("want auto or a positive number")
	}
	return err
}

func (auto) Type() string { return "number" }
