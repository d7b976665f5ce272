package ctl

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has `parterre key`, and its commands that list and revoke API keys and rotate the key that signs tokens.

// keyConfig holds the settings of the commands about API keys.
type keyConfig struct {
	AskConfig
	std        cli.Streams
	key        client.KeySettings
	dropLimits bool
}

func newKey(std cli.Streams) *cobra.Command {
	root := &cobra.Command{
		Use:   "key",
		Short: "Make, list and revoke API keys",
		Long: "Make, list and revoke API keys. The owner of a node's data directory needs no key for that: on the node's\n" +
			"own machine, these commands use the socket in --data, unless --endpoints are given.",
	}
	cli.Group(root)

	c := &keyConfig{std: std}
	c.Register(root.PersistentFlags(), 30*time.Second, "give up after this long")

	list := c.command(std, "list", "Show the keys and what they allow", cobra.NoArgs, c.list)
	c.RegisterOutput(list.Flags())
	root.AddCommand(
		c.newMake(), list,
		c.command(std, "revoke NAME", "Revoke a key at every node", cobra.ExactArgs(1), c.revoke),
		c.command(std, "rotate-tokens", "Make a new key that signs buyer and desk tokens, and keep only the previous one",
			cobra.NoArgs, c.rotate),
	)
	return root
}

// unknownKey is the code with which a node answers a request about a key that does not exist.
const unknownKey = "unknown_key"

func (c *keyConfig) list(ctx context.Context, api *client.Client, _ []string, out io.Writer) error {
	keys, err := api.Keys(ctx)
	if err != nil {
		return err
	}
	if err := c.Print(out, keys, func(out io.Writer) error { return printKeys(out, keys) }); err != nil {
		return err
	}

	c.warnOfKeys(keys, isWide, "are for some events, but reach all charts", wideAdvice)
	c.warnOfKeys(keys, isScopedOperator, "name events or charts, but can make keys for everything",
		"Take the role operator away from them.")
	return nil
}

func printKeys(out io.Writer, keys []client.Key) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NAME\tID\tROLES\tEVENTS\tCHARTS\tFROM\tEXPIRES\tMADE\tBY\tPARTNER")
	for i := range keys {
		k := &keys[i]
		partner := ""
		if k.Partner {
			partner = k.Account
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", k.Key, k.ID, strings.Join(k.Roles, ", "),
			orAll(k.Events), describeCharts(k), orAll(k.Addresses), expiry(k), k.CreatedAt.Format(time.DateOnly),
			k.CreatedBy, partner)
	}
	return table.Flush()
}

func describeCharts(k *client.Key) string {
	switch {
	case k.OwnCharts:
		return "its own"
	case isWide(k):
		return "all (wide)"
	}
	return orAll(k.Charts)
}

func orAll(list []string) string { return cmp.Or(strings.Join(list, ", "), "all") }

func expiry(k *client.Key) string {
	if k.ExpiresAt == nil {
		return "never"
	}
	return k.ExpiresAt.Local().Format(time.RFC3339)
}

func (c *keyConfig) revoke(ctx context.Context, api *client.Client, args []string, _ io.Writer) error {
	// The key is looked up first, so that a mistyped name is not reported as revoked.
	if _, err := api.Key(ctx, args[0]); client.CodeOf(err) == unknownKey {
		return cli.Fail(cli.ExitFailure, fmt.Errorf("there is no key %s: `parterre key list` shows all", args[0]))
	}

	after, err := api.DeleteKey(ctx, args[0])
	if err != nil {
		return err
	}

	fmt.Fprintf(c.std.Err, "The key %s is revoked.\n", args[0])
	c.warnOfPending(after.PendingNodes)
	return nil
}

func (c *keyConfig) rotate(ctx context.Context, api *client.Client, _ []string, _ io.Writer) error {
	after, err := api.RotateTokenKeys(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.std.Err, "A new key signs buyer and desk tokens. The previous key stays valid until the next\n"+
		"rotation. After a theft, rotate twice in all: that ends all earlier tokens and links to the desk.")
	c.warnOfPending(after.PendingNodes)
	return nil
}

// warnOfPending prints the nodes that have not received a change yet.
func (c *keyConfig) warnOfPending(pending []string) {
	if len(pending) > 0 {
		fmt.Fprintf(c.std.Err, "Unreachable or slow nodes that do not have the change yet: %s\n",
			strings.Join(pending, ", "))
	}
}
