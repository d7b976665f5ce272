package disk_test

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog/disk"
)

// withoutFiles lets the process open no further file until restore is called.
func withoutFiles(t *testing.T) (restore func()) {
	t.Helper()
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Max: limit.Max}); err != nil {
		t.Fatal(err)
	}
	restore = sync.OnceFunc(func() { _ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit) })
	t.Cleanup(restore)
	return restore
}

// lateShortage makes a snapshot's Close find no file after it has renamed the snapshot, while short is set.
type lateShortage struct {
	raft.SnapshotStore
	short bool
}

func (*lateShortage) Log(s raft.LogStore) raft.LogStore          { return s }
func (*lateShortage) Stable(s raft.StableStore) raft.StableStore { return s }

func (l *lateShortage) Snapshots(s raft.SnapshotStore) raft.SnapshotStore {
	l.SnapshotStore = s
	return l
}

func (l *lateShortage) Create(v raft.SnapshotVersion, index, term uint64, c raft.Configuration, at uint64,
	trans raft.Transport,
) (raft.SnapshotSink, error) {
	sink, err := l.SnapshotStore.Create(v, index, term, c, at, trans)
	if err == nil && l.short {
		sink = shortSink{sink}
	}
	return sink, err
}

type shortSink struct{ raft.SnapshotSink }

func (s shortSink) Close() error { return errors.Join(s.SnapshotSink.Close(), syscall.ENFILE) }

func TestASnapshotThatGetsNoFileIsNoFault(t *testing.T) {
	for _, step := range []string{"create", "close", "cancel", "renamed"} {
		t.Run(step, func(t *testing.T) {
			dir, alarm, late := t.TempDir(), newAlarm(), &lateShortage{}
			s := open(t, disk.Options{Dir: dir, Kind: disk.KindWAL, OnFatal: alarm.ring, Wrap: late})
			store(t, s.Log, entries(1, 9, 1))
			first := snapshot(t, s.Snapshots, 3, 1, "first")
			restore := func() {}
			late.short = step == "renamed"
			if step == "create" {
				restore = withoutFiles(t)
			}
			_, trans := raft.NewInmemTransport("n1")
			sink, err := s.Snapshots.Create(1, 5, 1, members(), 1, trans)
			if err == nil {
				_, _ = io.WriteString(sink, "second")
				if !late.short {
					restore = withoutFiles(t)
				}
				if step == "cancel" {
					err = sink.Cancel()
				} else {
					err = sink.Close()
				}
			}
			restore()
			late.short = false
			if err == nil || errors.Is(err, disk.ErrFault) || alarm.calls.Load() > 0 {
				t.Fatalf("error %v, %d alarms", err, alarm.calls.Load())
			}
			if list, err := s.Snapshots.List(); err != nil || len(list) != 1 || list[0].ID != first {
				t.Fatalf("the failed snapshot replaced the first: %v, %v", list, err)
			}
			snapshot(t, s.Snapshots, 7, 1, "third")
			if left, _ := os.ReadDir(filepath.Join(dir, "snapshots")); len(left) != 2 {
				t.Errorf("want the first and the third snapshot: %v", left)
			}
		})
	}
}

func TestANewSegmentWaitsForAFile(t *testing.T) {
	defer disk.SetSegmentBytes(disk.SegmentBytes())
	disk.SetSegmentBytes(4 << 10)
	for _, before := range []uint64{0, 1} { // the first append to a segment also opens its directory
		alarm := newAlarm()
		s := open(t, disk.Options{Dir: t.TempDir(), Kind: disk.KindWAL, OnFatal: alarm.ring})
		if before > 0 {
			store(t, s.Log, entries(1, before, 1))
		}
		time.AfterFunc(200*time.Millisecond, withoutFiles(t))
		for first := before + 1; first < 1_000; first += 250 {
			store(t, s.Log, entries(first, first+249, 1))
		}
		wantBounds(t, s.Log, 1, before+1_000)
		closeStores(t, s)
	}
}
