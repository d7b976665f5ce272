package bankfile

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/typed"
)

// Record is a line of any CSV file, or several lines if a cell in quotation marks has them.
type Record struct {
	Line       int
	Cells      []string // as they are written, without the empty ones at the end
	Width      int      // with those
	IsLoose    bool     // a cell begins with a quotation mark that does not enclose it
	IsAfterGap bool     // an empty line is above it
	IsUnended  bool     // the text ends with it, without an end of line
	IsTooLong  bool     // it has no cells, and the rest of the text is not read; only [Records] sets this

	isPending bool // a title above it in a statement says so
}

// cell returns the value in a column; "" = there is none.
func (r *Record) cell(column int) string {
	if column < 0 || column >= len(r.Cells) {
		return ""
	}
	return strings.Trim(typed.Trim(strings.TrimPrefix(r.Cells[column], `="`)), `"`)
}

// filled returns the values that are not empty.
func (r *Record) filled() (values []string) {
	for column := range r.Cells {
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
func (s *splitter) next() (*Record, error) {
	r := &Record{}
	for s.rest != "" {
		before := s.rest
		r.Line, s.buffer = s.lines+1, s.buffer[:0]
		for end := s.separator; end == s.separator; {
			var cell string
			cell, end = s.cut(r)
			if len(before)-len(s.rest) > maxText {
				return nil, errDamaged
			}
			s.buffer = append(s.buffer, cell)
		}
		s.lines++
		r.Cells, r.Width = s.buffer, len(s.buffer)
		for len(r.Cells) > 0 && r.cell(len(r.Cells)-1) == "" {
			r.Cells = r.Cells[:len(r.Cells)-1]
		}
		if len(r.Cells) > 0 {
			r.Cells = slices.Clone(r.Cells)
			r.IsUnended = s.rest == "" && !strings.HasSuffix(before, "\n")
			return r, nil
		}
		r.IsAfterGap, r.IsLoose = true, false
	}
	return nil, nil
}

// cut takes a cell off the text, and returns it with the byte that ends it.
func (s *splitter) cut(r *Record) (cell string, end byte) {
	text := strings.TrimLeft(s.rest, " ")
	size, isQuoted := s.quoted(text)
	if !isQuoted {
		for size = 0; size < len(text) && text[size] != s.separator && text[size] != '\n'; {
			size++
		}
		r.IsLoose = r.IsLoose || strings.HasPrefix(text, `"`)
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
