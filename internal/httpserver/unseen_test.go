package httpserver_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/parterre/parterre/internal/testing/poll"
)

// manyUnseen streams exceed a port's memory, since a test's site allows a megabyte of headers.
const manyUnseen = 300

var forbidden = hpack.HeaderField{Name: "connection", Value: "close"}

// onAllPaths runs a test with and without TLS and the fast path. open connects like openStreamer.
func onAllPaths(t *testing.T, test func(t *testing.T, s *site, open func(window uint32) *streamer)) {
	onBothPaths(t, func(t *testing.T, fast bool) {
		t.Run("plain", func(t *testing.T) {
			s := start(t, fast, limited(32, 0))
			test(t, s, s.openStreamer)
		})
		t.Run("TLS", func(t *testing.T) {
			s, send := startTLS(t, fast, 32)
			test(t, s, func(window uint32) *streamer { return newStreamer(t, send(http2.ClientPreface), window) })
		})
	})
}

// ask sends a request, and fails unless its answer has a status.
func (c *streamer) ask(path, want string, headers ...hpack.HeaderField) {
	c.t.Helper()
	if err := c.request(path, 0, headers...); err != nil {
		c.t.Fatal(err)
	}
	if status := c.status(); status != want {
		c.t.Fatalf("the status is %s, want %s", status, want)
	}
}

// checkCuts stops the site, and checks how many connections it has closed for their memory.
func (s *site) checkCuts(want int) {
	s.t.Helper()
	s.Close()
	if cuts := strings.Count(s.log.String(), "too many of its requests waited"); cuts != want {
		s.t.Errorf("%d connections were cut, want %d", cuts, want)
	}
}

func TestAClientThatTakesNoRefusalsOfItsHeadersIsCut(t *testing.T) {
	refusals := []struct {
		status  string
		headers []hpack.HeaderField
	}{
		{"431", slices.Repeat([]hpack.HeaderField{{Name: "x", Value: "y"}}, http.DefaultMaxHeaderValueCount+1)},
		{"431", slices.Concat(heavy, heavy)},
		{"400", []hpack.HeaderField{forbidden}},
	}

	onAllPaths(t, func(t *testing.T, s *site, open func(uint32) *streamer) {
		// This client counts, too, but with less memory than each of the greedy ones.
		modest := open(0)
		for range manyUnseen / 3 {
			modest.ask("/", "400", forbidden)
		}

		for _, refusal := range refusals {
			greedy := open(0)
			greedy.ask("/", refusal.status, refusal.headers...)

			// After a malformed request, net/http still accepts streams with lower numbers.
			last := greedy.last
			greedy.last = 1 << 30
			_ = greedy.request("/", 0, hpack.HeaderField{Name: "No Name"}) // a failure shows below
			greedy.last = last

			for range manyUnseen {
				_ = greedy.request("/", 0, refusal.headers...) // it fails when the connection is cut
			}
			if !closed(greedy.conn) {
				t.Fatalf("the connection stays open after refusals with %s", refusal.status)
			}
		}

		modest.ask("/", "200")
		s.waitOpen(1)
		s.checkCuts(len(refusals))
	})
}

func TestRequestsWithAHandlerAreNotTakenForRefusals(t *testing.T) {
	onAllPaths(t, func(_ *testing.T, s *site, open func(uint32) *streamer) {
		c := open(1 << 10)
		for range manyUnseen {
			c.ask("/", "200")
			c.ask("/live", "200")
		}
		s.checkCuts(0)
	})
}

func TestRequestsThatCrossAGoAwayAreNotTakenForRefusals(t *testing.T) {
	onAllPaths(t, func(t *testing.T, s *site, open func(uint32) *streamer) {
		c := open(1 << 10)
		c.ask("/live", "200")

		// A crowded port closes a connection after its next answer. The live stream delays that.
		s.SetLimits(1, 0)
		if err := c.request("/", 0); err != nil {
			t.Fatal(err)
		}
		c.await(http2.FrameGoAway)

		// The answer to a ping follows the write of GOAWAY, and the reading of all earlier requests.
		c.ping()
		for range manyUnseen {
			if err := c.request("/", 0); err != nil {
				t.Fatal(err)
			}
		}
		c.ping()
	})
}

// await reads until a kind of frame arrives.
func (c *streamer) await(kind http2.FrameType) {
	c.t.Helper()
	for {
		if c.next().Header().Type == kind {
			return
		}
	}
}

// ping waits until the server answers a ping.
func (c *streamer) ping() {
	c.t.Helper()
	if err := c.frames.WritePing(false, [8]byte{}); err != nil {
		c.t.Fatal(err)
	}
	c.await(http2.FramePing)
}

// A proxy passes on the faulty requests of many clients, for as long as its connection lasts.
func TestRefusalsOfHeadersCountOnlyUntilTheyMustHaveTimedOut(t *testing.T) {
	t.Parallel()
	s, send := startTLS(t, false, 32, func(server *http.Server) { server.WriteTimeout = 5 * time.Second })
	proxy := newStreamer(t, send(http2.ClientPreface), 1<<10)
	poll.For(t, "refusals to count", func() bool {
		for range manyUnseen / 3 { // more than the first expiry forgets
			proxy.ask("/", "400", forbidden)
		}
		return s.WaitingBytes() > 0
	})

	poll.For(t, "the refusals to be forgotten", func() bool { return s.WaitingBytes() == 0 })
	proxy.ask("/", "200")
}

func TestRefusalsOfAClosedConnectionCountNoLonger(t *testing.T) {
	onAllPaths(t, func(t *testing.T, s *site, open func(uint32) *streamer) {
		c := open(0)
		for range manyUnseen / 2 {
			c.ask("/", "400", forbidden)
		}
		if s.WaitingBytes() == 0 {
			t.Fatal("the refusals do not count")
		}

		_ = c.conn.Close()
		poll.For(t, "the refusals to be forgotten", func() bool { return s.WaitingBytes() == 0 })
	})
}
