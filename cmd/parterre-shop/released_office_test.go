package main

import (
	"cmp"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/httpapi/client"
)

// givenByOffice has a released shop's gift card, and the paths of an order with a paid invoice and of one with answers.
type givenByOffice struct{ GiftCard, Invoiced, Answered string }

// recordOffice fills the tables of codes, gift cards, the till, invoices, answers, stewards and waiting lists.
func recordOffice(t *testing.T, h *house) *givenByOffice {
	given, olga := &givenByOffice{}, h.olga
	never := client.Settings{StartsAt: new(time.Date(2099, 6, 1, 19, 30, 0, 0, time.UTC))} // so that no event is ever over
	h.putClub(t)
	for _, event := range []string{"gala", "dinner"} {
		h.putEvent(t, event, func(s *client.Settings) { s.StartsAt = never.StartsAt })
	}
	h.sellGiftCards(t)
	_, given.GiftCard = h.buyGiftCard(t, "gina")
	h.cart(newBuyer(t), "gala", "child", "1").redeem(given.GiftCard).send("checkout", who("rolf")).sees("Your tickets")
	h.makeCode("gala", "SUMMER27", "Percent off", "20")
	h.cart(newBuyer(t), "gala", "adult", "1").redeem("SUMMER27").pay("sina")

	olga.isTill("Foyer")
	olga.movesCash("Paid in", "200")
	olga.holds("2")
	olga.press("Cash")

	o := &office{h.street, olga, h.db}
	o.banksWith("CH93 0076 2011 6238 5295 7", "CH")
	paid := o.invoices("Rain", "2")
	o.uploads(statement("100.00", "Klasse 4b "+cmp.Or(paid.reference, "RF74 1"), "7.00", "Thank you"))
	o.mailSays(paid, "Your tickets")
	given.Invoiced = paid.page.at.Path
	o.mailSays(o.invoices("Moos", "1"), "Invoice 2")

	olga.open("/staff/events/dinner/questions")
	(&asking{olga: olga}).adds("Question in English", "Allergies")
	show, err := shows.Tables{Store: h.db}.ShowOf(t.Context(), "dinner")
	succeeds(t, err)
	questions, err := question.Read(show.Questions)
	succeeds(t, err)
	tina := h.cart(newBuyer(t), "dinner", "adult", "1").pay("tina")
	given.Answered = tina.answers("dinner/"+tina.tickets()[0]+"/"+questions[0].ID, "Hazelnuts").at.Path

	olga.open(gatePath + "/stewards")
	olga.press("Show a code")
	phone := h.newBrowser(t)
	phone.open(stewardsLink.FindString(olga.page))
	phone.fill("Your name", "Sam")
	phone.press("Begin to scan")

	full := h.sellOut(t, "full", 2, false)
	full.patch(never)
	full.join("uma", "1")
	full.waits(1)
	return given
}

// stillHolds checks that today's shop goes on with the release's gift card, code, invoices, answers and waiting list.
func (given *givenByOffice) stillHolds(t *testing.T, s *street) {
	h := &house{s, s.openBooks(t), s.signIn(t, "/staff/", s.key(t, "manager", "box_office", "planner"))}
	h.cart(newBuyer(t), "gala", "adult", "1").redeem(given.GiftCard).sees("Pay " + chf("24.50")) // 24.00 were left
	h.cart(newBuyer(t), "gala", "adult", "1").redeem("SUMMER27").sees("Pay " + chf("39.50"))
	newBuyer(t).get(s.shop + given.Answered).sees("Hazelnuts")
	invoiced := newBuyer(t).get(s.shop + given.Invoiced).sees(ticketCode)
	if !strings.HasPrefix(invoiced.file("invoices/1"), "%PDF") {
		t.Error("an old invoice cannot be printed")
	}
	o := &office{s, h.olga, h.db}
	o.saysWhatItSaid(t)
	if first := o.reference(1); !remittance.HasShopDigits(first) { // the release had the bare number, and has read this file
		day := time.UnixMilli(numberOf(t, h.db, `select min(at) from transfers`)).UTC().Format(time.DateOnly)
		file := statement("100.00", "Klasse 4b RF74 1", "7.00", "Thank you")
		o.uploads(strings.ReplaceAll(file, time.Now().UTC().Format(time.DateOnly), day))
		o.reads("Rows read: 2. Booked: 0. Listed for you: 0. Already known: 2.", "Thank you")
		if second := o.reference(2); first != "RF741" || second != "RF472" {
			t.Errorf("the old invoices have the references %s and %s", first, second)
		}
	}
	if next := o.invoices("Egg", "1"); next.number < 3 {
		t.Errorf("the invoice number %d is used again", next.number)
	}
	newBuyer(t).get(s.shop+"/e/full").send("/news", url.Values{"mail": {"vic@full.test"}, "quantity": {"1"}})
	h.becomes(t, 2, `select count(*) from subscribers where event = 'full'`)
}
