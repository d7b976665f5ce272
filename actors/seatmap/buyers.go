package seatmap

import (
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/pages"
)

// Buyers are counted by the places that their holds and orders have together.

func (m *Map) buyerName(number uint32) string {
	if number == none {
		return ""
	}
	return m.text.get(m.buyers.at(number).name)
}

func (m *Map) buyerHash(number uint32) uint64 { return hashText(m.buyerName(number)) }

func (m *Map) findBuyer(name string) (number uint32, ok bool) {
	for at := m.buyerNames.Start(hashText(name)); ; {
		number, ok = m.buyerNames.Next(&at)
		if !ok || m.buyerName(number) == name {
			return number, ok
		}
	}
}

// eachBuyer lists the buyers for the index of their names.
func (m *Map) eachBuyer(place func(hash uint64, number uint32)) {
	for number := range m.buyers.high {
		if m.buyers.at(number).holds > 0 {
			place(m.buyerHash(number), number)
		}
	}
}

// joinBuyer finds or creates a buyer's record and counts one more hold for it. It returns none for an empty name.
func (m *Map) joinBuyer(name string) uint32 {
	if name == "" {
		return none
	}
	number, ok := m.findBuyer(name)
	if ok {
		m.buyers.edit(number).holds++
		return number
	}
	number = m.buyers.take()
	*m.buyers.edit(number) = buyer{name: m.text.put(name), holds: 1}
	m.buyerNames.Insert(hashText(name), number, m.eachBuyer)
	m.sum += m.buyerElement(number)
	return number
}

// leaveBuyer counts one hold fewer for a buyer, and removes the buyer with the last hold.
func (m *Map) leaveBuyer(number uint32) {
	if number == none {
		return
	}
	b := m.buyers.edit(number)
	if b.holds == 1 {
		m.sum -= m.buyerElement(number)
		m.buyerNames.Remove(m.buyerHash(number), number, m.buyerHash)
		m.text.drop(b.name)
		m.buyers.give(number)
		return
	}
	b.holds--
}

// addPlaces counts places of an opened hold, for itself and for its buyer.
func (m *Map) addPlaces(h *hold, places int) {
	h.places = uint16(int(h.places) + places)
	if h.buyer == none {
		return
	}
	b := m.buyers.edit(h.buyer)
	b.places = uint32(int(b.places) + places)
}

// withinLimit reports whether the limits of the event and of the request allow a buyer that many more places.
func (m *Map) withinLimit(r *Request, name string, places int64) bool {
	limit := int64(m.config.PlacesPerBuyer)
	if own := int64(r.Limit); own > 0 && m.level >= feature.BuyerTokens && (limit == 0 || own < limit) {
		limit = own
	}
	if limit == 0 || name == "" || places <= 0 || r.Overrides() {
		return true
	}
	if number, ok := m.findBuyer(name); ok {
		places += int64(m.buyers.at(number).places)
	}
	return places <= limit
}

// compact moves the live strings into a new arena.
func (m *Map) compact() {
	old := m.text
	m.text = arena{}
	for i := range m.buyers.high {
		if b := m.buyers.at(i); b.holds > 0 {
			m.buyers.edit(i).name = m.text.put(old.get(b.name))
		}
	}
	for i := range m.holds.high {
		if h := m.holds.at(i); h.state != 0 && h.reference != 0 {
			m.holds.edit(i).reference = m.text.put(old.get(h.reference))
		}
	}
	for i := range m.metadata.room {
		if packed := *m.metadata.texts.At(i); packed != 0 {
			*m.metadata.texts.Edit(i) = m.text.put(old.get(packed))
		}
	}
	m.eachCheckIn(func(_ uint64, number uint32) {
		record := m.inside.records.edit(number)
		record.gate = m.text.put(old.get(record.gate))
	})
	for _, q := range []*pages.Queue[receipt]{&m.kept.records, &m.recent.records} {
		for number := q.Head; number < q.Tail; number++ {
			if r := q.At(number); r.code != CodeOK {
				q.Edit(number).about = uint32(m.text.put(old.get(text(r.about))))
			}
		}
	}
}
