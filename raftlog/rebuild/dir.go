package rebuild

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"os"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/disk"
)

// Dir is a Source that reads one partition from a stopped node's directory. The caller must close it.
type Dir struct {
	LastIndex, LastTerm uint64 // index and term of its newest entry

	stores  *disk.Stores
	scratch string
}

var _ Source = (*Dir)(nil)

// OpenDir opens a partition's directory, and changes nothing in it: its log is copied to a temporary directory.
func OpenDir(dir string, keys *disk.Keys, logger *slog.Logger) (*Dir, error) {
	scratch, err := os.MkdirTemp("", "parterre-rebuild-")
	if err != nil {
		return nil, fmt.Errorf("rebuild: %w", err)
	}
	stores, err := disk.OpenCopy(dir, disk.Options{Dir: scratch, Keys: keys, Logger: logger})
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(scratch))
	}
	d := &Dir{stores: stores, scratch: scratch}
	if d.LastIndex, d.LastTerm, err = d.last(); err != nil {
		return nil, errors.Join(fmt.Errorf("rebuild: %w", err), d.Close())
	}
	return d, nil
}

// Close releases the directory.
func (d *Dir) Close() error { return errors.Join(d.stores.Close(), os.RemoveAll(d.scratch)) }

// Snapshots returns the snapshots that the node kept.
func (d *Dir) Snapshots() ([]*raft.SnapshotMeta, error) { return d.stores.AllSnapshots() }

// OpenSnapshot returns a snapshot's content.
func (d *Dir) OpenSnapshot(id string) (io.ReadCloser, error) {
	_, r, err := d.stores.Snapshots.Open(id)
	return r, err
}

// Entries reads the log. The newest entries may be uncommitted, since a node does not store its commit index.
func (d *Dir) Entries(from uint64) iter.Seq2[*raft.Log, error] {
	return func(yield func(*raft.Log, error) bool) {
		first, err := d.stores.Log.FirstIndex()
		last, err2 := d.stores.Log.LastIndex()
		if err := errors.Join(err, err2); err != nil {
			yield(nil, err)
			return
		}
		if last >= from && first > from {
			yield(nil, fmt.Errorf("%w: the log begins at entry %d", raftlog.ErrLogGap, first))
			return
		}
		for index := from; index <= last; index++ {
			entry := &raft.Log{}
			err := d.stores.Log.GetLog(index, entry)
			if !yield(entry, err) || err != nil {
				return
			}
		}
	}
}

func (d *Dir) last() (index, term uint64, err error) {
	if index, err = d.stores.Log.LastIndex(); err != nil {
		return 0, 0, err
	}
	if index > 0 {
		var entry raft.Log
		err = d.stores.Log.GetLog(index, &entry)
		return index, entry.Term, err
	}
	snapshots, err := d.Snapshots()
	if err != nil {
		return 0, 0, err
	}
	if len(snapshots) == 0 {
		return 0, 0, nil
	}
	return snapshots[0].Index, snapshots[0].Term, nil
}
