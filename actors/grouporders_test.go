package actors

import (
	"fmt"
	"slices"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// asked decides a command, and returns the events that have changed. An event with an overdue hold changes when it is asked.
func (r *replica) asked(c command.Command, want seatmap.Code) (events []string) {
	r.t.Helper()
	before := map[string]uint64{}
	for key, e := range r.state.byKey {
		before[key] = e.revision.Load()
	}
	r.do(c, want)
	for key, e := range r.state.events.Scan {
		if e.revision.Load() != before[key] {
			events = append(events, key)
		}
	}
	return events
}

func TestAForgottenHoldAsksOnlyTheEventsOfItsOrders(t *testing.T) {
	var hashes []uint64
	for _, restarts := range []bool{false, true} {
		r := newReplica(t)
		r.Raise(feature.GroupOrders - 1)
		events := []string{"tour:a", "tour:b", "tour:c"}
		r.open(12, events...)
		r.do(holdTogether(1, map[string]seatmap.Selection{"a": named("A-1"), "c": named("A-1")}), seatmap.CodeOK)
		r.do(aboutTogether(2, seatmap.OpConfirm, idOf(1)), seatmap.CodeOK)
		r.apply(hold("tour:b", 3, "A-1"), confirm("tour:b", 4, 3)) // its id begins like the group's
		for _, event := range events {
			r.do(hold(event, 5, "A-2"), seatmap.CodeOK)
		}
		if restarts {
			r.restart()
		}
		r.nowMillis += 2 * dayMillis
		r.Raise(feature.GroupOrders)
		if asked := r.asked(aboutTogether(6, seatmap.OpConfirm, idOf(77)), seatmap.CodeUnknownHold); len(asked) > 0 {
			t.Errorf("an unknown hold asks %v", asked)
		}
		late := aboutTogether(2, seatmap.OpConfirm, idOf(1))
		if asked := r.asked(late, seatmap.CodeOK); !slices.Equal(asked, []string{"tour:a", "tour:c"}) {
			t.Errorf("a late payment asks %v", asked)
		}
		if again := r.apply(late)[0]; len(again.Parts) != 2 {
			t.Errorf("again: %+v", again)
		}
		hashes = append(hashes, r.Hash())
	}
	if hashes[0] != hashes[1] {
		t.Error("a restored replica differs")
	}
}

// An earlier level lets a confirmation that names another buyer take one part of a group's hold.
func TestAPartThatWasConfirmedAloneIsFound(t *testing.T) {
	r := newReplica(t)
	r.Raise(feature.GroupKeys - 1)
	r.open(12, "tour:a", "tour:b")
	r.do(holdTogether(1, map[string]seatmap.Selection{"a": named("A-1"), "b": named("A-1")}), seatmap.CodeOK)
	alone := func(event string) command.Command {
		c := confirm(event, 2, 0)
		c.Request.ID, c.Request.Buyer = partID(idOf(1), event), "another"
		return c
	}
	r.do(alone("tour:a"), seatmap.CodeOK)
	r.Raise(feature.GroupKeys)
	r.do(alone("tour:b"), seatmap.CodeInGroup)
	r.nowMillis += 2 * dayMillis
	r.do(aboutTogether(3, seatmap.OpConfirm, idOf(1)), seatmap.CodeOK)
}

func TestADeletedEventLeavesTheOrdersOfGroups(t *testing.T) {
	r := newReplica(t)
	r.Raise(feature.GroupOrders)
	chart := r.open(12)
	events := []string{"tour:a", "tour:b"}
	for _, event := range events {
		c := create(event, chart, 1)
		c.Create.Config.StartsAtMillis = startMillis + dayMillis
		r.do(c, seatmap.CodeOK)
	}
	r.do(holdTogether(1, map[string]seatmap.Selection{"a": named("A-1"), "b": named("A-1")}), seatmap.CodeOK)
	pay := aboutTogether(2, seatmap.OpConfirm, idOf(1))
	r.do(pay, seatmap.CodeOK)
	for i, event := range events {
		r.do(setState(event, 3, seatmap.SaleClosed), seatmap.CodeOK)
		r.nowMillis += 32 * dayMillis
		r.do(deletion(event, 4), seatmap.CodeOK)
		if found := len(r.apply(pay)[0].Parts); found != 1-i {
			t.Errorf("without %s, the payment has %d orders", event, found)
		}
	}
	if left := len(r.state.groupOrders.confirmed); left != 0 {
		t.Errorf("%d holds are left", left)
	}
}

// BenchmarkLargeGroup shows that a command costs about the same in a small and in a large group.
func BenchmarkLargeGroup(b *testing.B) {
	for _, size := range []int{200, 20_000} {
		r := newReplica(b)
		r.Raise(feature.Newest)
		chart := r.open(12)
		for n := range size {
			event := fmt.Sprint("tour:", n)
			order, paid := hold(event, 2, "A-1"), confirm(event, 3, 2)
			order.Request.ID = seatmap.ID(keyOf(uint64(n)))
			paid.Request.ID = order.Request.ID
			r.apply(create(event, chart, 1), order, paid)
		}
		r.restart()
		b.Run(fmt.Sprint("unknown hold/events=", size), func(b *testing.B) {
			for b.Loop() {
				r.nowMillis += 1_000
				r.do(aboutTogether(r.index, seatmap.OpConfirm, seatmap.ID(keyOf(^r.index))), seatmap.CodeUnknownHold)
			}
		})
		b.Run(fmt.Sprint("create and delete/events=", size), func(b *testing.B) {
			for b.Loop() {
				r.play("tour:0-extra", chart, 0)
				r.do(deletion("tour:0-extra", 3), seatmap.CodeOK)
			}
		})
	}
}
