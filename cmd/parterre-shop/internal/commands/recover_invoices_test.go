package commands

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// These are the flags of `parterre setup --restore`. Nothing knows how long the lost server sold after its last backup.
func TestARestoreGuessesNoInvoiceNumberForAShopThatWritesInvoices(t *testing.T) {
	const ofSetup = "--yes --skip-invoices 100 --ask-if-invoicing"
	s := stopAfterASale(t)
	s.createAnew(s.useEmptyNode(), shoptest.Event, "A", func(*client.Settings) {})
	s.recovers(ofSetup, "Next invoice: 100", "Done")

	e2e.Succeeds(t, s.db.ExecTx(`update shop set account = $1`, `{"iban":"CH9300762011623852957"}`))
	s.refuses(ofSetup, "add --next-invoice", "--next-invoice 199 is enough")
	s.recovers("--yes --next-invoice 350", "Next invoice: 350", "Done")
}
