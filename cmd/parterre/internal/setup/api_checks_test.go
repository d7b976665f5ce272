package setup

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/httpapi/client"
)

func TestTheAPIMovesOnlyWithKeysAndWithoutLeavingAShop(t *testing.T) {
	for _, c := range []struct{ address, mode, nodeMode, proxies, refusal string }{
		{"0.0.0.0", "on", "on", "10.0.0.1", ""},
		{"0.0.0.0", "warn", "warn", "", "parterre access on"},
		{"192.0.2.2", "off", "off", "", "parterre access on"},
		{"0.0.0.0", "on", "off", "", "setting auth"},
		{"10.0.0.2", "off", "off", "10.0.0.1", ""},
		{"192.0.2.2", "on", "on", "127.0.0.1, 10.0.0.1", "the member at 10.0.0.1"},
		{"192.0.2.2", "on", "on", "10.0.0.7,10.0.0.0/24", ""},
	} {
		s, err := runWithAPIFlags(t, "--http-address "+c.address)
		if err != nil {
			t.Fatal(err)
		}
		s.settings = server.Settings{"peer": "10.0.0.2:7080", "http": "10.0.0.2:8080", "trusted-proxies": c.proxies}

		// One answer serves as the readiness, the members and the access mode.
		api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"status": "ready", "mode": %q, "node_mode": %q, "members": [{"peer": "10.0.0.1:7080"}]}`,
				c.mode, c.nodeMode)
		}))
		t.Cleanup(api.Close)
		if s.api, err = client.New(client.Options{Endpoints: []string{api.URL}}); err != nil {
			t.Fatal(err)
		}

		err = s.checkAPIMove(t.Context())
		if (err != nil) != (c.refusal != "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%+v: %v", c, err)
		}
		s.api.Close()
	}
}
