package archive

import (
	"context"
	"errors"
	"io"
	"time"
)

const (
	// snapshotInterval is the time between two snapshots. A restore replays the log since a snapshot.
	snapshotInterval = 24 * time.Hour
	// snapshotRetry is the number of segment intervals before a failed snapshot, which may be large, is retried.
	snapshotRetry = 30
	// cleanUpLimit is how long it may take to read a snapshot back, or to delete an object.
	cleanUpLimit = time.Hour
)

// snapshots ships a snapshot a day, and deletes what is older than Keep.
type snapshots struct {
	*Shipper
	access  access
	term    uint64 // the term in which newest was found; 0 = newest is unknown
	newest  snapshot
	wanted  uint64    // the index that the requested snapshot will reach; 0 = no request
	due     time.Time // when the next snapshot is due
	pause   time.Time // end of the pause after a failure
	cleaned time.Time
}

func (s *snapshots) run(ctx context.Context) {
	s.each(ctx, func() {
		err := s.turn(ctx)
		if err == nil || ctx.Err() != nil {
			return
		}
		s.metrics.failures.Inc()
		s.term, s.pause = 0, time.Now().Add(snapshotRetry*s.Interval)
		s.log.Warn("the archive's daily snapshot or cleanup failed and will be retried", "at", s.pause.UTC(), "error", err)
	})
}

func (s *snapshots) turn(ctx context.Context) error {
	term, leads := s.leads()
	if !leads {
		s.term = 0
		return nil
	}
	if s.found.Load() != term || time.Now().Before(s.pause) {
		return nil
	}
	if s.term != term {
		all, err := s.all(ctx)
		if err != nil {
			return err
		}
		s.term, s.newest, s.wanted, s.cleaned = term, snapshot{}, 0, time.Time{}
		if len(all) > 0 {
			s.newest = all[len(all)-1]
		}
		s.due = time.Now().Add(s.snapshotInterval - s.age(s.newest.millis))
	}
	if err := s.ship(ctx); err != nil {
		return err
	}
	if s.Keep == 0 || time.Since(s.cleaned) < s.snapshotInterval {
		return nil
	}
	s.cleaned = time.Now()
	return s.cleanUp(ctx)
}

// all lists the archive's snapshots, the oldest first.
func (s *snapshots) all(ctx context.Context) ([]snapshot, error) {
	names, err := s.list(ctx, s.access, "snapshot", "")
	if err != nil {
		return nil, err
	}
	return parseSnapshots(names)
}

// ship ships a snapshot if one is due. One turn requests the snapshot, and a later turn uploads it.
func (s *snapshots) ship(ctx context.Context) error {
	switch {
	case time.Now().Before(s.due), s.Replica.Status().Applied <= s.newest.index:
		return nil
	case s.wanted == 0:
		s.wanted = s.Replica.RequestSnapshot()
		return nil
	}

	shipped, err := s.shipSnapshot(ctx, s.access, s.wanted)
	if err != nil {
		return err
	}
	if shipped != nil {
		s.newest = *shipped
		s.wanted = 0
		s.due = time.Now().Add(s.snapshotInterval)
	}
	return nil
}

// cleanUp deletes the objects that no restore within Keep needs: everything before the newest snapshot that is at least
// Keep old. That snapshot is verified first, since nothing older can replace it afterwards.
func (s *snapshots) cleanUp(ctx context.Context) error {
	all, err := s.all(ctx)
	if err != nil {
		return err
	}

	base := -1
	for i := range all {
		if s.age(all[i].millis) >= s.Keep {
			base = i
		}
	}
	if base < 0 {
		return nil
	}

	// Partial result: objects that were deleted before a failure are logged too.
	deleted, err := attempt(ctx, s.access, cleanUpLimit, func(ctx context.Context) (int, error) {
		return s.deleteBefore(ctx, all[:base], &all[base])
	})
	if deleted > 0 {
		s.log.Info("old parts of the archive were deleted", "objects", deleted, "begins", moment(all[base].millis))
	}
	return err
}

// deleteBefore deletes the snapshots before base and then the log up to base, the oldest first. So no snapshot ever
// lacks the log that follows it.
func (s *snapshots) deleteBefore(ctx context.Context, older []snapshot, base *snapshot) (deleted int, err error) {
	names, _, err := listOwn(ctx, s.Store, s.dir("log"), "")
	if err != nil {
		return 0, err
	}
	var old []string
	for i := range older {
		old = append(old, s.dir("snapshot/"+older[i].name()))
	}
	for _, name := range names[:max(0, len(names)-1)] { // keep the newest: it marks the archive's end
		segment, err := parseSegment(name)
		if err != nil {
			return 0, err
		}
		if segment.end.last <= base.index {
			old = append(old, s.dir("log/"+name))
		}
	}
	if len(old) == 0 {
		return 0, nil
	}
	if err := s.readBack(ctx, base); err != nil {
		return 0, err
	}
	for _, name := range old {
		if err := s.Store.Delete(ctx, name); err != nil {
			return deleted, err
		}
		deleted++
		goesOn(ctx)
	}
	return deleted, nil
}

// readBack reads a snapshot to its end, which verifies its checksums.
func (s *snapshots) readBack(ctx context.Context, one *snapshot) error {
	content, err := getSnapshot(ctx, s.Store, s.dir("snapshot/"+one.name()))
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, newPaced(ctx, content))
	return errors.Join(err, content.Close())
}
