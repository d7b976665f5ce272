//go:build deploy

package deploy

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/poll"
)

func portOf(address string) string { return address[strings.LastIndex(address, ":")+1:] }

// startPebble starts an authority on loopback, which finds tickets.example there, too. It returns a shop's settings
// for it, and the root of its certificates.
func (d *deployment) startPebble(tlsAddress, httpAddress string, validSeconds int) (string, *x509.CertPool) {
	dir, api, admin := d.t.TempDir(), d.address(), d.address()
	dns := shoptest.StartNameServer(d.t, map[string][]string{"A tickets.example": {"127.0.0.1"}})
	lender := httptest.NewTLSServer(nil) // has a certificate for 127.0.0.1
	lender.Close()
	key, err := x509.MarshalPKCS8PrivateKey(lender.TLS.Certificates[0].PrivateKey)
	e2e.Succeeds(d.t, err)
	both := d.write(dir, "pebble.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))+
		string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: lender.Certificate().Raw})))
	settings := d.write(dir, "pebble.json", fmt.Sprintf(`{"pebble": {"listenAddress": %q, "managementListenAddress": %q,
		"certificate": %q, "privateKey": %[3]q, "tlsPort": %s, "httpPort": %s, "certificateValidityPeriod": %d}}`,
		api, admin, both, portOf(tlsAddress), portOf(httpAddress), validSeconds))
	d.launch(process.Command{
		Name: "pebble", Path: "pebble", Args: []string{"-config", settings, "-dnsserver", dns},
		Env: []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0", "PEBBLE_AUTHZREUSE=0"},
	}, "http://"+api, http.StatusBadRequest)
	d.answers("http://"+admin, http.StatusBadRequest)
	b, roots := e2e.NewBuyer(d.t), x509.NewCertPool()
	b.HTTP = lender.Client()
	roots.AppendCertsFromPEM([]byte(b.Get("https://" + admin + "/roots/0").Page))
	return fmt.Sprintf("acme-directory: https://%s/dir\nacme-ca: %s\n", api, both), roots
}

// encryptedShop is a shop with https: auto.
type encryptedShop struct {
	*deployment
	tls, plain, metrics, file string
	roots                     *x509.CertPool
	process                   *process.Process
}

const encryptedURL = "https://tickets.example"

// startEncrypted starts a shop and its authority, which reaches only the shop's ports that open names.
func startEncrypted(t *testing.T, open string, validSeconds int) *encryptedShop {
	d := newDeployment(t)
	s := &encryptedShop{deployment: d, tls: d.address(), plain: d.address(), metrics: d.address()}
	wall := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(wall.Close)
	reached := map[string]string{"443": s.tls, "80": s.plain}
	for port := range reached {
		if port != open {
			reached[port] = wall.URL
		}
	}
	var authority string
	authority, s.roots = d.startPebble(reached["443"], reached["80"], validSeconds)
	s.file = e2e.WriteConfig(t, authority+fmt.Sprintf("url: %s\nhttps: auto\nhttps-address: %s\nhttps-redirect: %s\n"+
		"metrics: %s\nendpoints: %s\npurchases-per-address: 1\n"+
		"stripe: %s\nSTRIPE_SECRET_KEY: sk_test\nSTRIPE_WEBHOOK_SECRET: whsec_test\n",
		encryptedURL, s.tls, s.plain, s.metrics, shoptest.StartSecondNode(t), wall.URL))
	s.start()
	return s
}

func (s *encryptedShop) start() {
	var err error
	s.process, err = process.Launch(process.Command{
		Name: "shop", Path: s.program("parterre-shop"), Args: []string{"serve", "--config", s.file}, Log: s.note,
	})
	e2e.Succeeds(s.t, err)
	s.t.Cleanup(s.process.Kill)
}

// awaitCertificate returns the serial number of a valid certificate other than old.
func (s *encryptedShop) awaitCertificate(old string) (serial string) {
	poll.For(s.t, "the shop has a new certificate", func() bool {
		c, err := tls.Dial("tcp", s.tls, &tls.Config{ServerName: "tickets.example", RootCAs: s.roots})
		if err != nil {
			return false
		}
		serial = c.ConnectionState().PeerCertificates[0].SerialNumber.String()
		return c.Close() == nil && serial != old
	})
	return serial
}

func TestTheCertificateRenewsItself(t *testing.T) {
	t.Parallel()
	for _, port := range []string{"443", "80"} {
		t.Run("through port "+port, func(t *testing.T) {
			s := startEncrypted(t, port, 24)
			s.logs("pebble", "Issued certificate") // before any visitor
			s.awaitCertificate(s.awaitCertificate(""))
		})
	}
}

func TestAShopWithoutACertificateSaysSo(t *testing.T) {
	s := startEncrypted(t, "none", 3600)
	s.logs("shop", "could not verify", "returned 404")
	s.logs("shop", "the shop has no certificate", "port 443 or 80")
	e2e.NewBuyer(t).Get("http://" + s.metrics).Sees(`parterre_tls_not_after_seconds{port="shop"} 0`)
}

// claiming is a client that names another address than its own.
type claiming struct {
	http.RoundTripper
	address string
}

func (c claiming) RoundTrip(r *http.Request) (*http.Response, error) {
	r.Header.Set("X-Real-IP", c.address)
	r.Header.Set("X-Forwarded-For", c.address)
	return c.RoundTripper.RoundTrip(r)
}

func TestAShopWithoutAProxy(t *testing.T) {
	s := startEncrypted(t, "443", 3600)
	serial := s.awaitCertificate("")
	from := func(address, claimed string) *e2e.Buyer {
		b, dialer := e2e.NewBuyer(t), &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}}
		b.HTTP.Transport = claiming{address: claimed, RoundTripper: &http.Transport{
			TLSClientConfig: &tls.Config{RootCAs: s.roots}, ForceAttemptHTTP2: true,
			DialContext: func(ctx context.Context, network, to string) (net.Conn, error) {
				return dialer.DialContext(ctx, network, map[string]string{"443": s.tls, "80": s.plain}[portOf(to)])
			},
		}}
		return b
	}
	const page = "/e/" + shoptest.Event + "?from=poster"
	if b := from("127.0.0.2", "").Get("http://other.example" + page); b.At.String() != encryptedURL+page {
		t.Errorf("plain HTTP leads to %s", b.At)
	}
	shop := &e2e.Street{Shop: encryptedURL}
	from("127.0.0.2", "192.0.2.1").Choose(shop, "1")
	from("127.0.0.3", "192.0.2.1").Choose(shop, "1")
	from("127.0.0.2", "192.0.2.2").Get(encryptedURL+page).Send("quantity", url.Values{"quantity": {"1"}}).
		Sees("Order not completed")

	s.process.Kill()
	s.start()
	if s.awaitCertificate("") != serial {
		t.Error("a restart orders another certificate")
	}
}

func TestBothPortsCutStalledClients(t *testing.T) {
	s := startEncrypted(t, "443", 3600)
	s.awaitCertificate("")
	var stalled []net.Conn
	stall := func(c net.Conn, err error) net.Conn {
		e2e.Succeeds(t, err)
		t.Cleanup(func() { _ = c.Close() })
		e2e.Succeeds(t, c.SetDeadline(time.Now().Add(e2e.Patience)))
		stalled = append(stalled, c)
		return c
	}
	const halfHeader, halfHandshake = "GET / HTTP/1.1\r\n", "\x16\x03\x01"
	fmt.Fprint(stall(net.Dial("tcp", s.plain)), halfHeader)
	fmt.Fprint(stall(net.Dial("tcp", s.tls)), halfHandshake)
	fmt.Fprint(stall(tls.Dial("tcp", s.tls, &tls.Config{ServerName: "tickets.example", RootCAs: s.roots})), halfHeader)
	for i, c := range stalled {
		if _, err := io.ReadAll(c); errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("client %d keeps its connection", i)
		}
	}
}
