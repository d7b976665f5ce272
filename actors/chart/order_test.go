package chart_test

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
)

// line draws one row: seat keys in the order of the list, each with its place.
func line(t *testing.T, keys []string, place func(number float64) (x, y float64)) *chart.Document {
	t.Helper()
	var seats []map[string]any
	for _, key := range keys {
		number, err := strconv.ParseFloat(strings.TrimSuffix(key, "|"), 64)
		if err != nil {
			t.Fatal(err)
		}
		x, y := place(number)
		seats = append(seats, map[string]any{"key": strings.TrimSuffix(key, "|"), "x": x, "y": y, "aisle_after": strings.HasSuffix(key, "|")})
	}
	return document(t, map[string]any{"key": "A", "seats": seats})
}

func document(t *testing.T, rows ...map[string]any) *chart.Document {
	t.Helper()
	text, err := json.Marshal(map[string]any{
		"categories": []any{map[string]any{"key": "1"}},
		"sections":   []any{map[string]any{"key": "P", "category": "1", "rows": rows}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return parse(t, string(text))
}

// stands returns the seats of a compiled row in the order in which they stand, aisles as bars.
func stands(t *testing.T, doc *chart.Document, row int) string {
	t.Helper()
	spec, err := doc.Compile()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := seatmap.NewPlan(spec); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for _, seat := range spec.Rows[row].Seats {
		out.WriteString(" " + seat.Label[strings.LastIndexByte(seat.Label, '-')+1:])
		if seat.AisleAfter {
			out.WriteString(" |")
		}
	}
	return strings.TrimSpace(out.String())
}

func TestNeighboursStandSideBySideHoweverTheyAreListed(t *testing.T) {
	oddLeft := func(n float64) (x, y float64) {
		if math.Mod(n, 2) == 1 {
			return -5 * (n - 1) / 2, 0
		}
		return 5 * n / 2, 0
	}
	straight := func(n float64) (x, y float64) { return 5 * n, 100 }
	banks := func(n float64) (x, y float64) { return 5*n + 20*math.Floor(n/6), 0 }
	horseshoe := func(n float64) (x, y float64) { return 100 * math.Sin(n/4), 100 * math.Cos(n/4) }
	oddOnAHorseshoe := func(n float64) (x, y float64) { x, _ = oddLeft(n); return horseshoe(x / 5) }
	nowhere := func(float64) (x, y float64) { return 0, 0 }
	bench := func(n float64) (x, y float64) { return 60 * math.Mod(n+1, 2), 25 * math.Floor((n-1)/2) }
	for name, test := range map[string]struct {
		listed string
		place  func(float64) (x, y float64)
		want   string
	}{
		"odd left, even right":           {"1 2 3 4 5 6 7 8", oddLeft, "7 5 3 1 2 4 6 8"},
		"odd before even":                {"1 3 5 7 2 4 6 8", oddLeft, "7 5 3 1 2 4 6 8"},
		"sorted as texts":                {"1 10 11 12 2 3 4 5 6 7 8 9", straight, "1 2 3 4 5 6 7 8 9 10 11 12"},
		"from right to left":             {"5 4 3 2 1", straight, "5 4 3 2 1"},
		"as they stand":                  {"1 2 3 4 5", straight, "1 2 3 4 5"},
		"two banks, each from the aisle": {"5 4 3 2 1 6 7 8 9", banks, "1 2 3 4 5 | 6 7 8 9"},
		"two banks, sorted as texts":     {"1 10 2 3 4 5 6 7 8 9", banks, "1 2 3 4 5 | 6 7 8 9 10"},
		"a horseshoe":                    {"1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20", horseshoe, "1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20"},
		"odd and even on a horseshoe":    {"1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16", oddOnAHorseshoe, "15 13 11 9 7 5 3 1 2 4 6 8 10 12 14 16"},
		"without coordinates":            {"1 3 2 5 4", nowhere, "1 3 2 5 4"},
		"about a table":                  {"1 2 3 4 5 6", bench, "1 2 3 4 5 6"},
		"odd left, even right, an aisle": {"1 2 3 4 5 6 7 8", func(n float64) (x, y float64) {
			x, _ = oddLeft(n)
			return x + 20*math.Mod(n+1, 2), 0
		}, "7 5 3 1 | 2 4 6 8"},
		"an aisle that is named":   {"1| 2 3 4 5| 6 7 8", oddLeft, "7 | 5 3 1 | 2 4 6 8"},
		"an aisle behind the last": {"1 10 11| 2 3 4 5 6 7 8 9|", straight, "1 2 3 4 5 6 7 8 9 | 10 11"},
		"an aisle at the end":      {"1 2 3 4 5 6 7| 8|", oddLeft, "7 5 3 1 2 4 6 8"},
	} {
		if got := stands(t, line(t, strings.Fields(test.listed), test.place), 0); got != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}
}

// The rows are sorted as texts, but row 10 is behind row 9, not behind row 1.
func TestRowsStandOneBehindTheOtherHoweverTheyAreListed(t *testing.T) {
	var rows []map[string]any
	for _, key := range []int{1, 10, 11, 2, 3, 4, 5, 6, 7, 8, 9} {
		seats := map[string]any{"count": 10 + key%3, "x": -25 - 5*(key%3)/2, "dx": 5, "y": 9 * key}
		rows = append(rows, map[string]any{"key": strconv.Itoa(key), "seats": seats})
	}
	doc := document(t, rows...)
	spec, err := doc.Compile()
	if err != nil {
		t.Fatal(err)
	}
	for i, row := range spec.Rows {
		if row.Key != strconv.Itoa(i+1) {
			t.Errorf("row %d is %s", i+1, row.Key)
		}
	}
	if rows, sections := doc.Reordered(); len(rows) != 0 || !slices.Equal(sections, []string{"P"}) {
		t.Errorf("rows %v, sections %v", rows, sections)
	}
}

// Lines of every form, listed in every order, are sorted again; the seats keep their numbers in chart order.
func TestRandomLinesArePutInOrder(t *testing.T) {
	for seed := range 300 {
		random := rand.New(rand.NewPCG(uint64(seed), 1))
		n, bend, aisle := 3+random.IntN(60), random.Float64()*4-2, random.IntN(20)
		angle, x, y := random.Float64()*7, 0., 0.
		places := make([]chart.Point, n)
		for i := range places {
			step := 1 + random.Float64()/10
			if i == aisle {
				step = 3
			}
			x, y = x+step*math.Cos(angle), y+step*math.Sin(angle)
			angle += bend / float64(n)
			places[i] = chart.Point{X: x, Y: y}
		}
		listed := random.Perm(n)
		if n < 4 && slices.IsSorted(listed) {
			continue
		}
		var keys, want []string
		for i, at := range listed {
			keys = append(keys, strconv.Itoa(at))
			want = append(want, strconv.Itoa(i))
		}
		doc := line(t, keys, func(number float64) (x, y float64) { return places[int(number)].X, places[int(number)].Y })
		if slices.Index(listed, 0) > slices.Index(listed, n-1) {
			slices.Reverse(want)
		}
		if got := strings.ReplaceAll(stands(t, doc, 0), " |", ""); got != strings.Join(want, " ") {
			t.Errorf("seed %d: %s, want %s", seed, got, strings.Join(want, " "))
		}
		spec, err := doc.Compile()
		if err != nil {
			t.Fatal(err)
		}
		for i, number := range spec.Listed {
			if label := "P-A-" + keys[number]; spec.Rows[0].Seats[i].Label != label {
				t.Errorf("seed %d: seat %d is %s, listed as %s", seed, i, spec.Rows[0].Seats[i].Label, label)
			}
		}
	}
}

// Plans keep the format of an older release until all members support the new format.
func TestBelowStandingOrderAPlanKeepsTheListOrder(t *testing.T) {
	doc := line(t, strings.Fields("1 10 2 3 4 5 6 7 8 9"), func(n float64) (x, y float64) { return n, 0 })
	for level, first := range map[uint8]string{feature.First: "P-A-10", feature.StandingOrder: "P-A-2"} {
		packed, err := chart.Pack(doc, "hall", level)
		if err != nil {
			t.Fatal(err)
		}
		plan, err := unpackPlan(packed.PlanCode)
		if err != nil {
			t.Fatal(err)
		}
		if plan.Label(1) != first || packed.Needs != level || plan.Hash() != packed.Plan {
			t.Errorf("level %d: %s, needs %d", level, plan.Label(1), packed.Needs)
		}
	}
}

func TestAWrongChartOrderIsRefused(t *testing.T) {
	spec := compile(t, hall)
	for name, listed := range map[string][]uint32{"too short": {1, 0}, "twice": make([]uint32, 27), "the same": nil} {
		if name == "the same" {
			for i := range uint32(27) {
				listed = append(listed, i)
			}
		}
		spec.Listed = listed
		if _, err := seatmap.NewPlan(spec); err == nil {
			t.Errorf("%s: taken", name)
		}
	}
}
