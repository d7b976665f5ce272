package seatmap

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/feature"
)

// This file decides the operations that create, change and delete an allotment: a named set of places that only some
// requests may take, such as those of a presale. allotments.go has the state.
//
// A variable "in" is an allotment's number. Open places are those in no allotment, and have the number openPlaces; to
// open a place is to take it out of its allotment. An allotment is released when its release time comes: then everybody
// may take its places. A share counts the free places that one allotment has in one standing area.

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

// Where selects the seats and whole tables that match all its conditions, and all places of Areas. An empty list is
// ignored. Areas without a condition select no seats.
type Where struct {
	Sections   []string
	Categories []string
	Rows       []string // "A-1" is row 1 of section A
	Accessible bool     // only accessible seats, and those of companions
	Areas      []string // since feature.WholeAreas
}

// putAllotment decides OpAllot: it makes or changes an allotment.
func (m *Map) putAllotment(d *decision) Code {
	// The request selects places in three ways: by name (picks), by a filter, and as whole areas. Each lookup gets the
	// prefix of the request's field, for its refusals. pick puts unknown names into d.ans.Labels, the answer's labels.
	patch := d.req.allotment()
	add, remove := &m.scratch.add, &m.scratch.remove
	if code := m.pick(d, remove, &d.req.Remove, "remove."); code != CodeOK {
		return code
	}
	if code := m.pick(d, add, &d.req.Add, "add."); code != CodeOK {
		return code
	}
	if len(d.ans.Labels) > 0 {
		return CodeUnknownSeat
	}

	addWhere, code := m.matcher(d, patch.AddWhere, "add.")
	if code != CodeOK {
		return code
	}
	removeWhere, code := m.matcher(d, patch.RemoveWhere, "remove.")
	if code != CodeOK {
		return code
	}

	addAreas, code := m.wholeAreas(d, patch.AddWhere, "add.")
	if code != CodeOK {
		return code
	}
	removeAreas, code := m.wholeAreas(d, patch.RemoveWhere, "remove.")
	if code != CodeOK {
		return code
	}

	in, next, code := m.patchedAllotment(d, patch)
	if code != CodeOK {
		return code
	}
	if code := m.checkAreasLeft(d, in, add, remove); code != CodeOK {
		return code
	}

	// Nothing can refuse the request from here on.
	settingsChanged := m.applyAllotment(in, next)
	removed := m.moveAllotted(in, remove, removeWhere, in, openPlaces) // from the allotment to the open places
	added := m.moveAllotted(in, add, addWhere, openPlaces, in)         // and the other way

	// Whole areas come last, since the counted places of the same areas must still be where they were checked.
	areasRemoved := m.moveWholeAreas(removeAreas, in, openPlaces)
	areasAdded := m.moveWholeAreas(addAreas, openPlaces, in)

	// An allotment's version rises with each change. Its settings are read again, since applyAllotment sets Released.
	d.changed = settingsChanged || removed || added || areasRemoved || areasAdded
	if d.changed {
		next = m.allotments.list[in]
		next.Version++
		m.setAllotment(in, next)
	}
	return CodeOK
}

// allotment returns the allotment that a request is about. Its name is empty if the request has no allotment.
func (r *Request) allotment() *AllotmentPatch {
	if r.BoxOffice == nil || r.BoxOffice.Allotment == nil {
		return &AllotmentPatch{}
	}
	return r.BoxOffice.Allotment
}

// patchedAllotment returns the existing or new number of an allotment, and its settings after the patch.
func (m *Map) patchedAllotment(d *decision, patch *AllotmentPatch) (in uint8, next Allotment, code Code) {
	if patch.Name == "" || patch.Name == OpenPlaces || len(patch.Name) > MaxAllotmentBytes {
		return 0, next, d.invalid("allotment", "want a name of its own, of at most 128 characters")
	}

	a := m.useAllotments()
	at := a.numberOf(patch.Name)
	if at >= 0 {
		next = a.list[at]
	} else {
		// A new allotment takes the number of a deleted one, if there is any.
		at = a.numberOf("")
		if at < 0 {
			at = len(a.list)
		}
	}

	// Earlier feature levels refuse the same request with another code, which old logs must still get.
	if at > MaxAllotments && m.level >= feature.LastingLimits {
		return 0, next, m.refuseAt(d, limitAllotments)
	}
	if at > MaxAllotments {
		return 0, next, d.invalid("allotment", "an event has at most 255 allotments")
	}
	if code := d.checkVersion(next.Version); code != CodeOK {
		return 0, next, code
	}

	next.Name = strings.Clone(patch.Name)
	if patch.Set&SetOpens != 0 {
		next.OpensMillis = patch.OpensMillis
	}
	if patch.Set&SetReleases != 0 {
		next.ReleasesMillis = patch.ReleasesMillis
	}

	code = next.check(d)
	return uint8(at), next, code
}

// numberOf returns the number of an allotment, a vacant number for "", or -1 if there is no such number.
func (a *allotments) numberOf(name string) int {
	return slices.IndexFunc(a.list, func(other Allotment) bool { return other.Name == name })
}

// check refuses times that an allotment cannot have.
func (next *Allotment) check(d *decision) Code {
	switch {
	case next.Name == BlockedPlaces && next.OpensMillis != 0:
		return d.invalid("opens_at", "what is blocked has no times")
	case next.Name == BlockedPlaces && next.ReleasesMillis != 0:
		return d.invalid("releases_at", "what is blocked has no times")
	case next.OpensMillis < 0:
		return d.invalid("opens_at", "must not be before 1970")
	case next.ReleasesMillis < 0:
		return d.invalid("releases_at", "must not be before 1970")
	case next.ReleasesMillis != 0 && next.ReleasesMillis <= next.OpensMillis:
		return d.invalid("releases_at", "must be after opens_at")
	}
	return CodeOK
}

// checkAreasLeft checks that areas have enough free places: the allotment must have those that are removed from it, and
// the open places those that are added. The answer's labels list the areas that have too few.
func (m *Map) checkAreasLeft(d *decision, in uint8, add, remove *picks) Code {
	for _, side := range [...]struct {
		areas []areaPick
		in    uint8 // the allotment that must have the places
	}{{areas: remove.areas, in: in}, {areas: add.areas, in: openPlaces}} {
		for _, p := range side.areas {
			if m.allotments.freeIn(p.area, side.in) < p.quantity {
				d.ans.Labels = append(d.ans.Labels, m.plan.areas[p.area].Key)
			}
		}
	}

	if len(d.ans.Labels) > 0 {
		return CodeNotEnoughSeats
	}
	return CodeOK
}

// applyAllotment creates an allotment, or changes its settings.
func (m *Map) applyAllotment(in uint8, next Allotment) (changed bool) {
	a := m.allotments
	was := Allotment{}
	if int(in) < len(a.list) {
		was = a.list[in]
	}
	if next == was {
		return false
	}

	// A released allotment stays released unless its release time changes. If the new time has passed, releaseDue
	// releases it again.
	next.Released = was.Released && next.ReleasesMillis == was.ReleasesMillis
	m.setAllotment(in, next)
	if was.Released && !next.Released {
		m.updateFreeStatus(in, StatusFree) // StatusFree is the status that its free places had while it was released
	}
	return true
}

// moveAllotted moves places into the allotment numbered to: those in p, and those of the allotment numbered from for
// which fits is true (nil = no filter). The request is about the allotment numbered in, which is one of these two; the
// other one is openPlaces.
func (m *Map) moveAllotted(in uint8, p *picks, fits func(slot uint32) bool, from, to uint8) (changed bool) {
	a := m.allotments
	for _, slot := range p.slots {
		// A named place joins from any allotment, but only the places of this allotment can be opened.
		at := a.slots.At(slot).in
		joins := to == in
		if at != to && (joins || at == in) {
			m.allot(slot, to)
			changed = true
		}
	}

	for _, area := range p.areas {
		m.allotArea(area.area, from, to, area.quantity)
		changed = true
	}

	if fits == nil {
		return changed
	}
	for slot := range uint32(m.plan.slots) {
		if a.slots.At(slot).in == from && fits(slot) {
			m.allot(slot, to)
			changed = true
		}
	}
	return changed
}

// matcher returns a function that reports whether a slot matches w, or nil if there is no filter.
func (m *Map) matcher(d *decision, w *Where, prefix string) (fits func(slot uint32) bool, code Code) {
	if w == nil || w.namesAreasOnly() {
		return nil, CodeOK
	}

	p := m.plan
	category := func(i int) string { return p.categories[i].Key }
	section := func(i int) string { return p.sections[i].Key }
	byCategory, code := markNamed(d, w.Categories, len(p.categories), category, prefix+"where.categories")
	if code != CodeOK {
		return nil, code
	}
	bySection, code := markNamed(d, w.Sections, len(p.sections), section, prefix+"where.sections")
	if code != CodeOK {
		return nil, code
	}
	byRow, code := markNamed(d, w.Rows, len(p.rows), p.rowName, prefix+"where.rows")
	if code != CodeOK {
		return nil, code
	}

	return func(slot uint32) bool {
		group := p.group[slot] // the seat's row; the numbers of tables come after those of all rows
		section := p.SectionOf(slot)
		return (byCategory == nil || byCategory[p.category[slot]]) &&
			(bySection == nil || (section >= 0 && bySection[section])) &&
			(byRow == nil || (group < uint32(len(byRow)) && byRow[group])) &&
			(!w.Accessible || p.flags[slot]&(SeatAccessible|SeatCompanion) != 0)
	}, CodeOK
}

// markNamed marks which of count items are named, and refuses a name that no item has. It returns nil if names is
// empty, which means no filter. list is the request's field that has the names.
func markNamed(d *decision, names []string, count int, keyOf func(int) string, list string) (marks []bool, code Code) {
	if len(names) == 0 {
		return nil, CodeOK
	}

	found := make(map[string]bool, len(names))
	for _, name := range names {
		found[name] = false
	}

	marks = make([]bool, count)
	for i := range marks {
		key := keyOf(i)
		if _, named := found[key]; named {
			marks[i] = true
			found[key] = true
		}
	}

	for i, name := range names {
		if !found[name] {
			return nil, d.invalid(field(list, "", i), "the chart has none of that name")
		}
	}
	return marks, CodeOK
}

// rowName returns the prefix of the labels of a row's seats.
func (p *Plan) rowName(row int) string {
	key := p.rowKey.at(uint32(row))
	section := p.rows[row].section
	if section < 0 || p.sections[section].Key == "" {
		return key
	}
	return p.sections[section].Key + "-" + key
}

// deleteAllotment decides OpUnallot: it opens an allotment's places and deletes its name.
func (m *Map) deleteAllotment(d *decision) Code {
	in, ok := m.allotments.find(d.req.allotment().Name)
	switch {
	case !ok:
		return d.refuse(CodeUnknownAllotment, "The event has no such allotment.")
	case in <= blockedPlaces: // openPlaces or blockedPlaces
		return d.invalid("allotment", "always exists")
	case m.terms.GuardingRoom != "":
		return d.refuse(CodeInUse,
			"The waiting room "+m.terms.GuardingRoom+" guards this allotment. Close that room first.")
	}
	if code := d.checkVersion(m.allotments.list[in].Version); code != CodeOK {
		return code
	}

	m.openAllotment(in)
	d.changed = true
	return CodeOK
}

// openAllotment opens all places of an allotment, and removes all references to its number.
func (m *Map) openAllotment(in uint8) {
	a := m.allotments
	for slot := range uint32(m.plan.slots) {
		if a.slots.At(slot).in == in {
			m.allot(slot, openPlaces)
		}
		// A held or sold slot also remembers the allotment that it was taken from.
		if at := *a.slots.At(slot); at.from == in {
			m.setAllotted(slot, allotted{in: at.in, from: openPlaces})
		}
	}

	// A share can be dropped only when no claim names it any more. The first shares, one for each area, are those of
	// the open places, so the loop begins after them.
	m.openClaims(in)
	for number := uint32(len(m.plan.areas)); number < a.high; number++ {
		if s := *a.shares.At(number); s.in == in {
			m.allotArea(s.area, in, openPlaces, s.free)
			m.dropShare(number)
		}
	}

	for status := range a.counts[in] { // held or sold places in areas
		a.counts[openPlaces][status] += a.counts[in][status]
	}
	a.counts[in] = tally{}

	m.setAllotment(in, Allotment{})
	// Best available caches its search state for each set of allotments. Drop the sets with this one.
	a.seatings.kept = slices.DeleteFunc(a.seatings.kept, func(s reachedSeating) bool { return s.set.has(in) })
}

// openClaims turns all claims on an allotment's places into claims on open places.
func (m *Map) openClaims(in uint8) {
	slots := uint32(m.plan.slots)
	for number := range m.claims.high {
		c := *m.claims.at(number)
		// A claim's place is a slot, or the number of slots plus the number of a share.
		switch {
		case c.quantity == 0:
			continue // the record is not in use
		case c.place >= slots && m.allotments.shares.At(c.place-slots).in == in:
			c.place = m.placeOf(c.place) // the share of an area's open places has the area's number
		case c.place < slots && c.ticket == ticketFrom(c.place, in):
			c.ticket = c.place // a slot in a roster, which now counts as taken from the open places
		default:
			continue
		}

		// The claim's element of the state hash is replaced together with the claim.
		m.sum -= m.claimElement(number)
		*m.claims.edit(number) = c
		m.sum += m.claimElement(number)
	}
}

// blockAllotted decides OpBlock and OpUnblock in an event with allotments: free places move into or out of the
// allotment of blocked places.
func (m *Map) blockAllotted(d *decision, p *picks) Code {
	a := m.allotments
	from, to := openPlaces, blockedPlaces
	if d.req.Op == OpUnblock {
		from, to = to, from
	}

	// The free places of other allotments have the status blocked, too. OpBlock takes them, but OpUnblock refuses them.
	for _, slot := range p.slots {
		status := *m.status.At(slot)
		mayMove := to == blockedPlaces || a.slots.At(slot).in == blockedPlaces
		free := status == StatusFree || (status == StatusBlocked && mayMove)
		if !free {
			d.ans.Labels = append(d.ans.Labels, m.plan.Label(slot))
		}
	}
	if len(d.ans.Labels) > 0 {
		return CodeSeatUnavailable
	}
	if code := m.checkAreasLeft(d, from, &picks{}, p); code != CodeOK { // nothing is added to from, and p leaves it
		return code
	}

	for _, slot := range p.slots {
		if in := a.slots.At(slot).in; in != to && (to == blockedPlaces || in == blockedPlaces) {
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
