package actors

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/parterre/parterre/actors/seatmap"
)

// maxAheadBytes bounds how much of an event's record is read before its seat map is made. Nearly every record is
// smaller; the reading goroutine restores a larger record itself, as a stream.
const maxAheadBytes = 16 << 20

// Pace limits the load of a restore. It sets the number of workers besides the reading goroutine (at least one). After
// each event a worker rests Rest times as long as the event took. So a node keeps time for its requests, and the busier
// it is, the more time it keeps.
type Pace struct {
	Workers int
	Rest    float64

	// Deprecated: use Workers. Members counts if Workers is 0.
	Members int
}

// restoreWorkers build the seat maps of a snapshot's events while the next record is read. Checking a map costs far
// more than reading its record.
type restoreWorkers struct {
	buffers chan *bytes.Buffer // one for each worker; a worker holds its buffer while it works
	ahead   int                // bytes of a record; maxAheadBytes except in tests
	rest    float64            // see Pace
	working sync.WaitGroup

	mu    sync.Mutex
	maps  []*seatmap.Map // in the order of the events
	first int            // number of the first event that was refused
	err   error
}

func newRestoreWorkers(pace Pace) *restoreWorkers {
	workers := max(1, cmp.Or(pace.Workers, pace.Members))
	w := &restoreWorkers{buffers: make(chan *bytes.Buffer, workers), ahead: maxAheadBytes, rest: pace.Rest}
	for range workers {
		w.buffers <- &bytes.Buffer{}
	}
	return w
}

// restore builds the next event's map from the rest of its record. The work may finish after restore has returned; wait
// reports the result. restore must not be called again after an error.
func (w *restoreWorkers) restore(in *recordReader, e *Event, plan *seatmap.Plan) error {
	record := <-w.buffers // waits for a free worker
	record.Reset()
	if _, err := record.ReadFrom(io.LimitReader(in, int64(w.ahead))); err != nil {
		return err
	}
	number, err := w.next()
	if err != nil {
		return err
	}

	// The record may be longer than the buffer, so this goroutine restores it as a stream.
	if record.Len() == w.ahead {
		seats, err := seatmap.Restore(plan, io.MultiReader(record, in))
		if in.err == nil { // otherwise the reader's error is the cause
			w.put(number, e, seats, err)
		}
		w.buffers <- record
		return in.err
	}

	fatalOnPanic.GoIn(&w.working, func() {
		begin := time.Now()
		seats, err := seatmap.Restore(plan, record)
		w.put(number, e, seats, err)
		time.Sleep(time.Duration(w.rest * float64(time.Since(begin))))
		w.buffers <- record
	})
	return nil
}

// next returns the number of the next event, or an error if an event was already refused.
func (w *restoreWorkers) next() (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.maps = append(w.maps, nil)
	return len(w.maps) - 1, w.err
}

// put stores a worker's result. The error of the earliest event is kept, whichever worker ends first.
func (w *restoreWorkers) put(number int, e *Event, seats *seatmap.Map, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.maps[number] = seats
	if err != nil && (w.err == nil || number < w.first) {
		w.first = number
		w.err = fmt.Errorf("%w: event %q: %w", ErrSnapshotContent, e.key, err)
	}
}

// wait returns all maps, or the error of the first refused event.
func (w *restoreWorkers) wait() ([]*seatmap.Map, error) {
	w.working.Wait()
	return w.maps, w.err
}
