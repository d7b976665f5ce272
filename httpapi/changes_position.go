package httpapi

import (
	"context"
	"strconv"
	"strings"
)

// A position tells a client where to go on in the feed of changes (changes.go). This file parses and formats positions,
// and checks that a client's position belongs to this cluster's log.

// position is where a reader of changes resumes. In the text 151-86.b6912829, the index of the log entry is 151, the
// event's revision is 86, and the history is b6912829. Changes up to that revision are skipped, so an index that is too
// early is harmless. The history names the cluster's log, because after a restore from a backup the same index means
// other changes.
type position struct {
	index    uint64
	revision int64  // or unknownRevision
	history  string // "" = an older position without a history
}

// unknownRevision is the revision of a position that has none.
const unknownRevision = -1

// parsePosition reads index[-revision][.history].
func parsePosition(text string) (p position, ok bool) {
	text, p.history, _ = strings.Cut(text, ".")
	index, revision, hasRevision := strings.Cut(text, "-")
	p.revision = unknownRevision

	var err error
	p.index, err = strconv.ParseUint(index, 10, 63)
	if err != nil {
		return p, false
	}
	if !hasRevision {
		return p, true
	}

	p.revision, err = strconv.ParseInt(revision, 10, 64)
	if err != nil {
		return p, false
	}
	return p, p.revision >= unknownRevision
}

func (p position) append(b []byte) []byte {
	b = strconv.AppendUint(b, p.index, 10)
	if p.revision >= 0 {
		b = strconv.AppendInt(append(b, '-'), p.revision, 10)
	}
	if p.history != "" {
		b = append(append(b, '.'), p.history...)
	}
	return b
}

func (p position) String() string { return string(p.append(make([]byte, 0, 48))) }

// setPosition sets the headers for the answer's revision and for the position to follow changes from. The answer shows
// everything up to the log index.
func (a *api) setPosition(r *request, index, revision uint64) {
	r.setRevision(revision)
	at := position{index: index, revision: int64(revision), history: a.node.History()}
	r.Writer.Header().Set(headerPosition, at.String())
}

// checkPosition refuses a position from another cluster, or from this cluster before a restore or a new founding: the
// client would miss changes and keep others that never happened here. A position that the log never reached is also
// foreign. If the node cannot tell, for example without a leader, the position is accepted.
func (a *api) checkPosition(ctx context.Context, reader *changeReader) *problem {
	if reader.at.index > 0 && !a.node.HasHistory(reader.at.history) {
		return &problem{code: codeHistoryChanged}
	}

	bound, cancel := context.WithTimeout(ctx, a.limits.RevisionWait)
	defer cancel()
	reached, err := a.node.Reached(bound, reader.partition, reader.at.index)
	if err != nil {
		return nil // this node cannot tell
	}

	// The event must have reached the position's revision, too.
	if reached && reader.event != "" && reader.at.revision > 0 {
		_, _, p := a.waitForView(ctx, reader.event, freshness{revision: uint64(reader.at.revision)})
		reached = p == nil || p.code != codeNotReached
	}
	if !reached {
		return &problem{code: codeHistoryChanged}
	}
	return nil
}
