package ctl

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os/exec"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/actors/chart/importer"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/httpapi/seatmap/editor"
	"github.com/parterre/parterre/internal/guard"
	"github.com/parterre/parterre/internal/httpserver"
)

func newChartEdit(std cli.Streams) *cobra.Command {
	var noOpen bool
	var port uint16
	cmd := &cobra.Command{
		Use:   "edit FILE",
		Short: "Draw a hall in the browser",
		Long: "Draw a hall in the browser, or change one: rows, numbers, categories, aisles, tables, standing places.\n" +
			"The page is served on this machine only, until Ctrl-C. FILE is written when you press Save; it need not\n" +
			"exist yet. Exit code 1: FILE is not JSON, or is another program's drawing.",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkEditable(cmd, args[0]); err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}

			listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
			if err != nil {
				return cli.Fail(cli.ExitFailure, err)
			}
			e := editor.New(args[0], summarize)
			page := "http://" + listener.Addr().String() + e.Path()

			fmt.Fprintf(std.Out, "Draw your hall at\n\n  %s\n\nCtrl-C ends it.\n", page)
			if !noOpen {
				openPage(page)
			}

			err = serveUntil(cmd.Context(), listener, e)
			return cli.Fail(cli.ExitFailure, err) // Fail returns nil if err is nil, as after Ctrl-C
		},
	}

	cmd.Flags().BoolVar(&noOpen, "no-open", false, "only print the page's address")
	cmd.Flags().Uint16Var(&port, "port", 0, "port of 127.0.0.1 (default: any)")
	return cmd
}

// checkEditable rejects invalid JSON and other programs' drawings. It accepts an invalid chart, so that the user can
// fix it.
func checkEditable(cmd *cobra.Command, name string) error {
	data, err := readIn(cmd, name, chart.MaxDocumentBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}

	if _, _, err := chart.Read(data); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if err := importer.RefuseOthers(data); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// openPage opens a page in the system's browser. A failure is harmless: the address was printed.
func openPage(page string) {
	var command []string
	switch runtime.GOOS {
	case "darwin":
		command = []string{"open"}
	case "windows":
		command = []string{"rundll32", "url.dll,FileProtocolHandler"}
	default:
		command = []string{"xdg-open"}
	}

	cmd := exec.Command(command[0], append(command[1:], page)...)
	if err := cmd.Start(); err != nil {
		return
	}
	guard.Task(nil /* log */, "waiting for the browser").Go(func() { _ = cmd.Wait() })
}

// serveUntil serves until ctx ends.
func serveUntil(ctx context.Context, listener net.Listener, handler http.Handler) error {
	failed := make(chan error, 1)
	server := httpserver.Start(listener, httpserver.New(handler),
		httpserver.Options{Name: "editor", Paced: true, Failed: func(err error) { failed <- err }})
	defer server.Close()

	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		return nil
	}
}
