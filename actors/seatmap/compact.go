package seatmap

import "github.com/parterre/parterre/actors/pages"

// This file frees the memory of dropped strings, such as the names of former buyers (arena.go).

// compact moves the live strings into a new arena. It must visit every field that holds a text: checkText lists the
// same fields.
func (m *Map) compact() {
	old := m.text
	m.text = arena{}

	for i := range m.buyers.high {
		if b := m.buyers.at(i); b.holds > 0 {
			b = m.buyers.edit(i)
			b.name = m.text.put(old.get(b.name))
			b.account = m.text.put(old.get(b.account))
		}
	}

	for i := range m.holds.high {
		if h := m.holds.at(i); h.state != 0 && h.reference != 0 {
			m.holds.edit(i).reference = m.text.put(old.get(h.reference))
		}
	}

	for i := range m.metadata.length {
		if packed := *m.metadata.texts.At(i); packed != 0 {
			*m.metadata.texts.Edit(i) = m.text.put(old.get(packed))
		}
	}

	m.eachCheckIn(func(_ uint64, number uint32) {
		record := m.inside.records.edit(number)
		record.gate = m.text.put(old.get(record.gate))
	})

	// Only refusals have texts. The third queue of receipts, m.changes, has only successes.
	for _, q := range []*pages.Queue[receipt]{&m.kept.records, &m.recent.records} {
		for number := q.Head; number < q.Tail; number++ {
			if r := q.At(number); r.code != CodeOK {
				q.Edit(number).epochOrTexts = uint32(m.text.put(old.get(r.refusalTexts())))
			}
		}
	}
}
