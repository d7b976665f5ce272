package ctl

import (
	"context"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
)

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
