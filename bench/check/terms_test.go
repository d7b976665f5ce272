package check

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/check/rules"
	"github.com/parterre/parterre/bench/history"
)

// The rooms, seats and categories of a fair show. Each allotment has three seats.
const (
	generalRoom, fansRoom, cardRoom = 1, 2, 3
	fanSeat, agencySeat, openSeat   = 0, 3, 6
	standard, platinum              = 0, 1
)

var agency, travel = history.Digest("agency"), history.Digest("travel")

// show is the history of an event with terms. Its operations have names, so that a test can tamper with one.
type show struct {
	terms    *history.Terms
	ops      map[string]*history.Op
	revision uint64
	limit    uint32 // of the event
	pause    int64  // that has passed beside the operations
}

func numbered(seats ...uint32) (list []history.Place) {
	for _, seat := range seats {
		list = append(list, history.Place{Number: seat, Quantity: 1})
	}
	return list
}

// add appends an operation that is called after all others have returned.
func (s *show) add(name string, o history.Op, fares ...history.Fare) {
	o.Called = int64(len(s.ops)+1)*second + s.pause
	o.Returned, o.Attempts, o.Outcome, o.Fares = o.Called+second/2, 1, history.Done, fares
	if o.Code != history.CodeNone {
		o.Outcome = history.Refused
	} else if !o.Kind.IsRead() {
		s.revision++
	}
	o.Revision = s.revision
	s.ops[name] = &o
}

func fairShow() *show {
	s := &show{ops: map[string]*history.Op{}, limit: 2, terms: &history.Terms{
		Accounts: []string{"agency", "travel"}, Settled: true, Rooms: []string{"", "fans", "card"},
		Prices: []int64{100, 450}, FeePerOrder: 10, FeePerTicket: 1,
		Allotments: []history.Allotment{
			{Name: "fans", Seats: []uint32{0, 1, 2}, Room: fansRoom}, {Name: "agency", Seats: []uint32{3, 4, 5}},
		},
	}}
	type op = history.Op
	old, raised := history.Fare{Category: standard, Price: 100}, history.Fare{Category: standard, Price: 120}
	moved := history.Fare{Category: platinum, Price: 450}
	fan, sold, part, public := history.ID{1}, history.ID{2}, history.ID{3}, history.ID{4}
	one, two, pair := numbered(fanSeat), numbered(fanSeat, fanSeat+1), numbered(agencySeat, agencySeat+1)
	swapped := numbered(agencySeat + 2)

	// Both accounts have a buyer 17 and a key 1. Together these buyers are over the limit.
	s.add("hold", op{
		Kind: history.KindHold, ID: fan, Buyer: 17, Key: 1, Room: fansRoom, Asked: one, Given: one, Total: 111,
		ExpectedTotal: 111,
	}, old)
	s.add("sale", op{
		Kind: history.KindSale, ID: sold, Buyer: 17, Key: 1, Account: agency, Owner: agency, Asked: pair, Given: pair,
		Total: 212,
	}, old, old)
	s.add("rise", op{Kind: history.KindSetPrices}, raised)
	s.add("move", op{Kind: history.KindSetCategory, Asked: two}, history.Fare{Category: platinum})
	s.add("add", op{Kind: history.KindChange, ID: fan, Room: fansRoom, Asked: two[1:], Given: two, Total: 562}, old, moved)
	s.add("foreign", op{Kind: history.KindRelease, ID: fan, Account: agency, Code: history.CodeUnknownHold})
	s.add("pay", op{Kind: history.KindConfirm, ID: fan, Given: two, Total: 562}, old, moved)
	s.add("split", op{
		Kind: history.KindSplit, ID: part, From: sold, Owner: agency, Asked: pair[1:], Given: pair[1:], Total: 101,
	}, old)
	s.add("swap", op{
		Kind: history.KindChangeOrder, ID: part, Account: agency, Owner: agency, Taken: pair[1:], Asked: swapped,
		Given: swapped, Total: 101,
	}, old)
	s.add("mismatch", op{
		Kind: history.KindHold, Room: generalRoom, Asked: numbered(openSeat), Code: history.CodeTotalMismatch, Total: 131,
		ExpectedTotal: 111,
	})
	s.add("wrong pass", op{Kind: history.KindHold, Room: fansRoom, Asked: numbered(openSeat), Code: history.CodePassRequired})
	s.add("out of reach", op{
		Kind: history.KindHold, Room: fansRoom, Asked: numbered(openSeat), Given: numbered(openSeat), OutOfReach: true,
		Code: history.CodeSeatUnavailable,
	})
	s.add("release", op{Kind: history.KindConfigure})
	s.terms.Allotments[0].Released = s.revision
	s.add("public", op{
		Kind: history.KindBestAvailable, ID: public, Room: generalRoom, Wanted: 1, Given: numbered(fanSeat + 2), Total: 131,
	}, raised)
	s.add("listed hold", op{Kind: history.KindListEntry, ID: fan, Given: two, Total: 562}, old, moved)
	for name, id := range map[string]history.ID{"sale": sold, "part": part} {
		s.add("listed "+name, op{Kind: history.KindListEntry, ID: id, Account: agency, Owner: agency})
		s.add("fed "+name, op{Kind: history.KindFeedEntry, ID: id, Account: agency, Owner: agency})
	}
	return s
}

// check applies all rules to the show as it comes back from a file.
func (s *show) check(t *testing.T) (r *rules.Result, printed string) {
	t.Helper()
	run := history.New()
	run.AddEvent("show", run.AddChart(&history.Chart{
		Seats: strings.Fields("F1 F2 F3 A1 A2 A3 O1"), Categories: []string{"standard", "platinum"},
		CategoryOf: make([]uint32, 7),
	}))
	run.Events[0].Terms, run.Events[0].MaxPlacesPerBuyer = s.terms, s.limit
	log := run.NewLog()
	for _, name := range slices.Sorted(maps.Keys(s.ops)) {
		o := s.ops[name].Clone()
		if o.Deadline != 0 { // a show has it as a time since the start
			o.Deadline = run.UnixNano(o.Deadline) / 1e6
		}
		log.Add(o)
	}
	var file, text bytes.Buffer
	err := run.Write(&file)
	if err == nil {
		run, err = history.Read(&file)
	}
	if err == nil {
		r, err = Run(t.Context(), Input{History: run}, Options{})
	}
	if err != nil {
		t.Fatal(err)
	}
	r.Print(&text)
	return r, text.String()
}

func TestAFairShowIsNotBlamed(t *testing.T) {
	r, printed := fairShow().check(t)
	for _, id := range []rules.ID{rules.Own, rules.Price, rules.Guard} {
		if r.Err() != nil || r.Rule(id).Checked == 0 || r.Rule(id).Skipped > 0 {
			t.Fatal(printed)
		}
	}
}

func loseAnswer(o *history.Op) {
	o.Broke(o.Returned)
	o.Revision, o.Given = 0, nil
	if o.Kind.Begins() {
		o.ID = history.ID{}
	}
}

func TestAShowWithALostAnswerIsNotBlamed(t *testing.T) {
	for _, name := range []string{"rise", "move", "add", "foreign", "pay", "split", "swap", "public"} {
		s := fairShow()
		loseAnswer(s.ops[name])
		if r, printed := s.check(t); r.Err() != nil {
			t.Errorf("%s: %s", name, printed)
		}
	}
}

// tampering changes one operation of a fair show.
type tampering struct {
	op     string
	change func(*history.Op)
	says   string
}

func expectFindings(t *testing.T, id rules.ID, cases []tampering) {
	t.Helper()
	for _, c := range cases {
		s := fairShow()
		c.change(s.ops[c.op])
		r, printed := s.check(t)
		if !slices.ContainsFunc(r.Rule(id).Details, func(f rules.Finding) bool { return strings.Contains(f.Says, c.says) }) {
			t.Errorf("%s: %q was not found:\n%s", c.op, c.says, printed)
		}
	}
}

func TestOwnFindsEachLeak(t *testing.T) {
	forget := func(o *history.Op) { o.Owner = 0 }
	byTravel := func(o *history.Op) { o.Account = travel }
	invent := func(o *history.Op) { o.ID, o.Owner = history.ID{9}, travel }
	expectFindings(t, rules.Own, []tampering{
		{"foreign", func(o *history.Op) { o.Outcome = history.Done }, "agency reached a hold or order of the organiser"},
		{"foreign", func(o *history.Op) { o.Code = history.CodeHoldConfirmed }, "hold_confirmed tells agency"},
		{"sale", forget, "belongs to agency, but the answer names the organiser"},
		{"split", forget, "belongs to agency, but the answer names the organiser"},
		{"split", byTravel, "travel reached a hold or order of agency"},
		{"swap", byTravel, "travel reached a hold or order of agency"},
		{"fed part", byTravel, "travel reached a hold or order of agency"},
		{"listed hold", byTravel, "travel reached a hold or order of the organiser"},
		{"fed sale", invent, "agency was shown an entry of travel"},
		{"fed sale", invent, "the feed of agency lacks"},
		{"listed part", invent, "the list of agency lacks"},
	})
}

func TestPriceFindsEachWrongAmount(t *testing.T) {
	costs := func(price int64) func(*history.Op) {
		return func(o *history.Op) { o.Total, o.Fares[0].Price = o.Total+price-o.Fares[0].Price, price }
	}
	expectFindings(t, rules.Price, []tampering{
		{"sale", costs(120), "A1 costs 120 in category standard, and must cost 100"},
		{"public", costs(100), "F3 costs 100 in category standard, and must cost 120"},
		{"add", costs(450), "F1 costs 450"},
		{"add", func(o *history.Op) { o.Fares[1] = o.Fares[0] }, "must cost 450 in category platinum"},
		{"pay", costs(120), "F1 costs 120"},
		{"pay", func(o *history.Op) { o.Fares[0].Category = platinum }, "F1 costs 100 in category platinum"},
		{"split", costs(120), "A2 costs 120"},
		{"swap", costs(120), "A3 costs 120"},
		{"move", func(o *history.Op) { o.Asked = numbered(agencySeat + 2) }, "A3 costs 100"},
		{"listed hold", costs(450), "F1 costs 450"},
		{"pay", func(o *history.Op) { o.Total -= 10 }, "the total is 552, but seats and fees make 562"},
		{"split", func(o *history.Op) { o.Total += 10 }, "the total is 111, but seats and fees make 101"},
		{"hold", func(o *history.Op) { o.ExpectedTotal = 99 }, "the request expected 99"},
		{"mismatch", func(o *history.Op) { o.ExpectedTotal = 131 }, "although the request expected it"},
		{"mismatch", func(o *history.Op) { o.Total = 461 }, "the refusal names the total 461"},
	})
}

func TestGuardFindsEachWrongPass(t *testing.T) {
	with := func(room uint32) func(*history.Op) { return func(o *history.Op) { o.Room = room } }
	expectFindings(t, rules.Guard, []tampering{
		{"hold", with(0), "F1 needs a pass of the room fans, and was taken with no pass"},
		{"hold", with(cardRoom), "taken with a pass of the room card"},
		{"hold", func(o *history.Op) { o.PassSpent = true }, "a visit that had ended"},
		{"add", with(generalRoom), "F2 needs a pass of the room fans"},
		{"public", with(fansRoom), "F3 needs a pass of the general room"},
		{"sale", func(o *history.Op) { o.Given = numbered(agencySeat, openSeat) }, "O1 needs"},
		{"swap", func(o *history.Op) { o.Asked = numbered(openSeat) }, "O1 needs"},
		{"wrong pass", with(generalRoom), "which is enough"},
		{"pay", func(o *history.Op) { o.Outcome, o.Code = history.Refused, history.CodePassExpired }, "needs no pass"},
	})
}

func TestOnlyAReleasedAllotmentExplainsARevision(t *testing.T) {
	const explained = 2 // the hold may have expired, and one of the two allotments was released
	for _, gap := range []uint64{explained, explained + 1} {
		s := fairShow()
		s.ops["public"].Revision += gap
		s.ops["public"].Kind = history.KindSale // a second hold would explain one more
		if r, printed := s.check(t); (len(r.Rule(rules.Revisions).Details) > 0) != (gap > explained) {
			t.Errorf("%d revisions without an answer:\n%s", gap, printed)
		}
	}
}

func TestTheOlderRulesStillJudgeAShow(t *testing.T) {
	expectFindings(t, rules.Linearizable, []tampering{
		{"foreign", func(o *history.Op) { o.Account = 0 }, ""}, // the owner is denied
		{"public", func(o *history.Op) { o.Buyer = 17 }, ""},
		{"pay", func(o *history.Op) { // the partner's refused release has taken effect
			o.Outcome, o.Code, o.Given = history.Refused, history.CodeHoldReleased, nil
		}, ""},
	})
	expectFindings(t, rules.FreeSeats, []tampering{
		{"out of reach", func(o *history.Op) { o.OutOfReach = false }, "O1 was refused"},
	})
}
