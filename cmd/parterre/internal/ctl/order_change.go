package ctl

import (
	"context"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// newOrderChange creates `parterre order change`.
func newOrderChange(std cli.Streams, c *listConfig) *cobra.Command {
	var r client.OrderChangeRequest
	var add, remove, swap []string
	do := func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
		event, orderID := args[0], args[1]
		// The names of the chart's places are needed to split the lists below, since a name may have a comma.
		names, err := askNames(ctx, api, event)
		if err != nil {
			return err
		}

		// A repeated flag gives one list, in which a line break separates items as a comma does.
		if r.Swap, err = names.swaps(strings.Join(swap, "\n")); err != nil {
			return err
		}
		if seats := names.places.List(strings.Join(add, "\n")); len(seats) > 0 {
			r.Add = &client.Selection{Seats: seats}
		}
		if seats := names.places.List(strings.Join(remove, "\n")); len(seats) > 0 {
			r.Remove = &client.Selection{Seats: seats}
		}

		order, err := api.ChangeOrder(ctx, event, orderID, r)
		if err != nil {
			return err
		}
		return c.showChanged(out, order)
	}

	change := c.command(std, "change EVENT ORDER", "Swap, add and remove seats, in one step or not at all",
		cobra.ExactArgs(2), do)
	change.Example = "  parterre order change opening 01JD3T5Z8Q6W4X2Y0V9K7M5N3P --swap A-1-5=C-3-4"

	f := change.Flags()
	f.StringArrayVar(&swap, "swap", nil, "`seat` to give back and its replacement, as OLD=NEW")
	f.StringArrayVar(&add, "add", nil, "`seats` to add, at their current prices")
	f.StringArrayVar(&remove, "remove", nil, "`seats` to give back")
	f.StringSliceVar(&r.Allotments, "allotments", nil, "where the new seats may come from (default: open places)")
	f.BoolVar(&r.Override, "override", false, "ignore the sale's rules; needs the role box_office")
	c.RegisterOutput(f)
	return change
}

// newOrderSplit creates `parterre order split`.
func newOrderSplit(std cli.Streams, c *listConfig) *cobra.Command {
	var r client.OrderSplitRequest
	do := func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
		r.Tickets = args[2:]
		order, err := api.SplitOrder(ctx, args[0], args[1], r)
		if err != nil {
			return err
		}
		return c.showChanged(out, order)
	}

	split := c.command(std, "split EVENT ORDER TICKET…", "Move tickets to a new order, with new ids",
		cobra.MinimumNArgs(3), do)
	split.Long = "Move tickets to a new order, with new ids: the old tickets are void. Name another buyer to transfer\n" +
		"them, or split all of an order's tickets to replace lost ones."

	f := split.Flags()
	f.StringVar(&r.Buyer, "buyer", "", "the new order's buyer (default: unchanged)")
	f.BoolVar(&r.Override, "override", false, "ignore the buyer's limit; needs the role box_office")
	c.RegisterOutput(f)
	return split
}

// newOrderCancel creates `parterre order cancel`.
func newOrderCancel(std cli.Streams, c *listConfig) *cobra.Command {
	var r client.CancelRequest
	do := func(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
		r.Tickets = args[2:]
		order, err := api.Cancel(ctx, args[0], args[1], r)
		if err != nil {
			return err
		}
		return c.showChanged(out, order)
	}

	cancel := c.command(std, "cancel EVENT ORDER [TICKET…]", "Cancel tickets of an order, or all of it",
		cobra.MinimumNArgs(2), do)

	cancel.Flags().BoolVar(&r.Override, "override", false, "even if a ticket is checked in; needs the role box_office")
	c.RegisterOutput(cancel.Flags())
	return cancel
}

func (c *listConfig) showChanged(out io.Writer, order *client.Order) error {
	return c.Print(out, order, func(out io.Writer) error { return printOrder(out, order) })
}
