package archive

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"path"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/raftlog"
)

// Defaults of Options.
const (
	DefaultInterval = 10 * time.Second
	DefaultKeep     = 30 * 24 * time.Hour
)

const (
	// segmentBytes is the size of a full segment. Entries that arrive during an upload wait for the next interval, unless
	// they fill another segment.
	segmentBytes = 4 << 20
	// segmentPause follows each full segment. An outage leaves many, and shipping competes with buyers for processors.
	segmentPause = 250 * time.Millisecond
	// accessLimit is how long one access, or one page of a list, may take. A snapshot gets one more second for every
	// snapshotSecond bytes.
	accessLimit    = time.Minute
	snapshotSecond = 1 << 20
)

// Options say where copies go, and how often.
type Options struct {
	Store    Store         // nil = there is no archive
	Interval time.Duration // time between two segments; 0 = DefaultInterval
	Keep     time.Duration // how far back a restore can go; 0 = delete nothing
}

// Replica is the partition that is shipped, a *raftlog.Group.
type Replica interface {
	Leadership() raftlog.Leadership
	Status() raftlog.Status
	Committed(from uint64, bytes int) ([]*raft.Log, error)
	NewestSnapshot() (*raft.SnapshotMeta, io.ReadCloser, error)
	RequestSnapshot() (applied uint64)
	Archived() uint64
	SetArchived(index uint64)
}

// Shipper ships a partition's log while its replica leads.
type Shipper struct {
	Options
	Cluster   string // the cluster's id
	Partition uint32
	Replica   Replica
	// Ancestors has the ids of the clusters from whose data this cluster was made.
	Ancestors []string
	// Describe returns the cluster's description; nil = another partition's shipper writes it.
	Describe func() Cluster
	// NowMillis returns the cluster's time; nil = this machine's. A single wrong clock must not delete the archive.
	NowMillis  func() int64
	Logger     *slog.Logger
	Registerer prometheus.Registerer

	log              *slog.Logger
	metrics          *metrics
	lag              lag
	found            atomic.Uint64 // the newest term in which the archive was seen to be this cluster's
	foreign          sync.Map      // names of foreign objects that were logged already
	snapshotInterval time.Duration // 0 = the constant snapshotInterval
	trialAccess      access        // only Try uses it
}

// age returns how long ago a log time was; 0 for a time that is ahead.
func (s *Shipper) age(millis int64) time.Duration {
	now := time.Now()
	if s.NowMillis != nil {
		now = time.UnixMilli(s.NowMillis())
	}
	return max(0, now.Sub(time.UnixMilli(millis)))
}

func partitionDir(cluster string, partition uint32) string {
	return cluster + "/" + strconv.FormatUint(uint64(partition), 10)
}

// Run ships until ctx ends.
func (s *Shipper) Run(ctx context.Context) {
	s.Interval = cmp.Or(s.Interval, DefaultInterval)
	s.snapshotInterval = cmp.Or(s.snapshotInterval, snapshotInterval)
	s.log = s.Logger.With("partition", s.Partition)
	s.lag.begin(time.Now())
	s.metrics = newMetrics(s)
	var loops sync.WaitGroup
	fatalOnPanic.GoIn(&loops, func() { (&segments{Shipper: s, access: newAccess()}).run(ctx) })
	fatalOnPanic.GoIn(&loops, func() { (&snapshots{Shipper: s, access: newAccess()}).run(ctx) })
	loops.Wait()
}

// Finish ships the remaining entries when the node stops, after Run. Every node calls it: the last leader may not know
// everything that was committed under its predecessor, and there may be no leader left.
func (s *Shipper) Finish(ctx context.Context) {
	if err := (&segments{Shipper: s, access: newAccess()}).rest(ctx); err != nil {
		s.metrics.failures.Inc()
		s.log.Warn("the archive lacks the newest entries: they are only in the nodes' data directories",
			"archived", s.Replica.Archived(), "committed", s.Replica.Status().Committed, "error", err)
	}
}

// each calls turn once per interval, staggered across partitions.
func (s *Shipper) each(ctx context.Context, turn func()) {
	for pause := rand.N(s.Interval); sleep(ctx, pause); pause = s.Interval {
		turn()
	}
}

// sleep waits for d or until ctx ends, and reports whether it waited the full time.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// leads reports whether this replica ships, and in which term.
func (s *Shipper) leads() (term uint64, leads bool) {
	l := s.Replica.Leadership()
	return l.Term, l.Self && l.Ready
}

// access runs accesses to a store, one at a time.
type access chan struct{}

func newAccess() access { return make(access, 1) }

var errHangs = errors.New("archive: an earlier access to it still hangs")

// attempt runs f and waits at most limit for it, since a hung file system cannot be interrupted. The limit restarts
// whenever the store calls goesOn.
func attempt[T any](
	ctx context.Context, a access, limit time.Duration, f func(context.Context) (T, error),
) (result T, err error) {
	select {
	case a <- struct{}{}:
	default:
		return result, errHangs
	}
	type outcome struct {
		result T
		err    error
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timer := time.AfterFunc(limit, fatalOnPanic.Func(func() { cancel(context.DeadlineExceeded) }))
	defer timer.Stop()
	done := make(chan outcome, 1)
	fatalOnPanic.Go(func() {
		result, err := f(context.WithValue(ctx, progress{}, func() { timer.Reset(limit) }))
		<-a // release first: the caller may start the next access as soon as it has the result
		done <- outcome{result, err}
	})
	select {
	case o := <-done:
		return o.result, o.err
	case <-ctx.Done():
		return result, fmt.Errorf("archive: no answer: %w", context.Cause(ctx))
	}
}

// progress is the key of the function in a context that goesOn calls.
type progress struct{}

// goesOn reports progress to the attempt that owns ctx. Listing a month's log takes 260 pages.
func goesOn(ctx context.Context) {
	if tell, found := ctx.Value(progress{}).(func()); found && ctx.Err() == nil {
		tell()
	}
}

// put writes an object.
func (s *Shipper) put(ctx context.Context, a access, name string, content []byte) error {
	_, err := attempt(ctx, a, accessLimit, func(ctx context.Context) (struct{}, error) {
		return struct{}{}, s.Store.Put(ctx, name, bytes.NewReader(content))
	})
	if err == nil {
		s.metrics.bytes.Add(float64(len(content)))
	}
	return err
}

// list returns the archive's own objects in one of the partition's directories, and logs each foreign object once.
func (s *Shipper) list(ctx context.Context, a access, dir, after string) ([]string, error) {
	return attempt(ctx, a, accessLimit, func(ctx context.Context) ([]string, error) {
		own, foreign, err := listOwn(ctx, s.Store, s.dir(dir), after)
		if err != nil {
			return nil, err
		}

		for _, name := range foreign {
			if _, told := s.foreign.LoadOrStore(name, nil); !told {
				s.log.Warn(PassedOver, "name", name)
			}
		}
		return own, nil
	})
}

func (s *Shipper) dir(name string) string {
	return path.Join(partitionDir(s.Cluster, s.Partition), name)
}

// shipSnapshot ships and returns the replica's newest snapshot. It returns nil if that ends before atLeast.
func (s *Shipper) shipSnapshot(ctx context.Context, a access, atLeast uint64) (*snapshot, error) {
	meta, content, err := s.Replica.NewestSnapshot()
	if err != nil {
		return nil, err
	}
	if meta == nil {
		return nil, nil
	}
	defer content.Close() // even if a hung store is still reading it
	if meta.Index < atLeast {
		return nil, nil
	}
	limit := accessLimit + time.Duration(meta.Size/snapshotSecond)*time.Second
	shipped, err := attempt(ctx, a, limit, func(ctx context.Context) (*snapshot, error) {
		return putSnapshot(ctx, s.Store, s.dir(""), s.Partition, meta, content)
	})
	if err != nil {
		return nil, err
	}
	s.metrics.snapshotTime.Set(float64(shipped.millis) / 1_000)
	return shipped, nil
}

// fatalOnPanic starts the goroutines of this package.
var fatalOnPanic = guard.Process("the archive could get a gap or half a file")
