package actors

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/actors/waitroom"
	"github.com/parterre/parterre/actors/waitroom/pass"
)

// phases is the event "a" with the allotments fans and card. Row B is open. After each entry,
// a follower must have the same hash, also when it restarts.
type phases struct {
	*replica
	follower *replica
	keys     uint64
	eventKey string // commands for "a" go to this event
}

func newPhases(t *testing.T) *phases { return newPhasesOf(t, "a", feature.NamedRooms) }

func newPhasesOf(t *testing.T, eventKey string, level uint8) *phases {
	p := &phases{replica: newReplica(t), follower: newReplica(t), keys: 1_000, eventKey: eventKey}
	for _, r := range []*replica{p.replica, p.follower} {
		r.Raise(level)
		r.open(20, eventKey)
	}
	p.allot(seatmap.AllotmentPatch{Name: "fans"}, "A-1", "A-2", "A-3", "A-4", "A-5", "A-6")
	p.allot(seatmap.AllotmentPatch{Name: "card"}, "A-7", "A-8", "A-9")
	return p
}

func (p *phases) next() uint64 {
	p.keys++
	return p.keys
}

func (p *phases) send(c command.Command) command.Result {
	p.t.Helper()
	if c.Event == "a" {
		c.Event = p.eventKey
	}
	p.follower.nowMillis = p.nowMillis
	result := p.apply(c)[0]
	var logged command.Command
	if err := command.NewDecoder(command.AppendCommand(nil, &c)).Command(&logged); err != nil {
		p.t.Fatal(err)
	}
	if err := p.follower.try([]command.Command{logged}, nil); err != nil {
		p.t.Fatal(err)
	}
	p.follower.restart()
	if again, err := p.Rehash(); err != nil || again != p.Hash() || p.follower.Hash() != p.Hash() {
		p.t.Fatalf("hash %x, from scratch %x (%v), the follower's %x", p.Hash(), again, err, p.follower.Hash())
	}
	return result
}

func (p *phases) expect(c command.Command, want seatmap.Code) command.Result {
	p.t.Helper()
	result := p.send(c)
	if result.Answer.Code != want {
		p.t.Fatalf("%v (%s, %+v), want %v", result.Answer.Code, result.Answer.Reason, result.Room, want)
	}
	return result
}

func (p *phases) stopped(c command.Command, want waitroom.Code, rooms ...string) {
	p.t.Helper()
	if got := p.expect(c, seatmap.CodeWaitingRoom).Room; got.Code != want || !slices.Equal(got.Rooms, rooms) {
		p.t.Fatalf("%+v, want code %d and the rooms %q", got, want, rooms)
	}
}

func (p *phases) allot(patch seatmap.AllotmentPatch, seats ...string) {
	p.t.Helper()
	p.expect(command.Command{Kind: command.KindEvent, Event: "a", Request: seatmap.Request{
		Op: seatmap.OpAllot, Key: keyOf(p.next()), Add: seatmap.Selection{Seats: seats},
		BoxOffice: &seatmap.BoxOfficeRequest{Allotment: &patch},
	}}, seatmap.CodeOK)
}

func (p *phases) setState(state seatmap.SaleState) {
	p.expect(patched("a", p.next(), seatmap.FieldState, seatmap.Config{State: state}), seatmap.CodeOK)
}

// roomFor returns the command that makes a room. A named room guards the allotment of its name.
func roomFor(name string, changes ...func(*waitroom.Config)) command.Command {
	q := fifoRoom(10)
	q.Room, q.Config.PlacesPerVisitor = name, 100
	if name != "" {
		q.Config.Allotments = []string{name}
	}
	for _, change := range changes {
		change(q.Config)
	}
	return roomCommand("a", q)
}

func guarding(allotments ...string) func(*waitroom.Config) {
	return func(c *waitroom.Config) { c.Allotments = allotments }
}

func withoutQueue(c *waitroom.Config) { c.Mode = waitroom.ModeOpen }

func (p *phases) put(name string, changes ...func(*waitroom.Config)) {
	p.t.Helper()
	p.expect(roomFor(name, changes...), seatmap.CodeOK)
}

func (p *phases) view(name string) *RoomView {
	p.t.Helper()
	v, err := p.event(p.eventKey).FreshRooms(soon(p.t))
	if err != nil {
		p.t.Fatal(err)
	}
	return v.Named(name)
}

func (p *phases) operate(name string, q waitroom.Request) *waitroom.Answer {
	p.t.Helper()
	q.Room, q.Round = name, p.view(name).Round
	return p.expect(roomCommand("a", q), seatmap.CodeOK).Room
}

// visit takes the buyer of all test holds into a room.
func (p *phases) visit(name string) waitroom.Pass {
	p.t.Helper()
	buyer := pass.BuyerHash(p.eventKey, "b-81")
	number := p.operate(name, waitroom.Request{Op: waitroom.OpJoin, Count: 1}).First
	in := p.operate(name, waitroom.Request{Op: waitroom.OpEnter, Number: number, Buyer: buyer})
	return waitroom.Pass{Lane: waitroom.LaneInSlot(p.view(name).Slot, 0), Number: in.Number, Session: in.Session, Buyer: buyer}
}

func (p *phases) deletion(name string) command.Command {
	return roomCommand("a", waitroom.Request{Op: waitroom.OpDelete, Room: name, Key: keyOf(p.next())})
}

func (p *phases) closeAndDelete(name string) {
	p.t.Helper()
	p.operate(name, waitroom.Request{Op: waitroom.OpClose})
	p.expect(p.deletion(name), seatmap.CodeOK)
}

// holdFrom returns a hold from allotments, whose names are separated by spaces.
func holdFrom(allotments string, n uint64, with waitroom.Pass, seats ...string) command.Command {
	c := withPass(hold("a", n, seats...), with)
	c.Request.WithBoxOffice().Allotments = strings.Fields(allotments)
	return c
}

func (p *phases) extension(of uint64, with waitroom.Pass) command.Command {
	return command.Command{Kind: command.KindEvent, Event: "a", Pass: with, Request: seatmap.Request{
		Op: seatmap.OpExtend, Key: keyOf(p.next()), ID: idOf(of), TTLSeconds: 300,
	}}
}

var noPass waitroom.Pass

func TestAnOrderEndsOnlyTheVisitOfItsPhase(t *testing.T) {
	for name, paid := range map[string]uint64{"the newest hold": 2, "an earlier hold": 1} {
		t.Run(name, func(t *testing.T) {
			p := newPhases(t)
			passes := map[string]waitroom.Pass{}
			for _, room := range []string{"", "card", "fans"} {
				p.put(room)
				passes[room] = p.visit(room)
			}
			p.expect(holdFrom("fans", 1, passes["fans"], "A-1"), seatmap.CodeOK)
			p.expect(holdFrom("fans", 2, passes["fans"], "A-2"), seatmap.CodeOK)
			p.expect(confirm("a", 3, paid), seatmap.CodeOK)
			p.stopped(holdFrom("fans", 4, passes["fans"], "A-3"), waitroom.CodePassEnded, "fans")
			p.expect(holdFrom("card", 5, passes["card"], "A-7"), seatmap.CodeOK)
			p.expect(holdFrom("open", 6, passes[""], "B-1"), seatmap.CodeOK)
		})
	}
}

func TestEachAllotmentOnSaleNeedsThePassOfAGuard(t *testing.T) {
	p := newPhases(t)
	p.put("")
	p.put("fans")
	p.put("club", guarding("fans"), withoutQueue)
	fan, public := p.visit("fans"), p.visit("")
	p.stopped(withPass(hold("a", 1, "B-1"), fan), waitroom.CodePassRequired)
	p.stopped(holdFrom("card", 1, fan, "A-7"), waitroom.CodePassRequired)
	for _, both := range []string{"fans open", "open fans"} {
		p.stopped(holdFrom(both, 1, fan, "B-1"), waitroom.CodePassRequired)
		p.stopped(holdFrom(both, 1, public, "A-1"), waitroom.CodePassRequired, "club", "fans")
	}
	withoutVisit := waitroom.Pass{Lane: waitroom.LaneInSlot(p.view("club").Slot, 0)}
	p.stopped(holdFrom("fans", 1, withoutVisit, "A-1"), waitroom.CodePassEnded, "club", "fans")

	p.allot(seatmap.AllotmentPatch{Name: "fans", Set: seatmap.SetOpens, OpensMillis: p.nowMillis})
	later := seatmap.Config{SaleOpensMillis: p.nowMillis + 3_600_000}
	p.expect(patched("a", 2, seatmap.FieldSaleOpens, later), seatmap.CodeOK)
	p.expect(holdFrom("fans open", 3, fan, "A-1"), seatmap.CodeOK)
	p.expect(holdFrom("fans open", 4, fan, "B-1"), seatmap.CodeSeatUnavailable)
	p.stopped(hold("a", 5, "B-1"), waitroom.CodePassRequired)
	p.setState(seatmap.SalePaused)
	p.expect(holdFrom("fans open", 6, fan, "A-2"), seatmap.CodeNotOnSale)
}

func TestARoomWithoutAQueueSellsUntilItCloses(t *testing.T) {
	p := newPhases(t)
	p.put("")
	closesMillis := p.nowMillis + 1_000
	p.put("card", withoutQueue, func(c *waitroom.Config) { c.ClosesMillis, c.PlacesPerBuyer = closesMillis, 1 })
	p.expect(holdFrom("card", 1, noPass, "A-7"), seatmap.CodeOK)
	p.expect(p.extension(1, noPass), seatmap.CodeOK)
	p.expect(holdFrom("card", 2, noPass, "A-8"), seatmap.CodeBuyerLimit)
	if len(p.Due(closesMillis-1, 5)) != 0 || len(p.Due(closesMillis, 5)) != 1 {
		t.Error("the closing is not what is due next")
	}
	p.nowMillis = closesMillis - 1
	p.stopped(holdFrom("card", 3, noPass, "A-8"), waitroom.CodePassRequired, "card")
	if f := p.view("card").Figures(); f.Phase != waitroom.PhaseClosed || f.Stock.Free != 2 {
		t.Errorf("%+v", f)
	}
}

func TestARoomsLimitLowersTheEvents(t *testing.T) {
	p := newPhases(t)
	p.put("")
	p.put("fans", func(c *waitroom.Config) { c.PlacesPerBuyer = 4 })
	fan, public := p.visit("fans"), p.visit("")
	nameless := holdFrom("fans", 1, fan, "A-1")
	nameless.Request.Buyer = ""
	p.expect(nameless, seatmap.CodeInvalid)
	p.expect(patched("a", 2, seatmap.FieldPlacesPerBuyer, seatmap.Config{PlacesPerBuyer: 6}), seatmap.CodeOK)
	p.expect(holdFrom("fans", 3, fan, "A-1", "A-2", "A-3", "A-4"), seatmap.CodeOK)
	p.expect(holdFrom("fans", 4, fan, "A-5"), seatmap.CodeBuyerLimit)
	change := holdFrom("fans", 5, fan, "A-5")
	change.Request.Op, change.Request.ID = seatmap.OpChange, idOf(3)
	p.expect(change, seatmap.CodeBuyerLimit)
	p.expect(holdFrom("open", 6, public, "B-1", "B-2"), seatmap.CodeOK)
	p.expect(holdFrom("open", 7, public, "B-3"), seatmap.CodeBuyerLimit)
	p.expect(confirm("a", 8, 6), seatmap.CodeOK)
	p.nowMillis += 600_000
	late := confirm("a", 9, 3)
	late.Request.Retake = true
	p.expect(late, seatmap.CodeOK)
}

func TestAHoldOutlivesTheReleaseOfItsAllotment(t *testing.T) {
	p := newPhases(t)
	p.put("")
	p.put("fans")
	p.allot(seatmap.AllotmentPatch{Name: "fans", Set: seatmap.SetReleases, ReleasesMillis: p.nowMillis + 1_000})
	fan := p.visit("fans")
	p.expect(holdFrom("fans", 1, fan, "A-1"), seatmap.CodeOK)
	p.stopped(p.extension(1, noPass), waitroom.CodePassRequired, "fans")
	p.nowMillis += 1_000
	p.stopped(holdFrom("fans", 2, fan, "A-2"), waitroom.CodePassRequired)
	if phase := p.view("fans").Figures().Phase; phase != waitroom.PhaseClosed {
		t.Errorf("a room that guards nothing is in phase %d", phase)
	}
	p.expect(p.extension(1, fan), seatmap.CodeOK)
	p.expect(confirm("a", 3, 1), seatmap.CodeOK)
	p.expect(holdFrom("fans", 2, p.visit(""), "A-2"), seatmap.CodeOK)
}

func TestARoomIsDeletedOnlyWhenNothingNeedsIt(t *testing.T) {
	for _, name := range []string{"", "fans"} {
		p := newPhases(t)
		refused := func(because string) {
			t.Helper()
			if reason := p.expect(p.deletion(name), seatmap.CodeInUse).Answer.Reason; !strings.Contains(reason, because) {
				t.Fatalf("room %q: %s", name, reason)
			}
		}
		p.put(name)
		p.visit(name)
		refused("are inside")
		p.operate(name, waitroom.Request{Op: waitroom.OpJoin, Count: 30})
		refused("Visitors wait")
		p.operate(name, waitroom.Request{Op: waitroom.OpClose})
		p.setState(seatmap.SalePaused)
		refused("are inside")
		p.nowMillis += 61_000 // the pause keeps the visit, but that must not keep the room for ever
		first := p.deletion(name)
		p.expect(first, seatmap.CodeOK)
		p.stopped(p.deletion(name), waitroom.CodeNoRoom)

		p.put(name)
		p.operate(name, waitroom.Request{Op: waitroom.OpClose})
		p.expect(first, seatmap.CodeOK) // a retry leaves the new room alone
		p.setState(seatmap.SaleOn)
		refused("Pause the sale")
	}
}

// A node whose view is stale still accepts the tokens of a deleted room.
func TestTheLogRefusesTheVisitorsOfADeletedRoom(t *testing.T) {
	p := newPhases(t)
	p.put("")
	p.put("fans")
	old := p.visit("fans")
	p.expect(holdFrom("fans", 1, old, "A-1"), seatmap.CodeOK)
	p.expect(confirm("a", 2, 1), seatmap.CodeOK)
	p.closeAndDelete("fans")
	p.stopped(holdFrom("fans", 3, old, "A-2"), waitroom.CodePassEnded)
	p.put("fans")
	p.visit("fans") // with the same number and buyer
	p.stopped(holdFrom("fans", 3, old, "A-2"), waitroom.CodePassEnded, "fans")
	for _, op := range []waitroom.Op{waitroom.OpJoin, waitroom.OpEnter, waitroom.OpLeave, waitroom.OpPresent} {
		p.stopped(roomCommand("a", waitroom.Request{Op: op, Room: "fans", Count: 1}), waitroom.CodeNoRoom)
	}
}

func TestNoDrawIsHiddenByNamesOrTrials(t *testing.T) {
	p := newPhases(t)
	p.put("")
	draw := func(name string, numbers uint32) {
		p.put(name, guarding("fans"), func(c *waitroom.Config) { c.Mode, c.OpensMillis = waitroom.ModeRandom, p.nowMillis+100 })
		p.operate(name, waitroom.Request{Op: waitroom.OpJoin, Count: numbers})
		p.nowMillis += 100
		p.send(expire("a"))
	}
	draw("real", 500)
	if draws, deleted := p.view("").OtherDraws(); len(draws) != 1 || draws[0].Room != "real" || deleted != 0 {
		t.Fatalf("%+v, %d deleted", draws, deleted)
	}
	p.closeAndDelete("real")
	for range maxKeptDraws + 2 {
		draw("trial", 1)
		p.closeAndDelete("trial")
	}
	draw("again", 500)
	draws, deleted := p.view("again").OtherDraws()
	if len(draws) != maxKeptDraws || draws[0].Room != "real" || draws[0].DeletedMillis == 0 || deleted != maxKeptDraws+3 {
		t.Fatalf("%+v, %d deleted", draws, deleted)
	}
}

func TestNamedRoomsAreLimitedAndSteered(t *testing.T) {
	p := newPhases(t)
	for i := range waitroom.MaxNamedRooms {
		p.put(fmt.Sprint("r", i), guarding("fans"))
	}
	p.expect(roomFor("fans"), seatmap.CodeLimitReached)
	p.put("")
	p.expect(p.deletion("r7"), seatmap.CodeInUse)
	p.closeAndDelete("r7")
	p.put("fans")
	p.expect(holdFrom("fans", 1, p.visit("fans"), "A-1"), seatmap.CodeOK)
	if steered := p.SteeredRooms(1); steered[0].Room != "fans" {
		t.Errorf("%+v", steered)
	}
	if full := (FullestEvent{LimitUse{"event_rooms", 8, 8}, "a"}); !slices.Contains(p.FullestEvents(), full) {
		t.Errorf("%+v", p.FullestEvents())
	}
}

func TestAKeyThatIsJustForgottenIsNoPass(t *testing.T) {
	p := newPhases(t)
	p.expect(hold("a", 1, "B-1"), seatmap.CodeOK)
	p.put("")
	p.nowMillis += seatmap.KeyLifeMillis
	other := hold("a", 2, "B-2")
	other.Request.Key = keyOf(1)
	p.stopped(other, waitroom.CodePassRequired)
}

func TestReplicasAgreeOnRandomPhases(t *testing.T) {
	p, random := newPhases(t), rand.New(rand.NewPCG(7, 1))
	held := 0
	for range 600 {
		name := []string{"", "fans", "card"}[random.IntN(3)]
		v := p.view(name)
		if v == nil {
			p.put(name, func(c *waitroom.Config) {
				c.Mode, c.OpensMillis = waitroom.Mode(1+random.IntN(3)), p.nowMillis+20_000
				c.ClosesMillis, c.MaxPerAddress, c.ShowPrices = p.nowMillis+200_000, random.Uint32N(2), true
				c.Notice = &waitroom.Notice{German: "Stehplätze sind ausverkauft."}
			})
			continue
		}
		op := []waitroom.Op{waitroom.OpJoin, waitroom.OpEnter, waitroom.OpDelete}[random.IntN(3)]
		q := waitroom.Request{Op: op, Room: name, Round: v.Round, Count: 1, Number: random.Uint64N(3)}
		if in := p.send(roomCommand("a", q)).Room; in != nil && in.Session != 0 {
			with := waitroom.Pass{Lane: waitroom.LaneInSlot(v.Slot, 0), Number: in.Number, Session: in.Session}
			seat := fmt.Sprint("A-", 1+random.IntN(6))
			if p.send(holdFrom("fans", p.next(), with, seat)).Answer.Code == seatmap.CodeOK {
				held++
			}
		}
		if random.IntN(10) == 0 {
			p.setState([]seatmap.SaleState{seatmap.SaleOn, seatmap.SalePaused}[random.IntN(2)])
		}
		p.nowMillis += random.Int64N(8_000)
	}
	if !bytes.Equal(p.snapshot(), p.follower.snapshot()) || p.event("a").Rooms().deletedDraws == 0 {
		t.Error("the snapshots differ, or no draw was deleted")
	}
	if held < 3 {
		t.Errorf("only %d holds succeeded", held)
	}
}

func TestNamedRoomsOutlastAMoveAndATimeThatIsSetBack(t *testing.T) {
	p := newPhases(t)
	p.put("fans")
	fan, larger := p.visit("fans"), hall(t, 30)
	p.setState(seatmap.SalePaused)
	p.expect(install(larger), seatmap.CodeOK)
	p.expect(moveTo("a", 1, larger), seatmap.CodeOK)
	p.setState(seatmap.SaleOn)
	for _, r := range []*replica{p.replica, p.follower} {
		r.index, r.nowMillis = r.index+1, r.nowMillis-3_600_000
		if err := r.SetBack(r.index, r.nowMillis); err != nil {
			t.Fatal(err)
		}
	}
	p.stopped(holdFrom("fans", 2, noPass, "A-1"), waitroom.CodePassRequired, "fans")
	p.expect(holdFrom("fans", 2, fan, "A-1"), seatmap.CodeOK)
	p.nowMillis += 600_000
	p.stopped(holdFrom("fans", 3, fan, "A-2"), waitroom.CodePassEnded, "fans")
}

func TestARoomGuardsAnAllotmentThatIsMadeAgain(t *testing.T) {
	p := newPhases(t)
	p.put("fans", withoutQueue) // a queue would prevent the deletion
	p.expect(command.Command{Kind: command.KindEvent, Event: "a", Request: seatmap.Request{
		Op: seatmap.OpUnallot, Key: keyOf(1),
		BoxOffice: &seatmap.BoxOfficeRequest{Allotment: &seatmap.AllotmentPatch{Name: "fans"}},
	}}, seatmap.CodeOK)
	p.allot(seatmap.AllotmentPatch{Name: "fans"}, "B-1")
	p.put("fans")
	p.stopped(holdFrom("fans", 2, noPass, "B-1"), waitroom.CodePassRequired, "fans")
	p.expect(holdFrom("fans", 2, p.visit("fans"), "B-1"), seatmap.CodeOK)
}
