package shows_test

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

func localTime(t *testing.T, town, text string) time.Time {
	zone, err := shows.ParseZone(town)
	if err != nil {
		t.Fatal(err)
	}
	at, err := time.ParseInLocation("2006-01-02 15:04", text, zone)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

func TestLengthsGoByTheClock(t *testing.T) {
	for _, c := range []struct {
		town, from string
		minutes    time.Duration
		want       string
		isSkipped  bool
	}{
		{"Zurich", "2027-03-20 23:00", 360, "21 05:00 CET", false},
		{"Zurich", "2027-03-27 23:00", 360, "28 05:00 CEST", false},
		{"Zurich", "2027-10-30 23:00", 360, "31 05:00 CET", false},
		{"Zurich", "2027-10-30 23:00", 210, "31 02:30 CEST", false},
		{"Zurich", "2027-10-30 23:00", 240, "31 03:00 CET", false},
		{"Zurich", "2027-03-28 04:00", -180, "28 01:00 CET", false},
		{"Zurich", "2027-03-26 10:00", 4 * 24 * 60, "30 10:00 CEST", false},
		{"Zurich", "2027-03-27 23:00", 210, "28 03:30 CEST", true},
		{"Zurich", "2027-03-28 03:00", -30, "28 01:30 CET", true},
		{"New York", "2027-03-13 23:00", 210, "14 03:30 EDT", true},
		{"Australia/Lord_Howe", "2027-10-02 23:00", 360, "03 05:00 +11", false},
	} {
		from := localTime(t, c.town, c.from)
		to := shows.AddByClock(from, c.minutes*time.Minute)
		back := shows.DistanceByClock(from, to.UTC())
		if to.Format("02 15:04 MST") != c.want || (back != c.minutes*time.Minute) != c.isSkipped {
			t.Errorf("%+v: it is %v, which is %v later", c, to, back)
		}
	}
}

func TestEventsOfAnEarlierVersionKeepTheirEnds(t *testing.T) {
	s := storetest.Open(t, storetest.Database(t))
	beginnings := map[string]time.Time{
		"spring": localTime(t, "Zurich", "2027-03-27 23:00"), "summer": localTime(t, "Zurich", "2027-06-26 23:00"),
		"autumn": localTime(t, "Zurich", "2027-10-30 23:00"),
	}
	hours := map[string]time.Duration{"spring": 6, "summer": 5, "autumn": 4, "undated": 5}
	for event := range hours {
		err := s.ExecTx(`insert into shows (scope, minutes, is_elapsed) values ($1, 300, 1)`, event)
		if err != nil {
			t.Fatal(err)
		}
	}
	for range 2 {
		err := shows.ConvertLengths(t.Context(), s, func() (map[string]time.Time, error) { return beginnings, nil })
		if err != nil {
			t.Fatal(err)
		}
	}
	for event, want := range hours {
		if show, err := (shows.Tables{Store: s}).ShowOf(t.Context(), event); err != nil || show.Lasts != want*time.Hour {
			t.Errorf("%s lasts %v: %v", event, show.Lasts, err)
		}
	}
}
