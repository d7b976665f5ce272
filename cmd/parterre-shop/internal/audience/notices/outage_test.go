package notices

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// gate is a network that asks a function before each request.
type gate struct {
	network http.RoundTripper
	before  func(*http.Request) error
}

func (g gate) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := g.before(r); err != nil {
		return nil, err
	}
	return g.network.RoundTrip(r)
}

type rateLimited struct{ pay.Provider }

func (rateLimited) Read(context.Context, string) (*pay.Payment, error) { return nil, pay.ErrBusy }

func (l *lottery) busySale() *sale.Sale {
	s := l.shopThat(&crash{}).Post.Tickets.Sale
	s.Pay = rateLimited{s.Pay}
	return s
}

func (l *lottery) shopBehind(before func(*http.Request) error) *Notify {
	c := &crash{}
	n := l.shopThat(c)
	c.network = gate{c.network, before}
	return n
}

// saleWithout returns a shop's sale that cannot reach a server.
func (l *lottery) saleWithout(server string) *sale.Sale {
	return l.shopBehind(func(r *http.Request) error {
		if strings.HasSuffix(server, r.URL.Host) {
			return errors.New("connection refused")
		}
		return nil
	}).Post.Tickets.Sale
}

// expire lets the hold of the first rank expire, and dates the end of its offer back.
func (l *lottery) expire(ago time.Duration) *lottery {
	p := l.offer(1)
	_, err := l.core.ExtendOverriding(l.t.Context(), p.Event, p.Hold, 1)
	l.must(err)
	poll.For(l.t, "the hold to end", func() bool { return l.places().Held == 0 }, poll.Limit(time.Minute))
	l.must(l.store.ExecTx(`update purchases set pay_until = $2, due = $2 where purchase = $1`,
		p.ID, jobs.Now()-ago.Milliseconds()))
	return l
}

// try makes a sale work on the offer of the first rank.
func (l *lottery) try(s *sale.Sale, times int) *lottery {
	for range times {
		l.run(s.Queue(), `purchase = $1`, l.entry(1).Offer)
	}
	return l
}

func (l *lottery) checkOut(s *sale.Sale) *lottery {
	l.must(s.Checkout(l.t.Context(), l.entry(1).Offer, sale.Person{Name: "Fan", Mail: "1@" + l.name + ".test"}))
	return l
}

func TestAnOutageCostsNoRank(t *testing.T) {
	w := newWorld(t)
	const again, passed = "offered in", "left offered"
	for name, c := range map[string]struct {
		want   string
		outage func(*lottery)
	}{
		"none":              {passed, func(l *lottery) { l.expire(0) }},
		"none-while-paying": {passed, func(l *lottery) { l.checkOut(l.Post.Tickets.Sale).expire(time.Minute) }},
		"shop":              {again, func(l *lottery) { l.expire(time.Hour) }},
		"shop-while-paying": {again, func(l *lottery) { l.checkOut(l.Post.Tickets.Sale).expire(time.Hour) }},
		"shop-after-paying": {"bought in", func(l *lottery) { l.pay(1, fakestripe.Good).expire(time.Hour) }},
		"shop-for-a-moment": {"bought in", func(l *lottery) { l.pay(1, fakestripe.Good).expire(time.Minute) }},
		"cluster":           {again, func(l *lottery) { l.expire(0).try(l.saleWithout(w.node), 1) }},
		"cluster-while-paying": {again, func(l *lottery) {
			l.checkOut(l.Post.Tickets.Sale).expire(0).try(l.saleWithout(w.node), 1)
		}},
		"cluster-after-paying": {"bought in", func(l *lottery) {
			l.pay(1, fakestripe.Good).try(l.saleWithout(w.node), 1).expire(0)
		}},
		"provider": {again, func(l *lottery) { l.checkOut(l.saleWithout(l.payAt)).expire(0) }},
		"provider-for-a-moment": {passed, func(l *lottery) {
			l.checkOut(l.saleWithout(l.payAt)).try(l.Post.Tickets.Sale, 1).expire(0)
		}},
		"provider-while-paying": {again, func(l *lottery) {
			l.checkOut(l.Post.Tickets.Sale).try(l.saleWithout(l.payAt), 1).expire(0)
		}},
		"provider-after-paying": {"bought in", func(l *lottery) {
			l.pay(1, fakestripe.Good).expire(time.Hour).try(l.saleWithout(l.payAt), 20)
		}},
		"provider-on-the-way-back": {"bought in", func(l *lottery) {
			l.must(l.pay(1, fakestripe.Good).saleWithout(l.payAt).BackToCart(t.Context(), l.entry(1).Offer))
			l.expire(0)
		}},
		"provider-for-days": {"in offered", func(l *lottery) {
			l.checkOut(l.Post.Tickets.Sale).expire(48 * time.Hour)
			l.must(w.store.ExecTx(`update purchases set tries = 17280 where purchase = $1`, l.entry(1).Offer))
		}},
		"provider-for-days-after-paying": {"in offered", func(l *lottery) {
			l.pay(1, fakestripe.Stolen).becomes(again).becomes(again).pay(1, fakestripe.Good).expire(48 * time.Hour)
			l.must(w.store.ExecTx(`update purchases set tries = 17280 where purchase = $1`, l.entry(1).Offer))
		}},
		"rate-limit-for-days": {"in offered", func(l *lottery) {
			l.checkOut(l.Post.Tickets.Sale).expire(48 * time.Hour)
			l.must(w.store.ExecTx(`update purchases set tries = 8639 where purchase = $1`, l.entry(1).Offer))
			l.try(l.busySale(), 1)
		}},
		"rate-limit-on-the-way-back": {again, func(l *lottery) {
			l.must(l.checkOut(l.Post.Tickets.Sale).busySale().BackToCart(t.Context(), l.entry(1).Offer))
			l.expect("the reason", l.expire(0).letPass(1).offer(1).Reason, sale.ReasonOfferEnded)
		}},
		"none-but-a-rate-limit": {passed, func(l *lottery) {
			l.checkOut(l.Post.Tickets.Sale).expire(0).try(l.busySale(), 1)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w.t = t
			l := w.show(name, 1).enter(1, 1).draw().becomes("offered in")
			first := l.entry(1).Offer
			c.outage(l)
			l.lookAtDates(l.Notify) // the line may see the free seat first
			l.run(l.Post.Tickets.Sale.Queue(), `purchase = $1`, first)
			l.becomes(c.want)
			if c.want == again {
				l.expect("the first offer", w.list(`select step from purchases where purchase = '`+first+`'`), "[failed]")
				l.pay(1, fakestripe.Good).becomes("bought in")
			}
		})
	}
}

func TestAnOfferThatEndsDuringALookCostsNoRank(t *testing.T) {
	l := newWorld(t).show("during", 1).enter(1, 1).draw().becomes("offered in")
	l.checkOut(l.saleWithout(l.payAt))
	l.lookAtDates(l.shopBehind(func(r *http.Request) error {
		if strings.Contains(r.URL.RawQuery, "waiting") && l.places().Held > 0 { // it reads the places that the line may have
			l.expire(0)
		}
		return nil
	}))
	l.expect("held places", l.places().Held, 0)
	l.becomes("offered in").becomes("offered in").pay(1, fakestripe.Good).becomes("bought in")
}

func TestALateOfferIsMailedIfNoNewOneCanFollow(t *testing.T) {
	w := newWorld(t)
	w.box.Set(fakesmtp.Throttling)
	l := w.show("last", 1).enter(1).draw().becomes("offered")
	_, err := w.core.PatchEvent(t.Context(), l.dates[0], client.Settings{StartsAt: new(time.Now().Add(OpenBefore))})
	w.must(err, w.store.ExecTx(`update purchases set created = 2 * created - pay_until`))
	w.box.Set(fakesmtp.None)
	l.Notify = l.shopThat(&crash{}) // with no cached event
	l.expect("mails", l.becomes("offered").mailed(), "[1:offer]")
}
