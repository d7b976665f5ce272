//go:build peers

package commands

import (
	"net/url"
	"regexp"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/demodata"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func TestEachVisitorOfTheDemoSeesABallotDrawn(t *testing.T) {
	t.Parallel()
	node := shoptest.StartEmptyNode(t)
	s := e2e.OpenAt(t, node, func(c *app.Config) {
		season := &demodata.Season{Today: time.Now(), Seats: demodata.UsualSeats, Unsold: true}
		e2e.Succeeds(t, season.Open(t.Context(), e2e.PlainClient(t, node)))
		playBallots(c, season.Seats, 50*time.Millisecond)
	})
	// The first page says this only before the first draw. Later it shows the price of the seats that are left.
	e2e.NewBuyer(t).Get(s.Shop).Sees("Ballot until")
	for _, name := range []string{"anna", "ben"} {
		b := e2e.NewBuyer(t).Get(s.Shop + "/s/" + demodata.BallotShow)
		if name == "ben" { // the dates of the first ballot are listed, too
			b.Sees("Ballot until").Get(regexp.MustCompile(`(?s).*"(/e/[^"]+)"`).FindStringSubmatch(b.Page)[1])
		}
		date := regexp.MustCompile(`name="date" value="([^"]+)"`).FindStringSubmatch(b.Sees("its own clock").Page)[1]
		b.Send("Enter the ballot", e2e.WishOf(name, name+"@buyer.test", date))
		s.EntryOf(t, name+"@buyer.test").Send("Confirm my", url.Values{}).Sees("These seats are kept").Sees(" of 11.")
	}
}
