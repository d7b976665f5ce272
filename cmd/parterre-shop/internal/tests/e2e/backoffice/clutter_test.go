package backoffice

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
)

func TestHighDemandIsFoldedUntilItIsUsed(t *testing.T) {
	const closed, open = "<details><summary>High demand", "<details open><summary>High demand"
	h := e2e.OpenHouse(t, func(*app.Config) {})
	o := h.Olga
	for event, use := range map[string]func(){
		"limit": func() { h.SetsAgainstTouts("limit", e2e.PersonField, "4") },
		"bound": func() { h.SetsAgainstTouts("bound", e2e.BoundField, "yes") },
		"room": func() {
			o.Press("Waiting room")
			o.Says(open)
			o.Press("Open a waiting room")
		},
		"old-form": func() {
			form := e2e.ValuesOf(o.All(e2e.IsA("form"))[1])
			form.Set("per_person", "2")
			form.Set("bound", "on")
			o.Take(o.HTTP.PostForm(o.At.String(), form))
			o.Press("Against touts")
			o.Says(`name="bound" checked`, `value="2"`)
		},
	} {
		h.PutEvent(t, event, nil)
		prices := h.Shop + "/staff/events/" + event + "/prices"
		o.Get(prices).Says(closed).Lacks(e2e.PersonField).Lacks(e2e.BoundField)
		use()
		h.SetsPrices(event) // that form lacks the fields, and must leave them alone
		o.Get(prices).Says(open)
	}
}

func TestTheWaitingListIsOnePageWithAPartForEachRole(t *testing.T) {
	const address, setting = "anna@gala.test", "Set the waiting list"
	h := e2e.OpenHouse(t, func(*app.Config) {})
	h.SellOut(t, "gala", 1, false).Join("anna", "1")
	opens := func(roles ...string) *e2e.PlainBrowser {
		b := h.SignIn(t, "/staff/events/gala", h.Key(t, strings.Join(roles, "-"), roles...))
		b.Press("Waiting list")
		if links := strings.Count(b.Page, ">Waiting list</a>"); links != 1 {
			t.Errorf("the menu of %v has the list %d times", roles, links)
		}
		return b
	}
	opens("planner").Says(setting, "Next in line").Lacks(address)
	opens("box_office").Says(address).Lacks(setting)
	both := opens("planner", "box_office")
	both.Fill("Find by email address", address)
	both.Press("Find")
	both.Fill("Keep seats for so many minutes", "1")
	both.PressRefused(setting, http.StatusUnprocessableEntity, "Seats can be kept for")
	both.Fill("Keep seats for so many minutes", "45")
	both.Press(setting)
	both.Says("The waiting list is set", `value="45"`, address)
}

func TestEachAccountHasAFieldForItsNumber(t *testing.T) {
	const books, save = "/staff/reports/books", "Save the numbers"
	h := e2e.OpenHouse(t, func(*app.Config) {})
	o := h.Olga
	o.Get(h.Shop + books).Says(`aria-current="true">Finance`).Lacks("old_till")
	for _, wrong := range [][]string{
		{"no spaces", "Tickets", "30 00"},
		{"Choose the account", "Tickets", "3000", "Your number", "3200"},
		{"has a number already", "Account", "Tickets"},
		{"Enter a rate", "Rate or till", "Foyer"},
	} {
		o.Fills(wrong[1:]...)
		o.PressRefused(save, http.StatusUnprocessableEntity, wrong[0])
	}
	o.Fill("Rate or till", "2,6 %")
	o.Press(save)
	o.Press(save)
	const saved = `select count(*) from account_numbers where numbers = $1`
	h.Becomes(t, 1, saved, "tickets = 3000\ntickets 2.6 = 3200")

	const released = "old_till = 1009\ncash Foyer = left = 1001"
	o.IsRefused(h.Shop+books, url.Values{"numbers": {"bank = 1\nseats = 1"}}, http.StatusUnprocessableEntity, "Line 2")
	o.Take(o.HTTP.PostForm(h.Shop+books, url.Values{"numbers": {released}}))
	o.Fill("Bank transfer", "1020")
	o.Press(save)
	h.Becomes(t, 1, saved, "bank = 1020\n"+released)
}

func TestGiftCardsGoOnSaleFromTheirOwnPage(t *testing.T) {
	h := e2e.OpenHouse(t, func(*app.Config) {})
	o := h.Olga
	o.Open("/staff/gift-cards")
	o.Press("Sell gift cards")
	o.Fill("Worth", "fifty")
	o.PressRefused("Put on sale", http.StatusUnprocessableEntity, "The price")
	o.Lacks("Begins")
	o.Fill("Worth", "50")
	o.Press("Put on sale")
	o.Says("The gift card is made").Lacks("Waiting list")
	e2e.NewBuyer(t).Get(h.Shop + "/e/gift-card").Sees(`name="greeting"`)
}
