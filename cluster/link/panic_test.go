package link

import (
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/raftlog"
)

func TestAPanicOfTheServerEndsTheLinkWithAnUnknownOutcome(t *testing.T) {
	var hasPanicked atomic.Bool
	s := serve(t, submitFunc(func(_ uint32, b *raftlog.Batch) error {
		if !hasPanicked.Swap(true) {
			panic("oh")
		}
		decide(b, len(b.Commands), nil)
		return nil
	}), ServeOptions{})
	holds("anna", 1).send(t, client(t, ClientOptions{Dial: s.dial}), 0).wantError(t, raftlog.ErrOutcomeUnknown)
	holds("ben", 1).send(t, client(t, ClientOptions{Dial: s.dial}), 0).wantDecided(t)
}
