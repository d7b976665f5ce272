package question

import (
	"encoding/csv"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/actors/typed"
)

var (
	lineBreak = regexp.MustCompile(`[\r\n\v\x{85}\x{2028}\x{2029}]`)
	cellEnd   = regexp.MustCompile(`[\n\t;,|]`)
	// bullet matches what word processors put before the lines of a list.
	bullet = regexp.MustCompile(`^(\d{1,4}[.):]?\s+|\d{1,4}[.)]|[-–—•·*]\s*)`)
	// heading matches the names that lists give to a column of names.
	heading = regexp.MustCompile(`(?i)^((first|last|given|family|full|sur|vor|nach|familien)[ _-]?)?(names?|namen)$|` +
		`^(pr[ée])?noms?( de famille)?$`)
	firstName = regexp.MustCompile(`(?i)^((first|given|vor)[ _-]?name[sn]?|pr[ée]noms?)$`)
)

// The limits of a list leave room for titles, and for the other columns of a spreadsheet.
const (
	listBytes, bytesPerTicket = 32 << 10, 500
	listCells, cellsPerTicket = 2000, 40
	mostNameColumns           = 20
)

// ReadNames returns the names in a pasted list, which has a line for each person. It joins the columns of a
// spreadsheet's row. If the list has headings, it takes only their columns of names, and nothing above them.
// Otherwise it leaves out cells with digits or a mail address. A line such as "?" before the last name gives "".
// It reports false for a list that is far too long or too wide for a number of tickets.
func ReadNames(text string, tickets int) (names []string, fits bool) {
	if len(text) > listBytes+tickets*bytesPerTicket {
		return nil, false
	}
	var columns []int // of names, by the headings
	text = lineBreak.ReplaceAllString(strings.TrimPrefix(text, "\ufeff"), "\n")
	if most := listCells + tickets*cellsPerTicket; len(cellEnd.FindAllString(text, most+1)) > most {
		return nil, false
	}
	for _, cells := range rowsOf(text, separatorOf(text)) {
		if columns == nil && slices.ContainsFunc(cells, heading.MatchString) {
			for i := range cells {
				if firstName.MatchString(cells[i]) {
					columns = slices.Insert(columns, 0, i)
				} else if heading.MatchString(cells[i]) {
					columns = append(columns, i)
				}
			}
			if names = nil; len(columns) > mostNameColumns {
				return nil, false
			}
			continue
		}
		isBlank := strings.Join(cells, "") == ""
		var parts []string
		for _, i := range columns {
			if i < len(cells) {
				parts = append(parts, cells[i])
			}
		}
		if columns == nil {
			parts = slices.DeleteFunc(cells, func(cell string) bool {
				return len(cells) > 1 && strings.ContainsAny(cell, "@0123456789")
			})
		}
		if name := Clean(strings.Join(parts, " ")); strings.ContainsFunc(name, unicode.IsLetter) {
			names = append(names, name)
		} else if !isBlank {
			names = append(names, "")
		}
	}
	for len(names) > 0 && names[len(names)-1] == "" {
		names = names[:len(names)-1]
	}
	return names, true
}

// separatorOf returns what parts the cells of a list. Commas do so only below headings, since "Muster, Anna" is a name.
func separatorOf(text string) rune {
	for _, between := range "\t;,|" {
		for _, cells := range rowsOf(text, between) {
			if len(cells) > 1 && slices.ContainsFunc(cells, heading.MatchString) {
				return between
			}
		}
	}
	if !strings.Contains(text, "\t") && strings.Contains(text, ";") {
		return ';'
	}
	return '\t'
}

// rowsOf returns the cells of a list. A quoted cell may have line breaks, unless the list has stray quotation marks.
func rowsOf(text string, between rune) [][]string {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.FieldsPerRecord = between, -1
	rows, err := r.ReadAll()
	if err != nil {
		for line := range strings.Lines(text) {
			rows = append(rows, strings.Split(line, string(between)))
		}
	}
	for _, cells := range rows {
		for i := range cells {
			cell := Clean(cells[i])
			if cells[i] = typed.Unquote(bullet.ReplaceAllString(cell, "")); cells[i] == "" && len(cells) == 1 {
				cells[i] = cell // a dash alone stands for a person
			}
		}
	}
	return rows
}
