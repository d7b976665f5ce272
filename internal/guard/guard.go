package guard

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"
)

// The pause before a restart doubles from firstPause to lastPause, so that a lasting fault does not flood the log.
const (
	firstPause = 100 * time.Millisecond
	lastPause  = time.Minute
)

// Scope says what a panic ends. It holds no state, and may start any number of functions.
type Scope struct {
	log     *slog.Logger
	task    string // "" = the process
	conn    io.Closer
	onPanic func(error)
}

// Connection returns the scope of a function that serves conn: a panic closes conn. A nil log means slog's default.
func Connection(log *slog.Logger, conn io.Closer) Scope {
	return Scope{log: log, task: "serving a connection", conn: conn}
}

// Task returns the scope in which a panic ends only the function. A nil log means slog's default.
func Task(log *slog.Logger, name string) Scope {
	return Scope{log: log, task: cmp.Or(name, "a task")}
}

// Process returns the scope in which a panic ends the program. The argument tells the code's reader why it must.
func Process(why string) Scope { return Scope{} }

// OnPanic returns a scope that also calls f after a recovered panic, with an error that wraps ErrPanic.
func (s Scope) OnPanic(f func(error)) Scope {
	s.onPanic = f
	return s
}

// Go calls f in a new goroutine.
func (s Scope) Go(f func()) { go s.Func(f)() }

// GoIn calls f in a new goroutine that group counts.
func (s Scope) GoIn(group *sync.WaitGroup, f func()) {
	if s.task == "" {
		group.Go(f) // unlike the code below, it lets no waiter go on while the process ends
		return
	}
	group.Add(1) // group.Go(s.Func(f)) would allocate once more for each request
	go func() {
		defer group.Done()
		_ = s.Call(f)
	}()
}

// Func returns f with the guard, for time.AfterFunc and the like.
func (s Scope) Func(f func()) func() {
	if s.task == "" {
		return f
	}
	return func() { _ = s.Call(f) }
}

// Failing returns f with the guard, for an errgroup. A panic becomes an error that wraps ErrPanic.
func (s Scope) Failing(f func() error) func() error {
	return func() error { return s.Run(f) }
}

// Restarting returns a function that calls loop, and calls it again after each panic until ctx ends.
func (s Scope) Restarting(ctx context.Context, loop func()) func() {
	return func() {
		for pause := firstPause; s.Call(loop) != nil; pause = min(2*pause, lastPause) {
			select {
			case <-time.After(pause):
			case <-ctx.Done():
				return
			}
		}
	}
}

// Run calls f in this goroutine. It returns f's error, or after a panic an error that wraps ErrPanic.
func (s Scope) Run(f func() error) (err error) {
	defer s.rescue(&err)
	return f()
}

// Call works like Run, for a function without a result.
func (s Scope) Call(f func()) (err error) {
	defer s.rescue(&err)
	f()
	return nil
}

// Returning works like Scope.Failing for a function with a value, as singleflight takes it.
func Returning[T any](s Scope, f func() (T, error)) func() (T, error) {
	return func() (value T, err error) {
		defer s.rescue(&err)
		return f()
	}
}

// CloseAfter closes conn when ctx ends, unless stop is called first.
func CloseAfter(ctx context.Context, conn io.Closer) (stop func() bool) {
	return context.AfterFunc(ctx, Task(nil, "closing a connection").Func(func() { _ = conn.Close() }))
}

// rescue recovers from a panic if the scope allows it. The caller must defer it.
func (s *Scope) rescue(err *error) {
	if s.task == "" {
		return
	}
	if cause := recover(); cause != nil {
		*err = s.recovered(cause)
	}
}

// recovered logs a panic and ends the scope. The error omits the panic's value, because errors may reach clients.
func (s *Scope) recovered(cause any) error {
	cmp.Or(s.log, slog.Default()).Error("a panic was recovered; please report it",
		"task", s.task, "panic", fmt.Sprint(cause), "stack", string(debug.Stack()))
	err := fmt.Errorf("%s: %w", s.task, ErrPanic)
	if s.conn != nil {
		_ = s.conn.Close()
	}
	if s.onPanic != nil {
		s.onPanic(err)
	}
	return err
}
