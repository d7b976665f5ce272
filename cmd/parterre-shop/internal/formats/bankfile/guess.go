package bankfile

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

// count returns how many cells of a column pass a test, and how many are filled.
func count(records []*Record, column int, test func(string) bool) (passed, filled int) {
	for _, r := range records {
		if value := r.cell(column); value != "" {
			filled++
			if test(value) {
				passed++
			}
		}
	}
	return passed, filled
}

// some reports whether a column has a value that passes a test.
func (t *table) some(column int, test func(string) bool) bool {
	return slices.ContainsFunc(t.dated, func(r *Record) bool { return r.cell(column) != "" && test(r.cell(column)) })
}

func (t *table) isEmpty(column int) bool { return !t.some(column, func(string) bool { return true }) }

func (t *table) areEqual(column, other int) bool {
	return !slices.ContainsFunc(t.dated, func(r *Record) bool { return r.cell(column) != r.cell(other) })
}

// mostly reports whether most of a column's values pass a test.
func (t *table) mostly(column int, test func(string) bool) bool {
	const enough = 200
	passed, filled := count(t.dated[:min(len(t.dated), enough)], column, test)
	return 2*passed > filled
}

// mayHoldKinds reports whether a column is empty, or has few values that are no people, references or long numbers.
// If no known heading names the text, the column may be that, unless its values repeat.
func (t *table) mayHoldKinds(column int, hasText bool) bool {
	values := t.values(column)
	if terms.AboutPeople.MatchString(terms.Plain(t.heading.cell(column))) ||
		t.some(column, func(value string) bool { return strings.Contains(value, "@") }) {
		return false
	}
	return t.isEmpty(column) || values != nil && (hasText || 2*len(values) <= len(t.dated)) &&
		!slices.ContainsFunc(values, func(value string) bool {
			return hasCents(value) || countDigits(value) >= minDigits || mentionsReference.MatchString(value)
		})
}

// guess gives each column the meaning of its heading. Where that says too little, it notes a doubt.
func (t *table) guess(l *layout, hasAccount bool) {
	l.Meanings = make([]Meaning, t.width)
	ranks, byRank := make([]int, t.width), make([]int, t.width)
	for column := range ranks {
		ranks[column], _ = terms.ReadHeading(t.heading.cell(column))
		byRank[column] = column
	}
	slices.SortStableFunc(byRank, func(a, b int) int { return ranks[a] - ranks[b] })
	has := func(m Meaning) bool { return slices.Contains(l.Meanings, m) }
	var unknown []int
	for _, column := range byRank {
		var m Meaning
		if ranks[column] >= 0 {
			m = t.refine(l, column, meaningOf(ranks[column]), hasAccount || has(OfAccount))
		}
		switch {
		case m == "" || m.isWords() || !has(m):
		case m == OfDay || m == OfValueDay || m == OfAccount || m == OfName,
			m == OfCurrency && t.areEqual(column, slices.Index(l.Meanings, m)): // that of the balance
			m = OfNothing
		case m == OfReference:
			m = OfText
		default:
			m = ""
		}
		l.Meanings[column] = m
		if m == "" {
			unknown = append(unknown, column)
		}
	}
	slices.Sort(unknown)
	hasText := has(OfText)
	var doubted []string
	for _, column := range unknown {
		m := t.likely(column, has)
		if m == OfText && t.mayHoldKinds(column, hasText) {
			m = OfKind
		}
		l.Meanings[column] = m
		if !t.isEmpty(column) || t.heading.cell(column) != "" {
			doubted = append(doubted, t.title(column))
		}
	}
	if len(doubted) == 1 {
		l.doubts = append(l.doubts, i18n.NewText("It is not certain what the column “%s” holds.", doubted[0]))
	} else if doubted != nil {
		l.doubts = append(l.doubts,
			i18n.NewText("It is not certain what these columns hold: %s.", strings.Join(doubted, " · ")))
	}
}

// refine returns the meaning of a column whose heading is known, if its values fit that; "" = they leave a doubt.
func (t *table) refine(l *layout, column int, m Meaning, hasAccount bool) Meaning {
	switch m {
	case OfValueDay:
		if t.mostly(column, terms.IsCode) || t.mostly(column, isCurrency) { // Italian
			return OfCurrency
		}
	case OfDetail:
		if passed, filled := count(t.records, column, isFigure); terms.Plain(t.heading.cell(column)) == "detail" &&
			(filled == 0 || passed < filled || t.some(column, isFigure)) {
			return OfText
		}
	case OfState:
		if terms.Plain(t.heading.cell(column)) == "info" && !t.some(column, isState) {
			return ""
		}
	case ofAnyAccount:
		switch {
		case !t.some(column, func(value string) bool { return countDigits(value) > 0 }):
			return OfNothing
		case hasAccount:
			return OfText
		case column < slices.Index(l.Meanings, OfDay):
			return OfAccount
		}
		return ""
	case OfText:
		// German banks write the payer's words under Verwendungszweck, and then the kind under Buchungstext.
		isPurpose := func(name string) bool { return terms.Plain(name) == "verwendungszweck" }
		if terms.Plain(t.heading.cell(column)) == "buchungstext" && slices.ContainsFunc(t.heading.filled(), isPurpose) {
			return OfKind
		}
		if t.some(column, saysNotBooked) {
			return ""
		}
	}
	return m
}

// showsDirections reports whether a debit would be seen as one.
func (t *table) showsDirections(l *layout) bool {
	return l.has(OfDirection) || l.has(OfCredit) ||
		t.somePayment(l.column(OfAmount), func(f figure) bool { return f.isNegative || f.isPositive })
}

// somePayment reports whether an amount in a column passes a test. Zeros, balances, totals and reversals do not
// count: a bank may give those a sign, and its debits none.
func (t *table) somePayment(column int, test func(figure) bool) bool {
	isLabel := func(value string) bool {
		value = terms.Plain(value)
		return terms.BalanceLabel.MatchString(value) || terms.OpeningLabel.MatchString(value) ||
			terms.TotalLabel.MatchString(value) || terms.ReversalText.MatchString(value)
	}
	return slices.ContainsFunc(t.dated, func(r *Record) bool {
		f, is := readFigure(r.cell(column))
		return is && test(f) && strings.Trim(f.Whole+f.Fraction, "0") != "" && !slices.ContainsFunc(r.filled(), isLabel)
	})
}

func hasSign(value string) bool {
	f, is := readFigure(value)
	return is && (f.isNegative || value[0] == '+')
}

func isState(value string) bool { return len(value) <= maxWord && stateOf(value) != "" }

func isDirection(value string) bool { return len(value) <= maxWord && directionOf(value) != "" }

func saysNotBooked(value string) bool { return isState(value) && stateOf(value) != MeansBooked }

func isCurrency(value string) bool { _, is := terms.CurrencyOf(value); return is }

// likely returns the meaning that a column's values suggest, among those that no column has. A column of debits
// looks like one of amounts, so that needs a sign, or must be the only one.
func (t *table) likely(column int, has func(Meaning) bool) Meaning {
	_, filled := count(t.dated, column, func(string) bool { return true })
	isFull := filled == len(t.dated)
	isOnly := func() bool {
		for other := range t.width {
			if other != column && t.some(other, hasCents) {
				return false
			}
		}
		return true
	}
	switch isDays := t.mostly(column, terms.IsDay); {
	case isDays && !has(OfDay):
		return OfDay
	case isDays:
		return OfNothing
	case !has(OfAmount) && !has(OfCredit) && isFull && t.mostly(column, hasCents) &&
		(t.some(column, hasSign) || isOnly()):
		return OfAmount
	case !has(OfDirection) && t.mostly(column, isDirection) && t.values(column) != nil:
		return OfDirection
	case !has(OfState) && t.mostly(column, isState):
		return OfState
	case !has(OfCurrency) && isFull && t.mostly(column, isCurrency):
		return OfCurrency
	}
	return OfText
}
