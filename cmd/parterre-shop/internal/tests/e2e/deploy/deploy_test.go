//go:build deploy

package deploy

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/bench/process"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/poll"
)

// deployment runs the real programs, with a waiting room before the event.
type deployment struct {
	t     *testing.T
	env   []string // of nodes and shops
	nodes *nodes.Cluster
	core  *client.Client
	log   e2e.LogFile // of all programs; each line begins with its program's name
}

// deployedShop is a shop's process with its provider and mail server.
type deployedShop struct {
	*e2e.Street
	metrics          string
	isProviderSilent atomic.Bool
}

func newDeployment(t *testing.T) *deployment {
	t.Parallel()
	d := &deployment{t: t, log: e2e.NewLogFile(t)}
	t.Cleanup(func() {
		if text := d.log.String(); t.Failed() {
			t.Log(text[max(0, len(text)-8000):])
		}
	})
	return d
}

// program returns the path of a program that make has built: these tests run as root, and must not fill a build cache.
func (d *deployment) program(name string) string {
	path := e2e.InRepository("bin/test-deploy/" + name)
	if _, err := os.Stat(path); err != nil {
		d.t.Fatalf("%v: run make deploy-programs", err)
	}
	return path
}

func (d *deployment) note(program, line string) { fmt.Fprintln(d.log, program, line) }

func (d *deployment) address() string {
	address, err := process.FreeAddress()
	e2e.Succeeds(d.t, err)
	return address
}

func (d *deployment) write(dir, name, text string) (path string) {
	path = filepath.Join(dir, name)
	e2e.Succeeds(d.t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// launch starts a program, and waits until it answers at a URL with a status.
func (d *deployment) launch(c process.Command, url string, status int) {
	c.Log = d.note
	p, err := process.Launch(c)
	e2e.Succeeds(d.t, err)
	d.t.Cleanup(p.Kill)
	d.answers(url, status)
}

func (d *deployment) answers(url string, status int) {
	d.t.Helper()
	poll.For(d.t, fmt.Sprint(url, " gives ", status), func() bool {
		answer, err := http.Get(url)
		return err == nil && answer.Body.Close() == nil && answer.StatusCode == status
	})
}

func (d *deployment) startNodes(count int, args ...string) {
	t, ctx := d.t, d.t.Context()
	var err error
	d.nodes, err = nodes.Start(nodes.Options{
		Binary: d.program("parterre"), Dir: t.TempDir(), Count: count, Output: d.note,
		Args:     append(args, "--partitions", "1"),
		PrefixOf: func(string) []string { return append([]string{"env"}, d.env...) },
	})
	e2e.Succeeds(t, err)
	t.Cleanup(func() { _ = d.nodes.Close() })
	e2e.Succeeds(t, d.nodes.WaitReady(ctx))
	d.core, err = client.New(client.Options{Endpoints: d.nodes.Endpoints()})
	e2e.Succeeds(t, err)
	t.Cleanup(d.core.Close)
	poll.For(t, "the newest feature level", func() bool {
		status, err := d.core.Cluster(ctx)
		return err == nil && status.FeatureLevel == int(feature.Newest)
	})
	shoptest.OpenSale(t, d.core, 40, 900)
	_, err = d.core.PutRoom(ctx, shoptest.Event, client.RoomSettings{Mode: "fifo"})
	e2e.Succeeds(t, err)
	boss, err := d.core.PutKey(ctx, "boss", client.KeySettings{Roles: []string{"operator"}})
	e2e.Succeeds(t, err)
	d.core = d.core.As(boss.Secret)
}

// startShop starts a shop whose key has its name, and whose data is in dir.
func (d *deployment) startShop(name, dir, node string) *deployedShop {
	address := d.address()
	s := &deployedShop{metrics: d.address()}
	s.Street = &e2e.Street{Shop: "http://" + address, Bank: fakestripe.New(), Box: &fakesmtp.Mailbox{}, Core: d.core}
	s.Bank.Webhook, s.Bank.WebhookSecret = s.Shop+"/webhooks/payment", "whsec_test"
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !s.isProviderSilent.Load() {
			s.Bank.ServeHTTP(w, r)
			return
		}
		_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice that the client leaves
		<-r.Context().Done()
	}))
	d.t.Cleanup(provider.Close)
	mails := e2e.Listen(d.t)
	go s.Box.Serve(mails)
	d.launch(process.Command{
		Name: name, Path: d.program("parterre-shop"),
		Args: []string{
			"serve", "--http", address, "--url", s.Shop, "--metrics", s.metrics, "--endpoints", node, "--stripe", provider.URL,
			"--database", filepath.Join(dir, "shop.db"), "--keys", filepath.Join(dir, "shop.keys"),
		},
		Env: append([]string{
			cli.KeyVariable + "=" + s.Key(d.t, name, "seller"), app.MailVariable + "=smtp://" + mails.Addr().String(),
			stripe.KeyVariable + "=sk_test", stripe.WebhookVariable + "=whsec_test",
		}, d.env...),
	}, s.Shop+"/readyz", http.StatusOK)
	return s
}

// logs waits for a line with all of some texts.
func (d *deployment) logs(texts ...string) {
	d.t.Helper()
	poll.For(d.t, fmt.Sprint("a line has ", texts), func() bool {
		for line := range strings.Lines(d.log.String()) {
			if !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(line, text) }) {
				return true
			}
		}
		return false
	})
}
