package raftlog

import (
	"bytes"
	"testing"

	"github.com/parterre/parterre/actors"
	"github.com/parterre/parterre/raftlog/journal"
)

// sink is where Raft would keep a snapshot.
type sink struct {
	bytes.Buffer
	whole, cancelled bool
}

func (s *sink) ID() string    { return "test" }
func (s *sink) Close() error  { s.whole = true; return nil }
func (s *sink) Cancel() error { s.cancelled = true; return nil }

// Raft trims the log once a snapshot is complete. The journal must be durable by then, since nothing can recreate it.
func TestNoSnapshotIsWholeBeforeTheJournalIsOnTheDisk(t *testing.T) {
	machine := actors.NewPartition(actors.Options{Partition: 7})
	defer machine.Stop()
	j, err := journal.Open(journal.Options{Dir: t.TempDir(), Partition: 7})
	if err != nil {
		t.Fatal(err)
	}
	f := &fsm{machine: machine, journal: j, backlog: newBacklog(1, 1), metrics: newMetrics(nil, 7)}
	machine.NoteApplied(40, 1_000)
	for _, broken := range []bool{false, true} {
		if broken {
			if err := j.Close(); err != nil {
				t.Fatal(err)
			}
		}
		s, err := f.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		if j.Last() != 40 {
			t.Errorf("the journal ends at %d, the snapshot at 40", j.Last())
		}
		var to sink
		if err := s.Persist(&to); (err != nil) != broken || to.whole == broken || to.cancelled != broken {
			t.Errorf("the journal's disk is broken: %t; %v, whole: %t", broken, err, to.whole)
		}
		s.Release()
	}
}

func TestASnapshotWaitsForAFollowerOnlyUntilTheLogIsLong(t *testing.T) {
	b := newBacklog(1_000, 1_000_000)
	asked := func() bool {
		select {
		case <-b.due:
			return true
		default:
			return false
		}
	}
	b.add(999)
	if asked() {
		t.Error("asked for before its time")
	}
	b.add(251) // more than the limit plus its jitter of a quarter
	if !asked() || b.overdue.Load() {
		t.Error("not asked for in time, or overdue at once")
	}
	b.add(overdueFactor*1_000 - 1_251)
	if !asked() || b.overdue.Load() {
		t.Error("overdue too early, or not asked for again")
	}
	b.add(1)
	if !b.overdue.Load() {
		t.Error("not overdue")
	}
	b.reset()
	if b.overdue.Load() || asked() {
		t.Error("overdue or asked for again after a snapshot")
	}
}
