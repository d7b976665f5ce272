package main

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/httpapi/client"
)

var comeBack = flag.Duration("come-back", 0, "over how long 200 places come back to a line of 5,000; 0 = a small line")

const offerSubject = "We are keeping tickets for you"

// soldOut is an event whose places are sold one by one.
type soldOut struct {
	*house
	t      *testing.T
	event  string
	orders []string
}

// sellOut makes an event with a waiting list, and sells all its places: seats, or standing places.
func (h *house) sellOut(t *testing.T, event string, places int, standing bool) *soldOut {
	t.Helper()
	s := h.openList(t, event, places, standing)
	for range places {
		s.sellOne(standing)
	}
	s.begin()
	return s
}

func (h *house) openList(t *testing.T, event string, places int, standing bool) *soldOut {
	t.Helper()
	parts := `"sections": [{"key": "A", "category": "1", "rows": [{"key": "1", "seats": {"count": %d, "dx": 1}}]}]`
	if standing {
		parts = `"areas": [{"key": "Floor", "category": "1", "capacity": %d}]`
	}
	return h.openListIn(t, event, fmt.Sprintf(`{"categories": [{"key": "1"}], `+parts+`}`, places))
}

func (h *house) openListIn(t *testing.T, event, drawing string) *soldOut {
	t.Helper()
	if _, err := h.core.PutChart(t.Context(), event, client.Drawing(drawing)); err != nil {
		t.Fatal(err)
	}
	h.putEvent(t, event, func(s *client.Settings) {
		if s.Chart = event; drawing == mixedHall {
			s.Prices["2"] = 2000
		}
	})
	h.olga.open("/staff/events/" + event + "/waiting")
	h.olga.fill("Keep seats for so many minutes", "120")
	h.olga.press("Set the waiting list")
	return &soldOut{house: h, t: t, event: event}
}

func (s *soldOut) sellOne(standing bool) {
	s.t.Helper()
	request := client.SaleRequest{Selection: client.Selection{Seats: []string{fmt.Sprint("A-1-", len(s.orders)+1)}}}
	if standing {
		request.Selection = client.Selection{Areas: []client.AreaQuantity{{Area: "Floor", Quantity: 1}}}
	}
	request.Override = true
	order, err := s.core.Sell(s.t.Context(), s.event, request)
	if err != nil {
		s.t.Fatal(err)
	}
	s.orders = append(s.orders, order.Order)
}

// begin lets a cart's time pass since the shop has seen that the event is sold out.
func (s *soldOut) begin() {
	s.t.Helper()
	s.becomes(s.t, 1, `update watched_events set sold_out_at = 1, due = 1 where event = $1 and sold_out_at > 0 and busy = 0
		returning sold_out_at`, s.event)
	s.becomes(s.t, 1, `select count(*) from watched_events where event = $1 and kept != ''`, s.event)
}

func (s *soldOut) address(name string) string { return name + "@" + s.event + ".test" }

// join puts a person into the line, who confirms the address.
func (s *soldOut) join(name, quantity string) *buyer {
	s.t.Helper()
	return s.wish(name, "quantity="+quantity)
}

// wish works like join, with any fields of the form.
func (s *soldOut) wish(name, fields string) *buyer {
	s.t.Helper()
	form, _ := url.ParseQuery(fields)
	form.Set("mail", s.address(name))
	b := newBuyer(s.t).get(s.shop + "/e/" + s.event).sees("/news")
	b.send("/news", form).sees("We have sent you an email")
	m := s.mail(s.t, s.address(name), "May we email you")
	if !strings.Contains(m.Text, "waiting list") {
		s.t.Errorf("the mail does not name the list: %s", m.Text)
	}
	return b.get(linkIn(m, "news")).send("Yes", url.Values{})
}

func linkIn(m *fakesmtp.Mail, kind string) string {
	return regexp.MustCompile(`http\S+/` + kind + `/\S+`).FindString(m.Text)
}

// giveBack cancels the next orders.
func (s *soldOut) giveBack(places int) {
	s.t.Helper()
	for range places {
		if _, err := s.core.CancelOrder(s.t.Context(), s.event, s.orders[0]); err != nil {
			s.t.Fatal(err)
		}
		s.orders = s.orders[1:]
	}
}

// offer waits for a person's offer, and opens its cart.
func (s *soldOut) offer(name string) *buyer {
	s.t.Helper()
	return newBuyer(s.t).get(linkIn(s.mail(s.t, s.address(name), offerSubject), "o")).sees("Your cart")
}

func (s *soldOut) waits(people int64) {
	s.t.Helper()
	s.becomes(s.t, people, `select count(*) from subscribers where event = $1 and offer = ''`, s.event)
}

func (s *soldOut) isOpen() bool {
	s.t.Helper()
	places, err := s.core.Availability(s.t.Context(), s.event, client.Strong())
	if err != nil {
		s.t.Fatal(err)
	}
	return places.Total.Free > 0
}

func (s *soldOut) patch(settings client.Settings) {
	s.t.Helper()
	if _, err := s.core.PatchEvent(s.t.Context(), s.event, settings); err != nil {
		s.t.Fatal(err)
	}
}

// Example 5, the killed shop, is TestKilledWhileMakingAnOffer in package notices.
func TestAWaitingListKeepsPlaces(t *testing.T) {
	h := openHouse(t, func(*config) {})
	for name, example := range map[string]func(*testing.T){
		"2 an unpaid offer goes back to the list": func(t *testing.T) { h.unpaidOfferGoesBack(t, "two", false) },
		"3 so do standing places":                 func(t *testing.T) { h.unpaidOfferGoesBack(t, "three", true) },
		"4 the next who fits is served":           h.nextWhoFitsIsServed,
		"7 no, thanks":                            h.noThanks,
		"8 a free place is there at once":         h.freePlaceIsThereAtOnce,
		"9 a late payment goes back":              h.latePaymentGoesBack,
		"10 the list ends with the event":         h.listEndsWithTheEvent,
		"a move keeps the line and its places":    h.moveKeepsTheLine,
		"a person who has bought joins again":     h.buyerJoinsAgain,
		"the cart says what leaving it does":      h.offersCartWarns,
		"the first in line begins the list":       h.firstInLineBeginsTheList,
	} {
		h.run(t, name, example)
	}
}

func (h *house) unpaidOfferGoesBack(t *testing.T, event string, standing bool) {
	s := h.sellOut(t, event, 2, standing)
	s.join("anna", "1")
	s.giveBack(1)
	anna := s.offer("anna")
	h.becomes(t, 1, `update purchases set due = 1 where purchase = $1 and step = 'cart' and pay_until > $2 returning 1`,
		anna.cartID(), time.Now().Add(110*time.Minute).UnixMilli())
	anna.sees("Order not completed")
	h.becomes(t, 0, `select count(*) from subscribers where event = $1`, event)
	if s.isOpen() {
		t.Error("the place is open to everybody")
	}
	s.join("ben", "1")
	s.offer("ben").pay("ben")
	h.becomes(t, 0, `select count(*) from subscribers where event = $1`, event)
}

func (h *house) nextWhoFitsIsServed(t *testing.T) {
	s := h.sellOut(t, "four", 6, false)
	newBuyer(t).get(h.shop+"/e/four").send("/news", url.Values{"mail": {"x@four.test"}, "quantity": {"99"}}).sees("fewer")
	s.join("anna", "4")
	s.join("ben", "2")
	s.giveBack(2)
	s.offer("ben").sees("2 tickets")
	h.olga.open("/staff/events/four/waiting")
	if h.olga.sees("Open offers").sees("Next in line"); strings.Contains(h.olga.page, "anna") {
		t.Error("staff see who waits")
	}
	s.giveBack(4)
	s.offer("anna").sees("4 tickets")
}

func (h *house) firstInLineBeginsTheList(t *testing.T) {
	s := h.openList(t, "fresh", 1, false)
	s.sellOne(false)
	s.join("anna", "1").sees("You are on the waiting list")
	s.becomes(t, 1, `select count(*) from watched_events where event = 'fresh' and kept != ''`)
	s.giveBack(1)
	s.offer("anna")
}

func (h *house) noThanks(t *testing.T) {
	s := h.sellOut(t, "seven", 1, false)
	s.join("anna", "1")
	s.join("ben", "1")
	s.giveBack(1)
	s.offer("anna").send("checkout", who("anna")).goToPayment()
	newBuyer(t).get(linkIn(s.mail(t, s.address("anna"), offerSubject), "news")).send("No, thanks", url.Values{})
	s.offer("ben")
	h.becomes(t, 1, `select count(*) from subscribers where event = 'seven'`)
	newBuyer(t).get(h.shop+"/e/seven").send("/news", url.Values{"mail": {s.address("anna")}}) // she joins again
	h.becomes(t, 3, `select count(*) from notices where event = 'seven' and template = 'confirm'`)
}

func (h *house) offersCartWarns(t *testing.T) {
	s := h.sellOut(t, "warned", 1, false)
	s.join("anna", "1")
	s.giveBack(1)
	anna := s.offer("anna").sees("you leave the list").lacks("Choose other seats")
	const setStep = `update purchases set step = $2 where purchase = $1 returning 1`
	for _, step := range []string{"open", "back", "hold"} { // as while provider or cluster are down
		h.becomes(t, 1, setStep, anna.cartID(), step)
		answer, err := anna.http.PostForm(anna.at.String()+"/leave", nil)
		if err != nil || answer.Body.Close() != nil || answer.StatusCode != http.StatusConflict {
			t.Fatalf("a no in the step %s gets %+v, %v", step, answer, err)
		}
	}
	h.becomes(t, 1, setStep, anna.cartID(), "cart")
	anna.take(anna.http.PostForm(anna.at.String()+"/leave", nil))
	anna.lacks("Reserve these tickets again")
}

func (h *house) buyerJoinsAgain(t *testing.T) {
	s := h.sellOut(t, "again", 1, false)
	s.join("anna", "1")
	h.putEvent(t, "elsewhere", nil)
	id := h.cart(newBuyer(t), "elsewhere", "adult", "1").send("checkout", url.Values{"name": {"Anna"}, "mail": {s.address("anna")}}).
		send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets").cartID()
	h.becomes(t, 1, `update purchases set event = 'again' where purchase = $1 and due is null returning 1`, id)
	for _, quantity := range []string{"3", "2"} {
		newBuyer(t).get(h.shop+"/e/again").send("/news", url.Values{"mail": {s.address("anna")}, "quantity": {quantity}})
	}
	h.becomes(t, 2, `select quantity from subscribers where event = 'again' and confirmed = 0`)
}

func (h *house) freePlaceIsThereAtOnce(t *testing.T) {
	s := h.sellOut(t, "eight", 2, false)
	newBuyer(t).get(h.shop + "/?q=eight").sees("Sold out · Waiting list")
	b := newBuyer(t).get(h.shop + "/e/eight").sees("Join the waiting list")
	s.giveBack(1)
	b.sees("Join, and have it at once")
	s.join("anna", "1")
	s.offer("anna")
}

func (h *house) latePaymentGoesBack(t *testing.T) {
	s := h.openList(t, "nine", 2, false)
	s.sellOne(false)
	b := h.cart(newBuyer(t), "nine", "adult", "1").send("checkout", who("late"))
	b.goToPayment()
	s.begin()
	var id, hold string
	err := h.db.QueryRow(`select purchase, hold from purchases where event = 'nine'`).Scan(&id, &hold)
	if err == nil {
		_, err = h.core.ExtendOverriding(t.Context(), "nine", hold, 1)
	}
	if err != nil {
		t.Fatal(err)
	}
	newBuyer(t).get(h.shop + "/e/nine").sees("Join, and have it at once") // the hold has expired
	b.send("card", url.Values{"card": {fakestripe.AtOnce}}).sees("Order not completed")
	if money := h.bank.Books()[id]; money.Captured == 0 || money.Refunded != money.Captured {
		t.Errorf("the provider has %+v", money)
	}
	s.join("anna", "1")
	s.offer("anna")
}

func (h *house) listEndsWithTheEvent(t *testing.T) {
	for event, change := range map[string]client.Settings{
		"soon": {StartsAt: new(time.Now().Add(time.Hour))}, "cancelled": {State: "cancelled"},
	} {
		s := h.sellOut(t, event, 2, false)
		s.join("anna", "2")
		s.giveBack(1)
		s.patch(change)
		h.becomes(t, 0, `select keeps + length(kept) from watched_events where event = $1`, event)
		s.giveBack(1)
		if event == "soon" { // as without a list
			s.mail(t, s.address("anna"), "Tickets available again")
		}
		if h.becomes(t, 0, `select count(*) from purchases where event = $1`, event); !s.isOpen() {
			t.Errorf("%s: the places are still kept", event)
		}
	}
}

func (h *house) moveKeepsTheLine(t *testing.T) {
	s := h.sellOut(t, "moved", 2, true)
	s.join("anna", "1")
	s.join("ben", "2")
	s.giveBack(1)
	first := s.offer("anna")
	s.patch(client.Settings{State: "paused"})
	err := h.parts(t).Notify.EndOffers(t.Context(), "moved")
	if err == nil {
		_, err = h.core.MoveEvent(t.Context(), "moved", client.MoveRequest{Chart: "club"})
	}
	if err == nil {
		err = h.parts(t).Notify.KeepAgain(t.Context(), "moved")
	}
	if err != nil || s.isOpen() {
		t.Fatalf("the new places are open to everybody: %v", err)
	}
	first.sees("You keep your place on the waiting list")
	s.patch(client.Settings{State: "on_sale"})
	s.offer("ben")
	s.waits(0)
}

// This is example 6 of invoices.
func TestThePlacesOfAnUnpaidInvoiceGoToTheLineFirst(t *testing.T) {
	h := openHouse(t, func(*config) {})
	o := &office{street: h.street, plainBrowser: h.olga, db: h.db}
	o.banksWith("CH93 0076 2011 6238 5295 7", "CH")
	s := h.openList(t, "school", 2, false)
	s.patch(client.Settings{TicketTypes: []client.TicketType{}})
	class := o.invoicesFor(s.event, "Rain", "2")
	s.begin()
	s.join("anna", "1")
	o.ages(class, 7)
	o.mailSays(class, "Credit note 2", "did not arrive in time")
	if s.offer("anna"); s.isOpen() {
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
	s := openHouse(t, withUsualPauses).sellOut(t, "rush", places, false)
	line := s.joinAtOnce(people)
	hunt, stop := context.WithCancel(t.Context())
	tries := s.hunt(hunt)
	back, came := make([]time.Time, places), map[string]time.Time{}
	progress := time.Now() // when a place last came back or was offered
	for began, i := time.Now(), 0; len(came) < places; time.Sleep(10 * time.Millisecond) {
		for ; i < places && time.Since(began) >= *comeBack*time.Duration(i)/time.Duration(places); i++ {
			s.giveBack(1)
			back[i], progress = time.Now(), time.Now()
		}
		for _, m := range s.box.Mails() {
			if came[m.To].IsZero() && strings.HasPrefix(m.Subject, offerSubject) {
				came[m.To], progress = time.Now(), time.Now()
			}
		}
		if time.Since(progress) > *comeBack/time.Duration(places)+patience {
			line, err := s.parts(t).Notify.ReadLine(t.Context(), s.event)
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
	s.waits(int64(people - places))
	slices.Sort(waits)
	t.Logf("%d tries of 24 programs got nothing; from a place's return to its mail: median %v, longest %v", tries(),
		waits[places/2].Round(time.Millisecond), waits[places-1].Round(time.Millisecond))
}

// joinAtOnce sends the forms of many people, 5,000 in a second and some of them twice. The people confirm by the links
// in their mails. It returns their addresses in the order of the line.
func (s *soldOut) joinAtOnce(people int) (line []string) {
	browser := &http.Client{
		Transport:     &http.Transport{MaxIdleConnsPerHost: people},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	defer browser.CloseIdleConnections()
	type form struct{ sent, answered int64 }
	forms, began, b := make([]form, people), time.Now(), newBuyer(s.t)
	var joining sync.WaitGroup
	for i := range people {
		time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / 5000)))
		joining.Go(func() {
			fields := url.Values{"mail": {s.address(fmt.Sprint("p", i))}, "quantity": {"1"}}
			forms[i].sent = time.Now().UnixMilli()
			b.status(browser.PostForm(s.shop+"/e/"+s.event+"/news", fields))
			if forms[i].answered = time.Now().UnixMilli(); i%20 == 0 {
				b.status(browser.PostForm(s.shop+"/e/"+s.event+"/news", fields))
			}
		})
	}
	joining.Wait()
	answered := time.Since(began)
	s.becomes(s.t, 0, `select count(*) from notices where due is not null`)
	mails, sent, slowest := s.box.Mails(), int64(0), int64(0)
	for _, f := range forms {
		sent, slowest = max(sent, f.sent-began.UnixMilli()), max(slowest, f.answered-f.sent)
	}
	if len(mails) != people {
		s.t.Fatalf("%d people got %d mails", people, len(mails))
	}
	s.t.Logf("%d forms were sent in %d ms and answered after %v, the slowest in %d ms; the last mail came after %v", people,
		sent, answered.Round(time.Millisecond), slowest, mails[people-1].At.Sub(began).Round(time.Millisecond))
	for _, m := range slices.Backward(mails) { // the order of confirming does not count
		b.status(browser.PostForm(linkIn(m, "news"), url.Values{"yes": {"1"}}))
	}
	byHash := map[string]int{}
	for i := range people {
		byHash[string(s.db.HashMail(s.address(fmt.Sprint("p", i))))] = i
	}
	hashes, err := s.db.Texts(s.t.Context(), `select address_hash from subscribers where confirmed = 1
		order by created, subscriber`)
	if err != nil || len(hashes) != people {
		s.t.Fatalf("%d people are in line: %v", len(hashes), err)
	}
	latest := int64(0)
	for _, hash := range hashes {
		i := byHash[hash]
		if forms[i].answered < latest {
			s.t.Errorf("person %d is behind a person whose form was sent later", i)
		}
		line, latest = append(line, s.address(fmt.Sprint("p", i))), max(latest, forms[i].sent)
	}
	return line
}

// hunt lets 24 programs ask for the best seat until ctx ends. It returns a function that waits for them.
func (s *soldOut) hunt(ctx context.Context) (tries func() int64) {
	var count atomic.Int64
	var hunting sync.WaitGroup
	for range 24 {
		hunting.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
				request := client.HoldRequest{Buyer: "hunter", BestAvailable: &client.BestAvailable{Quantity: 1}}
				if _, err := s.core.Hold(ctx, s.event, request); err == nil {
					s.t.Error("a program got a place")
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
