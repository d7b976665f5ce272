package ctl

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// ticketRequest sends one request about a ticket, and returns the ticket as it is afterwards.
type ticketRequest func(api *client.Client, ctx context.Context, event, ticket string) (*client.Ticket, error)

// newTicket creates `parterre ticket show|check-in|check-out`.
func newTicket(std cli.Streams) *cobra.Command {
	root := &cobra.Command{Use: "ticket", Short: "Show a ticket, and check it in or out"}
	cli.Group(root)

	c := &AskConfig{}
	c.Register(root.PersistentFlags(), 30*time.Second, "give up after this long")

	addCommand := func(use, short string, do ticketRequest) *cobra.Command {
		command := c.command(std, use+" EVENT TICKET", short, cobra.ExactArgs(2),
			func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
				ticket, err := do(api, ctx, args[0], args[1])
				if err != nil {
					return err
				}
				return c.Print(out, ticket, func(out io.Writer) error { return printTicket(out, ticket) })
			})
		c.RegisterOutput(command.Flags())
		root.AddCommand(command)
		return command
	}

	addCommand("show", "Show a ticket",
		func(api *client.Client, ctx context.Context, event, ticket string) (*client.Ticket, error) {
			return api.Ticket(ctx, event, ticket)
		})

	var scan client.Scan
	in := addCommand("check-in", "Check a ticket in, once",
		func(api *client.Client, ctx context.Context, event, ticket string) (*client.Ticket, error) {
			return api.CheckIn(ctx, event, ticket, scan)
		})
	out := addCommand("check-out", "Check a ticket out, so that it can be checked in again",
		func(api *client.Client, ctx context.Context, event, ticket string) (*client.Ticket, error) {
			return api.CheckOut(ctx, event, ticket, client.Scan{Gate: scan.Gate})
		})

	for _, command := range []*cobra.Command{in, out} {
		command.Flags().StringVar(&scan.Gate, "gate", "", "name of the gate")
	}
	in.Flags().BoolVar(&scan.Override, "override", false, "even before the doors open; needs the role box_office")
	return root
}

func printTicket(out io.Writer, t *client.Ticket) error {
	place := t.Seat + t.Table + t.Area // only one of the three is set
	if _, err := fmt.Fprintf(out, "%s, %s %s\n", t.State, place, t.Type); err != nil {
		return err
	}
	if t.CheckedInAt == nil {
		return nil
	}
	_, err := fmt.Fprintf(out, "in since %s, gate %q\n", t.CheckedInAt.Format(time.RFC3339), t.Gate)
	return err
}
