package bank_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/bank"
)

func TestReferences(t *testing.T) {
	if got := bank.Reference(539007547034); got != "RF18539007547034" { // the example of ISO 11649
		t.Error(got)
	}
	r17, r21 := bank.Reference(17), bank.Reference(21)
	for text, want := range map[string][]int64{
		"RF18 5390 0754 7034":                  {539007547034},
		"class 4b " + strings.ToLower(r17):     {17},
		"SVWZ+" + bank.InFours(r17) + " 2027":  {17},
		r17[:4] + "000017":                     {17},
		r17 + ", " + r21 + " and again " + r17: {17, 21},
		r21 + " 5a":                            {21, 215},
		r17[:4] + "18":                         nil,
		"Dorf 12, invoice 17":                  nil,
	} {
		if got := bank.References(text); !slices.Equal(got, want) {
			t.Errorf("%q: %v", text, got)
		}
	}
}

func TestIBANs(t *testing.T) {
	for text, want := range map[string]error{
		"iban ch93\u00a00076 2011 6238 5295 7": nil, "DE89370400440532013000": nil,
		"CH93 0076 2011 6238 5295 8": bank.ErrIBAN, "": bank.ErrIBAN, "CH44 3199 9123 0008 8901 2": bank.ErrQRIBAN,
	} {
		if _, err := bank.ReadIBAN(text); !errors.Is(err, want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestTheCodesHaveTheLinesOfTheirSpecifications(t *testing.T) {
	slip := &bank.Slip{Amount: 31250, Currency: "CHF", Reference: "RF741"}
	slip.To.Address = bank.Address{Name: "Theater", Street: "Seeweg 12a", Postcode: "8001", Town: "Zürich", Country: "CH"}
	slip.To.IBAN = "CH9300762011623852957"
	slip.From = bank.Address{Name: "L’école\n王", Street: "3, rue du Lac", Postcode: "74000", Town: "Annecy", Country: "FR"}
	want := "SPC|0200|1|CH9300762011623852957|S|Theater|Seeweg|12a|8001|Zürich|CH||||||||312.50|CHF|" +
		"S|L'école .|rue du Lac|3|74000|Annecy|FR|SCOR|RF741||EPD"
	if got := strings.ReplaceAll(slip.SwissCode(), "\n", "|"); got != want || !slip.IsSwiss() || slip.IsEPC() {
		t.Error(got)
	}
	slip.To.IBAN, slip.Currency = "DE89370400440532013000", "EUR"
	want = "BCD|002|1|SCT||Theater|DE89370400440532013000|EUR312.50||RF741"
	if got := strings.ReplaceAll(slip.EPCCode(), "\n", "|"); got != want || slip.IsSwiss() || !slip.IsEPC() {
		t.Error(got)
	}
}

func camt(entries ...string) string {
	return `<?xml version="1.0" encoding="ISO-8859-1"?><Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.08">
		<BkToCstmrStmt><Stmt>` + strings.Join(entries, "") + `</Stmt></BkToCstmrStmt></Document>`
}

func entry(amount, direction, state, rest string) string {
	return fmt.Sprintf(`<Ntry><Amt Ccy="CHF">%s</Amt><CdtDbtInd>%s</CdtDbtInd><Sts>%s</Sts>
		<BookgDt><Dt>2027-03-02+01:00</Dt></BookgDt>%s</Ntry>`, amount, direction, state, rest)
}

func zipped(t *testing.T, name, content string) string {
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	part, err := z.Create(name)
	if err == nil {
		_, err = part.Write([]byte(content))
	}
	if err := errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func TestFiles(t *testing.T) {
	const (
		anna = "<RltdPties><Dbtr><Pty><Nm>M\xfcller</Nm></Pty></Dbtr></RltdPties><RmtInf><Ustrd>4b</Ustrd></RmtInf>"
		one  = "2027-03-02 31250 CHF Müller 4b"
	)
	single := camt(entry("312.5", "CRDT", "<Cd>BOOK</Cd>", "<NtryDtls><TxDtls>"+anna+"</TxDtls></NtryDtls>"))
	for name, c := range map[string]struct{ file, want string }{
		"one transfer":  {single, one},
		"in a ZIP file": {zipped(t, "a/statement.XML", single), one},
		"a batch": {
			camt(entry("313.75", "CRDT", "BOOK", `<NtryDtls><Btch><NbOfTxs>2</NbOfTxs></Btch>
			<TxDtls><Amt Ccy="CHF">312.50</Amt>`+anna+`</TxDtls><TxDtls><AmtDtls><TxAmt><Amt Ccy="CHF">1.250</Amt></TxAmt>
			</AmtDtls><RmtInf><Strd><CdtrRefInf><Ref>RF741</Ref></CdtrRefInf></Strd></RmtInf></TxDtls></NtryDtls>`)),
			one + "|2027-03-02 125 CHF  RF741",
		},
		"no money has arrived": {camt(entry("5", "DBIT", "BOOK", ""), entry("5", "CRDT", "PDNG", ""),
			entry("0.00", "CRDT", "BOOK", ""), entry("5", "CRDT", "BOOK", "<RvslInd>true</RvslInd>")), ""},
		"a reversal": {
			camt(entry("5", "DBIT", "BOOK", "<RvslInd>true</RvslInd><AddtlNtryInf>Back</AddtlNtryInf>")),
			"2027-03-02 -500 CHF  Back",
		},
		"a sum alone": {camt(entry("9", "CRDT", "BOOK", "<NtryDtls><Btch><NbOfTxs>3</NbOfTxs></Btch></NtryDtls>")), "1 sums"},
		"cut off":     {single[:len(single)-20], "is damaged"},
		"other XML":   {"<html></html>", "is no bank file"},
		"a PDF file":  {"%PDF-1.5", "is no bank file"},
		"Swiss CSV": {"Konto:;CH93\r\n\r\nDatum;Name;Avisierungstext;Gutschrift in CHF;Lastschrift in CHF;Saldo in CHF\r\n" +
			"02.03.2027;M\xfcller;4b;312.50;;1'017.00\r\n02.03.2027;Rent;;;-900.00;117.00\r\nTotal;;;312.50;;\r\n", one},
		"German CSV": {
			"\ufeffBuchungstag;Verwendungszweck;Beguenstigter/Zahlungspflichtiger;Betrag;Waehrung;Info\n" +
				"02.03.27;4b;Anna;1.312,50;EUR;Umsatz gebucht\n02.03.27;x;y;-5,00;EUR;\n03.03.27;x;y;5,00;EUR;Umsatz vorgemerkt\n",
			"2027-03-02 131250 EUR Anna 4b",
		},
		"French CSV":      {"Date;Libellé;Débit;Crédit\n02/03/2027;4b;;312,50\n", "2027-03-02 31250 CHF  4b"},
		"capitals":        {"DATUM;GUTSCHRIFT IN EUR\n02.03.2027;5.00\n", "2027-03-02 500 EUR  "},
		"with directions": {"Date,Amount,Credit/Debit\n2027-03-02,5.00,DBIT\n2027-03-02,6.00,CRDT", "2027-03-02 600 CHF  "},
		"a doubtful sum":  {"Date;Amount\n2027-03-02;1,250\n", "line 2 has the amount “1,250”"},
		"a torn sum":      {"Date,Amount\n2027-03-02,312,50\n", "line 2 has more cells"},
		"a wrong day":     {"Date,Amount\n03/25/2027,5\n", "line 2 has the day"},
	} {
		file, err := bank.Read([]byte(c.file), "CHF")
		if err != nil {
			if c.want == "" || !strings.HasPrefix(err.Error(), c.want) {
				t.Errorf("%s: %v", name, err)
			}
			continue
		}
		var got []string
		for _, x := range slices.Concat(file.Parts...) {
			got = append(got, fmt.Sprint(x.Day.Format("2006-01-02 "), x.Amount, " ", x.Currency, " ", x.Payer, " ", x.Text))
		}
		if file.Sums > 0 {
			got = append(got, fmt.Sprint(file.Sums, " sums"))
		}
		if strings.Join(got, "|") != c.want {
			t.Errorf("%s: %q", name, got)
		}
	}
}
