package bankimport

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

// camt returns a camt.053 or camt.054 file. Each entry is a credit of 26 December 2025, given as its sum and the rest.
func camt(format string, sumsAndRests ...string) string {
	tags := map[string][2]string{"053": {"BkToCstmrStmt", "Stmt"}, "054": {"BkToCstmrDbtCdtNtfctn", "Ntfctn"}}[format]
	file := fmt.Sprintf("<Document><%s><%s><Acct><Id><IBAN>%s</IBAN></Id></Acct>", tags[0], tags[1], ownIBAN)
	for entry := range slices.Chunk(sumsAndRests, 2) {
		file += `<Ntry><Amt Ccy="CHF">` + entry[0] + `</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts>` +
			`<BookgDt><Dt>2025-12-26</Dt></BookgDt>` + entry[1] + "</Ntry>"
	}
	return file + fmt.Sprintf("</%s></%s></Document>", tags[1], tags[0])
}

func camtDetails(name, payer, reference string) string {
	return "<NtryDtls><TxDtls><Refs><AcctSvcrRef>" + name + "</AcctSvcrRef></Refs><RltdPties><Dbtr><Nm>" + payer +
		"</Nm></Dbtr></RltdPties><RmtInf><Strd><CdtrRefInf><Ref>" + reference +
		"</Ref></CdtrRefInf></Strd></RmtInf></TxDtls></NtryDtls>"
}

// mt940 returns a statement with a credit of 26 December 2025 for each sum and text.
func mt940(opening, closing int, sumsAndTexts ...string) string {
	file := fmt.Sprintf(":20:A\n:25:%s\n:28C:1\n:60F:C251226CHF%d,\n", ownIBAN, opening)
	for entry := range slices.Chunk(sumsAndTexts, 2) {
		file += ":61:2512261226C" + entry[0] + ",NTRFNONREF\n:86:" + entry[1] + "\n"
	}
	return file + fmt.Sprintf(":62F:C251226CHF%d,\n-\n", closing)
}

// inAnyOrder reads some files twice, in several orders.
func (s *shop) inAnyOrder(want string, files ...string) {
	s.Helper()
	dice := rand.New(rand.NewPCG(1, 46))
	for range 6 {
		s := s.anew(s.T, 2)
		dice.Shuffle(len(files), func(i, k int) { files[i], files[k] = files[k], files[i] })
		for _, file := range slices.Repeat(files, 2) {
			s.readText(file)
		}
		s.has(want)
	}
}

func TestADayInFourFormatsCountsOnce(t *testing.T) {
	entries := func(prefix string) []string {
		return []string{
			"30.00", camtDetails(prefix+"1", "Anna Müller", "RF741"), "30.00", camtDetails(prefix+"2", "Beat Huber", "RF741"),
			"40.00", camtDetails(prefix+"3", "Chor Rain", "RF472"), "40.00", camtDetails(prefix+"4", "Chor Rain", "RF472"),
		}
	}
	openShop(t, 0).inAnyOrder("60 80 |", camt("053", entries("a")...), camt("054", entries("b")...),
		mt940(0, 140, "30", "166?00GUTSCHR?20SVWZ+RF74 1?32HUBER, BEAT", "30", "166?20SVWZ+RF741?32ANNA MUELLER",
			"40", "CHOR RAIN\nRF472", "40", "CHOR RAIN\nRF472"),
		plainHeading+strings.Repeat("26.12.2025;Gutschrift Chor Rain, 3000 Bern RF47 2;40.00\n", 2)+
			"26.12.2025;Gutschrift Anna Müller RF74 1;30.00\n26.12.2025;Gutschrift Beat Huber RF74 1;30.00\n")
}

func TestASumInSeveralFormatsLeavesTheListWithItsPayments(t *testing.T) {
	openShop(t, 0).inAnyOrder("30 40 |", camt("053", "70.00", "<NtryDtls><Btch><NbOfTxs>2</NbOfTxs></Btch></NtryDtls>"),
		camt("054", "30.00", camtDetails("1", "Anna Müller", "RF741"), "40.00", camtDetails("2", "Chor Rain", "RF472")),
		mt940(0, 70, "70", "SAMMELGUTSCHRIFT QR"), plainHeading+"26.12.2025;Sammelbuchung;70.00\n")
}

// Some banks hand out only what is new since the last download.
func TestAnEqualPaymentInTheNextStatementIsNotLost(t *testing.T) {
	const heading, row = "Datum;Text;Betrag;Saldo\n", "26.12.2025;RF741;50.00;"
	withBalances := func(opening, closing string) string {
		balance := func(kind, sum string) string {
			return "<Bal><Tp><CdOrPrtry><Cd>" + kind + `</Cd></CdOrPrtry></Tp><Amt Ccy="CHF">` + sum + "</Amt></Bal>"
		}
		return strings.Replace(camt("053", "50.00", camtDetails("", "", "RF741")), "<Ntry>",
			balance("OPBD", opening)+balance("CLBD", closing)+"<Ntry>", 1)
	}
	s := openShop(t, 0)
	s.inAnyOrder("50 0 | 50 twice", withBalances("10", "60"), withBalances("60", "110"))
	first, next := mt940(10, 60, "50", "RF741"), mt940(60, 110, "50", "RF741")
	s.inAnyOrder("50 0 | 50 twice", first, next)
	s.inAnyOrder("100 0 |", first, next, first+next)
	first, next = heading+row+"60.00\n", heading+row+"110.00\n"
	s.inAnyOrder("50 0 | 50 twice", first, next)
	s.inAnyOrder("100 0 |", first, next, next+row+"60.00\n")
	// The bank has sorted the day anew, or gives each row the day's last balance.
	s.inAnyOrder("50 20 |", first, heading+"26.12.2025;RF472;20.00;30.00\n"+row+"80.00\n")
	s.inAnyOrder("100 0 |", first, next+row+"110.00\n")
}

func TestAFileThatMayBeAnotherBanksIsShownFirst(t *testing.T) {
	const row = "26.12.2025;RF741;"
	for _, c := range []struct {
		file    string
		others  []bankfile.Meaning // of the columns behind day and text
		isShown bool
	}{
		{row + "100.00;\n" + row + ";5.00\n", []bankfile.Meaning{bankfile.OfCredit, bankfile.OfDebit}, true},
		{row + "100.00;-5.00\n" + row + "-5.00;-10.00\n", []bankfile.Meaning{bankfile.OfAmount, bankfile.OfNothing}, true},
		{row + "100.00\n", []bankfile.Meaning{bankfile.OfAmount}, true},
		{row + "100.00\n" + row + "-5.00\n", []bankfile.Meaning{bankfile.OfAmount}, false},
		{"Dag;Tekst;Bij;Af\n" + row + "100.00;\n", []bankfile.Meaning{bankfile.OfCredit, bankfile.OfDebit}, false},
	} {
		l := Layout{Columns: (&Draft{content: c.file}).Preview(nil).Unsure.Guess}
		l.Meanings, l.HasMinus = append([]bankfile.Meaning{bankfile.OfDay, bankfile.OfText}, c.others...), true
		file, err := Parse([]byte(c.file), []Layout{l})
		if err != nil || (len(ToConfirm(file, []Layout{l})) > 0) != c.isShown {
			t.Errorf("%q: want it shown: %t; %v", c.file, c.isShown, err)
		}
	}
}
