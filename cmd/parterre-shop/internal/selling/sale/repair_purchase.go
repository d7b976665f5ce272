package sale

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/record"
	"github.com/parterre/parterre/httpapi/client"
)

// This file writes a purchase's row again after the database was restored from a backup, which lacks the purchase or
// has an older state of it. The sources are the purchase's orders in the cluster, and its record. A record is the
// summary of a purchase that the shop stores in those orders. In the functions below, kept is the newest record, left
// is all that the cluster has of the purchase (its Remains), and p is the row.
//
// Package recovery calls RestorePurchase, which copies the record's values into the row. If the row is not sold yet,
// restoreSale also rebuilds the lines, and chooses the step with which the purchase goes on. RestoreMoney later adds
// payments and invoices. None of them moves money: that is left to the purchase's own steps.
//
// The hard case is an order that the record names, and the cluster lacks. There are three possible causes:
//
//   - The sale was stopped half-way. It is then completed or undone.
//   - The cluster was restored, too, and has lost the order. The purchase is then "doubted": a case keeps all its money
//     where it is, until staff have settled that case. Fields of that name have the time when the doubt began, or 0.
//   - The order was deleted with its event. The bill then gets one sum for it, so that it is not refunded.
//
// A record has little room, so that of a large purchase may be "shortened": it has nil in place of some lines. A season
// is a subscription, which is one line with an order at each of several events, its dates.

// Remains is what the cluster has of a purchase that the database lacks, or has in an older state.
type Remains struct {
	Record     *record.Record
	Orders     OrderSet
	Lines      []FoundLine
	IsComplete bool // the cluster has the orders of all lines
	CanConfirm bool // the holds of all lines are known
	// Events has the cluster's events. IsClusterOlder says that the cluster was restored from a backup, or is the wrong
	// one. Together they tell an order that is lost from one that was deleted with its event.
	Events         map[string]*client.Event
	IsClusterOlder bool
}

// FoundLine is a line of a record, with the orders that the cluster has of it, the earliest date first.
type FoundLine struct {
	*record.Line
	Orders []*client.Order
}

// actionRestored is in the history of each purchase that a recovery has restored, also in release 0.4.0.
const actionRestored = i18n.Label("Restored in a recovery")

// RestorePurchase writes the row of a purchase from what the cluster has of it.
//
// Each record has a serial number, and the row stores the number that it has reached (p.recorded). Here the row gets
// -1, and so counts as older than its record until [Repair.RestoreMoney] has run. A recovery that is interrupted in
// between therefore finds the purchase again.
func (r *Repair) RestorePurchase(ctx context.Context, left *Remains) error {
	s := r.sale
	kept := left.Record

	// If the database lacks the purchase, p is empty but for its ID.
	p, err := s.Find(ctx, kept.Purchase)
	if store.Optional(err) != nil {
		return err
	}
	who, err := s.BuyerOf(p)
	if err != nil {
		return err
	}

	// The backup may be older than an event that sells gift cards or takes donations. Settling needs to know its kind.
	for event, kind := range kept.Kinds {
		if r.kinds[event] == "" {
			r.kinds[event] = shows.Kind(kind)
			if err := (shows.Show{Kind: r.kinds[event]}).Save(s.Store, event, shows.KindColumn); err != nil {
				return err
			}
		}
	}

	// The function collects writes, and makes them in one transaction at its end. The first three depend on the row as
	// the backup has it, so they are chosen before p takes the record's values.
	var writes []func(*sql.Tx) error

	// An imported order that the backup lacks has lost its buyer's name and its old barcodes, so staff must import it
	// again. Imported reservations (ReserveUntil is not 0) are reported elsewhere.
	if p.SoldAt == 0 && kept.Import != "" && kept.Old != nil && kept.Old.ReserveUntil == 0 {
		writes = append(writes, askToImportAgain)
	}

	// The backup has this exchange in the middle of cancelling its old tickets, with the old purchase halted. That
	// purchase goes on without a wait, and restoreExchange halts it again if need be.
	if p.Step == Swap {
		const waitMillis = 0
		writes = append(writes, p.releaseOld(waitMillis))
	}

	// Remove the mail address if the buyer may have corrected it since the backup, which begins a new edition, or may
	// have typed another one at a new checkout. A stranger may have the old address, so it must get no tickets.
	hasOtherPayment := p.Payment != kept.Payment && p.Step != Open
	isRowOlder := p.recorded < kept.Serial
	hasCheckedOutAgain := BeforeConfirm.Has(p.Step) && (hasOtherPayment || isRowOlder)
	if (p.Edition != kept.Edition || hasCheckedOutAgain) && who.Mail != "" {
		writes = append(writes, r.openCase(p, "address", whyAddress),
			func(tx *sql.Tx) error { return s.writePerson(tx, p.ID, Person{Name: who.Name}) })
	}

	// From here on, p has the record's values. A row that is not sold gets its lines and its step from the orders. A
	// sold row keeps its lines, and is only settled again, unless it is halted and waits for its exchange.
	p.takeValuesOf(kept)
	switch {
	case p.SoldAt == 0:
		write, err := r.restoreSale(ctx, p, left)
		if err != nil {
			return err
		}
		writes = append(writes, write)
	case p.Step != Halted:
		writes = append(writes, p.restart(Settle))
	}

	// Restore the seats that a subscriber may renew, the import, and a doubt from an earlier recovery.
	writeRegular := p.restoreRegular(left)
	writes = append(writes, writeRegular, p.set(`imported = $2`, kept.Import))
	if p.Import != "" && kept.Import == "" { // the import was taken back since
		writes = append(writes, s.forgetImport(p))
	}
	if kept.LacksRegular {
		writes = append(writes, r.openCase(p, "regular", whyRegular))
	}
	if kept.Doubted > 0 {
		writes = append(writes, p.doubt(kept.Doubted, whySeats))
	}

	// Only a settled case says that staff have settled a purchase by hand. Without it, the shop would move that money
	// again.
	if kept.IsSettledByHand && !p.isSettledByHand {
		const noDetail, byNobody = "", ""
		c := p.newCase(CaseStuck, CaseRestored, p.Amount, noDetail)
		writes = append(writes, c.open, func(tx *sql.Tx) error { _, err := c.settle(tx, byNobody, nil); return err })
	}

	// Note the recovery in the order's history.
	if p.recorded >= 0 { // else an interrupted recovery has added this entry
		writes = append(writes, func(tx *sql.Tx) error {
			return s.History().Add(tx, p.ID, &orderhistory.Action{What: actionRestored})
		})
	}

	// The purchase needs an invoice, and has none yet. Settling will write it without the buyer's address.
	if p.Billing != "" && len(kept.Invoices) == 0 && who.Mail == "" {
		writes = append(writes, r.openCase(p, "invoice", whyInvoice))
	}

	// Write the other columns. restoreChange, which resumes a refund that was under way, must come after that: it
	// replaces the step and the column cancelling.
	row := p.set(`recorded = -1, round = $2, language = $3, payment = $4,
		provider = $5, amount = $6, request = $7, billing = $8, edition = $9, old_codes = $10, worth = $11, credit = $12,
		swapped = $13, pay_until = $14, due_for = $15, cancelling = ''`,
		max(p.round, kept.Round), p.Language, p.Payment, kept.Provider,
		p.Amount, asJSON{&p.Request}, p.Billing, kept.Edition, kept.OldCodes, p.Worth, p.Credit, store.Bit(p.isSwapped),
		kept.PayUntil, kept.DueFor,
	)
	writes = append(writes, row, r.restoreChange(p, kept.Change))
	return s.Store.Tx(store.InOrder(writes...))
}

// takeValuesOf sets those fields of a purchase from its record that the rest of the repair reads.
func (p *Purchase) takeValuesOf(kept *record.Record) {
	p.Language = kept.Language
	p.Payer = kept.Payer
	p.Payment = kept.Payment
	p.Amount = kept.Amount
	p.Currency = kept.Currency
	p.Billing = kept.Billing
	p.Request.ByStaff = kept.ByStaff
	p.Request.Entry = kept.Entry
	p.Request.Old = kept.Old

	if x := kept.Exchange; x != nil {
		p.Request.Instead = x.Instead
		p.Request.InsteadEdition = x.Edition
		p.Request.Exchanged = x.Key
		p.Request.PaidBy = x.PaidBy
		p.Worth = x.Worth
		p.Credit = x.Credit
		p.isSwapped = x.IsSwapped
	}
}

// restoreSale rebuilds a purchase that the database has not seen sold. It gives p its lines, and returns the function
// that writes them, with the step at which the purchase goes on:
//
//   - Settle, if it was sold. If orders are missing, staff also get a case.
//   - Settle, but not as sold, if it is an exchange that has all its orders, and has yet to cancel its old tickets.
//   - Confirm, if only some of its holds have become orders, and the other holds are known.
//   - Undo, if it was failing already, has no ticket left, or cannot be completed.
//
// With Confirm and Undo, the purchase is doubted.
func (r *Repair) restoreSale(ctx context.Context, p *Purchase, left *Remains) (func(*sql.Tx) error, error) {
	kept := left.Record
	p.restoreLines(left.Lines)
	if kept.KeptFeeOf != "" { // settling finds its amount in the order
		p.Bill = append(p.Bill, BillLine{Event: kept.KeptFeeOf, Kept: true, IsFee: true})
	}

	// Collect the orders that the cluster has, with those that were split off from them. found sums up their places and
	// their prices.
	var found soldOrders
	for _, part := range p.Parts() {
		found.add(left.Orders.Family(part))
		if left.Events[part.Event] != nil {
			if err := r.sale.Audience.BeforeSale(ctx, part.Event); err != nil {
				return nil, err
			}
		}
	}

	// The first order tells when the purchase was sold, and so how old it is.
	first := &client.Order{CreatedAt: time.UnixMilli(r.Began)} // stands in if no order is left
	if len(found.orders) > 0 {
		first = found.orders[0]
	}
	soldAt := *cmp.Or(first.ConfirmedAt, &first.CreatedAt)
	age := time.UnixMilli(r.Began).Sub(soldAt)
	isOld := age > 24*time.Hour // too old for a restored cluster to have lost it

	// Find out whether the missing orders were deleted with their events. A shortened record does not name all its
	// events. Then the age decides, since an event can be deleted (retired) 30 days after its end.
	deleted := left.lineOfDeleted(p, isOld)
	lacksLines := !left.CanConfirm && found.places > 0 && slices.Contains(kept.Lines, nil) // the record was shortened
	if deleted == nil && lacksLines && age > 30*24*time.Hour {
		deleted = p.Lines[0] // stands for the retired events, which nothing names
	}
	hasDeleted := !left.IsComplete && kept.Doubted == 0 && deleted != nil

	// Find out whether the purchase was sold. It certainly was if the record says so, if its exchange has cancelled the
	// old tickets, or if its tickets came by a transfer (Payer). But the record that the step Confirm sends does not
	// say so yet, and then the orders must tell. If some of them are missing and there is an online payment, that
	// payment tells later: see keepsWhatIsLeft.
	isKnownAsSold := kept.IsSold || p.isSwapped || p.Payer != ""
	mayBeSold := left.IsComplete || (isOld && lacksLines && !p.HasProvider())
	looksSold := kept.Reason == "" && (hasDeleted || (mayBeSold && kept.Exchange == nil))

	// Choose the step.
	step := Settle
	var reason string
	var doubted int64
	switch {
	case isKnownAsSold || looksSold:
		p.SoldAt = soldAt.UnixMilli()
	case kept.Reason != "" || found.places == 0 || (!left.IsComplete && !left.CanConfirm): // it cannot be completed
		step = Undo
		reason = cmp.Or(kept.Reason, client.CodeHoldExpired)
		doubted = r.Began
	case !left.IsComplete: // it was stopped half-way, and the holds of its other lines are known
		step = Confirm
		doubted = r.Began
	}

	// Choose who is told of a sold purchase: staff if orders are missing, and else the buyer.
	var notify func(*sql.Tx) error // nil = nobody is told
	switch {
	case p.SoldAt == 0: // it is not sold yet, so its further steps send the mails and open the cases
	case !left.IsComplete:
		p.lost = slices.DeleteFunc(p.Parts(), func(part Part) bool { return left.Orders[part] != nil })
		notify = p.doubt(cmp.Or(kept.Doubted, r.Began), whySeats)
		if hasDeleted {
			p.Bill = append(p.Bill, left.billOfDeleted(p, deleted.Event, found.total)...)
			notify = r.openCase(p, "deleted", whyDeleted)
		}
	case p.IsPaidBefore(): // an import sends no mail
		notify = p.set(`told = $2`, asJSON{notifiedState{IsAll: true}})
	case p.sealed.mail != nil && !p.HidesCodes(): // its mail may never have left
		notify = func(tx *sql.Tx) error { return AddMail(tx, p.mailName(&found), p.ID, MailTickets) }
	}

	// insert leaves a row of the backup as it is, so the later statements write all that matters.
	return store.InOrder(
		func(tx *sql.Tx) error { _, err := insert(tx, p, step); return err },
		p.writeLines,
		p.restart(step),
		p.set(`created = $2, sold_at = $3, reason = $4, doubted = $5, lost = $6, bill = $7, joined = '', refused = ''`,
			cmp.Or(p.Created, first.CreatedAt.UnixMilli()), p.SoldAt, reason, doubted, asJSON{p.lost}, asJSON{p.Bill}),
		func(tx *sql.Tx) error { return r.sale.endEntry(tx, p, p.SoldAt) },
		notify,
	), nil
}

// lineOfDeleted returns a line that lacks orders because their events were deleted, or nil. isOld says that the sale is
// too old for a restored cluster to have lost it.
func (left *Remains) lineOfDeleted(p *Purchase, isOld bool) *Line {
	kept := left.Record
	for _, l := range p.Lines {
		// The line's own event may be missing. A restored cluster lacks only what is recent, so in any other case the
		// event was deleted.
		if left.Events[l.Event] == nil && (isOld || !left.IsClusterOlder) {
			return l
		}

		// Otherwise only a season can have deleted events. It lacks dates if the record counts more further dates
		// (d.Others) than orders were found for.
		lacksDates := slices.ContainsFunc(kept.Lines, func(d *record.Line) bool {
			return d != nil && cmp.Or(d.ID, d.Hold) == l.ID && len(l.Season.Others) < d.Others
		})
		first := left.Orders[Part{l.Event, l.Hold}]
		if !lacksDates || first == nil {
			continue
		}

		// The missing dates were deleted if the season was sold whole. A season that has one hold for a group of events
		// (Season.Hold) always was, since the core confirms that hold in one step.
		wasSoldWhole := l.Season.Hold != "" || (isOld && len(first.Places) > 0) || (kept.IsSold && !left.IsClusterOlder)
		if wasSoldWhole {
			return l
		}
	}
	return nil
}

// billOfDeleted returns a bill with one sum for the orders of deleted events, so that their money is not refunded. The
// sum is billed under the given event. total is what the other orders cost now.
//
// Say the buyer paid 90, and the orders that are left were sold for 60. The sum is 30, even if those orders have lost
// tickets since.
func (left *Remains) billOfDeleted(p *Purchase, event string, total int64) Bill {
	kept := left.Record

	// The sum is what was paid, less what the other orders cost when they were sold. For that, withBack puts their
	// cancelled and transferred tickets back, and riseOf is what later changes of ticket types have added.
	rest := kept.Amount
	for _, part := range p.Parts() {
		if o := left.Orders[part]; o != nil {
			asSold := withBack(o, func(gone client.RemovedPlace) bool { return gone.Why != WhyChanged })
			rest -= asSold.Total - riseOf(o)
		}
	}

	// Invoices are the better source, since they know of returns. The sum is then all that was invoiced, less total.
	if len(kept.Invoices) > 0 {
		rest = -total
		for _, i := range kept.Invoices {
			rest += i.Total
		}
	}
	if rest <= 0 {
		return nil
	}

	// The sum takes the event's last rate of VAT. That is the rate of a category, since categories come after fees.
	sum := BillLine{Event: event, Category: restoredSum, Quantity: 1, Price: rest}
	for _, l := range p.Bill {
		if l.Event == event {
			sum.VAT, _ = p.Bill.rateOf(&l)
		}
	}
	return Bill{sum}
}

// restoreLines gives a purchase the lines of its record. It replaces the bill with one that has only rates of VAT.
func (p *Purchase) restoreLines(found []FoundLine) {
	var lines []*Line
	p.Bill = nil
	for _, d := range found {
		l := d.line(p.IsPaidBefore())

		// The backup's line is kept if it has the same hold, since only that line has the promo code and the greeting.
		// It takes over what the record and the orders know better.
		if known := p.Line(l.ID); known != nil && known.Hold == l.Hold {
			known.Places = known.atListPrices(l.Places)
			known.Season.Hold = l.Season.Hold
			known.Season.Others = l.Season.Others
			known.NoFee = l.NoFee
			known.IsNew = false
			known.IsLeaving = false
			known.Evenings = l.Evenings
			known.Regular = l.Regular
			l = known
		}

		lines = append(lines, l)
		p.Bill = append(p.Bill, d.rates(l)...)
	}

	p.Lines = lines
	p.arrange()
}

// restoreRegular gives subscriptions the seats that their buyers may renew (the regular seats) from the record, and
// returns the function that writes them.
func (p *Purchase) restoreRegular(left *Remains) func(*sql.Tx) error {
	for _, d := range left.Lines {
		// A line that the newest record lacks comes from an older record, that of the sale. The backup may know more
		// than that one, so its seats stay if it has any.
		isNewest := slices.Contains(left.Record.Lines, d.Line)
		if l := p.Line(cmp.Or(d.ID, d.Hold)); l != nil && d.Seats != nil && (isNewest || l.Regular == nil) {
			l.Regular = d.Seats
		}
	}
	return p.set(`lines = $2`, asJSON{p.Lines})
}

// rates returns a bill without quantities, from which settling takes the line's rates of VAT.
func (d FoundLine) rates(l *Line) (bill Bill) {
	for _, event := range l.Events() {
		for _, rate := range d.Rates {
			if cmp.Or(rate.Event, event) == event {
				bill = append(bill, BillLine{Event: event, Category: rate.Category, VAT: rate.VAT})
			}
		}
	}
	return bill
}

// line returns the line of a purchase that a record's line and its orders describe.
func (d FoundLine) line(isImported bool) *Line {
	l := &Line{ID: cmp.Or(d.ID, d.Hold), Event: d.Event, Hold: d.Hold, IsExtra: d.IsExtra, NoFee: d.NoFee}
	l.Season.Hold = d.Group
	if d.Season != nil && d.Seats == nil { // the record names no seats to renew, so they are guessed from the orders
		l.Regular = l.soldSeatsIn(d.Orders)
	}
	l.With = d.With
	l.IsBeside = d.IsBeside
	l.Evenings = eveningsAt(d.Evenings)
	if d.Season != nil {
		// The three texts are in the order in which Line.recorded writes them.
		l.Choice.Season = &SeasonRequest{ID: d.Season[0], Group: d.Season[1], Type: d.Season[2]}
	}

	// The first order gives the line its event, its hold and its places. Any further order is another date of a season.
	for i, o := range d.Orders {
		if isImported { // a repeated import compares its file with what was sold
			o = withBack(o, func(gone client.RemovedPlace) bool { return gone.Why != WhyChanged })
		}
		l.Total += o.Total
		if i == 0 {
			l.Event = o.Event
			l.Hold = o.Order
			l.Places = merged(o.Places)
		} else {
			l.Season.Others = append(l.Season.Others, Part{o.Event, o.Order})
		}
		if season := l.Choice.Season; season != nil {
			season.Events = append(season.Events, strings.TrimPrefix(o.Event, season.Group+":"))
		}
	}
	return l
}
