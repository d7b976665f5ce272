package main

import (
	"context"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/bench/many"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
)

// cellConfig holds the flags of `parterre-bench cell`.
type cellConfig struct {
	ownNodes
	state       filling
	connections int
	duration    time.Duration
}

func newCell(std cli.Streams) *cobra.Command {
	c := &cellConfig{}
	cmd := &cobra.Command{
		Use:   "cell",
		Short: "Measure one cluster for capacity planning: memory, orders a second, log bytes per order",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Fail(cli.ExitFailure, c.run(std, func(cluster *nodes.Cluster) error {
				return c.measure(cmd.Context(), std, cluster)
			}))
		},
	}
	f := cmd.Flags()
	c.flags(f)
	c.state.flags(f, 1_000, 30_000, 0.5)
	f.IntVar(&c.connections, "connections", 256, "connections that sell")
	f.DurationVar(&c.duration, "duration", 10*time.Second, "length of the sale that is measured")
	return cmd
}

// measure fills the cluster, sells at all its events at once, and starts all nodes again.
func (c *cellConfig) measure(ctx context.Context, std cli.Streams, cluster *nodes.Cluster) error {
	if err := c.state.fill(ctx, cluster, std.Err); err != nil {
		return err
	}
	defer c.state.api.Close()
	node := cluster.Nodes[0]
	before, _, err := used(ctx, node)
	if err != nil {
		return err
	}
	sale, err := many.Run(ctx, many.Work{
		Endpoints: c.state.hosts, Connections: c.connections, Duration: c.duration, Timeout: 10 * time.Second,
		Next: inTurn(c.state.names, c.state.labels[c.state.cuts[len(c.state.cuts)-1]:]),
	})
	if err != nil {
		return err
	}
	after, memory, err := used(ctx, node)
	if err != nil {
		return err
	}
	start, err := restartAll(ctx, cluster, "")
	if err != nil {
		return err
	}
	return c.print(std, sale, memory, (after-before)/float64(max(1, sale.Orders)), start)
}

func (c *cellConfig) print(std cli.Streams, sale *many.Result, memory, logBytes float64, start time.Duration) error {
	table := tabwriter.NewWriter(std.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "EVENTS\tSEATS OF EACH\tMEMORY OF A NODE\tORDERS/S\tHOLD P99\tLOG OF A NODE, AN ORDER\tSTART")
	fmt.Fprintf(table, "%d\t%d\t%.0f MiB\t%.0f\t%s\t%.0f bytes\t%s\n", c.state.events, c.state.seats, memory/mebi,
		sale.OrdersPerSecond(), time.Duration(sale.Hold.ValueAtQuantile(99))*time.Microsecond, logBytes,
		start.Round(100*time.Millisecond))
	return table.Flush()
}

// used returns the bytes that a node has written to its log, and its memory.
func used(ctx context.Context, n *nodes.Node) (logBytes, memory float64, err error) {
	series, err := n.Metrics(ctx)
	if err != nil {
		return 0, 0, err
	}

	for name, value := range series {
		if strings.HasPrefix(name, "parterre_disk_store_bytes_total{") && strings.Contains(name, `op="append"`) {
			logBytes += value
		}
	}
	return logBytes, series["process_resident_memory_bytes"], nil
}
