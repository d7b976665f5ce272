package journal

import (
	"encoding/binary"
	"os"
	"slices"
	"sort"
)

// start is a frame at which a reader can begin.
type start struct {
	path string
	spot
}

// Before returns a position shortly before a log time, from which the journal is complete. It goes back no further than
// a gap, or about maxBytes. All entries that are newer than fromMillis follow the position.
func (j *Journal) Before(millis, maxBytes int64) (after uint64, fromMillis int64, err error) {
	j.flush()
	j.mu.Lock()
	starts := j.newestStarts(maxBytes)
	after, fromMillis, err = j.last, j.lastMillis, j.err
	j.mu.Unlock()
	if err != nil {
		return after, fromMillis, err
	}
	if len(starts) == 0 {
		return after, fromMillis, nil
	}
	found := starts[sort.Search(len(starts)-1, func(i int) bool {
		at, err := starts[i].millis()
		return err != nil || at < millis
	})]
	fromMillis, err = found.millis()
	return found.index, fromMillis, err
}

// newestStarts returns the starts after the last gap and within about maxBytes of the end, the newest first. mu is
// held.
func (j *Journal) newestStarts(maxBytes int64) (starts []start) {
	for i, f := range slices.Backward(j.files) {
		for _, s := range slices.Backward(append([]spot{{f.base, headerBytes}}, f.spots...)) {
			if f.bytes-s.offset > maxBytes && len(starts) > 0 {
				return starts
			}
			if s.offset < f.bytes {
				starts = append(starts, start{f.path, s})
			}
		}
		if i > 0 && j.files[i-1].end < f.base {
			break
		}
		maxBytes -= f.bytes
	}
	return starts
}

// millis reads the log time of the frame.
func (s start) millis() (int64, error) {
	from, err := os.Open(s.path)
	if err != nil {
		return 0, err
	}
	defer func() { _ = from.Close() }()
	var head [frameBytes]byte
	_, err = from.ReadAt(head[:], s.offset)
	return int64(binary.LittleEndian.Uint64(head[16:])), err
}
