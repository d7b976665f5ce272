package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/bench/check"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/onsale"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// demoConfig holds the flags of `parterre-bench demo`.
type demoConfig struct {
	ownNodes
	seats, buyers int
	seed          uint64
	timeout       time.Duration
	watch         bool
}

// watchedSale is how long the sale takes when a person watches.
const watchedSale = 2 * time.Minute

func newDemo(std cli.Streams) *cobra.Command {
	c := demoConfig{}
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Sell an arena out on three real nodes, kill the leader half-way, audit every node",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Fail(cli.ExitFailure, demo(cmd.Context(), c, std))
		},
	}
	f := cmd.Flags()
	f.IntVar(&c.seats, "seats", 30_000, "numbered seats; standing places and tables come on top")
	f.IntVar(&c.buyers, "buyers", 200, "buyers at once, spread over all nodes")
	f.Uint64Var(&c.seed, "seed", 7, "seed of the buyers' choices")
	f.BoolVar(&c.watch, "watch", false, "print a link to the on-sale desk, wait for Enter, and sell in two minutes")
	c.flags(f)
	f.DurationVar(&c.timeout, "timeout", 4*time.Minute, "give up after this long")
	return cmd
}

// demo runs everything in a temporary directory and leaves nothing behind.
func demo(ctx context.Context, c demoConfig, std cli.Streams) error {
	std.Out = &oneAtATime{w: std.Out}
	if c.watch {
		c.timeout += 24 * time.Hour // a person takes their time
		c.public = true
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	return c.run(std, func(cluster *nodes.Cluster) error {
		start := time.Now()
		if err := cluster.WaitReady(ctx); err != nil {
			return err
		}
		fmt.Fprintf(std.Out,
			"three nodes on this machine are ready after %s, log store %s, every answer fsynced on two of three\n",
			time.Since(start).Round(time.Millisecond), c.logStore)
		return sellOut(ctx, c, std, cluster)
	})
}

// sellOut sets the sale up, runs it with a leader killed half-way, and prints the audit.
func sellOut(ctx context.Context, c demoConfig, std cli.Streams, cluster *nodes.Cluster) error {
	arena, err := arenaOf(c.seats)
	if err != nil {
		return err
	}
	api, err := client.New(client.Options{Endpoints: cluster.Endpoints(), Attempts: 1_000})
	if err != nil {
		return err
	}
	defer api.Close()

	sale := &onsale.Sale{
		Client: api, Event: "tour-2027:opening", Arena: arena, Buyers: c.buyers, Seed: c.seed,
	}
	if err := sale.Setup(ctx); err != nil {
		return err
	}
	fmt.Fprintf(std.Out,
		"an arena: %d seats in %d rows, %d standing places, %d tables; %d buyers at once on three nodes\n",
		c.seats, len(sale.Arena.Rows), sale.Arena.Standing(), len(sale.Arena.Tables), c.buyers)

	if c.watch {
		link, err := deskLink(ctx, api, sale.Event, false) // the audit would report changes that no buyer has made
		if err != nil {
			return err
		}
		sale.Lasts = watchedSale
		fmt.Fprintf(std.Out, "the buyers' seat map is at http://%s/map/%s\n", cluster.Nodes[0].HTTP, sale.Event)
		waitForEnter(ctx, std, "open the on-sale desk, then press Enter to begin the sale:\n  "+link)
	}

	killed := make(chan error, 1)
	sale.AtHalf = func() {
		k := &leaderKill{api: api, cluster: cluster, event: sale.Event}
		what, err := k.kill(ctx)
		if err != nil {
			killed <- err
			return
		}
		fmt.Fprintf(std.Out, "half of it is sold (%d places): %s\n", sale.Sold(), what)

		if err := k.wait(ctx); err != nil {
			killed <- err
			return
		}
		fmt.Fprintln(std.Out, "the killed node is back and has caught up")
		killed <- nil
	}

	selling, sold := context.WithCancel(ctx)
	var showing sync.WaitGroup
	showing.Go(func() { showSale(selling, std, sale, c.seats+sale.Arena.Standing()) })
	outcome, err := sale.Run(ctx)
	sold()
	showing.Wait()
	if err != nil {
		return err
	}

	select {
	case err := <-killed:
		if err != nil {
			return err
		}
	case <-ctx.Done():
		return fmt.Errorf("the killed node did not come back: %w", ctx.Err())
	}

	result, err := check.Run(ctx, check.Input{History: outcome.Run, Endpoints: cluster.Endpoints()}, check.Options{})
	if err != nil {
		return err
	}
	if !c.watch {
		fmt.Fprintln(std.Out, "to watch the next sale on the on-sale desk: make demo DEMOFLAGS=--watch")
	}
	outcome.Print(std.Out, result)
	if c.watch {
		waitForEnter(ctx, std, "press Enter to stop the nodes")
	}
	return result.Violated()
}

// deskLink returns a link to the on-sale desk at the client's first node.
func deskLink(ctx context.Context, api *client.Client, events string, steer bool) (string, error) {
	made, err := api.DeskToken(ctx, client.DeskTokenRequest{Events: events, Steer: steer})
	if err != nil {
		return "", fmt.Errorf("make a link to the desk: %w", err)
	}
	return client.DeskLink(api.Endpoints()[0], events, made.Token), nil
}

// showSale prints a bar with the places that are sold, every second until ctx ends.
func showSale(ctx context.Context, std cli.Streams, sale *onsale.Sale, places int) {
	const width = 40
	for before := 0; sleep(ctx, time.Second) == nil; {
		sold := sale.Sold()
		full := min(width, sold*width/places)
		fmt.Fprintf(std.Out, "  [%s%s] %6d places sold, %5d in the last second\n",
			strings.Repeat("#", full), strings.Repeat(".", width-full), sold, sold-before)
		before = sold
	}
}

// waitForEnter prints a request, and returns after a line on standard input or when ctx ends.
func waitForEnter(ctx context.Context, std cli.Streams, request string) {
	fmt.Fprintln(std.Out, request)
	pressed := make(chan struct{})
	go func() {
		_, _ = fmt.Scanln() // without any input there is nothing to wait for
		close(pressed)
	}()
	select {
	case <-pressed:
	case <-ctx.Done():
	}
}

// oneAtATime lets several goroutines write lines.
type oneAtATime struct {
	mu sync.Mutex
	w  io.Writer
}

func (o *oneAtATime) Write(line []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.w.Write(line)
}
