package bankfile_test

import (
	"strings"
	"testing"
)

const own = " @37040044/532013000"

// statement returns a statement of MT940 with its first and last balance. Its entries begin in line 5.
func statement(opening, closing string, lines ...string) string {
	return ":20:STARTUMS\n:25:37040044/532013000\n:28C:1/1\n:60F:C270301EUR" + opening + "\n" +
		strings.TrimSuffix(strings.Join(lines, "\n"), "\n") + "\n:62F:C270302EUR" + closing + "\n-\n"
}

func TestMT940(t *testing.T) {
	const five, row = ":61:2703020302CR5,00NTRFNONREF//B1", "500 EUR 27-03-02" + own
	with := func(text string) string { return statement("0,", "5,", five, ":86:"+text) }
	whole := with("Gift")
	cases{
		"subfields": {
			with("166?00GUTSCHRIFT?109310?20EREF+NOTPROVIDED?21SVWZ+Karten?22Hamlet?30COBADEFF?31DE02?32Anna"),
			row + " <Anna · DE02> Karten Hamlet · GUTSCHRIFT",
		},
		"a wrapped reference": {
			with("166?20SVWZ+Zwei Karten Hamlet RF7?2\n141?32Anna"), row + " <Anna> Zwei Karten Hamlet RF741",
		},
		"a reference behind a full subfield": {
			with("166?20SVWZ+Zwei Karten zum Hamlet?21RF741"), row + " Zwei Karten zum Hamlet RF741",
		},
		"a word behind it": {
			with("166?20SVWZ+Karten zu Hamlet RF741?21Danke"), row + " Karten zu Hamlet RF741 Danke",
		},
		"a full line": {
			with(strings.Repeat("x", 61) + " RF7\n41\nDanke"), row + " " + strings.Repeat("x", 61) + " RF741 Danke",
		},
		"a wrapped time": {with("am 2.3. 16\n:20:37 Uhr"), row + " am 2.3. 16 :20:37 Uhr"},
		"Dutch":          {with("/NAME/ANNA/REMI/RF741"), row + " <ANNA> /NAME/ANNA/REMI/RF741"},
		"Windows":        {with("M\xfcller"), row + " Müller"},
		"DOS":            {with("M\x81ller"), row + " Müller"},
		"a sum": {
			with("192?00SAMMELGUTSCHRIFT"), "500 EUR 27-03-02 sum" + own + " SAMMELGUTSCHRIFT",
		},
		"a return": {with("159?20a"), "500 EUR 27-03-02 reversal" + own + " a"},
		"reversals": {
			statement("9,", "7,", ":61:270302RCR5,NTRFNONREF", ":61:270302RD3,NTRFNONREF"),
			"-500 EUR 27-03-02 reversal" + own + "|300 EUR 27-03-02 reversal" + own,
		},
		"the turn of the year": {
			statement("0,", "3,", ":61:2612310102C1,NTRFNONREF", ":61:2701021231C2,NTRFNONREF"),
			"100 EUR 27-01-02" + own + "|200 EUR 26-12-31" + own,
		},
		"30 February": {statement("0,", "1,", ":61:270230C1,NTRFNONREF"), "100 EUR 27-02-28" + own},
		"no such day": {statement("0,", "1,", ":61:271302C1,NTRFNONREF"), "refused: line 5 has the day"},
		"two accounts": {
			whole + strings.Replace(whole, "37040044/532013000", "UBSWCHZH/CH9300762011623852957EUR", 1),
			row + " Gift|500 EUR 27-03-02 @CH9300762011623852957 Gift",
		},
		"envelopes": {
			strings.Repeat("{1:F01BANKDEFFXXXX}{2:O940BANKDEFFXXXXN}{4:\r\n"+strings.TrimSuffix(whole, "\n")+"}{5:}", 2),
			row + " Gift|" + row + " Gift",
		},
		"@@ for lines":   {strings.ReplaceAll(whole, "\n", "@@"), row + " Gift"},
		"a last note":    {strings.Replace(whole, "\n-\n", "\n:86:RF741\n-\n", 1), row + " Gift"},
		"other balances": {statement("0,", "6,", five), "500 EUR 27-03-02 doubt" + own},
		"a text like an entry": {
			with("a\n:61:270302C9,NTRFRF741"), "500 EUR 27-03-02 doubt" + own + " a|900 EUR 27-03-02 doubt" + own + " RF741",
		},
		"a returned item": {statement("0,", "5,", ":61:270302C5,NRTINONREF"), "500 EUR 27-03-02 reversal" + own},
		"cut off":         {whole[:strings.Index(whole, ":62F")], "refused: line 1 begins a statement that lacks"},
		"a wrong entry":   {statement("0,", "5,", ":61:270302X5,NTRF"), "refused: line 5 is not what MT940 has"},
		"MT942": {
			":20:A\n:25:37040044/532013000\n:28C:1\n:34F:EUR0,\n:13D:2703021200+0100\n" + five + "\n:90C:1EUR5,\n-",
			"500 EUR 27-03-02 pending" + own,
		},
	}.check(t)
}
