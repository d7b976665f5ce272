package seatmap

// This file has Where, the filter with which a request selects places for an allotment or for a category.

// Where selects the seats and whole tables that match all its conditions, and all places of Areas. An empty list is
// ignored. Areas without a condition select no seats.
type Where struct {
	Sections   []string
	Categories []string
	Rows       []string // "A-1" is row 1 of section A
	Accessible bool     // only accessible seats, and those of companions
	Areas      []string // since feature.WholeAreas
}

// namesAreasOnly reports whether w names areas and has no condition for seats.
func (w *Where) namesAreasOnly() bool {
	return len(w.Areas) > 0 && len(w.Sections)+len(w.Categories)+len(w.Rows) == 0 && !w.Accessible
}

// matcher returns a function that reports whether a slot matches w, or nil if w has no condition for seats. prefix
// begins the name of the field that a refusal reports.
func (m *Map) matcher(d *decision, w *Where, prefix string) (matches func(slot uint32) bool, code Code) {
	if w == nil || w.namesAreasOnly() {
		return nil, CodeOK
	}

	p := m.plan
	categoryKey := func(i int) string { return p.categories[i].Key }
	sectionKey := func(i int) string { return p.sections[i].Key }
	categories, code := markNamed(d, w.Categories, len(p.categories), categoryKey, prefix+"where.categories")
	if code != CodeOK {
		return nil, code
	}
	sections, code := markNamed(d, w.Sections, len(p.sections), sectionKey, prefix+"where.sections")
	if code != CodeOK {
		return nil, code
	}
	rows, code := markNamed(d, w.Rows, len(p.rows), p.rowName, prefix+"where.rows")
	if code != CodeOK {
		return nil, code
	}

	return func(slot uint32) bool {
		row := p.group[slot] // the numbers of tables come after those of all rows
		section := p.SectionOf(slot)
		inCategories := categories == nil || categories[p.category[slot]]
		inSections := sections == nil || (section >= 0 && sections[section])
		inRows := rows == nil || (row < uint32(len(rows)) && rows[row])
		isAccessible := p.flags[slot]&(SeatAccessible|SeatCompanion) != 0
		return inCategories && inSections && inRows && (isAccessible || !w.Accessible)
	}, CodeOK
}

// wholeAreas returns, for each area of the plan, whether w names it. It returns nil if w names no area. prefix begins
// the name of the field that a refusal reports.
func (m *Map) wholeAreas(d *decision, w *Where, prefix string) (marks []bool, code Code) {
	if w == nil {
		return nil, CodeOK
	}
	key := func(i int) string { return m.plan.areas[i].Key }
	return markNamed(d, w.Areas, len(m.plan.areas), key, prefix+"where.areas")
}

// markNamed marks which of count items are named, and refuses a name that no item has. It returns nil if names is
// empty, which means no filter. list is the request's field that has the names.
func markNamed(d *decision, names []string, count int, keyOf func(int) string, list string) (marks []bool, code Code) {
	if len(names) == 0 {
		return nil, CodeOK
	}

	found := make(map[string]bool, len(names))
	for _, name := range names {
		found[name] = false
	}

	marks = make([]bool, count)
	for i := range marks {
		key := keyOf(i)
		if _, named := found[key]; named {
			marks[i] = true
			found[key] = true
		}
	}

	for i, name := range names {
		if !found[name] {
			return nil, d.invalid(field(list, "", i), "the chart has none of that name")
		}
	}
	return marks, CodeOK
}

// rowName returns the prefix of the labels of a row's seats.
func (p *Plan) rowName(row int) string {
	key := p.rowKey.at(uint32(row))
	section := p.rows[row].section
	if section < 0 || p.sections[section].Key == "" {
		return key
	}
	return p.sections[section].Key + "-" + key
}
