package seatmap

import (
	"github.com/parterre/parterre/actors/command/pack"
	"github.com/parterre/parterre/actors/feature"
)

// This file writes the records for the journal of changes: one for each change of an event, with the places that it
// affects. The list at Recorder defines the format, and the array lengths in the code are positions in that list.

// Recorder collects the changes while requests are decided: one record for each revision, in bytes that are the same on
// every replica. setSlot and moveArea note each place whose status changes, and Map.record writes the record when the
// change gets its revision. A map without a Recorder records nothing.
//
// Records are arrays in msgpack, one after the other, with all names in them: they can be read without the chart, and
// without this program. Empty values at the end of an array are omitted.
//
//	record    [cause, revision, places, hold, by, request id, settings, id of the group's hold,
//	          what the hold was split off from as [id, state], allotment, scan as [gate, time, conflict],
//	          category as [key, number of slots that have moved to it], replaced tickets as [former place, ticket]]
//	place     [was, is, kind, label, category, price of one, quantity, ticket, ticket type, allotment]
//	          a held or free seat without a ticket type ends with its price; the allotment is written only for a
//	          place that is sold from one (since feature.BoxOffice)
//	hold      [id, state, buyer, reference, milliseconds from now to its deadline, fees as [key, per, of one, in all],
//	          packed metadata, currency, total, total before the change, account]
//	          before an account, the values that would be omitted are nil
//	settings  [chart, name, currency, prices as [category, price], numbers in the order of Config.numbers,
//	          ticket types as [key, price, prices, box office only], fees as [key, per, amount],
//	          doors open at, time zone, live prices]
//	allotment [name, opens at, releases at, version]; OpExpire with one has released it
//
// Records outlive the program, and replicas of two versions must write the same bytes. So a new value goes at the end
// of an array, and is written only if a field of the command or the entry's feature level calls for it.
type Recorder struct {
	records     []byte
	moves       []move         // of the change that is being decided
	replaced    []replacedMove // by that change
	fees        []Charge       // of its hold
	before      int64          // total of its order before the change
	categorized int            // slots that the change has moved to another category
	// GroupHold is the group hold that the current changes belong to; zero = none.
	GroupHold ID
}

// move is a place, or a number of places of an area, whose status changed. It has nothing to do with OpMove.
type move struct {
	place    uint32 // slot, or Slots + area
	quantity uint32
	ticket   uint32 // in an order: the ticket of the first place
	fare     uint16
	was, is  Status
	from     uint8 // allotment of places of an area
}

// replacedMove is a ticket as it was before it was replaced, and its number now.
type replacedMove struct {
	was move
	by  uint32
}

// maxKeptRecords is how many bytes of the buffer Reset keeps for the next log entry. The records of a full entry about
// one event take a quarter of that.
const maxKeptRecords = 512 << 10

// Reset empties r for another use and keeps its memory.
func (r *Recorder) Reset() {
	if cap(r.records) > maxKeptRecords {
		*r = Recorder{}
	}

	r.records = r.records[:0]
	r.moves = r.moves[:0]
	r.GroupHold = ID{}
	r.replaced = nil
}

// Bytes returns the records since the last Reset, in order. They are valid until the next Reset.
func (r *Recorder) Bytes() []byte { return r.records }

// Created records the creation of an event and its caller.
func (r *Recorder) Created(revision uint64, chart string, config *Config, by, requestID string) {
	b := pack.AppendArray(r.records, 7) // up to the settings
	b = pack.AppendUint(b, uint64(CauseCreated))
	b = pack.AppendUint(b, revision)
	b = pack.AppendArray(b, 0) // no places
	b = pack.AppendNil(b)      // no hold
	b = pack.AppendString(b, by)
	b = pack.AppendString(b, requestID)
	r.records = appendSettings(b, chart, config)
}

// RecordTo makes r record every change from now on. nil turns recording off.
func (m *Map) RecordTo(r *Recorder) { m.recorder = r }

// record writes the record of the change that has just got its revision. number is the hold that it is about, or none.
// conflict is the refusal that an offline scan would have got online.
func (m *Map) record(cause Op, number uint32, now int64, q *Request, conflict Code) {
	r := m.recorder

	// The record ends with the last value that it needs. length is that value's position in the list at Recorder.
	length := 3 // places
	switch {
	case cause.scans():
		length = 11 // scan
	case cause == OpCategorize:
		length = 12 // category
	case len(r.replaced) > 0:
		length = 13 // replaced tickets
	case q.BoxOffice != nil && q.BoxOffice.Allotment != nil:
		length = 10 // allotment
	case cause == OpSplit || cause == OpSplitOrder:
		length = 9 // what the hold was split off from
	case !r.GroupHold.IsZero():
		length = 8 // id of the group's hold
	case cause == OpConfigure, cause == OpMove:
		length = 7 // settings
	case q.RequestID != "":
		length = 6 // request id
	case q.By != "":
		length = 5 // by
	case number != none:
		length = 4 // hold
	}

	b := pack.AppendArray(r.records, length)
	b = pack.AppendUint(b, uint64(cause))
	b = pack.AppendUint(b, m.revision)
	b = m.appendMoves(b, r.moves, number)
	if length > 3 {
		b = m.appendHold(b, number, now, cause, q.Tickets)
	}
	if length > 4 {
		b = pack.AppendString(b, q.By)
	}
	if length > 5 {
		b = pack.AppendString(b, q.RequestID)
	}

	// A record has at most one of the further values. The values before that one are nil.
	switch length {
	case 7:
		chart := ""
		if cause == OpMove {
			chart = q.BoxOffice.Move.Chart
		}
		b = appendSettings(b, chart, m.config)
	case 8:
		b = pack.AppendNil(b) // settings
		b = pack.AppendBytes(b, r.GroupHold[:])
	case 9:
		b = pack.AppendNil(b) // settings
		b = pack.AppendNil(b) // id of the group's hold
		b = m.appendFrom(b, q.ID)
	case 10:
		b = pack.AppendNil(b) // settings
		b = pack.AppendNil(b) // id of the group's hold
		b = pack.AppendNil(b) // what the hold was split off from
		b = m.appendAllotment(b, q.BoxOffice.Allotment.Name)
	case 11:
		b = pack.AppendNil(b) // settings
		b = pack.AppendNil(b) // id of the group's hold
		b = pack.AppendNil(b) // what the hold was split off from
		b = pack.AppendNil(b) // allotment
		b = appendScan(b, q, conflict)
	case 12:
		b = r.appendCategory(b, q.BoxOffice.Category.Key)
	case 13:
		b = m.appendReplaced(b, r.replaced, m.holds.at(number).book)
		r.replaced = nil
	}

	r.records = b
	r.moves = r.moves[:0]
}

// appendCategory ends the record of a change that gives slots another category. b has the record up to the request id.
func (r *Recorder) appendCategory(b []byte, key string) []byte {
	for range 5 { // from the settings to the scan
		b = pack.AppendNil(b)
	}
	b = pack.AppendArray(b, 2)
	b = pack.AppendString(b, key)
	return pack.AppendUint(b, uint64(r.categorized))
}

// appendReplaced ends the record of a change that has replaced tickets. b has the record up to the request id.
func (m *Map) appendReplaced(b []byte, replaced []replacedMove, book uint16) []byte {
	for range 6 { // from the settings to the category
		b = pack.AppendNil(b)
	}

	b = pack.AppendArray(b, len(replaced))
	for i := range replaced {
		b = pack.AppendArray(b, 2)
		b = m.appendMove(b, &replaced[i].was, true /* ordered */, book)
		b = pack.AppendUint(b, uint64(replaced[i].by))
	}
	return b
}

func appendScan(b []byte, q *Request, conflict Code) []byte {
	scan := q.boxOffice()
	b = pack.AppendString(pack.AppendArray(b, 3), scan.Gate)
	b = pack.AppendUint(b, uint64(scan.ScannedAtMillis))
	return pack.AppendUint(b, uint64(conflict))
}

// appendFrom appends the hold or order from which a part was split off.
func (m *Map) appendFrom(b []byte, id ID) []byte {
	number, _ := m.findHold(id) // the split has just found it
	b = pack.AppendBytes(pack.AppendArray(b, 2), id[:])
	return pack.AppendUint(b, uint64(m.holds.at(number).state))
}

// noteTotalBefore notes the total of an order that is about to change.
func (m *Map) noteTotalBefore(order ID) {
	if number, ok := m.findHold(order); ok && m.level >= feature.MoneyInChanges {
		m.recorder.before = m.totalToPay(number)
	}
}

// valuesWithAccount is how many values the record of a partner's hold or order has.
const valuesWithAccount = 11

// valuesOfHold returns how many values the record of a hold or order has, apart from an account.
func (m *Map) valuesOfHold(h *hold, cause Op, metadata string) int {
	switch money := h.ordered() && m.level >= feature.MoneyInChanges && !cause.scans(); {
	case money && cause.settles(): // up to the total before the change
		return 10
	case money: // up to the total
		return 9
	case metadata != "": // up to the metadata
		return 7
	case len(m.books[h.book].fees) > 0: // up to the fees
		return 6
	}
	return 5 // up to the deadline
}

// appendHold appends a hold or order. For a scan, tickets has the scanned ticket, and the metadata of the other tickets
// is left out.
func (m *Map) appendHold(b []byte, number uint32, now int64, cause Op, tickets []uint32) []byte {
	if number == none {
		return pack.AppendNil(b)
	}

	h := m.holds.at(number)
	fees := m.appendFees(m.recorder.fees[:0], h, m.feeBaseOf(h))
	m.recorder.fees = fees
	metadata := m.metadataOf(number)
	if cause.scans() {
		metadata = metadataWith(metadata, tickets)
	}

	length := m.valuesOfHold(h, cause, metadata)
	owner := m.buyerID(h.buyer)
	if owner.account == "" {
		b = pack.AppendArray(b, length)
	} else {
		b = pack.AppendArray(b, valuesWithAccount)
	}

	b = pack.AppendBytes(b, h.id[:])
	b = pack.AppendUint(b, uint64(h.state))
	b = pack.AppendString(b, owner.name)
	b = pack.AppendString(b, m.text.get(h.reference))
	ttl := int64(0)
	if h.state == HoldHeld {
		ttl = h.deadlineMillis() - now
	}
	b = pack.AppendUint(b, uint64(ttl))

	if length > 5 {
		b = appendCharges(b, fees)
	}
	if length > 6 {
		b = pack.AppendString(b, metadata)
	}
	if length > 7 {
		b = pack.AppendString(b, m.config.Currency)
		b = pack.AppendUint(b, uint64(m.totalToPay(number)))
	}
	if length > 9 {
		b = pack.AppendUint(b, uint64(m.recorder.before))
	}

	// The account is the last value, so nil fills the gap before it.
	if owner.account == "" {
		return b
	}
	for range valuesWithAccount - 1 - length {
		b = pack.AppendNil(b)
	}
	return pack.AppendString(b, owner.account)
}

func appendCharges(b []byte, fees []Charge) []byte {
	b = pack.AppendArray(b, len(fees))
	for i := range fees {
		b = pack.AppendArray(b, 4)
		b = pack.AppendString(b, fees[i].Key)
		b = pack.AppendUint(b, uint64(fees[i].Per.Stored(fees[i].PaidOnly)))
		b = pack.AppendUint(b, uint64(fees[i].Each))
		b = pack.AppendUint(b, uint64(fees[i].Amount))
	}
	return b
}

// appendAllotment appends an allotment's current settings, or only its name if it was deleted.
func (m *Map) appendAllotment(b []byte, name string) []byte {
	v := Allotment{Name: name}
	if in, ok := m.allotments.find(name); ok {
		v = m.allotments.list[in]
	}

	b = pack.AppendArray(b, 4)
	b = pack.AppendString(b, v.Name)
	b = pack.AppendUint(b, uint64(v.OpensMillis))
	b = pack.AppendUint(b, uint64(v.ReleasesMillis))
	return pack.AppendUint(b, uint64(v.Version))
}

// appendMoves appends the places of a change, at the prices of the hold that it is about. number may be none.
func (m *Map) appendMoves(b []byte, moves []move, number uint32) []byte {
	ordered := false
	book := m.newestBook()
	if number != none {
		h := m.holds.at(number)
		ordered = h.ordered()
		book = h.book
	}

	b = pack.AppendArray(b, len(moves))
	for i := range moves {
		b = m.appendMove(b, &moves[i], ordered, book)
	}
	return b
}

// appendMove appends one place in the form that Recorder describes.
func (m *Map) appendMove(b []byte, v *move, ordered bool, book uint16) []byte {
	p := m.plan
	kind := PlaceSeat
	var label string
	var category int
	if slots := uint32(p.slots); v.place < slots {
		label = p.Label(v.place)
		category = m.takenIn(v.place, v.fare)
		if p.IsTable(v.place) {
			kind = PlaceTable
		}
	} else {
		area := &p.areas[v.place-slots]
		kind = PlaceArea
		label = area.Key
		category = area.Category
	}

	ticketType, price := m.fareIn(book, category, v.fare)
	if m.live != nil && !v.was.owned() && !v.is.owned() {
		// A place without an owner has no fare that keeps a live price, so it gets the price in force.
		category = m.categoryNow(v.place)
		price = m.live.prices[category]
	}

	allotment := m.soldFrom(v)
	length := 6 // up to the price
	switch {
	case allotment != "":
		length = 10 // up to the allotment
	case ticketType != "":
		length = 9 // up to the ticket type
	case ordered || kind == PlaceArea:
		length = 8 // up to the ticket
	}

	b = pack.AppendArray(b, length)
	b = append(b, byte(v.was), byte(v.is), byte(kind)) // msgpack encodes small numbers as themselves
	b = pack.AppendString(b, label)
	b = pack.AppendString(b, p.categories[category].Key)
	b = pack.AppendUint(b, uint64(price))
	if length > 6 {
		b = pack.AppendUint(b, uint64(v.quantity))
		b = pack.AppendUint(b, uint64(v.ticket))
	}
	if length > 8 {
		b = pack.AppendString(b, ticketType)
	}
	if length > 9 {
		b = pack.AppendString(b, allotment)
	}
	return b
}

func appendSettings(b []byte, chart string, c *Config) []byte {
	// An optional value is written if it is set, or if a later one is. Ticket types and fees are two values.
	// octetOf is 1 for true, and 0 for false.
	writesZone := c.LivePrices || c.TimeZone != ""
	writesDoors := writesZone || c.DoorsOpenMillis > 0
	writesTypes := writesDoors || len(c.TicketTypes)+len(c.Fees) > 0
	optional := 2*octetOf(writesTypes) + octetOf(writesDoors) + octetOf(writesZone) + octetOf(c.LivePrices)

	numbers := c.numbers()
	b = pack.AppendArray(b, 4+len(numbers)+int(optional)) // 4: chart, name, currency, prices
	b = pack.AppendString(b, chart)
	b = pack.AppendString(b, c.Name)
	b = pack.AppendString(b, c.Currency)
	b = appendPrices(b, c.Prices)
	for _, n := range numbers {
		b = pack.AppendUint(b, uint64(n))
	}

	if writesTypes {
		b = appendTypes(b, c)
	}
	if writesDoors {
		b = pack.AppendUint(b, uint64(c.DoorsOpenMillis))
	}
	if writesZone {
		b = pack.AppendString(b, c.TimeZone)
	}
	if c.LivePrices {
		b = pack.AppendUint(b, 1)
	}
	return b
}

func appendPrices(b []byte, prices []CategoryPrice) []byte {
	b = pack.AppendArray(b, len(prices))
	for i := range prices {
		b = pack.AppendArray(b, 2)
		b = pack.AppendString(b, prices[i].Category)
		b = pack.AppendUint(b, uint64(prices[i].Price))
	}
	return b
}

func appendTypes(b []byte, c *Config) []byte {
	b = pack.AppendArray(b, len(c.TicketTypes))
	for _, t := range c.TicketTypes {
		b = pack.AppendArray(b, 4)
		b = pack.AppendString(b, t.Key)
		b = pack.AppendUint(b, uint64(t.Price))
		b = appendPrices(b, t.Prices)
		b = pack.AppendUint(b, uint64(octetOf(t.BoxOfficeOnly)))
	}

	b = pack.AppendArray(b, len(c.Fees))
	for _, f := range c.Fees {
		b = pack.AppendArray(b, 3)
		b = pack.AppendString(b, f.Key)
		b = pack.AppendUint(b, uint64(f.Per.Stored(f.PaidOnly)))
		b = pack.AppendUint(b, uint64(f.Amount))
	}
	return b
}

// numbers returns all numeric settings. Their order is stored in records: only append.
func (c *Config) numbers() []int64 {
	return []int64{
		c.StartsAtMillis, int64(c.State), c.SaleOpensMillis, c.SaleClosesMillis, int64(c.HoldTTLSeconds),
		int64(c.HoldExtensions), int64(c.PlacesPerHold), int64(c.PlacesPerBuyer), int64(c.Orphans), int64(c.Buyers),
	}
}
