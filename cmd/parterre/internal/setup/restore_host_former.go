package setup

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"filippo.io/age"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/raftlog/archive"
)

// This file hands over from the former cluster to the new cluster that `parterre setup --restore` has made, so that the
// two do not sell the same seats. They cannot talk to each other, so they use marks: small files at the backup address.
//
//	beginSuccession      1. marks the new cluster as unfinished, so that other restores skip its archive
//	                        (the caller then starts the node, which writes that archive)
//	markFormerReplaced   2. stores IsReplacing in the progress
//	                     3. removes the mark of step 1, and then marks the former cluster as replaced
//	                     4. waits until the former cluster has stopped (fence.go)
//	                     5. clears FormerEnds in the progress: the handover is done
//
// The new cluster's events are paused and its shop is off, so it gives out no seat until then.
//
// Both functions first check that the restore is not "overtaken": that the former cluster has not run again, and that
// no other restore has replaced it, since this restore read the archive. With --stop-former, the former cluster may run.
//
// If the cluster has survived, and this host only joins it, only the shop's former host is marked as replaced.

// errOvertaken ends a restore for good.
var errOvertaken = errors.New("a former server or another restore has run since this restore began, and this host lacks " +
	"its later sales: erase this host. If you still need a restore, begin it on a fresh host")

// succession has what a restore needs to read and write the marks at its address.
type succession struct {
	offsite.Place
	publicKey   *age.X25519Recipient // the public half of the recovery key
	newCluster  archive.Cluster      // the cluster that this host's node belongs to now
	stopsFormer bool                 // --stop-former
}

func (r *restoreRun) openSuccession() (s succession, err error) {
	s.stopsFormer = r.stopsFormer
	s.publicKey, err = readPublicKey()
	if err != nil {
		return s, err
	}
	if s.publicKey == nil {
		return s, errors.New("put the recovery key back into " + server.RecoveryKey)
	}

	if s.newCluster, err = clusterInDirectory(r.settings.Data()); err != nil {
		return s, err
	}
	s.Place, err = r.restoreFrom.open()
	return s, err
}

// beginSuccession checks that the node may start, and keeps other restores from taking its archive for now.
func (r *restoreRun) beginSuccession(ctx context.Context) error {
	if r.progress.Joins {
		return nil
	}

	s, err := r.openSuccession()
	if err != nil {
		return err
	}

	if err := r.checkFormerStayedOff(ctx, s); err != nil {
		return err
	}
	if err := r.restoreFrom.checkNotReplaced(ctx, r.settings); err != nil {
		return err
	}

	if r.progress.IsReplacing { // an earlier run may have removed the mark in step 3, and it must not come back
		return nil
	}
	err = s.MarkUnfinished(ctx, s.publicKey, s.newCluster.ID)
	return r.restoreFrom.explain(err)
}

// checkFormerStayedOff gives this restore up if it is overtaken. Going on would lose the other servers' later sales.
func (r *restoreRun) checkFormerStayedOff(ctx context.Context, s succession) error {
	isOvertaken, err := s.isOvertaken(ctx, r.progress)
	if err != nil {
		return r.restoreFrom.explain(err)
	}
	if !isOvertaken {
		return nil
	}

	// The new cluster is marked as replaced, so that no later restore takes its archive.
	stopErr := server.Systemctl(ctx, "disable", "--now", server.NodeUnit)
	markErr := s.MarkReplaced(ctx, s.publicKey, s.newCluster.ID, offsite.WholeCluster)
	return errors.Join(errOvertaken, stopErr, r.restoreFrom.explain(markErr))
}

// isOvertaken reports whether the former cluster has run since its archive was read, or another restore has replaced it.
func (s succession) isOvertaken(ctx context.Context, p restoreProgress) (bool, error) {
	isHandoverDone := len(p.FormerEnds) == 0
	if isHandoverDone {
		return false, nil
	}

	isReplaced, err := s.IsReplaced(ctx, s.publicKey, p.FormerCluster, offsite.WholeCluster)
	if err != nil {
		return false, err
	}
	if isReplaced {
		return s.wasReplacedByAnotherRestore(ctx, p)
	}
	if s.stopsFormer {
		return false, nil
	}
	return s.hasFormerRunAgain(ctx, p)
}

// wasReplacedByAnotherRestore reports whether the former cluster's mark "replaced" comes from another restore, and not
// from an interrupted run of this restore. Such a run writes the mark only after it has stored IsReplacing and removed
// the new cluster's mark "unfinished".
func (s succession) wasReplacedByAnotherRestore(ctx context.Context, p restoreProgress) (bool, error) {
	isUnfinished, err := s.IsUnfinished(ctx, s.publicKey, s.newCluster.ID)
	if err != nil {
		return false, err
	}
	isOwnMark := p.IsReplacing && !isUnfinished
	return !isOwnMark, nil
}

// hasFormerRunAgain reports whether the former cluster's archive ends at other entries than when it was read.
func (s succession) hasFormerRunAgain(ctx context.Context, p restoreProgress) (bool, error) {
	ends, err := s.Ends(ctx, archive.Cluster{ID: p.FormerCluster, Partitions: len(p.FormerEnds)})
	if err != nil {
		return false, err
	}
	return !slices.Equal(ends, p.FormerEnds), nil
}

// markFormerReplaced records at the address that the former cluster is replaced, once the new cluster has an archive.
// The former servers then stop themselves, and no restore takes their archive.
func (r *restoreRun) markFormerReplaced(ctx context.Context) error {
	s, err := r.openSuccession()
	if err != nil {
		return err
	}
	if r.progress.Joins {
		return r.markShopHostReplaced(ctx, s)
	}

	if len(r.progress.FormerEnds) == 0 { // an earlier run has done the handover
		return nil
	}

	if err := r.awaitArchive(ctx, r.restoreFrom); err != nil {
		return err
	}
	f, err := r.openRestoreFence(ctx, s.publicKey, r.settings, s.newCluster, s.newCluster.ID)
	if err != nil {
		return err
	}
	if err := r.confirmFormer(ctx, f, s); err != nil {
		return err
	}

	// The intention is stored first, so that a run after a crash does not take these marks for another restore's.
	r.progress.IsReplacing = true
	if err := r.saveProgress(); err != nil {
		return err
	}
	if err := f.mark(ctx, s.newCluster); err != nil {
		return err
	}

	if err := f.awaitStop(ctx); err != nil {
		return err
	}
	if err := f.checkNoRival(ctx, s.newCluster); err != nil {
		return err
	}
	f.printLater(f.laterThan(s.newCluster, &node.Unfenced{Known: r.progress.Restored}), settleBeforeSale)

	r.progress.FormerEnds = nil // the handover is done
	return r.saveProgress()
}

// confirmFormer checks that this restore may mark all former clusters of the fence.
func (r *restoreRun) confirmFormer(ctx context.Context, f *clusterFence, s succession) error {
	if err := r.checkFormerStayedOff(ctx, s); err != nil {
		return err
	}

	confirmed := slices.Concat(r.progress.Confirmed, s.newCluster.Ancestors())
	if err := f.confirmRivals(ctx, r.prompt(), confirmed); err != nil {
		return err
	}
	r.progress.Confirmed = f.formerIDs()

	// A question may have been open for long.
	if err := r.checkFormerStayedOff(ctx, s); err != nil {
		return err
	}
	return f.checkNoRival(ctx, s.newCluster)
}

// markShopHostReplaced records that the shop's former host is replaced, since its shop could go on selling through the
// nodes that have survived. A host whose node is a reachable voter is left alone.
func (r *restoreRun) markShopHostReplaced(ctx context.Context, s succession) error {
	if r.progress.FormerCluster != s.newCluster.ID { // in this cluster, the copy's node name may be another host's
		fmt.Fprintln(r.out, "The copy is of an earlier cluster, so the shop's former host will not stop itself: erase it.")
		return nil
	}

	formerNode := path.Base(path.Dir(r.progress.Copy)) // a copy is named server/<node>/<time>.age
	members, err := r.readMembership(ctx)
	if err != nil {
		return err
	}
	if formerNode == r.settings["node"] { // this host has that name now, and would stop itself
		return nil
	}

	for _, m := range members.voters {
		if m.Node == formerNode && m.Reachable {
			return nil
		}
	}

	err = s.MarkReplaced(ctx, s.publicKey, s.newCluster.ID, formerNode)
	return r.restoreFrom.explain(err)
}
