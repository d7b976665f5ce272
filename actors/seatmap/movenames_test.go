package seatmap

import (
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

// movingWith returns an event that is on sale, at a feature level.
func movingWith(t *testing.T, level uint8, plan *Plan, types ...TicketType) *moving {
	t.Helper()
	config := DefaultConfig()
	config.State, config.Currency, config.TicketTypes = SaleOn, "CHF", types
	m, err := New(plan, &config)
	if err != nil {
		t.Fatal(err)
	}
	m.At(level)
	return &moving{t: t, m: m, now: 1_800_000_000_000}
}

// hallNamed returns a chart with the best seat A-1, a second seat of a category, and an area of 20 places.
func hallNamed(t *testing.T, category, seat, area string) *Plan {
	t.Helper()
	plan, err := NewPlan(&PlanSpec{
		Categories: []CategorySpec{{Key: "plain"}, {Key: category}},
		Rows: []RowSpec{
			{Section: -1, Key: "A", Seats: []SeatSpec{{Label: "A-1"}}},
			{Section: -1, Key: "B", Seats: []SeatSpec{{Label: seat, Category: 1}}},
		},
		Areas: []AreaSpec{{Key: area, Section: -1, Capacity: 20}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func TestAMoveFindsCategoriesInTheOtherForm(t *testing.T) {
	q := MoveRequest{To: hallNamed(t, decomposed, "B-2", "Floor"), BestAvailable: true}
	reduced := TicketType{Key: "reduced", Prices: []CategoryPrice{{composed, 50}}}
	for _, c := range []struct {
		level uint8
		types []TicketType
		code  Code
		seat  string
	}{
		{feature.UnicodeForms - 1, nil, CodeOK, "A-1"},
		{feature.UnicodeForms, nil, CodeOK, "B-2"},
		{feature.UnicodeForms - 1, []TicketType{{Key: "full"}, reduced}, CodeInvalid, ""},
		{feature.UnicodeForms, []TicketType{{Key: "full"}, reduced}, CodeOK, "B-2"},
	} {
		v := movingWith(t, c.level, hallNamed(t, composed, "B-1", "Floor"), c.types...)
		v.sell(Selection{Seats: []string{"B-1"}})
		v.pause()
		_, ans := v.ask(moveTo(q))
		if ans.Code != c.code || c.code == CodeOK && ans.Moved.Reseated[0].To != c.seat {
			t.Errorf("%+v: %v %s %+v", c, ans.Code, ans.Field, ans.Moved)
		}
	}
}

func TestARenamedAreaKeepsItsPlacesOffSale(t *testing.T) {
	places := func(n int32) Selection { return Selection{Areas: []AreaQuantity{{composed, n}}} }
	for _, q := range []MoveRequest{
		{To: hallNamed(t, "1", "B-1", "Lawn"), Places: []Swap{{composed, "Lawn"}}},
		{To: hallNamed(t, "1", "B-1", decomposed)},
	} {
		for _, c := range []struct {
			level           uint8
			allotted, taken int32
		}{{feature.RenamedAreas - 1, 7, 0}, {feature.RenamedAreas, 0, 3}, {feature.RenamedAreas, 7, 10}} {
			v := movingWith(t, c.level, hallNamed(t, "1", "B-1", composed))
			v.ok(Request{Op: OpBlock, Add: places(3)})
			if c.allotted > 0 {
				press := &BoxOfficeRequest{Allotment: &AllotmentPatch{Name: "press"}}
				v.ok(Request{Op: OpAllot, Add: places(c.allotted), BoxOffice: press})
			}
			v.pause()
			v.ok(moveTo(q))
			open := v.m.areas.At(0).Free
			if c.allotted > 0 {
				open = v.m.allotments.unownedIn(0, openPlaces)
			}
			if err := v.m.Check(); err != nil || open != 20-c.taken {
				t.Errorf("to %+q, %+v: %d places are open; %v", q.To.areas[0].Key, c, open, err)
			}
		}
	}
}
