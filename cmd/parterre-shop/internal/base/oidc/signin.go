// Package oidc signs people in with an organiser's OpenID Connect provider, by the authorization code flow with PKCE
// (RFC 7636).
package oidc

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/cookies"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/internal/redirect"
)

// Provider signs people in.
type Provider struct {
	Issuer         string // its address, as its tokens name it
	Client, Secret string // what it knows this program by
	Callback       string // address to which it sends browsers back
	Keys           *store.Keys

	found atomic.Pointer[oidc.Provider]
}

// Token says who has signed in.
type Token struct {
	ID        string    `json:"id"` // as the provider signed it
	Refresh   string    `json:"refresh,omitempty"`
	ExpiresAt time.Time `json:"expires_at,omitzero"`
	// ProvedAt is when the provider last asked the person for a password or another proof; zero = that is unknown.
	ProvedAt time.Time `json:"proved_at,omitzero"`
	// Claims are the token's claims. They are set only right after a sign-in.
	Claims json.RawMessage `json:"-"`
}

const (
	timeLimit = 8 * time.Second // for the provider
	clockSkew = time.Minute     // that the provider's clock may differ
)

// pending is the sealed state that a browser keeps during a sign-in.
type pending struct {
	State, Verifier, Nonce, Back string
	AsksForProof                 bool
}

// ErrOther says that an answer of the provider does not belong to this browser, or came too late.
var ErrOther = errors.New("signin: this is not the answer to a sign-in that began here")

// Begin sends a browser to the provider. back is where it goes afterwards.
func (p *Provider) Begin(w http.ResponseWriter, r *http.Request, back string) error {
	config, _, err := p.config(r.Context())
	if err != nil {
		return err
	}
	asksForProof := len(r.CookiesNamed(cookies.SignedOut.Name)) > 0
	began := pending{rand.Text(), oauth2.GenerateVerifier(), rand.Text(), back, asksForProof}
	text, err := json.Marshal(began)
	if err != nil {
		return err
	}
	sealed := base64.RawURLEncoding.EncodeToString(p.Keys.Seal(string(text), cookies.SignIn.Name, p.Client))
	http.SetCookie(w, cookies.SignIn.New(sealed, p.Callback))
	options := []oauth2.AuthCodeOption{oauth2.S256ChallengeOption(began.Verifier), oidc.Nonce(began.Nonce)}
	if asksForProof {
		options = append(options, oauth2.SetAuthURLParam("prompt", "login"))
	}
	http.Redirect(w, r, config.AuthCodeURL(began.State, options...), http.StatusSeeOther)
	return nil
}

// Finish reads the provider's answer, with which a browser comes back.
func (p *Provider) Finish(w http.ResponseWriter, r *http.Request) (token *Token, back string, err error) {
	began, err := p.began(r)
	if err != nil {
		return nil, "", err
	}
	http.SetCookie(w, cookies.SignIn.New("", p.Callback))
	if problem := r.FormValue("error"); problem != "" {
		return nil, "", errors.New("signin: the provider says " + problem + " " + r.FormValue("error_description"))
	}
	ctx, cancel := context.WithTimeout(r.Context(), timeLimit)
	defer cancel()
	config, provider, err := p.config(ctx)
	if err != nil {
		return nil, "", err
	}
	answer, err := config.Exchange(forTokens(ctx), r.FormValue("code"), oauth2.VerifierOption(began.Verifier))
	if err != nil {
		return nil, "", err
	}
	token, err = p.read(ctx, provider, answer, began.Nonce)
	if err == nil {
		http.SetCookie(w, cookies.SignedOut.New("", p.Callback))
		token.ProvedAt = began.provedAt(token)
	}
	return token, began.Back, err
}

// provedAt returns a token's auth_time. A provider that sends none is trusted to have obeyed the prompt.
func (began *pending) provedAt(token *Token) time.Time {
	var says struct {
		Seconds float64 `json:"auth_time"`
	}
	switch err := json.Unmarshal(token.Claims, &says); {
	case err == nil && says.Seconds > 0:
		return time.Unix(int64(says.Seconds), 0)
	case began.AsksForProof:
		return time.Now()
	}
	return time.Time{}
}

// AskAgain makes the provider ask the next person at this browser for a password, although its own session may go on
// (OpenID Connect Core, 3.1.2.1).
func (p *Provider) AskAgain(w http.ResponseWriter) {
	http.SetCookie(w, cookies.SignedOut.New("1", p.Callback))
}

// Leave works like AskAgain, and returns the provider's page that ends its session (RP-Initiated Logout, 2); "" =
// it has none, or does not answer.
func (p *Provider) Leave(w http.ResponseWriter, r *http.Request, token *Token) (page string) {
	p.AskAgain(w)
	var says struct {
		Page string `json:"end_session_endpoint"`
	}
	_, provider, err := p.config(r.Context())
	if err != nil || provider.Claims(&says) != nil {
		return ""
	}
	to, err := url.Parse(says.Page)
	if err != nil || to.Host == "" {
		return ""
	}
	query := to.Query()
	query.Set("id_token_hint", token.ID)
	query.Set("client_id", p.Client)
	to.RawQuery = query.Encode()
	return to.String()
}

func (p *Provider) began(r *http.Request) (*pending, error) {
	c, err := r.Cookie(cookies.SignIn.Name)
	if err != nil {
		return nil, ErrOther
	}
	sealed, err := base64.RawURLEncoding.DecodeString(c.Value)
	if err != nil {
		return nil, ErrOther
	}
	text, err := p.Keys.Unseal(sealed, cookies.SignIn.Name, p.Client)
	if err != nil {
		return nil, ErrOther
	}
	began := &pending{}
	if err := json.Unmarshal([]byte(text), began); err != nil || began.State != r.FormValue("state") {
		return nil, ErrOther
	}
	return began, nil
}

// Renew exchanges a token that expires for a new one. The provider may send no ID token (OpenID Connect Core, 12.2): the
// old one is returned then, with the new refresh token, since providers take a second use of the old one for theft.
// If the provider sends no new refresh token, package oauth2 keeps the old one.
func (p *Provider) Renew(ctx context.Context, old *Token) (*Token, error) {
	ctx, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	config, provider, err := p.config(ctx)
	if err != nil {
		return nil, err
	}
	answer, err := config.TokenSource(forTokens(ctx), &oauth2.Token{RefreshToken: old.Refresh}).Token()
	if err != nil {
		return nil, err
	}
	if renewed, err := p.read(ctx, provider, answer, ""); err == nil { // a renewed token need not repeat the nonce
		return renewed, nil
	}
	return &Token{ID: old.ID, Refresh: answer.RefreshToken, ExpiresAt: old.ExpiresAt}, nil
}

// forTokens returns a context in which the client's secret, codes and refresh tokens go to the token endpoint only.
func forTokens(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, redirect.Within(http.DefaultClient))
}

func (p *Provider) read(ctx context.Context, by *oidc.Provider, answer *oauth2.Token, nonce string) (*Token, error) {
	text, _ := answer.Extra("id_token").(string)
	behind := func() time.Time { return time.Now().Add(-clockSkew) }
	id, err := by.Verifier(&oidc.Config{ClientID: p.Client, Now: behind}).Verify(ctx, text)
	if err != nil {
		return nil, err
	}
	if nonce != "" && id.Nonce != nonce {
		return nil, ErrOther
	}
	t := &Token{ID: text, Refresh: answer.RefreshToken, ExpiresAt: id.Expiry}
	return t, id.Claims(&t.Claims)
}

// ErrClient says that the provider refuses the client's ID or secret.
var ErrClient = errors.New("the provider does not know this client and secret")

// Check asks the provider where people sign in, and redeems a code that does not exist. It returns [ErrClient] if the
// provider refuses the client, and not the code (RFC 6749, 5.2). It signs nobody in.
func (p *Provider) Check(ctx context.Context, callback string) error {
	config, _, err := p.config(ctx)
	if err != nil {
		return err
	}
	config.RedirectURL = callback
	for _, style := range []oauth2.AuthStyle{oauth2.AuthStyleInHeader, oauth2.AuthStyleInParams} { // as a sign-in does
		config.Endpoint.AuthStyle = style
		_, err := config.Exchange(ctx, rand.Text(), oauth2.VerifierOption(oauth2.GenerateVerifier()))
		refusal, isRefusal := errors.AsType[*oauth2.RetrieveError](err)
		if !isRefusal {
			return err
		}
		if refusal.ErrorCode != "invalid_client" {
			return nil
		}
	}
	return ErrClient
}

// config asks the provider where people sign in, until it has answered once. No request waits for another one's try.
func (p *Provider) config(ctx context.Context) (_ *oauth2.Config, found *oidc.Provider, err error) {
	found = p.found.Load()
	if found == nil {
		// Its signing keys are asked for later, when this request has ended.
		ctx = oidc.ClientContext(context.WithoutCancel(ctx), &http.Client{Timeout: timeLimit})
		if found, err = oidc.NewProvider(ctx, p.Issuer); err != nil {
			return nil, nil, err
		}
		p.found.Store(found)
	}
	return &oauth2.Config{
		ClientID: p.Client, ClientSecret: p.Secret, RedirectURL: p.Callback, Endpoint: found.Endpoint(),
		Scopes: []string{oidc.ScopeOpenID, "email", "profile", oidc.ScopeOfflineAccess},
	}, found, nil
}
