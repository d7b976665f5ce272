package commands

import (
	"context"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/app"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakesmtp"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/e2e"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/shoptest"
	"github.com/parterre/parterre/internal/testing/poll"
)

// tab is a second payment provider. It has one payment, which a webhook with its key pays.
type tab struct {
	key string

	mu      sync.Mutex
	payment pay.Payment
}

// registerTab adds the provider to the shop's list, as one more line there would. The test must not run in parallel.
func registerTab(t *testing.T) {
	before := app.Providers
	t.Cleanup(func() { app.Providers = before })
	app.Providers = append(slices.Clip(app.Providers), pay.Setup{
		Name: "Tab", Secrets: []pay.Setting{{Name: "TAB_KEY", Help: "Tab's key"}},
		New: func(values map[string]string, _ *http.Client) pay.Provider { return &tab{key: values["TAB_KEY"]} },
	})
}

func (b *tab) change(change func(*pay.Payment)) (*pay.Payment, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change(&b.payment)
	return new(b.payment), nil
}

func (b *tab) Open(_ context.Context, key string, o *pay.Order) (*pay.Payment, error) {
	return b.change(func(p *pay.Payment) {
		*p = pay.Payment{ID: key, URL: o.Return, State: pay.Open, Currency: o.Currency, Amount: o.Amount, About: o.About}
	})
}

func (b *tab) Read(_ context.Context, id string) (*pay.Payment, error) {
	if p, _ := b.change(func(*pay.Payment) {}); p.ID == id {
		return p, nil
	}
	return nil, pay.ErrUnknown
}

func (b *tab) Refund(_ context.Context, _ string, _ *pay.Payment, amount int64) (*pay.Payment, error) {
	return b.change(func(p *pay.Payment) { p.Refunded += amount })
}

func (b *tab) ReadWebhook(header http.Header, _ []byte, _ time.Time) (pay.Hint, error) {
	if header.Get("Tab-Key") != b.key {
		return pay.Hint{}, pay.ErrWebhook
	}
	p, err := b.change(func(p *pay.Payment) { p.State, p.Captured = pay.Paid, p.Amount })
	if err != nil {
		return pay.Hint{}, err
	}
	return pay.Hint{Reference: p.ID}, nil
}

func (b *tab) PurchaseOf(ctx context.Context, reference string) (string, error) {
	p, err := b.Read(ctx, reference)
	if err != nil {
		return "", err
	}
	return p.Purchase, nil
}

func (*tab) Capture(context.Context, string, *pay.Payment, int64) (*pay.Payment, error) {
	return nil, pay.ErrRefused
}

func (*tab) List(context.Context, time.Time) iter.Seq2[*pay.Payment, error] {
	return func(func(*pay.Payment, error) bool) {}
}

func (*tab) Changes(context.Context, time.Time) iter.Seq2[pay.Hint, error] {
	return func(func(pay.Hint, error) bool) {}
}

func (*tab) Movements(context.Context, time.Time) iter.Seq2[pay.Movement, error] {
	return func(func(pay.Movement, error) bool) {}
}

func (*tab) Balance(context.Context) (map[string]int64, error) { return nil, nil }

func (*tab) IsTest() bool { return false }

func (*tab) MinPayment(string) int64 { return 1 }

func (*tab) Name() string { return "Tab" }

func (*tab) Cancel(context.Context, string, *pay.Payment) error { return pay.ErrRefused }

func (*tab) Ping(context.Context) error { return nil }

func (*tab) Stuck(error) bool { return false }

func (*tab) Check(context.Context, pay.Shop) (string, error) { return "it is open", nil }

// prepareWith reads a shop's settings from flags, and from variables that are written as NAME=value.
func prepareWith(t *testing.T, flags string, variables ...string) (*app.Settings, error) {
	t.Helper()
	s, f := app.NewSettings(slog.New(slog.DiscardHandler)), pflag.NewFlagSet("serve", pflag.ContinueOnError)
	s.Define(f)
	e2e.Succeeds(t, f.Parse(strings.Fields(flags)))
	mails := e2e.Listen(t)
	go func() { _ = new(fakesmtp.Mailbox).Serve(mails) }()
	values := map[string]string{app.MailVariable: "smtp://" + mails.Addr().String()}
	for _, v := range variables {
		name, value, _ := strings.Cut(v, "=")
		values[name] = value
	}
	err := s.Load(func(name string) string { return values[name] })
	t.Cleanup(s.Core.Close)
	return s, err
}

const stripeKey, stripeWebhook, tabKey = stripe.KeyVariable + "=sk_1", stripe.WebhookVariable + "=whsec_1", "TAB_KEY=k"

func TestSettingsChooseAmongRegisteredProviders(t *testing.T) {
	registerTab(t)
	for _, c := range []struct {
		flags     string
		variables []string
		want      string // the providers, or the error
	}{
		{"", []string{stripeKey, stripeWebhook}, "Stripe"},
		{"", []string{stripeKey, stripeWebhook, tabKey}, "Stripe Tab"},
		{"--payment-provider tab", []string{stripeKey, stripeWebhook, tabKey}, "Tab Stripe"},
		{"--payment-provider tab", []string{tabKey}, "Tab"},
		{"--payment-provider tab", []string{stripeKey, stripeWebhook}, "TAB_KEY must be set"},
		{"--payment-provider tab", []string{stripeKey, tabKey}, "STRIPE_SECRET_KEY and STRIPE_WEBHOOK_SECRET must be set"},
		{"", []string{tabKey}, "STRIPE_SECRET_KEY and STRIPE_WEBHOOK_SECRET must be set"},
		{"--payment-provider tap", nil, `--payment-provider: "tap" is not Stripe or Tab`},
	} {
		// Partial result: the command check also probes settings that are wrong.
		s, err := prepareWith(t, c.flags, c.variables...)
		var got []string
		for _, p := range (&checkup{Settings: s}).probes(t.Context(), err) {
			if p.name == "Stripe" || p.name == "Tab" {
				got = append(got, p.name)
			}
		}
		if err != nil {
			got = []string{err.Error()}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%q with %v: %q, want %q", c.flags, c.variables, got, c.want)
		}
	}

	help := newServe(cli.Streams{Err: io.Discard}).Long
	if !strings.Contains(help, "TAB_KEY") || !app.IsPaymentSecret("TAB_KEY") {
		t.Errorf("the help or a shop's file lacks the variable: %s", help)
	}
}

func TestAfterASwitchEachProviderRefundsItsOwnPayments(t *testing.T) {
	registerTab(t)
	before := e2e.OpenAt(t, shoptest.StartSecondNode(t), func(*app.Config) {}) // open would run beside other tests
	anna, key := e2e.NewBuyer(t).Buy(before, "anna", "2"), before.Key(t, "switched", "box_office", "planner")
	before.Stop()
	front := e2e.Listen(t)
	s := &e2e.Street{Shop: "http://" + front.Addr().String()}
	flags := fmt.Sprintf("--payment-provider tab --stripe %s --url %s --endpoints %s --returns 1h",
		before.Provider.(*stripe.Client).URL, s.Shop, before.Node)
	switched, err := prepareWith(t, flags, stripeKey, stripeWebhook, tabKey, cli.KeyVariable+"="+key)
	e2e.Succeeds(t, err)
	switched.Listener, switched.Database, switched.Keys = front, before.Database, before.Keys
	ended := make(chan error, 1)
	go func() { ended <- switched.Run(t.Context()) }()
	t.Cleanup(func() { e2e.Succeeds(t, <-ended) })
	second := switched.Provider.(*tab)
	money := func() *pay.Payment { p, _ := second.change(func(*pay.Payment) {}); return p }

	ben := e2e.NewBuyer(t).Choose(s, "2").Send("checkout", e2e.Who("ben"))
	await := func(what string, holds func() bool) {
		t.Helper()
		if !poll.ComesTrue(holds) {
			t.Fatalf("%s is missing: Tab has %+v, and Stripe %+v", what, money(), before.Bank.Books())
		}
	}
	await("Ben's payment", func() bool { return money().State == pay.Open })
	for key, want := range map[string]int{"wrong": http.StatusBadRequest, "k": http.StatusOK} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.Shop+"/webhooks/payment", http.NoBody)
		e2e.Succeeds(t, err)
		r.Header.Set("Tab-Key", key)
		if ben.Status(http.DefaultClient.Do(r)) != want {
			t.Errorf("a webhook with the key %q does not get %d", key, want)
		}
	}
	for _, b := range []*e2e.Buyer{ben, anna.Get(s.Shop + anna.At.Path)} {
		b.Sees("Your tickets").Send("Return for a refund", url.Values{"ticket": b.Tickets()[:1]})
	}
	await("Ben's refund", func() bool { return money().Refunded == money().Amount/2 })
	await("Anna's refund", func() bool {
		for _, m := range before.Bank.Books() {
			return m.Refunded == m.Captured/2
		}
		return false
	})
	if books := before.Bank.Books(); len(books) != 1 {
		t.Errorf("Stripe was asked for a new payment: %+v", books)
	}
}
