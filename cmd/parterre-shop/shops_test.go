package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/poll"
)

const (
	ball  = "gala:ball"
	pause = 50 * time.Millisecond
)

// colours tell the shops apart. So do their logos.
var colours = map[string]string{"city": "#7c2d12", "gala": "#3730a3"}

// organisers are two shops in one process: the city sells the tour, and the gala its ball.
type organisers struct {
	city, gala *street
	directory  string
}

func openOrganisers(t *testing.T) *organisers {
	t.Helper()
	node := shoptest.StartNode(t)
	api, err := cli.Client("test", []string{node}, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(api.Close)
	name, begins := "Winter ball", time.Now().AddDate(0, 2, 0)
	_, err = api.PutEvent(t.Context(), ball, client.Settings{
		Chart: "hall", Name: &name, StartsAt: &begins, Currency: "CHF", Prices: map[string]int64{"1": 9000}, State: "on_sale",
	})
	if err != nil {
		t.Fatal(err)
	}
	boss, err := api.PutKey(t.Context(), "boss", client.KeySettings{Roles: []string{"operator"}})
	if err != nil {
		t.Fatal(err)
	}
	front, o := listen(t), &organisers{directory: t.TempDir()}
	port := strconv.Itoa(front.Addr().(*net.TCPAddr).Port)
	o.city = o.add(t, node, api.As(boss.Secret), "city", "http://127.0.0.1:"+port, "tour:*")
	o.gala = o.add(t, node, api.As(boss.Secret), "gala", "http://localhost:"+port, "gala:*")
	o.write(t, "broken", map[string]any{"url": "http://broken.test", "returns": "soon"})
	several := &shops{directory: o.directory, pauses: pauses.Short(), log: slog.New(slog.DiscardHandler)}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- several.run(ctx, &config{listener: front}) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	o.city.opens(t)
	o.gala.opens(t)
	return o
}

func (s *street) opens(t *testing.T) {
	t.Helper()
	poll.Until(t, func() error {
		return poll.Expect(newBuyer(t).status(http.Get(s.shop)) == http.StatusOK, "%s does not open", s.shop)
	})
}

// add writes the settings of a shop, with a payment provider and a mail server of its own.
func (o *organisers) add(t *testing.T, node string, boss *client.Client, name, address, events string) *street {
	t.Helper()
	s := &street{shop: address, bank: fakestripe.New(), box: &fakesmtp.Mailbox{}, node: node, core: boss}
	provider := httptest.NewServer(s.bank)
	t.Cleanup(provider.Close)
	mails := listen(t)
	go s.box.Serve(mails)
	s.bank.Webhook, s.bank.WebhookSecret = address+"/webhooks/payment", "whsec_"+name
	settings := map[string]any{
		"url": address, "name": "The " + name, "endpoints": node, "time-zone": "UTC", "stripe": provider.URL,
		"mail-from": name + "@shop.test", "purchases-per-address": 0,
		"colour": colours[name], "logo": o.drawLogo(t, colours[name]),
		cli.KeyVariable: s.keyFor(t, name, []string{events}, "seller"), stripe.KeyVariable: "sk_" + name,
		stripe.WebhookVariable: s.bank.WebhookSecret, mailVariable: "smtp://" + mails.Addr().String(),
	}
	if storetest.OnPostgres() { // otherwise the shop names its own file
		settings["database"] = storetest.Database(t)
	}
	o.write(t, name, settings)
	return s
}

// drawLogo draws a disc.
func (o *organisers) drawLogo(t *testing.T, colour string) (file string) {
	t.Helper()
	file = filepath.Join(o.directory, colour+".svg")
	const disc = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 2"><circle cx="1" cy="1" r="1" fill="%s"/></svg>`
	if err := os.WriteFile(file, fmt.Appendf(nil, disc, colour), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// write writes JSON, which is YAML, too.
func (o *organisers) write(t *testing.T, name string, settings map[string]any) string {
	t.Helper()
	text, err := json.Marshal(settings)
	file := filepath.Join(o.directory, name+".yaml")
	if err == nil {
		err = os.WriteFile(file, text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestOrganisersSeeNothingOfEachOther(t *testing.T) {
	o := openOrganisers(t)
	anna := newBuyer(t).buy(o.city, "anna", "2")
	if m := o.city.mail(t, "anna@buyer.test", "Your tickets"); len(o.gala.box.Mails()) > 0 {
		t.Errorf("the gala's mail server was used, too: %+v", m)
	}
	for _, c := range []struct{ shop, own, other string }{
		{o.city.shop, shoptest.Event, ball}, {o.gala.shop, ball, shoptest.Event},
	} {
		page := newBuyer(t).get(c.shop).page
		if !strings.Contains(page, "/e/"+c.own) || strings.Contains(page, c.other) {
			t.Errorf("%s sells %s", c.shop, page)
		}
		for _, path := range []string{"/e/", "/room/", "/v1/events/"} {
			if got := anna.status(http.Get(c.shop + path + c.other)); got != http.StatusNotFound {
				t.Errorf("%s%s%s: %d", c.shop, path, c.other, got)
			}
		}
	}

	t.Run("links", func(t *testing.T) {
		if got := anna.status(http.Get(o.gala.shop + anna.at.Path)); got != http.StatusNotFound {
			t.Errorf("the city's order is answered with %d", got)
		}
	})
	t.Run("webhooks", func(t *testing.T) {
		for shop, want := range map[string]int{o.city.shop: http.StatusOK, o.gala.shop: http.StatusBadRequest} {
			if got := sendWebhook(t, shop, o.city.bank.WebhookSecret); got != want {
				t.Errorf("%s answers the city's webhook with %d", shop, got)
			}
		}
	})
	t.Run("files", func(t *testing.T) { refusesFiles(t, o.city.shop) })
	t.Run("staff", func(t *testing.T) { o.trySignIn(t) })
	t.Run("the day's work", o.doTheDaysWork)
	t.Run("a mistake closes one shop only", func(t *testing.T) {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, o.city.shop, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = "broken.test"
		if got := anna.status(http.DefaultClient.Do(r)); got != http.StatusServiceUnavailable {
			t.Error(got)
		}
	})
}

func sendWebhook(t *testing.T, shop, secret string) int {
	t.Helper()
	body, at := []byte(`{}`), strconv.FormatInt(time.Now().Unix(), 10)
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, shop+"/webhooks/payment", bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Stripe-Signature", "t="+at+",v1="+stripe.SignWebhook(secret, at, body))
	return newBuyer(t).status(http.DefaultClient.Do(r))
}

// trySignIn reads the city's numbers as its staff. At the gala neither their keys nor their cookies are good.
func (o *organisers) trySignIn(t *testing.T) {
	signIn := func(shop, key string) (*buyer, int) {
		b := newBuyer(t)
		return b, b.status(b.http.PostForm(shop+"/staff/sign-in", url.Values{"key": {key}}))
	}
	keys := map[string]string{
		"the city's": o.city.keyFor(t, "carl", []string{"tour:*"}, "reader"), "a key for all": o.city.key(t, "all", "reader"),
		"a key that may change all halls": o.city.keyFor(t, "paul", []string{"gala:*"}, "planner"),
	}
	for name, key := range keys {
		if _, got := signIn(o.gala.shop, key); got != http.StatusForbidden {
			t.Errorf("the gala answers %s with %d", name, got)
		}
	}
	carl, _ := signIn(o.city.shop, keys["the city's"])
	carl.get(o.city.shop + "/staff/reports/sales").sees("CHF\u00a0100.00")
	gala, err := url.Parse(o.gala.shop + "/staff/")
	if err != nil {
		t.Fatal(err)
	}
	carl.http.Jar.SetCookies(gala, carl.http.Jar.Cookies(carl.at))
	carl.get(gala.String()).sees("API key")
	olga, _ := signIn(o.gala.shop, o.gala.keyFor(t, "olga", []string{"gala:*"}, "reader"))
	olga.get(o.gala.shop + "/staff/reports/sales").sees("nothing to show")
}

func TestShopsShareNothing(t *testing.T) {
	city := &openShop{host: "city", keys: "1", events: []string{"tour:*"}}
	for want, other := range map[string]*openShop{
		"url: ": {host: "city", keys: "2"}, "keys: ": {host: "gala", keys: "1"},
		cli.KeyVariable: {host: "gala", keys: "2", events: []string{"gala:*", "tour:opening"}},
	} {
		for _, err := range []error{city.compare(other), other.compare(city)} {
			if !strings.HasPrefix(fmt.Sprint(err), want) {
				t.Errorf("%v, not %s", err, want)
			}
		}
	}
	if err := city.compare(&openShop{host: "gala", keys: "2", events: []string{"gala:*"}}); err != nil {
		t.Error(err)
	}
}

func TestSettingsOfShopsNameMistakes(t *testing.T) {
	o := &organisers{directory: t.TempDir()}
	for name, value := range map[string]string{
		"returns": "soon", "colour": "", "colours": "#14532d", "http": ":80", "staff-issuer": "https://id.test",
		stripe.KeyVariable: "sk_only",
	} {
		_, err := readShop(o.write(t, "city", map[string]any{name: value}), openFiles{}, slog.New(slog.DiscardHandler))
		if err == nil || !strings.Contains(err.Error(), name) || strings.Contains(err.Error(), "sk_only") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestShopsNeedTheirFiles(t *testing.T) {
	for want, args := range map[string][]string{
		"--name: with --shops":          {"--name", "City"},
		"has no file such as city.yaml": nil,
	} {
		var said bytes.Buffer
		std := cli.Streams{Out: &said, Err: &said}
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "._city.yaml"), nil, 0o600); err != nil { // as macOS leaves it
			t.Fatal(err)
		}
		args = append([]string{"serve", "--shops", dir}, args...)
		code := cli.Run(t.Context(), newRoot(std), args, std)
		if code == cli.ExitOK || !strings.Contains(said.String(), want) {
			t.Errorf("%d: %s", code, said.String())
		}
	}
}
