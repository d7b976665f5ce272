package seatmap

import (
	"strings"

	"github.com/parterre/parterre/actors/pages"
)

// This file stores which ticket type and price each taken place has. An event keeps each distinct fare once, in a
// table, and slots and claims refer to it by a 16-bit number. In an event with live prices, a place costs the price in
// force when it is taken, and seats can change their category; the fare then keeps both as they were.

// Fare is the ticket type and price of a place. Nearly all places have the zero Fare: the first ticket type at the
// price of the hold's price list.
type Fare struct {
	Type  string // key of a ticket type; "" = the first
	Price Amount // overrides the list price
}

// keptFare is the fare of a place that was taken. The fields besides Fare are set only in an event with live prices.
type keptFare struct {
	Fare
	category uint16 // the category in which a slot was taken, plus one; 0 = the category that the chart gives it
	listed   bool   // Price was the price in force, and not the caller's choice
}

// hasOwnPrice reports whether the caller chose the place's price.
func (f *keptFare) hasOwnPrice() bool { return f.Price.Said() && !f.listed }

// A keptFare is stored and hashed as one number: Price in bits 0 to 46, listed in bit 47, and category in bits 48 to
// 63. A fare without the last two is just its price, as it was before they existed.
const (
	listedShift   = 47
	categoryShift = 48
)

// packed returns all fields but the ticket type as one number.
func (f *keptFare) packed() uint64 {
	return uint64(f.Price) | uint64(octetOf(f.listed))<<listedShift | uint64(f.category)<<categoryShift
}

// unpack sets the fields that packed has encoded.
func (f *keptFare) unpack(packed uint64) {
	f.Price = Amount(packed & (1<<listedShift - 1))
	f.listed = packed>>listedShift&1 != 0
	f.category = uint16(packed >> categoryShift)
}

// fares are the distinct fares that an event has used. Places refer to their fare by number. If all places have fare
// zero, the struct is empty.
type fares struct {
	table   []keptFare          // by number, the zero Fare first; appended to only
	numbers map[keptFare]uint16 // the reverse of table, from which it is derived
	slots   pages.Array[uint16] // by slot; a free slot has fare zero
}

// maxFares bounds the distinct fares of an event.
const maxFares = 1 << 16

func (f *fares) used() bool { return len(f.table) > 0 }

// begin allocates the tables, when the first place gets a fare other than zero.
func (f *fares) begin(slots int) {
	f.table = []keptFare{{}}
	f.numbers = map[keptFare]uint16{{}: 0}
	f.slots = pages.Filled(wordPageShift, slots, uint16(0))
}

// at returns the fare of a number.
func (f *fares) at(number uint16) keptFare {
	if number == 0 {
		return keptFare{}
	}
	return f.table[number]
}

// frozenCopy returns a copy for readers. They can share the table, since it is only appended to.
func (f *fares) frozenCopy() fares {
	return fares{table: f.table, slots: f.slots.Share()}
}

// fareNumber returns the number of a fare, and assigns a number to a new fare.
func (m *Map) fareNumber(fare keptFare) uint16 {
	f := &m.fares
	if fare == (keptFare{}) {
		return 0
	}
	if !f.used() {
		f.begin(m.plan.slots)
	}

	number, known := f.numbers[fare]
	if !known {
		number = uint16(len(f.table))
		fare.Type = strings.Clone(fare.Type) // the string may belong to the request
		f.table = append(f.table, fare)
		f.numbers[fare] = number
		m.sum += fareElement(number, &fare)
	}
	return number
}

// fareAt returns the number of a slot's fare.
func (m *Map) fareAt(slot uint32) uint16 {
	if !m.fares.used() {
		return 0
	}
	return *m.fares.slots.At(slot)
}

// setFare gives a slot a fare. Call it before the slot is taken, since taking it writes the slot's fare to the feed of
// changes. setSlot clears the fare when the slot becomes free.
func (m *Map) setFare(slot uint32, fare uint16) {
	if !m.fares.used() {
		return
	}
	if stored := m.fares.slots.Edit(slot); *stored != fare {
		m.sum += slotFareElement(slot, fare) - slotFareElement(slot, *stored)
		*stored = fare
	}
}

// setFares gives the slots that a request is about to take their fares.
func (m *Map) setFares(p *picks) {
	for i, fare := range p.fares {
		m.setFare(p.slots[i], fare)
	}
}

// recomputeSumOfFares computes the fares' part of the state hash from scratch. Fare zero does not count.
func (m *Map) recomputeSumOfFares() (sum uint64) {
	for i := range m.fares.table[1:] {
		sum += fareElement(uint16(i+1), &m.fares.table[i+1])
	}
	for slot := range uint32(m.plan.slots) {
		sum += slotFareElement(slot, *m.fares.slots.At(slot))
	}
	return sum
}

// checkFares checks that every place has a fare that exists, and that free slots have fare zero.
func (m *Map) checkFares() error {
	if !m.fares.used() {
		return nil
	}

	for slot := range uint32(m.plan.slots) {
		if *m.owner.At(slot) == none && *m.fares.slots.At(slot) != 0 {
			return broken("slot %d has a fare, and no owner", slot)
		}
	}

	known := true
	m.eachFare(func(fare *uint16) { known = known && int(*fare) < len(m.fares.table) })
	if !known || len(m.fares.table) != len(m.fares.numbers) { // a duplicate would have one entry in numbers
		return broken("a fare is not in the table, or stands there twice")
	}
	return nil
}

// eachFare calls visit with the fare of every slot, claim and cancelled ticket, always in the same order.
func (m *Map) eachFare(visit func(fare *uint16)) {
	for slot := range uint32(m.plan.slots) {
		visit(m.fares.slots.At(slot))
	}
	for number := range m.claims.high {
		if c := m.claims.at(number); c.quantity > 0 { // else the record is not in use
			visit(&c.fare)
		}
	}
	for number := range m.holds.high {
		for i := m.holds.at(number).lastCancelled(); i != none; i = m.cancelled.at(i).before {
			visit(&m.cancelled.at(i).fare)
		}
	}
}
