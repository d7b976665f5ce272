package main

import (
	"net/http"
	"net/url"
	"path"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

const matinee = "tour:matinee"

// openMatinee puts an event on sale whose seats cost 50 francs, or 20 for children, with a fee of 2 francs for each
// ticket and 3.50 for each order.
func (s *street) openMatinee(t *testing.T) {
	t.Helper()
	_, err := s.core.PutEvent(t.Context(), matinee, client.Settings{
		Chart: "hall", Name: new("Matinee"), StartsAt: new(time.Now().AddDate(0, 1, 0)), Currency: "CHF", State: "on_sale",
		Prices: map[string]int64{"1": 5000},
		TicketTypes: []client.TicketType{
			{Key: "adult"}, {Key: "child", Price: new(int64(2000))}, {Key: "member", Price: new(int64(1))},
		},
		Fees: []client.Fee{{Key: "booking", Per: "order", Amount: 350}, {Key: "system", Per: "ticket", Amount: 200}},
	})
	if err != nil {
		t.Fatal(err)
	}
}

func francs(amount string) string { return "CHF\u00a0" + amount }

// seats returns the labels of the seats in a cart.
func (b *buyer) seats() (labels []string) {
	for _, found := range regexp.MustCompile(`name="type:(A-[^"]*)"`).FindAllStringSubmatch(b.page, -1) {
		labels = append(labels, found[1])
	}
	return labels
}

// cartID returns the purchase whose page the buyer has open.
func (b *buyer) cartID() string {
	id, _, _ := strings.Cut(path.Base(b.at.Path), ".")
	return id
}

func TestBuyersChangeTheirMindsAndLoseNothing(t *testing.T) {
	s := open(t)
	s.openMatinee(t)
	books := s.openBooks(t)
	cartOf := func(t *testing.T, adults string) *buyer {
		t.Helper()
		return newBuyer(t).get(s.shop+"/e/"+matinee).send("type:adult", url.Values{"type:adult": {adults}}).
			sees("Your cart")
	}

	t.Run("one seat out of three", func(t *testing.T) {
		anna := cartOf(t, "3").says("Pay " + francs("159.50"))
		seats, again := anna.seats(), *anna
		for _, tab := range []*buyer{anna, &again} { // a double click
			tab.send("drop?place="+seats[2]+"&", who("anna")).sees("Pay " + francs("107.50")).says(`value="anna@buyer.test"`)
		}
		if got, err := s.core.Seat(t.Context(), matinee, seats[2], client.Strong()); err != nil || got.State != "free" {
			t.Errorf("the seat is %+v: %v", got, err)
		}
		anna.get(s.shop).says(`">Cart <b>2</b>`).get(anna.link("/o/")).pay("anna").lacks(">Cart <b>")
	})
	t.Run("one standing place out of three", func(t *testing.T) {
		ben := newBuyer(t).get(s.shop + "/e/" + shoptest.Parking).lacks("parterre-seatmap").lacks("Find seats")
		again := *ben.send("quantity", url.Values{"quantity": {"3"}, "where": {"area:Parking"}}).sees("Parking × 3")
		for _, tab := range []*buyer{ben, &again} {
			tab.send("Remove one", url.Values{}).sees("Parking × 2")
		}
	})
	t.Run("too many of an extra leave the cart as it was", func(t *testing.T) {
		b := newBuyer(t).choose(s, "1").send(">Add<", url.Values{}).sees(francs("65.00"))
		more := url.Values{"event": {shoptest.Parking}, "area": {"Parking"}, "quantity": {"900"}}
		b.take(b.http.PostForm(b.resolve(b.at.Path+"/add"), more))
		b.says("not that many left", francs("65.00"))
	})
	t.Run("no address leads to another host", func(t *testing.T) {
		stays := &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
		answer, err := stays.Get(s.shop + "/e/..%2F%5Cother.example/news")
		if newBuyer(t).status(answer, err); !strings.HasPrefix(answer.Header.Get("Location"), "/e/") {
			t.Error(answer.Header)
		}
	})
	t.Run("another ticket type is priced before it is paid", func(t *testing.T) {
		carla := cartOf(t, "2")
		seats, otherTab := carla.seats(), *carla
		form := who("carla")
		form.Set("type:"+seats[0], "adult>child")
		form.Set("type:"+seats[1], "adult>member") // it is not offered
		carla.send("checkout", form).sees("Pay " + francs("77.50")).says("The total has changed")
		form.Set("type:"+seats[0], "adult>adult")
		otherTab.send("checkout", form).sees("Pay " + francs("77.50")).says("The total has changed")
		carla.pay("carla").says("Child · " + francs("20.00"))
	})
	t.Run("back from the payment page", func(t *testing.T) {
		dora := cartOf(t, "2")
		cart, seats := dora.at.Path, dora.seats()
		dora.send("checkout", who("dora")).goToPayment()
		first := path.Base(dora.at.Path)
		dora.get(s.shop+cart+"/paid").says("Waiting for your payment", "dora@buyer.test", "Change the order")
		dora = newBuyer(t).get(s.shop + cart) // without cookies, too
		dora.says("Your cart", `value="dora"`, `value="dora@buyer.test"`)
		dora.send("drop?place="+seats[0]+"&", who("dora")).sees("Pay " + francs("55.50"))
		if s.bank.Pay(first, fakestripe.Good) {
			t.Error("the old amount can still be paid")
		}
		if got := dora.pay("dora").says(francs("55.50")).places(); len(got) != 1 || got[0] != seats[1] {
			t.Errorf("she has %v", got)
		}
	})
	t.Run("a cart that is paid in another tab stays as it is", func(t *testing.T) {
		emil := cartOf(t, "2")
		stale := *emil
		emil.pay("emil")
		if got := stale.send("drop?", who("emil")).sees("Your tickets").tickets(); len(got) != 2 {
			t.Errorf("he has %v", got)
		}
	})
	t.Run("a second tab's seat map changes the hold", func(t *testing.T) {
		tab := newBuyer(t).get(s.shop + "/e/" + matinee)
		seat := client.HoldRequest{Selection: client.Selection{Seats: []string{"A-40-1"}}}
		form, second := (&house{street: s}).holdByHand(tab, matinee, seat), *tab
		tab.send("type:adult", form).sees("Pay " + francs("55.50"))
		more := client.ChangeRequest{Add: &client.Selection{Seats: []string{"A-40-2"}}}
		_, err := s.core.Change(t.Context(), matinee, form.Get("hold"), more)
		succeeds(t, err)
		second.send("type:adult", form).says("Pay " + francs("107.50")).pay("otto")
	})
	t.Run("a second tab's seat map changes the hold while its payment page is open", func(t *testing.T) {
		tab := newBuyer(t).get(s.shop + "/e/" + matinee)
		seat := client.HoldRequest{Selection: client.Selection{Seats: []string{"A-39-1"}}}
		form, second, third := (&house{street: s}).holdByHand(tab, matinee, seat), *tab, *tab
		id := tab.send("type:adult", form).cartID()
		tab.send("checkout", who("pia")).goToPayment()
		second.send("type:adult", form)
		if numberOf(t, books, `select count(*) from purchases where purchase = $1 and step = 'pay'`, id) != 1 {
			t.Error("a form without a change has closed the payment page")
		}
		other := client.ChangeRequest{Add: &client.Selection{Seats: []string{"A-38-1"}}, Remove: &seat.Selection}
		_, err := s.core.Change(t.Context(), matinee, form.Get("hold"), other)
		succeeds(t, err)
		third.send("type:adult", form).says("Row 38").pay("pia")
		if s.bank.Pay(path.Base(tab.at.Path), fakestripe.Good) {
			t.Error("the old places can still be paid")
		}
	})
	t.Run("the price rises between the seat map and the cart", func(t *testing.T) {
		const event = "tour:evening"
		_, err := s.core.PutEvent(t.Context(), event, client.Settings{
			Chart: "hall", Currency: "CHF", State: "on_sale", Prices: map[string]int64{"1": 5000},
		})
		succeeds(t, err)
		b := newBuyer(t).get(s.shop + "/e/" + event)
		seat := client.HoldRequest{Selection: client.Selection{Seats: []string{"A-37-1"}}}
		form := (&house{street: s}).holdByHand(b, event, seat)
		_, err = s.core.PatchEvent(t.Context(), event, client.Settings{Prices: map[string]int64{"1": 6000}})
		succeeds(t, err)
		b.send("quantity", form).sees("The price has changed").says("Reserve these tickets again")
		b.send("/again", url.Values{}).sees("Pay " + francs("60.00")).says("Row 37").pay("rita")
	})
	t.Run("an expired cart", func(t *testing.T) {
		fay := cartOf(t, "2").send(">Add<", url.Values{}).sees("Pay " + francs("122.50"))
		seats := fay.seats()
		fay.send("Update prices", url.Values{"type:" + seats[1]: {"adult>child"}}).sees("Pay " + francs("92.50"))
		if _, err := books.Exec(`update purchases set due = 1 where purchase = $1`, fay.cartID()); err != nil {
			t.Fatal(err)
		}
		newBuyer(t).get(fay.at.String()).sees("reservation expired")
		ended := *fay.send("checkout", who("fay")).sees("You had chosen")
		for _, tab := range []*buyer{fay, &ended} {
			tab.send("/again", url.Values{}).sees("Pay " + francs("92.50")).says(`value="fay@buyer.test"`)
		}
		if got := fay.seats(); strings.Join(got, " ") != strings.Join(seats, " ") || fay.cartID() != ended.cartID() {
			t.Errorf("she had %v, and has %v", seats, got)
		}
	})
	t.Run("other places, and the old ones after all", func(t *testing.T) {
		gil := cartOf(t, "2")
		seats := gil.seats()
		gil.send("/leave", url.Values{}).sees("You had chosen").lacks(">Cart <b>")
		gil.send("/again", url.Values{}).sees("Your cart")
		if got := gil.seats(); strings.Join(got, " ") != strings.Join(seats, " ") {
			t.Errorf("he had %v, and has %v", seats, got)
		}
	})
	t.Run("a wrong address", func(t *testing.T) {
		hana := cartOf(t, "1").pay("hnaa").says("We send our emails to hnaa@buyer.test")
		correct := func(address string) *buyer { return hana.send("/address", url.Values{"mail": {address}}) }
		correct("hana@buyer").says(`value="hana@buyer"`, `class="error"`)
		correct("hana@buyer.test").says("We send our emails to hana@buyer.test")
		s.mail(t, "hana@buyer.test", "Your tickets")
		correct("hana@buyer.test").says("We have sent the tickets") // it does not count
		correct("two@buyer.test")
		correct("three@buyer.test")
		correct("four@buyer.test").says("changed too many times", "We send our emails to three@buyer.test")
	})
	t.Run("a return names its amount first", func(t *testing.T) {
		ida := cartOf(t, "3").pay("ida")
		order, tickets := ida.at.Path, ida.tickets()
		ida.get(order+"/return?ticket="+tickets[0]).says("Return this ticket?", "You get "+francs("52.00")+" back")
		asked := *ida
		if got := ida.get(order).tickets(); len(got) != 3 {
			t.Fatalf("asking has left %v", got)
		}
		asked.get(asked.link("/language/de")).says("Dieses Ticket zurückgeben?").get(asked.link("/language/en"))
		asked.send("Return and get", url.Values{}).sees("refunding " + francs("52.00"))

		friend := ida.get(order).passes("jan") // the fee for the order stays, since his ticket is valid
		ida.sees("Your tickets").get(order + "/return?ticket=" + tickets[2]).says("You get " + francs("52.00") + " back")
		ida.send("Return and get", url.Values{}).sees("refunding " + francs("104.00"))
		friend.get(s.shop+"/orders").says("Bought on this device", "Matinee", "1 ticket")
		friend.send("/orders/forget", url.Values{}).lacks("Matinee")
	})
	t.Run("an exchange names both amounts first", func(t *testing.T) {
		kim := cartOf(t, "2").pay("kim")
		order, places := kim.at.Path, strings.Join(kim.placeNames(), ", ")
		kim.exchanges("").get(kim.link("/language/en"))
		kim.says("Instead of "+places, "are worth "+francs("107.50"))
		kim.send("type:adult", url.Values{"type:adult": {"1"}}).sees("Your cart").
			says("You give back", places, `value="kim@buyer.test"`, "Exchange and get "+francs("52.00"))
		kim.confirms("kim").get(order).sees("refunding " + francs("52.00"))
	})
	t.Run("a refused form keeps its fields", func(t *testing.T) {
		lea := cartOf(t, "1").pay("lea")
		lea.get(lea.at.Path+"/pass?ticket="+lea.tickets()[0]).says("No money moves", "Matinee")
		wrong := url.Values{"name": {"Max"}, "mail": {"max@buyer"}}
		newBuyer(t).get(lea.link("/take/")).send("Accept", wrong).says(`value="Max"`, `value="max@buyer"`, `class="error"`)
		newBuyer(t).get(s.shop+"/orders").send("mail", wrong).says(`value="max@buyer"`, `class="error"`)
	})
}
