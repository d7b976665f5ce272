package sale_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestTheDocListsThePrefixOfEachFile(t *testing.T) {
	doc, err := os.ReadFile("doc.go")
	must(t, err)
	hasFile := map[string]bool{}
	for _, item := range regexp.MustCompile(`(?m)^//   - (\w+): `).FindAllSubmatch(doc, -1) {
		hasFile[string(item[1])] = false
	}

	files, err := filepath.Glob("*.go")
	must(t, err)
	for _, file := range files {
		prefix, _, _ := strings.Cut(strings.TrimSuffix(file, ".go"), "_")
		if prefix == "doc" || file == "export_test.go" {
			continue
		}
		if _, isListed := hasFile[prefix]; !isListed {
			t.Errorf("%s: give it one of the prefixes in doc.go, or list %q there", file, prefix)
		}
		hasFile[prefix] = true
	}

	for prefix, isUsed := range hasFile {
		if !isUsed {
			t.Errorf("doc.go lists %q, but no file has that prefix", prefix)
		}
	}
}
