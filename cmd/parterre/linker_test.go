package main

import (
	"os"
	"strings"
	"testing"

	"github.com/parterre/parterre/internal/testing/testbuild"
)

// If a program can look up a method by a name that is not constant, as text/template and html/template do, the linker
// keeps every exported method of every type. That adds megabytes of code that never runs.
func TestTheLinkerDropsUnusedMethods(t *testing.T) {
	t.Parallel()
	if methodLookups(t, "./testdata/lookup") == "" {
		t.Fatal("the linker no longer marks lookups of methods as this test expects: update methodLookups")
	}
	for _, program := range []string{"../parterre", "../parterre-relay"} {
		if calls := methodLookups(t, program); calls != "" {
			t.Errorf("%s keeps all unused methods, because these calls look up methods by reflection:\n%s"+
				"Use no template there. To see who calls them, build with -ldflags=-dumpdep.", program, calls)
		}
	}
}

// methodLookups links a program, and returns the linker's lines about functions that look up methods by reflection.
func methodLookups(t *testing.T, program string) string {
	t.Helper()
	// Go keeps the linker's output with the compiled main package, and would print it again in `make demo`. A harmless
	// flag gives this build a main package of its own.
	const apart = "-gcflags=-e"
	output, err := testbuild.Build(t, program, apart, "-ldflags=-s -w -dumpdep", "-o", os.DevNull).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", program, err, output[max(0, len(output)-2000):])
	}
	var calls strings.Builder
	for line := range strings.Lines(string(output)) {
		if strings.HasSuffix(line, "<ReflectMethod>\n") {
			calls.WriteString(line)
		}
	}
	return calls.String()
}
