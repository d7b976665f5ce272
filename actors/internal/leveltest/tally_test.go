package leveltest

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/command"
	"github.com/parterre/parterre/actors/seatmap"
)

// operationPrefix begins the rows of a tally that count by operation. The other rows count by a story's intention.
const operationPrefix = "op "

// tally counts commands by their kind and outcome.
type tally map[string]map[string]int

func (t tally) add(kind, outcome string) { t.addMany(kind, outcome, 1) }

func (t tally) addMany(kind, outcome string, count int) {
	if t[kind] == nil {
		t[kind] = map[string]int{}
	}
	t[kind][outcome] += count
}

func (t tally) merge(other tally) {
	for kind, outcomes := range other {
		for outcome, count := range outcomes {
			t.addMany(kind, outcome, count)
		}
	}
}

// String returns a table with the successes, replays and refusals of each intention, and a list of all outcomes.
func (t tally) String() string {
	var table strings.Builder
	fmt.Fprintf(&table, "%-24s %9s %9s %9s\n", "kind", "ok", "replayed", "refused")
	all := map[string]int{}
	for _, kind := range slices.Sorted(maps.Keys(t)) {
		if strings.HasPrefix(kind, operationPrefix) {
			continue
		}

		total := 0
		for outcome, count := range t[kind] {
			total += count
			all[outcome] += count
		}
		ok, replayed := t[kind]["ok"], t[kind]["replayed"]
		fmt.Fprintf(&table, "%-24s %9d %9d %9d\n", kind, ok, replayed, total-ok-replayed)
	}

	for _, outcome := range slices.Sorted(maps.Keys(all)) {
		fmt.Fprintf(&table, "%-24s %9d\n", "= "+outcome, all[outcome])
	}
	return table.String()
}

func operationOf(c *command.Command) string {
	switch c.Kind {
	case command.KindEvent:
		return operationPrefix + c.Request.Op.String()
	case command.KindRoom:
		return operationPrefix + c.Room.Op.String()
	}
	return operationPrefix + c.Kind.String()
}

func outcomeOf(r *command.Result) string {
	switch {
	case r.Answer.Code == seatmap.CodeOK && r.Answer.Replayed:
		return "replayed"
	case r.Answer.Code == seatmap.CodeWaitingRoom && r.Room != nil:
		return fmt.Sprintf("room's code %02d", r.Room.Code)
	}
	return r.Answer.Code.String()
}
