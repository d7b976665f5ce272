package audience

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

// A visitor of a sold-out event is notified when a place is free again, and can unsubscribe with a click.
func TestAPlaceIsFreeAgain(t *testing.T) {
	s := e2e.Open(t)
	booth := e2e.OpenBooth(t, s)
	anna := e2e.BuyBooth(t, booth)
	ben := e2e.NewBuyer(t).Get(booth).Sees("Sold out")
	ben.Send("Email me", url.Values{"mail": {"x@"}}).Sees("after the @")
	ben.AskForPlaces("ben@buyer.test")
	ben.Get(s.Question(t, "ben@buyer.test")).Send("Yes", url.Values{}).Sees("email you when tickets")

	anna.Send("Return for a refund", url.Values{"ticket": anna.Tickets()}).Sees("no longer has any valid tickets")
	news := s.Mail(t, "ben@buyer.test", "Tickets available again: booth")
	if !slices.Contains(strings.Fields(news.Text), booth) {
		t.Errorf("it does not lead to the event: %s", news.Text)
	}
	unsubscribe(ben, news)
	ben.Get(news.Stop).Sees("not get any more ticket alerts")
}
