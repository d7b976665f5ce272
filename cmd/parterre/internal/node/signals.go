package node

import (
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/internal/guard"
)

// followSignals handles what process managers send to a node, until stop is called:
//
//   - SIGTERM and SIGINT: main ends the command's context, which drains. The second one ends the process at once.
//     Nothing acknowledged is lost by that.
//   - SIGHUP: see reloader.
//   - SIGPIPE: the reader of the log is gone, which is no reason to stop selling.
//
// SIGQUIT keeps Go's own meaning: it prints the stacks of all goroutines, and ends the process.
func followSignals(log *slog.Logger) (stop func()) {
	signals := make(chan os.Signal, 8)
	done := make(chan struct{})
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	signal.Ignore(syscall.SIGPIPE)

	guard.Process("no signal could stop the node").Go(func() {
		ending := false
		for {
			select {
			case s := <-signals:
				if ending {
					log.Warn("a second signal: this node ends at once, without draining", "signal", s.String())
					os.Exit(cli.ExitFailure)
				}
				ending = true
			case <-done:
				return
			}
		}
	})

	return func() {
		signal.Stop(signals)
		signal.Reset(syscall.SIGPIPE)
		close(done)
	}
}
