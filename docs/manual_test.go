package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const (
	wordsOfAPage     = 1500
	wordsOfTheManual = 62_000
)

// references list what the code has, so their words do not count. Neither does the table of ERRORS.md.
var references = []string{
	"reference/commands.md", "reference/limits.md", "reference/metrics.md", "reference/settings.md",
	"reference/tables.md",
}

// shipped are the pages that the alerts, units, programs and packages of releases name. They must stay.
var shipped = []string{
	"BENCHMARKS.md", "CLIENTS.md", "ERRORS.md", "OPERATIONS.md", "PEERS.md", "RUNBOOK.md", "SEATMAP.md",
	"SECURITY-GUIDE.md", "TRACES.md",
}

// pages returns the manual's texts, by their paths below docs.
func pages(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	for path, text := range documents(t) {
		if name, is := strings.CutPrefix(filepath.ToSlash(path), root+"/docs/"); is {
			found[name] = text
		}
	}
	return found
}

// TestTheManualKeepsItsSize counts words as wc does.
func TestTheManualKeepsItsSize(t *testing.T) {
	all := 0
	for name, text := range pages(t) {
		if slices.Contains(references, name) {
			continue
		}
		if name == "ERRORS.md" {
			text, _, _ = strings.Cut(text, "| status | code |")
		}
		words := len(strings.Fields(text))
		if words > wordsOfAPage && name != "RUNBOOK.md" {
			t.Errorf("%s has %d words, at most %d: split it by topic", name, words, wordsOfAPage)
		}
		all += words
	}
	if t.Logf("%d words", all); all > wordsOfTheManual {
		t.Errorf("the manual has %d words, at most %d", all, wordsOfTheManual)
	}
}

func TestTheTableOfContentsLinksToEveryPage(t *testing.T) {
	texts := pages(t)
	linked := map[string]bool{"README.md": true}
	for _, to := range linksOf("README.md", texts["README.md"]) {
		linked[filepath.ToSlash(to.path)] = true
	}
	for name, text := range texts {
		hasMoved := slices.Contains(shipped, name) && strings.HasPrefix(text, "This page has moved")
		if !linked[name] && !hasMoved {
			t.Errorf("docs/README.md has no link to %s", name)
		}
	}
}

func TestThePagesThatReleasesNameAreThere(t *testing.T) {
	texts := pages(t)
	for _, name := range shipped {
		if texts[name] == "" {
			t.Errorf("releases name docs/%s: leave a link to its successor there", name)
		}
	}
}

func TestThePagesThatTheCodeNamesAreThere(t *testing.T) {
	page := regexp.MustCompile(`docs/(?:[A-Z-]+|(?:tutorials|how-to|reference|explanation|decisions)/[\w/-]+)\.md`)
	for path, code := range files(t, ".go", "") {
		for _, name := range page.FindAllString(code, -1) {
			if _, err := os.Stat(filepath.Join(root, name)); err != nil {
				t.Errorf("%s: %v", path, err)
			}
		}
	}
}

func TestTheManualHasTheReleasesOfTheTools(t *testing.T) {
	table, err := os.ReadFile(root + "/tools/releases.txt")
	if err != nil {
		t.Fatal(err)
	}
	release := regexp.MustCompile(`(?m)^[| ]*(\d+\.\d+\.\d+)[| ]+([0-9a-f]{7,})`)
	tools := release.FindAllStringSubmatch(string(table), -1)
	manual := release.FindAllStringSubmatch(pages(t)["reference/releases.md"], -1)
	same := func(a, b []string) bool { return slices.Equal(a[1:], b[1:]) }
	if len(tools) == 0 || !slices.EqualFunc(tools, manual, same) {
		t.Errorf("tools/releases.txt has %q, but reference/releases.md has %q", tools, manual)
	}
}
