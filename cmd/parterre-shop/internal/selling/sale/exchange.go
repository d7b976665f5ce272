package sale

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// An exchange is a cart with a negative line: tickets of an earlier purchase, whose [Sale.Worth] pays for the new ones.
// This file says what it may give back, and for how much. swap.go carries it out.

// ErrNoExchange says that tickets cannot be exchanged, or not any more.
var ErrNoExchange = errors.New("sale: these tickets cannot be exchanged")

// The cases of ErrNoExchange that another choice of tickets can mend.
var (
	ErrPartOfSeason   = fmt.Errorf("%w: they are only a part of a season", ErrNoExchange)
	ErrOverNotTicked  = fmt.Errorf("%w: a performance is over, and its tickets were not ticked", ErrNoExchange)
	ErrTicketsChanged = fmt.Errorf("%w: the order does not have them", ErrNoExchange)
)

// Reasons why an exchange came to nothing.
const (
	ReasonNotExchanged = "not_exchanged"     // its old tickets have ended or lost worth
	ReasonTooLate      = "exchange_too_late" // their deadline for returns has passed
)

// Exchange has the tickets of one date or season that are to be given back, as they are now.
type Exchange struct {
	value
	// WaivesFee says that the new tickets bear no fee per order, since Worth includes none. A season keeps its fees.
	WaivesFee bool

	old      *Purchase
	line     *Line
	numbers  []string // of the tickets, which are unique in their event; nil = all that go with the line
	isTicked bool     // a person has chosen each ticket
}

// allTicked stands in a key in the place of the numbers of a season's tickets, for which a record has no room.
const allTicked = "all"

// Key returns the text by which [Sale.PlanExchangeAt] finds the same tickets, also after they have got new codes.
func (x *Exchange) Key() string {
	if x.isTicked && len(x.numbers) == 0 {
		return x.line.ID + "," + allTicked
	}
	return strings.Join(append([]string{x.line.ID}, x.numbers...), ",")
}

// numbersIn returns the numbers of the tickets that a key names; nil = all that go with its line.
func numbersIn(key string) []string {
	_, numbers, isTicked := strings.Cut(key, ",")
	if !isTicked || numbers == allTicked {
		return nil
	}
	return strings.Split(numbers, ",")
}

// exchangeAt returns the exchange that a key names, without its tickets. Its line is nil if the key is wrong.
func exchangeAt(old *Purchase, key string) *Exchange {
	line, _, isTicked := strings.Cut(cmp.Or(key, old.Lines[0].ID), ",")
	return &Exchange{old: old, line: old.Line(line), numbers: numbersIn(key), isTicked: isTicked}
}

// PlanExchange returns the exchange of exactly some tickets of one date, or of all tickets of a season. Without names
// it takes the first date. It changes nothing.
func (s *Sale) PlanExchange(ctx context.Context, old *Purchase, tickets []string) (*Exchange, error) {
	wanted := &Exchange{line: old.Lines[0], isTicked: len(tickets) > 0}
	for i, name := range tickets {
		l := old.LineOf(name)
		if l == nil || i > 0 && !l.GoesWith(wanted.line) {
			return nil, ErrNoExchange
		}
		wanted.line = l
		if !l.IsSeason() && !slices.Contains(wanted.numbers, TicketNumber(name)) {
			wanted.numbers = append(wanted.numbers, TicketNumber(name))
		}
	}
	x, err := s.PlanExchangeAt(ctx, old, wanted.Key())
	if err != nil || !wanted.isTicked {
		return x, err
	}
	found := x.Names()
	if slices.ContainsFunc(tickets, func(name string) bool { return !slices.Contains(found, name) }) {
		return nil, ErrTicketsChanged
	}
	if slices.ContainsFunc(found, func(name string) bool { return !slices.Contains(tickets, name) }) {
		return nil, ErrPartOfSeason
	}
	return x, nil
}

// FirstLineFor returns the first line with places for an event, or nil.
func (p *Purchase) FirstLineFor(event string) *Line {
	for _, l := range p.Lines {
		if slices.Contains(l.Events(), event) {
			return l
		}
	}
	return nil
}

// PlanExchangeOfDate works like [Sale.PlanExchange], for the tickets that a purchase has for an event.
func (s *Sale) PlanExchangeOfDate(ctx context.Context, old *Purchase, event string) (*Exchange, error) {
	line := old.FirstLineFor(event)
	if line == nil {
		return nil, ErrTicketsChanged
	}
	x, err := s.PlanExchangeAt(ctx, old, line.ID)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(x.Tickets, func(t Ticket) bool { return t.Event != event }) {
		return nil, ErrPartOfSeason
	}
	return x, nil
}

// PlanExchangeAt works like [Sale.PlanExchange], for the tickets of a key. An empty key names the first date.
func (s *Sale) PlanExchangeAt(ctx context.Context, old *Purchase, key string) (*Exchange, error) {
	return s.PlanExchangeSince(ctx, old, key, 0)
}

// PlanExchangeSince works like [Sale.PlanExchangeAt], for an exchange that began at some moment; 0 = now. A performance
// that has ended since then needs no ticks.
func (s *Sale) PlanExchangeSince(ctx context.Context, old *Purchase, key string, beganMillis int64) (*Exchange, error) {
	x := exchangeAt(old, key)
	if x.line == nil || x.line.IsExtra || x.line.IsSeason() && len(x.numbers) > 0 || old.isSettledByHand {
		return nil, ErrNoExchange
	}
	if old.SoldAt == 0 {
		return x, nil
	}
	if isInDoubt, err := s.mayBeTakenBack(ctx, old); isInDoubt || err != nil { // its codes may be withheld for that
		return nil, cmp.Or(err, ErrNoExchange)
	}
	k, err := readKinds(ctx, s.Store)
	if kind := k[x.line.Event]; err != nil || kind == shows.GiftCard || kind == shows.Donation {
		return nil, cmp.Or(err, ErrNoExchange)
	}
	x.value, err = s.valueOf(ctx, old, func(l *Line, o *client.Order, ticket string) bool {
		isOwn := slices.Contains(old.PartsOf(l), Part{o.Event, o.Order}) // else it was passed on
		return isOwn && l.GoesWith(x.line) && (len(x.numbers) == 0 || slices.Contains(x.numbers, TicketNumber(ticket)))
	})
	if err != nil || len(x.Tickets) < len(x.numbers) {
		return nil, cmp.Or(err, ErrNoExchange)
	}
	if !x.isTicked {
		if isOver, err := s.isAnyOver(ctx, x.Tickets, cmp.Or(beganMillis, jobs.Now())); isOver || err != nil {
			return nil, cmp.Or(err, ErrOverNotTicked)
		}
	}
	if x.line.IsSeason() && len(x.Tickets) > 0 {
		if isLeft, err := s.isLeftOver(ctx, old, x.Names()); isLeft || err != nil {
			return nil, cmp.Or(err, ErrNoExchange)
		}
	}
	if !x.hasFee && len(x.Tickets) > 0 && s.MayWaive != nil {
		x.WaivesFee, err = s.MayWaive(ctx)
	}
	return x, err
}

// GoesWith reports whether tickets of two lines can be exchanged together, as after seats were added to a cart's date.
func (l *Line) GoesWith(other *Line) bool {
	return l == other || l.Event == other.Event && !l.IsSeason() && !other.IsSeason() && !l.IsExtra && !other.IsExtra
}

// Names returns the names of the tickets.
func (x *Exchange) Names() []string { return namesOf(x.Tickets) }

func namesOf(tickets []Ticket) (names []string) {
	for i := range tickets {
		names = append(names, tickets[i].Name)
	}
	return names
}

// Replace makes a purchase that has not begun yet an exchange.
func (p *Purchase) Replace(old *Purchase, x *Exchange) {
	p.Request.Instead, p.Request.InsteadEdition, p.Request.Exchanged = old.ID, old.Edition, x.Key()
}

// ExchangeOf returns what a purchase would give back now; nil = it is no exchange, or its tickets cannot be exchanged.
func (s *Sale) ExchangeOf(ctx context.Context, p *Purchase) (x *Exchange, _ error) {
	if p.Request.Instead == "" {
		return nil, nil
	}
	old, err := s.Find(ctx, p.Request.Instead)
	if err == nil {
		x, err = s.PlanExchangeSince(ctx, old, p.Request.Exchanged, p.Created)
	}
	if errors.Is(err, ErrNoExchange) {
		err = nil
	}
	return x, err
}

// Surplus returns what the old tickets of an exchange are worth beyond its credit. The old purchase refunds that.
func (p *Purchase) Surplus() int64 { return p.Worth - p.Credit }

// isSwapDue reports whether a purchase is an exchange that has yet to cancel its old tickets.
func (p *Purchase) isSwapDue() bool { return p.Request.Instead != "" && p.mayBeUndone() }

// mayBeUndone reports whether a purchase can still be refused. An exchange cannot once its old tickets are cancelled.
func (p *Purchase) mayBeUndone() bool { return p.SoldAt == 0 && !p.isSwapped }

// noteWorth gives a cart the worth of the tickets that it exchanges, and reports whether the cart is to have a fee per
// order: only if that worth includes one. An exchange that release 0.3.0 began is paid in full, and has no key.
func (s *Sale) noteWorth(ctx context.Context, p *Purchase) (hasFee bool, err error) {
	x, err := s.ExchangeOf(ctx, p)
	if x == nil || p.Request.Exchanged == "" {
		return true, err
	}
	p.Worth = x.Worth
	return !x.WaivesFee, err
}

// noteCredit works out how much of that worth pays for a cart. Like a gift card, it leaves the provider no sum that is
// too small, and pays nothing of a cart with a gift card: once the rest is returned, it would have paid for that card.
func (s *Sale) noteCredit(ctx context.Context, p *Purchase) error {
	p.Credit = 0
	if p.Worth == 0 {
		return nil
	}
	k, err := readKinds(ctx, s.Store)
	if err != nil || slices.ContainsFunc(p.Events(), k.isGiftCard) {
		return err
	}
	least := s.Least(p.Currency)
	if p.Request.ByStaff {
		least = 0
	}
	p.Credit = GiftShare(p.Worth, p.Amount, least)
	return nil
}

// judgeExchange returns why a purchase may not replace the tickets that it exchanges, or "". It runs when the cart is
// filled, before money is asked for, before it is taken, and once more as the old purchase is claimed.
func (s *Sale) judgeExchange(ctx context.Context, p *Purchase) (x *Exchange, why string, _ error) {
	if !p.isSwapDue() {
		return nil, "", nil
	}
	if p.Reason != "" { // it could not be undone, and must not go on either
		return nil, p.Reason, nil
	}
	x, err := s.ExchangeOf(ctx, p)
	switch {
	case x == nil || err != nil || x.Worth < p.Worth:
		return nil, ReasonNotExchanged, err
	case x.Worth > 0 && p.Request.Exchanged != "" && x.old.Currency != p.Currency:
		return nil, ReasonCurrency, nil
	}
	if len(x.Tickets) > 0 && !p.Request.ByStaff && s.MayReturn != nil {
		if may, err := s.MayReturn(ctx, x.old, x.Tickets); !may || err != nil {
			return nil, ReasonTooLate, err
		}
	}
	lendable := x.lendable(p)
	if p.CodeUses > 0 && slices.ContainsFunc(p.borrowed, func(n string) bool { return !slices.Contains(lendable, n) }) {
		return nil, ReasonCodeKept, nil
	}
	if isUsed, err := s.exchangesUsed(ctx, p, x); isUsed || err != nil {
		return nil, client.CodeAlreadyInside, err
	}
	return x, "", nil
}

// exchangesUsed reports whether an exchange would give back a ticket that was scanned. Staff may exchange such a ticket
// if its holder had left before they began.
func (s *Sale) exchangesUsed(ctx context.Context, p *Purchase, x *Exchange) (isUsed bool, _ error) {
	used, err := s.usedTickets(ctx, x.old)
	for i := 0; i < len(used) && !isUsed && err == nil; i++ {
		t := &used[i]
		isUsed = slices.Contains(x.Names(), t.Name)
		if isUsed && p.Request.ByStaff {
			order, _, _ := strings.Cut(t.Name, "-")
			err = s.Store.QueryRowContext(ctx, `select exists (select 1 from admissions
				where event = $1 and order_id = $2 and ticket = $3 and (at > $4 or left_at is null))`,
				t.Event, order, t.Name, time.UnixMilli(p.Created).UTC()).Scan(&isUsed)
		}
	}
	return isUsed, err
}
