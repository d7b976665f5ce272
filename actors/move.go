package actors

import (
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// moveEvent moves an event to another chart, whose plan is installed here.
func (p *Partition) moveEvent(c *command.Command) (result command.Result, err error) {
	defer p.haltAtPanic(c.Event, &err)

	// The actor cannot read the partition's tables, so a copy of the command brings it the plan. The original belongs
	// to the log, and must not change.
	part := *c
	var box seatmap.BoxOfficeRequest
	if c.Request.BoxOffice != nil {
		box = *c.Request.BoxOffice
	}
	if box.Move != nil {
		move := *box.Move
		box.Move = &move
		part.Request.BoxOffice = &box
		if e := p.state.byKey[c.Event]; e != nil {
			move.OwnChart = e.Chart() == move.Chart
		}
		if stored := p.state.plans[move.Plan]; stored != nil {
			if move.To, err = stored.ready(); err != nil {
				return command.Result{Answer: invalid("chart", err.Error())}, nil
			}
		}
	}

	var results [1]command.Result
	if err := p.decideParts([]command.Command{part}, results[:], seatmap.ID{}); err != nil {
		return result, err
	}

	// The tables follow only a move that happened just now.
	if ans := &results[0].Answer; ans.Code == seatmap.CodeOK && ans.Created && !ans.Replayed {
		p.changeVenue(p.state.byKey[c.Event], &venue{chart: strings.Clone(box.Move.Chart), plan: box.Move.Plan})
	}
	return results[0], nil
}

// changeVenue notes that an event's seat map has moved.
func (p *Partition) changeVenue(e *Event, to *venue) {
	p.registry.Lock()
	p.state.leaveVenue(e)
	from := e.venue.Swap(to)
	p.state.enterVenue(e)
	p.registry.Unlock()

	e.identity = e.identify()
	p.countEvent(e)
	if p.Level() >= feature.UnusedPlans {
		p.dropPlan(from.plan)
	}
}
