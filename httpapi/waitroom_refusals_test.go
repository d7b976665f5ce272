package httpapi

import (
	"regexp"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// refusedSaying checks the code of a refusal, and matches its detail with a pattern.
func (h *harness) refusedSaying(err error, code, pattern string) {
	h.t.Helper()
	if detail := h.refused(err, code).Detail; !regexp.MustCompile(pattern).MatchString(detail) {
		h.t.Errorf("%q does not match %q", detail, pattern)
	}
}

func TestPhases_AnAllotmentStaysWhileVisitorsCanQueueForIt(t *testing.T) {
	h := newTour(t)
	remove := func(name string) error { return h.DeleteAllotment(h.ctx(), tourDate, name, client.WithKey(name)) }
	fans := h.phase("fans", func(s *client.RoomSettings) { s.Allotments = []string{"fans", "card"} })
	h.refusedSaying(remove("card"), client.CodeInUse, "room fans guards")
	h.allotInTour("card", client.AllotmentRequest{ReleasesAt: &client.Moment{Time: time.Now().Add(-time.Hour)}})
	h.ok(remove("card"))
	h.allotInTour("card", client.AllotmentRequest{})
	h.ok(remove("card")) // a retry gets its first answer

	h.refusedSaying(remove("fans"), client.CodeInUse, "Close that room")
	h.ok(second(h.CloseRoom(h.ctx(), tourDate, fans.in)))
	h.ok(remove("fans"))

	h.allotInTour("agency", client.AllotmentRequest{})
	h.phase("agency", func(s *client.RoomSettings) { s.Mode = "open" })
	h.ok(remove("agency"))
}

func TestPhases_ARefusedHoldNamesTheRoomAsItsCause(t *testing.T) {
	h := newTour(t)
	fans, public := h.phase("fans"), h.phase("").pass()
	fans.set("max_places_per_buyer", 1)
	fan := fans.pass()
	hold := func(pass, allotment string, labels ...string) error {
		return second(h.Hold(h.ctx(), tourDate, annsHold(allotment, labels...), client.WithPass(pass)))
	}
	h.refusedSaying(hold(fan, "fans", "A-1-1", "A-1-2"), client.CodeBuyerLimit, "waiting room allows.* is 1")
	h.refusedSaying(hold(fan, "open", "A-2-1"), client.CodePassRequired, "another waiting room.*general")
	h.refusedSaying(hold(public, "fans", "A-1-1"), client.CodePassRequired, "another waiting room.*field rooms")
	h.refusedSaying(hold("", "fans", "A-1-1"), client.CodePassRequired, "^These places")
	h.refusedSaying(hold("", "open", "A-2-1"), client.CodePassRequired, "send the visitor's pass")
}

func TestPhases_EachRefusedDeletionNamesTheNextStep(t *testing.T) {
	h := newTour(t)
	room := h.phase("")
	room.pass()
	visitor := room.join("ann")
	h.refusedSaying(h.DeleteRoom(h.ctx(), tourDate), client.CodeInUse, "inside this room. Close it")
	h.ok(second(h.CloseRoom(h.ctx(), tourDate)))
	h.refusedSaying(h.DeleteRoom(h.ctx(), tourDate), client.CodeInUse, `room. If .* by 2\d{3}-.*visitors/me/leave`)
	h.ok(h.LeaveRoom(h.ctx(), tourDate, visitor.Token))
	h.refusedSaying(h.DeleteRoom(h.ctx(), tourDate), client.CodeInUse, "parterre event state paused "+tourDate)
}

func TestASecondPutBringsNoDrawForwardByLeavingItsTimeOut(t *testing.T) {
	h := newTour(t)
	later := time.Now().Add(time.Hour)
	for name, allotments := range map[string][]string{"": nil, "fans": {"fans"}} {
		put := func(opens *time.Time, maxInside int) (*client.RoomReceipt, error) {
			settings := client.RoomSettings{Mode: "random", OpensAt: opens, MaxInside: maxInside, Allotments: allotments}
			return h.PutRoom(h.ctx(), tourDate, settings, client.InRoom(name))
		}
		h.ok(second(put(&later, 10)))

		p := h.refused(second(put(nil, 20)), client.CodeRoomFixed)
		if len(p.Errors) != 1 || p.Errors[0].Field != "opens_at" {
			t.Errorf("room %q: %+v", name, p)
		}

		room, err := put(&later, 20)
		h.ok(err)
		if room.Phase != "pre_queue" {
			t.Errorf("the room %q is in the phase %s", name, room.Phase)
		}

		room, err = put(new(time.Now().Add(-time.Minute)), 20)
		h.ok(err)
		if room.Phase == "pre_queue" {
			t.Errorf("the room %q has not opened", name)
		}
	}
}

func TestADrawIsNotBroughtForwardByWayOfAnotherMode(t *testing.T) {
	h := newTour(t)
	put := func(mode string, opens *time.Time) (*client.RoomReceipt, error) {
		return h.PutRoom(h.ctx(), tourDate, client.RoomSettings{Mode: mode, OpensAt: opens})
	}
	later := time.Now().Add(time.Hour)
	h.ok(second(put("random", &later)))

	for _, mode := range []string{"closed", "open"} {
		h.ok(second(put(mode, nil)))
		h.refused(second(put("random", nil)), client.CodeRoomFixed)
		_, err := h.PatchRoom(h.ctx(), tourDate, map[string]any{"mode": "random"})
		h.refused(err, client.CodeRoomFixed)

		room, err := put("random", &later)
		h.ok(err)
		if room.Phase != "pre_queue" {
			t.Errorf("after the mode %s, the room is in the phase %s", mode, room.Phase)
		}
	}
}

func TestARoomWithoutAPendingDrawOpensWithoutATime(t *testing.T) {
	h := newTour(t)
	// The first "random" finds no planned draw, and the second finds a room that has drawn.
	for _, mode := range []string{"closed", "random", "closed", "random"} {
		room, err := h.PutRoom(h.ctx(), tourDate, client.RoomSettings{Mode: mode})
		h.ok(err)
		if mode == "random" && room.Phase != "selling" {
			t.Errorf("the room is in the phase %s", room.Phase)
		}
	}
}
