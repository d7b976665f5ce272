package bankfile

import (
	"errors"
	"fmt"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

// The reasons for which a line is ignored.
const (
	isHeading   i18n.Label = "A heading"
	isNote      i18n.Label = "A title or a note"
	isBalance   i18n.Label = "A balance or a total"
	isMoreText  i18n.Label = "More text of the payment above"
	isSumOfRows i18n.Label = "The sum of the payments below"
	isNothing   i18n.Label = "No money has moved"
	isOtherFile i18n.Label = "Not a bank file"
)

// The doubts of rows.
const (
	contradictsItself  i18n.Label = "The file does not say clearly how much moved, or which way."
	hasNoClearCurrency i18n.Label = "The file does not say clearly which currency this is."
	hasOtherCells      i18n.Label = "The line has more or fewer cells than the heading."
	mayBeBalance       i18n.Label = "The line may be a balance or a total."
	mayBePending       i18n.Label = "The line has no day. It may be a part of the sum above it, or not booked yet."
	mayBeCutOff        i18n.Label = "The file may be cut off within this amount."
	saysPending        i18n.Label = "The text says that the payment is not booked yet."
	hasListedWords     i18n.Label = "The file has words for which you chose to list payments. Check your account."
	missesBalance      i18n.Label = "The amount does not fit the balances beside it. The file may lack lines."
	missesTotals       i18n.Label = "The payments do not fit the file’s balances or totals. The file may lack some."
	missesDetails      i18n.Label = "The details do not add up to the amount that the bank has booked."
	wasExchanged       i18n.Label = "The payment was sent in another currency."
	lacksCharges       i18n.Label = "Another amount was sent than has arrived. A bank may have taken charges."
)

// The errors of files as a whole. They are written for the staff, and go on from "The file".
var (
	errFormat = errors.New("is no bank file: it must be camt.052, camt.053, camt.054, MT940, " +
		"or CSV with columns for the day and the amount")
	errTooLarge   = errors.New("has more than 20 MiB when it is unpacked")
	errTooMany    = errors.New("has more than 20,000 entries, or too many details: download fewer days at a time")
	errDamaged    = errors.New("is damaged or incomplete: download it again")
	errUnbalanced = errors.New("has balances or totals that do not fit its payments: download it again, without a filter")
)

// LineError is an error in one line of a file.
type LineError struct {
	Name string // of the file in a ZIP file; "" = it came alone
	Line int
	Err  error // goes on from "Line 5"
}

func (e *LineError) Error() string { return fmt.Sprintf("line %d %v", e.Line, e.Err) }

// The errors of lines.
var (
	errTooWide      = errors.New("has more cells than the heading")
	errTooNarrow    = errors.New("has fewer cells than the heading")
	errLooseMark    = errors.New("has a quotation mark that may hide cells or lines: remove it")
	errNoAmount     = errors.New("has a day, but no amount in the column of amounts")
	errBothWays     = errors.New("has both a credit and a debit")
	errNoRow        = errors.New("looks like a payment, but does not fit the columns")
	errNoRowAbove   = errors.New("is a detail without a payment above it")
	errOtherHeading = errors.New("begins a table with other columns: save each table as a file of its own")
	errTwoAccounts  = errors.New("names a second account: download each account as a file of its own")
	errNoDirection  = errors.New("has an entry that is neither a credit nor a debit")
	errField        = errors.New("is not what MT940 has in this place")
	errNoEnd        = errors.New("begins a statement that lacks its first or its last balance: download it again")
)

func wrongAmount(text string) error {
	return i18n.NewText("has the amount “%s”, which cannot be read", short(text))
}

func wrongDay(text string) error {
	return i18n.NewText("has the day “%s”, which cannot be read", short(text))
}

// short returns as much of a file's text as a message shows.
func short(text string) string { return fmt.Sprintf("%.40s", text) }
