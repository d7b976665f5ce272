package main

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/telemetry"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay/stripe"
)

// providers are the payment providers that a shop can use. The first is the default.
var providers = []pay.Setup{
	stripe.Setup,
}

// providerTimeout bounds a call to the payment provider. It is made again then.
const providerTimeout = 8 * time.Second

// paymentFlags are the flags of all payment providers.
type paymentFlags struct {
	chosen string
	values map[string]*string // by the flag's name
}

func (p *paymentFlags) define(f *pflag.FlagSet) {
	f.StringVar(&p.chosen, "payment-provider", providers[0].Name,
		"provider that takes new payments; each other provider refunds its own while its keys are set")
	p.values = map[string]*string{}
	for _, setup := range providers {
		for _, flag := range setup.Flags {
			p.values[flag.Name] = f.String(flag.Name, "", flag.Help)
		}
	}
}

// read makes the chosen provider, and each other provider that has a secret set. The error names missing secrets.
// Without any secret there is no provider, unless the flag names another than the default.
func (p *paymentFlags) read(secret func(string) string) (chosen pay.Provider, former pay.Providers, err error) {
	var known []string
	hasSecrets := false
	for _, setup := range providers {
		known = append(known, setup.Name)
		var names []string
		values, missing := map[string]string{}, 0
		for _, s := range setup.Secrets {
			names = append(names, s.Name)
			if values[s.Name] = secret(s.Name); values[s.Name] == "" {
				missing++
			}
		}
		for _, flag := range setup.Flags {
			values[flag.Name] = *p.values[flag.Name]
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
	if !hasSecrets && strings.EqualFold(p.chosen, providers[0].Name) {
		return nil, nil, nil
	}
	if chosen == nil {
		err = errors.Join(err, fmt.Errorf("--payment-provider: %q is not %s", p.chosen, strings.Join(known, " or ")))
	}
	return chosen, former, err
}

func providerNetwork() *http.Client {
	return &http.Client{Timeout: providerTimeout, Transport: telemetry.Provider.Transport(http.DefaultTransport)}
}

// stripe returns a client for the secrets of the page Payments.
func (p *paymentFlags) stripe(key, webhookSecret string) *stripe.Client {
	address := cmp.Or(p.values[stripe.URLFlag], new(""))
	return &stripe.Client{URL: *address, Secret: key, WebhookSecret: webhookSecret, HTTP: providerNetwork()}
}

// isPaymentSecret reports whether a provider reads a variable.
func isPaymentSecret(name string) bool {
	return slices.ContainsFunc(providers, func(setup pay.Setup) bool {
		return slices.ContainsFunc(setup.Secrets, func(s pay.Setting) bool { return s.Name == name })
	})
}

// describePaymentSecrets returns a line of help for each variable of the providers.
func describePaymentSecrets() (help string) {
	for _, setup := range providers {
		for _, s := range setup.Secrets {
			help += fmt.Sprintf("  %-22s  %s\n", s.Name, s.Help)
		}
	}
	return help
}
