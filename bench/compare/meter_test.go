package compare

import (
	"strings"
	"testing"
	"time"

	"github.com/parterre/parterre/bench/report"
)

func TestTheWebServerCountsInTheSumButIsNotTheBusiestServer(t *testing.T) {
	const ms = time.Millisecond
	before, after := []time.Duration{900 * ms, 0, 5 * ms, 7 * ms}, []time.Duration{930 * ms, 80 * ms, 25 * ms, 147 * ms}
	m := measured(1000, 1)
	costOf(before, after, 3).fill(m, 1000)
	if m.BusiestPerOrder != 80 || m.WebPerOrder != 140 || m.ProcessorPerOrder != 270 {
		t.Errorf("%+v", m)
	}
	shown := text(t, result([]*report.Measure{m}))
	for _, micros := range []float64{80, 140, 270} {
		if !strings.Contains(shown, report.Micros(micros)) {
			t.Errorf("the result lacks %s:\n%s", report.Micros(micros), shown)
		}
	}
}

// metered is a server that knows only its sum, which grows by a second with each reading.
type metered struct {
	*memory
	used time.Duration
}

func (m *metered) ProcessorTime() (time.Duration, error) {
	m.used += time.Second
	return m.used, nil
}

func TestAServerThatKnowsOnlyItsSumHasNoOtherFigure(t *testing.T) {
	if got := (&turn{server: &metered{}}).meter(nil)(); got != (cost{sum: time.Second}) {
		t.Errorf("%+v", got)
	}
}
