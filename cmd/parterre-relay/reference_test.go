package main

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"

	"github.com/parterre/parterre/internal/testing/reference"
)

func TestReferenceOfCommands(t *testing.T) {
	variable := func(flag string) string {
		return map[string]string{"database": reference.Code(databaseVariable)}[flag]
	}
	reference.Program(t, newRoot, []string{"postgres", "webhooks"}, variable)
}

// TestReferenceOfMetrics starts both commands with a context that has ended, so they register their metrics and connect
// to nothing.
func TestReferenceOfMetrics(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "webhooks.yaml")
	text := "endpoints: [{name: a, url: 'http://127.0.0.1:0', secrets: [whsec_" + strings.Repeat("A", 32) + "]}]"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	stop()
	run := func(newCommand func(*config) *cobra.Command, args ...string) *prometheus.Registry {
		c := &config{database: "host=" + dir, log: slog.New(slog.DiscardHandler), registry: prometheus.NewRegistry()}
		cmd := newCommand(c)
		cmd.SetArgs(append(args, "--metrics", "127.0.0.1:0"))
		if err := cmd.ExecuteContext(ctx); err != nil {
			t.Fatal(err)
		}
		return c.registry
	}
	reference.Metrics(t, "parterre-relay",
		run(newPostgres, "--endpoints", "http://127.0.0.1:0"), run(newWebhooks, "--config", file))
}
