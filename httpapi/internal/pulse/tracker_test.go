package pulse

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/actors/seatmap"
	"github.com/parterre/parterre/cluster/clustertest"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/raftlog/journal"
)

func wantCurve(t *testing.T, got Curve, want ...int64) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCurvesAreCountedBackFromTheView(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	r.apply(clustertest.Hold("gala", r.nextSeats(5)...))
	r.read(1)
	r.nowMillis += 7 * minuteMillis
	r.sellEachSecond(2)
	r.nowMillis += 2 * minuteMillis
	r.sellEachSecond(1) // the hold expires
	q := r.query(60, "gala")
	q.AfterMillis = startMillis + 6*minuteMillis + 1
	s := r.answer(q).Series
	wantCurve(t, s.Places[seatmap.StatusFree], 11_995, 11_993, 11_993, 11_997)
	wantCurve(t, s.Places[seatmap.StatusHeld], 5, 5, 5, 0)
	wantCurve(t, s.Flows[Expired], 0, 0, 0, 5)
	wantCurve(t, s.Revenue["CHF"], 0, 2*seatPrice, 0, seatPrice)

	r.nowMillis += MaxPoints * 1000
	wantCurve(t, r.read(1).Series.Flows[Sold], make(Curve, MaxPoints)...)
}

func TestOrdinarySalesAreSummedOnlyOnce(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	r.read(1)
	r.sellEachSecond(1)
	older := r.query(1, "gala")
	r.sellEachSecond(2)
	wantCurve(t, r.answer(older).Series.Flows[Sold], 1, 0, 0) // the journal is ahead of the view
	wantCurve(t, r.read(1).Series.Flows[Sold], 1, 2, 0)
	wantCurve(t, r.answer(older).Series.Flows[Sold], 1, 2, 0)
	if r.tracker.events["gala"].summedMillis != startMillis {
		t.Error("the orders were summed again")
	}
}

func TestRevenueOutlivesTheJournal(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{FileBytes: 1, KeepBytes: 1})
	r.read(1)
	r.sellEachSecond(1, 2, 3)
	r.ok(r.journal.Sync())
	poll.Until(t, func() error {
		_, err := r.journal.Read(r.journal.Last()-1, func(journal.Entry) bool { return false })
		return poll.Expect(err != nil, "the last sale is still in the journal")
	})
	s := r.read(1).Series
	wantCurve(t, s.Places[seatmap.StatusSold], 6, 6)
	wantCurve(t, s.Flows[Sold], Unknown, 0)
}

func TestThePastReturnsWhenAGapIsFilled(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	r.sellEachSecond(1)
	r.read(1)
	r.sellEachSecond(2)
	peer := r.journal
	r.journal = r.openJournal(journal.Options{})
	r.restore()
	r.sellEachSecond(3, 4)
	wantCurve(t, r.read(1).Series.Flows[Sold], Unknown, 4, 0)
	var sent bytes.Buffer
	gap := r.journal.Missing()[0]
	r.ok(peer.Send(&sent, gap))
	r.ok(r.journal.Fill(&sent, gap))
	wantCurve(t, r.read(1).Series.Flows[Sold], 1, 2, 3, 4, 0)
}

func TestARestoredClusterHasItsRevenue(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	r.sellEachSecond(1, 2)
	r.ok(r.partition.SkipNumbers(1<<32, 1<<32))
	r.journal = r.openJournal(journal.Options{})
	r.restore()
	wantCurve(t, r.read(1).Series.Places[seatmap.StatusSold], 3, 3)
	r.sellEachSecond(4)
	wantCurve(t, r.read(1).Series.Flows[Sold], Unknown, 4, 0)
}

func TestANamesakeInheritsNothing(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	r.sellEachSecond(7)
	r.setState(seatmap.SaleClosed)
	r.read(1)
	r.nowMillis += 31 * 24 * 60 * minuteMillis
	r.request(seatmap.Request{Op: seatmap.OpDelete})
	r.create("gala")
	r.sellEachSecond(2)
	wantCurve(t, r.read(1).Series.Revenue["CHF"], 2*seatPrice, 0)
}

func TestChangesWithoutMoneyLeaveItsCurveUnknown(t *testing.T) {
	r := newReplica(t, feature.MoneyInChanges-1, journal.Options{})
	r.read(1)
	r.sellEachSecond(2)
	r.partition.Raise(feature.MoneyInChanges)
	r.sellEachSecond(1)
	wantCurve(t, r.read(1).Series.Revenue["CHF"], Unknown, seatPrice, 0)
}

func TestFreePlacesBeforeAMoveAreUnknown(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	r.sellEachSecond(2)
	r.setState(seatmap.SalePaused)
	move := &seatmap.MoveRequest{Chart: "club", Plan: r.putHall("club", 10)}
	r.request(seatmap.Request{Op: seatmap.OpMove, BoxOffice: &seatmap.BoxOfficeRequest{Move: move}})
	s := r.read(1).Series
	wantCurve(t, s.Places[seatmap.StatusFree], Unknown, 8)
	wantCurve(t, s.Places[seatmap.StatusSold], 2, 2)
}

func TestCurvesBeginAgainWhenTimeIsSetBack(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	r.nowMillis += 60 * minuteMillis
	r.sellEachSecond(5)
	r.nowMillis = startMillis + minuteMillis
	r.ok(r.partition.SetBack(r.partition.AppliedIndex()+1, r.nowMillis))
	wantCurve(t, slices.Compact(r.read(1).Series.Flows[Sold]), Unknown)
	r.sellEachSecond(1, 2)
	wantCurve(t, r.read(1).Series.Places[seatmap.StatusSold], 6, 8, 8)
}

func TestALaterEventOfAGroupCountsFromItsCreation(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	r.sellEachSecond(1)
	r.create("encore")
	wantCurve(t, r.answer(r.query(1, "gala", "encore")).Series.Places[seatmap.StatusFree], 11_999, 23_999)
}

func TestFiguresFitTogetherWhileTheSaleRuns(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	var desks sync.WaitGroup
	for range 3 {
		desks.Go(func() {
			for range 100 {
				r.read(60)
			}
		})
	}
	for range 1_000 {
		r.apply(clustertest.Sale("gala", r.nextSeats(1)...))
	}
	desks.Wait()
	wantCurve(t, r.read(60).Series.Flows[Sold], 1_000)
}

func TestAStalledFirstReadingDelaysNoOpenDesk(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	r.create("encore")
	r.read(1)
	stalled, goesOn := make(chan struct{}), make(chan struct{})
	group := r.query(1, "gala", "encore")
	group.Clock = sync.OnceValue(func() int64 {
		close(stalled)
		<-goesOn
		return startMillis
	})
	var first sync.WaitGroup
	first.Go(func() { r.answer(group) })
	defer first.Wait()
	defer close(goesOn)
	<-stalled

	impatient, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := r.tracker.Read(impatient, r.query(1, "gala", "encore")); !errors.Is(err, context.Canceled) {
		t.Errorf("a second desk of the group got %v", err)
	}
	if _, err := r.tracker.Read(impatient, r.query(1, "gala")); err != nil {
		t.Errorf("the open desk had to wait: %v", err)
	}
}

func TestEventsAndMarksAreBounded(t *testing.T) {
	r := newReplica(t, feature.Newest, journal.Options{})
	for i := range maxTracked + 1 {
		r.setState(seatmap.SalePaused)
		r.setState(seatmap.SaleOn)
		r.create(fmt.Sprint(i))
		r.answer(r.query(60, fmt.Sprint(i)))
	}
	if marks := len(r.read(60).Sales[0].Marks); marks != maxMarks || len(r.tracker.events) != maxTracked {
		t.Errorf("%d marks, %d events", marks, len(r.tracker.events))
	}
}

func TestTheSplitOfAWholeOrderKeepsItsFeeForPaidTickets(t *testing.T) {
	const fee = 390
	for level, want := range map[uint8]int64{feature.InheritedFees - 1: 0, feature.InheritedFees: fee} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) {
			r := newReplica(t, level, journal.Options{})
			configure := func(field seatmap.ConfigField, config seatmap.Config) {
				r.request(seatmap.Request{Op: seatmap.OpConfigure, Patch: &seatmap.ConfigPatch{Set: field, Config: config}})
			}
			wantRevenue := func(want int64) {
				t.Helper()
				reading, err := r.tracker.Read(t.Context(), r.query(1, "gala"))
				r.ok(err)
				if got := reading.Sales[0].Revenue; got != want {
					t.Errorf("the revenue is %d, want %d", got, want)
				}
			}
			fees := []seatmap.Fee{{Key: "post", Per: seatmap.FeePerOrder, Amount: fee, PaidOnly: true}}
			configure(seatmap.FieldFees, seatmap.Config{Fees: fees})
			sale := clustertest.Sale("gala", r.nextSeats(1)...)
			r.apply(sale)
			configure(seatmap.FieldPrices, seatmap.Config{Prices: []seatmap.CategoryPrice{{Category: clustertest.Category}}})
			order, free := sale.Request.ID, seatmap.Selection{Seats: r.nextSeats(1)}
			r.request(seatmap.Request{Op: seatmap.OpChangeOrder, ID: order, Remove: sale.Request.Add, Add: free})
			wantRevenue(fee)
			for _, into := range []seatmap.ID{{1}, {2}} {
				split := &seatmap.BoxOfficeRequest{Into: into}
				r.request(seatmap.Request{Op: seatmap.OpSplitOrder, ID: order, Tickets: []uint32{1}, BoxOffice: split})
				wantRevenue(want)
				r.restore()
				order = into
			}
			wantRevenue(want)
			r.request(seatmap.Request{Op: seatmap.OpCancel, ID: order})
			wantRevenue(0)
		})
	}
}
