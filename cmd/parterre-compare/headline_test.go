package main

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/parterre/parterre/bench/compare"
	"github.com/parterre/parterre/bench/peers/web"
)

func TestTheDocumentsHaveThePublishedFigures(t *testing.T) {
	h, err := published()
	if err != nil || len(h.Lines) == 0 {
		t.Fatal("nothing is published:", err)
	}
	page, err := os.ReadFile("../../docs/explanation/benchmarks.md")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.ReplaceAll(string(page), ",", "")
	for _, l := range h.Lines {
		if !slices.ContainsFunc(columns, func(k column) bool { return k.title == l.System }) {
			t.Errorf("%s: no run measures %q", l.Work, l.System)
		}
		m := l.Measured
		want := fmt.Sprintf("| %.0f (%.0f–%.0f) |", math.Round(m.Median), math.Round(m.Least), math.Round(m.Most))
		if !strings.Contains(text, want) {
			t.Errorf("%s, %s: docs/explanation/benchmarks.md lacks %s", l.Work, l.System, want)
		}
	}
}

func TestTheHeadlineStartsOnlyItsOwnSystems(t *testing.T) {
	c := goodComparison()
	var got []string
	for _, s := range onlyHeadline(c.systems("parterre")) {
		got = append(got, fmt.Sprint(s.Peer.Facts().Name, len(s.Modes), len(s.Cases)))
	}
	const want = "postgres1 0, postgres-sync1 0, redis-always1 0, parterre-before2 2, parterre3 2, " +
		"redis-replicas1 0, etcd1 0"
	if strings.Join(got, ", ") != want {
		t.Errorf("systems with their numbers of modes and cases: %q, want %s", got, want)
	}
}

func TestAColumnSaysIfItHasOneCopyOrNoHTTP(t *testing.T) {
	c := goodComparison()
	systems := c.systems("parterre")
	for _, k := range columns {
		at := slices.IndexFunc(systems, func(s compare.System) bool { return s.Peer.Facts().Name == k.peer })
		if at < 0 || !slices.Contains(systems[at].Modes, k.mode) {
			t.Fatalf("%s is not measured", k.title)
		}
		oneCopy, speaksHTTP := systems[at].Peer.Facts().Copies == 1, systems[at].Family == ours || k.mode == web.Name
		if strings.Contains(k.title, "one copy") != oneCopy || strings.Contains(k.title, "no HTTP") == speaksHTTP {
			t.Errorf("%s: one copy is %t, HTTP is %t", k.title, oneCopy, speaksHTTP)
		}
	}
}
