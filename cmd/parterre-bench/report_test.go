package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/report"
	"github.com/parterre/parterre/cmd/cli"
)

// saved writes a run to a file.
func saved(t *testing.T, run *report.Run) string {
	t.Helper()
	var text strings.Builder
	if err := report.Encode(&text, run); err != nil {
		t.Fatal(err)
	}
	return file(t, text.String())
}

func TestBenchReportMakesOnePageOfSeveralRuns(t *testing.T) {
	measured := report.New("Of the first", report.Command{Line: "parterre-bench replay"})
	measured.Aims = []report.Aim{report.AtLeast("work", "tickets per second", 10, "tickets/s", report.SpreadOf(9))}
	limits := report.New("", report.Command{Line: "parterre-bench compare"})
	limits.Aims = []report.Aim{report.AtLeast("work", "tickets per second", 10, "tickets/s", nil)}
	limits.Aims[0].Limit = "the two cores"
	dir := filepath.Join(t.TempDir(), "page")
	code, out, errs := call(
		t,
		"report",
		"--in",
		saved(t, &measured),
		"--in",
		saved(t, &limits),
		"--out",
		dir,
	)
	if code != cli.ExitOK {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	if want := filepath.Join(dir, report.PageFile); strings.TrimSpace(out) != want {
		t.Errorf("printed %q, want %q", out, want)
	}
	for _, name := range []string{report.PageFile, report.MarkdownFile} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{"Of the first", "not met", "limit: the two cores", "parterre-bench replay", "parterre-bench compare"} {
			if !strings.Contains(string(text), want) {
				t.Errorf("%s: no %q", name, want)
			}
		}
	}
	if _, err := report.ReadFile(filepath.Join(dir, report.RunFile)); err != nil {
		t.Errorf("what it wrote cannot be read again: %v", err)
	}
}

func TestDiffSaysWhichFilesItTakes(t *testing.T) {
	code, _, errs := call(t, "diff", saved(t, &report.Run{}), file(t, "PHST"))
	if code != cli.ExitFailure || !strings.Contains(errs, "give the run.json that --report wrote") {
		t.Errorf("exit code %d: %s", code, errs)
	}
}

func TestBenchReportTellsMistakesFromFailures(t *testing.T) {
	good := saved(t, &report.Run{})
	for _, test := range []struct {
		want int
		args []string
	}{
		{cli.ExitUsage, nil},
		{cli.ExitUsage, []string{"--in", good}},
		{cli.ExitUsage, []string{"--out", t.TempDir()}},
		{cli.ExitUsage, []string{"--in", good, "--out", t.TempDir(), "--benchstat"}},
		{cli.ExitFailure, []string{"--in", good + ".gone", "--out", t.TempDir()}},
		{cli.ExitFailure, []string{"--in", file(t, "{}"), "--out", t.TempDir()}},
		{cli.ExitFailure, []string{"--in", good, "--out", filepath.Join(good, "below-a-file")}},
	} {
		if code, _, errs := call(t, append([]string{"report"}, test.args...)...); code != test.want {
			t.Errorf("%v: exit code %d, want %d (%s)", test.args, code, test.want, errs)
		}
	}
}

func TestBenchReportPrintsFiguresForBenchstat(t *testing.T) {
	var args []string
	for _, seconds := range []float64{2, 3} {
		run := report.New("", report.Command{Line: "parterre-bench room"})
		run.Aims = []report.Aim{report.AtMost("first minute", "slowest request", 1, "s", report.SpreadOf(seconds))}
		args = append(args, "--in", saved(t, &run))
	}
	code, out, errs := call(t, append([]string{"report", "--benchstat"}, args...)...)
	const name = "BenchmarkFirst_minute/slowest_request 1 "
	if code != cli.ExitOK || !strings.Contains(out, name+"2 s\n") || !strings.Contains(out, name+"3 s\n") {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
}
