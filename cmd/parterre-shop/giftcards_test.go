package main

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

var cardCode = regexp.MustCompile(`\b[2-9A-Z]{4}(-[2-9A-Z]{4}){3}\b`)

const balanceOf = `select balance from codes where name = '…' || substr($1, 16)`

// sellGiftCards puts gift cards of 50.00 on sale.
func (h *house) sellGiftCards(t *testing.T) {
	t.Helper()
	if err := (shows.Show{Kind: shows.GiftCard}).Save(h.db, "gifts", shows.KindColumn); err != nil {
		t.Fatal(err)
	}
	h.putEvent(t, "gifts", func(s *client.Settings) {
		s.Chart, s.Prices["1"], s.StartsAt, s.TicketTypes, s.Fees = "club", 5000, nil, nil, nil
	})
}

// buyGiftCard buys a gift card of 50.00, and returns its buyer and its code.
func (h *house) buyGiftCard(t *testing.T, name string) (b *buyer, code string) {
	t.Helper()
	b = newBuyer(t).get(h.shop + "/e/gifts")
	b.send(`name="where"`, url.Values{"where": {"area:Floor"}, "quantity": {"1"}}).sees("Your cart").
		lacks("1 ticket").lacks("other seats").send("checkout", who(name))
	b.send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")
	if code = cardCode.FindString(b.page); code == "" {
		t.Fatalf("the page does not show a gift card: %s", b.page)
	}
	return b, code
}

func TestGiftCards(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putEvent(t, "show", nil)
	h.putEvent(t, "forty", func(s *client.Settings) { s.Prices["1"], s.Fees = 4000, nil })
	h.sellGiftCards(t)
	if _, err := h.db.Exec(`insert into vat_rates (scope, category, rate) values ('', '', 810)`); err != nil {
		t.Fatal(err)
	}
	h.run(t, "a card from the till counts once in the takings", h.cardCountsOnce) // before all other sales
	h.run(t, "a card pays a part of a link for paying, and is never free", h.cardPaysAPartOfALink)
	for name, example := range map[string]func(*testing.T){
		"9 money goes back to the bank card first": h.moneyGoesBackToTheBankFirst,
		"10 two carts share one card":              h.twoCartsShareACard,
		"a used card cannot be returned":           h.usedCardStays,
		"staff give a card away, and block it":     h.staffGiveACardAway,
	} {
		h.run(t, name, example)
	}
	h.becomes(t, 0, `select count(*) from codes c where kind = 'gift_card'
		and balance != amount - coalesce((select sum(amount) from payments where till = c.code), 0)`)
}

func (h *house) cardCountsOnce(t *testing.T) {
	o := h.olga
	o.open("/staff/events/gifts/sell")
	o.enters("1*1")
	o.press("Cash")
	o.press("The order")
	o.press("As the customer sees it")
	code := cardCode.FindString(o.page)
	o.open("/staff/events/show/sell")
	o.enters("2*1")
	o.enters(code)
	o.reads("2 tickets CHF 43.50")
	o.press("Cash")
	h.becomes(t, 5000+9350, `select coalesce(sum(takings), 0) from sales`)
	for _, report := range []string{"sales", "settlement", "pivot"} {
		o.open("/staff/reports/" + report)
		o.reads("CHF 93.50", "their sale is left out: CHF 50.00")
		if strings.Contains(o.page, "143.50") {
			t.Errorf("%s counts the card twice", report)
		}
	}
	o.open("/staff/")
	o.reads("Last seven days CHF 93.50")
	o.open("/staff/reports/sales?events=gifts")
	o.reads("CHF 50.00")
}

func (h *house) moneyGoesBackToTheBankFirst(t *testing.T) {
	giver, code := h.buyGiftCard(t, "gina")
	if m := h.mail(t, "gina@buyer.test", "Your gift card"); !strings.Contains(m.Text, code) ||
		!strings.HasPrefix(m.Text, "Your gift card") {
		t.Errorf("the mail lacks the code: %s", m.Text)
	}
	giver.sees("<dt>Code</dt><dd>" + code).lacks("Section")
	b := h.cart(newBuyer(t), "show", "adult", "2").sees(chf("93.50")).redeem(strings.ToLower(code))
	id := b.sees("Pay " + chf("43.50")).pay("rolf").cartID()
	h.becomes(t, 0, balanceOf, code)
	const hasVAT = `select count(*) from purchases where purchase = $1 and bill like '%"vat":810%'`
	h.becomes(t, 0, hasVAT, giver.cartID())
	h.becomes(t, 1, hasVAT, id)
	newBuyer(t).get(b.at.String() + "/return?ticket=" + b.tickets()[0]).sees("the rest on your gift card")
	b.giveBack(b.tickets()[0])
	h.becomes(t, 150, balanceOf, code)
	if money := h.bank.Books()[id]; money.Captured != 4350 || money.Refunded != 4350 {
		t.Errorf("the provider has %+v", money)
	}
	giver.sees("Balance: " + chf("1.50"))

	// The mail about a second return names only the money for that return.
	h.mail(t, "rolf@buyer.test", "Tickets returned")
	b.sees(`name="ticket"`) // an order that is being settled shows no tickets
	b.giveBack(b.tickets()[0])
	var second string
	poll.For(t, "the second mail", func() bool {
		for _, m := range h.box.Mails() {
			if m.To == "rolf@buyer.test" && strings.HasPrefix(m.Subject, "Tickets returned") &&
				!strings.Contains(m.Text, "current tickets") {
				second = m.Text
			}
		}
		return second != ""
	})
	if !strings.Contains(second, chf("48.50")+" is back on your gift card") || strings.Contains(second, chf("43.50")) {
		t.Errorf("the second mail says: %s", second)
	}
}

func (h *house) twoCartsShareACard(t *testing.T) {
	_, code := h.buyGiftCard(t, "gerd")
	var carts [2]*buyer
	for i := range carts {
		carts[i] = h.cart(newBuyer(t).get(h.shop+"/c/"+code), "forty", "adult", "1").sees("Pay with the gift card")
	}
	var paying sync.WaitGroup
	for _, b := range carts {
		paying.Go(func() { b.status(b.http.PostForm(b.resolve(b.at.Path+"/checkout"), who("twin"))) })
	}
	paying.Wait()
	const paid = `select count(*) from payments m join purchases p on p.purchase = m.purchase
		where p.event = 'forty' and means = 'gift' and m.amount = $1 and step = $2`
	h.becomes(t, 1, paid, 4000, "done")
	h.becomes(t, 1, paid, 1000, "pay")
	h.becomes(t, 0, balanceOf, code)

	if _, err := h.db.Exec(`update purchases set pay_until = 1, due = 1 where event = 'forty' and step = 'pay'`); err != nil {
		t.Fatal(err)
	}
	h.becomes(t, 1000, balanceOf, code) // the second buyer never pays
}

func (h *house) usedCardStays(t *testing.T) {
	giver, code := h.buyGiftCard(t, "gaby")
	h.cart(newBuyer(t), "show", "child", "1").redeem(code).send("checkout", who("kim")).sees("Your tickets")
	ticket := giver.tickets()[0]
	shop := h.sellingAlone(h.db, h.usualChoices(nil)).Sale
	if err := shop.GiveBack(t.Context(), giver.cartID(), []string{ticket}); err == nil {
		t.Error("a used gift card was returned")
	}
	// The cluster does not know that it was used. The buyer then gets only the rest.
	order, _, _ := strings.Cut(ticket, "-")
	if _, err := h.core.CancelOrder(t.Context(), "gifts", order); err != nil {
		t.Fatal(err)
	}
	h.becomes(t, 2400, `select refunded from purchases where purchase = $1`, giver.cartID())
	newBuyer(t).get(h.shop + "/c/" + code).sees("no longer valid")

	giver, code = h.buyGiftCard(t, "gert")
	if err := shop.GiveBack(t.Context(), giver.cartID(), giver.tickets()); err != nil {
		t.Fatal(err)
	}
	h.becomes(t, 5000, `select refunded from purchases where purchase = $1`, giver.cartID())
	newBuyer(t).get(h.shop + "/c/" + code).sees("no longer valid")
}

func (h *house) staffGiveACardAway(t *testing.T) {
	o := h.olga
	o.open("/staff/gift-cards")
	o.fill("Worth", "48.20")
	o.press("Make the gift card")
	code := cardCode.FindString(o.sees("The gift card is made").page)
	b := h.cart(newBuyer(t), "show", "adult", "1").redeem(code).sees("Pay " + chf("0.50")) // the provider takes no 0.30
	b.send("checkout", who("lia")).send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")

	o.open("/staff/gift-cards")
	o.fill("Code", "nonsense")
	o.pressRefused("Show its balance", http.StatusUnprocessableEntity, "No gift card has this code")
	o.fill("Code", code)
	o.press("Show its balance")
	o.sees(chf("0.20")).sees(chf("48.00"))
	o.press("Block it")
	o.press("Block it")
	newBuyer(t).get(h.shop + "/c/" + code).sees("no longer valid")

	b.giveBack(b.tickets()...) // staff give back what the card cannot take
	h.becomes(t, -4800, `select outstanding from purchases where purchase = $1`, b.cartID())
	h.becomes(t, 20, balanceOf, code)
}

func (h *house) cardPaysAPartOfALink(t *testing.T) {
	_, code := h.buyGiftCard(t, "pia")
	o := h.olga
	o.open("/staff/events/show/sell")
	o.enters("2*1")
	o.enters(code)
	o.sendsLink("Name", "Pia", "Email", "pia@buyer.test")
	newBuyer(t).get(h.shop + o.link("/o/")).sees("Pay " + chf("43.50"))
	o.open("/staff/reports/comparison")
	o.sees("agree to the cent")

	o.holdsAt("gifts", "1")
	o.pressRefused("Comp", http.StatusUnprocessableEntity, "worth nothing")
}

func TestTheCartSaysThatAGiftCardBuysNoGiftCard(t *testing.T) {
	h := openHouse(t, func(*config) {})
	h.putEvent(t, "show", nil)
	h.sellGiftCards(t)
	_, code := h.buyGiftCard(t, "gina")
	b := h.cart(newBuyer(t).get(h.shop+"/c/"+code), "show", "adult", "1").sees("Pay with the gift card")
	b.sees("event=gifts").send("event=gifts", url.Values{}).says("Pay "+chf("98.50"), "A gift card cannot pay")
	b.get(h.shop+"/e/gifts").send("/code", url.Values{"code": {code}}).says("A gift card cannot pay")
}
