package seatmap

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

// rowOf returns a chart with an area and one row, whose seats are written as "a b:top". A seat is in the first category
// unless it names another.
func rowOf(t *testing.T, categories, seats string) *Plan {
	t.Helper()
	keys := strings.Fields(categories)
	spec := &PlanSpec{
		Rows: []RowSpec{{Section: -1, Key: "A"}}, Areas: []AreaSpec{{Key: "Floor", Section: -1, Capacity: 9}},
	}
	for _, key := range keys {
		spec.Categories = append(spec.Categories, CategorySpec{Key: key})
	}
	for seat := range strings.FieldsSeq(seats) {
		label, category, _ := strings.Cut(seat, ":")
		number := max(0, slices.Index(keys, category))
		spec.Rows[0].Seats = append(spec.Rows[0].Seats, SeatSpec{Label: label, Category: number})
	}

	plan, err := NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// moveWithPrices returns a move in which every category has a price.
func moveWithPrices(q MoveRequest) Request {
	for _, c := range q.To.categories {
		q.Prices = append(q.Prices, CategoryPrice{c.Key, 100})
	}
	return moveTo(q)
}

func pausing() Request { return configuring(FieldState, Config{State: SalePaused}) }

// seatsIn returns the labels of the seats that are in a category now.
func seatsIn(m *Map, key string) string {
	var labels []string
	for slot := range uint32(m.plan.slots) {
		if m.plan.categories[m.plan.category[slot]].Key == key {
			labels = append(labels, m.plan.Label(slot))
		}
	}
	return strings.Join(labels, " ")
}

func TestAMoveKeepsLiveCategoriesOrRefusesTheirLoss(t *testing.T) {
	for name, c := range map[string]struct {
		categories, seats string
		places            []Swap
		lost, top         string // top is what remains after the move
	}{
		"the same seats":         {"std top mid", "a b c d", nil, "", "a b"},
		"another order":          {"mid top std", "d:std b:std a:std", nil, "", "b a"},
		"a seat is removed":      {"std top", "b c d", nil, "", "b"},
		"a seat is added":        {"std top", "a b c d e", nil, "", "a b"},
		"a seat is renamed":      {"std top", "x b c d", []Swap{{"a", "x"}}, "", "x b"},
		"renumbered seats":       {"std top", "b c d e", []Swap{{"a", "b"}, {"b", "c"}, {"c", "d"}, {"d", "e"}}, "", "b c"},
		"a seat loses its name":  {"std top", "a b c d", []Swap{{"d", "a"}}, "a", "b"},
		"the chart agrees":       {"std top", "a:top b c d", nil, "", "a b"},
		"the chart disagrees":    {"std top mid", "a:mid b c:mid d", nil, "a", "b"},
		"the category is gone":   {"std mid", "a b c d", nil, "a b", ""},
		"renamed without places": {"std top", "x b c d", nil, "a", "b"},
	} {
		t.Run(name, func(t *testing.T) {
			a := liveAsker(t, rowOf(t, "std top mid", "a b c d"))
			a.want(t, CodeOK, toCategory("top", "a", "b"))
			a.want(t, CodeOK, pausing())
			q := MoveRequest{To: rowOf(t, c.categories, c.seats), Places: c.places}

			if c.lost != "" {
				revision := a.m.revision
				for _, q.DryRun = range []bool{true, false} {
					ans := a.want(t, CodeInvalid, moveWithPrices(q))
					if ans.Field != acceptCategoryLoss || strings.Join(ans.Labels, " ") != c.lost ||
						!strings.Contains(ans.Reason, "such as top:") || a.m.revision != revision {
						t.Errorf("%+v", ans)
					}
				}
				q.AcceptCategoryLoss = true
			}

			a.want(t, CodeOK, moveWithPrices(q))
			a.restart(t)
			if got := seatsIn(a.m, "top"); got != c.top {
				t.Errorf("top has %q, want %q", got, c.top)
			}
		})
	}
}

// premiumAsker returns a paused event with the seats a to d. The premium seats are in the allotment "fans", and in a
// category.
func premiumAsker(t *testing.T, category, premium, sold string) *asker {
	t.Helper()
	a := liveAsker(t, rowOf(t, "std top", "a b c d"))
	a.want(t, CodeOK, toCategory(category, strings.Fields(premium)...))
	for seat := range strings.FieldsSeq(sold) {
		a.want(t, CodeOK, Request{Op: OpSale, Add: seats(seat), BoxOffice: &BoxOfficeRequest{}})
	}
	a.want(t, CodeOK, allotting("fans", seats(strings.Fields(premium)...)))
	a.want(t, CodeOK, pausing())

	return a
}

// keptSeats returns the labels of the seats that are in an allotment, or blocked.
func keptSeats(m *Map) string {
	var labels []string
	for slot := range uint32(m.plan.slots) {
		if m.allotments.slots.At(slot).allotment != openPlaces {
			labels = append(labels, m.plan.Label(slot))
		}
	}
	return strings.Join(labels, " ")
}

func TestAMoveDoesNotGuessWhetherASeatIsRenamedOrItsBuyerMoves(t *testing.T) {
	down := []Swap{{"b", "a"}, {"c", "b"}, {"d", "c"}}
	up := []Swap{{"a", "b"}, {"b", "c"}, {"c", "d"}, {"d", "e"}}
	chain := []Swap{{"a", "c"}, {"c", "d"}}
	mirror := []Swap{{"a", "d"}, {"b", "c"}, {"c", "b"}, {"d", "a"}}
	for name, c := range map[string]struct {
		premium, sold, seats string
		places               []Swap
		unclear, after       string // after has the premium seats in the new chart
	}{
		"free seats are renumbered":    {"b", "", "a b c", down, "", "a"},
		"the removed seat was premium": {"a", "", "a b c", down, "", ""},
		"a sold seat is renumbered":    {"b", "b", "a b c", down, "b", "a"},
		"a sold seat is pushed on":     {"b", "b", "b c d e", up, "", "c"},
		"a sold row is renumbered":     {"b c", "a b c d", "b c d e", up, "b c", "c d"},
		"a sold seat is renamed":       {"a", "a", "x b c d", []Swap{{"a", "x"}}, "", "x"},
		"a free seat swaps its name":   {"a", "a", "a b c d", []Swap{{"a", "d"}, {"d", "a"}}, "", "d"},
		"a free seat takes a name":     {"a", "", "a b c d", []Swap{{"a", "d"}}, "", "d"},
		"a buyer leaves":               {"a", "a", "a b c d", []Swap{{"a", "d"}}, "", "a"},
		"a buyer arrives":              {"a", "d", "a b c d", []Swap{{"d", "a"}}, "", "a"},
		"two buyers swap":              {"a", "a d", "a b c d", []Swap{{"a", "d"}, {"d", "a"}}, "", "a"},
		"a half sold row is mirrored":  {"a b", "a d", "a b c d", mirror, "a", "c d"},
		"a chain begins there":         {"a", "a c", "a b c d", chain, "", "a"},
		"a chain passes there":         {"c", "a c", "a b c d", chain, "", "c"},
		"a buyer's seat is removed":    {"a", "a", "b c d", []Swap{{"a", "d"}}, "", ""},
		"its buyer arrives":            {"d", "a", "b c d", []Swap{{"a", "d"}}, "", "d"},
		"a buyer goes to a new seat":   {"a", "a", "a b c d e", []Swap{{"a", "e"}}, "a", "e"},
		"another buyer goes there":     {"b", "a", "a b c d e", []Swap{{"a", "e"}}, "", "b"},
		"both readings agree":          {"a d", "a d", "a b d", []Swap{{"a", "d"}, {"d", "a"}}, "", "a d"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, isOwn := range []bool{false, true} {
				q := MoveRequest{To: rowOf(t, "std top", c.seats), Places: c.places, OwnChart: isOwn}
				a := premiumAsker(t, "top", c.premium, c.sold)
				if c.unclear != "" {
					ans := a.want(t, CodeInvalid, moveWithPrices(q))
					if ans.Field != acceptCategoryLoss || strings.Join(ans.Labels, " ") != c.unclear ||
						!strings.Contains(ans.Reason, "only move their buyers") || strings.Contains(ans.Reason, "lacks") {
						t.Errorf("%+v", ans)
					}
					q.AcceptCategoryLoss = true

					ans = a.want(t, CodeInvalid, moveWithPrices(q))
					if ans.Field != acceptAllotmentLoss || strings.Join(ans.Labels, " ") != c.unclear {
						t.Errorf("%+v", ans)
					}
					q.AcceptAllotmentLoss = true
				}

				a.want(t, CodeOK, moveWithPrices(q))
				a.restart(t)
				if top, fans := seatsIn(a.m, "top"), keptSeats(a.m); top != c.after || fans != c.after {
					t.Errorf("top has %q and fans %q, want %q", top, fans, c.after)
				}

				q.AcceptCategoryLoss = false
				a = premiumAsker(t, "std", c.premium, c.sold) // an allotment alone causes a warning
				warnings := a.want(t, CodeOK, moveWithPrices(q)).Warnings
				if fans := keptSeats(a.m); fans != c.after || (warnings == WarnLostAllotments) != (c.unclear != "") {
					t.Errorf("fans has %q, and the warnings are %b", fans, warnings)
				}
			}
		})
	}
}

func TestAMoveKeepsTheLimitOfRowParts(t *testing.T) {
	hall := func(hasPairs bool) *Plan {
		spec := &PlanSpec{Categories: []CategorySpec{{Key: "std"}, {Key: "top"}}}
		for n := range maxExtraBanks + 1 {
			row := RowSpec{Section: -1, Key: fmt.Sprint(n), Seats: []SeatSpec{{Label: fmt.Sprint("old-", n)}}}
			if hasPairs {
				row.Seats = append(row.Seats, SeatSpec{Label: fmt.Sprint("new-", n)})
			}
			spec.Rows = append(spec.Rows, row)
		}
		plan, err := NewPlan(spec)
		if err != nil {
			t.Fatal(err)
		}
		return plan
	}
	a := liveAsker(t, hall(false))
	a.want(t, CodeOK, toCategoryWhere("top", Where{}))
	a.want(t, CodeOK, pausing())

	q := MoveRequest{To: hall(true)}
	if ans := a.want(t, CodeInvalid, moveTo(q)); ans.Field != acceptCategoryLoss {
		t.Errorf("%+v", ans)
	}
	q.AcceptCategoryLoss = true
	a.want(t, CodeOK, moveTo(q))
	a.restart(t)
}

func allotting(name string, places Selection) Request {
	return Request{Op: OpAllot, Add: places, BoxOffice: &BoxOfficeRequest{Allotment: &AllotmentPatch{Name: name}}}
}

func TestSoldPlacesStayInTheirAllotmentThroughAMove(t *testing.T) {
	for level, wantOpen := range map[uint8]int32{feature.KeptCategories - 1: 12, feature.KeptCategories: 9} {
		a := liveAsker(t, rowOf(t, "std", "a b c"))
		a.m.At(level)
		places := Selection{Seats: []string{"a"}, Areas: []AreaQuantity{{Area: "Floor", Quantity: 2}}}
		a.want(t, CodeOK, allotting("fans", places))
		sale := Request{Op: OpSale, Add: places, BoxOffice: &BoxOfficeRequest{Allotments: []string{"fans"}}}
		order := a.want(t, CodeOK, sale).ID
		a.want(t, CodeOK, pausing())

		a.want(t, CodeOK, moveTo(MoveRequest{To: rowOf(t, "std", "a b c"), Places: []Swap{{"a", "c"}}}))
		a.restart(t)
		if isKept := a.m.takenFrom(2) != openPlaces; isKept != (level == feature.KeptCategories) {
			t.Errorf("level %d: the new seat is taken from the allotment %d", level, a.m.takenFrom(2))
		}

		a.want(t, CodeOK, Request{Op: OpCancel, ID: order})
		a.restart(t)
		if open := int32(a.m.Counts().Free); open != wantOpen {
			t.Errorf("level %d: %d places are open, want %d", level, open, wantOpen)
		}
	}
}

func TestABlockFollowsItsSeatToAnOpenSeat(t *testing.T) {
	a := liveAsker(t, rowOf(t, "std", "a b c"))
	a.want(t, CodeOK, allotting(BlockedPlaces, seats("a")))
	a.want(t, CodeOK, pausing())
	a.want(t, CodeOK, moveTo(MoveRequest{To: rowOf(t, "std", "b c"), Places: []Swap{{"a", "c"}}}))
	a.restart(t)
	if status := *a.m.status.At(1); status != StatusBlocked {
		t.Errorf("the seat is %v", status)
	}
}

func TestAMoveOpensKeptPlacesOnlyOnRequest(t *testing.T) {
	floor := Selection{Areas: []AreaQuantity{{Area: "Floor", Quantity: 2}}}
	renamedFloor, err := NewPlan(&PlanSpec{
		Categories: []CategorySpec{{Key: "std"}}, Areas: []AreaSpec{{Key: "Pit", Section: -1, Capacity: 9}},
	})
	if err != nil {
		t.Fatal(err)
	}

	block := Request{Op: OpBlock, Add: seats("a")}
	for name, c := range map[string]struct {
		before     Request
		move       MoveRequest
		endangered string
	}{
		"a blocked seat is removed":   {block, MoveRequest{To: rowOf(t, "std", "b")}, ""},
		"a blocked seat is renamed":   {block, MoveRequest{To: rowOf(t, "std", "x b")}, "a"},
		"an allotted seat is renamed": {allotting("fans", seats("a")), MoveRequest{To: rowOf(t, "std", "x b")}, "a"},
		"the request has the new name": {
			allotting("fans", seats("a")), MoveRequest{To: rowOf(t, "std", "x b"), Places: []Swap{{"a", "x"}}}, "",
		},
		"an area is renamed": {allotting("fans", floor), MoveRequest{To: renamedFloor}, "Floor"},
		"the request has the area's name": {
			allotting("fans", floor), MoveRequest{To: renamedFloor, Places: []Swap{{"Floor", "Pit"}}}, "",
		},
	} {
		for _, level := range []uint8{feature.KeptCategories - 1, feature.KeptCategories} {
			a := liveAsker(t, rowOf(t, "std", "a b"))
			a.m.At(level)
			a.want(t, CodeOK, c.before)
			a.want(t, CodeOK, pausing())

			move := c.move
			var want Warnings
			if c.endangered != "" && level == feature.KeptCategories {
				for _, move.DryRun = range []bool{true, false} {
					ans := a.want(t, CodeInvalid, moveTo(move))
					if ans.Field != acceptAllotmentLoss || strings.Join(ans.Labels, " ") != c.endangered {
						t.Errorf("%s: %+v", name, ans)
					}
				}
				move.AcceptAllotmentLoss = true
				want = WarnLostAllotments
			}

			for _, move.DryRun = range []bool{true, false} {
				if got := a.want(t, CodeOK, moveTo(move)).Warnings; got != want {
					t.Errorf("%s at level %d: the warnings are %b", name, level, got)
				}
			}
			a.restart(t)
		}
	}
}
