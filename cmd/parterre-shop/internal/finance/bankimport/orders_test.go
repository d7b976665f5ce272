package bankimport

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

// account is the truth of a bank account, and what should become of it.
type account struct {
	rows []bankfile.Row
	want string // as of stands
}

// randomAccount returns payments that do not exceed their invoices together: many alike, some taken back, some too
// large or without a reference.
func randomAccount(dice *rand.Rand) (a account) {
	var paid []string
	var listed []bankfile.Row
	add := func(francs int64, text string) bankfile.Row {
		r := credit(francs, text, from([]string{"Anna Müller", "Beat Huber", "Anna Huber"}[dice.IntN(3)]))
		r.Day, r.Names = today.AddDate(0, 0, dice.IntN(2)), []string{fmt.Sprint(len(a.rows))}
		r.Amount, r.IsDebit = max(r.Amount, -r.Amount), francs < 0
		a.rows = append(a.rows, r)
		return credit(francs, "")
	}
	for _, reference := range references[1:] {
		sum := int64(0)
		for range dice.IntN(5) {
			if francs := []int64{25, 25, 50, 100}[dice.IntN(4)]; sum+francs <= 100 {
				add(francs, reference)
				sum += francs
			}
		}
		paid = append(paid, fmt.Sprint(sum))
		if kind := dice.IntN(6); kind < 3 {
			listed = append(listed, add([]int64{-25, 7, 120}[kind], []string{reference, "Thank you", reference}[kind]))
		}
	}
	slices.SortFunc(listed, func(a, b bankfile.Row) int { return int(a.Amount - b.Amount) })
	var list []string
	for _, r := range listed {
		why := map[int64]reason{-2500: takenBack, 700: noReference, 12000: tooMuch}[r.Amount]
		list = append(list, fmt.Sprint(r.Amount/100, " ", why))
	}
	a.want = strings.TrimSpace(strings.Join(paid, " ") + " | " + strings.Join(list, ", "))
	return a
}

// files returns the account in files of several formats that overlap. The formats that name payments are cut anywhere,
// and the others between days, as banks do.
func (a *account) files(dice *rand.Rand) (files []*bankfile.File) {
	var statements [][]bankfile.Row
	formats := []string{"camt.052", "camt.053", "camt.054", "mt940", "csv"}
	for _, f := range dice.Perm(len(formats))[:1+dice.IntN(len(formats))] {
		parts := make([][]bankfile.Row, 4)
		for _, r := range a.rows {
			r.Format, r.Names = formats[f], []string{formats[f] + r.Names[0]}
			into := []int{dice.IntN(4), dice.IntN(4)}
			if !strings.HasPrefix(r.Format, "camt") {
				r.Names, r.Payer, into = nil, strings.ToUpper(r.Payer), []int{int(dayOf(r.Day) % 2), 2}
			}
			for _, i := range slices.Compact(into) {
				parts[i] = append(parts[i], r)
			}
			r.State, r.Day = bankfile.Pending, r.Day.AddDate(0, 0, -1)
			parts[3] = append(parts[3], r)
		}
		statements = append(statements, parts...)
	}
	dice.Shuffle(len(statements), func(i, k int) { statements[i], statements[k] = statements[k], statements[i] })
	for _, rows := range statements {
		dice.Shuffle(len(rows), func(i, k int) { rows[i], rows[k] = rows[k], rows[i] })
	}
	for zipped := range slices.Chunk(statements, 1+dice.IntN(3)) {
		files = append(files, fileOf(zipped...))
	}
	return files
}

// eachSeed runs a test with accounts and their files.
func eachSeed(t *testing.T, seeds uint64, do func(*shop, *rand.Rand, []*bankfile.File)) {
	s := openShop(t, 0)
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			dice, s := rand.New(rand.NewPCG(seed, 46)), s.anew(t, len(references)-1)
			a := randomAccount(dice)
			do(s, dice, a.files(dice))
			s.has(a.want)
		})
	}
}

func TestNoOrderOrSplitOfFilesChangesWhatIsBooked(t *testing.T) {
	eachSeed(t, 40, func(s *shop, _ *rand.Rand, files []*bankfile.File) {
		for _, file := range files {
			s.read(file)
		}
	})
}

func TestFilesAtOnceBookTheSame(t *testing.T) {
	eachSeed(t, 5, func(s *shop, _ *rand.Rand, files []*bankfile.File) {
		var uploads sync.WaitGroup
		for _, file := range slices.Repeat(files, 2) {
			uploads.Go(func() {
				if _, err := s.Read(s.Context(), file, "olga"); err != nil {
					s.Error(err)
				}
			})
		}
		uploads.Wait()
	})
}

// Each reading ends after some of its writes, or after some of its bookings. The files come again in the end.
func TestAKillInTheMiddleChangesNothing(t *testing.T) {
	eachSeed(t, 10, func(s *shop, dice *rand.Rand, files []*bankfile.File) {
		for _, file := range files {
			r, err := s.plan(s.Context(), file)
			s.must(err)
			r.writes = r.writes[:dice.IntN(len(r.writes)+1)]
			s.must(r.commit())
			waiting, err := s.openTransfers(s.Context(), `and reason = 'unchecked'`)
			s.must(err)
			for _, t := range waiting[:dice.IntN(len(waiting)+1)] {
				s.must(s.check(s.Context(), t, "olga"))
			}
		}
		for _, file := range slices.Backward(files) {
			s.read(file)
		}
	})
}

// Each of the two is certain while it is the only one, and a booking is never undone.
func TestOfTwoPaymentsThatAreTooMuchTogetherOneIsListed(t *testing.T) {
	s := openShop(t, 0)
	small, large := credit(60, "RF741"), credit(70, "RF741")
	for _, c := range []struct {
		files []*bankfile.File
		want  string
	}{
		{[]*bankfile.File{fileOf([]bankfile.Row{small, large})}, "70 | 60 too_much"},
		{[]*bankfile.File{fileOf([]bankfile.Row{large}, []bankfile.Row{small})}, "70 | 60 too_much"},
		{[]*bankfile.File{fileOf([]bankfile.Row{large}), fileOf([]bankfile.Row{small})}, "70 | 60 too_much"},
		{[]*bankfile.File{fileOf([]bankfile.Row{small}), fileOf([]bankfile.Row{large})}, "60 | 70 too_much"},
	} {
		s := s.anew(t, 1)
		for _, file := range c.files {
			s.read(file)
		}
		s.has(c.want)
		left := s.listed()[0]
		s.must(s.Book(t.Context(), left.ID, left.Proposed[0].Printed, "olga"))
		s.has("130 |")
	}
}
