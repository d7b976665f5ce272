package node

import (
	"fmt"
	"io"
	"log/slog"
	"os"

	"github.com/parterre/parterre/cmd/cli"
)

// newLogger creates a logger in the given format. It stores the level in minLevel, which the caller may change later.
func newLogger(w io.Writer, format, level string, minLevel *slog.LevelVar) (*slog.Logger, error) {
	if err := minLevel.UnmarshalText([]byte(level)); err != nil {
		return nil, fmt.Errorf("--log-level: %q is none of debug, info, warn, error", level)
	}

	options := &slog.HandlerOptions{Level: minLevel}
	switch formatFor(w, format) {
	case "json":
		return slog.New(slog.NewJSONHandler(w, options)), nil
	case "text":
		return slog.New(slog.NewTextHandler(w, options)), nil
	}
	return nil, fmt.Errorf("--log-format: %q is none of json, text, auto", format)
}

// formatFor resolves "auto" to text on a terminal, and to JSON elsewhere.
func formatFor(w io.Writer, format string) string {
	switch {
	case format != "auto":
		return format
	case isTerminal(w):
		return "text"
	}
	return "json"
}

// logExit returns the error with which serve ends, with its exit code; nil stays nil. If the log is JSON, it also logs
// the error, since log collectors could not parse the most important line if it were printed as plain text.
func (c *Config) logExit(std cli.Streams, code int, err error) error {
	if err == nil {
		return nil
	}
	if code == cli.ExitUsage && c.Sysexits {
		code = sysexitOf(err)
	}

	logged := formatFor(std.Err, c.LogFormat) != "text"
	if logged {
		log := slog.New(slog.NewJSONHandler(std.Err, nil))
		log.Error("serve ends with an error", "node", c.Node, "error", err.Error(), "exit_code", code)
	}
	return &cli.Error{Code: code, Err: err, Logged: logged}
}

func isTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
