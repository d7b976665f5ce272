package sale

import (
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

func TestAMoveIsFoundInAHistoryThatWasTruncatedSince(t *testing.T) {
	move := seatMove{Removed: 5, Seats: map[string]string{"A-1": "A-2"}}
	cancelled := client.RemovedPlace{Place: client.Place{Seat: "A-2"}, Why: WhyCancelled}
	if !move.isMadeIn(&client.Order{Removed: []client.RemovedPlace{cancelled}, Truncated: true}) {
		t.Error("the move counts as not made, though its new seat was cancelled afterwards")
	}
}

func TestNoChangeIsPlannedThatCouldTruncateItsOrder(t *testing.T) {
	usual := &client.Order{Removed: make([]client.RemovedPlace, 4_000)}
	nearlyFull := &client.Order{Repriced: make([]client.RepricedPlace, 59_999)}
	if checkRoomInHistory([]*client.Order{usual}) != nil || checkRoomInHistory([]*client.Order{usual, nearlyFull}) == nil {
		t.Error("only the order with the long history must be refused")
	}
}
