package bankfile_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

// movement is what a made-up account has booked.
type movement struct {
	day    time.Time
	amount int64
	text   string
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func movements(r *rand.Rand, words ...string) (all []movement) {
	day := time.Date(2026, 12, 20+r.IntN(10), 0, 0, 0, 0, time.UTC)
	for i := range 1 + r.IntN(8) {
		day = day.AddDate(0, 0, r.IntN(3))
		text := fmt.Sprint("Nr ", i)
		for range r.IntN(9) {
			text += " " + pick(r, append(words, "Müller", "RF741", "Karten", "EUR", "12.50", "Saldo", "1.2.2026")...)
		}
		all = append(all, movement{day, pick[int64](r, 1, 1, -1) * (1 + r.Int64N(pick[int64](r, 500, 500_000))), text})
	}
	return all
}

func decimal(amount int64, mark string) string {
	return fmt.Sprintf("%d%s%02d", max(amount, -amount)/100, mark, max(amount, -amount)%100)
}

func sign[T any](amount int64, credit, debit T) T {
	if amount < 0 {
		return debit
	}
	return credit
}

// asCSV writes movements as some bank might: its columns, their order, and its spellings are random.
func asCSV(r *rand.Rand, all []movement, quote func(string) string) string {
	separator, mark := pick(r, ";", ",", "\t"), pick(r, ".", ",")
	days, form, hasBalance := pick(r, "02.01.2006", "2006-01-02", "2.1.06"), r.IntN(3), r.IntN(2) == 0
	heading := append([]string{"Buchungstag", "Text"},
		[][]string{{"Betrag"}, {"Soll", "Haben"}, {"Umsatz", "S/H"}}[form]...)
	if hasBalance {
		heading = append(heading, "Saldo")
	}
	lines, order, balance := [][]string{heading}, r.Perm(len(heading)), int64(9_000_000)
	for _, m := range all {
		balance += m.amount
		amount := decimal(m.amount, mark)
		lines = append(lines, slices.Concat([]string{m.day.Format(days), m.text}, [][]string{
			{sign(m.amount, "", "-") + amount},
			sign(m.amount, []string{"", amount}, []string{amount, ""}),
			{amount, sign(m.amount, "H", "S")},
		}[form], []string{decimal(balance, mark)}))
	}
	file := pick(r, "", "\ufeff", "Umsätze\n\n")
	for _, line := range lines {
		var cells []string
		for _, column := range order {
			if cell := line[column]; strings.Contains(cell, separator) || column == 1 {
				cells = append(cells, quote(cell))
			} else {
				cells = append(cells, cell)
			}
		}
		file += strings.Join(cells, separator) + "\n"
	}
	return file
}

func quoted(cell string) string { return `"` + strings.ReplaceAll(cell, `"`, `""`) + `"` }

func asCamt(all []movement) string {
	var entries []string
	var sum int64
	for _, m := range all {
		sum += m.amount
		entries = append(entries, strings.Replace(entry(decimal(m.amount, "."), sign(m.amount, "CRDT", "DBIT"), "BOOK",
			"<AddtlNtryInf>"+m.text+"</AddtlNtryInf>"), "2027-03-02", m.day.Format(time.DateOnly), 1))
	}
	return strings.Replace(camt(balance("OPBD", "0", "CRDT"),
		balance("CLBD", decimal(sum, "."), sign(sum, "CRDT", "DBIT")),
		strings.Join(entries, "\n")), "ISO-8859-1", "UTF-8", 1)
}

func asMT940(r *rand.Rand, all []movement) string {
	var lines []string
	sum := int64(9_000_000)
	for _, m := range all {
		sum += m.amount
		lines = append(lines, ":61:"+m.day.AddDate(0, 0, r.IntN(9)-4).Format("060102")+m.day.Format("0102")+
			sign(m.amount, "C", "D")+decimal(m.amount, ",")+"NTRFNONREF")
		text, number := ":86:166", 20
		for part := range slices.Chunk([]rune("SVWZ+"+m.text), 27) {
			text, number = fmt.Sprint(text, "?", number, string(part)), number+1
		}
		for line := range slices.Chunk([]rune(text), 65) {
			lines = append(lines, string(line))
		}
	}
	return statement("90000,", decimal(sum, ","), lines...)
}

func (m movement) is(r *bankfile.Row) bool {
	return r.Day.Equal(m.day) && r.Amount == max(m.amount, -m.amount) && r.IsDebit == (m.amount < 0) &&
		r.State == bankfile.Booked
}

func TestEveryFormatGivesTheSameRows(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		all := movements(r, `"Hamlet"`, `a;b`, `c,d`, `5"`)
		for _, file := range []string{asCSV(r, all, quoted), asCamt(all), asMT940(r, all)} {
			rows := rowsOf(t, strings.ReplaceAll(file, "\n", pick(r, "\n", "\r\n", "\r")))
			if !slices.EqualFunc(all, rows, func(m movement, r bankfile.Row) bool {
				return m.is(&r) && r.Text == m.text && r.Doubt == ""
			}) {
				t.Fatalf("seed %d: %s from\n%s", seed, outcome(file), file)
			}
		}
	}
}

// A bank that does not mark its texts' quotation marks, or a lost or extra separator, must never change a row silently.
func TestADamagedCSVFileIsReadRightlyDoubtedOrRefused(t *testing.T) {
	read := 0
	for seed := range uint64(2000) {
		r := rand.New(rand.NewPCG(seed, 2))
		all := movements(r, `"Hamlet"`, `5"`)
		file := asCSV(r, all, func(cell string) string {
			if !strings.HasPrefix(cell, "Nr") {
				return quoted(cell)
			}
			return pick(r, quoted(cell), quoted(cell), cell, `"`+cell, cell+`"`, `"`+cell+`"`)
		})
		if rows := strings.Index(file, "Nr 0"); seed%2 == 0 {
			at := rows + r.IntN(len(file)-rows)
			if next := strings.IndexAny(file[at:], ";\t"); next >= 0 {
				at += next
				file = file[:at] + pick(r, " ", file[at:at+1]+file[at:at+1]) + file[at+1:]
			}
		}
		f, err := readSigned([]byte(file))
		if err != nil {
			continue
		}
		read++
		if !slices.EqualFunc(all, f.Statements[0].Rows, func(m movement, r bankfile.Row) bool {
			return m.is(&r) || r.Doubt != ""
		}) {
			t.Fatalf("seed %d: %s from\n%s", seed, outcome(file), file)
		}
	}
	if read < 500 {
		t.Errorf("only %d files were read", read)
	}
}

func TestEveryLineOfCSVIsARowOrIgnored(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 3))
		lines := []string{"Konto:;12345", "", "Datum;Text;Einzelbetrag;Betrag", "26.12.2026;a;;1.00"}
		for range r.IntN(10) {
			lines = append(lines, pick(r, "26.12.2026;b;;-2.00", "26.12.2026;c;;0.00", ";d;1.00;", ";e;;", ";f;;1.00", "",
				"Total;;;3.00", "Thank you", "Datum;Text;Einzelbetrag;Betrag", "26.12.2026;Schlusssaldo;;9.00"))
		}
		file := strings.Join(lines, "\n")
		f, err := bankfile.Read([]byte(file), answered(t, file, harmless))
		if err != nil {
			t.Fatalf("seed %d: %v in %q", seed, err, lines)
		}
		times := make([]int, len(lines))
		for _, row := range f.Statements[0].Rows {
			times[row.Line-1]++
		}
		for _, ignored := range f.Statements[0].Ignored {
			times[ignored.Line-1]++
		}
		if !slices.EqualFunc(lines, times, func(line string, n int) bool { return n == min(len(line), 1) }) {
			t.Fatalf("seed %d: %v for %q", seed, times, lines)
		}
	}
}

func TestAStatementThatIsCutOffIsRefused(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 4))
		all := movements(r)
		xml, swift := asCamt(all), asMT940(r, all)
		for _, file := range []string{xml[:r.IntN(len(xml))], swift[:r.IntN(strings.LastIndex(swift, "EUR"))]} {
			if _, err := readSigned([]byte(file)); err == nil {
				t.Fatalf("seed %d: %s from\n%s", seed, outcome(file), file)
			}
		}
	}
}

func TestAStatementThatLacksACreditSaysSo(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 5))
		all := movements(r)
		all[0].amount = max(all[0].amount, -all[0].amount)
		for _, file := range []string{
			strings.Replace(strings.Replace(asCamt(all), "<Ntry>", "<!--", 1), "</Ntry>", "-->", 1),
			strings.Replace(asMT940(r, all), ":61:", ":86:", 1),
		} {
			f, err := readSigned([]byte(file))
			if err != nil {
				t.Fatalf("seed %d: %v in\n%s", seed, err, file)
			}
			s := f.Statements[0]
			if !strings.Contains(fmt.Sprint(s.Ignored), "do not fit the file’s balances") || len(s.Rows) != len(all)-1 ||
				slices.ContainsFunc(s.Rows, func(r bankfile.Row) bool { return r.Doubt == "" }) {
				t.Fatalf("seed %d: %s and %v from\n%s", seed, outcome(file), s.Ignored, file)
			}
		}
	}
}
