package seatmap

import (
	"math"
	"slices"
	"time"

	"github.com/parterre/parterre/actors/command/pack"
	"github.com/parterre/parterre/actors/feature"
)

// This file decides a move, which gives an event another chart and keeps its orders. It builds a new map in the other
// chart, and only at the end puts that in the place of the old map. So a refusal or a dry run changes nothing.
//
//  1. Map.move checks that the event may move now, and makes an empty map in the new chart.
//  2. transfer.run fills that map with the categories (movecategories.go), the orders (moveorders.go), the blocked
//     places and the allotments. It refuses the move if a sold place finds no place there.
//  3. transfer.end carries the check-ins and the metadata over, and replaces the old map. That stays for a day, to
//     answer retries (moved.go).
//
// Two questions are asked about an old seat. Its target is the seat that its buyer gets: the one that the request
// names, or else the one with the same label. Its heir is the same seat in the new chart, which takes over its category
// and allotment (moveheirs.go). The two differ if the request only gives a buyer another seat. An order is reseated if
// one of its places is renamed or replaced, and the old ticket for that place is then void.
//
// The type move (recorder.go) has nothing to do with OpMove: it describes a place whose status changes. A variable or
// field called "in" is the number of an allotment.

// MoveRequest holds the fields of OpMove, which moves the event to another chart.
type MoveRequest struct {
	Chart  string          // the chart's name
	Plan   PlanHash        // identifies the chart's plan
	Prices []CategoryPrice // of the first ticket type; empty = unchanged
	// Places lists the places that get a new name. All other places keep their names.
	Places []Swap
	// BestAvailable finds new seats for orders whose places the new chart lacks. Without it, such a move is refused.
	BestAvailable bool
	DryRun        bool
	// To is the plan of the new chart. The partition looks it up and sets it; nil = the chart is unknown.
	To *Plan
	// OwnChart says that the event has this chart already, so seats stay in their categories. The partition sets it.
	OwnChart bool
	// AcceptCategoryLoss lets seats lose the categories that they were moved to, where the new chart cannot keep them.
	// Without it, such a move is refused. Below feature.KeptCategories, all seats lose them.
	AcceptCategoryLoss bool
}

// MaxMovedPlaces bounds the places that a move names.
const MaxMovedPlaces = 20_000

// MoveAnswer is the result of a move.
type MoveAnswer struct {
	Orders   int32
	Reseated []Reseated
}

// Reseated is a place of an order that was replaced by another place.
type Reseated struct {
	Order    ID
	From, To string // labels
}

// move decides OpMove: the event moves to another chart with all its orders, or stays unchanged.
func (m *Map) move(d *decision) Code {
	if d.req.BoxOffice == nil || d.req.BoxOffice.Move == nil {
		return d.invalid("chart", "is required")
	}
	q := d.req.BoxOffice.Move
	if q.To == nil {
		return CodeUnknownChart
	}

	// An event keeps only maxKeptMaps earlier maps, so it may have to wait until the oldest is dropped.
	if at := m.nextMoveMillis(); m.level >= feature.KeptMaps && at > d.now {
		next := time.UnixMilli(at + 999).UTC().Format(time.RFC3339) // rounded up
		return d.refuse(CodeInUse, "The event was moved eight times within a day. The next move is possible at "+next+".")
	}

	// Only orders are carried over, so no hold may be open.
	if m.sells(d.now) {
		return d.invalid("state", "the event is on sale: pause it first")
	}
	if last := m.lastDeadline(); last > 0 {
		return d.refuse(CodeHoldsOpen, "The last hold expires at "+time.UnixMilli(last).UTC().Format(time.RFC3339)+".")
	}

	// Make the empty new map. It has the event's settings, with the request's prices if there are any.
	config := *m.config
	if len(q.Prices) > 0 {
		config.Prices = q.Prices
	}
	if m.level >= feature.UnicodeForms { // the new chart may write the same category keys in another Unicode form
		config = q.To.SpellConfig(config)
	}
	to, err := New(q.To, &config)
	if err != nil {
		e := err.(*ConfigError) // New returns no other error
		return d.invalid(e.Field, e.Reason)
	}

	// Seats may have been put into other categories than the chart draws. Below feature.KeptCategories they keep those
	// only if the chart stays the same. Later levels use keepCategories.
	if m.level < feature.KeptCategories && m.staysInChart(q) && !m.plan.isAsDrawn() {
		to.setCategories(m.plan.category)
	}

	// Fill the new map. The old one is not changed yet.
	t := transfer{
		from:       m,
		to:         to,
		req:        q,
		now:        d.now,
		names:      make(map[string]string, len(q.Places)),
		former:     map[formerPlace]uint32{},
		changed:    map[uint32]bool{},
		category:   q.To.categoryKeys().speller(), // finds a key that the new chart has in another Unicode form
		categories: map[string]int{},
	}
	if code := t.run(d); code != CodeOK {
		return code
	}

	// A dry run gets the warnings, too.
	if m.level >= feature.KeptCategories {
		d.warnings = m.priceWarnings(m.config, to.config)
		if t.losesAllotments() || t.hasUnclearAllotments() {
			d.warnings |= WarnLostAllotments
		}
	}
	if q.DryRun {
		return CodeOK
	}

	t.end(d)
	d.changed = true
	return CodeOK
}

// staysInChart reports whether a move leads to the chart that the event has. Its seats then keep their categories.
func (m *Map) staysInChart(q *MoveRequest) bool { return q.OwnChart && q.To.hash == m.plan.hash }

// maxKeptMaps bounds the maps that an event keeps from before its moves. Each is dropped a day after its move.
const maxKeptMaps = 8

// nextMoveMillis returns the time from which the event may move again, because the oldest of its maxKeptMaps earlier
// maps is dropped then. It returns 0 if the event keeps fewer maps.
func (m *Map) nextMoveMillis() int64 {
	oldest := int64(math.MaxInt64)
	v := m.moved
	for range maxKeptMaps {
		if v == nil {
			return 0
		}
		oldest = min(oldest, v.atMillis) // after SetTimeBack, the last one need not be the oldest
		v = v.before.moved
	}
	return oldest + KeyLifeMillis
}

// sells reports whether anything can be bought, also in a presale.
func (m *Map) sells(now int64) bool {
	on, _ := m.onSale(now, openPlaces)
	if on || m.allotments == nil {
		return on
	}

	for in, allotment := range m.allotments.list {
		if allotment.Name == "" || in == int(blockedPlaces) { // a vacant number, or places that are off sale
			continue
		}
		if on, _ := m.onSale(now, uint8(in)); on {
			return true
		}
	}
	return false
}

// lastDeadline returns when the last held hold expires; 0 = no hold is held.
func (m *Map) lastDeadline() (last int64) {
	for i := range m.deadlines.count {
		last = max(last, m.deadlines.heap.At(i).deadlineMillis)
	}
	return last
}

// transfer is the work of one move: it carries the old map, from, over to the new map, to. It has nothing to do with
// passing tickets on. Records keep their order, so all replicas make the same map.
type transfer struct {
	from, to *Map
	req      *MoveRequest
	now      int64
	names    map[string]string       // new names of the places that the request renames, by their old names
	seats    []uint32                // by old slot: the new slot of its buyer; none = it is unsold, or has no seat yet
	numbers  []uint32                // by an order's number in the old map: its number in the new map
	former   map[formerPlace]uint32  // the new map's number for each place that an order has lost
	changed  map[uint32]bool         // orders whose places changed, by their new numbers
	reseated []reseated              // the places of orders that were renamed or replaced
	unseated []unseated              // the orders that findSeats has to complete
	unplaced []string                // labels of sold places that get no place in the new chart
	category func(key string) string // returns a key as the new chart writes it
	// categories caches the numbers that keys have in the new chart; -1 = it lacks the key.
	categories map[string]int

	// Since feature.KeptCategories:
	heirs          []uint32        // by old slot: the same seat in the new chart; none = it is not known there
	otherHeirs     []uint32        // the heirs if Places moves only the buyers of sold seats; nil = same as heirs
	addsSeats      bool            // the new chart has slots that are the heirs of no old slot
	allottedClaims []allottedClaim // the new map's claims whose places were in an allotment

	// Since feature.FreshTickets: void caches the void tickets of the old map's order voidOf.
	void   map[uint32]bool
	voidOf *hold
}

// reseated is a replaced place of an order: the place in the old map and its replacement in the new map.
type reseated struct {
	order   uint32 // number in the new map
	book    uint16 // price list in the old map
	was, is move   // the old place, which is freed, and the new place, which is sold
}

// unseated is an order with seats that have no free target. If it had the slots 4, 5 and 6, and the new chart lacks the
// middle seat, then old is [4, 5, 6], and slots may be [4, none, 5].
type unseated struct {
	was   *hold    // its record in the old map
	order uint32   // number in the new map
	slots []uint32 // for each entry of old: the slot in the new map, or none
	old   []uint32 // its slots in the old map
}

// run fills the new map, or refuses the move. It leaves the old map as it is.
func (t *transfer) run(d *decision) Code {
	// Check the places that the request renames, and note their new names.
	for i, p := range t.req.Places {
		_, isInOld := t.from.plan.place(p.From)
		_, isInNew := t.to.plan.place(p.To)
		if !isInOld || !isInNew || t.names[p.From] != "" { // the last test finds a place that is named twice
			const noPrefix = ""
			name := field(noPrefix, "places", i)
			return d.invalid(name, "must name a place of the event once, and one of the other chart")
		}
		t.names[p.From] = p.To
	}

	t.to.limits = t.from.limits
	t.to.level = t.from.level

	// Seats that were put into other categories than the chart draws keep those categories.
	if t.from.level >= feature.KeptCategories {
		t.findHeirs()
		if code := t.keepCategories(d); code != CodeOK {
			return code
		}
	}

	// Give out the places. The sold seats get their targets, and then the blocked places are blocked again. Only after
	// that does findSeats look for the missing seats, so that it takes neither of those.
	t.to.keepTickets(t.from)
	t.chooseSeats()
	t.carryOrders()
	t.keepBlocked()
	for i := range t.unseated {
		t.findSeats(&t.unseated[i])
	}
	t.keepAllotments()
	t.to.sum += t.to.ticketsElement() // only now are the ticket numbers final

	// Refuse the move if an order lacks a place, or if the new map exceeds a limit.
	if len(t.unplaced) > 0 {
		d.ans.Labels = append(d.ans.Labels, t.unplaced...)
		return d.refuse(CodeNotEnoughSeats, "the places listed have none in the other chart, or one that is taken")
	}

	// carryOrders may have added price lists for the orders' old fees. The list in force must be the last one.
	if len(t.to.books) > 1 {
		if added := t.to.addBook(t.to.config); !added {
			return t.from.refuseForGood(d, "The orders have too many different fees for a move. "+remedyNewEvent)
		}
	}
	if len(t.to.fares.table) > maxFares && t.from.level >= feature.LastingLimits {
		return t.from.refuseForGood(d, "The orders have too many different prices for a move. "+remedyNewEvent)
	}
	if code := t.checkGrowth(d); code != CodeOK {
		return code
	}

	d.ans.Moved = t.answer()
	return CodeOK
}

// target returns the slot in the new chart that has the same label, or the label that the request assigns. It returns
// none if there is no such slot, or if only one of the two is a whole table. named says that the request assigns one.
func (t *transfer) target(slot uint32) (target uint32, named bool) {
	from, to := t.from.plan, t.to.plan
	label := from.Label(slot)
	name, named := t.names[label]
	if !named {
		name = label
	}

	if target, ok := to.Slot(name); ok && to.IsTable(target) == from.IsTable(slot) {
		return target, named
	}
	return none, named
}

// targetArea returns the area in the new chart that the request assigns, or else the one that has the same key.
func (t *transfer) targetArea(area uint32) (target int, ok bool) {
	key := t.from.plan.areas[area].Key
	if name, named := t.names[key]; named && t.from.level >= feature.RenamedAreas {
		if target, ok = t.to.plan.Area(name); ok {
			return target, true
		}
	}
	return t.to.plan.Area(key)
}

// chooseSeats notes the target of each sold seat in t.seats. The first pass handles the seats that keep their labels,
// and the second those that the request renames. So if A1 and A2 are sold, and the request renames only A2 to A1, then
// the buyer of A1 keeps that seat, and the buyer of A2 has none yet.
func (t *transfer) chooseSeats() {
	t.seats = make([]uint32, t.from.plan.slots)
	taken := make([]bool, t.to.plan.slots)
	for _, renamed := range []bool{false, true} {
		for slot := range uint32(t.from.plan.slots) {
			target, named := t.target(slot)
			if named != renamed {
				continue
			}

			t.seats[slot] = none
			if *t.from.status.At(slot) == StatusSold && target != none && !taken[target] {
				t.seats[slot] = target
				taken[target] = true
			}
		}
	}
}

// keepBlocked blocks the places that were blocked, unless an order has got them.
func (t *transfer) keepBlocked() {
	from, to := t.from, t.to
	// A blocked seat blocks its heir. Below feature.KeptCategories there are no heirs, and it blocks its target.
	for slot := range uint32(from.plan.slots) {
		if *from.status.At(slot) != StatusBlocked {
			continue
		}

		target, _ := t.target(slot)
		if from.level >= feature.KeptCategories {
			target = t.heirs[slot]
		}
		if target != none && *to.status.At(target) == StatusFree {
			to.setSlot(target, StatusBlocked, none, none) // a blocked slot has no owner, and no next slot
		}
	}

	// An area gets as many blocked places as it had, as far as it has free ones.
	for i := range from.plan.areas {
		area, ok := t.targetArea(uint32(i))
		if !ok {
			continue
		}

		// An area counts the free places of allotments as blocked, too. keepAllotments carries those over.
		wasBlocked := from.areas.At(uint32(i)).Blocked
		if from.allotments != nil {
			wasBlocked = from.allotments.freeIn(uint32(i), blockedPlaces)
		}
		if blocked := min(wasBlocked, to.areas.At(uint32(area)).Free); blocked > 0 {
			to.moveArea(to.moveOf(uint32(area), StatusFree, StatusBlocked, blocked))
		}
	}
}

// keepAllotments puts the places into the allotments that they were in. Below feature.KeptCategories, sold places of
// areas become open when they are freed.
func (t *transfer) keepAllotments() {
	a, to := t.from.allotments, t.to
	if a == nil {
		return
	}

	// Each allotment keeps its number and its settings.
	to.useAllotments()
	for in := range a.list {
		to.setAllotment(uint8(in), a.list[in])
	}

	// The seats go back into their allotments. Since feature.KeptCategories, the sold places of areas do, too.
	if t.from.level >= feature.KeptCategories {
		t.keepAllottedSeats()
		t.keepAllottedClaims()
	} else {
		for slot := range uint32(t.from.plan.slots) {
			in := a.slots.At(slot).in
			if target, _ := t.target(slot); target != none && to.allotments.slots.At(target).in != in {
				to.allot(target, in)
			}
		}
	}

	// Each allotment gets its free places in areas, as far as the new area has them. A share is the places of one area
	// in one allotment. The loop skips the two lowest numbers of allotments: the open places, and the blocked places,
	// which keepBlocked has carried over.
	for number := range a.high {
		share := a.shares.At(number)
		area, ok := t.targetArea(share.area)
		if !ok || share.in <= blockedPlaces {
			continue
		}
		if free := min(share.free, to.allotments.freeIn(uint32(area), openPlaces)); free > 0 {
			to.allotArea(uint32(area), openPlaces, share.in, free)
		}
	}
}

// findSeats replaces an order's missing seats with the best free seats, of the same category if possible. If the
// request does not allow that, or too few seats are free, it adds to t.unplaced, and run refuses the move.
func (t *transfer) findSeats(u *unseated) {
	from, to := t.from, t.to

	// The first missing seat decides the category for all of them.
	missing := slices.IndexFunc(u.slots, func(slot uint32) bool { return slot == none })
	bought := from.takenIn(u.old[missing], from.fareAt(u.old[missing]))
	wanted := BestAvailable{Categories: []string{from.plan.categories[bought].Key}}
	if from.level >= feature.UnicodeForms {
		wanted.Categories[0] = t.category(wanted.Categories[0])
	}

	// Count the seats that best available has to find.
	for i, slot := range u.slots {
		switch {
		case slot != none: // this seat has its place already
		case !t.req.BestAvailable, from.plan.IsTable(u.old[i]): // best available chooses no whole tables
			t.unplaced = append(t.unplaced, from.plan.Label(u.old[i]))
		default:
			wanted.Quantity++
		}
	}

	// Search as for a buyer's request, but without the orphan rule. choose puts the seats that it finds into p.slots.
	var p picks
	if wanted.Quantity > 0 {
		choice := decision{req: &Request{BestAvailable: wanted}}
		found := false
		// Try the category that was bought, and then all categories.
		if to.plan.categoryNumber(wanted.Categories[0]) >= 0 {
			found = to.choose(&choice, OrphansAllow, &p)
		}
		if !found {
			choice.req.BestAvailable.Categories = nil
			found = to.choose(&choice, OrphansAllow, &p)
		}
		if !found {
			t.unplaced = append(t.unplaced, from.plan.Label(u.old[missing]))
		}
	}
	if len(t.unplaced) > 0 {
		return // the move will be refused
	}

	// Fill the gaps with the chosen seats. open and close enclose a change of the order's record.
	h := to.open(u.order)
	for i, slot := range u.slots {
		if slot != none {
			continue
		}
		u.slots[i] = p.slots[0]
		p.slots = p.slots[1:]
		t.carryFare(u.was, u.old[i], u.slots[i])
		t.reseat(u.was, h, u.order, u.old[i], u.slots[i])
	}
	to.own(u.order, h, u.slots, StatusSold)
	to.addPlaces(h, int(wanted.Quantity))
	to.close(u.order)
}

// answer counts the orders, and lists the places that were replaced.
func (t *transfer) answer() *MoveAnswer {
	a := &MoveAnswer{Orders: int32(t.to.holds.live())}
	for i := range t.reseated {
		r := &t.reseated[i]
		var was, is Place
		// Only the labels are needed, so the price list and the fare are 0.
		t.from.describePlace(&was, r.was.place, 0, 0)
		t.to.describePlace(&is, r.is.place, 0, 0)
		a.Reseated = append(a.Reseated, Reseated{Order: t.to.holds.at(r.order).id, From: was.Label, To: is.Label})
	}
	return a
}

// keepInside keeps all guests checked in, under their new tickets.
func (t *transfer) keepInside() {
	tickets := map[uint32]uint32{} // new numbers by old numbers
	for i := range t.reseated {
		was, is := &t.reseated[i].was, &t.reseated[i].is
		for n := range was.quantity {
			tickets[was.ticket+n] = is.ticket + n
		}
	}

	inside := &t.from.inside.records
	t.from.eachCheckIn(func(_ uint64, number uint32) {
		c := inside.at(number)
		ticket, reseated := tickets[c.ticket]
		if !reseated {
			ticket = c.ticket
		}
		t.to.letIn(ticket, t.from.text.get(c.gate), c.atMillis)
	})
}

// end replaces the old map with the new map. The old map is kept for a day to answer remembered keys. Each reseated
// order is a separate change.
func (t *transfer) end(d *decision) {
	m, to := t.from, t.to
	t.keepInside()
	t.moveMetadata()

	// The old map only answers retries from now on, so it drops what only decisions need.
	before := *m
	before.recorder = nil
	before.seating = nil
	before.scratch = scratch{}
	if before.allotments != nil {
		before.allotments.seatings = reachedSeatings{}
	}

	// The new map takes the old one's place. From the last line of this paragraph on, m is the new map.
	to.revision = m.revision
	to.configured = m.configured
	to.recorder = m.recorder
	// configured counts the changes of the settings, and is part of the state hash. The move is one more change.
	to.sum += scalarElement(seedConfigured, uint64(to.configured))
	to.countConfigured()
	to.moved = &moved{atMillis: d.now, key: d.req.Key, before: &before, answer: d.ans.Moved}
	to.sum += to.moved.element(before.Hash())
	*m = *to

	// Each reseated order gets one revision and one record. In the loop, rest[:n] has all new places of one order.
	slices.SortStableFunc(t.reseated, func(a, b reseated) int { return int(a.order) - int(b.order) })
	for rest := t.reseated; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].order == rest[0].order {
			n++
		}
		m.revision++
		if m.recorder != nil {
			m.recordReseated(&before, rest[:n], d.now)
		}
		rest = rest[n:]
	}
}

// recordReseated writes into the feed of changes that one order has new places. before is the map from before the move,
// which describes the old places.
func (m *Map) recordReseated(before *Map, all []reseated, now int64) {
	r := m.recorder
	number := all[0].order

	b := pack.AppendArray(r.records, 4) // cause, revision, places, hold: see Recorder
	b = pack.AppendUint(b, uint64(OpMove))
	b = pack.AppendUint(b, m.revision)
	b = pack.AppendArray(b, 2*len(all))

	// The argument true says that the places are an order's, so their ticket numbers are written.
	for i := range all { // freed places first: the order may get one of them for another place
		b = before.appendMove(b, &all[i].was, true, all[i].book)
	}
	for i := range all {
		b = m.appendMove(b, &all[i].is, true, m.holds.at(number).book)
	}
	r.records = m.appendHold(b, number, now, OpMove, nil) // only a scan at the door names tickets in the last argument
}
