package reports

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/httpapi/client"
)

// takings are what was sold and given back.
type takings struct {
	cells    []any // what they are about
	currency string

	sold, prices, fees, returned, pricesReturned, feesReturned int64
}

func (t *takings) givenBack() Money { return Money(t.pricesReturned + t.feesReturned) }
func (t *takings) total() Money     { return Money(t.prices+t.fees) - t.givenBack() }

func (b *Books) takings(ctx context.Context, q *Query, by ...*Dimension) (all []takings, err error) {
	lines, err := b.sum(ctx, q, []string{
		"tickets_sold", "prices", "fees", "tickets_returned", "prices_returned", "fees_returned",
	}, by...)
	if err != nil {
		return nil, err
	}

	for _, l := range lines {
		s := l.sums
		all = append(all, takings{l.cells, l.currency, s[0], s[1], s[2], s[3], s[4], s[5]})
	}
	return all, nil
}

// Sales returns the takings of each day. A refund counts on the day when it is made, so a closed day never changes.
func (b *Books) Sales(ctx context.Context, q *Query) (*Table, error) {
	lines, err := b.takings(ctx, q, dimension("day"))
	if err != nil {
		return nil, err
	}

	t := &Table{
		Columns: labels("Day", "Takings", "Tickets sold", "Prices", "Fees", "Tickets returned", "Given back"), Drawn: 1,
	}
	for i := range lines {
		s := &lines[i]
		t.Rows = append(t.Rows, Row{s.currency, []any{
			s.cells[0], s.total(), s.sold, Money(s.prices), Money(s.fees), s.returned, s.givenBack(),
		}})
	}

	return t, errors.Join(b.noteGiftCards(ctx, q, t), b.noteOwed(ctx, q, t), b.noteImported(ctx, q, t))
}

// noteImported adds to a table's note how much of its takings the old system has taken.
func (b *Books) noteImported(ctx context.Context, q *Query, t *Table) error {
	which, args := q.Condition("event", q.period())
	sums := map[string]int64{}
	for scan := range b.Store.Rows(ctx, `select currency, cast(-sum(amount) as bigint) from postings
		where kind = 'imported' and event != '' and at >= $1 and at < $2 and `+which+` group by currency`, args...) {
		var currency string
		var sum int64
		if err := scan(&currency, &sum); err != nil {
			return err
		}
		sums[currency] = sum
	}
	t.noteSums("Tickets from the old system count on the day of their import, though they were paid before: %s.", sums)
	return nil
}

// Settlement returns what each event took, and what of it is the organiser's: the prices of tickets that were not
// returned. Of a single event it shows categories and ticket types.
func (b *Books) Settlement(ctx context.Context, q *Query) (*Table, error) {
	by := []*Dimension{dimension("event")}
	if q.single() {
		by = []*Dimension{dimension("category"), dimension("type")}
	}

	t := &Table{}
	t.note("Fees are what customers paid besides the prices. They stay with the shop.")
	for _, d := range by {
		t.Columns = append(t.Columns, d.Name)
	}
	t.Columns = append(t.Columns,
		labels("Tickets", "Prices", "Fees", "Given back", "Takings", "Owed to the organiser")...)

	lines, err := b.takings(ctx, q, by...)
	if err != nil {
		return nil, err
	}
	for i := range lines {
		s := &lines[i]
		t.Rows = append(t.Rows, Row{s.currency, append(s.cells, s.sold-s.returned, Money(s.prices), Money(s.fees),
			s.givenBack(), s.total(), Money(s.prices-s.pricesReturned))})
	}

	return t, errors.Join(b.noteGiftCards(ctx, q, t), b.noteOwed(ctx, q, t), b.noteChargedBack(ctx, q, t),
		b.noteImported(ctx, q, t))
}

// Refunds returns the tickets that were returned or cancelled.
func (b *Books) Refunds(ctx context.Context, q *Query) (*Table, error) {
	t := &Table{Columns: labels("Event", "Tickets sold", "Returned", "Share", "Prices given back", "Fees given back")}
	t.note("Tickets that were exchanged or transferred are not among those returned.")

	all := *q
	all.withGiftCards = true
	exchanged, err := b.exchanged(ctx, q)
	if err != nil {
		return nil, err
	}
	lines, err := b.takings(ctx, &all, &Dimension{column: "event", cell: func(key string) any { return key }})
	if err != nil {
		return nil, err
	}

	for i := range lines {
		s := &lines[i]
		event := fmt.Sprint(s.cells[0])
		x := exchanged[event]
		s.returned -= x.returned
		s.pricesReturned -= x.pricesReturned
		s.feesReturned -= x.feesReturned
		if s.returned > 0 {
			t.Rows = append(t.Rows, Row{s.currency, []any{
				b.Names.Event(event), s.sold, s.returned, share(s.returned, s.sold), Money(s.pricesReturned),
				Money(s.feesReturned),
			}})
		}
	}

	return t, b.noteOwed(ctx, q, t)
}

// exchanged returns what exchanges have cancelled in the period, by event. The cluster counts that as returned.
func (b *Books) exchanged(ctx context.Context, q *Query) (map[string]takings, error) {
	all := map[string]takings{}
	for scan := range b.Store.Rows(ctx, `select event, cast(sum(tickets) as bigint), cast(sum(prices) as bigint),
		cast(sum(fees) as bigint) from exchanges where at > 0 and at >= $1 and at < $2 group by event`,
		q.From.UnixMilli(), q.Until.UnixMilli()) {
		var event string
		var t takings
		if err := scan(&event, &t.returned, &t.pricesReturned, &t.feesReturned); err != nil {
			return nil, err
		}
		all[event] = t
	}
	return all, nil
}

// NoShows returns the unused tickets of the events that began in the period.
func (b *Books) NoShows(ctx context.Context, q *Query) (*Table, error) {
	t := &Table{Columns: labels("Event", "Tickets", "Came", "Did not come", "Share")}
	t.note("Events at which no ticket was scanned are left out.")
	condition, args := q.Condition("e.event", []any{q.From.UTC(), q.Until.UTC()})
	query := `select e.event, count(*), count(a.ticket) from events e
		join tickets t on t.event = e.event and t.cancelled_at is null
		left join admissions a on a.event = t.event and a.order_id = t.order_id and a.ticket = t.ticket
		where e.starts_at >= $1 and e.starts_at < $2 and ` + condition + `
		group by e.event, e.starts_at having count(a.ticket) > 0 order by e.starts_at, e.event`
	for scan := range b.Store.Rows(ctx, query, args...) {
		var event string
		var tickets, came int64
		if err := scan(&event, &tickets, &came); err != nil {
			return nil, err
		}
		absent := tickets - came
		t.Rows = append(t.Rows, Row{"", []any{b.Names.Event(event), tickets, came, absent, share(absent, tickets)}})
	}
	return t, nil
}

// ends are how purchases end, in the order in which buyers come to them.
var ends = []struct {
	key  string
	name i18n.Label
}{
	{"places", "Before they had places"},
	{"cart", "With places in the cart"},
	{"payment", "On the payment page"},
	{"open", "Not over yet"},
	{"bought", "Bought"},
}

// GivingUp returns how far buyers came who began a purchase in the time. Imported orders do not count.
func (b *Books) GivingUp(ctx context.Context, q *Query) (*Table, error) {
	t := &Table{Columns: labels("Where they stopped", "Why", "Purchases", "Share")}
	condition, args := q.ofAnyDate([]any{q.From.UnixMilli(), q.Until.UnixMilli()})
	found, all := map[string][]Row{}, int64(0)
	query := `select case when sold_at > 0 then 'bought' when due is not null then 'open'
			when places = '' and (lines = '' or currency = '') then 'places'
			when payment = '' then 'cart' else 'payment' end as ended,
		case when sold_at > 0 then '' else reason end as why, count(*) as purchases
		from purchases p where created >= $1 and created < $2 and payer = '' and joined = ''
			and request not like '%"old":{%' and ` + condition + `
		group by ended, why order by purchases desc`
	for scan := range b.Store.Rows(ctx, query, args...) {
		var end, reason string
		var purchases int64
		if err := scan(&end, &reason, &purchases); err != nil {
			return nil, err
		}
		if reason != "" {
			reason = b.Names.Why(reason)
		}
		found[end] = append(found[end], Row{"", []any{"", reason, purchases, ""}})
		all += purchases
	}
	for _, end := range ends {
		for _, row := range found[end.key] {
			row.Cells[0], row.Cells[3] = end.name, share(row.Cells[2].(int64), all)
			t.Rows = append(t.Rows, row)
		}
	}
	return t, nil
}

const (
	maxEvents  = 200
	openPlaces = "open" // those in no allotment
)

// allottedSales are what an event sold from each allotment, less what was returned.
type allottedSales struct {
	event, currency string
	isDeleted       bool
	sold            map[string]Sum
}

// Allotments returns the places that are free and held in each allotment according to the cluster, and all places ever
// sold from it.
func (b *Books) Allotments(ctx context.Context, core *client.Client, q *Query) (*Table, error) {
	t := &Table{Columns: labels("Event", "Allotment", "Free", "Held", "Sold", "Takings")}
	t.note("Sold and revenue are without what was returned. Fees that are paid once for an order are in no allotment. " +
		"What is sold after an allotment’s release counts as open.")
	events, err := b.allottedSales(ctx, q)
	if err != nil {
		return nil, err
	}
	live := slices.DeleteFunc(slices.Clone(events), func(e allottedSales) bool { return e.isDeleted })
	if len(live) > maxEvents {
		return nil, fmt.Errorf("%w: %d events", ErrTooMuch, len(live))
	}
	for i := range events {
		var left []client.Allotment
		if !events[i].isDeleted {
			list, err := core.Allotments(ctx, events[i].event)
			if err == nil {
				left = list.Allotments
			} else if client.CodeOf(err) != client.CodeUnknownEvent { // else it was deleted a moment ago
				return nil, err
			}
		}
		t.Rows = append(t.Rows, events[i].rows(b.Names, left)...)
	}
	return t, nil
}

// allottedSales reads the sales by allotment for the query's events.
func (b *Books) allottedSales(ctx context.Context, q *Query) (events []allottedSales, err error) {
	condition, args := q.Condition("e.event", nil)
	query := `select e.event, e.currency, e.state = 'deleted', coalesce(s.allotment, ''),
		cast(coalesce(sum(s.tickets_sold - s.tickets_returned), 0) as bigint),
		cast(coalesce(sum(s.prices + s.fees - s.prices_returned - s.fees_returned), 0) as bigint)
		from events e left join sales_totals s on s.event = e.event and s.category != ''
		where ` + condition + `
		group by e.event, e.currency, e.state, s.allotment order by e.event`
	for scan := range b.Store.Rows(ctx, query, args...) {
		var event, currency, allotment string
		var part Sum
		var isDeleted bool
		if err := scan(&event, &currency, &isDeleted, &allotment, &part.Places, &part.Money); err != nil {
			return nil, err
		}
		if n := len(events); n == 0 || events[n-1].event != event {
			events = append(events, allottedSales{event, currency, isDeleted, map[string]Sum{}})
		}
		if part != (Sum{}) {
			events[len(events)-1].sold[allotment] = part
		}
	}
	return events, nil
}

// rows returns an event's rows. An event that never had an allotment has no rows.
func (e *allottedSales) rows(titles Names, allotments []client.Allotment) (rows []Row) {
	left := map[string][]any{}
	for _, a := range allotments {
		sold, hasSold := e.sold[a.Allotment]
		if hasSold || a.Free+a.Held > 0 {
			left[a.Allotment] = []any{int64(a.Free), int64(a.Held)}
			e.sold[a.Allotment] = sold // it has a line, too
		}
	}
	names := slices.Sorted(maps.Keys(e.sold))
	if !slices.ContainsFunc(names, func(name string) bool { return name != "" && name != openPlaces }) {
		return nil
	}
	for _, name := range names {
		cells := append([]any{titles.Event(e.event), nameOr(name, notKnown)}, left[name]...)
		if left[name] == nil {
			cells = append(cells, "", "")
		}
		rows = append(rows, Row{e.currency, append(cells, e.sold[name].Places, Money(e.sold[name].Money))})
	}
	return rows
}
