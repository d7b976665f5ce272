package ctl

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi/client"
)

// deskConfig holds the settings of `parterre event desk`.
type deskConfig struct {
	AskConfig
	steers  bool
	life    time.Duration
	address string
	remarks io.Writer // standard error, so that standard output has only the link
}

// browserAdvice says what the desk needs of a node with TLS.
const browserAdvice = "The browser must trust the certificate at the link's address: use a load balancer, or the nodes' " +
	"setting http-cert.\nWith a node's own certificate, as after `parterre setup`, it warns, and the desk stops " +
	"within a day, or at a restart."

// newEventDesk creates `parterre event desk`. The desk is a page of the nodes on which staff watch and steer a sale.
// Its link carries a token, so its users need no API key.
func newEventDesk(std cli.Streams) *cobra.Command {
	c := &deskConfig{remarks: std.Err}
	cmd := c.command(std, "desk "+eventOrGroup, "Print a link to the on-sale desk", cobra.ExactArgs(1), c.printLink)
	cmd.Long = "Print a link to the on-sale desk, a page on which staff watch and steer a sale.\n" + browserAdvice
	cmd.Example = "  parterre event desk 'tour:*' --steer --for 4h"

	f := cmd.Flags()
	f.BoolVar(&c.steers, "steer", false, "the link may also use the desk's controls; needs the role planner")
	f.DurationVar(&c.life, "for", 12*time.Hour, "how long the link works: at most 24h, or 2h for a person without an API key")
	f.StringVar(&c.address, "url", "",
		"where browsers reach a node, as https://host (default: the first of its --public-urls, then the node that answers)")
	c.Register(f, 30*time.Second, "give up after this long")
	c.RegisterOutput(f)
	return cmd
}

func (c *deskConfig) printLink(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
	if c.life < time.Second || c.life > 24*time.Hour {
		return cli.Fail(cli.ExitUsage, errors.New("--for: want 1s to 24h"))
	}
	if c.address != "" && !node.IsBrowserAddress(c.address) {
		return cli.Fail(cli.ExitUsage, fmt.Errorf("--url: %q is not http://host or https://host", c.address))
	}

	var meta client.Meta // tells which node has answered
	request := client.DeskTokenRequest{Events: args[0], Steer: c.steers, Seconds: int(c.life.Seconds())}
	token, err := api.DeskToken(ctx, request, client.WithMeta(&meta))
	if err != nil {
		return err
	}
	if err := checkEventsExist(ctx, api, token.Events); err != nil {
		return err
	}

	// A node makes the link itself if it has --public-urls.
	if c.address != "" || token.Link == "" {
		address, err := c.addressForBrowsers(ctx, api, meta.Endpoint)
		if err != nil {
			return err
		}
		token.Link = client.DeskLink(address, token.Events, token.Token)
	}

	return c.Print(out, token, func(out io.Writer) error {
		_, err := fmt.Fprintln(out, token.Link)
		c.explain(token)
		return cli.Fail(cli.ExitFailure, err) // nil if err is nil
	})
}

// checkEventsExist refuses a mistyped event or group, for which nodes would sign a useless token.
func checkEventsExist(ctx context.Context, api *client.Client, events string) error {
	group, isGroup := strings.CutSuffix(events, wholeGroup)
	if !isGroup {
		_, err := api.Event(ctx, events)
		return suggestGroup(ctx, api, events, err)
	}

	page, err := api.Events(ctx, client.Page{Limit: 1}, client.Matching(client.EventQuery{Group: group}))
	if err != nil {
		return err
	}
	if len(page.Events) == 0 {
		return cli.Fail(cli.ExitFailure, fmt.Errorf("the group %s has no events: 'parterre event list' shows all", group))
	}
	return nil
}

// suggestGroup adds a hint to the error about an unknown event, if a group has that name.
func suggestGroup(ctx context.Context, api *client.Client, name string, err error) error {
	if client.CodeOf(err) != client.CodeUnknownEvent {
		return err
	}
	if groupErr := checkEventsExist(ctx, api, name+wholeGroup); groupErr != nil {
		return err
	}
	return fmt.Errorf("%w For all events of the group, write '%s'", err, name+wholeGroup)
}

// addressForBrowsers returns the URL at which a browser reaches a node: --url, or else the endpoint that was asked. If
// the request went through the local Unix socket, it is unknown whether the nodes use TLS. Then only a node on loopback
// is offered, with plain HTTP.
func (c *deskConfig) addressForBrowsers(ctx context.Context, api *client.Client, asked string) (string, error) {
	if c.address != "" {
		return c.address, nil
	}
	if c.askedSocket() == "" {
		return asked, nil
	}

	status, err := api.Cluster(ctx)
	if err != nil {
		return "", err
	}
	for _, n := range status.Nodes {
		if at, err := netip.ParseAddrPort(n.HTTP); err == nil && n.Reachable && at.Addr().IsLoopback() {
			return "http://" + n.HTTP, nil
		}
	}

	const advice = "the node has no --public-urls: say where browsers reach it, with --url https://host"
	return "", cli.Fail(cli.ExitUsage, errors.New(advice))
}

// explain says what the link allows, for how long, and what the browser needs.
func (c *deskConfig) explain(token *client.DeskToken) {
	rights := "watch"
	if token.Steer {
		rights = "watch and steer"
	}
	until := token.ExpiresAt.Local().Format("2006-01-02 15:04 MST")
	fmt.Fprintf(c.remarks, "Anybody with this link can %s %s until %s.\n", rights, token.Events, until)

	const clockSkew = time.Minute
	if time.Until(token.ExpiresAt) < c.life-clockSkew {
		fmt.Fprintln(c.remarks, "That is earlier than --for says: a link ends with its key, or after 2h without one.")
	}
	if strings.HasPrefix(token.Link, "https:") {
		fmt.Fprintln(c.remarks, browserAdvice)
	}
}
