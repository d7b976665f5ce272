package pulse

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/raftlog/journal"
)

const (
	// maxReadBytes bounds the part of a journal that one pass reads.
	maxReadBytes = 256 << 20
	// entryWait bounds the wait for an entry that a view shows, but that other events are still deciding.
	entryWait = 2 * time.Second
)

var errFarBehind = errors.New("pulse: too many entries since the last request")

// follower is an event's history, and its position in the journal.
type follower struct {
	history
	position     uint64 // all changes up to this entry are counted
	nextRevision uint64 // 0 = no change was read yet
	gapEnd       uint64 // the history begins after a gap that ends here; 0 = no gap
}

// beginToFollow gives each event that lacks a follower a new one, as far back as the longest curve reaches.
func beginToFollow(j *journal.Journal, events []*tracked, nowMillis int64) error {
	if !slices.ContainsFunc(events, func(t *tracked) bool { return t.follower == nil }) {
		return nil
	}
	gaps := j.Missing() // first, so that a gap that is filled meanwhile is noticed later
	position, fromMillis, err := j.Before(nowMillis-MaxPoints*Steps[len(Steps)-1]*1000, maxReadBytes)
	if err != nil {
		return err
	}
	for _, t := range events {
		if t.follower != nil {
			continue
		}
		t.follower = &follower{position: position}
		t.follower.fromMillis = cmp.Or(fromMillis, nowMillis) // an empty journal has no time
		if hasGapTo(gaps, position) {
			t.follower.gapEnd = position
		}
	}
	return nil
}

func hasGapTo(gaps []journal.Gap, position uint64) bool {
	return slices.ContainsFunc(gaps, func(g journal.Gap) bool { return g.To == position })
}

// follow reads the changes up to each event's view. After an error the events have no history.
func follow(j *journal.Journal, events []*tracked, nowMillis int64) error {
	for _, t := range events {
		if f := t.follower; f != nil && f.gapEnd != 0 && !hasGapTo(j.Missing(), f.gapEnd) {
			t.follower = nil // a peer has sent more of the past
		}
	}
	err := beginToFollow(j, events, nowMillis)
	if err == nil {
		err = readUpToViews(j, events)
	}
	for _, t := range events {
		if err != nil || t.lags() {
			t.follower = nil
		} else {
			t.follower.flush()
			t.follower.settle(t.view)
		}
	}
	return err
}

// lags reports whether the view is known to show a change that was not read.
func (t *tracked) lags() bool {
	if t.follower.nextRevision == 0 {
		return t.revenue.revision < t.view.Revision()
	}
	return t.follower.nextRevision <= t.view.Revision()
}

func readUpToViews(j *journal.Journal, events []*tracked) error {
	end, err := readOnce(j, events)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(events, (*tracked).lags) {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), entryWait)
	defer cancel()
	j.Wait(ctx, end)
	_, err = readOnce(j, events)
	return err
}

// readOnce passes over the journal's present entries for all events together, and returns how far it has read. An event
// leaves the pass at its first change that is newer than its view.
func readOnce(j *journal.Journal, events []*tracked) (end uint64, err error) {
	reading, from := make(map[string]*tracked, len(events)), uint64(math.MaxUint64)
	for _, t := range events {
		reading[t.key], from = t, min(from, t.follower.position)
	}
	var reader actors.ChangeReader
	var stopped error
	last, bytes := j.Last(), 0

	// Partial result: the entries before a failure are counted, so the followers must not read them again.
	end, err = j.Read(from, func(e journal.Entry) bool {
		var t *tracked
		wanted := func(key string) bool {
			t = reading[key]
			return t != nil && e.Index > t.follower.position
		}
		stopped = reader.Each(e.Changes, wanted, func(_ string, c *seatmap.Change) {
			switch f := t.follower; {
			case c.Revision > t.view.Revision():
				f.position = e.Index - 1
				delete(reading, t.key)
			case c.Revision >= f.nextRevision:
				f.nextRevision = c.Revision + 1
				f.add(e.NowMillis, c, t.view)
				t.revenue.add(c)
			}
		})
		bytes += len(e.Changes)
		if bytes > maxReadBytes+maxReadBytes/8 { // a first pass also meets the entries that are new since it began
			stopped = errFarBehind
		}
		return stopped == nil && len(reading) > 0 && e.Index < last
	})
	for _, t := range reading {
		t.follower.position = max(t.follower.position, end)
	}
	return end, errors.Join(err, stopped)
}
