package buying

import (
	"bytes"
	"cmp"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

func TestABuyersEvening(t *testing.T) {
	s := e2e.Open(t)
	anna := e2e.NewBuyer(t).Buy(s, "anna", "3")
	order := anna.At.String()
	if n := len(anna.Tickets()); n != 3 {
		t.Fatalf("%d tickets", n)
	}
	m := s.Mail(t, "anna@buyer.test", "Your tickets for Opening night")
	isPDF := len(m.Files) > 0 && bytes.HasPrefix(m.Files[0].Content, []byte("%PDF"))
	if !isPDF || !strings.Contains(m.Text, anna.At.Path[:len("/o/ABCDEFGH")]) {
		t.Errorf("%+v", m)
	}

	t.Run("returns a ticket", func(t *testing.T) {
		anna.T = t
		anna.Send("Return for a refund", url.Values{}).Sees("Please select at least one")
		var sending sync.WaitGroup
		var taken atomic.Int32
		form := url.Values{"ticket": anna.Tickets()[:1]}
		for range 4 { // somebody is impatient
			sending.Go(func() {
				// The shop waits this long for an order that is being changed, and only then asks to try again.
				const busyLimit = 20 * time.Second
				began := time.Now()
				got := anna.Status(anna.HTTP.PostForm(order+"/return", form))
				if took := time.Since(began); got == http.StatusOK {
					taken.Add(1)
				} else if got != http.StatusConflict || took < busyLimit {
					t.Errorf("status %d after %v", got, took)
				}
			})
		}
		sending.Wait()
		anna.Get(order).Sees("refunding CHF\u00a050.00 to your original payment method")
		if n := len(anna.Tickets()); n != 2 {
			t.Errorf("%d tickets are left", n)
		}
		s.Mail(t, "anna@buyer.test", "Tickets returned: Opening night")
		if money := s.Bank.Books()[anna.CartID()]; taken.Load() == 0 || money.Refunded != 5000 {
			t.Errorf("%d returns were taken, and the provider has %+v", taken.Load(), money)
		}
	})
	t.Run("passes one on", func(t *testing.T) {
		anna.T = t
		offered := anna.Tickets()[0]
		offer := anna.Send("Create a link", url.Values{"ticket": {offered}}).Link("/take/")
		anna.Get(anna.Link("/language/de")).Get(anna.Link("/language/en")).Sees("Your tickets")
		ben := e2e.NewBuyer(t).Get(offer).Send("Accept the tickets", e2e.Who("ben")).Sees("Your tickets")
		if got := ben.Tickets(); len(got) != 1 || got[0] == offered {
			t.Errorf("the new owner has %v, the old one had %s", got, offered)
		}
		e2e.NewBuyer(t).Get(offer).Sees("no longer available")
		anna.Get(order).Sees("Your tickets")
		if got := anna.Tickets(); len(got) != 1 || got[0] == offered {
			t.Errorf("the old owner still has %v", got)
		}
	})
	t.Run("comes by car", func(t *testing.T) {
		dora := e2e.NewBuyer(t).Choose(s, "2")
		cart := dora.At.String()
		other := url.Values{"event": {shoptest.Event}, "area": {"A"}, "quantity": {"1"}}
		if got := dora.Status(dora.HTTP.PostForm(cart+"/add", other)); got != http.StatusNotFound {
			t.Errorf("what is not offered: %d", got)
		}
		before := *dora.Sees(">Add<")
		for _, tab := range []*e2e.Buyer{&before, dora} { // a double click adds it once
			tab.Send(">Add<", url.Values{}).Sees("CHF\u00a0115.00")
		}
		dora.Send("Remove: tour:parking", url.Values{}).Sees("CHF\u00a0100.00")
		dora.Send(">Add<", url.Values{"quantity": {"1"}}).Sees("CHF\u00a0115.00").Pay("dora").Sees("<dd>Parking</dd>")
		if got := dora.Tickets(); len(got) != 3 {
			t.Errorf("%v", got)
		}
		dora.Exchanges("").Send("quantity", url.Values{"quantity": {"1"}}).Confirms("dora")
		dora.Get(cart).Sees("to your original payment method").Lacks("Exchange tickets") // only an extra is left
		if got := dora.Tickets(); len(got) != 1 || !strings.Contains(dora.Page, "tour:parking") {
			t.Errorf("after the seats were exchanged there are %v", got)
		}
	})
	t.Run("takes other places", func(t *testing.T) {
		carla := e2e.NewBuyer(t).Buy(s, "carla", "2")
		had := carla.At.String()
		carla.Exchanges("").Send("quantity", url.Values{"quantity": {"1"}}).Confirms("carla")
		carla.Get(had).Sees("no longer has any valid tickets")
	})
	t.Run("corrects the address", func(t *testing.T) {
		carl := e2e.NewBuyer(t).Choose(s, "1")
		cart := *carl
		for _, address := range []string{"a..b@buyer.test", "x@", "a@x,b@y", "a@buyer.test\r\nBcc: b@y"} {
			carl.Send("checkout", url.Values{"name": {"carl"}, "mail": {address}})
			if !strings.HasPrefix(carl.At.RawQuery, "note=mail") || !strings.Contains(carl.Page, `class="error" role="alert"`) {
				t.Errorf("%q leads to %s: %s", address, carl.At, carl.Page)
			}
		}
		carl.Send("checkout", e2e.Who("typo"))
		cart.Pay("carl")
		s.Mail(t, "carl@buyer.test", "Your tickets")
	})
	t.Run("is inside already", func(t *testing.T) {
		fay := e2e.NewBuyer(t).Buy(s, "fay", "1")
		scan := client.Scan{Gate: "N1", Override: true}
		if _, err := s.Core.CheckIn(t.Context(), shoptest.Event, fay.Tickets()[0], scan); err != nil {
			t.Fatal(err)
		}
		fay.Send("Return for a refund", url.Values{"ticket": fay.Tickets()}).
			Sees("scanned at the entrance cannot be returned")
		fay.Sees("have been used cannot be passed on")
	})
	t.Run("hears of another date", func(t *testing.T) {
		later := time.Now().AddDate(0, 2, 0)
		if _, err := s.Core.PatchEvent(t.Context(), shoptest.Event, client.Settings{StartsAt: &later}); err != nil {
			t.Fatal(err)
		}
		if m := s.Mail(t, "anna@buyer.test", "New date for Opening night"); len(m.Files) != 2 {
			t.Errorf("%d files came with it", len(m.Files))
		}
	})
	t.Run("asks for too many", func(t *testing.T) {
		gil := e2e.NewBuyer(t).Get(s.Shop)
		gil.Get(gil.Link("/e/" + shoptest.Event))
		before := *gil
		gil.Send("quantity", url.Values{"quantity": {"99"}}).Sees("check the number of tickets")
		before.Send("quantity", url.Values{"quantity": {"2"}}).Sees("Your cart") // after going back
	})
	t.Run("has two tabs", func(t *testing.T) {
		eva := e2e.NewBuyer(t).Get(s.Shop)
		eva.Get(eva.Link("/e/" + shoptest.Event))
		second, third := *eva, *eva
		eva.Send("quantity", url.Values{"quantity": {"1"}}).Sees("Your cart")
		second.Send("quantity", url.Values{"quantity": {"2"}}).Sees("3 tickets").Pay("eva")
		third.Send("quantity", url.Values{"quantity": {"4"}}).Sees("Your second selection was not added")
		if got := third.Tickets(); len(got) != 3 {
			t.Errorf("she has %v", got)
		}
	})
	t.Run("comes when it has begun", func(t *testing.T) { comesLate(t, s) })
	t.Run("finds the order by mail", func(t *testing.T) {
		anna.T = t
		anna.Get(s.Shop+"/orders").Send("mail", e2e.Who("anna"))
		link := regexp.MustCompile(`http\S+/orders/\S+`).FindString(s.Mail(t, "anna@buyer.test", "Your orders").Text)
		anna.Get(link).Get(anna.Link("/o/")).Sees("Your tickets")
	})
}

// comesLate checks an event's start: a buyer who has a cart can still pay. Then another buyer arrives.
func comesLate(t *testing.T, s *e2e.Street) {
	late := s.Shop + "/e/parade"
	settings := client.Settings{Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 5000}, State: "on_sale"}
	if _, err := s.Core.PutEvent(t.Context(), "parade", settings); err != nil {
		t.Fatal(err)
	}
	ida := e2e.NewBuyer(t).Get(late)
	jan := *ida
	ida.Send("quantity", url.Values{"quantity": {"1"}}).Sees("Your cart")
	begun := time.Now().Add(-time.Minute)
	if _, err := s.Core.PatchEvent(t.Context(), "parade", client.Settings{StartsAt: &begun}); err != nil {
		t.Fatal(err)
	}
	e2e.NewBuyer(t).Get(late).Sees("Sales have closed")
	e2e.NewBuyer(t).Get(s.Shop).Sees("Sales have closed")
	jan.Send("quantity", url.Values{"quantity": {"1"}}).Sees("Sales have closed")
	ida.Pay("ida")
}

// Forged requests must not sell, return or read anything.
func TestForgedRequestsGetNothing(t *testing.T) {
	s := e2e.Open(t)
	b := e2e.NewBuyer(t).Buy(s, "anna", "1")
	id, _, _ := strings.Cut(strings.TrimPrefix(b.At.Path, "/o/"), ".")
	e2e.NewBuyer(t).IsRefused(s.Shop+"/e/"+shoptest.Event, url.Values{"id": {id}}, http.StatusNotFound,
		"") // begins it again
	for name, c := range map[string]struct {
		method, path, origin string
		want                 int
	}{
		"the id alone opens nothing":         {"GET", "/o/" + id, "", http.StatusNotFound},
		"nor does another signature":         {"GET", "/o/" + id + ".AAAAAAAAAAAAAAAAAAAAAA", "", http.StatusNotFound},
		"a page of another site is refused":  {"POST", b.At.Path + "/return", "https://evil.example", http.StatusForbidden},
		"a webhook needs its signature":      {"POST", "/webhooks/payment", "", http.StatusBadRequest},
		"the core's other routes are hidden": {"GET", "/v1/events/" + shoptest.Event + "/orders", "", http.StatusNotFound},
		"nor can a waiting room be changed": {
			"POST", "/v1/events/" + shoptest.Event + "/room/pause", "", http.StatusNotFound,
		},
		"languages lead to no other site": {"GET", "/language/de?to=//evil.example", "", http.StatusSeeOther},
		"nor do they with a tab between":  {"GET", "/language/de?to=/%09/evil.example", "", http.StatusSeeOther},
	} {
		r, err := http.NewRequestWithContext(t.Context(), c.method, s.Shop+c.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Origin", c.origin)
		answer, err := http.DefaultTransport.RoundTrip(r)
		if err != nil {
			t.Fatal(err)
		}
		_ = answer.Body.Close()
		if to := cmp.Or(answer.Header.Get("Location"), "/"); answer.StatusCode != c.want || to != "/" {
			t.Errorf("%s: %s to %s", name, answer.Status, to)
		}
	}
}
