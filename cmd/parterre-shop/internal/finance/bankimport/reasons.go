package bankimport

import "github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"

// reason says why a transfer is listed, or was set aside by the import. Reasons are stored, and must never change.
type reason string

const (
	former         reason = "" // version 0.3.0 has read it
	unchecked      reason = "unchecked"
	noReference    reason = "no_reference"
	otherReference reason = "other_reference"
	severalNamed   reason = "several"
	otherAccount   reason = "other_account"
	otherCurrency  reason = "other_currency"
	noCurrency     reason = "no_currency"
	doubted        reason = "doubted"
	sumOnly        reason = "sum"
	maybeTwice     reason = "twice"
	cameBack       reason = "came_back"
	takenBack      reason = "taken_back"
	tooMuch        reason = "too_much"
	paidByHand     reason = "by_hand"
	tooMany        reason = "too_many"
	hasDetails     reason = "has_details"
	refundNoted    reason = "refund_noted"
	decidedByHand  reason = "decided"
)

var reasonTexts = map[reason]i18n.Label{
	unchecked:      "It was not checked yet. Read the file again.",
	noReference:    "It names no RF reference. An invoice’s number alone is not enough for the shop to book it.",
	otherReference: "No invoice of this shop has its reference.",
	severalNamed:   "It names several references, and does not pay exactly their invoices.",
	otherAccount:   "It is on an account that no invoice of this shop names.",
	otherCurrency:  "Its invoice is in another currency.",
	noCurrency:     "The file names no currency, and the shop has invoices in several. Check the account’s currency.",
	sumOnly: "It only adds up payments. Read the bank’s camt.054 file, which has those payments. " +
		"Do not book them twice.",
	maybeTwice: "It may be the same payment as another row with this sum. Look at your account: " +
		"book it only if the money has moved twice, and else ignore it.",
	cameBack: "The bank has undone a debit, such as a refund that did not arrive.",
	takenBack: "This money has left the account. If it was a payment that is taken back, book it for its invoice, " +
		"which is then unpaid again. Ignore a refund that you have noted already.",
	tooMuch:       "It is more than is open.",
	paidByHand:    "A transfer was booked by hand for its invoice, and may be this one.",
	tooMany:       "Its invoice has very many payments already.",
	hasDetails:    "It only adds up payments that were read one by one.",
	refundNoted:   "It is a refund that was noted by hand.",
	decidedByHand: "This payment is booked or ignored already.",
}

// The doubts that the import adds to those of package bankfile.
const (
	liesAhead    i18n.Label = "Its day is in the future."
	mayUndo      i18n.Label = "By its text, it may be a refund that has come back."
	wasCancelled i18n.Label = "An earlier file had this payment as booked, and this one as cancelled. " +
		"Check your account."
	wasReadWrongly i18n.Label = "An earlier version booked this debit as a payment. " +
		"Book it for its invoice to undo that."
)

// The reasons of the rows that are not listed.
const (
	isCertain    i18n.Label = "Its reference names the invoice."
	isPending    i18n.Label = "The bank has not booked it yet. It counts once a later file shows it as booked."
	isNotBooked  i18n.Label = "The bank has not booked it."
	isOtherDebit i18n.Label = "It is a debit that names no invoice."
	isRepeated   i18n.Label = "Another file in the ZIP file has it, too."
)

// knownTexts say what became of a payment that was read before, by its state.
var knownTexts = map[string]i18n.Label{
	stateOpen:   "It is on the list already.",
	stateBooked: "It is booked already.",
	stateAside:  "It was ignored before.",
}
