package chaos

import (
	"testing"

	"github.com/parterre/parterre/bench/history"
)

// A node answers a read of the map from its own view, even if its cluster commits nothing.
func TestAReadOfTheMapDoesNotProveThatTheClusterDecides(t *testing.T) {
	counted := newTally()
	counted.note(&history.Op{Kind: history.KindReadMap, Outcome: history.Done})
	counted.note(&history.Op{Kind: history.KindReadMap, Outcome: history.Refused})
	counted.note(&history.Op{Kind: history.KindHold, Outcome: history.TurnedAway})
	if got := counted.decided.Load(); got != 0 {
		t.Errorf("%d operations count as decided, want none", got)
	}
	counted.note(&history.Op{Kind: history.KindHold, Outcome: history.Done})
	counted.note(&history.Op{Kind: history.KindHold, Outcome: history.Refused})
	if got := counted.decided.Load(); got != 2 {
		t.Errorf("%d operations count as decided, want the two holds", got)
	}
}
