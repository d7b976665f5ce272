package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/cmd/cli"
)

func TestEveryFlagOfTheFirstReleaseIsTaken(t *testing.T) {
	listed, err := os.ReadFile("testdata/flags-6faf4ee.txt")
	if err != nil {
		t.Fatal(err)
	}
	root := newRoot(cli.Streams{})
	for line := range strings.Lines(string(listed)) {
		path, flags, _ := strings.Cut(line, ":")
		cmd, rest, err := root.Find(strings.Fields(path))
		if err != nil || len(rest) > 0 {
			t.Errorf("the command %s is gone", path)
			continue
		}
		for _, flag := range strings.Fields(flags) {
			if cmd.Flags().Lookup(flag) == nil {
				t.Errorf("%s --%s is gone", path, flag)
			}
		}
	}
}

func TestFormerCommandsMeasure(t *testing.T) {
	const short = " --rounds 1 --duration 200ms --seats 1000 --log-store wal --connections 2"
	for line, want := range map[string]string{
		"http --leader-only" + short:                    "ORDERS/S",
		"many --stream --msgpack --keyless" + short:     "--keyless has been deprecated, and has no effect",
		"memory --events 2 --seats 20000 --sell 100ms ": "MEMORY OF A NODE",
	} {
		t.Run(strings.Fields(line)[0], func(t *testing.T) {
			t.Parallel()
			if code, out, errs := call(t, strings.Fields(line)...); code != cli.ExitOK || !strings.Contains(out+errs, want) {
				t.Errorf("exit code %d, want %q in:\n%s%s", code, want, out, errs)
			}
		})
	}
}

func TestAReplayWithALimitIsAuditedAndJudgedInJSON(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	trace, history := filepath.Join(dir, "trace"), filepath.Join(dir, "history")
	ok := func(into any, args ...string) {
		code, out, errs := call(t, args...)
		if code != cli.ExitOK || into != nil && json.Unmarshal([]byte(out), into) != nil {
			t.Fatalf("%v: exit code %d:\n%s%s", args, code, out, errs)
		}
	}
	ok(nil, "trace", "--venue", "theatre", "--seats", "300", "--out", trace)
	var run report.Run
	ok(&run, "replay", "--nodes", "--trace", trace, "--speed", "max", "--limit", "40", "--history", history, "-o", "json")
	if actions := run.Replays[0].Trace.Actions; actions != 40 {
		t.Errorf("%d actions were replayed, want 40", actions)
	}
	for _, name := range []string{"audit", "judge"} {
		var audit report.Audit
		ok(&audit, name, "--history", history, "-o", "json")
		if len(audit.Rules) == 0 {
			t.Errorf("%s names no rules", name)
		}
	}
}
