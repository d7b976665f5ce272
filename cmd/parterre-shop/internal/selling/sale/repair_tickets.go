package sale

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// When a restored cluster lacks tickets that the shop's copy has, a recovery sells them again. They may then have new
// orders, new names and new barcodes. This file makes the database follow. Package recovery first repairs one family of
// orders in the cluster, and then calls ReplaceTickets. That writes, in one transaction:
//
//  1. the family's present orders into the copy;
//  2. the new tickets into the gift cards that were sold as the old ones (renameCards);
//  3. for each purchase that has paid for the tickets or owns some: the new ticket names (renameTickets), the new
//     orders (moveOwner), its mails (notifyOwner), and its unfinished transfers (redirectTransfers);
//  4. for the payer also a case for staff, if places are missing or the fees differ.
//
// A ticket's name is its order's ID, a dash and a number. A Part names one order by its event and its ID (the field
// Hold). Most functions here do not write at once, but return a function that the transaction runs.

// Replacement says how a recovery has replaced one family: an order with all that was split off from it.
//
// Say a buyer had the order A, and has passed its ticket A-2 on to a friend, in whose order B it is called B-2. The
// cluster has lost both orders. The recovery sells the order C, and splits D off for the friend. Then Root is A, Resold
// is C, Orders has C and D, and NewNames maps A-1 to C-1 and B-2 to D-2.
type Replacement struct {
	Payer       *Purchase // the purchase that has paid for the family
	Line        *Line     // the payer's line in which it was sold
	Event       string
	Root        string            // the ID of the family's first order in the copy
	Resold      string            // the ID of the order that was sold in place of Root; "" = there is none
	Orders      []*client.Order   // as the cluster has them now; each Buyer is the ID of the owner's purchase
	Tickets     []FormerTicket    // all tickets of the family in the copy, also those that have ended
	NewNames    map[string]string // by old name, for each lost ticket that was issued again; the name may be the same
	LostPlaces  []string          // the places of the lost tickets that could not be issued again
	FormerTotal int64             // what the tickets in NewNames had cost, with all fees
}

// FormerTicket is a ticket as the shop's copy had it before a recovery.
type FormerTicket struct {
	Name, Order, Owner string
	IsLost             bool // it is valid, and the cluster did not know that
}

// ticketRepair joins the whole recovery (f.sale, f.Began, f.kinds) with the one Replacement that it is working on.
type ticketRepair struct {
	*Repair
	*Replacement
}

// ReplaceTickets writes the new orders and tickets into the copy and into the owners' purchases, and tells the owners.
// endInCopy ends the lost tickets in the copy, and runs first in the same transaction.
func (r *Repair) ReplaceTickets(ctx context.Context, with *Replacement, endInCopy func(*sql.Tx) error) error {
	f := &ticketRepair{Repair: r, Replacement: with}
	writes := []func(*sql.Tx) error{
		endInCopy,
		func(tx *sql.Tx) error { return f.Payer.writeOrders(ctx, tx, f.Orders) },
		func(tx *sql.Tx) error { return f.renameCards(ctx, tx) },
	}

	// The payer is updated even if it has passed all its tickets on.
	owners := map[string]bool{f.Payer.ID: true}
	for _, t := range f.Tickets {
		owners[t.Owner] = true
	}

	for id := range owners {
		p, err := f.sale.Find(ctx, id)
		if errors.Is(err, ErrNotFound) { // the owner is no purchase: somebody has split the order through the API
			continue
		}
		if err != nil {
			return err
		}
		buyer, err := f.sale.BuyerOf(p)
		if err != nil {
			return err
		}

		// renameTickets and moveOwner change p at once, and return the functions that write those changes.
		writes = append(writes,
			f.renameTickets(ctx, p),
			f.moveOwner(p),
			f.notifyOwner(p, buyer),
			func(tx *sql.Tx) error { return redirectTransfers(ctx, tx, id, f.NewNames) },
			f.holdBackMoney(p),
		)
	}

	return f.sale.Store.Tx(store.InOrder(writes...))
}

// holdBackMoney returns the write that makes the payer's money wait for staff, if the payer gets less than it has paid
// for, or at other fees. Otherwise, and for any other purchase, it returns nil.
func (f *ticketRepair) holdBackMoney(p *Purchase) func(*sql.Tx) error {
	switch {
	case p.ID != f.Payer.ID || p.SoldAt == 0: // it has paid nothing
		return nil
	case len(f.LostPlaces) > 0:
		lost := &orderhistory.Action{What: "Lost in a recovery: %s", Values: []any{strings.Join(f.LostPlaces, ", ")}}
		return store.InOrder(p.doubt(f.Began, whySeats),
			func(tx *sql.Tx) error { return f.sale.History().Add(tx, p.ID, lost) })
	case f.hasOtherFees() && p.doubted == 0: // else a case holds its money back already
		return p.doubt(f.Began, whyTotal)
	}
	return nil
}

// hasOtherFees reports whether the order was sold again with other fees than it had. Its buyer keeps the seats even so.
func (f *ticketRepair) hasOtherFees() bool {
	var now soldOrders
	now.add(f.Orders)
	return f.Resold != "" && now.total != f.FormerTotal
}

// moveOwner gives a purchase the family's present orders in place of the lost ones. It changes p at once, and returns
// the function that writes the change and has the purchase settled again.
func (f *ticketRepair) moveOwner(p *Purchase) func(*sql.Tx) error {
	f.noteLostOrders(p)

	// The payer pays for the whole family. Any other owner has only its own orders.
	own := OrderSet{}
	for _, o := range f.Orders {
		if o.Buyer == p.ID || p.ID == f.Payer.ID {
			own[Part{Event: o.Event, Hold: o.Order}] = o
		}
	}

	// Each of these orders that was not split off from another of them goes into a line. An order that was split off,
	// and still belongs to this purchase, only has its tickets under new barcodes.
	for root := range own.Roots() {
		l := f.lineFor(p, root)
		for _, o := range own.Family(root)[1:] { // the orders that were split off from root
			if o.Buyer == p.ID && !p.IsReissued(o.Event, o.Order) {
				p.Reissued = append(p.Reissued, NewOrder{Part: Part{Event: o.Event, Hold: o.Order}, Line: l.ID})
			}
		}
		p.Currency = own[root].Currency
	}

	// The column told says that the buyer knows everything, so that settling mails no change (notifiedState).
	// notifyOwner sends the mails about the recovery.
	settle := func(tx *sql.Tx) error { return SettleAgain(tx, p.ID) }
	return store.InOrder(p.writeLines, settle, p.set(`lost = $2, reissued = $3, told = $4`,
		asJSON{p.lost}, asJSON{p.Reissued}, asJSON{notifiedState{IsAll: true}}))
}

// noteLostOrders lists in p.lost each order of the copy that the family no longer has in the cluster. It takes such
// orders out of p.Reissued, the orders to which the purchase's tickets have moved for new barcodes.
func (f *ticketRepair) noteLostOrders(p *Purchase) {
	for _, t := range f.Tickets {
		exists := slices.ContainsFunc(f.Orders, func(o *client.Order) bool { return o.Order == t.Order })
		if part := (Part{Event: f.Event, Hold: t.Order}); !exists && !p.HasLost(part) {
			p.lost = append(p.lost, part)
		}
	}
	p.Reissued = slices.DeleteFunc(p.Reissued, func(o NewOrder) bool { return p.HasLost(o.Part) })
}

// lineFor returns the line of a purchase that has an order. If none has it, the order replaces a lost order in its
// line, or else gets a new line.
func (f *ticketRepair) lineFor(p *Purchase, order Part) *Line {
	if l := p.lineOfOrder(order.Hold); l != nil {
		return l
	}

	// Look for the order of this family that the new one replaces. It is a lost order, or any order of the family if
	// the purchase is in the step Take: an unfinished transfer, which is still to receive tickets from another buyer.
	isReplaced := func(part Part) bool {
		return (p.HasLost(part) || p.Step == Take) &&
			slices.ContainsFunc(f.Tickets, func(t FormerTicket) bool { return t.Order == part.Hold })
	}
	for _, l := range p.Lines {
		parts := l.Parts()
		if at := slices.IndexFunc(parts, isReplaced); at >= 0 {
			// A line keeps its first order in Hold, and the other orders of a subscription in Season.Others.
			parts[at] = order
			l.Hold = parts[0].Hold
			l.Season.Others = parts[1:]
			if p.SoldAt == 0 {
				l.Season.Hold = "" // its dates are confirmed or undone one by one
			}
			return l
		}
	}

	l := &Line{ID: order.Hold, Event: order.Event, Hold: order.Hold}
	p.Lines = append(p.Lines, l)
	return l
}

// renameTickets moves to the new tickets what a purchase has noted about the lost ones: which tickets it is about to
// cancel, which have its promo code, and the buyer's answers to questions. It changes p at once, and returns the
// function that writes the change.
func (f *ticketRepair) renameTickets(ctx context.Context, p *Purchase) func(*sql.Tx) error {
	// p.assignedUses, the tickets that have a promo code's uses, names them as useOf does. So both forms are renamed.
	renames := maps.Clone(f.NewNames)
	for old, name := range f.NewNames {
		renames[f.Line.useOf(old)] = f.Line.useOf(name)
	}
	for _, list := range [][]string{p.Cancelling, p.assignedUses} {
		for i, old := range list {
			if name, has := renames[old]; has {
				list[i] = name
			}
		}
	}

	return func(tx *sql.Tx) error {
		// An answer is stored under its ticket's name, so it is deleted and written again under the new name.
		answers, err := f.sale.readAnswers(ctx, tx, `purchase = $1`, p.ID)
		if err != nil {
			return err
		}
		for oldSubject, given := range answers {
			name := f.NewNames[oldSubject.Ticket]
			if name == "" {
				continue
			}
			if err := deleteAnswers(tx, oldSubject); err != nil {
				return err
			}
			newSubject := AnswerSubject{Purchase: p.ID, Event: f.Event, Ticket: name}
			if err := f.sale.writeAnswers(tx, newSubject, given); err != nil {
				return err
			}
		}

		return p.set(`cancelling = $2, code_tickets = $3`, asJSON{p.Cancelling}, asJSON{p.assignedUses})(tx)
	}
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
				from, _, _ := strings.Cut(old, "-")
				orders[from], _, _ = strings.Cut(name, "-")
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
func (f *ticketRepair) renameCards(ctx context.Context, tx *sql.Tx) error {
	if !f.kinds.isGiftCard(f.Event) || f.Resold == "" {
		return nil
	}

	for old, name := range f.NewNames {
		// A card is named after the family's first order, whoever has its ticket now.
		newTicket := ticketName(f.Resold, TicketNumber(name))
		card, err := codes.Rename(tx, f.Payer.ID, ticketName(f.Root, TicketNumber(old)), newTicket)
		if errors.Is(err, ErrNotFound) { // it is not issued yet
			continue
		}
		if err != nil {
			return err
		}

		if err := f.followCardPayments(ctx, tx, card, newTicket); err != nil {
			return err
		}
	}
	return nil
}

// followCardPayments has the purchases settled again that a gift card has paid for, after the card has got a new
// ticket. Their payments have the card's ID in the column till.
//
// In a rare case they have another ID, which follows from the new ticket's name. If the backup is from before an
// earlier recovery, it knew no card for the new ticket. The restored payments then name an ID that no card has, and
// were never taken off a balance. They are charged to the real card now.
func (f *ticketRepair) followCardPayments(ctx context.Context, tx *sql.Tx, card, newTicket string) error {
	const noSeed = "" // only a card that replaces another has a seed
	idFromTicket := codes.IDOfTicket(f.sale.Store.Keys, newTicket, noSeed)
	payments, err := readPayments(ctx, tx, `till in ($1, $2) and till != ''`, card, idFromTicket)
	if err != nil {
		return err
	}

	for _, m := range payments {
		if m.tillColumn() != card {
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

// notifyOwner returns the function that tells the owner of tickets that they have new codes, or are lost.
func (f *ticketRepair) notifyOwner(p *Purchase, buyer Person) func(*sql.Tx) error {
	// The mail's name has no ticket, so an owner of several tickets gets each mail once.
	mail := func(template string) func(*sql.Tx) error {
		return func(tx *sql.Tx) error {
			return AddMail(tx, fmt.Sprint(p.ID, ".", template, ".", f.Began), p.ID, template)
		}
	}

	var writes []func(*sql.Tx) error
	for _, t := range f.Tickets {
		switch name := f.NewNames[t.Name]; {
		case !t.IsLost || name == t.Name || t.Owner != p.ID || p.SoldAt == 0: // nothing has changed for this owner
		case name == "": // it could not be issued again
			writes = append(writes, mail(MailLost))
		case p.HidesCodes() || f.kinds[f.Event] != "":
			// The old barcode was never shown, or is of a gift card or donation.
		case buyer.Mail == "":
			writes = append(writes, f.openCase(p, "tickets", whyNoAddress))
		default:
			writes = append(writes, mail(MailReplaced))
		}
	}
	return store.InOrder(writes...)
}
