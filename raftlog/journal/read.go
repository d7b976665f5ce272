package journal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"github.com/parterre/parterre/raftlog/disk"
)

// GoneError means that the entries after a position were removed or are not fetched yet. First is the next position
// from which the journal is complete.
type GoneError struct{ First uint64 }

func (e *GoneError) Error() string {
	return fmt.Sprintf("journal: gone; everything after %d is kept", e.First)
}

// Last returns the newest position.
func (j *Journal) Last() uint64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.last
}

// Wait returns when there is an entry after the position, or when ctx ends.
func (j *Journal) Wait(ctx context.Context, after uint64) {
	for {
		j.mu.Lock()
		if j.last > after || j.err != nil {
			j.mu.Unlock()
			return
		}
		if j.news == nil {
			j.news = make(chan struct{})
		}
		news := j.news
		j.mu.Unlock()
		select {
		case <-news:
		case <-ctx.Done():
			return
		}
	}
}

// Read visits the entries after a position, in order, until visit stops it or no entries are left. It returns the
// position from which to continue. An entry's bytes are valid only during the visit. Read returns a *GoneError instead
// of skipping entries.
func (j *Journal) Read(after uint64, visit func(Entry) bool) (next uint64, err error) {
	if j.Last() > after {
		j.flush()
	}
	for next = after; ; {
		part, err := j.partAfter(next)
		if err != nil {
			return next, err
		}
		if part == nil {
			return next, nil
		}
		enough := false
		next, enough, err = part.read(next, j.key, visit)
		if errors.Is(err, errDamaged) || errors.Is(err, fs.ErrNotExist) {
			if err = j.drop(part.path, err); err == nil {
				continue
			}
		}
		if err != nil {
			return next, err
		}
		if enough {
			return next, nil
		}
		next = part.end
	}
}

// drop discards an unreadable file, so that it is fetched from a peer, and returns the error to report. A file that
// retention has removed meanwhile does not count as damaged.
func (j *Journal) drop(path string, reason error) error {
	j.sealing.Lock()
	defer j.sealing.Unlock()
	j.mu.Lock()
	i := slices.IndexFunc(j.files, func(f *file) bool { return f.path == path })
	if i < 0 {
		j.mu.Unlock()
		return nil
	}
	if j.files[i].handle == nil {
		j.files = slices.Delete(j.files, i, i+1)
	}
	j.mu.Unlock()
	return fmt.Errorf("journal: %s cannot be read: %w", path, reason)
}

// partAfter returns the written part of the file that holds the first entry after a position, or nil if there is no
// such entry.
func (j *Journal) partAfter(after uint64) (*file, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.err != nil {
		return nil, j.err
	}
	for i, f := range j.files {
		switch {
		case f.base > after:
			return nil, &GoneError{First: f.base}
		case f.end > after:
			part := *f
			return &part, nil
		case i == len(j.files)-1:
			return nil, nil
		}
	}
	return nil, nil
}

// ReadFiles visits the entries in the files of a stopped node, without changing them. It omits a tail that a crash
// truncated, which the log will recreate. A *GoneError means that there is a gap, which a peer can fill.
func ReadFiles(dir string, keys *disk.Keys, visit func(Entry) error) error {
	key, err := keys.Read(dir)
	if err != nil {
		return err
	}
	paths, err := filesIn(dir, suffix)
	if err != nil {
		return err
	}
	end := uint64(0)
	for i, path := range paths {
		base, err := baseOf(path)
		if err == nil && i > 0 && base > end {
			err = &GoneError{First: base}
		}
		if err == nil {
			end, err = readFile(path, base, key, visit)
		}
		if errors.Is(err, errDamaged) && i == len(paths)-1 {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	return nil
}

// readFile visits the entries of a whole file, and returns its last position.
func readFile(path string, base uint64, key *disk.Key, visit func(Entry) error) (end uint64, err error) {
	from, err := os.Open(path)
	if err != nil {
		return base, err
	}
	defer func() { _ = from.Close() }()
	header := make([]byte, headerBytes)
	if _, err := io.ReadFull(from, header); err != nil {
		return base, errDamaged
	}
	if string(header[:len(magic)]) != magic {
		return base, errors.New("journal: not a journal file, or written by a newer version")
	}
	r := newFrames(from, headerBytes)
	for end = base; ; {
		e, err := r.next()
		if errors.Is(err, io.EOF) || err == nil && e.Index == 0 { // the footer
			return end, nil
		}
		if err == nil {
			e, err = unseal(key, e)
		}
		if err == nil && len(e.Changes) > 0 {
			err = visit(e)
		}
		if err != nil {
			return end, err
		}
		end = e.Index
	}
}

// read visits the entries of a file after a position.
func (f *file) read(after uint64, key *disk.Key, visit func(Entry) bool) (next uint64, enough bool, err error) {
	from, err := os.Open(f.path)
	if err != nil {
		return after, false, err
	}
	defer func() { _ = from.Close() }()
	start := f.spotBefore(after)
	r := newFrames(io.NewSectionReader(from, start, f.bytes-start), start)
	for next = after; r.offset < f.bytes; {
		e, err := r.next()
		if errors.Is(err, io.EOF) {
			err = errDamaged
		}
		if err != nil {
			return next, false, err
		}
		if e.Index <= after {
			continue
		}
		next = e.Index
		if e, err = unseal(key, e); err != nil {
			return next, false, err
		}
		if len(e.Changes) > 0 && !visit(e) {
			return next, true, nil
		}
	}
	return next, false, nil
}
