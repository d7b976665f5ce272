package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/catalog"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/listing"
	"github.com/parterre/parterre/httpapi/client"
)

// siteVariable names a site that has events, too, with a key for it.
const siteVariable = "PARTERRE_SHOP_SITE"

// exchange imports events from another site, and lists ours there.
type exchange struct {
	site listing.Site
	core *client.Client
	out  io.Writer

	warnings io.Writer // standard error, so that the standard output of list has only the address

	lasts time.Duration // of the event that is listed; 0 = not known
}

func newImport(std cli.Streams) *cobra.Command {
	x := &exchange{out: std.Out}
	draft, group := client.Settings{State: "draft"}, ""
	cmd := x.command(&cobra.Command{
		Use: "import", Args: cobra.NoArgs, Short: "Make drafts of the events that another site has",
		RunE: func(cmd *cobra.Command, _ []string) error { return x.take(cmd.Context(), &draft, group) },
	})
	cmd.Flags().StringVar(&draft.Chart, "chart", "", "chart of the hall in which the events take place")
	cmd.Flags().StringVar(&draft.Currency, "currency", "EUR", "currency of events for which the site gives no price")
	cmd.Flags().StringVar(&group, "group", "", "group for the new events, as tour (default: none)")
	_ = cmd.MarkFlagRequired("chart") // it was defined
	return cmd
}

func newList(std cli.Streams) *cobra.Command {
	x := &exchange{out: std.Out, warnings: std.Err}
	var shop, zone string
	cmd := x.command(&cobra.Command{
		Use: "list EVENT", Args: cobra.ExactArgs(1), Short: "List an event of this shop on another site",
		RunE: func(cmd *cobra.Command, args []string) error { return x.list(cmd.Context(), args[0], shop, zone) },
	})
	cmd.Flags().StringVar(&shop, "url", "", "address of the shop as buyers reach it")
	cmd.Flags().StringVar(&zone, "time-zone", "", "time zone of the event, as Europe/Zurich")
	cmd.Flags().DurationVar(&x.lasts, "lasts", 0, "how long the event lasts, as 2h30m (default: two hours)")
	_, _ = cmd.MarkFlagRequired("url"), cmd.MarkFlagRequired("time-zone")
	return cmd
}

// command adds what both commands need before they run.
func (x *exchange) command(cmd *cobra.Command) *cobra.Command {
	cmd.Long = cmd.Short + ". It follows the sites' documentation, and was not tried against them.\n\n" +
		"  " + siteVariable + "  eventbrite://TOKEN@ORGANIZATION, or ticketmaster://KEY@VENUE\n" +
		"  " + cli.KeyVariable + "        API key of the cluster, if keys are on: with the role planner for imports"
	endpoints, ca, run := []string{"http://127.0.0.1:8080"}, "", cmd.RunE
	cmd.Flags().StringSliceVar(&endpoints, "endpoints", endpoints, "HTTP addresses of the nodes")
	cmd.Flags().StringVar(&ca, "ca", "",
		"certificate authority that signed the nodes' certificates "+
			"(PEM; default: the authorities that this machine trusts)")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if x.site, err = listing.Parse(os.Getenv(siteVariable)); err != nil {
			return errors.Join(errors.New(siteVariable), err)
		}
		if x.core, err = cli.Client("parterre-shop", endpoints, ca); err != nil {
			return err
		}
		defer x.core.Close()
		return cli.Fail(cli.ExitFailure, run(cmd, args))
	}
	return cmd
}

// take creates a draft of each event. An existing event stays as it is, since staff may have changed it.
func (x *exchange) take(ctx context.Context, draft *client.Settings, group string) error {
	events := &catalog.Catalog{Core: x.core}
	hall, err := events.Describe(ctx, &client.Event{Chart: draft.Chart})
	if err != nil {
		return err
	}
	known, err := events.Announced(ctx)
	if err != nil {
		return err
	}
	found, err := x.site.Events(ctx)
	if err != nil {
		return err
	}
	if group != "" {
		group += ":"
	}
	for i := range found {
		f, settings := &found[i], *draft
		if slices.ContainsFunc(known, f.IsAs) { // the site has it from here
			fmt.Fprintf(x.out, "%s is here already\n", f.Name)
			continue
		}
		settings.Name, settings.StartsAt, settings.Prices = &f.Name, f.StartsAt, f.PricesFor(hall.Categories)
		settings.Currency = cmp.Or(f.Currency, draft.Currency)
		key, became := group+x.site.Name()+"-"+f.ID, "is a draft now"
		_, err := x.core.PutEvent(ctx, key, settings)
		if client.CodeOf(err) == client.CodeEventExists {
			became, err = "was there, and stays as it is", nil
		}
		if err != nil {
			return fmt.Errorf("%s: %w", f.Name, err)
		}
		fmt.Fprintf(x.out, "%s %s: %s\n", key, became, f.Name)
	}
	return nil
}

func (x *exchange) list(ctx context.Context, event, shop, zoneName string) error {
	address, err := url.Parse(strings.TrimRight(shop, "/"))
	if err != nil || address.Host == "" {
		return errors.New("--url: it must be an address such as https://tickets.example")
	}
	zone, err := time.LoadLocation(zoneName)
	if err != nil || zone == time.Local {
		return errors.New("--time-zone: it must be a name such as Europe/Zurich")
	}
	if x.lasts < 0 {
		return errors.New("--lasts: it must be a length such as 2h30m")
	}
	read, err := x.core.Event(ctx, event, client.Strong())
	if err != nil {
		return err
	}
	e := &catalog.Event{Event: *read}
	if !e.OnSale() || e.StartsAt == nil {
		return fmt.Errorf("%s is not on sale, or has no date", event)
	}
	where, err := x.site.List(ctx, &listing.Ours{
		Shop: address.Hostname(), Key: event, Name: e.Title(), URL: address.String() + "/e/" + event, Currency: e.Currency,
		StartsAt: e.StartsAt.In(zone), Lasts: x.lasts,
	})
	if err != nil {
		return fmt.Errorf("%s may or may not be listed; it is safe to try again: %w", event, err)
	}
	fmt.Fprintln(x.out, where)
	if _, sellsItself := x.site.(*listing.Eventbrite); sellsItself {
		fmt.Fprintln(x.warnings, "WARNING: Eventbrite publishes an event only with tickets of its own, and the shop does "+
			"not learn of those sales. Before you publish, put Eventbrite's seats into an allotment, or they can be "+
			"sold twice.")
	}
	return nil
}
