package sale

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/httpapi/client"
)

// restoreSale gives a purchase its orders that the database has not seen sold, and returns the function that writes it.
// A purchase that lacks some of its orders was stopped half-way, or the cluster has lost or deleted them.
func (r *Recovery) restoreSale(ctx context.Context, p *Purchase, kept *record) (func(*sql.Tx) error, error) {
	isComplete, canConfirm := r.restoreLines(p, kept)
	var found sold
	for _, part := range p.Parts() {
		found.add(r.ordersOf[p.ID].family(part))
		if r.sale.BeforeSale != nil && r.events[part.Event] != nil {
			if err := r.sale.BeforeSale(ctx, part.Event); err != nil {
				return nil, err
			}
		}
	}
	first := &client.Order{CreatedAt: time.UnixMilli(r.began)}
	if len(found.orders) > 0 {
		first = found.orders[0]
	}
	soldAt, step, reason, doubted := *cmp.Or(first.ConfirmedAt, &first.CreatedAt), Settle, "", int64(0)
	isOld := time.UnixMilli(r.began).Sub(soldAt) > 24*time.Hour
	deleted := r.lineOfDeleted(p, kept, isOld)
	lacksLines := !canConfirm && found.places > 0 && slices.Contains(kept.Lines, nil) // the record was shortened
	if deleted == nil && lacksLines && time.UnixMilli(r.began).Sub(soldAt) > 30*24*time.Hour {
		deleted = p.Lines[0] // stands for the retired events, which nothing names
	}
	hasDeleted := !isComplete && kept.Doubted == 0 && deleted != nil
	mayBeSold := isComplete || isOld && lacksLines && !p.HasProvider() // else its payment tells: see keepsWhatIsLeft
	switch {
	case kept.IsSold, p.isSwapped, p.Payer != "", kept.Reason == "" && (hasDeleted || mayBeSold && kept.Exchange == nil):
		p.SoldAt = soldAt.UnixMilli()
	case kept.Reason != "" || found.places == 0 || !isComplete && !canConfirm:
		step, reason, doubted = Undo, cmp.Or(kept.Reason, client.CodeHoldExpired), r.began
	case !isComplete:
		step, doubted = Confirm, r.began
	}
	var tell func(*sql.Tx) error
	if p.SoldAt > 0 && !isComplete {
		p.lost = slices.DeleteFunc(p.Parts(), func(part Part) bool { return r.ordersOf[p.ID][part] != nil })
		if tell = p.doubt(cmp.Or(kept.Doubted, r.began), whySeats); hasDeleted {
			p.Bill = append(p.Bill, r.billOfDeleted(p, kept, deleted.Event, found.total)...)
			tell = r.tell(p, "deleted", whyDeleted)
		}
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
func (r *Recovery) lineOfDeleted(p *Purchase, kept *record, isOld bool) *Line {
	for _, l := range p.Lines {
		isShort := slices.ContainsFunc(kept.Lines, func(d *recordedLine) bool {
			return d != nil && cmp.Or(d.ID, d.Hold) == l.ID && len(l.Season.Others) < d.Others
		})
		first := r.ordersOf[p.ID][Part{l.Event, l.Hold}]
		if r.events[l.Event] == nil && (isOld || !r.IsClusterOlder) || isShort && first != nil &&
			(l.Season.Hold != "" || isOld && len(first.Places) > 0 || kept.IsSold && !r.IsClusterOlder) {
			return l
		}
	}
	return nil
}

// billOfDeleted returns one sum for the orders of deleted events, so that their money is not refunded. It counts for an
// event. The other orders cost a total now.
func (r *Recovery) billOfDeleted(p *Purchase, kept *record, event string, total int64) Bill {
	rest := kept.Amount
	for _, part := range p.Parts() {
		if o := r.ordersOf[p.ID][part]; o != nil {
			rest -= withBack(o, func(gone client.RemovedPlace) bool { return gone.Why != WhyChanged }).Total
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

// withBack returns an order as it was before it lost some places.
func withBack(o *client.Order, isBack func(client.RemovedPlace) bool) *client.Order {
	before := *o
	before.Places, before.Fees = slices.Clone(o.Places), slices.Clone(o.Fees)
	for _, gone := range o.Removed {
		if isBack(gone) {
			before.Places = append(before.Places, gone.Place)
		}
	}
	for i := range before.Fees {
		before.Fees[i].Amount = before.Fees[i].Each
	}
	return without(&before, func(client.Place) bool { return false }) // works the sums out
}

// hasSkipped reports whether cancelled events explain the dates that the sale of a group lacks. A later record no
// longer counts those.
func (r *Recovery) hasSkipped(d *recordedLine, orders []*client.Order, kept *record) bool {
	if d.Group == "" || len(orders) == 0 || kept.IsSold {
		return false
	}
	group, _, _ := strings.Cut(d.Event, ":")
	dates := len(orders)
	for key, e := range r.events {
		if e.State == stateCancelled && strings.HasPrefix(key, group+":") &&
			!slices.ContainsFunc(orders, func(o *client.Order) bool { return o.Event == key }) {
			dates++
		}
	}
	return dates > d.Others && r.events[d.Event] != nil
}

// restoreLines gives a purchase the lines of its record. It reports whether the cluster has all their orders, and
// whether all their holds are known.
func (r *Recovery) restoreLines(p *Purchase, kept *record) (isComplete, canConfirm bool) {
	described, orders := r.sortOrders(kept)
	var lines []*Line
	p.Bill = nil
	missing, canConfirm := 0, true
	for i, d := range described {
		if i >= len(kept.Lines) {
			missing--
		}
		if d == nil {
			missing, canConfirm = missing+1, false
			continue
		}
		if lacks := 1 + d.Others - len(orders[i]); lacks > 0 && !r.hasSkipped(d, orders[i], kept) {
			missing, canConfirm = missing+lacks, canConfirm && d.Others == 0
		}
		l := d.line(orders[i])
		if known := p.Line(l.ID); known != nil && known.Hold == l.Hold { // it has the code and the greeting, too
			known.Season.Hold, known.Season.Others, known.NoFee = l.Season.Hold, l.Season.Others, l.NoFee
			known.IsNew, known.IsLeaving, known.Places = false, false, known.atListPrices(l.Places)
			l = known
		}
		lines, p.Bill = append(lines, l), append(p.Bill, d.rates(l)...)
	}
	p.Lines = lines
	p.arrange()
	return missing <= 0, canConfirm
}

// sortOrders returns the lines of a record and the orders of each, by date. An order without a record that no line
// names gets a further line.
func (r *Recovery) sortOrders(kept *record) (lines []*recordedLine, orders map[int][]*client.Order) {
	lines, orders = slices.Clone(kept.Lines), map[int][]*client.Order{}
	for _, o := range slices.SortedFunc(maps.Values(r.ordersOf[kept.Purchase].roots()), func(a, b *client.Order) int {
		return cmp.Or(cmp.Compare(startOf(r.events[a.Event].StartsAt), startOf(r.events[b.Event].StartsAt)),
			strings.Compare(a.Event, b.Event), strings.Compare(a.Order, b.Order))
	}) {
		own, _ := readRecord(r.sale.Store.Keys, o.Metadata) // findRecords has read it
		line := &recordedLine{Event: o.Event, Hold: o.Order}
		if own != nil {
			line = own.Lines[own.Own]
		}
		at := slices.IndexFunc(lines, func(l *recordedLine) bool {
			return l != nil && (l.Hold == o.Order || l.Hold == line.Hold || l.Group != "" && l.Group == line.Group)
		})
		switch {
		case at >= 0:
		case own == nil && (kept.IsSold || kept.Payer != ""):
			at, lines = len(lines), append(lines, line)
		case own != nil && own.Own < len(lines) && lines[own.Own] == nil && (len(o.Places) > 0 || own.Round == kept.Round):
			at, lines[own.Own] = own.Own, line
		default: // an earlier round has undone it
			continue
		}
		orders[at] = append(orders[at], o)
	}
	return lines, orders
}

// rates returns a bill without quantities, from which settling takes the line's rates of VAT.
func (d *recordedLine) rates(l *Line) (bill Bill) {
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
func (d *recordedLine) line(orders []*client.Order) *Line {
	l := &Line{ID: cmp.Or(d.ID, d.Hold), Event: d.Event, Hold: d.Hold, IsExtra: d.IsExtra, NoFee: d.NoFee}
	if l.Season.Hold = d.Group; d.Season != nil {
		l.Choice.Season = &SeasonRequest{ID: d.Season[0], Group: d.Season[1], Type: d.Season[2]}
	}
	for i, o := range orders {
		if l.Total += o.Total; i == 0 {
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
