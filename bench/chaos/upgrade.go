package chaos

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/bench/nodes"
)

// upgrading is the fault that moves a mixed cluster to the newer version. No schedule draws it. It is added once, to
// the first round after two thirds of the run.
const upgrading Kind = "upgrade"

// binaryOf returns a founder's binary. Most founders start on the older one. So the older version decides first, and as
// nodes are replaced, the newer version leads old followers.
func (o *Options) binaryOf(node string) string {
	for i := range o.Nodes/2 + 1 {
		if node == fmt.Sprintf("n%d", i+1) {
			return o.OldBinary
		}
	}
	return ""
}

// stage says how far the upgrade of a cluster of two versions has come.
type stage int

const (
	mixed    stage = iota // most nodes run the older version
	upgraded              // the old nodes are upgraded in this round
	raised                // the newer version's feature level is in force
)

// ledOperations is how many operations a chosen leader decides before the faults begin: enough for every kind.
const ledOperations = 300

// prepareVersions takes the upgrade's next step before a round. While the versions are mixed, they lead in turn, so
// that each reads the other's commands and results whatever the elections do.
func (r *runner) prepareVersions(ctx context.Context, round *Round, elapsed time.Duration) error {
	switch {
	case round.Number == 1:
		return insist(ctx, func(ctx context.Context) error { return r.letLead(ctx, false) })
	case r.stage == mixed && elapsed < r.o.Duration*2/3:
		ctx, cancel := context.WithTimeout(ctx, decidePatience)
		defer cancel()
		if err := r.letLead(ctx, round.Number%2 == 0); err != nil { // a node whose disk was slow gives the lead away
			r.o.say("%v", err)
		}
	case r.stage == mixed:
		r.stage = upgraded
		round.Faults = append([]Fault{{Kind: upgrading}}, round.Faults...)
	case r.stage == upgraded:
		if err := insist(ctx, func(ctx context.Context) error { return r.world.api.RaiseLevel(ctx) }); err != nil {
			return fmt.Errorf("chaos: the feature level cannot be raised after the upgrade: %w", err)
		}
		r.stage = raised
		r.o.say("the feature level was raised")
	}
	return nil
}

// letLead moves all leaderships to a node of the older or the newer version, and waits for ledOperations.
func (r *runner) letLead(ctx context.Context, old bool) error {
	members := r.world.nodes()
	at := slices.IndexFunc(members, func(n *nodes.Node) bool { return (n.Binary() == r.o.OldBinary) == old })
	if at < 0 {
		return fmt.Errorf("%w: the older binary is the newer one", ErrOptions)
	}
	name := members[at].Name
	for partition := range uint32(r.o.partitions()) {
		if err := r.world.api.Transfer(ctx, partition, name); err != nil {
			return fmt.Errorf("chaos: %s does not become the leader: %w", name, err)
		}
	}
	r.o.say("%s leads, with %s", name, members[at].Binary())
	for enough := r.load.tally.decided.Load() + ledOperations; r.load.tally.decided.Load() < enough; {
		if !sleep(ctx, lockPause) {
			return fmt.Errorf("chaos: fewer than %d operations were decided while %s led", ledOperations, name)
		}
	}
	return nil
}

// insist repeats a step until it succeeds, for as long as a healed cluster may need. It returns the last error.
func insist(ctx context.Context, step func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, readyPatience)
	defer cancel()
	for {
		if err := step(ctx); err == nil || !sleep(ctx, lockPause) {
			return err
		}
	}
}

// upgrade drains the nodes that are still old, one after the other, and starts each on the newer binary.
func (w *world) upgrade(ctx context.Context, f Fault) (hit string, err error) {
	for {
		old := slices.DeleteFunc(slices.Clone(w.nodes()), func(n *nodes.Node) bool { return n.Binary() != w.o.OldBinary })
		if len(old) == 0 {
			return hit, nil
		}
		if n := old[0]; w.lock(f.turn, n) {
			n.Use(w.o.Binary)
			hit += n.Name + " "
			err = w.drainAndRestart(ctx, n)
			w.unlock(n)
		}
		if err != nil {
			return hit, err
		}
		if !sleep(ctx, lockPause) {
			return hit, nil
		}
	}
}
