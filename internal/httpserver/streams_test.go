package httpserver_test

import (
	"bytes"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/parterre/parterre/internal/httpserver"
	"github.com/parterre/parterre/internal/testing/poll"
)

// streamer is a client of HTTP/2 that sends single frames.
type streamer struct {
	t       *testing.T
	conn    net.Conn
	frames  *http2.Framer
	block   bytes.Buffer
	encoder *hpack.Encoder
	last    uint32 // stream
}

// openStreamer connects. The server may send only so many bytes of each answer's body.
func (s *site) openStreamer(window uint32) *streamer {
	return newStreamer(s.t, s.send(http2.ClientPreface), window)
}

// newStreamer works like openStreamer, on a connection that has sent the preface.
func newStreamer(t *testing.T, conn net.Conn, window uint32) *streamer {
	c := &streamer{t: t, conn: conn}
	c.frames = http2.NewFramer(c.conn, c.conn)
	c.frames.ReadMetaHeaders = hpack.NewDecoder(4<<10, nil)
	c.encoder = hpack.NewEncoder(&c.block)
	if err := c.frames.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: window}); err != nil {
		t.Fatal(err)
	}
	return c
}

// request opens a stream. A body is announced, and not sent.
func (c *streamer) request(path string, bodyBytes int, more ...hpack.HeaderField) error {
	c.block.Reset()
	for _, field := range append([]hpack.HeaderField{
		{Name: ":method", Value: "POST"},
		{Name: ":scheme", Value: "http"},
		{Name: ":authority", Value: "a"},
		{Name: ":path", Value: path},
		{Name: "content-length", Value: strconv.Itoa(bodyBytes)},
	}, more...) {
		_ = c.encoder.WriteField(field) // a buffer takes all
	}

	c.last = (c.last + 1) | 1
	return c.frames.WriteHeaders(http2.HeadersFrameParam{
		StreamID: c.last, BlockFragment: c.block.Bytes(), EndHeaders: true, EndStream: bodyBytes == 0,
	})
}

// next returns the next frame, and fails if a stream is reset.
func (c *streamer) next() http2.Frame {
	c.t.Helper()
	frame, err := c.frames.ReadFrame()
	if err != nil {
		c.t.Fatal(err)
	}
	if reset, ok := frame.(*http2.RSTStreamFrame); ok && reset.ErrCode != http2.ErrCodeNo {
		c.t.Fatal(reset)
	}
	return frame
}

// status returns the status of the next answer.
func (c *streamer) status() string {
	c.t.Helper()
	for {
		if header, ok := c.next().(*http2.MetaHeadersFrame); ok {
			return header.PseudoValue("status")
		}
	}
}

// heavy makes a stream count as about 600 KiB, so that few streams reach the port's limits. It is compressed to
// 200 bytes, and its text exists once.
var heavy = func() (fields []hpack.HeaderField) {
	for range 200 {
		fields = append(fields, hpack.HeaderField{Name: "x", Value: strings.Repeat("y", 3_000)})
	}
	return fields
}()

const heavyBytes = 600 << 10

// startReader starts a site that answers after a request's body, and counts the handlers that wait for one.
func startReader(t *testing.T) (*site, *atomic.Int64) {
	var reading atomic.Int64
	return start(t, false, func(server *http.Server, o *httpserver.Options) {
		limited(32, 0)(server, o)
		server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			reading.Add(1)
			_, err := io.Copy(io.Discard, r.Body)
			reading.Add(-1)
			if errors.Is(err, httpserver.ErrTooManyStreams) {
				w.WriteHeader(http.StatusTooManyRequests)
			}
			_, _ = io.WriteString(w, "done")
		})
	}), &reading
}

func TestARequestIsServedBesideThousandsOfLiveStreams(t *testing.T) {
	onBothPaths(t, func(t *testing.T, fast bool) {
		c := start(t, fast, limited(32, 0)).openStreamer(1 << 10)
		for i := range 2_000 {
			path := "/live"
			if i%100 == 99 {
				path = "/"
			}
			if err := c.request(path, 0); err != nil {
				t.Fatal(err)
			}
			if status := c.status(); status != "200" {
				t.Fatal(status)
			}
		}
	})
}

func TestStalledBodiesAreBoundedAndStopNoOtherClient(t *testing.T) {
	t.Parallel()
	s, reading := startReader(t)
	const streams = 300
	stalled := s.openStreamer(1 << 10)
	for range streams {
		if err := stalled.request("/", 1, heavy...); err != nil {
			t.Fatal(err)
		}
	}
	for range streams - (135<<20)/heavyBytes {
		if status := stalled.status(); status != "429" {
			t.Fatal(status)
		}
	}

	other := s.openStreamer(1 << 10)
	if err := errors.Join(other.request("/", 1), other.frames.WriteData(other.last, true, []byte("a"))); err != nil {
		t.Fatal(err)
	}
	if status := other.status(); status != "200" {
		t.Errorf("another client got %s", status)
	}

	// The memory is free again when the streams have ended. That is a moment after their handlers, so the first of the
	// further streams may still be refused.
	_ = stalled.conn.Close()
	poll.For(t, "the stalled handlers to end", func() bool { return reading.Load() == 0 })
	poll.For(t, "further streams to wait", func() bool {
		for range 10 {
			if err := other.request("/", 1, heavy...); err != nil {
				t.Fatal(err)
			}
		}
		return reading.Load() >= 100
	})
}

// The handlers have ended, since net/http buffers a short answer.
func TestAClientThatTakesNoAnswersIsCut(t *testing.T) {
	t.Parallel()
	s, _ := startReader(t)
	modest := s.openStreamer(0)
	for range 10 {
		if err := modest.request("/", 0, heavy...); err != nil {
			t.Fatal(err)
		}
		modest.status()
	}

	greedy := s.openStreamer(0)
	for range (260 << 20) / heavyBytes {
		_ = greedy.request("/", 0, heavy...) // it fails when the connection is cut
	}
	if !closed(greedy.conn) {
		t.Fatal("the connection stays open")
	}

	if err := modest.request("/", 0); err != nil {
		t.Fatal(err)
	}
	modest.status()
}

func TestAnswersThatWereTakenCountNoLonger(t *testing.T) {
	t.Parallel()
	s, _ := startReader(t)
	c := s.openStreamer(1 << 10)
	for range (260 << 20) / heavyBytes {
		if err := c.request("/", 0, heavy...); err != nil {
			t.Fatal(err)
		}
		if status := c.status(); status != "200" {
			t.Fatal(status)
		}
	}
}

// Like Java 17, this client reads no answer before it has sent the whole body.
func TestALongBodyCanBeSentAlthoughItIsRefused(t *testing.T) {
	t.Parallel()
	c := start(t, false, limited(32, 0)).openStreamer(1 << 10)
	const bodyBytes, frameBytes = 3 << 20, 16 << 10
	if err := c.request("/refuse", bodyBytes); err != nil {
		t.Fatal(err)
	}

	room := 1 << 20
	for left := bodyBytes; left > 0; left -= frameBytes {
		for room < frameBytes {
			switch frame := c.next().(type) {
			case *http2.RSTStreamFrame:
				t.Fatal("the stream has ended without room for the body")
			case *http2.WindowUpdateFrame:
				if frame.StreamID == c.last {
					room += int(frame.Increment)
				}
			}
		}

		room -= frameBytes
		if err := c.frames.WriteData(c.last, left == frameBytes, make([]byte, frameBytes)); err != nil {
			t.Fatal(err)
		}
	}
	if status := c.status(); status != "403" {
		t.Error(status)
	}
}
