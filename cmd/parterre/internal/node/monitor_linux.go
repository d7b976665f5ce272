package node

import (
	"os"
	"runtime"
	"runtime/debug"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// This file has two Linux-only tunings of the Go runtime, which save a node processor time: a slower monitor thread,
// and huge pages for the heap.

// monitorSlack is the timer slack: how late a sleeping thread may wake up.
const monitorSlack = time.Millisecond

// CalmMonitor re-executes this program once, in the same process, with monitorSlack for all its threads.
//
// Go's monitor thread checks for goroutines in long system calls every 20 µs while there are any. A node under load
// always has some, since it fsyncs, and the checks cost up to a tenth of its processor time. The interval cannot be set
// (golang/go#18236), but timer slack stretches it. A thread inherits its slack from its creator, and the monitor thread
// starts before any of our code, hence the exec.
//
// A failure costs only that processor time.
func CalmMonitor() {
	runtime.LockOSThread() // the slack belongs to this thread, and the new program inherits it
	defer runtime.UnlockOSThread()

	if timerSlack() >= monitorSlack { // true after the exec, so it happens only once
		return
	}
	if err := unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(monitorSlack), 0, 0, 0); err != nil {
		return
	}
	if timerSlack() < monitorSlack { // a thread with real-time priority has no slack
		return
	}

	if self, err := os.Executable(); err == nil {
		_ = syscall.Exec(self, os.Args, os.Environ())
	}
}

// timerSlack returns the current thread's timer slack.
func timerSlack() time.Duration {
	slack, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	if err != nil {
		return monitorSlack // a slack that cannot be read cannot be set either; this value makes CalmMonitor give up
	}
	return time.Duration(slack)
}

// largePage is the size of a huge page.
const largePage = 2 << 20

// useLargePages asks the kernel to back the next bytes of the heap with huge pages. The heap grows fast when a sale
// begins, and faults on small pages cost an eighth of the processor time.
func useLargePages(bytes int) {
	// The block is freed below. The heap then grows into it first, and the advice still holds.
	heap := make([]byte, bytes)

	// For an unsigned address, -address % largePage is the distance to the next multiple of largePage. So begin is the
	// offset of the block's first whole huge page.
	begin := -uintptr(unsafe.Pointer(unsafe.SliceData(heap))) % largePage
	_ = unix.Madvise(heap[begin:], unix.MADV_HUGEPAGE) // harmless if huge pages are unavailable

	// Go clears the whole block if any of it was used before, and an idle node would then keep it resident.
	debug.FreeOSMemory()
}
