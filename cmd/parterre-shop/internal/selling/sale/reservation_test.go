package sale_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

const threeWeeks = 21 * 24 * time.Hour

func subscriptionLine() *sale.Line {
	return &sale.Line{ID: "season", Event: shoptest.Season[0], Choice: saletest.NewSeason("").Request.Choice}
}

// beginsIn moves an event, lets a reservation follow, and returns the new beginning.
func beginsIn(c *saletest.Counter, event string, wait time.Duration) time.Time {
	begins := time.Now().Add(wait).Truncate(time.Second)
	c.Moves(event, begins)
	c.Queue().Run(c.T.Context(), c.ID)
	return begins
}

func endsAt(c *saletest.Counter, want time.Time) {
	c.T.Helper()
	c.Kept()
	if got := time.UnixMilli(c.Now().ReservedUntil); !got.Equal(want) {
		c.T.Errorf("%s is reserved until %s, want %s", c.ID, got, want)
	}
}

func keepsPlaces(c *saletest.Counter, want []string) {
	c.T.Helper()
	if got := c.Kept(); !slices.Equal(got, want) {
		c.T.Errorf("%s has %q, want %q", c.ID, got, want)
	}
}

func TestReservationOfThreeWeeksIsPaidInPartAndLapses(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	c := w.StaffCart(t, "caller", saletest.BestOf(seagull, 4))
	begins := beginsIn(c, seagull, threeWeeks)
	must(t, c.Reserve(ctx, c.Now(), saletest.Ann, 0, saletest.ByOlga))
	seats, hold := c.Kept(), c.Now().Hold
	const halfDay = 12 * time.Hour
	for range threeWeeks / halfDay {
		_, err := c.Core.ExtendOverriding(ctx, seagull, hold, int(halfDay.Seconds())-1) // what is left by then
		must(t, err)
		c.Exec(`created = created - $2`, halfDay.Milliseconds())
		c.Sale = w.NewShop(t, http.DefaultTransport)
		c.TriesAgain()
		if left := time.Until(time.UnixMilli(c.Now().Lines[0].Until)); left < 23*time.Hour || c.Wait() > halfDay {
			t.Fatalf("the hold lasts %s, and is extended in %s", left, c.Wait())
		}
	}
	keepsPlaces(c, seats)
	endsAt(c, begins.Add(-30*time.Minute))

	two := c.SplitsOff(2)
	keepsPlaces(two, seats[:2])
	two.PaysCash()
	keepsPlaces(c, seats[2:])
	c.Exec(`reserved_until = $2`, jobs.Now())
	c.IsUndone(sale.ReasonLapsed)
	booked, err := w.DB.Texts(ctx, `select subject || ' ' || sum(amount) from journal where kind = 'sale' group by subject`)
	if err != nil || !slices.Equal(booked, []string{two.ID + " 12000"}) || c.Mails(sale.MailUnpaid) > 0 {
		t.Errorf("the books have %q: %v", booked, err)
	}

	begins = beginsIn(c, seagull, 20*time.Minute)
	endsAt(w.Reserved(t, "late caller", saletest.BestOf(seagull, 2)), begins)
}

func TestReservationFollowsItsPerformance(t *testing.T) {
	w, ctx, event := saletest.NewWorld(t), t.Context(), shoptest.Season[0]
	c := w.Reserved(t, "p", saletest.BestOf(event, 2))
	reserve := func(until time.Time) error { return c.Reserve(ctx, c.Now(), saletest.Ann, until.UnixMilli(), nil) }
	endsAt(c, beginsIn(c, event, 2*time.Hour).Add(-30*time.Minute))
	begins := beginsIn(c, event, threeWeeks)
	endsAt(c, begins.Add(-30*time.Minute))
	for want, until := range map[error]time.Time{
		sale.ErrDeadlineLate: begins.Add(time.Minute), sale.ErrDeadlinePassed: time.Now(),
	} {
		if err := reserve(until); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	agreedDay := begins.AddDate(0, 0, -7)
	must(t, reserve(agreedDay))
	beginsIn(c, event, 2*threeWeeks)
	endsAt(c, agreedDay)
	endsAt(c, beginsIn(c, event, 2*time.Hour).Add(-30*time.Minute))
	endsAt(c, beginsIn(c, event, 20*time.Minute))
}

func TestReservationSurvivesWhatEndsACart(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	c := w.Reserved(t, "p", saletest.BestOf(shoptest.Season[1], 2))
	seats, until := c.Kept(), time.UnixMilli(c.Now().ReservedUntil)
	must(t, c.LeaveCart(ctx, c.ID), c.PutBack(ctx, c.ID))
	for err, want := range map[error]error{
		saletest.Tap(ctx, c.Sale, c.ID, shoptest.Season[1], 3):                       sale.ErrReserved,
		saletest.Tap(ctx, c.Sale, c.ID, shoptest.Season[0], 1):                       sale.ErrEarlierDate,
		c.CheckoutFor(ctx, c.Now(), saletest.Ann, nil, saletest.ByOlga):              sale.ErrReserved,
		c.ReleaseSome(ctx, c.ID, c.Now().Version(), saletest.FirstTicks(c.Now(), 2)): sale.ErrAllTicked,
	} {
		if !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	c.Exec(`created = 1, pay_until = 1, due = 1`)
	w.NewShop(t, noCluster{}).Queue().Run(ctx, c.ID)
	c.TriesAgain()
	keepsPlaces(c, seats)
	must(t, saletest.Tap(ctx, c.Sale, c.ID, shoptest.Season[2], 1))
	endsAt(c, until)
}

type noCluster struct{}

func (noCluster) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("no node answers")
}

func TestReservationTakesLostSeatsAgainOrTellsStaff(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	c := w.Reserved(t, "p", saletest.BestOf(seagull, 2), saletest.BestOf(tempest, 1))
	seats := c.Kept()
	c.LosesHolds()
	err := saletest.PatchEvent(ctx, c.Core, seagull, client.Settings{Prices: map[string]int64{"1": 9900}})
	must(t, err, saletest.CheckingHolds(ctx, c.Sale, c.ID))
	keepsPlaces(c.Has("", 0), seats)

	c.LosesHolds()
	lost := c.Now().Lines[1].Places[0].Seat
	_, err = c.Core.Hold(ctx, tempest, client.HoldRequest{Seats: []string{lost}})
	must(t, err)
	c.TriesAgain()
	keepsPlaces(c, seats[:2])
	task := c.PaysCash().Has("unreserved 0", 0).FirstCase()
	if places, isCancelled := task.Unreserved(); places != lost || isCancelled || task.Event != tempest {
		t.Errorf("%+v", task)
	}
	c.Settles().Has("", 0)
}

func TestReservationEndsOnlyWithACancellationForGood(t *testing.T) {
	w, ctx, event := saletest.NewWorld(t), t.Context(), shoptest.Season[1]
	single, subscriber := w.Reserved(t, "single", saletest.BestOf(event, 2)), w.Reserved(t, "season", subscriptionLine())
	seats, places := single.Kept(), subscriber.Kept()
	must(t, single.CancelEvent(ctx, single.Core, event, time.Hour))
	follow := func() {
		(&saletest.Storm{World: w, T: t, Ctx: ctx, Sale: single.Sale}).Copy()
		single.Queue().Run(ctx, single.ID)
		single.Queue().Run(ctx, subscriber.ID)
	}
	follow()
	if err := single.TakeToTill(ctx, single.ID); !errors.Is(err, sale.ErrCancelling) {
		t.Error(err)
	}
	for _, state := range []string{"paused", "on_sale"} {
		must(t, saletest.PatchEvent(ctx, single.Core, event, client.Settings{State: state}))
	}
	follow()
	keepsPlaces(single, seats)
	keepsPlaces(subscriber, places)

	must(t, single.CancelEvent(ctx, single.Core, event, time.Hour))
	follow()
	must(t, w.DB.ExecTx(`update cancelled_events set due = 1`))
	single.CancelledEvents().Run(ctx, event)
	follow()
	single.Has("unreserved 0", 0).IsUndone(client.CodeEventCancelled)
	if ids, err := single.ReservedFor(ctx, event); err != nil || !slices.Equal(ids, []string{single.ID}) {
		t.Errorf("staff are to call %q: %v", ids, err)
	}
	single.Settles().Has("", 0)
	keepsPlaces(subscriber, slices.DeleteFunc(places, func(place string) bool { return strings.HasPrefix(place, event) }))
	if p := subscriber.PaysCash().Now(); p.Amount != 10000 || !p.IsSeason() {
		t.Errorf("the other evenings cost %d", p.Amount)
	}
}

// fasterBuyer calls a function before each request for a hold.
type fasterBuyer func()

func (buy fasterBuyer) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/holds") {
		buy()
	}
	return http.DefaultTransport.RoundTrip(r)
}

func TestReservationOfASubscriptionTellsStaffOfASeatLostInACancellation(t *testing.T) {
	w, ctx, event := saletest.NewWorld(t), t.Context(), shoptest.Season[1]
	c := w.Reserved(t, "season", subscriptionLine())
	core, seat := c.Core, c.Now().Lines[0].Places[0].Seat
	c.Sale = w.NewShop(t, fasterBuyer(sync.OnceFunc(func() {
		_, err := core.Hold(ctx, shoptest.Season[2], client.HoldRequest{Seats: []string{seat}})
		must(t, err)
	})))
	must(t, c.CancelEvent(ctx, core, event, time.Hour))
	(&saletest.Storm{World: w, T: t, Ctx: ctx, Sale: c.Sale}).Copy()
	must(t, w.DB.ExecTx(`update cancelled_events set due = 1`))
	c.CancelledEvents().Run(ctx, event)
	c.Queue().Run(ctx, c.ID)
	task := c.Has("unreserved 0", 0).FirstCase()
	if places, isCancelled := task.Unreserved(); !strings.Contains(places, seat) || isCancelled {
		t.Errorf("%s is lost, and staff read %+v", seat, task)
	}
	c.IsUndone(client.CodeHoldExpired)
	c.Settles().Has("", 0)
}

func TestReservationSharesItsCodeAndKeepsNoGiftCard(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	c := w.StaffCart(t, "p", saletest.BestOf(seagull, 3))
	code := w.Code(t, "HALF", codes.Code{Percent: 50_00})
	card, err := codes.Find(ctx, w.DB, w.GiftCardOf(t, 1000))
	must(t, err, c.UseCode(ctx, c.Now(), code), c.PayByGiftCard(c.ID, card.Text, "olga"))
	must(t, c.Reserve(ctx, c.Now(), saletest.Ann, 0, nil), w.DB.ExecTx(`update codes set until = 1 where code = $1`, code))
	if left := c.Now().ToPay(); left != 9350 {
		t.Errorf("%d are left to pay", left)
	}
	first, rest := c.SplitsOff(1).PaysCash().Now(), c.PaysCash().Now()
	used, err := codes.Find(ctx, w.DB, code)
	if err != nil || first.Amount != 3000 || rest.Amount != 6350 || used.Used != 3 {
		t.Errorf("the parts cost %d and %d with %+v: %v", first.Amount, rest.Amount, used, err)
	}
}

func withLink(w *saletest.World, t *testing.T, id string) *saletest.Counter {
	c := w.StaffCart(t, id, saletest.BestOf(shoptest.Event, 2))
	must(t, c.CheckoutFor(t.Context(), c.Now(), saletest.Ann, nil, saletest.ByOlga))
	return c
}

func TestALinkIsNeverPaidTwice(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	for name, do := range map[string]func(*sale.Sale, string) error{
		"take":    func(s *sale.Sale, id string) error { return s.TakeToTill(ctx, id) },
		"release": func(s *sale.Sale, id string) error { return s.Release(ctx, id, nil) },
	} {
		c := withLink(w, t, name+" late")
		c.Bank.Pay(c.Now().Payment, fakestripe.Good)
		if err := do(c.Sale, c.ID); !errors.Is(err, sale.ErrPaid) || c.Finish(t, c.ID).Captured != 10000 {
			t.Errorf("%s: %v", c.ID, err)
		}
		c = withLink(w, t, name)
		page := c.Now().Payment
		must(t, do(c.Sale, c.ID))
		if c.Bank.Pay(page, fakestripe.Good) {
			t.Errorf("%s has left the payment page open", name)
		}
	}
}

func TestReservationOfALinkIsNotPaidOnline(t *testing.T) {
	c, ctx := withLink(saletest.NewWorld(t), t, "p"), t.Context()
	must(t, c.TakeToTill(ctx, c.ID))
	must(t, c.Reserve(ctx, c.Now(), saletest.Ann, 0, nil))
	promised := time.UnixMilli(c.Now().ReservedUntil)
	if err := c.Checkout(ctx, c.ID, saletest.Ann); !errors.Is(err, sale.ErrReserved) {
		t.Error(err)
	}
	endsAt(c, promised)
	c.PaysCash()
}

func TestReservationIsNeverReleasedForASplit(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	putDates(w, t)
	limited := w.Reserved(t, "limited", saletest.BestOf(shoptest.Event, 3))
	err := saletest.PatchEvent(ctx, limited.Core, shoptest.Event, client.Settings{MaxPlacesPerBuyer: new(1)})
	must(t, err)
	for want, c := range map[error]*saletest.Counter{
		sale.ErrHoldTicked:   w.Reserved(t, "dates", saletest.BestOf(seagull, 2), saletest.BestOf(tempest, 2)),
		sale.ErrSeasonTicked: w.Reserved(t, "season", reservedLines["subscription"]()...),
		sale.ErrNotSplit:     limited,
	} {
		p, places := c.Now(), c.Kept()
		_, err := c.SplitOff(ctx, c.ID, p.Version(), saletest.FirstTicks(p, 2), "form", "olga")
		if !errors.Is(err, want) || !slices.Equal(c.Now().Parts(), p.Parts()) || c.Now().Amount != p.Amount {
			t.Errorf("%s had %v, and has %v: %v", c.ID, p.Parts(), c.Now().Parts(), err)
		}
		keepsPlaces(c, places)
	}
}

func TestReservationOfASubscriptionKeepsItsHoldsWhenASeatGoes(t *testing.T) {
	w := saletest.NewWorld(t)
	c := w.Reserved(t, "p", reservedLines["subscription"]()...)
	before := c.Now()
	must(t, c.ReleaseSome(t.Context(), c.ID, before.Version(), saletest.FirstTicks(before, 1)))
	p := c.PaysCash().Now()
	if !slices.Equal(p.Parts(), before.Parts()) || p.Amount != before.Amount/3*2 || len(w.TicketsOf(t, c.ID)) != 4 {
		t.Errorf("it had %v for %d, and has %v for %d", before.Parts(), before.Amount, p.Parts(), p.Amount)
	}
}

func TestReservationCountsInTheDrawerThatTakesItsMoney(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	c := w.Reserved(t, "p", saletest.BestOf(shoptest.Event, 3))
	c.Exec(`created = created - $2`, threeWeeks.Milliseconds())
	c.SplitsOff(1).PaysCash()
	p, today := c.Now(), jobs.Now()
	must(t, c.CloseTill(sale.Payment{ID: "closing", Till: "Foyer", Currency: p.Currency}, 5000, 5000))
	must(t, c.CheckoutFor(ctx, p, saletest.Ann, &sale.Payment{Means: sale.Cash, Till: "Door", Amount: 10000}, saletest.ByOlga))
	for till, want := range map[string]int64{"Foyer": 5000, "Door": 10000} {
		d, err := c.OpenDrawer(ctx, till, p.Currency)
		must(t, err)
		if d.Expected() != want {
			t.Errorf("%s has %d, want %d", till, d.Expected(), want)
		}
	}
	p = c.Finish(t, c.ID)
	if p.SoldAt < today || p.Payments[0].At < today {
		t.Errorf("it was sold at %d with %+v", p.SoldAt, p.Payments)
	}
}
