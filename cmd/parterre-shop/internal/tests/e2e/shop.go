package e2e

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/audience/notices"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/pauses"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/store"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/testlog"
)

// Street is a shop and what is around it.
type Street struct {
	Shop string // address
	Bank *fakestripe.Provider
	Box  *fakesmtp.Mailbox
	Node string
	Core *client.Client // with all rights
	// Device is told of what the phone subscribes to.
	Device *shoptest.Device
	// Stop ends the shop, and waits for that.
	Stop func()
	*app.Config
}

// Patience bounds whatever a test waits for.
const Patience = 2 * time.Minute

// WriteConfig writes a file for --config, and returns its path.
func WriteConfig(t *testing.T, text string) string {
	file := filepath.Join(t.TempDir(), "shop.yaml")
	Succeeds(t, os.WriteFile(file, []byte(text), 0o600))
	return file
}

// PlainClient returns a client without a key.
func PlainClient(t *testing.T, node string) *client.Client {
	t.Helper()
	api, err := client.New(client.Options{Endpoints: []string{node}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(api.Close)
	return api
}

// NewTexts writes an organiser's own texts, and returns their directory.
func NewTexts(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	err := errors.Join(os.Mkdir(filepath.Join(dir, "en"), 0o755),
		os.WriteFile(filepath.Join(dir, "en", "imprint.txt"), []byte("Theatre Ltd\nStage Road 1"), 0o644),
		os.WriteFile(filepath.Join(dir, "en", "terms.txt"), []byte("# Returns\n\nNone <b>at all</b>."), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// Listen opens a free port until the test ends.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

// Open opens a shop with the usual event on sale. From here on, the test runs beside others.
func Open(t *testing.T) *Street {
	t.Helper()
	return OpenAt(t, shoptest.StartNode(t), func(*app.Config) {})
}

// WithUsualPauses is for tests about stale data or load.
func WithUsualPauses(c *app.Config) { c.Pauses = pauses.Usual() }

// OpenAt opens a shop in front of a node. change may set it up differently.
func OpenAt(t testing.TB, node string, change func(*app.Config)) *Street {
	t.Helper()
	s := &Street{Bank: fakestripe.New(), Box: &fakesmtp.Mailbox{}, Node: node, Device: shoptest.NewDevice(t)}
	provider := httptest.NewServer(s.Bank)
	t.Cleanup(provider.Close)
	mails, shop := Listen(t), Listen(t)
	go s.Box.Serve(mails)
	s.Shop = "http://" + shop.Addr().String()
	c := &app.Config{
		Listener: shop, URL: s.Shop, Name: "Theatre", Endpoints: []string{s.Node}, Log: testlog.New(t, "the shop"),
		Database: storetest.Database(t), Keys: filepath.Join(t.TempDir(), "shop.keys"),
		Provider:   &stripe.Client{URL: provider.URL, WebhookSecret: "whsec_test", HTTP: http.DefaultClient},
		MailServer: "smtp://" + mails.Addr().String(), From: "tickets@shop.test", Zone: time.UTC, Returns: time.Hour,
		Pauses: pauses.Short(),
	}
	c.Push = notices.Push{HTTP: s.Device.HTTP, Services: []string{shoptest.DeviceHost}}
	change(c)
	s.Config = c
	s.Bank.Webhook, s.Bank.WebhookSecret = s.Shop+"/webhooks/payment", "whsec_test"
	var err error
	if c.Core, err = cli.Client("test", c.Endpoints, c.CA); err != nil {
		t.Fatal(err)
	}
	boss, err := c.Core.PutKey(t.Context(), "boss",
		client.KeySettings{Roles: []string{"operator", "box_office", "planner", "gate"}})
	if err != nil {
		t.Fatal(err)
	}
	s.Core = c.Core.As(boss.Secret)
	c.Core = c.Core.As(s.Key(t, "shop", "box_office", "planner"))
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- c.Run(ctx) }()
	s.Stop = sync.OnceFunc(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		c.Core.Close()
	})
	t.Cleanup(s.Stop)
	return s
}

// Proxy puts a proxy before a server. look sees each request first, and reports whether it has answered.
func Proxy(t *testing.T, server string, look func(http.ResponseWriter, *http.Request) bool) (address string) {
	t.Helper()
	to, err := url.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	passing := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(to) }}
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !look(w, r) {
			passing.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(func() {
		_ = front.Config.Close() // a browser may still follow a seat map, and front.Close would wait for it
		front.Close()
	})
	return front.URL
}

// OpenInZurich opens a shop whose zone is not that of all its events.
func OpenInZurich(t *testing.T) *Street {
	t.Helper()
	zone, err := time.LoadLocation("Europe/Zurich")
	if err != nil {
		t.Fatal(err)
	}
	// As in a real shop, notices wait longer than the catalog keeps an event.
	return OpenAt(t, shoptest.StartNode(t), func(c *app.Config) { c.Zone, c.NoticeDelay = zone, 2*time.Second })
}

// NewAccount writes the key file of a service account at Google.
func NewAccount(t *testing.T) (file string) {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	private := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})
	text, err := json.Marshal(map[string]string{"client_email": "shop@x.iam.test", "private_key": string(private)})
	if err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(t.TempDir(), "account.json")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// Fetch asks for a path with headers such as "Cookie: a=b", and returns the answer with its body as it was sent.
func (s *Street) Fetch(t *testing.T, path string, headers ...string) (*http.Response, string) {
	t.Helper()
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, s.Shop+path, nil)
	r.Header.Set("Accept-Encoding", "identity")
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Set(name, value)
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer, string(body)
}

// OpenBooks opens the shop's database beside it.
func (s *Street) OpenBooks(t *testing.T) *store.Store {
	t.Helper()
	NewBuyer(t).Get(s.Shop) // its keys are there once it answers
	keys, err := store.ReadKeys(s.Keys)
	if err != nil {
		t.Fatal(err)
	}
	db, err := store.Open(t.Context(), s.Database, keys, s.Log)
	if err != nil {
		t.Fatal(err)
	}
	db.Pauses = cmp.Or(s.Pauses, db.Pauses)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// Parts builds the shop's parts once more, as a command beside it does.
func (s *Street) Parts(t *testing.T) *app.Edition {
	t.Helper()
	c := &app.Config{URL: s.URL, From: s.From, Zone: s.Zone, Core: s.Config.Core, Log: s.Log, Provider: s.Provider}
	parts, err := c.Build(s.OpenBooks(t))
	Succeeds(t, err)
	return parts
}

// AwaitCopy waits until the shop has copied all changes of an event so far. Staff's pages read that copy.
func (s *Street) AwaitCopy(t *testing.T, event string) {
	t.Helper()
	e, err := s.Core.Event(t.Context(), event, client.Strong())
	Succeeds(t, err)
	books := s.OpenBooks(t)
	poll.Until(t, func() error {
		var revision uint64
		err := books.QueryRow(`select revision from events where event = $1`, event).Scan(&revision)
		return poll.Expect(err == nil && revision >= e.Revision,
			"the shop has copied revision %d of %d: %v", revision, e.Revision, err)
	})
}

// Key makes an API key with some roles.
func (s *Street) Key(t testing.TB, name string, roles ...string) string {
	t.Helper()
	return s.KeyFor(t, name, nil, roles...)
}

// KeyFor makes an API key for some events only.
func (s *Street) KeyFor(t testing.TB, name string, events []string, roles ...string) string {
	t.Helper()
	made, err := s.Core.PutKey(t.Context(), name, client.KeySettings{Roles: roles, Events: events})
	if err != nil {
		t.Fatal(err)
	}
	return made.Secret
}

// SignIn opens a page for staff, with a key.
func (s *Street) SignIn(t *testing.T, path, key string) *PlainBrowser {
	t.Helper()
	b := s.NewBrowser(t)
	b.Open(path)
	b.Fill("API key", key)
	b.Press("Sign in")
	return b
}
