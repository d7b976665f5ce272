package bankfile_test

import (
	"fmt"
	"strings"
	"testing"
)

func detail(amount, currency, text, more string) string {
	return fmt.Sprintf(`<TxDtls><Amt Ccy="%s">%s</Amt>%s<RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls>`,
		currency, amount, more, text)
}

func credit(amount string, details ...string) string {
	return entry(amount, "CRDT", "BOOK", "<NtryDtls>"+strings.Join(details, "")+"</NtryDtls>")
}

func balance(kind, amount, direction string) string {
	return fmt.Sprintf(`<Bal><Tp><CdOrPrtry><Cd>%s</Cd></CdOrPrtry></Tp><Amt Ccy="CHF">%s</Amt>`+
		`<CdtDbtInd>%s</CdtDbtInd></Bal>`, kind, amount, direction)
}

func TestCamt(t *testing.T) {
	const day, anna = " CHF 27-03-02", "<RltdPties><Dbtr><Pty><Nm>M\xfcller</Nm></Pty></Dbtr></RltdPties>"
	five, a, b := credit("5"), detail("3", "CHF", "a", ""), detail("2", "CHF", "b", "")
	batch := func(count int) string { return fmt.Sprintf("<Btch><NbOfTxs>%d</NbOfTxs></Btch>", count) }
	report := strings.NewReplacer("BkToCstmrStmt", "BkToCstmrAcctRpt", "Stmt>", "Rpt>").Replace
	account := func(iban string) string { return "<Acct><Id><IBAN>" + iban + "</IBAN></Id></Acct>" }
	cases{
		"one payment": {camt(credit("312.5", detail("312.500", "CHF", "4b", anna))), "31250" + day + " <Müller> 4b"},
		"a batch":     {camt(credit("5", batch(2), a, b)), "300" + day + " a|200" + day + " b"},
		"states": {
			report(camt(five, entry("5", "CRDT", "<Cd>PDNG</Cd>", ""), entry("5", "DBIT", "INFO", ""))),
			"500" + day + "|500" + day + " pending|-500" + day + " unknown",
		},
		"no booking day": {camt(strings.ReplaceAll(five, "BookgDt", "ValDt")), "500" + day},
		"no day":         {camt(strings.ReplaceAll(five, "BookgDt", "Other")), "500 CHF pending"},
		"no direction":   {camt(entry("5", "", "BOOK", "")), "refused: line 2 has an entry that is neither"},
		"nothing":        {camt(credit("0.00")), ""},
		"reversals": {
			camt(entry("5", "DBIT", "BOOK", "<RvslInd>true</RvslInd>"), entry("5", "CRDT", "BOOK", "<RvslInd>1</RvslInd>")),
			"-500" + day + " reversal|500" + day + " reversal",
		},
		"a return":         {camt(credit("5", detail("5", "CHF", "a", "<RtrInf/>"))), "500" + day + " reversal a"},
		"a sum":            {camt(credit("5", batch(3))), "500" + day + " sum"},
		"a sum of one":     {camt(credit("5", batch(1))), "500" + day + " sum"},
		"a sum, no count":  {camt(credit("5", "<Btch/><TxDtls/>")), "500" + day + " sum"},
		"one of several":   {camt(credit("5", batch(2), a)), "500" + day + " sum a"},
		"another currency": {camt(credit("5", detail("5", "EUR", "a", ""))), "500" + day + " doubt a"},
		"charges":          {camt(credit("5", detail("7", "CHF", "a", ""))), "500" + day + " doubt a"},
		"details of more":  {camt(credit("4", a, b)), "300" + day + " doubt a|200" + day + " doubt b"},
		"details of less": {
			camt(credit("9", a, b)), "300" + day + " doubt a|200" + day + " doubt b|400" + day + " sum doubt",
		},
		"a debit among them": {
			camt(credit("1", a, detail("2", "CHF", "b", "<CdtDbtInd>DBIT</CdtDbtInd>"))), "300" + day + " a|-200" + day + " b",
		},
		"a detail in euros": {
			camt(credit("5", a, detail("2", "EUR", "b", ""))), "300" + day + " doubt a|200 EUR 27-03-02 doubt b",
		},
		"accounts": {
			camt(account("CH9300762011623852957"), five, "</Stmt><Stmt>", account("DE89370400440532013000"), five,
				"</Stmt><Stmt>", five),
			"500" + day + " @CH9300762011623852957|500" + day + " @DE89370400440532013000|500" + day,
		},
		"balances": {
			camt(balance("OPBD", "2", "DBIT"), balance("CLBD", "3", "CRDT"), five, entry("5", "CRDT", "PDNG", "")),
			"500" + day + "|500" + day + " pending",
		},
		"a credit is missing": {
			camt(balance("OPBD", "2", "CRDT"), balance("CLBD", "9", "CRDT"), five), "500" + day + " doubt",
		},
		"without the debits": {camt(balance("PRCD", "2", "CRDT"), balance("CLBD", "3", "CRDT"), five), "500" + day},
		"with too few of them": {
			camt(five, "</Stmt><Stmt>", balance("OPBD", "2", "CRDT"), balance("CLBD", "3", "CRDT"), five,
				entry("1", "DBIT", "BOOK", "")), "500" + day + "|500" + day + " doubt|-100" + day + " doubt",
		},
		"a count of details": {
			camt("<TxsSummry><TtlNtries><NbOfNtries>2</NbOfNtries></TtlNtries></TxsSummry>", credit("5", a, b)),
			"300" + day + " a|200" + day + " b",
		},
		"a return by its kind": {
			camt(credit("5", detail("5", "CHF", "a", "<BkTxCd><Domn><Fmly><SubFmlyCd>RRTN</SubFmlyCd></Fmly></Domn></BkTxCd>"))),
			"500" + day + " reversal a",
		},
		"a return by its text": {
			camt(entry("5", "CRDT", "BOOK", "<AddtlNtryInf>Storno</AddtlNtryInf>")), "500" + day + " reversal Storno",
		},
		"no amount that was sent": {
			camt(credit("5", detail("5", "CHF", "a", `<AmtDtls><InstdAmt><Amt Ccy="CHF">0</Amt></InstdAmt></AmtDtls>`))),
			"500" + day + " a",
		},
		"a page": {
			camt("<StmtPgntn><PgNb>1</PgNb><LastPgInd>false</LastPgInd></StmtPgntn>", balance("OPBD", "2", "CRDT"),
				balance("CLBD", "9", "CRDT"), five), "500" + day,
		},
	}.check(t)
}

func TestCamtNamesItsPayments(t *testing.T) {
	named := func(name string) string {
		return `<TxDtls><Refs><AcctSvcrRef>` + name + `</AcctSvcrRef><TxId>NOTPROVIDED</TxId></Refs><Amt Ccy="CHF">1</Amt>` +
			`<RmtInf><Strd><CdtrRefInf><Ref>RF741</Ref></CdtrRefInf></Strd></RmtInf></TxDtls>`
	}
	var got []any
	for _, r := range rowsOf(t, camt(
		entry("1", "CRDT", "BOOK", "<AcctSvcrRef>e</AcctSvcrRef><NtryDtls>"+named("a")+"</NtryDtls>"), "\n",
		entry("2", "CRDT", "BOOK", "<AcctSvcrRef>f</AcctSvcrRef><NtryDtls>"+named("b")+named("c")+"</NtryDtls>"))) {
		got = append(got, []any{r.Line, r.Format, r.Names, r.Batch, r.Reference})
	}
	if fmt.Sprint(got) != "[[2 camt.053 [a e]  RF741] [4 camt.053 [b] f RF741] [4 camt.053 [c] f RF741]]" {
		t.Error(got)
	}
}
