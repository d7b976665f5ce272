//go:build ledger

package sale_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/finance/reports"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/saletest"
)

func TestTheLedgerFilesAssertionsHoldAfterEveryStory(t *testing.T) {
	for story := range stories {
		t.Run(story, func(t *testing.T) {
			w := saletest.NewWorld(t)
			live(w, t, story, story)
			var file strings.Builder
			b := &reports.Books{Store: w.DB, Zone: time.UTC}
			today := &reports.Query{From: time.Now().Add(-time.Hour), Until: time.Now().Add(time.Hour)}
			if err := b.WriteLedger(t.Context(), today, &file, nil); err != nil {
				t.Fatal(err)
			}
			hledger(t, file.String())
		})
	}
}

func TestHledgerAcceptsTheBooksOfAStorm(t *testing.T) {
	blow(newStorm(t), func(file string) {
		t.Logf("hledger, after %d assertions:\n%s", strings.Count(file, " = "), hledger(t, file))
	})
}

// hledger returns the balances of a ledger file. The test fails unless all its assertions hold.
func hledger(t *testing.T, file string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "hledger", "-f", "-", "balance", "--flat")
	cmd.Stdin, cmd.Env = strings.NewReader(file), append(os.Environ(), "LC_ALL=C.UTF-8")
	said, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("hledger: %v: %s", err, said)
	}
	return string(said)
}
