package sale

import (
	"context"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// This file works out the money of a plan, which is the preview of a change of sold tickets (change_plan.go). It uses
// the same functions as settling, so the preview has the same sums as the money that moves later. beginPlan has read
// the payer's orders with readFamilies. planMoney then takes three steps:
//
//  1. costs makes the change in copies of these orders, and adds up what they cost before and afterwards. Each result
//     is a soldOrders (settle.go), whose fields total and fees are used here.
//  2. fundingOf reads the money that has paid for the orders. The plan's "worth" is the part of that money which the
//     change sets free.
//  3. RefundSplitOf divides the worth by the ways in which it goes back: the provider, gift cards, a till or the bank.
//
// For example, two tickets cost 40 each, and one is refunded. If all 80 were paid, Worth is 40. If only 50 were paid,
// the other ticket still needs 40 of them. Then Worth is 10, and the buyer's debt of 30 ends (OwesLess).
//
// "Credit" is the worth of exchanged tickets that has paid for a later purchase: see fundingChain. A "shared fee" is
// the one fee per order that a line pays for all lines. It stays due while the other lines have tickets, although the
// core gives it back with its own line's last ticket (cart_shared_fee.go). A purchase's Bill is what it cost when it
// was last settled.

// orderFamilies has the orders that a purchase pays for.
type orderFamilies []orderFamily

// orderFamily is an order of a line, and the orders that were split off from it.
type orderFamily struct {
	line      *Line
	event     string
	orders    []*client.Order
	isDeleted bool // the core has deleted the event, and the orders with it
}

// readFamilies reads the orders of a purchase from the core. It returns none unless the purchase is sold.
func (s *Sale) readFamilies(ctx context.Context, p *Purchase) (all orderFamilies, _ error) {
	if p.SoldAt == 0 {
		return nil, nil
	}

	for _, l := range p.Lines {
		for _, part := range l.Parts() {
			orders, err := s.family(ctx, p, l, part)
			isDeleted := client.CodeOf(err) == client.CodeUnknownEvent
			if err != nil && !isDeleted {
				return nil, err
			}
			if err := checkRoomInHistory(orders); err != nil {
				return nil, err
			}
			all = append(all, orderFamily{line: l, event: part.Event, orders: orders, isDeleted: isDeleted})
		}
	}
	return all, nil
}

func (families orderFamilies) orders() (all []*client.Order) {
	for _, f := range families {
		all = append(all, f.orders...)
	}
	return all
}

// of returns the orders of a line.
func (families orderFamilies) of(l *Line) []*client.Order {
	return slices.DeleteFunc(slices.Clone(families), func(f orderFamily) bool { return f.line != l }).orders()
}

// find returns the line and the order of a ticket, or nil.
func (families orderFamilies) find(ticket string) (*Line, *client.Order) {
	for _, f := range families {
		for _, o := range f.orders {
			if strings.HasPrefix(ticket, o.Order+"-") { // a ticket's name begins with its order's ID
				return f.line, o
			}
		}
	}
	return nil, nil
}

// addUp returns what the orders cost, without a shared fee that the core has given back. Three things are in no order,
// and so are taken from the stored bill: deleted events, the spent parts of cancelled gift cards, and a sum that a
// recovery wrote in place of lost lines (restoredSum). k tells which events sell gift cards.
func (families orderFamilies) addUp(bill Bill, k eventKinds) *soldOrders {
	all := &soldOrders{kinds: k, of: map[*Line][]*client.Order{}}
	for _, f := range families {
		if f.isDeleted {
			all.remember(bill, f.event)
		}
		all.add(f.orders)
		all.of[f.line] = append(all.of[f.line], f.orders...)
	}

	// Add the spent parts and the restored sums. all.over has the deleted events, whose lines remember has added
	// already.
	for _, l := range bill {
		isSpent := l.Kept && !l.IsFee && k.isGiftCard(l.Event)
		if (isSpent || l.Category == restoredSum) && !slices.Contains(all.over, l.Event) {
			all.total += l.Quantity * l.Price
		}
	}
	return all
}

// ending is what a plan takes from one order, or changes in it.
type ending struct {
	Part
	line         *Line
	version      uint32 // of the order, as the plan has read it
	tickets      []Ticket
	prices, fees int64 // how much less the order's places and the purchase's fees cost afterwards
}

// changeOrders fills pl.endings and pl.Fees, and returns what all orders cost before and after the change. keepsFee
// says that a shared fee stays due for other lines.
func (pl *Plan) changeOrders(keepsFee bool) (before, after *soldOrders) {
	copies := slices.Clone(pl.families)
	cost := func() *soldOrders {
		all := copies.addUp(pl.payer.Bill, pl.events.eventKinds)
		if keepsFee {
			all.addKeptFee(all.sharedFee(pl.payer))
		}
		return all
	}

	// The orders are changed one by one, so that each gets its share of the fees that end. after is the cost with the
	// changes so far. If it falls from 84 to 42 when a ticket for 40 ends, then e.prices is 40, and e.fees is 2.
	before = cost()
	after = before
	for i, f := range pl.families {
		copies[i].orders = slices.Clone(f.orders)
		for k, o := range f.orders {
			e := ending{Part: Part{o.Event, o.Order}, line: f.line, version: o.Version}
			e.tickets = where(pl.Tickets, isIn(o))
			if len(e.tickets) == 0 {
				continue
			}

			copies[i].orders[k] = pl.changed(o)
			now := cost()
			e.prices = worth(o.Places) - worth(copies[i].orders[k].Places) // the function worth only adds prices up
			e.fees = after.total - now.total - e.prices
			pl.Fees += e.fees
			pl.endings = append(pl.endings, e)
			after = now
		}
	}
	return before, after
}

// changed returns a copy of an order as the plan would leave it: with the new prices and fees of replaced tickets, and
// without the tickets that end. A transfer changes nothing for the payer.
func (pl *Plan) changed(o *client.Order) *client.Order {
	next := *o
	next.Places = slices.Clone(o.Places)
	next.Fees = slices.Concat(o.Fees, pl.newFees[o.Order])
	for i := range next.Places {
		if t, has := pl.Becomes[next.Places[i].Ticket]; has {
			next.Places[i].Price = t.Price
		}
	}

	ends := slices.Contains([]ChangeKind{ToRefund, ToExchange, ToCancelDate}, pl.Request.Kind)
	return without(&next, func(place client.Place) bool { return ends && pl.Has(place.Ticket) })
}

// costs returns what the payer's orders cost before and after the plan. It finds out whether a shared fee stays due,
// and leaves the rest to changeOrders.
func (s *Sale) costs(ctx context.Context, pl *Plan) (before, after *soldOrders, _ error) {
	fee := pl.families.addUp(pl.payer.Bill, pl.events.eventKinds).sharedFee(pl.payer)
	isCredited, err := s.wasFeeCredited(ctx, pl.payer, fee)
	if err != nil {
		return nil, nil, err
	}

	// Exchanges of release 0.4.0 or earlier count the fee into their credit, so it does not stay due. isCredited says
	// that such an exchange has done so. pl.isReleased says that this plan is such an exchange; it keeps only a fee
	// that stays due already.
	keepsFee := !isCredited && (!pl.isReleased || fee != nil)
	before, after = pl.changeOrders(keepsFee)
	return before, after, nil
}

// refreshCosts lowers the costs of earlier purchases that have yet to be settled to what the core says. Right after an
// exchange, their bills still have the old tickets.
func (s *Sale) refreshCosts(ctx context.Context, earlier fundingChain) error {
	for i, source := range earlier {
		if Resting.Has(source.of.Step) {
			continue
		}

		// A plan without tickets only reads what the orders cost now.
		unchanged, err := s.beginPlan(ctx, source.of, ChangeRequest{Kind: ToRefund})
		if err != nil {
			return err
		}
		now, _, err := s.costs(ctx, unchanged)
		if err != nil {
			return err
		}
		earlier[i].cost = min(source.cost, now.total)
	}
	return nil
}

// planMoney sets the sums of a plan whose tickets are chosen. The type Plan says what each sum means.
func (s *Sale) planMoney(ctx context.Context, pl *Plan) error {
	p := pl.payer
	before, after, err := s.costs(ctx, pl)
	if err != nil {
		return err
	}

	// cost is what the purchase costs before the change, and after.total is what it costs afterwards.
	cost := before.total
	if pl.Request.Kind == ToCancelDate { // the core may have cancelled the tickets already
		cost = max(cost, p.Bill.total())
	}

	// Read the payer's money, and that of the earlier purchases whose credit has paid for it.
	if pl.funding, err = s.fundingOf(ctx, p, cost); err != nil {
		return err
	}
	if pl.Request.Kind != ToCancelDate { // a cancellation counts from the stored bills
		if err := s.refreshCosts(ctx, pl.funding[1:]); err != nil {
			return err
		}
	}

	// own.cost leaves out what is unpaid or charged back, so the worth is only money that the shop has. The money that
	// the change saves beyond the worth was not paid, and so only lowers the debt.
	own := pl.funding[0]
	pl.Worth = max(0, own.cost-after.total)
	pl.Back = pl.RefundSplitOf(pl.Worth)
	pl.OwesLess = max(0, cost-after.total-pl.Worth)
	pl.ToPay = max(0, after.total-max(cost, own.covered)) // only what the change adds, without an older debt
	pl.ToGiveBack = own.beyond(after.total).giveBack
	pl.IsHeld = pl.Worth > 0 && (p.isSettledByHand || p.IsDoubted())

	// If the worth includes no fee per order, the new tickets bear none either. Else the buyer could pay it twice.
	if pl.Request.Kind == ToExchange && before.fees == after.fees && len(pl.Tickets) > 0 {
		if pl.WaivesFee, err = s.Catalog.MayWaiveFees(ctx); err != nil {
			return err
		}
	}
	return nil
}

// RefundSplitOf returns where a part of the plan's worth would go.
func (pl *Plan) RefundSplitOf(amount int64) (split RefundSplit) {
	pl.funding.addToSplit(&split, amount)
	return split
}

// Payee is a person who gets a part of a plan's worth back.
type Payee struct {
	Purchase string
	RefundSplit
}

// Payees splits what goes back by person. The plan's payer comes first. Others have paid for tickets that were passed on
// and then exchanged.
func (pl *Plan) Payees() []Payee { return pl.PayeesOf(pl.Worth) }

// PayeesOf works like Payees for a part of the plan's worth.
func (pl *Plan) PayeesOf(amount int64) []Payee {
	all := []Payee{{Purchase: pl.Payer}}
	for _, source := range pl.funding {
		amount = source.addToSplit(&all[len(all)-1].RefundSplit, amount)

		// Instead is the purchase that had the old tickets. If another purchase had paid for them, they were passed on,
		// so the rest belongs to another person.
		if from := source.of.CreditFrom(); from != source.of.Request.Instead {
			all = append(all, Payee{Purchase: from})
		}
	}
	return all
}

// fundingChain has the money of a purchase, and then that of the earlier purchases whose credit has paid for it. A
// refund goes back along this chain.
//
// For example, purchase A has paid 60 by card. Its tickets were exchanged for those of B, which cost 80. So B was paid
// with a credit of 60 and with 20 by card, and its chain is B, A. If all of B is refunded, 20 go back from B's payment.
// The other 60 return to A, and go back from A's payment.
type fundingChain []fundingSource

// fundingSource is the money of one purchase, and the cost that it has to cover. The embedded funds (settle_ledger.go)
// say how much came in which way. Their method beyond returns the money that exceeds a cost, divided by the ways in
// which it goes back.
type fundingSource struct {
	funds
	of      *Purchase
	cost    int64
	covered int64 // the cost up to which no sum is missing
	addOns  int64 // the cost of this purchase's add-ons that end together with the plan's tickets
}

// fundingOf reads the money of a purchase with the given cost, and then that of each earlier purchase whose credit has
// paid for it. The first source's cost leaves out what is not paid.
func (s *Sale) fundingOf(ctx context.Context, p *Purchase, cost int64) (all fundingChain, err error) {
	for {
		// A ledger is settling's account of one purchase. This one is built from the stored sums, without asking the
		// provider. It needs the purchase's cases, since staff may have waived a sum.
		l := &ledger{p: p, money: &pay.Payment{Captured: p.Captured, Refunded: p.Refunded, ChargedBack: p.ChargedBack}}
		if p.hasCases {
			if l.known, err = s.cases(ctx, `purchase = $1`, p.ID); err != nil {
				return nil, err
			}
		}

		f := l.funds()
		if all == nil { // the first source; provider and outside together are all the money that the shop has of it
			cost = min(cost, f.provider+f.outside)
		}
		all = append(all, fundingSource{funds: f, of: p, cost: cost, covered: l.covered()})

		if f.borrowed <= 0 { // no credit of an earlier purchase has paid for this one
			return all, nil
		}
		if p, err = s.Find(ctx, p.CreditFrom()); err != nil {
			return all, store.Optional(err) // a recovery may have found nothing of it
		}
		cost = p.Bill.total()
	}
}

// addToSplit adds where an amount would go. It follows the credit of exchanges to the payments from which it came. A
// bank may have taken those back since, and then less arrives.
func (all fundingChain) addToSplit(split *RefundSplit, amount int64) {
	for _, source := range all {
		amount = source.addToSplit(split, amount)
	}
}

// addToSplit adds where an amount would go from one source, and returns the part that goes back to an earlier purchase.
func (source fundingSource) addToSplit(split *RefundSplit, amount int64) (toCredit int64) {
	// The amount lowers the cost, so more money exceeds the cost. The difference is what goes back in each way. The
	// lower cost may be below 0: in the example of fundingChain, A costs 0 and gets a credit of 60 back.
	before := source.beyond(source.cost)
	after := source.beyond(source.cost - amount - source.addOns)
	split.add(before, after, source.of)
	return after.toCredit - before.toCredit
}
