package waitroom

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/feature"
)

// busyRoom returns a room in the middle of a sale, with something of everything.
func busyRoom(t testing.TB, level uint8) *Room {
	t.Helper()
	r := New()
	r.At(level)
	stock := Stock{Free: 40, Held: 3, Sold: 2}
	do := func(now int64, q Request) (a Answer) {
		r.Do(day+now, &q, stock, &a)
		return a
	}
	config := Config{
		Mode: ModeRandom, PreQueueOpensMillis: day, OpensMillis: day + 1_000, MaxInside: 9, EnterWithinSeconds: 10,
		IdleSeconds: 20,
		StaySeconds: 50, TokenLifeSeconds: 3600, TargetCommitMillis: 50, PublicShare: 2,
		ShopURL: "https://shop.example/",
		Lanes:   []LaneConfig{{Key: "members", Share: 3}},
	}
	do(0, Request{Op: OpPut, Config: &config, Seed: [32]byte{1, 2, 3}, Secret: [32]byte{4, 5, 6}})
	do(1, Request{Op: OpJoin, Count: 40})
	do(2, Request{Op: OpJoin, Lane: 1, Count: 7})
	do(1_000, Request{Op: OpTick, Pressure: 700})
	do(1_001, Request{Op: OpRotate, Secret: [32]byte{7, 8, 9}})
	for number := range uint64(40) {
		if a := do(2_000, Request{Op: OpEnter, Number: number, Buyer: number % 3}); a.Code == CodeOK {
			r.Held(Pass{Lane: a.Lane, Number: a.Number, Session: a.Session, Buyer: number % 3}, number, 0)
		}
	}
	if level >= feature.PresenceChecks {
		for _, lane := range []uint8{0, 1} {
			for number := range uint64(7) {
				do(2_001, Request{
					Op:       OpPresent,
					Visitors: []Visitor{{Lane: lane, Number: number, Buyer: 10*uint64(lane) + number}},
				})
			}
		}
	}
	stock = Stock{Free: 41, Held: 0, Sold: 4}
	do(11_500, Request{Op: OpAdmit, Count: 2, Key: [16]byte{1}})
	if r.inside == 0 || r.called == 0 || r.sales.expired == 0 || level == feature.First && r.lanes[0].expired == 0 {
		t.Fatalf("not much is going on: %+v", r.View().Figures())
	}
	return r
}

func encoded(t testing.TB, r *Room) []byte {
	t.Helper()
	var b bytes.Buffer
	f := r.Freeze()
	if err := f.Encode(&b); err != nil {
		t.Fatal(err)
	}
	f.Release()
	return b.Bytes()
}

func TestAFrozenRoomDoesNotChange(t *testing.T) {
	r := busyRoom(t, feature.Newest)
	want := encoded(t, r)
	f := r.Freeze()
	r.Do(day+12_000, &Request{Op: OpAdmit, Count: 5}, Stock{Free: 50}, nil)
	r.Advance(day+3_000_000, Stock{Free: 50})
	var b bytes.Buffer
	if err := f.Encode(&b); err != nil || !bytes.Equal(b.Bytes(), want) {
		t.Errorf("a frozen room changed (%v)", err)
	}
}

func TestAViewDoesNotChange(t *testing.T) {
	r := busyRoom(t, feature.Newest)
	p := r.View()
	before := make([]Status, 47)
	for i := range before {
		before[i] = p.Status(uint8(i/40), uint64(i%40), 0, day+12_000)
	}
	r.Advance(day+3_000_000, Stock{Free: 50})
	r.Do(day+3_000_000, &Request{Op: OpAdmit, Count: 5}, Stock{Free: 50}, nil)
	for i, want := range before {
		if got := p.Status(uint8(i/40), uint64(i%40), 0, day+12_000); got != want {
			t.Errorf("visitor %d had %+v, and now %+v", i, want, got)
		}
	}
}

// All later versions must read the fixtures. WRITE_GOLDEN=1 writes a missing fixture.
func TestGoldenSnapshotsAreRead(t *testing.T) {
	for _, level := range []uint8{feature.First, feature.PresenceChecks} {
		path := filepath.Join("testdata", "golden", fmt.Sprintf("room-v%d.hex", level))
		text, err := os.ReadFile(path)
		if errors.Is(err, os.ErrNotExist) && os.Getenv("WRITE_GOLDEN") != "" {
			text = []byte(hex.EncodeToString(encoded(t, busyRoom(t, level))) + "\n")
			err = os.WriteFile(path, text, 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
		b, err := hex.DecodeString(strings.TrimSpace(string(text)))
		if err != nil {
			t.Fatal(err)
		}
		r, err := Restore(bytes.NewReader(b))
		if err != nil {
			t.Fatal(err)
		}
		if again := encoded(t, r); !bytes.Equal(again, b) {
			t.Errorf("%s, read and written again, is\n%x", path, again)
		}
		if now := encoded(t, busyRoom(t, level)); !bytes.Equal(now, b) {
			t.Errorf("the same room is written with other bytes than %s now\n%x", path, now)
		}
	}
}

// Version 8 has a flag for the notice, since the version no longer tells. All later versions must read the fixture.
func TestTheFirstCallOutlivesASnapshot(t *testing.T) {
	r := busyRoom(t, feature.FirstCall)
	notice := Request{Op: OpPut, Set: SetNotice, Config: &Config{Notice: &Notice{English: "Soon."}}}
	for _, withNotice := range []bool{false, true} {
		if withNotice {
			r.Do(r.nowMillis, &notice, r.sales.stock, new(Answer))
		}

		restored, err := Restore(bytes.NewReader(encoded(t, r)))
		if err != nil {
			t.Fatal(err)
		}
		if restored.pace.beganMillis != day+1_000 || (restored.config.Notice != nil) != withNotice {
			t.Errorf("the room began at %d, and has the notice %v", restored.pace.beganMillis, restored.config.Notice)
		}
	}

	text, err := os.ReadFile("testdata/golden/room-v8.hex")
	if got := hex.EncodeToString(encoded(t, r)); err != nil || got != strings.TrimSpace(string(text)) {
		t.Fatalf("%v: the room is written as\n%s", err, got)
	}
}

func TestEveryDamageIsRefused(t *testing.T) {
	for _, level := range []uint8{feature.First, feature.PresenceChecks} {
		refuseDamage(t, encoded(t, busyRoom(t, level)))
	}
}

func refuseDamage(t *testing.T, whole []byte) {
	refused := func(what string, b []byte) {
		if _, err := Restore(bytes.NewReader(b)); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v", what, err)
		}
	}
	for n := range len(whole) {
		refused("cut short", whole[:n])
		for _, flip := range []byte{1, 0x80, 0xff} {
			b := bytes.Clone(whole)
			b[n] ^= flip
			refused("altered", b)
		}
	}
	refused("longer", append(bytes.Clone(whole), 0))
}

func FuzzRestore(f *testing.F) {
	f.Add(encoded(f, New()))
	f.Add(encoded(f, busyRoom(f, feature.First)))
	f.Add(encoded(f, busyRoom(f, feature.Newest)))
	random := rand.New(rand.NewPCG(1, 1))
	for range 20 {
		b := encoded(f, busyRoom(f, feature.Newest))
		b[random.IntN(len(b))] ^= byte(1 + random.IntN(255))
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := Restore(bytes.NewReader(b))
		if err != nil {
			if !errors.Is(err, ErrDamaged) {
				t.Fatal(err)
			}
			return
		}
		if again := encoded(t, r); !bytes.Equal(again, b) {
			t.Fatalf("%x was read, and is written as %x", b, again)
		}
		r.Do(day, &Request{Op: OpJoin, Count: 1}, Stock{Free: 1}, nil)
		r.Advance(1<<53, Stock{Free: 1})
	})
}
