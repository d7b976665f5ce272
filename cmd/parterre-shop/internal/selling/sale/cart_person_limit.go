package sale

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// An event may limit how many places one person gets. The core cannot check that, since it takes each purchase for a
// new buyer. So the shop does, and knows a person by two kinds of "identity": the mailbox, and the payment card.
//
// It counts the places on bills. A bill has the places that a purchase pays for. Tickets that were passed on to another
// person stay on it, and returned tickets do not. A bill counts only from the step Confirm on, since anybody can type
// an address into a cart.
//
// The limit is checked at three moments. Each time, limitsOf finds the limits, and checkLimits counts:
//
//   - CheckLimit warns the buyer at the checkout, and knows only the mailbox.
//   - enforcePersonLimits decides, just before the step Confirm. For an exchange it runs again before the old
//     tickets are cancelled.
//   - limitCorrection checks the new mailbox when the address of a sold purchase is corrected.
//
// The table counted_as has the identities that a purchase has been counted against. So the purchase still counts for a
// mailbox after its address has changed.

// ErrOverLimit says that a person would have more places than an event allows.
var ErrOverLimit = errors.New("sale: the buyer would exceed the limit for each person")

// personLimit is the limit of one event of a purchase: a person may have at most maxPlaces there.
type personLimit struct {
	line      *Line // the purchase's first line with places at the event
	event     string
	maxPlaces int64
	returned  int64 // the places that an exchange gives back
}

// identity is either a mailbox or a card. The fields of the other kind are empty.
type identity struct {
	// mailbox and wide are keyed hashes of an address without the parts that do not change its mailbox, such as a
	// +suffix. wide knows the rules of more providers: see [mailaddr.NarrowMailbox] and [mailaddr.Mailbox].
	mailbox, wide []byte
	card          string
}

// mailboxOf returns the identity that all addresses of a mailbox share.
func (s *Sale) mailboxOf(address string) identity {
	hash := s.Store.HashMail
	return identity{mailbox: hash(mailaddr.NarrowMailbox(address)), wide: hash(mailaddr.Mailbox(address))}
}

func (i identity) lockName() string { return fmt.Sprintf("person %x%s", i.wide, i.card) }

// rule returns the name under which staff see a refusal for this identity.
func (i identity) rule() string {
	if i.card != "" {
		return "limit_card"
	}
	return "limit_mailbox"
}

// limitsOf returns the limits that hold for a purchase. Places that staff have chosen have none. Without a limit it
// does not use the database.
func (s *Sale) limitsOf(ctx context.Context, p *Purchase) (limits []personLimit, _ error) {
	for _, l := range p.Lines {
		for _, event := range l.Events() {
			isKnown := slices.ContainsFunc(limits, func(known personLimit) bool { return known.event == event })
			isExempt := p.Payer != "" || (p.Request.ByStaff && !l.IsExtra) // a transfer counts for its payer
			if isKnown || isExempt {
				continue
			}

			maxPlaces, err := s.Catalog.LimitOf(ctx, event)
			if err != nil && !IsRefusal(err) { // a deleted event has no limit, and its sale fails later
				return nil, err
			}
			if maxPlaces > 0 {
				limits = append(limits, personLimit{line: l, event: event, maxPlaces: int64(maxPlaces)})
			}
		}
	}

	if len(limits) > 0 && p.isSwapDue() {
		if err := s.countReturnedPlaces(ctx, p, limits); err != nil {
			return nil, err
		}
	}
	return limits, nil
}

// countReturnedPlaces notes in the limits how many places the exchange p gives back at their events.
func (s *Sale) countReturnedPlaces(ctx context.Context, p *Purchase, limits []personLimit) error {
	exchange, err := s.ExchangeOf(ctx, p)
	if err != nil {
		return err
	}
	if exchange == nil {
		return nil
	}

	for _, t := range exchange.Tickets {
		if at := slices.IndexFunc(limits, func(l personLimit) bool { return l.event == t.Event }); at >= 0 {
			limits[at].returned++
		}
	}
	return nil
}

// CheckLimit returns ErrOverLimit if a purchase would take a mailbox beyond a limit. It saves the buyer a payment in
// vain; the step that follows the payment decides.
func (s *Sale) CheckLimit(ctx context.Context, p *Purchase, address string) error {
	limits, err := s.limitsOf(ctx, p)
	if err != nil {
		return err
	}
	return p.checkLimits(ctx, s.Store, limits, []identity{s.mailboxOf(address)})
}

// enforcePersonLimits checks the limits before a purchase is sold. next is the step with which the caller wants to go
// on, and card is the card that pays, or "". If a limit would be exceeded, enforcePersonLimits returns the step that
// undoes the purchase instead.
//
// It counts twice, since two purchases of one person may be here at the same time. The first count decides. The second
// is made in the transaction that writes next, under a lock for each mailbox and card. If the other purchase was
// faster, that transaction fails. The step is then repeated, and its first count refuses.
func (s *Sale) enforcePersonLimits(ctx context.Context, p *Purchase, card string, next jobs.Next) (jobs.Next, error) {
	limits, err := s.limitsOf(ctx, p)
	if err != nil {
		return next, err
	}
	if len(limits) == 0 {
		return next, nil
	}

	// The first count takes no lock. A refusal is noted with its rule and its numbers, for staff.
	known, err := p.identities(ctx, s.Store, card)
	if err != nil {
		return next, err
	}
	err = p.checkLimits(ctx, s.Store, limits, known)
	if over, isOver := errors.AsType[*excess](err); isOver {
		next = p.undoFor(over.line, client.CodeBuyerLimit)
		next.Write = store.InOrder(next.Write, over.write(p))
		return next, nil
	}
	if err != nil {
		return next, err
	}

	ctx = context.WithoutCancel(ctx) // Write runs after the step has returned, when its context is cancelled
	next.Write = store.InOrder(next.Write, func(tx *sql.Tx) error { return s.recountLocked(ctx, tx, p, card, limits) })
	return next, nil
}

// recountLocked makes the second count of enforcePersonLimits. It locks the purchase's identities, and notes them in
// counted_as.
func (s *Sale) recountLocked(ctx context.Context, tx *sql.Tx, p *Purchase, card string, limits []personLimit) error {
	identities, err := p.identities(ctx, tx, card) // the buyer may have corrected the address since the first count
	if err != nil {
		return err
	}

	for _, who := range identities {
		if err := s.Store.LockIn(tx, who.lockName()); err != nil {
			return err
		}
		if err := p.countAs(tx, who); err != nil {
			return err
		}
	}
	return p.checkLimits(ctx, tx, limits, identities)
}

// identities returns the mailboxes and cards of a purchase. They are sorted, so that all transactions lock them in the
// same order. An exchange also has the identities of its old purchase, whose money pays for it.
func (p *Purchase) identities(ctx context.Context, db store.Querier, card string) ([]identity, error) {
	// $1 is the purchase, $2 is the old purchase of an exchange, and $3 is the card that pays now. The four selects
	// find the identities that were counted before, the buyers' mailboxes, the old purchase's card, and the present
	// card.
	return store.All(store.RowsIn(ctx, db, `select mailbox, card, coalesce(wide_mailbox, mailbox)
			from counted_as where purchase in ($1, $2)
		union select coalesce(mailbox, mail_hash), '', coalesce(wide_mailbox, mailbox, mail_hash)
			from people where purchase in ($1, $2)
		union select null, card, null from purchases where purchase = $2 and card != ''
		union select null, cast($3 as text), null from purchases where purchase = $1 and $3 != '' order by 2, 3`,
		p.ID, p.Request.Instead, card), func(i *identity) []any { return []any{&i.mailbox, &i.card, &i.wide} })
}

// countAs makes a purchase count against an identity, unless its buyer was erased.
func (p *Purchase) countAs(tx *sql.Tx, who identity) error {
	_, err := tx.Exec(`insert into counted_as (purchase, mailbox, card, at, wide_mailbox)
		select purchase, $2, $3, $4, $5 from people where purchase = $1`, p.ID, who.mailbox, who.card, jobs.Now(), who.wide)
	return err
}

// excess is an ErrOverLimit with details. line is the line that has too many places. risk, the type in which the fraud
// rules report a decision, has the rule and the numbers that staff see.
type excess struct {
	risk
	line *Line
}

func (e *excess) Error() string { return e.rule + ": " + e.facts }
func (e *excess) Unwrap() error { return ErrOverLimit }

// checkLimits returns an excess if a purchase would take one of the identities beyond one of the limits.
//
// Say the limit is 6, a mailbox has 4 places, and the purchase has 3. That makes 7, so it is refused. But if it is an
// exchange that gives 2 of the 4 places back, it gains only 1, and is allowed. A purchase that gains nothing is always
// allowed. So an order that is above the limit, as from before it was set, can still be exchanged place for place.
func (p *Purchase) checkLimits(ctx context.Context, db store.Querier, limits []personLimit, all []identity) error {
	for _, limit := range limits {
		for _, who := range all {
			others, returned, err := p.countOtherPlaces(ctx, db, who, limit)
			if err != nil {
				return err
			}

			gain := p.Bill.placesAt(limit.event) - returned
			if total := others + gain; gain > 0 && total > limit.maxPlaces {
				facts := fmt.Sprintf("%d places at %s, limit %d", total, limit.event, limit.maxPlaces)
				return &excess{risk: risk{Decision: Refuse, rule: who.rule(), facts: facts}, line: limit.line}
			}
		}
	}
	return nil
}

// countOtherPlaces returns how many places an identity has at a limit's event in its other purchases that are sold or
// being sold, and how many of those p gives back as an exchange.
func (p *Purchase) countOtherPlaces(
	ctx context.Context, db store.Querier, who identity, limit personLimit,
) (places, returned int64, _ error) {
	// $1 is this purchase, $2 the mailbox, $3 the card, $4 the event, and $5 the wide mailbox. Transfers (payer) do not
	// count. mail_hash finds the plain addresses among the rows that have no mailbox yet.
	query := `select purchase, bill from purchases where purchase in (
			select purchase from people where mailbox in ($2, $5) union select purchase from people where mail_hash = $2
			union select purchase from people where wide_mailbox = $5
			union select purchase from counted_as where mailbox in ($2, $5)
			union select purchase from counted_as where wide_mailbox = $5
			union select purchase from counted_as where card = $3 and card != ''
			union select purchase from purchases where card = $3 and card != '')
		and purchase != $1 and payer = '' and ` + store.Contains(`bill`, `$4`) + `
		and (sold_at > 0 or reason = '' and step in ` + StepsWith(Selling) + `)`

	for scan := range store.RowsIn(ctx, db, query, p.ID, who.mailbox, who.card, limit.event, who.wide) {
		var other Purchase
		if err := scan(&other.ID, asJSON{&other.Bill}); err != nil {
			return 0, 0, err
		}

		count := other.Bill.placesAt(limit.event)
		places += count
		if other.ID == p.Request.Instead {
			returned += min(count, limit.returned)
		}
	}
	return places, returned, nil
}

// placesAt returns how many places of an event a bill has. Lines without a category are fees, and Kept lines are sums
// that stay due after a return, so neither counts.
func (b Bill) placesAt(event string) (places int64) {
	for i := range b {
		if b[i].Event == event && b[i].Category != "" && !b[i].Kept {
			places += b[i].Quantity
		}
	}
	return places
}

// limitCorrection returns the write for a sold purchase whose mail address is corrected. It refuses a new mailbox that
// would have too many places, and keeps the purchase counting against its old mailbox, too. It is nil if there is
// nothing to do.
func (s *Sale) limitCorrection(ctx context.Context, p *Purchase, from, to string) (func(*sql.Tx) error, error) {
	limits, err := s.limitsOf(ctx, p)
	if err != nil {
		return nil, err
	}
	old, now := s.mailboxOf(from), s.mailboxOf(to)
	if len(limits) == 0 || slices.Equal(old.wide, now.wide) {
		return nil, nil
	}

	// An order above the limit, as from before it was set, can still go to a mailbox without other places.
	for i := range limits {
		limits[i].maxPlaces = max(limits[i].maxPlaces, p.Bill.placesAt(limits[i].event))
	}

	return store.InOrder(
		func(tx *sql.Tx) error { return s.Store.LockIn(tx, now.lockName()) },
		func(tx *sql.Tx) error { return p.checkLimits(context.WithoutCancel(ctx), tx, limits, []identity{now}) },
		func(tx *sql.Tx) error { return p.countAs(tx, old) },
	), nil
}
