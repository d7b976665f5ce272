package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// The runbook's commands are carried out on nodes that panic for one buyer (testdata/panic.patch).
func TestTheRunbookLeadsOutOfAHaltOnAllNodes(t *testing.T) {
	t.Parallel()
	faulty, page := buildPatched(t, "testdata/panic.patch"), blocksOf(t, "../../docs/RUNBOOK.md")
	look := page["All nodes halt at one index"]
	t.Run("a fixed version", func(t *testing.T) {
		h := haltAll(t, faulty, 0, look) // the partition with the keys
		h.restartAll()
		h.wantHalted()
		h.wantHealthySelling()
		h.mend(page["The way out with a fixed version"])
	})
	t.Run("a restore", func(t *testing.T) {
		haltAll(t, faulty, 1, look).restore(page["The way out without a new version"])
	})
}

// haltedCluster is a cluster of two partitions, one of which is halted on all nodes.
type haltedCluster struct {
	*processes
	t               *testing.T
	home            string // the operator's directory
	key             string // the shop's
	partition       int
	halted, healthy string               // events
	sold            map[string]soldOrder // all acknowledged orders
}

func haltAll(t *testing.T, faulty string, partition int, look []string) *haltedCluster {
	h := &haltedCluster{t: t, home: t.TempDir(), partition: partition}
	h.processes = startProcesses(t, "--partitions", "2")
	for i := 0; h.halted == "" || h.healthy == ""; i++ {
		h.makeEvent(t, drillEvents[i], 20)
		e, err := h.api.Event(t.Context(), drillEvents[i], client.Strong())
		h.ok(err)
		if int(e.Partition) == partition {
			h.halted = e.Event
		} else {
			h.healthy = e.Event
		}
	}
	for _, name := range []string{"audit", "shop"} { // h.api gets the first key, which the runbook does not limit
		secret, _ := parterre(t, cli.ExitOK, "", "key", "make", name, "--role", "seller", "--data", h.Nodes[0].Dir)
		h.key = strings.TrimSpace(secret)
		if name == "audit" {
			h.api = h.shop(1_000, h.Nodes...)
		}
	}
	order, err := h.api.Sell(t.Context(), h.halted, client.SaleRequest{Selection: seatNumber(1)})
	h.ok(err)
	h.sold = map[string]soldOrder{order.Order: {event: h.halted, seat: "A-1-1"}}
	for _, n := range h.Nodes {
		n.Use(faulty)
	}
	h.restartAll()

	once := h.shop(1, h.Nodes...)
	h.until("the request reaches a leader", func() error {
		if err = h.fatalHold(once); client.CodeOf(err) == client.CodeNoLeader {
			return err
		}
		return nil
	})
	if client.CodeOf(err) != client.CodeOutcomeUnknown {
		t.Fatalf("the request that caused the halt: %v", err)
	}
	h.wantHalted()
	h.wantHealthySelling()
	reason := fmt.Sprintf(`panic in decide of event %q at log index`, h.halted)
	verdict := fmt.Sprintf("partition %d is halted on most voters, and no node leads it", partition)
	h.until("status reports the halt", func() error {
		out, err := h.run(h.Nodes[0], look[0])
		if err == nil || strings.Count(out, reason) < len(h.Nodes) || !strings.Contains(out, verdict) {
			return fmt.Errorf("%v: %s", err, out)
		}
		return nil
	})
	return h
}

func (h *haltedCluster) mend(blocks []string) {
	for _, n := range h.Nodes {
		h.must(n, blocks[0])
	}
	h.waitReady(h.t)
	shop := h.shop(1_000, h.Nodes...)
	seat, err := shop.Seat(h.t.Context(), h.halted, "A-1-2", client.Strong())
	if err != nil || seat.State != "held" {
		h.t.Errorf("the entry that panicked is not decided: %+v, %v", seat, err)
	}
	h.ok(h.fatalHold(shop)) // only the first answer again can be a success
	wantSold(h.t, h.api, h.sold)
}

func (h *haltedCluster) restore(blocks []string) {
	t, n1 := h.t, h.Nodes[0]
	noLag := regexp.MustCompile(fmt.Sprintf(`(?m)^%d +\S+ +\d+ +%s +\d+ +0 `, 1-h.partition, n1.Name))
	h.until("n1 has no lag", func() error {
		if out, _ := h.run(n1, blocks[0]); !noLag.MatchString(out) { // status fails while a partition is halted
			return errors.New(out)
		}
		return nil
	})
	for _, n := range h.Nodes {
		h.must(n, blocks[1])
	}
	out, err := h.run(n1, blocks[2])
	if err == nil {
		t.Fatalf("the command has not failed: %s", out)
	}
	named := regexp.MustCompile(`(?s)entry \d+ of .*panic in decide.*(--partition \d --at \S+Z)`).FindStringSubmatch(out)
	if named == nil || strings.Contains(out, "goroutine ") {
		t.Fatalf("%v: %s", err, out)
	}
	out, err = h.run(n1, "parterre restore --from /var/lib/parterre.old")
	if err == nil || !strings.Contains(out, named[1]) {
		t.Errorf("restore does not name the moment: %v: %s", err, out)
	}
	for flags, want := range map[string]string{"1": "needs --at", "2 --at 20:04": "no partition 2"} {
		out, err := h.run(n1, "parterre restore --from /var/lib/parterre.old --partition "+flags)
		if err == nil || !strings.Contains(out, want) {
			t.Errorf("restore --partition %s: %v: %s", flags, err, out)
		}
	}
	h.must(n1, strings.ReplaceAll(blocks[3], "--partition 1 --at 2027-03-01T20:04:00Z", named[1]))
	h.ok(n1.Start()) // as the guide to a recovery says
	h.must(n1, "until curl -fs localhost:9080/readyz; do sleep 1; done")
	later, err := os.ReadFile(filepath.Join(h.home, "later.csv"))
	if err != nil || strings.Count(string(later), "\n") != 1 {
		t.Errorf("%v: no order is lost, but these are listed:\n%s", err, later)
	}
	h.must(n1, blocks[4])

	shop := h.shop(1_000, n1)
	if err := h.fatalHold(shop); client.CodeOf(err) != client.CodeNotAllowed {
		t.Errorf("the buyer's retry: %v", err)
	}
	h.sellHealthy(shop)
	wantSold(t, h.api, h.sold) // through the logs of both partitions
}

// wantHalted waits until every node is ready, refuses the halted partition's commands and raises the alert.
func (h *haltedCluster) wantHalted() {
	h.t.Helper()
	for _, n := range h.Nodes {
		h.until(n.Name+" is halted and ready", func() error {
			if !strings.Contains(scrape(h.t, n), fmt.Sprintf(`halted_state{partition="%d"} 1`, h.partition)) {
				return errors.New("the alert's metric is not 1")
			}
			shop := h.shop(1, n)
			if ready, err := shop.Ready(h.t.Context()); err != nil || ready.Status != "ready" {
				return fmt.Errorf("%+v, %v", ready, err)
			}
			_, err := shop.Hold(h.t.Context(), h.halted, client.HoldRequest{Selection: seatNumber(3)})
			if client.CodeOf(err) != client.CodeHalted {
				return fmt.Errorf("a hold: %v", err)
			}
			return nil
		})
	}
}

// wantHealthySelling asks each node what a shop asks: the list, the places of every event, and a sale.
func (h *haltedCluster) wantHealthySelling() {
	h.t.Helper()
	for _, n := range h.Nodes {
		shop, listed := h.shop(1_000, n), map[string]bool{}
		for e, err := range shop.AllEvents(h.t.Context()) {
			h.ok(err)
			listed[e.Event] = true
			_, err = shop.Availability(h.t.Context(), e.Event)
			h.ok(err)
		}
		if !listed[h.healthy] || !listed[h.halted] {
			h.t.Errorf("%s lists %v", n.Name, listed)
		}
		h.sellHealthy(shop)
	}
}

// sellHealthy sells the next seat of the healthy event.
func (h *haltedCluster) sellHealthy(shop *client.Client) {
	h.t.Helper()
	seat := seatNumber(len(h.sold))
	order, err := shop.Sell(h.t.Context(), h.healthy, client.SaleRequest{Selection: seat})
	h.ok(err)
	h.sold[order.Order] = soldOrder{event: h.healthy, seat: seat.Seats[0]}
}

// fatalHold sends the request at which the faulty build panics, always with the same key.
func (h *haltedCluster) fatalHold(shop *client.Client) error {
	_, err := shop.Hold(h.t.Context(), h.halted, client.HoldRequest{Buyer: "b-panic", Selection: seatNumber(2)},
		client.WithKey("fatal"))
	return err
}

func seatNumber(n int) client.Selection {
	return client.Selection{Seats: []string{fmt.Sprint("A-1-", n)}}
}

// shop returns a client with the shop's key.
func (h *haltedCluster) shop(attempts int, at ...*nodes.Node) *client.Client {
	options := client.Options{Attempts: attempts, Key: h.key}
	for _, n := range at {
		options.Endpoints = append(options.Endpoints, "http://"+n.HTTP)
	}
	shop, err := client.New(options)
	h.ok(err)
	h.t.Cleanup(shop.Close)
	return shop
}

func (h *haltedCluster) restartAll() {
	h.t.Helper()
	for _, n := range h.Nodes {
		h.ok(n.Kill())
	}
	for _, n := range h.Nodes {
		h.ok(n.Start())
	}
	h.waitReady(h.t)
}

// run carries out a block of commands for a node. It stands in for apt and systemctl, and a shell does the rest.
func (h *haltedCluster) run(n *nodes.Node, block string) (out string, err error) {
	ctx, cancel := context.WithTimeout(h.t.Context(), patience)
	defer cancel()
	here := strings.NewReplacer("/var/lib/parterre", n.Dir, "localhost:9080", n.Admin, "finale", h.healthy)
	for line := range strings.SplitSeq(strings.ReplaceAll(block, "\\\n", ""), "\n") {
		line = strings.TrimSuffix(line, " &&") // this loop stops at a failure, too
		switch line {
		case "apt install ./parterre_*.deb":
			mended, err := os.Executable()
			if err != nil {
				return out, fmt.Errorf("%s: %w", line, err)
			}
			n.Use(mended)
		case "systemctl stop parterre":
			err = n.Stop(ctx)
		case "systemctl restart parterre":
			err = errors.Join(n.Stop(ctx), n.Start())
		default:
			if !regexp.MustCompile(`^(#|parterre|mv|until curl) `).MatchString(line) {
				return out, fmt.Errorf("the test does not know the command %q", line)
			}
			script := `parterre() { "$0" "$@"; }; ` + here.Replace(line)
			shell := exec.CommandContext(ctx, "bash", "-c", script, n.Binary())
			shell.Dir, shell.Env = h.home, append(os.Environ(), "PARTERRE_DATA="+n.Dir)
			var printed []byte
			printed, err = shell.CombinedOutput()
			out += string(printed)
		}
		if err != nil {
			return out, fmt.Errorf("%s: %w", line, err)
		}
	}
	return out, nil
}

func (h *haltedCluster) must(n *nodes.Node, block string) {
	h.t.Helper()
	if out, err := h.run(n, block); err != nil {
		h.t.Fatalf("on %s: %v\n%s", n.Name, err, out)
	}
}

func (h *haltedCluster) until(what string, check func() error) {
	h.t.Helper()
	poll.Until(h.t, func() error {
		err := check()
		return poll.Expect(err == nil, "waiting until %s: %v", what, err)
	}, poll.Every(100*time.Millisecond))
}

func (h *haltedCluster) ok(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}
