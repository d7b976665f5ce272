package ctl

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/currency"
	"github.com/parterre/parterre/actors/typed"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has `parterre event prices`, which shows and changes the prices of an event's categories. People type
// prices with decimals, and the API counts in minor units, such as cents.

// pricesConfig holds the settings of `parterre event prices`.
type pricesConfig struct {
	AskConfig
	live    bool      // --live: switch the event's live prices on
	remarks io.Writer // gets the warnings
}

// eventPrices is the output of `parterre event prices`.
type eventPrices struct {
	Currency   string           `json:"currency"`
	Prices     map[string]int64 `json:"prices"` // in minor units
	LivePrices bool             `json:"live_prices"`

	TicketTypes []client.TicketType `json:"ticket_types,omitempty"`
}

func newPrices(std cli.Streams) *cobra.Command {
	c := &pricesConfig{remarks: std.Err}
	cmd := c.command(std, "prices EVENT [CATEGORY=PRICE…]", "Show an event's prices, or change some of them",
		cobra.MinimumNArgs(1), c.changeAndShow)
	cmd.Example = "  parterre event prices opening platinum=450 2=89.50"

	cmd.Flags().BoolVar(&c.live, "live", false, "switch live prices on; this cannot be undone")
	c.Register(cmd.Flags(), 30*time.Second, "give up after this long")
	c.RegisterOutput(cmd.Flags())
	return cmd
}

func (c *pricesConfig) changeAndShow(ctx context.Context, api *client.Client, args []string, out io.Writer) error {
	if len(args) > 1 || c.live {
		if err := c.change(ctx, api, args[0], args[1:]); err != nil {
			return err
		}
	}

	e, err := api.Event(ctx, args[0], client.Strong())
	if err != nil {
		return err
	}
	prices := &eventPrices{Currency: e.Currency, Prices: e.Prices, LivePrices: e.LivePrices, TicketTypes: e.TicketTypes}
	return c.Print(out, prices, prices.print)
}

// change sets the prices of the pairs. It reads the event first, since the currency decides how many decimals a price
// has.
func (c *pricesConfig) change(ctx context.Context, api *client.Client, event string, pairs []string) error {
	e, err := api.Event(ctx, event, client.Strong())
	if err != nil {
		return err
	}
	var patch client.Settings
	if patch.Prices, err = readPrices(pairs, e.Currency); err != nil {
		return cli.Fail(cli.ExitUsage, err)
	}
	if c.live {
		patch.LivePrices = &c.live
	}

	receipt, err := api.PatchEvent(ctx, event, patch)
	if err != nil {
		return err
	}
	if slices.Contains(receipt.Warnings, "reduced_above_full_price") {
		fmt.Fprintln(c.remarks, "warning: a reduced ticket type now costs more than the full price. "+
			"Ticket types keep their own prices: change them in the event's ticket_types.")
	}
	return nil
}

// readPrices reads pairs such as platinum=89.50, and returns the prices in minor units. code is the currency, as EUR.
func readPrices(pairs []string, code string) (map[string]int64, error) {
	prices := map[string]int64{}
	for _, pair := range pairs {
		at := strings.LastIndexByte(pair, '=') // a category may have equals signs, and a price has none
		number, isNumber := typed.ReadNumber(pair[at+1:])
		if at < 1 || !isNumber {
			return nil, fmt.Errorf("%s: want a category and its price, as platinum=450", pair)
		}

		category := pair[:at]
		price, fits := number.Scaled(currency.Decimals(code))
		_, twice := prices[category]
		switch {
		case twice:
			return nil, fmt.Errorf("%s: the category is named twice", pair)
		case number.Doubt != 0:
			// In 1,250 the comma may separate thousands or decimals. The message offers 1250 and 1.2500: with the added
			// zero, the decimals no longer look like a group of thousands.
			return nil, fmt.Errorf("%s has two meanings: write %s or %s.%s0", pair, number.Thousands().Whole,
				number.Whole, number.Fraction)
		case !fits:
			return nil, fmt.Errorf("%s: want a price in %s, which has %d decimals", pair, code, currency.Decimals(code))
		}
		prices[category] = price
	}
	return prices, nil
}

func (p *eventPrices) print(out io.Writer) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprint(table, "CATEGORY\tPRICE")
	for _, t := range p.TicketTypes {
		fmt.Fprint(table, "\t", t.Key)
	}
	fmt.Fprintln(table)

	for _, category := range slices.Sorted(maps.Keys(p.Prices)) {
		fmt.Fprint(table, category, "\t", moneyText(p.Currency, p.Prices[category]))
		for _, t := range p.TicketTypes {
			fmt.Fprint(table, "\t", moneyText(p.Currency, p.priceOf(t, category)))
		}
		fmt.Fprintln(table)
	}
	if p.LivePrices {
		fmt.Fprintln(table, "Prices are live.")
	}
	return table.Flush()
}

// priceOf returns the price of a ticket type in a category.
func (p *eventPrices) priceOf(t client.TicketType, category string) int64 {
	if price, isNamed := t.Prices[category]; isNamed {
		return price
	}
	if t.Price != nil {
		return *t.Price
	}
	return p.Prices[category]
}

// moneyText returns an amount in the currency code as people write it, such as "EUR 89.50" for 8950.
func moneyText(code string, minorUnits int64) string {
	decimals := currency.Decimals(code)
	digits := fmt.Sprintf("%0*d", decimals+1, minorUnits) // at least one digit stands before the point
	point := len(digits) - decimals
	return code + " " + strings.TrimSuffix(digits[:point]+"."+digits[point:], ".")
}
