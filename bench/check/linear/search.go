package linear

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/parterre/parterre/bench/check/rules"
)

// maxSearch bounds the operations of one group: porcupine keeps a bit for each of them with every state that it has
// seen, which takes 130 MiB at this size.
const maxSearch = 32_768

// search looks for an order of every group, one after another, until the event's time is used up.
func (e *event) search(groups map[int32]*builder) {
	end := time.Now().Add(e.o.PerEvent)
	undecided := func(format string, args ...any) {
		e.result.Undecided(rules.Linearizable, e.Name+": "+fmt.Sprintf(format, args...))
	}
	for _, root := range slices.Sorted(maps.Keys(groups)) {
		g := groups[root].finish()
		e.result.Searched(len(g.ops))
		left := time.Until(end)
		switch {
		case len(g.ops) > maxSearch:
			undecided("%d operations depend on each other, at most %d can be searched", len(g.ops), maxSearch)
			continue
		case left <= 0:
			undecided("%s were not enough; %d operations were not looked at", e.o.PerEvent, len(g.ops))
			continue
		}
		switch porcupine.CheckOperationsTimeout(g.model(), g.history(), left) {
		case porcupine.Illegal:
			e.result.BrokenIfAlone(rules.Linearizable, e.Name, g.explain())
		case porcupine.Unknown:
			undecided("no order of %d operations was found within %s, and it was not shown that there is none; %s", len(g.ops),
				left.Round(time.Millisecond), g.furthest.describe(g))
		}
	}
}

func (g *group) history() []porcupine.Operation {
	list := make([]porcupine.Operation, len(g.ops))
	for i, p := range g.ops {
		list[i] = porcupine.Operation{ClientId: int(p.Session), Input: p, Call: p.called, Return: p.returned}
	}
	return list
}

func (g *group) model() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return g.begin() },
		Step: func(before, input, _ any) (bool, any) {
			s, p := before.(*state), input.(*operation)
			next, why := g.step(s, p)
			if next == nil {
				g.furthest.failed(s.depth, failure{p: p, why: why, waits: g.awaited(s, p)})
				return false, s
			}
			return true, next
		},
		Equal: func(a, b any) bool { return a.(*state).equal(b.(*state)) },
		Hash:  func(s any) uint64 { return s.(*state).sum },
	}
}

// furthest is the deepest point that the search reached. The operations that could not follow there show the violation.
type furthest struct {
	mu    sync.Mutex
	depth int32
	stuck []failure
}

type failure struct {
	p     *operation
	why   string
	waits uint64 // revision of the change that has to come first
}

// maxStuck bounds the failures that are remembered.
const maxStuck = 256

func (k *furthest) failed(depth int32, f failure) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if depth < k.depth {
		return
	}
	if depth > k.depth {
		k.depth, k.stuck = depth, k.stuck[:0]
	}
	if len(k.stuck) < maxStuck {
		k.stuck = append(k.stuck, f)
	}
}

// contradiction returns the operation that had to come next by its return time but could not, or the change that it
// waits for.
func (k *furthest) contradiction() (failure, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.stuck) == 0 {
		return failure{}, false
	}
	first := slices.MinFunc(k.stuck, func(a, b failure) int { return cmp.Compare(a.p.returned, b.p.returned) })
	for _, f := range k.stuck {
		if first.waits != 0 && f.waits == 0 && f.p.pin == first.waits {
			return f, true
		}
	}
	return first, true
}

func (k *furthest) describe(g *group) string {
	f, ok := k.contradiction()
	if !ok {
		return "it got nowhere"
	}
	return fmt.Sprintf("after %d of them came: %s: %s", k.depth, g.event.describe(f.p.Op), f.why)
}
