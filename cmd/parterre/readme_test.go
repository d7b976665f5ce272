//go:build proxies

package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// fencedBlocks returns the code blocks of a page that are in a language.
func fencedBlocks(t *testing.T, page, language string) (blocks []string) {
	t.Helper()
	text, err := os.ReadFile("../../" + page)
	if err != nil {
		t.Fatal(err)
	}
	for _, rest := range strings.Split(string(text), "\n```"+language+"\n")[1:] {
		block, _, _ := strings.Cut(rest, "\n```\n")
		blocks = append(blocks, block)
	}
	return blocks
}

// paste runs a script against the node, and returns its output.
func (d *devRun) paste(t *testing.T, script string) string {
	t.Helper()
	script = regexp.MustCompile(`localhost:808\d`).ReplaceAllString(script, d.endpoint)
	script = strings.ReplaceAll(script, "bin/parterre", os.Args[0])

	shell := exec.CommandContext(t.Context(), "bash", "-c", script)
	shell.Dir = t.TempDir()
	shell.Stderr = t.Output()
	out, err := shell.Output()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

// withoutIDsAndTimes decodes an answer, without the parts that differ in each run.
func withoutIDsAndTimes(t *testing.T, answer string) (fields map[string]any) {
	t.Helper()
	answer = regexp.MustCompile(`[0-9A-Z]{26}|20[-\d]+T[:.\d]+Z`).ReplaceAllString(answer, "")
	if err := json.Unmarshal([]byte(answer), &fields); err != nil {
		t.Fatalf("%v: %s", err, answer)
	}
	return fields
}

func followReadme(t *testing.T, d *devRun) {
	got := withoutIDsAndTimes(t, d.paste(t, fencedBlocks(t, "README.md", "sh")[0]))
	shown := withoutIDsAndTimes(t, fencedBlocks(t, "README.md", "json")[0])
	if diff := cmp.Diff(shown, got); diff != "" {
		t.Errorf("the README shows another answer:\n%s", diff)
	}
}

func followTutorial(t *testing.T, d *devRun) {
	blocks := fencedBlocks(t, "docs/tutorials/first-cluster.md", "sh")
	last := len(blocks) - 1

	// The reader copies the hold's id into the last block, which needs the function of the first.
	held := d.paste(t, strings.Join(blocks[:last], " &&\n"))
	hold := regexp.MustCompile(`"hold":"(\w+)"`).FindStringSubmatch(held)
	if hold == nil {
		t.Fatalf("there is no hold in %s", held)
	}
	ask, _, _ := strings.Cut(blocks[0], "\n")
	order := d.paste(t, ask+"\n"+strings.ReplaceAll(blocks[last], "<hold>", hold[1]))

	if !strings.Contains(order, `"state":"confirmed"`) {
		t.Errorf("the tutorial ends with %s", order)
	}
}

func TestReadmeAndTutorialWorkInEitherOrder(t *testing.T) {
	t.Parallel()
	d := newDevFolder(t).start(t)
	followReadme(t, d)
	followTutorial(t, d)

	d = newDevFolder(t).start(t)
	followTutorial(t, d)
	followReadme(t, d)
}
