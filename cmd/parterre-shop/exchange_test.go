package main

import (
	"fmt"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

var (
	exchangeForm = regexp.MustCompile(`(?s)<form action="([^"]*/exchange)".*?</form>`)
	ticketField  = regexp.MustCompile(`name="ticket" value="([^"]*)"`)
)

// exchanges ticks some tickets of the order's page, or all that its first form offers, and presses a button.
func (b *buyer) exchanges(button string, tickets ...string) *buyer {
	b.t.Helper()
	form := exchangeForm.FindStringSubmatch(b.sees(`/exchange"`).page)
	if len(tickets) == 0 {
		for _, field := range ticketField.FindAllStringSubmatch(form[0], -1) {
			tickets = append(tickets, field[1])
		}
	}
	return b.get(form[1] + "?" + url.Values{"ticket": tickets, "for": {button}}.Encode())
}

// confirms goes from a cart with nothing to pay to the tickets.
func (b *buyer) confirms(name string) *buyer {
	b.t.Helper()
	return b.sees("checkout").send("checkout", who(name)).sees(`class="ticket"`)
}

// ticketOf returns the first ticket of the page that has a type.
func (b *buyer) ticketOf(kind string) string {
	b.t.Helper()
	tickets := b.tickets()
	at := slices.IndexFunc(strings.Split(b.page, `<li class="ticket">`)[1:], func(text string) bool {
		return strings.Contains(text, " · "+kind+" · ")
	})
	if at < 0 {
		b.t.Fatalf("no ticket is for %s: %s", kind, b.page)
	}
	return tickets[at]
}

func TestABuyerExchangesOneTicketForTheDifference(t *testing.T) {
	s := open(t)
	s.openMatinee(t)
	anna := newBuyer(t).get(s.shop+"/e/"+matinee).send("type:adult", url.Values{"type:adult": {"1"}, "type:child": {"1"}})
	order, child, adult := anna.pay("anna").at.Path, anna.ticketOf("Child"), anna.ticketOf("Adult")
	anna.get(order + "/exchange").says("at least one ticket")

	anna.get(order).exchanges("", child).says("are worth " + francs("22.00")).lacks(francs("3.50"))
	for kind, count := range map[string]string{"adult": "0", "child": "1"} {
		if !regexp.MustCompile(`name="type:` + kind + `"[^>]* value="` + count + `"`).MatchString(anna.page) {
			t.Errorf("the form does not begin with %s of %s: %s", count, kind, anna.page)
		}
	}
	anna.get(s.shop+"/e/"+matinee).send("type:adult", url.Values{"type:adult": {"1"}})
	anna.get(order).exchanges("").says(francs("3.50")) // all tickets bring their fee along, whatever an open cart bears
	anna.get(order).exchanges("show", child).says("Instead of")
	anna.get(anna.link("/e/"+shoptest.Event)).says("Instead of").send("quantity", url.Values{"quantity": {"1"}})
	anna.sees("You give back").says("−"+francs("22.00"), "Pay "+francs("28.00"), `value="anna@buyer.test"`)
	next := anna.pay("anna").at.Path
	mailSays(t, s.mail(t, "anna@buyer.test", "Your new tickets for"), "have been exchanged", "Paid with an earlier order")
	if got := anna.get(order).sees("gone towards your new tickets").tickets(); !slices.Equal(got, []string{adult}) {
		t.Errorf("the old order has %v", got)
	}
	s.refundsAre(t, "")
	again := s.shop + "/e/" + matinee + "?instead=" + url.QueryEscape(order+",0,"+child[strings.LastIndex(child, "-")+1:])
	anna.get(again).lacks("Instead of").send("type:adult", url.Values{"type:adult": {"1"}}).says("no longer be exchanged")

	anna.get(next).get(next + "/return?ticket=" + anna.tickets()[0]).says("You get " + francs("50.00") + " back")
	anna.send("Return and get", url.Values{}).sees("refunding " + francs("28.00")).says(francs("22.00") + " goes back")
	anna.get(order).sees("refunding " + francs("22.00")).lacks("gone towards")

	o := s.signIn(t, "/staff/orders/"+anna.cartID(), s.key(t, "olga", "box_office"))
	o.sees("Paid: " + francs("77.50")).lacks("by hand")
	anna.get(order+"/return?ticket="+adult).send("Return and get", url.Values{}).sees("no longer has any valid")
	s.refundsAre(t, matinee+" 1 5000 550; "+shoptest.Event+" 1 5000 0")
}

func TestAnExchangeSaysWhereItsSurplusGoes(t *testing.T) {
	s := open(t)
	s.openMatinee(t)
	anna := newBuyer(t)
	for range 2 { // the second seat joins the cart, and is exchanged with the first
		anna.get(s.shop+"/e/"+shoptest.Event).send("quantity", url.Values{"quantity": {"1"}})
	}
	order := anna.pay("anna").at.Path
	anna.exchanges("show").get(anna.link("/e/"+matinee)).send("type:child", url.Values{"type:child": {"2"}})
	anna.sees("Exchange and get " + francs("56.00") + " back").
		says(francs("56.00") + " goes back to your original payment method")
	anna.confirms("anna").get(order).sees("refunding " + francs("56.00"))
}

func TestAnExchangeEndsWithItsTicketsDeadline(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).buy(s, "anna", "1")
	order := anna.at.Path
	page := anna.exchanges("").at.String()
	slow := newBuyer(t).get(page).send("quantity", url.Values{"quantity": {"2"}}).send("checkout", who("anna"))
	slow.goToPayment()
	e, err := s.core.Event(t.Context(), shoptest.Event)
	succeeds(t, err)
	_, err = s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{DoorsOpenAt: new(e.StartsAt.AddDate(-1, 0, 0))})
	succeeds(t, err)
	poll.For(t, "the exchange to be no longer offered", func() bool {
		return !strings.Contains(anna.get(order).page, "/exchange")
	})
	form := url.Values{"quantity": {"1"}}
	for _, field := range hidden.FindAllStringSubmatch(anna.get(page).page, -1) {
		form.Set(field[1], field[2])
	}
	if status := anna.status(anna.http.PostForm(page, form)); status != http.StatusNotFound {
		t.Errorf("an exchange after the deadline gets %d", status)
	}
	slow.send("card", url.Values{"card": {fakestripe.Good}}).sees("The time for exchanging your old tickets has passed")
	if money := s.bank.Books()[slow.cartID()]; money.Captured > 0 || len(anna.get(order).tickets()) != 1 {
		t.Errorf("a payment after the deadline leaves %+v, and the old tickets %v", money, anna.tickets())
	}
}

// exchangesAll exchanges the tickets of an order for one ticket at the till, and returns the name of the new order.
func (b *plainBrowser) exchangesAll(old string) (purchase string) {
	b.t.Helper()
	b.open("/staff/orders/" + old)
	b.press("Exchange")
	b.enters("1")
	b.fill("Why", "Wish")
	b.press("Cash")
	b.press("The order")
	return path.Base(b.at.Path)
}

func TestStaffFollowTheMoneyOfAnExchange(t *testing.T) {
	s := open(t)
	o := s.signIn(t, "/staff/till", s.key(t, "olga", "box_office"))
	o.isTill("Foyer")
	old := o.holds("1")
	o.press("Cash")
	s.setPrice(t, 6500)
	next := o.exchangesAll(old)
	o.open("/staff/orders/" + old)
	o.sees(`href="/staff/orders/` + next + `">The new order`)
	o.refundsOne(next)
	o.reads("Refund CHF 15.00 at the till. A further CHF 50.00 go back to the earlier order")
}

func TestACancellationSendsNobodyToTheTillForCardMoney(t *testing.T) {
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.noticeDelay = 0 })
	anna := newBuyer(t).buy(s, "anna", "1")
	o := s.signIn(t, "/staff/till", s.key(t, "olga", "box_office"))
	o.exchangesAll(anna.cartID())
	s.mail(t, "anna@buyer.test", "Your new tickets for")
	_, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{State: "cancelled"})
	succeeds(t, err)
	mailSays(t, s.mail(t, "anna@buyer.test", "Opening night has been cancelled"), "your original payment method")
}

// keyNames calls things by their keys.
type keyNames struct{ reports.Names }

func (keyNames) Event(key string) string { return key }

// refundsAre checks the report Refunds: event, returned tickets, prices and fees.
func (s *street) refundsAre(t *testing.T, want string) {
	t.Helper()
	s.awaitCopy(t, matinee)
	s.awaitCopy(t, shoptest.Event)
	q := &reports.Query{From: time.Now().AddDate(0, 0, -1), Until: time.Now().AddDate(0, 0, 1)}
	table, err := (&reports.Books{Store: s.openBooks(t), Zone: time.UTC, Names: keyNames{}}).Refunds(t.Context(), q)
	succeeds(t, err)
	var rows []string
	for _, r := range table.Rows {
		rows = append(rows, fmt.Sprintf("%s %d %d %d", r.Cells[0], r.Cells[2], r.Cells[4], r.Cells[5]))
	}
	if got := strings.Join(rows, "; "); got != want {
		t.Errorf("Refunds has %q, want %q", got, want)
	}
}
