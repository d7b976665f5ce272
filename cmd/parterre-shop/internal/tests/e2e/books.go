package e2e

import (
	"fmt"
	"testing"
	"time"

	"github.com/parterre/parterre/actors/chart/venue"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// TypedDay is the layout in which staff type a day.
const TypedDay = "2 January 2006"

// ReportsOfJournal are the reports whose closed days never change.
var ReportsOfJournal = []string{"journal", "journal-by-day", "balances", "orders", "invoices", "payments"}

// Month is an office whose sales were made in a past month.
type Month struct {
	*Office
	Then      time.Time // of all its sales
	Day       string
	Anna, Ben *Buyer // ben disputes his payment later
	Rain      *Class
}

// MoneyPage lists the open items.
const MoneyPage = "/staff/money"

// SellInPastMonth opens a shop whose journal has the sales of a past month.
func SellInPastMonth(t *testing.T) *Month {
	o := OpenOffice(t)
	m := &Month{Office: o, Anna: NewBuyer(t).Buy(o.Street, "anna", "2"), Rain: o.Invoices("Rain", "4")}
	m.Ben = NewBuyer(t).Choose(o.Street, "1").PayBy("ben", fakestripe.Disputed).Sees("Your tickets")
	o.IsTill("Foyer")
	MakeCode(t, o.DB, &codes.Code{Kind: codes.GiftCard, Name: "PRESENT", Amount: 500, Currency: "CHF"})
	o.Holds("2")
	o.Enters("present")
	o.Press("Cash")
	o.AwaitSettled()
	o.AwaitCopy(t, shoptest.Event)
	o.Bank.Add(fakestripe.Transaction{Type: "stripe_fee", Category: "fee", Currency: "chf", Amount: -320})
	then := time.Now().AddDate(0, 0, -40).UTC()
	for _, move := range []string{`postings set at = $1`, `payments set at = $1, booked = $1`, `invoices set at = $1`} {
		Succeeds(t, o.DB.ExecTx(`update `+move, then.UnixMilli()))
	}
	m.Then, m.Day = then, then.Format(time.DateOnly)
	return m
}

// WriteBuyers writes that some people had tickets for events: always the same people.
func WriteBuyers(t *testing.T, db *store.Store, people int, events ...string) {
	t.Helper()
	for n := range people * len(events) {
		event, person := events[n/people], n%people
		insert := func(query string, value any) {
			_, err := db.Exec(query, fmt.Sprint(event, person), value)
			Succeeds(t, err)
		}
		insert(`insert into purchases (purchase, step, created, event, request, hold)
			values ($1, 'done', 1, $2, '{}', $1)`, event)
		insert(`insert into people (purchase, name, mail, mail_hash) values ($1, '', '', $2)`, fmt.Sprint(person))
		insert(`insert into orders (event, order_id, buyer, reference, state, confirmed_at)
			values ($2, $1, $1, $1, 'confirmed', '2026-01-01')`, event)
	}
}

// WritePastEvent adds the event tour:before to the shop's copy of the sales.
func WritePastEvent(t *testing.T, db *store.Store, begins time.Time) {
	t.Helper()
	_, err := db.Exec(`insert into events (event, revision, chart, name, starts_at, currency, state)
		values ('tour:before', 1, 'hall', 'Last time', $1, 'CHF', 'closed')`, begins)
	if err != nil {
		t.Fatal(err)
	}
}

// WriteSales adds a total to the shop's copy of the sales.
func WriteSales(t *testing.T, db *store.Store, event, category, allotment string, at time.Time, places, money int) {
	t.Helper()
	_, err := db.Exec(`insert into sales_totals (event, quarter, category, ticket_type, allotment, begins, tickets_sold,
		prices, fees, tickets_returned, prices_returned, fees_returned) values ($1, $2, $3, '', $4, $5, $6, $7, 0, 0, 0, 0)`,
		event, at.Truncate(15*time.Minute).Unix(), category, allotment, at, places, money)
	if err != nil {
		t.Fatal(err)
	}
}

// AwaitSettled waits until no purchase is under way.
func (o *Office) AwaitSettled() {
	o.T.Helper()
	(&House{DB: o.DB}).Becomes(o.T, 0, `select count(*) from purchases where step not in ('done', 'failed', 'owed')`)
}

// OpenTheatre puts the last event into the hall of `make shop`, where people try those steps.
func (s *Street) OpenTheatre(t *testing.T) {
	t.Helper()
	theatre, err := venue.Make(venue.Options{Kind: venue.Theatre, Seats: demodata.UsualSeats, Seed: 1})
	if err == nil {
		_, err = s.Core.PutChart(t.Context(), "theatre", theatre.Canonical())
	}
	begins := time.Now().AddDate(0, 2, 0)
	if err == nil {
		_, err = s.Core.PutEvent(t.Context(), "mozart:giovanni",
			client.Settings{Chart: "theatre", StartsAt: &begins, Currency: "CHF"})
	}
	if err != nil {
		t.Fatal(err)
	}
}
