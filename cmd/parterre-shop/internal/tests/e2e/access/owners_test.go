package access

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/wallet"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/sale"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/salestub"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
)

func openHouseWithWallets(t *testing.T) *e2e.House {
	google, err := wallet.ReadGoogle(e2e.NewAccount(t), "3388")
	e2e.Succeeds(t, err)
	return e2e.OpenHouse(t, func(c *app.Config) { c.Wallets = site.Wallets{Google: google, Apple: &wallet.Apple{}} })
}

func TestNamingAnOrderIsNotOwningIt(t *testing.T) {
	h := openHouseWithWallets(t)
	anna := e2e.NewBuyer(t).Buy(h.Street, "anna", "4")
	annasPage, annasID, tickets := anna.At.String(), anna.CartID(), anna.Tickets()
	annasOrder := e2e.OrderOfTicket(tickets[0])

	offer := anna.Send("Create a link", url.Values{"ticket": tickets[:1]}).Link("/take/")
	first, second := e2e.NewBuyer(t).Get(offer), e2e.NewBuyer(t).Get(offer)
	if seen := offer + first.Page; strings.Contains(seen, annasOrder) || strings.Contains(seen, annasID) {
		t.Errorf("%s reveals a number by which a gate finds the giver's other tickets", offer)
	}
	// The first person accepts while another shop plans the same transfer, whose purchase then fails.
	racing := salestub.Complete(&sale.Sale{Store: h.DB, Core: h.Config.Core, Log: h.Log})
	racing.Copier = salestub.CopierFunc(func(context.Context, string) error {
		first.Send("Accept the tickets", e2e.Who("ben")).Sees("Your tickets")
		return nil
	})
	late := sale.Consent{NewID: rand.Text(), NewOwner: sale.Person{Name: "Eve", Mail: "eve@buyer.test"}}
	_, err := racing.Accept(t.Context(), &sale.Purchase{ID: annasID},
		sale.ChangeRequest{Kind: sale.ToTransfer, Tickets: tickets[:1]}, late)
	if !errors.Is(err, sale.ErrTicketsChanged) {
		t.Fatalf("the slower transfer gives %v", err)
	}
	second.Send("Accept the tickets", e2e.Who("eve")).Says("Somebody else was faster")

	chooser := e2e.NewBuyer(t).Get(h.Shop + "/e/" + shoptest.Event)
	chooser.Send("quantity", url.Values{"hold": {annasOrder}}).Sees("Order not completed")

	// A link that names a ticket of another order, as after a recovery, begins no purchase.
	stale := h.Shop + "/take/" + h.DB.Link("take", annasID+"~"+first.Tickets()[0])
	form := e2e.Who("eve")
	form.Set("id", h.DB.Link("begin", "STALE"))
	if _, text := e2e.NewBuyer(t).ReadWhole(http.MethodPost, stale, form); !strings.Contains(text, "no longer available") {
		t.Errorf("a link with another order's ticket leads to %.300s", text)
	}

	audit := &e2e.LinkAudit{T: t, Shop: h.Shop, DB: h.DB, Core: h.Core}
	if naming := audit.Run(); naming != 2 {
		t.Errorf("%d purchases name another purchase's order, want 2", naming)
	}

	h.Olga.Open("/staff/orders")
	h.Olga.Find("eve@buyer.test").Says("No tickets").Lacks("3 tickets")
	for _, id := range []string{late.NewID, chooser.CartID()} {
		page := h.Shop + "/staff/orders/" + id
		h.Olga.Get(page).Lacks(annasOrder).Lacks("has another owner")
		printed, _ := h.Olga.ReadWhole(http.MethodGet, page+"/tickets.pdf", nil)
		sent, _ := h.Olga.ReadWhole(http.MethodPost, page,
			url.Values{"do": {"send"}, "mail": {"eve@buyer.test"}, "why": {"Lost"}})
		if printed != http.StatusNotFound || sent != http.StatusNotFound {
			t.Errorf("staff print a failed purchase with %d, and send it with %d", printed, sent)
		}

		// Settling may happen at any time, and an earlier release may have queued a mail.
		e2e.Succeeds(t, h.DB.ExecTx(`update purchases set step = 'settle', due = 1 where purchase = $1`, id))
		h.Becomes(t, 1, `select count(*) from purchases where purchase = $1 and step = 'failed' and sold_at = 0`, id)
		e2e.Succeeds(t, h.DB.Tx(func(tx *sql.Tx) error { return sale.AddMail(tx, id+".again", id, sale.MailTickets) }))
		h.Becomes(t, 0, `select count(*) from mails where purchase = $1 and due is not null`, id)

		// The rule also holds for a row that counts as sold.
		e2e.Succeeds(t, h.DB.ExecTx(`update purchases set sold_at = 1 where purchase = $1`, id))
	}
	audit.Run()
	for _, m := range h.Box.Mails() {
		if m.To == "eve@buyer.test" {
			t.Errorf("the second person got %q", m.Subject)
		}
	}
	if left := anna.Get(annasPage).Sees("Your tickets").Tickets(); !slices.Equal(left, tickets[1:]) {
		t.Errorf("the giver has %v, want %v", left, tickets[1:])
	}
}

func TestTheFormThatBeganAPurchaseDoesNotLeadToItsCorrectedLink(t *testing.T) {
	s := e2e.Open(t)
	form := url.Values{"quantity": {"1"}} // send adds the hidden fields
	anna := e2e.NewBuyer(t).Get(s.Shop+"/e/"+shoptest.Event).Send("quantity", form).Sees("Your cart")
	anna.Send("checkout", e2e.Who("ana")).Send("card", url.Values{"card": {fakestripe.Good}}).Sees("Your tickets")
	anna.Send("/address", url.Values{"mail": {"anna@buyer.test"}}).Sees("Your tickets")

	_, text := e2e.NewBuyer(t).ReadWhole(http.MethodPost, s.Shop+"/e/"+shoptest.Event, form)
	if e2e.AnyOrderLink.MatchString(text) || !strings.Contains(text, "out of date") {
		t.Errorf("the old form leads to %.300s", text)
	}
}

// The link of a cart that was left stands in the address of the event's page, which people send to their friends.
func TestTheLinkOfAnEndedCartDoesNotLeadToThePurchaseThatFollowed(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t).Choose(s, "1")
	ended := anna.At.String()
	anna.Send("/leave", url.Values{}).Sees("/again").Send("/again", url.Values{}).Pay("anna")

	e2e.NewBuyer(t).Get(ended).Send("/again", url.Values{}).Sees("<h1").Lacks(anna.CartID())
	if _, text := e2e.NewBuyer(t).ReadWhole(http.MethodPost, ended+"/again", nil); strings.Contains(text, anna.CartID()) {
		t.Errorf("a form without its secret leads to %.300s", text)
	}
}

// A mistyped address brings the link of an exchange to a stranger.
func TestOnlyTheBrowserThatBeganAnExchangeGetsTheOldOrdersLink(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t)
	oldOrders := map[string]string{} // by the pages of their exchanges
	for range 2 {
		old := anna.Buy(s, "anna", "2").CartID()
		anna.Get(anna.At.Path + "/exchange?ticket=" + anna.Tickets()[0])
		anna.Get("/e/" + shoptest.Event + "?" + anna.At.RawQuery)
		oldOrders[anna.Send("quantity", url.Values{"quantity": {"1"}}).Sees("/checkout").At.String()] = old
	}
	for exchange, old := range oldOrders {
		stranger := e2e.NewBuyer(t).Get(exchange).Lacks(old)
		stranger.Send("/leave", url.Values{}).Sees("open their order and begin again").Lacks(old)
		anna.Get(exchange).Says(old, "/again")
	}
}
