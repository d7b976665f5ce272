package stripe

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
)

// Check tries the key with the calls of a purchase, and looks at the webhook and the payment methods. The text says
// what was found, and the error what is missing, a line for each thing.
func (s *Client) Check(ctx context.Context, shop pay.Shop) (found string, err error) {
	found, err = s.checkAccount(ctx, shop)
	if found == "" { // Stripe cannot be asked
		return "", err
	}
	err = errors.Join(s.checkWebhook(ctx, shop.Webhook()), err)
	if s.WebhookSecret != "" && !strings.HasPrefix(s.WebhookSecret, "whsec_") {
		err = errors.Join(err, errors.New(WebhookVariable+" does not begin with whsec_: copy the webhook's signing secret"))
	}
	return found, err
}

// CheckNewKey works like Check, for a key with which the shop has yet to make its webhook.
func (s *Client) CheckNewKey(ctx context.Context, shop pay.Shop) error {
	_, err := s.checkAccount(ctx, shop, s.webhookTrial())
	return err
}

// checkAccount tries what a purchase needs, and further calls. Its text is empty if Stripe cannot be asked.
func (s *Client) checkAccount(ctx context.Context, shop pay.Shop, further ...trial) (found string, err error) {
	if s.Secret == "" {
		return "", pay.ErrNoKeys
	}
	var account struct {
		Charges  bool   `json:"charges_enabled"`
		Currency string `json:"default_currency"`
	}
	err = s.call(ctx, http.MethodGet, "/v1/account", "", nil, &account)
	isTest := strings.Contains(s.Secret, "_test_")
	switch {
	case statusOf(err) == http.StatusUnauthorized:
		return "", errors.New("the secret key is not valid: copy it again from Stripe's page API keys")
	case err != nil && statusOf(err) != http.StatusForbidden:
		return "", err
	case err != nil:
		err = cannot("check the account", "read Accounts", err)
	case !account.Charges && !isTest:
		err = errors.New("the account cannot take payments yet: complete it in Stripe's dashboard")
	}
	if len(shop.Currencies) == 0 {
		shop.Currencies = []string{strings.ToUpper(cmp.Or(account.Currency, "usd"))}
	}
	err = errors.Join(err, runTrials(ctx, slices.Concat(s.pageTrials(shop), s.paymentTrials(), further)))
	methods, lacking := s.checkMethods(ctx)
	found = "buyers can pay by " + strings.Join(methods, ", ")
	if isTest {
		found += "; the key is for tests, so no money moves"
	}
	return found, errors.Join(err, lacking)
}

// Ping reads the list of reports. A small account may make only 10,000 reads a month, but reads of reports do not count
// (docs.stripe.com/rate-limits). If that read fails, a read of payments decides, since the shop sells without reports.
func (s *Client) Ping(ctx context.Context) (err error) {
	for _, kind := range []string{"reporting/report_runs", "checkout/sessions"} {
		err = s.callOnce(ctx, http.MethodGet, "/v1/"+kind+"?limit=1", "", nil, new(json.RawMessage))
		if err == nil || statusOf(err) == http.StatusForbidden || isOneTooMany(err) { // a restricted key is valid
			return nil
		}
	}
	return err
}

func (s *Client) checkWebhook(ctx context.Context, address string) error {
	endpoints, err := s.endpointsAt(ctx, address)
	if err != nil {
		return cannot("check its webhook", "read Webhook Endpoints", err)
	}
	if len(endpoints) == 0 {
		return fmt.Errorf("no webhook leads to %s: make one with the events %s", address, strings.Join(WebhookEvents, ", "))
	}
	endpoints = slices.DeleteFunc(endpoints, func(e endpoint) bool { return e.Status != "enabled" })
	if len(endpoints) == 0 {
		return fmt.Errorf("the webhook to %s is disabled: enable it in Stripe's dashboard", address)
	}
	missing := slices.DeleteFunc(slices.Clone(WebhookEvents), func(event string) bool {
		return slices.ContainsFunc(endpoints, func(e endpoint) bool {
			return slices.Contains(e.Events, event) || slices.Contains(e.Events, "*")
		})
	})
	if len(missing) > 0 {
		return fmt.Errorf("the webhook to %s lacks events: add %s", address, strings.Join(missing, ", "))
	}
	return nil
}

// methodSettings is a payment method configuration: it has a field for each method, beside some others.
type methodSettings map[string]json.RawMessage

func (m methodSettings) name() string { return strings.Trim(string(m["id"]), `"`) }

// checkMethods returns the methods that are switched on, and that the shop offers.
func (s *Client) checkMethods(ctx context.Context) (methods []string, err error) {
	for settings, err := range list[methodSettings](ctx, s, "payment_method_configurations", "") {
		if err != nil {
			return nil, cannot("check the payment methods", "read Payment Method Configurations", err)
		}
		if string(settings["is_default"]) != "true" || strings.HasPrefix(string(settings["application"]), `"`) {
			continue // Checkout uses the account's own default, and not that of a platform
		}
		for _, name := range slices.Sorted(maps.Keys(settings)) {
			var method struct{ Available bool }
			if json.Unmarshal(settings[name], &method) == nil && method.Available && !slices.Contains(tooSlow, name) {
				methods = append(methods, name)
			}
		}
	}
	if len(methods) == 0 {
		return nil, errors.New("no payment method is on that pays within minutes: switch cards on in Stripe's dashboard")
	}
	return methods, nil
}
