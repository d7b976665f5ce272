package sale_test

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func refundOf(t sale.Ticket) sale.ChangeRequest {
	return sale.ChangeRequest{Kind: sale.ToRefund, ByStaff: true, Tickets: []string{t.Name}}
}

func TestAnOrderNeverGetsASeatOfItsEndedTicketAgain(t *testing.T) {
	for name, end := range map[string]func(*saletest.Fair, *saletest.Counter, sale.Ticket){
		"returned": func(_ *saletest.Fair, c *saletest.Counter, ended sale.Ticket) { c.Grants(refundOf(ended)) },
		"exchanged": func(f *saletest.Fair, c *saletest.Counter, ended sale.Ticket) {
			exchangeFor(f, c, saletest.WithLines("next", saletest.BestOf(shoptest.Event, 1)), ended)
		},
		"transferred": func(f *saletest.Fair, c *saletest.Counter, ended sale.Ticket) {
			c.Must(saletest.Transfer(f.T.Context(), c.Sale, c.Now(), []string{ended.Name}, "friend", saletest.Ann))
			c.Finish(f.T, "friend")

			// The friend's order is another one, so it may take the seat that the ticket had first.
			friend := *c
			friend.ID = "friend"
			friend.Reseats("play", "A-2-1>A-1-1")
			friend.Reseats("play", "A-1-1>A-3-1")
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := saletest.NewFair(t)
			c := partyAt(f, "play", "", "A-1-1 A-1-2")
			first := c.TicketFor("play", "A-1-1")
			c.Reseats("play", "A-1-1>A-2-1")
			last := c.TicketFor("play", "A-2-1")
			end(f, c, last)
			f.Rest()

			for _, old := range []sale.Ticket{first, last} {
				wantObstacle(c, c.RequestTo(sale.ToOtherSeats, "play", "A-1-2>"+old.Place), sale.ErrEndedSeat)
				c.Scans(old, client.CodeTicketVoid)
			}

			for _, move := range []string{"A-1-2>A-1-5", "A-1-5>A-1-6", "A-1-6>A-1-5", "A-1-5>A-1-2"} {
				c.Reseats("play", move)
			}
		})
	}
}

// The first printout of a moved ticket must stay void, also if that ticket is refunded later.
func TestATicketGoesBackOnlyToItsOwnSeats(t *testing.T) {
	f := saletest.NewFair(t)
	c := partyAt(f, "play", "", "A-1-1 A-1-2")
	first := c.TicketFor("play", "A-1-1")
	c.Reseats("play", "A-1-1>A-2-1")
	c.Grants(c.RequestTo(sale.ToTicketType, "play", "A-2-1>child"))
	c.Reseats("play", "A-2-1>A-2-2")
	for _, seat := range []string{"A-1-1", "A-2-1"} {
		wantObstacle(c, c.RequestTo(sale.ToOtherSeats, "play", "A-1-2>"+seat), sale.ErrEndedSeat)
	}

	for _, move := range []string{"A-2-2>A-1-1", "A-1-1>A-2-1", "A-2-1>A-1-1", "A-1-1>A-2-2"} {
		c.Reseats("play", move)
	}

	c.Grants(refundOf(c.TicketFor("play", "A-2-2")))
	c.Scans(first, client.CodeTicketVoid)
}

// Release 1.0.0 let two tickets of an order have one seat in turn.
func TestNoTicketGoesBackToASeatThatTwoHaveHad(t *testing.T) {
	f := saletest.NewFair(t)
	c := partyAt(f, "play", "", "A-1-1 A-1-2")
	c.Reseats("play", "A-1-1>A-2-1")
	c.ReseatsUnchecked("play", "A-1-2>A-1-1")
	c.Reseats("play", "A-1-1>A-3-1")

	wantObstacle(c, c.RequestTo(sale.ToOtherSeats, "play", "A-2-1>A-1-1"), sale.ErrEndedSeat)
	wantObstacle(c, c.RequestTo(sale.ToOtherSeats, "play", "A-3-1>A-1-1"), sale.ErrEndedSeat)
}

func TestAnOlderClusterLetsATicketComeBackButNoEndedSeat(t *testing.T) {
	f := saletest.NewFair(t)
	c := partyAt(f, "play", "", "A-1-1 A-1-2")
	c.Sale = f.NewShop(t, meddler(func(r *http.Request) *http.Response {
		if r.URL.Path != "/v1/me" {
			return nil
		}

		answer := httptest.NewRecorder()
		answer.Header().Set("Content-Type", "application/json")
		_, _ = answer.WriteString(`{"feature_level": 6}`)
		return answer.Result()
	}))

	for _, move := range []string{"A-1-1>A-2-1", "A-2-1>A-1-1", "A-1-1>A-2-1"} {
		c.Reseats("play", move)
	}

	wantObstacle(c, c.RequestTo(sale.ToOtherSeats, "play", "A-1-2>A-1-1"), sale.ErrEndedSeat)

	c.Grants(refundOf(c.TicketFor("play", "A-2-1")))
	wantObstacle(c, c.RequestTo(sale.ToOtherSeats, "play", "A-1-2>A-1-1"), sale.ErrEndedSeat)
	wantObstacle(c, c.RequestTo(sale.ToOtherSeats, "play", "A-1-2>A-2-1"), sale.ErrEndedSeat)
}

func TestASubscriberGetsNoSeatOfAReturnedEvening(t *testing.T) {
	f := saletest.NewFair(t)
	c := f.Subscribes("p", "A-1-1", "A-1-2")
	c.Grants(refundOf(c.TicketFor(shoptest.Season[1], "A-1-1")))

	request := c.RequestTo(sale.ToOtherSeats, shoptest.Season[1], "A-1-2>A-1-1")
	wantObstacle(c, request, sale.ErrEndedSeat)
	request.AreRegular = true
	wantObstacle(c, request, sale.ErrEndedSeat)
}

func TestASeatThatEndsAfterThePlanIsRefused(t *testing.T) {
	f := saletest.NewFair(t)
	c := partyAt(f, "play", "", "A-1-1 A-1-2")
	c.Reseats("play", "A-1-1>A-2-1")
	moved := c.TicketFor("play", "A-2-1")

	// A colleague's cancellation arrives between the plan and its change.
	hasCancelled := false
	shop := f.NewShop(t, meddler(func(r *http.Request) *http.Response {
		if r.Method != http.MethodGet && !hasCancelled {
			hasCancelled = true
			_, err := f.Sale.Core.CancelTickets(t.Context(), "play", c.Now().Hold, []string{moved.Name})
			c.Must(err)
		}
		return nil
	}))

	_, err := shop.Accept(t.Context(), c.Now(), c.RequestTo(sale.ToOtherSeats, "play", "A-1-2>A-1-1"), sale.Consent{})
	if !errors.Is(err, sale.ErrEndedSeat) {
		t.Errorf("the move gets %v", err)
	}
}

func TestTheShopDecidesNothingByATruncatedHistory(t *testing.T) {
	f := saletest.NewFair(t)
	c := partyAt(f, "play", "", "A-1-1 A-1-2")
	shop := f.NewShop(t, meddler(func(r *http.Request) *http.Response {
		if r.Method != http.MethodGet || !strings.HasSuffix(r.URL.Path, "/orders/"+c.Now().Hold) {
			return nil
		}

		answer, err := http.DefaultTransport.RoundTrip(r)
		c.Must(err)
		body, err := io.ReadAll(answer.Body)
		c.Must(errors.Join(err, answer.Body.Close()))

		body = bytes.Replace(body, []byte("{"), []byte(`{"truncated":true,`), 1)
		answer.Body, answer.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		return answer
	}))

	_, move := shop.Plan(t.Context(), c.Now(), c.RequestTo(sale.ToOtherSeats, "play", "A-1-2>A-2-1"))
	_, refund := shop.Plan(t.Context(), c.Now(), refundOf(c.TicketFor("play", "A-1-1")))
	truncated := &client.Order{Event: "play", Order: c.Now().Hold, Truncated: true}
	_, seats := shop.MayTakeSeat(t.Context(), truncated, c.TicketFor("play", "A-1-2").Name, "A-2-1")
	for name, err := range map[string]error{"move": move, "refund": refund, "ended seats": seats} {
		if err == nil || !strings.Contains(err.Error(), "cannot read its whole history") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOnlyANameWhoseTicketCannotBeFollowedIsDoubtful(t *testing.T) {
	// "A>B" is a move that names its new seat, "A>" one that does not, and "A" a return. The seat A is valid at the end.
	for history, want := range map[string]bool{
		"A> B C>":        true,
		"A>B B> C D>A":   true,
		"A> B C>A A> D>": true,
		"A> B>":          false, // nothing has ended
		"C A> B>":        false, // the return was before
		"A>B C B>A":      false, // the same ticket is back
		"A>B B C>":       false, // RevivedNames finds it
		"B> C":           false, // no ticket has left A
	} {
		o := &client.Order{}
		o.Places = []client.Place{{Ticket: "A", Seat: "A"}}
		for step := range strings.FieldsSeq(history) {
			from, to, isMove := strings.Cut(step, ">")
			gone := client.RemovedPlace{Place: client.Place{Ticket: from, Seat: from}, Why: sale.WhyCancelled, ReplacedBy: to}
			if isMove {
				gone.Why = sale.WhyChanged
			}
			o.Removed = append(o.Removed, gone)
		}

		if got := sale.DoubtfulNames(o); got["A"] != want || len(got) > 1 {
			t.Errorf("%s: %v", history, got)
		}
	}
}
