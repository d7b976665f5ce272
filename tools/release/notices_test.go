package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

func TestMain(m *testing.M) {
	if err := os.Chdir("../.."); err != nil {
		panic(err)
	}
	m.Run()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sh runs a script with arguments, and returns what it prints.
func sh(t *testing.T, script string, args ...string) string {
	t.Helper()
	out, err := output(exec.Command("bash", append([]string{"-euo", "pipefail", "-c", script, "sh"}, args...)...))
	must(t, err)
	return strings.TrimSpace(out)
}

func read(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	must(t, err)
	return string(data)
}

func write(t *testing.T, path, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, []byte(text), 0o644))
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in %.600s", part, text)
		}
	}
}

func allPlatforms() []platform {
	return []platform{
		{"linux", "amd64", nil}, {"linux", "arm64", nil}, {"darwin", "amd64", nil}, {"darwin", "arm64", nil},
	}
}

// ofTheSource returns the inventory of all programs on all platforms, without compiling them.
var ofTheSource = sync.OnceValues(func() (*inventory, error) {
	found := newInventory()
	programs, _ := filepath.Glob("cmd/parterre*")
	for _, p := range allPlatforms() {
		settings := map[string]string{
			"GOOS": p.system, "GOARCH": p.arch, "CGO_ENABLED": "0", "-tags": "hashicorpmetrics,nomsgpack,faults",
		}
		for _, program := range programs {
			if err := found.add(p.path(filepath.Base(program)), "./"+program, settings); err != nil {
				return nil, err
			}
		}
	}
	return found, nil
})

func TestAllThatIsLinkedOrEmbeddedHasItsNotice(t *testing.T) {
	found, err := ofTheSource()
	must(t, err)
	contains(t, string(found.notices()),
		"Copyright 2009 The Go Authors", "Sun Microsystems", "Bigelow & Holmes", "Paul Miller", "musl libc",
		"Prometheus instrumentation library", // a NOTICE
		"Licence: MPL-2.0\nSource: https://pkg.go.dev/github.com/hashicorp/raft@v")
	if size := len(found.notices()); size > 1<<20 {
		t.Errorf("the notices have %d bytes: look for repeated texts", size)
	}
	for _, b := range bundled {
		if found.components[b.name] == nil {
			t.Fatalf("no program has %s any more: remove it from bundled", b.name)
		}
	}
	contains(t, read(t, "cmd/parterre-shop/internal/pages/staff/static/gate/qr.js"), "qr@"+found.components["qr"].version+" ")
}

func TestWorkWithoutANoticeIsRefused(t *testing.T) {
	const (
		embeds = "\nimport \"embed\"\n//go:embed static\nvar _ embed.FS\n"
		gpl    = "Licensed under https://www.opensource.org/licenses/GPL-3.0"
	)
	licence := read(t, "LICENSE")
	for name, c := range map[string]struct{ file, text, want string }{
		"our own script":     {"static/more.js", "let a", ""},
		"no licence":         {"lib/LICENSE", "", "lib.test has no licence file"},
		"an unknown licence": {"lib/LICENSE", "All rights reserved.", "unknown licence"},
		"the GPL":            {"lib/COPYING", gpl, "GPL-3.0"},
		"a library's file":   {"lib/more.go", "package lib" + embeds, "lib.test embeds static/words.txt"},
		"a font":             {"static/a.woff2", "wOF2", "embeds static/a.woff2"},
		"a colour profile":   {"static/a.icc", "acsp", "embeds static/a.icc"},
		"a foreign script":   {"static/a.js", "/*! @license MIT */", "embeds static/a.js"},
		"a minified script":  {"static/a.js", strings.Repeat("a();", 600), "embeds static/a.js"},
		"a font in a style":  {"static/a.css", "url(data:;base64," + strings.Repeat("d09G", 30), "embeds static/a.css"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			files := map[string]string{
				"go.mod":  "module own.test\ngo 1.26\nrequire lib.test v1.0.0\nreplace lib.test => ./lib\n",
				"main.go": "package main\nimport _ \"lib.test\"" + embeds, "static/own.css": "p {}",

				"lib/go.mod": "module lib.test\ngo 1.26\n", "lib/lib.go": "package lib", "lib/LICENSE": licence,
				"lib/static/words.txt": "a",
			}
			files[c.file] = c.text
			for path, text := range files {
				if text != "" {
					write(t, path, text)
				}
			}
			switch err := newInventory().add("own", ".", nil); {
			case c.want == "":
				must(t, err)
			case err == nil:
				t.Error("it was accepted")
			default:
				contains(t, err.Error(), c.want)
			}
		})
	}
}
