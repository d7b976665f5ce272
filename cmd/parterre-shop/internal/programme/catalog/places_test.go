package catalog

import (
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
)

func TestAPlaceHasOneName(t *testing.T) {
	c, err := readChart([]byte(`{"categories": [{"key": "1", "name": "Seats", "translations": {"fr": "Sièges"}}],
		"areas": [{"key": "GA", "name": "Floor", "translations": {"fr": "Fosse"}, "category": "1", "capacity": 9}],
		"sections": [
			{"key": "SC", "name": "Stalls centre", "translations": {"fr": "Parterre centre"}, "category": "1", "rows": [
				{"key": "F", "seats": {"count": 9}},
				{"key": "A", "seats": [{"key": "1", "accessible": true}, {"key": "2", "companion": true},
					{"key": "3-a", "restricted_view": true}, {"key": "4-a"}]}]},
			{"category": "1", "rows": [{"key": "7", "seats": {"count": 2}}]}],
		"tables": [{"key": "T1", "category": "1", "seats": 4, "book": "seat"},
			{"key": "T2", "name": "Table 2", "category": "1", "seats": 4, "book": "whole"}]}`))
	if err != nil {
		t.Fatal(err)
	}
	en := i18n.In("en", time.UTC)
	for label, want := range map[string]string{
		"SC-F-6":   "Stalls centre · Row F · Seat 6",
		"SC-A-1":   "Stalls centre · Row A · Seat 1 (Wheelchair space)",
		"SC-A-2":   "Stalls centre · Row A · Seat 2 (Companion seat, next to a wheelchair space)",
		"SC-A-3-a": "Stalls centre · Row A · Seat 3-a (Restricted view)",
		"SC-A-4-a": "Stalls centre · Row A · Seat 4-a",
		"7-2":      "Row 7 · Seat 2",
		"T1-3":     "Table T1 · Seat 3",
		"T2":       "Table 2",
		"XX-1-1":   "Seat XX-1-1",
	} {
		if got := c.PlaceName(en, label, false).String(); got != want {
			t.Errorf("%s is %q, want %q", label, got, want)
		}
	}
	if got := c.PlaceName(i18n.In("de", time.UTC), "SC-F-6", false).Name; got != "Stalls centre · Reihe F · Platz 6" {
		t.Error(got)
	}
	fr := i18n.In("fr", time.UTC)
	got := c.PlaceName(fr, "SC-F-6", false).Name + ", " + c.PlaceName(fr, "GA", true).Name
	got += ", " + c.NamedIn("fr").CategoryName("1")
	if got != "Parterre centre · Rang F · Place 6, Fosse, Sièges" {
		t.Error(got)
	}
	if got := c.PlaceName(en, "GA", true).Name; got != "Floor" {
		t.Error(got)
	}
}
