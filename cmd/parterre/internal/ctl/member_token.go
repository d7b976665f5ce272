package ctl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/enrol"
)

// newToken creates `parterre member token`.
func (c *memberConfig) newToken(std cli.Streams) *cobra.Command {
	var life time.Duration
	cmd := c.command(std, "token", "Make a token with which new hosts join; only on a member's own machine", cobra.NoArgs,
		func(ctx context.Context, _ *client.Client, _ []string, out io.Writer) error {
			return c.token(ctx, life, out)
		})
	cmd.Flags().DurationVar(&life, "valid-for", enrol.DefaultLife, "how long the token is valid, at most 24h")
	return cmd
}

// token prints a new token for joining. A node makes tokens only on its local Unix socket, which is for the owner of
// its data directory, and not through the API.
func (c *memberConfig) token(ctx context.Context, life time.Duration, out io.Writer) error {
	if err := enrol.CheckLife(life); err != nil {
		return cli.Fail(cli.ExitUsage, node.FlagError("valid-for", "%w", err))
	}

	const remedy = "run `sudo parterre member token` on the machine of a running member, without --endpoints. " +
		"If its node is not the package's service, add --data DIR"
	socket := c.askedSocket()
	if socket == "" {
		return cli.Fail(cli.ExitFailure, errors.New("only the owner of a node's data directory makes tokens: "+remedy))
	}

	token, err := enrol.RequestToken(ctx, socket, life)
	if errors.As(err, new(*url.Error)) { // the HTTP request got no answer
		return cli.Fail(cli.ExitUnreachable, fmt.Errorf("no node answered: %w: %s", err, remedy))
	}
	if err != nil {
		return cli.Fail(cli.ExitFailure, err)
	}

	return c.Print(out, map[string]string{"token": token.String(), "key": token.KeyName()}, func(out io.Writer) error {
		_, err := fmt.Fprintf(out, "Keep this token secret: it opens the whole cluster. `parterre key revoke %s` ends it.\n"+
			"Before %s, run on each new host:\n  sudo parterre setup %s\n",
			token.KeyName(), time.Now().Add(life).Format("2006-01-02 15:04 MST"), token)
		return err
	})
}
