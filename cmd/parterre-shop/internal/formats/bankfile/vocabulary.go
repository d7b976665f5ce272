package bankfile

import "github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile/terms"

// ofAnyAccount is the meaning of a heading that may name the statement's account or the payer's.
const ofAnyAccount Meaning = "any account"

// meaningOf returns the meaning of the heading with a rank.
func meaningOf(rank int) Meaning { return Meaning(terms.Headings[rank].Meaning) }

// directionOf and stateOf return the sense of a value that banks agree on; "" = it has none.
func directionOf(value string) Sense {
	value = terms.Plain(value)
	switch {
	case terms.CreditWords.MatchString(value):
		return MeansCredit
	case terms.DebitWords.MatchString(value):
		return MeansDebit
	}
	return ""
}

func stateOf(value string) Sense {
	value = terms.Plain(value)
	switch {
	case terms.BookedWords.MatchString(value):
		return MeansBooked
	case terms.PendingWords.MatchString(value):
		return MeansPending
	case terms.OtherWords.MatchString(value):
		return MeansOther
	}
	return ""
}
