// Package docs checks the documents: links lead somewhere, the manual keeps its size and order, the files that it
// names are the right ones, and metrics exist.
package docs

import (
	"cmp"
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
		if err != nil {
			return err
		}
		found[path] = string(text)
		return nil
	})
	if err != nil || len(found) < 10 {
		t.Fatalf("%d files: %v", len(found), err)
	}
	return found
}

var (
	codeBlock = regexp.MustCompile("(?ms)^ *```.*?^ *```$")
	link      = regexp.MustCompile(`(?:\]\(|src=")([^)"\s]+)`)
	heading   = regexp.MustCompile(`(?m)^#+ (.+)$|<a id="(\w+)">`)
	notInSlug = regexp.MustCompile(`[^\w -]`)
)

// target is a file of the repository, and perhaps a section in it.
type target struct{ path, anchor string }

// linksOf returns the targets of a document's links and pictures, except those on other sites.
func linksOf(path, text string) (targets []target) {
	for _, m := range link.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
		file, anchor, _ := strings.Cut(m[1], "#")
		if !strings.Contains(file, ":") {
			targets = append(targets, target{filepath.Join(filepath.Dir(path), cmp.Or(file, filepath.Base(path))), anchor})
		}
	}
	return targets
}

// hasAnchor reports whether a document has a heading or an id to which this anchor leads.
func hasAnchor(text, anchor string) bool {
	for _, m := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
		if anchor == strings.ReplaceAll(notInSlug.ReplaceAllString(strings.ToLower(m[1]+m[2]), ""), " ", "-") {
			return true
		}
	}
	return false
}

func TestLinksLeadSomewhere(t *testing.T) {
	texts := documents(t)
	for path, text := range texts {
		for _, to := range linksOf(path, text) {
			if _, err := os.Stat(to.path); err != nil {
				t.Errorf("%s: %v", path, err)
			} else if to.anchor != "" && !hasAnchor(texts[to.path], to.anchor) {
				t.Errorf("%s: %s has no section %s", path, to.path, to.anchor)
			} else if hasMoved(texts[to.path]) {
				t.Errorf("%s: %s has moved", path, to.path)
			}
		}
	}
}

// TestMetricsAreThere looks for each metric that the documents, alerts and panels name as a word in the code, with or
// without its prefix.
func TestMetricsAreThere(t *testing.T) {
	words := map[string]bool{}
	quoted := regexp.MustCompile(`"([a-z_]+)"`)
	for path, code := range files(t, ".go", "") {
		if strings.HasSuffix(path, "_test.go") { // a test may name a metric that is gone
			continue
		}
		for _, m := range quoted.FindAllStringSubmatch(code, -1) {
			words[m[1]] = true
		}
	}
	metric := regexp.MustCompile(`parterre_[a-z]+_([a-z_]+)`)
	texts := documents(t)
	for _, file := range []string{"prometheus/alerts.yml", "grafana/parterre.json", "grafana/on-sale.json"} {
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

// TestTheListsForChangesNameTheRightFiles reads the tables of the developers' lists: each file exists, and has the code
// word that the second column begins with.
func TestTheListsForChangesNameTheRightFiles(t *testing.T) {
	checkLists(t, "change-the-code.md", "")
	checkLists(t, "change-the-shop.md", "cmd/parterre-shop/internal")
}

// checkLists checks the tables of a page whose paths are below a folder, unless they begin with cmd or docs.
func checkLists(t *testing.T, page, folder string) {
	t.Helper()
	text, err := os.ReadFile("contributing/" + page)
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
			path := filepath.Join(root, folder, file[1])
			if strings.HasPrefix(file[1], "cmd/") || strings.HasPrefix(file[1], "docs/") {
				path = filepath.Join(root, file[1])
			}
			info, err := os.Stat(path)
			if err != nil {
				t.Errorf("%s: %v", page, err)
				continue
			}
			if info.IsDir() {
				continue
			}
			code, err := os.ReadFile(path)
			if err != nil || !strings.Contains(string(code), strings.TrimSuffix(word, "…)")) {
				t.Errorf("%s: %s has no %s: %v", page, file[1], word, err)
			}
		}
	}
	if rows < 15 {
		t.Errorf("%s has %d rows with files", page, rows)
	}
}
