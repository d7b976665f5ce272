package buying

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

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

func TestABuyerExchangesOneTicketForTheDifference(t *testing.T) {
	s := e2e.Open(t)
	s.OpenMatinee(t)
	anna := e2e.NewBuyer(t).Get(s.Shop+"/e/"+e2e.Matinee).
		Send("type:adult", url.Values{"type:adult": {"1"}, "type:child": {"1"}})
	order, child, adult := anna.Pay("anna").At.Path, anna.TicketOf("Child"), anna.TicketOf("Adult")
	anna.Get(order + "/exchange").Says("at least one ticket")

	anna.Get(order).Exchanges("", child).Says("are worth " + e2e.Francs("22.00")).Lacks(e2e.Francs("3.50"))
	for kind, count := range map[string]string{"adult": "0", "child": "1"} {
		if !regexp.MustCompile(`name="type:` + kind + `"[^>]* value="` + count + `"`).MatchString(anna.Page) {
			t.Errorf("the form does not begin with %s of %s: %s", count, kind, anna.Page)
		}
	}
	anna.Get(s.Shop+"/e/"+e2e.Matinee).Send("type:adult", url.Values{"type:adult": {"1"}})
	anna.Get(order).Exchanges("").
		Says(e2e.Francs("3.50")) // all tickets bring their fee along, whatever an open cart bears
	anna.Get(order).Exchanges("show", child).Says("Instead of")
	anna.Get(anna.Link("/e/"+shoptest.Event)).Says("Instead of").Send("quantity", url.Values{"quantity": {"1"}})
	anna.Sees("You give back").Says("−"+e2e.Francs("22.00"), "Pay "+e2e.Francs("28.00"), `value="anna@buyer.test"`)
	next := anna.Pay("anna").At.Path
	e2e.MailSays(t, s.Mail(t, "anna@buyer.test", "Your new tickets for"), "have been exchanged",
		"Paid with an earlier order")
	if got := anna.Get(order).Sees("gone towards your new tickets").Tickets(); !slices.Equal(got, []string{adult}) {
		t.Errorf("the old order has %v", got)
	}
	refundsAre(t, s, "")
	again := s.Shop + "/e/" + e2e.Matinee + "?instead=" +
		url.QueryEscape(order+",0,"+child[strings.LastIndex(child, "-")+1:])
	anna.Get(again).Lacks("Instead of").Send("type:adult", url.Values{"type:adult": {"1"}}).Says("no longer be exchanged")

	anna.Get(next).Get(next + "/return?ticket=" + anna.Tickets()[0]).Says("You get " + e2e.Francs("50.00") + " back")
	anna.Send("Return and get", url.Values{}).Sees("refunding " + e2e.Francs("28.00")).
		Says(e2e.Francs("22.00") + " goes back")
	anna.Get(order).Sees("refunding " + e2e.Francs("22.00")).Lacks("gone towards")

	o := s.SignIn(t, "/staff/orders/"+anna.CartID(), s.Key(t, "olga", "box_office"))
	o.Sees("Paid: " + e2e.Francs("77.50")).Lacks("by hand")
	anna.Get(order+"/return?ticket="+adult).Send("Return and get", url.Values{}).Sees("no longer has any valid")
	refundsAre(t, s, e2e.Matinee+" 1 5000 550; "+shoptest.Event+" 1 5000 0")
}

func TestAnExchangeSaysWhereItsSurplusGoes(t *testing.T) {
	s := e2e.Open(t)
	s.OpenMatinee(t)
	anna := e2e.NewBuyer(t)
	for range 2 { // the second seat joins the cart, and is exchanged with the first
		anna.Get(s.Shop+"/e/"+shoptest.Event).Send("quantity", url.Values{"quantity": {"1"}})
	}
	order := anna.Pay("anna").At.Path
	anna.Exchanges("show").Get(anna.Link("/e/"+e2e.Matinee)).Send("type:child", url.Values{"type:child": {"2"}})
	anna.Sees("Exchange and get " + e2e.Francs("56.00") + " back").
		Says(e2e.Francs("56.00") + " goes back to your original payment method")
	anna.Confirms("anna").Get(order).Sees("refunding " + e2e.Francs("56.00"))
}

func TestAnExchangeEndsWithItsTicketsDeadline(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t).Buy(s, "anna", "1")
	order := anna.At.Path
	page := anna.Exchanges("").At.String()
	slow := e2e.NewBuyer(t).Get(page).Send("quantity", url.Values{"quantity": {"2"}}).Send("checkout", e2e.Who("anna"))
	slow.GoToPayment()
	e, err := s.Core.Event(t.Context(), shoptest.Event)
	e2e.Succeeds(t, err)
	_, err = s.Core.PatchEvent(t.Context(), shoptest.Event,
		client.Settings{DoorsOpenAt: new(e.StartsAt.AddDate(-1, 0, 0))})
	e2e.Succeeds(t, err)
	poll.For(t, "the exchange to be no longer offered", func() bool {
		return !strings.Contains(anna.Get(order).Page, "/exchange")
	})
	form := url.Values{"quantity": {"1"}}
	for _, field := range e2e.Hidden.FindAllStringSubmatch(anna.Get(page).Page, -1) {
		form.Set(field[1], field[2])
	}
	if status := anna.Status(anna.HTTP.PostForm(page, form)); status != http.StatusNotFound {
		t.Errorf("an exchange after the deadline gets %d", status)
	}
	slow.Send("card", url.Values{"card": {fakestripe.Good}}).Sees("The time for exchanging your old tickets has passed")
	if money := s.Bank.Books()[slow.CartID()]; money.Captured > 0 || len(anna.Get(order).Tickets()) != 1 {
		t.Errorf("a payment after the deadline leaves %+v, and the old tickets %v", money, anna.Tickets())
	}
}

// exchangesAll exchanges the tickets of an order for one ticket at the till, and returns the name of the new order.
func exchangesAll(b *e2e.PlainBrowser, old string) (purchase string) {
	b.T.Helper()
	b.Open("/staff/orders/" + old)
	b.ExchangesFirstDate()
	b.Enters("1")
	b.Fill("Why", "Wish")
	b.Press("Cash")
	b.Press("The order")
	return path.Base(b.At.Path)
}

func TestStaffFollowTheMoneyOfAnExchange(t *testing.T) {
	s := e2e.Open(t)
	o := s.SignIn(t, "/staff/till", s.Key(t, "olga", "box_office"))
	o.IsTill("Foyer")
	old := o.Holds("1")
	o.Press("Cash")
	s.SetPrice(t, 6500)
	next := exchangesAll(o, old)
	o.Open("/staff/orders/" + old)
	o.Sees(`href="/staff/orders/` + next + `">The new order`)
	o.RefundsOne(next)
	o.Reads("Refund CHF 65.00 at the till. Of that, CHF 50.00 are booked on the earlier order", "To refund: CHF 15.00")
}

func TestACancellationSendsNobodyToTheTillForCardMoney(t *testing.T) {
	s := e2e.OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.NoticeDelay = 0 })
	anna := e2e.NewBuyer(t).Buy(s, "anna", "1")
	o := s.SignIn(t, "/staff/till", s.Key(t, "olga", "box_office"))
	exchangesAll(o, anna.CartID())
	s.Mail(t, "anna@buyer.test", "Your new tickets for")
	_, err := s.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{State: "cancelled"})
	e2e.Succeeds(t, err)
	e2e.MailSays(t, s.Mail(t, "anna@buyer.test", "Opening night has been cancelled"), "your original payment method")
}

// keyNames calls things by their keys.
type keyNames struct{ reports.Names }

func (keyNames) Event(key string) string { return key }

// refundsAre checks the report Refunds: event, returned tickets, prices and fees.
func refundsAre(t *testing.T, s *e2e.Street, want string) {
	t.Helper()
	s.AwaitCopy(t, e2e.Matinee)
	s.AwaitCopy(t, shoptest.Event)
	q := &reports.Query{From: time.Now().AddDate(0, 0, -1), Until: time.Now().AddDate(0, 0, 1)}
	table, err := (&reports.Books{Store: s.OpenBooks(t), Zone: time.UTC, Names: keyNames{}}).Refunds(t.Context(), q)
	e2e.Succeeds(t, err)
	var rows []string
	for _, r := range table.Rows {
		rows = append(rows, fmt.Sprintf("%s %d %d %d", r.Cells[0], r.Cells[2], r.Cells[4], r.Cells[5]))
	}
	if got := strings.Join(rows, "; "); got != want {
		t.Errorf("Refunds has %q, want %q", got, want)
	}
}
