package sale

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/httpapi/client"
)

// When a restored cluster lacks tickets that the shop's copy has, a recovery sells them again. They may then have new
// orders, new names and new barcodes. Package recovery first repairs one family of orders in the cluster, and then
// calls ReplaceTickets, which makes the database follow in one transaction.
//
// This file has that transaction, and tells buyers and staff of the result. repair_tickets_orders.go gives purchases
// the new orders, and repair_tickets_names.go updates all that names a ticket.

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

// ticketRepair writes one Replacement. Only sale, Began, kinds and openCase come from the Repair.
type ticketRepair struct {
	*Repair
	*Replacement
}

// ReplaceTickets writes the new orders and tickets into the copy and into the owners' purchases, and tells the owners.
// endInCopy ends the lost tickets in the copy, and runs first in the same transaction.
func (r *Repair) ReplaceTickets(ctx context.Context, with *Replacement, endInCopy func(*sql.Tx) error) error {
	repair := &ticketRepair{Repair: r, Replacement: with}
	writes := []func(*sql.Tx) error{
		endInCopy,
		func(tx *sql.Tx) error { return with.Payer.writeOrders(ctx, tx, with.Orders) },
		func(tx *sql.Tx) error { return repair.renameCards(ctx, tx) },
	}

	for id := range with.owners() {
		p, err := r.sale.Find(ctx, id)
		if errors.Is(err, ErrNotFound) { // the owner is no purchase: somebody has split the order through the API
			continue
		}
		if err != nil {
			return err
		}
		buyer, err := r.sale.BuyerOf(p)
		if err != nil {
			return err
		}

		repair.renameNotedTickets(p)
		repair.replaceOrders(p)
		writes = append(writes, repair.writeOwner(ctx, p, buyer))
	}

	return r.sale.Store.Tx(store.InOrder(writes...))
}

// owners returns the IDs of the tickets' owners. The payer is among them even if it has passed all its tickets on.
func (r *Replacement) owners() map[string]bool {
	ids := map[string]bool{r.Payer.ID: true}
	for _, t := range r.Tickets {
		ids[t.Owner] = true
	}
	return ids
}

// writeOwner returns the write that stores a purchase which has got its new tickets and orders in memory. The write
// also has the purchase settled again, and tells its buyer and staff.
func (r *ticketRepair) writeOwner(ctx context.Context, p *Purchase, buyer Person) func(*sql.Tx) error {
	// With this value in the column told, settling mails no change. notifyOwner sends the mails about the recovery.
	knowsEverything := notifiedState{IsAll: true}

	return store.InOrder(
		func(tx *sql.Tx) error { return r.moveAnswers(ctx, tx, p) },
		p.set(`cancelling = $2, code_tickets = $3`, asJSON{p.Cancelling}, asJSON{p.assignedUses}),
		p.writeLines,
		func(tx *sql.Tx) error { return SettleAgain(tx, p.ID) },
		p.set(`lost = $2, reissued = $3, told = $4`, asJSON{p.lost}, asJSON{p.Reissued}, asJSON{knowsEverything}),
		r.notifyOwner(p, buyer),
		func(tx *sql.Tx) error { return redirectTransfers(ctx, tx, p.ID, r.NewNames) },
		r.holdBackMoney(p),
	)
}

// notifyOwner returns the function that tells the owner of tickets that they have new codes, or are lost.
//
// An unsold row may come from a backup, and its buyer may have got the old tickets afterwards. Its first settling mails
// the new tickets, but tells nobody if the buyer has no address. So such a row needs the case for staff, too.
func (r *ticketRepair) notifyOwner(p *Purchase, buyer Person) func(*sql.Tx) error {
	// The mail's name has no ticket, so an owner of several tickets gets each mail once.
	mail := func(template string) func(*sql.Tx) error {
		return func(tx *sql.Tx) error {
			return AddMail(tx, fmt.Sprint(p.ID, ".", template, ".", r.Began), p.ID, template)
		}
	}

	isSold := p.SoldAt != 0
	var writes []func(*sql.Tx) error
	for _, t := range r.Tickets {
		newName := r.NewNames[t.Name]
		isOwn := t.Owner == p.ID
		hasChanged := t.IsLost && newName != t.Name
		if !isOwn || !hasChanged {
			continue
		}

		switch {
		case !isSold && (newName == "" || p.Reason != ""):
			// The sale lacks a place, or is failing. Its further steps decide what the buyer gets.
		case newName == "": // it could not be issued again
			writes = append(writes, mail(MailLost))
		case p.HidesCodes() || r.kinds[r.Event] != "":
			// The old barcode was never shown, or is of a gift card or donation.
		case buyer.Mail == "":
			writes = append(writes, r.openCase(p, "tickets", whyNoAddress))
		case isSold:
			writes = append(writes, mail(MailReplaced))
		}
	}
	return store.InOrder(writes...)
}

// holdBackMoney returns the write that makes the payer's money wait for staff, if the payer gets less than it has paid
// for, or at other fees. Otherwise, and for any other purchase, it returns nil.
func (r *ticketRepair) holdBackMoney(p *Purchase) func(*sql.Tx) error {
	switch {
	case p.ID != r.Payer.ID || p.SoldAt == 0: // it has paid nothing
		return nil
	case len(r.LostPlaces) > 0:
		lost := &orderhistory.Action{What: "Lost in a recovery: %s", Values: []any{strings.Join(r.LostPlaces, ", ")}}
		return store.InOrder(p.doubt(r.Began, whySeats),
			func(tx *sql.Tx) error { return r.sale.History().Add(tx, p.ID, lost) })
	case r.hasOtherFees() && p.doubted == 0: // else a case holds its money back already
		return p.doubt(r.Began, whyTotal)
	}
	return nil
}

// hasOtherFees reports whether the order was sold again with other fees than it had. Its buyer keeps the seats even so.
func (r *ticketRepair) hasOtherFees() bool {
	var now soldOrders
	now.add(r.Orders)
	return r.Resold != "" && now.total != r.FormerTotal
}
