package actors

import (
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

func TestPastALimitNothingIsDecided(t *testing.T) {
	chart, larger, namesake := hall(t, 20), hall(t, 40), hall(t, 20)
	larger.Name, namesake.Name = "larger", "same-plan"
	for name, test := range map[string]struct {
		limit string
		lower func(r *replica)
		do    command.Command
	}{
		"events":            {"events", func(r *replica) { r.limits.events = 1 }, create("z", chart, 1)},
		"charts":            {"charts", func(r *replica) { r.limits.charts = 1 }, putChart(larger)},
		"plans":             {"plans", func(r *replica) { r.limits.plans = 1 }, install(larger)},
		"bytes of plans":    {"chart_bytes", func(r *replica) { r.limits.planBytes = r.state.bytes }, install(larger)},
		"bytes of drawings": {"chart_bytes", func(r *replica) { r.limits.planBytes = r.state.bytes }, putChart(namesake)},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReplica(t)
			r.Raise(feature.LastingLimits - 1)
			r.open(20, "a")
			test.lower(r)
			sum := r.sum
			r.do(test.do, seatmap.CodeOverloaded)
			r.Raise(feature.LastingLimits)
			if a := r.do(test.do, seatmap.CodeLimitReached); !strings.Contains(a.Reason, "Delete") || a.Created {
				t.Errorf("no remedy: %+v", a)
			}
			if r.sum != sum {
				t.Error("the state changed")
			}
			r.reportsFull(test.limit)
		})
	}
}

// reportsFull checks that Limits shows exactly these limits as used up.
func (r *replica) reportsFull(limits ...string) {
	r.t.Helper()
	for _, use := range r.Limits() {
		if (use.Used == use.Max) != slices.Contains(limits, use.Name) {
			r.t.Errorf("level %d: %+v", r.Level(), use)
		}
	}
}

func TestUnusedPlansGiveWay(t *testing.T) {
	r := newReplica(t)
	r.Raise(feature.UnusedPlans - 1)
	r.limits.plans = 3
	ofChart, ofEvent, unused, next := r.open(20), hall(t, 22), hall(t, 24), hall(t, 26)
	r.apply(install(ofEvent), create("a", ofEvent, 1), install(unused))
	r.do(install(next), seatmap.CodeOverloaded)
	r.reportsFull("plans")

	r.restart()
	r.Raise(feature.UnusedPlans)
	r.reportsFull()
	r.do(install(next), seatmap.CodeOK)
	if !r.HasPlan(ofChart.Plan) || !r.HasPlan(ofEvent.Plan) || r.HasPlan(unused.Plan) {
		t.Error("another plan than the unused plan was dropped")
	}
	r.same()
}

func TestAMoveDropsThePlanThatItLeavesUnused(t *testing.T) {
	for level, stays := range map[uint8]bool{feature.UnusedPlans - 1: true, feature.UnusedPlans: false} {
		r := newReplica(t)
		r.Raise(level)
		from, to := hall(t, 20), hall(t, 40)
		to.Name = "larger"
		r.apply(install(from), install(to), create("a", from, 1), setState("a", 2, seatmap.SalePaused))
		r.do(moveTo("a", 3, to), seatmap.CodeOK)
		if r.HasPlan(from.Plan) != stays {
			t.Errorf("level %d: the old plan must stay: %v", level, stays)
		}
		_, inOld := r.EventIn("hall")
		if event, _ := r.EventIn("larger"); inOld || event != "a" {
			t.Errorf("level %d: the old chart is used: %v; the new chart by %q", level, inOld, event)
		}
		r.same()
	}
}

// The node that sends a move installs the plan again, and repeats the move under its key.
func TestAMoveWhosePlanWasDroppedKeepsItsKey(t *testing.T) {
	r := newReplica(t)
	r.Raise(feature.UnusedPlans)
	r.open(20, "a")
	r.do(setState("a", 2, seatmap.SalePaused), seatmap.CodeOK)
	to := hall(t, 40)
	move := moveTo("a", 3, to)
	move.Request.CallerKey = true
	r.do(move, seatmap.CodeUnknownChart)
	r.do(install(to), seatmap.CodeOK)
	r.do(move, seatmap.CodeOK)
}
