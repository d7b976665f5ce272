//go:build ledger

package reports_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

func TestHledgerFindsEachFigureThatDiffers(t *testing.T) {
	h := newHouse(t)
	h.pays("odd (1) ; x", "cash", 1, oddName)
	q := h.days(2, 2)
	q.Until = time.Now().Add(time.Hour)
	check := func(provider map[string]int64, fault string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "hledger", "-f", "-", "check", "ordereddates")
		cmd.Stdin, cmd.Env = strings.NewReader(h.ledger(q, provider)), append(os.Environ(), "LC_ALL=C.UTF-8")
		if said, err := cmd.CombinedOutput(); (err == nil) != (fault == "") || !strings.Contains(string(said), fault) {
			t.Errorf("%v: %s, want a fault in %q", err, said, fault)
		}
	}
	check(map[string]int64{"CHF": 51_50}, "")
	check(nil, "")
	check(map[string]int64{"CHF": 51_51}, "assets:provider")
	check(map[string]int64{}, "assets:provider")
	h.exec(`update purchases set outstanding = 1, currency = 'CHF'`)
	check(nil, "assets:buyers")
}
