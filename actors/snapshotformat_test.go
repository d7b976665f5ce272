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
		if w.record(frameEvent, []byte{1}, nil); w.err != nil {
			t.Fatal(w.err)
		}
	}
	w.length += maxEventBytes - 1
	if w.record(frameEvent, []byte{1, 2}, nil); !errors.Is(w.err, ErrSnapshotLimit) {
		t.Error(w.err)
	}
}
