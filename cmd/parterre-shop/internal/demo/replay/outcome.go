package replay

import (
	"fmt"
	"strings"
	"time"

	"github.com/parterre/parterre/bench/trace"
)

// How a visit ends.
const (
	sold       = "had tickets"
	turnedAway = "were not let in"
	refused    = "found their places taken"
	late       = "came too late to pay"
	declined   = "had their card declined"
	inCart     = "still had a cart at the end"
	left       = "did not buy"
)

// singular returns an outcome as it is said of one person.
func singular(outcome string) string { return strings.Replace(outcome, "were ", "was ", 1) }

// note replaces a person's outcome. A person who has tickets keeps that outcome, and a bot has none.
func (s *shopper) note(b *browser, outcome string) {
	if !b.bot && s.outcome != sold {
		s.setOutcome(outcome)
	}
}

// noteCart notes that a person who has not bought still has places in a cart.
func (s *shopper) noteCart() {
	now := int64(time.Since(s.began))
	for _, k := range s.slots {
		if s.outcome == left && k.State == trace.SlotHeld && now < k.Until {
			s.setOutcome(inCart)
		}
	}
}

func (s *shopper) setOutcome(outcome string) {
	s.Result.mu.Lock()
	defer s.Result.mu.Unlock()
	if s.outcome != "" {
		s.outcomes[s.outcome]--
	}
	s.outcome = outcome
	s.outcomes[outcome]++
}

// WithoutTickets returns how many people came and got no tickets.
func (r *Result) WithoutTickets() int { return r.came() - r.outcomes[sold] }

func (r *Result) came() (people int) {
	for _, n := range r.outcomes {
		people += n
	}
	return people
}

// People says how many people came, and how their visits ended.
func (r *Result) People() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var parts []string
	for _, outcome := range []string{sold, turnedAway, refused, late, declined, inCart, left} {
		if n := r.outcomes[outcome]; n > 0 || outcome == sold {
			parts = append(parts, Plural(n, singular(outcome), outcome))
		}
	}
	return fmt.Sprintf("%s came: %s", Plural(r.came(), "person", "people"), strings.Join(parts, ", "))
}
