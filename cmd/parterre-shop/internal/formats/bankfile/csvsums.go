package bankfile

import (
	"cmp"
	"fmt"
	"slices"
)

// sumOf returns what the rows add to the balance.
func sumOf(postings []*posting) (sum int64) {
	for _, p := range postings {
		sum += p.signed()
	}
	return sum
}

// stated returns an amount beside those of the rows, such as a balance.
func (c *csvReader) stated(text, currency string) (int64, bool) {
	f, ok := readFigure(text)
	amount, fits := f.minor(currency, c.mark)
	return amount, ok && fits
}

// currency returns that of the first row.
func (c *csvReader) currency() string {
	if at := slices.IndexFunc(c.postings, func(p *posting) bool { return p.Amount != 0 }); at >= 0 {
		return c.postings[at].Currency
	}
	return ""
}

// isTotal reports whether a line without a day has the sums of the rows that were read so far. Banks count pending rows
// or leave them out.
func (c *csvReader) isTotal(r *Record) bool {
	c.tries++
	if r.hasDay() || c.tries > maxTitleRows {
		return false
	}
	for _, least := range []State{Unknown, Booked} {
		var credits, debits int64
		for _, p := range c.postings {
			if p.State >= least && p.IsDebit {
				debits += p.Amount
			} else if p.State >= least {
				credits += p.Amount
			}
		}
		fits := func(m Meaning, sum int64) bool {
			amount, ok := c.stated(c.money(r, m), c.currency())
			return c.money(r, m) == "" || ok && max(amount, -amount) == max(sum, -sum)
		}
		if fits(OfCredit, credits) && fits(OfDebit, debits) && fits(OfAmount, credits-debits) {
			return true
		}
	}
	return false
}

// joinUndated makes details of the rows without any day that add up to the row above, where details have no column of
// their own. They could also be pending rows, so they get a doubt.
func (c *csvReader) joinUndated() {
	var kept []*posting
	for rest := c.postings; len(rest) > 0; {
		p, end := rest[0], 1
		for p.State == Booked && end < len(rest) && rest[end].isUndated && rest[end].Amount != 0 {
			end++
		}
		if below := rest[1:end]; len(below) > 1 && p.details == nil && sumOf(below) == p.signed() &&
			!mentionsReference.MatchString(joined(p.texts...)) {
			p.details = below
			p.doubt(mayBePending)
		} else {
			end = 1
		}
		kept, rest = append(kept, p), rest[end:]
	}
	c.postings = kept
}

// checkSums compares the rows with the balances, totals and counts of the file. Rows that do not fit get a doubt,
// unless a filter has only left out the debits.
func (c *csvReader) checkSums() error {
	booked := slices.DeleteFunc(slices.Clone(c.postings), func(p *posting) bool { return p.State != Booked })
	c.checkDebits()
	c.checkUnmarked()
	c.checkBalances()
	if c.notes.headings > 0 {
		return nil
	}
	opening, hasOpening := c.stated(c.notes.opening, c.currency())
	closing, hasClosing := c.stated(c.notes.closing, c.currency())
	c.ends = endsOf(booked)
	if hasOpening && hasClosing && closing-opening == sumOf(booked) {
		c.ends = [2]int64{opening, closing}
	}
	fits := !hasOpening || !hasClosing || slices.Contains([]int64{sumOf(booked), sumOf(c.postings)}, closing-opening) ||
		c.showsDebits && c.hasOnlyCredits(booked) && closing-opening < sumOf(booked) && closing-opening != -sumOf(booked)
	if c.notes.count != "" {
		details := 0
		for _, p := range c.postings {
			details += len(p.details)
		}
		counts := []int{len(booked), len(c.postings), len(c.postings) + details}
		fits = fits && slices.Contains(counts, numberOf(c.notes.count))
	}
	c.tries = 0
	if len(c.totals) == 1 { // several are those of days or pages
		fits = fits && (c.totals[0].hasDay() || c.isTotal(c.totals[0]))
	}
	if !fits && len(c.postings) == 0 {
		return errUnbalanced
	}
	for i := 0; !fits && i < len(c.postings); i++ {
		c.postings[i].doubt(missesTotals)
	}
	return nil
}

// endsOf returns the balances before and after some rows, if each has a balance that follows from its neighbour's.
func endsOf(rows []*posting) (ends [2]int64) {
	if len(rows) == 0 || slices.ContainsFunc(rows, func(p *posting) bool { return p.balance == nil }) {
		return ends
	}
	for _, rows := range [][]*posting{rows, reversed(rows)} {
		opening := *rows[0].balance - rows[0].signed()
		balance := opening
		if !slices.ContainsFunc(rows, func(p *posting) bool { balance += p.signed(); return *p.balance != balance }) {
			return [2]int64{opening, balance}
		}
	}
	return ends
}

// checkDebits doubts the debits whose sign is not the usual one of their column: the bank may have undone a debit.
func (c *csvReader) checkDebits() {
	var signed, unsigned []*posting
	for _, p := range c.postings {
		if p.isSigned {
			signed = append(signed, p)
		} else if p.IsDebit && c.money(p.from, OfDebit) != "" {
			unsigned = append(unsigned, p)
		}
	}
	if len(unsigned) <= len(signed) {
		signed = unsigned
	}
	for _, p := range signed {
		p.doubt(contradictsItself)
	}
}

// checkUnmarked doubts the rows that leave out what others have: a currency, or a plus in a file without any debit,
// whose bank may mark credits and not debits.
func (c *csvReader) checkUnmarked() {
	hasPlus := func(p *posting) bool { f, _ := readFigure(c.money(p.from, OfAmount)); return f.isPositive }
	marksCredits := !c.HasMinus && !c.has(OfDirection) && !c.has(OfCredit) && slices.ContainsFunc(c.postings, hasPlus) &&
		!slices.ContainsFunc(c.postings, func(p *posting) bool { return p.IsDebit && !p.IsReversal })
	hasCurrency := slices.ContainsFunc(c.postings, func(p *posting) bool { return p.Currency != "" })
	for _, p := range c.postings {
		if marksCredits && !hasPlus(p) && !p.IsDebit {
			p.doubt(contradictsItself)
		}
		if hasCurrency && p.Currency == "" {
			p.doubt(hasNoClearCurrency)
		}
	}
}

// checkBalances doubts the rows that do not lead from one balance of their account to the next.
func (c *csvReader) checkBalances() {
	if !c.has(OfBalance) {
		return
	}
	accounts := map[string][]*posting{}
	for _, p := range c.postings {
		if balance, ok := c.stated(p.from.cell(c.column(OfBalance)), p.Currency); ok {
			p.balance = &balance
		}
		if p.Amount != 0 && p.State != Unknown {
			accounts[fmt.Sprint(p.Account, p.Currency)] = append(accounts[fmt.Sprint(p.Account, p.Currency)], p)
		}
	}
	for _, all := range accounts {
		booked := slices.DeleteFunc(slices.Clone(all), func(p *posting) bool { return p.State != Booked })
		if len(booked) == 0 {
			continue
		}
		var misfits [][]*posting
		var firsts []*posting
		lacksDebits, hidesDebit := false, false
		lists := [][]*posting{booked, reversed(booked)}
		if len(all) > len(booked) { // some banks count pending rows
			lists = append(lists, all, reversed(all))
		}
		for _, rows := range lists {
			if firstBooked(rows).Day.After(firstBooked(reversed(rows)).Day) { // the oldest row must be the first
				continue
			}
			misfits, firsts = append(misfits, misfitsOf(rows)), append(firsts, rows[0])
			isLower, isTurned := c.compareCredits(rows)
			lacksDebits, hidesDebit = lacksDebits || isLower, hidesDebit || isTurned
		}
		if lacksDebits && !hidesDebit && c.hasOnlyCredits(all) {
			continue
		}
		found := slices.MinFunc(misfits, func(a, b []*posting) int { return len(a) - len(b) })
		if found != nil && hidesDebit && !c.showsDebits { // no balance before the first row shows its direction
			found = append(found, firsts...)
		}
		for _, p := range found {
			p.doubt(missesBalance)
		}
	}
}

// hasOnlyCredits reports whether no row is a debit. Without a heading, the columns may be those of another bank.
func (c *csvReader) hasOnlyCredits(rows []*posting) bool {
	return c.heading.Line > 0 && !slices.ContainsFunc(rows, func(p *posting) bool { return p.IsDebit })
}

// compareCredits reports whether no balance is higher than the credits explain, and whether one of them may be a debit
// without a sign.
func (c *csvReader) compareCredits(rows []*posting) (isLower, isTurned bool) {
	var explained *int64
	isLower = true
	for _, p := range rows {
		if explained != nil {
			*explained += p.Amount
		}
		if p.balance == nil {
			isTurned = isTurned || !c.showsDebits
			continue
		}
		if explained != nil {
			isLower, isTurned = isLower && *p.balance <= *explained, isTurned || *p.balance == *explained-2*p.Amount
		}
		explained = new(*p.balance)
	}
	return isLower, isTurned
}

func reversed(rows []*posting) []*posting {
	rows = slices.Clone(rows)
	slices.Reverse(rows)
	return rows
}

func firstBooked(rows []*posting) *posting {
	return rows[slices.IndexFunc(rows, func(p *posting) bool { return p.State == Booked })]
}

// misfitsOf returns the rows between two balances that they do not explain. Some banks give a day's last balance to any
// of its rows, or to all, so it is enough if a whole day fits.
func misfitsOf(rows []*posting) (found []*posting) {
	// A balance less the sum of all rows up to it is the same throughout a right file.
	var sum int64
	sums := make([]int64, len(rows))
	for i, p := range rows {
		sum += p.signed()
		sums[i] = sum
	}
	var before map[int64]bool // the values of that difference which the day before allows
	for start, end, checked := 0, 0, 0; start < len(rows); start = end {
		for end = start + 1; end < len(rows) && rows[end].Day.Equal(rows[start].Day); {
			end++
		}
		var misfits []*posting
		ends, last, dayFits, hasBalance := map[int64]bool{}, before, false, false
		for i := start; i < end; i++ {
			if rows[i].balance == nil {
				continue
			}
			balance := *rows[i].balance
			if last != nil && !last[balance-sums[i]] {
				misfits = append(misfits, rows[checked:i+1]...)
			}
			last, checked, hasBalance = map[int64]bool{balance - sums[i]: true}, i+1, true
			ends[balance-sums[end-1]], dayFits = true, dayFits || before[balance-sums[end-1]]
		}
		if !hasBalance {
			continue
		}
		if !dayFits && (before != nil || len(ends) > 1) {
			found = append(found, misfits...)
		}
		for difference := range last {
			ends[difference] = true
		}
		before = ends
	}
	return found
}

// addRows adds a row to the statement, or its details if they add up to it.
func (c *csvReader) addRows(p *posting) {
	p.Former = c.former.read(p.from)
	sum := sumOf(p.details)
	addsUp := (sum == p.Amount || sum == p.signed()) &&
		!slices.ContainsFunc(p.details, func(d *posting) bool { return d.Currency != p.Currency })
	if len(p.details) > 1 && addsUp && p.Amount != 0 {
		c.ignore(p.Line, isSumOfRows)
		for _, d := range p.details {
			r := p.Row
			r.Line, r.Amount, r.IsDebit = d.Line, d.Amount, d.IsDebit != (sum != p.signed())
			r.Payer, r.Text, r.Reference, r.IsSum = d.Payer, joined(d.texts...), d.Reference, false
			r.Names, r.IsReversal = nil, p.IsReversal || d.IsReversal
			r.Cells = slices.Concat(p.Cells[:1], d.Cells)
			if len(p.Names) > 0 {
				r.Batch = p.Names[0]
			}
			if !slices.Equal(d.Names, p.Names) {
				r.Names = d.Names
			}
			r.doubt(d.Doubt)
			c.add(&r)
		}
		return
	}
	for _, d := range p.details {
		p.texts, p.IsReversal = append(p.texts, d.texts...), p.IsReversal || d.IsReversal
		p.Payer, p.Reference = cmp.Or(p.Payer, d.Payer), cmp.Or(p.Reference, d.Reference)
		p.Cells = append(p.Cells, d.Cells...)
		c.ignore(d.Line, isMoreText)
	}
	if p.details != nil {
		isExchanged := len(p.details) == 1 && p.details[0].Currency != p.Currency
		p.IsSum = !addsUp && !isExchanged
		if isExchanged {
			p.doubt(wasExchanged)
		} else if !addsUp {
			p.doubt(missesDetails)
		}
		p.doubt(p.details[0].Doubt)
	}
	var parts int64
	for _, part := range p.parts {
		parts += part
	}
	p.Text, p.IsSum = joined(p.texts...), p.IsSum || len(p.parts) > 1 && parts == p.Amount
	c.add(&p.Row)
}
