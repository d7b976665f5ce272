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
	defer p.haltAtPanic(c.Event, &err)

	// The actor cannot read the partition's tables, so a copy of the command brings it the plan. The original belongs
	// to the log, and must not change. So the two structs behind its pointers, BoxOffice and Move, are copied too.
	withPlan := *c
	var box seatmap.BoxOfficeRequest
	if c.Request.BoxOffice != nil {
		box = *c.Request.BoxOffice
	}
	// If the move, the event or the plan is missing, the command is passed on as it is, and refused there.
	if box.Move != nil {
		move := *box.Move
		box.Move = &move
		withPlan.Request.BoxOffice = &box
		if e := p.state.byKey[c.Event]; e != nil {
			move.OwnChart = e.Chart() == move.Chart // the event has this chart already
		}
		if stored := p.state.plans[move.Plan]; stored != nil {
			if move.To, err = stored.ready(); err != nil { // ready decodes the plan
				return command.Result{Answer: invalid("chart", err.Error())}, nil
			}
		}
	}

	var results [1]command.Result
	// The zero ID says that no hold of a group is concerned.
	if err := p.decideParts([]command.Command{withPlan}, results[:], seatmap.ID{}); err != nil {
		return result, err
	}

	// The tables change only if the event has moved just now (Created), and not for a retry (Replayed).
	if ans := &results[0].Answer; ans.Code == seatmap.CodeOK && ans.Created && !ans.Replayed {
		p.changeVenue(p.state.byKey[c.Event], &venue{chart: strings.Clone(box.Move.Chart), plan: box.Move.Plan})
	}
	return results[0], nil
}

// changeVenue records an event's new chart and plan in the partition's tables.
func (p *Partition) changeVenue(e *Event, to *venue) {
	p.registry.Lock()
	p.state.leaveVenue(e)
	from := e.venue.Swap(to)
	p.state.enterVenue(e)
	p.registry.Unlock()

	// The chart and the plan are part of the event's element of the state hash.
	e.identity = e.identify()
	p.countEvent(e)
	if p.Level() >= feature.UnusedPlans {
		p.dropPlan(from.plan) // unless a chart or another event still uses it
	}
}
