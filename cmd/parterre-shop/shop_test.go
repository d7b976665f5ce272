package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"html"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
	"github.com/parterre/parterre/internal/testlog"
)

// street is a shop and what is around it.
type street struct {
	shop string // address
	bank *fakestripe.Provider
	box  *fakesmtp.Mailbox
	node string
	core *client.Client // with all rights
	// device is told of what the phone subscribes to.
	device *shoptest.Device
	// stop ends the shop, and waits for that.
	stop func()
	*config
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func open(t *testing.T) *street {
	t.Helper()
	return openAt(t, shoptest.StartNode(t), func(*config) {})
}

// withUsualPauses is for tests about stale data or load.
func withUsualPauses(c *config) { c.pauses = pauses.Usual() }

// openAt opens a shop in front of a node. change may set it up differently.
func openAt(t *testing.T, node string, change func(*config)) *street {
	t.Helper()
	s := &street{bank: fakestripe.New(), box: &fakesmtp.Mailbox{}, node: node, device: shoptest.NewDevice(t)}
	provider := httptest.NewServer(s.bank)
	t.Cleanup(provider.Close)
	mails, shop := listen(t), listen(t)
	go s.box.Serve(mails)
	s.shop = "http://" + shop.Addr().String()
	c := &config{
		listener: shop, url: s.shop, name: "Theatre", endpoints: []string{s.node}, log: testlog.New(t, "the shop"),
		database: storetest.Database(t), keys: filepath.Join(t.TempDir(), "shop.keys"),
		provider:   &stripe.Client{URL: provider.URL, WebhookSecret: "whsec_test", HTTP: http.DefaultClient},
		mailServer: "smtp://" + mails.Addr().String(), from: "tickets@shop.test", zone: time.UTC, returns: time.Hour,
		pauses: pauses.Short(),
	}
	c.push = notices.Push{HTTP: s.device.HTTP, Services: []string{shoptest.DeviceHost}}
	change(c)
	s.config = c
	s.bank.Webhook, s.bank.WebhookSecret = s.shop+"/webhooks/payment", "whsec_test"
	var err error
	if c.core, err = cli.Client("test", c.endpoints, c.ca); err != nil {
		t.Fatal(err)
	}
	boss, err := c.core.PutKey(t.Context(), "boss", client.KeySettings{Roles: []string{"operator", "box_office", "planner", "gate"}})
	if err != nil {
		t.Fatal(err)
	}
	s.core = c.core.As(boss.Secret)
	c.core = c.core.As(s.key(t, "shop", "box_office", "planner"))
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- c.run(ctx) }()
	s.stop = sync.OnceFunc(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		c.core.Close()
	})
	t.Cleanup(s.stop)
	return s
}

// openBooks opens the shop's database beside it.
func (s *street) openBooks(t *testing.T) *store.Store {
	t.Helper()
	newBuyer(t).get(s.shop) // its keys are there once it answers
	keys, err := store.ReadKeys(s.keys)
	if err != nil {
		t.Fatal(err)
	}
	db, err := store.Open(t.Context(), s.database, keys, s.log)
	if err != nil {
		t.Fatal(err)
	}
	db.Pauses = cmp.Or(s.pauses, db.Pauses)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// parts builds the shop's parts once more, as a command beside it does.
func (s *street) parts(t *testing.T) *edition {
	t.Helper()
	c := &config{url: s.url, from: s.from, zone: s.zone, core: s.config.core, log: s.log, provider: s.provider}
	parts, err := c.build(s.openBooks(t))
	succeeds(t, err)
	return parts
}

// awaitCopy waits until the shop has copied all changes of an event so far. Staff's pages read that copy.
func (s *street) awaitCopy(t *testing.T, event string) {
	t.Helper()
	e, err := s.core.Event(t.Context(), event, client.Strong())
	succeeds(t, err)
	books := s.openBooks(t)
	poll.Until(t, func() error {
		var revision uint64
		err := books.QueryRow(`select revision from events where event = $1`, event).Scan(&revision)
		return poll.Expect(err == nil && revision >= e.Revision,
			"the shop has copied revision %d of %d: %v", revision, e.Revision, err)
	})
}

// proxy puts a proxy before a server. look sees each request first, and reports whether it has answered.
func proxy(t *testing.T, server string, look func(http.ResponseWriter, *http.Request) bool) (address string) {
	t.Helper()
	to, err := url.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	passing := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(to) }}
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !look(w, r) {
			passing.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(func() {
		_ = front.Config.Close() // a browser may still follow a seat map, and front.Close would wait for it
		front.Close()
	})
	return front.URL
}

// buyer is a browser without script.
type buyer struct {
	t    *testing.T
	http *http.Client
	at   *url.URL
	page string
}

func newBuyer(t *testing.T) *buyer {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	return &buyer{t: t, http: &http.Client{Jar: jar}, at: &url.URL{}}
}

func (b *buyer) get(address string) *buyer {
	b.t.Helper()
	b.take(b.http.Get(b.resolve(address)))
	return b
}

func (b *buyer) resolve(address string) string {
	u, err := b.at.Parse(html.UnescapeString(address))
	if err != nil {
		b.t.Fatal(err)
	}
	return u.String()
}

func (b *buyer) take(answer *http.Response, err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		b.t.Fatalf("%s: %s: %s", answer.Request.URL, answer.Status, body)
	}
	b.at, b.page = answer.Request.URL, string(body)
}

var (
	forms  = regexp.MustCompile(`(?s)<form[^>]*>.*?</form>`)
	action = regexp.MustCompile(`^<form[^>]*action="([^"]*)"`)
	hidden = regexp.MustCompile(`<input type="hidden" name="([^"]*)" value="([^"]*)"`)
	// ownAction finds buttons that send a form to an address of their own.
	ownAction = regexp.MustCompile(`<button[^>]* formaction="([^"]*)".*?</button>`)
	links     = regexp.MustCompile(`href="([^"]*)"`)
)

// send presses the button with an address of its own that has a text, or else fills the form that has it, and sends it.
func (b *buyer) send(text string, fields url.Values) *buyer {
	b.t.Helper()
	if text == "card" {
		b.goToPayment()
	}
	for _, button := range ownAction.FindAllStringSubmatch(b.page, -1) {
		if strings.Contains(button[0], text) {
			b.take(b.http.PostForm(b.resolve(button[1]), fields))
			return b
		}
	}
	for _, form := range forms.FindAllString(b.page, -1) {
		if !strings.Contains(form, text) {
			continue
		}
		to := b.at.String()
		if a := action.FindStringSubmatch(form); a != nil {
			to = b.resolve(a[1])
		}
		for _, h := range hidden.FindAllStringSubmatch(form, -1) {
			fields.Set(h[1], h[2])
		}
		b.take(b.http.PostForm(to, fields))
		return b
	}
	b.t.Fatalf("%s has no form with %q: %s", b.at, text, b.page)
	return nil
}

// goToPayment follows the shop's link to the provider's page, if a slow shop could not lead there at once.
func (b *buyer) goToPayment() {
	b.t.Helper()
	const path = "/pay/"
	poll.Until(b.t, func() error {
		switch {
		case strings.HasPrefix(b.at.Path, path):
			return nil
		case strings.Contains(b.page, path):
			b.get(b.link(path))
		default:
			b.get(b.at.String())
		}
		return poll.Expect(strings.HasPrefix(b.at.Path, path), "%s does not lead to the payment: %s", b.at, b.page)
	})
}

// status returns the status of a response whose body does not matter.
func (b *buyer) status(answer *http.Response, err error) int {
	b.t.Helper()
	if err == nil {
		err = answer.Body.Close()
	}
	if err != nil {
		b.t.Error(err)
		return 0
	}
	return answer.StatusCode
}

// link returns the first link that contains a text.
func (b *buyer) link(text string) string {
	b.t.Helper()
	for _, l := range links.FindAllStringSubmatch(b.page, -1) {
		if strings.Contains(l[1], text) {
			return l[1]
		}
	}
	b.t.Fatalf("%s has no link with %q: %s", b.at, text, b.page)
	return ""
}

// sees waits until the page has a text, asking for it again as browsers do.
func (b *buyer) sees(text string) *buyer {
	b.t.Helper()
	poll.Until(b.t, func() error {
		if !strings.Contains(b.page, text) {
			b.get(b.at.String())
		}
		return poll.Expect(strings.Contains(b.page, text), "%s does not say %q: %s", b.at, text, b.page)
	})
	return b
}

// patience bounds whatever a test waits for.
const patience = 2 * time.Minute

// tickets returns the names of the tickets on the page.
func (b *buyer) tickets() (names []string) {
	for _, t := range regexp.MustCompile(`<small>([0-9A-Z]{26}-\d+)</small>`).FindAllStringSubmatch(b.page, -1) {
		names = append(names, t[1])
	}
	return names
}

func (s *street) mail(t *testing.T, to, subject string) *fakesmtp.Mail {
	t.Helper()
	var found *fakesmtp.Mail
	poll.Until(t, func() error {
		for _, m := range s.box.Mails() {
			if m.To == to && strings.HasPrefix(m.Subject, subject) {
				found = m
				return nil
			}
		}
		return fmt.Errorf("no mail to %s about %q came", to, subject)
	})
	return found
}

func who(name string) url.Values { return url.Values{"name": {name}, "mail": {name + "@buyer.test"}} }

// choose ends in the cart, with some places at an event.
func (b *buyer) choose(s *street, quantity string) *buyer {
	b.t.Helper()
	b.get(s.shop).get(b.link("/e/" + shoptest.Event))
	return b.send("quantity", url.Values{"quantity": {quantity}}).sees("Your cart")
}

// pay goes from the cart to the tickets.
func (b *buyer) pay(name string) *buyer {
	b.t.Helper()
	b.sees("Your cart").send("checkout", who(name))
	return b.send("card", url.Values{"card": {fakestripe.Good}}).sees("Your tickets")
}

func (b *buyer) buy(s *street, name, quantity string) *buyer {
	b.t.Helper()
	return b.choose(s, quantity).pay(name)
}

func TestABuyersEvening(t *testing.T) {
	s := open(t)
	anna := newBuyer(t).buy(s, "anna", "3")
	order := anna.at.String()
	if n := len(anna.tickets()); n != 3 {
		t.Fatalf("%d tickets", n)
	}
	m := s.mail(t, "anna@buyer.test", "Your tickets for Opening night")
	isPDF := len(m.Files) > 0 && bytes.HasPrefix(m.Files[0].Content, []byte("%PDF"))
	if !isPDF || !strings.Contains(m.Text, anna.at.Path[:len("/o/ABCDEFGH")]) {
		t.Errorf("%+v", m)
	}

	t.Run("returns a ticket", func(t *testing.T) {
		anna.t = t
		anna.send("Return for a refund", url.Values{}).sees("Please select at least one")
		var sending sync.WaitGroup
		var taken atomic.Int32
		form := url.Values{"ticket": anna.tickets()[:1]}
		for range 4 { // somebody is impatient
			sending.Go(func() {
				// The shop waits this long for an order that is being changed, and only then asks to try again.
				const busyLimit = 20 * time.Second
				began := time.Now()
				got := anna.status(anna.http.PostForm(order+"/return", form))
				if took := time.Since(began); got == http.StatusOK {
					taken.Add(1)
				} else if got != http.StatusConflict || took < busyLimit {
					t.Errorf("status %d after %v", got, took)
				}
			})
		}
		sending.Wait()
		anna.get(order).sees("refunding CHF\u00a050.00 to your original payment method")
		if n := len(anna.tickets()); n != 2 {
			t.Errorf("%d tickets are left", n)
		}
		s.mail(t, "anna@buyer.test", "Tickets returned: Opening night")
		if money := s.bank.Books()[anna.cartID()]; taken.Load() == 0 || money.Refunded != 5000 {
			t.Errorf("%d returns were taken, and the provider has %+v", taken.Load(), money)
		}
	})
	t.Run("passes one on", func(t *testing.T) {
		anna.t = t
		offered := anna.tickets()[0]
		offer := anna.send("Create a link", url.Values{"ticket": {offered}}).link("/take/")
		anna.get(anna.link("/language/de")).get(anna.link("/language/en")).sees("Your tickets")
		ben := newBuyer(t).get(offer).send("Accept the tickets", who("ben")).sees("Your tickets")
		if got := ben.tickets(); len(got) != 1 || got[0] == offered {
			t.Errorf("the new owner has %v, the old one had %s", got, offered)
		}
		newBuyer(t).get(offer).sees("no longer available")
		anna.get(order).sees("Your tickets")
		if got := anna.tickets(); len(got) != 1 || got[0] == offered {
			t.Errorf("the old owner still has %v", got)
		}
	})
	t.Run("comes by car", func(t *testing.T) {
		dora := newBuyer(t).choose(s, "2")
		cart := dora.at.String()
		other := url.Values{"event": {shoptest.Event}, "area": {"A"}, "quantity": {"1"}}
		if got := dora.status(dora.http.PostForm(cart+"/add", other)); got != http.StatusNotFound {
			t.Errorf("what is not offered: %d", got)
		}
		before := *dora.sees(">Add<")
		for _, tab := range []*buyer{&before, dora} { // a double click adds it once
			tab.send(">Add<", url.Values{}).sees("CHF\u00a0115.00")
		}
		dora.send("Remove: tour:parking", url.Values{}).sees("CHF\u00a0100.00")
		dora.send(">Add<", url.Values{"quantity": {"1"}}).sees("CHF\u00a0115.00").pay("dora").sees("<dd>Parking</dd>")
		if got := dora.tickets(); len(got) != 3 {
			t.Errorf("%v", got)
		}
		dora.exchanges("").send("quantity", url.Values{"quantity": {"1"}}).confirms("dora")
		dora.get(cart).sees("to your original payment method").lacks("Exchange tickets") // only an extra is left
		if got := dora.tickets(); len(got) != 1 || !strings.Contains(dora.page, "tour:parking") {
			t.Errorf("after the seats were exchanged there are %v", got)
		}
	})
	t.Run("takes other places", func(t *testing.T) {
		carla := newBuyer(t).buy(s, "carla", "2")
		had := carla.at.String()
		carla.exchanges("").send("quantity", url.Values{"quantity": {"1"}}).confirms("carla")
		carla.get(had).sees("no longer has any valid tickets")
	})
	t.Run("corrects the address", func(t *testing.T) {
		carl := newBuyer(t).choose(s, "1")
		cart := *carl
		for _, address := range []string{"a..b@buyer.test", "x@", "a@x,b@y", "a@buyer.test\r\nBcc: b@y"} {
			carl.send("checkout", url.Values{"name": {"carl"}, "mail": {address}})
			if !strings.HasPrefix(carl.at.RawQuery, "note=mail") || !strings.Contains(carl.page, `class="error" role="alert"`) {
				t.Errorf("%q leads to %s: %s", address, carl.at, carl.page)
			}
		}
		carl.send("checkout", who("typo"))
		cart.pay("carl")
		s.mail(t, "carl@buyer.test", "Your tickets")
	})
	t.Run("is inside already", func(t *testing.T) {
		fay := newBuyer(t).buy(s, "fay", "1")
		scan := client.Scan{Gate: "N1", Override: true}
		if _, err := s.core.CheckIn(t.Context(), shoptest.Event, fay.tickets()[0], scan); err != nil {
			t.Fatal(err)
		}
		fay.send("Return for a refund", url.Values{"ticket": fay.tickets()}).sees("scanned at the entrance cannot be returned")
		fay.sees("have been used cannot be passed on")
	})
	t.Run("hears of another date", func(t *testing.T) {
		later := time.Now().AddDate(0, 2, 0)
		if _, err := s.core.PatchEvent(t.Context(), shoptest.Event, client.Settings{StartsAt: &later}); err != nil {
			t.Fatal(err)
		}
		if m := s.mail(t, "anna@buyer.test", "New date for Opening night"); len(m.Files) != 3 {
			t.Errorf("%d files came with it", len(m.Files))
		}
	})
	t.Run("asks for too many", func(t *testing.T) {
		gil := newBuyer(t).get(s.shop)
		gil.get(gil.link("/e/" + shoptest.Event))
		before := *gil
		gil.send("quantity", url.Values{"quantity": {"99"}}).sees("check the number of tickets")
		before.send("quantity", url.Values{"quantity": {"2"}}).sees("Your cart") // after going back
	})
	t.Run("has two tabs", func(t *testing.T) {
		eva := newBuyer(t).get(s.shop)
		eva.get(eva.link("/e/" + shoptest.Event))
		second, third := *eva, *eva
		eva.send("quantity", url.Values{"quantity": {"1"}}).sees("Your cart")
		second.send("quantity", url.Values{"quantity": {"2"}}).sees("3 tickets").pay("eva")
		third.send("quantity", url.Values{"quantity": {"4"}}).sees("Your second selection was not added")
		if got := third.tickets(); len(got) != 3 {
			t.Errorf("she has %v", got)
		}
	})
	t.Run("comes when it has begun", func(t *testing.T) { comesLate(t, s) })
	t.Run("finds the order by mail", func(t *testing.T) {
		anna.t = t
		anna.get(s.shop+"/orders").send("mail", who("anna"))
		link := regexp.MustCompile(`http\S+/orders/\S+`).FindString(s.mail(t, "anna@buyer.test", "Your orders").Text)
		anna.get(link).get(anna.link("/o/")).sees("Your tickets")
	})
}

// comesLate checks an event's start: a buyer who has a cart can still pay. Then another buyer arrives.
func comesLate(t *testing.T, s *street) {
	late := s.shop + "/e/parade"
	settings := client.Settings{Chart: "hall", Currency: "CHF", Prices: map[string]int64{"1": 5000}, State: "on_sale"}
	if _, err := s.core.PutEvent(t.Context(), "parade", settings); err != nil {
		t.Fatal(err)
	}
	ida := newBuyer(t).get(late)
	jan := *ida
	ida.send("quantity", url.Values{"quantity": {"1"}}).sees("Your cart")
	begun := time.Now().Add(-time.Minute)
	if _, err := s.core.PatchEvent(t.Context(), "parade", client.Settings{StartsAt: &begun}); err != nil {
		t.Fatal(err)
	}
	newBuyer(t).get(late).sees("Sales have closed")
	newBuyer(t).get(s.shop).sees("Sales have closed")
	jan.send("quantity", url.Values{"quantity": {"1"}}).sees("Sales have closed")
	ida.pay("ida")
}

// Forged requests must not sell, return or read anything.
func TestForgedRequestsGetNothing(t *testing.T) {
	s := open(t)
	b := newBuyer(t).buy(s, "anna", "1")
	id, _, _ := strings.Cut(strings.TrimPrefix(b.at.Path, "/o/"), ".")
	newBuyer(t).isRefused(s.shop+"/e/"+shoptest.Event, url.Values{"id": {id}}, http.StatusNotFound, "") // begins it again
	for name, c := range map[string]struct {
		method, path, origin string
		want                 int
	}{
		"the id alone opens nothing":         {"GET", "/o/" + id, "", http.StatusNotFound},
		"nor does another signature":         {"GET", "/o/" + id + ".AAAAAAAAAAAAAAAAAAAAAA", "", http.StatusNotFound},
		"a page of another site is refused":  {"POST", b.at.Path + "/return", "https://evil.example", http.StatusForbidden},
		"a webhook needs its signature":      {"POST", "/webhooks/payment", "", http.StatusBadRequest},
		"the core's other routes are hidden": {"GET", "/v1/events/" + shoptest.Event + "/orders", "", http.StatusNotFound},
		"nor can a waiting room be changed":  {"POST", "/v1/events/" + shoptest.Event + "/room/pause", "", http.StatusNotFound},
		"languages lead to no other site":    {"GET", "/language/de?to=//evil.example", "", http.StatusSeeOther},
		"nor do they with a tab between":     {"GET", "/language/de?to=/%09/evil.example", "", http.StatusSeeOther},
	} {
		r, err := http.NewRequestWithContext(t.Context(), c.method, s.shop+c.path, nil)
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
