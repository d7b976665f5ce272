package actors

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

func moveTo(event string, n uint64, c *command.Chart) command.Command {
	move := &seatmap.MoveRequest{Chart: c.Name, Plan: c.Plan, BestAvailable: true}
	return command.Command{Kind: command.KindEvent, Event: event, Request: seatmap.Request{
		Op: seatmap.OpMove, Key: keyOf(n), Fingerprint: n, BoxOffice: &seatmap.BoxOfficeRequest{Move: move},
	}}
}

// The leader, a follower that is asked for no answers, and a replica that starts from a snapshot taken after the move.
func TestAllReplicasMoveAnEventAlike(t *testing.T) {
	larger := hall(t, 30)
	larger.Name = "stadium"
	leader, follower, late := newReplica(t), newReplica(t), newReplica(t)
	for _, r := range []*replica{leader, follower} {
		r.Raise(feature.BoxOffice)
		r.open(12, "a", "b")
		commands := []command.Command{
			hold("a", 1, "A-1", "B-2"), confirm("a", 2, 1), hold("b", 3, "A-1"),
			patched("a", 4, seatmap.FieldState, seatmap.Config{State: seatmap.SalePaused}),
			moveTo("a", 5, larger), install(larger), moveTo("a", 6, larger), hold("a", 7, "A-2"),
		}
		results := make([]command.Result, len(commands))
		if r == follower {
			results = nil
		}
		if err := r.try(commands, results); err != nil {
			t.Fatal(err)
		}
		if r == leader && (results[4].Answer.Code != seatmap.CodeUnknownChart || results[6].Answer.Moved == nil) {
			t.Fatalf("%+v\n%+v", results[4], results[6])
		}
		if e := r.event("a"); e.Chart() != "stadium" || r.fresh("a").Plan().Seats() != 30 || r.event("b").Chart() != "hall" {
			t.Errorf("it takes place in %s", e.Chart())
		}
	}
	if err := late.Restore(bytes.NewReader(leader.snapshot())); err != nil {
		t.Fatal(err)
	}
	late.index, late.nowMillis = leader.index, leader.nowMillis
	for _, r := range []*replica{leader, follower, late} {
		if again := r.do(moveTo("a", 6, larger), seatmap.CodeOK); !again.Replayed || again.Moved.Orders != 1 {
			t.Errorf("asked again: %+v", again)
		}
		if again := r.do(confirm("a", 2, 1), seatmap.CodeOK); !again.Replayed || again.Places[1].Ticket != 7 {
			t.Errorf("a key of before: %+v", again)
		}
		if hash, err := r.Rehash(); err != nil || hash != r.Hash() || hash != leader.Hash() {
			t.Errorf("hash from scratch %x, kept %x, %v", hash, r.Hash(), err)
		}
		if !bytes.Equal(r.snapshot(), leader.snapshot()) {
			t.Error("the snapshots differ")
		}
	}
}

// A claim names an allotment's share of an area, and the change must name the area.
func TestAMoveRenamesAnAreaThatWasSoldFromAnAllotment(t *testing.T) {
	var labels []string
	r := newReplicaOf(t, Options{OnChange: func(_ uint64, _ int64, changes []byte) {
		err := EachChange(changes, "a", func(_ string, c *seatmap.Change) {
			for _, p := range c.Places {
				if c.Cause == seatmap.OpMove {
					labels = append(labels, strings.Clone(p.Label))
				}
			}
		})
		if err != nil {
			t.Error(err)
		}
	}})
	r.Raise(feature.BoxOffice)
	chart := r.open(12, "a")

	floor := seatmap.Selection{Areas: []seatmap.AreaQuantity{{Area: "Floor", Quantity: 2}}}
	for n, q := range []seatmap.Request{
		{Op: seatmap.OpAllot, BoxOffice: &seatmap.BoxOfficeRequest{Allotment: &seatmap.AllotmentPatch{Name: "fans"}}},
		{Op: seatmap.OpSale, ID: idOf(1), BoxOffice: &seatmap.BoxOfficeRequest{Allotments: []string{"fans"}}},
	} {
		q.Key, q.Add = keyOf(uint64(n)), floor
		r.do(command.Command{Kind: command.KindEvent, Event: "a", Request: q}, seatmap.CodeOK)
	}
	r.do(patched("a", 3, seatmap.FieldState, seatmap.Config{State: seatmap.SalePaused}), seatmap.CodeOK)

	move := moveTo("a", 4, chart)
	move.Request.BoxOffice.Move.Places = []seatmap.Swap{{From: "Floor", To: "Floor"}}
	r.do(move, seatmap.CodeOK)
	if !slices.Equal(labels, []string{"Floor", "Floor"}) {
		t.Errorf("the order's change has the places %q", labels)
	}
}
