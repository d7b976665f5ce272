package bankfile

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
)

// Statement is one file of a bank. Each of its entries, and each line of CSV that is not empty, is a row or is ignored.
type Statement struct {
	Name    string // of the file in a ZIP file; "" = it came alone
	Rows    []Row
	Ignored []Ignored
	Periods []Period // that it is known to cover
	// Lookalike is the layout of a CSV file in which debits could pass for credits; "" = they could not. One without a
	// heading may be another bank's. One without signs may have debits, though the file that staff saw had none.
	Lookalike string
	// Asked has the phrases of a CSV file that need an answer in the [Columns] of the layout AskedOf.
	Asked   []Phrase
	AskedOf string
}

// Ignored is a line that is no payment, such as a heading or a balance.
type Ignored struct {
	Line   int
	Reason i18n.Label
}

// State says whether money has moved.
type State int

// The states of a row.
const (
	Unknown State = iota // the file gives another state, such as declined
	Pending              // it may be booked later, with another day and other names
	Booked
)

// Row is money that arrives or leaves. An entry with details that add up to it has a row for each, and none for itself.
type Row struct {
	Line   int    // of the file, from 1
	Format string // camt.052, camt.053, camt.054, mt940, mt942 or csv
	// Account is the statement's own account, in capitals and without spaces: an IBAN, or a number as the bank writes
	// it, such as 10020030/1234567. "" = the file names none. [Row.IsOf] compares it.
	Account string
	State   State
	// Day is the day of the booking, and ValueDay that of the interest, at midnight in UTC. A booked row has a Day. In
	// a file that has value days only, the two are the same.
	Day, ValueDay time.Time
	Amount        int64  // above 0, in minor units; in hundredths if there is no currency: see [Row.AmountIn]
	Currency      string // "" = the file names none
	IsDebit       bool   // the money leaves the account
	IsReversal    bool   // the bank says that it undoes an earlier row of the other direction
	IsSum         bool   // it stands for payments that the file does not list, or whose amounts do not add up to it
	// Doubt says why a person has to look at the row although it could be read; "" = there is none.
	Doubt     i18n.Label
	Payer     string // of a debit: the other party
	Text      string // all that the payer and the bank have written, with the reference
	Reference string // from the format's own field for references; "" = there is none
	// Names are the bank's names for this payment, the most exact first. Banks may use others in another format, and
	// some give many payments the same. Batch is the name of the entry that has this payment among others.
	Names []string
	Batch string
	// Cells are those of the row's lines of CSV, whatever their columns mean. A detail's begin with those of its sum.
	Cells [][]string
	// Ends are the account's balances before and after the row's statement; both are 0 if they are not known.
	Ends [2]int64
	// Former is what version 0.3.0 made of the row; nil = nothing. The details of a sum that it took for one payment
	// all point to that one. Its currency is "" where that version took the shop's.
	Former *Transfer
}

// Transfer is money that has arrived, as version 0.3.0 read and stored it.
type Transfer struct {
	Day      time.Time // of its booking, at midnight in UTC
	Amount   int64     // in minor units; below 0 = the bank has reversed a transfer
	Currency string
	Payer    string
	Text     string // all that the payer and the bank have written, with the reference
	// Format is the kind of file, and Name the bank's name for the transfer in such files; "" = it has none.
	Format, Name string
}

// add adds a row, unless it has no amount: some banks test an account with 0.00.
func (s *Statement) add(r *Row) {
	if r.Amount == 0 {
		s.ignore(r.Line, isNothing)
	} else {
		s.Rows = append(s.Rows, *r)
	}
}

func (s *Statement) ignore(line int, reason i18n.Label) {
	s.Ignored = append(s.Ignored, Ignored{line, reason})
}

// doubtFrom doubts the last rows, since they do not fit the balances of the statement that begins in a line. That line
// says so too, as there may be no row.
func (s *Statement) doubtFrom(firstRow, line int) {
	s.ignore(line, missesTotals)
	for i := firstRow; i < len(s.Rows); i++ {
		s.Rows[i].doubt(missesTotals)
	}
}

// setEnds gives the last rows the balances of their statement.
func (s *Statement) setEnds(firstRow int, opening, closing int64) {
	for i := firstRow; i < len(s.Rows); i++ {
		s.Rows[i].Ends = [2]int64{opening, closing}
	}
}

// doubt gives the row a doubt, unless it has one.
func (r *Row) doubt(why i18n.Label) { r.Doubt = cmp.Or(r.Doubt, why) }

// signed returns what the row adds to the balance.
func (r *Row) signed() int64 {
	if r.IsDebit {
		return -r.Amount
	}
	return r.Amount
}

// AmountIn returns the row's amount in the minor units of a currency, and reports whether it can be in that currency.
func (r *Row) AmountIn(currency string) (int64, bool) {
	if r.Currency != "" {
		return r.Amount, r.Currency == currency
	}
	return typed.Number{Whole: fmt.Sprint(r.Amount / 100), Fraction: fmt.Sprintf("%02d", r.Amount%100)}.
		Scaled(i18n.Decimals(currency))
}

// besideNumber matches what may stand beside an account's number: the bank's BIC, or words.
var besideNumber = regexp.MustCompile(`^[A-Z]{6}[A-Z\d]{2,5}/|\pL{4,}`)

// IsOf reports whether the row's account is the one with an IBAN. A row without an account is of every account. An IBAN
// may hide characters behind stars. Another number fits if the IBAN ends in it.
func (r *Row) IsOf(number string) bool {
	if r.Account == "" || remittance.LooksLikeIBAN(r.Account) {
		return r.Account == "" || r.Account == number
	}
	if strings.Contains(r.Account, "*") {
		fits, _ := path.Match(strings.ReplaceAll(r.Account, "*", "?"), number) // a wrong pattern fits nothing
		return fits && countDigits(r.Account) >= minDigits
	}
	return slices.ContainsFunc(besideNumber.Split(r.Account, -1), func(part string) bool { return endsIn(number, part) })
}

// minDigits is how many digits tell accounts apart.
const minDigits = 5

// endsIn reports whether an IBAN ends in the groups of digits of an account's number, as DE.. 1002 0030 0001 2345 67
// does in 10020030/1234567. Only zeros may stand between them. Behind them a German IBAN may have two zeros, and
// another one three zeros or two check characters.
func endsIn(number, account string) bool {
	groups := strings.FieldsFunc(account, func(c rune) bool { return c < '0' || c > '9' })
	for i := range groups {
		groups[i] = strings.TrimLeft(groups[i], "0")
	}
	digits, rest := strings.Join(groups, "0*"), number[min(len(number), len("CH93")):]
	pattern := digits + `(000|.{0,2})$`
	if strings.HasPrefix(number, "DE") {
		pattern = `^(\d{8})?0*` + digits + `(00)?$`
	}
	fits, _ := regexp.MatchString(pattern, rest) // the pattern is valid, since it has digits only
	return fits && len(strings.Join(groups, "")) >= minDigits
}
