package jsonapi

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestSecretsFollowNoRedirectToAnotherServer(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("another server got %v", r.Header)
	}))
	defer other.Close()
	service := httptest.NewServer(http.RedirectHandler(other.URL, http.StatusTemporaryRedirect))
	defer service.Close()
	r := &Request{Method: http.MethodPost, URL: service.URL, Token: "secret", Header: http.Header{"Api-Key": {"secret"}}}
	err := r.Do(t.Context())
	if refusal, is := errors.AsType[*Refusal](err); !is || refusal.Status != http.StatusTemporaryRedirect {
		t.Error(err)
	}
}
