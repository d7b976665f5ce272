package main

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// startFrom replaces the stopped node's data directory, and starts the node.
func (x *exchange) startFrom(successor string) {
	x.t.Helper()
	n := x.Nodes[0]
	x.ok(nil, errors.Join(os.Rename(n.Dir, n.Dir+".old"), os.Rename(successor, n.Dir), n.Start()))
	x.waitReady(x.t)
	x.useNodes(x.t)
}

func (x *exchange) wantNoSale(seat, code string) {
	x.t.Helper()
	_, err := x.api.Sell(x.t.Context(), "derby", client.SaleRequest{Seats: []string{seat}})
	if client.CodeOf(err) != code {
		x.t.Fatalf("a sale of %s: %v, want %s", seat, err, code)
	}
}

func TestARestoreThatLosesAWithdrawalCostsTheSellerNoSeat(t *testing.T) {
	x := startExchange(t)
	ann := x.sell("ann", "A-1-1")
	offered, err := x.api.Offer(t.Context(), "derby", ann.Order, client.OfferRequest{})
	x.ok(offered, err)
	offeredAt := offered.Places[0].OfferedAt
	poll.For(t, "the log's time has passed the offer", func() bool {
		probe := x.sell("bob", "A-1-9")
		x.ok(x.api.CancelOrder(t.Context(), "derby", probe.Order))
		return probe.ConfirmedAt.After(offeredAt)
	})
	x.prints("order withdraw derby "+ann.Order, ann.Places[0].Ticket)

	n := x.Nodes[0]
	x.ok(nil, n.Kill())
	successor := n.Dir + ".new"
	lost, _ := parterre(t, cli.ExitOK, "", "restore", "--from", n.Dir, "--data", successor,
		"--at", offeredAt.Format(time.RFC3339Nano))
	if !strings.Contains(lost, client.ChangeOfferWithdrawn) {
		t.Fatalf("the restore has lost no withdrawal:\n%s", lost)
	}
	x.startFrom(successor)

	x.ends("event state on_sale derby", cli.ExitFailure, "before a restore: 1.", "order withdraw EVENT --all",
		"event offers on EVENT")
	x.wantNoSale("A-1-1", client.CodeNotOnSale)

	x.prints("order withdraw derby --all", "Offers withdrawn: 1.")
	x.prints("event state on_sale derby", "on_sale")
	x.wantNoSale("A-1-1", client.CodeSeatUnavailable)
}

func TestARecoveryWithoutPausePausesOnlyTheEventsWithOffers(t *testing.T) {
	x := startExchange(t)
	x.makeEvent(t, "friendly", 1_200)
	x.prints("order offer derby "+x.sell("ann", "A-1-1").Order, "A-1-1")

	n := x.Nodes[0]
	x.ok(nil, n.Kill())
	shown, _ := parterre(t, cli.ExitOK, "", "recover", "--data", n.Dir)
	newest := newestTime.FindStringSubmatch(shown)
	if newest == nil {
		t.Fatal(shown)
	}
	successor := n.Dir + ".new"
	advice, _ := parterre(t, cli.ExitOK, newest[1]+"\n", "recover", "--data", n.Dir, "--to", successor)
	if !strings.Contains(advice, "event state on_sale derby\n") {
		t.Errorf("it must name the derby alone:\n%s", advice)
	}
	x.startFrom(successor)

	x.wantNoSale("A-1-1", client.CodeNotOnSale)
	x.ends("event state on_sale derby friendly", cli.ExitFailure, "before a restore: 1.", "were not tried: friendly")
	x.ok(x.api.Sell(t.Context(), "friendly", client.SaleRequest{Seats: []string{"A-1-1"}}))
}
