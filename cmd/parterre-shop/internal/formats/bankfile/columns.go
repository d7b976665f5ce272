package bankfile

import (
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"
)

// Meaning is what a column of CSV holds. Meanings are stored, and must never change.
type Meaning string

// The meanings of columns. Several columns may be text, kind, payer or nothing; each other meaning has one at most.
const (
	OfText      Meaning = "text"
	OfDay       Meaning = "day" // of the booking
	OfValueDay  Meaning = "value-day"
	OfAmount    Meaning = "amount" // has a sign, or a column with the direction beside it
	OfCredit    Meaning = "credit" // money that arrives
	OfDebit     Meaning = "debit"  // money that leaves
	OfDetail    Meaning = "detail" // the amount of a part of the row above
	OfDirection Meaning = "direction"
	OfState     Meaning = "state"
	OfKind      Meaning = "kind" // a text of the bank's with few values, each of which must be understood
	OfCurrency  Meaning = "currency"
	OfAccount   Meaning = "account" // the statement's own
	OfPayer     Meaning = "payer"
	OfReference Meaning = "reference"
	OfName      Meaning = "name" // the bank's number for the row
	OfBalance   Meaning = "balance"
	OfNothing   Meaning = "nothing"
)

// Meanings are all meanings, in the order in which a form offers them.
var Meanings = []Meaning{
	OfText, OfDay, OfValueDay, OfAmount, OfCredit, OfDebit, OfDetail, OfDirection, OfState, OfKind, OfCurrency,
	OfAccount, OfPayer, OfReference, OfName, OfBalance, OfNothing,
}

// Sense is what a direction, a state or a [Phrase] means. Senses are stored, and must never change.
type Sense string

// The first two senses are those of directions, and the others those of states.
const (
	MeansCredit  Sense = "credit"
	MeansDebit   Sense = "debit"
	MeansBooked  Sense = "booked"
	MeansPending Sense = "pending"
	MeansOther   Sense = "other" // such as declined
)

// The further senses of phrases: see [Phrase.Senses].
const (
	MeansArrived   Sense = "arrived"
	MeansNothing   Sense = "nothing"
	MeansListRow   Sense = "list-row"
	MeansListBelow Sense = "list-below"
	MeansListAll   Sense = "list-all"
	MeansMoreText  Sense = "more-text"
	MeansNote      Sense = "note"
)

// The orders of a day's parts.
const (
	DayFirst   = terms.DayFirst
	MonthFirst = terms.MonthFirst
	YearFirst  = terms.YearFirst
)

// Columns say how to read the CSV files of one layout. They can be stored as JSON.
type Columns struct {
	Layout   string    `json:"layout"`   // the fingerprint of the heading, or of the rows' form if there is none
	Meanings []Meaning `json:"meanings"` // of each column
	// Directions and States have the sense of each value in those columns. The keys are those of [Column.Values].
	Directions map[string]Sense `json:"directions,omitempty"`
	States     map[string]Sense `json:"states,omitempty"`
	Phrases    map[string]Sense `json:"phrases,omitempty"` // by [Phrase.Key]
	// Order is DayFirst, MonthFirst or YearFirst, and Decimal is "." or ",". "" = each file has to show it.
	Order   string `json:"order,omitempty"`
	Decimal string `json:"decimal,omitempty"`
	// A file without signs and directions needs one of these two. HasMinus says that the bank gives each debit a minus.
	// HasOnlyCredits says that this file has no debits, and does not hold for the next: see [Statement.Lookalike].
	HasMinus       bool `json:"minus,omitempty"`
	HasOnlyCredits bool `json:"only_credits,omitempty"`
	IsOnTrial      bool `json:"-"`
}

// Unsure is the error for a CSV file that can only be read when somebody has named its columns. It also comes for
// columns that were named, if they cannot be right or a file has a new direction, state or phrase.
type Unsure struct {
	Name    string // of the file in a ZIP file; "" = it came alone
	Columns []Column
	Samples [][]string // a few rows that differ, each with a cell for each column
	// Guess has the layout, and all that is known or likely. A sense, order or decimal mark in doubt is left out.
	Guess  Columns
	Doubts []*i18n.Text // whole sentences that say what is not certain
	Asked  []Phrase     // as [Statement.Asked]; nil while the columns are in doubt
}

// Column is a column of a file that is not understood.
type Column struct {
	Heading  string   // "" = it has none
	Values   []string // all its values in small letters, also "", if they are few and short; else nil
	HasMinus bool     // the amount of a payment in it has one
}

func (*Unsure) Error() string { return "has columns that are not certain" }
