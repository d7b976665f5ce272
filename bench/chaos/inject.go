package chaos

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/parterre/parterre/bench/nodes"
)

// errSkipped means that a fault hit no node, because another fault had locked its targets.
var errSkipped = fmt.Errorf("chaos: skipped")

// A fault waits this long for locked nodes. A hanging disk locks its node for ten seconds.
const (
	lockPatience = 20 * time.Second
	lockPause    = 100 * time.Millisecond
)

// injector injects a fault, waits until it ends, and returns the names of the nodes that it hit.
type injector func(context.Context, Fault) (string, error)

// inject injects a fault, waits until it ends, and returns the names of the nodes that it hit.
func (w *world) inject(ctx context.Context, f Fault) (hit string, err error) {
	do := map[Kind]injector{
		KillLeader: w.killSome, KillFollower: w.killSome, KillMajority: w.killSome, KillAll: w.killSome,
		PowerLeader: w.killSome, PowerAll: w.killSome,
		StopLeader: w.stopSome, StopFollower: w.stopSome, StopMajority: w.stopSome,
		TermOne: w.term, TermRolling: w.term,
		Transfer: w.transfer, Snapshot: w.snapshot,
		NetIsolate: w.breakNetwork, NetSilent: w.breakNetwork, NetDeaf: w.breakNetwork, NetPair: w.breakNetwork,
		NetFlap: w.flap, NetSlow: w.breakNetwork, NetTrickle: w.breakNetwork, NetTear: w.breakNetwork,
		NetRefuse: w.breakNetwork, NetSplit: w.breakNetwork,
		DiskSlow: w.onDisk(w.slowDisk), DiskLose: w.onDisk(w.loseDisk), DiskFill: w.onDisk(w.fillDisk),
		DiskHang: w.onDisk(w.failDisk), DiskEIO: w.onDisk(w.failDisk), DiskEIOFsync: w.onDisk(w.failDisk), DiskFull: w.onDisk(w.failDisk),
		MemberReplace: w.replace, MemberExtra: w.extra, ClockStep: w.breakClock, ClockDrift: w.breakClock,
		ClientBreak: w.breakClients, upgrading: w.upgrade,
	}[f.Kind]
	if do == nil {
		return "", fmt.Errorf("%w: %s", ErrKind, f.Kind)
	}
	f.turn = w.nextTurn()
	defer w.leave(f.turn)
	for until := time.Now().Add(lockPatience); ; f.Pick++ { // if any node will do, try another
		if hit, err = do(ctx, f); !errors.Is(err, errSkipped) || time.Now().After(until) || !sleep(ctx, lockPause) {
			return hit, err
		}
	}
}

// targets returns the nodes that a fault is aimed at.
func (w *world) targets(ctx context.Context, f Fault) []*nodes.Node {
	leader, others := w.leader(ctx, f.Partition)
	first := int(f.Pick) % len(others)
	switch f.Kind {
	case KillFollower, StopFollower:
		return others[first : first+1]
	case KillMajority, StopMajority:
		some := []*nodes.Node{leader}
		for i := 0; len(some) <= w.o.Nodes/2; i++ {
			some = append(some, others[(first+i)%len(others)])
		}
		return some
	case KillAll, PowerAll, TermRolling:
		return w.nodes()
	case TermOne, Snapshot, MemberReplace, DiskSlow, DiskHang, DiskEIO, DiskEIOFsync, DiskFull, DiskFill, DiskLose, ClockStep, ClockDrift:
		all := w.nodes()
		i := int(f.Pick) % len(all)
		return all[i : i+1]
	}
	return []*nodes.Node{leader}
}

func names(some []*nodes.Node) (text string) {
	for i, n := range some {
		if i > 0 {
			text += " "
		}
		text += n.Name
	}
	return text
}

// killSome kills nodes at once, and starts them again after a while.
func (w *world) killSome(ctx context.Context, f Fault) (string, error) {
	some := w.targets(ctx, f)
	if !w.lock(f.turn, some...) {
		return "", errSkipped
	}
	defer w.unlock(some...)
	for _, n := range some { // all signals first: the nodes go together
		w.expect(n.Name)
		_ = n.Signal(syscall.SIGKILL)
	}
	for _, n := range some {
		w.kill(n)
	}
	if f.Kind == PowerLeader || f.Kind == PowerAll {
		if err := w.disks.cutPower(some); err != nil {
			return names(some), err
		}
	}
	sleep(ctx, f.For)
	for _, n := range some {
		if err := w.start(n); err != nil {
			return names(some), err
		}
	}
	return names(some), nil
}

func (w *world) stopSome(ctx context.Context, f Fault) (string, error) {
	some := w.targets(ctx, f)
	if !w.lock(f.turn, some...) {
		return "", errSkipped
	}
	defer w.unlock(some...)
	for _, n := range some {
		_ = n.Signal(syscall.SIGSTOP) // the node is running: no other fault has locked it
	}
	sleep(ctx, f.For)
	for _, n := range some {
		_ = n.Signal(syscall.SIGCONT)
	}
	return names(some), nil
}

// drainPatience exceeds the longest time that a node takes to drain, even in a broken cluster.
const drainPatience = 40 * time.Second

// term drains and restarts nodes one at a time.
func (w *world) term(ctx context.Context, f Fault) (string, error) {
	some := w.targets(ctx, f)
	if !w.lock(f.turn, some...) {
		return "", errSkipped
	}
	defer w.unlock(some...)
	for _, n := range some {
		if err := w.drainAndRestart(ctx, n); err != nil {
			return names(some), err
		}
	}
	return names(some), nil
}

// drainAndRestart drains a node, waits for its exit and starts it again.
func (w *world) drainAndRestart(ctx context.Context, n *nodes.Node) error {
	w.expect(n.Name)
	draining, cancel := context.WithTimeout(context.WithoutCancel(ctx), drainPatience)
	err := n.Stop(draining)
	cancel()
	if err != nil {
		w.log.line(n.Name, "chaos: "+err.Error())
	}
	if err := w.start(n); err != nil {
		return err
	}
	ready, cancel := context.WithTimeout(ctx, 5*time.Second)
	_ = n.WaitReady(ready) // may fail in a broken cluster; the next node is restarted anyway
	cancel()
	return nil
}

func (w *world) transfer(ctx context.Context, f Fault) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	to := w.nodes()[int(f.Pick)%len(w.nodes())].Name
	err := w.api.From(int(f.Pick>>8)).Transfer(ctx, f.Partition, to)
	return fmt.Sprintf("partition %d to %s%s", f.Partition, to, refused(err)), nil
}

func (w *world) snapshot(ctx context.Context, f Fault) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	i := int(f.Pick) % len(w.nodes())
	err := w.api.At(i).Snapshot(ctx)
	return w.nodes()[i].Name + refused(err), nil
}

// refused describes a node's refusal, which is not a failure in a broken cluster.
func refused(err error) string {
	if err == nil {
		return ""
	}
	return " (refused)"
}
