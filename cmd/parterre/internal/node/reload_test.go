package node

import (
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// reads makes a reloader of a port's certificates, which logs to log.
func reads(t *testing.T, log io.Writer, port string, files ...string) (*certificates, *reloader) {
	t.Helper()
	args := make([]string, 0, len(files))
	for i, file := range files {
		args = append(args, "--"+port+"-"+certificateFlags[i]+"="+file)
	}
	r := reloads(t, log, args...)
	return r.certificates[port], r
}

// reloads makes a reloader of settings, which logs to log.
func reloads(t *testing.T, log io.Writer, args ...string) *reloader {
	t.Helper()
	cmd := &cobra.Command{}
	settings, file := ServeFlags(cmd)
	if err := cmd.ParseFlags(append(args, "--log-format", "text", "--data", t.TempDir())); err != nil {
		t.Fatal(err)
	}
	if err := settings.resolve(cmd.Flags(), *file, os.LookupEnv); err != nil {
		t.Fatal(err)
	}
	r, err := newReloader(cmd.Flags(), settings, log)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestARunningNodeTakesOverItsLogLevelAndLimits(t *testing.T) {
	file := filepath.Join(t.TempDir(), "parterre.yaml")
	writeFile(t, file, "node: n1\nlog-level: info\nstreams: 7\n")
	var log strings.Builder
	r := reloads(t, &log, "--config", file)
	limits := 0
	r.onLimits(func(c *Config) { limits = c.Streams })
	for _, step := range []struct {
		file  string
		level slog.Level
		want  string
	}{
		{"node: n1\nlog-level: info\nstreams: 7\n", slog.LevelInfo, ""},
		{"node: n1\nlog-level: debug\nstreams: 7\n", slog.LevelDebug, `setting=log-level from=info to=debug`},
		{"node: n1\nlog-level: debug\nstreams: 8\n", slog.LevelDebug, `a setting has changed" setting=streams from=7 to=8`},
		{"node: n2\nlog-level: debug\nstreams: 8\n", slog.LevelDebug, `needs a restart of this node" setting=node from=n1 to=n2`},
		{"node: n1\nlog-level: loud\nstreams: 9\n", slog.LevelDebug, `the previous ones stay in use`},
	} {
		log.Reset()
		writeFile(t, file, step.file)
		r.reloadSettings()
		if text := log.String(); !strings.Contains(text, step.want) || (step.want == "") != (text == "") {
			t.Errorf("%q: logged %q, want %q", step.file, text, step.want)
		}
		if r.level.Level() != step.level {
			t.Errorf("%q: level %s, want %s", step.file, r.level, step.level)
		}
	}
	if limits != 8 {
		t.Errorf("the limit is %d, want 8", limits)
	}
}
