package actors

import "github.com/parterre/parterre/actors/feature"

// This file serves the recovery of a cluster from a backup. The recovered cluster begins a new history from an earlier
// state, while clients may still know log indexes and revisions from the lost end of the old history. So the new
// history skips ahead, and never uses those numbers again. "Apply goroutine only" means the goroutine that calls Apply.

// SkipNumbers starts a new history from this state. It advances the log index by indexes and each event's revision by
// revisions, so that no number has different meanings in the old and the new history. Apply goroutine only.
func (p *Partition) SkipNumbers(indexes, revisions uint64) error {
	p.deciding.Lock()
	defer p.deciding.Unlock()

	if err := p.Halted(); err != nil {
		return err
	}

	events := p.state.events.Values()
	skips := make([]*skipRequest, len(events))
	// Each event's actor gets a request, which raises its revision and brings back its new hash.
	for i, e := range events {
		skips[i] = &skipRequest{revisions: revisions}
		skips[i].reset(e, p.entry.completion)
	}
	if err := sendAll(p, skips); err != nil {
		return err
	}
	for i, e := range events {
		e.hash = skips[i].hash
		p.updateElement(e) // updates the state hash
	}

	// Deleted events skip too, since a new event of such a name continues their revisions.
	p.registry.Lock()
	defer p.registry.Unlock()
	deleted := &p.state.deleted
	for _, name := range deleted.byName.Values() {
		name.revision += revisions
		deleted.put(&p.sum, name)
	}
	if deleted.firstRevision > 0 { // it is above the revisions of all forgotten names
		deleted.raiseFirstRevision(&p.sum, deleted.firstRevision+revisions)
	}

	p.applied.Add(indexes)
	return nil
}

// forgottenNames is a key in the result of Revisions. It stands for all deleted events whose names the partition has
// forgotten, since it keeps only the newest. No event has this name.
const forgottenNames = ""

// Revisions returns the revisions of all events by name, including deleted events. If names were forgotten, the empty
// name has their highest revision. Apply goroutine only.
func (p *Partition) Revisions() map[string]uint64 {
	all := map[string]uint64{}
	if first := p.state.deleted.firstRevision; first > 0 {
		all[forgottenNames] = first - 1
	}
	for name, deleted := range p.state.deleted.byName.Scan {
		all[name] = deleted.revision
	}
	for name, e := range p.state.byKey {
		all[name] = e.revision.Load()
	}
	return all
}

// RememberNames records the Revisions of another history of the partition as deleted events, unless this state has
// those events. A new event with such a name begins after the old revisions. Apply goroutine only.
func (p *Partition) RememberNames(revisions map[string]uint64) {
	p.registry.Lock()
	defer p.registry.Unlock()

	deleted := &p.state.deleted
	if highest, found := revisions[forgottenNames]; found {
		deleted.raiseFirstRevision(&p.sum, highest+1)
	}

	// A name that finds no room is forgotten at once, if the feature level allows that. A firstRevision above 0 shows
	// that the cluster had reached that level, even if this state is from before.
	mayForget := p.Level() >= feature.ForgottenNames || deleted.firstRevision > 0
	for name, revision := range revisions {
		known, isKnown := deleted.byName.Get(name)
		switch {
		case name == forgottenNames || p.state.byKey[name] != nil: // handled above, or the event exists
		case isKnown || deleted.byName.Len() < p.limits.deletedNames:
			deleted.put(&p.sum, deletedName{name: name, revision: max(revision, known.revision), index: known.index})
		case mayForget:
			deleted.raiseFirstRevision(&p.sum, revision+1)
		}
	}
}
