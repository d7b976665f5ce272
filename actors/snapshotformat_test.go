package actors

import (
	"errors"
	"io"
	"testing"
)

func TestARecordThatNoReaderAcceptsIsNotWritten(t *testing.T) {
	w := newRecordWriter(io.Discard)
	for range 2 { // each record has the limit to itself
		w.length += maxEventBytes - 1
		w.record(frameEvent, []byte{1}, nil)
		if w.err != nil {
			t.Fatal(w.err)
		}
	}
	w.length += maxEventBytes - 1
	w.record(frameEvent, []byte{1, 2}, nil)
	if !errors.Is(w.err, ErrSnapshotLimit) {
		t.Error(w.err)
	}
}
