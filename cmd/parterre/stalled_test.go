package main

import (
	"io"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// stallInABody begins a hold, waits until the node asks for its body, and sends none.
func stallInABody(t *testing.T, address string) {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	_ = c.SetDeadline(time.Now().Add(patience))
	_, _ = io.WriteString(c, "POST /v1/events/opening/holds HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99\r\n"+
		"Expect: 100-continue\r\n\r\n")
	const want = "HTTP/1.1 100"
	got := make([]byte, len(want))
	if _, err := io.ReadFull(c, got); string(got) != want {
		t.Fatalf("%q, %v", got, err)
	}
}

func TestAStalledClientFailsNoDrain(t *testing.T) {
	p := startNodes(t, 1)
	if _, err := p.api.SetAccess(t.Context(), "off"); err != nil {
		t.Fatal(err)
	}
	key, err := p.api.PutKey(t.Context(), "autoscaler", client.KeySettings{Roles: []string{"operator"}})
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "key"), key.Secret)
	gateway := startServe(t, "", filepath.Join(dir, "g"), freeAddress(t),
		"--role", "gateway", "--join", p.peers(), "--key-file", filepath.Join(dir, "key"))
	voter := startServe(t, "alone", filepath.Join(dir, "v"), freeAddress(t))
	for _, j := range []*joiner{gateway, voter} {
		j.waitReady(t)
		stallInABody(t, j.http)
		j.stop(t)
		if !strings.Contains(j.logged(), "stalled=1") || strings.Contains(j.logged(), "without leaving") {
			t.Errorf("the log does not count the client, or the node did not leave:\n%s", j.logged())
		}
	}
	poll.Until(t, func() error {
		text := member(t, cli.ExitOK, p.Endpoints(), "list")
		return poll.Expect(!strings.Contains(text, "gateway"), "the gateway is still a member:\n%s", text)
	})
}
