// Package docs checks the documents: links lead somewhere, the files that HACKING.md names are the right ones, and
// metrics exist.
package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const root = ".."

// documents are all Markdown files but published reports, which programs write.
func documents(t *testing.T) map[string]string {
	t.Helper()
	return files(t, ".md", "report.md")
}

// files returns the texts of all files with this extension, by path, but those of one name.
func files(t *testing.T, extension, but string) map[string]string {
	t.Helper()
	found := map[string]string{}
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "testdata" || d.Name() == "node_modules" || path != root && strings.HasPrefix(d.Name(), ".")):
			return filepath.SkipDir
		case d.IsDir() || filepath.Ext(path) != extension || d.Name() == but:
			return nil
		}
		text, err := os.ReadFile(path)
		found[path] = string(text)
		return err
	})
	if err != nil || len(found) < 10 {
		t.Fatalf("%d files: %v", len(found), err)
	}
	return found
}

func TestLinksLeadSomewhere(t *testing.T) {
	link := regexp.MustCompile(`(?:\]\(|src=")([^)"#\s]+)`)
	for path, text := range documents(t) {
		for _, m := range link.FindAllStringSubmatch(text, -1) {
			if strings.Contains(m[1], ":") {
				continue // another site
			}
			if _, err := os.Stat(filepath.Join(filepath.Dir(path), m[1])); err != nil {
				t.Errorf("%s: %v", path, err)
			}
		}
	}
}

// TestMetricsAreThere looks for each metric that the documents, alerts and panels name as a word in the code, with or
// without its prefix.
func TestMetricsAreThere(t *testing.T) {
	words := map[string]bool{}
	quoted := regexp.MustCompile(`"([a-z_]+)"`)
	for _, code := range files(t, ".go", "process_test.go") {
		for _, m := range quoted.FindAllStringSubmatch(code, -1) {
			words[m[1]] = true
		}
	}
	metric := regexp.MustCompile(`parterre_[a-z]+_([a-z_]+)`)
	texts := documents(t)
	for _, file := range []string{"prometheus/alerts.yml", "grafana/parterre.json"} {
		texts[file] = strings.ReplaceAll(deployed(t, file), "_bucket", "")
	}
	for path, text := range texts {
		for _, m := range metric.FindAllStringSubmatch(text, -1) {
			if !words[m[0]] && !words[m[1]] {
				t.Errorf("%s: there is no metric %s", path, m[0])
			}
		}
	}
}

// TestHackingNamesTheRightFiles reads the tables of HACKING.md: each file exists, and has the code word that the second
// column begins with.
func TestHackingNamesTheRightFiles(t *testing.T) {
	text, err := os.ReadFile("HACKING.md")
	if err != nil {
		t.Fatal(err)
	}
	quoted := regexp.MustCompile("`([^`]+)`")
	rows := 0
	for line := range strings.Lines(string(text)) {
		files, what, isRow := strings.Cut(strings.TrimPrefix(line, "| "), " | ")
		if !strings.HasPrefix(line, "| `") || !isRow {
			continue
		}
		rows++
		word := ""
		if strings.HasPrefix(what, "`") {
			word = quoted.FindStringSubmatch(what)[1]
		}
		for _, file := range quoted.FindAllStringSubmatch(files, -1) {
			info, err := os.Stat(filepath.Join(root, file[1]))
			if err != nil {
				t.Errorf("HACKING.md: %v", err)
				continue
			}
			if info.IsDir() {
				continue
			}
			code, err := os.ReadFile(filepath.Join(root, file[1]))
			if err != nil || !strings.Contains(string(code), strings.TrimSuffix(word, "…)")) {
				t.Errorf("HACKING.md: %s has no %s: %v", file[1], word, err)
			}
		}
	}
	if rows < 15 {
		t.Errorf("HACKING.md has %d rows with files", rows)
	}
}
