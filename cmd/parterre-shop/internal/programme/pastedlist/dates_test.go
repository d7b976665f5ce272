package pastedlist

import (
	"slices"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"
)

func readDates(t *testing.T, text string) (string, error) {
	zurich, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	list, err := Dates(text, time.Date(2040, 3, 1, 19, 30, 0, 0, zurich), 200)
	if err == nil {
		err = list.Doubt
	}
	if err != nil {
		return "", err
	}
	var all []string
	for _, at := range list.Values {
		all = append(all, at.Format("2.1.06 15:04"))
	}
	return strings.Join(all, "|"), nil
}

func TestDatesAreReadAsPeoplePasteThem(t *testing.T) {
	for want, texts := range map[string][]string{
		"23.3.40 19:30": {
			"2040-03-23", "\ufeff2040-03-23 19:30\r\n\r\n", "23.3.2040\t19:30\t\t\r", `"23.03.2040";"19:30"`, "2040-03-23,19:30,",
			"• Fri 23 March 2040, 7:30 pm", "- Fr, 23.03.2040, 19.30 Uhr", "vendredi 23 mars 2040 à 19h30", "3/23/2040\u2028;;",
			"Freitag\t23.03.2040\t19:30:00", "March\u00a023, 2040", `"2040-03-23","19:30"`, "23.03.40", "23.3.40 19:30",
			"23/03/40", "23-Mar-40", "23. März 40", "23. 3. 2040", "23rd of March 2040 at 7.30 P.M.", "1. 23.03.2040",
			"2040-03-23T19:30", "2040-03-23T18:30:00Z", "2040-03-23T13:30-05:00", "2040-03-23 19:30:00+01", "23 Maerz 2040",
			"2040-03-23 13:30:00 -0500", "23.03.2040T19:30",
			"Datum\tZeit\n23.03.2040\t19:30\tPremiere", "23.03.2040 19:30 Abo", "23.03.2040 19:30 Abo 3", "23.3.2040 (Fr)",
			"Spielplan 2039/40\nStand: 1.12.2039\n\nDatum*;Einlass;Beginn;Ende\n23.3.40;19:00;19:30;22:00",
			"Termine\nDatum\tEinlass\n23.3.40\t19:00", "Date\tSale start\n23.3.40\t1.2.40 10:00",
			"Datum\tZeit\tEinführung\n23.3.40\t\t18:45", "23.3.2040 19:30 Fin de partie",
			"23.3.2040\t19:30\tGeschlossene Gesellschaft", "23.3.2040\tThe Doors\t19:30",
			"23 Mar '40 7:30p", "2040\u201103\u201123", "Saison 39/40\n23.3.2040 19:30 Jedermann",
			"Date\tRunning time\tSeats\n23.3.2040\t2:30\t450", "Datum\tAbendkasse\tEintritt\n23.3.2040\t18:30\t18.00",
			"Date\tFrom\tTo\n----\t----\t--\n23.3.2040\t19:30\t22:00",
			"Tag der Musik\tPremiere 23.3.2040",
			"Fecha\tHora\n23.3.2040\t19:30", "7\t23.3.2040\t19:30\t450\tSaal 2", "23.3.2040\tCHF 12.50", "19:30 23.3.2040",
			"Date\tTitle\n23.3.2040\t4.48 Psychosis", "23\tMärz\t2040\t19:30", "23.3.2040\t19:30\tLa Mer",
			"Tales from Hollywood 23.3.2040", "Vorstellung vom 23.3.2040",
		},
		"23.3.40 20:00": {
			"23 March 2040 8 p.m.", "23 March 2040 8pm", "23 mars 2040 20 h", "23.3.2040, 20 Uhr", "23 mars 2040 à 20 heures",
			"Date,Time\n\"March 23, 2040\",8:00 PM",
		},
		"23.3.40 20:30": {"23 mars 2040 20 h 30", "ven. 23 mars 2040, 20H30", "23.3.2040 um 20 Uhr 30"},
		"23.3.40 19:30|5.4.40 19:30": {
			"23.3.2040, 5.4.2040", "Fr, 23.3.40, 19:30, Do, 5.4.40, 19:30", "23.3.2040; 5.4.2040", "23/03/2040\n05/04/2040",
			"3/23/40\n4/5/40", "März 2040\n23.3.2040\nApril 2040\n5.4.2040", "1. 23 March 2040\n2. 5 April 2040",
			"March 23, 2040, April 5, 2040", "Fr 23.3.2040 ab 19:30\nDo 5.4.2040", "23.3.2040\tHamlet\n5.4.2040\tFaust",
			"Datum\tKosten\n23.3.2040\t18.50\n5.4.2040\t18.50", "23.3.2040\t19:30\t\"\n5.4.2040\t19:30\t\"",
		},
		"23.3.40 07:30": {"23.3.2040 07:30", "23 March 2040, 7.30 am"},
		"23.3.40 00:00": {"23.3.2040 0:00", "23 March 2040, 12 am"},
		"6.3.40 19:30":  {"Di 6.3.2040", "mar. 6 mars 2040", "1\tmardi\t6 mars 2040", "Mar 6, 2040"},
		"4.3.40 19:30":  {"di 4.3.2040"},
		"5.12.40 19:30": {"1. 5.12.2040", "5 decembre 2040", "5 déc. 2040"},
	} {
		for _, text := range texts {
			if got, err := readDates(t, text); err != nil || got != want {
				t.Errorf("%q is %q: %v", text, got, err)
			}
		}
	}
}

func TestDatesWithTwoMeaningsAreRefused(t *testing.T) {
	for why, texts := range map[string][]string{
		"two days":        {"04/05/2040", "04/05/40", "23/3/2040\n3/23/2040\n4/5/2040", "31-03-31"},
		"day of the week": {"Sa 23.03.2040", "Saturday, 23 March 2040", "23.3.2040\tsam.\t19:30", "23.3.2040 (So)"},
		"two times":       {"2040-03-23 19:30-22:00", "23.3.2040\t15:00\t19:30", "23.3.2040 15 Uhr und 20 Uhr"},
		"only when it begins": {
			"Datum\tZeit von-bis\n23.3.2040\t15:00-17:00", "Date;Start / End\n23.3.2040;3 pm / 5 pm",
			"Datum\tEinlass/Beginn\n23.3.2040\t14:30/15:00",
		},
		"several days": {"23.3.2040 - 25.3.2040", "23.3.2040\t25.3.2040", "23.3.2040, 24.3.2040 20:00"},
		"more than a day": {
			"23.-25.3.2040", "23. und 24.3.2040 19:30", "23, 24 March 2040", "23.3.2040 20", "23.3.2040\t1930",
			"23.3.2040 7-9 pm", "23.3.2040 8 Uhr abends", "23.3.2040 noon", "23.3.2040 19:30 abgesagt",
			"23.3.2040 15:00 und 20", "23. - 25. März 2040", "23.3.2040\t0,8125", "23.3.2040 19:30, 24 March",
			"Datum\tBemerkung\n23.3.2040\tAbgesagt", "23.3.2040\t19:30\tverschoben", "23.3.2040 no performance",
			"23.3.2040 geschlossen", "23.3.2040 Einlass 19:00", "23.3.2040, doors open at 7 pm", "23.3.2040 bis 22:00",
			"23.3.2040 22:00 (Ende)", "23.3.2040 19:30 weekly", "23.3.2040 Dauer 2h30",
			"tous les jours dès le 23.3.2040", "23.3.2040 halb acht", "23.3.2040 à huit heures",
			"Vorverkauf ab 23.3.2040 10:00", "Sale starts 23 March 2040", "ausser 23.3.2040",
			"Fridays from 23 March 2040",
			"Fr-So, 25.3.2040 19:30", "23.3.2040 Einführung 18:45", "23.3.2040 box office opens 6 pm",
			"~~23.3.2040 19:30~~", "23.3.2040 19:30 gestrichen", "23.3.2040 Ruhetag", "23.3.2040\tdark",
		},
		"morning or evening": {"Friday 23 March 2040, 7.30", "Date\tTime (pm)\n23.3.2040\t7:30", "23.3.2040 (2h)"},
		"without a time":     {"23.03.2040 00:00", "2040-03-23T00:00:00.000Z"},
		"not say when": {
			"23.3.2040 Matinée", "23.3.2040\t####", "23.3.2040\t15:00\n24.3.2040\t\"", "23.3.2040\ttbd",
			"23.3.2040 20:00\n24.3.2040 Umbau", "Datum (jeweils 20:00)\n23.3.2040",
			"Datum\t15:00\t20:00\n23.3.2040\tx\t",
		},
		"its year":    {"23.3. 19:30\n24.3.2040", "23 March 20 h 30", "23.3.2040\ntomorrow", "51218"},
		"not a day":   {"31.4.2040", "23.3.2040 25:00", "23.3.2040 13 pm"},
		"by letters":  {"23.3.2040 19:30 EST", "23.3.2040 7:30 pm (CET)"},
		"in the past": {"5.3.20"},
		"put forward": {"25.3.2040 2:30"},
		"comes twice": {"28.10.2040 2:30"},
	} {
		for _, text := range texts {
			if got, err := readDates(t, text); err == nil || !strings.Contains(err.Error(), why) {
				t.Errorf("%q is %q: %v; want %q", text, got, err, why)
			}
		}
	}
}

func TestUnusedPartsAreNamed(t *testing.T) {
	list, err := Dates("Hamlet\nDate;Time\n23.3.2040;19:30;Premiere\nSa 24.3.2040;um 19:30;Abo B", time.Now(), 200)
	if want := []string{"Hamlet", "Date;Time", "Premiere", "Abo B"}; err != nil || !slices.Equal(list.LeftOut, want) {
		t.Errorf("%q: %v", list, err)
	}
	list, err = Dates("Nr.;Date;Notes\n1;23.3.2040;Matinee at 15:00", time.Now(), 200)
	if want := []string{"Nr.;Date;Notes", "Matinee at 15:00"}; err != nil || !slices.Equal(list.LeftOut, want) {
		t.Errorf("%q: %v", list, err)
	}
}
