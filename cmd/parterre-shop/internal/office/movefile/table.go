package movefile

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

// The limits of a file.
const (
	MaxBytes   = 32 << 20
	MaxRows    = 200_000
	MaxColumns = 200
	// MaxTicketRows is lower, since a preview has all rows of tickets in memory to join them into orders.
	MaxTicketRows = 60_000
)

const (
	maxTitleRows = 40 // above a heading
	maxSamples   = 3
	maxLeftOut   = 20
	maxQuote     = 80 // characters of a cell in a message
)

// Table is a file whose heading is found. Several goroutines may read it at once.
type Table struct {
	Columns []Column
	LeftOut []string // the first titles and sums, shortened

	kind       Kind
	text       string
	separator  byte
	heading    bankfile.Record // without cells if the file has none; its line is then the one above the first row
	usualWidth int             // of most rows
	narrowest  int             // the fewest cells of a row with an end of line
	skipped    map[int]bool    // the lines below the heading that are no rows
	voidTitles map[int]string  // by the line of each heading: its title if that is like "Refunded", or else ""
}

// Column describes a column to staff, who choose its meaning.
type Column struct {
	Heading string
	Samples []string // its first different values

	hasUnsubscribed bool // some cell says so
	// These count the numbers with more digits than a spreadsheet keeps, and those digits if they are zeros.
	longNumbers, zeroedNumbers, zeroedDigits int
}

// Open finds the encoding, the separator and the heading of a file.
func Open(kind Kind, content []byte) (*Table, error) {
	if kind.Meanings() == nil {
		return nil, errKind
	}
	if len(content) > MaxBytes {
		return nil, errLarge
	}
	text := bytes.TrimRight(typed.Text(content), "\x00\x1a") // old programs mark a file's end
	if isOtherFormat(text) {
		return nil, errNoText
	}
	t := &Table{kind: kind, text: string(text), skipped: map[int]bool{}, voidTitles: map[int]string{}}
	t.findHeading()
	if t.heading.Width > MaxColumns {
		return nil, errLarge
	}
	t.Columns = make([]Column, t.heading.Width)
	for i, cell := range t.heading.Cells {
		t.Columns[i].Heading = shorten(valueOf(cell))
	}
	if err := t.sortLines(); err != nil {
		return nil, err
	}
	if err := t.survey(); err != nil {
		return nil, err
	}
	return t, nil
}

func isOtherFormat(text []byte) bool {
	begins := func(mark string) bool { return bytes.HasPrefix(bytes.TrimSpace(text), []byte(mark)) }
	return bytes.IndexByte(text, 0) >= 0 || slices.ContainsFunc([]string{"PK\x03", "%PDF", "<", "{", "[{"}, begins)
}

// findHeading chooses the separator and the line with the most known headings, or else with the most cells.
func (t *Table) findHeading() {
	mostKnown := -1
	for _, separator := range []byte("\t;,|") {
		heading, known := t.headingWith(separator)
		if cmp.Or(known-mostKnown, heading.Width-t.heading.Width) > 0 {
			t.separator, t.heading, mostKnown = separator, heading, known
		}
	}
	if mostKnown == 0 && slices.ContainsFunc(t.heading.Cells, isValue) {
		t.heading.Cells = nil
		t.heading.Line--
	}
}

// headingWith returns the likeliest heading for a separator, and how many of its cells are known.
func (t *Table) headingWith(separator byte) (heading bankfile.Record, mostKnown int) {
	seen := 0
	for r := range bankfile.Records(t.text, separator) {
		seen++
		hasValues := slices.ContainsFunc(r.Cells, isValue)
		if seen > maxTitleRows || hasValues && mostKnown > 1 {
			break
		}
		known := t.countKnown(r)
		if hasValues && 2*known <= len(r.Cells) {
			known = 0
		}
		isMuchWider := len(r.Cells) >= 2*len(heading.Cells) && r.Width >= heading.Width
		if known > mostKnown || known == mostKnown && isMuchWider {
			heading, mostKnown = r, known
		}
	}
	return heading, mostKnown
}

func (t *Table) countKnown(r bankfile.Record) (known int) {
	for _, cell := range r.Cells {
		if matches()[t.kind][keyOf(cell)].meaning != "" {
			known++
		}
	}
	return known
}

// isValue reports whether a cell is like a number, a day or an email address, and so unlike a heading.
func isValue(cell string) bool {
	cell = valueOf(cell)
	return cell != "" && isDigits(cell[:1]) || strings.Contains(cell, "@")
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// records yields the records that are rows.
func (t *Table) records(yield func(bankfile.Record) bool) {
	for r := range bankfile.Records(t.text, t.separator) {
		if r.Line > t.heading.Line && !t.skipped[r.Line] && !yield(r) {
			return
		}
	}
}

// survey collects what all rows say about the columns.
func (t *Table) survey() error {
	widths := map[int]int{}
	for r := range t.records {
		widths[r.Width]++
		if !r.IsUnended {
			t.narrowest = min(cmp.Or(t.narrowest, r.Width), r.Width)
		}
		if cmp.Or(widths[r.Width]-widths[t.usualWidth], t.usualWidth-r.Width) > 0 {
			t.usualWidth = r.Width
		}
		for i := range min(len(r.Cells), len(t.Columns)) {
			t.Columns[i].add(valueOf(r.Cells[i]))
		}
	}
	if len(widths) == 0 {
		return errNoRows
	}
	return nil
}

// keptDigits is the number of digits that a spreadsheet keeps of a number. It writes zeros for the others.
const keptDigits = 15

func (c *Column) add(value string) {
	if len(c.Samples) < maxSamples && value != "" && !slices.Contains(c.Samples, value) {
		if short := shorten(value); !slices.Contains(c.Samples, short) {
			c.Samples = append(c.Samples, short)
		}
	}
	c.hasUnsubscribed = c.hasUnsubscribed || strings.EqualFold(value, "unsubscribed")
	if len(value) > keptDigits && isDigits(value) {
		c.longNumbers++
		if strings.Trim(value[keptDigits:], "0") == "" {
			c.zeroedNumbers++
			c.zeroedDigits += len(value) - keptDigits
		}
	}
}

// hasLostDigits reports whether all long numbers of the column end with zeros, more often than chance explains.
func (c *Column) hasLostDigits() bool {
	const beyondChance = 5
	return c.zeroedNumbers == c.longNumbers && c.zeroedDigits >= beyondChance
}

// nameOf returns what messages call a column.
func (t *Table) nameOf(column int) string {
	return cmp.Or(t.Columns[column].Heading, fmt.Sprint(column+1))
}

// wrongCell returns the error of a cell. The cause continues its sentence.
func (t *Table) wrongCell(column int, value string, cause error) error {
	if value == "" {
		return i18n.NewText("The column “%s” is empty.", t.nameOf(column))
	}
	return i18n.NewText("“%s” in the column “%s” %s.", shorten(value), t.nameOf(column), cause)
}

// valueOf returns a cell without the marks that keep spreadsheets from computing it: ="007" and '+41.
func valueOf(cell string) string {
	cell = typed.Name(cell)
	if inner, isMarked := strings.CutPrefix(cell, `="`); isMarked && strings.HasSuffix(inner, `"`) {
		return typed.Trim(strings.TrimSuffix(inner, `"`))
	}
	if len(cell) > 1 && cell[0] == '\'' && strings.Contains("=+-@0123456789", cell[1:2]) {
		return cell[1:]
	}
	return cell
}

func valueAt(r bankfile.Record, column int) string {
	if column < 0 || column >= len(r.Cells) {
		return ""
	}
	return valueOf(r.Cells[column])
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func shorten(text string) string {
	text = oneLine(text)
	if short := fmt.Sprintf("%.*s", maxQuote, text); short != text {
		return short + "…"
	}
	return text
}
