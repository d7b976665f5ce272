package bankfile_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

// harmless and harmful answer a phrase with its first or its last sense.
func harmless(p bankfile.Phrase) bankfile.Sense { return p.Senses()[0] }
func harmful(p bankfile.Phrase) bankfile.Sense  { return p.Senses()[len(p.Senses())-1] }

// answered returns the columns that staff save who accept each guess, and answer each phrase.
func answered(t *testing.T, file string, answer func(bankfile.Phrase) bankfile.Sense) (named bankfile.Columns) {
	t.Helper()
	for range 6 {
		_, err := bankfile.Read([]byte(file), named)
		u, is := errors.AsType[*bankfile.Unsure](err)
		if !is {
			named.IsOnTrial = false
			return named
		}
		named = u.Guess
		named.HasMinus, named.IsOnTrial, named.Phrases = true, true, map[string]bankfile.Sense{}
		maps.Copy(named.Phrases, u.Guess.Phrases)
		for _, p := range u.Asked {
			named.Phrases[p.Key] = answer(p)
		}
	}
	t.Fatalf("the questions about %q do not end: %s", file, outcome(file, named))
	return named
}

// pays reports whether a file has a certain credit with the reference RF741.
func pays(file string, named ...bankfile.Columns) bool {
	f, err := bankfile.Read([]byte(file), named...)
	return err == nil && slices.ContainsFunc(f.Statements[0].Rows, func(r bankfile.Row) bool {
		return r.State == bankfile.Booked && !r.IsDebit && r.Doubt == "" && strings.Contains(r.Text, "RF741")
	})
}

func nonsense(r *rand.Rand) (word string) {
	for range 3 + r.IntN(3) {
		word += pick(r, "zu", "Kro", "fli", "bä", "XO", "wé", "gna", "жи", "銀", "plo")
	}
	return word
}

// In each file, § stands for a word of the bank's.
func TestAnUnknownWordPaysNothingUntilStaffCallItHarmless(t *testing.T) {
	const credit, debit = payment + "\n", "26.12.2026;Miete;-5.00\n"
	with := func(heading, value string) string {
		return "Datum;Text;Gutschrift;" + heading + "\n" + payment + ";" + value + "\n"
	}
	files := []string{
		with("Typ", "§"), with("Umsatzart", "Gutschrift §"), with("Art", "Gutschrift per §"), with("Kz", "§"),
		with("", "§"), with("Saldo", "§"), with("Saldo", "5.00 §"), with("Valuta", "§"), with("Uhrzeit", "§"),
		with("Auftragskonto", "12345 §"), with("Bezeichnung Auftragskonto", "§"), with("Bankreferenz", "§"),
		with("Beträge in §", ""), "Datum;Text;Betrag in §\n" + credit + debit,
		"Datum;Verwendungszweck;Haben;Buchungstext\n" + payment + ";§\n",
		plain + debit + "26.12.2026 10:00 §;RF741;100.00\n", plain + credit + debit + "26.12.2026;§;\n",
	}
	for _, note := range []string{
		"§", "Kontoauszug in §", "Typ: §", "§:;5", ";§;", "\n;Beträge in §;", "Saldo §:;5.00", "Gebuchte §",
		"Konto;12345 §",
	} {
		note += "\n"
		files = append(files, note+plain+credit+debit, plain+debit+note+credit, plain+debit+credit+note)
	}
	for seed := range uint64(10) {
		r := rand.New(rand.NewPCG(seed, 6))
		for _, form := range files {
			form, word := strings.ReplaceAll(form, ";", pick(r, ";", ",", "\t")), nonsense(r)
			file, other := strings.ReplaceAll(form, "§", word), strings.ReplaceAll(form, "§", word+pick(r, "", " ")+"qy")
			named := answered(t, file, func(p bankfile.Phrase) bankfile.Sense {
				if p.Place == bankfile.Indented {
					return bankfile.MeansNote
				}
				return harmless(p)
			})
			switch {
			case pays(file), pays(file, answered(t, file, harmful)):
				t.Errorf("seed %d: %q pays", seed, file)
			case !pays(file, named), !pays(strings.ReplaceAll(file, "26.12.2026", "04.01.2027"), named):
				t.Errorf("seed %d: one answer is not enough for %q: %s", seed, file, outcome(file, named))
			case pays(other, named):
				t.Errorf("seed %d: the answer for %q lets %q pay", seed, file, other)
			}
		}
		for _, form := range []string{
			with("Status", "§"), with("Status", "Gebucht per §"), with("S/H", "§"), with("Währung", "§"), with("§", ""),
			plain + "26.12.2026;§ RF741;100.00\n", plain + debit + payment + " §\n",
		} {
			if file := strings.ReplaceAll(form, "§", nonsense(r)); pays(file) {
				t.Errorf("seed %d: %q pays", seed, file)
			}
		}
	}
}

func TestAnswersGiveTheSameRowsHoweverAFileIsSplit(t *testing.T) {
	for seed := range uint64(50) {
		r := rand.New(rand.NewPCG(seed, 7))
		heading := nonsense(r) + "\nDatum;Text;Betrag;Typ\n"
		kinds := []string{"Gutschrift", nonsense(r), nonsense(r), nonsense(r)}
		rows := []string{payment + ";Gutschrift\n"}
		for i := range 8 {
			rows = append(rows, fmt.Sprintf("26.12.2026;RF741;%s%d.50;%s\n", pick(r, "", "+", "-"), i, pick(r, kinds...)))
		}
		whole := heading + strings.Join(rows, "")
		named := answered(t, whole, func(p bankfile.Phrase) bankfile.Sense { return pick(r, p.Senses()...) })
		var parts []string
		for some := range slices.Chunk(rows, 1+r.IntN(4)) {
			parts = append(parts, outcome(heading+strings.Join(some, ""), named))
		}
		if got, want := strings.Join(parts, "|"), outcome(whole, named); got != want {
			t.Fatalf("seed %d:\n got %s\nwant %s", seed, got, want)
		}
	}
}

func TestAnAnswerHoldsForItsWordsAndItsPlace(t *testing.T) {
	const file, again = plain + payment + "\n", payment + "\n"
	const continued, kinds = file + ";Anna;\n" + again, "Datum;Text;Betrag;Kz\n" + payment
	var many string
	for i := range 100 {
		many += fmt.Sprint(payment, ";", i, "\n")
	}
	for _, c := range []struct{ first, next, want string }{
		{"Seebank, 1 May 2026\n" + file, "Seebank, 30 June 2027\n" + file, paid},
		{"Keine vorgemerkten Umsätze\n" + file, "", paid},
		{"Type:;ALL\nMWST CHE-123.456.789\nEuro Theater\nSuche:;RF18539007547034\n" + file, "", paid},
		{"Beträge in US-Dollar\n" + file, "", "10000 26-12-26 doubt RF741"},
		{file + "Avise\n", file + "Avise\n" + again, "asks about Avise"},
		{kinds + ";", kinds + ";*", "asks about *"},
		{"Datum;Text;Betrag;Typ\n" + many, "Datum;Text;Betrag;Typ\n" + payment + ";99", paid + " · 99"},
		{continued, strings.ReplaceAll(continued, "\n", "\n\n"), paid + " · Anna|" + paid},
		{continued, file + ";Beat;", paid + " · Beat"},
		{continued, file + ";Rückleitung;", "10000 26-12-26 reversal RF741 · Rückleitung"},
		{continued, file + ";a CHF 60.00;\n;b CHF 40.00;", "10000 26-12-26 sum RF741 · a CHF 60.00 · b CHF 40.00"},
		{continued, file + ";Beträge in GBP;", "asks about Beträge in GBP"},
		{continued, file + "\n;in Pfund;", "asks about in Pfund"},
	} {
		if c.next == "" {
			c.next = c.first
		}
		if got := outcome(c.next, answered(t, c.first, harmless)); got != c.want {
			t.Errorf("%q:\n got %s\nwant %s", c.next, got, c.want)
		}
	}
	titled := file + "Avise\n" + again
	named := answered(t, titled, func(bankfile.Phrase) bankfile.Sense { return bankfile.MeansListBelow })
	if got := outcome(titled, named); got != paid+"|10000 26-12-26 doubt RF741" {
		t.Error(got)
	}
}

func TestAnswersToAnOrdinaryFileDoNotLetADoubtfulOnePay(t *testing.T) {
	const credit, other = payment + "\n", "26.12.2026;Spende;5.00\n"
	const continued = plain + other + ";Anna;\n" + other
	const details = "Datum;Text;Gutschrift;Einzelbetrag\n"
	const currencies = "Seebank\nDatum;Text;Betrag;Kontowährung;Währung\n"
	for _, c := range [][2]string{
		{continued, plain + credit + ";Noch nicht verbucht;\n" + other},
		{continued, plain + credit + ";Eingang vorbehalten;\n" + other},
		{continued, plain + other + ";RF741 (vorgemerkt);\n" + other},
		{continued, plain + other + ";Vorgemerkte Umsätze Girokonto;\n" + credit},
		{continued, plain + "26.12.2026;Remise RF741 sauf bonne fin;100.00\n"},
		{details, details + payment + ";\n;Anna (vorgemerkt);;100.00\n"},
		{currencies + payment + ";CHF;CHF", currencies + payment + ";CHF;EUR"},
		{"Avise am 1.12.2026:;0,00\n" + plain + other, "Avise am 2.12.2026:;100,00\n" + plain + credit},
		{"Provisorische Buchungen (0)\n" + plain + other, "Provisorische Buchungen (1)\n" + plain + credit},
	} {
		if pays(c[1], answered(t, c[0], harmless)) {
			t.Errorf("after %q, %q pays", c[0], c[1])
		}
	}
}

// A bank that writes debits without a sign still has to mark the row that undoes another.
func TestTheMinusOfAReversalSaysNothingOfDebits(t *testing.T) {
	const file = plain + payment + "\n26.12.2026;Storno Gebühr;-5.00\n"
	if pays(file) || pays(file+"26.12.2026;Spende;+5.00\n") || !pays(file, answered(t, file, harmless)) {
		t.Error("the file must pay after an answer, and only then")
	}
}

func TestATitleWithAnotherDayAsksNothing(t *testing.T) {
	const file = "\n" + plain + payment
	named := answered(t, "Seebank, 5 May 2026"+file, harmless)
	for _, day := range []string{
		"Montag, 1. Mrz 2027", "Jänner 2027", "mardi 1er févr. 2027", "Wed, March 3rd", "aout 2027", "lunedì 7 giu 2027",
		"Di., 02.03.2027", "Fr., 05.03.2027",
	} {
		if got := outcome("Seebank, "+day+file, named); got != paid {
			t.Errorf("%s: %s", day, got)
		}
	}
}
