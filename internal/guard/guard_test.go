package guard_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/parterre/parterre/internal/guard"
)

var quiet = slog.New(slog.DiscardHandler)

func broken() { panic("a secret") }

func TestAPanicOfATaskIsLoggedAndBecomesItsError(t *testing.T) {
	var logged strings.Builder
	var told error
	task := guard.Task(slog.New(slog.NewTextHandler(&logged, nil)), "counting").OnPanic(func(err error) { told = err })
	if err := task.Run(func() error { return io.EOF }); !errors.Is(err, io.EOF) || told != nil || logged.Len() > 0 {
		t.Fatalf("without a panic: error %v, OnPanic got %v, log %q", err, told, &logged)
	}
	err := task.Failing(func() error { broken(); return nil })()
	if !errors.Is(err, guard.ErrPanic) || !errors.Is(told, guard.ErrPanic) || strings.Contains(err.Error(), "secret") {
		t.Errorf("error %v, OnPanic got %v", err, told)
	}
	for _, want := range []string{"counting", "a secret", "guard_test.broken"} {
		if !strings.Contains(logged.String(), want) {
			t.Errorf("the log lacks %q: %s", want, &logged)
		}
	}
}

func TestAPanicClosesItsConnection(t *testing.T) {
	server, client := net.Pipe()
	var all sync.WaitGroup
	guard.Connection(quiet, server).GoIn(&all, broken)
	all.Wait()
	if _, err := client.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("the client reads %v", err)
	}
}

func TestAPanicOfTheProcessIsNotRecovered(t *testing.T) {
	process := guard.Process("a test")
	for name, call := range map[string]func(){
		"Func": process.Func(broken),
		"Run":  func() { _ = process.Run(func() error { broken(); return nil }) },
	} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("%s recovered the panic", name)
				}
			}()
			call()
		}()
	}
}

func TestALoopRestartsUntilItReturnsOrItsContextEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		guard.Task(quiet, "looping").Restarting(t.Context(), func() {
			calls++
			if calls < 3 {
				broken()
			}
		})()
		ended, end := context.WithCancel(t.Context())
		end()
		guard.Task(quiet, "looping").Restarting(ended, func() { calls++; broken() })()
		if calls != 4 {
			t.Errorf("%d calls, want 3 and 1", calls)
		}
	})
}
