package seatmap

import (
	"cmp"
	"slices"

	"github.com/parterre/parterre/actors/command/pack"
)

// This file ends a move to another chart (move.go) that nothing can refuse any more: the new map takes the place of the
// old one, and the feed of changes gets the orders that have other places.

// commit overwrites the event's map, mv.from, with the new map. A copy of the old map is kept for a day, to answer
// remembered keys.
func (mv *chartMove) commit(d *decision) {
	mv.carryCheckIns()
	mv.carryMetadata()

	event, to := mv.from, mv.to
	oldMap := event.copyForRetries()
	to.revision = event.revision
	to.recorder = event.recorder

	// The version of the settings is part of the state hash. The move counts as one more change of them.
	to.configured = event.configured
	to.sum += scalarElement(seedConfigured, uint64(to.configured))
	to.countConfigured()

	to.moved = &moved{atMillis: d.now, key: d.req.Key, before: oldMap, answer: d.ans.Moved}
	to.sum += to.moved.element(oldMap.Hash())
	*event = *to

	// Each reseated order is a change of its own.
	for _, places := range groupByOrder(mv.reseated) {
		event.revision++
		if event.recorder != nil {
			event.recordReseated(oldMap, places, d.now)
		}
	}
}

// copyForRetries returns a shallow copy of a map that decides nothing any more, without what only decisions need.
func (m *Map) copyForRetries() *Map {
	kept := *m
	kept.recorder = nil
	kept.seating = nil
	kept.scratch = scratch{}
	if kept.allotments != nil {
		kept.allotments.seatings = reachedSeatings{}
	}
	return &kept
}

// groupByOrder sorts places by the numbers of their orders, and returns the places of each order.
func groupByOrder(places []reseatedPlace) (groups [][]reseatedPlace) {
	slices.SortStableFunc(places, func(a, b reseatedPlace) int { return cmp.Compare(a.order, b.order) })
	for len(places) > 0 {
		n := 1
		for n < len(places) && places[n].order == places[0].order {
			n++
		}
		groups = append(groups, places[:n])
		places = places[n:]
	}
	return groups
}

// recordReseated writes into the feed of changes that one order has new places. oldMap describes its old places.
func (m *Map) recordReseated(oldMap *Map, places []reseatedPlace, now int64) {
	const withTickets = true // the places are an order's
	number := places[0].order

	b := pack.AppendArray(m.recorder.records, 4) // cause, revision, places, hold: see Recorder
	b = pack.AppendUint(b, uint64(OpMove))
	b = pack.AppendUint(b, m.revision)

	b = pack.AppendArray(b, 2*len(places))
	for i := range places { // freed places first: the order may get one of them for another place
		b = oldMap.appendStatusChange(b, &places[i].freed, withTickets, places[i].oldBook)
	}
	for i := range places {
		b = m.appendStatusChange(b, &places[i].sold, withTickets, m.holds.at(number).book)
	}

	var noScannedTickets []uint32
	m.recorder.records = m.appendHold(b, number, now, OpMove, noScannedTickets)
}
