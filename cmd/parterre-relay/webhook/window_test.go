package webhook

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// randomChanges returns changes of a few orders and of the event, and for each the earlier changes that it must follow.
func randomChanges(random *rand.Rand, to *Endpoint) (changes []entry, follows [][]int) {
	for i := range 40 {
		e := entry{revision: int64(i), kind: []string{"wanted", "wanted", "other"}[random.IntN(3)]}
		if random.IntN(10) > 0 {
			e.order = fmt.Sprint(random.IntN(8))
			if random.IntN(4) == 0 {
				e.splitFrom = fmt.Sprint(random.IntN(8))
			}
		}
		var earlier []int
		for j, old := range changes {
			names := []string{old.order, old.splitFrom}
			isRelated := slices.Contains(names, e.order) || e.splitFrom != "" && slices.Contains(names, e.splitFrom)
			if old.order == "" && old.kind == "other" {
				continue
			}
			if isRelated || old.order == "" || e.order == "" || to.Concurrency == 0 {
				earlier = append(append(earlier, j), follows[j]...)
			}
		}
		slices.Sort(earlier)
		changes, follows = append(changes, e), append(follows, slices.Compact(earlier))
	}
	return changes, follows
}

// Exactly those changes are under way that follow no pending change, also after a restart from the stored position.
func TestAWindowSendsAllThatTheSequenceAllows(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		to := &Endpoint{Types: []string{"wanted"}, Concurrency: Concurrency(seed % 4 * 2)}
		changes, follows := randomChanges(random, to)
		restart := func(old *window) *window {
			w := &window{endpoint: to, read: old.passed, passed: old.passed}
			for _, e := range changes {
				if e.revision > old.passed || slices.Contains(old.unsent(), e.revision) {
					w.add(&e)
				}
			}
			return w
		}
		sent := map[int]bool{}
		isPending := func(i int) bool { return changes[i].kind == "wanted" && !sent[i] }
		w := restart(&window{passed: -1})
		for underWay := []*entry{}; ; {
			for e := w.next(); e != nil; e = w.next() {
				e.isUnderWay = true
				underWay = append(underWay, e)
			}
			for i := range changes {
				got := slices.ContainsFunc(underWay, func(e *entry) bool { return e.revision == int64(i) })
				if want := isPending(i) && !slices.ContainsFunc(follows[i], isPending); got != want {
					t.Fatalf("seed %d: change %d is under way: %v, want %v", seed, i, got, want)
				}
			}
			if len(underWay) == 0 {
				break
			}
			i := random.IntN(len(underWay))
			w.finish(underWay[i])
			sent[int(underWay[i].revision)] = true
			underWay = slices.Delete(underWay, i, i+1)
			if random.IntN(5) == 0 {
				w, underWay = restart(w), nil
			}
		}
	}
}
