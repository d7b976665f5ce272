package seatmap

import "testing"

func TestAPlaceInTheWrongPartOfASelectionNamesTheRightPart(t *testing.T) {
	for _, test := range []struct {
		add           Selection
		field, reason string
	}{
		{Selection{Seats: []string{"A-1-1", "T1"}}, "seats[1]", "is a table sold whole: name it in tables"},
		{Selection{Seats: []string{"T2"}}, "seats[0]", "is sold seat by seat: name its seats"},
		{Selection{Seats: []string{"Floor"}}, "seats[0]", "is an area: name it in areas"},
		{Selection{Tables: []string{"A-1-1"}}, "tables[0]", "is a seat: name it in seats"},
		{Selection{Areas: []AreaQuantity{{"T1", 1}}}, "areas[0]", "is a table sold whole: name it in tables"},
	} {
		m := onSale(t, smallVenues(t)[0].plan)
		var ans Answer
		m.Do(1, &Request{Op: OpHold, ID: ID{1}, Add: test.add}, &ans)
		if ans.Code != CodeInvalid || ans.Field != test.field || ans.Reason != test.reason {
			t.Errorf("%+v: %s %s %q", test.add, ans.Code, ans.Field, ans.Reason)
		}
		m.At(1)
		m.Do(1, &Request{Op: OpHold, ID: ID{1}, Add: test.add}, &ans)
		if ans.Code != CodeUnknownSeat {
			t.Errorf("%+v at level 1: %s", test.add, ans.Code)
		}
	}
}
