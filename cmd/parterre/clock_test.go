package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

var clockTries = flag.Int("clock-tries", 0, "tries of each wrong clock on each node; 0 = one try of two of them")

// wrongClock is a way in which one node's clock goes wrong.
type wrongClock struct {
	name     string
	document string // of package clockfault
	boots    bool   // the node starts with it
}

func wrongClocks() []wrongClock {
	year := func(y int) string {
		return fmt.Sprintf(`{"offset_ms": %d}`, time.Until(time.Date(y, 1, 1, 0, 0, 0, 0, time.UTC)).Milliseconds())
	}
	return []wrongClock{
		{name: "steps an hour ahead", document: `{"offset_ms": 3600000}`},
		{name: "boots in 2040", document: year(2040), boots: true},
		{name: "steps an hour back", document: `{"offset_ms": -3600000}`},
		{name: "runs twice as fast", document: `{"rate_ppm": 1000000}`},
		{name: "boots in 1970", document: year(1970), boots: true},
	}
}

// clocked are three nodes whose clocks the test sets, with an event on sale and one that opens in 50 minutes.
type clocked struct {
	*processes
	dir string
}

const clockedHold = 3 * time.Second

func startClocked(t *testing.T, args ...string) *clocked {
	c := &clocked{dir: t.TempDir()}
	c.processes = startNodesWith(t, 3, func(node string) []string {
		return append([]string{"--fault-clock", filepath.Join(c.dir, node)}, args...)
	})
	c.makeEvent(t, "now", 1_000)
	c.makeEvent(t, "tonight", 1_000)
	soon := time.Now().Add(50 * time.Minute)
	for event, settings := range map[string]client.Settings{
		"now": {HoldTTLSeconds: new(int(clockedHold.Seconds())), SaleClosesAt: &soon}, "tonight": {SaleOpensAt: &soon},
	} {
		if _, err := c.api.PatchEvent(t.Context(), event, settings); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func (c *clocked) set(t *testing.T, node *nodes.Node, document string) {
	file := filepath.Join(c.dir, node.Name)
	if err := os.WriteFile(file+".new", []byte(document), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(file+".new", file); err != nil {
		t.Fatal(err)
	}
}

var anySeat = client.HoldRequest{Buyer: "b", BestAvailable: &client.BestAvailable{Quantity: 1}}

// watch makes a hold. The returned function waits for its expiry, and returns the proven error of the expiry time.
func (c *clocked) watch(t *testing.T) (end func() time.Duration) {
	earliest := time.Now().Add(clockedHold)
	hold, err := c.api.Hold(t.Context(), "now", anySeat)
	if err != nil {
		t.Fatal(err)
	}
	latest := time.Now().Add(clockedHold)
	off := max(0, earliest.Sub(*hold.ExpiresAt), hold.ExpiresAt.Sub(latest))
	return func() time.Duration {
		for ; off <= time.Second; time.Sleep(100 * time.Millisecond) {
			asked := time.Now()
			_, err := c.api.GetHold(t.Context(), "now", hold.Hold)
			if client.CodeOf(err) == "hold_expired" {
				return max(off, time.Until(earliest))
			}
			if err != nil {
				t.Fatal(err)
			}
			off = max(off, asked.Sub(latest))
		}
		return off
	}
}

func (c *clocked) wantTonightClosed(t *testing.T) {
	if _, err := c.api.Hold(t.Context(), "tonight", anySeat); client.CodeOf(err) != "not_on_sale" {
		t.Fatalf("a sale that opens in 50 minutes answers %v", err)
	}
}

// waitStatus waits until `parterre status` exits with a code and prints the given words.
func (c *clocked) waitStatus(t *testing.T, code int, words string) {
	poll.Until(t, func() error {
		var out strings.Builder
		got := run(t.Context(), []string{"status", "--endpoints", c.Endpoints()[0]}, cli.Streams{Out: &out, Err: &out})
		return poll.Expect(got == code && strings.Contains(out.String(), words),
			"want exit code %d and %q, got %d:\n%s", code, words, got, &out)
	})
}

// try breaks the clock of a node that is the leader, or is elected afterwards.
func (c *clocked) try(t *testing.T, clock wrongClock, node, leader *nodes.Node) (off time.Duration) {
	c.lead(t, leader)
	before := c.watch(t)
	c.set(t, node, clock.document)
	if clock.boots {
		if err := node.Kill(); err != nil {
			t.Fatal(err)
		}
		if err := node.Start(); err != nil {
			t.Fatal(err)
		}
	}
	if node != leader {
		c.waitStatus(t, cli.ExitFailure, "the clock of "+node.Name)
	}
	c.lead(t, node)
	meanwhile := c.watch(t)
	c.wantTonightClosed(t)
	off = max(before(), meanwhile())
	c.wantTonightClosed(t)
	c.set(t, node, "")
	c.waitStatus(t, cli.ExitOK, "")
	return off
}

func TestOneWrongClockMovesNoDeadline(t *testing.T) {
	t.Parallel()
	for i, clock := range wrongClocks() {
		for role, where := range []string{"on the leader", "on a follower that is then elected"} {
			if *clockTries == 0 && role != i {
				continue
			}
			t.Run(clock.name+" "+where, func(t *testing.T) {
				c, worst := startClocked(t), time.Duration(0)
				for try := range max(1, *clockTries) {
					worst = max(worst, c.try(t, clock, c.Nodes[try%3], c.Nodes[(try+role)%3]))
					if worst > time.Second {
						t.Fatalf("try %d: a hold ended %v early or late", try, worst)
					}
				}
				t.Logf("%d tries: no hold ended more than %v early or late", max(1, *clockTries), worst)
			})
		}
	}
}

// All clocks were an hour ahead. The commands report it, and the runbook's remedy keeps the order placed in that hour.
func TestALogTimeThatIsAheadIsShownAndSetBack(t *testing.T) {
	archive := "file://" + t.TempDir()
	c := startClocked(t, "--archive", archive, "--archive-interval", "1s")
	for _, node := range c.Nodes {
		c.set(t, node, `{"offset_ms": 3600000}`)
	}
	var order *client.Order
	poll.Until(t, func() error {
		var err error
		order, err = c.api.Sell(t.Context(), "tonight", client.SaleRequest{BestAvailable: anySeat.BestAvailable})
		return poll.Expect(err == nil, "the time does not follow three clocks: %v", err)
	}, poll.Every(100*time.Millisecond))
	for _, node := range c.Nodes {
		c.set(t, node, "")
	}
	c.waitStatus(t, cli.ExitFailure, "parterre member set-time-back")
	waitVerify := func(code int, words string) {
		poll.Until(t, func() error {
			var out strings.Builder
			got := run(t.Context(), []string{"backup", "verify", "--archive", archive}, cli.Streams{Out: &out, Err: &out})
			return poll.Expect(got == code && strings.Contains(out.String(), words),
				"backup verify: want exit code %d and %q, got %d:\n%s", code, words, got, &out)
		}, poll.Every(200*time.Millisecond))
	}
	waitVerify(cli.ExitFailure, "ahead of this machine's clock")

	var out strings.Builder
	heal := []string{"member", "set-time-back", "--endpoints", c.Endpoints()[0]}
	if code := run(t.Context(), heal, cli.Streams{Out: &out, Err: &out}); code != cli.ExitOK {
		t.Fatalf("set-time-back: exit code %d: %s", code, &out)
	}
	c.waitStatus(t, cli.ExitOK, "")
	c.wantTonightClosed(t)
	if off := c.watch(t)(); off > time.Second {
		t.Errorf("a hold ended %v early or late", off)
	}
	if kept, err := c.api.Order(t.Context(), "tonight", order.Order); err != nil || kept.ConfirmedAt.After(time.Now()) {
		t.Errorf("the order of that hour is %+v, %v", kept, err)
	}
	waitVerify(cli.ExitOK, "The newest entry is")
	out.Reset()
	show := []string{"changes", "show", "--event", "tonight", "--endpoints", c.Endpoints()[0], "-o", "json"}
	if code := run(t.Context(), show, cli.Streams{Out: &out, Err: &out}); code != cli.ExitOK ||
		!strings.Contains(out.String(), `"sold": 1`) {
		t.Errorf("changes show: exit code %d: %s", code, &out)
	}
}
