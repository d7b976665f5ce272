package sale

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file rebuilds a purchase that the restored database has not seen sold, from its record and its orders in the
// cluster. The hard case is an order that the record names, and the cluster lacks. There are three possible causes:
//
//   - The sale was stopped half-way. It is then completed or undone.
//   - The cluster was restored, too, and has lost the order. The purchase is then "doubted": a case keeps all its money
//     where it is, until staff have settled that case.
//   - The order was deleted with its event. The bill then gets one sum for it, so that it is not refunded.
//
// A season is a subscription, which is one line with an order at each of several events, its dates.

const (
	// maxAgeOfLostOrder is the age above which a sale is too old for a restored cluster to have lost it.
	maxAgeOfLostOrder = 24 * time.Hour
	// minAgeOfDeletedEvent is how long after its end an event can be deleted (retired).
	minAgeOfDeletedEvent = 30 * 24 * time.Hour
)

// restoreSale gives p its lines, and returns the function that writes them, with the step at which the purchase goes
// on. An exchange that has all its orders, and has yet to cancel its old tickets, goes to the step Settle as unsold.
func (r *Repair) restoreSale(ctx context.Context, p *Purchase, remains *Remains) (func(*sql.Tx) error, error) {
	rec := remains.Record
	p.restoreLines(remains.Lines)
	if rec.KeptFeeOf != "" { // settling finds its amount in the order
		p.Bill = append(p.Bill, BillLine{Event: rec.KeptFeeOf, Kept: true, IsFee: true})
	}

	// As before any sale, the shop begins to watch the events, so that the buyer hears of their later changes.
	for _, part := range p.Parts() {
		if remains.Events[part.Event] == nil {
			continue
		}
		if err := r.sale.Audience.BeforeSale(ctx, part.Event); err != nil {
			return nil, err
		}
	}

	evidence := r.examineSale(p, remains)
	step := Settle
	var reason string
	var doubtedAt int64
	switch {
	case evidence.showsSold(p):
		p.SoldAt = evidence.soldAt.UnixMilli()
	case evidence.cannotBeCompleted():
		step = Undo
		reason = cmp.Or(rec.Reason, client.CodeHoldExpired)
		doubtedAt = r.Began
	case !remains.IsComplete: // it was stopped half-way, and the holds of its other lines are known
		step = Confirm
		doubtedAt = r.Began
	}
	report := r.reportRestoredSale(p, evidence) // it may change p.lost and p.Bill
	created := cmp.Or(p.Created, evidence.createdAt.UnixMilli())

	// insert leaves a row of the backup as it is, so the later statements write all that matters.
	return store.InOrder(
		func(tx *sql.Tx) error { _, err := insert(tx, p, step); return err },
		p.writeLines,
		p.restart(step),
		p.set(`created = $2, sold_at = $3, reason = $4, doubted = $5, lost = $6, bill = $7, joined = '', refused = ''`,
			created, p.SoldAt, reason, doubtedAt, asJSON{p.lost}, asJSON{p.Bill}),
		func(tx *sql.Tx) error { return r.sale.endEntry(tx, p, p.SoldAt) },
		report,
	), nil
}

// saleEvidence is what the cluster shows of a purchase's sale.
type saleEvidence struct {
	*Remains
	found             soldOrders    // the orders that the cluster has, with those that were split off from them
	createdAt, soldAt time.Time     // of the first of these orders; without one, the recovery's beginning stands in
	age               time.Duration // from soldAt to the recovery's beginning
	deletedLine       *Line         // a line that lacks orders because their events were deleted; nil = none does
}

// examineSale collects the evidence of a purchase that has got its lines.
func (r *Repair) examineSale(p *Purchase, remains *Remains) *saleEvidence {
	e := &saleEvidence{Remains: remains}
	for _, part := range p.Parts() {
		e.found.add(remains.Orders.Family(part))
	}

	began := time.UnixMilli(r.Began)
	first := &client.Order{CreatedAt: began}
	if len(e.found.orders) > 0 {
		first = e.found.orders[0]
	}
	e.createdAt = first.CreatedAt
	e.soldAt = *cmp.Or(first.ConfirmedAt, &first.CreatedAt)
	e.age = began.Sub(e.soldAt)

	e.deletedLine = e.findDeletedLine(p)
	return e
}

func (e *saleEvidence) isTooOldToBeLost() bool { return e.age > maxAgeOfLostOrder }

// hasUnknownLines reports whether the purchase has tickets, and also lines of which nothing is known. A record has
// little room, so that of a large purchase may have nil in place of some lines.
func (e *saleEvidence) hasUnknownLines() bool {
	return !e.CanConfirm && e.found.places > 0 && slices.Contains(e.Record.Lines, nil)
}

// findDeletedLine returns a line that lacks orders because their events were deleted, or nil.
func (e *saleEvidence) findDeletedLine(p *Purchase) *Line {
	if wasDoubted := e.Record.Doubted != 0; e.IsComplete || wasDoubted {
		return nil
	}
	if at := slices.IndexFunc(p.Lines, e.hasDeletedEvent); at >= 0 {
		return p.Lines[at]
	}

	// Nothing names the events of unknown lines. So the age decides, and the first line stands for them.
	if e.hasUnknownLines() && e.age > minAgeOfDeletedEvent {
		return p.Lines[0]
	}
	return nil
}

// hasDeletedEvent reports whether the event of a line was deleted, or one of the further dates of a season.
func (e *saleEvidence) hasDeletedEvent(l *Line) bool {
	// A restored cluster lacks only what is recent, so in any other case a missing event was deleted.
	if e.Events[l.Event] == nil && (e.isTooOldToBeLost() || !e.IsClusterOlder) {
		return true
	}

	return e.lacksDates(l) && e.wasSeasonSoldWhole(l)
}

// lacksDates reports whether the cluster has orders for fewer dates of a season than the record counts. In both, Others
// are the dates after the first.
func (e *saleEvidence) lacksDates(l *Line) bool {
	foundDates := len(l.Season.Others)
	return slices.ContainsFunc(e.Record.Lines, func(recorded *record.Line) bool {
		isThisLine := recorded != nil && cmp.Or(recorded.ID, recorded.Hold) == l.ID
		return isThisLine && foundDates < recorded.Others
	})
}

// wasSeasonSoldWhole reports whether a season once had an order at each date, and no restore has lost one.
func (e *saleEvidence) wasSeasonSoldWhole(l *Line) bool {
	firstOrder := e.Orders[Part{l.Event, l.Hold}]
	switch {
	case firstOrder == nil:
		return false
	case l.Season.Hold != "": // one hold for a group of events, which the core confirms in one step
		return true
	case e.isTooOldToBeLost() && len(firstOrder.Places) > 0: // half a sale would have been undone by now
		return true
	}
	return e.Record.IsSold && !e.IsClusterOlder
}

// showsSold reports whether the purchase was sold.
func (e *saleEvidence) showsSold(p *Purchase) bool {
	cameByTransfer := p.Payer != ""
	if e.Record.IsSold || p.isSwapped || cameByTransfer {
		return true
	}

	// The record that the step Confirm sends does not say "sold" yet, so the orders must tell.
	switch {
	case e.Record.Reason != "": // it was failing already
		return false
	case e.deletedLine != nil:
		return true
	case e.Record.Exchange != nil: // it has yet to cancel its old tickets
		return false
	case e.IsComplete:
		return true
	}

	// Orders are missing. If there is an online payment, that payment tells later: see keepsWhatIsLeft.
	return e.isTooOldToBeLost() && e.hasUnknownLines() && !p.HasProvider()
}

// cannotBeCompleted reports whether an unsold purchase was failing already, has no ticket left, or lacks both an order
// and the hold from which to make it.
func (e *saleEvidence) cannotBeCompleted() bool {
	return e.Record.Reason != "" || e.found.places == 0 || (!e.IsComplete && !e.CanConfirm)
}

// reportRestoredSale returns the write that tells of a sold purchase: staff if orders are missing, and else the buyer.
// It returns nil if nobody is to learn of it.
func (r *Repair) reportRestoredSale(p *Purchase, e *saleEvidence) func(*sql.Tx) error {
	switch {
	case p.SoldAt == 0: // its further steps send the mails and open the cases
		return nil
	case !e.IsComplete:
		return r.noteMissingOrders(p, e)
	case p.IsPaidBefore(): // an import sends no mail
		return p.set(`told = $2`, asJSON{notifiedState{IsAll: true}})
	case p.sealed.mail != nil && !p.HidesCodes(): // its mail may never have left
		return func(tx *sql.Tx) error { return AddMail(tx, p.mailName(&e.found), p.ID, MailTickets) }
	}
	return nil
}

// noteMissingOrders lists the missing orders in p.lost, and adds the deleted ones to p.Bill. It returns the write that
// opens a case about them.
func (r *Repair) noteMissingOrders(p *Purchase, e *saleEvidence) func(*sql.Tx) error {
	p.lost = slices.DeleteFunc(p.Parts(), func(part Part) bool { return e.Orders[part] != nil })
	if e.deletedLine == nil {
		return p.doubt(cmp.Or(e.Record.Doubted, r.Began), whySeats)
	}

	p.Bill = append(p.Bill, e.billOfDeleted(p)...)
	return r.openCase(p, "deleted", whyDeleted)
}

// billOfDeleted returns a bill with one sum for the orders of deleted events, so that their money is not refunded.
func (e *saleEvidence) billOfDeleted(p *Purchase) Bill {
	price := e.priceOfDeleted(p)
	if price <= 0 {
		return nil
	}

	// The sum takes the event's last rate of VAT. That is the rate of a category, since categories come after fees.
	sum := BillLine{Event: e.deletedLine.Event, Category: restoredSum, Quantity: 1, Price: price}
	for _, l := range p.Bill {
		if l.Event == sum.Event {
			sum.VAT, _ = p.Bill.rateOf(&l)
		}
	}
	return Bill{sum}
}

// priceOfDeleted returns what the orders of deleted events have cost.
func (e *saleEvidence) priceOfDeleted(p *Purchase) int64 {
	// Invoices are the best source, since they know of returns.
	if len(e.Record.Invoices) > 0 {
		var invoiced int64
		for _, i := range e.Record.Invoices {
			invoiced += i.Total
		}
		return invoiced - e.found.total
	}

	// Otherwise it is what was paid, less what the other orders cost when they were sold. If the buyer paid 90, and
	// those orders were sold for 60, it is 30, even if they have lost tickets since.
	price := e.Record.Amount
	for _, part := range p.Parts() {
		if o := e.Orders[part]; o != nil {
			price -= withAllSoldTickets(o).Total - riseOf(o) // riseOf is what changes of ticket types have added
		}
	}
	return price
}

// withAllSoldTickets returns a copy of an order that has its cancelled and transferred tickets again.
func withAllSoldTickets(o *client.Order) *client.Order {
	return withRestoredPlaces(o, func(removed client.RemovedPlace) bool { return removed.Why != WhyChanged })
}
