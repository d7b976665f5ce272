package bankimport

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

const plainHeading = "Datum;Text;Betrag\n"

// Each case is a list of CSV files.
func TestFilesAsBanksWriteThem(t *testing.T) {
	const twoDays = "Buchungsdatum;Valutadatum;Gutschrift;Beschreibung1\n"
	s := openShop(t, 0)
	for _, c := range []struct{ name, files, want string }{
		{"a debit without a sign", "Buchungstag;Verwendungszweck;Währung;Umsatz;D/K\n" +
			"26.12.2025;Erstattung RF741;CHF;100,00;D\n26.12.2025;RF472;CHF;9,00;K", "0 9 | -100 taken_back"},
		{"pending", "Datum;Text;Betrag;Status\n26.12.2025;RF741;100.00;Ausstehend", "0 0 |"},
		{"euros", "Währung:;EUR\n\nDatum;Text;Gutschrift\n26.12.2025;RF741;100.00", "0 0 | 100 other_currency"},
		{
			"taken back", plainHeading + "26.12.2025;RF741;100.00|" + plainHeading + "26.12.2025;Storno RF741;-100.00",
			"100 0 | -100 taken_back",
		},
		{"debits that only the balance shows", "Datum;Text;Betrag;Saldo\n24.12.2025;Erstattung RF741;100.00;900.00\n" +
			"25.12.2025;Miete;7.00;893.00\n26.12.2025;RF472;9.00;902.00", "0 9 | 7 doubted, 100 doubted"},
		{"an address", plainHeading + "26.12.2025;Miete Dorf 472;85.00", "0 0 | 85 no_reference"},
		{"a quotation mark", plainHeading + "26.12.2025;\"Hamlet\" Karten RF741;100.00\n" +
			"26.12.2025;RF472;100.00", "100 100 |"},
		{"booked a day later", twoDays + ";2025-12-25;50.00;RF741|" +
			twoDays + "2025-12-26;2025-12-25;50.00;RF741", "50 0 |"},
		{"two halves", "Datum;Name;Text;Betrag\n26.12.2025;Anna Frei;RF741;50.00|" +
			"Datum;Name;Text;Betrag\n26.12.2025;Beat Huber;RF741;50.00", "100 0 |"},
		{"details below a sum", "Datum;Buchungstext;Betrag Detail;Gutschrift CHF\n26.12.2025;Gutschriften (2);;200.00\n" +
			";RF741;100.00;\n;RF472;100.00;", "100 100 |"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := s.anew(t, 2)
			for file := range strings.SplitSeq(c.files+"|"+c.files, "|") {
				s.readText(file)
			}
			s.has(c.want)
		})
	}
}

// wasRead writes a transfer in francs as version 0.3.0 did, and its payment for the first invoice if it has a payer.
func (s *shop) wasRead(day string, francs int64, about string, position int, state, payer string) {
	s.Helper()
	hash := s.Sale.Store.HashAddress(fmt.Sprintf("transfer %s %d CHF %s", day, 100*francs, about))
	id := fmt.Sprintf("%x.%d", hash[:12], position)
	at, err := time.Parse(time.DateOnly, day)
	s.must(err)
	s.exec(`insert into transfers (transfer, at, amount, currency, format, name, state)
		values ($1, $2, $3, 'CHF', 'csv', '', $4)`, id, at.UnixMilli(), 100*francs, state)
	if state == stateBooked {
		payment := "bank/" + id + "/0"
		s.exec(`insert into payments (payment, purchase, at, means, amount, currency, about)
			values ($1, 'p1', 1, 'bank', $2, 'CHF', $3)`, payment, 100*francs, s.Sale.Store.Seal(payer, "payment", payment))
	}
}

func TestAFileThatTheReleaseHasReadBooksNothingAgain(t *testing.T) {
	s := openShop(t, 1)
	s.wasRead("2025-12-26", 10, "[1]", 0, stateBooked, "")
	s.wasRead("2025-12-26", 10, "[1]", 1, stateBooked, "")
	s.wasRead("2025-12-26", 20, "[1 2]", 0, stateBooked, "")
	s.wasRead("2025-12-26", 7, "\nSpende", 0, stateAside, "")
	const file = plainHeading + "26.12.2025;RF741;10.00\n26.12.2025;RF74 1;10.00\n26.12.2025;Dorf 472 RF741;20.00\n" +
		"26.12.2025;Spende;7.00\n"
	if r := s.readText(file); r.Count(Known) != 4 {
		t.Errorf("%d rows are known", r.Count(Known))
	}
	s.read(fileOf([]bankfile.Row{credit(10, "RF741", in("mt940")), credit(10, "RF741", in("mt940"))}))
	s.has("40 |")
	for range 2 {
		s.readText(file + "26.12.2025;RF741;10.00")
		s.has("50 |")
	}
}

func TestWhatTheReleaseHasMisreadIsNoticed(t *testing.T) {
	s := openShop(t, 1)
	s.wasRead("2025-12-20", 30, "[1]", 0, stateBooked, "") // while it was pending
	s.readText("Buchungsdatum;Valutadatum;Gutschrift;Beschreibung1\n2025-12-21;2025-12-20;30.00;RF741")
	s.has("30 | 30 twice")

	s.wasRead("2025-12-26", 20, "[1]", 0, stateBooked, "Anna Frei") // and Beat's was lost
	s.readText("Datum;Name;Text;Betrag\n26.12.2025;Beat Huber;RF741;20.00")
	s.has("50 | 20 twice, 30 twice")

	s.wasRead("2025-12-27", 5, "[1]", 0, stateBooked, "") // a debit
	s.readText("Buchungstag;Verwendungszweck;Währung;Umsatz;D/K\n27.12.2025;Erstattung RF741;CHF;5,00;D\n" +
		"27.12.2025;Spende;CHF;1,00;K")
	s.has("55 | -5 doubted, 1 no_reference, 20 twice, 30 twice")
}

func TestWhatTheReleaseHasBookedFromAnotherFormatIsListed(t *testing.T) {
	s := openShop(t, 1)
	s.wasRead("2025-12-26", 30, "Anna Frei\nTickets", 0, stateBooked, "Anna Frei") // by staff: it had no reference
	s.wasRead("2025-12-26", 20, "[1]", 0, stateBooked, "Anna Frei")
	s.readText(camt("054", "30.00", camtDetails("a", "Anna Frei", "RF741"),
		"20.00", camtDetails("b", "Beat Huber", "RF741")))
	s.has("50 | 20 twice, 30 twice")
}
