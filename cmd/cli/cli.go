// Package cli holds the parts that all command lines share: streams, exit codes, errors and the version.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"syscall"

	"github.com/spf13/cobra"
)

// version is set by the Makefile.
var version = ""

// Exit codes.
const (
	ExitOK          = 0
	ExitFailure     = 1 // the command failed, or a guarantee was violated
	ExitUsage       = 2 // the arguments are wrong
	ExitUnreachable = 3 // no node answered, or the cluster is not ready
)

// Streams are a command's outputs. Tests pass buffers.
type Streams struct {
	Out, Err io.Writer
}

// Error carries an exit code up to Run.
type Error struct {
	Code   int
	Err    error
	Logged bool // the error is already in the log
}

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// Fail gives err an exit code, which distinguishes it from a usage error. An Error keeps its own code.
func Fail(code int, err error) error {
	var coded *Error
	if err == nil || errors.As(err, &coded) {
		return err
	}
	return &Error{Code: code, Err: err}
}

// Main runs a program's root command until it is done, or a signal ends it, and exits with its code.
func Main(root func(Streams) *cobra.Command) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	std := Streams{Out: os.Stdout, Err: os.Stderr}
	tidyEnvironment() // before flags take their defaults from it
	dropSilentConnections(http.DefaultTransport.(*http.Transport), pingAfter)
	os.Exit(Run(ctx, root(std), os.Args[1:], std))
}

// Run parses args, runs one command until it is done or ctx ends, and returns the exit code.
func Run(ctx context.Context, root *cobra.Command, args []string, std Streams) int {
	root.SilenceErrors, root.SilenceUsage = true, true
	root.SetOut(std.Out)
	root.SetErr(std.Err)
	root.SetArgs(args)
	readAllAsTyped(root)
	err := root.ExecuteContext(ctx)
	var coded *Error
	switch {
	case err == nil:
		return ExitOK
	case !errors.As(err, &coded): // an error without a code comes from parsing the arguments
		coded = &Error{Code: ExitUsage, Err: err}
	}
	if !coded.Logged {
		fmt.Fprintf(std.Err, "%s: %v\n", root.Name(), err)
	}
	return coded.Code
}

// Group makes a command reject unknown subcommands, and print its help when called without one.
func Group(cmd *cobra.Command) {
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
}

// Version returns the version that the Makefile set, or else the version that the Go tool recorded.
func Version() string {
	if version != "" {
		return version
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" {
		return info.Main.Version
	}
	return "unknown"
}

// NewVersion creates a program's `version` command.
func NewVersion(std Streams) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprintf(std.Out, "%s %s %s %s/%s\n", cmd.Root().Name(), Version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
			return Fail(ExitFailure, err)
		},
	}
}
