package history

import (
	"bytes"
	"errors"
	"slices"
	"testing"
)

// addShow adds an event with terms, and an operation that has all their fields.
func addShow(r *Run) *Terms {
	event := r.AddEvent("show", r.AddChart(&Chart{
		Seats: []string{"A-1", "A-2"}, Categories: []string{"1", "platinum"}, CategoryOf: []uint32{0, 1},
	}))
	r.Events[event].Terms = &Terms{
		Accounts: []string{"agency"}, Settled: true, Rooms: []string{"", "fans"}, Prices: []int64{199, 450},
		Allotments: []Allotment{{Name: "fans", Seats: []uint32{1}, Room: 2, Released: 9}}, FeePerOrder: 3, FeePerTicket: 1,
		RoomLimits: []uint32{0, 4}, FeatureLevel: 8,
	}
	r.NewLog().Add(showOp(event))
	return r.Events[event].Terms
}

func showOp(event uint32) *Op {
	o := fullOp()
	o.Event, o.Account, o.Owner, o.Room, o.PassSpent, o.OutOfReach = event, Digest("agency"), Digest("travel"), 2, true, true
	o.PassLent = true
	o.Total, o.ExpectedTotal, o.Fares = 654, 403, []Fare{{1, 450}, {NoCategory, 199}}
	return o
}

func TestAccountAndPricesAreReadFromBodies(t *testing.T) {
	r := New()
	addShow(r)
	var o Op
	o.Begin(KindHold, 0, 1)
	asking := o.AskedWith(r.ChartOf(0), []byte(`{"seats": ["A-1", "A-2"], "expected_total": 403}`))
	_, err := o.AnsweredWith(r.ChartOf(0), 201, []byte(`{"account": "agency", "total": 654, "places": [
		{"seat": "A-1", "category": "platinum", "price": 450}, {"seat": "A-2", "category": "new", "price": 199}]}`), 2)
	if asking != nil || err != nil || o.Owner != Digest("agency") || o.Total != 654 || o.ExpectedTotal != 403 ||
		!slices.Equal(o.Fares, showOp(0).Fares) {
		t.Errorf("%+v, %v, %v", o, asking, err)
	}
}

func TestTermsThatDoNotFitTheirChartAreAnError(t *testing.T) {
	for name, damage := range map[string]func(*Terms, *Chart){
		"a price is missing":  func(terms *Terms, _ *Chart) { terms.Prices = terms.Prices[:1] },
		"an unknown seat":     func(terms *Terms, _ *Chart) { terms.Allotments[0].Seats[0] = 2 },
		"an unknown category": func(_ *Terms, c *Chart) { c.CategoryOf[0] = 2 },
		"no categories":       func(_ *Terms, c *Chart) { c.CategoryOf = nil },
	} {
		r := New()
		damage(addShow(r), r.ChartOf(0))
		var file bytes.Buffer
		if err := r.Write(&file); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(&file); !errors.Is(err, ErrCorrupt) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
