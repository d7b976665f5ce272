package raftlog

import (
	"testing"

	"github.com/parterre/parterre/actors/command"
)

// Raft's log cache keeps hundreds of drafts alive, and the results of one entry may take 32 MiB.
func TestASettledDraftKeepsNoResults(t *testing.T) {
	var q queue
	for i := range maxSpareDrafts + 1 {
		segments := []segment{{batch: &Batch{}}}
		d := &draft{segments: segments, results: make([]command.Result, 1)}

		q.recycle(d)
		if segments[0].batch != nil || d.results != nil {
			t.Errorf("draft %d keeps its batch or its results", i)
		}
	}
}
