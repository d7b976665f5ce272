package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog"
)

// segments ships the log.
type segments struct {
	*Shipper
	access    access
	term      uint64 // the term in which end was found; 0 = end is unknown
	end       position
	described []byte // the cluster's description as written in this term
	failing   bool

	looked time.Time // when this follower last checked the archive
	known  uint64    // the archived index that was known then
	apart  bool
}

func (s *segments) run(ctx context.Context) {
	s.each(ctx, func() {
		committed, now := s.Replica.Status().Committed, time.Now()
		err := s.turn(ctx)
		s.lag.look(s.Replica.Archived(), committed, now)
		if ctx.Err() == nil {
			s.report(err)
		}
	})
}

// report logs when shipping begins to fail, and when it works again.
func (s *segments) report(err error) {
	if err != nil {
		s.metrics.failures.Inc()
	}
	switch {
	case err != nil && !s.failing:
		s.log.Warn("the archive is falling behind: the log keeps the entries that are not archived yet",
			"archived", s.Replica.Archived(), "error", err)
	case err == nil && s.failing:
		s.log.Info("the archive is up to date again", "archived", s.Replica.Archived())
	}
	s.failing = err != nil
}

// turn ships the entries that were committed since the last turn.
func (s *segments) turn(ctx context.Context) error {
	term, leads := s.leads()
	if !leads {
		s.term, s.failing = 0, false // the leader reports failures
		return s.look(ctx)
	}
	if s.term == term {
		if err := s.checkEnd(ctx); err != nil {
			s.term = 0
			return err
		}
	} else {
		if err := s.find(ctx); err != nil {
			return err
		}
		s.term, s.described = term, nil
		s.found.Store(term)
	}
	err := s.describe(ctx)
	for full := true; full && err == nil; {
		if full, err = s.ship(ctx); errors.Is(err, raftlog.ErrLogGap) {
			full, err = true, s.skip(ctx)
		}
		if full && !sleep(ctx, segmentPause) {
			return ctx.Err()
		}
	}
	if err != nil {
		s.term = 0 // a failed upload may have been stored anyway
	}
	return err
}

// lookInterval is the time between a follower's checks of the archive.
const lookInterval = 5 * time.Minute

// look checks that a follower sees the entries that the leader had shipped by the previous check. If a share is not
// mounted, the follower sees a different archive.
func (s *segments) look(ctx context.Context) error {
	if time.Since(s.looked) < lookInterval {
		return nil
	}
	known := fmt.Sprintf("%020d", s.known)
	first := s.known == 0
	s.looked, s.known = time.Now(), s.Replica.Archived()
	if first {
		return nil
	}
	names, err := s.list(ctx, s.access, "log", known)
	if err == nil && len(names) == 0 {
		names, err = s.list(ctx, s.access, "snapshot", known) // after a gap there may be only a snapshot so far
	}
	if err != nil {
		return err
	}
	apart := len(names) == 0
	if apart {
		s.metrics.failures.Inc()
	}
	if apart && !s.apart {
		s.log.Warn("this node and the leader see different archives: is it mounted on both?", "archived", s.known)
	}
	s.apart = apart
	return nil
}

// checkEnd verifies, before shipping and periodically, that the archive still has its last object. Otherwise an emptied
// or remounted archive would get segments without a beginning, from which nothing can be restored.
func (s *segments) checkEnd(ctx context.Context) error {
	more := s.Replica.Status().Committed > s.end.last
	if s.end.last == 0 || !more && time.Since(s.looked) < lookInterval {
		return nil
	}
	s.looked = time.Now()
	dir := "log"
	if s.end.chain == (position{}).chain {
		dir = "snapshot" // nothing follows it yet
	}
	names, err := s.list(ctx, s.access, dir, fmt.Sprintf("%020d", s.end.last))
	if err != nil {
		return err
	}
	if len(names) > 0 {
		return nil
	}
	s.metrics.gaps.Inc()
	return fmt.Errorf("archive: its objects up to entry %d have disappeared: starting it again", s.end.last)
}

// find determines where the archive ends.
func (s *segments) find(ctx context.Context) error {
	if err := s.checkMayBePlain(ctx); err != nil {
		return err
	}
	known, err := s.knownEnd(ctx)
	if err != nil {
		return err
	}
	names, err := s.list(ctx, s.access, "log", fmt.Sprintf("%020d", known)) // sorts before the segments that end there
	if err == nil && len(names) == 0 {
		names, err = s.list(ctx, s.access, "log", "") // the archive was replaced
	}
	if err != nil {
		return err
	}
	s.end = position{}
	if len(names) > 0 {
		newest, err := parseSegment(names[len(names)-1])
		if err == nil {
			err = s.compare(ctx, newest)
		}
		if err != nil {
			return err
		}
		s.end = newest.end
	}
	s.Replica.SetArchived(s.end.last)
	return nil
}

// checkMayBePlain keeps a node without keys from writing where its cluster, or an ancestor, has an encrypted archive.
// The node would disclose the secrets of that archive.
func (s *segments) checkMayBePlain(ctx context.Context) error {
	if _, isEncrypted := s.Store.(*encrypted); isEncrypted {
		return nil
	}

	_, err := attempt(ctx, s.access, accessLimit, func(ctx context.Context) (bool, error) {
		hasBegun, err := openNewest(ctx, s.Store, s.dir("snapshot")) // without a snapshot, compare opens a segment
		if err != nil {
			return false, err
		}
		if hasBegun {
			return false, nil
		}

		for _, id := range s.Ancestors {
			if _, err := CheckKeys(ctx, s.Store, id, s.Partition); err != nil {
				return false, err
			}
		}
		return false, nil
	})
	if errors.Is(err, ErrEncrypted) {
		return fmt.Errorf("%w. This node writes nothing plain beside it: give it the key file, or another archive", err)
	}
	return err
}

// knownEnd returns an index that the archived log probably reaches. After all nodes restart, no node remembers that
// index. The newest snapshot's index then limits the listing to one day of the log.
func (s *segments) knownEnd(ctx context.Context) (uint64, error) {
	if archived := s.Replica.Archived(); archived > 0 {
		return archived, nil
	}
	names, err := s.list(ctx, s.access, "snapshot", "")
	if err != nil {
		return 0, err
	}
	if len(names) == 0 {
		return 0, nil
	}
	newest, err := parseSnapshot(names[len(names)-1])
	if err != nil {
		return 0, err
	}
	return newest.index, nil
}

// errForeign can occur because clusters that are founded by the same members have the same id.
var errForeign = errors.New("archive: it has entries that this cluster never had. If the cluster was founded anew, " +
	"move its former archive away, or choose another location")

// compare refuses to continue an archive of a different log.
func (s *segments) compare(ctx context.Context, newest *segment) error {
	if newest.end.last > s.Replica.Status().Committed {
		return errForeign
	}
	ours, err := s.Replica.Committed(newest.end.last, 1)
	if errors.Is(err, raftlog.ErrLogGap) {
		return nil // archived and trimmed
	}
	if err != nil {
		return err
	}
	theirs, err := attempt(ctx, s.access, accessLimit, func(ctx context.Context) ([]*raft.Log, error) {
		return getSegment(ctx, s.Store, s.dir(""), newest)
	})
	if err != nil {
		return err
	}
	if last := theirs[len(theirs)-1]; last.Term != ours[0].Term || !bytes.Equal(last.Data, ours[0].Data) {
		return errForeign
	}
	return nil
}

// describe writes the cluster's description if it has changed.
func (s *segments) describe(ctx context.Context) error {
	if s.Describe == nil {
		return nil
	}
	now, err := s.Describe().encode()
	if err != nil {
		return err
	}
	if bytes.Equal(now, s.described) {
		return nil
	}
	if err := s.put(ctx, s.access, s.Cluster+"/"+clusterFile, now); err != nil {
		return err
	}
	s.described = now
	return nil
}

// rest ships the committed entries that the archive lacks, whether or not this replica leads.
func (s *segments) rest(ctx context.Context) error {
	if s.Replica.Archived() >= s.Replica.Status().Committed {
		return nil
	}
	err := s.find(ctx)
	if _, leads := s.leads(); !leads && errors.Is(err, errForeign) {
		return nil // the archive is ahead of this follower; only the leader reports a foreign archive
	}
	if err == nil {
		err = s.describe(ctx)
	}
	for full := true; full && err == nil; {
		full, err = s.ship(ctx)

		// A follower's snapshot may differ from the leader's, and would begin a second chain beside the leader's.
		if _, leads := s.leads(); leads && errors.Is(err, raftlog.ErrLogGap) {
			full = true
			err = s.skip(ctx)
		}
	}
	return err
}

// ship uploads a segment if there are new entries, and reports whether it was full. It returns raftlog.ErrLogGap if the
// log does not reach back to the archive's end.
func (s *segments) ship(ctx context.Context) (full bool, err error) {
	entries, err := s.Replica.Committed(s.end.last+1, segmentBytes)
	if err != nil {
		return false, err
	}
	if len(entries) == 0 {
		return false, nil
	}
	next, content, err := pack(s.end, entries)
	if err != nil {
		return false, err
	}
	if err := s.put(ctx, s.access, s.dir("log/"+next.name()), content); err != nil {
		return false, err // the archive still ends where it did
	}
	s.end = next.end
	s.Replica.SetArchived(s.end.last)
	size := 0
	for _, l := range entries {
		size += len(l.Data)
	}
	return size >= segmentBytes, nil
}

// skip restarts the archive at a snapshot, because the log does not reach back to the archive's end.
func (s *segments) skip(ctx context.Context) error {
	newest, err := s.shipSnapshot(ctx, s.access, s.end.last+1)
	if err != nil {
		return err
	}
	if newest == nil {
		return fmt.Errorf("%w: no snapshot joins it to the archive", raftlog.ErrLogGap)
	}
	if s.end.last > 0 {
		s.metrics.gaps.Inc()
		s.log.Error("the archive has a gap: times within the gap cannot be restored",
			"from", s.end.last+1, "to", newest.index,
			"after", time.UnixMilli(s.end.millis).UTC(), "until", time.UnixMilli(newest.millis).UTC())
	}
	s.end = position{last: newest.index, millis: newest.millis}
	s.Replica.SetArchived(s.end.last)
	return nil
}
