package chaos

import (
	"net/http"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/internal/unreliable"
)

func TestUnreliableClientsVisitEveryPortAndCompleteNoWrite(t *testing.T) {
	ports := map[string]bool{}
	for _, c := range unreliableClients(&nodes.Node{HTTP: "http", Admin: "admin", Peer: "peer"}) {
		ports[c.Port.Address] = true
		x := c.Exchange
		operations := strings.Count(x.Body, `"op"`)
		onlyReads := operations > 0 && operations == strings.Count(x.Body, `"get_hold"`)
		if x.Method == http.MethodPost && !onlyReads && c.Stage > unreliable.InBody {
			t.Errorf("%s: the history would lack this write", c)
		}
	}
	if len(ports) != 3 {
		t.Error(ports)
	}
}
