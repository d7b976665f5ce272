package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/cli"
)

func TestTheNightlyBackupIsEncryptedWithTheArchivesKey(t *testing.T) {
	p := startNodes(t, 1)
	p.openDrill(t)
	p.sellOrders(t, 0, 2)

	_, keyFile := newKeyFile(t)
	programs, backups := t.TempDir(), t.TempDir()
	settings := filepath.Join(programs, "parterre.yaml")
	mustSucceed(t,
		os.Symlink(p.Nodes[0].Binary(), filepath.Join(programs, "parterre")),
		os.WriteFile(settings, []byte("node: n1\ndata: "+p.Nodes[0].Dir+"\narchive-key-file: "+keyFile+"\n"), 0o600))

	nightly := exec.CommandContext(t.Context(), "../../deploy/systemd/nightly-backup", "node", settings, backups)
	nightly.Env = append(os.Environ(), "PATH="+programs+":"+os.Getenv("PATH"))
	if said, err := nightly.CombinedOutput(); err != nil || strings.Contains(string(said), "not encrypted") {
		t.Fatalf("%v: %s", err, said)
	}

	latest := "file://" + backups + "/latest"
	wantBackup(t, cli.ExitFailure, "--recovery-key-file", "verify", "--archive", latest)
	wantBackup(t, cli.ExitOK, "The newest entry", "verify", "--archive", latest, "--archive-key-file", keyFile)
}
