package movefile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/pastedlist"
)

// Layout has what staff say about a file. It is stored as JSON.
type Layout struct {
	Meanings []Meaning // for each column
	DayOrder string    // DayFirst or MonthFirst; "" = 01/02/2027 is an error
	Decimal  string    // "." or ","; "" = 1.250 is an error
	InCents  bool      // amounts are in the currency's smallest unit
}

// The orders of days with slashes or hyphens.
const (
	DayFirst   = "day-first"
	MonthFirst = "month-first"
)

// Has reports whether some column has a meaning.
func (l *Layout) Has(m Meaning) bool { return l.column(m) >= 0 }

// column returns the first column with a meaning; -1 = there is none.
func (l *Layout) column(m Meaning) int { return slices.Index(l.Meanings, m) }

func (l *Layout) moneyColumn() int { return max(l.column(Price), l.column(Balance)) }

// needs has, for each kind, the groups of meanings of which a file must have one.
var needs = map[Kind][][]Meaning{
	Customers: {{Name, Mail, LastName, Company}},
	Tickets:   {{Date, Subscription, Title, Event}, {Price, Subscription, ReservedUntil}},
	Cards:     {{Code}, {Balance}},
}

// Check returns an error if the rows cannot be read with a layout.
func (t *Table) Check(l Layout) error {
	if len(l.Meanings) != len(t.Columns) || !slices.Contains([]string{"", DayFirst, MonthFirst}, l.DayOrder) ||
		!slices.Contains([]string{"", ".", ","}, l.Decimal) {
		return errLayout
	}
	for column, m := range l.Meanings {
		if m != "" && !slices.Contains(t.kind.Meanings(), m) {
			return errLayout
		}
		if first := l.column(m); first < column && !m.mayRepeat() {
			return i18n.NewText("The columns “%s” and “%s” both mean “%s”. Choose one of them.",
				t.nameOf(first), t.nameOf(column), m.Label())
		}
	}
	for _, group := range needs[t.kind] {
		if !slices.ContainsFunc(group, l.Has) {
			return i18n.NewText("Choose the column that means “%s”.", group[0].Label())
		}
	}
	return nil
}

var namesCents = regexp.MustCompile(`(?i)(?:\b|_)(?:cents?|centimes|rappen)\b`)

// Propose returns the layout that the headings and the values suggest.
func (t *Table) Propose() Layout {
	l := Layout{Meanings: t.proposeMeanings()}
	if l.Has(FirstName) && l.Has(Name) && !l.Has(LastName) { // "Name" and "Nom" are last names beside a first name
		l.Meanings[l.column(Name)] = LastName
	}
	if money := l.moneyColumn(); money >= 0 {
		l.InCents = namesCents.MatchString(t.Columns[money].Heading)
		l.Decimal = decimalOf(t.valuesOf(l, Price, Balance))
	}
	l.DayOrder = dayOrderOf(t.valuesOf(l, datedColumns...))
	return l
}

// proposeMeanings gives each meaning to its best column. Of two equal columns of money, staff must choose one.
func (t *Table) proposeMeanings() []Meaning {
	found := make([]match, len(t.Columns))
	for i := range t.Columns {
		found[i] = t.matchOf(&t.Columns[i])
	}
	meanings := make([]Meaning, len(found))
	for i, own := range found {
		meanings[i] = own.meaning
		for k, other := range found {
			if k == i || other.meaning != own.meaning {
				continue
			}
			lag := cmp.Or(min(1, len(t.Columns[k].Samples))-min(1, len(t.Columns[i].Samples)), own.owner-other.owner)
			if !own.meaning.mayRepeat() {
				lag = cmp.Or(lag, own.rank-other.rank)
			}
			isMoney := own.meaning == Price || own.meaning == Balance
			if lag > 0 || lag == 0 && (isMoney || k < i && !own.meaning.mayRepeat()) {
				meanings[i] = ""
			}
		}
	}
	return meanings
}

// matchOf returns what a column means by itself. "Performance" may be a title or a date, and "Begins" a date or a time.
func (t *Table) matchOf(c *Column) match {
	const behindHeadings = 100
	m := matches()[t.kind][keyOf(c.Heading)]
	switch {
	case (m.meaning == Title || m.meaning == Time) && slices.ContainsFunc(c.Samples, isDate):
		return match{meaning: Date, rank: behindHeadings + m.rank}
	case m.meaning == "" && t.kind == Customers && c.hasUnsubscribed:
		return match{meaning: Newsletter}
	}
	return m
}

// datedColumns may have dates.
var datedColumns = []Meaning{Date, ReservedUntil, Expiry, Newsletter, Unsubscribed}

// HasDates reports whether a layout reads a date from any row.
func (t *Table) HasDates(l Layout) bool {
	for value := range t.valuesOf(l, datedColumns...) {
		if len(value) <= maxDateBytes && isDate(value) {
			return true
		}
	}
	return false
}

// isDate reports whether a cell has a day in either order.
func isDate(cell string) bool {
	return slices.ContainsFunc([]pastedlist.DayOrder{{HasDayFirst: true}, {HasMonthFirst: true}},
		func(order pastedlist.DayOrder) bool {
			_, err := order.Read(cell)
			return err == nil
		})
}

// valuesOf returns the different values in the columns with some meanings.
func (t *Table) valuesOf(l Layout, meanings ...Meaning) map[string]bool {
	values := map[string]bool{}
	for r := range t.records {
		for column, m := range l.Meanings {
			if slices.Contains(meanings, m) && len(values) < MaxRows {
				values[valueAt(r, column)] = true
			}
		}
	}
	return values
}

// dayOrderOf returns the order that some days prove, and that none contradicts.
func dayOrderOf(values map[string]bool) string {
	var order pastedlist.DayOrder
	for value := range values {
		if len(value) <= maxDateBytes && strings.ContainsAny(value, "/-") {
			order.Learn(value)
		}
	}
	switch {
	case order.HasDayFirst == order.HasMonthFirst:
		return ""
	case order.HasDayFirst:
		return DayFirst
	}
	return MonthFirst
}

// decimalOf returns the decimal sign that some amounts prove. 12.50 explains 1,250, but leaves 1.250 in doubt.
func decimalOf(values map[string]bool) string {
	proven, doubted := map[byte]bool{}, map[byte]bool{}
	for value := range values {
		switch amount, ok := bankfile.ReadAmount(value); {
		case !ok || amount.Fraction == "":
		case amount.Doubt != 0:
			doubted[amount.Doubt] = true
		default:
			proven[decimalSign(value, amount)] = true
		}
	}
	for sign := range proven {
		if len(proven) == 1 && !doubted[sign] {
			return string(sign)
		}
	}
	return ""
}

func decimalSign(text string, amount bankfile.Amount) byte {
	if strings.LastIndex(text, ","+amount.Fraction) > strings.LastIndex(text, "."+amount.Fraction) {
		return ','
	}
	return '.'
}
