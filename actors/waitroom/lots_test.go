package waitroom

import (
	"bytes"
	"encoding/hex"
	"flag"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
)

func (c *crowd) limit(n uint32) *crowd {
	c.ask(Request{Op: OpPut, Set: SetMaxPerAddress, Config: &Config{MaxPerAddress: n}})
	return c
}

func (c *crowd) joinFrom(address, request, buyer uint64) uint64 {
	q := Request{Op: OpJoin, Count: 1, Visitors: []Visitor{{Buyer: buyer}}, Origins: []Origin{{address, request}}}
	return c.ask(q).Numbers[0]
}

func TestPromise_AnAddressHasOnlySoManyLots(t *testing.T) {
	c := newCrowd(ModeRandom, 1).limit(2)
	for _, j := range []struct {
		what                          string
		address, request, buyer, want uint64
	}{
		{"the first", 1, 1, 0, 0},
		{"its retry", 1, 1, 0, 0},
		{"the second", 1, 2, patient, 1},
		{"the third", 1, 3, 0, NoNumber},
		{"a new buyer", 1, 4, greedy, NoNumber},
		{"a waiting buyer", 1, 5, patient, 1},
		{"a retry at the limit", 1, 1, 0, 0},
		{"a retry from elsewhere", 2, 1, 0, 0},
		{"the third from elsewhere", 2, 3, 0, 2},
		{"unknown", 0, 6, 0, 3},
		{"unknown", 0, 7, 0, 4},
		{"unknown", 0, 8, 0, 5},
		{"from a stale node", 0, 0, 0, NoNumber},
	} {
		if got := c.joinFrom(j.address, j.request, j.buyer); got != j.want {
			t.Errorf("%s: number %d, want %d", j.what, got, j.want)
		}
	}
	if a := c.ask(Request{Op: OpJoin, Count: 9}); a.Code != CodeFull {
		t.Errorf("a block without origins: %+v", a)
	}
	if holders, all, unknown := c.View().Holders(); !slices.Equal(holders, []Holder{{1, 2}}) || all != 6 || unknown != 3 {
		t.Errorf("%v of %d, %d unknown", holders, all, unknown)
	}
	if c.limit(3).joinFrom(1, 9, 0) != 6 || c.joinFrom(1, 10, 0) != NoNumber || c.limit(0).joinFrom(1, 10, 0) != 7 {
		t.Error("the counts do not follow the limit")
	}
}

func TestLotsEndWhenTheLineHasReachedThem(t *testing.T) {
	for name, moveOn := range map[string]func(*crowd){
		"called": func(c *crowd) { c.ask(Request{Op: OpPut, Set: SetMaxInside, Config: &Config{MaxInside: 3}}) },
		"absent": func(c *crowd) { c.now += 2 * answerMillis },
	} {
		c := newCrowd(ModeRandom, 1).limit(3)
		for request := range uint64(3) {
			c.joinFrom(1, request+1, 0)
		}
		c.open()
		if c.joinFrom(1, 4, 0) != NoNumber {
			t.Errorf("%s: the draw has ended the limit", name)
		}
		moveOn(c)
		if c.joinFrom(1, 4, 0) != 3 {
			t.Errorf("%s: the address stays locked out", name)
		}
	}
}

func TestAnAddressKeepsItsHashWhenKeysChange(t *testing.T) {
	c, rotate := newCrowd(ModeRandom, 1).limit(1), Request{Op: OpRotate, Secret: [32]byte{2}}
	before := c.View().HashOrigin("192.0.2.1")
	c.ask(rotate)
	if c.limit(2).View().HashOrigin("192.0.2.1") != before {
		t.Error("the hash has changed")
	}
	other := newCrowd(ModeRandom, 1)
	other.ask(rotate)
	if other.limit(1).View().HashOrigin("192.0.2.1") == before {
		t.Error("the public seed is enough to compute the hash")
	}
}

// restore replaces the room by its snapshot, and returns that.
func (c *crowd) restore(t *testing.T) []byte {
	t.Helper()
	var written bytes.Buffer
	err := c.Freeze().Encode(&written)
	if err == nil {
		c.Room, err = Restore(bytes.NewReader(written.Bytes()))
	}
	if err != nil {
		t.Fatal(err)
	}
	return written.Bytes()
}

// All later versions must read the fixture.
func TestLotsOutliveASnapshot(t *testing.T) {
	c := newCrowd(ModeRandom, 1).limit(1)
	c.joinFrom(1, 1, patient)
	c.joinFrom(0, 2, 0)
	text, err := os.ReadFile("testdata/golden/room-v5.hex")
	if got := hex.EncodeToString(c.restore(t)); err != nil || got != strings.TrimSpace(string(text)) {
		t.Fatalf("%v: the room is written as\n%s", err, got)
	}
	if c.joinFrom(1, 3, 0) != NoNumber || c.joinFrom(0, 2, 0) != 1 {
		t.Error("the lots are forgotten")
	}
}

func TestARestoredRoomCountsLotsAlike(t *testing.T) {
	for seed := range byte(10) {
		random, mode := rand.New(rand.NewPCG(uint64(seed), 0)), ModeRandom+Mode(seed%2)
		a, b := newCrowd(mode, seed).limit(3), newCrowd(mode, seed).limit(3)
		for step := range 150 {
			address, request, buyer := random.Uint64N(4), 1+random.Uint64N(60), random.Uint64N(2)*random.Uint64N(9)
			a.now += random.Int64N(3000)
			b.now = a.now
			if random.IntN(20) == 0 {
				b.limit(a.limit(random.Uint32N(4)).config.MaxPerAddress)
			}
			b.restore(t)
			if a.joinFrom(address, request, buyer) != b.joinFrom(address, request, buyer) || a.Hash() != b.Hash() {
				t.Fatalf("seed %d, step %d: the rooms differ", seed, step)
			}
			if err := a.Verify(); err != nil {
				t.Fatalf("seed %d, step %d: %v", seed, step, err)
			}
		}
	}
}

var fullLots = flag.Bool("full-lots", false, "fill a lane with lots of different addresses, and log their memory")

func TestAFullLaneForgetsItsOldestLot(t *testing.T) {
	c := newCrowd(ModeRandom, 1).limit(1)
	c.joinFrom(1, 1, 0)
	c.joinFrom(2, 2, 0)
	for n := uint64(3); *fullLots && n <= maxLots; n++ {
		c.joinFrom(n, n, 0)
	}
	lane := &c.lots.lanes[PublicLane]
	*lane = slices.Grow(*lane, maxLots+1-len(*lane))[:maxLots] // blank lots stand in for a crowd
	if *fullLots {
		var memory runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&memory)
		t.Logf("%d MiB", memory.HeapAlloc>>20)
	}
	const late = maxLots + 1
	if c.joinFrom(late, late, 0) == NoNumber || c.joinFrom(late, late+1, 0) != NoNumber {
		t.Error("a new address is not counted")
	}
	if len(*lane) != maxLots || c.lots.counts[1] != 0 || c.lots.counts[2] != 1 {
		t.Errorf("%d lots, the oldest is %+v", len(*lane), (*lane)[0])
	}
}
