//go:build peers

package reports_test

import (
	"context"
	"flag"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/i18n"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

var sold = flag.Int("sold", 20_000, "orders that reports are read over")

// generated are two years of a large seller: 2,500 orders of two tickets for each event, half of them in the first two
// hours, the others in the 90 days until the event begins. Reports over years read sums only, so only the events and
// purchases of the last weeks have rows of their own.
var generated = []string{
	`insert into events (event, revision, chart, name, starts_at, currency, state)
		select 'tour-' || n / 10 || ':' || n, 1, 'hall', 'Event ' || n, now() - (n % 730) * interval '1 day', 'CHF', 'on_sale'
		from generate_series(0, (ORDERS - 1) / 2500) n`,
	`create unlogged table drawn as select n, 'tour-' || n / 25000 || ':' || n / 2500 as event,
			now() - (n / 2500 % 730) * interval '1 day' - random() * random() * interval '90 days' * (n % 2)
				- (1 - n % 2) * (interval '90 days' - random() * interval '2 hours') as at
		from generate_series(0, ORDERS - 1) n`,
	`insert into sales_totals
		select event, floor(extract(epoch from at) / 900) * 900 as quarter, 1 + n % 5 as category,
			(array['adult', 'child', 'senior'])[1 + n % 3] as ticket_type, 'open',
			to_timestamp(floor(extract(epoch from at) / 900) * 900), 2 * count(*), 10000 * count(*), 198 * count(*), 0, 0, 0
		from drawn group by event, quarter, category, ticket_type order by quarter`,
	`insert into sales_totals
		select event, floor(extract(epoch from at) / 900) * 900 as quarter, '', '', '',
			to_timestamp(floor(extract(epoch from at) / 900) * 900), 0, 0, 350 * count(*), 0, 0, 0
		from drawn group by event, quarter order by quarter`,
	`insert into orders (event, order_id, buyer, reference, state, confirmed_at, fees, counted)
		select event, lpad(n::text, 26, '0'), 'b' || n, 'p' || n, 'confirmed', at, 350, 1
		from drawn join events using (event) where starts_at > now() - interval '28 days'`,
	`insert into tickets (event, order_id, ticket, kind, place, category, ticket_type, price, fees, sold_at, counted)
		select event, order_id, order_id || '-' || seat, 'seat', 'A-' || seat, '1', 'adult', 5000, 99, confirmed_at, 1
		from orders, generate_series(1, 2) seat`,
	`insert into admissions select event, order_id, ticket, 'N1', sold_at from tickets where right(order_id, 1) != '7'`,
	`insert into purchases (purchase, step, created, event, request, places, payment, sold_at, reason)
		select 'p' || n || '-' || try, 'done', extract(epoch from at) * 1000, event, '{}', '[]', 'cs', try, 'not_paid'
		from drawn, generate_series(0, n % 2) try where at > now() - interval '28 days'`,
	`drop table drawn`,
	`vacuum analyze`,
}

// Reports over many orders answer in time: from the sums for each quarter of an hour.
func TestReportsOverManyOrders(t *testing.T) {
	s := storetest.Open(t, storetest.Postgres(t))
	for _, query := range generated {
		began := time.Now()
		query = strings.ReplaceAll(query, "ORDERS", strconv.Itoa(*sold))
		if _, err := s.Exec(query); err != nil {
			t.Fatal(err)
		}
		t.Logf("%v: %.60s", time.Since(began).Round(time.Millisecond), query)
	}
	b := &reports.Books{Store: s, Zone: zone(t, "Europe/Zurich"), Names: keyNames{}}
	years := &reports.Query{From: time.Now().AddDate(-3, 0, 0), Until: time.Now()}
	weeks := &reports.Query{From: time.Now().AddDate(0, 0, -28), Until: time.Now()}
	pivot := func(rows, columns string) func(context.Context, *reports.Query) (*reports.Table, error) {
		return func(ctx context.Context, q *reports.Query) (*reports.Table, error) {
			return b.Pivot(ctx, q, reports.Choice{Rows: rows, Columns: columns, Measure: "takings"})
		}
	}
	for _, r := range []struct {
		name string
		read func(context.Context, *reports.Query) (*reports.Table, error)
		over *reports.Query
	}{
		{"sales by day, three years", b.Sales, years},
		{"settlement of all events, three years", b.Settlement, years},
		{"takings by hour and ticket type, three years", pivot("hour", "type"), years},
		{"takings by group and ticket type, three years", pivot("group", "type"), years},
		{"takings by category and ticket type, three years", pivot("category", "type"), years},
		{"sales by day, four weeks", b.Sales, weeks},
		{"where buyers give up, four weeks", b.GivingUp, weeks},
		{"no-shows, four weeks", b.NoShows, weeks},
	} {
		for range 2 { // the second time it is in memory
			began := time.Now()
			table, err := r.read(t.Context(), r.over)
			if err != nil || len(table.Rows) == 0 {
				t.Fatalf("%s: %v", r.name, err)
			}
			t.Logf("%v: %s, %d rows", time.Since(began).Round(time.Millisecond), r.name, len(table.Rows))
		}
	}
}

// journalOfYears has two years of purchases by card, with four rows each: tickets, fee, payment and the provider's fee.
// Every tenth purchase has a payment at a till, too.
var journalOfYears = []string{
	`insert into postings (subject, entry, kind, debit, credit, event, rate, currency, amount, vat, at)
		select beginning || upper(substr(md5(n::text), 1, 26)), 1, kind, debit, credit,
			case kind when 'sale' then 'tour-' || n / 25000 || ':' || n / 2500 else '' end,
			case kind when 'sale' then 260 + n % 2 * 550 else 0 end, 'CHF', amount, vat,
			1700000000000 + 63072000000 * n / ORDERS
		from generate_series(0, ORDERS - 1) n, (values
			('', 'sale', 'buyers', 'tickets', 10000, 253), ('', 'sale', 'buyers', 'fees', 350, 9),
			('', 'payment', 'provider', 'buyers', 10350, 0), ('provider/txn_', 'fee', 'provider_fees', 'provider', 330, 0)
		) as four (beginning, kind, debit, credit, amount, vat) order by n`,
	`insert into payments (payment, purchase, at, booked, means, amount, currency, till)
		select 'p' || n || '/000', 'p' || n, at, at, 'cash', 5000, 'CHF', 'Till ' || n / 10 % 4
		from generate_series(0, ORDERS - 1, 10) n, lateral (select 1700000000000 + 63072000000 * n / ORDERS) as t (at)`,
	`vacuum analyze`,
}

// Run with -v -sold 1000000, this measures how long the balances over a million purchases take.
func TestBalancesOverManyPurchases(t *testing.T) {
	s := storetest.Open(t, storetest.Postgres(t))
	for _, query := range journalOfYears {
		if _, err := s.Exec(strings.ReplaceAll(query, "ORDERS", strconv.Itoa(*sold))); err != nil {
			t.Fatal(err)
		}
	}
	b := &reports.Books{Store: s, Zone: time.UTC}
	for range 8 { // from the sixth time on, PostgreSQL may use another plan
		began := time.Now()
		table, err := b.Balances(t.Context(), &reports.Query{Until: time.Now()})
		t.Logf("%v: balances over %d purchases", time.Since(began).Round(time.Millisecond), *sold)
		want := "provider,Payment provider,,," + i18n.Decimal(int64(*sold)*(10350-330), "CHF") + ",0.00"
		if got := csvOf(t, table, err); !strings.Contains(got, want) {
			t.Fatalf("%s, want %s", got, want)
		}
	}
}
