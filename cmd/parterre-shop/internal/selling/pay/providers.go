package pay

import (
	"net/http"
	"slices"
	"time"
)

// Setup says what a provider needs from a shop's settings, and makes the provider.
type Setup struct {
	// Name is stored with each payment, so it must never change.
	Name string
	// Secrets are variables, of which the provider needs all. Flags may be empty.
	Secrets, Flags []Setting
	// New gets the values of both by their names.
	New func(values map[string]string, network *http.Client) Provider
}

// Setting is a variable or a flag.
type Setting struct{ Name, Help string }

// Providers are the providers whose keys a shop has.
type Providers []Provider

// Named returns the provider of a name; nil = its keys are not set.
func (all Providers) Named(name string) Provider {
	if i := slices.IndexFunc(all, func(p Provider) bool { return p.Name() == name }); i >= 0 {
		return all[i]
	}
	return nil
}

// Stuck reports whether an error is stuck to its key at one of the providers.
func (all Providers) Stuck(err error) bool {
	return slices.ContainsFunc(all, func(p Provider) bool { return p.Stuck(err) })
}

// ReadWebhook returns the hint of the provider that has signed a webhook. All providers send to the same address.
func (all Providers) ReadWebhook(header http.Header, body []byte, now time.Time) (Hint, error) {
	for _, p := range all {
		if hint, err := p.ReadWebhook(header, body, now); err == nil {
			hint.Provider = p.Name()
			return hint, nil
		}
	}
	return Hint{}, ErrWebhook
}
