package seatmap

import (
	"cmp"
	"slices"
)

// This file has what a View, the immutable copy of an event's places, shows about allotments.
//
// A variable "in" is an allotment's number. Two numbers are fixed: openPlaces, for the places in no allotment, and
// blockedPlaces. A place without an owner has the status free if everybody may take it, and else the status blocked. An
// event's allotments are nil until a request names one.

// AllotmentPlaces is an allotment, and how many places are in it. Free counts the places without an owner.
type AllotmentPlaces struct {
	Allotment
	Free, Held, Sold int
}

// Allotments lists the event's allotments by name.
func (p *View) Allotments() []AllotmentPlaces {
	if p.allotments == nil { // every event has the allotment of blocked places, even before its state is made
		blocked := Allotment{Name: BlockedPlaces, Version: 1}
		return []AllotmentPlaces{{Allotment: blocked, Free: p.counts.Blocked}}
	}

	var all []AllotmentPlaces
	for in := int(blockedPlaces); in < len(p.allotments.list); in++ {
		if v := p.allotments.list[in]; v.Name != "" { // an entry without a name is an unused number
			c := p.allotments.counts[in].counts()
			all = append(all, AllotmentPlaces{Allotment: v, Free: c.Free + c.Blocked, Held: c.Held, Sold: c.Sold})
		}
	}

	slices.SortFunc(all, func(a, b AllotmentPlaces) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

// HasAllotment reports whether the event has an allotment of that name.
func (p *View) HasAllotment(name string) bool {
	_, ok := p.allotments.find(name)
	return ok
}

// TakingFrom returns the view for requests that name these allotments. Places that they may take are free, and other
// places without an owner are blocked.
func (p *View) TakingFrom(names []string) *View {
	var set allotmentSet
	for _, name := range names {
		if in, ok := p.allotments.find(name); ok {
			set.add(in)
		}
	}
	if set == (allotmentSet{1 << openPlaces}) { // the set, a bitmap, has only the open places
		return p // every view shows the open places as free
	}

	// A temporary map with its own pages lets the map's methods update the counts. The view p does not change.
	shown := *p
	m := Map{plan: p.plan, status: p.status.Own(), areas: p.areas.Own(), tallies: p.tallies.Own()}
	for slot := range uint32(p.plan.slots) {
		was := *p.status.At(slot)
		if was != StatusFree && was != StatusBlocked {
			continue
		}

		is := StatusBlocked
		if set.takes(was, p.allotments.inOf(slot, was)) {
			is = StatusFree
		}
		if is != was {
			m.moveTally(p.plan.CategoryOf(slot), p.plan.SectionOf(slot), was, is, 1)
			*m.status.Edit(slot) = is
		}
	}

	for area, free := range p.freeIn(&set) {
		more := free - p.areas.At(uint32(area)).Free // negative if fewer places are free than in p
		m.moveStatus(m.moveOf(uint32(area), StatusBlocked, StatusFree, more))
	}

	shown.status = m.status
	shown.areas = m.areas
	shown.tallies = m.tallies
	c := m.tallies.At(0).counts() // tally 0 counts the whole event
	shown.counts.Free = c.Free
	shown.counts.Blocked = c.Blocked
	return &shown
}

// inOf returns the allotment of a slot without an owner.
func (a *allotments) inOf(slot uint32, status Status) uint8 {
	switch {
	case a != nil:
		return a.slots.At(slot).in
	case status == StatusBlocked:
		return blockedPlaces
	}
	return openPlaces
}

// freeIn returns, by area, how many places may be taken from a set of allotments.
func (p *View) freeIn(set *allotmentSet) []int32 {
	free := make([]int32, len(p.plan.areas))

	a := p.allotments
	if a == nil { // there are open places and blocked ones only
		for i := range free {
			if set.has(openPlaces) {
				free[i] += p.AreaState(i).Free
			}
			if set.has(blockedPlaces) {
				free[i] += p.AreaState(i).Blocked
			}
		}
		return free
	}

	// A share counts the free places of one allotment in one area. a.idle returns the status of those places.
	for number := range a.high { // high is the number of shares
		if s := a.shares.At(number); set.takes(a.idle(s.in), s.in) {
			free[s.area] += s.free
		}
	}
	return free
}
