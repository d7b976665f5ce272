package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/cli"
)

func TestRecordSettingsComeFromEverywhere(t *testing.T) {
	c, err := resolved(t, "record-file-age: 5m\n", map[string]string{"PARTERRE_RECORD": "/from/env", "PARTERRE_RECORD_FILE_BYTES": "1000"})
	if err != nil || c.Record != "/from/env" || c.RecordFileBytes != 1_000 || c.RecordFileAge != 5*time.Minute {
		t.Errorf("%q %d %s %v", c.Record, c.RecordFileBytes, c.RecordFileAge, err)
	}
	c.Data, c.Record = t.TempDir(), t.TempDir()
	c.Node, c.RecordFileBytes, c.RecordFileAge = "n1", 0, 0
	if err := c.Validate(); err == nil || !strings.Contains(err.Error(), "--record-file-age") || !strings.Contains(err.Error(), "--record-file-bytes") {
		t.Errorf("%v", err)
	}
}

func TestANodeThatCannotRecordDoesNotStart(t *testing.T) {
	taken := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(taken, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	code, _, errs := call(t, "serve", "--node", "n1", "--data", t.TempDir(), "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--admin", "", "--record", taken)
	if code != cli.ExitUsage || !strings.Contains(errs, "--record") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}
