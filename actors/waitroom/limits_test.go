package waitroom

import (
	"bytes"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

// busyDoor is a room through which many visitors pass in a short time.
type busyDoor struct {
	t     *testing.T
	room  *Room
	now   int64
	stock Stock
}

func newBusyDoor(t *testing.T, config Config, level ...uint8) *busyDoor {
	t.Helper()
	g := &busyDoor{t: t, room: New(), now: day, stock: Stock{Free: 50_000_000}}
	for _, level := range level {
		g.room.At(level)
	}
	config.PlacesPerVisitor = 1
	g.ask(Request{Op: OpPut, Config: &config, Seed: [32]byte{1}, Secret: [32]byte{1}})
	return g
}

// ask sends a request that must succeed.
func (g *busyDoor) ask(q Request) (a Answer) {
	g.t.Helper()
	g.room.Do(g.now, &q, g.stock, &a)
	if a.Code != CodeOK {
		g.t.Fatalf("%+v was refused with code %d %s %s", q, a.Code, a.Field, a.Reason)
	}
	return a
}

// pass lets that many visitors come, enter, and leave at once.
func (g *busyDoor) pass(visitors uint64) {
	for visitors > 0 {
		n := min(visitors, MaxJoin)
		first := g.ask(Request{Op: OpJoin, Count: uint32(n)}).First
		for number := first; number < first+n; number++ {
			session := g.ask(Request{Op: OpEnter, Number: number}).Session
			g.ask(Request{Op: OpLeave, Number: number, Session: session})
		}
		visitors -= n
	}
}

// checkAndRestore verifies the room, and writes and reads it.
func (g *busyDoor) checkAndRestore() {
	g.t.Helper()
	if err := g.room.Verify(); err != nil {
		g.t.Fatal(err)
	}
	again, err := Restore(bytes.NewReader(encoded(g.t, g.room)))
	if err != nil {
		g.t.Fatal(err)
	}
	if again.Hash() != g.room.Hash() {
		g.t.Fatal("a room written and read again is another one")
	}
}

// A million called places are remembered. The first visitors, who came in and left, must not be forgotten while their
// call is still valid.
func TestPlacesAreForgottenOnlyWhenTheirCallsAreOver(t *testing.T) {
	g := newBusyDoor(t, Config{
		Mode: ModeFIFO, MaxInside: MaxInside, EnterWithinSeconds: 600, IdleSeconds: 60, StaySeconds: 600,
		TokenLifeSeconds: 3600,
	}, feature.First)
	g.pass(rememberedPlaces + 3*placesPerPage - MaxInside)
	for range MaxInside / 50_000 {
		g.ask(Request{Op: OpJoin, Count: 50_000})
	}
	g.ask(Request{Op: OpEnter, Number: rememberedPlaces})
	g.now += 60_000 // its session expires
	g.room.Advance(g.now, g.stock)
	g.checkAndRestore()
	g.now += 600_000
	g.room.Advance(g.now, g.stock)
	g.checkAndRestore()
	if floor := g.room.lanes[0].places.floor(); floor == 0 {
		t.Error("nothing was forgotten at all")
	}
}

// One visitor who stays keeps all later places from being forgotten, however the visit ends.
func TestPlacesAreForgottenWhenTheLastVisitorLeaves(t *testing.T) {
	g := newBusyDoor(t, Config{
		Mode: ModeFIFO, MaxInside: 1_000, EnterWithinSeconds: 60, IdleSeconds: 600, StaySeconds: 600,
		TokenLifeSeconds: 3600,
	})
	first := g.ask(Request{Op: OpJoin, Count: 1}).First
	session := g.ask(Request{Op: OpEnter, Number: first}).Session
	g.pass(rememberedPlaces + 3*placesPerPage)
	g.now += 60_000 // all calls expire
	g.room.Advance(g.now, g.stock)
	if floor := g.room.lanes[0].places.floor(); floor != 0 {
		t.Fatalf("the floor is at %d though the first is inside", floor)
	}
	g.ask(Request{Op: OpLeave, Number: first, Session: session})
	if floor := g.room.lanes[0].places.floor(); floor == 0 {
		t.Error("nothing was forgotten")
	}
	g.checkAndRestore()
}

// The more visitors wait, the less often each is told to poll. Visitors who wait for the opening do not all poll at
// once.
func TestLongerQueuesPollLessOften(t *testing.T) {
	g := newBusyDoor(t, Config{
		Mode: ModeRandom, OpensMillis: day + 30_000, MaxInside: 1, EnterWithinSeconds: 60, IdleSeconds: 600,
		StaySeconds: 600, TokenLifeSeconds: 3600,
	})
	for range 10 {
		g.ask(Request{Op: OpJoin, Count: 60_000})
	}
	spread := map[uint32]bool{}
	for number := range uint64(1_000) {
		spread[g.room.View().Status(PublicLane, number, 0, g.now).PollAfterSeconds] = true
	}
	if len(spread) < 600_000/pollsPerSecond {
		t.Errorf("600,000 ask within %d seconds of the opening", len(spread))
	}
	g.now += 30_000
	g.room.Advance(g.now, g.stock)
	waiting := 0
	for number := range uint64(1_000) {
		s := g.room.View().Status(PublicLane, number, 0, g.now)
		if s.State != StateWaiting {
			continue
		}
		waiting++
		if s.PollAfterSeconds < 600_000/pollsPerSecond-1 {
			t.Fatalf("600,000 wait, and one is to ask again in %d s", s.PollAfterSeconds)
		}
	}
	if waiting == 0 {
		t.Error("nobody of the first thousand waits")
	}
}

// The first visitor is called at the opening, for ten seconds. The page must poll in time, even if it lengthens every
// pause by a quarter.
func TestAPageThatPollsAsToldMissesNoCall(t *testing.T) {
	for before := int64(1_000); before < 200_000; before += 1_000 {
		g := newBusyDoor(t, Config{
			Mode: ModeRandom, OpensMillis: day + before, MaxInside: 5, EnterWithinSeconds: 10, IdleSeconds: 600,
			StaySeconds: 600, TokenLifeSeconds: 3600,
		})
		g.ask(Request{Op: OpJoin, Count: 5})
		for g.now < day+before {
			g.now += 1_250 * int64(g.room.View().Status(PublicLane, 4, 0, g.now).PollAfterSeconds)
		}
		if late := g.now - day - before; late >= 10_000 {
			t.Errorf("a page that came %d ms before the opening polls %d ms after it", before, late)
		}
	}
}

func TestAWaitingVisitorPollsTwiceWithinAShortCall(t *testing.T) {
	g := newBusyDoor(t, Config{
		Mode: ModeFIFO, OpensMillis: day, MaxInside: 1, AdmitPerMinute: 1, EnterWithinSeconds: 10, IdleSeconds: 600,
		StaySeconds: 600, TokenLifeSeconds: 3600,
	})
	g.ask(Request{Op: OpJoin, Count: 100})
	if s := g.room.View().Status(PublicLane, 99, 0, g.now); s.State != StateWaiting || s.PollAfterSeconds != 5 {
		t.Errorf("state %v, next poll in %d s, want 5", s.State, s.PollAfterSeconds)
	}
}

// All accepted settings can be written and read again, including the ends of their ranges.
func TestAcceptedSettingsSurviveASnapshot(t *testing.T) {
	least := Config{
		Mode: ModeFIFO, MaxInside: 1, EnterWithinSeconds: 1, IdleSeconds: 1, StaySeconds: 1,
		TokenLifeSeconds: 1,
	}
	most := Config{
		Mode: ModeRandom, MaxInside: MaxInside, AdmitPerMinute: MaxPerMinute, EnterWithinSeconds: MaxSeconds,
		IdleSeconds: MaxSeconds,
		StaySeconds: MaxSeconds, TokenLifeSeconds: MaxSeconds, TargetCommitMillis: MaxTargetMillis,
		PlacesPerVisitor: MaxPlacesPerVisitor,
		PublicShare:      MaxShare,
	}
	for _, config := range []Config{least, most} {
		for _, millis := range []int64{0, day, maxMillis, maxMillis + 1, 1<<63 - 1} {
			config.PreQueueOpensMillis, config.OpensMillis = min(millis, day), millis
			r := New()
			var a Answer
			r.Do(day, &Request{Op: OpPut, Config: &config, Secret: [32]byte{1}}, Stock{Free: 1}, &a)
			again, err := Restore(bytes.NewReader(encoded(t, r)))
			if err != nil || again.Hash() != r.Hash() {
				t.Errorf("opens at %d: taken with code %d, but: %v", millis, a.Code, err)
			}
		}
	}
}

// A room without settings stays blank, whatever requests it gets and whenever it gets them.
func TestARoomWithoutSettingsStaysBlank(t *testing.T) {
	r := New()
	for op := range Op(Ops) {
		r.Do(day, &Request{Op: op, Count: 1}, Stock{Free: 1}, nil)
	}
	r.Advance(day+1, Stock{Free: 2})
	r.Check(day+2, Pass{Session: 1}, true)
	r.Ordered(day+3, 1, 0)
	r.Sold(day+4, Pass{Session: 1})
	if err := r.Verify(); err != nil {
		t.Error(err)
	}
	if !bytes.Equal(encoded(t, r), encoded(t, New())) {
		t.Error("a room without settings has state")
	}
}

// No visitor joined while the room was closed, so no visitor relies on its mode.
func TestARoomThatWasClosedFromTheBeginningCanStillDraw(t *testing.T) {
	config := Config{
		Mode: ModeClosed, MaxInside: 9, EnterWithinSeconds: 60, IdleSeconds: 60, StaySeconds: 600,
		TokenLifeSeconds: 600,
	}
	g := newBusyDoor(t, config)
	config.Mode, config.OpensMillis, config.PlacesPerVisitor = ModeRandom, day+60_000, 1
	g.ask(Request{Op: OpPut, Config: &config})
	g.ask(Request{Op: OpJoin, Count: 100})
	g.now += 60_000
	g.room.Advance(g.now, g.stock)
	if drawn := g.room.View().Figures().Drawn[PublicLane]; drawn != 100 {
		t.Errorf("%d were drawn, want 100", drawn)
	}
}
