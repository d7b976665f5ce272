package planner

import (
	"testing"
	"time"
)

// Doors open an hour before the event, whenever that is.
func TestTimesMoveWithTheEvent(t *testing.T) {
	at := func(hours int) *time.Time {
		moment := time.Date(2030, 5, 1, hours, 0, 0, 0, time.UTC)
		return &moment
	}
	if doors := MovedAlong(at(19), at(20), at(44)); !doors.Equal(*at(43)) {
		t.Errorf("doors open %v", doors)
	}
	if doors := MovedAlong(at(19), at(20), &time.Time{}); !doors.IsZero() {
		t.Errorf("nobody knows when it begins, and doors open %v", doors)
	}
	if closes := MovedAlong(at(18), nil, at(20)); closes != nil {
		t.Errorf("the event has got its first date, and its sale ends %v", closes)
	}
}
