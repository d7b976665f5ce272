//go:build peers

package operations

import (
	"context"
	"flag"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/rush"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

var movedTickets = flag.Int("moved-tickets", 500, "tickets of a season that moves in; customers and gift cards follow")

const (
	oldHeading    = "Order;Date;Subscription;Row;Seat;Price;Barcode;Customer number;Name;Email\n"
	seatsInRow    = 50
	ticketsOfDate = 500
)

func oldDate(i int) time.Time { return time.Date(2090, 1, 1+i, 19, 30, 0, 0, time.UTC) }

func oldEvent(i int) string { return fmt.Sprint("old-", i) }

func oldCustomer(i int) string { return fmt.Sprintf("%d;Kim Muster%d;kim%d@buyer.test", i+1, i, i) }

// oldTicket returns the row for a season's ticket with some number.
func oldTicket(number int, order, subscription string, customer int) string {
	seat := number % ticketsOfDate
	return fmt.Sprintf("%s;%s;%s;%d;%d;33.50;T%012d;%s\n", order, oldDate(number/ticketsOfDate).Format(time.RFC3339),
		subscription, 1+seat/seatsInRow, 1+seat%seatsInRow, number, oldCustomer(customer))
}

// openNewHome starts one shop with some performances, and signs its admin in.
func openNewHome(t *testing.T, dates, buyers int) (*storm, *e2e.PlainBrowser) {
	s := planStorm(t, buyers)
	key := s.makeKey("ada", "operator", "box_office", "planner")
	for i := range dates {
		_, err := s.core.As(key).PutEvent(t.Context(), oldEvent(i), client.Settings{
			Chart: "hall", StartsAt: new(oldDate(i)), Currency: "CHF", Prices: map[string]int64{"1": 4000}, State: "on_sale",
		})
		e2e.Succeeds(t, err)
	}
	s.env = append(s.env, "GOGC=") // make sets it for tests, and the shop would then need more memory than in use
	s.startShop(0)
	t.Cleanup(func() { s.shops[0].Kill() })
	s.shops[1].address = s.shops[0].address
	s.ask("/", nil)
	admin := &e2e.PlainBrowser{Buyer: e2e.NewBuyer(t), Shop: "http://" + s.shops[0].address}
	admin.Open(e2e.MovePage)
	admin.Fill("API key", key)
	admin.Press("Sign in")
	return s, admin
}

// rowCount returns the number of some rows, or -1 while the database cannot be read.
func (s *storm) rowCount(rows string) int {
	count := -1
	_ = s.db.QueryRow(`select count(*) from ` + rows).Scan(&count)
	return count
}

func TestMoveInOutlivesAKill(t *testing.T) {
	const orders, beforeKill, sold = 100, 40, "purchases where sold_at > 0"
	s, admin := openNewHome(t, 1, 0)
	file := oldHeading
	for i := range 2 * orders {
		file += oldTicket(i, fmt.Sprint(1+i/2), "", i/2)
	}
	admin.PreviewsFile("tickets", file)
	var importing sync.WaitGroup
	importing.Go(func() {
		for step := "import"; t.Context().Err() == nil; step = "next" {
			answer, err := admin.HTTP.PostForm(admin.Shop+admin.At.Path+"/"+step+"?round=2&"+admin.At.RawQuery, nil)
			if err != nil {
				return
			}
			_ = answer.Body.Close()
		}
	})
	poll.For(t, "the first orders", func() bool { return s.rowCount(sold) >= beforeKill }, poll.Every(5*time.Millisecond))
	s.shops[0].Kill()
	importing.Wait()
	t.Logf("killed after %d orders, with %d under way", s.rowCount(sold), s.rowCount("purchases where sold_at = 0"))
	s.startShop(0)
	s.ask("/", nil)

	admin.MovesIn("tickets", file)
	admin.Reads("With errors 0 Different 0", "Total 200")
	admin.MovesIn("tickets", file)
	admin.Reads("New 0 Already here 100")
	s.settle()
	got := []int{s.rowCount("purchases"), s.rowCount("customers"), s.rowCount("brought_codes"), s.rowCount("mails")}
	if want := []int{orders, orders, 2 * orders, 0}; !slices.Equal(got, want) {
		t.Errorf("purchases, customers, barcodes and mails are %v, want %v", got, want)
	}
	places, err := s.core.Availability(t.Context(), oldEvent(0), client.Strong())
	if err != nil || places.Total.Held != 0 || places.Total.Sold != 2*orders {
		t.Errorf("the core says %+v, %v", places, err)
	}
}

// datesOfSeries is how many performances each subscription of the old season has.
const datesOfSeries = 5

// oldSeason returns the files of a house by their kinds. A fifth of each performance belongs to couples with a
// subscription, and the rest is sold in orders of two tickets.
func oldSeason(tickets int) map[string]string {
	customers := tickets * 2 / 5
	var people, sold, cards strings.Builder
	for i := range customers {
		fmt.Fprintf(&people, "%s;555 %07d;%d Mill Lane;%s\n", oldCustomer(i), i, i, []string{"yes", ""}[i%2])
	}
	for i := range tickets {
		order, subscription := i/2, ""
		if series := i / ticketsOfDate / datesOfSeries; i%ticketsOfDate < ticketsOfDate/5 {
			order, subscription = (series*datesOfSeries*ticketsOfDate+i%ticketsOfDate)/2, fmt.Sprint("Series", series)
		}
		sold.WriteString(oldTicket(i, fmt.Sprint(1+order), subscription, order%customers))
	}
	for i := range tickets / 25 {
		fmt.Fprintf(&cards, "GIFT%010d;50.00\n", i)
	}
	return map[string]string{
		"customers": "Customer number;Name;Email;Telephone;Address;Newsletter\n" + people.String(),
		"tickets":   oldHeading + sold.String(),
		"cards":     "Code;Balance\n" + cards.String(),
	}
}

// make shop-move-in runs this test with a whole season, and reads its figures.
func TestASeasonMovesInWhileOthersBuy(t *testing.T) {
	series := (*movedTickets-1)/(ticketsOfDate*datesOfSeries) + 1
	s, admin := openNewHome(t, series*datesOfSeries, *movedTickets/100)
	for i := range series {
		var dates []string
		for k := range datesOfSeries {
			dates = append(dates, oldEvent(i*datesOfSeries+k))
		}
		admin.Subscription("", fmt.Sprint("Series", i), "0", dates...)
	}
	var before, meanwhile []time.Duration
	for range 10 {
		before = append(before, s.timePurchase())
	}
	moving, end := context.WithCancel(t.Context())
	var buying sync.WaitGroup
	buying.Go(func() {
		for err := error(nil); err == nil; err = jobs.Sleep(moving, time.Second) {
			meanwhile = append(meanwhile, s.timePurchase())
		}
	})
	t.Cleanup(buying.Wait)
	files, began := oldSeason(*movedTickets), time.Now()
	for _, kind := range []string{"customers", "cards", "tickets"} {
		sent := time.Now()
		admin.MovesIn(kind, files[kind])
		admin.Reads("Already here 0 Left out 0 With errors 0 Different 0")
		t.Logf("%d %s, with the preview: %.1f s", strings.Count(files[kind], "\n")-1, kind, time.Since(sent).Seconds())
	}
	t.Logf("the whole move, with %d orders: %.1f s", s.rowCount("purchases where imported != ''"), time.Since(began).Seconds())
	end()
	buying.Wait()
	if peak, err := (&rush.Meter{Shop: s.shops[0].PID()}).ShopPeakBytes(); err == nil { // only Linux tells
		t.Logf("the shop's peak memory: %d MiB", peak>>20)
	}
	t.Log("before the move:", spreadOf(before))
	t.Log("during the move:", spreadOf(meanwhile))
	if got := s.rowCount("brought_codes"); got != *movedTickets {
		t.Errorf("%d tickets have their barcodes, want %d", got, *movedTickets)
	}
}

// timePurchase buys a ticket, and returns how long it took from the event's page to the ticket.
func (s *storm) timePurchase() time.Duration {
	began, b := time.Now(), &someone{storm: s, name: fmt.Sprint("buyer", s.buyers.Add(1))}
	page, _ := s.ask("/e/"+shoptest.Event, nil)
	_, b.order = s.ask("/e/"+shoptest.Event, url.Values{"id": {(&e2e.Buyer{Page: page}).FieldOf("id")}, "quantity": {"1"}})
	s.bank.Pay(b.checkOut(), fakestripe.Good)
	s.ask(b.order+"/paid", nil)
	hasTicket := poll.ComesTrue(func() bool {
		page, _ = s.ask(b.order, nil)
		return strings.Contains(page, "Your tickets")
	})
	if !hasTicket {
		s.t.Errorf("%s has no ticket: %s", b.name, page)
	}
	return time.Since(began)
}

func spreadOf(times []time.Duration) string {
	slices.Sort(times)
	at := func(percent int) int64 { return times[(len(times)-1)*percent/100].Milliseconds() }
	return fmt.Sprintf("%d purchases took %d ms at the median, %d ms at p95, and %d ms at most", len(times), at(50), at(95), at(100))
}
