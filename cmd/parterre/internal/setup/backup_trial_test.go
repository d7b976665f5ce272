package setup

import (
	"testing"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/httpapi/client"
)

func TestALearnerVotesOnlyAfterItsTrialUnlessTheStoreIsDown(t *testing.T) {
	ofTrials := func(nodes ...string) (findings []client.Warning) {
		for _, name := range nodes {
			findings = append(findings, client.Warning{Node: name, Check: cluster.CheckArchiveTrial})
		}
		return findings
	}

	for name, c := range map[string]struct {
		status client.ClusterStatus
		votes  bool
	}{
		"passed":     {client.ClusterStatus{Warnings: []client.Warning{{Node: "n4", Check: "copy"}}}, true},
		"pending":    {client.ClusterStatus{Notes: ofTrials("n4")}, false},
		"failed":     {client.ClusterStatus{Warnings: ofTrials("n4")}, false},
		"all failed": {client.ClusterStatus{Warnings: ofTrials("n2", "n3", "n4")}, true},
	} {
		members := membership{voters: []client.Member{{Node: "n2"}, {Node: "n3"}}, caughtUp: []client.Member{{Node: "n4"}}}
		members.holdBackUnproven(&c.status)
		if members.canGrowNow() != c.votes {
			t.Errorf("%s: want a vote: %t", name, c.votes)
		}
	}
}
