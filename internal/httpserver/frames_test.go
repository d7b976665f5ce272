package httpserver

import (
	"bytes"
	"errors"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/net/http2"
)

// someFrames has two requests and a GOAWAY, around a payload that looks like further frames.
func someFrames(t *testing.T) []byte {
	var b bytes.Buffer
	frames := http2.NewFramer(&b, nil)
	err := errors.Join(
		frames.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: []byte{1}, EndHeaders: true}),
		frames.WriteData(1, true, bytes.Repeat([]byte{frameHeaders, frameGoAway}, 150)),
		frames.WriteHeaders(http2.HeadersFrameParam{StreamID: 3, EndHeaders: true}),
		frames.WriteGoAway(3, http2.ErrCodeNo, nil),
	)
	if err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestFramesAreFoundInReadsOfAnySize(t *testing.T) {
	for start, want := range map[string]int{clientPreface: 2, "PRI * HTTP/1.1\r\n\r\n" + clientPreface: 0} {
		input := append([]byte(start), someFrames(t)...)
		for size := 1; size <= len(input); size++ {
			var u unseenStreams
			found := 0
			for read := range slices.Chunk(input, size) {
				found += u.in.count(u.skipPreface(read), frameHeaders)
			}

			if found != want || u.isHTTP2.Load() != (want > 0) {
				t.Fatalf("%q in reads of %d bytes has %d requests, want %d", start, size, found, want)
			}
		}
	}
}

// slowWriter takes one byte, and then times out.
type slowWriter struct{}

func (slowWriter) Write([]byte) (int, error) { return 1, os.ErrDeadlineExceeded }

func TestGoAwayIsFoundAfterPartialWrites(t *testing.T) {
	var u unseenStreams
	u.isHTTP2.Store(true)

	const goAwayPayloadBytes = 8
	for rest := someFrames(t); len(rest) > 0; {
		n, _ := u.write(slowWriter{}, rest) // it always times out
		rest = rest[n:]
		if u.isLeaving.Load() != (len(rest) <= goAwayPayloadBytes) {
			t.Fatalf("with %d bytes left, the connection leaves: %t", len(rest), u.isLeaving.Load())
		}
	}
}

func TestUnseenStreamsCountWhileAWriteIsBlocked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Slot{port: &port{unseenCost: unseenCost{bytes: ownWaitingBytes, life: time.Minute}}}
		defer s.closeUnseen()
		s.addUnseen(100)
		counted := s.port.waitingBytes.Load()

		s.unseen.isWriting.Store(true)
		time.Sleep(5 * time.Minute)
		if still := s.port.waitingBytes.Load(); still != counted || counted == 0 {
			t.Errorf("%d of %d bytes count", still, counted)
		}

		s.unseen.isWriting.Store(false)
		time.Sleep(2 * expiryRetry)
		if left := s.port.waitingBytes.Load(); left != 0 {
			t.Errorf("%d bytes count after the write", left)
		}
	})
}
