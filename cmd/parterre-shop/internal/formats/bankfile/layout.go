package bankfile

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

const (
	maxValues  = 12 // of a column that may hold directions or states
	maxWord    = 40 // bytes of such a value
	maxSamples = 8
)

// layout is how a table is read.
type layout struct {
	Columns
	at   map[Meaning]int // the first column of each meaning
	unit string          // the currency in the headings of amounts
	// ofAccount has the columns that may mention the account's currency: its number, its name and its balance.
	ofAccount []int
	// order and mark are those of this file's days and amounts. Another file may not show them.
	order, mark string
	doubts      []*i18n.Text
	hasOpening  bool // the file names its first balance
	isSaved     bool // staff have named the columns for an earlier file
}

// column returns the column of a meaning; -1 = there is none.
func (l *layout) column(m Meaning) int {
	if column, has := l.at[m]; has {
		return column
	}
	return -1
}

func (l *layout) has(m Meaning) bool { return l.column(m) >= 0 }

// dayColumn returns the column that dates the rows.
func (l *layout) dayColumn() int {
	if l.has(OfDay) {
		return l.column(OfDay)
	}
	return l.column(OfValueDay)
}

func (m Meaning) isMoney() bool {
	return m == OfAmount || m == OfCredit || m == OfDebit || m == OfDetail
}

// isWords reports whether several columns may have the meaning.
func (m Meaning) isWords() bool { return m == OfText || m == OfKind || m == OfPayer || m == OfNothing }

// layout returns how to read the table, or an [Unsure].
func (t *table) layout(named []Columns, notes *notes) (*layout, error) {
	l := &layout{at: map[Meaning]int{}, hasOpening: notes.opening != "" || t.hasOpening()}
	l.Layout = t.fingerprint()
	for _, c := range named {
		if c.Layout == l.Layout && len(c.Meanings) == t.width {
			l.Columns, l.isSaved = c, !c.IsOnTrial
		}
	}
	if l.Meanings == nil {
		t.guess(l, notes.account != "")
	}
	t.checkMeanings(l)
	for column := range t.width {
		rank, code := terms.ReadHeading(t.heading.cell(column))
		if rank >= 0 && (code != terms.Unclear || notes.mentioned == "") {
			notes.mentioned = terms.Either(notes.mentioned, code)
		}
	}
	l.Directions = t.senses(l, OfDirection, l.Directions, directionOf, MeansCredit, MeansDebit)
	l.States = t.senses(l, OfState, l.States, stateOf, MeansBooked, MeansPending, MeansOther)
	t.findOrder(l)
	t.findDecimal(l)
	if !l.HasMinus && !l.HasOnlyCredits && l.has(OfAmount) && len(t.records) > 0 && !t.showsDirections(l) {
		l.doubts = append(l.doubts, i18n.NewText("No amount has a sign. Choose the column that tells credits from "+
			"debits, or say under “Amounts without a sign” why none has."))
	}
	if l.doubts == nil {
		return l, nil
	}
	return nil, t.unsure(l, nil)
}

// unsure returns the error that shows the table with a layout's doubts.
func (t *table) unsure(l *layout, asked []Phrase) *Unsure {
	u := &Unsure{Guess: l.Columns, Doubts: l.doubts, Asked: asked}
	for column := range t.width {
		hasMinus := t.somePayment(column, func(f figure) bool { return f.isNegative })
		u.Columns = append(u.Columns, Column{t.heading.cell(column), t.values(column), hasMinus})
	}
	u.Samples = t.samples(u.Columns)
	return u
}

// hasOpening reports whether one of the first or the last lines has the words for a first balance.
func (t *table) hasOpening() bool {
	const near = 5
	ends := slices.Concat(t.records[:min(near, len(t.records))], t.records[max(0, len(t.records)-near):])
	return slices.ContainsFunc(ends, func(r *Record) bool {
		return slices.ContainsFunc(r.filled(), func(value string) bool {
			return terms.OpeningLabel.MatchString(terms.Plain(value))
		})
	})
}

// fingerprint names the layout by its heading, or else by what tells the columns of two banks apart.
func (t *table) fingerprint() string {
	parts := []string{fmt.Sprint(t.width)}
	for column := range t.width {
		if t.heading.Line > 0 {
			parts = append(parts, terms.Plain(t.heading.cell(column)))
		} else {
			parts = append(parts, string(t.separator)+t.form(column))
		}
	}
	return fmt.Sprintf("%.12x", sha256.Sum256([]byte(strings.Join(parts, "\n"))))
}

// form returns the signs within a column's days, or the meaning that its words show. Amounts and texts have no form,
// since some files of a bank leave them empty.
func (t *table) form(column int) string {
	switch first := t.dated[0].cell(column); {
	case terms.IsDay(first):
		return "day" + strings.Join(strings.FieldsFunc(first, func(c rune) bool { return !unicode.IsPunct(c) }), "")
	case t.mostly(column, isDirection):
		return string(OfDirection)
	case t.mostly(column, isState):
		return string(OfState)
	case t.mostly(column, isCurrency):
		return string(OfCurrency)
	}
	return ""
}

// title returns what messages call a column.
func (t *table) title(column int) string {
	return cmp.Or(short(t.heading.cell(column)), fmt.Sprint(column+1))
}

// valueOf returns a direction or state as [Column.Values] has it. Some banks write "Gutschrift per 27.06.2026".
func valueOf(cell string) string {
	cell = strings.ToLower(cell)
	if value, day, _ := strings.Cut(cell, " per "); !strings.ContainsFunc(day, unicode.IsLetter) {
		return value
	}
	return cell
}

// values returns the values of a column if they are few and short.
func (t *table) values(column int) (values []string) {
	for _, r := range t.dated {
		if value := valueOf(r.cell(column)); !slices.Contains(values, value) {
			values = append(values, value)
			if len(values) > maxValues || len(value) > maxWord {
				return nil
			}
		}
	}
	slices.Sort(values)
	return values
}

// checkMeanings finds the column of each meaning, and notes a doubt if the meanings cannot be right.
func (t *table) checkMeanings(l *layout) {
	for column, m := range l.Meanings {
		if m == OfAccount || m == OfBalance ||
			m == OfNothing && terms.AboutAccount.MatchString(terms.Plain(t.heading.cell(column))) {
			l.ofAccount = append(l.ofAccount, column)
		}
		switch _, code := terms.ReadHeading(t.heading.cell(column)); {
		case !slices.Contains(Meanings, m), l.has(m) && !m.isWords():
			l.doubts = append(l.doubts, i18n.NewText("The column “%s” needs a meaning of its own.", t.title(column)))
		case !l.has(m):
			l.at[m] = column
			if m.isMoney() && code != "" {
				l.unit = terms.Either(l.unit, code)
			}
		}
	}
	holds := func(column int, test func(string) bool) bool {
		return column >= 0 && (t.isEmpty(column) || t.some(column, test))
	}
	if !holds(l.dayColumn(), func(value string) bool { return terms.IsDay(value) || stateOf(value) != "" }) {
		l.doubts = append(l.doubts, i18n.NewText("No column is known to hold the day."))
	}
	hasDigit := func(value string) bool { return countDigits(value) > 0 }
	if !holds(l.column(OfAmount), hasDigit) && !holds(l.column(OfCredit), hasDigit) && !l.has(OfDebit) ||
		!l.has(OfAmount) && !l.has(OfCredit) {
		l.doubts = append(l.doubts, i18n.NewText("No column is known to hold the amount."))
	}
}

// hasMoney reports whether a record has something in a column of amounts other than those of details.
func (l *layout) hasMoney(r *Record) bool {
	return l.money(r, OfAmount)+l.money(r, OfCredit)+l.money(r, OfDebit) != ""
}

// money returns a cell of amounts; "" = it is empty, or a dash.
func (l *layout) money(r *Record, m Meaning) string {
	if value := r.cell(l.column(m)); strings.Trim(value, "-–—") != "" {
		return value
	}
	return ""
}

// senses returns the sense of each value in the column of a meaning, and notes a doubt for each that has none.
func (t *table) senses(
	l *layout, m Meaning, named map[string]Sense, usual func(string) Sense, allowed ...Sense,
) map[string]Sense {
	if !l.has(m) {
		return nil
	}
	senses, asked := map[string]Sense{}, map[string]bool{}
	maps.Copy(senses, named)
	for _, r := range t.dated {
		value := valueOf(r.cell(l.column(m)))
		if slices.Contains(allowed, senses[value]) || asked[value] || !l.hasMoney(r) ||
			!terms.IsDay(r.cell(l.dayColumn())) {
			continue
		}
		senses[value] = usual(value)
		if senses[value] == "" && !l.isBalance(r) {
			asked[value] = true
			l.doubts = append(l.doubts,
				i18n.NewText("It is not certain what “%s” means in the column “%s”.", short(value), t.title(l.column(m))))
		}
		if len(asked) > maxValues {
			break
		}
	}
	maps.DeleteFunc(senses, func(_ string, s Sense) bool { return !slices.Contains(allowed, s) })
	return senses
}

// findOrder finds the order in which the table's days are written. Those with points have the day first.
func (t *table) findOrder(l *layout) {
	var days []string
	for _, r := range t.dated {
		days = append(days, r.cell(l.column(OfDay)), r.cell(l.column(OfValueDay)))
	}
	slices.Sort(days)
	days = slices.DeleteFunc(slices.Compact(days), func(text string) bool { return !terms.IsDay(text) })
	possible := slices.DeleteFunc(slices.Clone(terms.Orders), func(order string) bool {
		return slices.ContainsFunc(days, func(text string) bool { _, ok := terms.ReadDay(text, order); return !ok })
	})
	l.order = l.Order
	if slices.Contains(possible, l.Order) {
		return
	}
	for _, text := range days {
		if m := terms.DayInDigits.FindStringSubmatch(text); len(possible) == 0 || m == nil || m[2] == "." {
			continue
		}
		first, _ := terms.ReadDay(text, possible[0])
		for _, order := range possible {
			if other, _ := terms.ReadDay(text, order); !other.Equal(first) {
				l.Order, l.doubts = "", append(l.doubts, i18n.NewText("“%s” could mean two days.", text))
				return
			}
		}
	}
	l.order = DayFirst
	if len(possible) > 0 && !slices.ContainsFunc(days, func(text string) bool { return strings.Count(text, ".") > 1 }) {
		l.order = possible[0]
	}
}

// findDecimal finds the decimal mark for amounts such as 1.234. Other amounts can show that it parts thousands.
func (t *table) findDecimal(l *layout) {
	var doubtful, marks string
	for column, m := range l.Meanings {
		if !m.isMoney() && m != OfBalance {
			continue
		}
		for _, r := range t.records {
			switch f, ok := readFigure(r.cell(column)); {
			case !ok || f.Fraction == "":
			case f.Doubt != 0 && m != OfBalance:
				doubtful = cmp.Or(doubtful, r.cell(column))
			case f.Doubt == 0:
				mark := "."
				if strings.Contains(r.cell(column), ","+f.Fraction) && !strings.Contains(r.cell(column), "."+f.Fraction) {
					mark = ","
				}
				marks = terms.Either(marks, mark)
			}
		}
	}
	isNamed := l.Decimal == "." || l.Decimal == ","
	f, _ := readFigure(doubtful)
	switch {
	case marks == terms.Unclear: // no amount in doubt can be read
		l.mark = ""
	case isNamed && terms.Either(marks, l.Decimal) != terms.Unclear:
		l.mark = l.Decimal
	case doubtful == "" || marks != "" && marks != string(f.Doubt):
		l.mark = marks
	case isNamed:
		l.mark = ""
	default:
		l.Decimal, l.doubts = "", append(l.doubts, i18n.NewText("“%s” could mean two amounts.", doubtful))
	}
}

// samples returns the first rows, and those that show another value of a column with few values.
func (t *table) samples(columns []Column) (samples [][]string) {
	const always = 3
	seen := map[string]bool{}
	for i, r := range t.dated {
		isNew := false
		for column, c := range columns {
			if c.Values != nil && len(c.Values) <= maxSamples/2 {
				key := fmt.Sprint(column, " ", valueOf(r.cell(column)))
				isNew, seen[key] = isNew || !seen[key], true
			}
		}
		if isNew || i < always {
			cells := make([]string, len(columns))
			for column := range cells {
				cells[column] = fmt.Sprintf("%.*s", maxName, joined(r.cell(column)))
			}
			samples = append(samples, cells)
			if len(samples) == maxSamples {
				break
			}
		}
	}
	return samples
}
