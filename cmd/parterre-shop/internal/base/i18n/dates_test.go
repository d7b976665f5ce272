package i18n

import (
	"testing"
	"time"
)

func TestPeriodsAreToldInTheZoneOfTheirEvent(t *testing.T) {
	zurich, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	vienna, err := time.LoadLocation("Europe/Vienna")
	if err != nil {
		t.Fatal(err)
	}
	begins := time.Date(2027, 3, 27, 21, 0, 0, 0, time.UTC) // the clocks change in this night
	for _, c := range []struct {
		zone  *time.Location
		hours time.Duration
		want  string
	}{
		{time.UTC, 1, "Sa, 27. März 2027, 22:00–23:00"},
		{zurich, 6, "Sa, 27. März 2027, 22:00–05:00"},
		{vienna, 48, "Sa, 27. März 2027, 22:00 – Mo, 29. März 2027, 23:00 (Ortszeit Wien)"},
	} {
		if got := In("de", zurich).Period(new(begins.In(c.zone)), new(begins.Add(c.hours*time.Hour))); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}

func TestDatesWithinSentencesAreWrittenAsTheyAreSaid(t *testing.T) {
	evening, first := time.Date(2027, 1, 21, 19, 0, 0, 0, time.UTC), time.Date(2027, 5, 1, 9, 5, 0, 0, time.UTC)
	for _, c := range []struct {
		lang string
		at   time.Time
		want string
	}{
		{"en", evening, "You can return tickets until Thursday 21 January 2027 at 19:00."},
		{"de", first, "Die Rückgabe ist bis Samstag, 1. Mai 2027, 09:05 Uhr möglich."},
		{"fr", evening, "L’annulation est possible jusqu’au jeudi 21 janvier 2027 à 19\u00a0h."},
		{"fr", first, "L’annulation est possible jusqu’au samedi 1er mai 2027 à 9\u00a0h\u00a005."},
	} {
		w := In(c.lang, time.UTC)
		if got := w.T("return_until", w.InSentence(&c.at)); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
	noon := time.FixedZone("", (12-time.Now().UTC().Hour())*3600) // so that the day does not end in the test
	for lang, want := range map[string]string{
		"en": "Reserved for you until 00:27 on Friday, 2 January 2099",
		"de": "Für Sie reserviert bis Freitag, 2. Januar 2099, 00:27 Uhr",
		"fr": "Places réservées jusqu’à 0\u00a0h\u00a027 le vendredi 2 janvier 2099",
	} {
		w, now := In(lang, noon), time.Now().UnixMilli()
		got := w.T("until", w.Deadline(time.Date(2099, 1, 2, 0, 27, 0, 0, noon).UnixMilli()))
		if got != want || w.Deadline(now) != w.Clock(now) {
			t.Errorf("%q, want %q; today is %q", got, want, w.Deadline(now))
		}
	}
}
