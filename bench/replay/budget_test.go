package replay

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestABudgetIsForNinetyNineOfAHundredRequests(t *testing.T) {
	const holds = "hold (chosen seats and best available)"
	for says, c := range map[string]struct {
		quick, slow, givenUp int
		missed               bool
	}{
		holds + " p99 1ms of 500ms":      {quick: 99, slow: 1},
		holds + " p99 2":                 {quick: 98, slow: 2, missed: true},
		"budgets: " + holds + " p99 1ms": {quick: 99, givenUp: 1},
		"budgets: " + holds + " p99 2":   {quick: 98, slow: 1, givenUp: 1, missed: true},
		"answer to 2 of 100 request":     {quick: 98, givenUp: 2, missed: true},
		holds + " had no requests":       {missed: true},
	} {
		m := &measure{}
		answer := func(op operation, times int, took time.Duration) {
			for range times {
				m.answer(&sample{op: op, status: 201, decided: true, answered: int64(took)})
			}
		}
		answer(opHold, c.quick, time.Millisecond)
		answer(opBest, c.slow, 2*time.Second)
		answer(opConfirm, 5, time.Minute) // it has no budget
		for range c.givenUp {
			m.givenUp(opHold, false)
		}

		line, err := (&Result{measure: m}).Judge(Budgets{"hold": 500 * time.Millisecond})
		if errors.Is(err, ErrBudget) != c.missed || !strings.Contains(line, says) {
			t.Errorf("%+v: %s, %v", c, line, err)
		}
	}
}
