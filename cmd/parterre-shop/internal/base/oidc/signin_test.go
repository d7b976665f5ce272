package oidc

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
)

// newProvider starts a provider that has a page for signing out, and renews tokens without an ID token.
func newProvider(t *testing.T) *Provider {
	t.Helper()
	keys, err := store.ParseKeys([]byte(store.NewSecret()))
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		at := "http://" + r.Host
		answer := map[string]string{
			"issuer": at, "authorization_endpoint": at + "/auth", "token_endpoint": at + "/token",
			"end_session_endpoint": at + "/logout?realm=a",
		}
		if r.URL.Path == "/token" {
			answer = map[string]string{"access_token": "a", "refresh_token": r.FormValue("refresh_token") + "+1"}
		}
		if r.FormValue("refresh_token") == "lasting" {
			delete(answer, "refresh_token")
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(answer)
	}))
	t.Cleanup(server.Close)
	return &Provider{Issuer: server.URL, Client: "shop", Keys: keys}
}

func TestARenewalWithoutAnIDTokenKeepsTheNewRefreshToken(t *testing.T) {
	renewed, err := newProvider(t).Renew(t.Context(), &Token{ID: "old", Refresh: "r"})
	if err != nil || renewed.ID != "old" || renewed.Refresh != "r+1" {
		t.Errorf("%+v, %v", renewed, err)
	}
}

func TestARenewalWithoutARefreshTokenKeepsTheOldOne(t *testing.T) {
	renewed, err := newProvider(t).Renew(t.Context(), &Token{ID: "old", Refresh: "lasting"})
	if err != nil || renewed.Refresh != "lasting" {
		t.Errorf("%+v, %v", renewed, err)
	}
}

func TestLeavingLeadsToTheProvidersPageForSigningOut(t *testing.T) {
	p := newProvider(t)
	page := p.Leave(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/", nil), &Token{ID: "t"})
	query := url.Values{"client_id": {"shop"}, "id_token_hint": {"t"}, "realm": {"a"}}
	if want := p.Issuer + "/logout?" + query.Encode(); page != want {
		t.Errorf("%s, want %s", page, want)
	}
}

func TestARefreshTokenFollowsNoRedirectToAnotherServer(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("another server got the token %q", r.FormValue("refresh_token"))
	}))
	defer other.Close()
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if at := "http://" + r.Host; r.URL.Path != "/token" {
			_ = json.NewEncoder(w).Encode(map[string]string{"issuer": at, "token_endpoint": at + "/token"})
			return
		}
		http.Redirect(w, r, other.URL, http.StatusTemporaryRedirect)
	}))
	defer provider.Close()
	p := &Provider{Issuer: provider.URL, Client: "shop", Secret: "secret"}
	if _, err := p.Renew(t.Context(), &Token{Refresh: "r"}); err == nil {
		t.Error("a redirect counts as a success")
	}
}
