package body

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/vmihailenco/msgpack/v5"
)

func TestMomentsAreWrittenAsPackageTimeWritesThem(t *testing.T) {
	w, chance := NewWriter(false), rand.New(rand.NewPCG(1, 2))
	defer w.Free()
	for range 5000 {
		millis := []int64{0, 1_798_000_000_000}[chance.IntN(2)] + chance.Int64N(1_200_000) - 600_000 | 1
		w.Bytes = w.Bytes[:0]
		w.BeginObject()
		w.Moment("at", millis)
		w.EndObject()
		if want := `{"at":"` + time.UnixMilli(millis).UTC().Format(TimeLayout) + `"}`; string(w.Bytes) != want {
			t.Fatalf("got %s, want %s", w.Bytes, want)
		}
	}
}

func TestMomentsAreReadAsUsualLibrariesWriteThem(t *testing.T) {
	want := time.Date(2030, 3, 1, 18, 30, 0, 0, time.UTC).UnixMilli()
	for _, clock := range []string{
		"T19:30+01:00", "T18:30Z", "T19:30+01:00[Europe/Zurich]", "T18:30:00Z[UTC]", "T18:30:00.0000000Z",
		"T19:30:00.000000999+01:00", "T19:30:00.000+0100", " 19:30:00+01", " 15:00:00 -0330", " 18:30:00 UTC", "t18:30:00z",
	} {
		if got, reason := ParseMoment("2030-03-01" + clock); got != want {
			t.Errorf("%s: %d %s", clock, got, reason)
		}
	}
	for _, clock := range []string{
		"", "T19:30", " 19:30:00.0000000", "T19:30[Europe/Zurich]", " 19:30:00 CST", "T19Z", "T25:30Z", "T19:30.5Z",
		"T19:30+1", "T19:30 01:00", "T19:30+99",
	} {
		if _, reason := ParseMoment("2030-03-01" + clock); reason == "" {
			t.Errorf("%q is taken", clock)
		}
	}
}

func TestTimestampsOfMsgpackAreReadAndFramed(t *testing.T) {
	for _, want := range []time.Time{time.Unix(1<<31, 0), time.Unix(1<<31, 5e8), time.Unix(1<<35, 5e8)} {
		packed, err := msgpack.Marshal(want)
		if err != nil {
			t.Fatal(err)
		}
		frames := Framer{Msgpack: true, Limit: 100}
		for n := 1; n <= len(packed); n++ {
			var d Reader
			d.Reset(string(packed[:n]), true)
			got, whole := d.Moment(), n == len(packed)
			_, verdict := frames.Next(packed[:n])
			if d.End() != whole || (verdict == FrameWhole) != whole || whole && got != want.UnixMilli() {
				t.Errorf("%d bytes of %x: %d, frame %v, %s", n, packed, got, verdict, d.Malformed())
			}
		}
	}
}
