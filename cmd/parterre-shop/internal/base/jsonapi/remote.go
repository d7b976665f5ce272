// Package jsonapi calls the JSON APIs of other companies.
package jsonapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"time"

	"github.com/parterre/parterre/internal/redirect"
)

const (
	timeLimit = 8 * time.Second
	maxBytes  = 16 << 20 // of an answer
	maxText   = 300      // of one that explains an error
)

// Request is a request, and where its answer goes.
type Request struct {
	Method, URL    string
	Token          string      // for the header Authorization
	User, Password string      // in place of a token
	Header         http.Header // further fields
	Body, Answer   any         // JSON; nil = there is none
}

// Refusal says that a service did not do what it was asked.
type Refusal struct {
	Status int
	Text   string
}

func (r *Refusal) Error() string { return fmt.Sprintf("it answered %d: %s", r.Status, r.Text) }

// Do sends the request. Errors do not have its address, since there may be a key in it.
func (r *Request) Do(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	answer, err := r.send(ctx)
	if failed, is := errors.AsType[*url.Error](err); is {
		return failed.Err
	}
	if err != nil {
		return err
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(io.LimitReader(answer.Body, maxBytes))
	switch {
	case err != nil:
		return err
	case answer.StatusCode/100 != 2:
		return &Refusal{answer.StatusCode, string(text[:min(len(text), maxText)])}
	case r.Answer == nil:
		return nil
	}
	return json.Unmarshal(text, r.Answer)
}

func (r *Request) send(ctx context.Context) (*http.Response, error) {
	var body io.Reader
	if r.Body != nil {
		text, err := json.Marshal(r.Body)
		if err != nil {
			return nil, err
		}
		body = bytes.NewReader(text)
	}
	request, err := http.NewRequestWithContext(ctx, r.Method, r.URL, body)
	if err != nil {
		return nil, err
	}
	maps.Copy(request.Header, r.Header)
	request.Header.Set("Content-Type", "application/json")
	if r.Token != "" {
		request.Header.Set("Authorization", "Bearer "+r.Token)
	}
	if r.User != "" {
		request.SetBasicAuth(r.User, r.Password)
	}
	return redirect.Within(http.DefaultClient).Do(request)
}
