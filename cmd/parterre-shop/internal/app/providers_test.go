package app

import (
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
)

func TestCallsOfTheProviderReuseTheirConnections(t *testing.T) {
	const atOnce = 8
	var arriving, calling sync.WaitGroup
	callers := make(chan string, 2*atOnce)
	provider := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		callers <- r.RemoteAddr
		arriving.Done()
		arriving.Wait() // so that each call needs a connection of its own
	}))
	defer provider.Close()
	for range 2 {
		arriving.Add(atOnce)
		for range atOnce {
			calling.Go(func() {
				answer, err := providerNetwork().Get(provider.URL)
				if err != nil {
					t.Error(err)
					return
				}
				_ = answer.Body.Close()
			})
		}
		calling.Wait()
	}
	close(callers)
	connections := map[string]bool{}
	for caller := range callers {
		connections[caller] = true
	}
	if len(connections) != atOnce {
		t.Errorf("%d calls at once opened %d connections", atOnce, len(connections))
	}
}
