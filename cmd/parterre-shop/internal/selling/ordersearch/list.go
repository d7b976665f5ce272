package ordersearch

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/scope"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
)

// State is what an order still waits for.
type State string

// The states by which the list can be filtered.
const (
	AnyState State = ""
	Reserved State = "reserved"
	Unpaid   State = "unpaid" // it waits for its link, for a bank, or for money that its buyer owes
)

// Filter chooses orders. Carts, purchases that came to nothing and imports that were taken back are no orders.
type Filter struct {
	Events scope.Names // must include all events of an order
	Event  string      // "" = any
	State  State

	SinceMillis, BeforeMillis int64 // 0 = no limit
}

// Listed is an order with its time: when it was sold, or else when it was begun.
type Listed struct {
	*sale.Purchase
	AtMillis int64
}

const (
	// maxChecked ends a page early if so many orders were read, since most had events outside the filter.
	maxChecked = 400
	// maxCandidates leaves room for the orders that share the millisecond in which a page ends.
	maxCandidates = maxChecked + 200
)

// List returns the newest [MaxFound] orders, and those of the same millisecond as the last. It also returns the
// BeforeMillis of the next page, or 0 if there is none.
func List(ctx context.Context, s *sale.Sale, f Filter) (page []Listed, nextMillis int64, _ error) {
	all, err := f.candidates(ctx, s.Store)
	if err != nil {
		return nil, 0, err
	}
	for i, c := range all {
		if (len(page) >= MaxFound || i >= maxChecked) && c.atMillis < all[i-1].atMillis {
			return page, all[i-1].atMillis, nil
		}
		p, err := s.Find(ctx, c.id)
		if err != nil {
			return nil, 0, err
		}
		if f.Events.Covers(p.Events()) {
			page = append(page, Listed{p, c.atMillis})
		}
	}
	return page, 0, nil
}

// candidate is an order whose first event is among the filter's events.
type candidate struct {
	id       string
	atMillis int64
}

// orderTime is the time of a row p of purchases. No index has it, so a database uses the index of the other conditions.
const orderTime = `case p.sold_at when 0 then p.created else p.sold_at end`

// awaitsProvider matches an order that waits for its link or for a bank. A buyer who is paying online has no order yet.
const awaitsProvider = `p.due is not null and (p.step = 'arriving' or p.step = 'pay' and p.request like '%"staff":true%')`

// isTakenBack is [sale.Purchase.IsTakenBack] for a listed order. As a subquery it reads only the rows that meet the
// other conditions.
const isTakenBack = `(select t.request from purchases t where t.purchase = listed.purchase) like '%"taken_back":true%'`

// candidates returns the newest orders first. Each kind of order is read through its own index.
func (f *Filter) candidates(ctx context.Context, s *store.Store) (all []candidate, err error) {
	add := func(found []candidate, failure error) { all, err = append(all, found...), cmp.Or(err, failure) }
	if f.State != Unpaid {
		add(f.waiting(ctx, s, sale.IsReservedSQL))
	}
	if f.State != Reserved {
		add(f.waiting(ctx, s, awaitsProvider))
	}
	switch {
	case f.State == Unpaid:
		add(f.waiting(ctx, s, `p.outstanding > 0 and p.step != 'failed'`))
	case f.State == AnyState && f.Event != "":
		add(f.read(ctx, s, `select p.purchase, `+orderTime+` as at, p.event
			from (select distinct buyer from orders where event = $4) buyers cross join purchases p
			where p.purchase = buyers.buyer and p.sold_at != 0`, f.Event))
	case f.State == AnyState:
		add(f.read(ctx, s, `select purchase, sold_at as at, event from purchases where sold_at != 0`))
	}
	slices.SortFunc(all, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(b.atMillis, a.atMillis), cmp.Compare(a.id, b.id))
	})
	return slices.Compact(all), err
}

// waiting reads the orders that meet the condition of a partial index.
func (f *Filter) waiting(ctx context.Context, s *store.Store, condition string) ([]candidate, error) {
	return f.read(ctx, s, `select p.purchase, `+orderTime+` as at, p.event from purchases p
		where `+condition+` and ($4 = '' or `+sale.HasDate(`$4`)+`)`, f.Event)
}

// read returns the newest rows of a query that are within the filter's time and events. Its values begin at $4.
func (f *Filter) read(ctx context.Context, s *store.Store, query string, values ...any) ([]candidate, error) {
	values = append([]any{f.SinceMillis, cmp.Or(f.BeforeMillis, math.MaxInt64), maxCandidates}, values...)
	inScope := `event = ''` // no event has that name
	if f.Events.IsAll() {
		inScope = `true`
	}
	for _, name := range f.Events {
		beginning, isOpen := strings.CutSuffix(name, "*")
		values = append(values, beginning)
		value := `$` + strconv.Itoa(len(values))
		if isOpen {
			inScope += ` or substr(event, 1, length(` + value + `)) = ` + value
		} else {
			inScope += ` or event = ` + value
		}
	}
	return store.All(s.Rows(ctx, `select purchase, at from (`+query+`) listed
		where at >= $1 and at < $2 and (`+inScope+`) and not (`+isTakenBack+`) order by at desc limit $3`, values...),
		func(c *candidate) []any { return []any{&c.id, &c.atMillis} })
}
