package ctl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// newPrefer creates `parterre member prefer`.
func (c *memberConfig) newPrefer(std cli.Streams) *cobra.Command {
	none := false
	nodesOrNone := func(_ *cobra.Command, args []string) error {
		hasNodes := len(nodesOf(args)) > 0
		if none == hasNodes { // exactly one of them is needed
			return errors.New("either name the preferred leaders, the best first, or end the preference with --none")
		}
		return nil
	}

	cmd := c.command(std, "prefer NODE…", "Name the voters that are to lead, the best first", nodesOrNone, c.prefer)
	cmd.Long = "Name the voters that are to lead, the best first. All partitions go to the first of them that has been\n" +
		"healthy for 30 seconds. If none is, any other voter leads."
	cmd.Example = "  parterre member prefer n1 n2"
	cmd.Flags().BoolVar(&none, "none", false, "end the preference: leaderships are spread over all voters again")
	return cmd
}

// nodesOf returns the names in the arguments, which may also be separated by commas, as `status` prints them.
func nodesOf(args []string) []string {
	return strings.Fields(strings.ReplaceAll(strings.Join(args, " "), ",", " "))
}

func (c *memberConfig) prefer(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
	nodes := nodesOf(args)
	if err := api.PreferLeaders(ctx, nodes); err != nil {
		return err
	}

	text := "No leader is preferred."
	if len(nodes) > 0 {
		text = "Leaders return to " + strings.Join(nodes, ", else ") + "."
	}
	return c.Print(out, map[string][]string{"preferred_leaders": nodes}, func(out io.Writer) error {
		_, err := fmt.Fprintln(out, text)
		return err
	})
}
