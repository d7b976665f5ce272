package link

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/raftlog"
)

func TestAnAnswerThatFitsNoFrameBringsItsFirstResults(t *testing.T) {
	long := strings.Repeat("x", seatmap.MaxLabelBytes)
	places := slices.Repeat([]seatmap.Place{{Kind: seatmap.PlaceSeat, Label: long, Category: long, Quantity: 1}}, 1_000)
	s := serve(t, submitFunc(func(_ uint32, b *raftlog.Batch) error {
		done := b.Done
		b.Done = func(*raftlog.Batch) {}
		decide(b, len(b.Commands), nil)
		for i := range b.Results {
			b.Results[i].Answer.Places = places
		}
		b.Done = done
		done(b)
		return nil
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
