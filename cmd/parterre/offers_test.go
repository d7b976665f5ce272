package main

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// exchange is a node whose event derby takes offers. Commands ask it as its owner.
type exchange struct {
	*processes
	t *testing.T
}

func startExchange(t *testing.T) *exchange {
	x := &exchange{startNodes(t, 1), t}
	x.atNewestLevel(t)
	x.makeEvent(t, "derby", 1_200)
	x.prints("event offers on derby", "derby offers on")
	return x
}

func (x *exchange) ok(_ any, err error) {
	x.t.Helper()
	if err != nil {
		x.t.Fatal(err)
	}
}

func (x *exchange) args(words string) []string {
	return append(strings.Fields(words), "--data", x.Nodes[0].Dir)
}

func (x *exchange) ends(words string, exitCode int, parts ...string) {
	x.t.Helper()
	code, out, errs := call(x.t, x.args(words)...)
	for _, part := range parts {
		if code != exitCode || !strings.Contains(out+errs, part) {
			x.t.Fatalf("%s: exit code %d, want %d and %q: %s%s", words, code, exitCode, part, out, errs)
		}
	}
}

func (x *exchange) prints(words string, parts ...string) {
	x.t.Helper()
	x.ends(words, cli.ExitOK, parts...)
}

// shows repeats a command that only reads, since a node shows a change a moment after it has answered.
func (x *exchange) shows(words string, parts ...string) {
	x.t.Helper()
	poll.Until(x.t, func() error {
		code, out, errs := call(x.t, x.args(words)...)
		isMissing := func(part string) bool { return !strings.Contains(out, part) }
		return poll.Expect(code == cli.ExitOK && !slices.ContainsFunc(parts, isMissing),
			"%s: exit code %d, want %q: %s%s", words, code, parts, out, errs)
	})
}

func (x *exchange) sell(buyer string, seats ...string) *client.Order {
	x.t.Helper()
	order, err := x.api.Sell(x.t.Context(), "derby", client.SaleRequest{Buyer: buyer, Seats: seats})
	x.ok(order, err)
	return order
}

func (x *exchange) hold(seat string) string {
	x.t.Helper()
	hold, err := x.api.Hold(x.t.Context(), "derby", client.HoldRequest{Seats: []string{seat}})
	x.ok(hold, err)
	return hold.Hold
}

func TestTicketsAreOfferedAndWithdrawnOnTheCommandLine(t *testing.T) {
	x := startExchange(t)
	ann := x.sell("ann", "A-1-1", "A-1-2", "A-1-3")
	x.sell("bob", "A-1-4")
	first, second := ann.Places[0].Ticket, ann.Places[1].Ticket

	x.shows("order list derby --offered -o json", "[]")
	x.prints("order offer derby "+ann.Order+" "+first, first+"  offered 2", second+"  sold", "total 15000")
	x.prints("order offer derby "+ann.Order, second+"  offered 2")
	x.shows("order list derby --offered", first)
	x.shows("event show derby", "\noffered ")
	x.shows("changes show --event derby", "Tickets on offer: 3.")

	hold := x.hold("A-1-1")
	x.ends("order withdraw derby "+ann.Order, cli.ExitFailure, "a buyer holds its place")
	x.prints("order withdraw derby "+ann.Order+" "+second, second+"  sold")
	x.ok(x.api.Confirm(t.Context(), "derby", client.ConfirmRequest{Hold: hold}))
	x.shows("order show derby "+ann.Order, first+"  resold 2", "total 10000")
	x.shows("changes show --event derby -o json", `"offered": 1`)
	x.shows("changes verify", "None is missing")

	x.prints("event offers off derby", "derby offers off")
	x.ends("order offer derby "+ann.Order, cli.ExitFailure, "takes no offers")
	x.ends("event offers yes derby", cli.ExitUsage, "neither on nor off")
	x.ends("order withdraw derby", cli.ExitUsage, "--all")
	x.ends("order withdraw derby --all "+ann.Order, cli.ExitUsage, "--all")

	x.ok(nil, x.Nodes[0].Stop(t.Context()))
	x.prints("changes tail", "offer.made "+ann.Order+" ann A-1-1:free", "ann A-1-1:held resold")
}

func TestAWithdrawalSaysWhatTheSellerHasGotBack(t *testing.T) {
	x := startExchange(t)
	ann := x.sell("ann", "A-1-1", "A-1-2", "A-1-3", "A-1-4")
	ticket := func(i int) string { return ann.Places[i].Ticket }
	offer, withdraw := "order offer derby "+ann.Order, "order withdraw derby "+ann.Order

	x.prints(offer, "offered")
	x.sell("bob", "A-1-1")
	x.ends(withdraw+" "+ticket(0), cli.ExitFailure, "has been resold")
	x.prints(withdraw+" "+ticket(1), "Offers withdrawn: "+ticket(1)+".\n")
	x.prints(withdraw+" "+ticket(1), "Offers withdrawn: none.\n") // two other tickets are still offered
	x.prints(withdraw, ticket(0)+"  resold", "Offers withdrawn: "+ticket(2)+", "+ticket(3)+".\n")
	x.prints(withdraw, "Offers withdrawn: none.\n")
	x.prints(withdraw+" -o json", `"order": "`+ann.Order, `"withdrawn": []`)

	x.prints(offer, "offered")
	x.sell("bob", "A-1-2", "A-1-3", "A-1-4")
	x.ends(offer, cli.ExitFailure, "no ticket left", "has been resold")
	x.ends(withdraw, cli.ExitFailure, "no ticket left", "has been resold")
	x.prints("order withdraw derby --all", "Offers withdrawn: 0.")
}

// firstRemark closes its channel when a command first writes to standard error.
type firstRemark struct {
	once sync.Once
	made chan struct{}
}

func (r *firstRemark) Write(text []byte) (int, error) {
	r.once.Do(func() { close(r.made) })
	return len(text), nil
}

// closeUntilItWaits starts to close the exchange, and returns when the command waits for a hold. The function waits for
// the command's end, and returns its exit code and output.
func (x *exchange) closeUntilItWaits(ctx context.Context) (await func() string) {
	x.t.Helper()
	remark, ended := &firstRemark{made: make(chan struct{})}, make(chan string, 1)
	go func() {
		var out strings.Builder
		code := run(ctx, x.args("order withdraw derby --all"), cli.Streams{Out: &out, Err: remark})
		ended <- fmt.Sprint(code, " ", &out)
	}()

	select {
	case <-remark.made:
	case end := <-ended:
		x.t.Fatalf("the command has not waited: %s", end)
	}
	return func() string { return <-ended }
}

func TestClosingAnExchangeWaitsForHoldsAndReportsOnlyWhatItHasRead(t *testing.T) {
	x, ctx := startExchange(t), t.Context()
	const orders, size = 128, 8 // more offers than a batch has
	for i := range orders {
		var seats []string
		for n := range size {
			seats = append(seats, fmt.Sprint("A-1-", i*size+n+1))
		}
		x.ok(x.api.Offer(ctx, "derby", x.sell(fmt.Sprint("b-", i), seats...).Order, client.OfferRequest{}))
	}
	paid, released, last := x.hold("A-1-1"), x.hold("A-1-2"), x.hold("A-1-3")

	interrupted, interrupt := context.WithCancel(ctx)
	defer interrupt()
	await := x.closeUntilItWaits(interrupted)
	interrupt()
	if end := await(); end != "1 " {
		t.Errorf("an interrupted command ends with %q", end)
	}
	x.shows("changes show --event derby", "Tickets on offer: 3.") // the other tickets of their order are withdrawn

	await = x.closeUntilItWaits(ctx)
	x.prints("event offers on derby", "on")
	x.ok(x.api.Confirm(ctx, "derby", client.ConfirmRequest{Hold: paid}))
	x.ok(nil, x.api.Release(ctx, "derby", released))
	x.ok(nil, x.api.Release(ctx, "derby", last))
	if end := await(); end != "1 " {
		t.Errorf("with offers switched on again, the command ends with %q", end)
	}

	order := x.sell("ann", "A-1-1100", "A-1-1101")
	x.ok(x.api.Offer(ctx, "derby", order.Order, client.OfferRequest{}))
	released = x.hold("A-1-1100")
	await = x.closeUntilItWaits(ctx)
	x.ok(nil, x.api.Release(ctx, "derby", released))
	if end := await(); !strings.HasPrefix(end, "0 derby: offers are off") || !strings.HasSuffix(end, "withdrawn: 2.\n") {
		t.Errorf("the command ends with %q", end)
	}
	x.prints("order withdraw derby --all -o json", `"withdrawn": 0`)
	x.shows("event show derby", fmt.Sprint(orders*size+2, " sold, 0 held"))
	x.shows("changes verify", "None is missing")
}

func TestAnExchangeThatCannotCloseNamesTheHeldPlaces(t *testing.T) {
	x := startExchange(t)
	order := x.sell("ann", "A-1-1", "A-1-2")
	x.ok(x.api.Offer(t.Context(), "derby", order.Order, client.OfferRequest{}))
	x.hold("A-1-2")

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	remarks := &interruptingWriter{interrupt: interrupt}
	code := run(ctx, x.args("order withdraw derby --all"), cli.Streams{Out: remarks, Err: remarks})

	want := "offered tickets: 1\n  \"A-1-2\", ticket " + order.Places[1].Ticket + "\n"
	if code != cli.ExitFailure || strings.Count(remarks.String(), want) != 2 {
		t.Errorf("exit code %d; want %q while it waits, and at its end:\n%s", code, want, remarks)
	}
}

// interruptingWriter keeps a command's output, and interrupts the command at its first words.
type interruptingWriter struct {
	bytes.Buffer
	interrupt func()
}

func (w *interruptingWriter) Write(text []byte) (int, error) {
	w.interrupt()
	return w.Buffer.Write(text)
}

func TestAPartnerCannotReportAnExchangeAsClosed(t *testing.T) {
	x := startExchange(t)
	x.ok(x.api.Offer(t.Context(), "derby", x.sell("ann", "A-1-1").Order, client.OfferRequest{}))
	x.prints("event offers off derby", "off")
	_, secret, _ := call(t, x.args("key make agency --role seller --partner --account agency --allotments open")...)

	code, out, errs := call(t, "order", "withdraw", "derby", "--all", "--endpoints", x.Endpoints()[0],
		"--key-file", file(t, secret))
	if code != cli.ExitFailure || out != "" || !strings.Contains(errs, "not closed: offered tickets that this key") {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
}
