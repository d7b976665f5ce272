package disk

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"hash/crc64"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/internal/nofile"
)

// snapshotStore is raft.FileSnapshotStore behind the gate. Raft sees only the newest snapshot. Otherwise it would fall
// back to an older one without checking that the log reaches back that far. chooseSnapshot makes that choice at open.
type snapshotStore struct {
	gate  *gate
	key   *Key // nil = states are not encrypted
	inner raft.SnapshotStore
	log   raft.LogStore // as it is on disk, to compare terms
	dir   string        // the snapshots' directory

	newest *atomic.Uint64
	// proven is the snapshot that chooseSnapshot has just verified. Raft's first Open skips the check: restoring verifies
	// the state's own SHA-256, and reading a snapshot is the slowest part of a start.
	proven *atomic.Pointer[string]
	mu     sync.Mutex // held while snapshots are renamed and reaped, and while they are listed
	// created has the Unix millisecond at which the last Create ended, and is empty during a Create.
	created chan int64
	// writing is read-locked by each open sink. littered means that a snapshot got no file and left its directory.
	writing  sync.RWMutex
	littered atomic.Bool

	divergedOnce sync.Once
	diverged     chan struct{} // closed once an installed snapshot contradicts the log
}

func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, configuration raft.Configuration,
	configurationIndex uint64, trans raft.Transport,
) (raft.SnapshotSink, error) {
	if s.littered.Load() && s.writing.TryLock() {
		s.littered.Store(removeUnfinished(s.dir, s.gate.logger) != nil)
		s.writing.Unlock()
	}
	s.writing.RLock()
	sink := &snapshotSink{store: s, index: index, term: term}
	err := s.gate.write(opSnapshot, 0, func() (err error) {
		// The inner store tells snapshots of one entry apart by the millisecond only.
		for last := <-s.created; time.Now().UnixMilli() == last; {
			time.Sleep(time.Millisecond)
		}
		defer func() { s.created <- time.Now().UnixMilli() }()
		if sink.inner, err = s.inner.Create(version, index, term, configuration, configurationIndex, trans); err != nil {
			sink.inner = nil
			return err
		}
		sink.dir = filepath.Join(s.dir, sink.inner.ID()+tmpSuffix)
		sink.file, err = os.OpenFile(filepath.Join(sink.dir, stateFile), os.O_WRONLY, fileMode)
		return err
	})
	if err != nil {
		return nil, sink.end(err)
	}
	if s.key == nil {
		return sink, nil
	}
	sink.sealed, err = s.key.sealState(writerFunc(sink.write))
	return sink, err
}

// List returns only the newest snapshot, if there is any.
func (s *snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	metas, err := s.inner.List()
	if err != nil {
		return nil, err
	}
	names, err := snapshotNames(s.dir)
	if err != nil {
		return nil, err
	}
	// The inner store silently skips unreadable snapshots.
	if len(names) > 0 && (len(metas) == 0 || metas[0].ID != names[0].name) {
		return nil, fmt.Errorf("%w: %s cannot be listed", ErrSnapshotDamaged, filepath.Join(s.dir, names[0].name))
	}
	return metas[:min(1, len(metas))], nil
}

// Open returns a reader that fails with ErrSnapshotDamaged before its end if the state is damaged. It skips that check
// for a snapshot that was just verified.
func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	proven := s.proven.Swap(nil) // it counts for the first Open only, however that ends
	folder := filepath.Join(s.dir, id)
	meta, content, err := openVerified(folder)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %s: %w", ErrSnapshotDamaged, folder, err)
	}
	if proven != nil && *proven == id {
		return s.key.openState(meta, content.file, content.file)
	}
	return s.key.openState(meta, content.file, content)
}

// compareLog records a finished snapshot. If the log has a different entry at the snapshot's index, a leader installed
// the snapshot over uncommitted entries, and Raft keeps them (raft#697). Diverged then signals that.
func (s *snapshotStore) compareLog(index, term uint64) {
	s.newest.Store(max(s.newest.Load(), index))
	var entry raft.Log
	if err := s.log.GetLog(index, &entry); err == nil && entry.Term != term {
		s.gate.logger.Warn("installed snapshot contradicts the log; the group must be opened again",
			"index", index, "snapshot_term", term, "log_term", entry.Term)
		s.divergedOnce.Do(func() { close(s.diverged) })
	}
}

// snapshotSink writes one snapshot. Raft uses a sink from one goroutine.
type snapshotSink struct {
	store       *snapshotStore
	inner       raft.SnapshotSink
	sealed      io.WriteCloser // encrypts the data; nil = no encryption
	file        *os.File       // a second handle of the state file, for intermediate fsyncs
	dir         string
	index, term uint64
	unsynced    int
	ended       bool
}

func (s *snapshotSink) ID() string { return s.inner.ID() }

func (s *snapshotSink) Write(p []byte) (n int, err error) {
	if s.sealed != nil {
		return s.sealed.Write(p)
	}
	return s.write(p)
}

func (s *snapshotSink) write(p []byte) (n int, err error) {
	err = s.store.gate.write(opSnapshot, len(p), func() error {
		n, err = s.inner.Write(p)
		return err
	})
	if err != nil {
		return n, err
	}
	s.unsynced += n
	if s.unsynced >= snapshotSyncBytes {
		s.unsynced = 0
		err = s.store.gate.write(opSnapshot, 0, s.file.Sync)
	}
	return n, err
}

// Close makes the snapshot durable and visible. Only then may Raft delete log entries.
func (s *snapshotSink) Close() error {
	if s.ended {
		return nil
	}
	s.ended = true
	return s.end(s.finish())
}

// end returns the error with which the snapshot ended. If the snapshot got no file, end first closes its files. The
// next snapshot removes them, since that needs a free file, too.
func (s *snapshotSink) end(err error) error {
	defer s.store.writing.RUnlock()
	if nofile.Is(err) {
		if s.inner != nil {
			_ = s.inner.Cancel()
		}
		s.store.littered.Store(true)
	}
	return err
}

func (s *snapshotSink) finish() error {
	if s.sealed != nil {
		if err := s.sealed.Close(); err != nil {
			return err
		}
	}
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	gate := s.store.gate
	err := gate.write(opSnapshot, 0, func() error { return errors.Join(s.file.Sync(), s.file.Close()) })
	if err != nil {
		return err
	}
	// The inner store fsyncs the files and the parent directory, but not the snapshot's own directory.
	if err := gate.write(opSnapshot, 0, func() error { return syncDir(s.dir, os.Open) }); err != nil {
		return err
	}
	if err := gate.write(opSnapshot, 0, s.closeInner); err != nil {
		return err
	}
	s.store.compareLog(s.index, s.term)
	return nil
}

// closeInner renames the snapshot. The inner store needs further files after that, to make the name durable. If it gets
// none, the snapshot must not stay visible.
func (s *snapshotSink) closeInner() error {
	err := s.inner.Close()
	if nofile.Is(err) {
		undo := os.Rename(strings.TrimSuffix(s.dir, tmpSuffix), s.dir)
		if undo != nil && !errors.Is(undo, fs.ErrNotExist) {
			return undo
		}
	}
	return err
}

type writerFunc func(p []byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// Cancel drops the snapshot. The next Open removes any leftovers.
func (s *snapshotSink) Cancel() error {
	if s.ended {
		return nil
	}
	s.ended = true
	cancel := func() error { return errors.Join(s.file.Close(), s.inner.Cancel()) }
	return s.end(s.store.gate.write(opSnapshot, 0, cancel))
}

const metaFile = "meta.json"

// description is what raft.FileSnapshotStore writes beside a state (v1.7.3, file_snapshot.go).
type description struct {
	raft.SnapshotMeta
	CRC []byte // CRC-64 of the state, polynomial ECMA
}

func describe(folder string) (*description, error) {
	text, err := nofile.Retry(func() ([]byte, error) { return os.ReadFile(filepath.Join(folder, metaFile)) })
	if err != nil {
		return nil, err
	}
	d := &description{}
	if err := json.Unmarshal(text, d); err != nil {
		return nil, err
	}
	return d, nil
}

var ecma = crc64.MakeTable(crc64.ECMA)

// verified checks a snapshot's state while it is read, and withholds the last bytes until the checksum matches. So a
// reader that reaches the end has read intact data, in a single pass. raft.FileSnapshotStore instead reads the whole
// state at full speed before it returns the first byte, which delays the buyers' fsyncs.
type verified struct {
	file *os.File
	sum  hash.Hash64
	left int64
	want []byte
}

// NewestSnapshot opens the newest snapshot in a group's directory, whether or not the group is running. It returns nil
// without an error if there is no snapshot.
func NewestSnapshot(dir string, keys *Keys) (*raft.SnapshotMeta, io.ReadCloser, error) {
	key, err := keys.Read(dir)
	if err != nil {
		return nil, nil, err
	}
	dir = filepath.Join(dir, snapshotsDir)
	names, err := snapshotNames(dir)
	if err != nil {
		return nil, nil, err
	}
	if len(names) == 0 {
		return nil, nil, nil
	}
	meta, content, err := openVerified(filepath.Join(dir, names[0].name))
	if err != nil {
		return nil, nil, err
	}
	return key.openState(meta, content.file, content)
}

// openVerified opens the state in a snapshot's directory.
func openVerified(folder string) (*raft.SnapshotMeta, *verified, error) {
	d, err := describe(folder)
	if err != nil {
		return nil, nil, err
	}
	file, err := openWhenFree(filepath.Join(folder, stateFile))
	if err != nil {
		return nil, nil, err
	}
	info, err := file.Stat()
	if err == nil && info.Size() != d.Size {
		err = fmt.Errorf("it has %d bytes, but %d were written", info.Size(), d.Size)
	}
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return &d.SnapshotMeta, &verified{file: file, sum: crc64.New(ecma), left: d.Size, want: d.CRC}, nil
}

func (v *verified) Read(b []byte) (int, error) {
	n, err := v.file.Read(b)
	_, _ = v.sum.Write(b[:n]) // writing to a hash never fails
	v.left -= int64(n)
	switch {
	case v.left < 0 || errors.Is(err, io.EOF) && v.left > 0:
		return 0, fmt.Errorf("%w: %s: its length changed", ErrSnapshotDamaged, v.file.Name())
	case v.left == 0 && n > 0 && !bytes.Equal(v.sum.Sum(nil), v.want):
		return 0, fmt.Errorf("%w: %s: CRC mismatch", ErrSnapshotDamaged, v.file.Name())
	}
	return n, err
}

func (v *verified) Close() error { return v.file.Close() }
