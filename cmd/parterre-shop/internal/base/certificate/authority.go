package certificate

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	// maxAnswerBytes has room for the longest chain of certificates.
	maxAnswerBytes = 1 << 20

	// A request is repeated only while a visitor's handshake can wait for it.
	maxRetries    = 5
	maxRetryPause = 10 * time.Second
	// maxWait bounds what the authority can ask for.
	maxWait = 7 * 24 * time.Hour

	// Let's Encrypt pauses a name after 1,152 failed checks in a row. So after manyOrders without a certificate, each
	// failure is followed by restAfterMany. That begins after otherPortTime, in which autocert tries the other port.
	manyOrders    = 48
	restAfterMany = 6 * time.Hour
	otherPortTime = 30 * time.Second
)

// authority carries requests to the authority. It logs and stores the reasons for refusals, which autocert drops, and
// holds orders back that would only use up the authority's limits.
type authority struct {
	network http.RoundTripper
	log     *slog.Logger
	folder  string

	mu                  sync.Mutex
	orderURL            string
	orders              int // since the last certificate
	restFrom, restUntil time.Time
}

// problem is an error of the authority (RFC 8555, 6.7).
type problem struct{ Type, Detail string }

// document has the fields of a directory, a problem, an order and an authorization.
type document struct {
	problem
	NewOrder   string
	Error      problem
	Challenges []struct{ Error problem }
}

func (a *authority) RoundTrip(request *http.Request) (*http.Response, error) {
	if err := a.admit(request.URL.String()); err != nil {
		return nil, errors.Join(err, request.Body.Close())
	}
	answer, err := a.network.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(io.LimitReader(answer.Body, maxAnswerBytes))
	if err := errors.Join(err, answer.Body.Close()); err != nil {
		return nil, err
	}
	answer.Body = io.NopCloser(bytes.NewReader(text))
	var d document
	_ = json.Unmarshal(text, &d) // a certificate is no JSON
	a.note(request.URL.String(), answer, &d)
	return answer, nil
}

// admit returns an error for an order that has to wait.
func (a *authority) admit(address string) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if now := time.Now(); address == a.orderURL && !now.Before(a.restFrom) && now.Before(a.restUntil) {
		return fmt.Errorf("the next order waits until %s, because of the authority's limits", a.restUntil.Format(timeForm))
	}
	return nil
}

func (a *authority) note(address string, answer *http.Response, d *document) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case d.NewOrder != "":
		a.orderURL = d.NewOrder
	case strings.HasSuffix(d.Type, ":badNonce"): // the request is repeated at once
	case answer.StatusCode >= http.StatusBadRequest:
		if wait := retryAfter(answer); wait > maxRetryPause {
			a.restFrom, a.restUntil = time.Now(), time.Now().Add(wait)
		}
		a.report("the authority refused a request", strings.TrimSpace(answer.Status+" "+d.Detail))
	case address == a.orderURL:
		a.orders++
	case d.Error.Detail != "":
		a.report("the authority refused the order", d.Error.Detail)
	case strings.HasPrefix(answer.Header.Get("Content-Type"), "application/pem-certificate-chain"):
		a.orders, a.restUntil = 0, time.Time{}
		forgetTrouble(a.folder)
	}
	for _, challenge := range d.Challenges {
		if challenge.Error.Detail == "" {
			continue
		}
		if a.orders >= manyOrders && !time.Now().Before(a.restUntil) {
			a.restFrom, a.restUntil = time.Now().Add(otherPortTime), time.Now().Add(restAfterMany)
		}
		a.report("the authority could not verify the shop's name", challenge.Error.Detail)
	}
}

func (a *authority) report(message, why string) {
	log := a.log
	if time.Now().Before(a.restUntil) {
		log = log.With("next_order", a.restUntil)
	}
	log.Warn(message, "why", why)
	if err := (Trouble{why, a.restUntil}).write(a.folder); err != nil {
		a.log.Warn("the authority's answer was not stored", "error", err)
	}
}

// retryAfter returns how long an answer asks to wait, in either form of RFC 9110, 10.2.3.
func retryAfter(answer *http.Response) time.Duration {
	text := answer.Header.Get("Retry-After")
	if at, err := http.ParseTime(text); err == nil {
		return min(time.Until(at), maxWait)
	}
	seconds, _ := strconv.ParseUint(text, 10, 32) // 0 without the header
	return min(time.Duration(seconds)*time.Second, maxWait)
}

// backOff returns the pause before a failed request is repeated; 0 = it is not repeated.
func backOff(failures int, _ *http.Request, answer *http.Response) time.Duration {
	wait := retryAfter(answer)
	isPaused := answer.StatusCode == http.StatusTooManyRequests && wait == 0
	if isPaused || wait > maxRetryPause || failures > maxRetries {
		return 0
	}
	return max(wait, time.Duration(failures)*time.Second)
}
