package bankfile_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

const (
	plain      = "Datum;Text;Betrag\n"
	payment    = "26.12.2026;RF741;100.00"
	paid       = "10000 26-12-26 RF741"
	paidToo    = paid + "|10000 26-12-26 RF472"
	asksFor    = "asks: It is not certain what the column “"
	asksForAll = "asks: It is not certain what these columns hold: "
)

func TestUsualCSVFilesAreReadAtOnce(t *testing.T) {
	cases{
		"Swiss": {
			"Konto:;CH93 0076 2011 6238 5295 7\r\n\r\nDatum;Name;Avisierungstext;Gutschrift in CHF;Lastschrift in CHF;" +
				"Saldo in CHF\r\n02.03.2027;M\xfcller;4b;1'312.50;;2'017.00\r\n03.03.2027;Rent;;;-900.00;1'117.00\r\n" +
				"Total;;;1'312.50;900.00;\r\n",
			"131250 CHF 27-03-02 @CH9300762011623852957 <Müller> 4b|-90000 CHF 27-03-03 @CH9300762011623852957 <Rent>",
		},
		"German": {
			"\ufeffAuftragskonto;Buchungstag;Verwendungszweck;Beguenstigter/Zahlungspflichtiger;Betrag;Waehrung;Info\n" +
				"12345;02.03.27;4b;Anna;1.312,50;EUR;Umsatz gebucht\n12345;03.03.27;x;y;5,00;EUR;Umsatz vorgemerkt\n",
			"131250 EUR 27-03-02 @12345 <Anna> 4b|500 EUR 27-03-03 pending @12345 <y> x",
		},
		"French":  {"Date;Libellé;Débit;Crédit\n22/03/2027;4b;;312,50\n", "31250 27-03-22 4b"},
		"Italian": {"Data,Descrizione,Valuta,Importo\n2027-03-02,4b,CHF,5\n", "500 CHF 27-03-02 4b"},
		"long headings": {
			"Buchungsdatum;Text;Belastungsbetrag (CHF);Gutschriftsbetrag (CHF);Saldo (CHF)\n26.12.2026;a;;1.00;7.00\n",
			"100 CHF 26-12-26 a",
		},
		"the currency twice": {
			"Buchung;Wertstellung (Valuta);Saldo;Währung;Betrag;Währung\n26.12.2026;26.12.2026;7,00;EUR;1,00;EUR",
			"100 EUR 26-12-26",
		},
		"a first line without labels": {
			"=\"0012\";01/12/2026;26/12/2026;1;26/12/2026;1100,00 EUR\n\nDate de l'opération;Montant de l'opération\n" +
				"26/12/2026;1,00", "100 EUR 26-12-26",
		},
		"limits above":   {"Kreditlimit;5.000,00;26.12.2026\nStand;26.12.2026;Saldo;6,00\n" + plain + payment, paid},
		"sums below":     {plain + payment + "\n\nSumme Gutschriften;;100.00\n;Total Belastungen;5.00", paid},
		"a time below":   {plain + payment + "\nErstellt am 26.12.2026 um 10.15 Uhr", paid},
		"only a heading": {plain, ""},
		"joined files":   {plain + payment + "\n" + plain + "26.12.2026;RF472;100.00", paidToo},
		"a test of 0.00": {plain + "26.12.2026;a;0.00", ""},
	}.check(t)
}

func TestMoneyThatHasNotArrivedIsNoBookedCredit(t *testing.T) {
	with := func(heading, value string) string {
		return "Datum;Text;Betrag;" + heading + "\n" + payment + ";" + value
	}
	signed := func(amount string) string { return plain + "26.12.2026;RF741;" + amount }
	cases{
		"a column without a name":  {with("", "S"), asksFor + "4”"},
		"a column beyond the last": {plain + payment + ";S", "refused: line 2 has more cells"},
		"an unknown column":        {with("Kz", "1"), asksFor + "Kz”"},
		"an empty unknown column":  {with("Kz", ""), asksFor + "Kz”"},
		"D/K":                      {with("D/K", "D"), "-" + paid},
		"in words":                 {with("Belastung/Gutschrift", "Belastung"), "-" + paid},
		"a credit in words":        {with("Soll/Haben", "H"), paid},
		"an unknown direction":     {with("S/H", "X"), "asks: It is not certain what “x” means"},
		"no direction":             {with("S/H", ""), "asks: It is not certain what “” means"},
		"a kind of debit":          {with("Umsatzart", "Kartenzahlung"), "asks about Kartenzahlung"},
		"a state in the text":      {with("Bemerkung", "vorgemerkt"), asksFor + "Bemerkung”"},
		"pending":                  {with("Status", "Ausstehend"), "10000 26-12-26 pending RF741"},
		"declined":                 {with("Status", "DECLINED"), "10000 26-12-26 unknown RF741"},
		"an unknown state":         {with("Status", "Erfasst"), "asks: It is not certain what “erfasst” means"},
		"no state":                 {with("Status", ""), "asks: It is not certain what “” means"},
		"a minus behind":           {signed("100,00-"), "-" + paid},
		"a typographic minus":      {signed("−100.00"), "-" + paid},
		"brackets":                 {signed("(100.00)"), "-" + paid},
		"a letter behind":          {signed("100,00 S"), "-" + paid},
		"no cents":                 {signed("100.-"), paid},
		"two signs":                {signed("+100,00 S"), "refused: line 2 has the amount"},
		"a credit with a minus":    {"Datum;Betrag;S/H\n26.12.2026;-1.00;H", "-100 26-12-26 doubt"},
		"a credit taken back":      {"Datum;Soll;Haben\n26.12.2026;;-1.00", "-100 26-12-26 reversal"},
		"both ways":                {"Datum;Soll;Haben\n26.12.2026;1.00;2.00", "refused: line 2 has both"},
		"a reversal":               {plain + "26.12.2026;Storno RF741;-100.00", "-10000 26-12-26 reversal Storno RF741"},
		"no booking day":           {"Buchungsdatum;Valutadatum;Gutschrift\n;2026-12-25;1.00", "100 pending"},
		"no booking day, unknown":  {"Boekdatum;Valutadatum;Gutschrift\n;2026-12-25;1.00", asksFor + "Boekdatum”"},
		"a state for a day":        {plain + "Pending;RF741;100.00", "10000 pending RF741"},
		"a title of pending rows": {
			"Vorgemerkte Umsätze\n" + plain + payment + "\n\nGebuchte Umsätze\n" + plain + payment,
			"10000 26-12-26 pending RF741|" + paid,
		},
		"a title with a count": {"Vorgemerkte Umsätze (1)\n" + plain + payment, "10000 26-12-26 pending RF741"},
		"a title with a day":   {"Pending items as of 26.12.2026\n" + plain + payment, "10000 26-12-26 pending RF741"},
		"a title among the rows": {
			plain + payment + "\nNicht gebuchte Umsätze:;1\n" + payment, "asks about Nicht gebuchte",
		},
		"a title like more text": {
			plain + payment + "\n;Vormerkungen;\n" + payment, "asks about Vormerkungen",
		},
		"the sum of pending rows":   {"Vorgemerkte Umsätze:;5,00\n" + plain + payment, "asks about Vorgemerkte"},
		"a filter for pending rows": {"Status:;Vorgemerkt\n" + plain + payment, "10000 26-12-26 pending RF741"},
		"a title of debits":         {"Belastungen\n" + plain + payment, "asks about Belastungen"},
		"a state before the text":   {plain + "26.12.2026;Vorgemerkt: RF741;1.00", "100 26-12-26 doubt Vorgemerkt: RF741"},
		"open for a day":            {plain + "offen;RF741;100.00", "10000 pending RF741"},
		"a balance with a day":      {plain + "26.12.2026;Anfangssaldo;500.00\n" + payment, paid},
		"perhaps a balance":         {plain + "26.12.2026;Saldo;500.00", "50000 26-12-26 doubt Saldo"},
	}.check(t)
}

func TestAPendingRowIsKnownWhereverTheFileSaysSo(t *testing.T) {
	const doubted, pending = "10000 26-12-26 doubt RF741", "10000 26-12-26 pending RF741"
	for _, title := range []string{
		"Vorgemerkt", "Provisorische Buchungen", "Vorgemerkte Umsätze Girokonto", "Noch nicht verbuchte Umsätze",
		"Scheduled payments", "Opérations non comptabilisées", "Movimenti non contabilizzati", "Reservierungen",
		"Umsätze vorgemerkt;Zeitraum: 30 Tage",
	} {
		cases{
			title:                      {title + "\n" + plain + payment, "asks about " + title[:10]},
			title + ", among the rows": {plain + payment + "\n\n" + title + "\n" + payment, "asks about " + title[:10]},
		}.check(t)
	}
	for _, text := range []string{"Gutschrift (vorgemerkt)", "Transaction pending", "Noch nicht verbucht"} {
		cases{text: {"Datum;Text;Betrag;Details\n" + payment + ";" + text, doubted + " · " + text}}.check(t)
	}
	cases{
		"a payer's words":   {plain + "26.12.2026;Reservation RF741;1.00", "100 26-12-26 Reservation RF741"},
		"for the balance":   {"Datum;Text;Betrag;Saldo\n" + payment + ";Pending", pending},
		"for the value day": {"Datum;Text;Betrag;Valuta\n" + payment + ";offen", pending},
		"behind the day":    {plain + "26.12.2026 10:00 vorgemerkt;RF741;100.00", "asks about 26.12.2026 10:00 vorg"},
		"a day that is none": {
			"Buchungstag;Valuta;Betrag\n01.01.0001;26.12.2026;1.00\n01.01.1970;26.12.2026;2.00", "100 pending|200 pending",
		},
	}.check(t)
}

func TestADebitWithoutASignIsNoCertainCredit(t *testing.T) {
	const doubted = "10000 26-12-26 doubt RF741"
	for _, marked := range []string{"+5.00", "5.00+", "5.00 H", "5.00 CR"} {
		cases{marked: {plain + "26.12.2026;a;" + marked + "\n" + payment, "500 26-12-26 a|" + doubted}}.check(t)
	}
	for _, rows := range []string{
		"26.12.2026;Dauerauftrag RF741;100.00", "26.12.2026;E-Banking Belastung RF741;100.00",
		"25.12.2026;Anfangssaldo;-5.00\n" + payment, "25.12.2026;Abschluss;-0.00\n" + payment,
	} {
		if _, err := bankfile.Read([]byte(plain + rows)); err == nil {
			t.Errorf("%q is read without a question", rows)
		}
	}
	cases{
		"debits have a sign, too": {
			plain + "26.12.2026;a;+5.00\n26.12.2026;b;-5.00\n" + payment, "500 26-12-26 a|-500 26-12-26 b|" + paid,
		},
		"a filter": {"Filter:;Nur Belastungen\n" + plain + payment, "asks about Filter"},
	}.check(t)
}

func TestARowsCurrencyMayStandBesideItsAmount(t *testing.T) {
	const inEuros, doubted = "10000 EUR 26-12-26 RF741", "500 EUR 26-12-26 a|10000 26-12-26 doubt RF741"
	for _, title := range []string{"Konto;Kontokorrent Euro", "Kontoauszug (Euro)", "Konto_EUR_2026", "Valuta:;eur"} {
		cases{title: {title + "\n" + plain + payment, inEuros}}.check(t)
	}
	cases{
		"the balance":        {"Datum;Text;Betrag;Saldo\n" + payment + ";€ 500.00", inEuros},
		"its heading":        {"Datum;Text;Betrag;Saldo (eur)\n" + payment + ";500.00", inEuros},
		"the account":        {"Konto;" + plain + "12345 EUR;" + payment, "10000 EUR 26-12-26 @12345EUR RF741"},
		"the account's name": {"Bezeichnung Auftragskonto;" + plain + "Kontokorrent EUR;" + payment, inEuros},
		"Italian":            {"Data;Descrizione;Importo;Valuta\n" + payment + ";€", inEuros},
		"another row's cell": {"Datum;Text;Betrag;Währung\n26.12.2026;a;5.00;EUR\n" + payment + ";", doubted},
		"another amount":     {plain + "26.12.2026;a;5.00 EUR\n" + payment, doubted},
	}.check(t)
}

func TestACurrencyOrAnAccountCountsWhereverItIsNamed(t *testing.T) {
	const inEuros, other = "10000 EUR 26-12-26 RF741", "DE89 3704 0044 0532 0130 00"
	const ofOther = "10000 26-12-26 @DE89370400440532013000 RF741"
	cases{
		"a label":           {"Währung:;EUR\n\n" + plain + payment, inEuros},
		"a label in a cell": {"Currency: eur\n" + plain + payment, inEuros},
		"a title":           {"Kontoauszug in Euro\n" + plain + payment, inEuros},
		"a code in a title": {"Kontoauszug SEK\n" + plain + payment, "10000 SEK 26-12-26 RF741"},
		"a name in a title": {"Beträge in US-Dollar\n" + plain + payment, "asks about Beträge"},
		"a name in a label": {"Währung:;Schweizer Franken\n" + plain + payment, "10000 CHF 26-12-26 RF741"},
		"a word behind an IBAN": {
			"AT61 1904 3002 3457 3201 Giro\n" + plain + payment, "10000 26-12-26 @AT611904300234573201 RF741",
		},
		"a number in a title": {"Compte courant n° 12345678\n" + plain + payment, "10000 26-12-26 @12345678 RF741"},
		"whose account": {
			"Datum;Text;Betrag;Auftraggeberkonto\n" + payment + ";" + other, asksFor + "Auftraggeberkonto”",
		},
		"a balance above":    {"Kontostand:;1.000,00 €\n" + plain + payment, inEuros},
		"a balance below":    {plain + payment + "\n\nKontostand;EUR 500.00", inEuros},
		"a heading":          {"DATUM;TEXT;GUTSCHRIFT IN EUR\n" + payment, inEuros},
		"a balance's column": {"Datum;Text;Betrag;Saldo (EUR)\n" + payment + ";7.00", inEuros},
		"the amount":         {plain + payment + " €", inEuros},
		"an unknown column":  {"Datum;Text;Betrag;Munt\n" + payment + ";EUR", asksFor + "Munt”"},
		"two currencies":     {"Datum;Text;Betrag CHF;Whg\n" + payment + ";EUR", "10000 26-12-26 doubt RF741"},
		"a sign of several":  {plain + "26.12.2026;RF741;$100.00", "10000 26-12-26 doubt RF741"},
		"no decimals":        {"Datum;Betrag;Whg\n26.12.2026;1200;JPY", "1200 JPY 26-12-26"},
		"a payer's words":    {plain + payment + "\n;Währung: EUR;", "asks about Währung: EUR"},
		"an IBAN above":      {"Auszug für " + other + " vom Dezember\n" + plain + payment, ofOther},
		"an IBAN below":      {plain + payment + "\n\nIBAN;" + other, ofOther},
		"an IBAN in front":   {"IBAN;" + plain + other + ";" + payment, ofOther},
		"whose IBAN":         {"Datum;Text;Betrag;IBAN\n" + payment + ";" + other, asksFor + "IBAN”"},
		"a number":           {"Konto-Nr.;330217/01 EUR\n" + plain + payment, "10000 EUR 26-12-26 @330217/01EUR RF741"},
		"two accounts": {
			"IBAN;" + other + "\n" + plain + payment + "\nIBAN;CH9300762011623852957\n" + plain + payment,
			"refused: line 4 names a second account",
		},
	}.check(t)
}

func TestDaysAndAmountsWithTwoMeaningsAreAskedFor(t *testing.T) {
	const heading = "Date;Amount\n"
	cases{
		"a day":               {heading + "01/02/2026;5", "asks: “01/02/2026” could mean two days"},
		"a short year":        {heading + "26/12/25;5", "asks: “26/12/25” could mean two days"},
		"the day first":       {heading + "01/02/2026;5\n13/02/2026;5", "500 26-02-01|500 26-02-13"},
		"the month first":     {heading + "01/02/2026;5\n01/13/2026;5", "500 26-01-02|500 26-01-13"},
		"both":                {heading + "13/02/2026;5\n01/13/2026;5", "refused: line 3 has the day"},
		"points":              {heading + "01.02.26 10:00;5", "500 26-02-01"},
		"words":               {heading + "1 Feb 2026;5\n20260202;5", "500 26-02-01|500 26-02-02"},
		"an amount behind it": {heading + "01.02.2026 4,69;5", "refused: line 2 has the day"},
		"no such day":         {heading + "30.02.2026;5", "refused: line 2 has the day"},
		"a number as a day":   {heading + "2026-02-01;5\n46054;5", "refused: line 3 has the day"},
		"an amount":           {heading + "2026-02-01;1.234", "asks: “1.234” could mean two amounts"},
		"thousands":           {heading + "2026-02-01;1.234\n2026-02-01;5,50", "123400 26-02-01|550 26-02-01"},
		"thousandths":         {heading + "2026-02-01;1.250\n2026-02-01;5.50", "asks: “1.250” could mean two amounts"},
		"a word":              {heading + "2026-02-01;5\n2026-02-01;five", "refused: line 3 has the amount “five”"},
	}.check(t)
}

func TestNoRowIsLost(t *testing.T) {
	const second, hidden = "\n26.12.2026;RF472;100.00", "refused: line 2 has a quotation mark"
	cases{
		"marks in a text": {
			plain + `26.12.2026;"Hamlet" RF741;100.00` + second, `10000 26-12-26 "Hamlet" RF741|10000 26-12-26 RF472`,
		},
		"one mark":              {plain + `26.12.2026;"RF741;100.00` + second, `10000 26-12-26 "RF741|10000 26-12-26 RF472`},
		"two marks":             {plain + "26.12.2026;\"RF741;100.00\n26.12.2026;RF472\";100.00", hidden},
		"two in the last cells": {"Datum;Betrag;Text\n26.12.2026;1.00;\"a\n26.12.2026;1.00;b\"", hidden},
		"marks and a separator": {plain + `26.12.2026;"a "b;5" c";100.00`, "refused: line 2 has more cells"},
		"a text of two lines":   {plain + "26.12.2026;\"RF741\nHamlet; 2\";100.00", paid + " Hamlet; 2"},
		"a line in marks":       {plain + payment + "\n\"26.12.2026;Anna;100.00\"", "refused: line 3"},
		"another separator":     {plain + payment + "\n26.12.2026,Anna,100.00", "refused: line 3"},
		"no amount":             {plain + "26.12.2026;RF741" + second, "refused: line 2 has fewer cells"},
		"an empty amount":       {plain + "26.12.2026;RF741;" + second, "refused: line 2 has a day, but no amount"},
		"no text":               {"Datum;Text;Betrag;Saldo\n26.12.2026;100.00;500.00", "refused: line 2 has fewer cells"},
		"no empty cell":         {"Datum;Text;Haben;Soll\n" + payment, "refused: line 2 has fewer cells"},
		"no balance":            {"Datum;Text;Betrag;Saldo\n" + payment, "10000 26-12-26 doubt RF741"},
		"no day":                {plain + payment + "\nAnna;100.00", "refused: line 3"},
		"a torn amount":         {"Date,Amount\n2027-03-02,312,50\n", "refused: line 2 has more cells"},
		"torn into a text":      {"Date,Amount,Text\n2027-03-02,312,50,\n", "31200 27-03-02 doubt 50"},
		"cut off in an amount":  {plain + payment + "\n26.12.2026;RF472;10", paid + "|1000 26-12-26 doubt RF472"},
		"a whole amount":        {plain + payment + "\n26.12.2026;RF472;100\n", paidToo},
		"words like a balance":  {plain + "26.12.2026;Solde final;1.00", "100 26-12-26 doubt Solde final"},
		"those and a reference": {plain + "26.12.2026;Endsaldo: rf741;1.00", "100 26-12-26 Endsaldo: rf741"},
		"above the heading":     {payment + "\n" + plain + payment, "refused: line 1 looks like a payment"},
		"another table":         {plain + payment + "\nDatum;Betrag;Text\n26.12.2026;5;7", "refused: line 3 begins a table"},
	}.check(t)
}

func TestDetailsBelongToTheRowAbove(t *testing.T) {
	const heading, two = "Datum;Buchungstext;Betrag Detail;Gutschrift\n", "26.12.2026;Gutschriften (2);;200.00\n"
	cases{
		"details":        {heading + two + ";RF741;100.00;\n;RF472;100.00;", paidToo},
		"with more text": {heading + two + ";RF741;100.00;\n;Anna;100.00;\n;RF472;;", paid + "|10000 26-12-26 Anna · RF472"},
		"one detail":     {heading + "26.12.2026;Gutschrift;;100.00\n;RF741;100.00;", "10000 26-12-26 Gutschrift · RF741"},
		"none":           {heading + two, "20000 26-12-26 sum Gutschriften (2)"},
		"too few":        {heading + two + ";RF741;100.00;", "20000 26-12-26 sum doubt Gutschriften (2) · RF741"},
		"of a debit": {
			"Datum;Text;Einzelbetrag;Betrag\n26.12.2026;Auftrag;;-2.00\n;a;1.50;\n;b;0.50;", "-150 26-12-26 a|-50 26-12-26 b",
		},
		"with a charge": {heading + two + ";a;205.00;\n;b;-5.00;", "20500 26-12-26 a|-500 26-12-26 b"},
		"in another currency": {
			"Datum;Text;Whg;Betrag Detail;Gutschrift CHF\n26.12.2026;a;;;95.00\n;b;EUR;100.00;", "9500 CHF 26-12-26 doubt a · b",
		},
		"of a pending row": {
			"Datum;Valuta;Text;Einzelbetrag;Betrag\n;26.12.2026;Zwei;;2.00\n;;a;1.00;\n;;b;1.00;", "100 pending a|100 pending b",
		},
		"without a row": {heading + ";RF741;100.00;", "refused: line 2 is a detail"},
		"in the same column": {
			plain + "26.12.2026;Zwei;2.00\n;a;1.50\n;b;0.50", "150 26-12-26 doubt a|50 26-12-26 doubt b",
		},
		"a row that may share the day": {plain + payment + "\n;RF472;100.00", paid + "|10000 26-12-26 doubt RF472"},
	}.check(t)
}

func TestRowsAreCheckedAgainstBalancesAndCounts(t *testing.T) {
	const heading, doubted = "Datum;Betrag;Saldo\n", "10000 26-12-26 doubt RF741"
	cases{
		"oldest first":        {heading + "1.12.2026;1;11\n2.12.2026;2;13", "100 26-12-01|200 26-12-02"},
		"newest first":        {heading + "2.12.2026;2;13\n1.12.2026;1;11", "200 26-12-02|100 26-12-01"},
		"an unsigned debit":   {heading + "1.12.2026;2;11\n2.12.2026;2;9", "200 26-12-01 doubt|200 26-12-02 doubt"},
		"one on the same day": {heading + "1.12.2026;5;11\n1.12.2026;2;9", "500 26-12-01 doubt|200 26-12-01 doubt"},
		"without the debits": {
			heading + "3.12.2026;2;7\n2.12.2026;2;5\n1.12.2026;1;11", "200 26-12-03|200 26-12-02|100 26-12-01",
		},
		"a credit is missing":       {heading + "1.12.2026;1;11\n2.12.2026;2;20", "100 26-12-01|200 26-12-02 doubt"},
		"some debits are missing":   {heading + "1.12.2026;-1;11\n2.12.2026;2;5", "-100 26-12-01|200 26-12-02 doubt"},
		"first and last, no debits": {"Anfangssaldo:;5.00\nSchlusssaldo:;7.00\nDatum;Text;Haben\n" + payment, paid},
		"an overdrawn account": {
			"Datum;Text;Umsatz;S/H\n" + payment + ";H\n1.12.2026;Anfangssaldo;900.00;S\n26.12.2026;Endsaldo;800.00;S", paid,
		},
		"a balance each day": {
			heading + "1.12.2026;1;11\n2.12.2026;2;16\n2.12.2026;3;", "100 26-12-01|200 26-12-02|300 26-12-02",
		},
		"first and last": {"Anfangssaldo:;5.00\nSchlusssaldo:;105.00\n" + plain + payment, paid},
		"another last":   {"Anfangssaldo:;5.00\nSchlusssaldo:;205.00\n" + plain + payment, doubted},
		"no rows":        {"Anfangssaldo:;5.00\nSchlusssaldo:;205.00\n" + plain, "refused: has balances or totals"},
		"a count":        {"Anzahl Transaktionen:;1\n" + plain + payment, paid},
		"another count":  {"Anzahl Transaktionen:;2\n" + plain + payment, doubted},
		"a total":        {plain + payment + "\n;Total;100.00", paid},
		"another total":  {plain + payment + "\nTotal;;200.00", doubted},
	}.check(t)
}

func unsure(t *testing.T, file string, named ...bankfile.Columns) *bankfile.Unsure {
	t.Helper()
	_, err := readSigned([]byte(file), named...)
	u, is := errors.AsType[*bankfile.Unsure](err)
	if !is {
		t.Fatalf("%q is read without a question: %v", file, err)
	}
	return u
}

func TestStaffNameTheColumnsOfALayoutOnce(t *testing.T) {
	const heading = "Boekdag;Omschrijving;Bedrag;Af Bij;Fase\n"
	file := heading + "01/02/2026;a;1.250;Bij;Klaar\n01/02/2026;b;2,50;Af;Klaar\n01/02/2026;c;3,00;Bij;Wacht\n"
	u := unsure(t, file)
	if got := fmt.Sprint(u.Columns[3], u.Samples[1], u.Guess.Meanings); got !=
		"{Af Bij [af bij] false} [01/02/2026 b 2,50 Af Klaar] [day text amount text text]" {
		t.Error(got)
	}
	named := u.Guess
	named.Meanings[3], named.Meanings[4], named.Order = bankfile.OfDirection, bankfile.OfState, bankfile.MonthFirst
	if doubts := unsure(t, file, named).Doubts; len(doubts) != 4 {
		t.Errorf("the four values are not asked for: %v", doubts)
	}
	named.Directions = map[string]bankfile.Sense{"bij": bankfile.MeansCredit, "af": bankfile.MeansDebit}
	named.States = map[string]bankfile.Sense{"klaar": bankfile.MeansBooked, "wacht": bankfile.MeansPending}
	stored, _ := json.Marshal(named)
	named = bankfile.Columns{}
	if err := json.Unmarshal(stored, &named); err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{
		file:                                     "125000 26-01-02 a|-250 26-01-02 b|300 26-01-02 pending c",
		heading + "03/04/2026;d;4,00;Bij;Klaar":  "400 26-03-04 d",
		heading + "03/04/2026;d;4,00;Bij;Nieuw":  "asks: It is not certain what “nieuw” means in the column “Fase”.",
		heading + "03/04/2026;d;4.000;Bij;Klaar": "asks: “4.000” could mean two amounts.",
		strings.Replace(file, "Fase", "Stap", 1): asksForAll + "Boekdag · Omschrijving · Bedrag · Af Bij · Stap.",
	} {
		if got := outcome(file, named); got != want {
			t.Errorf("%q:\n got %s\nwant %s", file, got, want)
		}
	}
	named.Decimal = ","
	if got := outcome(heading+"03/04/2026;d;4.000;Bij;Klaar", named); got != "400000 26-03-04 d" {
		t.Error(got)
	}
	for _, wrong := range [][]bankfile.Meaning{
		{bankfile.OfText, bankfile.OfDay, bankfile.OfAmount, bankfile.OfDirection, bankfile.OfState},
		{bankfile.OfDay, bankfile.OfAmount, bankfile.OfText, bankfile.OfDirection, bankfile.OfState},
		{bankfile.OfDay, bankfile.OfAmount, bankfile.OfAmount, bankfile.OfDirection, bankfile.OfState},
		{bankfile.OfDay, "other", bankfile.OfAmount, bankfile.OfDirection, bankfile.OfState},
	} {
		named.Meanings = wrong
		unsure(t, file, named)
	}
}

func TestAFileWithoutAHeadingKeepsItsFirstRow(t *testing.T) {
	const file = "03.11.2026;Miete;5,00;\n04.11.2026;RF741;;100,00\n"
	named := unsure(t, file).Guess
	if got := fmt.Sprint(named.Meanings); got != "[day text text text]" {
		t.Errorf("a column that may hold debits is proposed: %s", got)
	}
	named.Meanings[2], named.Meanings[3] = bankfile.OfDebit, bankfile.OfCredit
	if got := outcome(file, named) + "|" + outcome("05.11.2026;Gift;;7,00", named); got !=
		"-500 26-11-03 Miete|10000 26-11-04 RF741|700 26-11-05 Gift" {
		t.Error(got)
	}
}

func TestAnotherBankWithoutAHeadingIsAskedFor(t *testing.T) {
	named := unsure(t, "03.11.2026;Miete;5,00;Anna\n").Guess
	if got := outcome("04.11.2026;RF741;7,00;", named); got != "700 26-11-04 RF741" {
		t.Error(got)
	}
	for _, other := range []string{
		"04.11.2026;RF741;7,00;S", "04.11.2026;RF741;7,00;EUR", "04.11.2026;RF741;7,00;pending", "2026-11-04;RF741;7,00;Anna",
	} {
		unsure(t, other, named)
	}
}

func TestAFirstLineWithTheBalanceIsNoRow(t *testing.T) {
	const file = "Compte;Chèques;****1234;26/12/2026;;1 100,00\n23/12/2026;VIR RF741;100,00\n"
	if got := outcome(file, answered(t, file, harmless)); got != "10000 26-12-23 VIR RF741" {
		t.Error(got)
	}
}
