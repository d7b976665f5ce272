package operations

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/poll"
)

// sendRaw opens a connection to an address and sends a text.
func sendRaw(t *testing.T, address, text string) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	_ = c.SetDeadline(time.Now().Add(time.Minute))
	_, _ = io.WriteString(c, text)
	return c
}

func TestStalledClientsMakeRoomForABuyer(t *testing.T) {
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.Files.Clients = 4 })
	// Until the shop has started, requests wait for the shop and not for their clients, so none of them can be cut.
	poll.For(t, "the shop's start", func() bool {
		answer, _ := io.ReadAll(sendRaw(t, s.Listener.Addr().String(), "GET / HTTP/1.0\r\n\r\n"))
		return strings.HasPrefix(string(answer), "HTTP/1.0 200")
	})

	const half = "POST /webhooks/payment HTTP/1.1\r\nHost: a\r\nContent-Length: 99\r\n\r\n{"
	var stalled []net.Conn
	for range 6 {
		stalled = append(stalled, sendRaw(t, s.Listener.Addr().String(), half))
	}
	e2e.NewBuyer(t).Get(s.Shop)

	cut := make(chan bool, len(stalled))
	for _, c := range stalled {
		go func() {
			got, err := io.ReadAll(c)
			cut <- err == nil && len(got) == 0 // after a timeout the shop would answer
		}()
	}
	if !<-cut {
		t.Error("no stalled client made room")
	}
}
