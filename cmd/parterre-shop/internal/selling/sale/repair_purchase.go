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

// Remains is what the cluster has of a purchase that the database lacks, or has in an older state.
type Remains struct {
	Record     *record.Record
	Orders     OrderSet
	Lines      []FoundLine
	IsComplete bool // the cluster has the orders of all lines
	CanConfirm bool // the holds of all lines are known
	// The cluster's events and its age tell an order that is lost from one that was deleted with its event.
	Events         map[string]*client.Event
	IsClusterOlder bool
}

// FoundLine is a line of a record, with its orders by date.
type FoundLine struct {
	*record.Line
	Orders []*client.Order
}

// actionRestored is in the history of each purchase that a recovery has restored, also in release 0.4.0.
const actionRestored = i18n.Label("Restored in a recovery")

// RestorePurchase writes the row of a purchase. It stays behind its record until [Repair.RestoreMoney].
func (r *Repair) RestorePurchase(ctx context.Context, left *Remains) error {
	s, kept := r.sale, left.Record
	p, err := s.Find(ctx, kept.Purchase)
	if store.Optional(err) != nil {
		return err
	}
	who, err := s.BuyerOf(p)
	if err != nil {
		return err
	}
	for event, kind := range kept.Kinds {
		if r.kinds[event] == "" {
			r.kinds[event] = shows.Kind(kind)
			if err := (shows.Show{Kind: r.kinds[event]}).Save(s.Store, event, shows.KindColumn); err != nil {
				return err
			}
		}
	}
	var writes []func(*sql.Tx) error
	if p.SoldAt == 0 && kept.Import != "" && kept.Old != nil && kept.Old.ReserveUntil == 0 {
		writes = append(writes, askToImportAgain)
	}
	if p.Step == Swap { // restoreExchange halts it again if need be
		writes = append(writes, p.releaseOld(0))
	}
	hasCheckedOutAgain := BeforeConfirm.Has(p.Step) &&
		(p.Payment != kept.Payment && p.Step != Open || p.recorded < kept.Serial)
	if (p.Edition != kept.Edition || hasCheckedOutAgain) && who.Mail != "" { // a stranger may have that address
		writes = append(writes, r.openCase(p, "address", whyAddress),
			func(tx *sql.Tx) error { return s.writePerson(tx, p.ID, Person{Name: who.Name}) })
	}
	p.Language, p.Payer, p.Payment, p.Amount = kept.Language, kept.Payer, kept.Payment, kept.Amount
	p.Request.ByStaff, p.Request.Entry, p.Billing, p.Currency = kept.ByStaff, kept.Entry, kept.Billing, kept.Currency
	p.Request.Old = kept.Old
	if x := kept.Exchange; x != nil {
		p.Request.Instead, p.Request.InsteadEdition, p.Request.Exchanged = x.Instead, x.Edition, x.Key
		p.Request.PaidBy = x.PaidBy
		p.Worth, p.Credit, p.isSwapped = x.Worth, x.Credit, x.IsSwapped
	}
	switch {
	case p.SoldAt == 0:
		write, err := r.restoreSale(ctx, p, left)
		writes = append(writes, write)
		if err != nil {
			return err
		}
	case p.Step != Halted:
		writes = append(writes, p.restart(Settle))
	}
	writes = append(writes, p.restoreRegular(left), p.set(`imported = $2`, kept.Import))
	if p.Import != "" && kept.Import == "" {
		writes = append(writes, s.forgetImport(p))
	}
	if kept.LacksRegular {
		writes = append(writes, r.openCase(p, "regular", whyRegular))
	}
	if kept.Doubted > 0 {
		writes = append(writes, p.doubt(kept.Doubted, whySeats))
	}
	if kept.IsSettledByHand && !p.isSettledByHand {
		c := p.newCase(CaseStuck, CaseRestored, p.Amount, "")
		writes = append(writes, c.open, func(tx *sql.Tx) error { _, err := c.settle(tx, "", nil); return err })
	}
	if p.recorded >= 0 {
		writes = append(writes, func(tx *sql.Tx) error {
			return s.History().Add(tx, p.ID, &orderhistory.Action{What: actionRestored})
		})
	}
	if p.Billing != "" && len(kept.Invoices) == 0 && who.Mail == "" { // settling writes it without an address
		writes = append(writes, r.openCase(p, "invoice", whyInvoice))
	}
	return s.Store.Tx(store.InOrder(append(writes, p.set(`recorded = -1, round = $2, language = $3, payment = $4,
		provider = $5, amount = $6, request = $7, billing = $8, edition = $9, old_codes = $10, worth = $11, credit = $12,
		swapped = $13, pay_until = $14, due_for = $15, cancelling = ''`,
		max(p.round, kept.Round), p.Language, p.Payment, kept.Provider,
		p.Amount, asJSON{&p.Request}, p.Billing, kept.Edition, kept.OldCodes, p.Worth, p.Credit, store.Bit(p.isSwapped),
		kept.PayUntil, kept.DueFor,
	), r.restoreChange(p, kept.Change))...))
}

// restoreSale gives a purchase its orders that the database has not seen sold, and returns the function that writes it.
// A purchase that lacks some of its orders was stopped half-way, or the cluster has lost or deleted them.
func (r *Repair) restoreSale(ctx context.Context, p *Purchase, left *Remains) (func(*sql.Tx) error, error) {
	kept, isComplete, canConfirm := left.Record, left.IsComplete, left.CanConfirm
	p.restoreLines(left.Lines)
	if kept.KeptFeeOf != "" { // settling finds its amount in the order
		p.Bill = append(p.Bill, BillLine{Event: kept.KeptFeeOf, Kept: true, IsFee: true})
	}
	var found soldOrders
	for _, part := range p.Parts() {
		found.add(left.Orders.Family(part))
		if left.Events[part.Event] != nil {
			if err := r.sale.Audience.BeforeSale(ctx, part.Event); err != nil {
				return nil, err
			}
		}
	}
	first := &client.Order{CreatedAt: time.UnixMilli(r.Began)}
	if len(found.orders) > 0 {
		first = found.orders[0]
	}
	soldAt, step, reason, doubted := *cmp.Or(first.ConfirmedAt, &first.CreatedAt), Settle, "", int64(0)
	isOld := time.UnixMilli(r.Began).Sub(soldAt) > 24*time.Hour
	deleted := left.lineOfDeleted(p, isOld)
	lacksLines := !canConfirm && found.places > 0 && slices.Contains(kept.Lines, nil) // the record was shortened
	if deleted == nil && lacksLines && time.UnixMilli(r.Began).Sub(soldAt) > 30*24*time.Hour {
		deleted = p.Lines[0] // stands for the retired events, which nothing names
	}
	hasDeleted := !isComplete && kept.Doubted == 0 && deleted != nil
	mayBeSold := isComplete || isOld && lacksLines && !p.HasProvider() // else its payment tells: see keepsWhatIsLeft
	switch {
	case kept.IsSold, p.isSwapped, p.Payer != "", kept.Reason == "" && (hasDeleted || mayBeSold && kept.Exchange == nil):
		p.SoldAt = soldAt.UnixMilli()
	case kept.Reason != "" || found.places == 0 || !isComplete && !canConfirm:
		step, reason, doubted = Undo, cmp.Or(kept.Reason, client.CodeHoldExpired), r.Began
	case !isComplete:
		step, doubted = Confirm, r.Began
	}
	var tell func(*sql.Tx) error
	if p.SoldAt > 0 && !isComplete {
		p.lost = slices.DeleteFunc(p.Parts(), func(part Part) bool { return left.Orders[part] != nil })
		tell = p.doubt(cmp.Or(kept.Doubted, r.Began), whySeats)
		if hasDeleted {
			p.Bill = append(p.Bill, left.billOfDeleted(p, deleted.Event, found.total)...)
			tell = r.openCase(p, "deleted", whyDeleted)
		}
	} else if p.SoldAt > 0 && p.IsPaidBefore() { // an import sends no mail
		tell = p.set(`told = $2`, asJSON{notifiedState{IsAll: true}})
	} else if p.SoldAt > 0 && p.sealed.mail != nil && !p.HidesCodes() { // its mail may never have left
		tell = func(tx *sql.Tx) error { return AddMail(tx, p.mailName(&found), p.ID, MailTickets) }
	}
	return store.InOrder(func(tx *sql.Tx) error { _, err := insert(tx, p, step); return err },
		p.writeLines, p.restart(step),
		p.set(`created = $2, sold_at = $3, reason = $4, doubted = $5, lost = $6, bill = $7, joined = '', refused = ''`,
			cmp.Or(p.Created, first.CreatedAt.UnixMilli()), p.SoldAt, reason, doubted, asJSON{p.lost}, asJSON{p.Bill}),
		func(tx *sql.Tx) error { return r.sale.endEntry(tx, p, p.SoldAt) }, tell), nil
}

// lineOfDeleted returns a line that lacks orders because they went with their events, or nil. A group is sold in one
// step, and a restored cluster lacks only what is recent.
func (left *Remains) lineOfDeleted(p *Purchase, isOld bool) *Line {
	kept := left.Record
	for _, l := range p.Lines {
		isShort := slices.ContainsFunc(kept.Lines, func(d *record.Line) bool {
			return d != nil && cmp.Or(d.ID, d.Hold) == l.ID && len(l.Season.Others) < d.Others
		})
		first := left.Orders[Part{l.Event, l.Hold}]
		if left.Events[l.Event] == nil && (isOld || !left.IsClusterOlder) || isShort && first != nil &&
			(l.Season.Hold != "" || isOld && len(first.Places) > 0 || kept.IsSold && !left.IsClusterOlder) {
			return l
		}
	}
	return nil
}

// billOfDeleted returns one sum for the orders of deleted events, so that their money is not refunded. It counts for an
// event. The other orders cost a total now.
func (left *Remains) billOfDeleted(p *Purchase, event string, total int64) Bill {
	kept := left.Record
	rest := kept.Amount
	for _, part := range p.Parts() {
		if o := left.Orders[part]; o != nil {
			rest -= withBack(o, func(gone client.RemovedPlace) bool { return gone.Why != WhyChanged }).Total - riseOf(o)
		}
	}
	if len(kept.Invoices) > 0 { // they know of returns
		rest = -total
		for _, i := range kept.Invoices {
			rest += i.Total
		}
	}
	if rest <= 0 {
		return nil
	}
	sum := BillLine{Event: event, Category: restoredSum, Quantity: 1, Price: rest}
	for _, l := range p.Bill { // a category comes after the fees
		if l.Event == event {
			sum.VAT, _ = p.Bill.rateOf(&l)
		}
	}
	return Bill{sum}
}

// restoreLines gives a purchase the lines of its record.
func (p *Purchase) restoreLines(found []FoundLine) {
	var lines []*Line
	p.Bill = nil
	for _, d := range found {
		l := d.line(p.IsPaidBefore())
		if known := p.Line(l.ID); known != nil && known.Hold == l.Hold { // it has the code and the greeting, too
			known.Season.Hold, known.Season.Others, known.NoFee = l.Season.Hold, l.Season.Others, l.NoFee
			known.IsNew, known.IsLeaving, known.Places = false, false, known.atListPrices(l.Places)
			known.Evenings = l.Evenings
			known.Regular = l.Regular
			l = known
		}
		lines, p.Bill = append(lines, l), append(p.Bill, d.rates(l)...)
	}
	p.Lines = lines
	p.arrange()
}

// restoreRegular gives subscriptions the regular seats of their record, and returns the function that writes them.
func (p *Purchase) restoreRegular(left *Remains) func(*sql.Tx) error {
	for _, d := range left.Lines {
		isNewest := slices.Contains(left.Record.Lines, d.Line) // else it is from the sale, and the backup may know more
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

// line returns the line with its orders.
func (d FoundLine) line(isImported bool) *Line {
	l := &Line{ID: cmp.Or(d.ID, d.Hold), Event: d.Event, Hold: d.Hold, IsExtra: d.IsExtra, NoFee: d.NoFee}
	l.Season.Hold = d.Group
	if d.Season != nil && d.Seats == nil {
		l.Regular = l.soldSeatsIn(d.Orders)
	}
	l.With, l.IsBeside, l.Evenings = d.With, d.IsBeside, eveningsAt(d.Evenings)
	if d.Season != nil {
		l.Choice.Season = &SeasonRequest{ID: d.Season[0], Group: d.Season[1], Type: d.Season[2]}
	}
	for i, o := range d.Orders {
		if isImported { // a repeated import compares its file with what was sold
			o = withBack(o, func(gone client.RemovedPlace) bool { return gone.Why != WhyChanged })
		}
		l.Total += o.Total
		if i == 0 {
			l.Event, l.Hold, l.Places = o.Event, o.Order, merged(o.Places)
		} else {
			l.Season.Others = append(l.Season.Others, Part{o.Event, o.Order})
		}
		if season := l.Choice.Season; season != nil {
			season.Events = append(season.Events, strings.TrimPrefix(o.Event, season.Group+":"))
		}
	}
	return l
}
