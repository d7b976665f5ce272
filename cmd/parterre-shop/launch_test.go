package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// Half of the visitors can buy, and the others cannot, whatever they send.
func TestASilentLaunch(t *testing.T) {
	s := open(t)
	olga := s.signIn(t, "/staff/events/"+shoptest.Event+"/room", s.key(t, "olga", "planner"))
	olga.fill("Share of visitors, in percent", "50")
	olga.press("Set the share")
	olga.sees("The sale is for 50 % of the visitors.")

	const closed = "Tickets are not on sale at the moment."
	page := s.shop + "/e/" + shoptest.Event
	answers := map[bool]*buyer{}
	for range 200 { // all the same: one in 2^199 times
		b := newBuyer(t).get(page)
		out := strings.Contains(b.page, closed)
		if b.get(page); out != strings.Contains(b.page, closed) {
			t.Fatal("a visitor had two answers")
		}
		if answers[out] = b; len(answers) == 2 {
			break
		}
	}
	if len(answers) != 2 {
		t.Fatal("all visitors had the same answer")
	}
	answers[false].buy(s, "anna", "1")
	if b := answers[false]; b.status(b.http.PostForm(s.shop+"/embed/e/"+shoptest.Event+"/map", nil)) != http.StatusNotFound {
		t.Error("another site, which sends no cookie, gets a seat map")
	}

	other := newBuyer(t).get(s.shop + "/e/" + shoptest.Parking)
	name := hidden.FindStringSubmatch(other.page)
	outside := answers[true]
	outside.take(outside.http.PostForm(page, url.Values{"id": {name[2]}, "quantity": {"1"}}))
	outside.sees(closed)

	olga.fill("Share of visitors, in percent", "100")
	olga.press("Set the share")
	outside.buy(s, "ben", "1")
}

func TestNoWayLeadsAroundASilentLaunchOrAWaitingRoom(t *testing.T) {
	s := open(t)
	shoptest.OpenSeason(t, s.core)
	db := s.openBooks(t)
	const closed, season = "Tickets are not on sale at the moment.", "/season/league/season"
	left := func() *buyer { return newBuyer(t).choose(s, "1").send("/leave", url.Values{}) }
	again, queues, inCart := left(), left(), newBuyer(t).choose(s, "1").says(">Add<")
	seasonAgain := newBuyer(t).get(s.shop+season).send("type:season", url.Values{"type:season": {"1"}})
	seasonAgain.send("/leave", url.Values{})
	seasonForm := newBuyer(t).get(s.shop + season)

	_, err := s.core.PutRoom(t.Context(), shoptest.Event, client.RoomSettings{Mode: "fifo"})
	succeeds(t, err)
	queues.send("/again", url.Values{}).sees("Please join the waiting room first.")

	for _, event := range []string{shoptest.Event, shoptest.Parking, shoptest.Season[1]} {
		succeeds(t, shows.Tables{Store: db}.SetShare(event, 0))
	}
	newBuyer(t).get(s.shop + season).sees(closed)
	newBuyer(t).get(s.shop + "/e/" + shoptest.Season[1]).sees(closed)
	newBuyer(t).get(s.shop + "/e/" + shoptest.Event).sees(closed)
	seasonForm.send("type:season", url.Values{"type:season": {"1"}}).says(closed)
	seasonAgain.send("/again", url.Values{}).says(closed)
	again.send("/again", url.Values{}).says(closed)
	inCart.get(inCart.at.Path).lacks(">Add<")
	parking := url.Values{"event": {shoptest.Parking}, "area": {"Parking"}, "quantity": {"1"}}
	inCart.isRefused(inCart.at.String()+"/add", parking, http.StatusNotFound, "")
}
