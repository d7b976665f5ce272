package archive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/disk"
)

const clusterFile = "cluster.json"

// Cluster is an archive's description of its cluster.
type Cluster struct {
	ID         string           `json:"cluster"`
	Partitions int              `json:"partitions"`
	Members    []raftlog.Member `json:"members"`          // the founders
	Origin     json.RawMessage  `json:"origin,omitempty"` // set for a restored cluster, as in its nodes' directories
	Version    string           `json:"version"`          // version of the program that wrote this description

	times logTimes // set only if FindAll finds several clusters
}

// Ancestors returns the ids of the clusters from whose data a restored or recovered cluster was made, the newest first.
func (c Cluster) Ancestors() []string {
	var origin struct {
		Cluster string
		Earlier []string
	}
	if len(c.Origin) == 0 || json.Unmarshal(c.Origin, &origin) != nil {
		return nil
	}
	return append([]string{origin.Cluster}, origin.Earlier...)
}

// madeOf returns a note that names the cluster from which a restored cluster took its data.
func (c Cluster) madeOf() string {
	ancestors := c.Ancestors()
	if len(ancestors) == 0 {
		return ""
	}
	return " (made of " + ancestors[0] + ")"
}

// Newest returns the log time of the cluster's newest entry. It is known only if FindAll has found several clusters.
func (c Cluster) Newest() time.Time { return c.times.newest }

// Summary returns the cluster's id with all that is known of its age and origin, for an operator who must choose.
func (c Cluster) Summary() string {
	if c.Newest().IsZero() {
		return c.ID + c.madeOf()
	}
	return fmt.Sprintf("%s up to %s%s", c.ID, c.Newest().Format(time.RFC3339), c.madeOf())
}

func (c Cluster) encode() ([]byte, error) { return json.MarshalIndent(c, "", "  ") }

// PutCluster writes the cluster's description. The other objects cannot be found without it.
func PutCluster(ctx context.Context, to Store, c Cluster) error {
	b, err := c.encode()
	if err != nil {
		return err
	}
	return to.Put(ctx, c.ID+"/"+clusterFile, strings.NewReader(string(b)))
}

// Find returns the cluster whose archive is at an address. The address names either a store with one cluster or a
// cluster's directory in a store.
func Find(ctx context.Context, address string) (Store, Cluster, error) {
	store, found, err := FindAll(ctx, address)
	if err != nil {
		return nil, Cluster{}, err
	}
	if len(found) == 1 {
		return store, found[0], nil
	}
	var paths []string
	for _, c := range found {
		paths = append(paths, "/"+c.Summary())
	}
	return nil, Cluster{}, fmt.Errorf("archive: there are several clusters at %s: append one of these ids to "+
		"the path, before any '?': %s",
		address, strings.Join(paths, ", "))
}

// FindAll returns all clusters at the address (at least one), starting with the cluster that has the newest entry.
func FindAll(ctx context.Context, address string) (Store, []Cluster, error) {
	store, err := Open(address)
	if err != nil {
		return nil, nil, err
	}
	if parent, id := up(store); parent != nil {
		if c, err := getCluster(ctx, parent, id); err == nil {
			return parent, []Cluster{c}, nil
		} else if errors.Is(err, errRenamed) {
			return nil, nil, err
		}
	}
	found, err := clusters(ctx, store)
	if err == nil && len(found) == 0 {
		err = fmt.Errorf("archive: no archive was found at %s", address)
		if cut, _, isCut := strings.Cut(address, "#"); isCut {
			err = fmt.Errorf("%w; version 0.3.0 and older cut this name at #, and wrote to %q", err, cut)
		}
	}
	if len(found) > 1 {
		err = sortByAge(ctx, store, found)
	}
	return store, found, err
}

func sortByAge(ctx context.Context, store Store, all []Cluster) error {
	for i := range all {
		for n := range all[i].Partitions {
			p, err := ReadPartition(ctx, store, all[i].ID, uint32(n))
			if err != nil {
				return err
			}
			all[i].times.add(p)
		}
	}
	slices.SortFunc(all, func(a, b Cluster) int { return b.Newest().Compare(a.Newest()) })
	return nil
}

// clusters returns the clusters that have an archive in the store.
func clusters(ctx context.Context, store Store) (found []Cluster, err error) {
	names, err := store.List(ctx, "", "")
	if err != nil {
		return nil, err
	}

	var renamed error
	for _, name := range names {
		id, isDir := strings.CutSuffix(name, "/")
		if !isDir || disk.IsLitter(id) {
			continue
		}
		c, err := getCluster(ctx, store, id)
		switch {
		case errors.Is(err, errRenamed):
			renamed = err // a copy beside the cluster's own directory is not a second cluster
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return nil, err
		default:
			found = append(found, c)
		}
	}

	if len(found) == 0 {
		return nil, renamed
	}
	return found, nil
}

// up treats s as a cluster's directory, and returns its parent store and its name. It returns nil if s has no parent.
func up(s Store) (parent Store, id string) {
	switch s := s.(type) {
	case directory:
		return directory(path.Dir(string(s))), path.Base(string(s))
	case *bucket:
		if s.prefix == "" {
			return nil, ""
		}
		above := strings.TrimPrefix(path.Dir(s.prefix), ".")
		return &bucket{client: s.client, region: s.region, name: s.name, prefix: above}, path.Base(s.prefix)
	}
	return nil, ""
}

var errRenamed = errors.New("archive: a cluster's directory must have the cluster's id as its name")

func getCluster(ctx context.Context, from Store, id string) (c Cluster, err error) {
	r, err := from.Get(ctx, id+"/"+clusterFile)
	if err != nil {
		return c, err
	}
	defer r.Close()
	if err := json.NewDecoder(r).Decode(&c); err != nil {
		return c, fmt.Errorf("%w: %s of %s: %w", ErrDamaged, clusterFile, id, err)
	}
	if c.ID != id {
		return c, fmt.Errorf("%w: rename %q to %s, and keep it under a separate parent directory", errRenamed, id, c.ID)
	}
	return c, nil
}

// Partition is the archived data of one partition. It is a source for package rebuild, and belongs to one
// goroutine.
type Partition struct {
	ctx       context.Context // the methods of rebuild.Source take no context
	store     Store
	dir       string
	snapshots []snapshot // the oldest first
	segments  []*segment // sorted by their last entry
	foreign   []string
	stop      stop // set by At
}

// ReadPartition lists a partition's segments and snapshots.
func ReadPartition(ctx context.Context, from Store, cluster string, partition uint32) (*Partition, error) {
	p := &Partition{ctx: ctx, store: from, dir: partitionDir(cluster, partition)}
	// List the log first: a snapshot is written before the segments that follow it, and is deleted before them.
	names, amongLog, err := listOwn(ctx, from, p.dir+"/log", "")
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		s, err := parseSegment(name)
		if err != nil {
			return nil, err
		}
		p.segments = append(p.segments, s)
	}
	names, amongSnapshots, err := listOwn(ctx, from, p.dir+"/snapshot", "")
	if err != nil {
		return nil, err
	}
	p.foreign = append(amongLog, amongSnapshots...)
	p.snapshots, err = parseSnapshots(names)
	return p, err
}

// End returns the index and the log time of the newest archived entry.
func (p *Partition) End() (last uint64, at time.Time) {
	var millis int64
	if n := len(p.snapshots); n > 0 {
		last, millis = p.snapshots[n-1].index, p.snapshots[n-1].millis
	}
	if n := len(p.segments); n > 0 && p.segments[n-1].end.last >= last {
		last, millis = p.segments[n-1].end.last, p.segments[n-1].end.millis
	}
	return last, moment(millis)
}

// Check returns ErrDamaged, with details, if objects have disappeared. A gap of entries that the nodes never archived
// is not damage: the hash chain restarts after such a gap.
func (p *Partition) Check() error {
	reached := uint64(0)
	if len(p.snapshots) > 0 {
		reached = p.snapshots[0].index
	}
	var errs []error
	for _, s := range p.segments {
		if s.first > reached+1 {
			if _, err := getSegment(p.ctx, p.store, p.dir, s); err != nil {
				return err
			}
			if s.before != (chain{}) {
				errs = append(errs, fmt.Errorf("%w: entries %d to %d are missing", ErrDamaged, reached+1, s.first-1))
			}
		}
		reached = max(reached, s.end.last)
	}
	if spans := p.Spans(); len(errs) == 0 && len(p.segments) > 0 && (len(spans) == 0 || spans[len(spans)-1].Last < reached) {
		errs = append(errs, fmt.Errorf("%w: the snapshot before the newest entries is missing", ErrDamaged))
	}
	return errors.Join(errs...)
}

func parseSnapshots(names []string) (all []snapshot, err error) {
	for _, name := range names {
		s, err := parseSnapshot(name)
		if err != nil {
			return nil, err
		}
		all = append(all, *s)
	}
	return all, nil
}

// Snapshots returns the archived snapshots, the newest first.
func (p *Partition) Snapshots() ([]*raft.SnapshotMeta, error) {
	var all []*raft.SnapshotMeta
	for _, s := range slices.Backward(p.snapshots) {
		all = append(all, &raft.SnapshotMeta{ID: s.name(), Index: s.index, Term: s.term})
	}
	return all, nil
}

// OpenSnapshot returns a snapshot's content as package raftlog wrote it.
func (p *Partition) OpenSnapshot(id string) (io.ReadCloser, error) {
	commandOf(p.ctx).beginStep()
	content, err := getSnapshot(p.ctx, p.store, p.dir+"/snapshot/"+id)
	if err != nil {
		return nil, err
	}
	return &reportedSnapshot{ReadCloser: content, of: p}, nil
}

// Span is a gapless part of the log that starts at a snapshot or at the log's beginning. Any moment in it can be
// restored.
type Span struct {
	First, Last uint64    // the state after each of these entries can be restored; First 0 = the empty state
	From, To    time.Time // log time; zero = no log time yet
}

func moment(millis int64) time.Time {
	if millis == 0 {
		return time.Time{}
	}
	return time.UnixMilli(millis).UTC()
}

// Spans returns the spans that can be restored, the oldest first. Gaps separate them.
func (p *Partition) Spans() []Span {
	var spans []Span
	if slices.ContainsFunc(p.segments, func(s *segment) bool { return s.first == 1 }) {
		spans = append(spans, Span{})
	}
	for _, s := range p.snapshots {
		if len(spans) > 0 {
			p.extend(&spans[len(spans)-1])
		}
		if len(spans) == 0 || s.index > spans[len(spans)-1].Last {
			at := moment(s.millis)
			spans = append(spans, Span{First: s.index, Last: s.index, From: at, To: at})
		}
	}
	if len(spans) > 0 {
		p.extend(&spans[len(spans)-1])
	}
	return spans
}

// extend adds the segments that continue a span.
func (p *Partition) extend(s *Span) {
	for _, next := range p.segments {
		if next.first <= s.Last+1 && next.end.last > s.Last {
			s.Last, s.To = next.end.last, moment(next.end.millis)
		}
	}
}

// Part returns the partition limited to a span, so that its entries end at a gap without an error.
func (p *Partition) Part(s Span) *Partition {
	part := &Partition{ctx: p.ctx, store: p.store, dir: p.dir}
	for _, one := range p.snapshots {
		if s.First <= one.index && one.index <= s.Last {
			part.snapshots = append(part.snapshots, one)
		}
	}
	for _, one := range p.segments {
		if s.First < one.end.last && one.end.last <= s.Last {
			part.segments = append(part.segments, one)
		}
	}
	return part
}

// At returns the part from which the state at a moment can be rebuilt, or raftlog.ErrLogGap.
func (p *Partition) At(at time.Time) (*Partition, error) {
	end, newestAt := p.End()
	for _, s := range p.Spans() {
		newest := s.Last == end // the newest span also covers later moments
		if !at.Before(s.From) && (newest || !at.After(s.To)) {
			part := p.Part(s)
			part.stop = stopAt(at, part.segments)
			return part, nil
		}
	}
	wanted := at.UTC().Format(time.RFC3339Nano)
	if at.After(newestAt) {
		wanted = "the newest entry"
	}
	return nil, fmt.Errorf("%w: cannot restore up to %s: 'parterre backup list' shows the times that can be restored, "+
		"and for an earlier cluster its id, which you add to the address's path",
		raftlog.ErrLogGap, wanted)
}

// Moments returns log times for verifying a part: just before each snapshot that has earlier entries, and the end.
// Rebuilding the state at all these times reads the whole part.
func (p *Partition) Moments() []int64 {
	var moments []int64
	for i, s := range p.snapshots {
		if i > 0 || len(p.segments) > 0 && p.segments[0].first == 1 {
			moments = append(moments, s.millis-1)
		}
	}
	return append(moments, math.MaxInt64)
}
