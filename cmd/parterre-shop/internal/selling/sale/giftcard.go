package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/httpapi/client"
)

// Errors about gift cards.
var (
	ErrCardEmpty   = errors.New("sale: the gift card has no money in this currency, or has ended")
	ErrCardUsed    = errors.New("sale: a gift card that was used cannot be returned")
	ErrCardBlocked = errors.New("sale: only staff can return a gift card that is blocked")
	ErrCardKept    = errors.New("sale: a gift card is passed on by its code")
	// ErrCardForCard keeps a finder from moving a balance to a new card before the lost card is blocked.
	ErrCardForCard = errors.New("sale: a gift card cannot pay for a cart with a gift card")
)

// UseGiftCard names the gift card that is to pay for a cart at its checkout. "" removes the card. An earlier card gets
// its money back if the buyer has come back from the payment page.
func (s *Sale) UseGiftCard(id, card string) error {
	return s.Store.Tx(func(tx *sql.Tx) error {
		isOther, err := store.Changed(tx.Exec(`update purchases set gift_card = $2, version = version + 1
			where purchase = $1 and step = $3 and busy = 0 and gift_card != $2`, id, card, Cart))
		if err != nil {
			return err
		}
		if !isOther {
			return nil
		}
		return returnToGiftCards(tx, id, math.MaxInt64)
	})
}

// GiftShare returns how much a gift card pays of an amount at a checkout. It leaves the provider either nothing, or at
// least the smallest amount that the provider takes.
func GiftShare(balance, toPay, minPayment int64) int64 {
	if balance < toPay {
		toPay -= minPayment
	}
	return max(0, min(balance, toPay))
}

// chargeGiftCard books the share of a cart's gift card. The caller has moved the cart on in this transaction.
func chargeGiftCard(tx *sql.Tx, id, card string, minPayment int64) error {
	if card == "" {
		return nil
	}
	share := func(balance, toPay int64) int64 { return GiftShare(balance, toPay, minPayment) }
	if err := payWith(tx, id, card, "", share); !errors.Is(err, ErrCardEmpty) && !errors.Is(err, ErrCardForCard) {
		return err
	}
	return nil // the provider is asked for all
}

// PayByGiftCard books as much of a cart as a typed gift card can pay, at once: staff take the rest. The money goes back
// to the card if the cart comes to nothing. Repeating it changes nothing.
func (s *Sale) PayByGiftCard(id, typed, who string) error {
	card := codes.IDOf(s.Store.Keys, typed)
	return s.Store.Tx(func(tx *sql.Tx) error {
		var hasPaid bool
		err := tx.QueryRow(`update purchases set version = version + 1 where purchase = $1 and step = $2 and busy = 0
			returning exists (select 1 from payments m where m.purchase = $1 and m.till = $3)`, id, Cart, card).Scan(&hasPaid)
		if errors.Is(err, sql.ErrNoRows) {
			return ErrBusy
		}
		if err == nil {
			err = payWith(tx, id, card, who, func(balance, toPay int64) int64 { return min(balance, toPay) })
		}
		if hasPaid && errors.Is(err, ErrCardEmpty) {
			return nil
		}
		return err
	})
}

func payWith(tx *sql.Tx, id, card, who string, share func(balance, toPay int64) int64) error {
	m := &Payment{Purchase: id, Means: Gift, GiftCard: card, Who: who}
	var toPay int64
	var bill Bill
	err := tx.QueryRow(`select currency, `+leftToPay+`, bill from purchases where purchase = $1`, id).
		Scan(&m.Currency, &toPay, asJSON{&bill})
	if err != nil {
		return err
	}
	if has, err := bill.hasGiftCard(tx); err != nil || has {
		return cmp.Or(err, ErrCardForCard)
	}
	balance, err := codes.Available(tx, card, m.Currency)
	m.Amount = share(balance, toPay)
	switch {
	case err != nil:
	case balance == 0:
		err = ErrCardEmpty
	case m.Amount > 0:
		_, err = book(tx, m)
	}
	return err
}

// BuysGiftCard reports whether a cart has a gift card among its places or extras. No gift card pays for such a cart.
func (s *Sale) BuysGiftCard(p *Purchase) (bool, error) { return p.Bill.hasGiftCard(s.Store) }

func (b Bill) hasGiftCard(db store.Querier) (has bool, err error) {
	k, err := readEventKinds(context.Background(), db)
	return slices.ContainsFunc(b, func(l BillLine) bool { return k.isGiftCard(l.Event) }), err
}

// refuseCardForCard gives a gift card its share back if the buyer has come back to the cart, and added a gift card.
func (p *Purchase) refuseCardForCard(tx *sql.Tx) error {
	if p.Payments.By(Gift) == 0 {
		return nil
	}
	has, err := p.Bill.hasGiftCard(tx)
	if err != nil {
		return err
	}
	if !has {
		return nil
	}
	return returnToGiftCards(tx, p.ID, math.MaxInt64)
}

// PaidByCard returns the payments of a gift card, the oldest first.
func (s *Sale) PaidByCard(ctx context.Context, card string) (Payments, error) {
	return readPayments(ctx, s.Store, `till = $1 and till != '' and means = $2 order by at, payment`, card, Gift)
}

// noteGiftCards adds an order's gift cards to what is sold, and ends the cards of cancelled tickets. The buyer still
// pays for the part of such a card that was spent. The family's first order names all cards, whoever has their tickets.
func (s *Sale) noteGiftCards(p *Purchase, all *soldOrders, family []*client.Order) error {
	name := func(o *client.Order, ticket string) string {
		return family[0].Order + strings.TrimPrefix(ticket, o.Order)
	}
	var ended []string
	for _, o := range family {
		for _, place := range o.Places {
			all.cards = append(all.cards, codes.Code{Ticket: name(o, place.Ticket), Amount: place.Price, Currency: o.Currency})
		}
		for i := range o.Removed {
			if r := &o.Removed[i]; r.Order == "" {
				ended = append(ended, name(o, r.Ticket))
			}
		}
	}
	return s.endCards(p, all, family[0].Event, ended)
}

// endCards ends the gift cards of cancelled tickets, and adds what was spent of them to what is sold.
func (s *Sale) endCards(p *Purchase, all *soldOrders, event string, tickets []string) error {
	spent, err := s.voidCards(p, event, tickets)
	for i := range spent {
		all.bill.add(&spent[i])
		all.total += spent[i].Price
	}
	return err
}

// voidCards ends the gift cards of cancelled tickets, and returns a line for each card of which something was spent.
func (s *Sale) voidCards(p *Purchase, event string, tickets []string) (lines Bill, err error) {
	if len(tickets) == 0 {
		return nil, nil
	}
	cancelled, err := s.cancellationTimes(p, event)
	if err != nil {
		return nil, err
	}
	for _, ticket := range tickets {
		var spent int64
		err := s.Store.Tx(func(tx *sql.Tx) (err error) {
			spent, err = codes.Void(tx, p.ID, ticket, cmp.Or(cancelled[TicketNumber(ticket)], math.MaxInt64))
			return err
		})
		if err != nil {
			return nil, err
		}
		if spent > 0 {
			lines = append(lines, BillLine{Event: event, Quantity: 1, Price: spent, Kept: true})
		}
	}
	return lines, nil
}

// cancellationTimes returns when a purchase's tickets for an event were cancelled, in milliseconds, by their numbers.
// It reads the shop's copy, which may lack the newest.
func (s *Sale) cancellationTimes(p *Purchase, event string) (map[string]int64, error) {
	times := map[string]int64{}
	for scan := range s.Store.Rows(context.Background(), `select t.ticket, t.cancelled_at from orders o cross join tickets t
		where o.event = $1 and o.reference = $2 and t.event = o.event and t.order_id = o.order_id
		and t.cancelled_at is not null and t.cancelled_why != $3`, event, p.ID, WhyPassedOn) {
		var ticket string
		var at salesdb.Time
		if err := scan(&ticket, &at); err != nil {
			return nil, err
		}
		times[TicketNumber(ticket)] = max(times[TicketNumber(ticket)], at.UnixMilli())
	}
	return times, nil
}

// issueGiftCards stores the gift cards that a purchase has bought.
func (s *Sale) issueGiftCards(tx *sql.Tx, p *Purchase, all *soldOrders) error {
	for i := range all.cards {
		c := &all.cards[i]
		if err := codes.Issue(tx, s.Store.Keys, p.ID, c.Ticket, c.Amount, c.Currency); err != nil {
			return err
		}
	}
	return nil
}
