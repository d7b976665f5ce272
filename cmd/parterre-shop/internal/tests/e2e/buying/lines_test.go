package buying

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

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/codes"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

const ownSite = "https://theatre.test"

// soldFor returns the sum of the core's orders of an event.
func soldFor(t *testing.T, h *e2e.House, event string) (sum int64) {
	t.Helper()
	for o, err := range h.Core.AllOrders(t.Context(), event, client.ListQuery{}) {
		e2e.Succeeds(t, err)
		sum += o.Total
	}
	return sum
}

func TestOneCartForSeveralDates(t *testing.T) {
	h := e2e.OpenHouse(t, func(c *app.Config) { c.EmbedIn = []string{ownSite} })

	t.Run("one payment, one fee and one mail", func(t *testing.T) {
		a, b := h.PutDates(t, "one")
		anna := h.Cart(e2e.NewBuyer(t), b, "adult", "2")
		h.Cart(anna, a, "adult", "1", "student", "1").Sees("Pay "+e2e.Francs("249.50")).
			Says("2 × The Seagull", "Cart <b>4</b>")
		if strings.Index(anna.Page, "The Seagull") > strings.Index(anna.Page, "The Tempest") {
			t.Error("the later date comes first")
		}
		if got := anna.Pay("anna").Tickets(); len(got) != 4 {
			t.Errorf("she has %v", got)
		}
		money := h.Bank.Books()[anna.CartID()]
		if atA, atB := soldFor(t, h, a), soldFor(t, h, b); atA != 9600 || atB != 15350 || money.Captured != 24950 {
			t.Errorf("the orders are %d and %d, and the bank has %+v", atA, atB, money)
		}
		mail := h.Mail(t, "anna@buyer.test", "Your tickets for The Seagull, The Tempest").Text
		if strings.Count(mail, e2e.Francs("3.50")) != 1 || !strings.Contains(mail, e2e.Francs("249.50")) ||
			!strings.Contains(strings.Join(strings.Fields(mail), " "), "This deadline is not for all your tickets") {
			t.Error(mail)
		}
		h.Becomes(t, 1, `select count(*) from mails where purchase = $1`, anna.CartID())
		if calendar := anna.File("event.ics"); strings.Count(calendar, "BEGIN:VEVENT") != 2 {
			t.Error(calendar)
		}
		for _, file := range []string{"tickets.pdf", "receipt.pdf"} {
			if !strings.HasPrefix(anna.File(file), "%PDF") {
				t.Errorf("%s is no PDF", file)
			}
		}
	})
	t.Run("the cart names each date's deadline, and a date's page its seats in the cart", func(t *testing.T) {
		a, b := h.PutDates(t, "named")
		anna := h.TwoDates(t, a, b)
		if n := strings.Count(anna.Page, "You can return tickets until"); n != 2 {
			t.Errorf("%d deadlines", n)
		}
		anna.Get(h.Shop + "/e/" + b).Matches(`For this date: [^<,]*Seat \d+, [^<,]*Seat \d+\. <a`)
		other, _ := h.PutDates(t, "unnamed")
		anna.Get(h.Shop + "/e/" + other).Lacks("For this date").Lacks(e2e.Francs("3.50")).Sees(`waive="order"`)
		e2e.NewBuyer(t).Get(h.Shop + "/e/" + other).Says(e2e.Francs("3.50")).Lacks("waive=")
	})
	t.Run("a tab from before the cart adds a seat, once", func(t *testing.T) {
		a, b := h.PutDates(t, "tab")
		ben := e2e.NewBuyer(t)
		tab := *ben.Get(h.Shop + "/e/" + a)
		h.Cart(h.Cart(ben, b, "adult", "2"), a, "adult", "1", "student", "1").Sees("Pay " + e2e.Francs("249.50"))
		form, second, third := h.HoldByHand(&tab, a, e2e.SeatsNamed("A-30-1")), tab, tab
		tab.Send("type:adult", form).Sees("Pay " + e2e.Francs("309.50"))
		ben.Get(ben.At.String()).Send("checkout", e2e.Who("ben")).GoToPayment()
		second.Send("type:adult", form).Sees("Pay " + e2e.Francs("309.50"))
		ben.Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets") // the payment page has stayed open
		if got := third.Send("type:adult", form).Sees("Your tickets").Tickets(); len(got) != 5 {
			t.Errorf("he has %v", got)
		}
		h.Becomes(t, 3, `select count(*) from orders where buyer = $1`, ben.CartID())
		h.Olga.Find(ben.Tickets()[2]).Sees("ben@buyer.test")
	})
	t.Run("the other date bears the fee of a date that is removed", func(t *testing.T) {
		a, b := h.PutDates(t, "remove")
		anna := h.TwoDates(t, a, b)
		again := *anna
		for _, tab := range []*e2e.Buyer{anna, &again} { // a double click
			tab.Send("leave?date=%2fe%2f"+a, url.Values{}).Sees("Pay " + e2e.Francs("153.50")).Lacks("The Seagull")
		}
		anna.Pay("carla")
		if len(h.HoldsAt(t, a)) > 0 || soldFor(t, h, b) != 15350 {
			t.Error("the removed date is held, or the other has no fee")
		}
	})
	t.Run("seats of each line can be changed and removed", func(t *testing.T) {
		a, b := h.PutDates(t, "edit")
		dora := h.Cart(h.Cart(e2e.NewBuyer(t), a, "adult", "1"), b, "adult", "1").Sees("Pay " + e2e.Francs("138.50"))
		field := seatsOf(dora)[1] // the same seat as at the other date
		dora.Send("Update prices", url.Values{"type:" + field: {"adult>child"}}).Sees("Pay " + e2e.Francs("86.00"))
		dora.Send("line=0\"", url.Values{}).Sees("Pay " + e2e.Francs("26.00")).Lacks("The Seagull").Pay("dora")
	})
	t.Run("a late payment buys nothing if a seat is gone", func(t *testing.T) {
		a, b := h.PutDates(t, "late")
		emil := h.TwoDates(t, a, b)
		id := emil.CartID()
		emil.Send("checkout", e2e.Who("emil")).GoToPayment()
		h.LoseSeat(t, b)
		emil.Send("card", url.Values{"card": {fakestripe.Good}}).Sees("You have not been charged").
			Says("<strong>The Tempest, ")
		if money := h.Bank.Books()[id]; money.Captured+money.Reserved > 0 || soldFor(t, h, a) > 0 ||
			len(h.HoldsAt(t, a)) > 0 {
			t.Errorf("the other date is not free, or the bank has %+v", money)
		}
		again := *emil
		for _, tab := range []*e2e.Buyer{emil, &again} {
			tab.Send("Try again", url.Values{}).Sees("Pay "+e2e.Francs("99.50")).
				Says("<strong>The Tempest, ", "Choose other tickets", `value="emil"`)
		}
		h.Cart(emil, b, "adult", "2").Sees("Pay " + e2e.Francs("249.50")).Lacks("Choose other tickets").Pay("emil")
	})
	t.Run("a cart that is taken again leaves out a date that has begun", func(t *testing.T) {
		a, b := h.PutDates(t, "begun")
		tom := h.TwoDates(t, a, b)
		cart := tom.At.Path
		tom.Take(tom.HTTP.PostForm(h.Shop+cart+"/leave", nil))
		_, err := h.Core.PatchEvent(t.Context(), a, client.Settings{StartsAt: new(time.Now().AddDate(0, 0, -1))})
		e2e.Succeeds(t, err)
		e2e.NewBuyer(t).Get(h.Shop + "/e/" + a).Sees("the event has started")
		tom.Get(h.Shop+cart).Sees("/again").Send("/again", url.Values{}).Sees("/checkout").
			Says("Pay "+e2e.Francs("153.50"), "<strong>The Seagull, ", "not on sale")
	})
	t.Run("a cart that is taken again brings its add-ons into the open cart", func(t *testing.T) {
		add := func(b *e2e.Buyer, quantity string) *e2e.Buyer {
			extra := url.Values{"event": {shoptest.Parking}, "area": {"Parking"}, "quantity": {quantity}}
			b.Take(b.HTTP.PostForm(b.At.String()+"/add", extra))
			return b.Sees(quantity + " × ")
		}
		for own, want := range map[string]string{"": `">2</output>`, "1": `">1</output>`} {
			uma := add(e2e.NewBuyer(t).Choose(h.Street, "1"), "2")
			again := *uma.Send("/leave", url.Values{}).Sees("/again")
			form := h.HoldByHand(uma.Get(h.Shop+"/e/"+shoptest.Event), shoptest.Event, e2e.SeatsNamed("A-30-1"+own))
			uma.Send("quantity", form).Sees("Your cart")
			if own != "" {
				add(uma, own)
			}
			for range 2 {
				tab := again
				tab.Send("/again", url.Values{}).Sees("Cart <b>2</b>").Says(want)
			}
			again.HTTP = e2e.NewBuyer(t).HTTP // another person has the old link
			again.Send("/again", url.Values{}).Says("out of date").Lacks(uma.CartID())
		}
	})
	t.Run("a change that is held up hides no tickets", func(t *testing.T) {
		a, b := h.PutDates(t, "held-up")
		vera := h.TwoDates(t, a, b).Pay("vera")
		const stop = `update purchases set step = $2, tries = $3, busy = $4 where purchase = $1 and due is null returning 1`
		for _, c := range [][]any{{sale.Halted, 0, 0}, {sale.Cancel, 1, 0}, {sale.Settle, 1, 1}} {
			h.Becomes(t, 1, stop, append([]any{vera.CartID()}, c...)...)
			if got := vera.Get(vera.At.String()).Tickets(); len(got) != 4 {
				t.Fatalf("%v: she sees %v", c, got)
			}
			vera.Says("not finished yet")
		}
		h.Becomes(t, 1, stop, vera.CartID(), jobs.Done, 0, 0)
		vera.Get(vera.At.String()).Lacks("not finished yet")
	})
	t.Run("a choice closes the payment page, and begins a new cart after the payment", func(t *testing.T) {
		a, b := h.PutDates(t, "back")
		fay := h.Cart(e2e.NewBuyer(t), a, "adult", "1")
		fay.Send("checkout", e2e.Who("fay")).GoToPayment()
		first := path.Base(fay.At.Path)
		h.Cart(fay, b, "adult", "1").Sees("Pay " + e2e.Francs("138.50"))
		if h.Bank.Pay(first, fakestripe.Good) {
			t.Error("the old amount can still be paid")
		}
		paid := fay.Pay("fay").CartID()
		h.Cart(fay, b, "adult", "1").Sees("Pay " + e2e.Francs("78.50"))
		if fay.CartID() == paid {
			t.Error("the paid order has taken more")
		}
	})
	t.Run("a date with a waiting room needs its own pass", func(t *testing.T) {
		a, b := h.PutDates(t, "room")
		_, err := h.Core.PutRoom(t.Context(), b, client.RoomSettings{Mode: "fifo"})
		e2e.Succeeds(t, err)
		h.Cart(h.Cart(e2e.NewBuyer(t), a, "adult", "1"), b, "adult", "2").Sees("Pay "+e2e.Francs("63.50")).
			Says("<strong>The Tempest, ", `href="/room/`+b).Pay("gil")
	})
	t.Run("a code's uses go to the dearest tickets that it covers", func(t *testing.T) {
		a, b := h.PutDates(t, "code")
		e2e.MakeCode(t, h.DB, &codes.Code{Kind: codes.Plain, Name: "THREE", Percent: 20_00, Uses: 3})
		e2e.MakeCode(t, h.DB, &codes.Code{Kind: codes.Plain, Name: "SEAGULL", Percent: 20_00, Scope: a})
		hana := h.TwoDates(t, a, b).Redeem("SEAGULL").Sees("−" + e2e.Francs("19.20"))
		hana.Redeem("THREE").Sees("−"+e2e.Francs("42.00")).Says("for 3 of 4 tickets", "Pay "+e2e.Francs("207.50")).Pay("hana")
		uses := `select code_uses from purchases where purchase = $1`
		tickets := hana.Tickets()
		h.Becomes(t, 3, uses, hana.CartID())
		hana.GiveBack(tickets[3]).Sees(e2e.Francs("60.00"))
		h.Becomes(t, 2, uses, hana.CartID())
		hana.GiveBack(tickets[0], tickets[1])
		h.Becomes(t, 1, uses, hana.CartID())
	})
	t.Run("a cancelled date is refunded, and the other stays", func(t *testing.T) {
		a, b := h.PutDates(t, "off")
		ida := h.TwoDates(t, a, b).Pay("ida")
		if atA, atB := soldFor(t, h, a), soldFor(t, h, b); atA != 9950 || atB != 15000 {
			t.Errorf("the orders are %d and %d", atA, atB)
		}
		shop := salestub.Complete(&sale.Sale{Store: h.DB})
		e2e.Succeeds(t, shop.CancelEvent(t.Context(), h.Core, b, 0))
		h.Becomes(t, 15000, `select refunded from purchases where purchase = $1`, ida.CartID())
		if got := ida.Get(ida.At.String()).Sees("<strong>The Tempest, ").Tickets(); len(got) != 2 {
			t.Errorf("she has %v", got)
		}
	})
	t.Run("each ticket has its own deadline, and each promised refund is made", func(t *testing.T) {
		a, b := h.PutDates(t, "return")
		jan := h.TwoDates(t, a, b).Pay("jan")
		order, tickets := jan.At.Path, jan.Tickets()
		_, err := h.Core.PatchEvent(t.Context(), a, client.Settings{StartsAt: new(time.Now().Add(30 * time.Minute))})
		e2e.Succeeds(t, err)
		before := strings.Count(jan.Page, tickets[0])
		poll.For(t, "the order's page to change", func() bool {
			return strings.Count(jan.Get(order).Page, tickets[0]) != before
		})
		jan.GiveBack(tickets[0])
		jan.Get(order + "/return?ticket=" + tickets[2] + "&ticket=" + tickets[3]).Says("You get " + e2e.Francs("150.00"))
		jan.Get(order).GiveBack(tickets[2:]...)
		h.Becomes(t, 15000, `select refunded from purchases where purchase = $1`, jan.CartID())
	})
	t.Run("limits count over all lines", func(t *testing.T) {
		a, b := h.PutDates(t, "limit")
		h.PutEvent(t, "euros", func(s *client.Settings) { s.Currency = "EUR" })
		kim := h.Cart(h.Cart(e2e.NewBuyer(t), a, "adult", "8"), a, "adult", "1").Sees("more tickets than one order")
		h.Cart(kim.Says("Cart <b>8</b>"), "euros", "adult", "1").Sees("Pay for your cart first").Says("Cart <b>8</b>")
		if len(h.HoldsAt(t, a)) != 1 || len(h.HoldsAt(t, "euros")) != 0 {
			t.Error("refused seats are still held")
		}
		_, err := h.Core.PatchEvent(t.Context(), b, client.Settings{MaxPlacesPerHold: new(50)})
		e2e.Succeeds(t, err)
		for range sale.MaxLines - 1 {
			h.Cart(kim, b, "adult", "1")
		}
		kim.Get(h.Shop + "/e/" + b)
		kim.Send("type:adult", h.HoldByHand(kim, b, e2e.SeatsNamed("A-40-1"))).Sees("Your cart is full").
			Says("Cart <b>27</b>")
		if got := kim.Pay("kim").Tickets(); len(got) != 27 || len(h.HoldsAt(t, b)) != 0 {
			t.Errorf("%d tickets, and %d holds are left", len(got), len(h.HoldsAt(t, b)))
		}
	})
	t.Run("a full cart says that it takes no add-on", func(t *testing.T) {
		_, b := h.PutDates(t, "full")
		_, err := h.Core.PatchEvent(t.Context(), b, client.Settings{MaxPlacesPerHold: new(50)})
		e2e.Succeeds(t, err)
		kai := e2e.NewBuyer(t).Choose(h.Street, "1")
		for range sale.MaxLines - 1 {
			h.Cart(kai, b, "adult", "1")
		}
		extra := url.Values{"event": {shoptest.Parking}, "area": {"Parking"}, "quantity": {"1"}}
		kai.Take(kai.HTTP.PostForm(kai.At.String()+"/add", extra))
		kai.Says("Your cart is full", "Cart <b>20</b>")
	})
	t.Run("another buyer's hold joins nothing", func(t *testing.T) {
		a, b := h.PutDates(t, "foreign")
		foreign := h.HoldByHand(e2e.NewBuyer(t).Get(h.Shop+"/e/"+b), b, e2e.SeatsNamed("A-1-1"))
		lea := h.Cart(e2e.NewBuyer(t), a, "adult", "1").Get(h.Shop + "/e/" + b)
		foreign.Set("id", html.UnescapeString(lea.FieldOf("id")))
		lea.IsRefused(h.Shop+"/e/"+b, foreign, http.StatusNotFound, "")
		foreign.Set("id", "FORGED.name")
		lea.IsRefused(h.Shop+"/e/"+b, foreign, http.StatusNotFound, "")
		if len(h.HoldsAt(t, b)) != 1 {
			t.Error("the other buyer has lost the seat")
		}
	})
	t.Run("a link to a cart takes no seats of the person who opens it", func(t *testing.T) {
		a, b := h.PutDates(t, "link")
		sender := h.Cart(e2e.NewBuyer(t), a, "adult", "1")
		mia := h.Cart(e2e.NewBuyer(t).Get(sender.At.String()).Lacks("Add another show"), b, "adult", "1")
		mia.Sees("Pay " + e2e.Francs("78.50"))
		if mia.CartID() == sender.CartID() {
			t.Error("the sender gets her tickets")
		}
	})
	t.Run("the embedded seat map joins the cart", func(t *testing.T) {
		a, b := h.PutDates(t, "embed")
		nina := h.Cart(e2e.NewBuyer(t), a, "adult", "1")
		cart := nina.At.Path
		to, form := chooseEmbedded(t, h, b, "A-1-1")
		nina.ComesFrom(ownSite+"/", h.Shop+to).Sees("Pay " + e2e.Francs("138.50"))
		other := e2e.NewBuyer(t).ComesFrom(ownSite+"/", h.Shop+to).Says("out of date").Lacks(cart)
		other.Take(other.HTTP.PostForm(h.Shop+"/e/"+b, form))
		other.Lacks(cart)
		to, _ = chooseEmbedded(t, h, b, "A-2-1")
		nina.ComesFrom("https://elsewhere.test/", h.Shop+to).Sees("Pay " + e2e.Francs("78.50"))
		h.Cart(nina, a, "adult", "1").Sees("Pay " + e2e.Francs("198.50")).Pay("nina")
		if nina.At.Path != cart {
			t.Errorf("she has paid %s", nina.At)
		}
	})
	t.Run("staff change the seats of two lines at once", func(t *testing.T) {
		a, _ := h.PutDates(t, "move")
		nils := h.Cart(h.Cart(e2e.NewBuyer(t), a, "adult", "1"), a, "student", "1").Pay("nils")
		tickets := nils.Tickets()
		form := url.Values{"seat:" + tickets[0]: {"A-30-1"}, "seat:" + tickets[1]: {"A-30-2"}, "why": {"Together"}}
		to := h.Shop + "/staff/orders/" + nils.CartID() + "/seats/" + a
		taken, err := h.Core.Hold(t.Context(), a, e2e.SeatsNamed("A-30-2"))
		e2e.Succeeds(t, err)
		if status := h.Olga.Status(h.Olga.HTTP.PostForm(to, form)); status/100 != 4 {
			t.Errorf("a seat is taken, and the answer is %d", status)
		}
		for o, err := range h.Core.AllOrders(t.Context(), a, client.ListQuery{}, client.Strong()) {
			e2e.Succeeds(t, err)
			if len(o.Removed) > 0 {
				t.Fatalf("the refusal has ended the tickets %+v", o.Removed)
			}
		}
		e2e.Succeeds(t, h.Core.Release(t.Context(), a, taken.Hold))
		h.Olga.Take(h.Olga.HTTP.PostForm(to, form))
		h.Olga.Sees("The seats are changed")
		h.Becomes(t, 2, `select count(*) from tickets where event = $1 and cancelled_at is null and place like 'A-30-%'`, a)
	})
	t.Run("staff of one event see nothing of an order with another", func(t *testing.T) {
		a, b := h.PutDates(t, "staff")
		otto := h.TwoDates(t, a, b).Pay("otto")
		order, tickets := "/staff/orders/"+otto.CartID(), otto.Tickets()
		for i, event := range []string{a, b} {
			clerk := h.SignIn(t, "/staff/orders", h.KeyFor(t, fmt.Sprint("clerk", i), []string{event}, "box_office", "planner"))
			clerk.Find(tickets[2*i]).Sees("Nothing was found")
			for _, page := range []string{"", "/tickets.pdf", "/answers"} {
				if status := clerk.Status(clerk.HTTP.Get(h.Shop + order + page)); status != http.StatusNotFound {
					t.Errorf("%s%s: %d", order, page, status)
				}
			}
			for _, do := range []string{"refund", "send"} {
				form := url.Values{"do": {do}, "ticket": tickets, "why": {"x"}, "mail": {"x@buyer.test"}, "sure": {"1"}}
				if status := clerk.Status(clerk.HTTP.PostForm(h.Shop+order, form)); status/100 != 4 {
					t.Errorf("%s: %d", do, status)
				}
			}
			clerk.Get(h.Shop + "/staff/reports/orders").Lacks(otto.CartID())
		}
		h.Olga.Get(h.Shop + "/staff/reports/orders").Says(otto.CartID())
	})
}

// chooseEmbedded does what embed.js does without cookies, and returns where it leads the browser, and its form.
func chooseEmbedded(t *testing.T, h *e2e.House, event, seat string) (to string, form url.Values) {
	t.Helper()
	var answer struct {
		ID, To string
		Map    struct{ Token string }
	}
	ask := func(what string, form url.Values) {
		got, err := http.PostForm(h.Shop+"/embed/e/"+event+"/"+what, form)
		e2e.Succeeds(t, err)
		text, err := io.ReadAll(got.Body)
		e2e.Succeeds(t, errors.Join(err, got.Body.Close(), json.Unmarshal(text, &answer)))
	}
	ask("map", nil)
	request := e2e.SeatsNamed(seat)
	request.Buyer, _, _ = strings.Cut(answer.ID, ".")
	hold, err := h.Core.As(answer.Map.Token).Hold(t.Context(), event, request)
	e2e.Succeeds(t, err)
	form = url.Values{"id": {answer.ID}, "hold": {hold.Hold}}
	ask("cart", form)
	return answer.To, form
}
