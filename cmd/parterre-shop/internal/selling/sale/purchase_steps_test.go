package sale

import (
	"slices"
	"testing"
)

// reachedFrom returns some steps, and all to which they lead.
func reachedFrom(reached ...string) []string {
	for i := 0; i < len(reached); i++ {
		for _, next := range StepsAfter(reached[i]) {
			if !slices.Contains(reached, next) {
				reached = append(reached, next)
			}
		}
	}
	slices.Sort(reached)
	return reached
}

func TestEveryStepIsReachedAndLeadsToAnEnd(t *testing.T) {
	if reached := reachedFrom(Hold, Take); !slices.Equal(reached, Steps()) {
		t.Errorf("a new purchase reaches %q, and the table has %q", reached, Steps())
	}
	for _, step := range Steps() {
		if !slices.ContainsFunc(reachedFrom(step), Finished.Has) {
			t.Errorf("%s leads to no end", step)
		}
	}
}

func TestJoinedTraitsHaveTheStepsOfEither(t *testing.T) {
	if got := StepsWith(Resting | Finished); got != "('done', 'failed', 'owed')" {
		t.Error(got)
	}
}
