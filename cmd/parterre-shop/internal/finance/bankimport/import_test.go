package bankimport

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/costtest"
)

func TestOnlyWhatIsCertainIsBooked(t *testing.T) {
	s := openShop(t, 0)
	for name, c := range map[string]struct {
		row  bankfile.Row
		want string
	}{
		"all":                    {credit(100, "Class 4b RF74 1"), "100 0 |"},
		"a part":                 {credit(30, "RF741", in("camt.053")), "30 0 |"},
		"in its own field":       {credit(100, "Thanks", func(r *bankfile.Row) { r.Reference = "RF741" }), "100 0 |"},
		"beside an address":      {credit(100, "Dorf 472 RF741"), "100 0 |"},
		"without a currency":     {credit(30, "RF741", func(r *bankfile.Row) { r.Currency = "" }), "30 0 |"},
		"too much":               {credit(2400, "RF741"), "0 0 | 2400 too_much"},
		"an address":             {credit(100, "Miete Dorf 741"), "0 0 | 100 no_reference"},
		"another program's":      {credit(100, "RF7400000001"), "0 0 | 100 other_reference"},
		"two invoices":           {credit(200, "RF741 RF472"), "100 100 |"},
		"a part of two":          {credit(150, "RF741 RF472"), "0 0 | 150 several"},
		"a day far off":          {credit(100, "RF741", on(40_000, 0)), "0 0 | 100 doubted"},
		"and another reference":  {credit(100, "RF741, RF203"), "0 0 | 100 several"},
		"euros":                  {credit(100, "RF741", inEuros), "0 0 | 100 other_currency"},
		"another account":        {credit(100, "RF741", elsewhere), "0 0 | 100 other_account"},
		"a doubt":                {credit(100, "RF741", func(r *bankfile.Row) { r.Doubt = "Odd" }), "0 0 | 100 doubted"},
		"a sum":                  {credit(100, "RF741", asSum), "0 0 | 100 sum"},
		"a debit's reversal":     {credit(100, "RF741", reversal), "0 0 | 100 came_back"},
		"a reversal in its text": {credit(100, "Rückleitung RF741"), "0 0 | 100 doubted"},
		"a rejected refund":      {credit(100, "PAYMENT REJECT RF741"), "0 0 | 100 doubted"},
		"the same in German":     {credit(100, "Wiedergutschrift RF741"), "0 0 | 100 doubted"},
		"pending":                {credit(100, "RF741", func(r *bankfile.Row) { r.State = bankfile.Pending }), "0 0 |"},
		"declined":               {credit(100, "RF741", func(r *bankfile.Row) { r.State = bankfile.Unknown }), "0 0 |"},
		"a debit":                {credit(100, "Erstattung RF741", debit), "0 0 | -100 taken_back"},
		"a bare reversal":        {credit(100, "", debit, reversal), "0 0 | -100 taken_back"},
		"a reversal in words":    {credit(100, "Rückbuchung Meier", debit), "0 0 | -100 taken_back"},
		"the rent":               {credit(100, "Miete RF18 5390 0754 7034", debit), "0 0 |"},
	} {
		t.Run(name, func(t *testing.T) {
			s := s.anew(t, 2)
			s.read(fileOf([]bankfile.Row{c.row}))
			s.has(c.want)
			if again := s.read(fileOf([]bankfile.Row{c.row})); again.Count(Booked)+again.Count(Listed) > 0 {
				t.Errorf("the second time: %+v", again.Lines[0])
			}
			s.has(c.want)
		})
	}
}

func TestANewInvoiceIsNotPaidByItsBareNumber(t *testing.T) {
	s, own := openShop(t, 0), remittance.NewReference(1, 1)
	s.bill(own, "CHF", ownIBAN)
	rows := []bankfile.Row{credit(100, "RF741")}
	for follows := range 100 { // with one of them, the check digits fit again
		if text := fmt.Sprintf("%s %02d", remittance.InFours(own), follows); len(remittance.References(text)) == 2 {
			rows = append(rows[:1], credit(40, text))
		}
	}
	s.read(fileOf(rows))
	s.has("40 | 100 other_reference")
}

func TestAnEarlierAccountAndASecondCurrency(t *testing.T) {
	s := openShop(t, 2)
	s.bill(references[3], "EUR", otherIBAN)
	bare := func(r *bankfile.Row) { r.Currency = "" }
	s.read(fileOf([]bankfile.Row{
		credit(100, "RF741", bare), credit(93, "RF203", bare),
		credit(10, "RF472", elsewhere),
	}))
	s.has("100 10 0 | 93 no_currency")
	s.must(s.Book(t.Context(), s.listed()[0].ID, "3", "olga"))
	s.has("100 10 93 |")
}

// Each case is a list of files, which are read in both orders, one by one and in one ZIP file.
func TestOnePaymentCountsOnceAndTwoCountTwice(t *testing.T) {
	anna, beat := from("Anna Müller"), from("Beat Huber")
	later := on(2, 0)
	batch := func(r *bankfile.Row) { r.Batch = "E" }
	type files = [][]bankfile.Row
	s := openShop(t, 0)
	for name, c := range map[string]struct {
		files files
		want  string
	}{
		"all formats": {files{
			{credit(50, "RF741", anna, in("camt.054", "a"))},
			{credit(50, "RF74 1", anna, in("camt.053", "x"))},
			{credit(50, "SVWZ+RF741", from("MUELLER ANNA"), in("mt940"))},
			{credit(50, "Gutschrift von Anna Muller, Dorfstrasse 3 rf741")},
		}, "50 0 |"},
		"a format without the payer": {
			files{{credit(50, "RF741", anna, in("camt.053"))}, {credit(50, "Credit RF741")}}, "50 0 |",
		},
		"two formats without a reference": {
			files{{credit(7, "Grant", anna, in("camt.053"))}, {credit(7, "Anna Müller Grant")}}, "0 0 | 7 no_reference",
		},
		"pending, then booked": {files{
			{credit(50, "RF741", func(r *bankfile.Row) { r.State = bankfile.Pending })}, {credit(50, "RF741", later)},
		}, "50 0 |"},
		"two equal rows": {files{{credit(50, "RF741")}, {credit(50, "RF741"), credit(50, "RF741")}}, "100 0 |"},
		"two payers":     {files{{credit(50, "RF741", anna)}, {credit(50, "RF741", beat)}}, "100 0 |"},
		"two days":       {files{{credit(50, "RF741")}, {credit(50, "RF741", on(2, 2))}}, "100 0 |"},
		"two texts":      {files{{credit(50, "Rate 1 RF741")}, {credit(50, "Rate 2 RF741")}}, "50 0 | 50 twice"},
		"a value day":    {files{{credit(50, "RF741")}, {credit(50, "RF741", later, in("camt.053"))}}, "50 0 | 50 twice"},
		"two sorts": {
			files{{credit(50, "RF741", anna, in("camt.053"))}, {credit(50, "Beat Huber RF741")}}, "50 0 | 50 twice",
		},
		"one entry twice": {
			files{slices.Repeat([]bankfile.Row{credit(50, "RF741", in("camt.053", "a"))}, 2)}, "50 0 | 50 twice",
		},
		"two names": {files{
			{credit(50, "RF741", in("camt.054", "a"))}, {credit(50, "RF741")}, {credit(50, "RF741", in("camt.054", "b"))},
		}, "100 0 |"},
		"two texts, and a file with both": {files{
			{credit(50, "Rate 1 RF741")},
			{credit(50, "Rate 2 RF741")},
			{credit(50, "Rate 1 RF741"), credit(50, "Rate 2 RF741")},
		}, "100 0 |"},
		"two payers, and a file that tells them apart": {files{
			{credit(50, "RF741", anna, in("camt.053", "x"))},
			{credit(50, "RF741", beat, in("camt.054", "b"))},
			{credit(50, "RF741", anna, in("camt.054", "a"))},
		}, "100 0 |"},
		"a file with a doubt, and one without": {
			files{{credit(50, "RF741", func(r *bankfile.Row) { r.Doubt = "Filtered" })}, {credit(50, "RF741")}}, "50 0 |",
		},
		"two ways to write an umlaut": {
			files{{credit(50, "RF741", anna)}, {credit(50, "RF741", from("Anna Mu\u0308ller"))}}, "50 0 |",
		},
		"one of two has a reference": {
			files{{credit(50, "RF741", anna, in("camt.053"))}, {credit(50, "Rechnung 2", anna, in("camt.053"))}},
			"50 0 | 50 no_reference",
		},
		"one format lacks the reference": {
			files{{credit(50, "", in("camt.053", "E"))}, {credit(50, "RF741", in("camt.054", "a", "E"))}}, "50 0 |",
		},
		"and the name": {files{{credit(50, "", anna)}, {credit(50, "RF741", anna, in("camt.054"))}}, "50 0 | 50 twice"},
		"a sum of one": {
			files{{credit(50, "", asSum, in("camt.053"))}, {credit(50, "RF741", in("camt.054", "a"))}}, "50 0 |",
		},
		"a sum and its payments": {files{
			{credit(130, "", asSum, in("camt.053", "E")), credit(9, "", asSum, in("camt.053", "F"))},
			{credit(100, "RF741", batch, in("camt.054")), credit(30, "RF472", batch, in("camt.054"))},
		}, "100 30 | 9 sum"},
		"taken back": {files{
			{credit(100, "RF741")},
			{credit(100, "Storno RF741", debit, later)},
			{credit(100, "RF741", debit, reversal, later, in("camt.053"))},
		}, "100 0 | -100 taken_back"},
	} {
		t.Run(name, func(t *testing.T) {
			for range 2 {
				apart := s.anew(t, 2)
				for _, rows := range slices.Repeat(c.files, 2) {
					apart.read(fileOf(rows))
				}
				apart.has(c.want)
				zipped := s.anew(t, 2)
				zipped.read(fileOf(c.files...))
				zipped.has(c.want)
				slices.Reverse(c.files)
			}
		})
	}
}

func TestAPaymentIsBookedThoughStaffHaveIgnoredItsSum(t *testing.T) {
	s := openShop(t, 1)
	s.read(fileOf([]bankfile.Row{credit(100, "", asSum, in("camt.053", "E"))}))
	s.must(s.SetAside(t.Context(), []string{s.listed()[0].ID}))
	s.read(fileOf([]bankfile.Row{credit(100, "RF741", in("camt.054", "E"))}))
	s.has("100 |")
}

func TestWhatAnotherFileHasWrittenOtherwiseIsListed(t *testing.T) {
	s := openShop(t, 3)
	for _, r := range []bankfile.Row{
		credit(200, "RF741 RF472", in("camt.053")), credit(200, "RF741 RF4"), // the text is cut short
		credit(30, "RF203", on(2, 2), in("mt940")), credit(30, "RF203", on(2, 0), in("camt.053")), credit(30, "RF203"),
	} {
		s.read(fileOf([]bankfile.Row{r}))
	}
	s.has("100 100 30 | 30 twice, 200 twice")
}

func TestAnIgnoredRowComesBackWithItsReferenceBesideAnEqualPayment(t *testing.T) {
	s := openShop(t, 1)
	s.read(fileOf([]bankfile.Row{credit(50, "", in("camt.053", "E")), credit(50, "RF741", in("camt.053", "F"))}))
	s.must(s.SetAside(t.Context(), []string{s.listed()[0].ID}))
	s.read(fileOf([]bankfile.Row{credit(50, "RF741", in("camt.054", "E"))}))
	s.has("100 |")
}

func TestAFileThatDoesNotReachARivalsDayTellsNothingApart(t *testing.T) {
	s := openShop(t, 1)
	for _, r := range []bankfile.Row{
		credit(50, "RF741"), credit(50, "RF741", on(15, 0), in("camt.053")), credit(7, "Gift", on(15, 15)),
	} {
		s.read(fileOf([]bankfile.Row{r}))
	}
	s.has("50 | 7 no_reference, 50 twice")
}

func TestThePaymentsOfASumThatStaffHaveBookedAreListed(t *testing.T) {
	s := openShop(t, 1)
	s.read(fileOf([]bankfile.Row{credit(50, "", asSum, in("camt.053", "E"))}))
	s.must(s.Book(t.Context(), s.listed()[0].ID, "1", "olga"))
	s.read(fileOf([]bankfile.Row{credit(20, "RF741", in("camt.054", "a")), credit(30, "RF741", in("camt.054", "b"))}))
	s.has("50 | 20 twice, 30 twice")
}

func TestEachInvoiceLosesItsShareOfAPaymentThatIsTakenBack(t *testing.T) {
	s := openShop(t, 3)
	s.read(fileOf([]bankfile.Row{credit(200, "RF741 RF472"), credit(200, "RF741 RF472", debit), credit(5, "RF203", debit)}))
	for _, e := range s.listed() {
		if want := map[int64]string{-20000: "1 2"}[e.Amount]; printed(e.Proposed) != want {
			t.Errorf("%d are proposed for %q, want %q", e.Amount, printed(e.Proposed), want)
		} else if want != "" {
			s.must(s.Book(t.Context(), e.ID, want, "olga"))
		}
	}
	s.has("0 0 0 | -5 taken_back")
}

func TestATransferCountsOnItsDayInTheShopsZoneOrOnTheFirstOpenOne(t *testing.T) {
	s := openShop(t, 1)
	s.Sale.Zone = time.FixedZone("Auckland", 13*60*60)
	open := time.Date(2025, 12, 20, 0, 0, 0, 0, s.Sale.Zone)
	s.exec(`update shop set closed_until = $1`, open.UnixMilli())
	s.read(fileOf([]bankfile.Row{credit(1, "RF741"), credit(2, "RF741", on(-30, -30))}))
	got, err := s.Sale.Store.Texts(t.Context(),
		`select cast(at as text) from journal where kind = 'bank' order by amount`)
	s.must(err)
	noon := time.Date(2025, 12, 26, 12, 0, 0, 0, s.Sale.Zone)
	if want := fmt.Sprint([]int64{noon.UnixMilli(), open.UnixMilli()}); fmt.Sprint(got) != want {
		t.Errorf("the journal has them at %s, want %s", got, want)
	}
}

func TestStaffBookWhatIsListed(t *testing.T) {
	s := openShop(t, 3)
	s.read(fileOf([]bankfile.Row{credit(250, "RF741 RF472")}))
	id := s.listed()[0].ID
	for _, typed := range []string{"", "1, 9", "RF741 RF904", "2026-1"} {
		if err := s.Book(t.Context(), id, typed, "olga"); !errors.Is(err, ErrNoInvoice) {
			t.Errorf("%q: %v", typed, err)
		}
	}
	s.must(s.Book(t.Context(), id, "invoices 01 and 2", "olga"))
	if err := s.Book(t.Context(), id, "3", "olga"); !errors.Is(err, ErrGone) {
		t.Error(err)
	}
	s.read(fileOf([]bankfile.Row{credit(100, "Storno RF741", debit)}))
	s.must(s.Book(t.Context(), s.listed()[0].ID, "RF74 1", "olga"))
	s.has("0 150 0 |")
}

func TestWhatStaffHaveBookedByHandDoesNotCountAgain(t *testing.T) {
	s := openShop(t, 2)
	s.exec(`insert into payments (payment, purchase, at, means, amount, currency)
		values ('a', 'p1', 1, 'bank', 2000, 'CHF'), ('b', 'p2', 1, 'bank', -500, 'CHF')`)
	s.read(fileOf([]bankfile.Row{credit(20, "RF741"), credit(5, "Refund RF472", debit), credit(5, "Again RF472", debit)}))
	s.has("20 -5 | -5 taken_back, 20 by_hand")
	s.exec(`insert into payments (payment, purchase, at, means, amount, currency)
		values ('c', 'p2', 1, 'bank', -700, 'CHF')`)
	s.read(fileOf([]bankfile.Row{credit(7, "Rückbuchung RF472", debit)})) // is no refund, though it has the sum of one
	s.has("20 -12 | -7 taken_back, -5 taken_back, 20 by_hand")
}

// Each transfer reads all payments of its invoice.
func TestAFileBooksALimitedNumberOfTransfersForOneInvoice(t *testing.T) {
	r := openShop(t, 1).read(fileOf(slices.Repeat([]bankfile.Row{credit(1, "RF741")}, 60)))
	if r.Count(Booked) != 50 || r.Count(Listed) != 10 {
		t.Errorf("%d are booked, and %d listed", r.Count(Booked), r.Count(Listed))
	}
}

func equalGifts(count int, format, name string) (all []bankfile.Row) {
	for i := range count {
		all = append(all, credit(5, "Gift", in(format)))
		if name != "" {
			all[i].Names = []string{fmt.Sprint(name, i)}
		}
	}
	return all
}

func TestEqualTransfersCostNoMoreThanOthers(t *testing.T) {
	const count = 1000
	s, reversed := openShop(t, 0), equalGifts(count, "camt.054", "b")
	slices.Reverse(reversed)
	for _, c := range []struct {
		name string
		rows []bankfile.Row
		want int
	}{
		{"a file", equalGifts(count, "camt.054", "a"), count},
		{"transfers with other names", equalGifts(count, "camt.054", "b"), count},
		{"these again in another order", reversed, 0},
		{"both files in another format", equalGifts(2*count, "csv", ""), 0},
		{"more than both", equalGifts(3*count, "csv", ""), count},
	} {
		costtest.AtMost(t, 48, c.name, func() {
			if got := s.read(fileOf(c.rows)).Count(Listed); got != c.want {
				t.Errorf("%s: %d new transfers, want %d", c.name, got, c.want)
			}
		})
	}
}
