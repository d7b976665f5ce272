package operations

import (
	"cmp"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/remittance"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/question"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/programme/shows"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/httpapi/client"
)

// givenByOffice has a released shop's gift card, and the paths of an order with a paid invoice and of one with answers.
type givenByOffice struct{ GiftCard, Invoiced, Answered string }

// recordOffice fills the tables of codes, gift cards, the till, invoices, answers, stewards and waiting lists.
func recordOffice(t *testing.T, h *e2e.House) *givenByOffice {
	given, olga := &givenByOffice{}, h.Olga
	never := client.Settings{StartsAt: new(time.Date(2099, 6, 1, 19, 30, 0, 0, time.UTC))} // so that no event is ever over
	h.PutClub(t)
	for _, event := range []string{"gala", "dinner"} {
		h.PutEvent(t, event, func(s *client.Settings) { s.StartsAt = never.StartsAt })
	}
	h.SellGiftCards(t)
	_, given.GiftCard = h.BuyGiftCard(t, "gina")
	h.Cart(e2e.NewBuyer(t), "gala", "child", "1").Redeem(given.GiftCard).Send("checkout", e2e.Who("rolf")).
		Sees("Your tickets")
	h.MakeCode("gala", "SUMMER27", "Percent off", "20")
	h.Cart(e2e.NewBuyer(t), "gala", "adult", "1").Redeem("SUMMER27").Pay("sina")

	olga.IsTill("Foyer")
	olga.MovesCash("Paid in", "200")
	olga.Holds("2")
	olga.Press("Cash")

	o := &e2e.Office{Street: h.Street, PlainBrowser: olga, DB: h.DB}
	o.BanksWith("CH93 0076 2011 6238 5295 7", "CH")
	paid := o.Invoices("Rain", "2")
	o.Uploads(e2e.Statement("100.00", "Klasse 4b "+cmp.Or(paid.Reference, "RF74 1"), "7.00", "Thank you"))
	o.MailSays(paid, "Your tickets")
	given.Invoiced = paid.Page.At.Path
	o.MailSays(o.Invoices("Moos", "1"), "Invoice 2")

	olga.Open("/staff/events/dinner/questions")
	(&e2e.Asking{Olga: olga}).Adds("Question in English", "Allergies")
	show, err := shows.Tables{Store: h.DB}.ShowOf(t.Context(), "dinner")
	e2e.Succeeds(t, err)
	questions, err := question.Read(show.Questions)
	e2e.Succeeds(t, err)
	tina := h.Cart(e2e.NewBuyer(t), "dinner", "adult", "1").Pay("tina")
	given.Answered = tina.Answers("dinner/"+tina.Tickets()[0]+"/"+questions[0].ID, "Hazelnuts").At.Path

	olga.Open(e2e.GatePath + "/stewards")
	olga.Press("Show a code")
	phone := h.NewBrowser(t)
	phone.Open(e2e.StewardsLink.FindString(olga.Page))
	phone.Fill("Your name", "Sam")
	phone.Press("Begin to scan")

	full := h.SellOut(t, "full", 2, false)
	full.Patch(never)
	full.Join("uma", "1")
	full.Waits(1)
	return given
}

// stillHolds checks that today's shop goes on with the release's gift card, code, invoices, answers and waiting list.
func (given *givenByOffice) stillHolds(t *testing.T, s *e2e.Street) {
	h := &e2e.House{
		Street: s, DB: s.OpenBooks(t), Olga: s.SignIn(t, "/staff/", s.Key(t, "manager", "box_office", "planner")),
	}
	h.Cart(e2e.NewBuyer(t), "gala", "adult", "1").Redeem(given.GiftCard).
		Sees("Pay " + e2e.Francs("24.50")) // 24.00 were left
	h.Cart(e2e.NewBuyer(t), "gala", "adult", "1").Redeem("SUMMER27").Sees("Pay " + e2e.Francs("39.50"))
	e2e.NewBuyer(t).Get(s.Shop + given.Answered).Sees("Hazelnuts")
	invoiced := e2e.NewBuyer(t).Get(s.Shop + given.Invoiced).Sees(e2e.TicketCode)
	if !strings.HasPrefix(invoiced.File("invoices/1"), "%PDF") {
		t.Error("an old invoice cannot be printed")
	}
	o := &e2e.Office{Street: s, PlainBrowser: h.Olga, DB: h.DB}
	saysWhatItSaid(t, o)
	if first := o.Reference(1); !remittance.HasShopDigits(first) { // the release had the bare number, and has read this file
		day := time.UnixMilli(e2e.NumberOf(t, h.DB, `select min(at) from transfers`)).UTC().Format(time.DateOnly)
		file := e2e.Statement("100.00", "Klasse 4b RF74 1", "7.00", "Thank you")
		o.Uploads(strings.ReplaceAll(file, time.Now().UTC().Format(time.DateOnly), day))
		o.Reads("Rows read: 2. Booked: 0. Listed for you: 0. Already known: 2.", "Thank you")
		if second := o.Reference(2); first != "RF741" || second != "RF472" {
			t.Errorf("the old invoices have the references %s and %s", first, second)
		}
	}
	if next := o.Invoices("Egg", "1"); next.Number < 3 {
		t.Errorf("the invoice number %d is used again", next.Number)
	}
	e2e.NewBuyer(t).Get(s.Shop+"/e/full").Send("/news", url.Values{"mail": {"vic@full.test"}, "quantity": {"1"}})
	h.Becomes(t, 2, `select count(*) from subscribers where event = 'full'`)
}
