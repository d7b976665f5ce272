package replay

import (
	"fmt"
	"testing"
	"time"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/demo/fakestripe"
)

func TestStripesLimitsAreForEachRouteAndForAll(t *testing.T) {
	for _, c := range []struct{ routes, each, problems int }{{4, 25, 0}, {1, 26, 1}, {5, 21, 1}} {
		var calls []fakestripe.Call
		for i := range c.routes * c.each {
			calls = append(calls, fakestripe.Call{At: time.Unix(0, 0), Route: fmt.Sprint("GET /", i%c.routes)})
		}
		if problems := TooManyCalls(calls, 1); len(problems) != c.problems {
			t.Errorf("%d calls of each of %d routes: %q", c.each, c.routes, problems)
		}
	}
}
