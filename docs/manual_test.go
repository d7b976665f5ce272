package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// shipped are the pages that the alerts, units, programs and packages of releases name. They must stay.
var shipped = []string{
	"BENCHMARKS.md", "CLIENTS.md", "ERRORS.md", "OPERATIONS.md", "PEERS.md", "RUNBOOK.md", "SEATMAP.md",
	"SECURITY-GUIDE.md", "TRACES.md",

	"how-to/develop/api-orders.md", "how-to/develop/api-prices.md", "how-to/develop/arrivals.md",
	"how-to/develop/ballot.md", "how-to/develop/batches.md", "how-to/develop/change-feed.md",
	"how-to/develop/change-the-code.md", "how-to/develop/change-the-shop.md", "how-to/develop/clients.md",
	"how-to/develop/compare-systems.md", "how-to/develop/live-map.md", "how-to/develop/load-test.md",
	"how-to/develop/partners.md", "how-to/develop/relay.md", "how-to/develop/seat-map.md", "how-to/develop/test.md",
	"how-to/develop/tour.md", "how-to/develop/traces.md", "how-to/develop/waiting-room.md",
	"how-to/develop/webhooks.md",
	"decisions/0001-upstream-pins.md", "decisions/0006-partition-count.md",
}

func hasMoved(text string) bool { return strings.HasPrefix(text, "This page has moved") }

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

// The site's navigation is made from the lists. A page in two of them would have two places there.
func TestTheTablesOfContentsListEveryPageOnce(t *testing.T) {
	texts := pages(t)
	linked := map[string]bool{"README.md": true}
	lists := regexp.MustCompile(`(?m)^[- ] .*`).FindAllString(texts["README.md"], -1)
	for _, to := range linksOf("README.md", strings.Join(lists, "\n")) {
		name := filepath.ToSlash(to.path)
		if linked[name] && to.anchor == "" {
			t.Errorf("docs/README.md lists %s twice", name)
		}
		linked[name] = true
	}
	for name, text := range texts {
		isStub := slices.Contains(shipped, name) && hasMoved(text)
		if !linked[name] && !isStub {
			t.Errorf("docs/README.md does not list %s", name)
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
	page := regexp.MustCompile(`docs/(?:[A-Z-]+|(?:tutorials|how-to|reference|explanation|contributing|decisions)/[\w/-]+)\.md`)
	for path, code := range files(t, ".go", "") {
		for _, name := range page.FindAllString(code, -1) {
			text, err := os.ReadFile(filepath.Join(root, name))
			if err != nil {
				t.Errorf("%s: %v", path, err)
				continue
			}
			if hasMoved(string(text)) && !strings.HasSuffix(path, "_test.go") { // a fixture keeps its old names
				t.Errorf("%s names %s, which has moved", path, name)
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
