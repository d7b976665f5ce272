package ctl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has `parterre event offers`, and `parterre order offer` and `withdraw`. offers_close.go has the work of
// `withdraw --all`.

// newEventOffers creates `parterre event offers`, which stops at the first event that it cannot change.
func newEventOffers(std cli.Streams) *cobra.Command {
	c := &AskConfig{}
	set := func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
		state, events := args[0], args[1:]
		if state != "on" && state != "off" {
			return cli.Fail(cli.ExitUsage, fmt.Errorf("%q is neither on nor off", state))
		}

		for _, event := range events {
			if _, err := api.PatchEvent(ctx, event, client.Settings{Offers: new(state == "on")}); err != nil {
				return fmt.Errorf("%s: %w", event, err)
			}
			fmt.Fprintln(out, event, "offers", state)
		}
		return nil
	}

	cmd := c.command(std, "offers on|off EVENT…", "Allow or stop new offers of tickets for resale",
		cobra.MinimumNArgs(2), set)
	cmd.Long = "Allow or stop new offers of tickets for resale. Open offers stay:\n" +
		"`parterre order withdraw EVENT --all` ends them."
	c.Register(cmd.Flags(), 5*time.Minute, "give up after this long")
	return cmd
}

// newOrderOffer creates `parterre order offer`.
func newOrderOffer(std cli.Streams, c *listConfig) *cobra.Command {
	do := func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
		order, err := api.Offer(ctx, args[0], args[1], client.OfferRequest{Tickets: args[2:]})
		if err != nil {
			return err
		}
		return c.showChanged(out, order)
	}

	offer := c.command(std, "offer EVENT ORDER [TICKET…]", "Offer tickets of an order for resale, or all of it",
		cobra.MinimumNArgs(2), do)
	offer.Long = "Offer tickets of an order for resale, or all of it. Their places are free at once, and each\n" +
		"ticket stays in the order until its place is sold. The event must allow that: see `parterre event offers`."
	c.RegisterOutput(offer.Flags())
	return offer
}

// newOrderWithdraw creates `parterre order withdraw`.
func newOrderWithdraw(std cli.Streams, c *listConfig) *cobra.Command {
	var all bool
	checkArgs := func(_ *cobra.Command, args []string) error {
		if all && len(args) != 1 || !all && len(args) < 2 {
			return errors.New("name an event and an order, or only an event with --all")
		}
		return nil
	}
	do := func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
		if all {
			closing := &closedExchange{api: api, remarks: c.remarks, Event: args[0]}
			if err := closing.close(ctx); err != nil {
				return err
			}
			return c.Print(out, closing, closing.print)
		}

		done, err := withdrawOffers(ctx, api, args[0], args[1], args[2:])
		if err != nil {
			return err
		}
		return c.Print(out, done, done.print)
	}

	withdraw := c.command(std, "withdraw EVENT (ORDER [TICKET…] | --all)",
		"Withdraw an order's offers, or all of an event", checkArgs, do)
	withdraw.Long = "Withdraw an order's offers, or all of an event. An offer cannot be withdrawn while a buyer\n" +
		"holds its place. --all closes the exchange: it switches the event's offers off, withdraws every offer, and\n" +
		"waits until those holds are paid or have ended. Its --timeout is 30m unless you set it. It is safe to run\n" +
		"it again."
	withdraw.Example = "  parterre order withdraw derby 01JD3T5Z8Q6W4X2Y0V9K7M5N3P\n" +
		"  parterre order withdraw derby --all"
	withdraw.PreRun = func(cmd *cobra.Command, _ []string) {
		if all && !cmd.Flags().Changed("timeout") {
			c.timeout = closingTimeout
		}
	}

	withdraw.Flags().BoolVar(&all, "all", false, "close the event's exchange; needs the roles seller and planner")
	c.RegisterOutput(withdraw.Flags())
	return withdraw
}

// withdrawal is the output of `parterre order withdraw` for one order.
type withdrawal struct {
	*client.Order
	Withdrawn []string `json:"withdrawn"` // the tickets whose offers have ended by this command
}

// maxWithdrawalAttempts bounds the attempts at an order that keeps changing.
const maxWithdrawalAttempts = 10

// withdrawOffers withdraws the offers of the named tickets, or all offers of an order. The API's answer does not say
// which tickets were offered, so it reads the order first, and withdraws only from that version.
func withdrawOffers(
	ctx context.Context, api *client.Client, event, order string, tickets []string,
) (*withdrawal, error) {
	for attempt := 1; ; attempt++ {
		before, err := api.Order(ctx, event, order)
		if err != nil {
			return nil, err
		}

		after, err := api.Withdraw(ctx, event, order, client.OfferRequest{Tickets: tickets, IfVersion: before.Version})
		if client.CodeOf(err) == client.CodeVersionChanged && attempt < maxWithdrawalAttempts {
			continue
		}
		if err != nil {
			return nil, err
		}

		done := &withdrawal{Order: after, Withdrawn: []string{}}
		for i := range before.Places {
			p := &before.Places[i]
			if !p.OfferedAt.IsZero() && (len(tickets) == 0 || slices.Contains(tickets, p.Ticket)) {
				done.Withdrawn = append(done.Withdrawn, p.Ticket)
			}
		}
		return done, nil
	}
}

func (w *withdrawal) print(out io.Writer) error {
	if err := printOrder(out, w.Order); err != nil {
		return err
	}

	_, err := fmt.Fprintf(out, "\nOffers withdrawn: %s.\n", cmp.Or(strings.Join(w.Withdrawn, ", "), "none"))
	return err
}
