package audience

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

var comeBack = flag.Duration("come-back", 0, "over how long 200 places come back to a line of 5,000; 0 = a small line")

// Example 5, the killed shop, is TestKilledWhileMakingAnOffer in package notices.
func TestAWaitingListKeepsPlaces(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	for name, example := range map[string]func(*testing.T, *e2e.House){
		"2 an unpaid offer goes back to the list": func(t *testing.T, h *e2e.House) {
			unpaidOfferGoesBack(t, h, "two", false)
		},
		"3 so do standing places": func(t *testing.T, h *e2e.House) {
			unpaidOfferGoesBack(t, h, "three", true)
		},
		"4 the next who fits is served":        nextWhoFitsIsServed,
		"7 no, thanks":                         noThanks,
		"8 a free place is there at once":      freePlaceIsThereAtOnce,
		"9 a late payment goes back":           latePaymentGoesBack,
		"10 the list ends with the event":      listEndsWithTheEvent,
		"a move keeps the line and its places": moveKeepsTheLine,
		"a person who has bought joins again":  buyerJoinsAgain,
		"the cart says what leaving it does":   offersCartWarns,
		"the first in line begins the list":    firstInLineBeginsTheList,
	} {
		h.RunExample(t, name, example)
	}
}

func unpaidOfferGoesBack(t *testing.T, h *e2e.House, event string, standing bool) {
	s := h.SellOut(t, event, 2, standing)
	s.Join("anna", "1")
	s.GiveBack(1)
	anna := s.Offer("anna")
	h.Becomes(t, 1, `update purchases set due = 1 where purchase = $1 and step = 'cart' and pay_until > $2 returning 1`,
		anna.CartID(), time.Now().Add(110*time.Minute).UnixMilli())
	anna.Sees("Order not completed")
	h.Becomes(t, 0, `select count(*) from subscribers where event = $1`, event)
	if s.IsOpen() {
		t.Error("the place is open to everybody")
	}
	s.Join("ben", "1")
	s.Offer("ben").Pay("ben")
	h.Becomes(t, 0, `select count(*) from subscribers where event = $1`, event)
}

func nextWhoFitsIsServed(t *testing.T, h *e2e.House) {
	s := h.SellOut(t, "four", 6, false)
	e2e.NewBuyer(t).Get(h.Shop+"/e/four").Send("/news", url.Values{"mail": {"x@four.test"}, "quantity": {"99"}}).
		Sees("fewer")
	s.Join("anna", "4")
	s.Join("ben", "2")
	s.GiveBack(2)
	s.Offer("ben").Sees("2 tickets")
	planner := h.SignIn(t, "/staff/events/four/waiting", h.Key(t, "paula", "planner"))
	planner.Sees("Open offers").Sees("Next in line")
	if strings.Contains(planner.Page, "anna") {
		t.Error("a planner sees who waits")
	}
	s.GiveBack(4)
	s.Offer("anna").Sees("4 tickets")
}

func firstInLineBeginsTheList(t *testing.T, h *e2e.House) {
	s := h.OpenList(t, "fresh", 1, false)
	s.SellOne(false)
	s.Join("anna", "1").Sees("You are on the waiting list")
	s.Becomes(t, 1, `select count(*) from watched_events where event = 'fresh' and kept != ''`)
	s.GiveBack(1)
	s.Offer("anna")
}

func noThanks(t *testing.T, h *e2e.House) {
	s := h.SellOut(t, "seven", 1, false)
	s.Join("anna", "1")
	s.Join("ben", "1")
	s.GiveBack(1)
	s.Offer("anna").Send("checkout", e2e.Who("anna")).GoToPayment()
	e2e.NewBuyer(t).Get(e2e.LinkIn(s.Mail(t, s.Address("anna"), e2e.OfferSubject), "news")).
		Send("No, thanks", url.Values{})
	s.Offer("ben")
	h.Becomes(t, 1, `select count(*) from subscribers where event = 'seven'`)
	e2e.NewBuyer(t).Get(h.Shop+"/e/seven").Send("/news", url.Values{"mail": {s.Address("anna")}}) // she joins again
	h.Becomes(t, 3, `select count(*) from notices where event = 'seven' and template = 'confirm'`)
}

func offersCartWarns(t *testing.T, h *e2e.House) {
	s := h.SellOut(t, "warned", 1, false)
	s.Join("anna", "1")
	s.GiveBack(1)
	anna := s.Offer("anna").Sees("you leave the list").Lacks("Choose other seats")
	const setStep = `update purchases set step = $2 where purchase = $1 returning 1`
	for _, step := range []string{"open", "back", "hold"} { // as while provider or cluster are down
		h.Becomes(t, 1, setStep, anna.CartID(), step)
		answer, err := anna.HTTP.PostForm(anna.At.String()+"/leave", nil)
		if err != nil || answer.Body.Close() != nil || answer.StatusCode != http.StatusConflict {
			t.Fatalf("a no in the step %s gets %+v, %v", step, answer, err)
		}
	}
	h.Becomes(t, 1, setStep, anna.CartID(), "cart")
	anna.Take(anna.HTTP.PostForm(anna.At.String()+"/leave", nil))
	anna.Lacks("Reserve these tickets again")
}

func buyerJoinsAgain(t *testing.T, h *e2e.House) {
	s := h.SellOut(t, "again", 1, false)
	s.Join("anna", "1")
	h.PutEvent(t, "elsewhere", nil)
	id := h.Cart(e2e.NewBuyer(t), "elsewhere", "adult", "1").
		Send("checkout", url.Values{"name": {"Anna"}, "mail": {s.Address("anna")}}).
		Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets").CartID()
	h.Becomes(t, 1, `update purchases set event = 'again' where purchase = $1 and due is null returning 1`, id)
	for _, quantity := range []string{"3", "2"} {
		e2e.NewBuyer(t).Get(h.Shop+"/e/again").Send("/news", url.Values{"mail": {s.Address("anna")}, "quantity": {quantity}})
	}
	h.Becomes(t, 2, `select quantity from subscribers where event = 'again' and confirmed = 0`)
}

func freePlaceIsThereAtOnce(t *testing.T, h *e2e.House) {
	s := h.SellOut(t, "eight", 2, false)
	e2e.NewBuyer(t).Get(h.Shop + "/?q=eight").Sees("Sold out · Waiting list")
	b := e2e.NewBuyer(t).Get(h.Shop + "/e/eight").Sees("Join the waiting list")
	s.GiveBack(1)
	b.Sees("Join, and have it at once")
	s.Join("anna", "1")
	s.Offer("anna")
}

func latePaymentGoesBack(t *testing.T, h *e2e.House) {
	s := h.OpenList(t, "nine", 2, false)
	s.SellOne(false)
	b := h.Cart(e2e.NewBuyer(t), "nine", "adult", "1").Send("checkout", e2e.Who("late"))
	b.GoToPayment()
	s.Begin()
	var id, hold string
	err := h.DB.QueryRow(`select purchase, hold from purchases where event = 'nine'`).Scan(&id, &hold)
	if err == nil {
		_, err = h.Core.ExtendOverriding(t.Context(), "nine", hold, 1)
	}
	if err != nil {
		t.Fatal(err)
	}
	e2e.NewBuyer(t).Get(h.Shop + "/e/nine").Sees("Join, and have it at once") // the hold has expired
	b.Send("card", url.Values{"card": {fakestripe.AtOnce}}).Sees("Order not completed")
	if money := h.Bank.Books()[id]; money.Captured == 0 || money.Refunded != money.Captured {
		t.Errorf("the provider has %+v", money)
	}
	s.Join("anna", "1")
	s.Offer("anna")
}

func listEndsWithTheEvent(t *testing.T, h *e2e.House) {
	for event, change := range map[string]client.Settings{
		"soon": {StartsAt: new(time.Now().Add(time.Hour))}, "cancelled": {State: "cancelled"},
	} {
		s := h.SellOut(t, event, 2, false)
		s.Join("anna", "2")
		s.GiveBack(1)
		s.Patch(change)
		h.Becomes(t, 0, `select keeps + length(kept) from watched_events where event = $1`, event)
		s.GiveBack(1)
		if event == "soon" { // as without a list
			s.Mail(t, s.Address("anna"), "Tickets available again")
		}
		h.Becomes(t, 0, `select count(*) from purchases where event = $1`, event)
		if !s.IsOpen() {
			t.Errorf("%s: the places are still kept", event)
		}
	}
}

func moveKeepsTheLine(t *testing.T, h *e2e.House) {
	s := h.SellOut(t, "moved", 2, true)
	s.Join("anna", "1")
	s.Join("ben", "2")
	s.GiveBack(1)
	first := s.Offer("anna")
	s.Patch(client.Settings{State: "paused"})
	err := h.Parts(t).Notify.EndOffers(t.Context(), "moved")
	if err == nil {
		_, err = h.Core.MoveEvent(t.Context(), "moved", client.MoveRequest{Chart: "club"})
	}
	if err == nil {
		err = h.Parts(t).Notify.KeepAgain(t.Context(), "moved")
	}
	if err != nil || s.IsOpen() {
		t.Fatalf("the new places are open to everybody: %v", err)
	}
	first.Sees("You keep your place on the waiting list")
	s.Patch(client.Settings{State: "on_sale"})
	s.Offer("ben")
	s.Waits(0)
}

// This is example 6 of invoices.
func TestThePlacesOfAnUnpaidInvoiceGoToTheLineFirst(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	o := &e2e.Office{Street: h.Street, PlainBrowser: h.Olga, DB: h.DB}
	o.BanksWith("CH93 0076 2011 6238 5295 7", "CH")
	s := h.OpenList(t, "school", 2, false)
	s.Patch(client.Settings{TicketTypes: []client.TicketType{}})
	class := o.InvoicesFor(s.Event, "Rain", "2")
	s.Begin()
	s.Join("anna", "1")
	o.Uploads(e2e.EmptyStatement())
	o.Ages(class, 7)
	o.MailSays(class, "Credit note 2", "did not arrive in time")
	s.Offer("anna")
	if s.IsOpen() {
		t.Error("the other place is open to everybody")
	}
}

// Many people join at once, and places come back while programs hunt for them. All places go to the line, in order.
// These are examples 1 and 6; `make shop-waiting` runs the whole size.
func TestTheLineGetsAllPlacesInOrder(t *testing.T) {
	people, places := 80, 60
	if *comeBack > 0 {
		people, places = 5000, 200
	}
	s := e2e.OpenHouse(t, e2e.WithUsualPauses).SellOut(t, "rush", places, false)
	line := joinAtOnce(s, people)
	hunt, stop := context.WithCancel(t.Context())
	tries := huntPlaces(hunt, s)
	back, came := make([]time.Time, places), map[string]time.Time{}
	progress := time.Now() // when a place last came back or was offered
	for began, i := time.Now(), 0; len(came) < places; time.Sleep(10 * time.Millisecond) {
		for ; i < places && time.Since(began) >= *comeBack*time.Duration(i)/time.Duration(places); i++ {
			s.GiveBack(1)
			back[i], progress = time.Now(), time.Now()
		}
		for _, m := range s.Box.Mails() {
			if came[m.To].IsZero() && strings.HasPrefix(m.Subject, e2e.OfferSubject) {
				came[m.To], progress = time.Now(), time.Now()
			}
		}
		if time.Since(progress) > *comeBack/time.Duration(places)+e2e.Patience {
			line, err := s.Parts(t).Notify.ReadLine(t.Context(), s.Event)
			t.Fatalf("no offer came after the first %d; the line is %+v, %v", len(came), line, err)
		}
	}
	stop()
	var waits []time.Duration
	for i, address := range line[:places] {
		if came[address].IsZero() {
			t.Fatalf("number %d in line has no offer", i+1)
		}
		waits = append(waits, came[address].Sub(back[i]))
	}
	s.Waits(int64(people - places))
	slices.Sort(waits)
	t.Logf("%d tries of 24 programs got nothing; from a place's return to its mail: median %v, longest %v", tries(),
		waits[places/2].Round(time.Millisecond), waits[places-1].Round(time.Millisecond))
}

// joinAtOnce sends the forms of many people, 5,000 in a second and some of them twice. The people confirm by the links
// in their mails. It returns their addresses in the order of the line.
func joinAtOnce(s *e2e.SoldOut, people int) (line []string) {
	browser := &http.Client{
		Transport:     &http.Transport{MaxIdleConnsPerHost: people},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	defer browser.CloseIdleConnections()
	type form struct{ sent, answered int64 }
	forms, began, b := make([]form, people), time.Now(), e2e.NewBuyer(s.T)
	var joining sync.WaitGroup
	for i := range people {
		time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / 5000)))
		joining.Go(func() {
			fields := url.Values{"mail": {s.Address(fmt.Sprint("p", i))}, "quantity": {"1"}}
			forms[i].sent = time.Now().UnixMilli()
			b.Status(browser.PostForm(s.Shop+"/e/"+s.Event+"/news", fields))
			forms[i].answered = time.Now().UnixMilli()
			if i%20 == 0 {
				b.Status(browser.PostForm(s.Shop+"/e/"+s.Event+"/news", fields))
			}
		})
	}
	joining.Wait()
	answered := time.Since(began)
	s.Becomes(s.T, 0, `select count(*) from notices where due is not null`)
	mails, sent, slowest := s.Box.Mails(), int64(0), int64(0)
	for _, f := range forms {
		sent, slowest = max(sent, f.sent-began.UnixMilli()), max(slowest, f.answered-f.sent)
	}
	if len(mails) != people {
		s.T.Fatalf("%d people got %d mails", people, len(mails))
	}
	s.T.Logf("%d forms were sent in %d ms and answered after %v, the slowest in %d ms; the last mail came after %v",
		people,
		sent, answered.Round(time.Millisecond), slowest, mails[people-1].At.Sub(began).Round(time.Millisecond))
	for _, m := range slices.Backward(mails) { // the order of confirming does not count
		b.Status(browser.PostForm(e2e.LinkIn(m, "news"), url.Values{"yes": {"1"}}))
	}
	byHash := map[string]int{}
	for i := range people {
		byHash[string(s.DB.HashMail(s.Address(fmt.Sprint("p", i))))] = i
	}
	hashes, err := s.DB.Texts(s.T.Context(), `select address_hash from subscribers where confirmed = 1
		order by created, subscriber`)
	if err != nil || len(hashes) != people {
		s.T.Fatalf("%d people are in line: %v", len(hashes), err)
	}
	latest := int64(0)
	for _, hash := range hashes {
		i := byHash[hash]
		if forms[i].answered < latest {
			s.T.Errorf("person %d is behind a person whose form was sent later", i)
		}
		line, latest = append(line, s.Address(fmt.Sprint("p", i))), max(latest, forms[i].sent)
	}
	return line
}

// huntPlaces lets 24 programs ask for the best seat until ctx ends. It returns a function that waits for them.
func huntPlaces(ctx context.Context, s *e2e.SoldOut) (tries func() int64) {
	var count atomic.Int64
	var hunting sync.WaitGroup
	for range 24 {
		hunting.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
				request := client.HoldRequest{Buyer: "hunter", BestAvailable: &client.BestAvailable{Quantity: 1}}
				if _, err := s.Core.Hold(ctx, s.Event, request); err == nil {
					s.T.Error("a program got a place")
				}
				count.Add(1)
			}
		})
	}
	return func() int64 {
		hunting.Wait()
		return count.Load()
	}
}
