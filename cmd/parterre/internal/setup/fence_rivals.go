package setup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/offsite"
	"github.com/parterre/parterre/raftlog/archive"
)

// This file keeps two setups that run at once from both starting a new cluster. Each shows its cluster at the address
// before it looks for others, so at least one sees the other. A "rival" is a relative that the question has not named.

// errRival says that another new cluster has turned up.
var errRival = errors.New("another cluster was made from the same data meanwhile, and both would sell the same seats")

// announce shows a new cluster at the address, and then checks that it may mark the former ones.
func (f *clusterFence) announce(ctx context.Context, successor archive.Cluster) error {
	announceErr := within(ctx, maxStepTime, func(ctx context.Context) error { return f.place.Announce(ctx, successor) })

	// An address that takes no announcement may still show a rival.
	err := f.checkNoRival(ctx, successor)
	if errors.Is(err, errRival) {
		// If both setups give way and are repeated, neither is asked to end the other cluster.
		withdraw := func(ctx context.Context) error { return f.place.Withdraw(ctx, successor.ID) }
		return errors.Join(err, f.address.explain(within(ctx, maxStepTime, withdraw)))
	}
	if err != nil {
		return err
	}
	return f.address.explain(announceErr)
}

// checkNoRival returns errRival if a new cluster has a rival, and server.ErrReplaced if it is replaced itself.
func (f *clusterFence) checkNoRival(ctx context.Context, successor archive.Cluster) error {
	relatives, err := f.readRelatives(ctx, successor)
	if err != nil {
		return err
	}

	for _, c := range relatives {
		isNamed := slices.ContainsFunc(f.former, func(former formerCluster) bool { return former.ID == c.ID })
		if isNamed || c.ID == successor.ID {
			continue
		}
		isUnfinished, err := f.isUnfinished(ctx, c.ID)
		if err != nil {
			return err
		}
		if !isUnfinished { // an unfinished restore sells nothing, and has yet to make this check
			return fmt.Errorf("%w: %s. Agree with its operator which one shall run, and repeat the command only there",
				errRival, c.Summary())
		}
	}
	return f.checkNotReplaced(ctx, successor.ID)
}

// checkNotReplaced returns server.ErrReplaced if another cluster has replaced the one with this id.
func (f *clusterFence) checkNotReplaced(ctx context.Context, id string) error {
	isReplaced, err := readWithin(ctx, fenceTimeout, func(ctx context.Context) (bool, error) {
		return f.place.IsReplaced(ctx, f.publicKey, id, offsite.WholeCluster)
	})
	if err != nil {
		return f.address.explain(err)
	}
	if isReplaced {
		return server.ErrReplaced
	}
	return nil
}

func (f *clusterFence) isUnfinished(ctx context.Context, id string) (bool, error) {
	isUnfinished, err := readWithin(ctx, fenceTimeout, func(ctx context.Context) (bool, error) {
		return f.place.IsUnfinished(ctx, f.publicKey, id)
	})
	return isUnfinished, f.address.explain(err)
}

// formerIDs returns the ids of the clusters that the question names.
func (f *clusterFence) formerIDs() (ids []string) {
	for _, c := range f.former {
		ids = append(ids, c.ID)
	}
	return ids
}

// confirmRivals asks again if the former clusters have a rival among them. confirmed has the ids that an earlier
// question has named. It leaves other unfinished restores alone, since they give up by themselves.
func (f *clusterFence) confirmRivals(ctx context.Context, prompt server.Prompt, confirmed []string) error {
	var kept []formerCluster
	hasRival := false
	for _, c := range f.former {
		if !slices.Contains(confirmed, c.ID) {
			isUnfinished, err := f.isUnfinished(ctx, c.ID)
			if err != nil {
				return err
			}
			if isUnfinished {
				continue
			}
			fmt.Fprintf(f.out, "Another cluster was made from the same data since this restore began: %s.\n", c.Summary())
			hasRival = true
		}
		kept = append(kept, c)
	}
	f.former = kept

	if !hasRival {
		return nil
	}
	if err := f.checkQuiet(ctx, time.Now().Add(f.quietTime)); err != nil {
		return err
	}
	return f.confirmEnd(ctx, prompt)
}
