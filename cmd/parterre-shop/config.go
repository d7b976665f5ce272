package main

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/ballot"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/helpdesk"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/mailer"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/mailaddr"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/oidc"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/formats/pdf"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/office/shopsettings"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/pages/storefront/site"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/analytics"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/httpapi/client"
)

// config is what a shop is made of.
type config struct {
	listen, url, name string
	listener          net.Listener // nil = one at listen
	https             httpsFlags
	files             openFiles
	bodies            *bodyBudgets // nil = the shop is alone in its process
	endpoints         []string
	ca                string // file with the authority of the nodes' certificates; "" = those of this machine
	core              *client.Client
	database, keys    string
	backupDatabase    string
	provider          pay.Provider  // takes new payments; nil = the page Payments decides
	former            pay.Providers // the others whose keys are set
	payments          paymentFlags
	noProviderFees    bool // their fees and payouts are not booked
	mailServer, from  string
	mailWorkers       int    // 0 = the usual number
	texts             string // directory of the organiser's own; "" = none
	look              site.Look
	fonts             *pdf.Fonts
	wallets           site.Wallets
	zone              *time.Location
	returns           time.Duration
	retireDays        int // after an event's end; 0 = never
	addressHeader     string
	staff             signInFlags       // without an issuer, staff sign in by key
	members           signInFlags       // without an issuer there are none
	helpDesk          *helpdesk.Account // nil = none
	frames            []string          // origins of help desks
	embedIn           []string          // origins of the organiser's own sites
	perAddress        int               // purchases that one address may begin in 10 minutes; 0 = any number
	push              notices.Push
	noticeDelay       time.Duration // see [notices.Notify.Delay]
	refundAfter       time.Duration // see [notices.Notify.RefundAfter]
	pauses            pauses.Pauses // zero = the usual ones
	beacon            ballot.Source
	analytics         []analytics.Service
	log               *slog.Logger
	ready             func()    // is called when it serves; nil = nothing
	exporter          *exporter // nil = no metrics are exported
	// given names the source of the flags and variables that are set, which win over the staff's pages.
	given shopsettings.Sources
	// secretsFile is the only source of secrets for one of several shops; "" = pages may have them.
	secretsFile string
	mailRoots   *x509.CertPool // for the mail server's certificate; nil = those of this machine
	dns         *net.Resolver  // for the page Email; nil = that of this machine
	// events are those that the shop's key is for, where the cluster has other organisers, too; none = all.
	events []string
	// beside runs while the shop works; nil = nothing does.
	beside func(context.Context, *editions)
	// serveAt serves the pages in place of a listener of their own, until the context ends; nil = there is one.
	serveAt func(context.Context, http.Handler, *telemetry.Watch) error
}

// signInFlags name an OpenID Connect provider, and what it knows the shop by.
type signInFlags struct{ Issuer, Client, Secret string }

// check refuses wrong settings early. Otherwise they would show only when a buyer returns from paying, or waits for a
// mail.
func (c *config) check() (err error) {
	u, failed := url.Parse(c.url)
	if failed != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || strings.Trim(u.Path, "/") != "" {
		err = fmt.Errorf("--url: %q is no address such as https://tickets.example", c.url)
	}
	u, failed = url.Parse(c.beacon.URL)
	if c.beacon.URL != "" && (failed != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "") {
		err = errors.Join(err, fmt.Errorf("--beacon: %q is no address such as https://api.drand.sh", c.beacon.URL))
	}
	if _, failed := mailaddr.ReadSender(c.from); failed != nil {
		err = errors.Join(err,
			fmt.Errorf("--mail-from: %q is no sender such as Theatre <tickets@theatre.example>: %w", c.from, failed))
	}
	return err
}

// address returns a path as buyers reach it.
func (c *config) address(path string) string { return strings.TrimRight(c.url, "/") + path }

func (c *config) backupSource() store.Source {
	return store.Source{Database: c.database, Direct: c.backupDatabase}
}

func (c *config) dialMail(address string) (*mailer.Server, error) {
	server, err := mailer.Dial(address)
	if err == nil {
		server.TLS.RootCAs = c.mailRoots
	}
	return server, err
}

// signIn returns the provider that sends browsers back to a path, or nil if it is not configured.
func (c *config) signIn(with signInFlags, keys *store.Keys, back string) *oidc.Provider {
	if with.Issuer == "" {
		return nil
	}
	return &oidc.Provider{
		Issuer: with.Issuer, Client: with.Client, Secret: with.Secret, Callback: c.address(back), Keys: keys,
	}
}

// nodeConnections are kept for the next requests. Go's own two are far too few for a rush: each request would open one.
const nodeConnections = 256

// network leads to the nodes, for what browsers ask them through the shop.
func (c *config) network() (http.RoundTripper, error) {
	trusted, err := cli.Trusted(c.ca)
	if err != nil {
		return nil, err
	}
	network := http.DefaultTransport.(*http.Transport).Clone()
	network.TLSClientConfig = trusted
	network.MaxIdleConns, network.MaxIdleConnsPerHost = 0, c.files.pool(len(c.endpoints), nodeConnections)
	return network, nil
}
