package main

import (
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/httpapi/client"
)

// openBooth puts an event on sale that has one place, and returns its page's address.
func openBooth(t *testing.T, s *street) string {
	t.Helper()
	const booth = `{"categories": [{"key": "1"}], "areas": [{"key": "Booth", "category": "1", "capacity": 1}]}`
	begins := time.Now().AddDate(0, 1, 0)
	_, err := s.core.PutChart(t.Context(), "booth", client.Drawing(booth))
	if err == nil {
		_, err = s.core.PutEvent(t.Context(), "booth", client.Settings{
			Chart: "booth", StartsAt: &begins, Currency: "CHF", Prices: map[string]int64{"1": 0}, State: "on_sale",
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return s.shop + "/e/booth"
}

// buyBooth buys its place.
func buyBooth(t *testing.T, booth string) *buyer {
	t.Helper()
	anna := newBuyer(t).get(booth).send("quantity", url.Values{"quantity": {"1"}, "where": {"area:Booth"}})
	return anna.sees("Your cart").send("checkout", who("anna")).sees("Your tickets")
}

// askForPlaces leaves an address on the page of an event that is sold out.
func (b *buyer) askForPlaces(mail string) {
	b.t.Helper()
	b.send("Email me", url.Values{"mail": {mail}}).sees("We have sent you an email")
}

// question returns the page on which an address's owner confirms the wish for mails about free places.
func (s *street) question(t *testing.T, mail string) string {
	t.Helper()
	text := s.mail(t, mail, "May we email you about booth?").Text
	return strings.TrimSpace(text[strings.Index(text, s.shop):])
}

// A visitor of a sold-out event is notified when a place is free again, and can unsubscribe with a click.
func TestAPlaceIsFreeAgain(t *testing.T) {
	s := open(t)
	booth := openBooth(t, s)
	anna := buyBooth(t, booth)
	ben := newBuyer(t).get(booth).sees("Sold out")
	ben.send("Email me", url.Values{"mail": {"x@"}}).sees("after the @")
	ben.askForPlaces("ben@buyer.test")
	ben.get(s.question(t, "ben@buyer.test")).send("Yes", url.Values{}).sees("email you when tickets")

	anna.send("Return for a refund", url.Values{"ticket": anna.tickets()}).sees("no longer has any valid tickets")
	news := s.mail(t, "ben@buyer.test", "Tickets available again: booth")
	if !slices.Contains(strings.Fields(news.Text), booth) {
		t.Errorf("it does not lead to the event: %s", news.Text)
	}
	ben.unsubscribe(news)
	ben.get(news.Stop).sees("not get any more ticket alerts")
}
