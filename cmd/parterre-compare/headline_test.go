package main

import (
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
)

func TestTheDocumentsHaveThePublishedFigures(t *testing.T) {
	h, err := published()
	if err != nil || len(h.Lines) == 0 {
		t.Fatal("nothing is published:", err)
	}
	page, err := os.ReadFile("../../docs/BENCHMARKS.md")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.ReplaceAll(string(page), ",", "")
	for _, l := range h.Lines {
		m := l.Measured
		want := fmt.Sprintf("| %.0f (%.0f–%.0f) |", math.Round(m.Median), math.Round(m.Least), math.Round(m.Most))
		if !strings.Contains(text, want) {
			t.Errorf("%s, %s: docs/BENCHMARKS.md lacks %s", l.Work, l.System, want)
		}
	}
}

func TestTheHeadlineStartsOnlyItsOwnSystems(t *testing.T) {
	c := goodComparison()
	var got []string
	for _, s := range onlyHeadline(c.systems("parterre")) {
		got = append(got, fmt.Sprint(s.Peer.Facts().Name, len(s.Modes), len(s.Cases)))
	}
	const want = "postgres1 0, redis-always1 0, parterre-before2 2, parterre2 2"
	if strings.Join(got, ", ") != want {
		t.Errorf("systems with their numbers of modes and cases: %q, want %s", got, want)
	}
}
