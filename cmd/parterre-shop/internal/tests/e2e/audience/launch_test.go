package audience

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// Half of the visitors can buy, and the others cannot, whatever they send.
func TestASilentLaunch(t *testing.T) {
	s := e2e.Open(t)
	olga := s.SignIn(t, "/staff/events/"+shoptest.Event+"/room", s.Key(t, "olga", "planner"))
	olga.Fill("Share of visitors, in percent", "50")
	olga.Press("Set the share")
	olga.Sees("The sale is for 50 % of the visitors.")

	const closed = "Tickets are not on sale at the moment."
	page := s.Shop + "/e/" + shoptest.Event
	answers := map[bool]*e2e.Buyer{}
	for range 200 { // all the same: one in 2^199 times
		b := e2e.NewBuyer(t).Get(page)
		out := strings.Contains(b.Page, closed)
		b.Get(page)
		if out != strings.Contains(b.Page, closed) {
			t.Fatal("a visitor had two answers")
		}
		answers[out] = b
		if len(answers) == 2 {
			break
		}
	}
	if len(answers) != 2 {
		t.Fatal("all visitors had the same answer")
	}
	answers[false].Buy(s, "anna", "1")
	if b := answers[false]; b.Status(b.HTTP.PostForm(s.Shop+"/embed/e/"+shoptest.Event+"/map",
		nil)) != http.StatusNotFound {
		t.Error("another site, which sends no cookie, gets a seat map")
	}

	other := e2e.NewBuyer(t).Get(s.Shop + "/e/" + shoptest.Parking)
	name := e2e.Hidden.FindStringSubmatch(other.Page)
	outside := answers[true]
	outside.Take(outside.HTTP.PostForm(page, url.Values{"id": {name[2]}, "quantity": {"1"}}))
	outside.Sees(closed)

	olga.Fill("Share of visitors, in percent", "100")
	olga.Press("Set the share")
	outside.Buy(s, "ben", "1")
}

func TestNoWayLeadsAroundASilentLaunchOrAWaitingRoom(t *testing.T) {
	s := e2e.Open(t)
	shoptest.OpenSeason(t, s.Core)
	db := s.OpenBooks(t)
	const closed, season = "Tickets are not on sale at the moment.", "/season/league/season"
	left := func() *e2e.Buyer { return e2e.NewBuyer(t).Choose(s, "1").Send("/leave", url.Values{}) }
	again, queues, inCart := left(), left(), e2e.NewBuyer(t).Choose(s, "1").Says(">Add<")
	seasonAgain := e2e.NewBuyer(t).Get(s.Shop+season).Send("type:season", url.Values{"type:season": {"1"}})
	seasonAgain.Send("/leave", url.Values{})
	seasonForm := e2e.NewBuyer(t).Get(s.Shop + season)

	_, err := s.Core.PutRoom(t.Context(), shoptest.Event, client.RoomSettings{Mode: "fifo"})
	e2e.Succeeds(t, err)
	queues.Send("/again", url.Values{}).Sees("Please join the waiting room first.")

	for _, event := range []string{shoptest.Event, shoptest.Parking, shoptest.Season[1]} {
		e2e.Succeeds(t, shows.Tables{Store: db}.SetShare(event, 0))
	}
	e2e.NewBuyer(t).Get(s.Shop + season).Sees(closed)
	e2e.NewBuyer(t).Get(s.Shop + "/e/" + shoptest.Season[1]).Sees(closed)
	e2e.NewBuyer(t).Get(s.Shop + "/e/" + shoptest.Event).Sees(closed)
	seasonForm.Send("type:season", url.Values{"type:season": {"1"}}).Says(closed)
	seasonAgain.Send("/again", url.Values{}).Says(closed)
	again.Send("/again", url.Values{}).Says(closed)
	inCart.Get(inCart.At.Path).Lacks(">Add<")
	parking := url.Values{"event": {shoptest.Parking}, "area": {"Parking"}, "quantity": {"1"}}
	inCart.IsRefused(inCart.At.String()+"/add", parking, http.StatusNotFound, "")
}
