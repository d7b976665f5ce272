package catalog

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

func TestACarParkIsForEveryDayOfAFestival(t *testing.T) {
	at := func(key string, hours, lasts time.Duration) *Event {
		begins := time.Date(2027, 1, 22, 0, 0, 0, 0, time.UTC).Add(hours * time.Hour)
		show := shows.Show{Times: shows.Times{Lasts: lasts * time.Hour}}
		return new(Catalog).newEvent(&client.Event{Event: "x:" + key, StartsAt: &begins}, show)
	}
	seated := &seatedEvents{dated: []*Event{at("festival", 0, 96), at("opera", 500, 3)}, longest: 96 * time.Hour}
	for hours, want := range map[time.Duration]bool{-13: false, -2: true, 50: true, 97: false, 499: true, 513: false} {
		if got := seated.haveBeside(at("parking", hours, 0)); got != want {
			t.Errorf("a car park %d hours after the festival's beginning is an extra: %v", hours, got)
		}
	}
}

func TestTheLastGoodValueIsGivenMeanwhile(t *testing.T) {
	var r Recent[string]
	read := func(patience time.Duration, from func() (string, error)) (string, error) {
		return r.ReadOrLast(t.Context(), "", 0, patience, func(context.Context) (string, error) { return from() })
	}
	fails := func() (string, error) { return "", errors.New("no node answers") }
	if _, err := read(0, fails); err == nil {
		t.Error("the first reading has failed, and there is no error")
	}

	stuck := make(chan struct{})
	defer close(stuck)
	for _, c := range []struct {
		patience time.Duration
		from     func() (string, error)
		want     string
	}{
		{0, func() (string, error) { return "first", nil }, "first"},
		{time.Hour, func() (string, error) { return "second", nil }, "second"},
		{time.Hour, fails, "second"},
		{0, func() (string, error) { <-stuck; return "third", nil }, "second"},
	} {
		if got, err := read(c.patience, c.from); err != nil || got != c.want {
			t.Errorf("%q, want %q: %v", got, c.want, err)
		}
	}
}
