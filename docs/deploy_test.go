package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func deployed(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "deploy", file))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestEachAlertHasItsPlaceInTheRunbook(t *testing.T) {
	rules, runbook := deployed(t, "prometheus/alerts.yml"), documents(t)["../docs/RUNBOOK.md"]
	alerts := regexp.MustCompile(`- alert: (\w+)`).FindAllStringSubmatch(rules, -1)
	if len(alerts) < 10 {
		t.Fatalf("%d alerts", len(alerts))
	}
	for _, alert := range alerts {
		if !strings.Contains(runbook, "\n### "+alert[1]+"\n") {
			t.Errorf("RUNBOOK.md has no section %s", alert[1])
		}
		if !strings.Contains(rules, "/docs/RUNBOOK.md#"+strings.ToLower(alert[1])+"\n") {
			t.Errorf("%s does not link to its section", alert[1])
		}
	}
}
