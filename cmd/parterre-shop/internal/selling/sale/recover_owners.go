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

// write gives the copy and the owners' purchases the new orders and tickets of a repaired family, in one transaction.
func (f *lostFamily) write(ctx context.Context) error {
	pairs, missing, _ := f.match()
	f.Issued += len(pairs)
	f.NotIssued += len(missing)
	names := map[string]string{} // the new ones by the lost ones
	for t, s := range pairs {
		names[t.Ticket] = s.Ticket
	}
	var orders []*client.Order
	for _, o := range f.inCluster() {
		own := *o
		own.Buyer, own.Removed = f.owner(o.Buyer), slices.Clone(o.Removed)
		orders = append(orders, &own)
	}
	writes := []func(*sql.Tx) error{
		func(tx *sql.Tx) error { return endInCopy(ctx, tx, f.event, f.tickets, names) },
		func(tx *sql.Tx) error { return f.payer.writeOrders(ctx, tx, orders) },
		func(tx *sql.Tx) error { return f.renameCards(ctx, tx, names) },
	}
	owners := map[string]bool{f.payer.ID: true}
	for _, t := range f.tickets {
		owners[f.owner(t.owner)] = true
	}
	for id := range owners {
		p, err := f.sale.Find(ctx, id)
		if errors.Is(err, ErrNotFound) { // the box office has split the order in the API
			continue
		}
		who, unsealed := f.sale.BuyerOf(p)
		if err := errors.Join(err, unsealed); err != nil {
			return err
		}
		writes = append(writes, f.renameTickets(ctx, p, names), f.moveOwner(p, orders), f.tellOwner(p, who, names),
			func(tx *sql.Tx) error { return redirectTransfers(ctx, tx, id, names) })
		switch {
		case id != f.payer.ID || p.SoldAt == 0:
		case len(missing) > 0:
			writes = append(writes, p.doubt(f.began, whySeats), func(tx *sql.Tx) error {
				var places []string
				for _, t := range missing {
					places = append(places, t.Seat+t.Table+t.Area)
				}
				return f.sale.History().Add(tx, p.ID, &orderhistory.Action{What: "Lost in a recovery: %s", Values: []any{strings.Join(places, ", ")}})
			})
		case f.hasOtherFees(pairs) && p.doubted == 0:
			writes = append(writes, p.doubt(f.began, whyTotal))
		}
	}
	return f.sale.Store.Tx(store.InOrder(writes...))
}

// hasOtherFees reports whether the order was sold again with other fees than it had. Its buyer keeps the seats even so.
func (f *lostFamily) hasOtherFees(pairs map[*copied]standIn) bool {
	var now sold
	now.add(f.inCluster())
	before := f.tickets[0].orderFees
	for t := range pairs {
		before += t.Price + t.fees
	}
	return f.resold[f.root] != "" && now.total != before
}

// moveOwner puts the family's orders in the place of the lost ones, and returns the function that writes that.
func (f *lostFamily) moveOwner(p *Purchase, orders []*client.Order) func(*sql.Tx) error {
	for _, t := range f.tickets {
		isKept := slices.ContainsFunc(orders, func(o *client.Order) bool { return o.Order == t.order })
		if part := (Part{f.event, t.order}); !isKept && !slices.Contains(p.lost, part) {
			p.lost = append(p.lost, part)
		}
	}
	p.Reissued = slices.DeleteFunc(p.Reissued, func(o NewOrder) bool { return slices.Contains(p.lost, o.Part) })
	own := orderSet{}
	for _, o := range orders {
		if o.Buyer == p.ID || p.ID == f.payer.ID {
			own[Part{o.Event, o.Order}] = o
		}
	}
	for root := range own.roots() {
		l := f.lineFor(p, root)
		for _, o := range own.family(root)[1:] {
			if o.Buyer == p.ID && !p.IsReissued(o.Event, o.Order) {
				p.Reissued = append(p.Reissued, NewOrder{Part{o.Event, o.Order}, l.ID})
			}
		}
		p.Currency = own[root].Currency
	}
	settle := func(tx *sql.Tx) error { return SettleAgain(tx, p.ID) }
	return store.InOrder(p.writeLines, settle, p.set(`lost = $2, reissued = $3, told = $4`,
		asJSON{p.lost}, asJSON{p.Reissued}, asJSON{told{IsAll: true}}))
}

// lineFor returns the line of a purchase that has an order. A new order takes the place of another of the family.
func (f *lostFamily) lineFor(p *Purchase, order Part) *Line {
	if l := p.LineOf(order.Hold + "-"); l != nil {
		return l
	}
	isReplaced := func(part Part) bool {
		return (slices.Contains(p.lost, part) || p.Step == Take) &&
			slices.ContainsFunc(f.tickets, func(t *copied) bool { return t.order == part.Hold })
	}
	for _, l := range p.Lines {
		parts := l.parts()
		if at := slices.IndexFunc(parts, isReplaced); at >= 0 {
			parts[at] = order
			if l.Hold, l.Season.Others = parts[0].Hold, parts[1:]; p.SoldAt == 0 {
				l.Season.Hold = "" // its dates are confirmed or undone one by one
			}
			return l
		}
	}
	l := &Line{ID: order.Hold, Event: order.Event, Hold: order.Hold}
	p.Lines = append(p.Lines, l)
	return l
}

// renameTickets returns the function that moves to the new tickets what a purchase has noted about the lost ones.
func (f *lostFamily) renameTickets(ctx context.Context, p *Purchase, names map[string]string) func(*sql.Tx) error {
	renames := maps.Clone(names)
	for old, name := range names {
		renames[f.line.useOf(old)] = f.line.useOf(name)
	}
	for _, list := range [][]string{p.Cancelling, p.codeTickets} {
		for i, old := range list {
			if name, has := renames[old]; has {
				list[i] = name
			}
		}
	}
	return func(tx *sql.Tx) error {
		answers, err := f.sale.readAnswers(ctx, tx, `purchase = $1`, p.ID)
		for about, given := range answers {
			if name := names[about.Ticket]; name != "" && err == nil {
				err = errors.Join(deleteAnswers(tx, about), f.sale.writeAnswers(tx, About{p.ID, f.event, name}, given))
			}
		}
		return errors.Join(err, p.set(`cancelling = $2, code_tickets = $3`, asJSON{p.Cancelling}, asJSON{p.codeTickets})(tx))
	}
}

// redirectTransfers makes the unfinished transfers of an owner's tickets take the new tickets.
func redirectTransfers(ctx context.Context, tx *sql.Tx, owner string, names map[string]string) error {
	ids, err := store.All(store.RowsIn(ctx, tx, `select purchase from purchases
		where payer = $1 and payer != '' and step = $2`, owner, Take), func(id *string) []any { return []any{id} })
	for _, id := range ids {
		p, _, err := readRow(ctx, tx, id)
		if err != nil {
			return err
		}
		orders := map[string]string{}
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
		if err := errors.Join(p.writeLines(tx), p.set(`request = $2`, asJSON{&p.Request})(tx)); err != nil {
			return err
		}
	}
	return err
}

// renameCards moves gift cards to the tickets of an order that was sold again. Their codes stay. The purchases that
// they have paid for are settled again, since their records name those tickets.
func (f *lostFamily) renameCards(ctx context.Context, tx *sql.Tx, names map[string]string) error {
	if !f.kinds.isGiftCard(f.event) || f.resold[f.root] == "" {
		return nil
	}
	for old, name := range names {
		name = f.resold[f.root] + "-" + numberOf(name)
		card, err := codes.Rename(tx, f.payer.ID, f.root+"-"+numberOf(old), name)
		if errors.Is(err, ErrNotFound) { // it is not issued yet
			continue
		}
		if err != nil {
			return err
		}
		// A backup from before an earlier recovery has got payments for the new ticket, of which it knew no card.
		paid, err := readPayments(ctx, tx, `till in ($1, $2) and till != ''`, card,
			codes.IDOfTicket(f.sale.Store.Keys, name, ""))
		for i := 0; i < len(paid) && err == nil; i++ {
			if m := &paid[i]; m.Till != card {
				_, err = codes.Charge(tx, card, m.Amount)
				err = errors.Join(err, store.Statement(`update payments set till = $2
					where payment = $1 and means = 'gift'`, m.ID, card)(tx))
			}
			err = errors.Join(err, SettleAgain(tx, paid[i].Purchase))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// tellOwner returns the function that tells the owner of tickets that they have new codes, or are lost.
func (f *lostFamily) tellOwner(p *Purchase, who Person, names map[string]string) func(*sql.Tx) error {
	var writes []func(*sql.Tx) error
	mail := func(template string) func(*sql.Tx) error {
		return func(tx *sql.Tx) error {
			return AddMail(tx, fmt.Sprint(p.ID, ".", template, ".", f.began), p.ID, template)
		}
	}
	for _, t := range f.tickets {
		switch name := names[t.Ticket]; {
		case !t.isLost() || name == t.Ticket || f.owner(t.owner) != p.ID || p.SoldAt == 0:
		case name == "":
			writes = append(writes, mail(MailLost))
		case p.HidesCodes() || f.kinds[f.event] != "": // nobody has a code that has ended
		case who.Mail == "":
			writes = append(writes, f.tell(p, "tickets", whyNoAddress))
		default:
			writes = append(writes, mail(MailReplaced))
		}
	}
	return store.InOrder(writes...)
}

// addLost adds what is still charged for orders that the cluster lacks since a recovery: the sum of deleted events, and
// what was spent of gift cards, which it ends.
func (s *Sale) addLost(ctx context.Context, p *Purchase, all *sold) error {
	for _, l := range p.Bill {
		if l.Category == restoredSum && l.Quantity > 0 && !slices.Contains(all.over, l.Event) {
			all.bill.add(&l)
			all.total += l.Price
		}
	}
	for _, part := range p.lost {
		if !all.kinds.isGiftCard(part.Event) || slices.Contains(all.over, part.Event) {
			continue
		}
		cards, err := codes.BoughtBy(ctx, s.Store, p.ID)
		for i := 0; i < len(cards) && err == nil; i++ {
			err = s.endCards(p, all, part.Event, part.own([]string{cards[i].Ticket}))
		}
		if err != nil {
			return err
		}
	}
	return nil
}
