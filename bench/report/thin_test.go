package report

import (
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/parterre/parterre/bench/report/plot"
)

func TestThinningKeepsThePeak(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var points []plot.Point
		for i, v := range rapid.SliceOfN(rapid.Float64Range(0, 1e7), 1, 400).Draw(t, "values") {
			points = append(points, plot.Point{X: float64(i), Y: v})
		}
		maxPoints := rapid.IntRange(1, 100).Draw(t, "maxPoints")
		kept := peaks(points, maxPoints)
		if len(kept) > maxPoints || !slices.Contains(kept, slices.MaxFunc(points, byValue)) {
			t.Fatalf("kept %v", kept)
		}
	})
}

func TestAGapInALatencyLineStaysAGap(t *testing.T) {
	points := withGaps([]plot.Point{{X: 0}, {X: 1}, {X: 5}})
	if len(points) != 4 || !math.IsNaN(points[2].Y) {
		t.Errorf("%v", points)
	}
}

func TestNumbersAreWrittenForReaders(t *testing.T) {
	for _, test := range []struct{ got, want string }{
		{Grouped(1234567), "1\u202f234\u202f567"},
		{Grouped(-1000), "−1\u202f000"},
		{Grouped(999), "999"},
		{Number(15_212.7), "15\u202f213"},
		{Number(12.34), "12.3"},
		{Number(3), "3"},
		{Number(0.5), "0.50"},
		{Number(math.NaN()), "–"},
		{Micros(850), "850\u202fµs"},
		{Micros(4_823), "4.82\u202fms"},
		{Micros(999_600), "1\u202fs"},
		{Micros(-1), "–"},
		{Seconds(90), "90\u202fs"},
		{Seconds(900), "15\u202fmin"},
		{Seconds(912.4), "15\u202fmin 12\u202fs"},
		{Seconds(3599.8), "60\u202fmin"},
		{Seconds(7200), "2\u202fh"},
		{at(30), "T+30\u202fs"},
		{at(605), "T+10:05"},
		{percent(1, 3), "33.3\u202f%"},
		{percent(1, 1_000_000), "< 0.01\u202f%"},
		{percent(0, 0), "–"},
		{count(1, "copy", "copies"), "1 copy"},
		{count(3, "copy", "copies"), "3 copies"},
		{gibibytes(24 << 30), "24\u202fGiB"},
	} {
		if test.got != test.want {
			t.Errorf("%q, want %q", test.got, test.want)
		}
	}
}
