package shows

import (
	"fmt"
	"testing"
)

func TestAShareGrowsAndLosesNobody(t *testing.T) {
	const visitors = 10_000
	last := map[string]bool{}
	for _, percent := range []int{1, 5, 50, Everybody} {
		in := map[string]bool{}
		for i := range visitors {
			if visitor := fmt.Sprint("visitor ", i); Admits(visitor, "opening", percent) {
				in[visitor] = true
			}
		}
		want := visitors * percent / Everybody
		if off := len(in) - want; off*off > want*10 { // three standard deviations
			t.Errorf("%d %%: %d of %d visitors", percent, len(in), visitors)
		}
		for visitor := range last {
			if !in[visitor] {
				t.Fatalf("%s was in, and is out at %d %%", visitor, percent)
			}
		}
		last = in
	}
}
