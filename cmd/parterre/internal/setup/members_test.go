package setup

import (
	"fmt"
	"strings"
	"testing"

	"github.com/parterre/parterre/httpapi/client"
)

func TestSetupPromotesOnlyToThreeOrFiveVotersAndSaysWhatIsMissing(t *testing.T) {
	kinds := map[string]client.Member{
		"voter":   {Role: "voter", State: "voter", Reachable: true, Ready: true},
		"learner": {Role: "voter", State: "learner", Reachable: true, Ready: true},
		"slow":    {Role: "voter", State: "learner", Reachable: true},
		"lost":    {Role: "voter", State: "learner"},
		"gateway": {Role: "gateway", State: "gateway", Reachable: true, Ready: true},
	}
	for cluster, want := range map[string]string{
		"voter learner learner":           "promotes",
		"voter learner lost learner":      "promotes",
		"voter learner gateway":           "once a third",
		"voter learner slow":              "n3 is still catching up",
		"voter learner lost":              "member remove n3",
		"voter voter":                     "sales stop if either fails",
		"voter learner voter voter":       "once a fifth",
		"voter voter voter voter":         "any one may fail",
		"voter learner voter voter voter": "promotes",
	} {
		var members []client.Member
		for i, kind := range strings.Fields(cluster) {
			members = append(members, kinds[kind])
			members[i].Node = fmt.Sprint("n", i+1)
		}
		r := membershipOf(members)
		got := r.describe("n2")
		if r.canGrowNow() {
			got = "promotes"
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", cluster, got, want)
		}
	}
}

func TestSetupSaysThatAnyOneMayFailOnlyIfItHasSeenThat(t *testing.T) {
	const all = "12 13 21 23 31 32"
	for name, c := range map[string]struct {
		trips          string // from and to
		unreached      string // by n1, on whose host the setup runs
		unready, check string // a node that is not ready, and the check of n2's warning
		want           string
	}{
		"all is well":          {trips: all, check: "backup", want: "any one may fail"},
		"closed between two":   {trips: "12 13 21 31", want: "n3 cannot reach n2 at 10.0.0.2:7080"},
		"closed one way":       {trips: "12 13 21 31 32", want: "n2 cannot reach n3 at 10.0.0.3:7080"},
		"closed at this host":  {trips: "12 21 23", unreached: "n3", want: "n1 cannot reach n3"},
		"a voter is down":      {trips: "12 21", unreached: "n3", want: "member remove n3"},
		"a voter is not ready": {trips: all, unready: "n3", want: "n3 is not ready"},
		"a disk is full":       {trips: all, check: "space", want: "n2: space"},
	} {
		var members []client.Member
		for i := range 3 {
			node := fmt.Sprint("n", i+1)
			members = append(members, client.Member{
				Node: node, Peer: fmt.Sprintf("10.0.0.%d:7080", i+1), Role: "voter", State: "voter",
				Reachable: node != c.unreached, Ready: node != c.unreached && node != c.unready,
			})
		}
		status := &client.ClusterStatus{Warnings: []client.Warning{{Node: "n2", Check: c.check}}}
		for trip := range strings.FieldsSeq(c.trips) {
			status.RoundTrips = append(status.RoundTrips, client.RoundTrip{From: "n" + trip[:1], To: "n" + trip[1:]})
		}

		ms := membershipOf(members)
		ms.noteFaults(status)
		got := ms.describe("n1")
		for _, text := range []string{c.want, "may fail", "remove"} {
			if strings.Contains(got, text) != strings.Contains(c.want, text) {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
	}
}
