package link

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/raftlog"
)

func TestAnAnswerThatFitsNoFrameBringsItsFirstResults(t *testing.T) {
	long := strings.Repeat("x", seatmap.MaxLabelBytes)
	places := slices.Repeat([]seatmap.Place{{Kind: seatmap.PlaceSeat, Label: long, Category: long, Quantity: 1}}, 1_000)
	s := serve(t, editing(func(results []command.Result) {
		for i := range results {
			results[i].Answer.Places = places
		}
	}), ServeOptions{})
	b := holds("anna", 100).send(t, client(t, ClientOptions{Dial: s.dial}), 0).wait(t)
	if b.Decided == 0 || b.Decided == len(b.Commands) || !errors.Is(b.Err, raftlog.ErrOutcomeUnknown) {
		t.Fatalf("decided %d, error %v", b.Decided, b.Err)
	}
	for i := range b.Decided {
		if a := &b.Results[i].Answer; a.Buyer != b.Commands[i].Request.Buyer || !slices.Equal(a.Places, places) {
			t.Fatalf("result %d is of %q, with %d places", i, a.Buyer, len(a.Places))
		}
	}
}

// editing returns a leader that decides each batch, and lets a function change the results before they are sent.
func editing(edit func(results []command.Result)) Submitter {
	return submitFunc(func(_ uint32, b *raftlog.Batch) error {
		done := b.Done
		b.Done = func(*raftlog.Batch) {}
		decide(b, len(b.Commands), nil)
		edit(b.Results)
		b.Done = done
		done(b)
		return nil
	})
}

func TestALeaderShortensWhatNoPeerCouldDecode(t *testing.T) {
	moved := &seatmap.MoveAnswer{Reseated: make([]seatmap.Reseated, command.MaxResultLabels+1)}
	s := serve(t, editing(func(results []command.Result) {
		results[0].Answer = seatmap.Answer{Moved: moved}
		results[1].Answer = seatmap.Answer{
			Code: seatmap.CodeNotEnoughSeats, Labels: make([]string, command.MaxResultLabels+1),
			Reason: "x" + strings.Repeat("é", command.MaxReasonBytes),
			Field:  strings.Repeat("x", command.MaxFieldBytes+1),
		}
	}), ServeOptions{})

	b := holds("anna", 2).send(t, client(t, ClientOptions{Dial: s.dial}), 0).wait(t)
	if b.Err != nil {
		t.Fatal(b.Err)
	}

	move, refusal := &b.Results[0].Answer, &b.Results[1].Answer
	if !move.Truncated() || len(move.Moved.Reseated) != command.MaxResultLabels {
		t.Errorf("the move lists %d places, truncated: %t", len(move.Moved.Reseated), move.Truncated())
	}
	if len(moved.Reseated) != command.MaxResultLabels+1 {
		t.Error("the seat map's own report was changed")
	}
	if refusal.Code != seatmap.CodeNotEnoughSeats || len(refusal.Labels) != command.MaxResultLabels {
		t.Errorf("the refusal is %v with %d labels", refusal.Code, len(refusal.Labels))
	}
}

func TestADroppedResultLeavesItsOutcomeUnknown(t *testing.T) {
	s := serve(t, editing(func(results []command.Result) { results[1].Dropped = true }), ServeOptions{})

	b := holds("anna", 3).send(t, client(t, ClientOptions{Dial: s.dial}), 0).wait(t)
	if b.Decided != 1 || !errors.Is(b.Err, raftlog.ErrOutcomeUnknown) {
		t.Errorf("decided %d, error %v", b.Decided, b.Err)
	}
}

func TestLargeResultsDoNotPileUpForASlowPeer(t *testing.T) {
	s := &session{}
	history := make([]seatmap.Cancelled, command.MaxResultPlaces)
	decided := func() *call {
		c := newCall(s, head{count: 1})
		c.batch.Commands[0] = holds("anna", 1).batch.Commands[0]
		c.batch.Results, c.batch.Decided = []command.Result{{Answer: seatmap.Answer{Cancelled: history}}}, 1
		c.done(&c.batch)
		return c
	}

	waiting := 0
	for range 10 {
		waiting += decided().batch.Results[0].LargeBytes()
	}
	if waiting == 0 || waiting > 2*command.MaxResultsBytes {
		t.Errorf("%d bytes wait for the writer", waiting)
	}

	for _, o := range s.takeAnswers(nil) {
		s.append(nil, &o)
	}
	if decided().batch.Results[0].Dropped {
		t.Error("a result was dropped although all others were sent")
	}
}

func TestATooLongResultOfAnOlderLeaderDoesNotCutTheLink(t *testing.T) {
	var dials atomic.Int32
	s := serve(t, editing(func(results []command.Result) {
		if len(results) == 2 {
			record := seatmap.Cancelled{Place: seatmap.Place{Kind: seatmap.PlaceSeat}}
			results[0].Answer.Cancelled = slices.Repeat([]seatmap.Cancelled{record}, command.MaxResultPlaces+1)
		} else {
			results[0].Answer.Cancelled = nil
		}
	}), ServeOptions{})
	c := client(t, ClientOptions{Dial: func(ctx context.Context) (net.Conn, error) {
		dials.Add(1)
		return s.dial(ctx)
	}})

	holds("anna", 2).send(t, c, 0).wantError(t, raftlog.ErrOutcomeUnknown)
	holds("ben", 1).send(t, c, 0).wantDecided(t)
	if dials.Load() != 1 {
		t.Errorf("the peer was dialled %d times", dials.Load())
	}
}
