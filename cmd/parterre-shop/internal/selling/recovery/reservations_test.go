package recovery_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func (d *disaster) reserves(id string, seats int) *saletest.Counter {
	return d.Reserved(d.T, id, saletest.BestOf(shoptest.Event, seats))
}

// loseCluster restores the cluster from its backup, and recovers the shop.
func (d *disaster) loseCluster() {
	d.storm().Copy()
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster)
}

// keepsReserved checks the places of reservations after the shop's start.
func (d *disaster) keepsReserved(want map[*saletest.Counter][]string) {
	d.T.Helper()
	for c, places := range want {
		c.Sale = d.Sale
		c.Queue().Run(d.T.Context(), c.ID)
		if got := c.Kept(); !slices.Equal(got, places) || c.Now().PlaceCount()*len(c.Now().Events()) != len(places) {
			d.T.Errorf("%s has %q, want %q", c.ID, got, places)
		}
		c.PaysCash().Has("", 0)
	}
}

func TestReservationsOutliveAnOlderCluster(t *testing.T) {
	d := newDisaster(t)
	err := saletest.PatchEvent(t.Context(), d.Sale.Core, shoptest.Event, saletest.OrderFee)
	must(t, err)
	split, shrunk := d.reserves("split", 4), d.reserves("shrunk", 3)
	d.backUpCluster()
	paid, unpaid, later := split.SplitsOff(2).PaysCash(), shrunk.SplitsOff(1), d.reserves("later", 2)
	want := map[*saletest.Counter][]string{split: split.Kept(), shrunk: shrunk.Kept(), later: later.Kept()}
	want[unpaid] = unpaid.Kept() // the older hold of shrunk has this seat, too
	d.loseCluster()
	d.keepsReserved(want)
	d.Finish(t, paid.ID)
	paid.Has("", 0)
	if tickets := d.TicketsOf(t, paid.ID); len(tickets) != 2 || !d.isValid(tickets[0]) {
		t.Errorf("the paid seats have %+v", tickets)
	}
}

func TestAReservationComesBeforeAHoldThatARestoreRevives(t *testing.T) {
	d := newDisaster(t)
	earlier := d.reserves("earlier", 2)
	seats := earlier.Kept()
	d.backUpCluster()
	must(t, earlier.Release(t.Context(), earlier.ID, nil))
	later := d.reserves("later", 2)
	if got := later.Kept(); !slices.Equal(got, seats) {
		t.Fatalf("the test needs %q reserved again, not %q", seats, got)
	}
	d.loseCluster()
	d.keepsReserved(map[*saletest.Counter][]string{later: seats})
}

func TestAReservationComesBeforeTheFirstBuyerAfterARestore(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	later := d.reserves("later", 2)
	seats := later.Kept()
	d.loseCluster()
	d.StaffCart(t, "first", saletest.BestOf(shoptest.Event, 2)).PaysCash()
	d.keepsReserved(map[*saletest.Counter][]string{later: seats})
}

func TestAReservationDoesNotGetItsSeatsFromBeforeARestore(t *testing.T) {
	d := newDisaster(t)
	shrunk := d.reserves("shrunk", 3)
	d.backUpCluster()
	must(t, shrunk.ReleaseSome(t.Context(), shrunk.ID, shrunk.Now().Version(), saletest.FirstTicks(shrunk.Now(), 1)))
	seats := shrunk.Kept()
	d.loseCluster()
	d.keepsReserved(map[*saletest.Counter][]string{shrunk: seats})
}

func (d *disaster) reservesSubscription(id string) *saletest.Counter {
	return d.Reserved(d.T, id, &sale.Line{ID: "season", Event: shoptest.Season[0], Choice: saletest.NewSeason("").Request.Choice})
}

func TestAReservedSubscriptionComesBeforeARevivedSubscription(t *testing.T) {
	d := newDisaster(t)
	earlier := d.reservesSubscription("earlier")
	seats := earlier.Kept()
	d.backUpCluster()
	must(t, earlier.Release(t.Context(), earlier.ID, nil))
	later := d.reservesSubscription("later")
	if got := later.Kept(); !slices.Equal(got, seats) {
		t.Fatalf("the test needs %q reserved again, not %q", seats, got)
	}
	d.loseCluster()
	d.keepsReserved(map[*saletest.Counter][]string{later: seats})
}

func TestAGroupsHoldThatNoCartHasDoesNotStopARecovery(t *testing.T) {
	d := newDisaster(t)
	c := d.reservesSubscription("season")
	d.backUpCluster()
	c.LosesHolds()
	c.TriesAgain() // it is now held date by date
	d.loseCluster()
	c.Sale = d.Sale
	c.Has("unreserved 0", 0)
}

// refusesHolds is a network on which each request for a hold is forbidden.
type refusesHolds struct{}

func (refusesHolds) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method != http.MethodPost || !strings.HasSuffix(r.URL.Path, "/holds") {
		return http.DefaultTransport.RoundTrip(r)
	}
	answer := httptest.NewRecorder()
	answer.WriteHeader(http.StatusForbidden)
	return answer.Result(), nil
}

func TestARecoveryIsUnfinishedWhileAReservationLacksItsHold(t *testing.T) {
	d := newDisaster(t)
	d.backUpCluster()
	later := d.reserves("later", 2)
	seats := later.Kept()
	d.storm().Copy()
	d.restoreCluster()
	d.stopsAtReservation("later", refusesHolds{})
	d.recover(recovery.ErrRecovering)
	d.keepsReserved(map[*saletest.Counter][]string{later: seats})
}

// stopsAtReservation checks that a recovery over a network ends with an error that names a reservation.
func (d *disaster) stopsAtReservation(id string, network http.RoundTripper) {
	d.T.Helper()
	r, err := recovery.Plan(d.T.Context(), d.NewShop(d.T, network))
	must(d.T, err)
	if err := r.CarryOut(d.T.Context()); err == nil || !strings.Contains(err.Error(), "reservation "+id) {
		d.T.Fatalf("the recovery ends with %v", err)
	}
}

func TestAFaultOfTheDatabaseCostsNoReservationItsSeats(t *testing.T) {
	for name, statements := range map[string]struct{ breaks, mends string }{
		"the revived cart cannot be read": {
			`update purchases set refused = '{' || refused where purchase = 'earlier'`,
			`update purchases set refused = substr(refused, 2) where purchase = 'earlier'`,
		},
		"the reservation cannot be claimed": {
			`create unique index no_claim on purchases (event) where busy = 1 or purchase = 'earlier'`,
			`drop index no_claim`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDisaster(t)
			earlier := d.reservesSubscription("earlier")
			d.backUpCluster()
			must(t, earlier.Release(t.Context(), earlier.ID, nil))
			later := d.reservesSubscription("later")
			seats := later.Kept()
			d.storm().Copy()
			d.restoreCluster()
			must(t, d.DB.ExecTx(statements.breaks))
			d.stopsAtReservation("later", http.DefaultTransport)
			must(t, d.DB.ExecTx(statements.mends))
			d.recover(recovery.ErrRecovering)
			d.keepsReserved(map[*saletest.Counter][]string{later: seats})
		})
	}
}

func TestReservationsOutliveAnOlderDatabase(t *testing.T) {
	d := newDisaster(t)
	split, retaken, whole := d.reserves("split", 4), d.reserves("retaken", 2), d.reserves("whole", 2)
	d.backUpDatabase()
	paid := []string{split.SplitsOff(2).PaysCash().ID, whole.PaysCash().ID}
	retaken.LosesHolds()
	retaken.TriesAgain()
	want := map[*saletest.Counter][]string{split: split.Kept(), retaken: retaken.Kept()}
	d.restoreDatabase()
	d.recover(sale.ErrOlderDatabase)
	d.keepsReserved(want)
	for _, id := range paid {
		if p, tickets := d.Finish(t, id), d.TicketsOf(t, id); p.Outstanding != 0 || len(tickets) != 2 || !d.isValid(tickets[0]) {
			t.Errorf("%s owes %d for %+v", id, p.Outstanding, tickets)
		}
	}
	d.reads("1", `select count(*) from money_cases where detail like 'Reservations %'`)
}

func TestStaffHearOfLostReservationsThoughTheBackupHasNone(t *testing.T) {
	for name, hasSold := range map[string]bool{"a sale is lost, too": true, "nothing else is lost": false} {
		t.Run(name, func(t *testing.T) {
			d := newDisaster(t)
			d.backUpDatabase()
			d.reserves("lost", 2)
			if hasSold {
				d.reserves("paid", 2).PaysCash()
			}
			d.restoreDatabase()
			if hasSold {
				d.recover(sale.ErrOlderDatabase)
			} else {
				r, err := recovery.Plan(t.Context(), d.Sale)
				must(t, err)
				must(t, r.CheckCarts(t.Context()))
			}
			d.reads("1", `select count(*) from money_cases where detail like 'Reservations %'`)
		})
	}
}

// The backup has each sale after another of its calls. All of them then end, so their customers have printed tickets.
func TestStaffHearOfNewCodesThoughTheBackupHasTheSaleUnderWay(t *testing.T) {
	d, ctx := newDisaster(t), t.Context()
	d.backUpCluster()
	var callers []*saletest.Counter
	for n, isKilled := 1, true; isKilled; n++ {
		c := d.reserves(fmt.Sprint("p", n), 2)
		callers = append(callers, c)
		isKilled = d.killed(n, func(s *sale.Sale) error {
			return s.CheckoutFor(ctx, c.Now(), sale.Person{Name: "Rita"}, saletest.Cash(c.Now()), saletest.ByOlga)
		})
	}
	d.storm().Copy()
	d.backUpDatabase()
	printed := map[string]sale.Ticket{}
	for _, c := range callers {
		d.Finish(t, c.ID)
		printed[c.ID] = d.TicketsOf(t, c.ID)[0]
	}

	d.restoreDatabase()
	d.restoreCluster()
	d.recover(recovery.ErrOlderCluster, "1")
	for _, c := range callers {
		if d.isValid(printed[c.ID]) {
			t.Fatalf("the test needs new codes for %s", c.ID)
		}
		d.Has(c, 2, 0, 0, "restored 10000")
		d.reads("1", `select count(*) from money_cases where purchase = $1 and detail like '%new codes%'`, c.ID)
	}
}
