package sale_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// killing runs a function on a shop that may be killed. The next shop finishes what is under way.
type killing func(do func(*sale.Sale) error)

// playWithKills plays a story until its shop was killed before and after each call. Odd calls lose their keys, too.
func playWithKills(w *saletest.World, t *testing.T, play func(id string, kill killing)) {
	for _, isAnswered := range []bool{false, true} {
		for n, more := 1, true; more && !t.Failed(); n++ {
			crash := &saletest.Crash{Call: n, Answered: isAnswered}
			play(fmt.Sprint(isAnswered, "-", n), func(do func(*sale.Sale) error) {
				var running sync.WaitGroup
				var err error
				running.Go(func() { err = do(w.NewShop(t, crash)) })
				running.Wait()
				must(t, err, w.DB.ExecTx(`update purchases set due = 1 where busy = 1`))
				next := w.NewShop(t, []http.RoundTripper{http.DefaultTransport, forgetful{}}[n%2])
				ids, err := w.DB.Texts(t.Context(), `select purchase from purchases where due = 1`)
				must(t, err)
				for _, id := range ids {
					next.Queue().Run(t.Context(), id)
				}
			})
			more = crash.At != ""
		}
	}
}

// reservedLines are carts whose first two places need each way of releasing.
var reservedLines = map[string]func() []*sale.Line{
	"seats and standing": func() []*sale.Line {
		standing := &sale.Line{ID: "standing", Event: shoptest.Parking}
		standing.Areas = []client.AreaQuantity{{Area: "Parking", Quantity: 3}}
		return []*sale.Line{saletest.BestOf(shoptest.Event, 1), standing}
	},
	"subscription": func() []*sale.Line {
		l := subscriptionLine()
		l.BestAvailable.Types["season"], l.Choice.Season.Events = 3, l.Choice.Season.Events[:2]
		return []*sale.Line{l}
	},
}

var reservationStories = map[string]func(c *saletest.Counter, kill killing){
	"holds are lost": func(c *saletest.Counter, kill killing) {
		before := c.Kept()
		c.LosesHolds()
		kill(func(s *sale.Sale) error { return s.TakeToTill(c.T.Context(), c.ID) })
		keepsPlaces(c, before)
	},
	"two are released": func(c *saletest.Counter, kill killing) {
		p := c.Now()
		kill(func(s *sale.Sale) error {
			return s.ReleaseSome(c.T.Context(), c.ID, p.Version(), saletest.FirstTicks(p, 2))
		})
		if left := c.Kept(); c.Now().PlaceCount() != p.PlaceCount()-2 || !p.IsSeason() && len(holdsOf(c.T, c.Sale, c.ID)) > 0 {
			c.T.Errorf("%s has %q", c.ID, left)
		}
	},
	"it lapses": func(c *saletest.Counter, kill killing) {
		c.Exec(`reserved_until = 1`)
		kill(func(s *sale.Sale) error { return s.PutBack(c.T.Context(), c.ID) })
		c.IsUndone(sale.ReasonLapsed)
	},
}

func TestReservationIsKilledAtEveryCall(t *testing.T) {
	for kind, lines := range reservedLines {
		for name, play := range reservationStories {
			t.Run(kind+", "+name, func(t *testing.T) {
				w := saletest.NewWorld(t)
				playWithKills(w, t, func(id string, kill killing) { play(w.Reserved(t, id, lines()...), kill) })
			})
		}
		t.Run(kind+", it is made", func(t *testing.T) {
			w := saletest.NewWorld(t)
			playWithKills(w, t, func(id string, kill killing) {
				c := w.StaffCart(t, id, lines()...)
				reserve := func(s *sale.Sale) error { return s.Reserve(t.Context(), c.Now(), saletest.Ann, 0, nil) }
				kill(reserve)
				if !c.Now().IsReserved() { // the till sends its form again
					must(t, reserve(c.Sale))
				}
				c.Kept()
			})
		})
	}
}

func TestASplitIsKilledAtEveryCall(t *testing.T) {
	w := saletest.NewWorld(t)
	playWithKills(w, t, func(id string, kill killing) {
		lines := reservedLines["seats and standing"]()
		lines[0].BestAvailable.Quantity = 2
		c := w.Reserved(t, id, lines...)
		before, p, part := c.Kept(), c.Now(), *c
		split := func(s *sale.Sale) (err error) {
			part.ID, err = s.SplitOff(t.Context(), id, p.Version(), saletest.FirstTicks(p, 3)[1:], "form", "olga")
			return err
		}
		kill(split)
		must(t, split(c.Sale))
		after := slices.Sorted(slices.Values(append(c.Kept(), part.Kept()...)))
		if !slices.Equal(after, before) || part.Now().PlaceCount() != 2 || part.Now().Amount+c.Now().Amount != p.Amount {
			t.Errorf("%s had %q, and its parts have %q", id, before, after)
		}
		part.PaysCash()
	})
}

func TestALinkIsTakenAndReleasedThroughKills(t *testing.T) {
	w, ctx := saletest.NewWorld(t), t.Context()
	playWithKills(w, t, func(id string, kill killing) {
		taken, released := withLink(w, t, id+"-taken"), withLink(w, t, id+"-released")
		pages := []string{taken.Now().Payment, released.Now().Payment}
		both := func(s *sale.Sale) error {
			return errors.Join(s.TakeToTill(ctx, taken.ID), s.Release(ctx, released.ID, nil))
		}
		kill(both)
		must(t, both(taken.Sale))
		taken.Kept()
		taken.PaysCash()
		released.IsUndone(sale.ReasonReleased)
		if slices.ContainsFunc(pages, func(page string) bool { return w.Bank.Pay(page, fakestripe.Good) }) {
			t.Errorf("%s can still be paid online", id)
		}
	})
}
