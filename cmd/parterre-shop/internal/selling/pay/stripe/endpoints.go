package stripe

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"
)

// TestPayments begins the names of the payments that were made with a key for tests.
const TestPayments = "cs_test_"

var secretKey = regexp.MustCompile(`^[sr]k_(live|test)_\w{1,250}$`)

// IsKey reports whether a text has the form of a secret or restricted key (docs.stripe.com/keys).
func IsKey(text string) bool { return secretKey.MatchString(text) }

// endpoint is an address to which Stripe sends webhooks.
type endpoint struct {
	named
	URL    string   `json:"url"`
	Status string   `json:"status"`
	Events []string `json:"enabled_events"`
	Secret string   `json:"secret"` // only in the answer that creates it
}

func (s *Client) endpointsAt(ctx context.Context, address string) ([]endpoint, error) {
	all, err := collect(list[endpoint](ctx, s, "webhook_endpoints", ""))
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(e endpoint) bool { return e.URL != address }), nil
}

// AddWebhook makes Stripe send [WebhookEvents] to an address, and returns the secret that signs them.
func (s *Client) AddWebhook(ctx context.Context, address string) (id, secret string, err error) {
	var made endpoint
	err = s.call(ctx, http.MethodPost, "/v1/webhook_endpoints", rand.Text(), url.Values{
		"url": {address}, "enabled_events[]": WebhookEvents, "api_version": {stripeVersion}, "description": {"Parterre"},
	}, &made)
	return made.ID, made.Secret, err
}

// RemoveWebhooks deletes all webhooks to an address but one.
func (s *Client) RemoveWebhooks(ctx context.Context, address, keep string) error {
	all, err := s.endpointsAt(ctx, address)
	if err != nil {
		return err
	}

	for _, e := range all {
		if e.ID != keep {
			err = errors.Join(err, s.removeWebhook(ctx, e.ID))
		}
	}
	return err
}

func (s *Client) removeWebhook(ctx context.Context, id string) error {
	return s.call(ctx, http.MethodDelete, "/v1/webhook_endpoints/"+id, "", nil, new(named))
}
