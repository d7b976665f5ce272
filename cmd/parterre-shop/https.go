package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/certificate"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/httpserver"
)

const (
	// ownAddressHeader carries the connection's address to the pages when no proxy is in front.
	ownAddressHeader = "X-Real-IP"
	// connectionsPerAddress has room for a company or a mobile network, which share one address.
	connectionsPerAddress = 4096
	// redirectParts: the plain port gets one of so many parts of the connections.
	redirectParts = 16
)

// authorityFlags name the authority that issues the shop's certificate.
type authorityFlags struct{ directory, ca string }

func (a *authorityFlags) define(f *pflag.FlagSet) {
	f.StringVar(&a.directory, "acme-directory", certificate.LetsEncrypt,
		"ACME authority that issues the shop's certificate; by using it you accept its terms")
	f.StringVar(&a.ca, "acme-ca", "",
		"root that signed the certificate of --acme-directory itself (PEM; default: those of this machine)")
}

func (a *authorityFlags) read() (*url.URL, *tls.Config, error) {
	directory, err := certificate.ReadDirectory(a.directory)
	if err != nil {
		return nil, nil, fmt.Errorf("--acme-directory: %w", err)
	}
	trusted, err := cli.Trusted(a.ca)
	if err != nil {
		return nil, nil, errors.New("--acme-ca" + strings.TrimPrefix(err.Error(), "--ca"))
	}
	return directory, trusted, nil
}

// httpsFlags say whether the shop encrypts its connections itself.
type httpsFlags struct {
	mode, address, redirect string
	authority               authorityFlags
	keeper                  *certificate.Keeper // nil = a proxy encrypts
}

func (h *httpsFlags) define(f *pflag.FlagSet) {
	f.StringVar(&h.mode, "https", "off",
		"auto = get and renew a certificate for --url, and serve without a proxy; off = serve at --http")
	f.StringVar(&h.address, "https-address", ":443", "with --https auto: address to serve at, in place of --http")
	f.StringVar(&h.redirect, "https-redirect", ":80", "with --https auto: address at which plain HTTP is redirected")
	h.authority.define(f)
}

// prepareHTTPS checks the flags of --https auto. It calls nobody and writes nothing.
func (c *config) prepareHTTPS() error {
	switch strings.ToLower(c.https.mode) {
	case "", "off":
		return nil
	case "auto":
	default:
		return fmt.Errorf("--https: %q is neither auto nor off", c.https.mode)
	}
	if c.addressHeader != "" {
		return errors.New("--address-header: leave it out with --https auto, where any customer could set that header")
	}
	host, err := certificate.HostOf(c.url)
	if err != nil {
		return fmt.Errorf("--url: %w", err)
	}
	directory, trusted, err := c.https.authority.read()
	if err != nil {
		return err
	}
	c.https.keeper = certificate.New(host, filepath.Join(filepath.Dir(c.keys), "certificates"), directory, trusted, c.log)
	c.listen, c.addressHeader = c.https.address, ownAddressHeader
	return nil
}

// encrypt makes the server of the pages speak HTTPS, and starts the plain port. The caller closes that.
func (c *config) encrypt(ctx context.Context, pages *http.Server, o *httpserver.Options) (*httpserver.Server, error) {
	listener, err := net.Listen("tcp", c.https.redirect)
	if err != nil {
		return nil, fmt.Errorf("--https-redirect: %w", err)
	}
	keeper, plain := c.https.keeper, *o
	plain.Name, plain.Connections = "redirect", max(o.Connections/redirectParts, 2)
	o.Connections -= plain.Connections
	o.TLS, o.PerAddress = keeper.TLS(), min(o.Connections/2, connectionsPerAddress)
	pages.Handler = withoutProxy(httpserver.Inner(pages.Handler))
	pages.Protocols = new(http.Protocols)
	pages.Protocols.SetHTTP1(true) // the timeouts and the budget of files count one request a connection
	if o.Registerer != nil {
		o.Registerer.MustRegister(keeper.Expiry())
	}
	redirect := httpserver.New(keeper.Redirect(strings.TrimRight(c.url, "/")))
	redirect.SetKeepAlivesEnabled(false)
	guard.Task(c.log, "watching the certificate").Go(func() { keeper.Watch(ctx) })
	return httpserver.Start(listener, redirect, plain), nil
}

// withoutProxy does a proxy's work: it replaces the addresses that a client claims with that of its connection.
func withoutProxy(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		address, _, _ := net.SplitHostPort(r.RemoteAddr)
		r.Header.Set(ownAddressHeader, address)
		r.Header.Del("X-Forwarded-For")
		r.Header.Del("Forwarded")
		w.Header().Set("Strict-Transport-Security", "max-age=31536000")
		next.ServeHTTP(w, r)
	})
}
