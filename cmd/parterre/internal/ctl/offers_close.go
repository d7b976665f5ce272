package ctl

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
)

// This file closes an event's exchange, for `parterre order withdraw EVENT --all`.

const (
	// closingTimeout outlasts a hold of the usual length, also if it is extended.
	closingTimeout = 30 * time.Minute
	// The pause between two rounds of withdrawals doubles, since each refused withdrawal is a command in the log.
	minClosingPause = 100 * time.Millisecond
	maxClosingPause = 5 * time.Second
	// maxHeldShown bounds the held tickets that one message names.
	maxHeldShown = 20
)

// closedExchange closes an exchange, and is then the command's output.
type closedExchange struct {
	api     *client.Client
	remarks io.Writer
	held    []offeredTicket // offers that the last round could not withdraw, since buyers hold their places

	Event     string `json:"event"`
	Withdrawn int    `json:"withdrawn"` // offers that this run has listed, and whose sellers have their places back
	Revision  uint64 `json:"revision"`  // at which the event had no offered ticket
}

// offeredTicket is a ticket whose offer is to be withdrawn.
type offeredTicket struct{ order, ticket, place string }

// close switches offers off, and withdraws all offers. It returns nil only after it has read that none is left.
func (x *closedExchange) close(ctx context.Context) error {
	if err := x.switchOff(ctx); err != nil {
		return err
	}

	err := x.withdrawAll(ctx)
	if err != nil && ctx.Err() != nil && len(x.held) > 0 {
		return x.notClosed("at the last try, buyers held the places of offered tickets: %s\n"+
			"Run the command again when those holds, or the reservations that keep them, have ended", x.describeHeld())
	}
	if err != nil {
		return err
	}
	return x.verify(ctx)
}

// switchOff changes the setting only if it is on. So a repeated run needs no planner, and raises no version.
func (x *closedExchange) switchOff(ctx context.Context) error {
	e, err := x.api.Event(ctx, x.Event, client.Strong())
	if err != nil {
		return err
	}
	if !e.Offers {
		return nil
	}

	_, err = x.api.PatchEvent(ctx, x.Event, client.Settings{Offers: new(false)})
	return err
}

// withdrawAll sends rounds of withdrawals until the list of orders has no offered ticket.
func (x *closedExchange) withdrawAll(ctx context.Context) error {
	for pause := minClosingPause; ; pause = min(2*pause, maxClosingPause) {
		offers, err := x.listOffers(ctx)
		if err != nil {
			return err
		}
		if len(offers) == 0 {
			return nil
		}

		var held []offeredTicket
		for batch := range slices.Chunk(offers, client.MaxBatch) {
			refused, err := x.withdraw(ctx, batch)
			if err != nil {
				return err
			}
			held = append(held, refused...)
		}

		isNews := len(held) > 0 && len(held) != len(x.held)
		x.held = held
		if isNews {
			fmt.Fprintf(x.remarks, "Waiting for buyers who hold the places of offered tickets: %s\n", x.describeHeld())
		}
		if !Sleep(ctx, pause) {
			return ctx.Err()
		}
	}
}

// describeHeld returns the number of held tickets, and a line for each of the first. A hold may be extended for days, as
// for a reservation, so staff must be able to find it.
func (x *closedExchange) describeHeld() string {
	lines := []string{strconv.Itoa(len(x.held))}
	for _, t := range x.held[:min(len(x.held), maxHeldShown)] {
		lines = append(lines, fmt.Sprintf("  %q, ticket %s", t.place, t.ticket))
	}
	if more := len(x.held) - maxHeldShown; more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", more))
	}
	return strings.Join(lines, "\n")
}

func (x *closedExchange) listOffers(ctx context.Context) (offers []offeredTicket, _ error) {
	query := client.ListQuery{Offered: true, Limit: client.MaxBatch}
	for order, err := range x.api.AllOrders(ctx, x.Event, query) {
		if err != nil {
			return nil, err
		}
		for i := range order.Places {
			if p := &order.Places[i]; !p.OfferedAt.IsZero() {
				offers = append(offers, offeredTicket{order: order.Order, ticket: p.Ticket, place: cmp.Or(p.Seat, p.Table, p.Area)})
			}
		}
	}
	return offers, nil
}

// withdraw sends a batch of withdrawals, and returns the tickets that were refused because of a hold. Each ticket has
// its own withdrawal: one for a whole order would leave all its places on sale while a buyer holds one of them.
func (x *closedExchange) withdraw(ctx context.Context, tickets []offeredTicket) (held []offeredTicket, _ error) {
	batch := make([]client.Operation, len(tickets))
	for i, t := range tickets {
		body := client.OrderOffer{Order: t.order, Tickets: []string{t.ticket}}
		batch[i] = client.Operation{Op: client.OpWithdraw, Event: x.Event, Body: body}
	}
	outcomes, err := x.api.Batch(ctx, batch)
	if err != nil {
		return nil, err
	}

	for i := range outcomes {
		switch err := outcomes[i].Err(); {
		case err == nil:
			x.Withdrawn++
		case client.CodeOf(err) == client.CodeInUse:
			held = append(held, tickets[i])
		case client.CodeOf(err) == client.CodeInvalid: // the ticket has left its order since the list, as in a resale
		default:
			return nil, fmt.Errorf("%s: %w", tickets[i].ticket, err)
		}
	}
	return held, nil
}

// verify reads the event's count and setting. The list cannot replace them: a partner's list has only its own orders,
// and somebody may have switched offers on again.
func (x *closedExchange) verify(ctx context.Context) error {
	e, err := x.api.Event(ctx, x.Event, client.Strong())
	if err != nil {
		return err
	}
	if e.Offers {
		return x.notClosed("somebody has switched offers on again")
	}

	counts, err := x.api.Availability(ctx, x.Event, client.Strong())
	if err != nil {
		return err
	}
	if counts.Offered > 0 {
		return x.notClosed("offered tickets that this key has not listed: %d. Use a key of the organiser",
			counts.Offered)
	}
	x.Revision = counts.Revision
	return nil
}

func (x *closedExchange) notClosed(format string, values ...any) error {
	reason := fmt.Sprintf(format, values...)
	return cli.Fail(cli.ExitFailure, fmt.Errorf("the exchange of %s is not closed: %s", x.Event, reason))
}

func (x *closedExchange) print(out io.Writer) error {
	_, err := fmt.Fprintf(out, "%s: offers are off, and no ticket is offered at revision %d. Offers withdrawn: %d.\n",
		x.Event, x.Revision, x.Withdrawn)
	return err
}
