package seatmap

import (
	"cmp"
	"fmt"
	"slices"
)

// The model's part about ticket types. A fare in it always names its type, unless the event has no types.

func fareOf(fares []Fare, i int) Fare {
	if i >= 0 && i < len(fares) {
		return fares[i]
	}
	return Fare{}
}

func (b *modelBook) fare(f Fare) Fare { return Fare{cmp.Or(f.Type, b.first), f.Price} }

func (b *modelBook) price(f Fare, category string) int64 {
	if f.Price.Said() {
		return f.Price.Units()
	}
	return b.prices[[2]string{b.fare(f).Type, category}]
}

// faresOf returns the part of a request that names fares.
func faresOf(req *Request) *BoxOfficeRequest {
	if req.BoxOffice == nil {
		return &BoxOfficeRequest{}
	}
	return req.BoxOffice
}

// joinSeats gives a hold seats and tables.
func (h *modelHold) joinSeats(s *Selection, b *BoxOfficeRequest) {
	fares := map[string]Fare{}
	for label, fare := range h.fares {
		fares[label] = fare
	}
	for i, label := range s.Seats {
		fares[label] = h.book.fare(fareOf(b.SeatFares, i))
	}
	for i, key := range s.Tables {
		fares[key] = h.book.fare(fareOf(b.TableFares, i))
	}
	h.fares, h.seats, h.tables = fares, slices.Concat(h.seats, s.Seats), slices.Concat(h.tables, s.Tables)
}

func (h *modelHold) joinArea(a modelArea) {
	h.areas = slices.Clone(h.areas)
	at := slices.IndexFunc(h.areas, func(b modelArea) bool { return a.area == b.area && a.in == b.in && a.fare == b.fare })
	if at < 0 {
		h.areas = append(h.areas, a)
	} else {
		h.areas[at].quantity += a.quantity
	}
}

// leaveArea takes places away and lists what they were.
func (h *modelHold) leaveArea(area string, quantity int32, ticketType string) (cut []modelArea) {
	h.areas, cut = cutAreas(h.areas, []modelArea{{area: area, quantity: quantity, fare: Fare{Type: ticketType}}})
	return cut
}

// has returns how many places of an area a hold has, of a ticket type or of all.
func (h *modelHold) has(area, ticketType string) (places int32) {
	for _, a := range h.areas {
		if a.area == area && (ticketType == "" || a.fare.Type == ticketType) {
			places += a.quantity
		}
	}
	return places
}

// leaving returns the ticket type that a request names for the i-th area that leaves a hold.
func leaving(req *Request, i int) string {
	b := faresOf(req)
	if req.Op == OpSplit {
		return fareOf(b.AreaFares, i).Type
	}
	if i < len(b.RemovedTypes) {
		return b.RemovedTypes[i]
	}
	return ""
}

// priced returns the total of places for a hold. Only the hold's prices and fees are used.
func (m *model) priced(of *modelHold, s *Selection, b *BoxOfficeRequest) int64 {
	h, book := &modelHold{book: of.book, noOrderFee: of.noOrderFee, state: HoldHeld}, of.book
	h.joinSeats(s, b)
	for i, a := range s.Areas {
		h.joinArea(modelArea{area: a.Area, quantity: a.Quantity, fare: book.fare(fareOf(b.AreaFares, i))})
	}
	return m.shown(h).Total
}

// mismatch refuses a total that differs from the expected total.
func mismatch(req *Request, total int64) (Answer, bool) {
	if expected := faresOf(req).ExpectedTotal; !expected.Said() || expected.Units() == total {
		return Answer{}, false
	}
	return Answer{Code: CodeTotalMismatch, Total: total, Reason: fmt.Sprintf("It costs %d minor units in all.", total)}, true
}

// badFares refuses ticket types and prices that a request may not name.
func (m *model) badFares(req *Request, book *modelBook, prefix string) (Answer, bool) {
	b := faresOf(req)
	bad := func(field, reason string) (Answer, bool) {
		return Answer{Code: CodeInvalid, Field: field, Reason: reason}, true
	}
	known := func(fare Fare, at string) (Answer, bool) {
		i := slices.IndexFunc(book.types, func(t TicketType) bool { return t.Key == fare.Type })
		switch {
		case fare.Type != "" && i < 0:
			return bad(at+".type", "is no ticket type of the price list")
		case i >= 0 && book.types[i].BoxOfficeOnly && !overrides(req):
			return bad(at+".type", "is for the box office: it needs override")
		case fare.Price.Said() && !overrides(req):
			return bad(at+".price", "a price of its own needs override")
		}
		return Answer{}, false
	}
	for part, fares := range [][]Fare{b.SeatFares, b.TableFares, b.AreaFares} {
		for i, fare := range fares {
			if refusal, found := known(fare, fmt.Sprintf("%s%s[%d]", prefix, []string{"seats", "tables", "areas"}[part], i)); found {
				return refusal, true
			}
		}
	}
	for i, a := range req.Add.Areas {
		for k, earlier := range req.Add.Areas[:i] {
			if a.Area == earlier.Area && book.fare(fareOf(b.AreaFares, i)) == book.fare(fareOf(b.AreaFares, k)) {
				return bad(fmt.Sprintf("%sareas[%d]", prefix, i), "named twice")
			}
		}
	}
	places := int32(0)
	for _, t := range b.PartyTypes {
		if refusal, found := known(Fare{Type: t.Type}, "best_available.types."+t.Type); found {
			return refusal, true
		}
		places += t.Quantity
	}
	if len(b.PartyTypes) > 0 && places != req.BestAvailable.Quantity {
		return bad("best_available.types", "want as many as the quantity")
	}
	return Answer{}, false
}

// party gives the seats that were chosen for a best-available request their types.
func (m *model) party(req *Request, seats []string) []Fare {
	var types []string
	for _, t := range m.book.types {
		for _, wanted := range faresOf(req).PartyTypes {
			for range wanted.Quantity * int32(octetOf(wanted.Type == t.Key)) {
				types = append(types, t.Key)
			}
		}
	}
	fares := make([]Fare, len(seats))
	for _, accessible := range []bool{true, false} {
		for i, label := range seats {
			if len(types) > 0 && m.accessible(label) == accessible {
				fares[i].Type, types = types[0], types[1:]
			}
		}
	}
	return fares
}

func (m *model) accessible(label string) bool {
	for _, r := range m.spec.Rows {
		for _, s := range r.Seats {
			if s.Label == label {
				return s.Flags&SeatAccessible != 0
			}
		}
	}
	return false
}

// swapsAreas reports whether places of an area that are added replace places that are removed.
func (h *modelHold) swapsAreas(req *Request, add, remove int) bool {
	b := faresOf(req)
	if req.Add.Areas[add].Area != req.Remove.Areas[remove].Area || remove >= len(b.RemovedTypes) || b.RemovedTypes[remove] == "" {
		return false
	}
	return b.RemovedTypes[remove] != h.book.fare(fareOf(b.AreaFares, add)).Type
}

// swapped applies the pure changes of fares to a copy of the hold, and returns the rest of the change.
func (m *model) swapped(req *Request, h *modelHold) (kept modelHold, rest Request) {
	kept, rest = *h, *req
	b := *faresOf(req)
	kept.fares = map[string]Fare{}
	for label, fare := range h.fares {
		kept.fares[label] = fare
	}
	sift := func(labels []string, fares []Fare) (other []string, othersFares []Fare) {
		for i, label := range labels {
			if m.owner[label] == h.id && m.status[label] != "" {
				kept.fares[label] = h.book.fare(fareOf(fares, i))
				continue
			}
			other, othersFares = append(other, label), append(othersFares, fareOf(fares, i))
		}
		return other, othersFares
	}
	rest.Add.Seats, b.SeatFares = sift(req.Add.Seats, b.SeatFares)
	rest.Add.Tables, b.TableFares = sift(req.Add.Tables, b.TableFares)
	rest.Add.Areas, rest.Remove.Areas = slices.Clone(req.Add.Areas), slices.Clone(req.Remove.Areas)
	for i := range rest.Add.Areas {
		for k := range rest.Remove.Areas {
			if !h.swapsAreas(req, i, k) {
				continue
			}
			a, r := &rest.Add.Areas[i], &rest.Remove.Areas[k]
			quantity := min(a.Quantity, r.Quantity)
			for _, cut := range kept.leaveArea(a.Area, quantity, b.RemovedTypes[k]) {
				cut.fare = h.book.fare(fareOf(b.AreaFares, i))
				kept.joinArea(cut)
			}
			a.Quantity, r.Quantity = a.Quantity-quantity, r.Quantity-quantity
		}
	}
	rest.BoxOffice = &b
	return kept, rest
}

// nameFares names ticket types and prices for some places of a random request.
func (h *history) nameFares(req *Request) {
	book := h.model.book
	if hold := h.model.holds[req.ID]; req.Op == OpChange && hold != nil {
		book = hold.book
		if len(book.types) > 0 && h.d.IntN(2) == 0 {
			h.swap(req, hold)
			return
		}
	}
	types := []string{"", "senior"}
	for _, t := range book.types {
		types = append(types, t.Key, t.Key, t.Key)
	}
	one := func() string {
		return types[max(h.d.IntN(len(types)), min(h.d.IntN(8), 1)*(len(types)-1-h.d.IntN(len(types))))]
	}
	some := func(n int) (fares []Fare) {
		for range min(n, h.d.IntN(4)) {
			fare := Fare{Type: one()}
			if h.d.IntN(10) == 0 {
				fare.Price = AmountOf(int64(h.d.IntN(3)))
			}
			fares = append(fares, fare)
		}
		return fares
	}
	b := req.WithBoxOffice()
	b.SeatFares, b.TableFares, b.AreaFares = some(len(req.Add.Seats)), some(len(req.Add.Tables)), some(len(req.Add.Areas))
	for range req.Remove.Areas {
		b.RemovedTypes = append(b.RemovedTypes, one())
	}
	if party := req.BestAvailable.Quantity; party > 0 && len(book.types) > 0 && h.d.IntN(3) > 0 {
		b.PartyTypes = []TypeQuantity{{book.types[len(book.types)-1].Key, 1}}
		if party > 1 {
			b.PartyTypes = append(b.PartyTypes, TypeQuantity{book.types[0].Key, party - 1})
		}
	}
}

// swap changes the fares of a hold's places, and may add a place.
func (h *history) swap(req *Request, hold *modelHold) {
	types := hold.book.types
	one := func() string { return types[h.d.IntN(len(types))].Key }
	b := req.WithBoxOffice()
	req.Add, req.Remove, b.Override = Selection{}, Selection{}, true
	for _, label := range hold.seats {
		req.Add.Seats, b.SeatFares = append(req.Add.Seats, label), append(b.SeatFares, Fare{Type: one()})
	}
	if slots := h.model.slots; len(slots) > 0 && h.d.IntN(3) == 0 {
		req.Add.Seats = append(req.Add.Seats, slots[h.d.IntN(len(slots))])
	}
	for _, key := range hold.tables {
		req.Add.Tables, b.TableFares = append(req.Add.Tables, key), append(b.TableFares, Fare{Type: one(), Price: Amount(h.d.IntN(3))})
	}
	for _, a := range hold.areas {
		req.Remove.Areas = append(req.Remove.Areas, AreaQuantity{a.area, 1 + int32(h.d.IntN(int(a.quantity)))})
		b.RemovedTypes = append(b.RemovedTypes, a.fare.Type)
		req.Add.Areas = append(req.Add.Areas, AreaQuantity{a.area, 1 + int32(h.d.IntN(4))})
		b.AreaFares = append(b.AreaFares, Fare{Type: one()})
	}
}

// expect expects a total, mostly the right one.
func (h *history) expect(req *Request) {
	total := int64(h.d.IntN(3))
	if hold := h.model.holds[req.ID]; hold != nil && h.d.IntN(4) > 0 {
		total = h.model.shown(hold.confirmedBy(req)).Total
	}
	req.WithBoxOffice().ExpectedTotal = AmountOf(total)
}
