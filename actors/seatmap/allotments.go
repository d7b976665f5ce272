package seatmap

import (
	"slices"

	"github.com/parterre/parterre/actors/pages"
)

// This file has the state of an event's allotments, and keeps it up to date when places change. allot.go decides the
// requests about allotments, and reach.go decides from which of them a request may take places.
//
// An allotment says who may take a place, whoever owns that place now. A variable "in" is the number of an allotment.
// A place without an owner is "idle". It has the status free if it is open, and blocked if it is in an allotment. So
// searches for free places skip it, and only requests that name the allotment look further. To release an allotment
// means to open it to everybody: its places stay in it, but the idle ones get the status free.
//
// Each slot is open or in one allotment. The places of a standing area have no names, so they are counted instead: a
// "share" is one allotment's part of one area. Say a chart has two areas, and the first has 100 places:
//
//	                                  share 0 (open)   share 2 (press)   the area's statuses
//	at first                          100 idle         -                 100 free
//	"press" gets 10 places            90 idle          10 idle           90 free, 10 blocked
//	a hold takes 3 from "press"       90 idle          7 idle            90 free, 7 blocked, 3 held
//
// Share 1 has the open places of the second area. The hold's claim names share 2, by the number plan.slots + 2. So its
// places go back to "press" when the hold ends.
//
// The code for holds and orders need not know all this. It sets places to StatusFree, with setSlot and moveArea
// (places.go). Those call allottedStatus and moveShare, which put the real status in its place.

// The numbers of the allotments that every event has. Open places are not an allotment, but have a number and a name
// like one.
const (
	openPlaces    uint8 = 0
	blockedPlaces uint8 = 1
)

// Limits and names of allotments.
const (
	MaxAllotments     = 255 // including `blocked`
	MaxAllotmentBytes = 128
	OpenPlaces        = "open"
	BlockedPlaces     = "blocked"
)

// allotments is an event's state of allotments. The first request that names an allotment creates it. Until then, the
// status alone marks blocked places.
type allotments struct {
	list   []Allotment            // by number; replaced, never changed
	slots  pages.Array[allotted]  // by slot
	shares pages.Array[areaShare] // by number; the open places of the area i have the share i
	high   uint32                 // the length of shares, including vacant (unused) shares
	counts []tally                // by the allotment's number: how many places have each status (derived)

	// Only the map has these fields: the copies for readers lack them.
	byArea   map[shareKey]uint32 // the number of each share, except for those of open places
	vacant   uint32              // the search for a vacant share begins at this number; no lower one is vacant
	seatings reachedSeatings     // the search state of best available, cached for each set of allotments
	asked    []areaPick          // scratch memory of checkReach
}

// Allotment holds the settings of an allotment. An empty name marks a vacant number.
type Allotment struct {
	Name           string
	OpensMillis    int64 // sales begin at this time; 0 = it sells with the event
	ReleasesMillis int64 // its places are open to everybody as well from then on; 0 = never
	Released       bool
	Version        uint32 // counts its changes
}

// allotted has the allotment that a slot is in, and the allotment from which its owner took it. Without an owner, both
// are the same. They differ if the slot was put into another allotment while it had that owner, for example.
type allotted struct{ in, from uint8 }

// areaShare is one allotment's part of one area. free counts its idle places, even if their status is blocked. Its held
// and sold places are counted by the claims that name the share. A vacant share is zero.
type areaShare struct {
	area uint32
	free int32
	in   uint8
}

type shareKey struct {
	area uint32
	in   uint8
}

// useAllotments returns the event's allotments, and creates them if needed.
func (m *Map) useAllotments() *allotments {
	if m.allotments != nil {
		return m.allotments
	}

	a := m.newAllotments()
	m.allotments = a
	m.setAllotment(openPlaces, Allotment{Name: OpenPlaces})
	m.setAllotment(blockedPlaces, Allotment{Name: BlockedPlaces, Version: 1})

	// The places that were blocked until now join the allotment of blocked places.
	for slot := range uint32(m.plan.slots) {
		if *m.status.At(slot) == StatusBlocked {
			m.setAllotted(slot, allotted{in: blockedPlaces, from: blockedPlaces})
		}
	}

	// Each area gets a share of open places, with the area's own number. So the existing claims stay valid. An area
	// with blocked places gets a second share for those.
	for area := range a.vacant { // newAllotments has set it to the number of areas
		a.shares.Grow(area)
		a.high++
		m.setShare(area, areaShare{area: area, free: m.areas.At(area).Free})
	}
	for area := range uint32(len(m.plan.areas)) {
		if blocked := m.areas.At(area).Blocked; blocked > 0 {
			number := m.makeShare(area, blockedPlaces)
			m.setShare(number, areaShare{area: area, free: blocked, in: blockedPlaces})
		}
	}

	m.countAllotted()
	return a
}

func (m *Map) newAllotments() *allotments {
	return &allotments{
		slots:  pages.Filled(octetPageShift, m.plan.slots, allotted{}),
		shares: pages.NewArray[areaShare](recordPageShift),
		vacant: uint32(len(m.plan.areas)), byArea: map[shareKey]uint32{},
	}
}

// count returns the number of allotments, including `blocked`.
func (a *allotments) count() (count uint32) {
	if a == nil {
		return 1 // every event has `blocked`, even before it has a state of allotments
	}
	for _, allotment := range a.list[blockedPlaces:] {
		if allotment.Name != "" {
			count++
		}
	}
	return count
}

// Only the following three functions change the allotment state that the hash covers. Each replaces the old element in
// m.sum with the new one.

func (m *Map) setAllotment(number uint8, to Allotment) {
	a := m.allotments
	a.list = slices.Clone(a.list) // readers share the old list
	if int(number) == len(a.list) {
		a.list = append(a.list, Allotment{})
		a.counts = append(a.counts, tally{})
	}

	m.sum += to.element(number) - a.list[number].element(number)
	a.list[number] = to
}

func (m *Map) setAllotted(slot uint32, to allotted) {
	at := m.allotments.slots.Edit(slot)
	if at.in != to.in {
		m.allotments.seatings.extents = nil // they list the slots by allotment, and are stale now
	}
	m.sum += to.element(slot) - at.element(slot)
	*at = to
}

func (m *Map) setShare(number uint32, to areaShare) {
	at := m.allotments.shares.Edit(number)
	m.sum += to.element(number) - at.element(number)
	*at = to
}

// shareOf returns the number of the share that an allotment has of an area, if it has one.
func (a *allotments) shareOf(area uint32, in uint8) (number uint32, ok bool) {
	if in == openPlaces {
		return area, true
	}
	number, ok = a.byArea[shareKey{area, in}]
	return number, ok
}

// moveOf returns a move (recorder.go) of idle places of an area: the note that so many places go from the status was to
// the status is. It has nothing to do with charts.
func (m *Map) moveOf(area uint32, was, is Status, places int32) move {
	return move{place: uint32(m.plan.slots) + area, quantity: uint32(places), was: was, is: is}
}

// freeIn returns how many idle places an allotment has of an area.
func (a *allotments) freeIn(area uint32, in uint8) int32 {
	if number, ok := a.shareOf(area, in); ok {
		return a.shares.At(number).free
	}
	return 0
}

// makeShare creates a share with the lowest vacant number.
func (m *Map) makeShare(area uint32, in uint8) (number uint32) {
	a := m.allotments
	for a.vacant < a.high && a.shares.At(a.vacant).in != openPlaces { // a vacant share is zero, like openPlaces
		a.vacant++
	}
	number = a.vacant
	if number == a.high {
		a.shares.Grow(number)
		a.high++
	}

	m.setShare(number, areaShare{area: area, in: in})
	a.byArea[shareKey{area, in}] = number
	return number
}

// dropShare removes a share that no claim names any more.
func (m *Map) dropShare(number uint32) {
	a := m.allotments
	s := a.shares.At(number)
	delete(a.byArea, shareKey{s.area, s.in})
	m.setShare(number, areaShare{})
	a.vacant = min(a.vacant, number)
}

// idle returns the status of an allotment's places without an owner.
func (a *allotments) idle(in uint8) Status {
	if in == openPlaces || a.list[in].Released {
		return StatusFree
	}
	return StatusBlocked
}

// allottedStatus is called by setSlot before it stores a slot's status. It returns the status that the slot really
// gets, and updates everything that counts by allotment.
func (m *Map) allottedStatus(slot uint32, status Status) Status {
	a := m.allotments
	at := *a.slots.At(slot)

	// StatusFree asks for a slot without an owner, which is blocked unless its allotment is open to everybody.
	if status == StatusFree {
		status = a.idle(at.in)
		if at.from != at.in {
			m.setAllotted(slot, allotted{in: at.in, from: at.in})
		}
	}

	a.counts[at.in][*m.status.At(slot)]--
	a.counts[at.in][status]++

	// A seating is the search state of best available, and one is cached for each set of allotments that requests have
	// named. Tell each of them whether its set may take the slot now.
	for i := range a.seatings.kept {
		s := &a.seatings.kept[i]
		s.seating.set(slot, s.set.takes(status, at.in))
	}
	return status
}

// allot puts a slot into an allotment, even if it has an owner.
func (m *Map) allot(slot uint32, in uint8) {
	a := m.allotments
	status := *m.status.At(slot)
	at := *a.slots.At(slot)
	a.counts[at.in][status]--
	a.counts[in][status]++

	at.in = in
	m.setAllotted(slot, at)

	// A slot without an owner gets the status of its new allotment: see allottedStatus.
	if status == StatusFree || status == StatusBlocked {
		m.setSlot(slot, StatusFree, none, none) // no owner, and no next slot
	}
}

// moveShare is called by moveArea, and counts a change of status in the share that v.place names. It then rewrites v
// for moveStatus, which knows only areas: v gets the share's area, its allotment, and the real statuses. In the example
// above, the hold's move "share 2, from free to held" becomes "area 0, from blocked to held".
func (m *Map) moveShare(v *move) {
	a := m.allotments
	number := v.place - uint32(m.plan.slots)
	places := int32(v.quantity)

	// As for a slot, StatusFree stands for the status of the allotment's places without an owner.
	s := *a.shares.At(number)
	if v.was == StatusFree {
		v.was = a.idle(s.in)
		s.free -= places
	}
	if v.is == StatusFree {
		v.is = a.idle(s.in)
		s.free += places
	}

	a.counts[s.in][v.was] -= places
	a.counts[s.in][v.is] += places
	m.setShare(number, s)

	v.place = uint32(m.plan.slots) + s.area
	v.from = s.in
}

// soldFrom returns the name of the allotment from which a move sells places, for the feed of changes. It returns "" if
// the move is no sale, or if the places are open. A sale after an allotment's release does not count for the allotment,
// even if the places were held before.
func (m *Map) soldFrom(v *move) string {
	if m.allotments == nil || v.was == StatusSold || v.is != StatusSold {
		return ""
	}

	from := v.from
	if v.place < uint32(m.plan.slots) {
		from = m.takenFrom(v.place)
	}

	if m.allotments.idle(from) == StatusFree {
		return ""
	}
	return m.allotments.list[from].Name
}

// allotArea puts idle places of an area from one allotment into another.
func (m *Map) allotArea(area uint32, from, to uint8, places int32) {
	a := m.allotments
	// The loop runs twice: it takes the places from the first allotment's share, and then adds them to the second's.
	for _, side := range [...]struct {
		in     uint8
		places int32
	}{{from, -places}, {to, places}} {
		number, ok := a.shareOf(area, side.in)
		if !ok {
			number = m.makeShare(area, side.in)
		}

		s := *a.shares.At(number)
		s.free += side.places
		m.setShare(number, s)
		a.counts[side.in][a.idle(side.in)] += side.places
	}

	// The area's own counts change only if the places get another status.
	if was, is := a.idle(from), a.idle(to); was != is && places > 0 {
		m.moveStatus(m.moveOf(area, was, is, places))
	}
}

// placeOf turns the place of a claim, which is a slot or m.plan.slots + share, into a slot or m.plan.slots + area.
func (m *Map) placeOf(claimed uint32) uint32 {
	slots := uint32(m.plan.slots)
	if m.allotments == nil || claimed < slots {
		return claimed
	}
	return slots + m.allotments.shares.At(claimed-slots).area
}

// updateFreeStatus updates the status of an allotment's idle places after it was released or its release was undone.
// was is the status that they had until now.
func (m *Map) updateFreeStatus(in uint8, was Status) {
	a := m.allotments
	for slot := range uint32(m.plan.slots) {
		if a.slots.At(slot).in == in && *m.status.At(slot) == was {
			m.setSlot(slot, StatusFree, none, none) // allottedStatus turns StatusFree into the new status
		}
	}

	// The same for the areas. The loop skips the first shares, one for each area, which are those of the open places.
	for number := uint32(len(m.plan.areas)); number < a.high; number++ {
		if s := a.shares.At(number); s.in == in && s.free > 0 {
			a.counts[in][was] -= s.free
			a.counts[in][a.idle(in)] += s.free
			m.moveStatus(m.moveOf(s.area, was, a.idle(in), s.free))
		}
	}
}

// nextRelease returns the first time at which an allotment is due to be released; 0 = never.
func (a *allotments) nextRelease() (atMillis int64) {
	for i := range a.list {
		at := a.list[i].ReleasesMillis
		if !a.list[i].Released && at > 0 && (atMillis == 0 || at < atMillis) {
			atMillis = at
		}
	}
	return atMillis
}

// releaseDue opens the places of allotments whose time has come. Each release is a separate change.
func (m *Map) releaseDue(now int64) {
	for in := range m.allotments.list {
		at := m.allotments.list[in]
		if at.Released || at.ReleasesMillis == 0 || at.ReleasesMillis > now {
			continue
		}

		at.Released = true
		m.setAllotment(uint8(in), at)
		m.updateFreeStatus(uint8(in), StatusBlocked)

		m.revision++
		if m.recorder != nil {
			// The feed of changes shows a release as an OpExpire that names the allotment, and no hold.
			release := &Request{BoxOffice: &BoxOfficeRequest{Allotment: &AllotmentPatch{Name: at.Name}}}
			m.record(OpExpire, none, now, release, CodeOK)
		}
	}
}

// countAllotted computes allotments.counts from scratch: from the slots, the shares, and the claims of live holds.
func (m *Map) countAllotted() {
	a := m.allotments
	a.counts = make([]tally, len(a.list))
	for slot := range uint32(m.plan.slots) {
		a.counts[a.slots.At(slot).in][*m.status.At(slot)]++
	}

	// A share counts only its idle places. The held and sold places of areas are in the claims.
	for number := range a.high {
		s := a.shares.At(number)
		a.counts[s.in][a.idle(s.in)] += s.free
	}

	for number := range m.holds.high {
		h := m.holds.at(number)
		if !h.live() {
			continue
		}

		status := StatusHeld
		if h.state == HoldConfirmed {
			status = StatusSold
		}
		for i := h.firstClaim; i != none; i = m.claims.at(i).next {
			c := m.claims.at(i)
			a.counts[a.shares.At(c.place-uint32(m.plan.slots)).in][status] += int32(c.quantity)
		}
	}
}

// share returns an immutable copy of the fields that readers need, which shares its memory pages with a. It has nothing
// to do with the shares of areas.
func (a *allotments) share() *allotments {
	if a == nil {
		return nil
	}
	return &allotments{
		list: a.list, slots: a.slots.Share(), shares: a.shares.Share(), high: a.high, counts: slices.Clone(a.counts),
	}
}
