package main

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestCommandsRemarkOnLikelyMistakes(t *testing.T) {
	p := startNodes(t, 1)
	p.atNewestLevel(t)
	p.makeEvent(t, "gala", 1_000)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// An empty remark means that the command makes none.
	remarks := func(words, remark string) {
		t.Helper()
		code, out, errs := call(t, append(strings.Fields(words), "--endpoints", p.Endpoints()[0])...)
		if code != cli.ExitOK || !strings.Contains(errs, remark) || remark == "" && errs != "" {
			t.Errorf("%s: exit code %d, want the remark %q: %s%s", words, code, remark, out, errs)
		}
	}
	remarks("order list gala", "")
	remarks("order list gala --account agency-1", `"agency-1" has no orders`)
	remarks("allotment put gala fans --add A-1-1,A-1-2", "fans: 2.")
	remarks("allotment put gala fans --rows A-1 --opens 2099-01-01T10:00:00Z", "fans: 1000.")
	remarks("allotment put gala card --rows A-1", "card: 0.\nFilters")

	fans := client.InRoom("fans")
	settings := client.RoomSettings{Mode: "random", OpensAt: new(time.Now().Add(time.Hour)), Allotments: []string{"fans"}}
	must(p.api.PutRoom(t.Context(), "gala", settings, fans))
	remarks("room show gala --room fans", "lets nobody in")
	remarks("room delete gala --room fans", "is not closed")
	must(p.api.PatchRoom(t.Context(), "gala", map[string]any{"opens_at": time.Now().Add(-time.Second)}, fans))
	var hash string
	poll.For(t, "the draw", func() bool {
		room, err := p.api.Room(t.Context(), "gala", fans)
		must(room, err)
		hash = room.SeedHash
		return room.Seed != ""
	})
	remarks("room show gala --room fans", "lets nobody in")
	remarks("room verify gala --room fans", "does not prove")
	remarks("room verify gala --room fans --hash "+hash, "")

	remarks("allotment put gala fans --remove A-1-1", "fans: 999.")
	must(p.api.PutRoom(t.Context(), "gala", client.RoomSettings{Mode: "fifo"}))
	remarks("room show gala", "")
	must(p.api.PatchRoom(t.Context(), "gala", map[string]any{"max_places_per_buyer": 4}))
	poll.For(t, "the limit", func() bool {
		room, err := p.api.Room(t.Context(), "gala")
		must(room, err)
		return room.MaxPlacesPerBuyer == 4
	})
	remarks("room show gala", "under each of many names")
	remarks("room delete gala", "parterre event state paused gala")
}
