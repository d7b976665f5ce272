package actors

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/waitroom"
)

// RoomView shows an event's waiting room as it was at one moment. Rooms change with every visitor, so they have
// separate views, and a seat map's encodings stay cached.
type RoomView struct {
	*waitroom.View
	AppliedIndex uint64
	NowMillis    int64 // log time of the newest command that the view shows
	// Deprecated: use View, which is the same.
	Picture *waitroom.View `json:"-"`

	renewed chan struct{} // closed when a newer view is published
}

// Room returns the newest view of the event's waiting room, or nil if there is no room. The view is at most
// [ViewInterval] plus the publisher's delay old.
func (e *Event) Room() *RoomView {
	if v := e.room.Load(); v.View != nil {
		return v
	}
	return nil
}

// FreshRoom waits for a view that shows everything that was decided here when it was called. It returns nil if there is
// no room. Errors as for [Event.ViewAt].
func (e *Event) FreshRoom(ctx context.Context) (*RoomView, error) {
	for {
		v := e.room.Load()
		if v.revision() >= e.roomRevision.Load() {
			successor, err := e.partition.successor(e)
			if err != nil {
				return nil, err
			}
			if successor == e {
				return e.Room(), nil
			}
			e = successor
			continue
		}
		e.partition.publish(e)
		var err error
		if e, err = e.await(ctx, v.renewed); err != nil {
			return nil, err
		}
	}
}

func (v *RoomView) revision() uint64 {
	if v.View == nil {
		return 0
	}
	return v.View.Revision()
}

// replaceRoomView replaces the newest view and wakes all readers that wait for it. Only the actor and initEvent call
// it.
func (e *Event) replaceRoomView(v *RoomView) {
	v.Picture, v.renewed = v.View, make(chan struct{})
	if old := e.room.Swap(v); old != nil {
		close(old.renewed)
	}
}

// showRoom publishes a view of the room if it has changed and the view is due. Otherwise it schedules the view for
// later.
func (a *eventActor) showRoom(now bool) {
	e := a.event
	if a.room == nil || a.room.Revision() == e.room.Load().revision() || a.partition.Halted() != nil {
		return
	}
	uptime := a.partition.uptime()
	if !now && a.roomShown != 0 && uptime-a.roomShown < ViewInterval {
		a.partition.publisher.publishAt(&e.roomViewEntry, a.roomShown+ViewInterval)
		return
	}
	a.doing, a.roomShown = "publish", uptime
	e.replaceRoomView(&RoomView{View: a.room.View(), AppliedIndex: a.shown, NowMillis: a.nowMillis})
}

// Steered is a waiting room whose rate of calls depends on the leader's measurements.
type Steered struct {
	Event    string
	Target   time.Duration // propose-to-commit p99
	Pressure uint32        // thousandths of the rate, as the leader reported last
}

// SteeredRooms lists at most limit waiting rooms that need the leader's measurements. The rooms with the most visitors
// come first, so that the rooms of past sales never take the place of today's. Any goroutine may call it.
func (p *Partition) SteeredRooms(limit int) []Steered {
	p.registry.RLock()
	events := p.state.eventsWithRoom.Values()
	p.registry.RUnlock()
	var rooms []Steered
	visitors := map[string]uint32{}
	for _, e := range events {
		v := e.Room()
		if v == nil || v.Config().TargetCommitMillis == 0 {
			continue
		}
		if count := v.Figures().Inside + v.Figures().Called; count > 0 || len(rooms) < limit {
			visitors[e.key] = count
			target := time.Duration(v.Config().TargetCommitMillis) * time.Millisecond
			rooms = append(rooms, Steered{Event: e.key, Target: target, Pressure: v.Pressure()})
		}
	}
	slices.SortStableFunc(rooms, func(a, b Steered) int { return cmp.Compare(visitors[b.Event], visitors[a.Event]) })
	return rooms[:max(0, min(limit, len(rooms)))]
}
