package archive

import (
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog"
)

// This file reads a partition's entries from its segments, and verifies that each segment follows the one before it.

// Entries yields the entries from an index on, in order. It ends with raftlog.ErrLogGap if entries are missing, and
// with ErrDamaged if a segment differs from what was shipped.
func (p *Partition) Entries(from uint64) iter.Seq2[*raft.Log, error] {
	return func(yield func(*raft.Log, error) bool) {
		// Partial result: the entries before a gap are yielded before its error.
		segments, gapErr := p.segmentsFrom(from)
		ahead := newReadAhead(p.ctx, p.store, p.dir)
		defer ahead.close()
		command := commandOf(p.ctx)
		command.beginStep()

		next, sum := from, chain{}
		for i, s := range segments {
			entries, err := p.load(ahead, segments[i:], next, sum)
			if err != nil {
				yield(nil, err)
				return
			}
			command.report("%s: read %d of %d objects of the log, up to %s", p.label(), i+1, len(segments),
				moment(s.end.millis).Format(time.RFC3339))

			for _, l := range entries {
				if !yield(l, nil) {
					return
				}
			}
			next, sum = s.end.last+1, s.end.chain
		}

		if gapErr != nil {
			yield(nil, gapErr)
		}
	}
}

// segmentsFrom returns the segments that have the entries from index next on. At a gap it ends, with an error.
func (p *Partition) segmentsFrom(next uint64) (segments []*segment, _ error) {
	for _, s := range p.segments {
		if s.end.last < next {
			continue // too early, or shipped twice
		}
		if s.first > next {
			return segments, fmt.Errorf("%w: the archive lacks entries %d to %d", raftlog.ErrLogGap, next, s.first-1)
		}
		segments = append(segments, s)
		next = s.end.last + 1
	}
	return segments, nil
}

// load returns the entries of the first upcoming segment from index next on. sum is the hash chain's value before that
// entry; zero = unknown.
func (p *Partition) load(ahead *readAhead, upcoming []*segment, next uint64, sum chain) ([]*raft.Log, error) {
	content, err := p.stop.read(ahead, upcoming)
	if err != nil {
		return nil, err
	}
	s := upcoming[0]
	entries, err := s.unpack(content)
	if err != nil {
		return nil, err
	}

	before := s.before
	for entries[0].Index < next {
		before = before.after(entries[0])
		entries = entries[1:]
	}
	if sum != (chain{}) && s.before != (chain{}) && before != sum {
		return nil, fmt.Errorf("%w: segment %s does not follow the one before it", ErrDamaged, s.name())
	}
	return entries, nil
}

// stop is the segment in which the log passes the moment of a restore. Replays end there, and go on from there. So
// nothing after it is read ahead, and its content is kept. The zero value is no stop.
type stop struct {
	segment *segment
	content []byte
}

// stopAt returns the stop of a moment.
func stopAt(at time.Time, segments []*segment) stop {
	i := slices.IndexFunc(segments, func(s *segment) bool { return s.end.millis > at.UnixMilli() })
	if i < 0 {
		return stop{}
	}
	return stop{segment: segments[i]}
}

// read returns the content of the first upcoming segment.
func (s *stop) read(ahead *readAhead, upcoming []*segment) (content []byte, err error) {
	switch i := slices.Index(upcoming[:min(len(upcoming), maxAhead)], s.segment); {
	case i < 0:
		return ahead.next(upcoming)
	case i > 0:
		return ahead.next(upcoming[:i])
	case s.content != nil:
		return s.content, nil
	}

	content, err = ahead.next(upcoming[:1])
	if err != nil {
		return nil, err
	}
	s.content = content
	return content, nil
}
