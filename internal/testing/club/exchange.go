package club

// This file has the steps of the derby's exchange.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// exchange is the state of the derby's exchange.
type exchange struct {
	sellers     []*seller
	early, late []*seller // the sellers who change their minds before the resales, and during them
	fans        []*fan    // in the order of the room's line
	lastFan     *fan      // still holds a seat when the exchange closes
	overrides   bool      // payments are confirmed with an override
	position    string    // in the feed; the refunds up to here have been read
	refunds     []client.Change
}

// OpenExchange raises the derby's prices, lets the fans queue, and lets the sellers offer their tickets. Some sellers
// then change their minds. The room stays paused.
func (c *Club) OpenExchange() {
	ctx := c.t.Context()
	c.castFans(c.castSellers())
	c.Run("offers on", "event", "offers", "on", c.Derby())
	c.ok(c.api.PatchEvent(ctx, c.Derby(), client.Settings{Prices: resalePrices.byCategory()}))
	c.queue()

	c.FollowFeedFromNow()

	// A single ticket's place is open at once. Without the pause, fans would compete for those few places.
	c.ok(c.api.PauseRoom(ctx, c.Derby()))
	c.must(each(ctx, c.sellers, c.offer))
	c.must(each(ctx, c.early, c.comeBack))
	if got, want := c.availability().Offered, len(c.sellers)-len(c.early); got != int64(want) {
		c.t.Fatalf("%d tickets are offered, want %d", got, want)
	}

	c.sync(c.t.TempDir(), []string{c.Derby()}, nothingToDo)
}

// queue lets the fans join the room of the sold-out derby.
func (c *Club) queue() {
	ctx := c.t.Context()
	c.ok(c.api.PutRoom(ctx, c.Derby(), client.RoomSettings{
		Mode: "fifo", Join: "buyer", MaxInside: len(c.fans)/8 + 8, PartyThousandths: 1_000, TargetCommitMS: new(0),
		EnterWithinSeconds: longSeconds, IdleSeconds: longSeconds, StaySeconds: longSeconds,
	}))

	c.must(each(ctx, c.fans, c.join))
	slices.SortFunc(c.fans, func(a, b *fan) int { return cmp.Compare(a.visitor.Number, b.visitor.Number) })
	c.ok(c.awaitState(ctx, c.fans[0], client.VisitorSoldOut))
}

// Resell releases the members' places, and lets the fans buy while more sellers change their minds. Half-way it calls
// disturb in another goroutine, between a fan's hold and payment.
func (c *Club) Resell(disturb func(context.Context) error) {
	ctx := c.t.Context()
	c.Run("", "allotment", "put", c.Derby(), "season", "--releases", time.Now().UTC().Format(time.RFC3339))
	poll.For(c.t, "the members' places are open", func() bool {
		now := c.availability()
		return now.Total.Free == now.Offered
	}, poll.Limit(c.patience()))
	c.ok(c.api.ResumeRoom(ctx, c.Derby()))

	for _, f := range c.fans {
		if !f.stands {
			c.lastFan = f
		}
	}

	// All fans poll at once, since the room skips a silent visitor.
	crowd, ctx := errgroup.WithContext(ctx)
	for turn := range c.fans {
		crowd.Go(func() error { return c.visit(ctx, turn, disturb) })
	}
	c.must(crowd.Wait())
}

// visit plays the turn of one fan. The sellers who change their minds late are spread over the turns.
func (c *Club) visit(ctx context.Context, turn int, disturb func(context.Context) error) error {
	f := c.fans[turn]
	pass, err := c.enter(ctx, f)
	if err != nil {
		return err
	}

	late := c.late[turn*len(c.late)/len(c.fans) : (turn+1)*len(c.late)/len(c.fans)]
	if err := each(ctx, late, c.tryToComeBack); err != nil {
		return err
	}
	if err := c.hold(ctx, f, pass); err != nil {
		return err
	}

	if turn == len(c.fans)/2 {
		if err := disturb(ctx); err != nil {
			return err
		}
	}
	if f == c.lastFan {
		return c.wantTooLate(ctx, f.hold.Places[0].Seat)
	}
	return c.pay(ctx, f)
}

// WantRestoredHoldRefused checks that the last fan's hold, which is older than a restore, resells nothing by itself. The
// club then decides to sell that seat, so CloseExchange confirms the hold with an override.
func (c *Club) WantRestoredHoldRefused() {
	confirm := client.ConfirmRequest{Hold: c.lastFan.hold.Hold, Reference: "refunded"}
	_, err := c.api.Confirm(c.t.Context(), c.Derby(), confirm, client.WithKey("refunded"))
	if client.CodeOf(err) != client.CodeNotOnSale || !client.MustRefund(err) {
		c.t.Fatalf("a hold from before the restore gets %v, want not_on_sale with a refund", err)
	}
	c.overrides = true
}

// CloseExchange runs `parterre order withdraw --all`, which must wait for the last fan's payment. It then reads the
// sellers' refunds from the feed.
func (c *Club) CloseExchange() {
	var withdrawn, admitted int
	for _, s := range c.sellers {
		if s.isBack && s.comesToGate {
			admitted++
		} else if s.isBack {
			withdrawn++
		}
	}
	unsold := len(c.sellers) - withdrawn - admitted - len(c.fans)

	closing, ctx := errgroup.WithContext(c.t.Context())
	closing.Go(func() error {
		return c.run(ctx, fmt.Sprintf("Offers withdrawn: %d.", unsold), "order", "withdraw", c.Derby(), "--all")
	})
	poll.For(c.t, "only the held seat is offered", func() bool {
		return ctx.Err() != nil || c.availability().Offered == 1
	}, poll.Limit(c.patience()))
	c.must(c.pay(c.t.Context(), c.lastFan))
	c.must(closing.Wait())

	c.wantSoldOut()
	c.ReadRefunds()
	c.t.Logf("%d offers: %d resold, %d withdrawn, %d ended at the gate, %d ended by the closing; %d sellers came too late",
		len(c.sellers), len(c.fans), withdrawn, admitted, unsold, len(c.early)+len(c.late)-withdrawn-admitted)
}

// FollowFeedFromNow takes a new position in the feed, as is needed after a restore.
func (c *Club) FollowFeedFromNow() {
	var read client.Meta
	c.availability(client.WithMeta(&read))
	c.position = read.Position
}

// ReadRefunds reads the feed like a program that pays the sellers. The derby must have changed since the last call.
func (c *Club) ReadRefunds() {
	last := c.availability().Revision
	poll.For(c.t, "the derby's last change", func() bool {
		page, err := c.api.EventChanges(c.t.Context(), c.Derby(), client.After{Position: c.position, Wait: time.Second})
		c.must(err)
		c.position = page.Next

		for _, change := range page.Changes {
			if change.Type == client.ChangeOrderCancelled {
				c.refunds = append(c.refunds, change)
			}
		}
		return len(page.Changes) > 0 && page.Changes[len(page.Changes)-1].Revision >= last
	}, poll.Limit(c.patience()))
}
