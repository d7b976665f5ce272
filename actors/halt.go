package actors

import (
	"errors"
	"fmt"
	"runtime/debug"

	"github.com/asynkron/protoactor-go/actor"
)

// Halt stops the partition on this node permanently: nothing is applied, frozen, encoded or published afterwards. Only
// the first reason counts; it is logged here. Any goroutine may call it.
func (p *Partition) Halt(reason error) {
	p.halting.Do(func() {
		if reason == nil {
			reason = errors.New("no reason given")
		}
		p.reason = fmt.Errorf("%w: partition %d: %w", ErrHalted, p.number, reason)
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
		return p.reason
	default:
		return nil
	}
}

// reportHalt calls OnHalt once, on a goroutine of its own: an actor must never wait.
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

// haltingSupervisor is the guardian of every event's actor. It gives no directive, so the mailbox, which proto.actor
// suspends before asking, stays suspended: the default would restart the actor with an empty seat map. The actor has
// halted the partition by then (see eventActor.fail), with more detail than is known here.
type haltingSupervisor struct{ partition *Partition }

// HandleFailure runs on the failing actor's goroutine.
func (s *haltingSupervisor) HandleFailure(
	_ *actor.ActorSystem, _ actor.Supervisor, child *actor.PID, _ *actor.RestartStatistics, reason, _ any,
) {
	s.partition.Halt(&PanicError{Event: child.Id, Doing: "actor", Value: reason, Stack: debug.Stack()})
}
