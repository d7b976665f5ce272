package bankfile

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/typed"
)

// record is a line of CSV, or several lines if a cell in quotation marks has them.
type record struct {
	line       int
	cells      []string // as they are written, without the empty ones at the end
	width      int      // with those
	isLoose    bool     // a cell begins with a quotation mark that does not enclose it
	isAfterGap bool     // an empty line is above it
	isPending  bool     // a title above it says so
}

// cell returns the value in a column; "" = there is none.
func (r *record) cell(column int) string {
	if column < 0 || column >= len(r.cells) {
		return ""
	}
	return strings.Trim(typed.Trim(strings.TrimPrefix(r.cells[column], `="`)), `"`)
}

// filled returns the values that are not empty.
func (r *record) filled() (values []string) {
	for column := range r.cells {
		if value := r.cell(column); value != "" {
			values = append(values, value)
		}
	}
	return values
}

// splitter cuts CSV into records. Unlike encoding/csv it reads a loose quotation mark as text, and never lets one take
// the cells behind it.
type splitter struct {
	rest      string
	separator byte
	lines     int // so far
	buffer    []string
}

// next returns the next record that is not empty; nil = the text is at its end.
func (s *splitter) next() (*record, error) {
	r := &record{}
	for s.rest != "" {
		before := len(s.rest)
		r.line, s.buffer = s.lines+1, s.buffer[:0]
		for end := s.separator; end == s.separator; {
			var cell string
			cell, end = s.cut(r)
			if before-len(s.rest) > maxText {
				return nil, errDamaged
			}
			s.buffer = append(s.buffer, cell)
		}
		s.lines++
		r.cells, r.width = s.buffer, len(s.buffer)
		for len(r.cells) > 0 && r.cell(len(r.cells)-1) == "" {
			r.cells = r.cells[:len(r.cells)-1]
		}
		if len(r.cells) > 0 {
			r.cells = slices.Clone(r.cells)
			return r, nil
		}
		r.isAfterGap, r.isLoose = true, false
	}
	return nil, nil
}

// cut takes a cell off the text, and returns it with the byte that ends it.
func (s *splitter) cut(r *record) (cell string, end byte) {
	text := strings.TrimLeft(s.rest, " ")
	size, isQuoted := s.quoted(text)
	if !isQuoted {
		for size = 0; size < len(text) && text[size] != s.separator && text[size] != '\n'; {
			size++
		}
		r.isLoose = r.isLoose || strings.HasPrefix(text, `"`)
	}
	cell, end, s.rest = text[:size], '\n', ""
	if size < len(text) {
		end, s.rest = text[size], text[size+1:]
	}
	s.lines += strings.Count(cell, "\n")
	if whole := strings.TrimRight(cell, " "); len(whole) > 1 && whole[0] == '"' && whole[len(whole)-1] == '"' {
		cell = strings.ReplaceAll(whole[1:len(whole)-1], `""`, `"`)
	}
	return cell, end
}

// quoted returns the size of the cell with which a text begins, if quotation marks enclose it.
func (s *splitter) quoted(text string) (size int, ok bool) {
	if !strings.HasPrefix(text, `"`) {
		return 0, false
	}
	for size = 1; ; size++ {
		mark := strings.IndexByte(text[size:], '"')
		if mark < 0 {
			return 0, false
		}
		size += mark + 1
		if !strings.HasPrefix(text[size:], `"`) {
			rest := strings.TrimLeft(text[size:], " ")
			return len(text) - len(rest), rest == "" || rest[0] == s.separator || rest[0] == '\n'
		}
	}
}
