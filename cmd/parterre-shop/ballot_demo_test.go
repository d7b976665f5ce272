//go:build peers

package main

import (
	"net/url"
	"regexp"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestEachVisitorOfTheDemoSeesABallotDrawn(t *testing.T) {
	t.Parallel()
	node := shoptest.StartEmptyNode(t)
	s := openAt(t, node, func(c *config) {
		season := &demodata.Season{Today: time.Now(), Seats: demoSeats, Unsold: true}
		succeeds(t, season.Open(t.Context(), plainClient(t, node)))
		c.playBallots(season.Seats, 50*time.Millisecond)
	})
	for _, name := range []string{"anna", "ben"} {
		b := newBuyer(t).get(s.shop).sees("Ballot until").get("/s/" + demodata.BallotShow)
		if name == "ben" { // the dates of the first ballot are listed, too
			b.sees("Ballot until").get(regexp.MustCompile(`(?s).*"(/e/[^"]+)"`).FindStringSubmatch(b.page)[1])
		}
		date := regexp.MustCompile(`name="date" value="([^"]+)"`).FindStringSubmatch(b.sees("its own clock").page)[1]
		b.send("Enter the ballot", wishOf(name, name+"@buyer.test", date))
		s.entryOf(t, name+"@buyer.test").send("Confirm my", url.Values{}).sees("These seats are kept").sees(" of 11.")
	}
}
