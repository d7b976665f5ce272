package bankfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

var lastAmount = regexp.MustCompile(`\d[\d'’.,]*[.,]\d\d$`)

// readLine reads a payment, a detail of the one above, or more of its text.
func (c *csvReader) readLine(r *Record) error {
	p := &posting{from: r, Row: Row{Line: r.Line, Format: "csv", Cells: [][]string{r.Cells}}}
	c.readWords(p)
	var above *posting
	if len(c.postings) > 0 {
		above = c.postings[len(c.postings)-1]
	}
	day := r.cell(c.dayColumn())
	switch isDetail := c.money(r, OfDetail) != ""; {
	case c.hasMoney(r):
		return c.readPayment(p)
	case above == nil && (isDetail || !terms.IsDay(day)):
		return errNoRowAbove
	case isDetail:
		above.details = append(above.details, p)
		return c.readMoney(p, OfDetail, above.Currency)
	case !terms.IsDay(day) && c.goesOn(r), day == "" && r.cell(0) == "" && !r.hasFigureAndDay(),
		above != nil && p.Names != nil && slices.Equal(p.Names, above.Names):
		if !terms.IsDay(day) {
			p.texts = slices.Insert(p.texts, 0, day)
		}
		if part, ok := c.stated(lastAmount.FindString(joined(p.texts...)), above.Currency); ok {
			above.parts = append(above.parts, part)
		}
		if len(above.details) > 0 {
			above = above.details[len(above.details)-1]
		}
		above.IsReversal, above.Cells = above.IsReversal || p.IsReversal, append(above.Cells, r.Cells)
		above.texts, above.Payer = append(above.texts, p.texts...), cmp.Or(above.Payer, p.Payer)
		above.doubt(p.Doubt)
		c.ignore(r.Line, isMoreText)
		return nil
	case !terms.IsDay(day):
		return errNoRow
	case r.Width < c.width, slices.ContainsFunc(p.texts, hasCents),
		(c.has(OfDebit) || c.has(OfAmount)) && mentionsReference.MatchString(joined(p.texts...)):
		return errNoAmount
	}
	c.postings = append(c.postings, p)
	return nil
}

// readWords reads the cells of a line that cannot be wrong.
func (c *csvReader) readWords(p *posting) {
	var payers []string
	for column, m := range c.Meanings {
		switch value := p.from.cell(column); {
		case value == "":
		case m == OfPayer:
			payers = append(payers, value)
		case m == OfText, m == OfKind, m == OfReference:
			p.texts = append(p.texts, strings.TrimPrefix(p.from.Cells[column], "="))
			if m == OfReference {
				p.Reference = joined(value)
			}
			p.IsReversal = p.IsReversal || terms.ReversalText.MatchString(value)
			p.IsSum = p.IsSum || terms.SumText.MatchString(value)
			// Free text cannot be understood, but some banks write the state into it.
			if m != OfKind && !c.has(OfState) && (terms.PendingText.MatchString(value) || saysNotBooked(value)) ||
				terms.UnclearedText.MatchString(value) {
				p.doubt(saysPending)
			}
		case m == OfName && len(value) <= maxName && !strings.Contains(value, "E+"): // a spreadsheet has rounded that
			p.Names = names(value)
		case m == OfAccount:
			p.Account = accountOf(value)
		}
	}
	p.Payer, p.Account = joined(payers...), cmp.Or(p.Account, c.notes.account)
}

// yearsOfNoDay are those of the days that programs write for a missing one.
var yearsOfNoDay = []int{1, 1899, 1900, 1970}

func (c *csvReader) readPayment(p *posting) (err error) {
	r, isPending := p.from, p.from.isPending
	for _, m := range []Meaning{OfDay, OfValueDay, OfBalance} { // some banks write the state in place of these
		if value := r.cell(c.column(m)); strings.ContainsFunc(value, unicode.IsLetter) {
			isPending = isPending || stateOf(value) == MeansPending
		}
	}
	if err := c.readAmount(p); err != nil {
		return err
	}
	day, state := r.cell(c.dayColumn()), MeansBooked
	p.ValueDay, _ = terms.ReadDay(r.cell(c.column(OfValueDay)), c.order)
	p.isUndated = !r.hasDay()
	if c.has(OfState) {
		state = c.States[valueOf(r.cell(c.column(OfState)))]
	}
	p.mayShareDay = p.isUndated && day == "" && !isPending && !c.has(OfState)
	if at, ok := terms.ReadDay(day, c.order); ok && !slices.Contains(yearsOfNoDay, at.Year()) {
		p.Day = at
	} else if ok || day == "" || stateOf(day) == MeansPending {
		isPending = true
	} else if p.isUndated && countDigits(day) == 0 && p.texts == nil && len(c.postings) > 1 && c.isTotal(r) {
		c.ignore(r.Line, isBalance)
		return nil
	} else {
		return wrongDay(day)
	}
	switch {
	case state == MeansOther:
	case isPending || state != MeansBooked:
		p.State = Pending
	default:
		p.State = Booked
	}
	if len(p.texts) == 1 && len(p.texts[0]) <= maxWord && p.Payer == "" {
		if label := terms.Plain(p.texts[0]); terms.BalanceLabel.MatchString(label) &&
			!mentionsReference.MatchString(p.texts[0]) ||
			terms.TotalLabel.MatchString(label) {
			p.doubt(mayBeBalance)
		}
	}
	c.postings = append(c.postings, p)
	return c.checkWidth(p)
}

// checkWidth looks at a row with fewer or more cells than it should have, since others may have moved.
func (c *csvReader) checkWidth(p *posting) error {
	r := p.from
	for _, m := range c.Meanings[min(r.Width, c.width):] {
		if m.isMoney() && m != OfDetail || m == OfDirection || slices.ContainsFunc(p.texts, hasCents) {
			return errTooNarrow
		}
		if !m.isWords() && m != OfName && m != OfReference && m != OfDetail {
			p.doubt(hasOtherCells)
		}
	}
	// Some banks end each row with a separator. One row alone cannot show that.
	isAlone := len(c.dated) == 1 && c.has(OfDebit)
	if r.Width > max(c.width, c.heading.Width) && (r.Width > c.narrowest || isAlone || c.isTorn(r)) {
		p.doubt(hasOtherCells)
	}
	return nil
}

// lacksCents reports whether a row ends in an amount without two decimals, although all other rows have them.
func (c *csvReader) lacksCents(p *posting) bool {
	isShort := func(one *posting) bool {
		f, _ := readFigure(cmp.Or(c.money(one.from, OfAmount), c.money(one.from, OfCredit), c.money(one.from, OfDebit)))
		return len(f.Fraction) < 2
	}
	last, others := p.from.Width-1, c.postings[:len(c.postings)-1]
	return last < c.width && c.Meanings[last].isMoney() && p.from.cell(last) != "" && isShort(p) &&
		len(others) > 0 && !slices.ContainsFunc(others, isShort)
}

// isTorn reports whether the cell behind a whole amount may be its cents.
func (c *csvReader) isTorn(r *Record) bool {
	return c.separator == ',' && slices.ContainsFunc([]Meaning{OfAmount, OfCredit, OfDebit}, func(m Meaning) bool {
		next := r.cell(c.column(m) + 1)
		return c.money(r, m) != "" && !hasCents(c.money(r, m)) && len(next) == 2 && countDigits(next) == 2
	})
}

// readAmount reads a row's amount and direction from the columns that have them.
func (c *csvReader) readAmount(p *posting) error {
	var found []*posting
	for _, m := range []Meaning{OfCredit, OfDebit, OfAmount} {
		if c.money(p.from, m) == "" {
			continue
		}
		one := &posting{from: p.from}
		if err := c.readMoney(one, m, ""); err != nil {
			return err
		}
		switch {
		case one.Amount == 0:
			continue
		case m == OfDebit && len(found) > 0:
			return errBothWays
		case m == OfDebit:
			p.isSigned, one.IsDebit = one.IsDebit, true
		case m == OfCredit:
			p.IsReversal = p.IsReversal || one.IsDebit && c.has(OfDebit)
		case len(found) > 0 && one.Amount != found[0].Amount, len(found) == 0 && c.has(OfCredit) && !one.IsDebit:
			p.doubt(contradictsItself)
		}
		found = append(found, one)
	}
	if len(found) == 0 {
		return nil
	}
	p.Amount, p.Currency, p.IsDebit = found[0].Amount, found[0].Currency, found[0].IsDebit
	p.doubt(found[0].Doubt)
	if c.has(OfDirection) {
		value := valueOf(p.from.cell(c.column(OfDirection)))
		switch cmp.Or(c.Directions[value], directionOf(value)) {
		case MeansDebit:
			p.IsDebit = true
		case MeansCredit:
			if p.IsDebit {
				p.doubt(contradictsItself)
			}
		default: // of a row without a day
			p.doubt(contradictsItself)
		}
	}
	return nil
}

// readMoney reads the amount in a column with its sign and currency. A detail that names none has that of its row.
func (c *csvReader) readMoney(p *posting, m Meaning, ofRow string) error {
	text := c.money(p.from, m)
	f, ok := readFigure(text)
	beside, _ := terms.CurrencyOf(f.unit)
	cell := p.from.cell(c.column(OfCurrency))
	code, isKnown := terms.CurrencyOf(cell)
	code = cmp.Or(code, strings.ToUpper(cell))
	if cell != "" && !isKnown && !terms.IsCode(code) {
		return i18n.NewText("has the currency “%s”, which cannot be read", short(cell))
	}
	named := terms.Either(c.unit, c.notes.labelled)
	if m == OfDetail {
		named = cmp.Or(code, ofRow)
	}
	named = terms.Either(named, code)
	if beside != terms.Unclear || named == "" {
		named = terms.Either(named, beside)
	}
	if named == "" {
		named = c.notes.mentioned
		for _, column := range c.ofAccount {
			named = terms.WithMentions(named, p.from.cell(column))
		}
	}
	p.Currency = named
	if p.Currency == terms.Unclear {
		p.Currency = ""
		p.doubt(hasNoClearCurrency)
	}
	amount, fits := f.minor(p.Currency, c.mark)
	if !ok || !fits {
		return wrongAmount(text)
	}
	p.Amount, p.IsDebit = max(amount, -amount), amount < 0
	return nil
}
