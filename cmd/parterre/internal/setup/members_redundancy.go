package setup

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/httpapi/client"
)

// This file checks what `parterre setup` claims at its end: that any voter may fail. That holds only if the voters
// reach each other in both directions, and each of them can take over.

// maxRedundancyWait is how long a setup waits for new members to connect to each other, and to report that.
const maxRedundancyWait = 10 * time.Second

// stoppingChecks are the checks whose warnings mean that a voter may be unable to take over.
var stoppingChecks = []string{"connection", "disk", "lag", "partitions", "space"}

// awaitRedundancy returns the members, with a line for each fault that remains after maxRedundancyWait.
func (s *setupRun) awaitRedundancy(ctx context.Context) (members membership, err error) {
	began := time.Now()
	err = server.Await(ctx, func(ctx context.Context) (err error) {
		members, err = s.readMembership(ctx)
		if err != nil {
			return err
		}
		status, err := s.api.Cluster(ctx)
		if err != nil {
			return err
		}

		members.noteFaults(status)
		if members.faults != "" && time.Since(began) < maxRedundancyWait {
			return fmt.Errorf("not all members are well:\n%s", members.faults)
		}
		return nil
	})
	return members, err
}

// noteFaults records which members run, and what keeps them from standing in for each other.
func (ms *membership) noteFaults(status *client.ClusterStatus) {
	ms.inContact = map[string]bool{}
	for _, trip := range status.RoundTrips {
		ms.inContact[trip.From] = true
		ms.inContact[trip.To] = true
	}

	ms.faults = ms.describeClosedPorts(status.RoundTrips)
	if ms.faults != "" {
		return // the other faults may be its effects
	}

	for _, m := range ms.voters {
		if m.Reachable && !m.Ready {
			ms.faults += m.Node + " is not ready: `parterre status` there says why.\n"
		}
	}
	for _, warning := range status.Warnings {
		if len(ms.voters) > 1 && ms.hasVoter(warning.Node) && slices.Contains(stoppingChecks, warning.Check) {
			ms.faults += fmt.Sprintf("%s: %s: %s.\n", warning.Node, warning.Check, warning.Detail)
		}
	}
}

// describeClosedPorts returns a line for each direction in which one running member has not reached another.
func (ms membership) describeClosedPorts(trips []client.RoundTrip) (lines string) {
	reached := map[string][]string{}
	for _, trip := range trips {
		reached[trip.From] = append(reached[trip.From], trip.To)
	}
	running := slices.DeleteFunc(slices.Concat(ms.voters, ms.caughtUp, ms.behind), func(m client.Member) bool {
		return !m.Reachable && !ms.inContact[m.Node]
	})

	for _, from := range running {
		if !from.Reachable && reached[from.Node] == nil {
			continue // its reports do not arrive here
		}
		for _, to := range running {
			if from.Node != to.Node && !slices.Contains(reached[from.Node], to.Node) {
				lines += fmt.Sprintf("%s cannot reach %s at %s, although both run: open that port for %[1]s in each "+
					"firewall between them, and then run `parterre setup` here.\n", from.Node, to.Node, to.Peer)
			}
		}
	}
	return lines
}
