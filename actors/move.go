package actors

import (
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// moveEvent decides a command that gives an event another chart. That chart's plan must have been installed in this
// partition before. The event's seat map decides the move, and the partition then updates its own tables.
func (p *Partition) moveEvent(c *command.Command) (result command.Result, err error) {
	defer p.haltOnPanic(c.Event, &err)

	withPlan, err := p.withTargetPlan(*c)
	if err != nil {
		return command.Result{Answer: invalid("chart", err.Error())}, nil
	}
	result, err = p.decideInActor(withPlan)
	if err != nil {
		return result, err
	}

	answer := &result.Answer
	if movedNow := answer.Code == seatmap.CodeOK && answer.Created && !answer.Replayed; movedNow {
		move := c.Request.BoxOffice.Move
		p.changeVenue(p.state.byKey[c.Event], &venue{chart: strings.Clone(move.Chart), plan: move.Plan})
	}
	return result, nil
}

// withTargetPlan adds to a move what the event's actor cannot look up in the partition's tables. If the move, the event
// or the plan is missing, it adds nothing for them, and the command is refused later.
func (p *Partition) withTargetPlan(c command.Command) (command.Command, error) {
	if c.Request.BoxOffice == nil || c.Request.BoxOffice.Move == nil {
		return c, nil
	}

	// The structs behind the command's pointers belong to the log, and must not change.
	box := *c.Request.BoxOffice
	move := *box.Move
	box.Move = &move
	c.Request.BoxOffice = &box

	if e := p.state.byKey[c.Event]; e != nil {
		move.OwnChart = e.Chart() == move.Chart // the event has this chart already
	}
	var err error
	if stored := p.state.plans[move.Plan]; stored != nil {
		move.To, err = stored.decoded()
	}
	return c, err
}

// changeVenue records an event's new chart and plan in the partition's tables.
func (p *Partition) changeVenue(e *Event, to *venue) {
	p.registry.Lock()
	p.state.leaveVenue(e)
	from := e.venue.Swap(to)
	p.state.enterVenue(e)
	p.registry.Unlock()

	// The chart and the plan are part of the event's element of the state hash.
	e.identityHash = e.hashIdentity()
	p.updateElement(e)
	if p.Level() >= feature.UnusedPlans {
		p.dropPlan(from.plan) // unless a chart or another event still uses it
	}
}
