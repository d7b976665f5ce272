package seatmap

import (
	"slices"
	"unicode/utf8"
)

// This file finds the event's own spelling of a name that a request writes in another Unicode form: "é" is one
// character, or decomposed into "e" and an accent. Two texts are forms of one name if their decompositions are equal.
//
// A text means the name that it equals, or else the only name of which it is a form. Any other text is left as it is,
// and so stays unknown. A variable called name is a number in the plan's index of names: slots first, then areas, then
// tables.

// Spell returns the label of a seat, or the key of a table or area, as the chart writes it.
func (p *Plan) Spell(text string) string {
	// Decomposing is slow, so it is skipped where no name can match. An ASCII text is its own decomposition, so it can
	// only be another form of a name in p.composed.
	canOnlyBeExact := p.composed.Len() == 0 && isASCII(text)
	if canOnlyBeExact || isLonger(text, p.longestForm) {
		return text
	}

	if _, exact := p.name(text); exact {
		return text
	}
	if name, forms := p.withForm(decompose(text)); forms == 1 {
		return p.nameText(name)
	}
	return text
}

// isLonger reports whether a text has more than a number of characters. It stops counting there, so a very long text
// costs no more time.
func isLonger(text string, characters int) bool {
	for range text {
		characters--
		if characters < 0 {
			return true
		}
	}
	return false
}

// withForm counts the names that decompose to a given text, and returns one of them.
func (p *Plan) withForm(decomposed string) (name uint32, count int) {
	// A name that is its own decomposition is not in p.composed.
	name, ok := p.name(decomposed)
	if ok {
		count = 1
	}

	// The index yields candidates by hash, so each is compared.
	for at := p.composed.Start(hashText(decomposed)); ; {
		other, ok := p.composed.Next(&at)
		if !ok {
			return name, count
		}
		if decompose(p.nameText(other)) == decomposed {
			name = other
			count++
		}
	}
}

// indexForms fills Plan.composed, the index of the names that differ from their decomposition, and Plan.longestForm.
func (c *compiler) indexForms() error {
	p := c.plan
	type entry struct {
		hash uint64
		name uint32
	}

	var entries []entry
	for name := range uint32(p.slots + len(p.areas) + len(p.tables)) {
		if table := int(name) - p.slots - len(p.areas); table >= 0 && p.tables[table].whole {
			continue // its key is the label of a slot
		}
		text := p.nameText(name)
		decomposed := decompose(text)
		p.longestForm = max(p.longestForm, utf8.RuneCountInString(decomposed))
		if decomposed != text {
			entries = append(entries, entry{hashText(decomposed), name})
		}
	}

	// The entries were gathered first, since the index needs its size in advance.
	p.composed.Reserve(len(entries))
	for _, e := range entries {
		p.composed.Insert(e.hash, e.name, nil) // nil: the index has room, and need not be rebuilt
	}
	return nil
}

// keyList is a list of keys that are not in the plan's index of names, such as the sections of a chart.
type keyList struct {
	count int
	key   func(i int) string
}

// speller returns a function that returns a text as the list writes it. Its first call indexes the list.
func (l keyList) speller() func(string) string {
	var exact map[string]bool
	var byForm map[string][]string
	var longestForm int
	return func(text string) string {
		if exact == nil {
			exact, byForm, longestForm = l.index()
		}

		if isLonger(text, longestForm) || exact[text] {
			return text
		}
		if forms := byForm[decompose(text)]; len(forms) == 1 {
			return forms[0]
		}
		return text
	}
}

// index returns the set of the keys, the keys by their decomposition, and the number of characters in the longest
// decomposition.
func (l keyList) index() (exact map[string]bool, byForm map[string][]string, longestForm int) {
	exact = map[string]bool{}
	byForm = map[string][]string{}
	for i := range l.count {
		if key := l.key(i); !exact[key] {
			form := decompose(key)
			exact[key] = true
			byForm[form] = append(byForm[form], key)
			longestForm = max(longestForm, utf8.RuneCountInString(form))
		}
	}
	return exact, byForm, longestForm
}

func (p *Plan) categoryKeys() keyList {
	return keyList{len(p.categories), func(i int) string { return p.categories[i].Key }}
}

func (p *Plan) sectionKeys() keyList {
	return keyList{len(p.sections), func(i int) string { return p.sections[i].Key }}
}

func (b *priceBook) typeKeys() keyList { return keyList{len(b.types), b.typeKey} }

// heldTypes returns the ticket types of a hold's places in areas. An order may have them from several price lists.
func (m *Map) heldTypes(h *hold) keyList {
	var types []string
	for i := h.firstClaim; i != none; i = m.claims.at(i).next {
		if held := m.ticketTypeIn(h.book, m.claims.at(i).fare); !slices.Contains(types, held) {
			types = append(types, held)
		}
	}
	return keyList{len(types), func(i int) string { return types[i] }}
}
