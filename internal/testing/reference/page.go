package reference

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var write = flag.Bool("write-reference", false, "rewrite the generated parts of the manual; see make reference")

// Part checks or rewrites the generated part of that name, in a page below docs.
func Part(t *testing.T, page, name, want string) {
	t.Helper()
	begin, end := "<!-- generated: "+name+" -->\n", "<!-- end -->\n"
	Page(t, page, func(text string) string {
		before, rest, _ := strings.Cut(text, begin)
		_, after, found := strings.Cut(rest, end)
		if !found {
			t.Fatalf("docs/%s lacks these lines:\n%s%s", page, begin, end)
		}
		return before + begin + "\n" + strings.TrimSpace(want) + "\n\n" + end + after
	})
}

// Page checks that update leaves a page below docs as it is, or rewrites the page with the result.
func Page(t *testing.T, page string, update func(string) string) {
	t.Helper()
	path := filepath.Join(Root(t), "docs", page)
	text, err := os.ReadFile(path)
	must(t, err)
	have, want := string(text), update(string(text))
	switch {
	case have == want || t.Failed():
	case *write:
		must(t, os.WriteFile(path, []byte(want), 0o644))
	default:
		haves, wants, i := strings.Split(have, "\n"), strings.Split(want, "\n"), 0
		for i < min(len(haves), len(wants))-1 && haves[i] == wants[i] {
			i++
		}
		t.Errorf("docs/%s is stale: run `make reference`. Line %d is\n%s\nand the code gives\n%s",
			page, i+1, haves[i], wants[i])
	}
}

// Root returns the repository's directory.
func Root(t *testing.T) string {
	t.Helper()
	dir, err := os.Getwd()
	must(t, err)
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	t.Fatal("the test runs outside the repository")
	return ""
}

// Head returns the first two lines of a table.
func Head(columns ...string) string {
	return Row(columns...) + strings.Repeat("|---", len(columns)) + "|\n"
}

// Row returns a line of a table. Its cells are Markdown.
func Row(cells ...string) string {
	line := "|"
	for _, cell := range cells {
		line += " " + strings.ReplaceAll(strings.Join(strings.Fields(cell), " "), "|", `\|`) + " |"
	}
	return line + "\n"
}

// Code returns a text as Markdown's code, or "" for "".
func Code(text string) string {
	if text == "" {
		return ""
	}
	return "`" + text + "`"
}

// Text returns a text as Markdown without markup or links. Only code in backticks stays code.
func Text(text string) string {
	escape := strings.NewReplacer(`\`, `\\`, "<", `\<`, "*", `\*`, "[", `\[`, "~", `\~`, "://", `\://`, "@", `\@`)
	parts := strings.Split(text, "`")
	for i := 0; i < len(parts); i += 2 {
		parts[i] = escape.Replace(parts[i])
	}
	return strings.Join(parts, "`")
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
