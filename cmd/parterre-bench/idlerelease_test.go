package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"maps"
	"slices"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/onsale"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testbuild"
)

// This file compares idle events in this version and in a release. Each version fills a node of its own, and the two
// nodes then run in turns.

var (
	idleEvents = flag.Int("idle-events", 0, "idle small events beside a sale; 0 = that test is skipped")
	idleArenas = flag.Int("idle-arenas", 0, "idle half-sold arenas; 0 = that test is skipped")
	idleRounds = flag.Int("idle-rounds", 5, "starts of each version")
)

// version is the node of one program, and the figures of its rounds by their names.
type version struct {
	*pastNodes
	node    *nodes.Node
	figures map[string][]float64
}

func startVersion(t *testing.T, program string, behind time.Duration) *version {
	p := startInThePast(t, behind, nodes.Options{Binary: program, Count: 1, Args: []string{"--partitions", "1"}})
	return &version{pastNodes: p, node: p.Nodes[0], figures: map[string][]float64{}}
}

func (v *version) note(name string, value float64) { v.figures[name] = append(v.figures[name], value) }

// stop ends the node with a snapshot, so that its next start replays no log.
func (v *version) stop() {
	must(v.t, v.api.Snapshot(v.t.Context()))
	must(v.t, v.Stop(v.t.Context()))
}

// start starts the node again, and notes what that has cost.
func (v *version) start() {
	must(v.t, v.node.Start())
	must(v.t, v.node.WaitReady(v.t.Context()))
	v.note("processor time to start, s", v.processorSeconds(v.node))
}

// printVersions prints the median and the range of each figure, and the ratio of the medians.
func printVersions(t *testing.T, release, current *version) {
	table := tabwriter.NewWriter(t.Output(), 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "MEDIAN OF %d (RANGE)\tRELEASE\tTHIS VERSION\tRATIO\n", *idleRounds)
	for _, name := range slices.Sorted(maps.Keys(release.figures)) {
		var medians []float64
		fmt.Fprint(table, name)
		for _, v := range []*version{release, current} {
			sorted := slices.Sorted(slices.Values(v.figures[name]))
			median := (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
			medians = append(medians, median)
			fmt.Fprintf(table, "\t%.2f (%.2f to %.2f)", median, sorted[0], sorted[len(sorted)-1])
		}
		fmt.Fprintf(table, "\t%.3f\n", medians[1]/medians[0])
	}
	must(t, table.Flush())
}

func TestASaleDuringASnapshotOfIdleEvents(t *testing.T) {
	if *idleEvents == 0 || *oldProgram == "" {
		t.Skip("run make soak SOAK=idle-events")
	}
	arena, err := arenaOf(60_000)
	must(t, err)
	fill := func(program string) *seller {
		v := startVersion(t, program, 0)
		small, err := newSale(t.Context(), v.Cluster, smallSeats, numbered("show-%06d", *idleEvents)...)
		must(t, err)
		small.api.Close()

		stadium := &onsale.Sale{Client: v.api, Event: "stadium", Arena: arena}
		must(t, stadium.Setup(t.Context()))
		v.stop()
		return &seller{version: v, stadium: stadium}
	}
	release, current := fill(*oldProgram), fill(testbuild.Program(t, "parterre"))

	for range *idleRounds {
		for _, s := range []*seller{release, current} {
			s.start()
			s.note("longest sale during a snapshot, ms", s.sellDuringASnapshot().Seconds()*1_000)
			s.note("peak resident memory, MiB", s.peakMiB(s.node))
			s.note("live heap, MiB", s.liveHeapMiB(s.node))
			s.wantState(*idleEvents+1, s.sold)
			must(t, s.Stop(t.Context()))
		}
	}
	printVersions(t, release.version, current.version)
}

// seller is a version that sells a stadium's seats one after the other.
type seller struct {
	*version
	stadium *onsale.Sale
	sold    int
}

// sellOne sells the next seat, and returns how long that took.
func (s *seller) sellOne() time.Duration {
	left := s.stadium.Arena.Labels[s.sold:]
	if len(left) == 0 {
		s.t.Fatal("the stadium is sold out before the last round")
	}

	request := client.SaleRequest{Seats: left[:1]}
	began := time.Now()
	_, err := s.api.Sell(s.t.Context(), s.stadium.Event, request)
	must(s.t, err)
	s.sold++
	return time.Since(began)
}

// sellDuringASnapshot sells until a snapshot is written, and returns the longest sale.
func (s *seller) sellDuringASnapshot() (longest time.Duration) {
	s.sellOne() // the first sale opens the connection, and wakes the event
	written := make(chan error, 1)
	go func() { written <- s.api.Snapshot(s.t.Context()) }()

	// At this pace the stadium lasts, and the sales that the next start replays cost next to nothing.
	pace := time.NewTicker(2 * time.Millisecond)
	defer pace.Stop()
	for {
		longest = max(longest, s.sellOne())
		select {
		case err := <-written:
			must(s.t, err)
			return longest
		case <-pace.C:
		}
	}
}

func TestAStartWithIdleArenas(t *testing.T) {
	if *idleArenas == 0 || *oldProgram == "" {
		t.Skip("run make soak SOAK=idle-arenas")
	}
	fill := func(program string) (*version, *filling) {
		v := startVersion(t, program, keysForgottenAfter)
		arenas := &filling{events: *idleArenas, seats: 30_000, sold: 0.5}
		must(t, arenas.fill(t.Context(), v.Cluster, io.Discard))
		arenas.api.Close()
		v.stop()
		v.setClock(0)
		return v, arenas
	}
	release, _ := fill(oldProgramWithFaults())
	current, arenas := fill(nodeProgram(t))

	// A day later, the release still has all keys, and this version forgets them. Its leader would need minutes for
	// that, so strong reads send the same command.
	must(t, current.node.Start())
	must(t, current.WaitReady(t.Context()))
	const keysPerOrder, keysPerCommand = 2, 256
	must(t, each(t.Context(), arenas.events, func(ctx context.Context, i int) error {
		for range 1 + arenas.buyers*keysPerOrder/keysPerCommand {
			if _, err := current.api.Availability(ctx, arenas.names[i], client.Strong()); err != nil {
				return err
			}
		}
		return nil
	}))
	current.stop()

	for range *idleRounds {
		for _, v := range []*version{release, current} {
			v.start()
			v.note("live heap, MiB", v.liveHeapMiB(v.node))
			v.wantState(arenas.events, arenas.events*arenas.cuts[arenas.buyers])
			must(t, v.Stop(t.Context()))
		}
	}
	printVersions(t, release, current)
}

func TestAFollowerOfAReleaseForgetsOldKeysWithItsLeader(t *testing.T) {
	if *oldProgram == "" {
		t.Skip("run make soak SOAK=idle-follower")
	}
	program := nodeProgram(t)
	p := startInThePast(t, keysForgottenAfter+time.Hour, nodes.Options{
		Binary: oldProgramWithFaults(), Count: 3, Args: []string{"--partitions", "1"},
		BinaryOf: func(node string) string { return map[string]string{"n1": program}[node] },
	})
	const follower = 1
	snapshotBytes := func() float64 {
		must(t, p.api.At(follower).Snapshot(t.Context()))
		return p.total(p.Nodes[follower], "parterre_raftlog_snapshot_bytes", "")
	}

	// Each event has more keys than one command forgets, and holds that expire.
	events := &filling{events: 6, seats: 2_000, sold: 0.5, held: 0.1}
	must(t, events.fill(t.Context(), p.Cluster, io.Discard))
	events.api.Close()

	// The holds must expire before the second step of the clock. Otherwise they are not a day old after it.
	held := func() float64 { return p.total(p.Nodes[follower], "parterre_actors_places", `"held"`) }
	poll.For(t, "the follower to count the holds", func() bool { return held() > 0 })
	p.setClock(keysForgottenAfter)
	poll.For(t, "the holds' expiry", func() bool { return held() == 0 })
	before := snapshotBytes()

	// No client sends a command, and the release never asks to forget. So only the leader can shrink the snapshot.
	p.setClock(0)
	poll.Until(t, func() error {
		if err := p.api.Transfer(t.Context(), 0, "n1"); err != nil {
			return err
		}
		after := snapshotBytes()
		return poll.Expect(after < before/2, "the follower's snapshot has %.0f bytes of %.0f", after, before)
	}, poll.Every(time.Second))

	p.wantEqualHashes(events.names[0])
}

// wantEqualHashes sells a seat, and compares the state hashes of the only partition's replicas at a later checkpoint.
func (p *pastNodes) wantEqualHashes(event string) {
	replicas := func() []client.ReplicaStatus {
		status, err := p.api.Cluster(p.t.Context())
		must(p.t, err)
		return status.Partitions[0].Replicas
	}
	var applied uint64
	for _, r := range replicas() {
		applied = max(applied, r.Applied)
	}
	_, err := p.api.Sell(p.t.Context(), event, client.SaleRequest{BestAvailable: &client.BestAvailable{Quantity: 1}})
	must(p.t, err)

	poll.Until(p.t, func() error {
		all := replicas()
		differs := func(r client.ReplicaStatus) bool {
			return r.Halted != "" || r.HashIndex <= applied || r.HashIndex != all[0].HashIndex || r.StateHash != all[0].StateHash
		}
		return poll.Expect(len(all) == len(p.Nodes) && !slices.ContainsFunc(all, differs), "the replicas are %+v", all)
	})
}
