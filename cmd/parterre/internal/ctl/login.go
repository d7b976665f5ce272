package ctl

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/oauth2"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/internal/httpserver"
	"github.com/parterre/parterre/internal/redirect"
)

// This file has `parterre login` and `logout`. A person signs in with an OpenID Connect provider, in a local browser or
// on another device. The tokens are stored as a session, which later commands use in place of an API key.

// login holds the settings of `parterre login`, which signs a person in with an OpenID Connect provider.
type login struct {
	session
	std     cli.Streams
	device  bool
	port    uint16
	timeout time.Duration
}

func newLogin(std cli.Streams) *cobra.Command {
	l := &login{std: std}
	cmd := &cobra.Command{
		Use:   "login",
		Short: "Sign in with the provider that the nodes were given by --oidc-issuer",
		Long: "Sign in with the provider that the nodes were given by --oidc-issuer. Commands that ask nodes then do so in your\n" +
			"name, unless they have an API key. Flags that you omit keep their values from the last login.\n" +
			"Scopes and acr are kept only for the same issuer, and the client secret only for the same client there.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return l.run(cmd) },
	}

	f := cmd.Flags()
	f.StringVar(&l.Issuer, "issuer", "", "the provider's address, as the nodes' --oidc-issuer")
	f.StringVar(&l.Client, "client", "", "Parterre's client ID at the provider, as the nodes' --oidc-audience")
	f.StringVar(&l.ClientSecret, "client-secret", "", "client secret, which some providers require even of public clients")
	f.StringSliceVar(&l.Scopes, "scopes", []string{"email"}, "scopes to request besides your identity")
	f.StringVar(&l.ACR, "acr", "", "authentication level to request, as required by the nodes' --oidc-acr")
	f.BoolVar(&l.device, "device", false, "use the browser of another device, with a code")
	f.Uint16Var(&l.port, "port", 0, "port of 127.0.0.1 to which the provider sends the browser back (default: any)")
	f.DurationVar(&l.timeout, "timeout", 5*time.Minute, "give up after this long")
	return cmd
}

func (l *login) run(cmd *cobra.Command) error {
	if last, err := readSession(); err == nil {
		l.keepOmitted(cmd.Flags(), last)
	}

	if l.Client == "" {
		return node.FlagError("client", "missing: the client ID that the provider has for Parterre")
	}
	if err := node.CheckIssuer(l.Issuer); err != nil {
		return node.FlagError("issuer", "%w", err)
	}

	ctx, cancel := context.WithTimeout(cmd.Context(), l.timeout)
	defer cancel()
	name, err := l.signIn(ctx)
	if err != nil {
		return cli.Fail(cli.ExitFailure, fmt.Errorf("you are not signed in: %w", err))
	}
	fmt.Fprintf(l.std.Err, "You are signed in as %s.\n", name)
	return nil
}

// keepOmitted takes the values of omitted flags from the last login. It takes no tokens.
func (l *login) keepOmitted(f *pflag.FlagSet, last *session) {
	if !f.Changed("issuer") {
		l.Issuer = last.Issuer
	}
	if !f.Changed("client") {
		l.Client = last.Client
	}

	// Another provider may refuse the scopes and the acr of the former one.
	if l.Issuer != last.Issuer {
		return
	}
	if !f.Changed("scopes") {
		l.Scopes = last.Scopes
	}
	if !f.Changed("acr") {
		l.ACR = last.ACR
	}

	// A secret belongs to one client of one provider, and must not be sent in another's name.
	if !f.Changed("client-secret") && l.Client == last.Client {
		l.ClientSecret = last.ClientSecret
	}
}

// signIn gets the tokens and stores the session. It returns the user's e-mail address, or else the user's ID at the
// provider.
func (l *login) signIn(ctx context.Context) (name string, err error) {
	provider, config, err := l.provider(ctx)
	if err != nil {
		return "", err
	}

	ask := l.askBrowser
	if l.device {
		ask = l.askDevice
	}
	answer, err := ask(forTokens(ctx), config)
	if err != nil {
		return "", err
	}

	token, err := l.take(ctx, provider, answer)
	if err != nil {
		return "", err
	}
	if err := l.write(); err != nil {
		return "", err
	}

	var claims struct{ Email string }
	if err := token.Claims(&claims); err == nil && claims.Email != "" {
		return claims.Email, nil
	}
	return token.Subject, nil
}

// options returns the extra parameters of a sign-in. The acr (authentication context class reference) asks the provider
// for a level of authentication, such as one with a second factor.
func (l *login) options() []oauth2.AuthCodeOption {
	if l.ACR == "" {
		return nil
	}
	return []oauth2.AuthCodeOption{oauth2.SetAuthURLParam("acr_values", l.ACR)}
}

// askDevice signs in with a code that the user enters on another device.
func (l *login) askDevice(ctx context.Context, config *oauth2.Config) (*oauth2.Token, error) {
	device, err := config.DeviceAuth(ctx, l.options()...)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(l.std.Err, "Open %s on any device and enter the code %s\n", device.VerificationURI, device.UserCode)
	return config.DeviceAccessToken(ctx, device)
}

// askBrowser waits until the provider redirects a local browser back with a code. A stolen code is useless without the
// verifier (PKCE).
func (l *login) askBrowser(ctx context.Context, config *oauth2.Config) (*oauth2.Token, error) {
	listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", l.port))
	if err != nil {
		return nil, err
	}

	config.RedirectURL = "http://" + listener.Addr().String() + "/callback"
	state := rand.Text()
	answers := make(chan url.Values, 1)
	server := httpserver.Start(listener, httpserver.New(callback(state, answers)), httpserver.Options{Name: "login"})
	defer server.Shutdown(ctx)

	verifier := oauth2.GenerateVerifier()
	page := config.AuthCodeURL(state, append(l.options(), oauth2.S256ChallengeOption(verifier))...)
	fmt.Fprintf(l.std.Err, "Open this page to sign in:\n\n  %s\n\n", page)

	select {
	case answer := <-answers:
		if problem := answer.Get("error"); problem != "" {
			return nil, fmt.Errorf("the provider says %s: %s", problem, answer.Get("error_description"))
		}
		return config.Exchange(ctx, answer.Get("code"), oauth2.VerifierOption(verifier))
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// callback returns a handler that accepts the single redirect with the given state.
func callback(state string, answers chan<- url.Values) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /callback", func(w http.ResponseWriter, r *http.Request) {
		answer := r.URL.Query()
		if answer.Get("state") != state {
			http.Error(w, "This page belongs to another sign-in.", http.StatusBadRequest)
			return
		}

		select {
		case answers <- answer:
		default: // only the first redirect counts
		}
		_, _ = w.Write([]byte("Go back to your terminal. You can close this page.\n"))
	})
	return mux
}

func newLogout(std cli.Streams) *cobra.Command {
	return &cobra.Command{
		Use: "logout", Short: "Delete the session that login stored", Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error { return cli.Fail(cli.ExitFailure, removeSession()) },
	}
}

// provider discovers the provider's endpoints.
func (s *session) provider(ctx context.Context) (*oidc.Provider, *oauth2.Config, error) {
	provider, err := oidc.NewProvider(ctx, s.Issuer)
	if err != nil {
		return nil, nil, err
	}

	var supported struct {
		Scopes []string `json:"scopes_supported"`
	}
	_ = provider.Claims(&supported) // the list is optional

	config := &oauth2.Config{
		ClientID: s.Client, ClientSecret: s.ClientSecret, Endpoint: provider.Endpoint(),
		Scopes: append([]string{oidc.ScopeOpenID}, s.Scopes...),
	}
	// The library would find out how to send the client's ID by trying one way and then another. But a code works only
	// once, so a client without a secret names the way.
	if s.ClientSecret == "" {
		config.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	}
	if slices.Contains(supported.Scopes, oidc.ScopeOfflineAccess) { // asks for a refresh token
		config.Scopes = append(config.Scopes, oidc.ScopeOfflineAccess)
	}
	return provider, config, nil
}

// forTokens returns a context whose HTTP client restricts redirects (see redirect.Within), so that the client's secret,
// codes and refresh tokens go to the token endpoint only.
func forTokens(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, redirect.Within(http.DefaultClient))
}

// take verifies the provider's ID token, and stores the tokens in the session.
func (s *session) take(ctx context.Context, provider *oidc.Provider, answer *oauth2.Token) (*oidc.IDToken, error) {
	text, _ := answer.Extra("id_token").(string)
	if text == "" {
		return nil, errors.New("the provider gave no ID token")
	}
	token, err := provider.Verifier(&oidc.Config{ClientID: s.Client}).Verify(ctx, text)
	if err != nil {
		return nil, err
	}

	s.IDToken = text
	s.ExpiresAt = token.Expiry
	if answer.RefreshToken != "" { // a renewal need not bring a new refresh token
		s.RefreshToken = answer.RefreshToken
	}
	return token, nil
}
