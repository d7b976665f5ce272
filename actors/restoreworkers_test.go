package actors

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/parterre/parterre/actors/seatmap"
)

// The number of workers, and how much of a record is read ahead, make no difference to the result.
func TestARestoreHasTheSameResultWithAnyNumberOfWorkers(t *testing.T) {
	r := soldOut(t)
	snapshot := r.snapshot()
	for _, workers := range []int{1, 2, 7} {
		for _, ahead := range []int{1, 100, maxAheadBytes} {
			t.Run(fmt.Sprintf("%d workers, %d bytes ahead", workers, ahead), func(t *testing.T) {
				read := func(b []byte) (*stagedState, error) {
					s := newStagedState(3, bytes.NewReader(b), Pace{Workers: workers})
					s.workers.aheadBytes = ahead
					return s, s.read()
				}
				s, err := read(snapshot)
				if err != nil {
					t.Fatal(err)
				}
				again := newReplica(t)
				again.replace(s)
				if !bytes.Equal(again.snapshot(), snapshot) {
					t.Error("the restored partition writes another snapshot")
				}
				for i := workers; i < len(snapshot); i += 11 { // TestADamagedByteIsFound damages every byte
					damaged := slices.Clone(snapshot)
					damaged[i] ^= byte(1 << (i % 8))
					if _, err := read(damaged); !errors.Is(err, ErrSnapshot) {
						t.Fatalf("byte %d: %v", i, err)
					}
				}
			})
		}
	}
}

// If several events are refused, the error names the first in order, whichever was checked first.
func TestTheFirstRefusedEventIsNamed(t *testing.T) {
	frames := framesOf(t, soldOut(t).snapshot())
	events := 0
	for i := range frames {
		if frames[i].kind == frameEvent {
			events++
			if events > 1 { // of b, c and d
				frames[i].payload[len(frames[i].payload)-1] ^= 1
			}
		}
	}
	for range 50 {
		s := newStagedState(3, bytes.NewReader(seal(frames)), Pace{Workers: 4})
		err := s.read()
		if !errors.Is(err, ErrSnapshotContent) || !errors.Is(err, seatmap.ErrDamaged) ||
			!bytes.Contains([]byte(err.Error()), []byte(`event "b"`)) {
			t.Fatal(err)
		}
	}
}
