package actors

import (
	"bytes"
	"fmt"
	"runtime"
	"sync"
	"testing"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// deciderLog notes on which goroutines batches are decided: inside Apply, or elsewhere.
type deciderLog struct {
	mu               sync.Mutex
	applying, beside map[string]bool // by the goroutine's line in its stack
}

func logDeciders(r *replica) *deciderLog {
	d := &deciderLog{applying: map[string]bool{}, beside: map[string]bool{}}
	r.injectFault = func(doing, _ string, _ *command.Command) {
		if doing != "decide" {
			return
		}
		stack := make([]byte, 16<<10)
		stack = stack[:runtime.Stack(stack, false)]
		name, _, _ := bytes.Cut(stack, []byte(" ["))
		d.mu.Lock()
		defer d.mu.Unlock()
		if bytes.Contains(stack, []byte(".(*Partition).Apply(")) {
			d.applying[string(name)] = true
		} else {
			d.beside[string(name)] = true
		}
	}
	return d
}

func TestTheApplyGoroutineRunsTheActorsOfASmallEntryItself(t *testing.T) {
	r := newReplica(t)
	r.open(100, "a", "b", "c")
	d := logDeciders(r)
	r.apply(hold("a", 1, "A-1"), hold("b", 2, "A-1"), hold("c", 3, "A-1"))
	if len(d.applying) != 1 || len(d.beside) != 0 {
		t.Errorf("decided on %d goroutines in Apply and %d others", len(d.applying), len(d.beside))
	}
}

func TestALargeEntryOfManyEventsIsDecidedOnEveryCore(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	r := newReplica(t)
	var events []string
	var commands []command.Command
	for i := range uint64(4) {
		events = append(events, fmt.Sprint("event-", i))
		for n := range uint64(runnerCommands) {
			commands = append(commands, hold(events[i], i*runnerCommands+n+1, fmt.Sprintf("A-%d", n+1)))
		}
	}
	r.open(runnerCommands, events...)
	d := logDeciders(r)
	r.apply(commands...)
	if len(d.applying) != 1 || len(d.beside) != 3 {
		t.Errorf("decided on %d goroutines in Apply and %d others, want 1 and 3", len(d.applying), len(d.beside))
	}
}

func TestAskingForAViewDoesNotRunTheActor(t *testing.T) {
	r := newReplica(t)
	r.open(100, "a")
	r.apply(hold("a", 1, "A-1"))
	release := make(chan struct{})
	r.injectFault = func(doing, _ string, _ *command.Command) {
		if doing == "publish" {
			<-release
		}
	}
	r.requestView(r.event("a")) // returns although the actor is blocked
	close(release)
}

// Another goroutine may be running an actor when its batch arrives, and decide the batch. The inline mark then stays
// set for the next sender, which may be a reader that asks for a view. That only changes which goroutine does the work.
func TestALeftOverInlineMarkChangesNothing(t *testing.T) {
	r := newReplica(t)
	r.open(100, "a")
	e := r.event("a")
	var readers sync.WaitGroup
	for n := range uint64(50) {
		e.dispatcher.inline.Store(true)
		readers.Go(func() {
			if _, err := e.Fresh(soon(t)); err != nil {
				t.Error(err)
			}
		})
		r.requestView(e)
		r.do(hold("a", n+1, fmt.Sprintf("A-%d", n+1)), seatmap.CodeOK)
	}
	readers.Wait()
	if v := r.fresh("a"); v.Counts().Held != 50 {
		t.Errorf("%+v", v.Counts())
	}
}
