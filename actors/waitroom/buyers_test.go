package waitroom

import (
	"bytes"
	"encoding/hex"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

const greedy, patient = 7, 8 // buyers

// crowd is a room whose draw is ten seconds ahead.
type crowd struct {
	*Room
	now int64
}

func newCrowd(mode Mode, seed byte) *crowd {
	c := &crowd{Room: New(), now: day}
	c.ask(Request{Op: OpPut, Seed: [32]byte{seed}, Secret: [32]byte{1}, Config: &Config{
		Mode: mode, OpensMillis: day + 10_000, MaxInside: 1, EnterWithinSeconds: 120, IdleSeconds: 300, StaySeconds: 900,
		TokenLifeSeconds: 3600,
	}})
	return c
}

func (c *crowd) ask(q Request) (a Answer) {
	c.Do(c.now, &q, Stock{Free: 1000}, &a)
	return a
}

func (c *crowd) join(buyers ...uint64) []uint64 {
	q := Request{Op: OpJoin, Count: uint32(len(buyers))}
	for _, buyer := range buyers {
		q.Visitors = append(q.Visitors, Visitor{Buyer: buyer})
	}
	return c.ask(q).Numbers
}

func (c *crowd) open() {
	c.now += 10_000
	c.Advance(c.now, Stock{Free: 1000})
}

func TestPromise_ABuyerWhoJoins300TimesIsOnePerson(t *testing.T) {
	for seed := range byte(20) {
		c := newCrowd(ModeRandom+Mode(seed%2), seed)
		for range 100 {
			c.join(greedy, greedy, greedy)
		}
		number := c.join(patient)[0]
		c.open()
		view := c.View()
		if s := view.Status(PublicLane, number, patient, c.now); s.Place > 1 || s.Ahead > 1 || view.Figures().Given[0] != 2 {
			t.Fatalf("seed %d: %+v of %d", seed, s, view.Figures().Given[0])
		}
		if err := c.Verify(); err != nil || len(c.buyers.numbers.entries) != 0 {
			t.Fatalf("seed %d: %v, %d buyers are remembered though all were asked", seed, err, len(c.buyers.numbers.entries))
		}
	}
}

func TestOnlyABuyerWhoStillWaitsGetsTheSameNumber(t *testing.T) {
	c := newCrowd(ModeFIFO, 0)
	if got := c.join(0, greedy, 0, greedy); !slices.Equal(got, []uint64{0, 1, 2, 1}) {
		t.Errorf("before the opening: %v", got)
	}
	c.ask(Request{Op: OpJoin, Count: 3 * minAsk})
	far := c.join(patient)[0]
	c.open()
	if got := c.join(patient, greedy, greedy); !slices.Equal(got, []uint64{far, far + 1, far + 1}) {
		t.Errorf("after the opening: %v, the last number was %d", got, far)
	}
	if a := c.ask(Request{Op: OpJoin, Count: 2, Visitors: []Visitor{{}}}); a.Code != CodeInvalid {
		t.Errorf("two joins with one buyer's id: %+v", a)
	}
}

func TestKnowingABuyersIDDoesNotEndTheVisit(t *testing.T) {
	c := newCrowd(ModeFIFO, 0)
	own, strangers := c.join(patient)[0], c.join(patient)[0]
	c.open()
	for _, want := range []State{StateReady, StateInside} {
		c.ask(Request{Op: OpLeave, Number: strangers})
		if got := c.View().Status(PublicLane, own, patient, c.now).State; got != want {
			t.Errorf("state %d, want %d", got, want)
		}
		c.ask(Request{Op: OpEnter, Number: own, Buyer: patient})
	}
}

// All later versions must read the fixture.
func TestBuyersOutliveASnapshot(t *testing.T) {
	c := newCrowd(ModeRandom, 1)
	c.join(greedy, 0, patient, greedy)
	frozen := c.Freeze()
	c.join(9, patient) // changes nothing that is frozen
	var written bytes.Buffer
	if err := frozen.Encode(&written); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("testdata/golden/room-v4.hex")
	if got := hex.EncodeToString(written.Bytes()); err != nil || got != strings.TrimSpace(string(text)) {
		t.Fatalf("%v: the room is written as\n%s", err, got)
	}
	restored := &crowd{now: c.now}
	if restored.Room, err = Restore(&written); err != nil {
		t.Fatal(err)
	}
	if got := restored.join(9, patient); !slices.Equal(got, []uint64{3, 2}) || restored.Hash() != c.Hash() {
		t.Errorf("numbers %v, hash %x, want %x", got, restored.Hash(), c.Hash())
	}
}

func TestALineThatNeverEndsStillGivesEachBuyerOneNumber(t *testing.T) {
	for level, wantsSame := range map[uint8]bool{feature.AnyBuyer: false, feature.LastingLimits: true} {
		c := newCrowd(ModeFIFO, 1)
		c.At(level)
		waiting := uint64(2 * maxEntries)
		// All earlier visitors joined twice, and their places are forgotten.
		past := make([]entry, maxEntries-1)
		c.buyers.numbers.entries, c.buyers.repeated.entries = past, past
		l := &c.lanes[PublicLane]
		l.places.words.Resume(maxEntries / placesPerWord)
		l.given, l.asked, l.frontier = waiting, waiting-1, waiting-1
		c.join(patient, patient)

		c.Room.ask(PublicLane, 1, arrivedMillis)
		wasRepeated, numbers := c.wasRepeated(PublicLane, waiting), c.join(greedy, greedy, patient)
		if same := numbers[0] == numbers[1]; same != wantsSame || numbers[2] != waiting || !wasRepeated {
			t.Errorf("level %d: %v; the waiting number counts as repeated: %t", level, numbers, wasRepeated)
		}
	}
}

func TestAllLanesCountTowardsASweep(t *testing.T) {
	c := newCrowd(ModeFIFO, 1)
	c.At(feature.LastingLimits)
	const each = maxEntries / MaxLanes // too few for a sweep
	c.buyers.numbers.entries = make([]entry, maxEntries)
	for i := range c.lanes {
		c.lanes[i].given, c.lanes[i].asked = each+1, each
	}
	c.lanes[PublicLane].asked--

	c.Room.ask(PublicLane, 1, arrivedMillis)
	if left := len(c.buyers.numbers.entries); left != 0 {
		t.Errorf("%d stale buyers are left", left)
	}
}
