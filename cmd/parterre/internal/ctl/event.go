package ctl

import (
	"context"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// newEvent creates `parterre event list|show|watch|desk|state|prices|offers|delete`.
func newEvent(std cli.Streams) *cobra.Command {
	root := &cobra.Command{Use: "event", Short: "List events, watch and steer their sales, and delete them"}
	cli.Group(root)
	root.AddCommand(newEventList(std), newEventShow(std), newEventWatch(std), newEventDesk(std),
		newState(std), newPrices(std), newEventOffers(std),
		newDelete(std, "EVENT", "Delete an event that is no longer in use", (*client.Client).DeleteEvent))
	return root
}

// newDelete creates a command that deletes something from the cluster by name. what stands for that name in the usage
// line, as in "delete EVENT", and short is the command's line of help.
func newDelete(
	std cli.Streams, what, short string, remove func(*client.Client, context.Context, string, ...client.Option) error,
) *cobra.Command {
	c := &AskConfig{}
	do := func(ctx context.Context, api *client.Client, args []string, _ io.Writer) error {
		return remove(api, ctx, args[0])
	}
	cmd := c.command(std, "delete "+what, short, cobra.ExactArgs(1), do)
	c.Register(cmd.Flags(), 30*time.Second, "give up after this long")
	return cmd
}
