package main

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/fakebeacon"
)

// lottery is a shop whose ballots have a chain and a clock of the test's own. Its beacon is silent.
type lottery struct {
	*street
	t             *testing.T
	chain         *fakebeacon.Beacon
	ahead         atomic.Int64
	closes, draws time.Time
	name          string // of the ballot
	olga          *plainBrowser
}

func openLottery(t *testing.T, node, name string) *lottery {
	l := &lottery{t: t, name: name, chain: fakebeacon.New(), closes: time.Now().UTC().AddDate(0, 0, 7).Truncate(time.Hour)}
	l.draws = l.closes.AddDate(0, 0, 3)
	l.street = openAt(t, node, func(c *config) {
		c.beacon = ballot.Source{Chain: l.chain.Chain}
		c.beacon.Now = func() time.Time { return time.Now().Add(time.Duration(l.ahead.Load())) }
	})
	l.olga = l.signIn(t, "/staff/", l.key(t, "olga", "planner", "box_office"))
	return l
}

func (l *lottery) fillTimes(draws time.Time) {
	for label, at := range map[string]time.Time{"Entries open": time.Now(), "Entries close": l.closes, "The draw": draws} {
		set(l.olga.field(label), "value", at.UTC().Format("2006-01-02T15:04"))
	}
}

// passTo moves the clock, and lets the shop look at its ballots.
func (l *lottery) passTo(at time.Time) {
	l.ahead.Store(int64(time.Until(at)))
	_, err := l.openBooks(l.t).Exec(`update ballots set due = 0 where busy = 0`)
	succeeds(l.t, err)
}

func (l *lottery) signature() string { return l.chain.Sign(l.chain.Chain.RoundAt(l.draws)) }

func wishOf(name, mail string, dates ...string) url.Values {
	return url.Values{"name": {name}, "mail": {mail}, "date": dates, "places": {"2"}, "category": {"1"}}
}

// entryOf opens the link that an address got for its entry.
func (s *street) entryOf(t *testing.T, mail string) *buyer {
	t.Helper()
	return newBuyer(t).get(regexp.MustCompile(`http\S+/entry/\S+`).FindString(s.mail(t, mail, "Confirm your entry").Text))
}

// enterFarm enters and confirms ten addresses of one domain.
func (l *lottery) enterFarm(dates ...string) (entries []*buyer) {
	for i := range 10 {
		wish := wishOf(fmt.Sprintf("Tom %c", 'A'+i), fmt.Sprint("t", i, "@mailfarm.example"), dates...)
		newBuyer(l.t).get(l.shop+"/b/"+l.name).send("Enter the ballot", wish)
	}
	for i := range 10 {
		entries = append(entries, l.entryOf(l.t, fmt.Sprint("t", i, "@mailfarm.example")).send("Confirm my", url.Values{}))
	}
	return entries
}

func TestABallotOnTourGivesEachDateItsTownTimeAndMoney(t *testing.T) {
	l := openLottery(t, shoptest.StartNode(t), "cats")
	books := l.openBooks(t)
	inZurich := l.openCats(t, books, 1)
	away := shows.Show{DateOf: "/cats", Place: shows.Place{Name: "Budokan", Town: "Chiyoda"}}
	succeeds(t, away.Save(books, "away", shows.DateOfColumn, shows.PlaceColumn))
	_, err := l.core.PutEvent(t.Context(), "away", client.Settings{
		Chart: "hall", StartsAt: new(inZurich.AddDate(0, 0, -2)), State: "on_sale",
		TimeZone: new("Asia/Tokyo"), Currency: "JPY", Prices: map[string]int64{"1": 900},
	})
	succeeds(t, err)
	l.olga.open("/staff/events/away/ballot")
	l.fillTimes(l.draws)
	l.olga.press("Save the ballot")
	closes := l.closes.Format("15:04") + " (Tokyo time)"
	l.olga.says(closes)

	b := newBuyer(t).get(l.shop+"/b/cats").says(closes, "21:00 (Tokyo time) Chiyoda", "12:00 Zürich")
	b.says("CHF\u00a060.00 / JPY\u00a0900").lacks("Budokan")
	b.send("Enter the ballot", wishOf("anna", "anna@buyer.test", "cats-0"))
	l.entryOf(t, "anna@buyer.test").says("<dd>CHF\u00a03.50", "<dd>CHF\u00a0123.50").lacks("Budokan")

	// A proxy may share the empty form, but never a typed address.
	isShared := func(answer *http.Response, err error) bool {
		b.status(answer, err)
		return strings.Contains(answer.Header.Get("Cache-Control"), "public")
	}
	if !isShared(http.Get(l.shop+"/b/cats")) || isShared(http.PostForm(l.shop+"/b/cats", wishOf("", "a@buyer.test"))) ||
		isShared(http.PostForm(l.shop+"/b/cats", wishOf("a", "a@buyer.test", "cats-0"))) {
		t.Error("proxies share the wrong pages")
	}
}
