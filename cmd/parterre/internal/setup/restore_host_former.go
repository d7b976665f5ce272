package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"filippo.io/age"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/raftlog/archive"
)

// errOvertaken ends a restore for good.
var errOvertaken = errors.New("a former server or another restore has run since this restore began, and this host lacks " +
	"its later sales: erase this host. If you still need a restore, begin it on a fresh host")

// succession has what a restore needs to read and write the marks at its address.
type succession struct {
	offsite.Place
	key *age.X25519Recipient
	own archive.Cluster
}

func (r *restoring) openSuccession() (s succession, err error) {
	s.key, err = readRecipient()
	if s.key == nil {
		return s, cmp.Or(err, errors.New("put the recovery key back into "+server.RecoveryKey))
	}
	if s.own, err = cluster.ArchivedCluster(r.node.Data(), ""); err != nil {
		return s, err
	}
	s.Place, err = r.restore.open()
	return s, err
}

// beginSuccession checks that the node may start, and keeps other restores from taking its archive for now.
func (r *restoring) beginSuccession(ctx context.Context) error {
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
	if err := r.restore.checkNotReplaced(ctx, r.node); err != nil {
		return err
	}
	if r.progress.IsReplacing {
		return nil
	}
	return r.restore.failure(s.MarkUnfinished(ctx, s.key, s.own.ID))
}

// checkFormerStayedOff gives this restore up if it is overtaken. Going on would lose the other servers' later sales.
func (r *restoring) checkFormerStayedOff(ctx context.Context, s succession) error {
	if is, err := s.isOvertaken(ctx, r.progress); err != nil || !is {
		return r.restore.failure(err)
	}
	return errors.Join(errOvertaken, server.Systemctl(ctx, "disable", "--now", server.NodeUnit),
		r.restore.failure(s.MarkReplaced(ctx, s.key, s.own.ID, "")))
}

// isOvertaken reports whether the former cluster has run since its archive was read, or another restore has replaced it.
func (s succession) isOvertaken(ctx context.Context, p restoreProgress) (bool, error) {
	if len(p.FormerEnds) == 0 {
		return false, nil
	}
	if isReplaced, err := s.IsReplaced(ctx, s.key, p.FormerCluster, ""); isReplaced || err != nil {
		isUnfinished, failure := s.IsUnfinished(ctx, s.key, s.own.ID)
		return isUnfinished || !p.IsReplacing, cmp.Or(err, failure)
	}
	ends, err := s.Ends(ctx, archive.Cluster{ID: p.FormerCluster, Partitions: len(p.FormerEnds)})
	return !slices.Equal(ends, p.FormerEnds), err
}

// succeedFormer records at the address that the former cluster is replaced, once the new cluster has an archive. Its
// servers then stop themselves, and no restore takes its archive.
func (r *restoring) succeedFormer(ctx context.Context) error {
	s, err := r.openSuccession()
	if err != nil {
		return err
	}
	if r.progress.Joins {
		return r.succeedShopsHost(ctx, s)
	}
	if err := r.awaitArchive(ctx, r.restore); err != nil {
		return err
	}
	if err := r.checkFormerStayedOff(ctx, s); err != nil {
		return err
	}
	r.progress.IsReplacing = true
	if err := r.saveProgress(); err != nil {
		return err
	}
	if err := s.MarkSuccessor(ctx, s.key, s.own); err != nil {
		return r.restore.failure(err)
	}
	r.progress.FormerEnds = nil
	return r.saveProgress()
}

// succeedShopsHost records that the shop's former host is replaced, since its shop could go on using the survivors. A
// host that still votes is left alone.
func (r *restoring) succeedShopsHost(ctx context.Context, s succession) error {
	if r.progress.FormerCluster != s.own.ID { // another host may have the copy's name by now
		fmt.Fprintln(r.out, "The copy is of an earlier cluster, so the shop's former host will not stop itself: erase it.")
		return nil
	}
	former := path.Base(path.Dir(r.progress.Copy))
	members, err := r.roster(ctx)
	if err != nil {
		return err
	}
	if former == r.node["node"] {
		return nil
	}
	for _, m := range members.voters {
		if m.Node == former && m.Reachable {
			return nil
		}
	}
	return r.restore.failure(s.MarkReplaced(ctx, s.key, s.own.ID, former))
}
