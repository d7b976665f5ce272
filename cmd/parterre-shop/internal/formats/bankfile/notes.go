package bankfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

// notes are what the lines of CSV that are no payments say of the rows.
type notes struct {
	account, accountLabel string
	isIBAN                bool
	// labelled is the currency behind a label such as "Currency:", and mentioned that of a balance or a title.
	labelled, mentioned string
	opening, closing    string // balances, as they are written
	count               string // of the rows
	headings            int    // more than one = several files were joined
	isAmongRows         bool   // the heading was read
	isPending           bool   // the last title says so of the rows below it
}

var (
	dayInText = regexp.MustCompile(`\b(\d\d?[./-]\d\d?[./-](\d{4}|\d\d)|\d{4}[./-]\d\d[./-]\d\d)\b` +
		`(,? (um )?\d\d?\.\d\d Uhr)?`)
	amountInText = regexp.MustCompile(`\d[.,]\d\d\b`)
)

// label returns the plain words with which a line begins, and the values behind them.
func (r *Record) label() (label string, values []string) {
	values = r.filled()
	label, rest, _ := strings.Cut(values[0], ":")
	values[0] = strings.TrimSpace(rest)
	if values[0] == "" {
		values = values[1:]
	}
	return strings.TrimSpace(terms.Plain(label)), values
}

func hasDayAndAmount(text string) bool {
	return dayInText.MatchString(text) && amountInText.MatchString(dayInText.ReplaceAllString(text, ""))
}

// looksPaid reports whether a line that was not understood has a day and an amount, and is no balance.
func (r *Record) looksPaid() bool {
	text := strings.Join(r.Cells, " ")
	if !hasDayAndAmount(text) {
		return false
	}
	label, _ := r.label()
	values := r.filled()
	namesBalance := func(value string) bool { return terms.BalanceLabel.MatchString(terms.Plain(value)) }
	if terms.TotalLabel.MatchString(label) ||
		slices.ContainsFunc(values, namesBalance) &&
			!mentionsReference.MatchString(text) {
		return false
	}
	return dayInText.FindStringIndex(strings.TrimSpace(text))[0] == 0 ||
		slices.ContainsFunc(values, terms.IsDay) && slices.ContainsFunc(values, hasCents) &&
			!strings.Contains(values[0], ":")
}

// titlesPending reports whether a line says that the rows below it are pending.
func (r *Record) titlesPending() bool {
	label, values := r.label()
	return len(values) == 0 && terms.PendingTitle.MatchString(label) ||
		len(values) == 1 && stateOf(values[0]) == MeansPending
}

// read takes what a line says.
func (n *notes) read(r *Record) error {
	label, values := r.label()
	value := ""
	if len(values) > 0 {
		value = values[0]
	}
	figure := ""
	if at := slices.IndexFunc(values, func(text string) bool { return isFigure(text) && !terms.IsDay(text) }); at >= 0 {
		figure = values[at]
	}
	if m := terms.AccountInTitle.FindStringSubmatch(label); m != nil {
		label, values = m[1], slices.Insert(values, 0, m[2])
	}
	switch {
	case terms.CurrencyLabel.MatchString(label) && value != "" && len(values) <= 2:
		first, _, _ := strings.Cut(value, " ")
		code, _ := terms.CurrencyOf(first)
		named, _ := terms.CurrencyOf(value)
		n.labelled = terms.Either(n.labelled, cmp.Or(code, named, terms.Unclear))
	case terms.OpeningLabel.MatchString(label):
		n.opening = figure
	case terms.ClosingLabel.MatchString(label):
		n.closing = figure
	case terms.CountLabel.MatchString(label) && countDigits(figure) == len(figure):
		n.count = figure
	case r.titlesPending():
		n.isPending = true
	case terms.BookedTitle.MatchString(label) && (len(values) == 0 || n.isAmongRows):
		n.isPending = false
	case terms.AccountLabel.MatchString(label) && !n.isIBAN && findIBAN(strings.Join(values, ";")) == "":
		isNumber := func(text string) bool { return countDigits(text) >= minDigits && !terms.IsDay(text) }
		if at := slices.IndexFunc(values, isNumber); at >= 0 {
			if label == n.accountLabel && n.account != accountOf(values[at]) {
				return errTwoAccounts
			}
			n.account, n.accountLabel = accountOf(values[at]), label
		}
	}
	return n.readMentions(r)
}

// readMentions takes the currencies and the IBAN that stand anywhere in a line.
func (n *notes) readMentions(r *Record) error {
	for _, cell := range r.filled() {
		n.mentioned = terms.WithMentions(n.mentioned, cell)
		if found := findIBAN(cell); found != "" {
			if n.isIBAN && found != n.account {
				return errTwoAccounts
			}
			n.account, n.isIBAN = found, true
		}
	}
	return nil
}
