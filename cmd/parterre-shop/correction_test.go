package main

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

// A stranger gets the mails of a wrong address. All that they lead to ends with the correction.
func TestACorrectedAddressEndsTheOldLinksAndCodes(t *testing.T) {
	s := open(t)
	books := s.openBooks(t)
	anna, stranger := newBuyer(t).buy(s, "wrong", "2"), newBuyer(t)
	id, order, old := anna.cartID(), s.shop+anna.at.Path, anna.tickets()
	linkFor := func(name string) string {
		text := s.mail(t, name+"@buyer.test", "Your tickets").Text
		return regexp.MustCompile(`http\S+/o/[A-Z2-7]{8}-[A-Z2-7]{16}`).FindString(text)
	}
	short := linkFor("wrong")
	stranger.get(short).sees("Your tickets")
	take := stranger.get(order + "/pass?ticket=" + old[0]).link("/take/")
	exchange := stranger.get(order).exchanges("").at.String()
	stranger.get(exchange).sees("Instead of")
	stranger.get(s.shop+"/orders").send(`name="mail"`, url.Values{"mail": {"wrong@buyer.test"}})
	list := regexp.MustCompile(`http\S+/orders/\S+`).FindString(s.mail(t, "wrong@buyer.test", "Your orders").Text)
	stranger.get(list).sees(id)

	form := url.Values{"mail": {"anna@buyer.test"}}
	anna.send("/address", form).sees("We send our emails to anna@buyer.test")
	corrected := anna.at.Path
	if anna.take(anna.http.PostForm(order+"/address", form)); anna.at.Path != corrected {
		t.Errorf("the repeated form leads to %s, not to %s", anna.at, corrected)
	}
	ended := func(links ...string) {
		t.Helper()
		for _, link := range links {
			if status := stranger.status(stranger.http.Get(link)); status != http.StatusNotFound {
				t.Errorf("%s: %d", link, status)
			}
		}
	}
	ended(order, short, take, order+"/tickets.pdf", order+"/receipt.pdf", order+"/return?ticket="+old[0])
	for _, link := range []string{order, order + "x"} { // an ended link reads like one that never was
		stranger.isRefused(link+"/again", nil, http.StatusNotFound, "a new link comes by email")
	}
	stranger.get(exchange).lacks("Instead of").get(list).lacks(id)
	for _, once := range []string{"", "guessed"} {
		guess := url.Values{"mail": {"anna@buyer.test"}, "once": {once}}
		if status := stranger.status(stranger.http.PostForm(order+"/address", guess)); status != http.StatusNotFound {
			t.Errorf("the old link and the right address: %d", status)
		}
	}
	mailed := linkFor("anna")
	second := newBuyer(t).get(mailed).sees("Your tickets").tickets()
	anna.get(s.shop + "/orders").says(corrected).get(corrected).exchanges("").sees("Instead of")
	newBuyer(t).get(anna.get(corrected + "/pass?ticket=" + second[0]).link("/take/")).sees(`name="mail"`)
	anna.status(anna.http.PostForm(s.shop+corrected+"/news", url.Values{"device": {s.device.Subscription()}}))
	_, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{StartsAt: new(time.Now().Add(time.Hour))})
	if succeeds(t, err); !strings.Contains(s.push(t, 1), corrected) {
		t.Errorf("the buyer's phone got %q", s.device.Got())
	}

	o := s.newSteward(t, "olga")
	staff := newBuyer(t)
	page := "/staff/orders/" + id
	signIn := url.Values{"key": {s.key(t, "otto", "box_office")}, "to": {page}}
	staff.take(staff.http.PostForm(s.shop+"/staff/sign-in", signIn))
	send := url.Values{"do": {"send"}, "mail": {"ann@buyer.test"}, "why": {"Typo"}}
	staff.take(staff.http.PostForm(s.shop+page, send))
	staff.says("Tickets sent to another address").lacks("has another owner")
	ended(mailed, s.shop+corrected)
	if status := anna.status(anna.http.PostForm(order+"/address", form)); status != http.StatusNotFound {
		t.Errorf("the first form after the second correction: %d", status)
	}
	mailed = linkFor("ann")
	third := newBuyer(t).get(mailed).sees("Your tickets").tickets()
	good := o.scan(t, "north", false, slices.Concat(old, second, third))
	if len(good) != 2 || !slices.Equal(good, third) {
		t.Errorf("the gate lets in %v, want %v", good, third)
	}

	h := &house{db: books}
	h.becomes(t, 2, `select count(*) from changes where type = 'order.split'`)
	h.becomes(t, 2, `select cast(sum(tickets_sold) as bigint) from sales where allotment = 'open'`)
	h.becomes(t, 0, `select cast(sum(tickets_returned) + sum(takings) as bigint)
		- (select captured from purchases where purchase = $1) from sales`, id)
}

// push waits for the n-th message to the phone.
func (s *street) push(t *testing.T, n int) string {
	t.Helper()
	poll.For(t, fmt.Sprint("message ", n), func() bool { return len(s.device.Got()) >= n })
	return s.device.Got()[n-1]
}

// The stranger has the first mail, and guesses the buyer's address.
func TestOnlyTheBrowserThatBoughtIsLedToTheNewLink(t *testing.T) {
	s := open(t)
	anna, stranger := newBuyer(t).buy(s, "wrong", "1"), newBuyer(t).buy(s, "stranger", "1")
	order := s.shop + anna.at.Path
	stranger.take(stranger.http.PostForm(order+"/checkout", who("wrong")))
	form := url.Values{"mail": {"anna@buyer.test"}}
	stranger.get(order).send("/address", form).says("We have sent a new link").lacks(anna.cartID())
	stranger.take(stranger.http.PostForm(order+"/address", form))
	stranger.says("We have sent a new link").lacks(anna.cartID())
	anna.get(s.linkIn(t, "anna", "Your tickets")).says("We send our emails to anna@buyer.test")
}

var mailedLink = regexp.MustCompile(`http\S+/o/\S+`)

// linkIn returns the order's link in a buyer's mail.
func (s *street) linkIn(t *testing.T, name, subject string) string {
	t.Helper()
	return mailedLink.FindString(s.mail(t, name+"@buyer.test", subject).Text)
}

func TestAnotherAddressEndsALinkForPaying(t *testing.T) {
	s := open(t)
	o := s.signIn(t, "/staff/orders", s.key(t, "olga", "box_office"))
	mails := func(name string, why ...string) string {
		o.sendsLink(append(why, "Name", "Carl", "Email", name+"@buyer.test")...)
		return s.linkIn(t, name, "Your reservation")
	}
	sells := func(name string) string {
		o.open("/staff/events/" + shoptest.Event + "/sell")
		o.enters("2*1")
		return mails(name)
	}
	ended := func(link string) {
		t.Helper()
		if b := newBuyer(t); b.status(b.http.Get(link)) != http.StatusNotFound {
			t.Errorf("%s has not ended", link)
		}
	}

	first := sells("wrong")
	carl := newBuyer(t).get(first)
	id := carl.cartID()
	typed := who("carl")
	typed.Set("once", regexp.MustCompile(`name="once" value="([^"]*)"`).FindStringSubmatch(carl.page)[1])
	checkout := carl.at.String() + "/checkout"
	for range 2 { // a double click
		carl.take(carl.http.PostForm(checkout, typed))
		carl.says("We have sent a new link").lacks(id)
	}
	if got := carl.status(carl.http.PostForm(checkout, who("carl"))); got != http.StatusNotFound {
		t.Errorf("the old link confirms a guess of the new address: %d", got)
	}
	ended(first)
	second := s.linkIn(t, "carl", "Your reservation")
	carl.get(second).send("checkout", url.Values{"mail": {"carl@buyer.test"}}).sees("Your cart") // without a name
	if got := carl.pay("carl").tickets(); len(got) != 2 || s.shop+carl.at.Path != second {
		t.Errorf("he has %v at %s", got, carl.at)
	}
	ended(first)

	first = sells("typo")
	dora := newBuyer(t).get(first)
	dora.take(dora.http.PostForm(first+"/update", nil)) // closes the payment page
	o.open("/staff/orders/" + dora.cartID() + "/pay")
	second = mails("dora")
	ended(first)
	dora.get(second).pay("dora")

	first = sells("slip")
	emil := newBuyer(t).get(first)
	emil.take(emil.http.PostForm(first+"/leave", nil))
	emil.get(first).send("/again", url.Values{}).pay("emil")
	if stranger := newBuyer(t).get(first).send("/again", url.Values{}); stranger.at.Path == emil.at.Path {
		t.Error("the link of an ended cart leads to the order that took its place")
	}

	o.open("/staff/orders/" + emil.cartID())
	o.press("Exchange")
	o.enters("3*1")
	first = mails("miss", "Why", "One more")
	stranger := newBuyer(t).get(first).says("You give back").lacks(emil.cartID())
	stranger.take(stranger.http.PostForm(first+"/leave", nil))
	if strings.Contains(stranger.at.String(), emil.cartID()) {
		t.Errorf("the link of an exchange leads to %s", stranger.at)
	}
	stranger.get(first).lacks(emil.cartID()).lacks("/again")
}

func TestACorrectionEndsAnExchangeByStaffForTheWrongAddress(t *testing.T) {
	s := open(t)
	o := s.signIn(t, "/staff/orders", s.key(t, "olga", "box_office"))
	anna := newBuyer(t).buy(s, "wrong", "2")
	exchange := func(name string) string {
		o.open("/staff/orders/" + anna.cartID())
		o.press("Exchange")
		o.enters("3*1")
		o.sendsLink("Why", "One more", "Email", name+"@buyer.test")
		return s.linkIn(t, name, "Your reservation")
	}
	mailed, right := exchange("wrong"), exchange("anna")
	anna.send("/address", url.Values{"mail": {"anna@buyer.test"}})
	newBuyer(t).get(mailed).lacks("You give back").send("checkout", who("wrong")).
		send("card", url.Values{"card": {fakestripe.Good}}).sees("Order not completed")
	newBuyer(t).get(exchange("ann")).says("You give back")
	if got := newBuyer(t).get(right).says("You give back").pay("anna").tickets(); len(got) != 3 {
		t.Errorf("she has %v", got)
	}
}

func TestATicketThatWasCheckedOutStaysUsed(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).buy(s, "wrong", "2")
	used := anna.tickets()[0]
	_, err := s.core.CheckIn(t.Context(), shoptest.Event, used, client.Scan{})
	succeeds(t, err)
	_, err = s.core.CheckOut(t.Context(), shoptest.Event, used, client.Scan{})
	succeeds(t, err)
	anna.take(anna.http.PostForm(s.shop+anna.at.Path+"/return", url.Values{"ticket": {used}})) // before the copy has it
	anna.says("cannot be returned")
	for _, address := range []string{"wrong@buyer.test", "anna@buyer.test", "ann@buyer.test"} {
		anna.send("/address", url.Values{"mail": {address}})
		if strings.Contains(exchangeForm.FindString(anna.page), anna.tickets()[0]) {
			t.Errorf("%s is offered an exchange of the used ticket", address)
		}
		order, ticket := anna.at.Path, url.Values{"ticket": anna.tickets()[:1]}
		anna.get(order + "/return?" + ticket.Encode()).says("cannot be returned")
		anna.take(anna.http.PostForm(s.shop+order+"/return", ticket))
		if got := anna.says("cannot be returned").tickets(); len(got) != 2 {
			t.Fatalf("%s has %v", address, got)
		}
		other := newBuyer(t).get(s.shop + "/e/" + shoptest.Event)
		form := url.Values{"instead": {order}, "quantity": {"1"}}
		form.Set("id", regexp.MustCompile(`name="id" value="([^"]*)"`).FindStringSubmatch(other.page)[1])
		if other.take(other.http.PostForm(other.at.String(), form)); other.at.RequestURI() != order+"?note=already_inside" {
			t.Errorf("%s begins an exchange: %s", address, other.at)
		}
	}
	anna.get(anna.at.Path + "/return?ticket=" + anna.tickets()[1]).says("Return this ticket?")
}
