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
//   - SIGTERM and SIGINT: on the first signal, main ends the command's context, and the node drains (it finishes its
//     work, and stops). This function only waits for a second signal, which ends the process at once. No acknowledged
//     write is lost by that.
//   - SIGHUP reloads the settings. The type reloader handles it.
//   - SIGPIPE: the reader of the log is gone, which is no reason to stop selling.
//
// SIGQUIT keeps Go's own meaning: it prints the stacks of all goroutines, and ends the process.
func followSignals(log *slog.Logger) (stop func()) {
	signals := make(chan os.Signal, 8)
	done := make(chan struct{})
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	signal.Ignore(syscall.SIGPIPE)

	// A panic in this goroutine ends the program. The argument of guard.Process says why it must.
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
