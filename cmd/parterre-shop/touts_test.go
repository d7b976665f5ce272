package main

import (
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/wallet"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/orderhistory"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/httpapi/client"
)

const (
	personField = "Places for each person"
	boundField  = "Tickets stay with the customer"
)

func (h *house) setsPrices(event string, fields ...string) {
	h.olga.t.Helper()
	h.olga.open("/staff/events/" + event + "/prices")
	h.olga.fills(fields...)
	h.olga.press("Set the prices")
}

func TestALimitForEachPerson(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putEvent(t, "gig", nil)
	h.olga.open("/staff/events/gig/prices")
	for _, wrong := range []string{"-1", "1000001", "four"} {
		h.olga.fill(personField, wrong)
		h.olga.pressRefused("Set the prices", http.StatusUnprocessableEntity, personField)
	}
	h.setsPrices("gig", personField, "4")
	newBuyer(t).get(h.shop + "/e/gig").sees(`max="4"`).says("at most 4.")
	checksOut := func(address, quantity string) *buyer {
		return h.cart(newBuyer(t), "gig", "adult", quantity).send("checkout", url.Values{"name": {"One"}, "mail": {address}})
	}
	card := url.Values{"card": {fakestripe.Good}, "number": {"4242"}}
	checksOut("one@buyer.example", "4").goToPayment() // a stranger, who never pays
	one := checksOut("one@buyer.example", "4").send("card", card).sees("Your tickets")
	for _, address := range []string{"one@buyer.example", "One+2@buyer.example"} {
		checksOut(address, "1").says("Your cart", "more than the limit per person", "at most 4.").lacks("/pay/")
	}
	checksOut("two@buyer.example", "1").send("card", card).sees("Order not completed").
		says("more than the limit per person", "at most 4.", "You have not been charged", "same card").lacks("Try again")

	one.giveBack(one.tickets()[:2]...).sees("Your tickets")
	checksOut("one@buyer.example", "3").says("more than the limit per person", `class="alert bad"`)
	checksOut("one@buyer.example", "2").send("card", card).sees("Your tickets")

	h.setsPrices("gig", personField, "")
	if e, err := h.core.Event(t.Context(), "gig", client.Strong()); err != nil || e.MaxPlacesPerBuyer != 0 {
		t.Error(e, err)
	}
}

func TestBoundTicketsGetTheirCodesLate(t *testing.T) {
	google, err := wallet.ReadGoogle(newAccount(t), "3388")
	succeeds(t, err)
	h := openHouse(t, func(c *config) { c.wallets.Google, c.wallets.Apple = google, &wallet.Apple{} })
	h.putEvent(t, "gig", func(s *client.Settings) { s.StartsAt = new(time.Now().Add(25 * time.Hour)) })
	h.putEvent(t, "play", nil)
	h.setsPrices("gig", boundField, "yes")
	anna := newBuyer(t).get(h.shop + "/e/gig").sees("Bring an ID")
	token := regexp.MustCompile(` token="([^"]+)"`).FindStringSubmatch(anna.page)[1]
	held := h.holdByHand(anna, "gig", bestOf(2))
	anna.send(`name="where"`, held).sees("cannot be passed on or exchanged").pay("anna")
	order, id, name := anna.at.String(), anna.cartID(), anna.tickets()[0]
	anna.says("<strong>anna</strong>", "The code appears here", "/return").shows(0, 0)
	anna.lacks(`/pass"`).lacks(`/exchange"`).lacks(`/address"`).lacks("tickets.pdf").lacks("/google/")
	for _, path := range []string{"/tickets.pdf", "/apple/" + name, "/google/" + name} {
		if got := anna.status(stayHere.Get(order + path)); got != http.StatusNotFound {
			t.Errorf("%s: %d", path, got)
		}
	}
	for _, path := range []string{"/event.ics", "/receipt.pdf", "/return?ticket=", "/pass?ticket=", "/exchange?ticket="} {
		anna.get(order + strings.Replace(path, "=", "="+name, 1)).
			lacks(name + "/").lacks(`class="code"`).lacks("/take/").lacks(`name="instead"`)
	}
	if m := h.mail(t, "anna@buyer.test", "Your tickets"); len(m.Pictures)+len(m.Files) > 0 || !strings.Contains(m.Text, "Bring an ID") ||
		strings.Contains(m.Text, "pass them on") || strings.Contains(m.Text, "on your phone") {
		t.Errorf("the first mail: %s", m.Text)
	}
	hold, _, _ := strings.Cut(name, "-")
	if read, err := h.core.As(token).GetHold(t.Context(), "gig", hold); err != nil || strings.Contains(fmt.Sprint(read), name+"/") {
		t.Error("the seat map reads", read, err)
	}
	split := client.OrderSplitRequest{Tickets: []string{name}, Buyer: "ben"}
	if _, err := h.core.As(token).SplitOrder(t.Context(), "gig", hold, split); client.CodeOf(err) != client.CodeNotAllowed {
		t.Error("the seat map passes a ticket on:", err)
	}

	anna.take(anna.http.PostForm(order+"/address", who("ben")))
	anna.says("Only the box office", "anna@buyer.test")
	ben := newBuyer(t)
	form := who("ben")
	form.Set("id", ben.get(h.shop+"/e/play").fieldOf("id"))
	ben.take(ben.http.PostForm(h.shop+"/take/"+h.db.Link("take", id+"~"+name), form))
	ben.says("Only the box office")
	form = url.Values{"id": form["id"], "type:adult": {"2"}, "instead": {anna.at.Path}}
	if got := ben.status(ben.http.PostForm(h.shop+"/e/play", form)); got != http.StatusNotFound {
		t.Errorf("an exchange: %d", got)
	}

	h.cart(h.cart(ben, "gig", "adult", "1"), "play", "adult", "1").pay("ben").says(`/pass"`).shows(1, 0)
	h.olga.open("/staff/events/play/prices")
	h.olga.fill(boundField, "yes")
	h.olga.pressRefused("Set the prices", http.StatusUnprocessableEntity, "until the first sale")
	if h.olga.open("/staff/orders/" + id + "/tickets.pdf"); !strings.HasPrefix(h.olga.page, "%PDF") {
		t.Error("staff cannot print")
	}

	office := &sale.Sale{Store: h.db, Core: h.config.core, Log: h.log}
	bens, err := office.Find(t.Context(), ben.cartID())
	succeeds(t, err)
	byOlga, cleo := &orderhistory.Action{Who: "olga", What: "Passed on"}, sale.Person{Name: "Cleo", Mail: "cleo@buyer.test"}
	succeeds(t, office.PassOn(t.Context(), bens, ben.tickets()[:1], rand.Text(), cleo, byOlga))
	newBuyer(t).get(linkIn(h.mail(t, cleo.Mail, "Your tickets"), "o")).sees("<strong>Cleo</strong>").shows(0, 0)

	// An hour passes: the event comes nearer, and that is no news.
	begins := time.Now().Add(24*time.Hour + 2*time.Second).Truncate(time.Second)
	_, err = h.core.PatchEvent(t.Context(), "gig", client.Settings{StartsAt: &begins})
	succeeds(t, err)
	h.becomes(t, 1, `update watched_events set starts_at = $1, reminded = 0, due = 1
		where event = 'gig' and busy = 0 returning 1`, begins.UnixMilli())
	if m := h.mail(t, "anna@buyer.test", "Reminder"); len(m.Pictures) != 2 {
		t.Errorf("the reminder lacks the codes: %s", m.Text)
	}
	anna.get(order).says("tickets.pdf").lacks(`/pass"`).shows(2, 0)
	if got := anna.status(stayHere.Get(order + "/google/" + name)); got != http.StatusSeeOther {
		t.Errorf("the wallet: %d", got)
	}
	anna.get(order + "/tickets.pdf")

	h.olga.open("/staff/events/gig/questions")
	h.olga.press("Ask for a name on each ticket")
	anna.get(order).sees(`id="answers"`).answers("gig/"+name+"/name", "Stranger").lacks("<strong>Stranger")

	steward := h.signIn(t, "/staff/gate/gig", h.key(t, "stella", "gate"))
	steward.fills("Gate", "S1", "Code", name)
	steward.press("Check the ticket")
	steward.says("Come in", `class="holder">anna<`)
	steward.get("/staff/gate/gig/tickets.json").says(`"holder":"anna"`)
	steward.get("/staff/gate/gig/tickets").says("<td>anna</td>").lacks("Stranger")
	h.signIn(t, "/staff/gate/gig/tickets", h.key(t, "bea", "gate", "box_office")).says("<td>Stranger</td>")
	steward.get("/staff/gate/play/tickets").lacks("<td>ben</td>")
}

func TestBoundTicketsAreSetForAllDates(t *testing.T) {
	const first, later = "gig", "gig-2099-03-05"
	h := openHouse(t, func(*config) {})
	h.putEvent(t, first, nil)
	h.olga.open("/staff/events/gig/dates")
	h.olga.fill("Days and times", "2099-03-05 19:30")
	h.olga.press("Show the performances")
	h.olga.press("Make 1 performance")
	stale := h.olga.tab(h.street, "/staff/events/"+later+"/prices")
	h.setsPrices(first, boundField, "yes")
	stale.press("Set the prices")
	h.setsPrices(first, personField, "4", "For all later performances, too", "yes")
	h.olga.open("/staff/events/" + later + "/prices")
	h.olga.says(`name="bound" checked`, `name="per_person" inputmode="numeric" value="4"`)
	h.olga.field(boundField).Attr = nil // the form is sent without the box
	h.olga.press("Set the prices")

	succeeds(t, h.db.ExecTx(`insert into ballots (ballot, step, created, opens, closes, draws, offer_hours, members_only,
		count, beacon_round) values ('gig', 'open', 1, 1, $1, $1, 1, 0, 1, 1)`, time.Now().Add(time.Hour).UnixMilli()))
	succeeds(t, h.db.ExecTx(`insert into ballot_dates (event, ballot, begins) values ($1, 'gig', 1)`, later))
	h.olga.open("/staff/events/gig/prices")
	h.olga.lacks(`name="bound" checked`)
	h.olga.fill(boundField, "yes")
	h.olga.pressRefused("Set the prices", http.StatusUnprocessableEntity, "first sale or entry")
}

// stayHere follows no redirect.
var stayHere = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}

func TestBoundTicketsGoBackToTheLine(t *testing.T) {
	h := openHouse(t, func(c *config) { c.returns = 0 })
	s := h.openList(t, "gig", 4, false)
	h.setsPrices("gig", boundField, "yes")
	var buyers []*buyer
	for _, name := range []string{"anna", "ben"} {
		buyers = append(buyers, h.cart(newBuyer(t), "gig", "adult", "2").sees("Bring an ID").pay(name))
	}
	anna := buyers[0].says("While enough people").lacks(`/return"`)
	anna.giveBack(anna.tickets()[0]).says("cannot take these tickets")
	s.begin()
	s.join("first", "2")
	s.join("second", "3")
	anna.get(anna.at.Path).sees(`/return"`)
	anna.giveBack(anna.tickets()...).says("cannot take these tickets") // five places are wanted
	s.join("third", "1")

	var returning sync.WaitGroup // six are wanted: enough for one of the two orders
	for _, b := range buyers {
		returning.Go(func() { b.giveBack(b.tickets()...) })
	}
	returning.Wait()
	if got := len(anna.sees("Your tickets").tickets()) + len(buyers[1].sees("Your tickets").tickets()); got != 2 {
		t.Errorf("%d tickets are left", got)
	}
	h.becomes(t, 9350, `select sum(refunded) from purchases`)
	s.offer("first").says(chf("93.50")).pay("first").says("<strong>first</strong>")
}
