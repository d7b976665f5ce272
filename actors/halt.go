package actors

import (
	"errors"
	"fmt"
	"runtime/debug"

	"github.com/asynkron/protoactor-go/actor"
)

// This file halts a partition on this node. A replica halts when its state is in doubt: after a panic, an entry that it
// cannot read, or a state hash that differs from the leader's. The other replicas go on.

// Halt stops the partition on this node permanently. Afterwards no entry is applied, no state is frozen or encoded for
// a snapshot, and no view is published. Only the first reason counts; it is logged here. Any goroutine may call it.
func (p *Partition) Halt(reason error) {
	p.halting.Do(func() {
		if reason == nil {
			reason = errors.New("no reason given")
		}
		p.haltReason = fmt.Errorf("%w: partition %d: %w", ErrHalted, p.number, reason)
		close(p.halted)

		attrs := []any{"reason", reason.Error(), "applied_index", p.applied.Load()}
		if fault, ok := errors.AsType[*PanicError](reason); ok {
			attrs = append(attrs, "event", fault.Event, "log_index", fault.Index, "op", fault.Op.String(),
				"stack", string(fault.Stack))
		}
		p.logger.Error("partition halted on this node", attrs...)
	})
}

// Halted returns nil, or an error that wraps ErrHalted and the reason. Any goroutine may call it.
func (p *Partition) Halted() error {
	select {
	case <-p.halted:
		return p.haltReason
	default:
		return nil
	}
}

// reportHalt waits for a halt or for Stop, which closes ended, and calls Options.OnHalt after a halt. It has its own
// goroutine, because Halt may be called by an actor, which must never wait.
func (p *Partition) reportHalt(ended <-chan struct{}) {
	select {
	case <-p.halted:
	case <-ended:
	}
	// A halt just before Stop is reported too, whichever case the select has chosen.
	if reason := p.Halted(); reason != nil {
		p.onHalt(reason)
	}
}

// haltingSupervisor handles the panic of an event's actor. proto.actor suspends the actor's mailbox, and then asks the
// supervisor what to do. Its default would restart the actor with an empty seat map. This supervisor does not answer,
// so the mailbox stays suspended. Usually the actor has already halted the partition, with more detail (see
// eventActor.haltOnPanic), and only that first reason counts.
type haltingSupervisor struct{ partition *Partition }

// HandleFailure runs on the failing actor's goroutine.
func (s *haltingSupervisor) HandleFailure(
	_ *actor.ActorSystem, _ actor.Supervisor, child *actor.PID, _ *actor.RestartStatistics, reason, _ any,
) {
	s.partition.Halt(&PanicError{Event: child.Id, Doing: "actor", Value: reason, Stack: debug.Stack()})
}
