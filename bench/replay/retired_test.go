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
	server.Config.ErrorLog = log.New(io.Discard, "", 0) // the replay's other calls refuse the certificate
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

func TestAutoRoomsSuitTheNumberOfPlaces(t *testing.T) {
	r := AutoRooms(Random, 80_000)
	if r.PerMinute != 6000 || r.MaxInside != 18_000 || r.Before != 30*time.Second || r.Check(1) != nil {
		t.Errorf("%+v", r)
	}
}
