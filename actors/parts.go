package actors

import (
	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// This file lets the apply goroutine, while it decides one command of an entry, have events' actors decide commands
// that it has derived from it. Those are the command's parts.

// decideInActor has an event's actor decide one part, and returns its result.
func (p *Partition) decideInActor(part command.Command) (command.Result, error) {
	results, err := p.decideParts([]command.Command{part})
	if err != nil {
		return command.Result{}, err
	}
	return results[0], nil
}

// decideParts has the events' actors decide parts that change no group hold, and returns a result for each.
func (p *Partition) decideParts(parts []command.Command) ([]command.Result, error) {
	return p.decidePartsOfHold(parts, seatmap.ID{})
}

// decidePartsOfHold works like decideParts, and names a group hold in the changes that the events record.
func (p *Partition) decidePartsOfHold(parts []command.Command, groupHold seatmap.ID) ([]command.Result, error) {
	w := &p.entry
	limit := w.limitOfParts(len(parts))
	results := make([]command.Result, len(parts))

	// The parts take the place of the entry's commands for one flush, which sends the batches to their events' actors
	// and waits for the answers.
	outerCommands := w.commands
	outerResults := w.results
	outerNext := w.next
	w.commands = parts
	w.results = results
	w.next = make([]int32, len(parts))
	defer func() {
		w.commands = outerCommands
		w.results = outerResults
		w.next = outerNext
	}()

	for i := range parts {
		e := p.state.byKey[parts[i].Event]
		if e == nil {
			w.setAnswer(i, seatmap.Answer{Code: seatmap.CodeUnknownEvent})
			continue
		}

		w.addToBatch(e, int32(i))
		e.openBatch.recorder.GroupHold = groupHold
		e.openBatch.budget = nil // only the joined result counts against the budget for answers, and not each part
		e.openBatch.partLimit = limit
	}
	return results, p.flush(p.applied.Load())
}
