package sale

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// This file has the step Settle, which makes a purchase's money agree with its tickets. A worker runs it after the sale
// (the step Confirm), and again after each later change, such as a returned ticket. The flow is:
//
//  1. sold reads the purchase's orders from the core, and works out what they cost now (the bill).
//  2. settle checks whether the sale can stand. If not, it leaves for the step Undo, or opens a case for staff.
//  3. capture takes the money that the provider has reserved.
//  4. settleMoney (settle_ledger.go) gives back what was paid beyond the cost. Its ledger compares the two, and says
//     how much goes back by which way.
//  5. finish returns the transaction that stores the result, and queues the buyer's mail.
//
// For example, a buyer pays 60 online for two tickets. The first settling captures 60. The buyer then returns one
// ticket. The second settling finds orders for 30 and a payment of 60, and refunds 30.
//
// A step returns a jobs.Next: the next step, and the writes that are committed together with it. p.SoldAt is 0 until
// the first settling has finished, although the core has sold the places before that.
//
// A Part is a line's order at one event. An exchange is a purchase that replaces tickets of an old one
// (Request.Instead). A purchase is doubted if a recovery has left it uncertain, so that staff must decide before money
// goes back.

// settle makes the money agree with what the core has sold. It works from the present orders and the present payment,
// and not from the change that led to it. So it may run any number of times, and a crash at any line only repeats it.
func (s *Sale) settle(ctx context.Context, p *Purchase, t *jobs.Task) (jobs.Next, error) {
	// An interrupted change of seats or types is finished first, since it may change what the orders cost.
	if p.Lines[0].Intent.orders() > 0 {
		return s.completeIntent(ctx, p, Settle)
	}

	// After a correction of the buyer's address, the tickets get new barcodes first.
	canReissue, err := s.canReissue(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	if canReissue {
		return jobs.Next{Step: Reissue}, nil
	}

	// Find out what the buyer has now, and what it costs.
	sold, err := s.sold(ctx, p)
	if err != nil {
		return jobs.Next{}, err
	}
	p.adoptRegular(sold.orders) // stores a subscription's new regular seats, if staff have named any

	// A recovery relies on the record in the cluster and on the shop's copy. So both are written before money moves.
	if err := s.keepRecord(ctx, p, sold); err != nil {
		return jobs.Next{}, err
	}
	if err := s.copyEnded(ctx, p, sold.orders); err != nil {
		return jobs.Next{}, err
	}

	// An imported order may need a last write, after which settling begins again.
	if write := s.endImport(p, sold); write != nil {
		return jobs.Next{Step: Settle, Write: write}, nil
	}

	// If the purchase gets stuck from here on, its case and its postings use these orders.
	p.settling = sold

	// Read the online payment. If no provider takes part, an empty one stands in, with nothing to capture or to refund.
	money := &pay.Payment{State: pay.Cancelled}
	if p.Payer != "" { // the tickets came by a transfer, and the payer's purchase settles their money
		return s.finish(ctx, p, sold, &ledger{money: money, outstanding: p.Outstanding}), nil
	}
	if p.HasProvider() {
		if money, err = s.paymentFor(ctx, p, p.leftOf(sold.total)); err != nil {
			return jobs.Next{}, err
		}
		sold.money = money
	}

	// A browser can change a hold until it is sold. So the sold places are checked again before money is taken.
	var reason string // why the sale must be undone; "" = it stands
	var wrong *Line   // the line whose places the buyer may not have, if that is the reason
	if p.mayBeUndone() && sold.places > 0 {
		if wrong, reason, err = s.judge(ctx, p, sold.asSold(p)); err != nil {
			return jobs.Next{}, err
		}
	}
	reason = cmp.Or(reason, unpaid(p, sold, money))

	// Each case of this switch is a reason to stop before money moves. Without one, the sale stands.
	dueOnline := p.leftOf(sold.total) // the cost, less all that is paid outside the provider
	hasMoney := money.Kept() > 0      // the provider has captured money, and has not given all of it back
	lacksOrders := len(sold.never) > 0
	isUnsoldInDoubt := p.doubted > 0 && p.SoldAt == 0
	switch {
	case money.State == pay.Arriving: // the bank has not said yet whether the money comes
		return s.lookAgain(p, Arriving), nil
	case p.mayHaveTickets() && hasMoney && sold.places > 0 && (lacksOrders || money.Kept() > dueOnline):
		// A recovery has found only a part of a paid purchase. Undoing it would void tickets that the buyer may have.
		return p.sellWhatIsLeft(sold), nil
	case sold.hasDeletedEvent && p.Captured == 0 && hasMoney: // as after a restore from an old backup
		return s.stuck(ctx, p, "It was paid, but its event was deleted, so it is unknown whether the buyer got tickets.")
	case isUnsoldInDoubt && (sold.places == 0 || lacksOrders) && (hasMoney || p.isSwapped):
		// The buyer has paid, with money or with old tickets, and a recovery could not sell the seats. Staff decide.
		// The purchase is doubted already, so doubt keeps that time and ignores the 0.
		return jobs.Next{Wait: stuckPause, Write: store.InOrder(p.doubt(0, whySeats), p.postStuck, p.notifyOfLoss)}, nil
	case sold.hasCardInDoubt && !p.isSettledByHand:
		return s.stuck(ctx, p, "A gift card was cancelled, but its event was deleted, so the sum to refund is unknown.")
	case reason != "" && p.Reason != "":
		// The step Undo has run already, and has left the tickets valid. Another try would go round in a circle.
		return s.stuck(ctx, p, "The order is not paid in full and cannot be cancelled, as when somebody is inside.")
	case wrong != nil:
		return p.undoFor(wrong, reason), nil
	case reason != "":
		return p.undo(reason), nil
	}

	// Take the money. The bank may need time for this, too.
	if money, err = s.capture(ctx, p, t, money, dueOnline); err != nil {
		return jobs.Next{}, err
	}
	if money.State == pay.Arriving {
		return s.lookAgain(p, Arriving), nil
	}

	// An exchange ends its old tickets only now, so that nobody loses them with a payment that fails. The new tickets
	// go into the copy first, from which a recovery would sell them again. The exchange comes back to this step after
	// ClaimOld and Swap (exchange_swap.go).
	if p.isSwapDue() && sold.places > 0 {
		if err := s.copyOwn(ctx, p, sold.orders); err != nil {
			return jobs.Next{}, err
		}
		return jobs.Next{Step: ClaimOld}, nil
	}

	return s.settleMoney(ctx, p, t, sold, money)
}

// soldOrders is what the core has sold to a purchase, as it is now, and what the buyer must pay for it in all.
// [Sale.sold] builds it. Variables of this type are called sold.
type soldOrders struct {
	orders []*client.Order
	of     map[*Line][]*client.Order // the same orders, grouped by their lines
	places int                       // the valid tickets; for a deleted event, its lines on the bill
	total  int64                     // the cost, including fees, and whatever stays due for ended tickets
	fees   int64                     // the part of the total that is fees per order
	bill   Bill
	never  []Part       // the parts without an order, such as events of a season that were cancelled before the sale
	cards  []codes.Code // the valid gift cards among the places
	over   []string     // events that the core has forgotten, since they are long over
	kinds  eventKinds
	money  *pay.Payment // the payment before anything was captured or refunded; nil = it was not read

	keptFeeOf       string // the event whose fee stays due for the other lines; "" = there is none
	hasCardInDoubt  bool   // the bill may still charge a cancelled gift card whose event is deleted
	hasDeletedEvent bool   // a part in never was deleted with its event, so it is unknown whether it was sold
}

// sold reads the purchase's orders, and the orders that were split off from them. This buyer pays for those too,
// whoever owns them.
func (s *Sale) sold(ctx context.Context, p *Purchase) (*soldOrders, error) {
	k, err := readEventKinds(ctx, s.Store)
	if err != nil {
		return nil, err
	}

	all := &soldOrders{kinds: k, of: map[*Line][]*client.Order{}}
	for _, l := range p.Lines {
		for _, part := range l.Parts() {
			if err := s.addPart(ctx, p, l, part, all); err != nil {
				return nil, err
			}
		}
	}

	// Add what is still due although no order shows it: for orders that a recovery has lost, and for a fee that several
	// lines share. The VAT comes last, since it needs the whole bill.
	if err := s.addLost(ctx, p, all); err != nil {
		return nil, err
	}
	if err := s.addSharedFee(ctx, p, all); err != nil {
		return nil, err
	}
	if err := s.addVAT(ctx, all.bill, p.Bill); err != nil {
		return nil, err
	}
	return all, nil
}

// addPart reads the orders of one part of a line, and adds them to all. A part without an order is listed in all.never.
// For gift cards it also ends the cards whose tickets are cancelled (giftcard_sold.go).
func (s *Sale) addPart(ctx context.Context, p *Purchase, l *Line, part Part, all *soldOrders) error {
	paysForCards := p.Payer == "" && all.kinds.isGiftCard(part.Event)

	family, err := s.family(ctx, p, l, part)
	isDeleted := client.CodeOf(err) == client.CodeUnknownEvent
	switch {
	case isDeleted && p.SoldAt == 0:
		// The stored bill is still the cart's, and does not tell what was sold.
		all.never = append(all.never, part)
		all.hasDeletedEvent = true
	case isDeleted:
		// Deleting an event must not refund it, so the stored bill stands in. It is empty if all was returned.
		bill := p.Bill
		isInDoubt := false
		if paysForCards {
			if bill, isInDoubt, err = s.lessReturnedToCards(ctx, p, part.Event); err != nil {
				return err
			}
		}
		all.hasCardInDoubt = all.hasCardInDoubt || isInDoubt
		all.remember(bill, part.Event)
	case err != nil:
		return err
	case len(family) == 0:
		all.never = append(all.never, part)
	default:
		all.add(family)
		all.of[l] = append(all.of[l], family...)
		if paysForCards {
			return s.noteGiftCards(p, all, family)
		}
	}
	return nil
}

// remember takes the cost of a deleted event from the stored bill, since the core no longer has its orders. The bill
// has no lines for the event if all its tickets were returned.
func (s *soldOrders) remember(bill Bill, event string) {
	if s.bill.hasEvent(event) { // several parts are of one event
		return
	}

	s.over = append(s.over, event)
	for i := range bill {
		if l := &bill[i]; l.Event == event {
			s.bill.add(l)
			s.total += l.Quantity * l.Price
			s.places++ // counts lines of the bill, not their quantities
		}
	}
}

// family reads first, which is an order of the line l, and all orders that were split off from it, as by a transfer or
// for new barcodes. Those split-off orders that the purchase still owns are added to p.Reissued.
//
// If a seat map has held the places, the core knows their buyer by the seat map's name for it. In the returned orders,
// the purchase's ID replaces that name.
func (s *Sale) family(ctx context.Context, p *Purchase, l *Line, first Part) (orders []*client.Order, err error) {
	seen := map[Part]bool{}
	heldAs := "" // the owner's name in the core, if it is not the purchase's ID
	// left is the queue of the orders that are still to be read.
	for left := []Part{first}; len(left) > 0; {
		next := left[0]
		left = left[1:]
		if seen[next] || p.HasLost(next) {
			continue
		}
		seen[next] = true

		o, err := s.readOrder(ctx, p, next)
		// Before the sale an order may be missing. After it, that is an error, since it must not cause a refund.
		if client.CodeOf(err) == client.CodeUnknownOrder && p.SoldAt == 0 {
			continue
		}
		if err != nil {
			return nil, err
		}

		// A line may name a stranger's order. The purchase must neither pay for that order nor own it.
		if next == first && p.SoldAt == 0 && !p.hasOrdered(o) {
			return nil, nil
		}
		if err := checkHistory(o); err != nil {
			return nil, err
		}

		// Learn the seat map's name for the buyer from the first order, and replace it in each order that has it.
		if next == first && o.Reference == p.ID && o.Buyer != p.ID {
			heldAs = o.Buyer
		}
		if heldAs != "" && o.Buyer == heldAs {
			o.Buyer = p.ID
			p.hasOtherNames = true
		}
		if next != first && o.Buyer == p.ID && !p.IsReissued(next.Event, next.Hold) {
			p.Reissued = append(p.Reissued, NewOrder{next, l.ID})
		}

		// A removed ticket that names an order was split off into that order, which is read later.
		orders = append(orders, o)
		for i := range o.Removed {
			if other := o.Removed[i].Order; other != "" {
				left = append(left, Part{Event: next.Event, Hold: other})
			}
		}
	}
	return orders, nil
}

// add adds a family of orders to the sums and the bill. A family pays its fees per order once, and they stay due for as
// long as any of its tickets is valid. But the core drops them when the order that has them loses its last ticket, even
// if split-off orders still have tickets. So add charges such dropped fees again, as kept fees.
//
// For example, an order has two tickets for 30 each, and a fee of 2. The buyer passes one ticket on, and then returns
// the other. The core's orders now cost 0 and 30, but the buyer must pay 32.
func (s *soldOrders) add(family []*client.Order) {
	places := 0
	isFeeCharged := false
	var givenBack Bill // the fees per order that the core has dropped: their Amount is 0, and Each has their price
	for _, o := range family {
		places += len(o.Places)
		s.total += o.Total
		s.bill.addPlaces(o.Event, o.Places)
		s.bill.addFees(o.Event, o.Fees)

		for _, fee := range o.Fees {
			if fee.Per == "order" && fee.Amount > 0 {
				isFeeCharged = true
				s.fees += fee.Amount
			} else if fee.Per == "order" && fee.Each > 0 && !wasPassedOn(o) {
				givenBack = append(givenBack, BillLine{Event: o.Event, Quantity: 1, Price: fee.Each, Kept: true, IsFee: true})
			}
		}
	}

	s.orders = append(s.orders, family...)
	s.places += places

	// The dropped fees are due only if a ticket is left, and no order of the family charges a fee per order.
	if places == 0 || isFeeCharged {
		return
	}
	for i := range givenBack {
		s.bill.add(&givenBack[i])
		s.total += givenBack[i].Price
		s.fees += givenBack[i].Price
	}
}

// wasPassedOn reports whether another order got the last ticket of this one, and with it the fee.
func wasPassedOn(o *client.Order) bool {
	return len(o.Removed) > 0 && o.Removed[len(o.Removed)-1].Order != ""
}

// unpaid returns why the provider's payment cannot pay for an order that was never settled. It returns "" if the
// payment can, or if none is needed.
func unpaid(p *Purchase, sold *soldOrders, money *pay.Payment) string {
	left := p.leftOf(sold.total)
	switch {
	case !p.mayBeUndone() || p.IsPaidToStaff() || left <= 0 || money.State == pay.Paid:
		return ""
	case money.State != pay.Authorised || p.isSettledByHand:
		return ReasonPaymentLost
	case left > money.Amount:
		return ReasonPriceChanged
	}
	return ""
}

// capture takes total from a payment that the provider has reserved (Authorised), and returns the payment's new state.
// It cancels the payment instead if nothing is to pay, or if the buyer has not paid (Open). A payment in any other
// state stays as it is, so a later settling captures nothing.
func (s *Sale) capture(
	ctx context.Context, p *Purchase, t *jobs.Task, money *pay.Payment, total int64,
) (*pay.Payment, error) {
	switch {
	case money.State == pay.Authorised && total > 0:
		return s.providerOf(p).Capture(ctx, p.key(t, "capture"), money, total)
	case money.State == pay.Authorised || money.State == pay.Open:
		cancelled := *money
		cancelled.State = pay.Cancelled
		if err := s.providerOf(p).Cancel(ctx, p.key(t, "cancel"), money); err != nil {
			return nil, err
		}
		return &cancelled, nil
	}
	return money, nil
}

// finish returns the result of a settling. It writes nothing itself. The worker runs its two functions in one
// transaction: next.Update stores the sums in the purchase's row, and next.Write stores the tickets and all that
// depends on them, such as gift cards and the buyer's mail.
func (s *Sale) finish(ctx context.Context, p *Purchase, sold *soldOrders, l *ledger) jobs.Next {
	// The first settling decides whether the purchase is sold or has failed.
	next := jobs.Next{Step: jobs.Done}
	soldAt := p.SoldAt
	switch {
	case soldAt > 0: // it stays sold, even if all its tickets were returned
	case sold.places > 0:
		soldAt = jobs.Now()
		p.leaveOut(sold.never)
	default:
		next.Step = jobs.Failed
	}

	// The writes below run after this step has returned, when its context has ended.
	ctx = context.WithoutCancel(ctx)
	money := l.money
	moves := p.followMoves(sold)
	_, feesKept := sold.bill.kept()
	sums := []any{ // the values $8 to $24 of the update below
		money.Captured, money.Refunded, soldAt,
		asJSON{sold.bill},
		feesKept, p.Event, p.Hold,
		asJSON{p.Lines},
		l.owed(), unfunded(money), l.outstanding, money.ChargedBack, strings.Join(money.Marks, " "),
		asJSON{p.Reissued},
		p.dates(), cmp.Or(methodOf(money), p.Method), cmp.Or(money.RefundUntilMillis, p.RefundUntil),
	}

	// The row is stale if an order has changed while this step ran: see settleAgain. next.Update reads that mark for
	// next.Write. It also locks the row, so the mark cannot change until the transaction ends.
	//
	// Two columns are computed in SQL. If the first line's event changes, cart_event keeps the former one. And doubted
	// is cleared if the purchase was unsold so far, whether it is now sold or fails.
	var isStale bool
	next.Update = func(tx *sql.Tx, step ...any) (sql.Result, error) {
		err := tx.QueryRow(`update purchases set `+jobs.StepColumns+`, captured = $8, refunded = $9, sold_at = $10,
			bill = $11, fees_kept = $12, event = $13, hold = $14, lines = $15, owed = $16, unfunded = $17,
			outstanding = $18, charged_back = $19, marks = $20, reissued = $21, dates = $22, method = $23, refund_until = $24,
			cart_event = case event when $13 then cart_event else event end,
			doubted = case sold_at when 0 then 0 else doubted end
			where purchase = $1 and `+jobs.IfClaimed+` returning stale = 1`, append(step, sums...)...).Scan(&isStale)

		// The query returns no row if another worker has claimed the purchase. Package jobs expects a count of changed
		// rows, so it gets 0 then, and otherwise 1.
		return driver.RowsAffected(store.Bit(err == nil)), store.Optional(err)
	}

	// p still has the sums from before this step, and the writes compare them with the new sums. The orders are written
	// first, since the buyer's answers to questions are moved according to the tickets in the copy.
	next.Write = func(tx *sql.Tx) error {
		err := errors.Join(
			p.writeOrders(ctx, tx, sold.orders),
			salesdb.CountKept(ctx, tx, sold.bill.keptSince(p.Bill)),
			s.renameAnswers(ctx, tx, p, moves),
			s.settleAnswers(ctx, tx, p),
			p.settleCode(tx, sold),
			s.endEntry(tx, p, soldAt),
			s.issueGiftCards(tx, p, sold),
			s.noteRefunds(tx, p, l),
			notifyBuyer(tx, p, sold, l),
			p.affectOthers(ctx, tx, p.SoldAt == 0 && soldAt > 0), // is this its first sale?
		)
		if err != nil {
			return err
		}

		if !isStale {
			return nil
		}
		return p.repeatIfStale(tx)
	}
	return next
}

// repeatIfStale schedules another settling if the purchase's order was changed meanwhile.
func (p *Purchase) repeatIfStale(tx *sql.Tx) error {
	_, err := tx.Exec(`update purchases set stale = 0, step = $2, due = case busy when 0 then $3 else due end
		where purchase = $1 and stale = 1`, p.ID, Settle, jobs.Now())
	return err
}

// affectOthers does nothing unless isSold, which says that this settling has sold the purchase for the first time.
// After an exchange, it wakes the old purchase and the one that gave the credit, if they wait to be settled. After a
// transfer, it has the payer's purchase settled again.
func (p *Purchase) affectOthers(ctx context.Context, tx *sql.Tx, isSold bool) error {
	switch {
	case isSold && p.Request.Instead != "":
		_, err := tx.Exec(`update purchases set due = $3 where purchase in ($1, $4) and step = $2 and busy = 0`,
			p.Request.Instead, Settle, jobs.Now(), p.CreditFrom())
		return err
	case isSold && p.Payer != "":
		return settleAgain(ctx, tx, p.Payer, p.Payer) // its buyer is told that the tickets were taken
	}
	return nil
}
