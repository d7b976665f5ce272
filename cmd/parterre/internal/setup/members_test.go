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
