package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func TestANodesMonitorThreadIsCalm(t *testing.T) {
	runtime.LockOSThread() // the node inherits this thread's slack
	defer runtime.UnlockOSThread()
	ours, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	setTimerSlack(t, 50*time.Microsecond) // the default, which `make test` changes
	defer setTimerSlack(t, time.Duration(ours))
	node := startNodes(t, 1).Nodes[0]
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/timerslack_ns", node.PID()))
	if errors.Is(err, fs.ErrPermission) {
		t.Skip("the kernel shows the slack of another process to root only")
	}
	if err != nil {
		t.Fatal(err)
	}
	const want = time.Millisecond
	if slack, err := time.ParseDuration(strings.TrimSpace(string(text)) + "ns"); err != nil || slack != want {
		t.Errorf("the node's threads may wake up %s late (%v), want %s", slack, err, want)
	}
}

func setTimerSlack(t *testing.T, slack time.Duration) {
	t.Helper()
	if err := unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(slack), 0, 0, 0); err != nil {
		t.Fatal(err)
	}
}
