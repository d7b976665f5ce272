//go:build peers

package parterre

import (
	"os/exec"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"

	"github.com/parterre/parterre/bench/peers/peertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// build builds the binary whose nodes are started.
func build(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "parterre")
	out, err := exec.Command("go", "build", "-pgo=off", "-ldflags=-s -w", "-tags", "hashicorpmetrics,nomsgpack",
		"-o", path, "github.com/parterre/parterre/cmd/parterre").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return path
}

func TestThreeNodesKeepThePromises(t *testing.T) {
	binary := build(t)
	t.Run("default", func(t *testing.T) { peertest.Promises(t, Peer{Binary: binary}) })
	t.Run("ordinary", func(t *testing.T) {
		peertest.Promises(t, Peer{Binary: binary, Ordinary: true, CachedWrites: true})
	})
}
