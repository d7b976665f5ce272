package seatmap

import (
	"cmp"
	"slices"
)

// This file checks the fares that a request names in its BoxOfficeRequest. A Fare is a ticket type and, rarely, a
// price of its own. The zero Fare is the first ticket type at its list price.
//
// The places that a request takes are collected in a value of the type picks (picks.go). Their fares go through three
// steps:
//
//  1. nameFares checks the fares against a price list (a book), and stores them with the picks, in the fields "named".
//  2. nameParty does that storing for a best-available request, once its seats are chosen. Its party says how many
//     tickets of each type it wants.
//  3. After all other checks, numberFares looks each fare up in the event's table of fares, or adds it there. The hold
//     keeps only the fare's number in that table.

// TypeQuantity is a number of tickets of one type.
type TypeQuantity struct {
	Type     string
	Quantity int32
}

// namesFares reports whether a request names fares for the places that it takes.
func (r *Request) namesFares() bool {
	b := r.BoxOffice
	return b != nil && len(b.SeatFares)+len(b.TableFares)+len(b.AreaFares)+len(b.PartyTypes) > 0
}

// NamesPrices reports whether a request gives a place a price of its own.
func (r *Request) NamesPrices() bool {
	b := r.BoxOffice
	if b == nil {
		return false
	}

	priced := func(f Fare) bool { return f.Price.Said() } // Said means that the request gives an amount, which may be 0
	return slices.ContainsFunc(b.SeatFares, priced) ||
		slices.ContainsFunc(b.TableFares, priced) ||
		slices.ContainsFunc(b.AreaFares, priced) ||
		slices.ContainsFunc(b.Replace, func(r Replacement) bool { return r.Price.Said() })
}

// Reasons of refusals that callers explain further. Replicas have stored these texts: never change them.
const (
	ReasonUnknownType  = "is no ticket type of the price list"
	ReasonOwnPrice     = "a price of its own needs override"
	ReasonMissingPrice = "missing: prices must name every category"
)

// fareOfArea returns the fare that a request names for an area that it adds, or the ticket type for one that it
// removes. a must point to element i of r.Add.Areas or of r.Remove.Areas, and not to a copy.
func (r *Request) fareOfArea(a *AreaQuantity, i int) Fare {
	b := r.BoxOffice
	if b == nil {
		return Fare{}
	}

	isRemoved := i < len(r.Remove.Areas) && a == &r.Remove.Areas[i]
	switch {
	case isRemoved && i < len(b.RemovedTypes):
		return Fare{Type: b.RemovedTypes[i]}
	case !isRemoved && i < len(b.AreaFares):
		return b.AreaFares[i]
	}
	return Fare{}
}

// nameFares checks the fares of the places in Add against a price list, and stores them in add. All places must have
// been found. prefix begins the name of the field that a refusal is about, such as "add." in a change.
func (m *Map) nameFares(d *decision, add *picks, book uint16, prefix string) Code {
	if !d.req.namesFares() {
		return CodeOK
	}

	// add.slots has the seats and then the whole tables, and add.named gets their fares in the same order. The areas
	// have got theirs when they were picked (fareOfArea).
	b := d.req.BoxOffice
	add.named = append(add.named[:0], make([]Fare, len(add.slots))...) // one zero Fare for each slot
	copy(add.named[:add.seats], b.SeatFares)
	copy(add.named[add.seats:], b.TableFares)

	// Check each fare. part is 0, 1 or 2, and selectionParts has its name in the request.
	for part, fares := range [...][]Fare{b.SeatFares, b.TableFares, b.AreaFares} {
		for i := range fares {
			if code := m.checkFare(d, book, &fares[i], field(prefix, selectionParts[part], i)); code != CodeOK {
				return code
			}
		}
	}

	// An area may be named twice only with different fares. pick has checked that with the fares as the request writes
	// them. But naming the first ticket type is the same as naming none, so they are compared again.
	prices := &m.books[book]
	for i, a := range add.areas {
		for _, earlier := range add.areas[:i] {
			if a.area == earlier.area && prices.plainest(a.named) == prices.plainest(earlier.named) {
				return d.invalid(field(prefix, "areas", i), "named twice")
			}
		}
	}

	return m.checkParty(d, book)
}

var selectionParts = [...]string{"seats", "tables", "areas"}

// checkFare checks that a fare's ticket type exists, and that the caller may use that type and set a price. path is the
// place's field in the request, which a refusal names.
func (m *Map) checkFare(d *decision, book uint16, fare *Fare, path string) Code {
	b := &m.books[book]
	number := b.typeNumber(fare.Type)
	switch {
	case number < 0:
		return d.invalid(path+".type", ReasonUnknownType)
	case number > 0 && b.types[number].BoxOfficeOnly && !d.req.Overrides():
		return d.invalid(path+".type", "is for the box office: it needs override")
	case fare.Price.Said() && !d.req.Overrides() && !d.req.BoxOffice.MayPrice:
		return d.invalid(path+".price", ReasonOwnPrice)
	case fare.Price < 0 || fare.Price.Units() > MaxPriceMinorUnits:
		return d.invalid(path+".price", wantPrice)
	}
	return CodeOK
}

// checkParty checks the ticket types of a best-available request. Each must be allowed and be named once, and their
// quantities must add up to the number of seats that the request wants.
func (m *Map) checkParty(d *decision, book uint16) Code {
	const path = "best_available.types"
	party := d.req.BoxOffice.PartyTypes
	var places int64
	for i, t := range party {
		if code := m.checkFare(d, book, &Fare{Type: t.Type}, path+"."+t.Type); code != CodeOK {
			return code
		}
		if t.Quantity < 1 || slices.ContainsFunc(party[:i], func(u TypeQuantity) bool { return u.Type == t.Type }) {
			return d.invalid(path+"."+t.Type, "want each type once, and one ticket at least")
		}
		places += int64(t.Quantity)
	}

	if len(party) > 0 && places != int64(d.req.BestAvailable.Quantity) {
		return d.invalid(path, "want as many as the quantity")
	}
	return CodeOK
}

// nameParty assigns the ticket types of a best-available request to the seats that were chosen. It hands the types out
// in the order of the price list: to accessible seats first, and then in the order of the answer.
//
// For example, the price list has "adult" before "child", and the party is two children and one adult. Of the seats
// only A-3 is accessible. So the adult gets A-3, and the children get.
func (m *Map) nameParty(r *Request, p *picks) {
	if !r.namesFares() {
		return
	}

	// choose has put the seats in front of the whole tables, so their fares go in front, too.
	seats := p.seats
	p.named = slices.Insert(p.named, 0, make([]Fare, seats)...)

	// order lists the indexes of the seats, the accessible ones first.
	order := make([]int, seats)
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int {
		return cmp.Compare(m.plan.flags[p.slots[j]]&SeatAccessible, m.plan.flags[p.slots[i]]&SeatAccessible)
	})

	// Each type, in the order of the price list, takes its seats from the front of order.
	b := &m.books[m.newestBook()]
	party := slices.Clone(r.BoxOffice.PartyTypes)
	slices.SortFunc(party, func(t, u TypeQuantity) int {
		return cmp.Compare(b.typeNumber(t.Type), b.typeNumber(u.Type))
	})
	for _, t := range party {
		for _, i := range order[:t.Quantity] {
			p.named[i].Type = t.Type
		}
		order = order[t.Quantity:]
	}
}

// numberFares writes the number of each picked place's fare into p. It adds new fares to the event's table, which
// changes the state. So it must not be called before all checks have passed.
func (m *Map) numberFares(r *Request, p *picks, book uint16) {
	// Without live prices and named fares, every place has the default fare, 0.
	if m.live == nil && !r.namesFares() {
		return
	}

	// Most parties have one fare, which is then looked up only once.
	var last keptFare
	var lastNumber uint16
	m.eachPickedFare(p, book, func(fare keptFare, number *uint16) {
		if fare != last {
			last = fare
			lastNumber = m.fareNumber(fare)
		}
		*number = lastNumber
	})
}

// eachPickedFare calls visit for each slot, area and fareChange in p, with the fare that the place would have in a
// hold, and the field of p that is to store the fare's number. liveprices.go explains what such a keptFare has.
func (m *Map) eachPickedFare(p *picks, book uint16, visit func(fare keptFare, number *uint16)) {
	p.fares = append(p.fares[:0], make([]uint16, len(p.slots))...) // one zero for each slot
	var fare keptFare
	for i, slot := range p.slots {
		// A slot has the fare of the slot before, unless fares are named or their categories differ.
		if i == 0 || len(p.named) > 0 || !m.plan.sameCategories(slot, p.slots[i-1]) {
			fare = m.joiningFare(book, slot, p.namedAt(i))
		}
		visit(fare, &p.fares[i])
	}

	for i := range p.areas {
		a := &p.areas[i]
		visit(m.joiningFare(book, m.plan.areaPlace(a.area), a.named), &a.fare)
	}
	for i := range p.fareChanges { // places that the hold keeps with another fare
		visit(m.changedFare(book, &p.fareChanges[i]), &p.fareChanges[i].fare)
	}
}

// plainest returns a fare in the form in which it is stored and compared: the first ticket type is written as "".
func (b *priceBook) plainest(fare Fare) Fare {
	if b.typeNumber(fare.Type) == 0 {
		fare.Type = ""
	}
	return fare
}
