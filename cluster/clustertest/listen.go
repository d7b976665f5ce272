package clustertest

import (
	"math/rand/v2"
	"net"
	"strconv"
	"testing"

	"github.com/parterre/parterre/internal/testing/poll"
)

// Ports for nodes: above the well-known ones, below 32,768, where Linux begins to take ports for outgoing connections.
const (
	firstPort    = 15_000
	lastPort     = 31_999
	portAttempts = 200
)

// listenAnywhere listens on a port of that host of loopback that will still be free when its node is down. It binds the
// UDP port of the same number until the test ends, and skips ports with that mark, as bench/process does.
func listenAnywhere(t testing.TB, host string) net.Listener {
	t.Helper()
	var err error
	for range portAttempts {
		port := strconv.Itoa(firstPort + rand.N(lastPort-firstPort))
		var mark net.PacketConn
		if mark, err = net.ListenPacket("udp", "127.0.0.1:"+port); err != nil {
			continue
		}
		t.Cleanup(func() { _ = mark.Close() })
		var l net.Listener
		if l, err = net.Listen("tcp", net.JoinHostPort(host, port)); err == nil {
			return l
		}
	}
	t.Fatalf("clustertest: no free port: %v", err)
	return nil
}

// listenAgain listens on a node's previous address. The old listener may take a moment to close.
func listenAgain(t testing.TB, addr string) net.Listener {
	t.Helper()
	var l net.Listener
	poll.Until(t, func() error {
		var err error
		l, err = net.Listen("tcp", addr)
		return poll.Expect(err == nil, "clustertest: %s is taken: %v", addr, err)
	})
	return l
}
