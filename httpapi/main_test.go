package httpapi

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"testing"

	"go.uber.org/goleak"
)

// seenCodes are the codes of all problems that the suite's requests were answered with.
var seenCodes = struct {
	sync.Mutex
	codes map[string]bool
}{codes: map[string]bool{}}

// TestMain also checks that a full run of the suite has seen every problem code.
func TestMain(m *testing.M) {
	status := m.Run()
	isSet := func(name string) bool { return flag.Lookup(name).Value.String() != "" }
	if status == 0 && !isSet("test.run") && !isSet("test.fuzz") && !isSet("test.list") {
		status = missingCodes()
	}
	for range len(workers) {
		(<-workers).stop()
	}
	if err := goleak.Find(); status == 0 && err != nil {
		fmt.Fprintln(os.Stderr, err)
		status = 1
	}
	os.Exit(status)
}

func missingCodes() int {
	status := 0
	for _, code := range slices.Sorted(maps.Keys(problemKinds)) {
		if !seenCodes.codes[code] {
			fmt.Fprintf(os.Stderr, "no test was answered with problem %s\n", code)
			status = 1
		}
	}
	return status
}
