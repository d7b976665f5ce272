package bank

import (
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/words"
)

// count returns how many cells of a column pass a test, and how many are filled.
func count(records []*record, column int, test func(string) bool) (passed, filled int) {
	for _, r := range records {
		if value := r.cell(column); value != "" {
			if filled++; test(value) {
				passed++
			}
		}
	}
	return passed, filled
}

// some reports whether a column has a value that passes a test.
func (t *table) some(column int, test func(string) bool) bool {
	return slices.ContainsFunc(t.dated, func(r *record) bool { return r.cell(column) != "" && test(r.cell(column)) })
}

func (t *table) isEmpty(column int) bool { return !t.some(column, func(string) bool { return true }) }

func (t *table) areEqual(column, other int) bool {
	return !slices.ContainsFunc(t.dated, func(r *record) bool { return r.cell(column) != r.cell(other) })
}

// mostly reports whether most of a column's values pass a test.
func (t *table) mostly(column int, test func(string) bool) bool {
	const enough = 200
	passed, filled := count(t.dated[:min(len(t.dated), enough)], column, test)
	return 2*passed > filled
}

// isFreeText reports whether a column has too many values to hold directions, states, currencies or accounts.
func (t *table) isFreeText(column int) bool {
	seen := map[string]bool{}
	return t.some(column, func(value string) bool { seen[value] = true; return len(seen) > 2*mostValues }) &&
		!t.mostly(column, hasCents) && !t.mostly(column, isDay)
}

// guess gives each column the meaning of its heading. Where that says too little, it notes a doubt.
func (t *table) guess(l *layout, hasAccount bool) {
	l.Meanings = make([]Meaning, t.width)
	ranks, byRank := make([]int, t.width), make([]int, t.width)
	for column := range ranks {
		ranks[column], _ = readHeading(t.heading.cell(column))
		byRank[column] = column
	}
	slices.SortStableFunc(byRank, func(a, b int) int { return ranks[a] - ranks[b] })
	has := func(m Meaning) bool { return slices.Contains(l.Meanings, m) }
	var unknown []int
	for _, column := range byRank {
		var m Meaning
		if ranks[column] >= 0 {
			m = t.refine(l, column, headings[ranks[column]].meaning, hasAccount || has(OfAccount))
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
		if l.Meanings[column] = m; m == "" {
			unknown = append(unknown, column)
		}
	}
	slices.Sort(unknown)
	hasDay := has(OfDay) // else an empty column may be that of the booking days
	var doubted []string
	for _, column := range unknown {
		isHarmless := hasDay && t.isFreeText(column) || t.isEmpty(column) && (hasDay || t.heading.cell(column) == "")
		if l.Meanings[column] = OfText; !isHarmless {
			doubted, l.Meanings[column] = append(doubted, t.title(column)), t.likely(column, has)
		}
	}
	if len(doubted) == 1 {
		l.doubts = append(l.doubts, words.NewText("It is not certain what the column “%s” holds.", doubted[0]))
	} else if doubted != nil {
		l.doubts = append(l.doubts,
			words.NewText("It is not certain what these columns hold: %s.", strings.Join(doubted, " · ")))
	}
}

// refine returns the meaning of a column whose heading is known, if its values fit that; "" = they leave a doubt.
func (t *table) refine(l *layout, column int, m Meaning, hasAccount bool) Meaning {
	switch m {
	case OfValueDay:
		if t.mostly(column, isCode) || t.mostly(column, isCurrency) { // Italian
			return OfCurrency
		}
	case OfDetail:
		if passed, filled := count(t.records, column, isFigure); plain(t.heading.cell(column)) == "detail" &&
			(filled == 0 || passed < filled || t.some(column, isFigure)) {
			return OfText
		}
	case OfState:
		if plain(t.heading.cell(column)) == "info" && !t.some(column, isState) {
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
	case OfText, ofKind:
		isDebit := func(value string) bool { return saysDebit(value) || m == ofKind && directionOf(value) != MeansCredit }
		if t.some(column, saysNotBooked) || !t.showsDirections(l) && t.some(column, isDebit) {
			return ""
		}
		return OfText
	}
	return m
}

// showsDirections reports whether a debit would be seen as one.
func (t *table) showsDirections(l *layout) bool {
	return slices.Contains(l.Meanings, OfDirection) || slices.Contains(l.Meanings, OfCredit) ||
		t.some(slices.Index(l.Meanings, OfAmount), hasSign)
}

func hasSign(value string) bool {
	f, is := readFigure(value)
	return is && (f.isNegative || value[0] == '+')
}

func isState(value string) bool { return len(value) <= longestWord && stateOf(value) != "" }

func isDirection(value string) bool { return len(value) <= longestWord && directionOf(value) != "" }

func saysNotBooked(value string) bool { return isState(value) && stateOf(value) != MeansBooked }

func saysDebit(value string) bool {
	return debitText.MatchString(value) || isDirection(value) && directionOf(value) == MeansDebit
}

func isCurrency(value string) bool { _, is := currencyOf(value); return is }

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
	switch isDays := t.mostly(column, isDay); {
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
