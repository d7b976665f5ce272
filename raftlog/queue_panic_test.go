package raftlog

import (
	"testing"

	"github.com/parterre/parterre/actors/command"
)

func TestAPanicWhileABatchIsEncodedLeavesTheQueueUsable(t *testing.T) {
	p := newProposer(nil, nil, 16, nil)
	p.ready = true
	func() {
		defer func() {
			if recover() == nil {
				t.Fatal("nothing has panicked")
			}
		}()
		_, _ = p.enqueue(&Batch{Commands: make([]command.Command, 2)}, [][]byte{nil}, false) // at the second command
	}()
	if !p.mu.TryLock() {
		t.Fatal("the lock is still held")
	}
	if p.queue.commands != 0 || p.queue.pop() != nil {
		t.Error("half of the batch would be proposed")
	}
}
