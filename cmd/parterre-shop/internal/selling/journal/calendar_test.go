package journal_test

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/journal"
)

func TestADayEndsWhereTheClocksSkipMidnight(t *testing.T) {
	t.Parallel()
	for name, day := range map[string]int{"America/Havana": 8, "Asia/Beirut": 29, "Europe/Zurich": 30} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		end := journal.EndOf(time.Date(2025, time.March, day, 0, 0, 0, 0, time.UTC), zone)
		if end.Day() != day+1 || end.Add(-time.Millisecond).Day() != day {
			t.Errorf("in %s, %d March ends at %s", name, day, end)
		}
	}
}
