package shoptest

import (
	"fmt"
	"testing"
	"time"
)

// Today returns the beginning of the day in a time zone where it is noon now. A shop in that zone sees no midnight
// during a test.
func Today(t testing.TB) time.Time {
	t.Helper()
	now := time.Now().UTC()
	zone, err := time.LoadLocation(fmt.Sprintf("Etc/GMT%+d", now.Hour()-12)) // these names count westwards
	if err != nil {
		t.Fatal(err)
	}
	return time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, zone)
}
