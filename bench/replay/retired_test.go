package replay

import (
	"testing"
	"time"
)

func TestAutoRoomsSuitTheNumberOfPlaces(t *testing.T) {
	r := AutoRooms(Random, 80_000)
	if r.PerMinute != 6000 || r.MaxInside != 18_000 || r.Before != 30*time.Second || r.Check(1) != nil {
		t.Errorf("%+v", r)
	}
}
