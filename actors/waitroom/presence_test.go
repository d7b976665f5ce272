package waitroom

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

// phone is a visitor whose phone sleeps now and then. Awake it asks for its place as often as the status says, and
// comes in when it is called, sooner or later.
type phone struct {
	lane        uint8
	number      uint64
	place       uint64
	awake       bool
	asksMillis  int64
	heardMillis int64 // when it last answered a presence check; 0 = not since it went to sleep
	state       State
}

// presenceRun is a room with many such visitors, whose sale stops now and then.
type presenceRun struct {
	random        *rand.Rand
	room, replica *Room
	now           int64
	stock         Stock
	config        Config
	paused        bool
	movedMillis   int64 // when the sale, the pause or the room changed last
	visitors      []*phone
	err           error
}

func newPresenceRun(seed uint64) *presenceRun {
	d := &presenceRun{
		random: rand.New(rand.NewPCG(seed, 8)), room: New(), replica: New(), now: day,
		stock: Stock{Free: 1_000_000},
	}
	d.config = Config{
		Mode: ModeRandom + Mode(seed%2), PreQueueOpensMillis: day + int64(seed%3)*10_000,
		MaxInside:          uint32(1 + seed%5),
		EnterWithinSeconds: 120, IdleSeconds: 300, StaySeconds: 900, TokenLifeSeconds: 3600, PlacesPerVisitor: 1,
		Lanes: []LaneConfig{{Key: "members", Share: 2}},
	}
	d.config.OpensMillis = d.config.PreQueueOpensMillis + int64(seed%4)*10_000
	d.ask(Request{Op: OpPut, Config: &d.config, Seed: [32]byte{byte(seed)}, Secret: [32]byte{1}})
	return d
}

func (d *presenceRun) fail(format string, args ...any) {
	if d.err == nil {
		d.err = fmt.Errorf(format, args...)
	}
}

func (d *presenceRun) ask(q Request) (a Answer) {
	d.room.Do(d.now, &q, d.stock, &a)
	d.replica.Do(d.now, &q, d.stock, nil)
	return a
}

func (d *presenceRun) step() {
	d.now += int64(d.random.IntN(2_000))
	switch d.random.IntN(60) {
	case 0:
		d.stock.Off, d.movedMillis = !d.stock.Off, d.now
	case 1:
		d.paused, d.movedMillis = !d.paused, d.now
		d.ask(Request{Op: OpResume - Op(bit(d.paused))})
	}
	if d.random.IntN(4) == 0 && len(d.visitors) < 60 {
		lane := uint8(d.random.IntN(2))
		a := d.ask(Request{Op: OpJoin, Lane: lane, Count: uint32(1 + d.random.IntN(5))})
		for number := a.First; number < d.room.lanes[lane].given; number++ {
			d.visitors = append(d.visitors, &phone{
				lane: lane, number: number, awake: d.random.IntN(2) == 0,
				asksMillis: d.now,
			})
		}
	}
	d.room.Advance(d.now, d.stock)
	d.replica.Advance(d.now, d.stock)
	d.observe()
	for _, g := range d.visitors {
		d.live(g)
	}
	if err := d.room.Verify(); err != nil || d.room.Hash() != d.replica.Hash() {
		d.fail("%x and %x: %v", d.room.Hash(), d.replica.Hash(), err)
	}
}

func (d *presenceRun) live(g *phone) {
	if d.random.IntN(40) == 0 {
		g.awake = !g.awake
		if g.awake {
			g.asksMillis = d.now
		} else {
			g.heardMillis = 0
		}
	}
	if !g.awake || d.now < g.asksMillis {
		return
	}
	s := d.room.View().Status(g.lane, g.number, g.buyer(), d.now)
	g.asksMillis = d.now + 1000*int64(s.PollAfterSeconds)
	if s.Asked {
		d.ask(Request{Op: OpPresent, Visitors: []Visitor{{Lane: g.lane, Number: g.number, Buyer: g.buyer()}}})
		g.heardMillis = d.now
	}
	switch {
	case s.State == StateReady && d.random.IntN(3) == 0:
		if a := d.ask(Request{Op: OpEnter, Lane: g.lane, Number: g.number, Buyer: g.buyer()}); a.Code != CodeOK {
			d.fail("%+v is ready, and was refused with code %d", *g, a.Code)
		}
	case s.State == StateInside && d.random.IntN(3) == 0:
		d.ask(Request{Op: OpLeave, Lane: g.lane, Number: g.number})
	}
	d.observe()
}

func (g *phone) buyer() uint64 { return 1 + 2*g.number + uint64(g.lane) }

// observe checks which visitors were called since the last step, and which were not.
func (d *presenceRun) observe() {
	p := d.room.View()
	if f := p.Figures(); f.Inside+f.Called > d.config.MaxInside {
		d.fail("%d inside, %d called, at most %d", f.Inside, f.Called, d.config.MaxInside)
	}
	firstPresent := [2]uint64{1 << 62, 1 << 62}
	var last [2]*phone
	for _, g := range d.visitors {
		s := p.Status(g.lane, g.number, g.buyer(), d.now)
		if lost := s.State == StateExpired || s.State == StateLeft && g.state != StateInside &&
			g.state != StateLeft; lost && (d.stock.Off || d.paused) && g.state != s.State {
			d.fail("%+v lost the place while nobody could have used it: %+v", *g, s)
		}
		if called := s.State == StateReady && g.state != StateReady; called &&
			(last[g.lane] == nil || last[g.lane].place < s.Place) {
			last[g.lane] = g
		}
		g.state, g.place = s.State, s.Place
		if s.State == StateWaiting && g.heardMillis > 0 && d.now-g.heardMillis < presentMillis-refreshMillis {
			firstPresent[g.lane] = min(firstPresent[g.lane], s.Place)
			calling := min(d.now-d.movedMillis, d.now-d.config.OpensMillis)
			if f := p.Figures(); f.Phase == PhaseSelling && f.Inside+f.Called < d.config.MaxInside && calling > 0 {
				d.fail("%+v is there, and a place is free", *g)
			}
		}
	}
	for lane, g := range last {
		if g != nil && g.place > firstPresent[lane] {
			d.fail("%+v was called before place %d, who is there", *g, firstPresent[lane])
		}
	}
}

func TestPromise_PresentVisitorsAreCalledInOrderAndAbsentVisitorsDelayNobody(t *testing.T) {
	for seed := range uint64(60) {
		d := newPresenceRun(seed)
		for n := range 400 {
			d.step()
			if d.err != nil {
				t.Fatalf("seed %d, step %d, %d ms: %v", seed, n, d.now-day, d.err)
			}
		}
	}
}

// A robot joins as fast as it can, with one buyer's id or with none; then a real visitor comes, whose page polls at the
// advised interval.
func TestPromise_ARobotsNumbersCostAVisitorLessThanAMinute(t *testing.T) {
	const robots, minute = 60_000, 60_000
	config := Config{
		Mode: ModeFIFO, MaxInside: 17, EnterWithinSeconds: 120, IdleSeconds: 300, StaySeconds: 900,
		TokenLifeSeconds: 3600,
	}
	g := newBusyDoor(t, config)
	for range robots / 400 {
		g.now += 100
		g.ask(Request{Op: OpJoin, Count: 400})
	}
	visitor := Visitor{Number: g.ask(Request{Op: OpJoin, Count: 1}).First, Buyer: 7}
	joined := g.now
	for {
		s := g.room.View().Status(PublicLane, visitor.Number, visitor.Buyer, g.now)
		if s.State == StateReady {
			return
		}
		if s.Asked {
			g.ask(Request{Op: OpPresent, Visitors: []Visitor{visitor}})
		}
		if g.now-joined > minute {
			t.Fatalf("after a minute: %+v", s)
		}
		for range s.PollAfterSeconds { // the leader's ticks, as far as anything is due
			g.now += 1000
			g.room.Advance(g.now, g.stock)
		}
	}
}

// Level 1 stored nothing about a called visitor except the call.
func TestACallSurvivesAnUpgrade(t *testing.T) {
	r := busyRoom(t, feature.First)
	p := r.View()
	now := r.nowMillis
	r.At(feature.PresenceChecks)
	if err := r.Verify(); err != nil {
		t.Fatal(err)
	}
	after := r.View()
	for lane := range uint8(2) {
		for number := range r.lanes[lane].given {
			was, is := p.Status(lane, number, 0, now), after.Status(lane, number, 0, now)
			if was.State != is.State || was.EnterByMillis != is.EnterByMillis || was.Place != is.Place {
				t.Errorf("number %d of lane %d had %+v, and now %+v", number, lane, was, is)
			}
		}
	}
}
