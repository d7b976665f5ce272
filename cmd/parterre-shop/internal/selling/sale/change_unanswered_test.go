package sale_test

import (
	"errors"
	"net/http"
	"net/http/httputil"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

// unanswered is a network on which the change of a second order gets no answer.
type unanswered struct {
	arrivesAt int // the number of the change with which that request reaches the core; 0 = it never does
	changes   int
	request   *http.Request
}

func (u *unanswered) RoundTrip(r *http.Request) (*http.Response, error) {
	if text, err := httputil.DumpRequest(r, true); err != nil || !strings.Contains(string(text), `"replace"`) {
		return http.DefaultTransport.RoundTrip(r)
	}
	u.changes++
	if u.changes == 2 {
		u.request = r
	}
	if u.changes == u.arrivesAt {
		answer, err := http.DefaultTransport.RoundTrip(u.request.WithContext(r.Context()))
		if err != nil {
			return nil, err
		}
		defer answer.Body.Close()
	}
	if u.changes == 2 {
		return nil, errors.New("no answer")
	}
	return http.DefaultTransport.RoundTrip(r)
}

func TestALaterOrderWithoutAnAnswerMovesNoEarlierOneBack(t *testing.T) {
	f := saletest.NewFair(t)
	for event, arrivesAt := range map[string]int{"lost": 0, "arrived": 2, "late": 3} {
		c := partyAt(f, event, "", "A-1-1", "A-1-2")
		move := granting(c, c.RequestTo(sale.ToOtherSeats, event, "A-1-1>A-2-1", "A-1-2>A-2-2"))
		must(t, move(f.NewShop(t, &unanswered{arrivesAt: arrivesAt})))
		f.Has(c, 2, 10000, 0, "")
		wantHolders(c, "A-1-1>A-2-1", "A-1-2>A-2-2")
	}
}

func TestAMoveIsFinishedBeforeACorrectedAddressGetsNewCodes(t *testing.T) {
	f := saletest.NewFair(t)
	c := f.Subscribes("p", "A-1-1")
	request := sale.ChangeRequest{Kind: sale.ToOtherSeats, ByStaff: true, AreRegular: true, To: map[string]string{}}
	for _, name := range c.NamesAt(shoptest.Season...) {
		request.To[name] = "A-2-1"
	}
	if !f.Interrupt(t, saletest.Kill, granting(c, request)) {
		t.Fatal("the move was not interrupted")
	}
	c.Exec(`busy = 0`) // as between two tries of settling
	c.Must(c.SendAgain(t.Context(), c.ID, "right@buyer.test", nil, sale.Author{}))
	f.Rest()
	for _, event := range shoptest.Season {
		if name := c.TicketFor(event, "A-2-1").Name; !c.Now().IsReissued(event, name[:strings.LastIndex(name, "-")]) {
			t.Errorf("the ticket for %s has no new code", event)
		}
	}
	wantUnfinished(c)
	c.Renews("A-2-1")
}

func TestAMoveIsFinishedAlthoughItsFirstTicketWasPassedOn(t *testing.T) {
	f := saletest.NewFair(t)
	c := partyAt(f, "play", "", "A-1-1", "A-1-2")
	if !f.Interrupt(t, saletest.Kill, granting(c, c.RequestTo(sale.ToOtherSeats, "play", "A-1-1>A-2-1", "A-1-2>A-2-2"))) {
		t.Fatal("the move was not interrupted")
	}
	moved, err := c.Core.Order(t.Context(), "play", c.Now().Lines[0].Hold)
	must(t, err)
	must(t, saletest.Transfer(t.Context(), f.Sale, c.Now(), []string{moved.Places[0].Ticket}, "ben", saletest.Ann))
	f.Has(c, 1, 10000, 0, "")
	if got := c.TicketAt(5000).Place; got != "A-2-2" {
		t.Errorf("the second ticket is for %s", got)
	}
}
