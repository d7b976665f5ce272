//go:build hosts || hostslong || hostsbyhand || story

package hosts

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/replay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testhosts"
)

const (
	shopName        = "tickets.example"
	shopURL         = "https://" + shopName
	providerAddress = testhosts.LabAddress + ":12111"
	mailAddress     = testhosts.LabAddress + ":2525"
	// withPebble is all that a test adds to the manual's `parterre-shop setup`.
	withPebble = " --acme-directory https://" + testhosts.LabAddress + ":14000/dir --acme-ca /mnt/pebble.crt"
	// accounts gives a shop the lab's provider and mail server.
	accounts = "stripe: http://" + providerAddress + "\n" + stripe.KeyVariable + ": sk_live_trial\n" +
		stripe.WebhookVariable + ": whsec_test\n" + app.MailVariable + ": smtp://" + mailAddress + "\n"
)

// services stand in for a shop's payment provider, mail server and certificate authority.
type services struct {
	*e2e.Street
	t   *testing.T
	lab *testhosts.Lab
	key string // of Core

	admin *e2e.PlainBrowser // signed in by openSale
}

func startServices(t *testing.T, lab *testhosts.Lab) *services {
	s := &services{t: t, lab: lab, Street: &e2e.Street{Shop: shopURL, Bank: fakestripe.New(), Box: &fakesmtp.Mailbox{}}}
	s.Bank.Webhook, s.Bank.WebhookSecret = shopURL+"/webhooks/payment", "whsec_test"
	s.serve(providerAddress, s.Bank)
	go s.Box.Serve(s.listen(mailAddress))
	transport := http.DefaultTransport.(*http.Transport)
	transport.TLSClientConfig = &tls.Config{RootCAs: s.startPebble()}
	transport.DisableKeepAlives = true // a killed host closes no connection
	return s
}

func (s *services) listen(address string) net.Listener {
	listener, err := net.Listen("tcp", address)
	e2e.Succeeds(s.t, err)
	return listener
}

func (s *services) serve(address string, handler http.Handler) {
	server := httptest.NewUnstartedServer(handler)
	server.Listener = s.listen(address)
	server.Start()
}

// startPebble starts a certificate authority, and returns the root of its certificates.
func (s *services) startPebble() *x509.CertPool {
	settings := fmt.Sprintf(`{"pebble": {"listenAddress": "%s:14000", "managementListenAddress": "%[1]s:15000",
		"certificate": "mnt/pebble.crt", "privateKey": "pebble.key", "tlsPort": 443, "httpPort": 80}}`, testhosts.LabAddress)
	s.lab.Shell(`echo "$2" >pebble.json
		openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble \
			-addext subjectAltName=IP:$1 -keyout pebble.key -out mnt/pebble.crt`, testhosts.LabAddress, settings)
	s.lab.Launch(process.Command{
		Name: "Pebble", Path: "pebble", Args: []string{"-config", "pebble.json"},
		Env: []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0"},
	})
	roots := x509.NewCertPool()
	poll.For(s.t, "Pebble answers", func() bool {
		root := s.lab.Shell(`curl -fs --cacert mnt/pebble.crt https://$1:15000/roots/0 || true`, testhosts.LabAddress)
		return roots.AppendCertsFromPEM([]byte(root))
	}, poll.Every(300*time.Millisecond))
	return roots
}

// prepare points the shop's name to a host.
func (s *services) prepare(h *testhosts.Host) { s.lab.Resolve(shopName, h) }

// setUpShop runs the shop's setup between a prefix and flags, and gives the shop its accounts.
func (s *services) setUpShop(h *testhosts.Host, prefix, flags string) (out string) {
	s.t.Helper()
	s.prepare(h)
	out = h.Run(prefix + "parterre-shop setup " + shopURL + withPebble + " " + flags)
	h.Run("printf '" + accounts + "' >>/etc/parterre/shop.yaml; systemctl restart parterre-shop")
	s.awaitShop()
	return out
}

func (s *services) awaitShop() {
	s.t.Helper()
	s.awaitPage("/readyz")
}

func (s *services) awaitPage(path string) {
	s.t.Helper()
	poll.Until(s.t, func() error {
		answer, err := (&http.Client{Timeout: 10 * time.Second}).Get(shopURL + path)
		if err != nil {
			return err
		}
		_ = answer.Body.Close()
		return poll.Expect(answer.StatusCode == http.StatusOK, "%s gives %s", path, answer.Status)
	}, poll.Every(200*time.Millisecond))
}

// useNode connects Core to the node of a shop's one server.
func (s *services) useNode(h *testhosts.Host) {
	var err error
	s.Core, err = client.New(client.Options{
		Endpoints: []string{"http://127.0.0.1:8080"}, Key: s.key,
		HTTP: &http.Client{Transport: &http.Transport{DialContext: h.Dial}},
	})
	e2e.Succeeds(s.t, err)
}

// createEvent connects Core with a new key, and puts an event on sale.
func (s *services) createEvent(h *testhosts.Host) {
	const roles = " --role operator --role planner --role box_office --role seller"
	s.key = testhosts.Key(h.Run("parterre key make test --data /var/lib/parterre" + roles))
	s.useNode(h)
	shoptest.OpenSale(s.t, s.Core, 10, 900)
}

// openSale creates an event, opens the shop by the manual, and waits until it shows the event.
func (s *services) openSale(h *testhosts.Host) {
	s.createEvent(h)
	link := regexp.MustCompile(shopURL + `/staff/link/\S+`).FindString(h.Run("parterre-shop setup " + shopURL + withPebble))
	s.admin = &e2e.PlainBrowser{Buyer: e2e.NewBuyer(s.t).Get(link), Shop: shopURL}
	done := regexp.MustCompile(`\d\. Press \*\*(Set up email|Set up payments|Create an event)`)
	steps := e2e.ManualSection(s.t, "shop/install", "Get ready to sell")
	third := strings.Index(steps, "\n3. ")
	e2e.Follow(s.admin, steps[:third], "")
	if strings.Contains(s.admin.Page, "Change the time zone?") { // the manual's shop has no event yet
		s.admin.Press("Change the time zone")
	}
	e2e.Follow(s.admin, done.ReplaceAllString(steps[third:], "-"), "")
	s.awaitPage("/e/" + shoptest.Event)
}

// sell sells one ticket, and waits for its PDF file.
func (s *services) sell(name string) *e2e.Buyer {
	s.t.Helper()
	b := e2e.NewBuyer(s.t).Buy(s.Street, name, "1")
	m := s.Mail(s.t, name+"@buyer.test", "Your tickets")
	if len(m.Files) == 0 || !strings.HasPrefix(string(m.Files[0].Content), "%PDF") {
		s.t.Fatalf("the mail to %s has no ticket", name)
	}
	return b
}

// keeps checks that each buyer still has the same ticket, that no other was sold, and that the money agrees.
func (s *services) keeps(buyers ...*e2e.Buyer) {
	s.t.Helper()
	s.awaitShop()
	for _, b := range buyers {
		e2e.NewBuyer(s.t).Get(b.At.String()).Sees(b.Tickets()[0])
	}
	totals, err := replay.Agree(s.t.Context(), s.Core, s.Bank, shoptest.Event)
	if err != nil || totals.Places != int64(len(buyers)) || len(totals.Differences) > 0 {
		s.t.Fatalf("%d buyers have a ticket: %+v, %v", len(buyers), totals, err)
	}
}
