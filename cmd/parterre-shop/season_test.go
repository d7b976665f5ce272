package main

import (
	"bytes"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
)

// file downloads the file behind a link.
func (b *buyer) file(text string) string {
	b.t.Helper()
	at, page := b.at, b.page
	b.get(b.link(text))
	file := b.page
	b.at, b.page = at, page
	return file
}

// newTexts writes an organiser's own texts, and returns their directory.
func newTexts(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	err := errors.Join(os.Mkdir(filepath.Join(dir, "en"), 0o755),
		os.WriteFile(filepath.Join(dir, "en", "imprint.txt"), []byte("Theatre Ltd\nStage Road 1"), 0o644),
		os.WriteFile(filepath.Join(dir, "en", "terms.txt"), []byte("# Returns\n\nNone <b>at all</b>."), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestSeasonsAndThingsToTakeHome(t *testing.T) {
	google := walletFlags{google: newAccount(t), issuer: "3388"}
	wallets, err := google.read()
	if err != nil {
		t.Fatal(err)
	}
	s := openAt(t, shoptest.StartNode(t), func(c *config) { c.texts, c.wallets = newTexts(t), wallets })
	shoptest.OpenSeason(t, s.core)
	s.openStall(t)
	s.setVAT(t)

	t.Run("buys a season", func(t *testing.T) { buySeason(t, s) })
	t.Run("chooses its places on the map", func(t *testing.T) {
		ben := newBuyer(t).get(s.shop + "/season/league/season")
		choice := url.Values{"choice": {`{"seats": ["A-9-1", {"seat": "A-9-2", "type": "adult"}]}`}}
		ben.send(`id="chosen"`, choice).pay("ben").sees("league:third: A · Row 9 · Seat 2")
		if got := ben.tickets(); len(got) != 6 {
			t.Errorf("%d tickets", len(got))
		}
		had := ben.at.String()
		ben.exchanges("").send("type:season", url.Values{"type:season": {"1"}}).confirms("ben")
		if got := ben.tickets(); len(got) != 3 {
			t.Errorf("%d tickets for another place", len(got))
		}
		ben.get(had).sees("no longer has any valid tickets")
	})
	t.Run("comes while one event has a waiting room", func(t *testing.T) {
		emil := newBuyer(t).get(s.shop + "/season/league/season")
		if _, err := s.core.PutRoom(t.Context(), shoptest.Season[1], client.RoomSettings{Mode: "fifo"}); err != nil {
			t.Fatal(err)
		}
		emil.send("type:season", url.Values{"type:season": {"1"}}).sees("Season tickets are unavailable")
		if strings.Contains(emil.page, "/room/") {
			t.Errorf("the first event has no waiting room: %s", emil.page)
		}
	})
	t.Run("takes a shirt, too", func(t *testing.T) { buyShirt(t, s) })
	t.Run("buys a shirt alone", func(t *testing.T) {
		dora := newBuyer(t).get(s.shop + "/e/tour:stall").sees("Item")
		dora.send("where", url.Values{"quantity": {"1"}, "where": {"area:L"}})
		dora.pay("dora").sees("Shirt, large").sees("collection point")
	})
	t.Run("reads the terms", func(t *testing.T) {
		newBuyer(t).get(s.shop + "/terms").sees("<h2>Returns</h2>").sees("None &lt;b&gt;at all")
	})
}

func buySeason(t *testing.T, s *street) {
	anna := newBuyer(t).get(s.shop).sees("3 events").sees("from CHF\u00a075.00")
	anna.get(anna.link("/season/")).send("type:season", url.Values{"type:season": {"3"}}).sees("CHF\u00a0225.00")
	anna.send("/drop?", who("anna")).sees("CHF\u00a0150.00").sees(`value="anna@buyer.test"`)
	anna.sees("VAT 2.6\u00a0% included").sees("3.80").pay("anna").sees("Season ticket")
	order := anna.at.String()
	if got := anna.tickets(); len(got) != 6 {
		t.Fatalf("%d tickets", len(got))
	}
	anna.intoWallet()
	if n := strings.Count(anna.file("event.ics"), "BEGIN:VEVENT"); n != 3 {
		t.Errorf("the calendar has %d events", n)
	}
	if !strings.HasPrefix(anna.file("receipt.pdf"), "%PDF") {
		t.Error("no receipt")
	}
	m := s.mail(t, "anna@buyer.test", "Your tickets for Season ticket")
	if !strings.Contains(m.Text, "Theatre Ltd") || !strings.Contains(m.Text, "/terms") || len(m.Files) != 3 {
		t.Errorf("%d files, and %s", len(m.Files), m.Text)
	}
	one := anna.tickets()[:1]
	anna.send("Return for a refund", url.Values{"ticket": one}).sees("CHF\u00a075.00 to your original")
	if got := anna.tickets(); len(got) != 3 {
		t.Errorf("one place was returned, and %d tickets are left", len(got))
	}
	two := anna.tickets()[:2]
	offer := anna.send("Create a link", url.Values{"ticket": two}).link("/take/")
	friend := newBuyer(t).get(offer).sees("league:second").send("Accept the tickets", who("friend")).sees("Your tickets")
	if got := friend.tickets(); len(got) != 2 {
		t.Errorf("the friend has %v of %v", got, two)
	}
	anna.get(order).sees("league:third")
	left := url.Values{"ticket": anna.tickets()}
	third := newBuyer(t).get(anna.send("Create a link", left).link("/take/"))
	third.sees("<h2>league:third</h2>")
	anna.take(anna.http.PostForm(order+"/return", left))
	anna.sees("Your tickets").sees("only if you have not passed on any")
	if got := anna.tickets(); len(got) != 1 || strings.Contains(anna.page, "/exchange") {
		t.Errorf("after two were passed on, there are %v, and the rest of the season can be exchanged", got)
	}
}

func buyShirt(t *testing.T, s *street) {
	carl := newBuyer(t).get(s.shop)
	carl.get(carl.link("/e/"+shoptest.Event)).send("quantity", url.Values{"quantity": {"1"}}).sees("Shirt, medium")
	add := func(quantity string) *buyer {
		offer := regexp.MustCompile(`formaction="([^"]*area=M&amp;quantity=)`).FindStringSubmatch(carl.page)
		carl.take(carl.http.PostForm(carl.resolve(offer[1]+quantity), nil))
		return carl
	}
	add("8").sees("not that many left")
	add("2").sees("2 × Shirt, medium").sees("VAT 8.1\u00a0%").pay("carl")
	carl.sees("<dd>Shirt, medium</dd>").sees("at the collection point")
	if strings.Contains(carl.page, "Seat M") {
		t.Error("a shirt is a place")
	}
}

// openStall sells shirts.
func (s *street) openStall(t *testing.T) {
	t.Helper()
	const stall = `{"categories": [{"key": "S"}], "areas": [
		{"key": "M", "name": "Shirt, medium", "category": "S", "capacity": 5},
		{"key": "L", "name": "Shirt, large", "category": "S", "capacity": 5}]}`
	if _, err := s.core.PutChart(t.Context(), "stall", client.Drawing(stall)); err != nil {
		t.Fatal(err)
	}
	name := "Merchandise"
	_, err := s.core.PutEvent(t.Context(), "tour:stall", client.Settings{
		Chart: "stall", Name: &name, Currency: "CHF", Prices: map[string]int64{"S": 2500}, State: "on_sale",
	})
	if err != nil {
		t.Fatal(err)
	}
}

// setVAT sets the VAT on the staff's page.
func (s *street) setVAT(t *testing.T) {
	t.Helper()
	paul := s.signIn(t, "/staff/paper?for=tour:stall", s.key(t, "paul", "planner", "reader")).
		sees(`value="tour:stall" selected>`)
	for scope, rate := range map[string]string{"": "2.6", "tour": "2.6", "tour:stall": "8.1"} {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		for field, value := range map[string]string{"for": scope, "vat:": rate, "colour": "#14532d", "terms": "No dogs."} {
			if err := form.WriteField(field, value); err != nil {
				t.Fatal(err)
			}
		}
		if err := form.Close(); err != nil {
			t.Fatal(err)
		}
		paul.take(paul.http.Post(s.shop+"/staff/paper", form.FormDataContentType(), &body))
		paul.sees("Saved.").sees(`value="` + rate + `"`).sees("No dogs.")
	}
	if !strings.HasPrefix(paul.file("sample.pdf"), "%PDF") {
		t.Error("no sample")
	}
	paul.isRefused(s.shop+"/staff/paper", url.Values{"vat:": {"much"}}, http.StatusUnprocessableEntity, "much")
	toni := s.signIn(t, "/staff/paper?for=tour", s.keyFor(t, "toni", []string{"tour:*"}, "planner", "reader")).sees("No dogs")
	toni.isRefused(s.shop+"/staff/paper", url.Values{"vat:": {"1"}}, http.StatusForbidden, "other events")
}

// isRefused sends a form that must not be taken.
func (b *buyer) isRefused(to string, form url.Values, status int, why string) {
	b.t.Helper()
	answer, err := b.http.PostForm(to, form)
	if err != nil {
		b.t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	if answer.StatusCode != status || !strings.Contains(string(text), why) {
		b.t.Errorf("%s %s %v", answer.Status, text, err)
	}
}
