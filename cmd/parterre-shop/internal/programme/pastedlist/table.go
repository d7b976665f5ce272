package pastedlist

import (
	"cmp"
	"errors"
	"iter"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
)

// List is what a pasted text says.
type List[T any] struct {
	Values  []T
	LeftOut []string // the first titles, headings and remarks, shortened
	// Doubt is the first part that has a second meaning, or nil. Pages refuse such a list. Programs get Values, which
	// take the part as it stands.
	Doubt error
}

// Error names the part of a list that cannot be read.
type Error struct {
	Text string
	Err  error
	More []string // the next parts that cannot be read, where the reader goes on
}

func (e *Error) Error() string { return e.Text + ": " + e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

func refuse(text string, why error) error { return &Error{Text: shorten(text), Err: why} }

// ErrTooLong says that a list is far longer or wider than its purpose needs.
var ErrTooLong = errors.New("pasted: the list is too long")

// These errors continue a sentence that begins with the text of their [Error].
var (
	ErrColumns = i18n.NewText("does not say which column is meant: paste only that column")
	ErrShifted = i18n.NewText("has more commas than the heading: put quotation marks around a text with a comma")
)

const (
	// The limits of a list leave room for titles, and for the other columns of a spreadsheet.
	listBytes, bytesPerValue = 32 << 10, 500
	listCells, cellsPerValue = 2000, 40
	maxBytes, maxRows        = 2 << 20, 50_000

	maxTitleRows = 20   // above a heading
	maxColumns   = 100  // of a heading
	maxLabel     = 60   // bytes
	maxTitle     = 4000 // bytes of a title or a heading
	maxLeftOut   = 20
	maxQuote     = 100 // characters of a user's text in a message
)

func shorten(text string) string {
	if letters := []rune(question.Clean(text[:min(len(text), 8*maxQuote)])); len(letters) > maxQuote {
		return string(letters[:maxQuote]) + "…"
	}
	return question.Clean(text)
}

// row is a line of a list, or several lines if a cell in quotation marks has them.
type row struct {
	text  string
	cells []string
}

func (r row) cell(column int) string {
	if column >= len(r.cells) {
		return ""
	}
	return r.cells[column]
}

func (r row) filled() []string {
	return slices.DeleteFunc(slices.Clone(r.cells), func(cell string) bool { return cell == "" })
}

// content tells the heading of a list from its values.
type content struct {
	isHeading func(labels []string) bool
	isValue   func(cell string) bool // of a cell that has a value and nothing else
	// isInAnyCell says that values are recognised without their column.
	isInAnyCell bool
}

// table is a list that is cut into cells.
type table struct {
	separator byte
	titles    []row    // above the heading
	heading   row      // without cells if no heading is known
	labels    []string // of the heading, if it has several
	rows      []row
	leftOut   []string
	doubt     error
}

func listOf[T any](t *table, values []T) *List[T] { return &List[T]{values, t.leftOut, t.doubt} }

func (t *table) doubtAbout(r row, why error) {
	if t.doubt == nil {
		t.doubt = refuse(r.text, why)
	}
}

// isShifted reports whether a row has more texts than the heading has columns.
func (t *table) isShifted(r row) bool {
	return t.labels != nil && len(r.filled()) > len(t.heading.cells)
}

func (t *table) leaveOut(text string) {
	if len(t.leftOut) < maxLeftOut {
		text = shorten(text)
		if text != "" && !slices.Contains(t.leftOut, text) {
			t.leftOut = append(t.leftOut, text)
		}
	}
}

var (
	lineBreaks = strings.NewReplacer("\v", "\n", "\f", "\n", "\u0085", "\n", "\u2028", "\n", "\u2029", "\n")
	// note matches what programs put around a table: a sum, a page's number, a day of printing, a comment or a rule.
	note = regexp.MustCompile(`(?i)^(?:(?:totale?|sum|summe|(?:ins)?gesamt|anzahl|count|stand|as of|updated|printed|` +
		`export\pL*|erstellt|created|generated|mis à jour)(?: on| am| le)?[ :;,"]+(?:(?:chf|eur|[€$£]) ?)?\d[^@]*|` +
		`(?:total|summe|gesamt)[ :;,]*|(?:page|seite) \d+\b[^@]*|sep=.?|# \pL[^@]*|\|[-|: ]+|` +
		`\d+ (?:personen|personnes|people|teilnehme(?:r|nde)|participants|mitglieder|membres|members)[ ;,]*|` +
		"```\\w*)$")
	// underline matches the line below a heading in plain text.
	underline = regexp.MustCompile(`^\s*[-=_─]{4}[-=_─+|;,\s]*$`)
	// greeting and farewell match the lines between which an email has its list. A signature follows the farewell.
	greeting = regexp.MustCompile(`(?i)^\s*(?:(?:h[ae]llo|guten tag|sehr geehrte\pL?|grüezi|bonjour)(?: [\pL .-]+)?[,!]?|` +
		`(?:hi|dear|liebe\pL?)(?: [\pL .-]+)?[,!])\s*$`)
	farewell = regexp.MustCompile(`(?i)^ *(?:(?:\pL+ ){0,3}(?:regards|thanks|grü(?:ss|ß)en?|cordialement|salutations)|` +
		`thank you|vielen dank|merci beaucoup|(?:sent from my|von meinem|envoyé de mon) [\pL ]+)[,.!\s]*$`)
	// title matches a line that announces a list, or a part of it.
	title = regexp.MustCompile(`(?i):$|^(?:(?:teilnehmer|namens?|gäste|klassen|schüler|mitglieder|adress)liste|list of|` +
		`liste d\pL+|(?:guest|name|members?|attendee|participant|mailing) list|classe?|klasse|groupe?|gruppe)(?: |$)`)
)

// readTable cuts a list that should have at most some values.
func readTable(text string, limit int, of content) (*table, error) {
	if len(text) > min(listBytes+limit*bytesPerValue, maxBytes) {
		return nil, ErrTooLong
	}
	text = lineBreaks.Replace(string(typed.Text([]byte(text))))
	cells := 0
	for _, end := range "\n\t;,|" {
		cells += strings.Count(text, string(end))
	}
	if cells > listCells+limit*cellsPerValue || strings.Count(text, "\n") > maxRows {
		return nil, ErrTooLong
	}
	t, seen := &table{separator: separatorOf(text, of)}, 0
	at, _ := findHeading(text, t.separator, of)
	hasEnded := false
	for r := range rowsOf(text, t.separator) {
		seen++
		switch {
		case seen <= at:
			t.titles = append(t.titles, r)
		case seen == at+1:
			t.heading = r
			if len(r.filled()) > 1 {
				t.labels = labelsOf(r)
			}
		case hasEnded, len(t.rows) > 0 && r.matches(farewell):
			hasEnded = true
		case seen == 1 && r.matches(greeting), at >= 0 && seen == at+2 && r.matches(underline):
		case t.labels != nil && slices.Equal(r.cells, t.heading.cells), r.isNote():
		case t.separator == ',' && t.isShifted(r) && !of.isInAnyCell:
			return nil, refuse(r.text, ErrShifted)
		default:
			t.rows = append(t.rows, r)
			continue
		}
		t.leaveOut(r.text)
	}
	return t, nil
}

func (r row) matches(line *regexp.Regexp) bool {
	return len(r.text) <= maxTitle && line.MatchString(r.text)
}

func (r row) isNote() bool {
	return len(r.text) <= maxTitle && note.MatchString(question.Clean(r.text))
}

// isTitle reports whether a row announces a list, or a part of it.
func (r row) isTitle() bool {
	filled := r.filled()
	return len(filled) == 1 && len(filled[0]) <= maxTitle && title.MatchString(filled[0])
}

// separatorOf returns what parts the cells of a list. Without a heading, a comma with a space behind it parts no cells,
// since "Muster, Anna" is a name.
func separatorOf(text string, of content) byte {
	for _, separator := range []byte("\t;|,") {
		if at, heading := findHeading(text, separator, of); at >= 0 && len(heading.cells) > 1 {
			return separator
		}
	}
	for _, separator := range []byte("\t;|") {
		if strings.IndexByte(text, separator) >= 0 {
			return separator
		}
	}
	if strings.Count(text, ",") > 2*strings.Count(text, ", ") || strings.Contains(text, `", "`) {
		return ','
	}
	return '\t'
}

// findHeading returns how many rows are above the heading, or -1 if no known heading is above the first value. A
// single label may be a title, so the search goes on below it.
func findHeading(text string, separator byte, of content) (found int, heading row) {
	found, above := -1, -1
	for r := range rowsOf(text[:min(len(text), listBytes)], separator) {
		above++
		if above > maxTitleRows || len(r.cells) > maxColumns || len(r.text) > maxTitle {
			break
		}
		switch filled := r.filled(); {
		case r.isNote():
		case slices.ContainsFunc(filled, of.isValue):
			return found, heading
		case !of.isHeading(labelsOf(r)):
		case len(filled) > 1:
			return above, r
		case (found < 0 || found == above-1) && !strings.HasSuffix(filled[0], ":"):
			found, heading = above, r
		}
	}
	return found, heading
}

var aside = regexp.MustCompile(`\(.*?\)|\[.*?\]`)

// labelsOf returns the words of each cell in small letters, without marks such as * and without remarks in brackets.
func labelsOf(r row) []string {
	labels := make([]string, len(r.cells))
	for i, cell := range r.cells {
		if len(cell) <= maxLabel && !strings.Contains(cell, "@") {
			isMark := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
			labels[i] = strings.Join(strings.FieldsFunc(strings.ToLower(aside.ReplaceAllString(cell, "")), isMark), " ")
		}
	}
	return labels
}

// rowsOf returns the rows of a list that are not empty.
func rowsOf(text string, separator byte) iter.Seq[row] {
	return func(yield func(row) bool) {
		for rest := text; rest != ""; {
			r, from, isEmpty := row{}, rest, true
			for goesOn := true; goesOn; {
				size, cell := cut(rest, separator)
				goesOn = size < len(rest) && rest[size] == separator
				r.cells, rest = append(r.cells, question.Clean(cell)), rest[min(size+1, len(rest)):]
				isEmpty = isEmpty && r.cells[len(r.cells)-1] == ""
			}
			r.text = from[:len(from)-len(rest)]
			if !isEmpty && !yield(r) {
				return
			}
		}
	}
}

// cut returns the cell with which a text begins, and its size in the text. A loose quotation mark is text, and takes
// no other line into its cell. A mark that is alone in its cell stands for "ditto".
func cut(text string, separator byte) (size int, cell string) {
	ends := string(separator) + "\n"
	inner, isQuoted := strings.CutPrefix(strings.TrimLeft(text, " ="), `"`)
	if isQuoted && inner != "" && !strings.Contains("\n\t;", inner[:1]) {
		closes := 0
		for closes < len(inner) && (inner[closes] != '"' || strings.HasPrefix(inner[closes:], `""`)) {
			closes++
			if inner[closes-1] == '"' {
				closes++
			}
		}
		if closes < len(inner) {
			rest := strings.TrimLeft(inner[closes+1:], " ")
			if rest == "" || strings.Contains(ends, rest[:1]) {
				return len(text) - len(rest), strings.ReplaceAll(inner[:closes], `""`, `"`)
			}
			if strings.HasPrefix(rest, "<") && !strings.ContainsAny(inner[:closes], "\t\n") { // "Muster, Anna" <anna@…>
				size = len(text) - len(rest)
			}
		}
	}
	size += cmp.Or(strings.IndexAny(text[size:], ends)+1, len(text)-size+1) - 1
	return size, text[:size]
}

// bullet matches what word processors put before the lines of a list.
var bullet = regexp.MustCompile(`^(?:[(#]?\d{1,4}(?:[.):]? (?:[-–] )?|[.)])|[a-z]\) |\[[ xX]?\] |` +
	`[-–—•·*‣>→⇒\p{So}\p{Co}]\x{fe0f}? ?)`)
