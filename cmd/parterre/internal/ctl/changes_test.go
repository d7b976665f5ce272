package ctl

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

func TestATimeOfDayMeansItsMostRecentOccurrence(t *testing.T) {
	zone := time.FixedZone("CET", 3600)
	now := time.Date(2027, 3, 2, 19, 30, 0, 0, zone)
	for text, want := range map[string]string{
		"19:04": "2027-03-02T19:04:00+01:00", "20:04": "2027-03-01T20:04:00+01:00", "19:29:59": "2027-03-02T19:29:59+01:00",
		"2027-01-05 20:04": "2027-01-05T20:04:00+01:00", "2027-01-05T20:04:00Z": "2027-01-05T20:04:00Z",
	} {
		if at, err := ParseMoment(text, now); err != nil || at.Format(time.RFC3339) != want {
			t.Errorf("%s: %s %v", text, at, err)
		}
	}
	if at, err := ParseMoment("2027-03-03 19:04", now); err == nil {
		t.Errorf("tomorrow is %s", at)
	}
}

func TestANamesakeMayBeginAtAnyLaterRevision(t *testing.T) {
	sold := []client.ChangedPlace{{Place: client.Place{Seat: "A-1"}, Was: "free", Is: "sold"}}
	for first, isValid := range map[uint64]bool{8: false, 9: true, 500: true} {
		v := changeVerifier{}
		err := errors.Join(
			v.check(&client.Change{Revision: 7, Type: client.ChangeOrderConfirmed, Places: sold}),
			v.check(&client.Change{Revision: 8, Type: client.ChangeEventDeleted}),
			v.check(&client.Change{Revision: first, Type: client.ChangeEventCreated}),
			v.check(&client.Change{Revision: first + 1, Type: client.ChangeOrderConfirmed, Places: sold}),
		)
		if (err == nil) != isValid {
			t.Errorf("created at revision %d: %v", first, err)
		}
	}
}

func TestAnEventsMapIsNotTurnedBackIntoItsNamesakes(t *testing.T) {
	since := []client.Change{{Revision: 8, Type: client.ChangeEventDeleted}, {Revision: 9, Type: client.ChangeEventCreated}}
	if err := new(pastMap).undoAll(since, 9); err == nil || !strings.Contains(err.Error(), "--data") {
		t.Error(err)
	}
}
