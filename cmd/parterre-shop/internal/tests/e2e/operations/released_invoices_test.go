package operations

import (
	"fmt"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

// saysWhatItSaid checks the first invoice of the release 85c52e85 against the words of the PDF file that it made.
func saysWhatItSaid(t *testing.T, o *e2e.Office) {
	t.Helper()
	const printed = "Theater am See Seeweg 12 8001 Zürich CHE-123.456.788 MWST Schule Rain Dorfstrasse 3 3073 Gümligen " +
		"Invoice 1 26 December 2026 · Order: %s Opening night · Fri 1 May 2099, 20:30 2 × Stalls · CHF 50.00 CHF 100.00 " +
		"Total CHF 100.00 Includes 2.6 %% VAT on CHF 97.47 CHF 2.53 Please transfer CHF 100.00 by 9 January 2027. " +
		"Payee: Theater am See IBAN: CH93 0076 2011 6238 5295 7 Reference: RF74 1"
	purchases, err := o.DB.Texts(t.Context(), `select purchase from invoices where number = 1 and facts = ''`)
	e2e.Succeeds(t, err)
	if len(purchases) == 0 { // a later release wrote it
		return
	}
	if got, want := o.PaperSays(1), fmt.Sprintf(printed, purchases[0]); got != want {
		t.Errorf("an issued invoice has changed:\n%s\n%s", got, want)
	}
	if e2e.NumberOf(t, o.DB, `select count(*) from invoices where facts = '' and printed != cast(number as text)`) > 0 {
		t.Error("an issued invoice has another number")
	}
}
