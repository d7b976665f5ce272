package notices

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/recovery"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// loseOffers lets the database fall back to the time before the offers.
func (l *lottery) loseOffers() *lottery {
	l.t.Helper()
	for _, table := range []string{"subscribers", "mails", "people", "risk_checks", "purchases"} {
		l.must(l.store.ExecTx(`delete from ` + table))
	}
	l.must(l.store.ExecTx(`update entries set state = 'in', offer = '', paid = ''`),
		l.store.ExecTx(`update ballots set lined = 0, ranks_told = 0`))
	return l
}

func (l *lottery) recover() *lottery {
	l.t.Helper()
	r, err := recovery.Plan(l.t.Context(), l.Post.Tickets.Sale)
	l.must(err)
	l.must(r.CarryOut(l.t.Context()))
	return l
}

func TestARecoveredEntryBuysOnce(t *testing.T) {
	for name, story := range map[string]func(*lottery){
		"it has bought after many failed offers": func(l *lottery) {
			for range 11 {
				l.must(l.Post.Tickets.Sale.EndOffer(l.t.Context(), l.entry(1).Offer))
				l.becomes("offered")
			}
			l.pay(1, fakestripe.Good).becomes("bought").loseOffers().recover().expect("before the shop runs", l.states(), "bought")
		},
		"only the provider knows of its payment": func(l *lottery) {
			l.pay(1, fakestripe.Good).loseOffers().recover()
		},
		"it pays another offer before that is found": func(l *lottery) {
			l.pay(1, fakestripe.Good).loseOffers().becomes("offered").pay(1, fakestripe.Good).recover().becomes("bought")
			l.expect("failures", l.list(`select reason from purchases where step = 'failed' and captured = 0`),
				[]string{client.CodeBuyerLimit})
		},
		"the backup's offer has ended": func(l *lottery) {
			first := l.offer(1)
			l.expect("an offer that still stands", l.recover().becomes("offered").entry(1).Offer, first.ID)
			l.must(l.core.Release(l.t.Context(), first.Event, first.Hold))
			l.recover().letPass(1).becomes("offered").pay(1, fakestripe.Good)
		},
		"the backup has it set aside": func(l *lottery) {
			first := l.pay(1, fakestripe.Good).becomes("bought").entry(1).Offer
			l.must(l.loseOffers().store.ExecTx(`update entries set state = 'aside'`))
			l.expect("its only purchase", l.recover().list(`select paid from entries`), []string{first})
			l.must(l.store.ExecTx(`update entries set state = 'in'`), l.Ballots.Look(l.t.Context(), l.name))
			l.expect("in line", len(l.list(`select entry from subscribers`)), 0)
		},
		"its restored purchase fails": func(l *lottery) {
			first := l.pay(1, fakestripe.Good).offer(1)
			l.must(l.core.Release(l.t.Context(), first.Event, first.Hold))
			l.loseOffers().recover().run(l.Post.Tickets.Sale.Queue(), "true") // before the line is made again
			l.becomes("offered").pay(1, fakestripe.Good)
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newWorld(t).show("again", 2).enter(1).draw().becomes("offered")
			story(l)
			places := l.becomes("bought").places()
			l.expect("held and sold", []int64{places.Held, places.Sold}, []int64{0, 1})
			l.expect("the entry of the next record", l.offer(1).Request.Entry, l.ids[1])
		})
	}
}

// A hold that a recovery finds gone, or takes away, must not count as a refused payment. Only the second refusal costs the
// turn, so the entry has had one.
func TestAnOlderClusterCostsNoTurn(t *testing.T) {
	for name, lose := range map[string]func(*lottery, *sale.Purchase){
		"it lacks the hold": func(l *lottery, p *sale.Purchase) {
			l.must(l.core.Release(l.t.Context(), p.Event, p.Hold))
		},
		"it lacks a hold that is being paid": func(l *lottery, p *sale.Purchase) {
			l.pay(1, fakestripe.Good).must(l.core.Release(l.t.Context(), p.Event, p.Hold))
		},
		"it lacks an order that is being settled": func(l *lottery, p *sale.Purchase) {
			l.pay(1, fakestripe.Good).must(l.core.Release(l.t.Context(), p.Event, p.Hold),
				l.store.ExecTx(`update purchases set step = $2 where purchase = $1`, p.ID, sale.Settle))
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newWorld(t).show("older", 1).enter(1, 1).draw().becomes("offered in")
			lost := l.pay(1, fakestripe.Stolen).becomes("offered in").offer(1)
			lose(l, lost)
			l.must(l.store.ExecTx(`insert into positions (partition_number, position) values (0, '999999')`))
			l.expect("the shop's check", recovery.CheckHistory(t.Context(), l.Post.Tickets.Sale), recovery.ErrOlderCluster)

			l.recover().becomes("offered in")
			l.expect("its end", l.list(`select step || ' ' || reason || ' ' || captured from purchases where purchase = $1`,
				lost.ID), []string{"failed " + sale.ReasonOfferEnded + " 0"})
			l.pay(1, fakestripe.Good).becomes("bought in")
		})
	}
}

// The person has paid in time, so the purchase takes the seats of its expired hold again.
func TestARecoveryLetsAPaidOfferOutliveItsHold(t *testing.T) {
	l := newWorld(t).show("late", 1).enter(1, 1).draw().becomes("offered in").pay(1, fakestripe.Good)
	paid := l.offer(1)
	_, err := l.core.ExtendOverriding(t.Context(), paid.Event, paid.Hold, 1)
	l.must(err)
	poll.For(t, "the hold to end", func() bool {
		_, err = l.core.GetHold(t.Context(), paid.Event, paid.Hold)
		return err != nil
	})
	l.expect("the hold", client.CodeOf(err), client.CodeHoldExpired)
	l.recover().run(l.Post.Tickets.Sale.Queue(), "true")
	l.expect("what it has bought", l.becomes("bought in").entry(1).Offer, paid.ID)
}

// The money of a lost offer waits for staff. The line does not, and its person is still the first.
func TestALostOfferWhoseMoneyWasTakenHoldsUpNoLine(t *testing.T) {
	l, ctx := newWorld(t).show("taken", 2).enter(1).draw(), t.Context()
	shop := l.Post.Tickets.Sale
	l.must(l.Subscribe(ctx, &Subscriber{Event: l.dates[0], Language: "en", Mail: "x@taken.test"}),
		l.store.ExecTx(`update subscribers set confirmed = 1`))
	l.becomes("offered").becomes("offered")
	for _, id := range l.list(`select offer from subscribers`) {
		l.must(shop.Checkout(ctx, id, sale.Person{Name: "Fan", Mail: "1@taken.test"}))
		p, err := shop.Find(ctx, id)
		l.must(err)
		l.expect("it is paid", l.bank.Pay(p.Payment, fakestripe.Good), true)
		money, err := shop.Pay.Read(ctx, p.Payment)
		l.must(err)
		_, err = shop.Pay.Capture(ctx, id, money, money.Amount)
		l.must(err, l.core.Release(ctx, p.Event, p.Hold),
			l.store.ExecTx(`update purchases set step = $2 where purchase = $1`, id, sale.Settle))
	}
	l.must(l.store.ExecTx(`insert into positions (partition_number, position) values (0, '999999')`))
	l.expect("the shop's check", recovery.CheckHistory(ctx, shop), recovery.ErrOlderCluster)

	l.recover().becomes("offered").becomes("offered")
	l.expect("offers", l.list(`select step from purchases order by step`), "[cart cart settle settle]")
}

func TestAnEndedOfferWhoseMoneyIsOnItsWayHoldsUpNoLine(t *testing.T) {
	l := newWorld(t).show("way", 2).enter(1).draw()
	l.must(l.Subscribe(t.Context(), &Subscriber{Event: l.dates[0], Language: "en", Mail: "x@way.test"}),
		l.store.ExecTx(`update subscribers set confirmed = 1`))
	l.becomes("offered").becomes("offered")
	l.must(l.EndOffers(t.Context(), l.dates[0]))
	for _, step := range []string{sale.Settle, sale.Arriving} {
		l.must(l.store.ExecTx(`update purchases set step = $1`, step))
	}
	for range 2 {
		l.lookAtDates(l.Notify)
	}
	l.expect("offers", l.list(`select step from purchases order by step`), "[arriving arriving cart cart]")
}
