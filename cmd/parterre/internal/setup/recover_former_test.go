package setup

import (
	"strings"
	"testing"

	"github.com/parterre/parterre/raftlog"
)

func TestANewClusterAtAnotherAddressWarnsOfFormerNodesThatAnswer(t *testing.T) {
	for _, c := range []struct {
		peer         string
		answering    []string
		wantsWarning bool
	}{
		{"parterre-1.parterre-nodes:7080", []string{"n2"}, true},
		{"192.0.2.2:7080", []string{"n2"}, true},
		{"192.0.2.2:7080", nil, false},
		{"127.0.0.1:7080", []string{"n2"}, false},
	} {
		var out strings.Builder
		warnIfFormerAnswers(&out, []raftlog.Member{{Node: "n2", Peer: c.peer}}, func() []string { return c.answering })
		if strings.Contains(out.String(), "MAY STILL SELL: there is an answer at the address of n2") != c.wantsWarning {
			t.Errorf("%+v: %q", c, &out)
		}
	}
}
