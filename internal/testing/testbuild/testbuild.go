//go:build unix

// Package testbuild builds the programs that tests start.
//
// A program is linked once for all tests and packages, and stays in Go's build cache. Go's test cache does not see what
// another process reads. So this package also shows it the program's sources, and a test runs again when they change.
package testbuild

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
)

const (
	commands = "github.com/parterre/parterre/cmd/"
	tags     = "-tags=hashicorpmetrics,nomsgpack"
)

// Faults is the flag for a node whose disk and clock misbehave on purpose.
const Faults = tags + ",faults"

// programs has a function for each program and set of flags, which builds once.
var programs sync.Map

// Program returns the path of a program of the folder cmd, built with some flags of `go build`. Its directory belongs
// to Go: write nothing there.
func Program(t testing.TB, name string, flags ...string) string {
	t.Helper()
	once, _ := programs.LoadOrStore(fmt.Sprint(name, flags), sync.OnceValues(func() (string, error) {
		return build(commands+name, flags)
	}))
	path, err := once.(func() (string, error))()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// Build returns the command `go build`, for a test that needs its output.
func Build(t testing.TB, pkg string, flags ...string) *exec.Cmd {
	t.Helper()
	DependOn(t, pkg)
	return command("build", pkg, flags)
}

// DependOn makes a test run again when a package changes, or one that it imports.
func DependOn(t testing.TB, pkg string) {
	t.Helper()
	if _, err := showSources(pkg, nil); err != nil {
		t.Fatal(err)
	}
}

func command(verb, pkg string, flags []string) *exec.Cmd {
	return exec.Command("go", slices.Concat([]string{verb, "-pgo=off", "-buildvcs=false", tags}, flags, []string{pkg})...)
}

func output(cmd *exec.Cmd) (string, error) {
	var complaints strings.Builder
	cmd.Stderr = &complaints
	text, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", cmd, err, &complaints)
	}
	return strings.TrimSpace(string(text)), nil
}

// sourceList makes `go list` print the files of each package of this module.
const sourceList = `{{if and .Module .Module.Main}}{{range .EmbedFiles}}{{$.Dir}}/{{.}}
{{end}}{{range .GoFiles}}{{$.Dir}}/{{.}}
{{end}}{{.Module.GoMod}}{{end}}`

// showSources looks at all sources of a package, which the test cache notes. A new file shows in the time of its
// directory. It returns the directory of the package itself, which is listed last.
func showSources(pkg string, flags []string) (dir string, _ error) {
	list, err := output(command("list", pkg, append([]string{"-deps", "-f", sourceList}, flags...)))
	if err != nil {
		return "", err
	}
	for path := range strings.SplitSeq(list, "\n") {
		_, err := os.Stat(path)
		if err == nil && filepath.Base(path) != "go.mod" {
			dir = filepath.Dir(path)
			_, err = os.Stat(dir)
		}
		if err != nil {
			return "", err
		}
	}
	return dir, nil
}

// build returns the path under which `go run` keeps a program. Tests of other packages wait meanwhile.
func build(pkg string, flags []string) (string, error) {
	dir, err := showSources(pkg, flags)
	if err != nil {
		return "", err
	}
	lock, err := syscall.Open(dir, syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return "", fmt.Errorf("opening %s: %w", dir, err)
	}
	defer syscall.Close(lock)
	if err := syscall.Flock(lock, syscall.LOCK_EX); err != nil {
		return "", fmt.Errorf("locking %s: %w", dir, err)
	}
	// The run that links the program names a temporary file. The next one names the copy in the cache.
	for range 2 {
		path, err := output(command("run", pkg, append([]string{"-exec=echo"}, flags...)))
		if err != nil {
			return "", err
		}
		if _, err := os.Stat(path); err == nil {
			return path, nil
		}
	}
	return "", errors.New("`go run` keeps no programs: set GOCACHE to a directory, and unset GOCACHEPROG")
}
