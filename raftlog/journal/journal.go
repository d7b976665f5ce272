package journal

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/raftlog/disk"
)

// Defaults of Options.
const (
	DefaultFileBytes = 64 << 20
	DefaultKeepBytes = 4 << 30
	DefaultKeep      = 30 * 24 * time.Hour
)

const (
	// flushBytes is how much is buffered while there are no readers. It holds several full entries, since writing takes
	// processor time from the next entry.
	flushBytes = 1 << 20
	// maxSpare is the largest buffer that is kept for reuse.
	maxSpare = 4 << 20
	// maxPending is how much may be buffered for a slow disk before the apply goroutine blocks.
	maxPending = 8 << 20
)

// Options are a journal's settings; zero = default.
type Options struct {
	Dir       string
	Keys      *disk.Keys // encrypt a new directory and open an encrypted one; nil = no encryption
	Partition uint32
	FileBytes int64         // size at which the next file is begun
	KeepBytes int64         // limit for all files together; the newest file is always kept
	Keep      time.Duration // in log time
	// OnFatal is called once, when a write or fsync failed: this node must stop.
	OnFatal func(error)
}

// Journal is the journal of one partition. Only the apply goroutine may call Append, Mark and Restored. Any goroutine
// may call the other methods.
type Journal struct {
	options Options
	key     *disk.Key

	sealing sync.Mutex // held while files other than the newest change
	writing sync.Mutex // held while the newest file changes

	mu         sync.Mutex
	files      []*file // oldest first, never empty; the last one is being written
	pending    []byte  // frames that are not written yet
	spare      []byte  // the next buffer for pending
	last       uint64  // everything up to here was appended, except for gaps
	lastMillis int64
	news       chan struct{} // closed by the next Append; nil while no reader waits
	err        error         // the first disk error; nothing is stored after it

	work   chan struct{} // capacity 1
	closed chan struct{}
	done   chan struct{}
}

// Open opens the files, or creates the first. It truncates frames that a crash left incomplete. Replaying the log
// recreates them.
func Open(o Options) (*Journal, error) {
	o.FileBytes, o.KeepBytes = cmp.Or(o.FileBytes, DefaultFileBytes), cmp.Or(o.KeepBytes, DefaultKeepBytes)
	o.Keep = cmp.Or(o.Keep, DefaultKeep)
	if o.OnFatal == nil {
		o.OnFatal = func(error) {}
	}
	j := &Journal{options: o, work: make(chan struct{}, 1), closed: make(chan struct{}), done: make(chan struct{})}
	if err := os.MkdirAll(o.Dir, 0o750); err != nil {
		return nil, fmt.Errorf("journal: %w", err)
	}
	if err := errors.Join(j.open(), disk.SyncDir(o.Dir), disk.SyncDir(filepath.Dir(o.Dir))); err != nil {
		return nil, errors.Join(err, j.closeFiles())
	}
	newest := j.files[len(j.files)-1]
	j.last, j.lastMillis = newest.end, newest.endMillis
	guard.Process("the journal may be half written").Go(j.run)
	j.wakeWriter() // the retention limits may have changed
	return j, nil
}

func (j *Journal) open() error {
	parts, err := filesIn(j.options.Dir, suffix+partSuffix)
	if err != nil {
		return err
	}
	paths, err := filesIn(j.options.Dir, suffix)
	if err != nil {
		return err
	}
	if j.key, err = j.options.Keys.Open(j.options.Dir, len(paths) == 0); err != nil {
		return err
	}
	for i, path := range paths {
		f, torn, err := openFile(path, j.options.Partition)
		if err != nil {
			return err
		}
		j.files = append(j.files, f)
		if torn { // the lost part was not fsynced, so no snapshot covers it and the log recreates it
			parts = append(parts, paths[i+1:]...)
			break
		}
	}
	if err := j.remove(parts); err != nil {
		return err
	}
	if n := len(j.files); n == 0 {
		return j.begin(0)
	} else if j.files[n-1].handle == nil {
		return j.begin(j.files[n-1].end)
	}
	return nil
}

// begin makes the next file.
func (j *Journal) begin(base uint64) error {
	f, err := createFile(pathOf(j.options.Dir, base), j.options.Partition, base)
	if err == nil {
		err = disk.SyncDir(j.options.Dir)
	}
	if f != nil {
		j.mu.Lock()
		j.files = append(j.files, f)
		j.mu.Unlock()
	}
	return err
}

// Append stores the changes of the entry at index. It skips entries that it already has, as during a replay.
func (j *Journal) Append(index uint64, nowMillis int64, changes []byte) {
	j.mu.Lock()
	if index <= j.last || j.err != nil {
		j.mu.Unlock()
		return
	}
	j.pending = AppendFrame(j.pending, seal(j.key, Entry{Index: index, NowMillis: nowMillis, Changes: changes}))
	j.last, j.lastMillis = index, nowMillis
	waits := len(j.pending)
	j.wakeReaders()
	j.mu.Unlock()
	if waits >= flushBytes {
		j.wakeWriter()
	}
	if waits >= maxPending {
		j.flush()
	}
}

// Mark records that the state up to index is being frozen for a snapshot. Sync then makes the journal durable up to
// index.
func (j *Journal) Mark(index uint64, nowMillis int64) { j.Append(index, nowMillis, nil) }

// Restored records that the state was replaced by a snapshot at index. Entries up to index that the journal lacks
// become a gap.
func (j *Journal) Restored(index uint64, nowMillis int64) {
	j.flush()
	j.writing.Lock()
	defer j.writing.Unlock()
	j.mu.Lock()
	ahead := index <= j.last || j.err != nil
	if f := j.files[len(j.files)-1]; !ahead && f.end == f.base {
		f.endMillis = nowMillis // the empty file stays to mark the gap after it
	}
	j.mu.Unlock()
	if ahead {
		return
	}
	if err := j.begin(index); err != nil {
		j.fail(err)
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.last, j.lastMillis = index, nowMillis
	j.wakeReaders()
	j.wakeWriter()
}

// Sync returns when everything appended so far is durable. Only then may the log be trimmed for a snapshot.
func (j *Journal) Sync() error {
	j.sealing.Lock()
	defer j.sealing.Unlock()
	j.flush()
	j.mu.Lock()
	newest, err := j.files[len(j.files)-1].handle, j.err
	j.mu.Unlock()
	if err != nil {
		return err
	}
	j.fail(newest.Sync()) // before the other files: it may have become full, and is then closed
	j.sealFull()
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.err
}

// wakeReaders wakes waiting readers; mu is held.
func (j *Journal) wakeReaders() {
	if j.news != nil {
		close(j.news)
		j.news = nil
	}
}

func (j *Journal) wakeWriter() {
	select {
	case j.work <- struct{}{}:
	default:
	}
}

// run writes, fsyncs and removes files in the background.
func (j *Journal) run() {
	defer close(j.done)
	for {
		select {
		case <-j.work:
		case <-j.closed:
			return
		}
		j.flush()
		j.sealing.Lock()
		j.sealFull()
		j.fail(j.removeOld())
		j.sealing.Unlock()
	}
}

// flush writes the pending frames, and starts the next file if the current file is full.
func (j *Journal) flush() {
	j.writing.Lock()
	defer j.writing.Unlock()
	j.mu.Lock()
	f, frames, end, endMillis, err := j.files[len(j.files)-1], j.pending, j.last, j.lastMillis, j.err
	if len(frames) == 0 || err != nil {
		j.mu.Unlock()
		return
	}
	j.pending, j.spare = j.spare[:0], nil
	j.mu.Unlock()
	if _, err := f.handle.Write(frames); err != nil {
		j.fail(err)
		return
	}
	j.mu.Lock()
	f.add(end, endMillis, int64(len(frames)))
	full := f.bytes >= j.options.FileBytes
	if cap(frames) <= maxSpare {
		j.spare = frames
	}
	j.mu.Unlock()
	if full {
		j.fail(j.begin(end))
		j.wakeWriter()
	}
}

// sealFull makes the full files durable, with sealing held.
func (j *Journal) sealFull() {
	for {
		j.mu.Lock()
		i := slices.IndexFunc(j.files[:len(j.files)-1], func(f *file) bool { return f.handle != nil })
		if i < 0 || j.err != nil {
			j.mu.Unlock()
			return
		}
		f := j.files[i]
		j.mu.Unlock()
		if err := f.seal(); err != nil {
			j.fail(err)
			return
		}
		j.mu.Lock()
		f.handle = nil
		j.mu.Unlock()
	}
}

// removeOld removes the oldest files beyond the bounds, with sealing held.
func (j *Journal) removeOld() error {
	var paths []string
	j.mu.Lock()
	all := int64(0)
	for _, f := range j.files {
		all += f.bytes
	}
	for len(j.files) > 1 && j.files[0].handle == nil {
		f := j.files[0]
		if all <= j.options.KeepBytes && j.lastMillis-f.endMillis <= j.options.Keep.Milliseconds() {
			break
		}
		all -= f.bytes
		paths = append(paths, f.path)
		j.files = j.files[1:]
	}
	j.mu.Unlock()
	return j.remove(paths)
}

func (j *Journal) remove(paths []string) error {
	if len(paths) == 0 {
		return nil
	}
	for _, path := range paths {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return disk.SyncDir(j.options.Dir)
}

// fail stops the journal, and the node, at the first error of the disk.
func (j *Journal) fail(err error) {
	if err == nil {
		return
	}
	j.mu.Lock()
	first := j.err == nil
	if first {
		j.err = fmt.Errorf("journal: %w", err)
	}
	err = j.err
	j.wakeReaders()
	j.mu.Unlock()
	if first {
		j.options.OnFatal(err)
	}
}

// Close writes the pending frames and closes the files.
func (j *Journal) Close() error {
	close(j.closed)
	<-j.done
	j.flush()
	j.mu.Lock()
	err := j.err
	j.mu.Unlock()
	return errors.Join(err, j.closeFiles())
}

func (j *Journal) closeFiles() (err error) {
	for _, f := range j.files {
		if f.handle != nil {
			err = errors.Join(err, f.handle.Close())
		}
	}
	return err
}
