package webhook

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"code.dny.dev/ssrf"

	"github.com/parterre/parterre/cmd/cli"
)

const (
	// attemptTimeout bounds one request, from the look-up of the name to the end of the answer.
	attemptTimeout = 15 * time.Second
	// maxAnswerBytes is how much of an answer is read, so that the connection can be used again.
	maxAnswerBytes = 16 << 10
)

// message is one change on its way to an endpoint.
type message struct {
	event    string
	revision int64
	kind     string
	at       time.Time
	change   []byte
	reuses   int // how often a restore has freed the revision
}

// id returns an id that is the same in each attempt, so that receivers can detect duplicates.
func (m *message) id() string {
	if m.reuses > 0 {
		return fmt.Sprintf("%s-%d-r%d", m.event, m.revision, m.reuses)
	}
	return fmt.Sprintf("%s-%d", m.event, m.revision)
}

// body returns the message's body in the form that the standard recommends.
func (m *message) body() ([]byte, error) {
	return json.Marshal(struct {
		Type      string          `json:"type"`
		Timestamp time.Time       `json:"timestamp"`
		Data      json.RawMessage `json:"data"`
	}{m.kind, m.at.UTC(), m.change})
}

// signature signs a message with each secret.
func signature(secrets []Secret, id, timestamp string, body []byte) string {
	var signatures []string
	for _, secret := range secrets {
		mac := hmac.New(sha256.New, secret)
		fmt.Fprintf(mac, "%s.%s.%s", id, timestamp, body)
		signatures = append(signatures, "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	}
	return strings.Join(signatures, " ")
}

// newHTTPClient makes requests to public addresses, or to any. The address is checked when a connection is made, so that
// no name can point elsewhere meanwhile. Redirects are not followed, and no proxy is used.
func newHTTPClient(private bool) *http.Client {
	dialer := &net.Dialer{Timeout: 5 * time.Second}
	if !private {
		dialer.Control = onlyPublic
	}
	return &http.Client{
		Timeout: attemptTimeout,
		Transport: &http.Transport{
			DialContext: dialer.DialContext, MaxIdleConnsPerHost: maxConcurrency, IdleConnTimeout: time.Minute,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// onlyPublic refuses to connect to an address that is not public.
var onlyPublic = ssrf.New(ssrf.WithAnyPort()).Safe

// statusError is an answer that is no success.
type statusError int

func (s statusError) Error() string {
	return fmt.Sprintf("the endpoint answered %d %s", s, http.StatusText(int(s)))
}

// post sends a message once.
func (e *Endpoint) post(ctx context.Context, by *http.Client, m *message) error {
	body, err := m.body()
	if err != nil {
		return err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, e.URL, bytes.NewReader(body))
	if err != nil {
		return err
	}
	timestamp := strconv.FormatInt(time.Now().Unix(), 10)
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("User-Agent", "parterre-relay/"+cli.Version())
	r.Header.Set("Webhook-Id", m.id())
	r.Header.Set("Webhook-Timestamp", timestamp)
	r.Header.Set("Webhook-Signature", signature(e.Secrets, m.id(), timestamp, body))
	answer, err := by.Do(r)
	if errors.Is(err, ssrf.ErrProhibitedIP) {
		return fmt.Errorf("%w; for an address in your own network, give the endpoint private: true", err)
	}
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	_, _ = io.CopyN(io.Discard, answer.Body, maxAnswerBytes) // the status has said all
	if answer.StatusCode < 200 || answer.StatusCode > 299 {
		return statusError(answer.StatusCode)
	}
	return nil
}
