package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/internal/guard"
)

// This file has `parterre dev`, which runs a small cluster on this machine, with each node in a child process.

// devConfig are the settings of `parterre dev`.
type devConfig struct {
	data               string
	nodes              int
	http, peer, admin  int
	logStore, logLevel string
	drainTimeout       time.Duration
	formingTimeout     time.Duration // how long the nodes may take to form a cluster
	example            bool
}

func newDev(std cli.Streams) *cobra.Command {
	c := devConfig{drainTimeout: 20 * time.Second, formingTimeout: time.Minute}
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run three nodes on this machine until Ctrl-C; the data stays in a directory",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Fail(cli.ExitFailure, dev(cmd.Context(), c, std))
		},
	}
	f := cmd.Flags()
	f.StringVar(&c.data, "data", "data", "parent of the nodes' data directories")
	f.IntVar(&c.nodes, "nodes", 3, "number of nodes")
	f.IntVar(&c.http, "http-port", 8081, "HTTP port of the first node; the others follow")
	f.IntVar(&c.peer, "peer-port", 7081, "peer port of the first node; the others follow")
	f.IntVar(&c.admin, "admin-port", 9081, "admin port of the first node; the others follow")
	f.StringVar(&c.logStore, "log-store", "", "log store of new data directories: wal or bolt (default wal)")
	f.StringVar(&c.logLevel, "log-level", "warn", "debug, info, warn or error")
	f.BoolVar(&c.example, "example", false, "put the event \"example\" on sale, unless it exists")
	return cmd
}

// dev starts the nodes and prints their output, prefixed with the node's name. It drains them when ctx ends, or when
// the terminal or the output pipe closes. A second signal kills them.
func dev(ctx context.Context, c devConfig, std cli.Streams) error {
	ctx, stop := signal.NotifyContext(ctx, hangups()...)
	defer stop()

	cluster, err := c.startNodes(std.Err)
	if err != nil {
		return err
	}
	defer cluster.Close()

	forming, cancel := context.WithTimeout(ctx, c.formingTimeout)
	defer cancel()
	forming = untilNodeExits(forming, cluster)
	if err := cluster.WaitReady(forming); err != nil {
		if ctx.Err() != nil { // the user has stopped the command, which is no failure
			return nil
		}
		return errors.Join(err, context.Cause(forming))
	}
	c.announce(forming, std.Out, cluster)

	if exited := firstExit(ctx, cluster); exited != nil {
		return exitError(exited)
	}
	return c.drain(std.Out, cluster)
}

// startNodes starts the nodes as child processes, whose lines go to logs.
func (c devConfig) startNodes(logs io.Writer) (*nodes.Cluster, error) {
	binary, err := os.Executable()
	if err != nil {
		return nil, err
	}

	var printing sync.Mutex // keeps the lines of different nodes apart
	return nodes.Start(nodes.Options{
		Binary: binary, Dir: c.data, Count: c.nodes,
		FirstHTTP: c.http, FirstPeer: c.peer, FirstAdmin: c.admin,
		Args: []string{"--log-store", c.logStore, "--log-level", c.logLevel, "--log-format", "text"},
		Output: func(node, text string) {
			printing.Lock()
			defer printing.Unlock()
			fmt.Fprintf(logs, "%s | %s\n", node, text)
		},
	})
}

// untilNodeExits returns a context that also ends when a node exits, for example because its port is taken.
func untilNodeExits(parent context.Context, cluster *nodes.Cluster) context.Context {
	ctx, cancel := context.WithCancelCause(parent)
	guard.Process("the command would wait for ever").Go(func() {
		if exited := firstExit(ctx, cluster); exited != nil {
			cancel(exitError(exited))
		}
	})
	return ctx
}

func exitError(n *nodes.Node) error { return fmt.Errorf("%s ended: %w", n.Name, n.ExitErr()) }

// announce tells the user that the nodes are ready. It makes the event of --example first, since the user may paste a
// request at once.
func (c devConfig) announce(ctx context.Context, out io.Writer, cluster *nodes.Cluster) {
	var example string
	if c.example {
		example = offerExample(ctx, cluster.Endpoints()) + "\n"
	}

	fmt.Fprintf(out, "%d nodes are ready: %s (Ctrl-C drains)\n", c.nodes, strings.Join(cluster.Endpoints(), " "))
	fmt.Fprintln(out, "Only this machine reaches them. All requests are allowed until you make an API key "+
		"(parterre key make --help).")
	fmt.Fprint(out, example)
}

// drain stops the nodes gracefully, until drainTimeout or a further signal ends the wait.
func (c devConfig) drain(out io.Writer, cluster *nodes.Cluster) error {
	fmt.Fprintln(out, "draining")
	ctx, cancel := context.WithTimeout(context.Background(), c.drainTimeout)
	defer cancel()
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	defer stop()

	if err := cluster.Stop(ctx); err != nil {
		return errors.Join(errors.New("the nodes did not drain cleanly"), err)
	}
	fmt.Fprintln(out, "drained; the data stays in", c.data)
	return nil
}

// hangups returns the signals that a foreground program gets when its terminal or output pipe closes. nohup makes a
// program ignore SIGHUP. That signal is then left out, so that the nodes keep running.
func hangups() []os.Signal {
	if signal.Ignored(syscall.SIGHUP) {
		return []os.Signal{syscall.SIGPIPE}
	}
	return []os.Signal{syscall.SIGPIPE, syscall.SIGHUP}
}

// firstExit returns the first node that exits, or nil when ctx ends.
func firstExit(ctx context.Context, cluster *nodes.Cluster) *nodes.Node {
	ended := make(chan *nodes.Node, len(cluster.Nodes))
	for _, n := range cluster.Nodes {
		guard.Process("the command would wait for ever").Go(func() {
			select {
			case <-n.Exited():
				ended <- n
			case <-ctx.Done():
			}
		})
	}

	select {
	case n := <-ended:
		return n
	case <-ctx.Done():
		return nil
	}
}
