package club

// This file has the fans, who wait in the derby's room and buy offered places.

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

type fan struct {
	buyer   string
	stands  bool
	visitor *client.Visitor
	hold    *client.Hold
	bought  *ticket
}

// castFans makes fewer fans than places of each kind stay on offer. So every fan gets a place, whoever wins a race, and
// offers remain for the closing.
func (c *Club) castFans(seats, standing int) {
	seats -= max(2, seats/8)
	standing -= max(2, standing/8)
	all := seats + standing
	for i := range all {
		stands := i*standing/all != (i+1)*standing/all
		c.fans = append(c.fans, &fan{buyer: fmt.Sprint("fan-", i), stands: stands})
	}
}

func (c *Club) join(ctx context.Context, f *fan) (err error) {
	f.visitor, err = c.api.JoinRoom(ctx, c.Derby(), client.JoinRequest{Buyer: f.buyer})
	return err
}

// awaitState polls like the room's page until a fan has one of some states, and returns that state.
func (c *Club) awaitState(ctx context.Context, f *fan, states ...string) (string, error) {
	var now *client.Visitor
	var err error
	longestPause := 100*time.Millisecond + time.Duration(len(c.fans))*time.Millisecond
	hasEnded := poll.ComesTrue(func() bool {
		now, err = c.api.Visitor(ctx, c.Derby(), f.visitor.Token)
		return err != nil || slices.Contains(states, now.State)
	}, poll.Limit(c.patience()), poll.Pauses(longestPause/2, longestPause))
	if err != nil {
		return "", fmt.Errorf("%s waits: %w", f.buyer, err)
	}
	if !hasEnded {
		return "", fmt.Errorf("%s never becomes %s: %+v", f.buyer, states[0], now)
	}
	return now.State, nil
}

// enter waits for a fan's call, and returns the pass. On a busy machine, a fan can be silent for so long that the call
// is lost.
func (c *Club) enter(ctx context.Context, f *fan) (string, error) {
	const maxCalls = 10
	for range maxCalls {
		state, err := c.awaitState(ctx, f, client.VisitorReady, client.VisitorLapsed)
		if err != nil {
			return "", err
		}
		if state == client.VisitorLapsed {
			if err := c.join(ctx, f); err != nil {
				return "", err
			}
			continue
		}

		inside, err := c.api.EnterRoom(ctx, c.Derby(), f.visitor.Token)
		if code := client.CodeOf(err); code == client.CodeCallLapsed || code == client.CodeNotCalled {
			continue
		}
		if err != nil {
			return "", fmt.Errorf("%s enters: %w", f.buyer, err)
		}
		return inside.Pass, nil
	}
	return "", fmt.Errorf("%s has lost %d calls", f.buyer, maxCalls)
}

// hold holds the best seat, or a standing place.
func (c *Club) hold(ctx context.Context, f *fan, pass string) (err error) {
	wish := client.HoldRequest{Buyer: f.buyer, BestAvailable: &client.BestAvailable{Quantity: 1}}
	if f.stands {
		wish = client.HoldRequest{Buyer: f.buyer, Selection: selectionOf(kop)}
	}
	f.hold, err = c.api.Hold(ctx, c.Derby(), wish, client.WithPass(pass))
	if err != nil {
		return fmt.Errorf("%s holds a place: %w", f.buyer, err)
	}
	return nil
}

// pay confirms a fan's hold, and leaves the room.
func (c *Club) pay(ctx context.Context, f *fan) error {
	payment := "pay-" + f.buyer
	confirm := client.ConfirmRequest{Hold: f.hold.Hold, Reference: payment, Override: c.overrides}
	order, err := c.api.Confirm(ctx, c.Derby(), confirm, client.WithKey(payment))
	if err != nil {
		return fmt.Errorf("%s pays: %w", f.buyer, err)
	}

	place := placeOf(&f.hold.Places[0])
	f.bought, err = ticketOf(order, f.buyer, place, resalePrices.total(place))
	if err != nil {
		return err
	}
	if err := c.api.LeaveRoom(ctx, c.Derby(), f.visitor.Token); err != nil {
		return fmt.Errorf("%s leaves: %w", f.buyer, err)
	}
	return nil
}
