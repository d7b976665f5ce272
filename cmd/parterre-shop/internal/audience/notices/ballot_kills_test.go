//go:build peers

package notices

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/httpapi/client"
)

// atEveryCall runs a case for each call of a shop, which is killed before the call, and after it. The case passes the
// work of that shop to doomed.
func atEveryCall(t *testing.T, seats []int, try func(l *lottery, doomed func(func(*Notify)))) {
	w, kills := newWorld(t), 0
	for _, answered := range []bool{false, true} {
		for n, more := 1, true; more; n++ {
			l, c := w.show(fmt.Sprintf("b-%t-%d", answered, n), seats...), &crash{n: n, answered: answered}
			try(l, func(do func(*Notify)) {
				shop := l.shopThat(c)
				var ended sync.WaitGroup
				ended.Go(func() { do(shop) })
				ended.Wait()
			})
			more = c.at != "" && !t.Failed()
			if more {
				kills++
			}
		}
	}
	t.Logf("%d kills", kills)
	if kills == 0 {
		t.Error("the shop made no call")
	}
}

func TestKilledWhileABallotTakesItsPlaces(t *testing.T) {
	atEveryCall(t, []int{2, 2}, func(l *lottery, doomed func(func(*Notify))) {
		doomed(func(n *Notify) {
			if err := l.save(n); err != nil {
				t.Error(err)
			}
			l.lookAtDates(n)
		})
		l.lookAtDates(l.Notify)
		if l.read() != nil {
			l.expect("open places", l.places().Free, 0)
		}
	})
}

// Example 12. Rank 1 would fit at both dates.
func TestKilledWhileABallotMakesOffers(t *testing.T) {
	atEveryCall(t, []int{1, 1}, func(l *lottery, doomed func(func(*Notify))) {
		l.enter(1, 1, 1).draw().lookAtDates(l.Notify)
		doomed(func(n *Notify) {
			l.workOnce(n)
			n.Post.Server.CloseIdle() // the mail with the rank makes a call of its own
			l.workOnce(n)
		})
		l.becomes("offered offered in").becomes("offered offered in")
		l.expect("purchases", l.list(`select step from purchases where event like '`+l.name+`-_'`), "[cart cart]")
		l.expect("places", l.places(), client.Counts{Held: 2})
		mails := l.mailed()
		slices.Sort(mails[:2])
		l.expect("mails", mails, "[1:offer 2:offer 3:rank]")
	})
}

func TestKilledWhileAnEntryIsRefused(t *testing.T) {
	atEveryCall(t, []int{1}, func(l *lottery, doomed func(func(*Notify))) {
		first := l.enter(1, 1).draw().becomes("offered in").pay(1, fakestripe.Stolen).offer(1).ID
		doomed(func(n *Notify) {
			l.run(n.Post.Tickets.Sale.Queue(), `purchase = $1`, first)
			l.lookAtDates(n)
		})
		l.becomes("offered in").pay(1, fakestripe.Good).becomes("bought in")
		l.expect("places", l.places(), client.Counts{Sold: 1})
		l.expect("the refused payment", l.bank.Books()[first], fakestripe.Money{})
	})
}

func TestKilledWhileAnEntryBuysAndAnotherWithdraws(t *testing.T) {
	atEveryCall(t, []int{1, 1}, func(l *lottery, doomed func(func(*Notify))) {
		l.enter(1, 1, 1).draw().becomes("offered offered in").pay(1, fakestripe.Good)
		l.must(l.Ballots.Withdraw(t.Context(), l.entry(2)))
		doomed(l.workOnce)
		l.becomes("bought left offered")
		l.expect("places", l.places(), client.Counts{Held: 1, Sold: 1})
	})
}

func TestTwoShopsOfferAnEntryOneOfItsDates(t *testing.T) {
	const entries, seats = 60, 25
	l := newWorld(t).show("twice", seats, seats).enter(slices.Repeat([]int{1}, entries)...).draw()
	l.must(l.Ballots.Look(t.Context(), l.name))
	var shops sync.WaitGroup
	for _, event := range l.dates {
		n := l.shopThat(&crash{})
		shops.Go(func() { l.run(n.events(), `event = $1`, event) })
	}
	shops.Wait()
	l.becomes(strings.TrimSpace(strings.Repeat("offered ", 2*seats) + strings.Repeat("in ", entries-2*seats)))
	l.expect("purchases", len(l.list(`select purchase from purchases`)), 2*seats)
}
