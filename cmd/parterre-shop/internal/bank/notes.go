package bank

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// notes are what the lines of CSV that are no payments say of the rows.
type notes struct {
	account, accountLabel string
	isIBAN                bool
	// labelled is the currency behind a label such as "Currency:", and mentioned that of a balance or a title.
	labelled, mentioned string
	opening, closing    string  // balances, as they are written
	count               string  // of the rows
	headings            int     // more than one = several files were joined
	namesDebits         bool    // a title or a filter says that rows are debits
	isAmongRows         bool    // the heading was read
	section             section // that the last title has begun
}

// section is what a title says of the rows below it.
type section int

const (
	ofBooked section = iota
	perhapsPending
	ofPending
)

var (
	// currencyInText matches what may be a currency.
	currencyInText = regexp.MustCompile(`(?:\b|[\d_])([A-Z]{3}|eur|chf|usd|gbp)(?:\b|[\d_])|(\p{Sc})|` +
		`\b(Dollars?|Schweizer Franken)\b|(?:\d ?|\b[ie]n )([Ee]uros?)\b|\b([Ee]uros?)\)?$|\b(Euro)-?[Kk]onto`)
	// otherWord matches codes of currencies that are more often words, or begin a Swiss company's number.
	otherWord = oneOf(`ALL|TOP|CUP|PEN|GEL|MAD|BOB|SOS|MOP|BAM|BEL|SIT|CHE`)
	dayInText = regexp.MustCompile(`\b(\d\d?[./-]\d\d?[./-](\d{4}|\d\d)|\d{4}[./-]\d\d[./-]\d\d)\b` +
		`(,? (um )?\d\d?\.\d\d Uhr)?`)
	amountInText = regexp.MustCompile(`\d[.,]\d\d\b`)
)

// label returns the plain words with which a line begins, and the values behind them.
func (r *record) label() (label string, values []string) {
	values = r.filled()
	label, rest, _ := strings.Cut(values[0], ":")
	if values[0] = strings.TrimSpace(rest); values[0] == "" {
		values = values[1:]
	}
	return strings.TrimSpace(plain(label)), values
}

func hasDayAndAmount(text string) bool {
	return dayInText.MatchString(text) && amountInText.MatchString(dayInText.ReplaceAllString(text, ""))
}

// looksPaid reports whether a line that was not understood has a day and an amount, and is no balance.
func (r *record) looksPaid() bool {
	text := strings.Join(r.cells, " ")
	if !hasDayAndAmount(text) {
		return false
	}
	label, _ := r.label()
	values := r.filled()
	if totalLabel.MatchString(label) ||
		slices.ContainsFunc(values, func(value string) bool { return balanceLabel.MatchString(plain(value)) }) &&
			!mentionsReference.MatchString(text) {
		return false
	}
	return dayInText.FindStringIndex(strings.TrimSpace(text))[0] == 0 ||
		slices.ContainsFunc(values, isDay) && slices.ContainsFunc(values, hasCents) && !strings.Contains(values[0], ":")
}

// mayTitlePending reports whether plain words may be a title of pending rows. A sentence is no title.
func mayTitlePending(label string) bool {
	const longest = 50
	return len(label) <= longest && !denial.MatchString(label) &&
		(pendingText.MatchString(label) || laterTitle.MatchString(label))
}

// read takes what a line says.
func (n *notes) read(r *record) error {
	label, values := r.label()
	value := ""
	if len(values) > 0 {
		value = values[0]
	}
	figure := ""
	if at := slices.IndexFunc(values, func(text string) bool { return isFigure(text) && !isDay(text) }); at >= 0 {
		figure = values[at]
	}
	if m := accountInTitle.FindStringSubmatch(label); m != nil {
		label, values = m[1], slices.Insert(values, 0, m[2])
	}
	switch {
	case currencyLabel.MatchString(label) && value != "" && len(values) <= 2:
		first, _, _ := strings.Cut(value, " ")
		code, _ := currencyOf(first)
		named, _ := currencyOf(value)
		n.labelled = either(n.labelled, cmp.Or(code, named, unclear))
	case openingLabel.MatchString(label):
		n.opening = figure
	case closingLabel.MatchString(label):
		n.closing = figure
	case countLabel.MatchString(label) && countDigits(figure) == len(figure):
		n.count = figure
	case debitTitle.MatchString(label) && len(values) == 0, len(values) == 1 && debitTitle.MatchString(plain(value)):
		n.namesDebits = true
	case len(values) == 0 && pendingTitle.MatchString(label), len(values) == 1 && stateOf(value) == MeansPending:
		n.section = ofPending
	case n.isAmongRows && pendingTitle.MatchString(label), // it may only state their sum, as it does above the heading
		(value == "" || strings.Contains(value, ": ")) && mayTitlePending(label):
		n.section = max(n.section, perhapsPending)
	case bookedTitle.MatchString(label) && (len(values) == 0 || n.isAmongRows):
		n.section = ofBooked
	case accountLabel.MatchString(label) && !n.isIBAN && findIBAN(strings.Join(values, ";")) == "":
		isNumber := func(text string) bool { return countDigits(text) >= fewestDigits && !isDay(text) }
		if at := slices.IndexFunc(values, isNumber); at >= 0 {
			if label == n.accountLabel && n.account != accountOf(values[at]) {
				return errTwoAccounts
			}
			n.account, n.accountLabel = accountOf(values[at]), label
		}
	}
	return n.readMentions(r)
}

// withMentions returns the currency of earlier mentions and those in a text.
func withMentions(mentioned, text string) string {
	for _, m := range currencyInText.FindAllStringSubmatch(text, -1) {
		code, is := currencyOf(strings.Join(m[1:], ""))
		if is && !otherWord.MatchString(code) && (code != unclear || mentioned == "") {
			mentioned = either(mentioned, code)
		}
	}
	return mentioned
}

// readMentions takes the currencies and the IBAN that stand anywhere in a line.
func (n *notes) readMentions(r *record) error {
	for _, cell := range r.filled() {
		n.mentioned = withMentions(n.mentioned, cell)
		if found := findIBAN(cell); found != "" {
			if n.isIBAN && found != n.account {
				return errTwoAccounts
			}
			n.account, n.isIBAN = found, true
		}
	}
	return nil
}
