package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/bench/many"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// rejoinConfig holds the flags of `parterre-bench rejoin`.
type rejoinConfig struct {
	ownNodes
	state       filling
	rounds      int
	rate        int
	connections int
	window      time.Duration
	settle      time.Duration
	profiles    string
}

func newRejoin(std cli.Streams) *cobra.Command {
	c := &rejoinConfig{}
	cmd := &cobra.Command{
		Use:   "rejoin",
		Short: "Replace a node that lost its disk, under load, and measure latencies before and during that",
		Long: "Fills a cluster, drives orders at a fixed rate, kills a node, takes its disk away, removes it from\n" +
			"the cluster, and has another join in its place, which is sent the whole state. Prints the latencies\n" +
			"of each phase: all nodes there, one lost, the new one catching up, afterwards. The next round loses\n" +
			"the new one. All phases run on the same machine in one run, so their ratio holds though the machine\n" +
			"may be busy. A hold's latency counts from when it was due.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Fail(cli.ExitFailure, runRejoin(cmd.Context(), c, std))
		},
	}
	f := cmd.Flags()
	c.flags(f)
	c.state.flags(f, 480, 50_000, 1) // when sold out, these events make a snapshot of about 1 GiB
	f.IntVar(&c.rounds, "rounds", 3, "nodes lost one after the other; the median is printed")
	f.IntVar(&c.rate, "rate", 300, "orders a second during the measurement")
	f.IntVar(&c.connections, "connections", 32, "connections, to the nodes that stay")
	f.DurationVar(&c.window, "window", 20*time.Second, "length of each phase except catching up")
	f.DurationVar(&c.settle, "settle", 30*time.Second, "pause after filling, for disks with burst credits")
	f.StringVar(&c.profiles, "profiles", "", "directory for CPU profiles of the nodes that stay, one for each phase")
	return cmd
}

// rejoinFronts are the events that are sold meanwhile: several in each partition.
const rejoinFronts = 12

// rejoinPatience bounds the catching up.
const rejoinPatience = 30 * time.Minute

func runRejoin(ctx context.Context, c *rejoinConfig, std cli.Streams) error {
	if c.rounds < 1 || c.rate < 1 || c.connections < 1 || c.state.events < 1 || c.window < time.Second {
		return errors.New("--rounds, --rate, --connections and --events must be positive, and --window at least 1s")
	}
	return c.run(std, func(cluster *nodes.Cluster) error {
		if err := c.state.fill(ctx, cluster, std.Out); err != nil {
			return err
		}
		defer c.state.api.Close()
		if err := sleep(ctx, c.settle); err != nil {
			return err
		}
		r := &rejoin{c: c, cluster: cluster, std: std, third: cluster.Nodes[2]}
		defer func() { _ = r.third.Kill() }() // the cluster stops only its founders
		return r.run(ctx)
	})
}

// rejoin is one run: its load and the measurements of each phase.
type rejoin struct {
	c       *rejoinConfig
	cluster *nodes.Cluster
	std     cli.Streams
	third   *nodes.Node // the node that is replaced; the other two stay
	next    func(*many.Order) bool
	round   int
	healthy float64   // this round's p99 with all nodes there, in milliseconds
	ratios  []float64 // per round: p99 while catching up ÷ healthy
}

func (r *rejoin) run(ctx context.Context) error {
	if err := r.c.state.open(ctx, numbered("front-%d", rejoinFronts)...); err != nil {
		return err
	}
	r.next = inTurn(r.c.state.names[r.c.state.events:], r.c.state.labels)
	for r.round = 1; r.round <= r.c.rounds; r.round++ {
		if err := r.replace(ctx); err != nil {
			return fmt.Errorf("round %d: %w", r.round, err)
		}
	}
	slices.Sort(r.ratios)
	fmt.Fprintf(r.std.Out,
		"p99 while a new node catches up ÷ p99 with all nodes, %s, %d rounds: median %.2f, min %.2f, max %.2f\n",
		r.c.logStore, r.c.rounds, r.ratios[len(r.ratios)/2], r.ratios[0], r.ratios[len(r.ratios)-1])
	return nil
}

// replace runs one round: the third node is lost and replaced.
func (r *rejoin) replace(ctx context.Context) error {
	r.healthy = 0
	healthy, err := r.phase(ctx, "three nodes", r.idle)
	if err != nil {
		return err
	}
	r.healthy = healthy
	lost := r.third
	// Rename its disk instead of wiping it. Deleting gigabytes would slow the disk that the other nodes share here.
	if err := errors.Join(lost.Kill(), os.Rename(lost.Dir, lost.Dir+".lost")); err != nil {
		return err
	}
	remove := func(ctx context.Context) (*client.Member, error) { return r.c.state.api.RemoveMember(ctx, lost.Name) }
	if err := r.insist(ctx, remove); err != nil {
		return err
	}
	if _, err := r.phase(ctx, "two nodes", r.idle); err != nil {
		return err
	}
	stay := r.cluster.Nodes[:2]
	r.third, err = r.cluster.PlanJoin(fmt.Sprintf("n%d", len(r.cluster.Nodes)+r.round), nil,
		[]string{stay[0].Advertised, stay[1].Advertised})
	if err != nil {
		return err
	}
	joining, err := r.phase(ctx, "catching up", func(ctx context.Context) error { return r.join(ctx, r.third) })
	if err != nil {
		return err
	}
	r.ratios = append(r.ratios, joining/r.healthy)
	_, err = r.phase(ctx, "with the newcomer", r.idle)
	return err
}

func (r *rejoin) idle(ctx context.Context) error { return sleep(ctx, r.c.window) }

// join adds a node and waits until it votes in every partition.
func (r *rejoin) join(ctx context.Context, n *nodes.Node) error {
	begin := time.Now()
	if err := n.Start(); err != nil {
		return err
	}
	add := func(ctx context.Context) (*client.Member, error) {
		return r.c.state.api.AddMember(ctx, client.NewMember{Node: n.Name, Peer: n.Advertised, HTTP: n.HTTP, Role: "voter"})
	}
	if err := r.insist(ctx, add); err != nil {
		return err
	}
	if err := n.WaitReady(ctx); err != nil {
		return err
	}
	fmt.Fprintf(r.std.Out, "the newcomer has caught up after %s", time.Since(begin).Round(10*time.Millisecond))
	promote := func(ctx context.Context) (*client.Member, error) { return r.c.state.api.PromoteMember(ctx, n.Name) }
	err := r.insist(ctx, promote)
	fmt.Fprintf(r.std.Out, ", votes after %s\n", time.Since(begin).Round(10*time.Millisecond))
	return err
}

// insist retries a membership change until it succeeds. A change is refused while another is pending or a node lags.
func (r *rejoin) insist(ctx context.Context, order func(context.Context) (*client.Member, error)) error {
	ctx, cancel := context.WithTimeout(ctx, rejoinPatience)
	defer cancel()
	for {
		m, err := order(ctx)
		if err == nil && !m.UnderWay() {
			return nil
		}
		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			return errors.Join(err, ctx.Err())
		}
	}
}

// phase drives the load while do runs, prints the latencies, and returns the p99 in milliseconds.
func (r *rejoin) phase(ctx context.Context, name string, do func(context.Context) error) (p99 float64, err error) {
	loaded, cancel := context.WithCancel(ctx)
	defer cancel()

	begin := time.Now()
	seen := r.c.state.history()
	var paced atomic.Int64
	var result *many.Result
	var driving errgroup.Group
	driving.Go(func() (err error) {
		result, err = many.Run(loaded, many.Work{
			Endpoints: r.c.state.hosts[:2], Connections: r.c.connections, Duration: rejoinPatience, Timeout: 10 * time.Second,
			History: seen, Next: r.next,
			Pace: func() time.Time {
				return begin.Add(time.Duration(paced.Add(1)) * time.Second / time.Duration(r.c.rate))
			},
		})
		return err
	})
	driving.Go(func() error {
		file := fmt.Sprintf("%d-%s", r.round, strings.ReplaceAll(name, " ", "-"))
		return profile(ctx, r.c.profiles, r.c.window, r.cluster.Nodes[:2], file)
	})

	err = do(ctx)
	cancel()
	if err := errors.Join(err, driving.Wait()); err != nil {
		return 0, err
	}

	// Partial result: the latencies do not come from the history, so they are printed even if only a part of it can be
	// read.
	gap, _, err := seen.LongestGap()
	p99 = r.print(name, result, gap)
	return p99, err
}

func (r *rejoin) print(name string, result *many.Result, gap time.Duration) (p99 float64) {
	all := hdrhistogram.New(1, 60_000_000, 3)
	all.Merge(result.Hold)
	all.Merge(result.Confirm)
	ms := func(q float64) float64 { return float64(all.ValueAtQuantile(q)) / 1000 }
	ratio := ""
	if r.healthy != 0 {
		ratio = fmt.Sprintf(" (%.2f × the p99 with all nodes)", ms(99)/r.healthy)
	}
	fmt.Fprintf(r.std.Out, "round %d, %-18s %4.0f orders/s: p50 %.2f ms, p99 %.2f ms%s, p99.9 %.2f ms, max %.2f ms; "+
		"longest gap %s; %d asked again\n", r.round, name+":", result.OrdersPerSecond(), ms(50), ms(99), ratio, ms(99.9),
		float64(all.Max())/1000, gap.Round(time.Millisecond), result.Retried)
	return ms(99)
}
