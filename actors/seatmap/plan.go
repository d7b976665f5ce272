package seatmap

import (
	"crypto/sha256"
	"strings"
	"unicode/utf8"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/pages"
)

// This file declares the Plan, which is a chart in the form that the seat map works with, and the PlanSpec from which
// it is compiled (plancompile.go). Its methods look places up by name or by slot.

// PlanSpec describes a chart to NewPlan, already validated as a drawing (package chart does that) and free of floats.
// Slots are numbered in the order given here: the rows' seats row by row, the seats of tables sold by seat, then the
// tables sold whole. That order never changes for a given spec. Chart order is the order in which the API lists the
// seats' states. It is the order of the slots, unless Listed says otherwise.
type PlanSpec struct {
	Categories []CategorySpec
	Sections   []SectionSpec
	Rows       []RowSpec // the rows of a section are given in the order in which they stand behind each other
	// Listed has, for each seat of the rows in the order given here, its number in chart order, from 0; nil if both
	// orders are the same.
	Listed []uint32
	Tables []TableSpec
	Areas  []AreaSpec
}

// CategorySpec is a price category.
type CategorySpec struct{ Key, Name, Color string }

// SectionSpec is a part of the venue, such as a block or a balcony.
type SectionSpec struct{ Key, Name string }

// RowSpec is a row of seats in the order in which they stand.
type RowSpec struct {
	Section int // index into PlanSpec.Sections, -1 for none
	Key     string
	Seats   []SeatSpec
}

// SeatSpec is one numbered seat.
type SeatSpec struct {
	Label    string
	Category int // index into PlanSpec.Categories
	Flags    SeatFlags
	// Rank orders seats by how good they are, 0 best. Equal ranks are broken by slot number.
	Rank uint32
	// AisleAfter says that the next seat of the row is not a neighbour.
	AisleAfter bool
}

// SeatFlags are a seat's properties.
type SeatFlags uint8

// The properties of a seat. Numbers are stored in logs and snapshots: never renumber.
const (
	SeatAccessible SeatFlags = 1 << iota
	SeatCompanion
	SeatRestrictedView
)

// TableSpec is a table: sold whole as one place under its Key, or seat by seat under the labels of Seats.
type TableSpec struct {
	Key      string
	Category int
	Rank     uint32
	Whole    bool
	Seats    []SeatSpec // for a whole table only their number counts
}

// AreaSpec is a general-admission area.
type AreaSpec struct {
	Key, Name string
	Category  int
	Section   int // -1 for none
	Capacity  int32
}

// Limits of a plan. Texts are bounded in characters, of which each takes up to four bytes.
const (
	MaxSeats         = 200_000
	MaxAreas         = 1_000
	MaxTables        = 20_000
	MaxAreaCapacity  = 1_000_000
	MaxLabelChars    = 64
	MaxLabelBytes    = 4 * MaxLabelChars
	MaxSections      = 4_096
	MaxRows          = 65_535
	MaxPlanCodeBytes = 32 << 20
)

// FitsChars reports whether a text has at most maxChars characters. Like JSON Schema, it counts code points, not bytes.
func FitsChars(s string, maxChars int) bool {
	return len(s) <= maxChars || utf8.RuneCountInString(s) <= maxChars
}

// Plan is a compiled chart: immutable, flat, shared by every event with the same content hash. Its big arrays hold no
// pointers, so that the garbage collector never walks a venue.
//
// Slots number everything that has exactly one owner: the rows' seats row by row, then the seats of tables sold by
// seat, then the tables sold whole. A group is a row, or a table sold by seat; only seats of the same group can be
// neighbours.
type Plan struct {
	hash         PlanHash
	seats, slots int

	// By slot.
	labels   texts
	category []uint16
	drawn    []uint16 // the category in the chart; an event may have moved the slot to another (categories.go)
	// group is a seat's row number. For a seat at a table it is len(rows) + the table's number, and for a whole table
	// it is noGroup.
	group []uint32
	rank  []uint32 // 0 best; equal ranks are ordered by slot
	flags []SeatFlags

	rows   []row
	rowKey texts

	tables   []table
	tableKey texts

	categories []CategorySpec
	sections   []SectionSpec
	areas      []AreaSpec

	layout     *layout // the rows, prepared for best available
	extraBanks int     // how many banks changes of categories have added; a bank is one category's seats in one row

	listed      []uint32 // by slot of a row: its number in chart order; nil where that is the slot's own
	hasLongText bool     // some text fits its limit in characters, but not in bytes: see Level

	// names numbers all names in one range. A seat or whole table has its slot, an area has slots + its index, and a
	// table sold by seat has slots + len(areas) + its index.
	names pages.Index
	// Unicode can write "é" as one character, or decomposed as two (spelling.go). composed has the names that differ
	// from their decomposition, by the hash of that decomposition.
	composed pages.Index
	// longestForm counts the characters of the longest decomposition. No form of a name has more.
	longestForm int
}

// row is the extent of a row: its seats are the slots first..first+count-1, in the order in which they stand.
type row struct {
	first, count uint32
	section      int32 // -1 for none
}

// table describes a table. If it is sold by seat, it has the slots first..first+chairs-1. If it is sold whole, it has
// only the slot first.
type table struct {
	first, chairs uint32
	rank          uint32
	category      uint16
	whole         bool
}

const (
	noGroup = ^uint32(0)
	// aisleAfter marks, among a seat's flags, that the next seat of the row is not a neighbour.
	aisleAfter SeatFlags = 1 << 7
	// soldAlone marks a seat that is no loss if it is left without a free neighbour, such as a wheelchair place.
	// markSoldAlone derives it from the other flags.
	soldAlone SeatFlags = 1 << 6
	// publicFlags are the flags that a drawing may set.
	publicFlags = SeatAccessible | SeatCompanion | SeatRestrictedView
)

// PlanHash is the SHA-256 of a plan's encoding.
type PlanHash [32]byte

// Hash returns the plan's content hash.
func (p *Plan) Hash() PlanHash { return p.hash }

// Seats returns the number of numbered seats in rows and at tables sold by seat. They have the slots 0 to Seats()-1.
func (p *Plan) Seats() int { return p.seats }

// Slots returns the number of seats and whole tables. Tickets for places in areas are numbered from here.
func (p *Plan) Slots() int { return p.slots }

// Slot finds a seat by its label, or a table sold whole by its key.
func (p *Plan) Slot(label string) (slot uint32, ok bool) {
	name, ok := p.name(label)
	return name, ok && name < uint32(p.slots)
}

// Label returns a seat's label or a whole table's key.
func (p *Plan) Label(slot uint32) string { return p.labels.at(slot) }

// IsTable reports whether a slot is a table sold whole.
func (p *Plan) IsTable(slot uint32) bool { return slot >= uint32(p.seats) }

// Flags returns a seat's properties. A whole table has no flags.
func (p *Plan) Flags(slot uint32) SeatFlags { return p.flags[slot] & publicFlags }

// AisleAfter reports whether the next seat of the row is not a neighbour of this one.
func (p *Plan) AisleAfter(slot uint32) bool { return p.flags[slot]&aisleAfter != 0 }

// Rank orders slots by how good they are, 0 best; equal ranks are ordered by slot.
func (p *Plan) Rank(slot uint32) uint32 { return p.rank[slot] }

// CategoryOf returns the category of a slot, as an index into Categories.
func (p *Plan) CategoryOf(slot uint32) int { return int(p.category[slot]) }

// SectionOf returns the section of a slot, as an index into Sections; -1 for none.
func (p *Plan) SectionOf(slot uint32) int {
	if group := p.group[slot]; p.isRow(group) {
		return int(p.rows[group].section)
	}
	return -1
}

// Categories returns the price categories. Read only.
func (p *Plan) Categories() []CategorySpec { return p.categories }

// Sections returns the parts of the venue. Read only.
func (p *Plan) Sections() []SectionSpec { return p.sections }

// Areas returns the general-admission areas. Read only.
func (p *Plan) Areas() []AreaSpec { return p.areas }

// Area finds an area by its key.
func (p *Plan) Area(key string) (index int, ok bool) {
	name, ok := p.name(key)
	number := int(name) - p.slots
	if !ok || number < 0 || number >= len(p.areas) {
		return 0, false
	}
	return number, true
}

// place finds a seat, a whole table or an area by its name. It returns the number that the place has in records: its
// slot, or Slots() + the area's index.
func (p *Plan) place(label string) (number uint32, ok bool) {
	name, ok := p.name(label)
	return name, ok && int(name) < p.slots+len(p.areas)
}

// areaPlace returns the place number of an area, or of an allotment's share of one: these follow the slots.
func (p *Plan) areaPlace(index uint32) uint32 { return uint32(p.slots) + index }

// areaIndex is the inverse of areaPlace.
func (p *Plan) areaIndex(place uint32) uint32 { return place - uint32(p.slots) }

// isSlot reports whether a place number names a seat or a whole table, and not an area.
func (p *Plan) isSlot(place uint32) bool { return place < uint32(p.slots) }

// isRow reports whether a group is a row, and not a table.
func (p *Plan) isRow(group uint32) bool { return group < uint32(len(p.rows)) }

// soldBySeat reports whether key names a table that is sold seat by seat.
func (p *Plan) soldBySeat(key string) bool {
	name, ok := p.name(key)
	return ok && int(name) >= p.slots+len(p.areas)
}

// numberOf returns where a seat stands in chart order; a table sold whole has the number of its slot.
func (p *Plan) numberOf(slot uint32) uint32 {
	if int(slot) < len(p.listed) {
		return p.listed[slot]
	}
	return slot
}

// wrongPartReason returns the reason for refusing a label or key that is in the wrong part of a selection. The reason
// names the right part. It is "" if the chart does not have the name.
func (p *Plan) wrongPartReason(label string) string {
	name, ok := p.name(label)
	switch {
	case !ok:
		return ""
	case int(name) < p.seats:
		return "is a seat: name it in seats"
	case int(name) < p.slots:
		return "is a table sold whole: name it in tables"
	case int(name) < p.slots+len(p.areas):
		return "is an area: name it in areas"
	}
	return "is sold seat by seat: name its seats"
}

// Level returns the feature level that is needed to read the plan (package feature).
func (p *Plan) Level() uint8 {
	level := feature.First
	if p.listed != nil {
		level = feature.StandingOrder
	}
	if p.hasLongText {
		level = max(level, feature.LongTexts)
	}
	return level
}

// seal sets the content hash of a plan that is complete.
func (p *Plan) seal() { p.hash = sha256.Sum256(p.AppendBinary(nil)) }

// texts is a list of strings in one piece of memory, found by number.
type texts struct {
	all  string
	ends []uint32 // text i is all[ends[i-1]:ends[i]]
}

func (t *texts) at(i uint32) string {
	if i == 0 {
		return t.all[:t.ends[0]]
	}
	return t.all[t.ends[i-1]:t.ends[i]]
}

// textsBuilder gathers texts.
type textsBuilder struct {
	all  strings.Builder
	ends []uint32
}

func (b *textsBuilder) add(s string) {
	b.all.WriteString(s)
	b.ends = append(b.ends, uint32(b.all.Len()))
}

// texts returns the gathered texts. The copy drops the builder's spare capacity.
func (b *textsBuilder) texts() texts { return texts{all: strings.Clone(b.all.String()), ends: b.ends} }

// nameText returns the text of a name in the index: a slot's label, an area's key, or a table's.
func (p *Plan) nameText(name uint32) string {
	slots, areas := uint32(p.slots), uint32(len(p.areas))
	switch {
	case name < slots:
		return p.labels.at(name)
	case name < slots+areas:
		return p.areas[name-slots].Key
	}
	return p.tableKey.at(name - slots - areas)
}

// name finds a label or key; see Plan.names for what the number means.
func (p *Plan) name(text string) (name uint32, ok bool) {
	// The index yields candidates by hash, so the text of each is compared.
	for at := p.names.Start(hashText(text)); ; {
		name, ok = p.names.Next(&at)
		if !ok || p.nameText(name) == text {
			return name, ok
		}
	}
}

// addName adds a name to the index. It returns false if the name is taken.
func (p *Plan) addName(name uint32) bool {
	text := p.nameText(name)
	if _, taken := p.name(text); taken {
		return false
	}
	// compile has reserved room, so the index does not grow. Only growing would need the last argument.
	p.names.Insert(hashText(text), name, nil)
	return true
}
