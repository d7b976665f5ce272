package replay

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/trace"
)

func TestAReplayTrustsTheAuthorityOfItsOptions(t *testing.T) {
	server := httptest.NewUnstartedServer(httputil.NewSingleHostReverseProxy(
		&url.URL{Scheme: "http", Host: newShop(t, granted).addr()}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0) // the replay's end may interrupt a handshake
	server.StartTLS()
	defer server.Close()
	result, err := Play(t.Context(), Options{
		Stage: hallStage(t, 8, 1), Source: holds(2, time.Millisecond), Retry: trace.DefaultRetry(), Speed: 1,
		Endpoints: []string{server.URL}, TLS: server.Client().Transport.(*http.Transport).TLSClientConfig,
	})
	if err != nil || result.Pressure.Accepted != 2 {
		t.Errorf("%+v, %v", result, err)
	}
}
