package seatmap

import (
	"slices"

	"github.com/parterre/parterre/actors/feature"
)

// Unicode can write a name in several forms: "é" is one character or two. To respell a request is to replace its names
// with the forms that the event uses (spelling.go).
//
// Operations look names up exactly. Only if one of them refuses a request is the request respelled and decided again,
// so exact names cost nothing more. Two forms of one name then count as the same name. The request keeps its key and
// fingerprint. Respelling works on copies, since the log's request must never change.

// respell replaces the decision's request if the event has one of its names in another form, and reports that.
func (m *Map) respell(d *decision) bool {
	if m.level < feature.UnicodeForms {
		return false
	}
	if d.req.Op == OpCategorize && m.hasTooManyForms(d.req) {
		return false
	}

	s := &respelling{}
	p := m.plan
	r := *d.req
	s.selection(&r.Add, p)
	s.selection(&r.Remove, p)
	s.keys(&r.BestAvailable.Categories, p.categoryKeys())
	s.keys(&r.BestAvailable.Sections, p.sectionKeys())
	if r.Patch != nil {
		r.Patch = &ConfigPatch{Set: r.Patch.Set, Config: s.config(r.Patch.Config, p)}
	}
	if r.BoxOffice != nil {
		r.BoxOffice = s.boxOffice(m, &r)
	}
	if !s.changed {
		return false
	}

	// The second decision must not see the texts of the first refusal.
	clear(d.ans.Labels) // these strings may belong to the request
	d.ans.Labels = d.ans.Labels[:0]
	d.ans.Field = ""
	d.ans.Reason = ""
	d.req = new(r)
	return true
}

// maxRespelledBytes bounds the names that OpCategorize, which gives places another category, may look up in their other
// forms. Such a look-up is slow.
const maxRespelledBytes = 32 << 10

// hasTooManyForms reports whether the filter and the unknown names of an OpCategorize request exceed maxRespelledBytes.
// Each area counts as a name of the greatest length.
func (m *Map) hasTooManyForms(r *Request) bool {
	const bytesPerName = 16 // the fixed cost of a look-up
	bytes := len(r.Add.Areas) * MaxLabelBytes
	if patch := r.boxOffice().Category; patch != nil && patch.AddWhere != nil {
		w := patch.AddWhere
		for _, name := range slices.Concat(w.Sections, w.Categories, w.Rows, w.Areas) {
			bytes += bytesPerName + len(name)
		}
	}

	for _, labels := range [...][]string{r.Add.Seats, r.Add.Tables} {
		for i := 0; i < len(labels) && bytes <= maxRespelledBytes; i++ {
			if _, exact := m.plan.name(labels[i]); !exact {
				bytes += bytesPerName + len(labels[i])
			}
		}
	}
	return bytes > maxRespelledBytes
}

// SpellConfig returns settings with the categories of their prices as the chart writes them.
func (p *Plan) SpellConfig(c Config) Config { return new(respelling).config(c, p) }

// respelling rewrites names in copies of the lists that hold them. changed says that some name was rewritten.
type respelling struct{ changed bool }

// respellEach replaces a list with a copy if the name of an element has another spelling. name returns where an element
// has its name.
func respellEach[T any](s *respelling, list *[]T, name func(*T) *string, spell func(string) string) {
	copied := false
	for i := range *list {
		text := *name(&(*list)[i])
		if spelled := spell(text); spelled != text {
			if !copied {
				*list = slices.Clone(*list)
				copied = true
				s.changed = true
			}
			*name(&(*list)[i]) = spelled
		}
	}
}

// Each of these functions returns where an element has its name. They are passed to respellEach as its parameter name.

func itself(text *string) *string { return text }
func swapFrom(s *Swap) *string    { return &s.From }
func swapTo(s *Swap) *string      { return &s.To }
func fareType(f *Fare) *string    { return &f.Type }

func (s *respelling) keys(list *[]string, known keyList) {
	respellEach(s, list, itself, known.speller())
}

func (s *respelling) selection(places *Selection, p *Plan) {
	respellEach(s, &places.Seats, itself, p.Spell)
	respellEach(s, &places.Tables, itself, p.Spell)
	respellEach(s, &places.Areas, func(a *AreaQuantity) *string { return &a.Area }, p.Spell)
}

func (s *respelling) prices(list *[]CategoryPrice, spell func(string) string) {
	respellEach(s, list, func(p *CategoryPrice) *string { return &p.Category }, spell)
}

func (s *respelling) config(c Config, p *Plan) Config {
	category := p.categoryKeys().speller()
	s.prices(&c.Prices, category)
	c.TicketTypes = slices.Clone(c.TicketTypes)
	for i := range c.TicketTypes {
		s.prices(&c.TicketTypes[i].Prices, category)
	}
	return c
}

// boxOffice returns a respelled copy of r.BoxOffice.
func (s *respelling) boxOffice(m *Map, r *Request) *BoxOfficeRequest {
	b := *r.BoxOffice
	p := m.plan
	respellEach(s, &b.Swap, swapFrom, p.Spell)
	respellEach(s, &b.Swap, swapTo, p.Spell)
	respellEach(s, &b.Replace, func(r *Replacement) *string { return &r.Seat }, p.Spell)

	if b.Allotment != nil {
		patch := *b.Allotment
		patch.AddWhere = s.where(patch.AddWhere, p)
		patch.RemoveWhere = s.where(patch.RemoveWhere, p)
		b.Allotment = &patch
	}
	if b.Category != nil {
		key := []string{b.Category.Key} // keys needs a list
		s.keys(&key, p.categoryKeys())
		b.Category = &CategoryPatch{Key: key[0], AddWhere: s.where(b.Category.AddWhere, p)}
	}

	offered, held := m.ticketTypesFor(r)
	ticketType := offered.speller()
	respellEach(s, &b.SeatFares, fareType, ticketType)
	respellEach(s, &b.TableFares, fareType, ticketType)
	respellEach(s, &b.AreaFares, fareType, ticketType)
	respellEach(s, &b.PartyTypes, func(t *TypeQuantity) *string { return &t.Type }, ticketType)
	respellEach(s, &b.Replace, func(r *Replacement) *string { return &r.Type }, ticketType)
	s.keys(&b.RemovedTypes, held)
	return &b
}

// ticketTypesFor returns the lists in which a request's operation will look ticket types up: offered for the places
// that it takes, and held for those that it removes.
func (m *Map) ticketTypesFor(r *Request) (offered, held keyList) {
	offered = m.books[m.newestBook()].typeKeys()
	number, ok := m.findNamed(r)
	if !ok {
		return offered, keyList{}
	}

	h := m.holds.at(number)
	held = m.heldTypes(h)
	switch r.Op {
	case OpChange: // a change takes types from the price list that is offered to this hold
		offered = m.books[m.offeredBook(h)].typeKeys()
	case OpSplit: // a split can only name types that the hold has
		offered = held
	}
	return offered, held
}

// where returns a respelled copy of a filter of places.
func (s *respelling) where(filter *Where, p *Plan) *Where {
	if filter == nil {
		return nil
	}

	w := *filter
	s.keys(&w.Sections, p.sectionKeys())
	s.keys(&w.Categories, p.categoryKeys())
	s.keys(&w.Rows, keyList{count: len(p.rows), key: p.rowName})
	respellEach(s, &w.Areas, itself, p.Spell)
	return &w
}

// respellMove replaces a move's request with one that has each place as its chart writes it. Unlike respell, it is
// called before the decision: a move drops a place that the other chart lacks, so no refusal would show the wrong form.
func (m *Map) respellMove(d *decision) {
	b := d.req.boxOffice()
	if m.level < feature.UnicodeForms || b.Move == nil || b.Move.To == nil {
		return
	}

	s := &respelling{}
	moveReq := *b.Move
	respellEach(s, &moveReq.Places, swapFrom, m.plan.Spell)
	respellEach(s, &moveReq.Places, swapTo, moveReq.To.Spell)
	moveReq.Places = slices.Concat(moveReq.Places, m.inOtherForm(&moveReq))

	r := *d.req
	b.Move = &moveReq
	r.BoxOffice = &b
	d.req = &r
}

// inOtherForm returns a renaming for each place that the other chart writes in another Unicode form, unless the move
// names the place itself. A new name voids a ticket, so sold places are included only if the move may reseat orders
// (BestAvailable).
func (m *Map) inOtherForm(moveReq *MoveRequest) (renamed []Swap) {
	named := make(map[string]bool, len(moveReq.Places))
	for _, p := range moveReq.Places {
		named[p.From] = true
	}

	oldPlan := m.plan
	for place := range uint32(oldPlan.slots + len(oldPlan.areas)) {
		oldName := oldPlan.nameText(place)
		newName := moveReq.To.Spell(oldName)
		if newName == oldName || named[oldName] {
			continue
		}
		if oldPlan.Spell(newName) != oldName { // the old chart would not read the new name as this very place
			continue
		}
		if _, exists := moveReq.To.place(newName); exists && (moveReq.BestAvailable || !m.isSold(place)) {
			renamed = append(renamed, Swap{From: oldName, To: newName})
		}
	}
	return renamed
}

// isSold reports whether a slot is sold, or any place of an area.
func (m *Map) isSold(place uint32) bool {
	if !m.plan.isSlot(place) {
		return m.areas.At(m.plan.areaIndex(place)).Sold > 0
	}
	return *m.status.At(place) == StatusSold
}
