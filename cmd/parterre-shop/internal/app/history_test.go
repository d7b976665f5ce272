package app

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestNothingWorksBeforeTheComparison(t *testing.T) {
	stopped, stop := context.WithCancel(t.Context())
	stop()
	h, answer := &history{checked: make(chan struct{})}, httptest.NewRecorder()
	h.then(stopped, func(context.Context) { t.Error("a worker has started") })
	h.before(stopped, http.NotFoundHandler()).ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "/", nil))
	if answer.Code != http.StatusServiceUnavailable {
		t.Errorf("a page gives %d", answer.Code)
	}
}
