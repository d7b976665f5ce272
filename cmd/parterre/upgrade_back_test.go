package main

import (
	"context"
	"errors"
	"testing"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// A released cluster is upgraded node by node, rolled back, and upgraded again, while seats are sold without retries.
// No sale fails or is lost, even while the feature level rises.
func TestAnUpgradeCanBeTakenBack(t *testing.T) {
	needRelease(t)
	p := startProcesses(t, "--drain-delay", "2s")
	today := p.Nodes[0].Binary()
	p.makeEvent(t, "opening", 60_000)
	b := balance(t, p.httpAddresses()...)
	stop := b.sell(t)
	defer stop()
	for _, binary := range []string{today, *oldVersion, today} {
		for i, n := range p.Nodes {
			b.waitReady(t, i)
			ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
			n.Use(binary)
			err := errors.Join(n.Stop(ctx), n.Start(), n.WaitReady(ctx))
			cancel()
			if err != nil {
				t.Fatal(err)
			}
			b.waitReady(t, i)
			b.waitSales(t, 100)
		}
		t.Logf("all nodes run %s, after %d sales", binary, b.tried.Load())
	}
	member(t, cli.ExitOK, p.Endpoints(), "raise-level")
	b.waitSales(t, 100)
	stop()
	for i := range p.Nodes {
		places, err := p.api.From(i).Availability(t.Context(), "opening", client.Strong())
		if err != nil || places.Total.Sold != b.tried.Load() {
			t.Fatalf("%d seats were sold, and n%d has %+v: %v", b.tried.Load(), i+1, places, err)
		}
	}
	p.wantNoTrouble(t)
	status, err := p.api.Cluster(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if status.FeatureLevel != int(feature.Newest) {
		t.Errorf("%+v", status)
	}
	t.Logf("%d sales, all kept, at feature level %d", b.tried.Load(), status.FeatureLevel)
}
