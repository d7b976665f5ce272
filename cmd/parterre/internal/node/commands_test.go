package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
)

// patience limits every wait in a test.
const patience = 3 * time.Minute

// newRoot creates the program with only this package's commands.
func newRoot(std cli.Streams) *cobra.Command {
	root := &cobra.Command{Use: "parterre"}
	root.AddCommand(Commands(std)...)
	return root
}

func run(ctx context.Context, args []string, std cli.Streams) int {
	return cli.Run(ctx, newRoot(std), args, std)
}

// call runs a command and returns its exit code and output.
func call(t *testing.T, args ...string) (code int, out, errs string) {
	t.Helper()
	var o, e strings.Builder
	code = run(t.Context(), args, cli.Streams{Out: &o, Err: &e})
	return code, o.String(), e.String()
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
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

func mustSucceed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}
