package stripe

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestTheSecretFollowsNoRedirectToAnotherServer(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("another server got %v", r.Header)
	}))
	defer other.Close()
	provider := httptest.NewServer(http.RedirectHandler(other.URL, http.StatusFound))
	defer provider.Close()
	s := &Client{URL: provider.URL, Secret: "sk_test", HTTP: provider.Client()}
	if err := s.callOnce(t.Context(), http.MethodGet, "/v1/account", "", nil, new(any)); err == nil {
		t.Error("a redirect counts as a success")
	}
}
