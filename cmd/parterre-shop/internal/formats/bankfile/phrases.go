package bankfile

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// This file finds the words of the bank's that the reader does not understand, and applies what staff have said of
// them. Any such word may mean that money has not arrived, so no list of bad words takes part.

// Phrase is a text of a CSV file that only staff can interpret.
type Phrase struct {
	Key    string // in [Columns.Phrases]. It is a hash, since the text may name a person
	Place  Place
	Text   string
	Line   int // of its first use
	Column int // from 0; only InRow has one

	mayGoOn bool // it may be more text of the row above
}

// Place says where a phrase stands.
type Place int

// The places of phrases. They are a part of stored keys, and must never change.
const (
	InRow     Place = iota // it tells of its row only
	AboveRows              // a title, or a note between rows
	BelowRows
	InHeading
	Indented // an example of the lines that may continue the row above
)

// Senses returns what the phrase can mean.
func (p Phrase) Senses() (senses []Sense) {
	if p.mayGoOn {
		senses = []Sense{MeansMoreText}
	}
	switch p.Place {
	case InRow:
		return []Sense{MeansArrived, MeansPending, MeansListRow}
	case AboveRows:
		return append(senses, MeansNothing, MeansListBelow, MeansListAll)
	case Indented:
		return []Sense{MeansMoreText, MeansNote}
	}
	return append(senses, MeansNothing, MeansListAll)
}

// maxPhrases bounds the open phrases of a form, and also the answered ones. Further open ones come in the next form.
const maxPhrases = 40

// interpreter goes through the phrases of a file whose rows are read.
type interpreter struct {
	*csvReader
	seen           map[string]bool
	open, answered int
}

// interpret applies the answers of staff to the credits, and reports whether each phrase has an answer.
func (c *csvReader) interpret() bool {
	if !slices.ContainsFunc(c.Rows, func(r Row) bool { return r.isBookedCredit() }) {
		return true
	}
	in := &interpreter{csvReader: c, seen: map[string]bool{}}
	listsAll := in.readHeadings()
	listedFrom, lists := in.readLines()
	for column := range c.Meanings {
		in.readColumn(column)
	}
	for i := range c.Rows {
		if r := &c.Rows[i]; r.isBookedCredit() && (listsAll || lists && r.Line > listedFrom) {
			r.doubt(hasListedWords)
		}
	}
	return in.open == 0
}

func (r *Row) isBookedCredit() bool { return r.State == Booked && !r.IsDebit }

// ask notes a phrase, and returns its sense; "" = staff have given none. Phrases with the same gist share an answer.
func (in *interpreter) ask(p Phrase, gist string) Sense {
	p.Key = in.keyOf(p, gist)
	sense, count := in.Phrases[p.Key], &in.answered
	if !slices.Contains(p.Senses(), sense) {
		sense, count = "", &in.open
	}
	if !in.seen[p.Key] && *count < maxPhrases {
		in.seen[p.Key], in.Asked = true, append(in.Asked, p)
		*count++
	}
	return sense
}

func (c *Columns) keyOf(p Phrase, gist string) string {
	return fmt.Sprintf("%s_%.8x", c.scopeOf(p.Place, p.Column), sha256.Sum256([]byte(gist)))
}

// scopeOf returns the beginning of the keys in a place. In a row, it changes with the column's meaning.
func (c *Columns) scopeOf(place Place, column int) string {
	if place == InRow {
		return fmt.Sprint(c.Meanings[column], column)
	}
	return fmt.Sprint(place)
}

// ForgetPayers deletes the answers about payers' words, since a hash confirms a guessed name. Those are the answers
// about single lines of more text, and about the cells of a column that has got another meaning.
func (c *Columns) ForgetPayers() {
	var scopes []string
	for _, place := range []Place{AboveRows, BelowRows, InHeading} {
		scopes = append(scopes, c.scopeOf(place, 0))
	}
	for column := range c.Meanings {
		scopes = append(scopes, c.scopeOf(InRow, column))
	}
	maps.DeleteFunc(c.Phrases, func(key string, sense Sense) bool {
		scope, _, _ := strings.Cut(key, "_")
		return scope != c.scopeOf(Indented, 0) && (sense == MeansMoreText || !slices.Contains(scopes, scope))
	})
}

// gistOf returns a text without its numbers, months and IBANs, which change from file to file. It returns "" if all
// words are neutral, or name the currency in which the rows were read.
func gistOf(text, currency string) string {
	if !terms.WordOrSign.MatchString(text) {
		return ""
	}
	text = ibanInText.ReplaceAllStringFunc(typed.PlainSpaces(text), func(found string) string {
		return strings.TrimPrefix(strings.ReplaceAll(found, " ", ""), findIBAN(found))
	})
	return terms.Gist(text, currency)
}

// readHeadings reports whether a heading has all credits listed. Naming a column does not explain the further words in
// the heading of amounts, nor a remark that heads no values.
func (in *interpreter) readHeadings() (listsAll bool) {
	for column, m := range in.Meanings {
		p := Phrase{Place: InHeading, Text: in.heading.cell(column), Line: in.heading.Line}
		gist := gistOf(p.Text, in.currency())
		if rank, _ := terms.ReadHeading(p.Text); rank < 0 && strings.Contains(gist, " ") &&
			(m.isMoney() || m == OfBalance || in.isEmpty(column) && !in.isSaved || in.Phrases[in.keyOf(p, gist)] != "") {
			listsAll = in.ask(p, gist) == MeansListAll || listsAll
		}
	}
	return listsAll
}

// readLines goes through the lines that are no payments, and returns the line below which credits are listed, if any.
func (in *interpreter) readLines() (listedFrom int, lists bool) {
	isText, isOther := map[int]bool{}, map[int]bool{}
	for _, ignored := range in.Ignored {
		isText[ignored.Line] = ignored.Reason == isMoreText
		isOther[ignored.Line] = ignored.Reason == isNote || ignored.Reason == isBalance
	}
	below, currency := in.Rows, in.currency()
	for _, r := range slices.Concat(in.titles, in.records) {
		for len(below) > 0 && below[0].Line < r.Line {
			below = below[1:]
		}
		isBlank := !in.hasMoney(r) && in.money(r, OfDetail) == ""
		mayGoOn := isBlank && isText[r.Line]
		// A file without a column for debits may have them as rows without an amount.
		isRemark := isBlank && (in.has(OfAmount) || in.has(OfDebit)) && terms.IsDay(r.cell(in.dayColumn()))
		if !isOther[r.Line] && !mayGoOn && !isRemark || len(below) > 0 && below[0].State == Pending && r.titlesPending() {
			continue
		}
		p := Phrase{Place: AboveRows, Text: joined(r.filled()...), Line: r.Line, mayGoOn: mayGoOn}
		if len(below) == 0 {
			p.Place = BelowRows
		}
		if mark := r.cell(in.column(OfDirection)); isDirection(mark) && in.isBalance(r) {
			p.Text = joined(slices.DeleteFunc(r.filled(), func(value string) bool { return value == mark })...)
		}
		gist := gistOf(p.Text, currency)
		if gist != "" && terms.OnlyZeros.MatchString(dayInText.ReplaceAllString(p.Text, "")) {
			gist += " 0" // "Reserved: 0" is harmless, and "Reserved: 2" may not be
		}
		if gist == "" || mayGoOn && in.Phrases[in.keyOf(p, gist)] == "" && in.continuesRow(r, p) {
			continue
		}
		switch sense := in.ask(p, gist); {
		case sense == MeansMoreText: // this answer is not saved, so the next file needs one for all such lines
			in.ask(exampleOf(r, p))
		case sense == MeansListAll:
			listedFrom, lists = 0, true
		case sense == MeansListBelow && !lists:
			listedFrom, lists = r.Line, true
		}
	}
	return listedFrom, lists
}

// continuesRow reports whether a line below a row needs no answer of its own. Payers' texts never repeat, so staff say
// once for each column whether the bank continues them there. They also see the last line once, as it may be a footer.
func (in *interpreter) continuesRow(r *Record, p Phrase) bool {
	if len(remittance.References(p.Text)) > 0 {
		return true
	}
	example, gist := exampleOf(r, p)
	isUsual := in.isSaved && in.Phrases[in.keyOf(example, gist)] == MeansMoreText
	namesCurrency := terms.WithMentions("", p.Text) != "" &&
		!amountInText.MatchString(dayInText.ReplaceAllString(p.Text, ""))
	mayBeFooter := p.Place == BelowRows && (namesCurrency || !isUsual && r == in.records[len(in.records)-1])
	mayBeTitle := r.IsAfterGap || r.titlesPending() || terms.PendingText.MatchString(p.Text)
	return !mayBeTitle && !mayBeFooter && in.ask(example, gist) != MeansNote
}

// exampleOf returns the phrase that stands for all lines with the indent of r.
func exampleOf(r *Record, p Phrase) (example Phrase, gist string) {
	indent := 0
	for r.cell(indent) == "" {
		indent++
	}
	return Phrase{Place: Indented, Text: p.Text, Line: p.Line}, fmt.Sprint(indent)
}

// readColumn goes through the cells that the credits have in a column, unless those are free text or amounts.
func (in *interpreter) readColumn(column int) {
	m, heading := in.Meanings[column], in.heading.cell(column)
	rank, _ := terms.ReadHeading(heading)
	isSpare := rank >= 0 && slices.Contains(spareMeanings, meaningOf(rank))
	if m == OfNothing && (!isSpare || terms.AboutNames.MatchString(terms.Plain(heading))) ||
		m == OfText || m == OfPayer || m == OfReference || m == OfCurrency || m.isMoney() {
		return
	}
	senses := map[[2]string]Sense{}
	for i := range in.Rows {
		r := &in.Rows[i]
		for k := 0; k < len(r.Cells) && r.isBookedCredit(); k++ {
			value := (&Record{Cells: r.Cells[k]}).cell(column)
			if value == "" || k > 0 && m != OfKind && m != OfState {
				continue
			}
			at := [2]string{value, r.Currency}
			if _, has := senses[at]; !has {
				senses[at] = MeansArrived
				if gist := in.gistOfCell(m, value, r.Currency); gist != "" {
					senses[at] = in.ask(Phrase{Place: InRow, Text: value, Line: r.Line, Column: column}, gist)
				}
			}
			switch senses[at] {
			case MeansPending:
				r.State = Pending
			case MeansListRow:
				r.doubt(hasListedWords)
			}
		}
	}
}

// spareMeanings are those of the headings whose columns the reader may leave out without asking.
var spareMeanings = []Meaning{OfNothing, OfDay, OfValueDay, OfAccount, ofAnyAccount, OfCurrency}

// gistOfCell works like gistOf for a cell of a credit.
func (l *layout) gistOfCell(m Meaning, value, currency string) string {
	switch {
	case m == OfKind && !terms.CreditKind.MatchString(terms.Plain(valueOf(value))),
		m == OfState && l.States[valueOf(value)] != MeansBooked: // of a detail
		return valueOf(value)
	case m == OfKind, m == OfState, m == OfDirection, m == OfName && countDigits(value) > 0,
		m == OfName && names(value) == nil, strings.Trim(value, "-–—") == "":
		return ""
	case countDigits(value) == 0 && !terms.WordOrSign.MatchString(value): // a mark, such as a star
		return value
	}
	if f, is := readFigure(value); is {
		value = f.unit
	}
	return gistOf(value, currency)
}
