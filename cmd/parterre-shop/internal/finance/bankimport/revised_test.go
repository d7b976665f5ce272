package bankimport

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/bankfile"
)

func TestALineCountsOnceAfterItsColumnsWereChanged(t *testing.T) {
	const file = "Dag;Tekst;Bij;Rente;Nummer;Volgnummer\n01/02/2025;RF741;30.00;05/02/2025;A1;B1\n"
	const day, text, sum, name, none = bankfile.OfDay, bankfile.OfText, bankfile.OfCredit, bankfile.OfName, bankfile.OfNothing
	first := bankfile.Columns{Order: bankfile.DayFirst, Meanings: []bankfile.Meaning{day, text, sum, none, name, none}}
	s := openShop(t, 0)
	for _, changed := range []bankfile.Columns{
		{Order: bankfile.MonthFirst, Meanings: first.Meanings},
		{Order: bankfile.DayFirst, Meanings: []bankfile.Meaning{none, text, sum, day, none, none}},
		{Order: bankfile.DayFirst, Meanings: []bankfile.Meaning{day, text, sum, none, none, name}},
	} {
		s := s.anew(t, 1)
		for _, named := range []bankfile.Columns{first, changed, changed} {
			named.Layout = (&Draft{content: file}).Preview(nil).Unsure.Guess.Layout
			read, err := bankfile.Read([]byte(file), named)
			s.must(err)
			s.read(read)
		}
		s.has("30 | 30 twice")
	}
}

func TestACreditThatALaterFileCallsCancelledIsListed(t *testing.T) {
	const (
		heading   = "Datum;Text;Betrag;Status\n"
		booked    = "26.12.2025;RF741;100.00;Gebucht\n"
		cancelled = "26.12.2025;RF741;100.00;Storniert\n"
	)
	s := openShop(t, 1)
	for _, rows := range []string{cancelled, cancelled + booked, cancelled + booked} { // the payer has tried again
		s.readText(heading + rows)
	}
	s.has("100 |")
	for range 2 {
		s.readText(heading + cancelled + cancelled)
		s.has("100 | -100 doubted")
	}
	s.must(s.Book(t.Context(), s.listed()[0].ID, "1", "olga"))
	s.readText(heading + cancelled)
	s.has("0 |")

	s.readText(heading + "27.12.2025;Rechnung 1;40.00;Gebucht\n")
	s.must(s.Book(t.Context(), s.listed()[0].ID, "1", "olga"))
	s.readText(heading + "27.12.2025;Rechnung 1;40.00;Storniert\n")
	s.has("40 | -40 doubted")
}
