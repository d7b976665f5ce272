package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parterre/parterre/actors/chart"
	"github.com/parterre/parterre/bench/quality"
	"github.com/parterre/parterre/cmd/cli"
)

func TestBenchQualityComparesAllocatorsAndDrawsThem(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "pictures")
	code, out, errs := call(
		t,
		"quality",
		"--kind",
		"theatre",
		"--seats",
		"800",
		"--seed",
		"7",
		"--rounds",
		"2",
		"--out",
		dir,
	)
	if code != cli.ExitOK {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	for _, want := range []string{"seated together, %", "singles, 80 % first taken", "refused though as many were free", "time of a decision"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
	const maxBytes = 150_000 // bytes: the pictures stand in the documentation
	for _, allocator := range quality.Allocators() {
		picture, err := os.ReadFile(filepath.Join(dir, allocator+".svg"))
		if err != nil {
			t.Error(err)
		}
		if !strings.HasPrefix(string(picture), "<svg ") || !strings.Contains(string(picture), allocator+", 80 % taken") ||
			len(picture) > maxBytes {
			t.Errorf("%s: %d bytes: %.200s", allocator, len(picture), picture)
		}
	}
}

func TestBenchQualityTellsMistakesFromFailures(t *testing.T) {
	for _, test := range []struct {
		want int
		args []string
	}{
		{cli.ExitUsage, []string{"--kind", "barn"}},
		{cli.ExitUsage, []string{"--seats", "99"}},
		{cli.ExitUsage, []string{"--rounds", "0"}},
		{cli.ExitFailure, []string{"--seats", "100", "--rounds", "1", "--out", file(t, "") + "/in"}},
	} {
		if code, _, errs := call(t, append([]string{"quality"}, test.args...)...); code != test.want {
			t.Errorf("%v: exit code %d, want %d (%s)", test.args, code, test.want, errs)
		}
	}
}

// No flag makes a sale fail: only a fault of an allocator or of the seat map does.
func TestBenchQualityReportsAFailedSaleAsAFailure(t *testing.T) {
	c := qualityConfig{rounds: 1, compare: func(quality.Options) (*chart.Document, []*quality.Result, error) {
		return nil, nil, errors.New("quality: a hold was refused")
	}}
	err := runQuality(c, cli.Streams{Out: t.Output()})
	if coded, ok := errors.AsType[*cli.Error](err); !ok || coded.Code != cli.ExitFailure {
		t.Errorf("%v lacks the exit code of a failure", err)
	}
}
