package seatmap

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

// hallOf returns a chart of one row of seats, a table sold whole and an area, in two categories.
func hallOf(t testing.TB, first, last int, category string, floor int32) *Plan {
	t.Helper()
	row := RowSpec{Section: -1, Key: "A"}
	for n := first; n <= last; n++ {
		row.Seats = append(row.Seats, SeatSpec{Label: fmt.Sprint("A-", n), Category: 0})
	}
	plan, err := NewPlan(&PlanSpec{
		Categories: []CategorySpec{{Key: category}, {Key: "floor"}}, Rows: []RowSpec{row},
		Tables: []TableSpec{{Key: "T1", Category: 0, Whole: true, Seats: make([]SeatSpec, 4)}},
		Areas:  []AreaSpec{{Key: "Floor", Category: 1, Section: -1, Capacity: floor}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// moving is an event that can be moved, with some orders.
type moving struct {
	t   *testing.T
	m   *Map
	now int64
	n   byte
}

func newMoving(t *testing.T) *moving {
	config := DefaultConfig()
	config.State, config.Currency = SaleOn, "CHF"
	config.Prices = []CategoryPrice{{"1", 12_000}, {"floor", 5_000}}
	m, err := New(hallOf(t, 1, 10, "1", 20), &config)
	if err != nil {
		t.Fatal(err)
	}
	return &moving{t: t, m: m, now: 1_800_000_000_000}
}

func (v *moving) ask(req Request) (Request, Answer) {
	v.t.Helper()
	v.n++
	v.now += 1_000
	req.Key, req.CallerKey, req.Fingerprint = Key{v.n}, true, uint64(v.n)
	if req.Op == OpSale || req.Op == OpHold {
		req.ID = ID{v.n}
	}
	var ans Answer
	v.m.Do(v.now, &req, &ans)
	return req, cloneAnswer(&ans)
}

func (v *moving) ok(req Request) Answer {
	v.t.Helper()
	_, ans := v.ask(req)
	if ans.Code != CodeOK {
		v.t.Fatalf("%v: %v %s %s %v", req.Op, ans.Code, ans.Field, ans.Reason, ans.Labels)
	}
	return ans
}

func (v *moving) sell(s Selection) ID {
	v.t.Helper()
	return v.ok(Request{Op: OpSale, Buyer: "anna", Reference: "psp", Add: s}).ID
}

func (v *moving) pause() {
	v.ok(Request{Op: OpConfigure, Patch: &ConfigPatch{Set: FieldState, Config: Config{State: SalePaused}}})
}

func moveTo(q MoveRequest) Request {
	return Request{Op: OpMove, BoxOffice: &BoxOfficeRequest{Move: &q}}
}

func tickets(ans *Answer) (list []string) {
	for _, p := range ans.Places {
		list = append(list, fmt.Sprint(p.Label, " ", p.Ticket, " ", p.Price))
	}
	return list
}

// A seat is added at the left of the row, so all slots are renumbered. No ticket may admit to another buyer's seat.
func TestAMovedEventKeepsItsTickets(t *testing.T) {
	v := newMoving(t)
	order := v.sell(Selection{Seats: []string{"A-5", "A-6"}, Tables: []string{"T1"}, Areas: []AreaQuantity{{"Floor", 2}}})
	other := v.sell(Selection{Seats: []string{"A-4"}})
	v.ok(Request{Op: OpCancel, ID: order, Tickets: []uint32{5}})
	v.ok(Request{Op: OpBlock, Add: Selection{Seats: []string{"A-9"}}})
	sponsors := &BoxOfficeRequest{Allotment: &AllotmentPatch{Name: "sponsors"}}
	places := Selection{Seats: []string{"A-2", "A-4"}, Areas: []AreaQuantity{{"Floor", 7}}}
	v.ok(Request{Op: OpAllot, Add: places, BoxOffice: sponsors})
	before := v.ok(Request{Op: OpGetOrder, ID: order})
	v.pause()
	q := MoveRequest{
		Chart: "arena-2", To: hallOf(t, 0, 10, "stalls", 30), Prices: []CategoryPrice{{"stalls", 99}, {"floor", 1}},
	}
	if ans := v.ok(moveTo(q)); ans.Moved.Orders != 2 || len(ans.Moved.Reseated) != 0 {
		t.Fatalf("%+v", ans.Moved)
	}
	after := v.ok(Request{Op: OpGetOrder, ID: order})
	if !slices.Equal(tickets(&before), tickets(&after)) || after.Total != before.Total || after.Version != before.Version {
		t.Errorf("%v, before %v", tickets(&after), tickets(&before))
	}
	if len(after.Cancelled) != 1 || after.Cancelled[0].Place.Label != "A-6" || after.Cancelled[0].Place.Category != "1" {
		t.Errorf("lost: %+v", after.Cancelled)
	}
	if states := string(v.m.View().AppendStates(nil)); states != "ffbfssfffbf" {
		t.Error(states)
	}
	v.ok(Request{Op: OpCancel, ID: other, Tickets: []uint32{3}})
	v.ok(Request{Op: OpConfigure, Patch: &ConfigPatch{Set: FieldState, Config: Config{State: SaleOn}}})
	v.sell(Selection{Seats: []string{"A-0", "A-3"}, Areas: []AreaQuantity{{"Floor", 3}}})
	from := &BoxOfficeRequest{Allotments: []string{"sponsors"}}
	v.ok(Request{Op: OpSale, BoxOffice: from, Add: Selection{Seats: []string{"A-4"}, Areas: []AreaQuantity{{"Floor", 7}}}})
	v.check()
}

func (v *moving) check() {
	v.t.Helper()
	if err := v.m.Check(); err != nil {
		v.t.Error(err)
	}
	var b, again bytes.Buffer
	if err := v.m.Freeze().Encode(&b); err != nil {
		v.t.Fatal(err)
	}
	restored, err := Restore(v.m.plan, bytes.NewReader(b.Bytes()))
	if err != nil {
		v.t.Fatal(err)
	}
	_ = restored.Freeze().Encode(&again)
	if !bytes.Equal(b.Bytes(), again.Bytes()) {
		v.t.Error("what was restored is written otherwise")
	}
}

func TestImpossibleMovesAreRefused(t *testing.T) {
	v := newMoving(t)
	v.sell(Selection{Seats: []string{"A-1", "A-2"}})
	smaller := MoveRequest{To: hallOf(t, 2, 10, "1", 20)}
	if _, ans := v.ask(moveTo(smaller)); ans.Code != CodeInvalid || ans.Field != "state" {
		t.Errorf("on sale: %+v", ans)
	}
	held := v.ok(Request{Op: OpHold, Add: Selection{Seats: []string{"A-7"}}})
	v.pause()
	if _, ans := v.ask(moveTo(smaller)); ans.Code != CodeHoldsOpen {
		t.Errorf("with a hold: %+v", ans)
	}
	v.now = held.ExpiresAtMillis
	hash := v.m.Hash
	if _, ans := v.ask(moveTo(smaller)); ans.Code != CodeNotEnoughSeats || !slices.Equal(ans.Labels, []string{"A-1"}) {
		t.Errorf("A-1 is gone: %+v", ans)
	}
	smaller.BestAvailable, smaller.DryRun = true, true
	v.ok(moveTo(smaller))
	before := hash()
	v.ok(Request{Op: OpGetOrder, ID: ID{1}})
	if v.m.Hash() != before || v.m.plan.Seats() != 10 {
		t.Error("a dry run has done something")
	}
	smaller.DryRun = false
	ans := v.ok(moveTo(smaller))
	if want := []Reseated{{ID{1}, "A-1", "A-3"}}; !slices.Equal(ans.Moved.Reseated, want) {
		t.Errorf("%+v", ans.Moved)
	}
	if _, ans := v.ask(Request{Op: OpConfirm, ID: held.ID, Retake: true}); ans.Code != CodeHoldExpired {
		t.Errorf("a payment for a hold of before: %+v", ans)
	}
	v.ok(Request{Op: OpRelease, ID: held.ID})
	v.check()
}

func TestAMoveCanRenamePlaces(t *testing.T) {
	v := newMoving(t)
	a, b := v.sell(Selection{Seats: []string{"A-1"}}), v.sell(Selection{Seats: []string{"A-2"}})
	v.pause()
	q := MoveRequest{To: hallOf(t, 1, 10, "1", 20), Places: []Swap{{"A-1", "A-2"}, {"A-2", "A-1"}}}
	v.ok(moveTo(q))
	for order, seat := range map[ID]string{a: "A-2", b: "A-1"} {
		if ans := v.ok(Request{Op: OpGetOrder, ID: order}); ans.Places[0].Label != seat || ans.Version != 2 {
			t.Errorf("%+v, want %s", ans.Places, seat)
		}
	}
	q.Places = []Swap{{"A-1", "A-9"}, {"A-3", "nowhere"}}
	if _, ans := v.ask(moveTo(q)); ans.Code != CodeInvalid || ans.Field != "places[1]" {
		t.Errorf("%+v", ans)
	}
	v.check()
}

// Promise 3: a request from before a move gets its first answer again, even after a snapshot.
func TestPromise3_AMovedEventGivesTheFirstAnswers(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 60 {
		v := newMoving(t)
		var asked []told
		keep := func(req Request, ans Answer) { asked = append(asked, told{v.now, req, ans}) }
		var orders []ID
		for range 12 {
			seat := fmt.Sprint("A-", 1+random.IntN(10))
			req, ans := v.ask(Request{Op: OpSale, Buyer: "ben", Add: Selection{Seats: []string{seat}}})
			keep(req, ans)
			if ans.Code == CodeOK {
				orders = append(orders, ans.ID)
			}
			if random.IntN(3) == 0 && len(orders) > 0 {
				keep(v.ask(Request{Op: OpCancel, ID: orders[random.IntN(len(orders))]}))
			}
		}
		v.pause()
		for range 2 {
			keep(v.ask(moveTo(MoveRequest{To: hallOf(t, random.IntN(3), 12, "1", 20), BestAvailable: true})))
		}
		var b bytes.Buffer
		_ = v.m.Freeze().Encode(&b)
		restored, err := Restore(v.m.plan, &b)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range []*Map{v.m, restored} {
			for i := range asked {
				var again, read Answer
				m.Do(v.now, &asked[i].req, &again)
				want := asked[i].ans
				want.Replayed = true
				m.Do(v.now, &Request{Op: OpGetOrder, ID: want.ID}, &read)
				if read.Code == CodeOK {
					want.State = read.State
				}
				if !sameAnswer(&again, &want) || !reflect.DeepEqual(again.Moved, want.Moved) {
					t.Fatalf("round %d: %v was answered\n%+v, now\n%+v", round, asked[i].req.Op, want, again)
				}
			}
		}
		v.check()
		v.now += KeyLifeMillis
		v.ok(Request{Op: OpBlock, Add: Selection{Areas: []AreaQuantity{{"Floor", 1}}}})
		if v.m.moved != nil {
			t.Fatal("the map of before is kept for ever")
		}
		v.check()
	}
}

// BenchmarkMove moves 5,000 orders of four seats: to a chart with the same places, and to one that has none of them.
func BenchmarkMove(b *testing.B) {
	hall := func(prefix string) *Plan {
		spec := &PlanSpec{Categories: []CategorySpec{{Key: "1"}}}
		for r := range 500 {
			row := RowSpec{Section: -1, Key: fmt.Sprint(r)}
			for n := range 50 {
				row.Seats = append(row.Seats, SeatSpec{Label: fmt.Sprint(prefix, r, "-", n), Rank: uint32(r)})
			}
			spec.Rows = append(spec.Rows, row)
		}
		plan, err := NewPlan(spec)
		if err != nil {
			b.Fatal(err)
		}
		return plan
	}
	config := DefaultConfig()
	config.State = SaleOn
	m, err := New(hall("A"), &config)
	if err != nil {
		b.Fatal(err)
	}
	for n := range 5_000 {
		s := Selection{}
		for i := range 4 {
			s.Seats = append(s.Seats, fmt.Sprint("A", n/10, "-", n%10*4+i))
		}
		m.Do(1, &Request{Op: OpSale, ID: ID{1, byte(n), byte(n >> 8)}, Add: s}, nil)
	}
	m.Do(2, &Request{Op: OpConfigure, Patch: &ConfigPatch{Set: FieldState, Config: Config{State: SalePaused}}}, nil)
	for _, prefix := range []string{"A", "B"} {
		b.Run(prefix, func(b *testing.B) {
			to := hall(prefix)
			for b.Loop() {
				var ans Answer
				req := moveTo(MoveRequest{To: to, BestAvailable: true, DryRun: true})
				m.Do(3, &req, &ans)
				if ans.Code != CodeOK || ans.Moved.Orders != 5_000 {
					b.Fatalf("%+v", ans)
				}
			}
		})
	}
}

// A checked-in guest stays checked in. Neither the new ticket nor the old ticket admits a second guest.
func TestCheckInsSurviveAMove(t *testing.T) {
	v := newMoving(t)
	order := v.sell(Selection{Seats: []string{"A-1", "A-2"}})
	v.ok(Request{Op: OpCheckIn, ID: order, Tickets: []uint32{0}})
	v.ok(Request{Op: OpCheckIn, ID: order, Tickets: []uint32{1}})
	v.pause()
	v.ok(moveTo(MoveRequest{To: hallOf(t, 0, 10, "1", 20), Places: []Swap{{"A-2", "A-5"}}}))
	for ticket, want := range map[uint32]TicketState{0: TicketInside, 1: TicketVoid, 4: TicketInside} {
		if ans := v.ok(Request{Op: OpGetTicket, ID: order, Tickets: []uint32{ticket}}); ans.Ticket.State != want {
			t.Errorf("ticket %d is %+v", ticket, ans.Ticket)
		}
	}
	if _, ans := v.ask(Request{Op: OpCheckIn, ID: order, Tickets: []uint32{1}}); ans.Code != CodeTicketVoid {
		t.Error(ans.Code)
	}
	if err := v.m.Check(); err != nil {
		t.Error(err)
	}
}
