package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

const ownSite = "https://theatre.test"

// putDates puts two dates on sale, each with a fee of 3.50 per order: a for 60.00 (students 36.00), and a month later b
// for 75.00. Their keys begin with a prefix.
func (h *house) putDates(t *testing.T, prefix string) (a, b string) {
	t.Helper()
	a, b = prefix+"-a", prefix+"-b"
	h.putEvent(t, a, func(s *client.Settings) {
		s.Name, s.Prices["1"], s.MaxPlacesPerHold = new("The Seagull"), 6000, new(8)
		s.TicketTypes[1] = client.TicketType{Key: "student", Price: new(int64(3600))}
	})
	h.putEvent(t, b, func(s *client.Settings) {
		s.Name, s.Prices["1"], s.StartsAt = new("The Tempest"), 7500, new(time.Now().AddDate(0, 2, 0))
	})
	return a, b
}

// twoDates ends in a cart with an adult and a student at a, and two adults at b.
func (h *house) twoDates(t *testing.T, a, b string) *buyer {
	t.Helper()
	anna := h.cart(newBuyer(t), a, "adult", "1", "student", "1").sees("Pay " + francs("99.50"))
	return h.cart(anna, b, "adult", "2").sees("Pay " + francs("249.50"))
}

// soldFor returns the sum of the core's orders of an event.
func (h *house) soldFor(t *testing.T, event string) (sum int64) {
	t.Helper()
	for o, err := range h.core.AllOrders(t.Context(), event, client.ListQuery{}) {
		succeeds(t, err)
		sum += o.Total
	}
	return sum
}

func (h *house) holdsAt(t *testing.T, event string) []client.Hold {
	t.Helper()
	page, err := h.core.Holds(t.Context(), event, client.ListQuery{State: "held"}, client.Strong())
	succeeds(t, err)
	return page.Holds
}

// loseSeat ends the only hold of an event, and sells one of its seats to another buyer.
func (h *house) loseSeat(t *testing.T, b string) {
	t.Helper()
	held := h.holdsAt(t, b)[0]
	_, err := h.core.ExtendOverriding(t.Context(), b, held.Hold, 1)
	succeeds(t, err)
	poll.For(t, "the hold to end", func() bool { return len(h.holdsAt(t, b)) == 0 })
	_, err = h.core.Sell(t.Context(), b, client.SaleRequest{Selection: seatsNamed(held.Places[0].Seat).Selection})
	succeeds(t, err)
}

func seatsNamed(labels ...string) client.HoldRequest {
	return client.HoldRequest{Selection: client.Selection{Seats: labels}}
}

func TestOneCartForSeveralDates(t *testing.T) {
	h := openHouse(t, func(c *config) { c.embedIn = []string{ownSite} })

	t.Run("one payment, one fee and one mail", func(t *testing.T) {
		a, b := h.putDates(t, "one")
		anna := h.cart(newBuyer(t), b, "adult", "2")
		h.cart(anna, a, "adult", "1", "student", "1").sees("Pay "+francs("249.50")).says("2 × The Seagull", "Cart <b>4</b>")
		if strings.Index(anna.page, "The Seagull") > strings.Index(anna.page, "The Tempest") {
			t.Error("the later date comes first")
		}
		if got := anna.pay("anna").tickets(); len(got) != 4 {
			t.Errorf("she has %v", got)
		}
		money := h.bank.Books()[anna.cartID()]
		if atA, atB := h.soldFor(t, a), h.soldFor(t, b); atA != 9600 || atB != 15350 || money.Captured != 24950 {
			t.Errorf("the orders are %d and %d, and the bank has %+v", atA, atB, money)
		}
		mail := h.mail(t, "anna@buyer.test", "Your tickets for The Seagull, The Tempest").Text
		if strings.Count(mail, francs("3.50")) != 1 || !strings.Contains(mail, francs("249.50")) ||
			!strings.Contains(strings.Join(strings.Fields(mail), " "), "This deadline is not for all your tickets") {
			t.Error(mail)
		}
		h.becomes(t, 1, `select count(*) from mails where purchase = $1`, anna.cartID())
		if calendar := anna.file("event.ics"); strings.Count(calendar, "BEGIN:VEVENT") != 2 {
			t.Error(calendar)
		}
		for _, file := range []string{"tickets.pdf", "receipt.pdf"} {
			if !strings.HasPrefix(anna.file(file), "%PDF") {
				t.Errorf("%s is no PDF", file)
			}
		}
	})
	t.Run("the cart names each date's deadline, and a date's page its seats in the cart", func(t *testing.T) {
		a, b := h.putDates(t, "named")
		anna := h.twoDates(t, a, b)
		if n := strings.Count(anna.page, "You can return tickets until"); n != 2 {
			t.Errorf("%d deadlines", n)
		}
		anna.get(h.shop + "/e/" + b).matches(`For this date: [^<,]*Seat \d+, [^<,]*Seat \d+\. <a`)
		other, _ := h.putDates(t, "unnamed")
		anna.get(h.shop + "/e/" + other).lacks("For this date").lacks(francs("3.50")).sees(`waive="order"`)
		newBuyer(t).get(h.shop + "/e/" + other).says(francs("3.50")).lacks("waive=")
	})
	t.Run("a tab from before the cart adds a seat, once", func(t *testing.T) {
		a, b := h.putDates(t, "tab")
		ben := newBuyer(t)
		tab := *ben.get(h.shop + "/e/" + a)
		h.cart(h.cart(ben, b, "adult", "2"), a, "adult", "1", "student", "1").sees("Pay " + francs("249.50"))
		form, second, third := h.holdByHand(&tab, a, seatsNamed("A-30-1")), tab, tab
		tab.send("type:adult", form).sees("Pay " + francs("309.50"))
		ben.get(ben.at.String()).send("checkout", who("ben")).goToPayment()
		second.send("type:adult", form).sees("Pay " + francs("309.50"))
		ben.send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets") // the payment page has stayed open
		if got := third.send("type:adult", form).sees("Your tickets").tickets(); len(got) != 5 {
			t.Errorf("he has %v", got)
		}
		h.becomes(t, 3, `select count(*) from orders where buyer = $1`, ben.cartID())
		h.olga.find(ben.tickets()[2]).sees("ben@buyer.test")
	})
	t.Run("the other date bears the fee of a date that is removed", func(t *testing.T) {
		a, b := h.putDates(t, "remove")
		anna := h.twoDates(t, a, b)
		again := *anna
		for _, tab := range []*buyer{anna, &again} { // a double click
			tab.send("leave?date=%2fe%2f"+a, url.Values{}).sees("Pay " + francs("153.50")).lacks("The Seagull")
		}
		if anna.pay("carla"); len(h.holdsAt(t, a)) > 0 || h.soldFor(t, b) != 15350 {
			t.Error("the removed date is held, or the other has no fee")
		}
	})
	t.Run("seats of each line can be changed and removed", func(t *testing.T) {
		a, b := h.putDates(t, "edit")
		dora := h.cart(h.cart(newBuyer(t), a, "adult", "1"), b, "adult", "1").sees("Pay " + francs("138.50"))
		field := dora.seats()[1] // the same seat as at the other date
		dora.send("Update prices", url.Values{"type:" + field: {"adult>child"}}).sees("Pay " + francs("86.00"))
		dora.send("line=0\"", url.Values{}).sees("Pay " + francs("26.00")).lacks("The Seagull").pay("dora")
	})
	t.Run("a late payment buys nothing if a seat is gone", func(t *testing.T) {
		a, b := h.putDates(t, "late")
		emil := h.twoDates(t, a, b)
		id := emil.cartID()
		emil.send("checkout", who("emil")).goToPayment()
		h.loseSeat(t, b)
		emil.send("card", url.Values{"card": {fakestripe.Good}}).sees("You have not been charged").says("<strong>The Tempest, ")
		if money := h.bank.Books()[id]; money.Captured+money.Reserved > 0 || h.soldFor(t, a) > 0 ||
			len(h.holdsAt(t, a)) > 0 {
			t.Errorf("the other date is not free, or the bank has %+v", money)
		}
		again := *emil
		for _, tab := range []*buyer{emil, &again} {
			tab.send("Try again", url.Values{}).sees("Pay "+francs("99.50")).
				says("<strong>The Tempest, ", "Choose other tickets", `value="emil"`)
		}
		h.cart(emil, b, "adult", "2").sees("Pay " + francs("249.50")).lacks("Choose other tickets").pay("emil")
	})
	t.Run("a cart that is taken again leaves out a date that has begun", func(t *testing.T) {
		a, b := h.putDates(t, "begun")
		tom := h.twoDates(t, a, b)
		cart := tom.at.Path
		tom.take(tom.http.PostForm(h.shop+cart+"/leave", nil))
		_, err := h.core.PatchEvent(t.Context(), a, client.Settings{StartsAt: new(time.Now().AddDate(0, 0, -1))})
		succeeds(t, err)
		newBuyer(t).get(h.shop + "/e/" + a).sees("the event has started")
		tom.get(h.shop+cart).sees("/again").send("/again", url.Values{}).sees("/checkout").
			says("Pay "+francs("153.50"), "<strong>The Seagull, ", "not on sale")
	})
	t.Run("a cart that is taken again brings its add-ons into the open cart", func(t *testing.T) {
		add := func(b *buyer, quantity string) *buyer {
			extra := url.Values{"event": {shoptest.Parking}, "area": {"Parking"}, "quantity": {quantity}}
			b.take(b.http.PostForm(b.at.String()+"/add", extra))
			return b.sees(quantity + " × ")
		}
		for own, want := range map[string]string{"": `">2</output>`, "1": `">1</output>`} {
			uma := add(newBuyer(t).choose(h.street, "1"), "2")
			again := *uma.send("/leave", url.Values{}).sees("/again")
			form := h.holdByHand(uma.get(h.shop+"/e/"+shoptest.Event), shoptest.Event, seatsNamed("A-30-1"+own))
			if uma.send("quantity", form).sees("Your cart"); own != "" {
				add(uma, own)
			}
			for range 2 {
				tab := again
				tab.send("/again", url.Values{}).sees("Cart <b>2</b>").says(want)
			}
			again.http = newBuyer(t).http // another person has the old link
			again.send("/again", url.Values{}).says("out of date").lacks(uma.cartID())
		}
	})
	t.Run("a change that is held up hides no tickets", func(t *testing.T) {
		a, b := h.putDates(t, "held-up")
		vera := h.twoDates(t, a, b).pay("vera")
		const stop = `update purchases set step = $2, tries = $3, busy = $4 where purchase = $1 and due is null returning 1`
		for _, c := range [][]any{{sale.Halted, 0, 0}, {sale.Cancel, 1, 0}, {sale.Settle, 1, 1}} {
			h.becomes(t, 1, stop, append([]any{vera.cartID()}, c...)...)
			if got := vera.get(vera.at.String()).tickets(); len(got) != 4 {
				t.Fatalf("%v: she sees %v", c, got)
			}
			vera.says("not finished yet")
		}
		h.becomes(t, 1, stop, vera.cartID(), jobs.Done, 0, 0)
		vera.get(vera.at.String()).lacks("not finished yet")
	})
	t.Run("a choice closes the payment page, and begins a new cart after the payment", func(t *testing.T) {
		a, b := h.putDates(t, "back")
		fay := h.cart(newBuyer(t), a, "adult", "1")
		fay.send("checkout", who("fay")).goToPayment()
		first := path.Base(fay.at.Path)
		if h.cart(fay, b, "adult", "1").sees("Pay " + francs("138.50")); h.bank.Pay(first, fakestripe.Good) {
			t.Error("the old amount can still be paid")
		}
		paid := fay.pay("fay").cartID()
		if h.cart(fay, b, "adult", "1").sees("Pay " + francs("78.50")); fay.cartID() == paid {
			t.Error("the paid order has taken more")
		}
	})
	t.Run("a date with a waiting room needs its own pass", func(t *testing.T) {
		a, b := h.putDates(t, "room")
		_, err := h.core.PutRoom(t.Context(), b, client.RoomSettings{Mode: "fifo"})
		succeeds(t, err)
		h.cart(h.cart(newBuyer(t), a, "adult", "1"), b, "adult", "2").sees("Pay "+francs("63.50")).
			says("<strong>The Tempest, ", `href="/room/`+b).pay("gil")
	})
	t.Run("a code's uses go to the dearest tickets that it covers", func(t *testing.T) {
		a, b := h.putDates(t, "code")
		makeCode(t, h.db, &codes.Code{Kind: codes.Plain, Name: "THREE", Percent: 20_00, Uses: 3})
		makeCode(t, h.db, &codes.Code{Kind: codes.Plain, Name: "SEAGULL", Percent: 20_00, Scope: a})
		hana := h.twoDates(t, a, b).redeem("SEAGULL").sees("−" + francs("19.20"))
		hana.redeem("THREE").sees("−"+francs("42.00")).says("for 3 of 4 tickets", "Pay "+francs("207.50")).pay("hana")
		uses := `select code_uses from purchases where purchase = $1`
		tickets := hana.tickets()
		h.becomes(t, 3, uses, hana.cartID())
		hana.giveBack(tickets[3]).sees(francs("60.00"))
		h.becomes(t, 2, uses, hana.cartID())
		hana.giveBack(tickets[0], tickets[1])
		h.becomes(t, 1, uses, hana.cartID())
	})
	t.Run("a cancelled date is refunded, and the other stays", func(t *testing.T) {
		a, b := h.putDates(t, "off")
		ida := h.twoDates(t, a, b).pay("ida")
		if atA, atB := h.soldFor(t, a), h.soldFor(t, b); atA != 9950 || atB != 15000 {
			t.Errorf("the orders are %d and %d", atA, atB)
		}
		shop := &sale.Sale{Store: h.db}
		succeeds(t, shop.CancelEvent(t.Context(), h.core, b, 0))
		h.becomes(t, 15000, `select refunded from purchases where purchase = $1`, ida.cartID())
		if got := ida.get(ida.at.String()).sees("<strong>The Tempest, ").tickets(); len(got) != 2 {
			t.Errorf("she has %v", got)
		}
	})
	t.Run("each ticket has its own deadline, and each promised refund is made", func(t *testing.T) {
		a, b := h.putDates(t, "return")
		jan := h.twoDates(t, a, b).pay("jan")
		order, tickets := jan.at.Path, jan.tickets()
		_, err := h.core.PatchEvent(t.Context(), a, client.Settings{StartsAt: new(time.Now().Add(30 * time.Minute))})
		succeeds(t, err)
		before := strings.Count(jan.page, tickets[0])
		poll.For(t, "the order's page to change", func() bool {
			return strings.Count(jan.get(order).page, tickets[0]) != before
		})
		jan.giveBack(tickets[0])
		jan.get(order + "/return?ticket=" + tickets[2] + "&ticket=" + tickets[3]).says("You get " + francs("150.00"))
		jan.get(order).giveBack(tickets[2:]...)
		h.becomes(t, 15000, `select refunded from purchases where purchase = $1`, jan.cartID())
	})
	t.Run("limits count over all lines", func(t *testing.T) {
		a, b := h.putDates(t, "limit")
		h.putEvent(t, "euros", func(s *client.Settings) { s.Currency = "EUR" })
		kim := h.cart(h.cart(newBuyer(t), a, "adult", "8"), a, "adult", "1").sees("more tickets than one order")
		h.cart(kim.says("Cart <b>8</b>"), "euros", "adult", "1").sees("Pay for your cart first").says("Cart <b>8</b>")
		if len(h.holdsAt(t, a)) != 1 || len(h.holdsAt(t, "euros")) != 0 {
			t.Error("refused seats are still held")
		}
		_, err := h.core.PatchEvent(t.Context(), b, client.Settings{MaxPlacesPerHold: new(50)})
		succeeds(t, err)
		for range sale.MostLines - 1 {
			h.cart(kim, b, "adult", "1")
		}
		kim.get(h.shop + "/e/" + b)
		kim.send("type:adult", h.holdByHand(kim, b, seatsNamed("A-40-1"))).sees("Your cart is full").says("Cart <b>27</b>")
		if got := kim.pay("kim").tickets(); len(got) != 27 || len(h.holdsAt(t, b)) != 0 {
			t.Errorf("%d tickets, and %d holds are left", len(got), len(h.holdsAt(t, b)))
		}
	})
	t.Run("a full cart says that it takes no add-on", func(t *testing.T) {
		_, b := h.putDates(t, "full")
		_, err := h.core.PatchEvent(t.Context(), b, client.Settings{MaxPlacesPerHold: new(50)})
		succeeds(t, err)
		kai := newBuyer(t).choose(h.street, "1")
		for range sale.MostLines - 1 {
			h.cart(kai, b, "adult", "1")
		}
		extra := url.Values{"event": {shoptest.Parking}, "area": {"Parking"}, "quantity": {"1"}}
		kai.take(kai.http.PostForm(kai.at.String()+"/add", extra))
		kai.says("Your cart is full", "Cart <b>20</b>")
	})
	t.Run("another buyer's hold joins nothing", func(t *testing.T) {
		a, b := h.putDates(t, "foreign")
		foreign := h.holdByHand(newBuyer(t).get(h.shop+"/e/"+b), b, seatsNamed("A-1-1"))
		lea := h.cart(newBuyer(t), a, "adult", "1").get(h.shop + "/e/" + b)
		foreign.Set("id", html.UnescapeString(lea.fieldOf("id")))
		lea.isRefused(h.shop+"/e/"+b, foreign, http.StatusNotFound, "")
		foreign.Set("id", "FORGED.name")
		if lea.isRefused(h.shop+"/e/"+b, foreign, http.StatusNotFound, ""); len(h.holdsAt(t, b)) != 1 {
			t.Error("the other buyer has lost the seat")
		}
	})
	t.Run("a link to a cart takes no seats of the person who opens it", func(t *testing.T) {
		a, b := h.putDates(t, "link")
		sender := h.cart(newBuyer(t), a, "adult", "1")
		mia := h.cart(newBuyer(t).get(sender.at.String()).lacks("Add another show"), b, "adult", "1")
		if mia.sees("Pay " + francs("78.50")); mia.cartID() == sender.cartID() {
			t.Error("the sender gets her tickets")
		}
	})
	t.Run("the embedded seat map joins the cart", func(t *testing.T) {
		a, b := h.putDates(t, "embed")
		nina := h.cart(newBuyer(t), a, "adult", "1")
		cart := nina.at.Path
		to, form := h.chooseEmbedded(t, b, "A-1-1")
		nina.comesFrom(ownSite+"/", h.shop+to).sees("Pay " + francs("138.50"))
		other := newBuyer(t).comesFrom(ownSite+"/", h.shop+to).says("out of date").lacks(cart)
		other.take(other.http.PostForm(h.shop+"/e/"+b, form))
		other.lacks(cart)
		to, _ = h.chooseEmbedded(t, b, "A-2-1")
		nina.comesFrom("https://elsewhere.test/", h.shop+to).sees("Pay " + francs("78.50"))
		if h.cart(nina, a, "adult", "1").sees("Pay " + francs("198.50")).pay("nina"); nina.at.Path != cart {
			t.Errorf("she has paid %s", nina.at)
		}
	})
	t.Run("staff change the seats of two lines at once", func(t *testing.T) {
		a, _ := h.putDates(t, "move")
		nils := h.cart(h.cart(newBuyer(t), a, "adult", "1"), a, "student", "1").pay("nils")
		tickets := nils.tickets()
		form := url.Values{"seat:" + tickets[0]: {"A-30-1"}, "seat:" + tickets[1]: {"A-30-2"}, "why": {"Together"}}
		to := h.shop + "/staff/orders/" + nils.cartID() + "/seats/" + a
		taken, err := h.core.Hold(t.Context(), a, seatsNamed("A-30-2"))
		succeeds(t, err)
		if status := h.olga.status(h.olga.http.PostForm(to, form)); status/100 != 4 {
			t.Errorf("a seat is taken, and the answer is %d", status)
		}
		for o, err := range h.core.AllOrders(t.Context(), a, client.ListQuery{}, client.Strong()) {
			if succeeds(t, err); len(o.Removed) > 0 {
				t.Fatalf("the refusal has ended the tickets %+v", o.Removed)
			}
		}
		succeeds(t, h.core.Release(t.Context(), a, taken.Hold))
		h.olga.take(h.olga.http.PostForm(to, form))
		h.olga.sees("The seats are changed")
		h.becomes(t, 2, `select count(*) from tickets where event = $1 and cancelled_at is null and place like 'A-30-%'`, a)
	})
	t.Run("staff of one event see nothing of an order with another", func(t *testing.T) {
		a, b := h.putDates(t, "staff")
		otto := h.twoDates(t, a, b).pay("otto")
		order, tickets := "/staff/orders/"+otto.cartID(), otto.tickets()
		for i, event := range []string{a, b} {
			clerk := h.signIn(t, "/staff/orders", h.keyFor(t, fmt.Sprint("clerk", i), []string{event}, "box_office", "planner"))
			clerk.find(tickets[2*i]).sees("Nothing was found")
			for _, page := range []string{"", "/tickets.pdf", "/answers"} {
				if status := clerk.status(clerk.http.Get(h.shop + order + page)); status != http.StatusNotFound {
					t.Errorf("%s%s: %d", order, page, status)
				}
			}
			for _, do := range []string{"refund", "send"} {
				form := url.Values{"do": {do}, "ticket": tickets, "why": {"x"}, "mail": {"x@buyer.test"}, "sure": {"1"}}
				if status := clerk.status(clerk.http.PostForm(h.shop+order, form)); status/100 != 4 {
					t.Errorf("%s: %d", do, status)
				}
			}
			clerk.get(h.shop + "/staff/reports/orders").lacks(otto.cartID())
		}
		h.olga.get(h.shop + "/staff/reports/orders").says(otto.cartID())
	})
}

// fieldOf returns the value of a hidden field of the page.
func (b *buyer) fieldOf(name string) string {
	for _, found := range hidden.FindAllStringSubmatch(b.page, -1) {
		if found[1] == name {
			return found[2]
		}
	}
	return ""
}

// comesFrom follows a link on another page.
func (b *buyer) comesFrom(page, address string) *buyer {
	b.t.Helper()
	r, err := http.NewRequestWithContext(b.t.Context(), http.MethodGet, address, nil)
	succeeds(b.t, err)
	r.Header.Set("Referer", page)
	b.take(b.http.Do(r))
	return b
}

// chooseEmbedded does what embed.js does without cookies, and returns where it leads the browser, and its form.
func (h *house) chooseEmbedded(t *testing.T, event, seat string) (to string, form url.Values) {
	t.Helper()
	var answer struct {
		ID, To string
		Map    struct{ Token string }
	}
	ask := func(what string, form url.Values) {
		got, err := http.PostForm(h.shop+"/embed/e/"+event+"/"+what, form)
		succeeds(t, err)
		text, err := io.ReadAll(got.Body)
		succeeds(t, errors.Join(err, got.Body.Close(), json.Unmarshal(text, &answer)))
	}
	ask("map", nil)
	request := seatsNamed(seat)
	request.Buyer, _, _ = strings.Cut(answer.ID, ".")
	hold, err := h.core.As(answer.Map.Token).Hold(t.Context(), event, request)
	succeeds(t, err)
	form = url.Values{"id": {answer.ID}, "hold": {hold.Hold}}
	ask("cart", form)
	return answer.To, form
}
