package replay

import (
	"fmt"
	"strings"
)

// How a visit ends.
const (
	sold       = "had tickets"
	turnedAway = "were not let in"
	refused    = "found their places taken"
	late       = "came too late to pay"
	declined   = "had their card declined"
	left       = "did not buy"
)

// note replaces a person's outcome. A person who has tickets keeps that outcome, and a bot has none.
func (s *shopper) note(b *browser, outcome string) {
	if b.bot || s.outcome == sold {
		return
	}
	s.Result.mu.Lock()
	defer s.Result.mu.Unlock()
	if s.outcome != "" {
		s.outcomes[s.outcome]--
	}
	s.outcome = outcome
	s.outcomes[outcome]++
}

// People says how many people came, and how their visits ended.
func (r *Result) People() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	came, parts := 0, []string{}
	for _, outcome := range []string{sold, turnedAway, refused, late, declined, left} {
		if n := r.outcomes[outcome]; n > 0 || outcome == sold {
			came, parts = came+n, append(parts, fmt.Sprint(n, " ", outcome))
		}
	}
	return fmt.Sprintf("%d people came: %s", came, strings.Join(parts, ", "))
}
