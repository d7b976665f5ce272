package httpserver_test

import (
	"net/http"
	"slices"
	"testing"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

// manyUnseen streams exceed a port's memory, since a test's site allows a megabyte of headers.
const manyUnseen = 300

// refusedHeaders make net/http answer a request itself.
var refusedHeaders = map[string][]hpack.HeaderField{
	"too many":  slices.Repeat([]hpack.HeaderField{{Name: "x", Value: "y"}}, http.DefaultMaxHeaderValueCount+1),
	"too large": slices.Concat(heavy, heavy),
	"forbidden": {{Name: "connection", Value: "close"}},
}

// onAllPaths runs a test with and without TLS and the fast path. open connects like openStreamer.
func onAllPaths(t *testing.T, test func(t *testing.T, open func(window uint32) *streamer)) {
	onBothPaths(t, func(t *testing.T, fast bool) {
		t.Run("plain", func(t *testing.T) { test(t, start(t, fast, limited(32, 0)).openStreamer) })
		t.Run("TLS", func(t *testing.T) {
			_, send := startTLS(t, fast, 32)
			test(t, func(window uint32) *streamer { return newStreamer(t, send(http2.ClientPreface), window) })
		})
	})
}

// ask sends a request, and fails unless its answer begins with a status.
func (c *streamer) ask(want string, headers ...hpack.HeaderField) {
	c.t.Helper()
	if err := c.request("/", 0, headers...); err != nil {
		c.t.Fatal(err)
	}
	if status := c.status(); status != want {
		c.t.Fatalf("the status is %s, want %s", status, want)
	}
}

func TestAClientThatTakesNoRefusalsOfItsHeadersIsCut(t *testing.T) {
	onAllPaths(t, func(t *testing.T, open func(uint32) *streamer) {
		// This client has half of the port's memory, but less than the greedy ones when they are cut.
		modest := open(0)
		for range manyUnseen / 3 {
			modest.ask("400", refusedHeaders["forbidden"]...)
		}

		for kind, headers := range refusedHeaders {
			greedy := open(0)
			for range manyUnseen {
				_ = greedy.request("/", 0, headers...) // it fails when the connection is cut
			}
			if !closed(greedy.conn) {
				t.Fatalf("%s: the connection stays open", kind)
			}
		}
		modest.ask("200")
	})
}

// A proxy passes on the faulty requests of many clients, on a connection that has other streams.
func TestRefusalsOfHeadersCountOnlyUntilTheyAreTakenOrReset(t *testing.T) {
	onAllPaths(t, func(t *testing.T, open func(uint32) *streamer) {
		proxy := open(1 << 10)
		for range manyUnseen {
			proxy.ask("400", refusedHeaders["forbidden"]...)
			if err := proxy.request("/live", 0); err != nil {
				t.Fatal(err)
			}
			proxy.status()
		}
		proxy.ask("200")

		impatient := open(0)
		for range manyUnseen {
			impatient.ask("400", refusedHeaders["forbidden"]...)
			if err := impatient.frames.WriteRSTStream(impatient.last, http2.ErrCodeCancel); err != nil {
				t.Fatal(err)
			}
		}
		impatient.ask("200")
	})
}

func TestRefusalsOfAClosedConnectionCountNoLonger(t *testing.T) {
	t.Parallel()
	s := start(t, false, limited(32, 0))
	for range 2 {
		c := s.openStreamer(0)
		for range manyUnseen / 2 {
			c.ask("400", refusedHeaders["forbidden"]...)
		}
		c.ask("200")

		_ = c.conn.Close()
		s.waitOpen(0)
	}
}

func TestABurstOfRequestsIsNotTakenForRefusals(t *testing.T) {
	onAllPaths(t, func(t *testing.T, open func(uint32) *streamer) {
		const burst = 10 * manyUnseen
		c := open(1 << 10)
		sent := make(chan error, 1)
		go func() {
			var err error
			for i := 0; i < burst && err == nil; i++ {
				err = c.request("/", 0)
			}
			sent <- err
		}()

		for range burst {
			if status := c.status(); status != "200" {
				t.Fatal(status)
			}
		}
		if err := <-sent; err != nil {
			t.Fatal(err)
		}
	})
}
