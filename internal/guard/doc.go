// Package guard starts goroutines, and makes each call say what a panic ends: a connection, a task or the process.
//
//	guard.Connection(log, conn).Go(serve)                         // a panic closes conn
//	guard.Task(log, "sending a mail").GoIn(&working, send)        // a panic ends send
//	group.Go(guard.Task(log, "reading stock").Failing(read))      // a panic becomes read's error
//	working.Go(guard.Task(log, "sweeping").Restarting(ctx, loop)) // loop starts again after a panic
//	guard.Process("the log may be half written").Go(write)        // a panic ends the program
//
// A recovered panic is logged once, with its stack. The guard knows nothing of the function's locks, slots and waiters:
// the function must release them with defer, or in Scope.OnPanic. A function that may leave shared state half changed
// belongs to Process.
//
// TestGoroutinesAreGuarded finds goroutines that are started in another way.
package guard
