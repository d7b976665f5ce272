package stripe

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/internal/guard"
)

// trial makes one of the shop's calls in a way that moves no money.
type trial struct {
	action string // completes "the shop cannot"
	right  string // that a restricted key needs, with the resource's name in Stripe's dashboard
	try    func(context.Context) error
}

// runTrials runs trials at the same time, and returns an error with a line for each failure.
func runTrials(ctx context.Context, trials []trial) error {
	failures := make([]error, len(trials))
	var running sync.WaitGroup
	for i, t := range trials {
		task := guard.Task(nil, "trying to "+t.action).OnPanic(func(err error) { failures[i] = err })
		task.GoIn(&running, func() {
			if err := t.try(ctx); err != nil {
				failures[i] = cannot(t.action, t.right, err)
			}
		})
	}
	running.Wait()
	return errors.Join(failures...)
}

// cannot explains a call that failed. It keeps Stripe's words, which also name a right that an expanded object needs.
func cannot(action, right string, err error) error {
	if statusOf(err) == http.StatusForbidden {
		return fmt.Errorf("the shop cannot %s: allow this restricted key to %s (Stripe says: %s)",
			action, right, pay.Reason(err))
	}
	return fmt.Errorf("the shop cannot %s: %w", action, err)
}

// maxTrialPages bounds the currencies that are tried, so that a check leaves most of the rate limit to buyers.
const maxTrialPages = 5

// pageTrials returns a trial of the payment page for each of a shop's currencies.
func (s *Client) pageTrials(shop pay.Shop) (trials []trial) {
	currencies := slices.Compact(slices.Sorted(slices.Values(shop.Currencies)))
	for _, currency := range currencies[:min(len(currencies), maxTrialPages)] {
		try := func(ctx context.Context) error { return s.tryPage(ctx, shop.URL, currency) }
		trials = append(trials, trial{"use a payment page in " + currency, "write Checkout Sessions", try})
	}
	return trials
}

// expireLimit bounds the call that expires a trial's session, which is made even if the check was interrupted.
const expireLimit = 5 * time.Second

// tryPage opens a session as a purchase does, reads it, and expires it.
func (s *Client) tryPage(ctx context.Context, shopURL, currency string) error {
	payment, err := s.openTrialPage(ctx, shopURL, currency)
	if err != nil {
		return err
	}
	_, err = s.Read(ctx, payment.ID)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), expireLimit)
	defer cancel()
	return errors.Join(err, s.Cancel(ctx, rand.Text(), payment))
}

// openTrialPage opens a session that names neither shop nor purchase, so webhooks, reconciliation and recovery skip it.
// The minimum of a converted payment depends on the day's rate, so a refused amount is followed by a larger amount.
func (s *Client) openTrialPage(ctx context.Context, shopURL, currency string) (payment *pay.Payment, err error) {
	for _, timesMinimum := range []int64{20, 2_000, 200_000} {
		payment, err = s.Open(ctx, rand.Text(), &pay.Order{
			Title: "Check of the shop's connection", Currency: currency, Amount: timesMinimum * s.MinPayment(currency),
			Return: shopURL + "/", SecondFactor: true, Payers: pay.UnhiddenCards,
		})
		if !hasCode(err, "amount_too_small") {
			break
		}
	}
	return payment, err
}

// paymentTrials returns trials of the calls that follow a buyer's payment. The writes name a payment that does not exist.
func (s *Client) paymentTrials() []trial {
	const amount = 100
	absent := &pay.Payment{State: pay.Authorised, Reference: "pi_000000000000000000000000"}
	return []trial{
		{"capture payments", "write Payment Intents", func(ctx context.Context) error {
			_, err := s.Capture(ctx, rand.Text(), absent, amount)
			return ignoreMissing(err)
		}},
		{"cancel payments", "write Payment Intents", func(ctx context.Context) error {
			return ignoreMissing(s.Cancel(ctx, rand.Text(), absent))
		}},
		{"refund payments", "write Charges and Refunds", func(ctx context.Context) error {
			_, err := s.Refund(ctx, rand.Text(), absent, amount)
			return ignoreMissing(err)
		}},
		{"read payments", "read Payment Intents", func(ctx context.Context) error {
			_, err := s.PurchaseOf(ctx, absent.Reference)
			return ignoreMissing(err)
		}},
		s.listTrial("checkout/sessions", expand, "read Checkout Sessions"),
		s.listTrial("refunds", "payment_intent", "read Charges and Refunds"),
		s.listTrial("disputes", "payment_intent", "read Disputes"),
	}
}

// listTrial returns a trial that reads the newest object of a kind, expanded as the daily comparison reads it.
func (s *Client) listTrial(kind, expanded, right string) trial {
	path := "/v1/" + kind + "?limit=1" + createdSince(time.Time{}, expanded)
	return trial{"read " + kind, right, func(ctx context.Context) error {
		return s.call(ctx, http.MethodGet, path, "", nil, new(json.RawMessage))
	}}
}

// webhookTrial returns a trial that deletes a webhook which does not exist.
func (s *Client) webhookTrial() trial {
	return trial{"make its webhook", "write Webhook Endpoints", func(ctx context.Context) error {
		return ignoreMissing(s.removeWebhook(ctx, "we_000000000000000000000000"))
	}}
}

// ignoreMissing returns nil if Stripe has allowed a call, and then found no such object. It goes by the code, since an
// id among the parameters may get the status 400 in place of 404.
func ignoreMissing(err error) error {
	if hasCode(err, "resource_missing") {
		return nil
	}
	return err
}

func hasCode(err error, code string) bool {
	refusal, isRefusal := errors.AsType[*Error](err)
	return isRefusal && refusal.Code == code
}
