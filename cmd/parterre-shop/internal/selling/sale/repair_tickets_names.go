package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"maps"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
)

// A ticket's name is its order's ID, a dash and a number. So a ticket that a recovery has sold again may have a new
// name (repair_tickets.go). This file puts the new names wherever the database has the old ones: in a purchase's own
// lists, in its buyer's answers to questions, in unfinished transfers, and in gift cards.

// renameNotedTickets gives the new names to the tickets that a purchase is about to cancel, and to those that have the
// uses of its promo code. It changes p only in memory.
func (r *ticketRepair) renameNotedTickets(p *Purchase) {
	// p.assignedUses names the tickets as useOf does. So both forms are renamed.
	renames := maps.Clone(r.NewNames)
	for old, name := range r.NewNames {
		renames[r.Line.useOf(old)] = r.Line.useOf(name)
	}

	for _, list := range [][]string{p.Cancelling, p.assignedUses} {
		for i, old := range list {
			if name, has := renames[old]; has {
				list[i] = name
			}
		}
	}
}

// moveAnswers deletes the answers that a purchase has under old ticket names, and writes them under the new names.
func (r *ticketRepair) moveAnswers(ctx context.Context, tx *sql.Tx, p *Purchase) error {
	answers, err := r.sale.readAnswers(ctx, tx, `purchase = $1`, p.ID)
	if err != nil {
		return err
	}

	for oldSubject, given := range answers {
		name := r.NewNames[oldSubject.Ticket]
		if name == "" {
			continue
		}
		if err := deleteAnswers(tx, oldSubject); err != nil {
			return err
		}
		newSubject := AnswerSubject{Purchase: p.ID, Event: r.Event, Ticket: name}
		if err := r.sale.writeAnswers(tx, newSubject, given); err != nil {
			return err
		}
	}
	return nil
}

// redirectTransfers makes the unfinished transfers of an owner's tickets take the new tickets. Otherwise they would
// name a lost order, and fail. names has the new ticket names by the old ones.
//
// A transfer is a purchase of the receiver. Its column payer names the giver, and its Request.Take lists the tickets.
// While it is in the step Take, its lines name the giver's orders.
func redirectTransfers(ctx context.Context, tx *sql.Tx, owner string, names map[string]string) error {
	ids, err := store.All(store.RowsIn(ctx, tx, `select purchase from purchases
		where payer = $1 and payer != '' and step = $2`, owner, Take), func(id *string) []any { return []any{id} })
	if err != nil {
		return err
	}

	for _, id := range ids {
		p, _, err := readRow(ctx, tx, id)
		if err != nil {
			return err
		}

		orders := map[string]string{} // the new orders, by the lost ones
		for i, old := range p.Request.Take {
			if name := names[old]; name != "" {
				orders[orderIn(old)] = orderIn(name)
				p.Request.Take[i] = name
			}
		}
		for _, l := range p.Lines {
			l.Hold = cmp.Or(orders[l.Hold], l.Hold)
		}

		if err := store.InOrder(p.writeLines, p.set(`request = $2`, asJSON{&p.Request}))(tx); err != nil {
			return err
		}
	}
	return nil
}

// renameCards moves gift cards to the tickets of an order that was sold again. The core sells a gift card as a ticket,
// and the card's row names that ticket. The cards keep their codes. The purchases that they have paid for are settled
// again, since their records name those tickets.
func (r *ticketRepair) renameCards(ctx context.Context, tx *sql.Tx) error {
	if !r.kinds.isGiftCard(r.Event) || r.Resold == "" {
		return nil
	}

	for old, name := range r.NewNames {
		// A card's row names its ticket as it was first sold, whoever has it now. That was in the order Root, which the
		// order Resold has replaced.
		oldTicket := ticketName(r.Root, TicketNumber(old))
		newTicket := ticketName(r.Resold, TicketNumber(name))
		card, err := codes.Rename(tx, r.Payer.ID, oldTicket, newTicket)
		if errors.Is(err, ErrNotFound) { // it is not issued yet
			continue
		}
		if err != nil {
			return err
		}

		if err := r.followCardPayments(ctx, tx, card, newTicket); err != nil {
			return err
		}
	}
	return nil
}

// followCardPayments has the purchases settled again that a gift card has paid for, after the card has got a new
// ticket. Their payments have the card's ID in the column till.
//
// In a rare case they have another ID, and are charged to the card only now:
//
//  1. A backup has the card with the ticket A-1.
//  2. A recovery sells A-1 again as C-1. The card then pays for a purchase, whose record names the ticket C-1.
//  3. The database is restored from that backup, which has no card for C-1. So the purchase's payment is rebuilt with
//     an ID that is derived from the name C-1, and is taken off no balance.
func (r *ticketRepair) followCardPayments(ctx context.Context, tx *sql.Tx, card, newTicket string) error {
	const noSeed = "" // only a card that replaces another has a seed
	idFromTicket := codes.IDOfTicket(r.sale.Store.Keys, newTicket, noSeed)
	payments, err := readPayments(ctx, tx, `till in ($1, $2) and till != ''`, card, idFromTicket)
	if err != nil {
		return err
	}

	for _, m := range payments {
		if isUncharged := m.tillColumn() != card; isUncharged {
			if _, err := codes.Charge(tx, card, m.Amount); err != nil {
				return err
			}
			_, err := tx.Exec(`update payments set till = $2 where payment = $1 and means = 'gift'`, m.ID, card)
			if err != nil {
				return err
			}
		}
		if err := SettleAgain(tx, m.Purchase); err != nil {
			return err
		}
	}
	return nil
}
