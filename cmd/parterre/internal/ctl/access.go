package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has `parterre access`, which sets whether requests need a key.

// newAccess creates `parterre access [off|warn|on]`.
func newAccess(std cli.Streams) *cobra.Command {
	c := &keyConfig{std: std}
	force := false
	do := func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
		if len(args) == 0 {
			return c.showAccess(ctx, api, out)
		}
		return c.setAccess(ctx, api, args[0], force)
	}

	cmd := c.command(std, "access [off|warn|on]", "Show or set what happens to requests that no key allows",
		cobra.MatchAll(cobra.MaximumNArgs(1), cobra.OnlyValidArgs), do)
	cmd.Long = "Set what happens to requests that no key allows: off allows them, warn allows and logs them,\n" +
		"on refuses them. Without an argument: show what each node does.\n" +
		"A node's own --auth overrides this setting."
	cmd.ValidArgs = []string{"off", "warn", "on"}
	cmd.Flags().BoolVar(&force, "force", false, "switch to on even if no API key exists")
	c.Register(cmd.Flags(), 30*time.Second, "give up after this long")
	return cmd
}

func (c *keyConfig) setAccess(ctx context.Context, api *client.Client, mode string, force bool) error {
	before, err := api.Access(ctx)
	if err != nil {
		return err
	}
	if mode == "on" && before.Keys == 0 && !force {
		return cli.Fail(cli.ExitFailure, errors.New("there is no key yet: all requests would be refused except from the "+
			"nodes' own machines. Make one first (parterre key make NAME --role operator), or add --force"))
	}

	after, err := api.SetAccess(ctx, mode)
	if err != nil {
		return err
	}
	fmt.Fprintf(c.std.Err, "Access control is %s. Keys: %d.\n", after.Mode, after.Keys)
	c.warnOfPending(after.PendingNodes)

	if after.Mode != "on" {
		c.warnOfPartners(ctx, api)
	}

	_, err = c.modes(ctx, api, after.Mode) // only for its warnings
	return err
}

func (c *keyConfig) showAccess(ctx context.Context, api *client.Client, out io.Writer) error {
	now, err := api.Access(ctx)
	if err != nil {
		return err
	}
	nodes, err := c.modes(ctx, api, now.Mode)
	if err != nil {
		return err
	}

	fmt.Fprintf(out, "cluster: %s, keys: %d\n", now.Mode, now.Keys)
	for i := range nodes {
		fmt.Fprintf(out, "%s: %s\n", nodes[i].Node, cmp.Or(nodes[i].Auth, "not known"))
	}
	return nil
}

// modes returns the nodes' statuses, and warns about nodes whose access mode differs from the cluster's.
func (c *keyConfig) modes(ctx context.Context, api *client.Client, mode string) ([]client.NodeStatus, error) {
	seen, err := api.Cluster(ctx)
	if err != nil {
		return nil, err
	}

	for i := range seen.Nodes {
		if n := &seen.Nodes[i]; n.Auth != "" && n.Auth != mode {
			fmt.Fprintf(c.std.Err, "WARNING: access control is %s at %s, which was started with --auth %s.\n",
				n.Auth, n.Node, n.Auth)
		}
	}
	return seen.Nodes, nil
}
