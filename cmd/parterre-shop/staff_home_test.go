package main

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestStaffReadNamesNumbersAndTasks(t *testing.T) {
	s := open(t)
	fees := []client.Fee{{Key: "booking", Per: "order", Amount: 350}, {Key: "system", Per: "ticket", Amount: 100}}
	_, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{Fees: fees})
	if err == nil { // its category 1 is another one than that of the opening night
		_, err = s.core.PutChart(t.Context(), "club", client.Drawing(clubHall))
	}
	if err == nil {
		_, err = s.core.PutEvent(t.Context(), "jazz", client.Settings{
			Chart: "club", Name: new("Jazz"), StartsAt: new(time.Now().AddDate(0, 2, 0)), Currency: "CHF", State: "on_sale",
			Prices: map[string]int64{"1": 700, "F": 500},
		})
	}
	if err == nil {
		_, err = s.core.Sell(t.Context(), "jazz", client.SaleRequest{Selection: client.Selection{Seats: []string{"A-1-1"}}})
	}
	if err == nil {
		_, err = s.core.PutEvent(t.Context(), "peer", client.Settings{Chart: "club", Name: new("Peer Gynt"), Currency: "CHF"})
	}
	if err != nil {
		t.Fatal(err)
	}
	newBuyer(t).buy(s, "anna", "2")
	o := s.signIn(t, "/staff/", s.key(t, "olga", "planner", "box_office"))

	t.Run("the first page", func(t *testing.T) {
		o.t = t
		o.sees("<dt>Sold today</dt><dd>3</dd>").sees("CHF\u00a0112.50").sees(`<strong>2</strong> <span class="soft">of 2000</span>`)
		o.says("CHF\u00a0105.50", "4 things need you", "It has no prices yet", "Drafts: 1")
		o.press("Set the prices")
		o.says("<h1>Peer Gynt</h1>")
	})
	t.Run("a sum has a row for each event's category", func(t *testing.T) {
		o.t = t
		o.open("/staff/reports/pivot?rows=category&sum=prices")
		for name, money := range map[string]string{": Seats": "7.00", ": Stalls": "100.00"} {
			o.says(name + `</td><td class="number">CHF` + "\u00a0" + money)
		}
		o.fill("Event", o.optionWith("Jazz"))
		o.press("Show")
		o.says("<td>Seats</td>")
	})
	t.Run("a report's form comes back", func(t *testing.T) {
		answer, err := o.http.Get(s.shop + "/staff/reports/sales?events=jazz&from=2030-02-01&until=2030-01-01")
		if err != nil || answer.StatusCode != http.StatusUnprocessableEntity {
			t.Fatal(answer, err)
		}
		o.t, answer.StatusCode = t, http.StatusOK
		o.take(answer, nil)
		o.has("Event", "jazz", false)
		o.has("Until", "2030-01-01", true)
	})
	t.Run("a refund names what goes back, with the order's fee at the last ticket", func(t *testing.T) {
		o.t = t
		for _, step := range [][2]string{{"51.00", "51.00"}, {"54.50", "105.50"}} {
			o.find("anna")
			o.fill(seat.FindString(o.page), "")
			o.fill("Why", "She is ill")
			o.press("Refund")
			o.says("CHF\u00a0" + step[0] + " are refunded")
			o.press("Yes, refund")
			o.sees("Refunded: CHF\u00a0" + step[1])
		}
	})
	t.Run("in German and French", func(t *testing.T) {
		o.t = t
		o.open("/staff/events/jazz/prices")
		o.press("Deutsch")
		o.fill("Buchungsgebühr pro Ticket", "fünf")
		o.pressRefused("Preise festlegen", http.StatusUnprocessableEntity, "Die Buchungsgebühr ist kein Betrag wie 12 "+
			"oder 12.50.")
		o.press("Français")
		o.says(`<html lang="fr">`, "Frais de dossier par billet")
		o.take(o.http.PostForm(s.shop+"/staff/orders", url.Values{"text": {"anna"}}))
		if o.says("Remboursement\u00a0: A · "); strings.Contains(o.page, "Email sent") {
			t.Error(o.page)
		}
	})
}

func TestStaffReadGiftCardsApartAndEventsByName(t *testing.T) {
	h := openHouse(t, func(*config) {})
	o := &office{h.street, h.olga, h.db}
	o.banksWith("CH93 0076 2011 6238 5295 7", "CH")
	h.sellGiftCards(t)
	h.buyGiftCard(t, "gina")
	o.open("/staff/")
	shows, extras, _ := strings.Cut(o.page, "<h2>Add-ons, donations and gift cards</h2>")
	hasAll(t, "the shows", shows, "Opening night", "!/staff/events/gifts")
	hasAll(t, "the add-ons", extras, "/staff/events/gifts", "!<meter")

	o.invoices("Rain", "2")
	for _, report := range []string{"orders", "invoices", "journal"} {
		o.open("/staff/reports/" + report)
		_, rows, _ := strings.Cut(o.page, "<tbody>")
		hasAll(t, report, rows, ">Opening night, ", "!>"+shoptest.Event+"<")
		o.open("/staff/reports/" + report + "?as=csv")
		hasAll(t, report+"'s file", o.page, shoptest.Event, "!Opening night")
	}
	o.open("/staff/events/" + shoptest.Event + "/prices")
	o.says(`<th scope="row">Ticket type</th>`)
}
