package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"math"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/parterre/parterre/raftlog"
	"github.com/parterre/parterre/raftlog/archive"
	"github.com/parterre/parterre/raftlog/disk"
	"github.com/parterre/parterre/raftlog/rebuild"
)

// A recovery makes a new cluster from what is left of one that has lost its majority, or must go back to an earlier
// time, the "restore point". It has three steps. This file opens the remaining data, recover_rebuild.go replays it, and
// recover_found.go writes the new cluster's directory.

// Remains is the surviving data of a cluster: directories of stopped nodes, or an archive. A new cluster of one node
// can be made from it, which other nodes then join. The caller must close it.
type Remains struct {
	meta    *meta       // taken from the directory with the newest member list
	moves   moves       // from all directories: new addresses that the member list may lack
	node    string      // the node of the first directory
	owner   fs.FileInfo // of the first directory, whose owner gets the new directory too; nil for an archive
	open    func(partition uint32, untilMillis int64) (*partitionRemains, error)
	closers []io.Closer
	logger  *slog.Logger
}

// partitionRemains is what is left of a partition.
type partitionRemains struct {
	rebuild.Source
	close func() error
	// gapErr is the error to report if Source lacks entries that were written after the restore point. If the archive
	// goes on after that gap, afterGap has its last run of entries. Otherwise afterGap is nil.
	gapErr   error
	afterGap rebuild.Source
}

// OpenRemains locks the directories of stopped nodes of one cluster, and changes nothing in them. Errors are
// *StartError.
func OpenRemains(dirs []string, keys *disk.Keys, logger *slog.Logger) (_ *Remains, err error) {
	r := &Remains{logger: logger}
	r.open = func(partition uint32, _ int64) (*partitionRemains, error) {
		return openDirs(dirs, partition, keys, logger)
	}

	defer func() {
		if err != nil {
			err = errors.Join(err, r.Close())
		}
	}()

	for _, dir := range dirs {
		if err := r.add(dir); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// add locks one directory, and reads its moves. It takes its metadata if it has the newest member list so far.
func (r *Remains) add(dir string) error {
	m, err := readMeta(dir)
	if err != nil {
		return err
	}
	if m == nil || m.Stage.unformed() {
		return &StartError{
			Problem: "no node that was ever part of a cluster has its data in " + dir,
			Remedy:  "Name a former member's data folder",
		}
	}

	lock, err := disk.LockShared(dir)
	if err != nil {
		return &StartError{Problem: "the data folder " + dir + " cannot be read", Err: err, Remedy: "Stop the node first"}
	}
	r.closers = append(r.closers, lock)

	r.node = cmp.Or(r.node, m.Node)
	if r.owner == nil {
		if r.owner, err = os.Stat(dir); err != nil {
			return err
		}
	}

	if r.meta != nil && r.meta.Cluster != m.Cluster {
		return &StartError{
			Problem: fmt.Sprintf("the data folder %s is of cluster %s, and another is of %s", dir, m.Cluster, r.meta.Cluster),
			Remedy:  "Name folders of one cluster",
		}
	}
	if r.meta == nil || r.meta.members().Version < m.members().Version {
		r.meta = m
	}

	data := &dataDir{dir: dir}
	if err := data.readMoves(); err != nil {
		return err
	}
	if pending := data.moves.Load(); pending != nil {
		r.moves = append(r.moves, *pending...)
	}
	return nil
}

// openDirs opens a partition in all directories and uses the copy with the newest entry: the highest term, and then the
// highest index, as in a Raft election. Different survivors may be the newest in different partitions.
func openDirs(dirs []string, partition uint32, keys *disk.Keys, logger *slog.Logger) (*partitionRemains, error) {
	var all []*rebuild.Dir
	closeAll := func() error {
		var errs []error
		for _, d := range all {
			errs = append(errs, d.Close())
		}
		return errors.Join(errs...)
	}

	for _, dir := range dirs {
		d, err := rebuild.OpenDir(groupDir(dir, int(partition)), keys, logger)
		if err != nil {
			return nil, errors.Join(err, closeAll())
		}
		all = append(all, d)
	}

	newest := slices.MaxFunc(all, func(a, b *rebuild.Dir) int {
		return cmp.Or(cmp.Compare(a.LastTerm, b.LastTerm), cmp.Compare(a.LastIndex, b.LastIndex))
	})
	return &partitionRemains{Source: newest, close: closeAll}, nil
}

// OpenArchive finds what is left of a cluster in an archive: see archive.Find.
func OpenArchive(ctx context.Context, address string, keys *disk.Keys, logger *slog.Logger) (*Remains, error) {
	store, c, err := archive.Find(ctx, address)
	if err != nil {
		return nil, err
	}
	m, err := archivedMeta(c)
	if err != nil {
		return nil, err
	}

	store = archive.Encrypted(store, keys)
	r := &Remains{meta: m, logger: logger}
	r.open = func(partition uint32, untilMillis int64) (*partitionRemains, error) {
		p, err := archive.ReadPartition(ctx, store, c.ID, partition)
		if err != nil {
			return nil, err
		}

		// These findings are only logged: the restore goes on with the files that can be used.
		for _, name := range p.Foreign() { // files that do not belong to the archive
			logger.Warn(archive.PassedOver, "name", name)
		}
		if err := p.CheckNames(); err != nil {
			logger.Error("ORDERS MAY BE MISSING: if a file of the archive was renamed, undo that and restore again",
				"error", err)
		}
		return openSpan(p, untilMillis)
	}
	return r, nil
}

// CheckArchived returns the error with which OpenArchive would refuse an archive's description of its cluster.
func CheckArchived(c archive.Cluster) error {
	_, err := archivedMeta(c)
	return err
}

// archivedMeta reads an archive's description of its cluster. No encryption key protects that description, but
// meta.check verifies that its content hashes to the cluster's id.
func archivedMeta(c archive.Cluster) (*meta, error) {
	m := &meta{Format: metaFormat, Cluster: c.ID, Partitions: c.Partitions, Members: c.Members, Stage: stageFormed}
	var originErr error
	if len(c.Origin) > 0 {
		originErr = json.Unmarshal(c.Origin, &m.Origin)
	}
	if err := errors.Join(originErr, m.check()); err != nil {
		return nil, fmt.Errorf("cluster: the archive's description of its cluster is invalid: %w", err)
	}
	return m, nil
}

// openSpan opens the span of an archive that contains the restore point. A "span" is a run of entries without a gap.
func openSpan(p *archive.Partition, untilMillis int64) (*partitionRemains, error) {
	moment := time.UnixMilli(cmp.Or(untilMillis, math.MaxInt64)) // no restore point = after all entries
	part, err := p.At(moment)
	if err != nil {
		return nil, err
	}
	r := &partitionRemains{Source: part, close: func() error { return nil }}

	// The newest span is needed even for an earlier restore point: it has the newest keys and revisions.
	spans := p.Spans()
	newest := spans[len(spans)-1]
	// There is a gap between the restore point and the newest span, or between that span and the archive's last entry.
	if end, _ := p.End(); moment.Before(newest.From) || newest.Last < end {
		r.gapErr = fmt.Errorf("%w: the archive has a gap after the restore point", raftlog.ErrLogGap)
	}
	if moment.Before(newest.From) {
		r.afterGap = p.Part(newest)
	}
	return r, nil
}

// Close releases the directories.
func (r *Remains) Close() error {
	var errs []error
	for _, c := range r.closers {
		errs = append(errs, c.Close())
	}
	return errors.Join(errs...)
}

// Cluster returns the cluster's id.
func (r *Remains) Cluster() string { return r.meta.Cluster }

// Node returns the name of the first directory's node.
func (r *Remains) Node() string { return r.node }

// Members returns the members in the newest surviving list, at their current addresses.
func (r *Remains) Members() []raftlog.Member {
	var all []raftlog.Member
	for _, m := range r.meta.members().Members {
		all = append(all, raftlog.Member{Node: m.Node, Peer: r.moves.addressOf(m.Node, m.Peer)})
	}
	return all
}

// addressesOf returns a member's address in the list, and the new addresses that an operator has given it since. All of
// them count, since only some nodes may have followed a move that the list lacks.
func (r *Remains) addressesOf(m memberEntry) []string {
	peers := []string{m.Peer}
	for _, move := range r.moves {
		if move.Node == m.Node && move.From == m.Peer && !slices.Contains(peers, move.To) {
			peers = append(peers, move.To)
		}
	}
	return peers
}

// HasMemberAt reports whether an address is a member's old or new address.
func (r *Remains) HasMemberAt(peer string) bool {
	isAt := func(m memberEntry) bool { return slices.Contains(r.addressesOf(m), peer) }
	return slices.ContainsFunc(r.meta.members().Members, isAt)
}

// voterAddresses returns the old and new addresses of all voters.
func (r *Remains) voterAddresses() (peers []string) {
	for _, m := range r.meta.members().Members {
		if m.Role == RoleVoter {
			peers = append(peers, r.addressesOf(m)...)
		}
	}
	return peers
}

// answerTimeout is how long Answering waits for the members to accept a connection.
const answerTimeout = 2 * time.Second

// Answering returns the voters whose addresses answer, which suggests that their cluster is still running. It ignores
// gateways: they decide nothing alone, and the new cluster stops them.
func (r *Remains) Answering(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()

	members := r.meta.members().Members
	answers := make([]atomic.Bool, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		if m.Role != RoleVoter {
			continue
		}
		for _, peer := range r.addressesOf(m) {
			fatalOnPanic.GoIn(&wg, func() {
				if acceptsConnection(ctx, peer) {
					answers[i].Store(true)
				}
			})
		}
	}
	wg.Wait()

	var names []string
	for i, m := range members {
		if answers[i].Load() {
			names = append(names, m.Node)
		}
	}
	return names
}

func acceptsConnection(ctx context.Context, peer string) bool {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", peer)
	if err != nil {
		return false
	}
	_ = conn.Close()
	return true
}
