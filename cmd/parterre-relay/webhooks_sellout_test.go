//go:build peers

package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/httpapi/client"
)

var webhookSales = flag.Int("webhook-sales", 500, "sales of one event that reach a slow receiver")

// wantSequences checks that a number of different changes came, and none after a change that must follow it. It returns
// the number of repetitions.
func wantSequences(t *testing.T, arrivals []client.Change, want int) int {
	t.Helper()
	seen, lastOfOrder := map[uint64]bool{}, map[string]uint64{}
	var last, lastOfEvent uint64
	for i := range arrivals {
		c := &arrivals[i]
		order, before := cmp.Or(c.Order, c.Hold), last
		if order == "" {
			lastOfEvent = c.Revision
		} else {
			before = max(lastOfEvent, lastOfOrder[order])
			lastOfOrder[order] = c.Revision
		}
		if c.From != nil {
			from := cmp.Or(c.From.Order, c.From.Hold)
			before = max(before, lastOfOrder[from])
			lastOfOrder[from] = c.Revision
		}
		if before > c.Revision {
			t.Fatalf("%s %d came after %d", c.Type, c.Revision, before)
		}
		seen[c.Revision], last = true, max(last, c.Revision)
	}
	if len(seen) != want {
		t.Errorf("%d different changes came, want %d", len(seen), want)
	}
	return len(arrivals) - len(seen)
}

// sellInARush makes the n-th sale. Some are held first, and then split and cancelled.
func sellInARush(ctx context.Context, api *client.Client, n int) error {
	event := eventName(0)
	places := client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}}
	if n%20 != 0 {
		if row := n/seatsInRow + 1; row <= 20 {
			places = client.Selection{Seats: []string{fmt.Sprintf("A-%d-%d", row, n%seatsInRow+1)}}
		}
		_, err := api.Sell(ctx, event, client.SaleRequest{Selection: places})
		return err
	}
	places.Areas[0].Quantity = 2
	hold, err := api.Hold(ctx, event, client.HoldRequest{Selection: places})
	if err != nil {
		return err
	}
	order, err := api.Confirm(ctx, event, client.ConfirmRequest{Hold: hold.Hold})
	if err != nil {
		return err
	}
	if order.Order != hold.Hold {
		return fmt.Errorf("hold %s became order %s, so the relay cannot connect them", hold.Hold, order.Order)
	}
	_, err = api.SplitOrder(ctx, event, order.Order, client.OrderSplitRequest{Tickets: []string{order.Places[1].Ticket}})
	if err == nil {
		_, err = api.CancelOrder(ctx, event, order.Order)
	}
	return err
}

// Both of the relay's processes are killed several times while one event sells out.
func TestASellOutReachesASlowReceiver(t *testing.T) {
	const concurrency, sellers, killings, answerTime = 64, 64, 4, 100 * time.Millisecond
	dsn, db := startDatabase(t)
	if err := salesdb.Migrate(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	execute(t, db, `insert into webhook_endpoints values ('shop')`) // a new endpoint would wait for idle partitions
	in := startInbox(t, func(*client.Change) bool {
		time.Sleep(answerTime)
		return true
	})
	file := filepath.Join(t.TempDir(), "webhooks.yaml")
	text := fmt.Sprintf("endpoints: [{name: shop, url: '%s', private: true, concurrency: %d, secrets: [whsec_%s]}]",
		in.url, concurrency, strings.Repeat("A", 32))
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	cluster, api := startNodes(t)
	makeEvents(t, api, 1)
	relays := []*relay{
		startRelay(t, "postgres", "--database", dsn, "--endpoints", strings.Join(cluster.Endpoints(), ",")),
		startRelay(t, "webhooks", "--database", dsn, "--config", file),
	}

	began := time.Now()
	var next atomic.Int64
	var selling sync.WaitGroup
	for range sellers {
		selling.Go(func() {
			for n := int(next.Add(1)) - 1; n < *webhookSales; n = int(next.Add(1)) - 1 {
				if err := sellInARush(t.Context(), api, n); err != nil {
					t.Errorf("sale %d: %v", n, err)
					return
				}
			}
		})
	}
	for i := range killings {
		in.await(t, concurrency+i**webhookSales/killings)
		for _, r := range relays {
			r.Kill()
			r.start()
		}
	}
	selling.Wait()
	last := revisionOf(t, api)
	awaitPosition(t, db, eventName(0), last)
	took, arrivals := time.Since(began), in.accepted()

	repeated := wantSequences(t, arrivals, last-int(arrivals[0].Revision)+1)
	sales := map[string]bool{}
	for i := range arrivals {
		if arrivals[i].Type == client.ChangeOrderConfirmed {
			sales[arrivals[i].Order] = true
		}
	}
	if len(sales) != *webhookSales || arrivals[0].Type != client.ChangeEventCreated {
		t.Errorf("%d of %d sales came, after %s", len(sales), *webhookSales, arrivals[0].Type)
	}
	t.Logf("%d sales in %d messages arrived within %s of the first sale; %d kills, %d messages came again",
		len(sales), len(arrivals)-repeated, took.Round(100*time.Millisecond), killings, repeated)
}
