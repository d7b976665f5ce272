package actors

import (
	"testing"

	"github.com/parterre/parterre/internal/testing/poll"
)

// One actor fails while another is still working. When the second is done, Apply must not wait for the failed actor.
func TestAnActorMayFinishLongAfterAnotherFailed(t *testing.T) {
	g := newCompletion()
	failed, slow := &pendingMessage{}, &pendingMessage{}
	g.pending.Store(2)
	failed.reset(&Event{}, g)
	slow.reset(&Event{}, g)
	failed.event.failed.Store(true)
	g.noteFailure()
	returned := make(chan struct{})
	go func() {
		await(g, []*pendingMessage{failed, slow})
		close(returned)
	}()
	poll.For(t, "the failure is noted", func() bool { return len(g.failed) == 0 && failed.completed.Load() })
	select {
	case <-returned:
		t.Fatal("an actor is still at work")
	default:
	}
	slow.complete()
	<-returned
}
