package bankfile_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

func camt(entries ...string) string {
	return `<?xml version="1.0" encoding="ISO-8859-1"?><Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.08">
		<BkToCstmrStmt><Stmt>` + strings.Join(entries, "") + `</Stmt></BkToCstmrStmt></Document>`
}

func entry(amount, direction, state, rest string) string {
	return fmt.Sprintf(`<Ntry><Amt Ccy="CHF">%s</Amt><CdtDbtInd>%s</CdtDbtInd><Sts>%s</Sts>
		<BookgDt><Dt>2027-03-02+01:00</Dt></BookgDt>%s</Ntry>`, amount, direction, state, rest)
}

func zipped(t *testing.T, namesAndContents ...string) string {
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	for pair := range slices.Chunk(namesAndContents, 2) {
		part, err := z.Create(pair[0])
		if err == nil {
			_, err = part.Write([]byte(pair[1]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

// describe writes all that a row says, but for what is usual.
func describe(r *bankfile.Row) string {
	parts := []string{fmt.Sprint(map[bool]string{true: "-"}[r.IsDebit], r.Amount), r.Currency}
	add := func(is bool, text string) {
		if is {
			parts = append(parts, text)
		}
	}
	add(!r.Day.IsZero(), r.Day.Format("06-01-02"))
	add(r.State != bankfile.Booked, map[bankfile.State]string{bankfile.Pending: "pending", bankfile.Unknown: "unknown"}[r.State])
	add(r.IsReversal, "reversal")
	add(r.IsSum, "sum")
	add(r.Doubt != "", "doubt")
	add(r.Account != "", "@"+r.Account)
	add(r.Payer != "", "<"+r.Payer+">")
	return strings.Join(strings.Fields(strings.Join(append(parts, r.Text), " ")), " ")
}

// readSigned reads a file of a bank that gives its debits a minus. It answers no other question.
func readSigned(file []byte, named ...bankfile.Columns) (*bankfile.File, error) {
	f, err := bankfile.Read(file, named...)
	if u, is := errors.AsType[*bankfile.Unsure](err); is && strings.HasPrefix(u.Doubts[0].Error(), "No amount has a sign") {
		u.Guess.HasMinus = true
		return bankfile.Read(file, append(slices.Clone(named), u.Guess)...)
	}
	return f, err
}

// outcome returns a file's rows, its first question, or its error.
func outcome(file string, named ...bankfile.Columns) string {
	f, err := readSigned([]byte(file), named...)
	if u, is := errors.AsType[*bankfile.Unsure](err); is {
		if u.Asked != nil {
			return "asks about " + u.Asked[0].Text
		}
		return "asks: " + u.Doubts[0].Error()
	}
	if err != nil {
		return "refused: " + err.Error()
	}
	var rows []string
	for _, s := range f.Statements {
		for i := range s.Rows {
			rows = append(rows, describe(&s.Rows[i]))
		}
	}
	return strings.Join(rows, "|")
}

type cases map[string]struct{ file, want string }

// check reads each file. Of a question or an error, the beginning is enough.
func (all cases) check(t *testing.T) {
	t.Helper()
	for name, c := range all {
		got := outcome(c.file)
		isStop := strings.HasPrefix(c.want, "asks") || strings.HasPrefix(c.want, "refused")
		if got != c.want && (!isStop || !strings.HasPrefix(got, c.want)) {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func rowsOf(t *testing.T, file string, named ...bankfile.Columns) []bankfile.Row {
	t.Helper()
	f, err := readSigned([]byte(file), named...)
	if err != nil {
		t.Fatalf("%v in\n%s", err, file)
	}
	return f.Statements[0].Rows
}

func TestKindsOfFiles(t *testing.T) {
	single := camt(entry("5", "CRDT", "BOOK", ""))
	swift := statement("0,", "5,", ":61:2703020302C5,NTRFNONREF")
	cases{
		"XML in a ZIP file":   {zipped(t, "a/statement.XML", single), "500 CHF 27-03-02"},
		"MT940 in a ZIP file": {zipped(t, "a.sta", swift, "a.pdf", "%PDF", "read.txt", "Hello"), "500 EUR 27-03-02" + own},
		"nothing of a bank's": {zipped(t, "a.pdf", "%PDF"), "refused: is no bank file"},
		"cut off":             {single[:len(single)-20], "refused: is damaged"},
		"other XML":           {"<html></html>", "refused: is no bank file"},
		"a PDF file":          {"%PDF-1.5", "refused: is no bank file"},
		"nothing":             {"", "refused: is no bank file"},
	}.check(t)
	f, err := readSigned([]byte(zipped(t, "a.xml", single, "b.pdf", "%PDF")))
	if err != nil || f.Statements[1].Name != "b.pdf" || len(f.Statements[1].Ignored) != 1 {
		t.Errorf("the other file is not accounted for: %+v, %v", f, err)
	}
	_, err = readSigned([]byte(zipped(t, "a.xml", single, "b.csv", "Date;Amount\n2027-03-02;x5\n")))
	if line, is := errors.AsType[*bankfile.LineError](err); !is || line.Name != "b.csv" || line.Line != 2 {
		t.Errorf("the error is %+v", err)
	}
}

func TestAnAccountIsComparedWithAnIBAN(t *testing.T) {
	const german, swiss = "DE89370400440532013000", "CH9300762011623852957"
	for _, c := range []struct {
		account, iban string
		want          bool
	}{
		{"", german, true},
		{german, german, true},
		{swiss, german, false},
		{"37040044/532013000", german, true},
		{"0532013000", german, true},
		{"5320130", german, true},
		{"37040045/532013000", german, false},
		{"37040044/32013000", german, false},
		{"37040044/532013001", german, false},
		{"37040044", german, false},
		{"116.238.529-57", swiss, true},
		{"GENODEF1M04/532013000", german, true},
		{"532013000/GIROKONTO2026", german, true},
		{"532013001/GIROKONTO2026", german, false},
		{"DE89**************3000", german, true},
		{"DE88**************3000", german, false},
		{"******************3000", german, false},
		{"0835-123456-71", "CH0004835012345671000", true},
		{"0835-123456-71-1", "CH0004835012345671000", false},
		{"2957", swiss, false},
		{"PRIVATKONTO", swiss, false},
	} {
		if got := (&bankfile.Row{Account: c.account}).IsOf(c.iban); got != c.want {
			t.Errorf("%s is of %s: %v", c.account, c.iban, got)
		}
	}
}

func TestAnAmountWithoutACurrencyFitsThoseThatCanHaveIt(t *testing.T) {
	rows := rowsOf(t, "Date;Amount\n2027-03-02;1200\n2027-03-02;12.50\n")
	yen, isYen := rows[0].AmountIn("JPY")
	_, hasSen := rows[1].AmountIn("JPY")
	if cents, _ := rows[1].AmountIn("EUR"); yen != 1200 || !isYen || hasSen || cents != 1250 {
		t.Error(yen, isYen, hasSen, cents)
	}
}

// The values are those that the program of version 0.3.0 returns for these files.
func TestRowsSayWhatVersion030MadeOfThem(t *testing.T) {
	for file, want := range map[string]string{
		"Buchungsdatum;Valuta;Name;Text;Transaktions-Nr.;Betrag;Saldo\n;2026-12-25;Anna;Gift;77;5.00;\n": "" +
			"12-25 500  Anna/Gift · 77/",
		"Datum;Text;Betrag Detail;Gutschrift CHF\n26.12.2026;Zwei;;2.00\n;a;1.00;\n;b;1.00;\n": "" +
			"12-26 200 CHF /Zwei/|12-26 200 CHF /Zwei/",
		"Währung:;EUR\nDatum;Text;Betrag;Status\n26.12.2026;a;1.00;Ausstehend\n;b;;\n26.12.2026;c;-1.00;Gebucht\n": "" +
			"12-26 100  /a/|none",
		"Datum;Text;Gutschriftsbetrag (CHF)\n26.12.2026;a;1.00\n": "none",
		camt(entry("9", "CRDT", "BOOK", "<AcctSvcrRef>n</AcctSvcrRef><NtryDtls><Btch><NbOfTxs>1</NbOfTxs></Btch>"+
			"</NtryDtls><AddtlNtryInf>Day</AddtlNtryInf>"), entry("5", "DBIT", "BOOK", "<RvslInd>true</RvslInd>"),
			entry("5", "CRDT", "BOOK", "<RvslInd>true</RvslInd>")): "03-02 900 CHF /Day/n|03-02 -500 CHF //|none",
	} {
		var got []string
		for _, r := range rowsOf(t, file) {
			if f := r.Former; f == nil {
				got = append(got, "none")
			} else {
				got = append(got, fmt.Sprintf("%s %d %s %s/%s/%s", f.Day.Format("01-02"), f.Amount, f.Currency, f.Payer,
					f.Text, f.Name))
			}
		}
		if strings.Join(got, "|") != want {
			t.Errorf("%q:\n got %q\nwant %q", file, got, want)
		}
	}
}
