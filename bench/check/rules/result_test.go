package rules

import (
	"fmt"
	"strings"
	"testing"
)

func TestOnlyTheFirstViolationsAreShownAndAllAreCounted(t *testing.T) {
	r := New()
	for i := range maxDetails + 5 {
		r.Broken(Totals, Finding{Says: fmt.Sprintf("violation %d", i)})
	}
	var b strings.Builder
	r.Print(&b)
	text := b.String()
	if strings.Count(text, "violation ") != maxDetails || !strings.Contains(text, "and 5 more") ||
		!strings.Contains(text, fmt.Sprintf("BROKEN %d times", maxDetails+5)) {
		t.Error(text)
	}
}

func TestAnUndecidedCheckIsNotAViolation(t *testing.T) {
	r := New()
	r.Undecided(Linearizable, "too long")
	if r.Violated() != nil || r.Err() != ErrUndecided {
		t.Error(r.Violated(), r.Err())
	}
	r.Broken(Totals, Finding{})
	if r.Violated() != ErrBroken || r.Err() != ErrBroken {
		t.Error(r.Violated(), r.Err())
	}
}

func TestSomebodyElseExcusesNoDoubledSeat(t *testing.T) {
	for id, want := range map[ID]error{Totals: ErrNotAlone, OneOwner: ErrBroken, OrdersKept: ErrBroken} {
		r := New()
		r.Broken(id, Finding{Says: "something"})
		if r.NotAlone("an order"); r.Err() != want {
			t.Errorf("%s: %v", r.Rule(id).Name, r.Err())
		}
	}
}
