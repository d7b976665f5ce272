package bankimport

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

func TestOnlyAFinalStatementCoversItsLastDay(t *testing.T) {
	const account = `<Acct><Id><IBAN>` + ownIBAN + `</IBAN></Id></Acct>`
	balance := func(kind, day string) string {
		return `<Bal><Tp><CdOrPrtry><Cd>` + kind + `</Cd></CdOrPrtry></Tp><Amt Ccy="CHF">0</Amt>` +
			`<CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>` + day + `</Dt></Dt></Bal>`
	}
	days := account + balance("PRCD", "2025-12-24") + balance("CLBD", "2025-12-26")
	const rows = plainHeading + "25.12.2025;Miete;-7.00\n26.12.2025;RF741;100.00\n"

	for name, c := range map[string]struct{ file, want string }{
		"camt.053": {"<Document><BkToCstmrStmt><Stmt>" + days + "</Stmt></BkToCstmrStmt></Document>", "2025-12-26 2025-12-25"},
		"camt.052": {"<Document><BkToCstmrAcctRpt><Rpt>" + days + "</Rpt></BkToCstmrAcctRpt></Document>", "2025-12-25"},
		"CSV":      {"IBAN:;" + ownIBAN + "\n" + rows, "2025-12-25"},
	} {
		file, err := bankfile.Read([]byte(c.file))
		if err != nil {
			t.Fatal(name, err)
		}

		for _, imported := range []time.Time{today, today.AddDate(0, 0, 1)} {
			if got := strings.Join(coveredDays(file, ownIBAN, imported), " "); got != c.want {
				t.Errorf("%s, imported on %s, covers %q, want %q", name, imported.Format(time.DateOnly), got, c.want)
			}
		}
	}
}
