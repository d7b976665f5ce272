package seatmap

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// This file compiles a PlanSpec into a Plan: it checks the chart, numbers its seats and whole tables as slots, and
// builds the indexes of names. Each slot appends one entry to plan.category, so the length of that list is the next
// slot. A group is here a row, or a table that is sold by seat.

// These bound a category's colour, which the seat map only carries along. A character has up to 4 bytes in UTF-8.
const (
	maxColorChars = 64
	maxColorBytes = 4 * maxColorChars
)

// NewPlan compiles a chart. Labels, area keys and table keys share one name space. A chart that breaks a rule or a
// limit causes an error that wraps ErrBadPlan.
func NewPlan(spec *PlanSpec) (*Plan, error) {
	c := compiler{spec: spec, plan: &Plan{}}
	// The sequence of the steps matters. It numbers the slots: the rows' seats come before those of tables. And the
	// last two steps build indexes, which need all names.
	steps := []func() error{c.categoriesAndSections, c.rows, c.order, c.tables, c.areas, c.names, c.indexForms}
	for _, step := range steps {
		if err := step(); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrBadPlan, err)
		}
	}

	c.plan.drawn = c.plan.category    // no seat has been put into another category yet
	c.plan.layout = newLayout(c.plan) // the rows, prepared for best available
	c.plan.seal()                     // computes the plan's hash
	return c.plan, nil
}

// compiler holds the state while one plan is compiled.
type compiler struct {
	spec   *PlanSpec
	plan   *Plan
	labels textsBuilder
	chairs int // all chairs, those at whole tables counted
}

// fits reports whether a text has at most chars characters, like FitsChars. It also records if the text has more than
// chars bytes, since such a plan needs feature.LongTexts.
func (c *compiler) fits(s string, chars int) bool {
	c.plan.long = c.plan.long || len(s) > chars
	return FitsChars(s, chars)
}

// categoriesAndSections checks the lengths of the chart's lists, and copies its categories and sections. Here and
// below, strings are cloned so that the plan does not keep the memory of its source alive.
func (c *compiler) categoriesAndSections() error {
	spec := c.spec
	p := c.plan
	if len(spec.Categories) > MaxCategories || len(spec.Sections) > MaxSections || len(spec.Rows) > MaxRows ||
		len(spec.Tables) > MaxTables || len(spec.Areas) > MaxAreas {
		return fmt.Errorf("more than %d categories, %d sections, %d rows, %d tables or %d areas",
			MaxCategories, MaxSections, MaxRows, MaxTables, MaxAreas)
	}

	seen := make(map[string]bool, len(spec.Categories))
	for i, category := range spec.Categories {
		if category.Key == "" || !c.fits(category.Key, MaxLabelChars) || seen[category.Key] ||
			!c.fits(category.Name, MaxNameChars) || !c.fits(category.Color, maxColorChars) {
			return fmt.Errorf("category %d: its key must be unique and have 1-%d characters, its name at most %d",
				i, MaxLabelChars, MaxNameChars)
		}

		seen[category.Key] = true
		p.categories = append(p.categories, CategorySpec{
			Key: strings.Clone(category.Key), Name: strings.Clone(category.Name), Color: strings.Clone(category.Color),
		})
	}

	for i, section := range spec.Sections {
		if !c.fits(section.Key, MaxLabelChars) || !c.fits(section.Name, MaxNameChars) {
			return fmt.Errorf("section %d: key or name is too long", i)
		}
		p.sections = append(p.sections, SectionSpec{Key: strings.Clone(section.Key), Name: strings.Clone(section.Name)})
	}
	return nil
}

// rows appends the seats of the rows as the first slots.
func (c *compiler) rows() error {
	var keys textsBuilder
	for i := range c.spec.Rows {
		r := &c.spec.Rows[i]
		// The section -1 means that the row is in no section.
		if r.Section < -1 || r.Section >= len(c.spec.Sections) || !c.fits(r.Key, MaxLabelChars) {
			return fmt.Errorf("row %d: no such section, or its key is too long", i)
		}

		first := len(c.plan.category)
		if err := c.seats(r.Seats, uint32(i)); err != nil {
			return fmt.Errorf("row %d: %w", i, err)
		}
		c.plan.rows = append(c.plan.rows, row{
			first: uint32(first), count: uint32(len(r.Seats)), section: int32(r.Section),
		})
		keys.add(r.Key)
	}
	c.plan.rowKey = keys.texts()
	return nil
}

// markSoldAlone marks the seats of a row or table that are sold alone by their nature, so they need no free neighbour:
// a wheelchair place, a companion's seat, and a seat with a restricted view among seats with a full view.
func markSoldAlone(row []SeatFlags) {
	restricted := func(i int) bool { return i >= 0 && i < len(row) && row[i]&SeatRestrictedView != 0 }
	for i := range row {
		isLoneRestricted := restricted(i) && !restricted(i-1) && !restricted(i+1)
		if row[i]&(SeatAccessible|SeatCompanion) != 0 || isLoneRestricted {
			row[i] |= soldAlone
		}
	}
}

// order checks and stores spec.Listed, which gives each seat of the rows its position in the API's list of states
// (chart order). Every position must occur exactly once.
func (c *compiler) order() error {
	listed := c.spec.Listed
	if listed == nil {
		return nil
	}

	seen := make([]bool, len(c.plan.category))
	if len(listed) != len(seen) {
		return fmt.Errorf("%d seats of rows, %d numbers in chart order", len(seen), len(listed))
	}

	same := true
	for slot, number := range listed {
		if int(number) >= len(seen) || seen[number] {
			return fmt.Errorf("seat %d: no such number in chart order, or another seat's: %d", slot, number)
		}
		seen[number] = true
		same = same && int(number) == slot
	}

	// If chart order equals the order of the slots, Listed must be nil. Otherwise one plan would have two encodings.
	if same {
		return errors.New("a chart order that says nothing")
	}
	c.plan.listed = slices.Clone(listed)
	return nil
}

// seats appends the seats of a group as slots.
func (c *compiler) seats(seats []SeatSpec, group uint32) error {
	c.chairs += len(seats)
	if c.chairs > MaxSeats {
		return fmt.Errorf("more than %d seats", MaxSeats)
	}

	for i := range seats {
		s := &seats[i]
		if s.Flags&^publicFlags != 0 {
			return fmt.Errorf("seat %q: unknown flags %#x", s.Label, s.Flags)
		}
		flags := s.Flags
		if s.AisleAfter {
			flags |= aisleAfter
		}
		if err := c.slot(s.Label, s.Category, group, s.Rank, flags); err != nil {
			return err
		}
	}

	markSoldAlone(c.plan.flags[len(c.plan.flags)-len(seats):])
	return nil
}

// slot appends one slot: a seat, or a table that is sold whole.
func (c *compiler) slot(label string, category int, group, rank uint32, flags SeatFlags) error {
	if label == "" || !c.fits(label, MaxLabelChars) {
		return fmt.Errorf("label %q: want 1-%d characters", label, MaxLabelChars)
	}
	if category < 0 || category >= len(c.spec.Categories) {
		return fmt.Errorf("%q: no such category: %d", label, category)
	}

	p := c.plan
	c.labels.add(label)
	p.category = append(p.category, uint16(category))
	p.group = append(p.group, group)
	p.rank = append(p.rank, rank)
	p.flags = append(p.flags, flags)
	return nil
}

// tables appends the seats of tables sold by seat, then the tables sold whole.
func (c *compiler) tables() error {
	p := c.plan
	p.tables = make([]table, len(c.spec.Tables))
	// There are two passes over the tables. After the first, all seats have their slots.
	for _, whole := range []bool{false, true} {
		for i := range c.spec.Tables {
			if t := &c.spec.Tables[i]; t.Whole == whole {
				if err := c.table(i, t); err != nil {
					return fmt.Errorf("table %d: %w", i, err)
				}
			}
		}
		if !whole {
			p.seats = len(p.category)
		}
	}
	p.slots = len(p.category)

	var keys textsBuilder
	for i := range c.spec.Tables {
		keys.add(c.spec.Tables[i].Key)
	}
	p.tableKey = keys.texts()
	p.labels = c.labels.texts()
	return nil
}

func (c *compiler) table(i int, t *TableSpec) error {
	if t.Key == "" || !c.fits(t.Key, MaxLabelChars) || t.Category < 0 || t.Category >= len(c.spec.Categories) {
		return fmt.Errorf("its key must have 1-%d characters and its category exist", MaxLabelChars)
	}

	c.plan.tables[i] = table{
		first: uint32(len(c.plan.category)), chairs: uint32(len(t.Seats)), rank: t.Rank,
		category: uint16(t.Category), whole: t.Whole,
	}
	if !t.Whole {
		return c.seats(t.Seats, uint32(len(c.plan.rows)+i)) // tables are numbered as groups after the rows
	}

	c.chairs += len(t.Seats)
	if c.chairs > MaxSeats {
		return fmt.Errorf("more than %d seats", MaxSeats)
	}
	return c.slot(t.Key, t.Category, noGroup, t.Rank, 0) // a whole table has no flags
}

// areas checks and copies the standing areas. They have no slots. The section -1 means that an area is in no section.
func (c *compiler) areas() error {
	for i, a := range c.spec.Areas {
		if a.Key == "" || !c.fits(a.Key, MaxLabelChars) || !c.fits(a.Name, MaxNameChars) ||
			a.Category < 0 || a.Category >= len(c.spec.Categories) ||
			a.Section < -1 || a.Section >= len(c.spec.Sections) || a.Capacity < 1 || a.Capacity > MaxAreaCapacity {
			return fmt.Errorf("area %d (%q): key, category, section or capacity out of bounds", i, a.Key)
		}
		a.Key, a.Name = strings.Clone(a.Key), strings.Clone(a.Name)
		c.plan.areas = append(c.plan.areas, a)
	}
	return nil
}

// names fills the index of names, which numbers the slots first, then the areas, and then the tables. The variable name
// is such a number. The key of a whole table is added only once, as the label of its slot.
func (c *compiler) names() error {
	p := c.plan
	p.names.Reserve(p.slots + len(p.areas) + len(p.tables))
	for name := range uint32(p.slots + len(p.areas)) {
		if !p.addName(name) {
			return fmt.Errorf("two things are called %q", p.nameText(name))
		}
	}

	for i := range p.tables {
		name := uint32(p.slots + len(p.areas) + i)
		if !p.tables[i].whole && !p.addName(name) {
			return fmt.Errorf("two things are called %q", p.nameText(name))
		}
	}
	return nil
}
