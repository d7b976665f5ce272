//go:build proxies

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The commands of the API's guides, pasted one after the other into one shell. It needs bash, curl and jq.
func TestTheShellExamplesOfTheBoxOfficeWork(t *testing.T) {
	p := startNodes(t, 1)
	p.atNewestLevel(t)
	var pages []byte
	for _, name := range []string{"api-prices.md", "api-orders.md", "api-move.md", "api-check-in.md", "api-events.md"} {
		page, err := os.ReadFile("../../docs/how-to/develop/" + name)
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, page...)
	}
	binary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	node := p.Endpoints()[0]
	script := "set -euo pipefail\ncurl() { command curl --fail-with-body \"$@\" || { [[ \"$*\" == *scan-81* ]] && return; echo \"refused: $*\"; exit 1; }; }\n" +
		"parterre() { " + binary + " \"$@\" --endpoints " + node + "; }\n"
	for _, block := range strings.Split(string(pages), "\n```sh\n")[1:] {
		block, _, _ = strings.Cut(block, "\n```\n")
		script += strings.ReplaceAll(block, "http://127.0.0.1:8081", node) + "\necho\n"
	}
	shell := exec.CommandContext(t.Context(), "bash", "-c", script)
	shell.Dir = t.TempDir()
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	refunds, err := os.ReadFile(filepath.Join(shell.Dir, "refunds.csv"))
	if err != nil || !strings.Contains(string(refunds), "psp-1") {
		t.Errorf("%v\n%s", err, refunds)
	}
	t.Logf("%s", out)
}
