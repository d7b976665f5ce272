package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/nodes"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/testing/testbuild"
)

// patience bounds every wait in the tests.
const patience = 3 * time.Minute

// nodeProgram returns the nodes' program.
func nodeProgram(t *testing.T) string {
	t.Helper()
	return testbuild.Program(t, "parterre", testbuild.Faults)
}

// run runs a command, which finds the nodes' program by a variable, as for a user.
func run(ctx context.Context, t *testing.T, args []string, std cli.Streams) int {
	t.Helper()
	if os.Getenv("PARTERRE") == "" {
		os.Setenv("PARTERRE", nodeProgram(t))
	}
	return cli.Run(ctx, newRoot(std), args, std)
}

// TestMain keeps the tests from a program that the caller's environment names.
func TestMain(m *testing.M) {
	os.Unsetenv("PARTERRE")
	m.Run()
}

func call(t *testing.T, args ...string) (code int, out, errs string) {
	t.Helper()
	var o, e strings.Builder
	code = run(t.Context(), t, args, cli.Streams{Out: &o, Err: &e})
	return code, o.String(), e.String()
}

// file writes a file for one test.
func file(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "file.json")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// made writes a chart with `parterre chart make` and returns its file.
func made(t *testing.T, kind, seats string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), kind+".json")
	if out, err := exec.Command(nodeProgram(t), "chart", "make", "--kind", kind, "--seats", seats, "--seed", "3", "--out", name).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return name
}

// startNodes starts three nodes for one test.
func startNodes(t *testing.T, args ...string) (*nodes.Cluster, *client.Client) {
	t.Helper()
	t.Parallel() // most of it is waiting
	return startNodesAlone(t, args...)
}

// startNodesAlone starts three nodes for a test that cannot run in parallel.
func startNodesAlone(t *testing.T, args ...string) (*nodes.Cluster, *client.Client) {
	t.Helper()
	cluster, err := nodes.Start(
		nodes.Options{
			Binary: nodeProgram(t),
			Dir:    filepath.Join(t.TempDir(), "nodes"),
			Count:  3,
			Args:   args,
			Output: func(string, string) {},
		},
	)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Close(); err != nil {
			t.Error(err)
		}
	})
	api, err := client.New(client.Options{Endpoints: cluster.Endpoints(), Attempts: 1_000})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(api.Close)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	if err := cluster.WaitReady(ctx); err != nil {
		t.Fatal(err)
	}
	return cluster, api
}

// makeEvent makes an event on sale, with the seats.
func makeEvent(t *testing.T, api *client.Client, event string) {
	t.Helper()
	hall := client.Drawing(
		`{"categories":[{"key":"1"}],"sections":[{"key":"A","category":"1","rows":[{"seats":{"count":10,"dx":1}}]}]}`,
	)
	if _, err := api.PutChart(t.Context(), "row-of-ten", hall); err != nil {
		t.Fatal(err)
	}
	if _, err := api.PutEvent(t.Context(), event, client.Settings{Chart: "row-of-ten", Currency: "CHF", State: "on_sale"}); err != nil {
		t.Fatal(err)
	}
}
