package chart

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/actors/typed"
)

// Names finds the names of one kind in a chart as people type them: in either Unicode form, with any space, and in
// lists with commas although names may have commas, too. A nil Names knows no names, and leaves texts as they are.
type Names struct {
	spellings map[string]string // by each name, and by its typed.Name
	commas    int               // the most commas in one name
}

// NewNames indexes names.
func NewNames(all []string) *Names {
	n := &Names{}
	if !slices.ContainsFunc(all, func(name string) bool { return strings.ContainsFunc(name, isUnusual) }) {
		return n // lists cannot be misread, and a stadium's labels take no memory
	}
	n.spellings = make(map[string]string, len(all))
	for _, name := range all {
		n.spellings[typed.Name(name)] = name
		n.commas = max(n.commas, strings.Count(name, ","))
	}
	for _, name := range all { // an old stored chart may have a name in both forms
		n.spellings[name] = name
	}
	return n
}

func isUnusual(r rune) bool { return r > unicode.MaxASCII || strings.ContainsRune(`,=*"`, r) }

// Labels returns the labels of all seats, tables and areas.
func (d *Document) Labels() (labels []string) {
	d.EachSeat(func(s *Section, r *Row, seat Seat) { labels = append(labels, Label(s.Key, r.Key, seat.Key)) })
	for i := range d.Tables {
		t := &d.Tables[i]
		labels = append(labels, t.Key)
		for n := 1; t.Book == BookSeat && n <= int(t.Seats); n++ {
			labels = append(labels, string(appendTableLabel(nil, t.Key, n)))
		}
	}
	for i := range d.Areas {
		labels = append(labels, d.Areas[i].Key)
	}
	return labels
}

// RowLabels returns the names of all rows: their section's key and their own, such as A-1.
func (d *Document) RowLabels() (labels []string) {
	for i := range d.Sections {
		for _, r := range d.Sections[i].Rows {
			labels = append(labels, Label("", d.Sections[i].Key, r.Key))
		}
	}
	return labels
}

// SectionKeys returns the keys of all sections.
func (d *Document) SectionKeys() []string {
	return keysOf(d.Sections, func(s Section) string { return s.Key })
}

// CategoryKeys returns the keys of all categories.
func (d *Document) CategoryKeys() []string {
	return keysOf(d.Categories, func(c Category) string { return c.Key })
}

func keysOf[T any](list []T, key func(T) string) []string {
	keys := make([]string, len(list))
	for i := range list {
		keys[i] = key(list[i])
	}
	return keys
}

// Has reports whether a text is one of the names. It returns false if the chart needs no index to read lists.
func (n *Names) Has(text string) bool { return n != nil && n.spellings[n.Spell(text)] != "" }

// Spell returns a name as the chart writes it.
func (n *Names) Spell(text string) string {
	text = typed.Trim(text)
	if n == nil || n.spellings[text] == text {
		return text
	}
	if name, found := n.spellings[typed.Name(text)]; found {
		return name
	}
	return typed.Name(text)
}

// List returns the names in a text, as the chart writes them.
func (n *Names) List(text string) []string {
	names := n.Split(text, n.Has)
	for i := range names {
		names[i] = n.Spell(names[i])
	}
	return names
}

// Split returns the items of a text that has commas, tabs or line breaks between them. A comma is part of an item
// within quotation marks, and also where that gives fewer items that isKnown rejects.
func (n *Names) Split(text string, isKnown func(item string) bool) (items []string) {
	commas := 0
	if n != nil {
		commas = n.commas
	}
	for _, line := range strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' || r == '\t' }) {
		pieces := piecesOf(line, isKnown)
		// From each piece on: how many pieces its item takes, and how many unknown items the rest of the line has.
		takes, unknown := make([]int, len(pieces)), make([]int, len(pieces)+1)
		for i := len(pieces) - 1; i >= 0; i-- {
			takes[i], unknown[i] = 1, unknown[i+1]
			if commas == 0 || isKnown(pieces[i]) {
				unknown[i]--
			}
			unknown[i]++
			for end := i + 2; end <= min(len(pieces), i+1+commas); end++ {
				if unknown[end] < unknown[i] && isKnown(strings.Join(pieces[i:end], ",")) {
					takes[i], unknown[i] = end-i, unknown[end]
				}
			}
		}
		for i := 0; i < len(pieces); i += takes[i] {
			if item := typed.Trim(strings.Join(pieces[i:i+takes[i]], ",")); item != "" {
				items = append(items, item)
			}
		}
	}
	return items
}

// quoted matches a value within quotation marks, in which a quotation mark is doubled, as in CSV.
var quoted = regexp.MustCompile(`^\s*("((?:[^"]|"")*)")\s*(?:,|$)`)

// piecesOf splits a line at the commas outside of quotation marks.
func piecesOf(line string, isKnown func(string) bool) (pieces []string) {
	for line != "" {
		piece, rest, _ := strings.Cut(line, ",")
		if found := quoted.FindStringSubmatch(line); found != nil && !isKnown(found[1]) {
			piece, rest = strings.ReplaceAll(found[2], `""`, `"`), line[len(found[0]):]
		}
		pieces, line = append(pieces, piece), rest
	}
	return pieces
}

// Twins lists the names that differ from another one only in their Unicode form, so that two tickets would read the
// same. The document must be valid. Stored charts may have such names, so Validate allows them.
func (d *Document) Twins() []Problem {
	found := d.validate(typed.Name)
	for i := range found {
		found[i].Reason += ", written with other characters that look the same"
	}
	return found
}

// respell rewrites references to categories and floors in the spelling with which the document declares them.
func (d *Document) respell() {
	categories := NewNames(d.CategoryKeys())
	floors := NewNames(keysOf(d.Floors, func(f Floor) string { return f.Key }))
	spell := func(names *Names, name *string) {
		if names.spellings != nil && names.Has(*name) {
			*name = names.Spell(*name)
		}
	}
	for i := range d.Sections {
		s := &d.Sections[i]
		spell(categories, &s.Category)
		spell(floors, &s.Floor)
		for j := range s.Rows {
			spell(categories, &s.Rows[j].Category)
			for k := range s.Rows[j].Seats.List {
				spell(categories, &s.Rows[j].Seats.List[k].Category)
			}
		}
	}
	for i := range d.Areas {
		spell(categories, &d.Areas[i].Category)
		spell(floors, &d.Areas[i].Floor)
	}
	for i := range d.Tables {
		spell(categories, &d.Tables[i].Category)
		spell(floors, &d.Tables[i].Floor)
	}
	for i := range d.Shapes {
		spell(floors, &d.Shapes[i].Floor)
	}
	for i := range d.Images {
		spell(floors, &d.Images[i].Floor)
	}
}

// Tidy converts a text from another program for use in a chart. It replaces tabs, line breaks and all other spaces with
// the ordinary space, and drops unprintable characters.
func Tidy(text string) string {
	return Printable(strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) {
			return ' '
		}
		return r
	}, text))
}
