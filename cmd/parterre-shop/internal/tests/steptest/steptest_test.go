package steptest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/steptest"
	"github.com/parterre/parterre/cmd/parterre-shop/internal/tests/storetest"
)

// watched is a test that keeps its failures to itself.
type watched struct {
	testing.TB
	end      func()
	failures []string
}

func (w *watched) Cleanup(end func()) { w.end = end }

func (w *watched) Errorf(format string, values ...any) {
	w.failures = append(w.failures, fmt.Sprintf(format, values...))
}

func TestOnlyUnlistedMovesFailATest(t *testing.T) {
	db := storetest.Open(t, storetest.Database(t))
	w := &watched{TB: t}
	steptest.Watch(w, db)
	for _, statement := range []string{
		`insert into purchases (purchase, step, created, event, request) values ('p', 'hold', 1, 'gala', '')`,
		`update purchases set step = 'cart'`,
		`update purchases set step = 'cart'`,
		`update purchases set step = 'settle'`,
		`update shop set recovering = 1`,
		`update purchases set step = 'confirm'`,
		`update purchases set step = 'done'`,
	} {
		if err := db.ExecTx(statement); err != nil {
			t.Fatal(err)
		}
	}
	w.end()
	if len(w.failures) != 2 || !strings.Contains(w.failures[0], "cart to settle") ||
		!strings.Contains(w.failures[1], "confirm to done") {
		t.Errorf("the failures are %q", w.failures)
	}
}
