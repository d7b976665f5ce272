package main

import (
	"encoding/pem"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/httpapi/signin"
	"github.com/parterre/parterre/httpapi/signin/signintest"
)

// key makes an API key with some roles.
func (s *street) key(t *testing.T, name string, roles ...string) string {
	t.Helper()
	return s.keyFor(t, name, nil, roles...)
}

// keyFor makes an API key for some events only.
func (s *street) keyFor(t *testing.T, name string, events []string, roles ...string) string {
	t.Helper()
	made, err := s.core.PutKey(t.Context(), name, client.KeySettings{Roles: roles, Events: events})
	if err != nil {
		t.Fatal(err)
	}
	return made.Secret
}

// signIn opens a page for staff, with a key.
func (s *street) signIn(t *testing.T, path, key string) *plainBrowser {
	t.Helper()
	b := s.newBrowser(t)
	b.open(path)
	b.fill("API key", key)
	b.press("Sign in")
	return b
}

func TestStaffMayDoWhatTheClusterAllows(t *testing.T) {
	s := open(t)
	paula := s.signIn(t, "/staff/", s.key(t, "paula", "reader")).sees(shoptest.Event)
	cookies := paula.http.Jar.Cookies(paula.at)
	paula.send("Sign out", url.Values{}).sees("API key")

	t.Run("others see nothing", func(t *testing.T) {
		form := url.Values{"key": {"ptk_abcdefgh_x"}}
		newBuyer(t).isRefused(s.shop+"/staff/sign-in", form, http.StatusUnauthorized, "does not know this key")
	})
	t.Run("nor does whose key was deleted", func(t *testing.T) {
		olga := s.signIn(t, "/staff/", s.key(t, "olga", "planner"))
		if _, err := s.core.DeleteKey(t.Context(), "olga"); err != nil {
			t.Fatal(err)
		}
		olga.isRefused(s.shop+"/staff/new-event", url.Values{}, http.StatusUnauthorized, "not signed in any more")
	})
	t.Run("nor does who has signed out", func(t *testing.T) {
		again := newBuyer(t)
		again.http.Jar.SetCookies(paula.at, cookies)
		again.get(s.shop + "/staff/").sees("API key")
	})
	t.Run("nor does who has a key for other events, where the cluster only warns", func(t *testing.T) {
		other := s.signIn(t, "/staff/", s.keyFor(t, "other", []string{"other:*"}, "planner"))
		if _, err := s.core.SetAccess(t.Context(), "warn"); err != nil {
			t.Fatal(err)
		}
		prices := s.shop + "/staff/events/" + shoptest.Event + "/prices"
		if got := other.status(other.http.Get(prices)); got != http.StatusForbidden {
			t.Errorf("the prices are answered with %d", got)
		}
	})
}

// Nodes may have certificates of an authority of their own. What browsers ask them comes through the shop all the same.
func TestTheSeatMapComesFromNodesWithTheirOwnAuthority(t *testing.T) {
	node, err := url.Parse(shoptest.StartNode(t))
	if err != nil {
		t.Fatal(err)
	}
	front := httptest.NewTLSServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(node) }})
	t.Cleanup(front.Close)
	ca := filepath.Join(t.TempDir(), "ca.pem")
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: front.Certificate().Raw})
	if err := os.WriteFile(ca, text, 0o600); err != nil {
		t.Fatal(err)
	}
	s := openAt(t, front.URL, func(c *config) { c.ca = ca })
	paula := s.signIn(t, "/staff/", s.key(t, "paula", "reader"))
	event := "/v1/events/" + shoptest.Event
	for _, path := range []string{"/seatmap.js", "/staff/events/" + shoptest.Event + "/map/open" + event} {
		if got := paula.status(paula.http.Get(s.shop + path)); got != http.StatusOK {
			t.Errorf("%s: %d", path, got)
		}
	}
}

// The nodes must accept the provider's tokens too, since the nodes decide what a user may do.
func TestStaffSignInWithTheProviderOfTheNodes(t *testing.T) {
	provider := signintest.Start(t)
	var renewals atomic.Int32
	answer, meanwhile := provider.Config.Handler, func() {}
	provider.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/token" {
			renewals.Add(1)
			meanwhile()
		}
		answer.ServeHTTP(w, r)
	})
	provider.Say(time.Second, map[string]any{"roles": []string{"reader"}}) // so that the first token is renewed at once
	verifier := signin.New(signin.Settings{
		Issuer: provider.URL, Audience: "parterre", Logger: slog.New(slog.DiscardHandler),
	})
	go verifier.Run(t.Context())
	s := openAt(t, shoptest.StartNode(t, verifier.Check), func(c *config) {
		c.staff.Issuer, c.staff.Client = provider.URL, "parterre"
	})
	quinn := newBuyer(t).get(s.shop + "/staff/")
	quinn.get(quinn.link("/staff/sign-in/provider")).sees(shoptest.Event).sees("oidc:u-81")
	provider.Say(time.Hour, map[string]any{"roles": []string{"reader"}})
	quinn.get(s.shop + "/staff/").sees(shoptest.Event)
	_, before := provider.Asked()
	quinn.get(s.shop + "/staff/").sees(shoptest.Event)
	if _, after := provider.Asked(); after != before {
		t.Errorf("%d tokens, then %d: a good one was renewed", before, after)
	}

	signIn := func(t *testing.T) *buyer {
		provider.Say(time.Second, map[string]any{"roles": []string{"reader"}})
		b := newBuyer(t).get(s.shop + "/staff/")
		b.get(b.link("/staff/sign-in/provider"))
		provider.Say(time.Hour, map[string]any{"roles": []string{"reader"}})
		return b
	}
	t.Run("pages that are opened at once renew it once", func(t *testing.T) {
		rosa, before := signIn(t), renewals.Load()
		meanwhile = func() { time.Sleep(100 * time.Millisecond) } // so that the others come
		defer func() { meanwhile = func() {} }()
		var pages sync.WaitGroup
		for range 8 {
			pages.Go(func() { rosa.status(rosa.http.Get(s.shop + "/staff/")) })
		}
		pages.Wait()
		if got := renewals.Load() - before; got != 1 {
			t.Errorf("it was renewed %d times", got)
		}
	})
	t.Run("who signs out meanwhile stays out", func(t *testing.T) {
		sam := signIn(t)
		cookies := sam.http.Jar.Cookies(sam.at)
		meanwhile = func() { sam.status(sam.http.PostForm(s.shop+"/staff/sign-out", nil)) }
		sam.status(sam.http.Get(s.shop + "/staff/"))
		meanwhile = func() {}
		again := newBuyer(t)
		again.http.Jar.SetCookies(sam.at, cookies)
		if again.get(s.shop + "/staff/"); !strings.Contains(again.page, "API key") {
			t.Error(again.page)
		}
	})

	t.Run("an answer of another browser is refused", func(t *testing.T) {
		if got := quinn.status(http.Get(s.shop + "/staff/sign-in/back?code=c-1&state=x")); got != http.StatusBadRequest {
			t.Error(got)
		}
	})
}

func TestMembersSeeTheirOrders(t *testing.T) {
	provider := signintest.Start(t)
	log, err := os.Create(filepath.Join(t.TempDir(), "shop.log"))
	succeeds(t, err)
	t.Cleanup(func() { _ = log.Close() })
	s := openAt(t, shoptest.StartNode(t), func(c *config) {
		c.log = slog.New(slog.NewTextHandler(log, nil))
		c.members.Issuer, c.members.Client = provider.URL, "parterre"
	})
	newBuyer(t).buy(s, "mia", "1")
	provider.Say(time.Hour, map[string]any{"email": "mia@buyer.test", "email_verified": true})
	mia := newBuyer(t).get(s.shop + "/orders")
	mia.get(mia.link("/members")).get(mia.link("/o/")).sees("Your tickets")

	provider.Say(time.Hour, map[string]any{"email": "mia@buyer.test"})
	thief := newBuyer(t).get(s.shop + "/members")
	if !strings.Contains(thief.page, "no confirmed email address") {
		t.Error(thief.page)
	}
	if said, _ := os.ReadFile(log.Name()); !strings.Contains(string(said), "email_verified") {
		t.Errorf("the log does not say why: %s", said)
	}
}
