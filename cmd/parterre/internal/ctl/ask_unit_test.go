package ctl

import (
	"testing"

	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

func TestARecoveredDirectoryAwaitsSetupUntilItMayStart(t *testing.T) {
	dir := t.TempDir()
	if awaitsSetup(dir) {
		t.Error("a directory without a note awaits a setup")
	}

	for _, mayStart := range []bool{false, true} {
		if err := (node.Unfenced{MayStart: mayStart}).Write(dir); err != nil {
			t.Fatal(err)
		}
		if got := awaitsSetup(dir); got == mayStart {
			t.Errorf("MayStart is %v, and awaitsSetup reports %v", mayStart, got)
		}
	}
}
