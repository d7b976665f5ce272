package endurance

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// setup describes a site.
type setup struct {
	programs map[string]string // paths by name
	tls      bool              // at all three ports of the node
	netHTTP  bool              // no fast path
	gateway  bool              // with a gateway, which well-behaved clients try first
	shop     bool              // with shop and relay
	files    int               // limit on the open files of each program; 0 = this process's
}

// site is a node with an event on sale, and maybe a gateway, a shop and a relay.
type site struct {
	setup
	t   *testing.T
	all []*program // the node comes first, and then the gateway

	trust     *tls.Config // nil = no TLS
	endpoints []string
	key       string // with all roles
	api       *client.Client
	bank      *fakestripe.Provider
	shopURL   string
	buyers    []*buyer
}

const webhookSecret = "whsec_test"

func newSite(t *testing.T, with setup) *site {
	s := &site{setup: with, t: t}
	if peer := s.startNode(); s.gateway {
		s.startGateway(peer)
	}
	if s.shop {
		s.startShop()
		s.startRelay()
	}
	return s
}

func (s *site) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// ended returns an error if a process has ended.
func (s *site) ended() (err error) {
	for _, p := range s.all {
		err = errors.Join(err, p.ended())
	}
	return err
}

// retry calls try until it succeeds. It gives up after limit, or when a process has ended.
func (s *site) retry(limit time.Duration, try func() error) error {
	var err, ended error
	poll.ComesTrue(func() bool {
		err = try()
		ended = s.ended()
		return err == nil || ended != nil
	}, poll.Limit(limit), poll.Pauses(20*time.Millisecond, time.Second))
	return cmp.Or(ended, err)
}

func (s *site) freeAddress() string {
	address, err := process.FreeAddress()
	s.must(err)
	return address
}

// newHTTP creates a well-behaved client with connections of its own.
func (s *site) newHTTP() *http.Client {
	return &http.Client{
		Transport: &http.Transport{TLSClientConfig: s.trust}, Timeout: patience / 4,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// newAPI creates a well-behaved client of the node.
func (s *site) newAPI() *client.Client {
	api, err := client.New(client.Options{
		Endpoints: s.endpoints, TLS: s.trust, Key: s.key, MaxWait: time.Second,
		SeparateRequests: true, IgnoreLeader: true,
	})
	s.must(err)
	s.t.Cleanup(api.Close)
	return api
}

// startNode starts the only voter, and returns the address of its peer port.
func (s *site) startNode() string {
	api, admin, peer, scheme := s.freeAddress(), s.freeAddress(), s.freeAddress(), "http://"
	args := []string{
		"serve", "--node", "n1", "--data", "data", "--http", api, "--admin", admin, "--peer", peer,
		"--drain-delay", "1s", fmt.Sprintf("--fast-http=%t", !s.netHTTP),
	}
	if s.tls {
		certificate, key := s.certify()
		scheme, args = "https://", append(args, "--peer-ca", certificate)
		for _, port := range []string{"http", "admin", "peer"} {
			args = append(args, "--"+port+"-cert", certificate, "--"+port+"-key", key)
		}
	}
	p := &program{name: node, metrics: scheme + admin + "/metrics"}
	s.launch(p, nil, args...)
	s.endpoints = []string{scheme + api}
	first := s.newAPI()
	s.must(s.retry(patience, func() error { // keys need a feature level, which a new node reaches by itself
		return first.RaiseLevel(s.t.Context())
	}))
	roles := client.KeySettings{Roles: []string{"operator", "box_office", "planner"}}
	made, err := first.PutKey(s.t.Context(), "all", roles)
	s.must(err)
	first.Close()
	s.key = made.Secret
	s.api = s.newAPI()
	p.targets = s.nodeTargets(api, admin, peer)
	return peer
}

// startGateway starts a gateway without TLS. It gets the voter's clients of the HTTP API.
func (s *site) startGateway(voter string) {
	key, err := s.api.PutKey(s.t.Context(), "gateways", client.KeySettings{Roles: []string{"gateway"}})
	s.must(err)
	api, p := s.freeAddress(), &program{name: gateway}
	s.launch(p, nil, "serve", "--role", "gateway", "--join", voter, "--key-file", s.write("key", []byte(key.Secret)),
		"--data", "data", "--http", api, "--admin", s.freeAddress(), "--peer", s.freeAddress(), "--drain-delay", "1s")
	for _, t := range s.all[0].targets {
		if "http://"+t.Address == s.endpoints[0] {
			t.Name, t.Address = "gateway, "+t.Name, api
			p.targets = append(p.targets, t)
		}
	}
	s.endpoints = slices.Insert(s.endpoints, 0, "http://"+api)
	s.must(s.retry(patience, func() error {
		_, err := s.get(s.endpoints[0] + "/readyz")
		return err
	}))
}

// certify writes a certificate that is its own authority, for servers and clients, and trusts it.
func (s *site) certify() (certificateFile, keyFile string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	s.must(err)
	own := &x509.Certificate{
		DNSNames: []string{"n1"}, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		IsCA: true, BasicConstraintsValid: true,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0),
	}
	own.Subject.CommonName = "n1"
	certificate, err := x509.CreateCertificate(rand.Reader, own, own, &key.PublicKey, key)
	s.must(err)
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	s.must(err)
	certificateFile = s.write("n1.crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}))
	keyFile = s.write("n1.key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}))
	s.trust, err = cli.Trusted(certificateFile)
	s.must(err)
	s.trust.ServerName = "127.0.0.1"
	s.trust.Certificates = []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}}
	return certificateFile, keyFile
}

func (s *site) write(name string, content []byte) (path string) {
	path = filepath.Join(s.t.TempDir(), name)
	s.must(os.WriteFile(path, content, 0o600))
	return path
}

func (s *site) startShop() {
	pages, metrics := s.freeAddress(), s.freeAddress()
	s.shopURL, s.bank = "http://"+pages, fakestripe.New()
	s.bank.Webhook, s.bank.WebhookSecret = s.shopURL+"/webhooks/payment", webhookSecret
	provider := httptest.NewServer(s.bank)
	s.t.Cleanup(provider.Close)
	mails, err := (&net.ListenConfig{}).Listen(s.t.Context(), "tcp", "127.0.0.1:0")
	s.must(err)
	s.t.Cleanup(func() { _ = mails.Close() })
	go func() { _ = new(fakesmtp.Mailbox).Serve(mails) }() // until it is closed
	p := &program{name: shop, metrics: "http://" + metrics + "/metrics"}
	s.launch(p, []string{
		cli.KeyVariable + "=" + s.key, "STRIPE_SECRET_KEY=sk_test", "STRIPE_WEBHOOK_SECRET=" + webhookSecret,
		"PARTERRE_SHOP_MAIL=smtp://" + mails.Addr().String(),
	}, "serve", "--http", pages, "--url", s.shopURL, "--metrics", metrics, "--stripe", provider.URL,
		"--endpoints", strings.Join(s.endpoints, ","), "--database", "shop.db", "--keys", "shop.keys")
	p.targets = s.shopTargets(pages, metrics)
}

// startRelay starts a relay whose database is away. It serves its metrics meanwhile.
func (s *site) startRelay() {
	metrics, nobody := s.freeAddress(), s.freeAddress()
	const settings = `endpoints: [{name: a, url: "http://%s", private: true, secrets: [whsec_%s]}]`
	config := s.write("webhooks.yaml", fmt.Appendf(nil, settings, nobody, strings.Repeat("A", 32)))
	p := &program{name: relay, metrics: "http://" + metrics + "/metrics"}
	s.launch(p, nil, "webhooks", "--config", config, "--metrics", metrics,
		"--database", "postgres://relay@"+nobody+"/sales")
	p.targets = []target{metricsTarget("the relay's metrics", metrics)}
}
