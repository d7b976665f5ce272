package ctl

import (
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has `parterre member`, which lists and changes the nodes of a cluster. A new node is first a learner, which
// gets the log but has no vote, and is then promoted to a voter. A gateway serves requests, and never votes.

// memberConfig holds the settings of the commands about members.
type memberConfig struct {
	AskConfig
	in   client.NewMember // the flags of add
	wait bool
}

// memberPoll is the interval between checks whether a membership change is done.
const memberPoll = 200 * time.Millisecond

func newMember(std cli.Streams) *cobra.Command {
	root := &cobra.Command{
		Use:   "member",
		Short: "List, add, promote, move and remove the members of a cluster",
		Long: "List, add, promote, move and remove the members of a cluster. The cluster completes a change even if this\n" +
			"command or the node that took it ends; asking again is harmless. A name is used once in a cluster's life.\n" +
			"The owner of a node's data directory needs no key for that on the node's own machine, unless --endpoints are given.\n" +
			"Exit code 0: done; 1: refused, or not done in time; 3: no node answered.",
	}
	cli.Group(root)

	c := &memberConfig{}
	c.Register(root.PersistentFlags(), 2*time.Minute, "stop waiting after this long; the change continues")
	c.RegisterOutput(root.PersistentFlags())

	root.AddCommand(
		c.command(std, "list", "Show every member with its role, state and lag in each partition, and the names that are used up",
			cobra.NoArgs, c.list),
		c.newToken(std), c.newAdd(std),
		c.command(std, "promote NODE", "Make a learner that has caught up a voter in every partition",
			cobra.ExactArgs(1), c.change((*client.Client).PromoteMember)),
		c.newMove(std), newAddresses(std),
		c.command(std, "remove NODE", "Remove a member permanently; its leaderships are handed over first",
			cobra.ExactArgs(1), c.change((*client.Client).RemoveMember)),
		c.newPrefer(std),
		c.command(std, "raise-level", "Raise the feature level now; no member can go back to an older version then",
			cobra.NoArgs, changeLevel((*client.Client).RaiseLevel)),
		c.command(std, "hold-level", "Keep the feature level until raise-level, so that members can go back to the version before",
			cobra.NoArgs, changeLevel((*client.Client).HoldLevel)),
		c.command(std, "set-time-back", "Reset the log time to the cluster's time, if it is ahead",
			cobra.NoArgs, setTimeBack),
	)
	return root
}

func (c *memberConfig) newAdd(std cli.Streams) *cobra.Command {
	add := c.command(std, "add NODE", "Add a node, which is started with --join, as a learner or gateway",
		cobra.ExactArgs(1), c.add)

	f := add.Flags()
	f.StringVar(&c.in.Peer, "peer", "", "host:port of the new node's peer port, as in its own --peer")
	f.StringVar(&c.in.HTTP, "http", "", "the new node's HTTP address, shown until it reports its own")
	f.StringVar(&c.in.Role, "role", "voter", "voter (learns, then votes once promoted) or gateway (never votes)")
	f.BoolVar(&c.wait, "wait", false, "also wait until the node runs and has caught up")
	_ = add.MarkFlagRequired("peer") // the flag exists
	return add
}

func (c *memberConfig) newMove(std cli.Streams) *cobra.Command {
	peer := ""
	request := func(api *client.Client, ctx context.Context, name string, o ...client.Option) (*client.Member, error) {
		return api.MoveMember(ctx, name, peer, o...)
	}

	move := c.command(std, "move NODE", "Change a member's address: stop it, run this command, start it there with --peer",
		cobra.ExactArgs(1), c.change(request))
	move.Flags().StringVar(&peer, "peer", "", "new host:port of the member's peer port")
	_ = move.MarkFlagRequired("peer") // the flag exists
	return move
}

// newAddresses creates `parterre member addresses`. It asks no node, since there is no quorum when it is needed.
func newAddresses(std cli.Streams) *cobra.Command {
	var data string
	cmd := &cobra.Command{
		Use:   "addresses NODE=HOST:PORT… --data DIR",
		Short: "Tell a stopped node the new addresses of all members, after a change of network",
		Long: "Tell a stopped node the new addresses of all members, after a change of network. While a majority of the voters\n" +
			"is connected, use `parterre member move`. Otherwise stop all nodes, give each data directory the\n" +
			"same addresses, and start them there.",
		Example: "  parterre member addresses n1=10.1.0.1:7080 n2=10.1.0.2:7080 n3=10.1.0.3:7080 --data /var/lib/parterre",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			members, err := node.ReadMembers(strings.Join(args, ","), node.CheckRemote)
			if err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			if err := cluster.Readdress(data, members); err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}

			_, err = fmt.Fprintf(std.Out, "The node of %s will use these addresses.\n", data)
			return cli.Fail(cli.ExitFailure, err)
		},
	}

	cmd.Flags().StringVar(&data, "data", "", "the node's data directory")
	_ = cmd.MarkFlagRequired("data") // the flag exists
	return cmd
}

func setTimeBack(ctx context.Context, api *client.Client, _ []string, out io.Writer) error {
	if err := api.SetTimeBack(ctx); err != nil {
		return err
	}
	fmt.Fprintln(out, "No log time is ahead now.")
	return nil
}

// changeLevel returns an action that sends a request about the feature level, and then prints the level.
func changeLevel(request func(*client.Client, context.Context, ...client.Option) error) action {
	return func(ctx context.Context, api *client.Client, _ []string, out io.Writer) error {
		if err := request(api, ctx); err != nil {
			return err
		}

		seen, err := api.Cluster(ctx)
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "feature level %d; versions that do not know it cannot be started any more\n", seen.FeatureLevel)
		if seen.FeatureLevelWaits != "" {
			fmt.Fprintf(out, "next level: %s\n", seen.FeatureLevelWaits)
		}
		return nil
	}
}

func (c *memberConfig) list(ctx context.Context, api *client.Client, _ []string, out io.Writer) error {
	m, err := api.Members(ctx)
	if err != nil {
		return err
	}
	return c.Print(out, m, func(out io.Writer) error { return printMembers(out, m) })
}

func (c *memberConfig) add(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
	c.in.Node = args[0]
	request := func(ctx context.Context) (*client.Member, error) { return api.AddMember(ctx, c.in) }
	m, err := repeatUntilDone(ctx, request)
	if err != nil {
		return err
	}

	// Repeating the request is harmless, and returns the member's present state.
	for c.wait && !m.Ready {
		if err := awaitNextPoll(ctx, m); err != nil {
			return err
		}
		if m, err = request(ctx); err != nil {
			return err
		}
	}
	return c.printMember(out, m)
}

// memberRequest is a method of the client that changes the member of a given name.
type memberRequest func(*client.Client, context.Context, string, ...client.Option) (*client.Member, error)

// change returns an action that changes a member, and waits until the change is done.
func (c *memberConfig) change(request memberRequest) action {
	return func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
		m, err := repeatUntilDone(ctx, func(ctx context.Context) (*client.Member, error) {
			return request(api, ctx, args[0])
		})
		if err != nil {
			return err
		}
		return c.printMember(out, m)
	}
}

// repeatUntilDone repeats a membership request until the change is done or ctx ends. Repeating is harmless, and each
// answer has the member's current state.
func repeatUntilDone(
	ctx context.Context, request func(context.Context) (*client.Member, error),
) (*client.Member, error) {
	for {
		m, err := request(ctx)
		if err != nil {
			return nil, err
		}
		if !m.UnderWay() {
			return m, nil
		}
		if err := awaitNextPoll(ctx, m); err != nil {
			return nil, err
		}
	}
}

// awaitNextPoll waits for memberPoll. If ctx ends first, it returns an error that says how far the change has come.
func awaitNextPoll(ctx context.Context, m *client.Member) error {
	select {
	case <-time.After(memberPoll):
		return nil
	case <-ctx.Done():
		return cli.Fail(cli.ExitFailure, fmt.Errorf(
			"%s is still %s; the change continues, and `parterre member list` shows its progress: %w",
			m.Node, m.State, ctx.Err()))
	}
}

func (c *memberConfig) printMember(out io.Writer, m *client.Member) error {
	return c.Print(out, m, func(out io.Writer) error {
		_, err := fmt.Fprintf(out, "%s: %s\n", m.Node, m.State)
		return err
	})
}

func printMembers(w io.Writer, m *client.Members) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprint(table, "NODE\tROLE\tSTATE\tPEER\tHTTP\tREACHABLE\tREADY")
	if len(m.Members) > 0 {
		for _, p := range m.Members[0].Partitions {
			fmt.Fprintf(table, "\tPARTITION %d", p.Partition)
		}
	}
	fmt.Fprintln(table)

	for _, n := range m.Members {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\t%s",
			n.Node, n.Role, n.State, n.Peer, n.HTTP, yesNo(n.Reachable), yesNo(n.Ready))
		for _, p := range n.Partitions {
			lag := "unknown"
			if n.Reachable {
				lag = fmt.Sprint(p.Lag)
			}
			fmt.Fprintf(table, "\t%s, lag %s", p.Suffrage, lag)
		}
		fmt.Fprintln(table)
	}

	for _, r := range m.Removed {
		fmt.Fprintf(table, "%s\t-\tremoved %s\n", r.Node, r.RemovedAt.Format(time.RFC3339))
	}
	return table.Flush()
}

// yesNo writes "NO" in capitals, so that it stands out in a table.
func yesNo(yes bool) string {
	if yes {
		return "yes"
	}
	return "NO"
}
