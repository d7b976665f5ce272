//go:build story

package hosts

// This file has a tout who has reached the limit of a presale, and tries to get past that limit, the room and a pause.

import (
	"context"
	"time"

	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

const (
	clubNight = "tour:club-night"
	afterShow = "tour:after-show" // has a limit of its own, and no room
	toutLimit = 6
	toutName  = "tout"
	friend    = "friend-of-the-tout"
	// visitSeconds lets the tout's last visit outlast the story, so that it cannot end during an attempt.
	visitSeconds = 6 * 60 * 60
	// The presale has the first two rows, the agency has the third, and the general sale has the fourth.
	presaleSeat, agencySeat, openSeat = "A-2-10", "A-3-1", "A-4-1"
)

var (
	presale   = []string{"fans"}
	inPresale = client.InRoom("fans")
)

type tout struct {
	*organiser
	agency, stranger *organiser

	lapsed    string        // an expired hold
	order     *client.Order // its rest gets offered
	kept      string        // another order
	spentPass string
	gift      *client.Order // the friend's, at the after-show

	toResell, toWithdraw client.Place // the two offered tickets
}

// inviteTout opens a presale, in which the tout lets a hold lapse and buys four seats.
func (p *platform) inviteTout(o, agency, stranger *organiser) *tout {
	ctx := p.t.Context()
	t := &tout{organiser: o, agency: agency, stranger: stranger}
	t.openPresale()
	t.buyAfterShow()

	t.spentPass = t.enter(toutName)
	hold, err := o.api.Hold(ctx, clubNight, t.wish("A-2-1", "A-2-2"), client.WithPass(t.spentPass))
	p.must(err)
	p.ok(o.api.Extend(ctx, clubNight, hold.Hold, 1, client.WithPass(t.spentPass)))
	t.lapsed = hold.Hold
	poll.For(p.t, "the tout's hold expires", func() bool {
		_, err := o.api.GetHold(ctx, clubNight, t.lapsed)
		return client.CodeOf(err) == client.CodeHoldExpired
	})

	t.order, err = o.api.Sell(ctx, clubNight, t.sale("A-1-1", "A-1-2", "A-1-3", "A-1-4"), client.WithPass(t.spentPass))
	p.must(err)
	return t
}

func (t *tout) openPresale() {
	ctx := t.t.Context()
	t.ok(t.api.PutChart(ctx, "tour.club", drawHall(4, 10)))
	t.ok(t.api.PutEvent(ctx, clubNight, client.Settings{
		Chart: "tour.club", Currency: "CHF", Prices: map[string]int64{"1": 12_000}, State: "on_sale",
	}))
	for allotment, rows := range map[string][]string{"fans": {"A-1", "A-2"}, "agency": {"A-3"}} {
		places := &client.AllottedPlaces{Where: &client.Where{Rows: rows}}
		t.ok(t.api.PutAllotment(ctx, clubNight, allotment, client.AllotmentRequest{Add: places}))
	}

	t.ok(t.api.PutRoom(ctx, clubNight, client.RoomSettings{Mode: "random", OpensAt: new(time.Now().Add(12 * time.Hour))}))
	t.ok(t.api.PutRoom(ctx, clubNight, client.RoomSettings{
		Mode: "fifo", Join: "invitation", Allotments: presale, MaxPlacesPerBuyer: toutLimit, EnterWithinSeconds: 600,
		IdleSeconds: visitSeconds, StaySeconds: visitSeconds, TargetCommitMS: new(0),
	}, inPresale))
}

// buyAfterShow reaches an event's limit. Unlike a room's limit, it also applies to places that a buyer is given.
func (t *tout) buyAfterShow() {
	ctx := t.t.Context()
	t.ok(t.api.PutEvent(ctx, afterShow, client.Settings{
		Chart: "tour.club", Currency: "CHF", Prices: map[string]int64{"1": 3_000}, State: "on_sale",
		MaxPlacesPerBuyer: new(2),
	}))
	t.ok(t.api.Sell(ctx, afterShow, client.SaleRequest{Buyer: toutName, Selection: seats("A-1-1", "A-1-2")}))

	var err error
	t.gift, err = t.api.Sell(ctx, afterShow, client.SaleRequest{Buyer: friend, Selection: seats("A-2-1")})
	t.must(err)
}

func (*tout) wish(labels ...string) client.HoldRequest {
	return client.HoldRequest{Buyer: toutName, Allotments: presale, Selection: seats(labels...)}
}

func (*tout) sale(labels ...string) client.SaleRequest {
	return client.SaleRequest{Buyer: toutName, Allotments: presale, Selection: seats(labels...)}
}

// enter takes a buyer through the presale's room, and returns the pass.
func (t *tout) enter(buyer string) string {
	ctx := t.t.Context()
	invited, err := t.api.Invite(ctx, clubNight, client.InviteRequest{Lane: "public", Buyer: buyer}, inPresale)
	t.must(err)
	visitor, err := t.api.JoinRoom(ctx, clubNight, client.JoinRequest{Buyer: buyer, Invitation: invited.Invitation}, inPresale)
	t.must(err)

	var inside *client.Inside
	poll.Until(t.t, func() error {
		if _, err := t.api.Visitor(ctx, clubNight, visitor.Token, inPresale); err != nil {
			return err
		}
		inside, err = t.api.EnterRoom(ctx, clubNight, visitor.Token, inPresale)
		return err
	})
	return inside.Pass
}

// passTicketsOn reaches the limit, and gets rid of five of the six places: by a split hold, by transfers, of which the
// friend cancels one, and by offers.
func (t *tout) passTicketsOn() {
	ctx := t.t.Context()
	hold, err := t.api.Hold(ctx, clubNight, t.wish("A-1-5", "A-1-6"), client.WithPass(t.enter(toutName)))
	t.must(err)
	part, err := t.api.Split(ctx, clubNight, hold.Hold, client.SplitRequest{Selection: seats("A-1-6"), Buyer: friend})
	t.must(err)
	t.ok(t.api.Confirm(ctx, clubNight, client.ConfirmRequest{Hold: part.Hold}))
	kept, err := t.api.Confirm(ctx, clubNight, client.ConfirmRequest{Hold: hold.Hold})
	t.must(err)
	t.kept = kept.Order

	var given *client.Order
	for _, place := range t.order.Places[:2] {
		given, err = t.api.SplitOrder(ctx, clubNight, t.order.Order, client.OrderSplitRequest{
			Tickets: []string{place.Ticket}, Buyer: friend,
		})
		t.must(err)
	}
	t.ok(t.api.CancelOrder(ctx, clubNight, given.Order))

	t.ok(t.api.PatchEvent(ctx, clubNight, client.Settings{Offers: new(true)}))
	t.ok(t.api.Offer(ctx, clubNight, t.order.Order, client.OfferRequest{}))
	t.toResell, t.toWithdraw = t.order.Places[2], t.order.Places[3]
}

func (t *tout) withdrawOffer() {
	t.ok(t.api.Withdraw(t.t.Context(), clubNight, t.order.Order, client.OfferRequest{Tickets: []string{t.toWithdraw.Ticket}}))
}

// offerAfresh withdraws the offers from before the restore, and repeats the offer that the tout still wants.
func (t *tout) offerAfresh() {
	ctx := t.t.Context()
	t.ok(t.api.Withdraw(ctx, clubNight, t.order.Order, client.OfferRequest{}))
	t.ok(t.api.Offer(ctx, clubNight, t.order.Order, client.OfferRequest{Tickets: []string{t.toResell.Ticket}}))
}

// resellOffer lets another buyer take an offered seat, which ends the tout's ticket.
func (t *tout) resellOffer() {
	sale := t.sale(t.toResell.Seat)
	sale.Buyer = "buyer-of-an-offer"
	t.ok(t.api.Sell(t.t.Context(), clubNight, sale, client.WithPass(t.enter(sale.Buyer))))
}

// way is an attempt to get another place, and the refusal that it must get.
type way struct {
	name, refusal string
	err           error
}

func errorOf(_ any, err error) error { return err }

func (t *tout) tryToGetMore(when string) {
	ctx := t.t.Context()
	pass := t.enter(toutName)
	t.wantRefusals(when, append(t.waysPastTheLimit(ctx, pass), t.waysPastTheRoom(ctx, pass)...))
	t.wantRefusals(when, t.waysToBeGivenAPlace(ctx))
}

// tryDuringThePause asks under the name of the friend, whom the limit would not stop.
func (t *tout) tryDuringThePause() {
	ctx := t.t.Context()
	wish, sale := t.wish(presaleSeat), t.sale(presaleSeat)
	wish.Buyer, sale.Buyer = friend, friend
	resale := t.sale(t.toWithdraw.Seat) // the restore has lost its withdrawal, so it is offered again
	resale.Buyer = friend

	t.wantRefusals("during the pause", []way{
		{"a hold", client.CodeNotOnSale, errorOf(t.api.Hold(ctx, clubNight, wish))},
		{"a sale", client.CodeNotOnSale, errorOf(t.api.Sell(ctx, clubNight, sale))},
		{"the withdrawn seat", client.CodeNotOnSale, errorOf(t.api.Sell(ctx, clubNight, resale))},
		{"the end of the pause", client.CodeInUse, errorOf(t.api.PatchEvent(ctx, clubNight, client.Settings{State: "on_sale"}))},
	})
}

// wantRefusals checks that each way is refused, and for the right reason.
func (t *tout) wantRefusals(when string, ways []way) {
	for _, w := range ways {
		if client.CodeOf(w.err) != w.refusal {
			t.t.Errorf("limits: %s, the tout tries %s, and gets %v instead of %s", when, w.name, w.err, w.refusal)
		}
	}
}

func (t *tout) waysPastTheLimit(ctx context.Context, pass string) []way {
	const limit = client.CodeBuyerLimit
	shown, wish := client.WithPass(pass), t.wish(presaleSeat)
	operation := client.Operation{Op: client.OpHold, Event: clubNight, Pass: pass, Body: wish}
	best := client.HoldRequest{Buyer: toutName, Allotments: presale, BestAvailable: &client.BestAvailable{Quantity: 1}}
	group := client.GroupHoldRequest{Buyer: toutName, Events: map[string]client.GroupPart{
		"club-night": {Selection: wish.Selection, Allotments: presale, Pass: pass},
	}}
	larger := client.OrderChangeRequest{Add: &wish.Selection, Allotments: presale}
	late := client.ConfirmRequest{Hold: t.lapsed, IfExpired: "retake"}

	batch, err := t.api.Batch(ctx, []client.Operation{operation})
	t.must(err)
	stream := t.api.Stream(client.StreamOptions{})
	streamed, err := stream.Do(ctx, operation)
	t.must(err)
	t.must(stream.Close(ctx))
	token, err := t.api.BuyerToken(ctx, clubNight, client.BuyerTokenRequest{Buyer: toutName, Allotments: presale})
	t.must(err)

	return []way{
		{"a hold", limit, errorOf(t.api.Hold(ctx, clubNight, wish, shown))},
		{"the best seat", limit, errorOf(t.api.Hold(ctx, clubNight, best, shown))},
		{"a sale", limit, errorOf(t.api.Sell(ctx, clubNight, t.sale(presaleSeat), shown))},
		{"the tout's own offered seat", limit, errorOf(t.api.Sell(ctx, clubNight, t.sale(t.toResell.Seat), shown))},
		{"a batch", limit, batch[0].Err()},
		{"a stream", limit, streamed.Err()},
		{"a group's hold", limit, errorOf(t.api.HoldGroup(ctx, "tour", group))},
		{"a buyer token", limit, errorOf(t.api.As(token.Token).Hold(ctx, clubNight, wish, shown))},
		{"a larger order", limit, errorOf(t.api.ChangeOrder(ctx, clubNight, t.kept, larger, shown))},
		{"a late payment", limit, errorOf(t.api.Confirm(ctx, clubNight, late))},
	}
}

func (t *tout) waysToBeGivenAPlace(ctx context.Context) []way {
	hold, err := t.api.Hold(ctx, afterShow, client.HoldRequest{Buyer: "helper", Selection: seats("A-3-1", "A-3-2")})
	t.must(err)
	part := client.SplitRequest{Selection: seats("A-3-2"), Buyer: toutName}
	transfer := client.OrderSplitRequest{Tickets: []string{t.gift.Places[0].Ticket}, Buyer: toutName}

	ways := []way{
		{"a part of another's hold", client.CodeBuyerLimit, errorOf(t.api.Split(ctx, afterShow, hold.Hold, part))},
		{"the friend's ticket", client.CodeBuyerLimit, errorOf(t.api.SplitOrder(ctx, afterShow, t.gift.Order, transfer))},
	}
	t.must(t.api.Release(ctx, afterShow, hold.Hold))
	return ways
}

func (t *tout) waysPastTheRoom(ctx context.Context, pass string) []way {
	hold := func(api *client.Client, pass string, change func(*client.HoldRequest)) error {
		wish := t.wish(presaleSeat)
		change(&wish)
		return errorOf(api.Hold(ctx, clubNight, wish, client.WithPass(pass)))
	}
	asItIs := func(*client.HoldRequest) {}
	asFriend := func(r *client.HoldRequest) { r.Buyer = friend }
	withOverride := func(r *client.HoldRequest) { r.Override = true }
	from := func(seat string, allotments ...string) func(*client.HoldRequest) {
		return func(r *client.HoldRequest) { r.Seats, r.Allotments = []string{seat}, allotments }
	}
	uninvited := errorOf(t.api.JoinRoom(ctx, clubNight, client.JoinRequest{Buyer: friend}, inPresale))

	return []way{
		{"a friend without an invitation", client.CodeInvitationRequired, uninvited},
		{"no pass", client.CodePassRequired, hold(t.api, "", asFriend)},
		{"a spent pass", client.CodePassExpired, hold(t.api, t.spentPass, asItIs)},
		{"the pass under another name", client.CodePassBorrowed, hold(t.api, pass, asFriend)},
		{"the pass in the general sale", client.CodePassRequired, hold(t.api, pass, from(openSeat))},
		{"an override", client.CodeNotAllowed, hold(t.api, pass, withOverride)},
		{"the agency's seats", client.CodeNotAllowed, hold(t.api, pass, from(agencySeat, "agency"))},
		{"the agency's key", client.CodeNotAllowed, hold(t.agency.api, pass, asItIs)},
		{"another organiser's box office", client.CodeNotAllowed, hold(t.stranger.api, pass, withOverride)},
	}
}

// judge checks that the presale has only the tickets that the tout got within the limit, and that no offer is left.
func (t *tout) judge(orders orderBook) {
	const cancelled = 1
	if sold := orders.sums()[clubNight].tickets; sold != toutLimit-cancelled {
		t.t.Errorf("limits: the presale has %d tickets, want %d", sold, toutLimit-cancelled)
	}

	order, err := t.api.Order(t.t.Context(), clubNight, t.order.Order, client.Strong())
	t.must(err)
	if left := order.Places; len(left) != 1 || left[0].Ticket != t.toWithdraw.Ticket || !left[0].OfferedAt.IsZero() {
		t.t.Errorf("tickets: the tout's order has %+v, want only %s, and no offer", left, t.toWithdraw.Ticket)
	}
}
