package node

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/internal/testing/poll"
	"github.com/parterre/parterre/internal/testing/reference"
	"github.com/parterre/parterre/internal/testing/testcert"
)

func TestReferenceOfSettings(t *testing.T) {
	variable := func(flag string) string { return reference.Code(EnvName(flag)) }
	key := func(flag string) string {
		if flag == "config" {
			return ""
		}
		return reference.Code(flag + ":")
	}
	onHangup := func(flag string) string { return map[bool]string{true: "also on SIGHUP"}[changeable[flag]] }
	reference.Settings(t, newRoot, []string{"serve"}, variable, key, onHangup)
}

// TestReferenceOfMetrics runs a node with each setting that adds metrics.
func TestReferenceOfMetrics(t *testing.T) {
	dir, cmd := t.TempDir(), &cobra.Command{}
	testcert.NewAuthority(t).Issue(t, dir, "n1", time.Hour)
	settings, _ := ServeFlags(cmd)
	err := cmd.ParseFlags([]string{
		"--node", "n1", "--data", t.TempDir(), "--drain-delay", "0", "--log-level", "error",
		"--http", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--admin", "127.0.0.1:0",
		"--http-cert", filepath.Join(dir, "n1.crt"), "--http-key", filepath.Join(dir, "n1.key"),
		"--archive", "file://" + t.TempDir(), "--record", t.TempDir(), "--encryption-key-file", "",
	})
	r, reloaderErr := newReloader(cmd.Flags(), settings, t.Output())
	registry, registryErr := newRegistry(settings.Data)
	if err := errors.Join(err, reloaderErr, registryErr); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(t.Context(), patience)
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- serve(ctx, settings, r, registry) }()
	poll.For(t, "the node to serve", func() bool {
		if len(ended) > 0 {
			t.Fatalf("the node has ended: %v", <-ended)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.setLimits != nil
	})
	defer func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}()
	reference.Metrics(t, "parterre", registry)
}
