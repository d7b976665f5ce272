package main

import (
	"flag"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

var gateways = flag.Int("gateways", 2, "gateways that come and go")

// Gateways start during an on-sale, as under an autoscaler, take their share of the sales, and stop. No request fails,
// and no operator changes the membership. `make gateways` runs five gateways.
func TestGatewaysComeAndGoDuringAnOnSale(t *testing.T) {
	// Many processes starve each other on a small machine, so requests must be able to wait for an election.
	calm := []string{
		"--raft-heartbeat", "2s", "--raft-election", "2s", "--raft-lease", "2s", "--request-timeout", "45s",
		"--drain-delay", node.DefaultConfig().DrainDelay.String(),
	}
	p := startProcesses(t, calm...)
	p.makeEvent(t, "opening", 60_000)
	if _, err := p.api.SetAccess(t.Context(), "off"); err != nil { // the sellers in this test have no key
		t.Fatal(err)
	}
	key, err := p.api.PutKey(t.Context(), "autoscaler", client.KeySettings{Roles: []string{"operator"}})
	if err != nil {
		t.Fatal(err)
	}
	dir, addresses := t.TempDir(), p.httpAddresses()
	writeFile(t, filepath.Join(dir, "key"), key.Secret)
	for range *gateways {
		addresses = append(addresses, freeAddress(t))
	}
	b := balance(t, addresses...)
	stop := b.sell(t)
	defer stop()

	began := time.Now()
	var started []*joiner
	for i, address := range addresses[len(p.Nodes):] {
		flags := append([]string{"--role", "gateway", "--join", p.peers(), "--key-file", filepath.Join(dir, "key")}, calm...)
		started = append(started, startServeAt(t, "", filepath.Join(dir, fmt.Sprint("g", i)), freeAddress(t), address, flags...))
	}
	for i, g := range started {
		g.waitReady(t)
		t.Logf("gateway %d was ready after %s", i+1, time.Since(began).Round(10*time.Millisecond))
		b.waitReady(t, len(p.Nodes)+i)
	}
	b.waitSales(t, 200)
	for _, g := range started {
		_ = g.cmd.Process.Signal(syscall.SIGTERM)
	}
	for _, g := range started {
		g.waitExit(t)
	}
	stop()
	t.Logf("%d sales", b.tried.Load())
	poll.Until(t, func() error {
		text := member(t, cli.ExitOK, p.Endpoints(), "list")
		return poll.Expect(!strings.Contains(text, "gateway"), "members that are gone, or names that are kept:\n%s", text)
	})
}
