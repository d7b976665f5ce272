package report

import (
	"strings"
	"testing"
)

func TestAnAuditPassesOnlyIfItWasDoneAndLookedAtSomething(t *testing.T) {
	for _, test := range []struct {
		name  string
		audit Audit
		want  string
	}{
		{"kept", Audit{Rules: []Rule{{Name: "r", Checked: 3}, {Name: "s"}}}, "Passed: "},
		{"broken", Audit{Rules: []Rule{{Name: "r", Checked: 3, Violations: 1}}}, "FAILED: "},
		{"nothing looked at", Audit{Rules: []Rule{{Name: "r"}}}, "No verdict: nothing was checked."},
		{"no rules", Audit{}, "No verdict: nothing was checked."},
	} {
		result := auditBlocks(&test.audit)[0].Para
		if !strings.HasPrefix(result.Text, test.want) {
			t.Errorf("%s: %q, want %q", test.name, result.Text, test.want)
		}
		if passed := strings.HasPrefix(test.want, "Passed"); test.audit.Passed() != passed ||
			(result.Tone == good) != passed {
			t.Errorf("%s: passed %v, tone %q", test.name, test.audit.Passed(), result.Tone)
		}
	}
}

func TestAnAimThatIsNotMetNamesItsLimitOrSaysThatNoneWasNamed(t *testing.T) {
	aims := []Aim{
		AtLeast("a", "f", 4, "×", SpreadOf(3)),
		AtLeast("b", "f", 4, "×", SpreadOf(3)),
		AtLeast("c", "f", 4, "×", nil),
		AtMost("d", "f", 4, "ms", SpreadOf(3)),
	}
	aims[0].Limit = "the two cores"
	rows := aimsSection(aims).Blocks[1].Table.Rows
	for i, want := range []string{"✗ not met|limit: the two cores", "✗ not met|", "– not measured|", "✓ met|"} {
		if got := rows[i][3].Text + "|" + rows[i][3].Note; got != want {
			t.Errorf("%s: %q, want %q", aims[i].Work, got, want)
		}
	}
	if got := rows[3][1].Text + " " + rows[3][2].Text; got != "≤ 4\u202fms 3\u202fms" {
		t.Errorf("bound and measured: %q", got)
	}
}

func TestSeriesOfOtherIntervalsAreAddedWhereTheyBelong(t *testing.T) {
	var f flow
	f.add([]int64{1, 2, 3}, 1)
	f.add([]int64{10, 20}, 2)
	if want := []int64{1, 12, 3, 20}; len(f.counts) != 4 || f.counts[0] != want[0] || f.counts[1] != want[1] ||
		f.counts[2] != want[2] ||
		f.counts[3] != want[3] {
		t.Errorf("%v, want %v", f.counts, want)
	}
}

func TestAMissedBudgetIsAmongTheHeadlines(t *testing.T) {
	run := smallRun()
	run.Replays[0].OverBudget = "confirm p99 2s of 1s"
	const want = "- **budgets:** MISSED (confirm p99 2s of 1s)\n"
	if page := read(t, pageOf(t, "missed", run), MarkdownFile); !strings.Contains(page, want) {
		t.Errorf("%q is missing in:\n%.800s", want, page)
	}
}

func TestARunOfNothingStillMakesAPage(t *testing.T) {
	empty := &Run{
		Comparisons: []Comparison{{}},
		Replays:     []Replay{{}},
		Commands:    []Command{{}},
		Aims:        []Aim{{}},
	}
	page := read(t, pageOf(t, "empty", empty), PageFile)
	elements(t, page)
	if !strings.Contains(page, defaultTitle) {
		t.Error("no title")
	}
}

func TestALateLoadGeneratorIsReported(t *testing.T) {
	for _, test := range []struct {
		late int64
		want bool
	}{{0, false}, {10, false}, {11, true}} {
		r := Replay{Pressure: Pressure{Requests: 1000, LateActions: test.late}}
		told := false
		for _, b := range r.refusalBlocks("id") {
			told = told || b.Para != nil && strings.HasPrefix(b.Para.Text, "The load generator itself")
		}
		if told != test.want {
			t.Errorf("%d of 1,000 late: told %v", test.late, told)
		}
	}
}
