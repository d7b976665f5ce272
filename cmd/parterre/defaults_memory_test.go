package main

import (
	"bytes"
	"crypto/tls"
	"flag"
	"io"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/procfs"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/parterre/parterre/internal/httpserver"
)

var stalledStreams = flag.Int("streams", 0, "streams of each kind with which a node's peak memory is measured")

// maxPeakBytes leaves room for a garbage collector that lags on a busy machine. A stream takes about 30 KiB.
const maxPeakBytes = 1536 << 20

func TestMemoryOfManyStreamsIsBounded(t *testing.T) {
	if *stalledStreams == 0 {
		t.Skip("it takes a gigabyte: run make soak SOAK=streams")
	}
	noError(t, os.Unsetenv("GOGC")) // the nodes choose their own pace; t.Setenv refuses parallel tests

	// net/http refuses more than 500 headers, without calling the node's handler.
	manyHeaders := make([]hpack.HeaderField, 700)
	for i := range manyHeaders {
		manyHeaders[i] = hpack.HeaderField{Name: "x" + string(rune('a'+i%26)) + string(rune('a'+i/26%26)), Value: "y"}
	}
	for name, kind := range map[string]stalling{
		"stalled bodies":              {path: holdsPath, reads: true, window: 1 << 20},
		"stalled bodies, 450 headers": {path: holdsPath, reads: true, window: 1 << 20, headers: manyHeaders[:450]},
		"stalled bodies, 700 headers": {path: holdsPath, reads: true, window: 1 << 20, headers: manyHeaders},
		"700 headers and no window":   {path: holdsPath, reads: true, headers: manyHeaders},
		"answers without a window":    {path: "/v1/nothing", reads: true},
		"a socket that is not read":   {path: holdsPath, window: 1 << 20},
	} {
		t.Run(name, func(t *testing.T) {
			s := startStandingSale(t)
			var clients sync.WaitGroup
			for left := *stalledStreams; left > 0; left -= httpserver.MaxStreams / 2 {
				clients.Go(func() { kind.stall(t, s, min(left, httpserver.MaxStreams/2)) })
			}
			clients.Wait()

			if status := sendHold(t, s.transport(t, true), s.urls[0], strings.NewReader(standingHold)); status != "201" {
				t.Errorf("another client got %s", status)
			}
			s.checkPeak(t)
		})
	}

	t.Run("10,000 holds beside 10,000 live maps", func(t *testing.T) {
		s := startStandingSale(t)
		transport := s.transport(t, true)
		followMaps(t, transport, s.urls[0], 10_000)

		var burst sync.WaitGroup
		for range 10_000 {
			burst.Go(func() {
				status := sendHold(t, transport, s.urls[0], strings.NewReader(standingHold))
				if status != "201" && status != "429" {
					t.Error(status)
				}
			})
		}
		burst.Wait()
		s.checkPeak(t)
	})
}

func (s *standingSale) checkPeak(t *testing.T) {
	node, err := procfs.NewProc(s.Nodes[0].PID())
	noError(t, err)
	status, err := node.NewStatus()
	noError(t, err)

	t.Logf("peak: %d MiB", status.VmHWM>>20)
	if status.VmHWM > maxPeakBytes {
		t.Error("the node took too much memory")
	}
}

// stalling is a kind of client that announces bodies and never sends them.
type stalling struct {
	path    string
	reads   bool   // from its socket
	window  uint32 // for each answer
	headers []hpack.HeaderField
}

// stall opens streams on one connection, and returns when the node has read them or has closed the connection.
func (k stalling) stall(t *testing.T, s *standingSale, streams int) {
	config := s.trust.Clone()
	config.NextProtos = []string{"h2"}
	c, err := tls.Dial("tcp", s.Nodes[0].HTTP, config)
	if err != nil {
		t.Error(err)
		return
	}
	t.Cleanup(func() { _ = c.NetConn().Close() })
	pinged := make(chan struct{})
	if k.reads {
		go func() {
			defer close(pinged)
			awaitPing(c)
		}()
	}

	// After a failed write, the last write fails, too.
	frames := http2.NewFramer(c, nil)
	_, _ = io.WriteString(c, http2.ClientPreface)
	_ = frames.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: k.window})
	_ = frames.WriteWindowUpdate(0, 1<<30)

	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	for _, field := range append([]hpack.HeaderField{
		{Name: ":method", Value: "POST"},
		{Name: ":scheme", Value: "https"},
		{Name: ":authority", Value: "localhost"},
		{Name: ":path", Value: k.path},
		{Name: "content-length", Value: "8000"},
	}, k.headers...) {
		field.Sensitive = true // so the same block can be sent again
		_ = encoder.WriteField(field)
	}

	for i := range streams {
		header := http2.HeadersFrameParam{StreamID: uint32(2*i + 1), BlockFragment: block.Bytes(), EndHeaders: true}
		if err := frames.WriteHeaders(header); err != nil {
			return // the node has closed the connection
		}
	}

	// The node has read all requests when it answers a ping. It closes a connection that takes no such answers.
	for frames.WritePing(false, [8]byte{}) == nil {
		if k.reads {
			<-pinged
			return
		}
	}
}

// awaitPing reads until the answer to a ping, or until the connection ends.
func awaitPing(c io.Reader) {
	frames := http2.NewFramer(nil, c)
	for {
		frame, err := frames.ReadFrame()
		if err != nil {
			return
		}
		if frame.Header().Type == http2.FramePing {
			return
		}
	}
}
