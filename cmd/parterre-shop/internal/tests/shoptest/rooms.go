package shoptest

import (
	"testing"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// ReplaceRoom pauses an event's sale, deletes its waiting room and makes another, all behind the shop's back.
func ReplaceRoom(t *testing.T, core *client.Client, event string, settings client.RoomSettings) {
	t.Helper()
	succeeds := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	old, err := core.Room(t.Context(), event)
	succeeds(old, err)
	succeeds(core.PatchEvent(t.Context(), event, client.Settings{State: "paused"}))
	succeeds(core.CloseRoom(t.Context(), event))
	succeeds(nil, core.DeleteRoom(t.Context(), event))
	succeeds(core.PutRoom(t.Context(), event, settings))
	poll.For(t, "the node to show the new room", func() bool {
		room, err := core.Room(t.Context(), event)
		return err == nil && room.Round > old.Round
	})
}
