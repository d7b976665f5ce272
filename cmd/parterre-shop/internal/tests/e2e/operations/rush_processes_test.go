//go:build peers

package operations

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-relay/salesdb"
	"github.com/parterre/parterre/cmd/parterre-relay/salesdb/pgtest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/rush"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
	"github.com/parterre/parterre/internal/testing/testbuild"
)

func TestARushIsMeasured(t *testing.T) {
	t.Parallel()
	node := testbuild.Program(t, "parterre")
	file := filepath.Join(t.TempDir(), "rush.json")
	args := append(strings.Fields(`rush --purchases 3 --warm-up 1 --buyers 2 --seats 100 --earlier-purchases 30
		--past-events 3 --waiting 7 --stay 0s --provider-delay 20ms --mail-delay 10ms --mail-workers 2
		--no-attachments --json`), file)
	if storetest.OnPostgres() {
		args = append(args, "--postgres", storetest.Empty(t), "--streams", "shop")
	}
	command := exec.CommandContext(t.Context(), os.Args[0], args...)
	command.Env = append(os.Environ(), asShop+"=1", "PARTERRE="+node)
	said, err := command.CombinedOutput()
	t.Log(string(said))
	if err != nil || !strings.Contains(string(said), "Money, tickets and mails agree") {
		t.Fatal("the run has failed: ", err)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var r rush.Report
	if err := json.Unmarshal(text, &r); err != nil {
		t.Fatal(err)
	}
	if r.Purchases != 3 || r.TicketsPerHour <= 0 || r.TotalMillis == nil || *r.TotalMillis <= 0 || len(r.Waits) == 0 ||
		r.ClusterCalls < 2 || r.ProviderCalls < 2 || r.ShopPeakBytes < 1<<20 || r.ProviderDelayMillis != 20 ||
		r.SQL == nil || r.SQL.Transactions < 1 || r.SQL.Statements <= r.SQL.Transactions {
		t.Error(string(text))
	}
	if r.Room == nil || r.Room.Visitors != 7 || r.Room.Streams != 7 || len(r.Room.Bytes) != 4 ||
		r.Room.Bytes["shop"] <= 0 {
		t.Error(string(text))
	}
}

// A rush writes into the older shop's tables with today's code.
func TestAnUpgradeCanBeMeasuredAgainstTheOldShop(t *testing.T) {
	if *oldNode == "" {
		t.Skip("make upgrade runs it")
	}
	args := strings.Fields(`rush --purchases 3 --warm-up 1 --buyers 2 --seats 100 --earlier-purchases 30 --rounds 1
		--beside`)
	command := exec.CommandContext(t.Context(), os.Args[0], append(args, *oldNode)...)
	command.Env = append(os.Environ(), asShop+"=1", "PARTERRE="+testbuild.Program(t, "parterre"))
	if said, err := command.CombinedOutput(); err != nil ||
		strings.Count(string(said), "Money, tickets and mails agree") != 3 {
		t.Fatalf("the run has failed: %v\n%s", err, said)
	}
}

func TestARushRefusesTheDatabaseOfARelay(t *testing.T) {
	t.Parallel()
	database := pgtest.Database(t)
	if _, err := rush.InspectPostgres(t.Context(), database); err != nil {
		t.Fatal("an empty database: ", err)
	}
	db, err := salesdb.OpenPostgres(database)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(salesdb.Migrate(t.Context(), db), db.Close()); err != nil {
		t.Fatal(err)
	}
	_, err = rush.InspectPostgres(t.Context(), database)
	if err == nil || !strings.Contains(err.Error(), "has tables") {
		t.Errorf("it was not refused: %v", err)
	}
}
