package actors

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
)

// holdTogether holds places in several events of the group "tour", by their names.
func holdTogether(n uint64, places map[string]seatmap.Selection) command.Command {
	c := command.Command{Kind: command.KindGroup, Event: "tour", Request: seatmap.Request{
		Op: seatmap.OpHold, Key: keyOf(n), CallerKey: true, ID: idOf(n), Buyer: "b-81",
	}}
	for _, name := range slices.Sorted(maps.Keys(places)) {
		c.Parts = append(c.Parts, command.Command{
			Kind: command.KindEvent, Event: "tour:" + name, Request: seatmap.Request{Op: seatmap.OpHold, Add: places[name]},
		})
	}
	c.Request.Fingerprint = command.Fingerprint(&c)
	return c
}

// aboutTogether returns a command about a group's hold.
func aboutTogether(n uint64, op seatmap.Op, hold seatmap.ID) command.Command {
	c := command.Command{Kind: command.KindGroup, Event: "tour", Request: seatmap.Request{
		Op: op, Key: keyOf(n), CallerKey: true, ID: hold,
	}}
	switch op {
	case seatmap.OpConfirm:
		c.Request.Reference = "psp-1"
	case seatmap.OpExtend:
		c.Request.TTLSeconds = 600
	}
	c.Request.Fingerprint = command.Fingerprint(&c)
	return c
}

func named(seats ...string) seatmap.Selection { return seatmap.Selection{Seats: seats} }

func floor(quantity int32) seatmap.Selection {
	return seatmap.Selection{Areas: []seatmap.AreaQuantity{{Area: "Floor", Quantity: quantity}}}
}

// A visitor buys a seat and a place in the car park: both, or neither.
func TestSeveralEventsAreHeldAndPaidTogether(t *testing.T) {
	r := newReplica(t)
	chart := r.open(12, "tour:zurich")
	parking := create("tour:parking", chart, 7)
	parking.Create.Config.HoldTTLSeconds = 300
	r.apply(parking)

	result := r.apply(holdTogether(1, map[string]seatmap.Selection{"zurich": named("A-1"), "parking": floor(1)}))[0]
	ans := result.Answer
	if ans.Code != seatmap.CodeOK || !ans.Created || ans.Total != 24_000 || ans.Currency != "CHF" || len(result.Parts) != 2 {
		t.Fatalf("%+v", result)
	}
	if want := r.nowMillis + 300_000; ans.ExpiresAtMillis != want {
		t.Errorf("expires at %d, want the earliest deadline, %d", ans.ExpiresAtMillis, want)
	}
	ids := map[seatmap.ID]bool{ans.ID: true}
	for i, event := range []string{"tour:parking", "tour:zurich"} {
		part := &result.Parts[i]
		if part.Event != event || part.Answer.ExpiresAtMillis != ans.ExpiresAtMillis || part.Answer.Buyer != "b-81" {
			t.Errorf("part %d: %+v", i, part)
		}
		ids[part.Answer.ID] = true
	}
	if len(ids) != 3 {
		t.Errorf("ids %v, want one for each part and one for all", ids)
	}

	zurich := result.Parts[1].Answer.ID
	alone := func(q seatmap.Request) command.Command {
		q.ID = zurich
		return command.Command{Kind: command.KindEvent, Event: "tour:zurich", Request: q}
	}
	r.do(alone(seatmap.Request{Op: seatmap.OpGetHold}), seatmap.CodeOK)
	for _, q := range []seatmap.Request{
		{Op: seatmap.OpConfirm},
		{Op: seatmap.OpRelease},
		{Op: seatmap.OpExtend, TTLSeconds: 60},
		{Op: seatmap.OpChange, Add: named("A-2")},
	} {
		r.do(alone(q), seatmap.CodeInGroup)
	}

	paid := r.apply(aboutTogether(2, seatmap.OpConfirm, ans.ID))[0]
	if paid.Answer.Code != seatmap.CodeOK || !paid.Answer.Created || paid.Answer.Total != 24_000 {
		t.Fatalf("%+v", paid)
	}
	if r.status("tour:zurich", "A-1") != seatmap.StatusSold || r.fresh("tour:parking").Counts().Sold != 1 {
		t.Error("not all is sold")
	}
	r.do(alone(seatmap.Request{Op: seatmap.OpCancel}), seatmap.CodeOK) // an order like any other
}

func TestIfOneEventRefusesNoneIsChanged(t *testing.T) {
	r := newReplica(t)
	r.open(12, "tour:a", "tour:b", "tour:c")
	r.do(hold("tour:b", 1, "A-1"), seatmap.CodeOK)
	ask := holdTogether(2, map[string]seatmap.Selection{"a": named("A-1"), "b": named("A-1"), "c": named("A-1")})
	for range 2 { // the retry gets the same answer
		ans := r.apply(ask)[0].Answer
		if ans.Code != seatmap.CodeSeatUnavailable || !slices.Equal(ans.Labels, []string{"A-1"}) || ans.Field != "events.b" {
			t.Fatalf("%+v", ans)
		}
		r.do(release("tour:b", 3, 1), seatmap.CodeOK)
	}
	for _, event := range []string{"tour:a", "tour:b", "tour:c"} {
		if r.status(event, "A-1") != seatmap.StatusFree {
			t.Errorf("%s: it is taken", event)
		}
	}
	if r.state.groupHolds.open != 0 {
		t.Error("it is on record")
	}
}

func TestIncompatiblePartsOfAGroupAreRefused(t *testing.T) {
	r := newReplica(t)
	chart := r.open(12, "tour:a", "tour:b")
	euro := create("tour:euro", chart, 7)
	euro.Create.Config.Currency = "EUR"
	r.apply(euro)
	one := func(name string) map[string]seatmap.Selection {
		return map[string]seatmap.Selection{"a": named("A-1"), name: named("A-1")}
	}
	disordered := holdTogether(1, one("b"))
	slices.Reverse(disordered.Parts)
	twice := holdTogether(2, one("b"))
	twice.Parts[1] = twice.Parts[0]
	for i, test := range []struct {
		c     command.Command
		code  seatmap.Code
		field string
	}{
		{disordered, seatmap.CodeInvalid, "events"},
		{twice, seatmap.CodeInvalid, "events"},
		{holdTogether(3, nil), seatmap.CodeInvalid, "events"},
		{holdTogether(4, one("nowhere")), seatmap.CodeUnknownEvent, "events.nowhere"},
		{holdTogether(5, one("euro")), seatmap.CodeInvalid, "events.euro"},
		{holdTogether(6, map[string]seatmap.Selection{"a": named()}), seatmap.CodeInvalid, "events.a.seats"},
		{aboutTogether(7, seatmap.OpConfirm, idOf(99)), seatmap.CodeUnknownHold, ""},
		{aboutTogether(8, seatmap.OpExpire, idOf(99)), seatmap.CodeInvalid, "op"},
	} {
		if ans := r.apply(test.c)[0].Answer; ans.Code != test.code || ans.Field != test.field {
			t.Errorf("%d: %v in %q, want %v in %q", i, ans.Code, ans.Field, test.code, test.field)
		}
	}
	if r.status("tour:a", "A-1") != seatmap.StatusFree || r.Halted() != nil {
		t.Error("something was changed")
	}
}

func TestAWaitingRoomAsksForThePassOfItsPart(t *testing.T) {
	r := newReplica(t)
	r.Raise(feature.BoxOffice)
	r.open(12, "tour:a", "tour:b")
	r.ask("tour:b", fifoRoom(2))
	inside := r.enter("tour:b", 1)
	both := map[string]seatmap.Selection{"a": named("A-1"), "b": named("A-1")}
	if got := r.apply(holdTogether(1, both))[0]; got.Room == nil || got.Room.Code != waitroom.CodePassRequired ||
		got.Answer.Field != "events.b" {
		t.Fatalf("%+v", got)
	}
	if r.status("tour:a", "A-1") != seatmap.StatusFree || r.status("tour:b", "A-1") != seatmap.StatusFree {
		t.Fatal("something is held")
	}
	ask := holdTogether(2, both)
	ask.Parts[1].Pass = inside
	held := r.do(ask, seatmap.CodeOK).ID
	r.do(aboutTogether(3, seatmap.OpExtend, held), seatmap.CodeOK)
	r.do(aboutTogether(4, seatmap.OpConfirm, held), seatmap.CodeOK)
}

func TestAGroupPaymentChecksTheExpectedTotal(t *testing.T) {
	r := newReplica(t)
	r.Raise(feature.BoxOffice)
	r.open(12, "tour:a", "tour:b")
	held := r.do(holdTogether(1, map[string]seatmap.Selection{"a": named("A-1"), "b": named("A-1")}), seatmap.CodeOK).ID
	pay := func(n uint64, total int64) command.Command {
		c := aboutTogether(n, seatmap.OpConfirm, held)
		c.Request.BoxOffice = &seatmap.BoxOfficeRequest{ExpectedTotal: seatmap.AmountOf(total)}
		return c
	}
	if ans := r.do(pay(2, 12_000), seatmap.CodeTotalMismatch); ans.Total != 24_000 {
		t.Errorf("it costs %d", ans.Total)
	}
	for range 2 {
		r.do(pay(3, 24_000), seatmap.CodeOK)
	}
	r.do(pay(4, 24_000), seatmap.CodeOK) // it is paid
}

func TestACancelledEventLeavesOpenHoldsOfGroups(t *testing.T) {
	r := newReplica(t)
	r.Raise(feature.BoxOffice)
	r.open(12, "tour:a", "tour:b")
	both := map[string]seatmap.Selection{"a": named("A-1"), "b": named("A-1")}
	paid, released := r.do(holdTogether(1, both), seatmap.CodeOK).ID, holdTogether(2, map[string]seatmap.Selection{
		"a": named("A-2"), "b": named("A-2"),
	})
	given := r.do(released, seatmap.CodeOK).ID
	cancelled := &seatmap.ConfigPatch{Set: seatmap.FieldState, Config: seatmap.Config{State: seatmap.SaleCancelled}}
	r.do(command.Command{Kind: command.KindEvent, Event: "tour:a", Request: seatmap.Request{
		Op: seatmap.OpConfigure, Key: keyOf(3), Patch: cancelled,
	}}, seatmap.CodeOK)
	r.do(aboutTogether(4, seatmap.OpExtend, paid), seatmap.CodeOK)
	for range 2 {
		if ans := r.do(aboutTogether(5, seatmap.OpConfirm, paid), seatmap.CodeOK); ans.Total != 12_000 {
			t.Errorf("it costs %d", ans.Total)
		}
	}
	r.do(aboutTogether(6, seatmap.OpRelease, given), seatmap.CodeOK)
	r.do(holdTogether(7, both), seatmap.CodeEventCancelled)
}

func TestChangesNameTheirGroupHold(t *testing.T) {
	r := newRecorded(t)
	r.open(12, "tour:a", "tour:b")
	r.do(hold("tour:a", 1, "A-1"), seatmap.CodeOK)
	r.nowMillis += 480_000 // it expires during the next command, but does not belong to it
	held := r.do(holdTogether(2, map[string]seatmap.Selection{"a": named("A-1"), "b": named("A-1")}), seatmap.CodeOK).ID
	var got []string
	err := EachChange(r.entries[r.index], "", func(event string, c *seatmap.Change) {
		got = append(got, fmt.Sprint(event, " ", c.Cause, " ", c.GroupHold == held))
	})
	if want := []string{"tour:a expire false", "tour:a hold true", "tour:b hold true"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, %v", got, err)
	}
}

func TestOpenHoldsOfGroupsHaveALimit(t *testing.T) {
	r := newReplica(t)
	r.open(12, "tour:a")
	one := map[string]seatmap.Selection{"a": floor(1)}
	r.do(holdTogether(1, one), seatmap.CodeOK)
	r.state.groupHolds.open = MaxGroupHolds
	r.do(holdTogether(2, one), seatmap.CodeOverloaded)
	r.do(holdTogether(1, one), seatmap.CodeOK) // this hold already exists
}

// Random histories over three events are compared with a small model.
func TestRandomHistoriesOfGroups(t *testing.T) {
	for seed := range uint64(50) {
		h := newGroupHistory(t, seed)
		for range 60 {
			h.step()
		}
		h.end()
	}
}

var tourEvents = []string{"a", "b", "c"}

// groupHistory is a partition, a follower that is asked for no answers, and the model: the owner of each seat.
type groupHistory struct {
	t        *testing.T
	random   *rand.Rand
	r        *replica
	follower *replica
	seats    map[string]*groupModel // by event and seat
	holds    []*groupModel
	answered []answeredGroup
}

type groupModel struct {
	id       seatmap.ID
	seats    []string // "a A-1"
	state    seatmap.HoldState
	deadline int64
	extended bool
}

type answeredGroup struct {
	c      command.Command
	result command.Result
}

func newGroupHistory(t *testing.T, seed uint64) *groupHistory {
	h := &groupHistory{
		t: t, random: rand.New(rand.NewPCG(seed, 6)), r: newReplica(t), follower: newReplica(t),
		seats: map[string]*groupModel{},
	}
	for _, r := range []*replica{h.r, h.follower} {
		r.Raise(feature.BoxOffice)
		r.open(8, "tour:a", "tour:b", "tour:c")
	}
	return h
}

func (h *groupHistory) apply(c command.Command) command.Result {
	if err := h.follower.try([]command.Command{c}, nil); err != nil {
		h.t.Fatal(err)
	}
	result := h.r.apply(c)[0]
	if h.r.Hash() != h.follower.Hash() {
		h.t.Fatalf("a follower has another state after %+v", c)
	}
	return result
}

func (h *groupHistory) step() {
	if h.random.IntN(3) == 0 {
		by := h.random.Int64N(200_000)
		h.r.nowMillis += by
		h.follower.nowMillis += by
	}
	h.expire(h.r.nowMillis + 1)
	n := uint64(len(h.answered) + 1)
	switch die := h.random.IntN(10); {
	case die < 4 || len(h.holds) == 0:
		h.hold(n)
	case die < 9:
		op := []seatmap.Op{seatmap.OpConfirm, seatmap.OpRelease, seatmap.OpExtend}[h.random.IntN(3)]
		h.about(n, op, h.holds[h.random.IntN(len(h.holds))])
	default:
		h.again()
	}
}

func (h *groupHistory) expire(now int64) {
	for _, g := range h.holds {
		if g.state == seatmap.HoldHeld && g.deadline <= now {
			h.finish(g, seatmap.HoldExpired)
		}
	}
}

func (h *groupHistory) finish(g *groupModel, state seatmap.HoldState) {
	g.state = state
	for _, seat := range g.seats {
		if h.seats[seat] == g {
			delete(h.seats, seat)
		}
	}
}

// hold asks for one seat in some events.
func (h *groupHistory) hold(n uint64) {
	g, places := &groupModel{id: idOf(n), state: seatmap.HoldHeld}, map[string]seatmap.Selection{}
	want := seatmap.CodeOK
	for _, event := range tourEvents {
		if h.random.IntN(3) == 0 && event != "a" {
			continue
		}
		label := fmt.Sprintf("A-%d", 1+h.random.IntN(4))
		places[event] = named(label)
		g.seats = append(g.seats, event+" "+label)
		if h.seats[event+" "+label] != nil {
			want = seatmap.CodeSeatUnavailable
		}
	}
	c := holdTogether(n, places)
	result := h.apply(c)
	h.answered = append(h.answered, answeredGroup{c, result})
	if result.Answer.Code != want {
		h.t.Fatalf("%v, want %v", result.Answer, want)
	}
	if want != seatmap.CodeOK {
		return
	}
	g.deadline = h.r.nowMillis + 480_000
	h.holds = append(h.holds, g)
	for _, seat := range g.seats {
		h.seats[seat] = g
	}
}

func (h *groupHistory) about(n uint64, op seatmap.Op, g *groupModel) {
	want := map[seatmap.HoldState]seatmap.Code{
		seatmap.HoldExpired: seatmap.CodeHoldExpired, seatmap.HoldReleased: seatmap.CodeHoldReleased,
		seatmap.HoldConfirmed: seatmap.CodeHoldConfirmed,
	}[g.state]
	switch {
	case op == seatmap.OpRelease && g.state != seatmap.HoldConfirmed,
		op == seatmap.OpConfirm && g.state == seatmap.HoldConfirmed:
		want = seatmap.CodeOK
	case op == seatmap.OpExtend && g.state == seatmap.HoldHeld && g.extended:
		want = seatmap.CodeInvalid
	}
	c := aboutTogether(n, op, g.id)
	result := h.apply(c)
	h.answered = append(h.answered, answeredGroup{c, result})
	if result.Answer.Code != want {
		h.t.Fatalf("%v of a hold that is %v: %v, want %v", op, g.state, result.Answer.Code, want)
	}
	switch {
	case want != seatmap.CodeOK || g.state == seatmap.HoldConfirmed:
	case op == seatmap.OpConfirm:
		g.state = seatmap.HoldConfirmed
	case op == seatmap.OpRelease:
		h.finish(g, seatmap.HoldReleased)
	default:
		g.extended, g.deadline = true, h.r.nowMillis+600_000
	}
}

// again repeats a request: the answer must equal the first answer, except for the state.
func (h *groupHistory) again() {
	first := h.answered[h.random.IntN(len(h.answered))]
	result := h.apply(first.c)
	if diff := cmp.Diff(normal(first.result), normal(result)); diff != "" {
		h.t.Fatalf("%v is answered otherwise now:\n%s", first.c.Request.Op, diff)
	}
	if !result.Answer.Replayed {
		h.t.Fatalf("%+v does not say that it is an answer again", result.Answer)
	}
}

// normal clears the fields that may change, and the time of the answer.
func normal(r command.Result) command.Result {
	strip := func(r command.Result) command.Result {
		r.Index, r.NowMillis, r.Answer.State, r.Answer.Replayed, r.Answer.Expired = 0, 0, 0, false, 0
		//lint:ignore SA1019 it repeats Expired
		r.Answer.Lapsed = 0
		if len(r.Answer.Labels) == 0 {
			r.Answer.Labels = nil
		}
		if len(r.Answer.Cancelled) == 0 {
			r.Answer.Cancelled = nil
		}
		if len(r.Answer.Places) == 0 {
			r.Answer.Places = nil
		}
		return r
	}
	r = strip(r)
	r.Parts = slices.Clone(r.Parts)
	for i := range r.Parts {
		r.Parts[i].Result = strip(r.Parts[i].Result)
	}
	return r
}

// end compares the seats with the model, and a restored partition with this one.
func (h *groupHistory) end() {
	h.expire(h.r.nowMillis + 1)
	for _, event := range tourEvents {
		h.apply(expire("tour:" + event))
		for n := range 4 {
			label, want := fmt.Sprintf("A-%d", n+1), seatmap.StatusFree
			if g := h.seats[event+" "+label]; g != nil {
				want = map[bool]seatmap.Status{true: seatmap.StatusSold, false: seatmap.StatusHeld}[g.state == seatmap.HoldConfirmed]
			}
			if got := h.r.status("tour:"+event, label); got != want {
				h.t.Errorf("%s %s is %v, want %v", event, label, got, want)
			}
		}
	}
	if hash, err := h.r.Rehash(); err != nil || hash != h.r.Hash() {
		h.t.Errorf("hash from scratch %x, kept %x, %v", hash, h.r.Hash(), err)
	}
	late := newReplica(h.t)
	if err := late.Restore(bytes.NewReader(h.r.snapshot())); err != nil {
		h.t.Fatal(err)
	}
	late.index, late.nowMillis = h.r.index, h.r.nowMillis
	h.follower = late
	for range 20 {
		h.step()
	}
	if !bytes.Equal(late.snapshot(), h.r.snapshot()) {
		h.t.Error("a restored partition goes on to another state")
	}
	for _, r := range []*replica{late, h.r} {
		r.Stop()
	}
}
