package bankfile_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/costtest"
)

func TestASmallFileCostsLittle(t *testing.T) {
	const (
		tooMany, tooLarge, damaged = "has more than 20,000 entries", "has more than 20 MiB", "is damaged"
		heading, row               = "Date;Amount;Text\n", "2027-03-02;+5.00;Gift\n"
		transfer                   = `<TxDtls><Amt Ccy="CHF">5</Amt></TxDtls>`
		swiftEntry                 = ":61:2703020302C5,NTRFNONREF\n:86:166?00GUTSCHRIFT?20SVWZ+Gift?32Anna\n"
	)
	many := strings.Repeat
	batch := func(name, details string) string {
		return camt(entry("5", "CRDT", "BOOK", "<AcctSvcrRef>"+name+"</AcctSvcrRef><NtryDtls>"+details+"</NtryDtls>"))
	}
	var lines strings.Builder
	for i := range 100_000 {
		fmt.Fprintf(&lines, "<AddtlRmtInf>%d</AddtlRmtInf>", i)
	}
	for name, c := range map[string]struct{ file, want string }{
		"4.5 MB of empty details": {zipped(t, "a.xml", batch("", many("<TxDtls/>", 500_000))), tooMany},
		"ten times that":          {zipped(t, "a.xml", batch("", many("<TxDtls/>", 5_000_000))), tooLarge},
		"the largest batch":       {batch("", many(transfer, 20_000)), "20000 transfers"},
		"a larger batch":          {batch("", many(transfer, 20_001)), tooMany},
		"empty entries":           {camt(many("<Ntry/>", 500_000)), tooMany},
		"deep elements":           {camt(many("<a>", 2_000_000)), tooMany},
		"attributes":              {camt("<a" + many(` b=""`, 2_000_000) + "/>"), tooMany},
		"a long name for a batch": {batch(many("x", 1<<20), many(transfer, 1000)), damaged},
		"a long text":             {batch("", "<TxDtls><RmtInf><Strd>"+lines.String()+"</Strd></RmtInf></TxDtls>"), damaged},
		"the most rows":           {heading + many(row, 20_000), "20000 transfers"},
		"80,000 rows":             {heading + many(row, 80_000), tooMany},
		"a wide heading":          {many(";", 8<<20), "is no bank file"},
		"a wide row":              {heading + many(";", 8<<20), damaged},
		"rows in many parts":      {zippedOften(t, 3, heading+many(row, 8000)), tooMany},
		"titles in many parts":    {zippedOften(t, 100, many(many("a;", 500)+"\n", 30)+heading), tooMany},
		"many cells":              {heading + many("2027-03-02;5.00"+many(";a", 4000)+"\n", 600), tooMany},
		"loose marks":             {heading + many("2027-03-02;+5.00;\"a\" b\n", 20_000), "20000 transfers"},
		"a mark without an end":   {heading + "2027-03-02;+5.00;\"" + many("a", 8<<20), damaged},
		"rows without days":       {heading + row + many(";7.00;Gift\n", 19_999), "20000 transfers"},
		"the most balances":       {"Date;Amount;Balance\n" + many("2027-03-02;+5.00;7.00\n", 20_000), "20000 transfers"},
		"the largest MT940":       {statement("0,", "100000,", many(swiftEntry, 20_000)), "20000 transfers"},
		"a larger MT940":          {statement("0,", "100005,", many(swiftEntry, 20_001)), tooMany},
		"many fields":             {statement("0,", "0,", many(":86:\n", 1<<20)), tooMany},
		"a long text in MT940":    {statement("0,", "5,", swiftEntry+many("?20a", 1<<20)), damaged},
		"a file for each day":     {zippedOften(t, 366, heading+many(row, 40)), "14640 transfers"},
	} {
		costtest.AtMost(t, 128, name, func() {
			file, err := bankfile.Read([]byte(c.file))
			got := fmt.Sprint(err)
			if err == nil {
				got = fmt.Sprint(len(file.Statements)*len(file.Statements[0].Rows), " transfers")
			}
			if !strings.HasPrefix(got, c.want) {
				t.Errorf("%s: %s, want %s", name, got, c.want)
			}
		})
	}
}

func zippedOften(t *testing.T, parts int, content string) string {
	var files []string
	for i := range parts {
		files = append(files, fmt.Sprint(i, ".csv"), content)
	}
	return zipped(t, files...)
}
