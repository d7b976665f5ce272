package sale

import (
	"context"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// Before staff cancel a performance, a page shows what that would cost. This file works that out for all purchases at
// once, from the stored bills and the copy, and reads no order from the core. ImpactOfCancelling counts the event's
// tickets (holdingsAt), reads the purchases in batches (readBilled), and calls addPurchase for each. That works out:
//
//  1. which add-ons, such as parking, "follow": they end with the performance, unless they were used (following);
//  2. what the purchase would still cost (costWithout), and so how much of its bill falls away;
//  3. by which ways that amount goes back: through the provider, to gift cards, or from staff (free).
//
// Say a bill of 87 has tickets for 60 for the cancelled performance, a fee per order of 2, parking for 5 on that
// evening, and a ticket for 20 for another day, which shares the fee. That ticket and the fee stay, so 65 go back. If
// the parking was used already, it stays due as well, and 60 go back.

// CancellationImpact has the valid orders and tickets of an event, and the money that goes back if it is cancelled.
// Nothing goes back for the unpaid part of an invoice, or for money that a buyer's bank has taken back.
type CancellationImpact struct {
	Orders, Tickets int64
	AddOns          int64 // that end with the tickets
	RefundSplit
	TooOldOrders int64 // orders with a payment that is too old for a refund through the provider
	Elsewhere    int64 // what the tickets of other sellers have cost, with their fees
}

// holding sums up one purchase's valid tickets for one event, as the copy has them. It has nothing to do with a hold.
type holding struct {
	orders, tickets, prices, ticketFees int64
	unused, unusedCost                  int64 // the number and the cost of the tickets that were never scanned
	orderFees                           int64
}

// cancellationTally adds up what the cancellation of a performance would do to each purchase. Its eventCache reads
// events, and knows which add-ons follow (settle_addons.go).
type cancellationTally struct {
	CancellationImpact
	*eventCache
	event    string
	holdings map[string]map[string]holding // by event and purchase
	freed    map[string]int64              // by purchase: the part of its cost that was counted already: see free
}

// ImpactOfCancelling returns what follows for buyers if an event is cancelled.
func (s *Sale) ImpactOfCancelling(ctx context.Context, event string) (*CancellationImpact, error) {
	events, err := s.newEventCache(ctx)
	if err != nil {
		return nil, err
	}
	t := &cancellationTally{
		eventCache: events, event: event, holdings: map[string]map[string]holding{}, freed: map[string]int64{},
	}

	// All tickets count as sold elsewhere at first. Each purchase of the shop then takes its own out of that sum.
	held, err := t.holdingsAt(ctx, event)
	if err != nil {
		return nil, err
	}
	for _, h := range held {
		t.Orders += h.orders
		t.Tickets += h.tickets
		t.Elsewhere += h.prices + h.ticketFees + h.orderFees
	}

	// Go through the purchases that have paid for tickets of the event, and through the earlier purchases whose tickets
	// were exchanged for these. An earlier purchase may still have add-ons that follow.
	ids, err := s.Store.Texts(ctx, visitedSQL+` select purchase from visited`, event)
	if err != nil {
		return nil, err
	}
	for batch := range store.Batches(ids) {
		billed, err := s.readBilled(ctx, batch)
		if err != nil {
			return nil, err
		}
		for _, p := range billed {
			h := held[p.ID]
			t.Elsewhere -= h.prices + h.ticketFees + h.orderFees
			if err := t.addPurchase(ctx, p); err != nil {
				return nil, err
			}
		}
	}
	return &t.CancellationImpact, nil
}

// holdingsAt returns the holdings of an event by the IDs of the purchases that have paid. It reads each event once, and
// keeps the result in t.holdings.
func (t *cancellationTally) holdingsAt(ctx context.Context, event string) (map[string]holding, error) {
	if all := t.holdings[event]; all != nil {
		return all, nil
	}

	all := map[string]holding{}
	isCounted := map[string]bool{} // by order: each ticket's row repeats the order's fees, which count once
	for scan := range t.sale.Store.Rows(ctx, `select o.reference, o.order_id, o.fees, t.price, t.fees,
		exists (select 1 from admissions a where a.event = t.event and a.order_id = t.order_id and a.ticket = t.ticket)
		from tickets t join orders o on o.event = t.event and o.order_id = t.order_id
		where t.event = $1 and t.cancelled_at is null`, event) {
		var purchase, order string
		var orderFees, price, fees int64
		var isUsed bool
		if err := scan(&purchase, &order, &orderFees, &price, &fees, &isUsed); err != nil {
			return nil, err
		}

		h := all[purchase]
		h.tickets++
		h.prices += price
		h.ticketFees += fees
		if !isUsed {
			h.unused++
			h.unusedCost += price + fees
		}
		if !isCounted[order] {
			h.orders++
			h.orderFees += orderFees
		}
		all[purchase] = h
		isCounted[order] = true
	}

	t.holdings[event] = all
	return all, nil
}

// billedPurchase is a purchase of which only the columns are read that this file needs: its lines, bill and money.
type billedPurchase struct {
	*Purchase
	mayHaveExchanges bool // its tickets were exchanged or passed on
}

// readBilled reads a batch of purchases.
func (s *Sale) readBilled(ctx context.Context, batch []any) (all []billedPurchase, _ error) {
	payments, err := readPayments(ctx, s.Store, `purchase`+store.InBatch, batch...)
	if err != nil {
		return nil, err
	}
	paid := map[string]Payments{}
	for _, m := range payments {
		paid[m.Purchase] = append(paid[m.Purchase], m)
	}

	for scan := range s.Store.Rows(ctx, `select purchase, event, request, lines, season, extras, bill, sold_at, captured,
		refunded, charged_back, refund_until, exists (select 1 from money_cases c where c.purchase = p.purchase),
		exists (select 1 from orders o cross join exchanges x
			where o.buyer = p.purchase and x.event = o.event and x.order_id = o.order_id)
		or exists (select 1 from purchases given where given.payer = p.purchase and given.payer != '')
		from purchases p where purchase`+store.InBatch, batch...) {
		p := billedPurchase{Purchase: &Purchase{}}
		var old oldRow
		err := scan(&p.ID, &p.Event, asJSON{&p.Request}, asJSON{&p.Lines}, asJSON{&old.season}, asJSON{&old.extras},
			asJSON{&p.Bill}, &p.SoldAt, &p.Captured, &p.Refunded, &p.ChargedBack, &p.RefundUntil,
			&p.hasCases, &p.mayHaveExchanges)
		if err != nil {
			return nil, err
		}

		if len(p.Lines) == 0 { // release 0.3.0 wrote the row
			p.Lines = old.lines(p.Purchase)
		}
		p.Payments = paid[p.ID]
		all = append(all, p)
	}
	return all, nil
}

// addPurchase adds the add-ons that one purchase would lose, and the money that would go back to its buyer.
func (t *cancellationTally) addPurchase(ctx context.Context, p billedPurchase) error {
	following, err := t.following(ctx, p)
	if err != nil {
		return err
	}

	// ended gets the events in which the purchase loses tickets: the performance, and those of the add-ons that follow.
	ended := []string{t.event}
	handedOut := int64(0) // the cost of the add-ons that were used, which stays due
	for _, event := range following {
		held, err := t.holdingsAt(ctx, event)
		if err != nil {
			return err
		}
		h := held[p.ID]
		t.AddOns += h.unused
		ended = append(ended, event)
		if h.unused < h.tickets {
			handedOut += h.prices + h.ticketFees - h.unusedCost
		}
	}

	// What falls away is the bill, less all that the buyer still has to pay for.
	money, err := t.sale.fundingOf(ctx, p.Purchase, p.Bill.total())
	if err != nil {
		return err
	}
	amount := max(0, p.Bill.total()-handedOut-t.costWithout(p.Purchase, ended))

	// Divide that amount among the ways back. If the sum TooOld grows, this purchase has a payment that is too old.
	tooOldBefore := t.TooOld
	money.free(amount, t.freed, &t.RefundSplit)
	if t.TooOld > tooOldBefore {
		t.TooOldOrders++
	}
	return nil
}

// free works out where the money goes if a purchase costs an amount less, and adds that to split. It moves no money.
//
// The chain has the money of that purchase, and then that of the earlier ones whose exchanged tickets have paid for it.
// Each source gives back what it can, and passes on to the next the part that came from there. So two purchases of one
// chain draw on the same payments. To count no money twice, freed has by how much earlier calls have lowered the cost
// of each purchase, and this call adds to it.
func (all fundingChain) free(amount int64, freed map[string]int64, split *RefundSplit) {
	for _, source := range all {
		source.cost = source.of.Bill.total() - freed[source.of.ID]
		freed[source.of.ID] += amount
		amount = source.addToSplit(split, amount)
	}
}

// following returns the events of a purchase's add-ons that follow the performance.
func (t *cancellationTally) following(ctx context.Context, p billedPurchase) (events []string, _ error) {
	if !slices.ContainsFunc(p.Lines, t.isAddOn) {
		return nil, nil
	}

	// Sort the purchase's performances into those that end, were exchanged, or stay. follows decides by these lists.
	var o orderPerformances
	if err := t.addPerformancesOf(ctx, &o, p.Purchase, t.event, p.mayHaveExchanges); err != nil {
		return nil, err
	}

	for _, l := range p.Lines {
		if !t.isAddOn(l) || slices.Contains(events, l.Event) {
			continue
		}
		follows, err := t.follows(ctx, l, o)
		if err != nil {
			return nil, err
		}
		if follows {
			events = append(events, l.Event)
		}
	}
	return events, nil
}

// costWithout returns what a purchase costs without the tickets of the events in ended, but with the fees per order
// that stay due. It leaves out the prices of used add-ons, which the caller adds.
func (t *cancellationTally) costWithout(p *Purchase, ended []string) (cost int64) {
	// A purchase pays its fee per order once for several lines (cart_shared_fee.go). keepsFee reports whether an
	// event's line may bear that fee, and another line that shares it still has tickets afterwards.
	stays := func(event string) bool { return !slices.Contains(ended, event) && p.Bill.hasPlacesOf(event) }
	isShared := p.sharesFee(t.eventKinds, func(l *Line) bool { return stays(l.Event) })
	keepsFee := func(event string) bool {
		return isShared && slices.ContainsFunc(p.Lines, func(l *Line) bool { return l.Event == event && l.mayBearFee() })
	}

	for _, l := range p.Bill {
		// IsFee marks a fee per order that the bill keeps, although the core no longer charges it. It counts if its
		// event still has places, or if the fee is still shared. Any other line of the bill counts unless its event
		// ends.
		isKeptFee := l.IsFee && keepsFee(l.Event)
		isUntouched := !l.IsFee && !slices.Contains(ended, l.Event)
		if stays(l.Event) || isKeptFee || isUntouched {
			cost += l.Quantity * l.Price
		}
	}

	// An ended event keeps its fee per order if other lines share it, or if an add-on was handed out and so stays.
	for _, event := range ended {
		h := t.holdings[event][p.ID]
		isHandedOut := event != t.event && h.unused < h.tickets
		if keepsFee(event) || isHandedOut {
			cost += h.orderFees
		}
	}
	return cost
}
