package stripe

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/base/jobs"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/selling/pay"
	"github.com/parterre/parterre/internal/redirect"
)

// Error is an answer that is not a success.
type Error struct {
	Status  int
	Type    string `json:"type"`
	Code    string `json:"code"`
	Message string `json:"message"`
	isWrite bool
}

func (e *Error) Error() string {
	return fmt.Sprintf("stripe: %d %s %s: %s", e.Status, e.Type, e.Code, e.Message)
}

// Is reports whether the answer means ErrRefused, ErrUnknown, ErrBusy or ErrUndecided.
func (e *Error) Is(target error) bool {
	switch e.Status {
	case http.StatusTooManyRequests:
		return target == pay.ErrBusy
	case http.StatusBadRequest:
		if e.Code == "rate_limit" { // older accounts get this for too many calls
			return target == pay.ErrBusy
		}
		return target == pay.ErrRefused && e.Type == "invalid_request_error"
	case http.StatusPaymentRequired, http.StatusForbidden:
		return target == pay.ErrRefused
	case http.StatusNotFound:
		return target == pay.ErrUnknown && e.Code == "resource_missing"
	case http.StatusInternalServerError:
		return target == pay.ErrUndecided && e.isWrite
	}
	return false
}

// Reason returns Stripe's own words, for people.
func (e *Error) Reason() string { return cmp.Or(e.Message, e.Code) }

// Stuck reports whether a new key is needed. Stripe stores its first answer to a key, even an internal error, and
// refuses a different request with that key.
func (s *Client) Stuck(err error) bool {
	e, found := errors.AsType[*Error](err)
	return found && (e.Is(pay.ErrUndecided) || e.Status == http.StatusBadRequest && e.Type == "idempotency_error")
}

const (
	maxAnswerBytes = 8 << 20
	// A rate-limited call is retried after pauses between these bounds, so that a short peak fails no purchase.
	firstPause, lastPause = 250 * time.Millisecond, time.Second
)

// call makes a call. Stripe does nothing before it refuses one as too many, so that call is safe to repeat.
func (s *Client) call(ctx context.Context, method, path, key string, form url.Values, out any) error {
	once := func() error { return s.callOnce(ctx, method, path, key, form, out) }
	return repeat(ctx, func() error { return s.paceOf(method, path).run(ctx, once) }, isOneTooMany)
}

// isOneTooMany reports whether Stripe has refused a call for its rate limit, which older accounts do with status 400.
func isOneTooMany(err error) bool { return statusOf(err) != 0 && errors.Is(err, pay.ErrBusy) }

// mayPass reports whether an error is temporary: it comes from the network or from Stripe, not from the request.
func mayPass(err error) bool {
	status := statusOf(err)
	return err != nil && (status == 0 || status >= http.StatusInternalServerError || isOneTooMany(err))
}

// repeat makes a call up to four times, for as long as its error satisfies isOfKind.
func repeat(ctx context.Context, call func() error, isOfKind func(error) bool) error {
	for pause := firstPause; ; pause *= 2 {
		err := call()
		if !isOfKind(err) || pause > lastPause {
			return err
		}
		if jobs.Sleep(ctx, pause/2+rand.N(pause)) != nil {
			return err
		}
	}
}

// statusOf returns the HTTP status of a refusal; 0 = err is no refusal.
func statusOf(err error) int {
	if e, found := errors.AsType[*Error](err); found {
		return e.Status
	}
	return 0
}

func (s *Client) callOnce(ctx context.Context, method, path, key string, form url.Values, out any) error {
	address := cmp.Or(s.URL, stripeURL) + path
	request, err := http.NewRequestWithContext(ctx, method, address, strings.NewReader(form.Encode()))
	if err != nil {
		return fmt.Errorf("stripe: %w", err)
	}
	// Go would send it again by itself when the connection breaks. The caller has to read the payment before, since
	// the provider may have forgotten the key.
	request.GetBody = nil
	request.Header.Set("Authorization", "Bearer "+s.Secret)
	request.Header.Set("Stripe-Version", stripeVersion)
	if method == http.MethodPost {
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		request.Header.Set("Idempotency-Key", key)
	}
	answer, err := redirect.Within(s.HTTP).Do(request)
	if err != nil {
		return fmt.Errorf("stripe: %w", err)
	}
	defer func() { _ = answer.Body.Close() }()
	body := json.NewDecoder(io.LimitReader(answer.Body, maxAnswerBytes))
	if answer.StatusCode != http.StatusOK {
		var problem struct{ Error Error }
		_ = body.Decode(&problem) // the status says enough
		problem.Error.Status, problem.Error.isWrite = answer.StatusCode, method == http.MethodPost
		return &problem.Error
	}
	if err := body.Decode(out); err != nil {
		return fmt.Errorf("stripe: %w", err)
	}
	return nil
}

// named is a part of each of Stripe's objects.
type named struct {
	ID string `json:"id"`
}

func (n named) name() string { return n.ID }

// page is a part of a list.
type page[T any] struct {
	Data []T  `json:"data"`
	More bool `json:"has_more"`
}

// list reads a list page by page, the newest first. query is empty, or begins with "&".
func list[T interface{ name() string }](ctx context.Context, s *Client, kind, query string) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for after, more := "", true; more; {
			var next page[T]
			read := func() error {
				next = page[T]{}
				return s.callOnce(ctx, http.MethodGet, "/v1/"+kind+"?limit=100"+query+after, "", nil, &next)
			}
			if err := repeat(ctx, read, mayPass); err != nil { // or a long list would seldom be read to its end
				var none T
				yield(none, err)
				return
			}
			for _, object := range next.Data {
				if !yield(object, nil) {
					return
				}
				after = "&starting_after=" + object.name()
			}
			more = next.More && len(next.Data) > 0
		}
	}
}

func collect[T any](objects iter.Seq2[T, error]) (all []T, err error) {
	for object, err := range objects {
		if err != nil {
			return nil, err
		}
		all = append(all, object)
	}
	return all, nil
}
