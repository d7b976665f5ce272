package seatmap

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/feature"
)

// This file decides the operations that create and change an allotment: a named set of places that only some requests
// may take, such as those of a presale. allotments.go has the state, and allotdelete.go deletes an allotment.
//
// Open places are those in no allotment, and have the number openPlaces; to open a place is to take it out of its
// allotment. An allotment is released when its release time comes: then everybody may take its places.

// AllotmentPatch names the allotment that an operation is about, and holds the changes of OpAllot besides Add and
// Remove.
type AllotmentPatch struct {
	Name string
	// Set says which of the two times below are to be changed.
	Set            AllotmentField
	OpensMillis    int64
	ReleasesMillis int64
	// AddWhere adds all matching places that are in no allotment yet. RemoveWhere opens the allotment's matching
	// places. nil = no filter.
	AddWhere    *Where
	RemoveWhere *Where
}

// AllotmentField is one setting of an allotment. Numbers are stored in logs: never renumber.
type AllotmentField uint8

// The settings of an allotment.
const (
	SetOpens AllotmentField = 1 << iota
	SetReleases
)

// allotSelection is the places that OpAllot adds to an allotment, or those that it removes.
type allotSelection struct {
	named      *picks                 // seats, tables, and numbers of places in areas
	matches    func(slot uint32) bool // the filter for seats and tables; nil = there is none
	wholeAreas []bool                 // by area; nil = there are none
}

// putAllotment decides OpAllot: it makes or changes an allotment.
func (m *Map) putAllotment(d *decision) Code {
	patch := d.req.allotment()
	add, remove, code := m.selectAllotted(d, patch)
	if code != CodeOK {
		return code
	}
	allotment, settings, code := m.patchedAllotment(d, patch)
	if code != CodeOK {
		return code
	}

	m.listShortAreas(d, remove.named, allotment)
	m.listShortAreas(d, add.named, openPlaces)
	if len(d.ans.Labels) > 0 {
		return CodeNotEnoughSeats
	}

	// Nothing can refuse the request from here on.
	settingsChanged := m.applyAllotment(allotment, settings)
	removed := m.moveAllotted(remove, allotment, openPlaces)
	added := m.moveAllotted(add, openPlaces, allotment)

	// Whole areas come last, since the counted places of the same areas must still be where they were checked.
	areasRemoved := m.moveWholeAreas(remove.wholeAreas, allotment, openPlaces)
	areasAdded := m.moveWholeAreas(add.wholeAreas, openPlaces, allotment)

	d.changed = settingsChanged || removed || added || areasRemoved || areasAdded
	if d.changed {
		stored := m.allotments.list[allotment]
		stored.Version++
		m.setAllotment(allotment, stored)
	}
	return CodeOK
}

// selectAllotted looks up the places that OpAllot adds and removes. The order of the steps decides which refusal a
// request with several faults gets, and so must not change.
func (m *Map) selectAllotted(d *decision, patch *AllotmentPatch) (add, remove allotSelection, code Code) {
	add.named, remove.named = &m.scratch.add, &m.scratch.remove
	if code := m.pick(d, remove.named, &d.req.Remove, "remove."); code != CodeOK {
		return add, remove, code
	}
	if code := m.pick(d, add.named, &d.req.Add, "add."); code != CodeOK {
		return add, remove, code
	}
	if len(d.ans.Labels) > 0 { // pick has listed names that the chart does not have
		return add, remove, CodeUnknownSeat
	}

	add.matches, code = m.matcher(d, patch.AddWhere, "add.")
	if code != CodeOK {
		return add, remove, code
	}
	remove.matches, code = m.matcher(d, patch.RemoveWhere, "remove.")
	if code != CodeOK {
		return add, remove, code
	}

	add.wholeAreas, code = m.wholeAreas(d, patch.AddWhere, "add.")
	if code != CodeOK {
		return add, remove, code
	}
	remove.wholeAreas, code = m.wholeAreas(d, patch.RemoveWhere, "remove.")
	return add, remove, code
}

// allotment returns the allotment that a request is about. Its name is empty if the request has no allotment.
func (r *Request) allotment() *AllotmentPatch {
	if r.BoxOffice == nil || r.BoxOffice.Allotment == nil {
		return &AllotmentPatch{}
	}
	return r.BoxOffice.Allotment
}

// patchedAllotment returns the existing or new number of an allotment, and its settings after the patch.
func (m *Map) patchedAllotment(d *decision, patch *AllotmentPatch) (allotment uint8, settings Allotment, code Code) {
	if patch.Name == "" || patch.Name == OpenPlaces || len(patch.Name) > MaxAllotmentBytes {
		return 0, settings, d.invalid("allotment", "want a name of its own, of at most 128 characters")
	}

	a := m.useAllotments()
	number := a.numberOf(patch.Name)
	if number >= 0 {
		settings = a.list[number]
	} else {
		// A new allotment takes the number of a deleted one, if there is any.
		number = a.numberOf("")
		if number < 0 {
			number = len(a.list)
		}
	}

	// Earlier feature levels refuse the same request with another code, which old logs must still get.
	if number > MaxAllotments && m.level >= feature.LastingLimits {
		return 0, settings, m.refuseAt(d, limitAllotments)
	}
	if number > MaxAllotments {
		return 0, settings, d.invalid("allotment", "an event has at most 255 allotments")
	}
	if code := d.checkVersion(settings.Version); code != CodeOK {
		return 0, settings, code
	}

	settings.Name = strings.Clone(patch.Name)
	if patch.Set&SetOpens != 0 {
		settings.OpensMillis = patch.OpensMillis
	}
	if patch.Set&SetReleases != 0 {
		settings.ReleasesMillis = patch.ReleasesMillis
	}

	code = settings.check(d)
	return uint8(number), settings, code
}

// numberOf returns the number of an allotment, a vacant number for "", or -1 if there is no such number.
func (a *allotments) numberOf(name string) int {
	return slices.IndexFunc(a.list, func(other Allotment) bool { return other.Name == name })
}

// check refuses times that an allotment cannot have.
func (v *Allotment) check(d *decision) Code {
	switch {
	case v.Name == BlockedPlaces && v.OpensMillis != 0:
		return d.invalid("opens_at", "what is blocked has no times")
	case v.Name == BlockedPlaces && v.ReleasesMillis != 0:
		return d.invalid("releases_at", "what is blocked has no times")
	case v.OpensMillis < 0:
		return d.invalid("opens_at", "must not be before 1970")
	case v.ReleasesMillis < 0:
		return d.invalid("releases_at", "must not be before 1970")
	case v.ReleasesMillis != 0 && v.ReleasesMillis <= v.OpensMillis:
		return d.invalid("releases_at", "must be after opens_at")
	}
	return CodeOK
}

// listShortAreas adds to the answer's labels each area in which an allotment has fewer unowned places than p asks for.
func (m *Map) listShortAreas(d *decision, p *picks, allotment uint8) {
	for _, asked := range p.areas {
		if m.allotments.unownedIn(asked.area, allotment) < asked.quantity {
			d.ans.Labels = append(d.ans.Labels, m.plan.areas[asked.area].Key)
		}
	}
}

// applyAllotment creates an allotment, or changes its settings.
func (m *Map) applyAllotment(allotment uint8, next Allotment) (changed bool) {
	a := m.allotments
	old := Allotment{}
	if int(allotment) < len(a.list) {
		old = a.list[allotment]
	}
	if next == old {
		return false
	}

	// A released allotment stays released unless its release time changes. If the new time has passed, releaseDue
	// releases it again.
	next.Released = old.Released && next.ReleasesMillis == old.ReleasesMillis
	m.setAllotment(allotment, next)
	if old.Released && !next.Released {
		m.updateUnownedStatus(allotment, StatusFree) // its unowned places were free while it was released
	}
	return true
}

// moveAllotted moves the selected places, except for whole areas, from the open places to an allotment or back.
func (m *Map) moveAllotted(selection allotSelection, from, to uint8) (changed bool) {
	a := m.allotments
	joins := to != openPlaces
	for _, slot := range selection.named.slots {
		// A named seat joins from any allotment. But a request can open only the seats of its own allotment.
		present := a.slots.At(slot).allotment
		if present != to && (joins || present == from) {
			m.allot(slot, to)
			changed = true
		}
	}

	for _, area := range selection.named.areas {
		m.allotArea(area.area, from, to, area.quantity)
		changed = true
	}

	if selection.matches == nil {
		return changed
	}
	for slot := range uint32(m.plan.slots) {
		if a.slots.At(slot).allotment == from && selection.matches(slot) {
			m.allot(slot, to)
			changed = true
		}
	}
	return changed
}

// blockAllotted decides OpBlock and OpUnblock in an event with allotments: free places move into or out of the
// allotment of blocked places.
func (m *Map) blockAllotted(d *decision, p *picks) Code {
	a := m.allotments
	from, to := openPlaces, blockedPlaces
	if d.req.Op == OpUnblock {
		from, to = to, from
	}

	// Unowned places of other allotments have the status blocked, too. OpBlock takes them, but OpUnblock refuses them.
	mayMove := func(slot uint32) bool { return to == blockedPlaces || a.slots.At(slot).allotment == blockedPlaces }
	for _, slot := range p.slots {
		status := *m.status.At(slot)
		available := status == StatusFree || (status == StatusBlocked && mayMove(slot))
		if !available {
			d.ans.Labels = append(d.ans.Labels, m.plan.Label(slot))
		}
	}
	if len(d.ans.Labels) > 0 {
		return CodeSeatUnavailable
	}
	m.listShortAreas(d, p, from)
	if len(d.ans.Labels) > 0 {
		return CodeNotEnoughSeats
	}

	for _, slot := range p.slots {
		if a.slots.At(slot).allotment != to && mayMove(slot) {
			m.allot(slot, to)
			d.changed = true
		}
	}
	for _, area := range p.areas {
		m.allotArea(area.area, from, to, area.quantity)
		d.changed = true
	}
	return CodeOK
}
