package season

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/httpapi/client"
)

// newPlan returns a plan of two rows of five seats with an aisle after the third, the first row next to the stage.
// companion is a seat beside one for a wheelchair.
func newPlan(t *testing.T, companion string) *seatmap.PlanSpec {
	t.Helper()
	var rows []string
	for i, category := range []string{"near", "far"} {
		var seats []string
		for k, x := range []int{0, 50, 100, 200, 250} {
			isCompanion := companion == fmt.Sprintf("A-%d-%d", i+1, k+1)
			seats = append(seats, fmt.Sprintf(`{"key": "%d", "x": %d, "y": %d, "companion": %v}`, k+1, x, 50*(i+1), isCompanion))
		}
		rows = append(rows, fmt.Sprintf(`{"key": "%d", "category": %q, "seats": [%s]}`, i+1, category, strings.Join(seats, ",")))
	}
	drawing, err := chart.Parse(fmt.Appendf(nil, `{"focal_point": {"x": 100, "y": 0},
		"categories": [{"key": "near"}, {"key": "far"}], "sections": [{"key": "A", "rows": [%s]}]}`, strings.Join(rows, ",")))
	if err != nil {
		t.Fatal(err)
	}
	plan, err := drawing.Compile()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func TestTheBestSeatsAreNeighboursNextToTheStage(t *testing.T) {
	for name, c := range map[string]struct {
		states string
		Choice
		companion string
		want      []string
	}{
		"the middle":                  {"ffffffffff", Choice{Quantity: 3}, "", []string{"A-1-1", "A-1-2", "A-1-3"}},
		"no aisle between":            {"ssfffsssff", Choice{Quantity: 2}, "", []string{"A-1-4", "A-1-5"}},
		"no single seat left":         {"fffssffsss", Choice{Quantity: 2}, "", []string{"A-2-1", "A-2-2"}},
		"a category":                  {"ffffffffff", Choice{Quantity: 1, Category: "far"}, "", []string{"A-2-3"}},
		"apart if there is no choice": {"fsfsssssss", Choice{Quantity: 2}, "", []string{"A-1-3", "A-1-1"}},
		"too few":                     {"fsssssssss", Choice{Quantity: 2}, "", nil},
		"companions keep their seats": {"ffssssssss", Choice{Quantity: 1}, "A-1-2", []string{"A-1-1"}},
	} {
		c.Among = 1
		got, err := choose(newPlan(t, c.companion), &client.SeatMap{States: c.states}, c.Choice)
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v: %v", name, got, c.want, err)
		}
	}
	if _, err := choose(newPlan(t, ""), &client.SeatMap{States: "ff"}, Choice{Quantity: 1}); err == nil {
		t.Error("the seats of another hall are taken for its own")
	}
}
