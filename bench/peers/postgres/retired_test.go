package postgres

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/peers"
)

func TestProgramsAreLookedForInTheRetiredFolders(t *testing.T) {
	t.Setenv("PATH", "")
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "initdb"), []byte("#!/bin/sh\necho mine; exit 1\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	// As root, the program runs as another user, who cannot reach it. Then the error names its path.
	_, err := Peer{Folders: []string{dir}}.Start(t.Context(), peers.Setup{Dir: dir})
	if err == nil || !strings.Contains(err.Error(), "mine") &&
		!strings.Contains(err.Error(), filepath.Join(dir, "initdb")) {
		t.Errorf("the error is %v", err)
	}
}
