package app

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/certificate"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/httpserver"
)

const (
	// connectionsPerAddress has room for a company or a mobile network, which share one address.
	connectionsPerAddress = 4096
	// redirectParts: the plain port gets one of so many parts of the connections.
	redirectParts = 16
)

// AuthorityFlags name the authority that issues the shop's certificate.
type AuthorityFlags struct{ Directory, CA string }

// Define adds the flags to a set.
func (a *AuthorityFlags) Define(f *pflag.FlagSet) {
	f.StringVar(&a.Directory, "acme-directory", certificate.LetsEncrypt,
		"directory URL of the ACME authority that issues the shop's certificate. By using the authority, you accept "+
			"its terms.")
	f.StringVar(&a.CA, "acme-ca", "",
		"root certificate with which the shop verifies the server of --acme-directory (PEM; default: the roots that "+
			"this machine trusts)")
}

// Read returns the authority's directory, and the roots that are trusted for it.
func (a *AuthorityFlags) Read() (*url.URL, *tls.Config, error) {
	directory, err := certificate.ReadDirectory(a.Directory)
	if err != nil {
		return nil, nil, fmt.Errorf("--acme-directory: %w", err)
	}
	trusted, err := cli.Trusted(a.CA)
	if err != nil {
		return nil, nil, errors.New("--acme-ca" + strings.TrimPrefix(err.Error(), "--ca"))
	}
	return directory, trusted, nil
}

// HTTPSFlags say whether the shop encrypts its connections itself.
type HTTPSFlags struct {
	mode, address, redirect string
	authority               AuthorityFlags
	keeper                  *certificate.Keeper // nil = a proxy encrypts
}

// Define adds the flags to a set.
func (h *HTTPSFlags) Define(f *pflag.FlagSet) {
	f.StringVar(&h.mode, "https", "off",
		"auto (the shop gets and renews a certificate for --url, and serves HTTPS without a proxy) or off (the shop "+
			"serves plain HTTP at --http)")
	f.StringVar(&h.address, "https-address", ":443",
		"with --https auto: address at which the shop serves HTTPS, in place of --http")
	f.StringVar(&h.redirect, "https-redirect", ":80",
		"with --https auto: address at which the shop redirects plain HTTP to HTTPS")
	h.authority.Define(f)
}

// prepareHTTPS checks the flags of --https auto. It calls nobody and writes nothing.
func (c *Config) prepareHTTPS() error {
	switch strings.ToLower(c.HTTPS.mode) {
	case "", "off":
		return nil
	case "auto":
	default:
		return fmt.Errorf("--https: %q is neither auto nor off", c.HTTPS.mode)
	}
	if c.AddressHeader != "" {
		return errors.New("--address-header: leave it out with --https auto, where any customer could set that header")
	}
	if len(c.TrustedProxies) > 0 {
		return errors.New("--trusted-proxies: leave it out with --https auto, which is for a shop without a proxy")
	}
	host, err := certificate.HostOf(c.URL)
	if err != nil {
		return fmt.Errorf("--url: %w", err)
	}
	directory, trusted, err := c.HTTPS.authority.Read()
	if err != nil {
		return err
	}
	c.HTTPS.keeper = certificate.New(host, certificate.FolderBeside(c.Keys), directory, trusted, c.Log)
	c.Listen = c.HTTPS.address
	return nil
}

// encrypt makes the server of the pages speak HTTPS, and starts the plain port. The caller closes that.
func (c *Config) encrypt(ctx context.Context, pages *http.Server, o *httpserver.Options) (*httpserver.Server, error) {
	listener, err := net.Listen("tcp", c.HTTPS.redirect)
	if err != nil {
		return nil, fmt.Errorf("--https-redirect: %w", err)
	}
	keeper, plain := c.HTTPS.keeper, *o
	plain.Name, plain.Connections = "redirect", max(o.Connections/redirectParts, 2)
	o.Connections -= plain.Connections
	o.TLS, o.PerAddress = keeper.TLS(), min(o.Connections/2, connectionsPerAddress)
	pages.Handler = withoutProxy(httpserver.Inner(pages.Handler))
	pages.Protocols = new(http.Protocols)
	pages.Protocols.SetHTTP1(true) // the timeouts and the budget of files count one request a connection
	if o.Registerer != nil {
		o.Registerer.MustRegister(keeper.Expiry())
	}
	redirect := httpserver.New(keeper.Redirect(strings.TrimRight(c.URL, "/")))
	redirect.SetKeepAlivesEnabled(false)
	guard.Task(c.Log, "watching the certificate").Go(func() { keeper.Watch(ctx) })
	return httpserver.Start(listener, redirect, plain), nil
}

// withoutProxy does a proxy's work: it removes the addresses that a client claims, and demands HTTPS.
func withoutProxy(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("X-Real-IP")
		r.Header.Del("X-Forwarded-For")
		r.Header.Del("Forwarded")
		w.Header().Set("Strict-Transport-Security", "max-age=31536000")
		next.ServeHTTP(w, r)
	})
}
