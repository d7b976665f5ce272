package actors

import "context"

// This file keeps a deprecated method, so that programs that call it still compile.

// NextRoom waits for a view of the room that is newer than the given one. It returns the event to continue with, which
// is another one after a restore. Errors as for [Event.ViewAt].
//
// Deprecated: use Room or FreshRoom.
func (e *Event) NextRoom(ctx context.Context, than *RoomView) (*Event, *RoomView, error) {
	for {
		v := e.Rooms()
		if room := v.Named(""); room != than && room != nil { // the general room has no name
			return e, room, nil
		}

		var err error
		if e, err = e.await(ctx, v.renewed); err != nil {
			return nil, nil, err
		}
	}
}
