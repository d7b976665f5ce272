package moving

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/chart"
)

func TestASeatIsFoundOnlyIfItHasOneMeaning(t *testing.T) {
	d, err := chart.Parse([]byte(`{"categories": [{"key": "1"}], "sections": [
		{"key": "P", "name": "Stalls", "translations": {"de": "Parkett"}, "category": "1", "rows": [
			{"key": "1", "seats": {"count": 9}}, {"key": "3", "seats": {"count": 9}}, {"key": "F", "seats": {"count": 12}}]},
		{"key": "R", "name": "1. Rang", "category": "1", "rows": [{"key": "1", "seats": {"count": 9}}]}],
		"areas": [{"key": "pit", "name": "Stehplätze", "category": "1", "capacity": 9}],
		"tables": [{"key": "T1", "name": "Table 1", "category": "1", "seats": 4, "book": "seat"}]}`))
	if err != nil {
		t.Fatal(err)
	}

	h := hallOf(d)
	for cells, want := range map[string]string{
		"||P-1-5": "P-1-5", "Stalls||P-1-5": "P-1-5", "PARKETT|Reihe 01|Platz 05": "P-1-5", "|3|5": "P-3-5",
		"||f12": "P-F-12", "Stalls||F/12": "P-F-12", "||Stalls · Row 1 · Seat 5": "P-1-5", "||rang 3, place 5": "P-3-5",
		"||1. Rang, Reihe 1, Platz 5": "R-1-5", "1. Rang||5": "R-1-5", "stehplatze||": "pit", "||pit": "pit",
		"Table 1||2": "T1-2", "||Table 1, Seat 2": "T1-2",

		"|1|5": "", "Stalls||5": "", "Stalls||": "", "||": "", "Gallery|3|5": "", "1. Rang||P-1-5": "", "Stalls|3|P-1-5": "",
		"||Rang 3, Platz 5": "", "||Seat 3, Row 1": "", "Stalls|3|10": "", "Stalls|3|5-6": "",
	} {
		parts := strings.Split(cells, "|")
		got, err := h.find(parts[0], parts[1], parts[2])
		if (err == nil) != (want != "") {
			t.Errorf("%s: want %q: %v", cells, want, err)
		}
		if got.label() != want {
			t.Errorf("%s is %q, want %q", cells, got.label(), want)
		}
	}
}
