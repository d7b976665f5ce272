package actors

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// play creates an event, changes it, and leaves it ready to be deleted. It returns the event's first revision.
func (r *replica) play(event string, chart *command.Chart, holds int) uint64 {
	r.t.Helper()
	first := r.do(create(event, chart, 1), seatmap.CodeOK).Revision
	for n := range uint64(holds) {
		r.apply(hold(event, 100+n, "A-1"), release(event, 200+n, 100+n))
	}
	r.do(setState(event, 2, seatmap.SaleClosed), seatmap.CodeOK)
	r.nowMillis += dayMillis
	return first
}

func TestAFullPartitionDeletesAgainAfterTheUpgrade(t *testing.T) {
	r := newReplica(t)
	r.Raise(feature.ForgottenNames - 1)
	r.limits.events, r.limits.deletedNames = 1, 2
	chart := r.open(20)
	for _, event := range []string{"x", "y"} {
		r.play(event, chart, 3)
		r.do(deletion(event, 3), seatmap.CodeOK)
	}
	r.play("b", chart, 0)
	r.do(deletion("b", 3), seatmap.CodeOverloaded)
	r.do(create("a", chart, 1), seatmap.CodeOverloaded)
	r.reportsFull("events", "deleted_names")

	r.restart()
	r.Raise(feature.ForgottenNames)
	r.reportsFull("events")
	r.do(deletion("b", 3), seatmap.CodeOK)
	for _, event := range []string{"a", "c"} {
		r.play(event, chart, 0)
		r.do(deletion(event, 3), seatmap.CodeOK)
		r.restart()
	}
	r.do(deletion("a", 3), seatmap.CodeOK) // the newest names are remembered
	r.do(deletion("b", 3), seatmap.CodeUnknownEvent)
	r.same()
}

func TestANamesakeNeverRepeatsARevision(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	r := newReplica(t)
	r.Raise(feature.ForgottenNames)
	r.limits.deletedNames = 4
	chart := r.open(20)
	last := map[string]uint64{}
	for step := range 300 {
		event := fmt.Sprint("e", random.IntN(12))
		first := r.play(event, chart, random.IntN(20))
		if before, known := last[event]; known && first <= before {
			t.Fatalf("step %d: %s begins at revision %d, and had reached %d", step, event, first, before)
		}
		last[event] = r.do(deletion(event, 3), seatmap.CodeOK).Revision
		if step%25 == 0 {
			r.same()
			r.restart()
		}
	}
}

func TestANamesakeRepeatsNoRevisionOfALostHistory(t *testing.T) {
	for _, namesOfLost := range []int{1, 10} {
		lost, restored := newReplica(t), newReplica(t)
		lost.Raise(feature.ForgottenNames)
		restored.Raise(feature.ForgottenNames)
		lost.limits.deletedNames, restored.limits.deletedNames = namesOfLost, 1
		chart := lost.open(20)
		restored.open(20)
		last := map[string]uint64{}
		for _, event := range []string{"a", "b", "c"} {
			lost.play(event, chart, 5)
			last[event] = lost.do(deletion(event, 3), seatmap.CodeOK).Revision
		}
		const skipped = 1 << 32
		restored.RememberNames(lost.Revisions())
		if err := restored.SkipNumbers(0, skipped); err != nil {
			t.Fatal(err)
		}
		restored.same()
		for event, before := range last {
			if first := restored.play(event, chart, 0); first <= before+skipped {
				t.Errorf("%s begins at revision %d, and had reached %d", event, first, before)
			}
		}
	}
}
