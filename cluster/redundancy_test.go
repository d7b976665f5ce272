package cluster

import (
	"fmt"
	"strings"
	"testing"
)

const roundsOfPatience = int(redundancyPatience / redundancyInterval)

// reportsOf decodes reports as they arrive from peers.
func reportsOf(t *testing.T, texts ...string) (reports []*report) {
	for _, text := range texts {
		r := new(report)
		if err := decodeMessage([]byte(text), r); err != nil {
			t.Fatal(err)
		}
		reports = append(reports, r)
	}
	return reports
}

func TestOnlyALastingGapBetweenRunningNodesIsAClosedPort(t *testing.T) {
	const (
		n1 = `{"node": "n1", "round_trips_ms": {"n2": 0, "n3": 0}}`
		n2 = `{"node": "n2", "round_trips_ms": {"n1": 0, "n3": 0}}`
	)
	for name, c := range map[string]struct {
		reports []string
		want    string
	}{
		"all is well":        {[]string{n1, n2, `{"node": "n3", "round_trips_ms": {"n1": 0, "n2": 0}}`}, "[]"},
		"one direction":      {[]string{n1, n2, `{"node": "n3", "round_trips_ms": {"n1": 0}}`}, "[{n3 n2}]"},
		"n3 reaches no node": {[]string{n1, n2, `{"node": "n3", "round_trips_ms": {}}`}, "[{n3 n1} {n3 n2}]"},
		"n3 does not say":    {[]string{n1, n2, `{"node": "n3"}`}, "[]"},
		"n3 stops":           {[]string{n1, n2, `{"node": "n3", "draining": true, "round_trips_ms": {}}`}, "[]"},
		"only n2 reaches n3": {[]string{`{"node": "n1", "round_trips_ms": {"n2": 0}}`, n2}, "[{n1 n3}]"},
		"n3 is down": {
			[]string{`{"node": "n1", "round_trips_ms": {"n2": 0}}`, `{"node": "n2", "round_trips_ms": {"n1": 0}}`}, "[]",
		},
	} {
		var a redundancyAssessor
		reports := reportsOf(t, c.reports...)
		for range 2 { // a break lets the time begin again
			a.closedDirections(nil)
			for range roundsOfPatience - 1 {
				if early := a.closedDirections(reports); early != nil {
					t.Fatalf("%s: too early: %v", name, early)
				}
			}
		}
		if got := fmt.Sprint(a.closedDirections(reports)); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAReplicaLagsOnlyIfItLacksAnEntryForLong(t *testing.T) {
	for name, c := range map[string]struct {
		follower func(leader uint64) partitionReport
		lags     bool
	}{
		"always two reports behind": {func(at uint64) partitionReport { return partitionReport{Applied: at - 20_000} }, false},
		"a tenth as fast":           {func(at uint64) partitionReport { return partitionReport{Applied: at / 10} }, true},
		"stuck":                     {func(uint64) partitionReport { return partitionReport{Applied: 1} }, true},
		"halted":                    {func(uint64) partitionReport { return partitionReport{Halted: "panic"} }, false},
	} {
		var a redundancyAssessor
		var warnings []Warning
		for round := range uint64(3 * roundsOfPatience) {
			at := (round + 2) * 10_000
			warnings = append(warnings, a.lagWarnings([]*report{
				{Node: "n1", Partitions: []partitionReport{{Applied: at}}},
				{Node: "n2", Partitions: []partitionReport{c.follower(at)}},
			})...)
		}
		if text := fmt.Sprint(warnings); strings.Contains(text, "n2 lag") != c.lags || strings.Contains(text, "n1") {
			t.Errorf("%s: %v", name, warnings)
		}
	}
}
