package disk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// Stores are a group's files, ready for raft.NewRaft.
type Stores struct {
	Log       raft.LogStore
	Stable    raft.StableStore
	Snapshots raft.SnapshotStore

	gate      *gate
	log       *logStore
	backend   *backend
	snapshots *snapshotStore
	lock      *os.File
	closeOnce sync.Once
	closeErr  error
}

// Open opens or creates the directory and verifies it: see chooseSnapshot and guardLog. It returns ErrLocked, ErrKind,
// ErrGap, ErrSnapshotDamaged, or a store's error.
func Open(o Options) (_ *Stores, err error) {
	if o, err = o.withDefaults(); err != nil {
		return nil, err
	}
	metrics, err := newMetrics(o.Registerer, o.Partition)
	if err != nil {
		return nil, fmt.Errorf("disk: metrics: %w", err)
	}
	if err := makeDir(o.Dir); err != nil {
		return nil, err
	}
	s := &Stores{}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Close())
		}
	}()
	if err := s.openFiles(o, metrics); err != nil {
		return nil, err
	}
	snapshot, err := chooseSnapshot(o.Dir, s.backend.snapshots, s.backend.log, o.Logger)
	if err != nil {
		return nil, err
	}
	if err := guardLog(s.backend.log, snapshot, o.Logger); err != nil {
		return nil, err
	}
	if err := s.guard(o, metrics, snapshot); err != nil {
		return nil, err
	}
	return s, nil
}

// openFiles locks the directory and opens its files without verifying them.
func (s *Stores) openFiles(o Options, m *metrics) (err error) {
	if s.lock, err = Lock(o.Dir); err != nil {
		return err
	}
	key, err := markKind(o.Dir, o.Kind, o.Keys)
	if err != nil {
		return err
	}
	if err := removeUnfinished(filepath.Join(o.Dir, snapshotsDir), o.Logger); err != nil {
		return err
	}
	s.backend, err = openBackend(o, key, m)
	return err
}

// guard puts the guards in front of the opened stores.
func (s *Stores) guard(o Options, m *metrics, snapshot *raft.SnapshotMeta) error {
	s.gate = newGate(o, m)
	newest, proven := &atomic.Uint64{}, &atomic.Pointer[string]{}
	if snapshot != nil {
		newest.Store(snapshot.Index)
		proven.Store(&snapshot.ID)
	}
	s.log = &logStore{gate: s.gate, inner: s.backend.log, newest: newest, mayDrop: o.MayDrop, mayTrim: o.MayTrim}
	cache, err := raft.NewLogCache(logCacheEntries, s.log)
	if err != nil {
		return fmt.Errorf("disk: %w", err)
	}
	s.snapshots = &snapshotStore{
		gate: s.gate, key: s.backend.key, inner: s.backend.snapshots, log: s.backend.log,
		dir: filepath.Join(o.Dir, snapshotsDir), newest: newest, proven: proven, diverged: make(chan struct{}),
		created: make(chan int64, 1),
	}
	s.snapshots.created <- 0
	s.Log, s.Snapshots = cache, s.snapshots
	s.Stable = &stableStore{gate: s.gate, inner: s.backend.stable, onTerm: o.OnTerm, endWrites: s.log.unsynced.end}
	return nil
}

// Handover declares that only Raft's goroutines use the stores from here on. Call it after raft.NewRaft. Where Raft
// would panic on an error (the current term cannot be written, an entry cannot be read), the goroutine then ends
// instead (runtime.Goexit). OnFatal is called first, and raft.Shutdown still works.
//
// While leads returns true, commands are fsynced in parallel with their replication. The caller must then use
// AwaitSynced before applying them, and Synced before reporting them as committed.
func (s *Stores) Handover(leads func() bool) {
	s.gate.handed.Store(true)
	s.log.unsynced.leads.Store(&leads)
}

// AwaitSynced returns once all entries up to index are fsynced on this node. After an error no further entry becomes
// durable.
func (s *Stores) AwaitSynced(index uint64) error { return s.log.unsynced.await(index) }

// Synced returns the newest fsynced index that is not above index.
func (s *Stores) Synced(index uint64) uint64 { return s.log.unsynced.synced(index) }

// Diverged returns a channel that is closed once a leader's snapshot was installed over a log that contradicts it. Raft
// then refuses every entry (raft#697). Shut the group down and reopen it, which drops that log.
func (s *Stores) Diverged() <-chan struct{} { return s.snapshots.diverged }

// Fault returns the first fault, or nil.
func (s *Stores) Fault() error {
	if fault := s.gate.fault.Load(); fault != nil {
		return *fault
	}
	return nil
}

// Close closes the files and unlocks the directory. Raft must have been shut down. If an access still hangs after a
// fault, closing would hang too: Close then leaves the files open and returns an error, and the process must exit.
func (s *Stores) Close() error {
	s.closeOnce.Do(func() {
		if s.gate != nil {
			s.gate.close()
			if fault := s.Fault(); fault != nil && s.gate.busy() {
				s.closeErr = fmt.Errorf("disk: files left open: %w", fault)
				return
			}
		}
		if s.backend != nil {
			s.closeErr = s.backend.close()
		}
		if s.lock != nil {
			s.closeErr = errors.Join(s.closeErr, s.lock.Close())
		}
	})
	return s.closeErr
}
