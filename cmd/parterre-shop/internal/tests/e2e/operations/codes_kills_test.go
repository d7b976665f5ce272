//go:build peers

package operations

import (
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

var carts = flag.Int("carts", 100, "carts that want a code at once; a tenth of them can have it")

// Many carts want a code at once, at two shops, one of which is killed. Exactly as many get it as it has uses, and the
// uses of the buyers who do not pay come back.
func TestACodeInARush(t *testing.T) {
	s, uses := newStorm(t), *carts/10

	_, err := s.core.As(s.makeKey("paula", "planner")).PatchEvent(t.Context(), shoptest.Event,
		client.Settings{HoldTTLSeconds: new(3600)})
	if err != nil {
		t.Fatal(err)
	}
	o := &e2e.PlainBrowser{Buyer: e2e.NewBuyer(t), Shop: "http://" + s.shops[0].address}
	poll.For(t, "the first shop to start", func() bool {
		return answerHas(http.Get(o.Shop + "/staff/"))("API key")
	}, poll.Limit(5*e2e.Patience))
	o.Open("/staff/codes")
	o.Fill("API key", s.makeKey("olga", "planner"))
	o.Press("Sign in")
	o.Fill("Code", "RUSH")
	o.Fill("Percent off", "20")
	o.Fill("Tickets for each code", fmt.Sprint(uses))
	o.Press("Make the code")

	orders := make([]string, *carts)
	eachOrder(orders, 16, func(i int) {
		page, _ := s.ask("/e/"+shoptest.Event, nil)
		_, orders[i] = s.ask("/e/"+shoptest.Event,
			url.Values{"id": e2e.Hidden.FindStringSubmatch(page)[2:], "quantity": {"1"}})
	})
	var killing sync.WaitGroup
	killing.Go(func() {
		for used := 0; used < uses/3 && t.Context().Err() == nil; time.Sleep(5 * time.Millisecond) {
			_ = s.db.QueryRow(`select used from codes where kind = $1`, codes.Plain).Scan(&used) // it is asked again
		}
		s.shops[1].Kill()
		s.startShop(1)
	})
	var lucky, late atomic.Int64
	unpaid := int64(uses * 21 / 100)
	reduced := make([]bool, len(orders))
	eachOrder(orders, len(orders), func(i int) {
		_, to := s.ask(orders[i]+"/code", url.Values{"code": {"rush"}})
		var page string
		poll.ComesTrue(func() bool { // the killed shop's claim has to end
			page, _ = s.ask(to, nil)
			return strings.Contains(page, "Your cart")
		}, poll.Every(time.Second))
		reduced[i] = strings.Contains(page, "Pay "+e2e.Francs("40.00"))
		if reduced[i] {
			lucky.Add(1)
		} else if strings.Contains(page, "This code is used up") {
			late.Add(1)
		}
	})
	killing.Wait()
	if lucky.Load() != int64(uses) || late.Load() != int64(*carts-uses) {
		t.Fatalf("%d carts have the code, and %d read that it is used up", lucky.Load(), late.Load())
	}
	eachOrder(orders, 16, func(i int) {
		if b := (&someone{storm: s, name: fmt.Sprint("buyer", i), order: orders[i]}); reduced[i] && lucky.Add(-1) >= unpaid {
			s.bank.Pay(b.checkOut(), fakestripe.Good)
			s.ask(orders[i]+"/paid", nil)
		} else {
			s.ask(orders[i]+"/leave", url.Values{})
		}
	})
	s.settle()
	var used, tickets int64
	err = s.db.QueryRow(`select used, (select count(*) from tickets where price = 4000) from codes`).Scan(&used, &tickets)
	if want := int64(uses) - unpaid; err != nil || used != want || tickets != want {
		t.Errorf("%d uses are taken and %d tickets have the code, want %d: %v", used, tickets, want, err)
	}
	t.Logf("%d carts: %d had the code, %d read that it is used up; %d uses and tickets at the end", *carts, uses,
		late.Load(), used)
}

// eachOrder calls do with the index of each order, a number of them at once.
func eachOrder(orders []string, atOnce int, do func(int)) {
	var next atomic.Int64
	var doing sync.WaitGroup
	for range atOnce {
		doing.Go(func() {
			for i := int(next.Add(1)) - 1; i < len(orders); i = int(next.Add(1)) - 1 {
				do(i)
			}
		})
	}
	doing.Wait()
}
