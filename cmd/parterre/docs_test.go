package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/parterre/parterre/cmd/cli"
)

// Every command and flag that a document names exists. `make test-deploy` runs the operators' commands.
func TestCommandsInTheDocumentsAreThere(t *testing.T) {
	root := newRoot(cli.Streams{Out: t.Output(), Err: t.Output()})
	// In a block, a command may continue on the next line. It ends at a shell operator, a sentence's end or a comment.
	command := regexp.MustCompile("(?m)(?:^|[`(] ?|&& |; |^ssh n1 )parterre ([a-z](?:[^`|&;#>)…\n\\\\]|\\\\\n)*)")
	found := 0
	err := filepath.WalkDir("../..", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() && (d.Name() == "node_modules" || d.Name() == "testdata") {
			return fs.SkipDir
		}
		if filepath.Ext(path) != ".md" {
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		for _, m := range command.FindAllStringSubmatch(string(text), -1) {
			found++
			if strings.HasPrefix(m[1], "bench ") {
				continue // commands that measured an earlier version
			}
			if missing := missingOf(root, strings.Fields(strings.ReplaceAll(m[1], "\\\n", " "))); missing != "" {
				t.Errorf("%s: parterre %s: there is no %s", path, m[1], missing)
			}
		}
		return nil
	})
	if err != nil || found < 50 {
		t.Errorf("%d commands: %v", found, err)
	}
}

// missingOf returns the first word of a command line that the program does not know.
func missingOf(root *cobra.Command, words []string) string {
	cmd, rest, err := root.Find(words)
	if err != nil || cmd == root || cmd.HasSubCommands() && len(rest) > 0 && !strings.HasPrefix(rest[0], "-") {
		return strings.Join(words, " ")
	}
	for _, word := range rest {
		name, isFlag := strings.CutPrefix(word, "--")
		name, _, _ = strings.Cut(name, "=")
		if isFlag && cmd.Flag(name) == nil && name != "help" {
			return word
		}
	}
	return ""
}

// blocksOf returns the code blocks below each heading.
func blocksOf(t *testing.T, path string) map[string][]string {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	sections := map[string][]string{}
	code := regexp.MustCompile("(?ms)^```\\w+\n(.*?)\n```$")
	for _, section := range regexp.MustCompile(`(?m)^##+ `).Split(string(page), -1) {
		heading, text, _ := strings.Cut(strings.TrimPrefix(section, "# "), "\n")
		sections[heading] = nil
		for _, block := range code.FindAllStringSubmatch(text, -1) {
			sections[heading] = append(sections[heading], block[1])
		}
	}
	return sections
}
