package node

import (
	"os"
	"strings"
	"testing"
)

func TestTheHeapComesInLargePages(t *testing.T) {
	if _, err := os.Stat("/sys/kernel/mm/transparent_hugepage"); err != nil {
		t.Skip("this kernel has no large pages:", err)
	}
	useLargePages(8 * largePage)
	memory, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(memory), " hg") {
		t.Error("no memory was asked for in large pages")
	}
}
