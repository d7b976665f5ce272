package sale

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/httpapi/client"
)

// An exchange is a cart that gives back tickets of an earlier purchase. The money paid for those tickets is their
// "worth". The part of it that pays for the new tickets is the "credit", and the rest, the "surplus", is refunded. If
// old tickets worth 50 are exchanged for new ones at 30, the credit is 30 and the surplus 20. If the new ones cost 80,
// the credit is 50, and the buyer pays 30.
//
// This file says what an exchange may give back, and for how much. An exchange goes through it in this order:
//
//  1. The user ticks (selects) old tickets. [Sale.Plan] makes a Plan, the preview of the change, and calls
//     planExchange. A reason against the exchange is no error: pl.refuse notes it in the plan, and pl.Err returns it.
//  2. MakeExchange makes a new cart an exchange. The cart does not store the plan, but its "key": a short text that
//     names the old tickets (exchange_key.go). From that, ExchangeOf makes the plan again whenever it is needed.
//  3. While the cart is filled, setExchangeWorth and setExchangeCredit work out its sums.
//  4. judgeExchange checks several times that the exchange is still allowed.
//  5. After the new tickets are sold and paid, exchange_swap.go cancels the old ones.
//
// Below, p is the new cart, and pl or x is the plan. The plan's old is the purchase that owns the old tickets, and its
// payer the one that has paid for them. An "evening" is a ticket at a subscription's price, which its new ticket may
// take over.

// Reasons why an exchange came to nothing.
const (
	ReasonNotExchanged = "not_exchanged"     // its old tickets have ended or lost worth
	ReasonTooLate      = "exchange_too_late" // their deadline for returns has passed
)

// FirstLineFor returns the first line with places for an event, or nil.
func (p *Purchase) FirstLineFor(event string) *Line {
	for _, l := range p.Lines {
		if slices.Contains(l.Events(), event) {
			return l
		}
	}
	return nil
}

// planExchange completes the plan of an exchange. It adds the "followers": the add-ons that end together with the
// ticked tickets. It then gives the plan its key, and notes in the plan each reason to refuse it.
func (s *Sale) planExchange(ctx context.Context, pl *Plan) error {
	// AllTheSame lets staff exchange tickets that were scanned. A cart remembers that choice by a signature in its key,
	// which isForced checks.
	request := &pl.Request
	request.AllTheSame = request.ByStaff && (request.AllTheSame || s.isForced(pl.old.ID, request.Key))
	if err := s.addFollowers(ctx, pl); err != nil {
		return err
	}

	// The key is made only now, since it names the followers, too.
	pl.key = s.keyOf(pl)
	pl.Evenings = len(where(pl.Tickets, pl.isEvening))
	if pl.isReleased { // release 0.4.0 or an earlier one began the cart, which keeps its key and its rules
		pl.key = request.Key
	}

	// Check the subscriptions. Each place of a subscription has a ticket for each evening. It is broken if one of those
	// was passed on or exchanged. Only the rules up to release 0.4.0 (isReleased) refuse that.
	places, err := s.seasonPlaces(ctx, pl.old, pl.valid, pl.families)
	if err != nil {
		return err
	}
	for _, place := range places {
		if pl.isReleased && place.IsBroken {
			pl.refuseIf(ErrSeasonBroken, among(place.Tickets))
		}
	}
	if pl.AllowsSeason, err = s.allowsSeason(ctx, pl, places); err != nil {
		return err
	}

	// Check the tickets and their money. Evenings need one of two rights: to pass their price on to new tickets, or to
	// be exchanged for another subscription.
	pl.refuseMixture()
	if !pl.mayCarryPrices() && !pl.AllowsSeason {
		pl.refuseIf(ErrNoExchange, pl.isEvening)
	}
	if err := s.refuseDoubtful(ctx, pl); err != nil {
		return err
	}
	if err := s.refuseOver(ctx, pl); err != nil {
		return err
	}

	// Check deadlines and scans, but only before there is a cart. For a cart that has begun, judgeExchange checks them,
	// so that its buyer learns the exact reason.
	if request.BeganMillis > 0 {
		return nil
	}
	isInTime, err := s.isInTime(ctx, pl)
	if err != nil {
		return err
	}
	if !isInTime {
		pl.refuse(ErrTooLate)
	}
	return s.refuseScanned(ctx, pl)
}

// performances returns the plan's tickets without the add-ons.
func (pl *Plan) performances() []Ticket {
	return where(pl.Tickets, func(t Ticket) bool { return pl.events.isPerformance(pl.soldIn(t)) })
}

// refuseMixture refuses what no exchange takes: gift cards, donations, extras alone, and several dates that are not a
// subscription's.
func (pl *Plan) refuseMixture() {
	performances := pl.performances()
	pl.refuseIf(ErrNoExchange, func(t Ticket) bool {
		isCardOrDonation := pl.events.eventKinds[t.Event] != ""
		return isCardOrDonation || (len(performances) == 0 && pl.soldIn(t).IsExtra)
	})

	hasSeveralDates := slices.ContainsFunc(performances, func(t Ticket) bool { return t.Event != performances[0].Event })
	if hasSeveralDates && slices.ContainsFunc(performances, func(t Ticket) bool { return !pl.soldIn(t).IsEvening(t) }) {
		pl.refuse(ErrSeveralDates)
	}
}

// refuseDoubtful refuses an exchange whose money staff have settled by hand, or a bank may have taken back.
func (s *Sale) refuseDoubtful(ctx context.Context, pl *Plan) error {
	isInDoubt, err := s.mayBeTakenBack(ctx, pl.payer)
	if err != nil {
		return err
	}
	if isInDoubt || pl.payer.isSettledByHand {
		pl.refuse(ErrNoExchange)
	}
	return nil
}

// refuseOver refuses tickets whose performance was over when the exchange began, unless a person has ticked them one by
// one.
func (s *Sale) refuseOver(ctx context.Context, pl *Plan) error {
	if len(pl.Request.Tickets) > 0 || readKey(pl.old, pl.Request.Key).isTicked {
		return nil
	}

	isOver, err := s.isAnyOver(ctx, pl.performances(), cmp.Or(pl.Request.BeganMillis, jobs.Now()))
	if err != nil {
		return err
	}
	if isOver {
		pl.refuse(ErrOverNotTicked)
	}
	return nil
}

// isInTime reports whether the deadlines allow an exchange. Evenings must be within the deadline for moving them, and
// other tickets within that for returns. Staff have no deadline, and neither has an add-on that follows.
func (s *Sale) isInTime(ctx context.Context, pl *Plan) (bool, error) {
	if pl.Request.ByStaff {
		return true, nil
	}

	may, err := allows(ctx, s.Ticketing.MayMoveEvening, pl.old, where(pl.Tickets, pl.isEvening))
	if err != nil {
		return false, err
	}
	if !may {
		return false, nil
	}

	follows := among(pl.Followers)
	others := where(pl.Tickets, func(t Ticket) bool { return !pl.isEvening(t) && !follows(t) })
	return allows(ctx, s.Ticketing.MayReturn, pl.old, others)
}

// deadlineCheck reports whether a buyer can still give some tickets back.
type deadlineCheck func(context.Context, *Purchase, []Ticket) (bool, error)

// allows runs a check of deadlines, unless there is no ticket to check.
func allows(ctx context.Context, isInTime deadlineCheck, p *Purchase, tickets []Ticket) (bool, error) {
	if len(tickets) == 0 {
		return true, nil
	}
	return isInTime(ctx, p, tickets)
}

// MakeExchange turns a purchase that has not begun yet into an exchange. It gives back the tickets of old that the plan
// x lists. Request.Instead names the old purchase, and Request.Exchanged has the key of those tickets.
func (p *Purchase) MakeExchange(old *Purchase, x *Plan) {
	p.Request.Instead = old.ID
	p.Request.InsteadEdition = old.Edition
	p.Request.Exchanged = x.Key()
	p.Request.HasEvenings = x.Evenings > 0

	// PaidBy is set only if the old tickets were passed on, or stand for tickets that were.
	if x.Payer != old.ID || old.Request.PaidBy != "" {
		p.Request.PaidBy = x.Payer
	}
}

// CreditFrom returns the purchase whose money pays for an exchange, and which refunds its surplus.
func (p *Purchase) CreditFrom() string { return cmp.Or(p.Request.PaidBy, p.Request.Instead) }

// ExchangeOf returns what a purchase would give back now; nil = it is no exchange, or its tickets cannot be exchanged.
func (s *Sale) ExchangeOf(ctx context.Context, p *Purchase) (x *Plan, _ error) {
	if p.Request.Instead == "" {
		return nil, nil
	}
	old, err := s.Find(ctx, p.Request.Instead)
	if err != nil {
		return nil, err
	}

	request := ChangeRequest{
		Kind: ToExchange, Key: p.Request.Exchanged, BeganMillis: p.Created, ByStaff: p.Request.ByStaff,
	}
	x, err = s.Plan(ctx, old, request)
	if err != nil {
		return nil, err
	}
	if x.Err() != nil {
		return nil, nil
	}
	return x, nil
}

// Surplus returns what the old tickets of an exchange are worth beyond its credit. The old purchase refunds that.
func (p *Purchase) Surplus() int64 { return p.Worth - p.Credit }

// isSwapDue reports whether a purchase is an exchange that has yet to cancel its old tickets.
func (p *Purchase) isSwapDue() bool { return p.Request.Instead != "" && p.mayBeUndone() }

// mayBeUndone reports whether a purchase can still be refused. An exchange cannot once its old tickets are cancelled.
func (p *Purchase) mayBeUndone() bool { return p.SoldAt == 0 && !p.isSwapped }

// setExchangeWorth sets p.Worth to the worth of the tickets that a cart exchanges. It reports false if the exchange
// waives the cart's fee per order: if that worth includes no such fee, and the shop may waive fees. An exchange that
// release 0.3.0 began has no key: it gets no worth, and is paid in full.
func (s *Sale) setExchangeWorth(ctx context.Context, p *Purchase) (hasFee bool, err error) {
	x, err := s.ExchangeOf(ctx, p)
	if err != nil {
		return false, err
	}
	if x == nil || p.Request.Exchanged == "" {
		return true, nil
	}

	p.Worth = x.Worth
	return !x.WaivesFee, nil
}

// setExchangeCredit sets p.Credit, the part of the old tickets' worth that pays for a cart. As with a gift card, the
// rest to pay is either nothing, or at least the provider's smallest payment. If that is 0.50, a worth of 50.00 gives a
// cart of 50.20 a credit of 49.70.
//
// The credit pays nothing of a cart that buys a gift card: if the cart's other tickets were returned later, the credit
// would have paid for that card.
func (s *Sale) setExchangeCredit(ctx context.Context, p *Purchase) error {
	p.Credit = 0
	if p.Worth == 0 {
		return nil
	}

	k, err := readEventKinds(ctx, s.Store)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(p.Events(), k.isGiftCard) {
		return nil
	}

	minPayment := s.MinPayment(p.Currency)
	if p.Request.ByStaff { // a till takes any sum
		minPayment = 0
	}
	p.Credit = GiftShare(p.Worth, p.Amount, minPayment)
	return nil
}

// judgeExchange returns why a purchase may not replace the tickets that it exchanges, or else their plan and "". If the
// purchase has no old tickets to cancel, it returns neither. It runs when the cart is filled, before money is asked
// for, before it is taken, and once more in claimOld, just before the old tickets are cancelled.
func (s *Sale) judgeExchange(ctx context.Context, p *Purchase) (x *Plan, why string, _ error) {
	if !p.isSwapDue() {
		return nil, "", nil
	}
	if p.Reason != "" { // it was refused before, but could not be undone; it must not go on either
		return nil, p.Reason, nil
	}

	// The old tickets must still be exchangeable, and be worth at least what the cart has counted on.
	x, err := s.ExchangeOf(ctx, p)
	if err != nil {
		return nil, "", err
	}
	if x == nil || x.Worth < p.Worth {
		return nil, ReasonNotExchanged, nil
	}
	// Neither a credit nor an evening's price can be carried into another currency. An exchange without a key carries
	// nothing: see setExchangeWorth.
	carriesMoney := (x.Worth > 0 || x.Evenings > 0) && p.Request.Exchanged != ""
	if carriesMoney && x.old.Currency != p.Currency {
		return nil, ReasonExchangeCurrency, nil
	}

	// The deadlines and the rules for a subscription's evenings must allow the exchange.
	isInTime, err := s.isInTime(ctx, x)
	if err != nil {
		return nil, "", err
	}
	if !isInTime {
		return nil, ReasonTooLate, nil
	}
	if why := p.judgeEvenings(x); why != "" {
		return nil, why, nil
	}

	// The cart may have borrowed uses of its promo code from old tickets. lendable lists the tickets that it still
	// cancels and that have such a use, and each borrowed use must be among them.
	lendable := x.lendable(p)
	if p.CodeUses > 0 && slices.ContainsFunc(p.borrowed, func(n string) bool { return !slices.Contains(lendable, n) }) {
		return nil, ReasonCodeKept, nil
	}

	isUsed, err := s.exchangesUsed(ctx, p, x)
	if err != nil {
		return nil, "", err
	}
	if isUsed {
		return nil, client.CodeAlreadyInside, nil
	}
	return x, "", nil
}

// exchangesUsed reports whether an exchange would give back a ticket that was scanned. Staff may exchange such a ticket
// if its holder had left before they began.
func (s *Sale) exchangesUsed(ctx context.Context, p *Purchase, x *Plan) (bool, error) {
	if x.Request.AllTheSame {
		return false, nil
	}

	used, err := s.usedTickets(ctx, x.old)
	if err != nil {
		return false, err
	}

	for _, t := range used {
		if !slices.Contains(x.Names(), t.Name) {
			continue
		}
		if !p.Request.ByStaff {
			return true, nil
		}

		// For staff, a scan counts only if it came after the cart began, or if the holder is still inside.
		var isUsed bool
		err := s.Store.QueryRowContext(ctx, `select exists (select 1 from admissions
			where event = $1 and order_id = $2 and ticket = $3 and (at > $4 or left_at is null))`,
			t.Event, orderIn(t.Name), t.Name, time.UnixMilli(p.Created).UTC()).Scan(&isUsed)
		if err != nil {
			return false, err
		}
		if isUsed {
			return true, nil
		}
	}
	return false, nil
}
