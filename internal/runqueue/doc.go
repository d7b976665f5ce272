// Package runqueue tells a watchdog whether the process is overloaded.
//
// Go runs a goroutine as soon as its timer fires. But a goroutine that has lost its processor during a slow system call
// waits behind all others. So in a burst of requests, a watchdog is on time while the work that it watches is late.
package runqueue
