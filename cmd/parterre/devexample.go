package main

import (
	"context"
	"fmt"

	"github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/httpapi/client"
)

// exampleName names the chart and the event of `parterre dev --example`. No guide creates anything of that name.
const exampleName = "example"

// offerExample puts the example event on sale, unless the cluster has an event of its name. It returns a line for the
// user. A failure leaves the nodes running, since they may hold the user's own events, or need a key by now.
func offerExample(ctx context.Context, endpoints []string) string {
	api, err := client.New(client.Options{Endpoints: endpoints})
	if err != nil {
		return fmt.Sprintf("The example event was not made: %v", err)
	}
	defer api.Close()

	event, err := api.Event(ctx, exampleName, client.Strong())
	if client.CodeOf(err) == client.CodeUnknownEvent {
		event, err = makeExample(ctx, api)
	}
	if client.CodeOf(err) == client.CodeKeyRequired {
		return "The cluster needs an API key, so the example event was left alone."
	}
	if err != nil {
		return fmt.Sprintf("The example event was not made: %v", err)
	}

	return fmt.Sprintf("The event %q is %s. Its seat map: %s/map/%[1]s", exampleName, event.State, endpoints[0])
}

// makeExample creates a theatre, and an event in it.
func makeExample(ctx context.Context, api *client.Client) (*client.Event, error) {
	theatre, err := venue.Make(venue.Options{Kind: venue.Theatre, Seats: 1_100, Seed: 5})
	if err != nil {
		return nil, err
	}
	if _, err := api.PutChart(ctx, exampleName, theatre.Canonical()); err != nil {
		return nil, err
	}

	// The keys of Prices are the theatre's categories: R is for a restricted view, B for boxes, and T for tables. The
	// prices are in cents.
	settings := client.Settings{
		Chart: exampleName, Name: new("An example"), Currency: "CHF", State: "on_sale",
		Prices: map[string]int64{"1": 9_000, "2": 7_000, "3": 5_000, "4": 3_500, "R": 2_000, "B": 9_000, "T": 9_000},
	}
	if _, err := api.PutEvent(ctx, exampleName, settings); err != nil {
		return nil, err
	}
	return api.Event(ctx, exampleName, client.Strong())
}
