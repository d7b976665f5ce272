package app

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
)

// Providers are the payment providers that a shop can use. The first is the default.
var Providers = []pay.Setup{
	stripe.Setup,
}

// providerTimeout bounds a call to the payment provider. It is made again then.
const providerTimeout = 8 * time.Second

// PaymentFlags are the flags of all payment providers.
type PaymentFlags struct {
	chosen string
	Values map[string]*string // by the flag's name
}

func (p *PaymentFlags) define(f *pflag.FlagSet) {
	f.StringVar(&p.chosen, "payment-provider", Providers[0].Name,
		"provider that takes new payments. Any other provider still refunds the payments that it took, as long as its "+
			"keys are set.")
	p.Values = map[string]*string{}
	for _, setup := range Providers {
		for _, flag := range setup.Flags {
			p.Values[flag.Name] = f.String(flag.Name, "", flag.Help)
		}
	}
}

// read makes the chosen provider, and each other provider that has a secret set. The error names missing secrets.
// Without any secret there is no provider, unless the flag names another than the default.
func (p *PaymentFlags) read(secret func(string) string) (chosen pay.Provider, former pay.Providers, err error) {
	var known []string
	hasSecrets := false
	for _, setup := range Providers {
		known = append(known, setup.Name)
		var names []string
		values, missing := map[string]string{}, 0
		for _, s := range setup.Secrets {
			names = append(names, s.Name)
			values[s.Name] = secret(s.Name)
			if values[s.Name] == "" {
				missing++
			}
		}
		for _, flag := range setup.Flags {
			values[flag.Name] = *p.Values[flag.Name]
		}
		hasSecrets = hasSecrets || missing < len(names)
		switch {
		case strings.EqualFold(setup.Name, p.chosen):
			chosen = setup.New(values, providerNetwork())
		case missing == len(names):
			continue
		default:
			former = append(former, setup.New(values, providerNetwork()))
		}
		if missing > 0 {
			err = errors.Join(err, errors.New(strings.Join(names, " and ")+" must be set"))
		}
	}
	if !hasSecrets && strings.EqualFold(p.chosen, Providers[0].Name) {
		return nil, nil, nil
	}
	if chosen == nil {
		err = errors.Join(err, fmt.Errorf("--payment-provider: %q is not %s", p.chosen, strings.Join(known, " or ")))
	}
	return chosen, former, err
}

// providerConnections are kept for the next calls, by all shops of the process together. With Go's own two, most calls
// of a rush would open a connection, unless the provider speaks HTTP/2.
const providerConnections = 32

var providerTransport = sync.OnceValue(func() *http.Transport {
	network := http.DefaultTransport.(*http.Transport).Clone()
	network.MaxIdleConns, network.MaxIdleConnsPerHost = providerConnections, providerConnections
	return network
})

func providerNetwork() *http.Client {
	return &http.Client{Timeout: providerTimeout, Transport: telemetry.Provider.Transport(providerTransport())}
}

// Stripe returns a client for the secrets of the page Payments.
func (p *PaymentFlags) Stripe(key, webhookSecret string) *stripe.Client {
	address := cmp.Or(p.Values[stripe.URLFlag], new(""))
	return &stripe.Client{URL: *address, Secret: key, WebhookSecret: webhookSecret, HTTP: providerNetwork()}
}

// IsPaymentSecret reports whether a provider reads a variable.
func IsPaymentSecret(name string) bool {
	return slices.ContainsFunc(Providers, func(setup pay.Setup) bool {
		return slices.ContainsFunc(setup.Secrets, func(s pay.Setting) bool { return s.Name == name })
	})
}

// DescribePaymentSecrets returns a line of help for each variable of the providers.
func DescribePaymentSecrets() (help string) {
	for _, setup := range Providers {
		for _, s := range setup.Secrets {
			help += DescribeVariable(s.Name, s.Help)
		}
	}
	return help
}

// DescribeVariable returns a line of the help's table of variables. The first column fits the longest name.
func DescribeVariable(name, help string) string {
	return fmt.Sprintf("  %-*s  %s\n", len(BackupDatabaseVariable), name, help)
}
