package seatmap

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

// compareLists reads orders and holds in pages, with some filter, and compares them with the model's.
func (h *history) compareLists() error {
	n := len(h.requests)
	q := Query{Buyer: []string{"", "", "anna"}[n%3], Reference: []string{"", "", "", "psp-1"}[n%4]}
	if slots := h.model.slots; n%5 == 0 && len(slots) > 0 {
		q.Place = slots[n%len(slots)]
	}
	for _, state := range []HoldState{0, HoldConfirmed, HoldCancelled, HoldHeld, HoldExpired} {
		q.State, q.Orders = state, state != HoldHeld && state != HoldExpired
		got, err := pagesOf(h.m, q, 1+n%3)
		if err != nil {
			return err
		}
		want := h.model.list(&q)
		if !slices.EqualFunc(got, want, func(a, b Answer) bool { return sameAnswer(&a, &b) }) {
			return fmt.Errorf("%+v lists\n%+v, the model\n%+v", q, got, want)
		}
	}
	return nil
}

// pagesOf reads a list page by page.
func pagesOf(m *Map, q Query, limit int) (all []Answer, err error) {
	q.Limit = limit
	for {
		records := m.Records()
		numbers, err := records.Find(&q)
		if err != nil || len(numbers) == 0 {
			return all, err
		}
		for _, number := range numbers {
			var ans Answer
			records.Read(number, &ans)
			all, q.After = append(all, ans), ans.ID
		}
	}
}

func (m *model) list(q *Query) (list []Answer) {
	place := func(ans *Answer, h *modelHold) bool {
		return q.Place == "" || slices.ContainsFunc(ans.Places, func(p Place) bool { return p.Label == q.Place })
	}
	for _, h := range m.holds {
		state := h.state == q.State
		if q.Orders && q.State == 0 {
			state = h.state == HoldConfirmed || h.state == HoldCancelled
		}
		if !state || q.Buyer != "" && h.buyer != q.Buyer || q.Reference != "" && h.reference != q.Reference {
			continue
		}
		ans := m.shown(h)
		if h.state == HoldExpired {
			was := *h
			was.state = HoldHeld
			was.joinSeats(&h.lost, &h.lostFares)
			was.areas = h.lostAreas
			ans = m.shown(&was)
			ans.State, ans.ExtensionsLeft = HoldExpired, 0
		}
		if m.level < feature.BoxOffice {
			ans.Version = 0
		}
		ans.Revision = m.revision
		if place(&ans, h) {
			list = append(list, ans)
		}
	}
	slices.SortFunc(list, func(a, b Answer) int {
		if x, y := slices.Index(m.orders, a.ID), slices.Index(m.orders, b.ID); x != y {
			return x - y
		}
		return bytes.Compare(a.ID[:], b.ID[:])
	})
	return list
}

// Orders of the same millisecond are ordered, too. A later confirmation comes after all existing orders, whenever its
// hold was made. So a client that asks for the orders after its last known order misses no order.
func TestALaterOrderComesBehindAllOthers(t *testing.T) {
	a := newAsker(t)
	early := a.ask(Request{Op: OpHold, Add: seats("A-1-1")}).ID
	first := a.ask(Request{Op: OpSale, Add: seats("A-1-2")}).ID
	a.ask(Request{Op: OpConfirm, ID: early})
	for range 2 { // also restored
		numbers, err := a.m.Records().Find(&Query{Orders: true, After: first})
		if err != nil || len(numbers) != 1 || a.m.holds.at(numbers[0]).id != early {
			t.Fatalf("%v, %v", numbers, err)
		}
		a.m = mustRestore(t, a.m.plan, encoded(t, a.m))
		first, early = early, a.ask(Request{Op: OpSale, Add: seats("A-1-3")}).ID
	}
}

func TestAListRefusesWhatTheEventDoesNotHave(t *testing.T) {
	a := newAsker(t)
	held := a.ask(Request{Op: OpHold, Add: seats("A-1-1")}).ID
	for _, test := range []struct {
		query Query
		want  error
	}{
		{Query{Orders: true, After: held}, ErrNoSuchOrder},
		{Query{After: ID{1}}, nil},
		{Query{Place: "T2"}, ErrNoSuchPlace},
		{Query{Place: "Floor"}, nil},
		{Query{Place: "nowhere"}, ErrNoSuchPlace},
	} {
		if _, err := a.m.Records().Find(&test.query); !errors.Is(err, test.want) {
			t.Errorf("%+v: %v, want %v", test.query, err, test.want)
		}
	}
}
