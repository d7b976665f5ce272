package bankfile_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestStatementsSayWhichDaysTheyCover(t *testing.T) {
	const iban = "CH9300762011623852957"
	dated := func(kind, amount, day string) string {
		return `<Bal><Tp><CdOrPrtry><Cd>` + kind + `</Cd></CdOrPrtry></Tp><Amt Ccy="CHF">` + amount +
			`</Amt><CdtDbtInd>CRDT</CdtDbtInd><Dt><Dt>2027-03-` + day + `</Dt></Dt></Bal>`
	}
	statement := func(parts ...string) string {
		return "<Document><BkToCstmrStmt><Stmt><Acct><Id><IBAN>" + iban + "</IBAN></Id></Acct>" +
			strings.Join(parts, "") + "</Stmt></BkToCstmrStmt></Document>"
	}
	booking := func(day string) string {
		return `<Ntry><Amt Ccy="CHF">5</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts><BookgDt><Dt>2027-03-` + day +
			`</Dt></BookgDt></Ntry>`
	}
	week := statement(dated("OPBD", "0", "01"), dated("CLBD", "5", "05"), booking("01"))
	swift := ":20:1\n:25:" + iban + "\n:28C:1\n:60F:C270301CHF9,\n:62F:C270304CHF9,\n-\n"
	const table = "Date;Amount;Text\n2027-03-04;5.00;a\n2027-03-02;-5.00;b\n"

	for name, c := range map[string]struct{ file, want string }{
		"a week":             {week, "1-5"},
		"a day without rows": {statement(dated("OPBD", "0", "02"), dated("CLBD", "0", "02")), "2-2"},
		"the day before":     {statement(dated("PRCD", "0", "01"), dated("CLBD", "5", "03"), booking("03")), "2-3"},
		"a missing row":      {statement(dated("OPBD", "0", "01"), dated("CLBD", "9", "05"), booking("01")), ""},
		"a notification":     {strings.ReplaceAll(week, "BkToCstmrStmt", "BkToCstmrDbtCdtNtfctn"), ""},
		"a report":           {strings.ReplaceAll(statement(booking("02"), booking("03")), "CstmrStmt", "CstmrAcctRpt"), "2-3"},
		"MT940":              {swift, "2-4"},
		"CSV":                {"IBAN:;" + iban + "\n" + table, "2-4"},
		"no account":         {table, ""},
	} {
		file, err := readSigned([]byte(c.file))
		if err != nil {
			t.Fatal(name, err)
		}

		var got string
		for _, p := range file.Statements[0].Periods {
			got += fmt.Sprintf("%d-%d", p.First.Day(), p.Last.Day())
			if !p.IsOf(iban) || p.IsOf("DE89370400440532013000") {
				t.Errorf("%s is of the account %s", name, p.Account)
			}
		}
		if got != c.want {
			t.Errorf("%s covers the days %q, want %q", name, got, c.want)
		}
	}
}
