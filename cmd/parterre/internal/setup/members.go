package setup

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/internal/enrol"
)

// This file has the last steps of `parterre setup`, once the node runs. A new node first joins as a learner, without a
// vote. These steps promote learners once that gives three or five voters, revoke the tokens for joining, and tell the
// operator what is left to do.

// maxLearnerWait is how long a setup waits for other learners. Two hosts that join at once hear of each other's
// readiness a moment late: without this wait, each could leave the promotion to the other.
const maxLearnerWait = 10 * time.Second

// membership sorts the cluster's members into voters, learners that have caught up with the log, and learners that are
// behind. It leaves out gateways and leaving members, which will never vote.
type membership struct {
	unproven []string // the learners that count as behind until they have shown that they can archive

	voters, caughtUp, behind []client.Member
	isChanging               bool // a member is being promoted

	// noteFaults sets these fields.
	inContact map[string]bool // the members that reach another member, or are reached
	faults    string          // a line for each fault of the members that run
}

func membershipOf(members []client.Member) (ms membership) {
	for _, m := range members {
		state := cluster.MemberState(m.State)
		if m.Role != string(cluster.RoleVoter) || state == cluster.MemberLeaving {
			continue
		}

		switch {
		case state == cluster.MemberVoter || state == cluster.MemberPromoting:
			ms.voters = append(ms.voters, m)
			ms.isChanging = ms.isChanging || m.UnderWay()
		case m.Ready:
			ms.caughtUp = append(ms.caughtUp, m)
		default:
			ms.behind = append(ms.behind, m)
		}
	}
	return ms
}

// canGrowNow reports whether the learners that have caught up are enough for a promotion.
func (ms membership) canGrowNow() bool { return ms.reachesThreeOrFive(len(ms.caughtUp)) }

// canGrowWithAllLearners reports whether the learners are enough for a promotion once all of them have caught up.
func (ms membership) canGrowWithAllLearners() bool {
	return ms.reachesThreeOrFive(len(ms.caughtUp) + len(ms.behind))
}

// reachesThreeOrFive reports whether so many learners bring the voters to three or five. An even number tolerates no
// further loss, and two voters stop if either fails.
func (ms membership) reachesThreeOrFive(learners int) bool {
	voters := len(ms.voters)
	reachesThree := voters < 3 && voters+learners >= 3
	reachesFive := voters < 5 && voters+learners >= 5
	return reachesThree || reachesFive
}

func (ms membership) hasVoter(name string) bool {
	return slices.ContainsFunc(ms.voters, func(m client.Member) bool { return m.Node == name })
}

func (s *setupRun) readMembership(ctx context.Context) (membership, error) {
	list, err := s.currentMembers(ctx)
	if err != nil {
		return membership{}, err
	}
	return s.withoutUnproven(ctx, membershipOf(list.Members))
}

// resume starts a node that already has its files, and then does the last steps of the setup.
func (s *setupRun) resume(ctx context.Context) error {
	if err := s.startNode(ctx); err != nil {
		return err
	}
	if err := s.awaitTrialBeforeVoting(ctx); err != nil {
		return err
	}
	return s.finishMembership(ctx)
}

// finishMembership promotes learners, revokes the tokens for joining when that is due, and gives the host's node and
// shop the addresses of the members.
func (s *setupRun) finishMembership(ctx context.Context) error {
	members, hasPromoted, err := s.promoteLearners(ctx)
	if err != nil {
		return fmt.Errorf("the new nodes do not vote yet (%w): `parterre member list` shows their state", err)
	}

	// A token lets any host join, so it ends once the cluster is complete. Another host may have promoted this node.
	hasJoined := s.pendingTask == taskJoin && members.hasVoter(s.settings["node"])
	endsTokens := (hasPromoted || hasJoined) && len(members.voters) >= 3
	if endsTokens {
		if err := server.Await(ctx, s.revokeTokens); err != nil {
			return fmt.Errorf("the token was not revoked: %w", err)
		}
	}

	members, err = s.awaitRedundancy(ctx)
	if err != nil {
		return err
	}

	s.printAddress()
	joinErr := s.updateJoin(members)
	shopErr := s.updateShop(ctx, members)
	if err := errors.Join(joinErr, shopErr); err != nil {
		return err
	}
	if err := s.endTask(); err != nil {
		return err
	}

	fmt.Fprint(s.out, members.describe(s.settings["node"]))
	if endsTokens {
		fmt.Fprintln(s.out, "The token has ended.")
	}
	if s.token != nil { // only a setup that was started without a token invites further hosts
		return nil
	}
	return s.printTokenIfNeeded(ctx)
}

// promoteLearners gives learners their votes if that makes three or five voters. Other hosts may do the same meanwhile,
// so it reads the members again after each change.
func (s *setupRun) promoteLearners(ctx context.Context) (members membership, hasPromoted bool, err error) {
	notDone := errors.New("a change of members is under way") // Await repeats its function after any error
	began := time.Now()

	err = server.Await(ctx, func(ctx context.Context) (err error) {
		members, err = s.readMembership(ctx)
		if err != nil {
			return err
		}
		if members.isChanging { // one change at a time
			return notDone
		}

		if members.canGrowNow() {
			hasPromoted = true
			if _, err := s.api.PromoteMember(ctx, members.caughtUp[0].Node); err != nil {
				return err
			}
			return notDone
		}

		// After a promotion the wait for slow learners goes on, since the voters may be even in number.
		keepsWaiting := hasPromoted || time.Since(began) <= maxLearnerWait
		if keepsWaiting && members.canGrowWithAllLearners() {
			return notDone
		}
		return nil
	})
	return members, hasPromoted, err
}

// revokeTokens ends all tokens, also those that an interrupted or repeated setup has made.
func (s *setupRun) revokeTokens(ctx context.Context) error {
	keys, err := s.api.Keys(ctx)
	if err != nil {
		return err
	}

	for _, key := range keys {
		if !slices.Contains(key.Roles, "join") {
			continue
		}
		// Another host may revoke the same token at this moment.
		if _, err := s.api.DeleteKey(ctx, key.Key); err != nil && client.CodeOf(err) != "unknown_key" {
			return err
		}
	}
	return nil
}

// updateJoin writes the addresses of the other voters into the node's setting `join`. If this node is the only voter,
// it writes its own address, since an empty `join` would let the node found a cluster.
func (s *setupRun) updateJoin(members membership) error {
	var peers []string
	for _, m := range members.voters {
		if m.Node != s.settings["node"] || len(members.voters) == 1 {
			peers = append(peers, m.Peer)
		}
	}
	return s.changeSettings(server.Settings{"join": strings.Join(peers, ",")})
}

// describe tells the operator of the node ownName which nodes vote, and which need care.
func (ms membership) describe(ownName string) string {
	problems := ms.describeProblems()
	if !ms.hasVoter(ownName) {
		return ms.describeLearner(ownName) + problems
	}

	var names []string
	for _, m := range ms.voters {
		names = append(names, m.Node)
	}
	if len(names) == 1 {
		return problems
	}

	voters := strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
	switch {
	case len(names) == 2:
		return "Only " + voters + " vote, so sales stop if either fails: add a third node now.\n" + problems
	case problems != "":
		return voters + " vote.\n" + problems
	case len(names) < 5:
		return voters + " vote: any one may fail.\n"
	}
	return voters + " vote: any two may fail.\n"
}

// describeLearner returns a line that says when a learner gets its vote.
func (ms membership) describeLearner(name string) string {
	switch {
	case ms.canGrowWithAllLearners():
		return name + " has caught up, but does not vote yet.\n"
	case len(ms.voters) < 3:
		return name + " has caught up. It votes once a third node has joined.\n"
	case len(ms.voters) < 5:
		return name + " has caught up. It votes once a fifth node has joined.\n"
	}
	return fmt.Sprintf("%s has caught up. To let it vote, run `parterre member promote %[1]s`.\n", name)
}

// describeProblems returns a line for each member that does not answer, delays a promotion, or has a fault.
func (ms membership) describeProblems() (lines string) {
	for _, m := range slices.Concat(ms.voters, ms.behind) {
		if !m.Reachable && !ms.inContact[m.Node] {
			lines += fmt.Sprintf("%s does not answer at %s. If it is lost, run `parterre member remove %[1]s`, and then "+
				"`parterre setup` here.\n", m.Node, m.Peer)
		}
	}
	for _, m := range ms.behind {
		if slices.Contains(ms.unproven, m.Node) {
			lines += m.Node + " gets no vote until it can archive: `parterre status` says more.\n"
		} else if m.Reachable && ms.canGrowWithAllLearners() {
			lines += m.Node + " is still catching up. If its setup has stopped, repeat it there.\n"
		}
	}
	return lines + ms.faults
}

// printTokenIfNeeded prints a new token, if the cluster needs more nodes to have three.
func (s *setupRun) printTokenIfNeeded(ctx context.Context) error {
	members, err := s.readMembership(ctx)
	if err != nil {
		return err
	}
	nodes := len(members.voters) + len(members.caughtUp)
	if nodes >= 3 {
		return nil
	}

	var token enrol.Token
	err = server.Await(ctx, func(ctx context.Context) (err error) {
		token, err = enrol.RequestToken(ctx, filepath.Join(s.settings.Data(), node.OwnerSocket), enrol.DefaultLife)
		return err
	})
	if err != nil {
		return err
	}

	hosts := "two more hosts"
	if nodes == 2 {
		hosts = "one more host"
	}
	_, err = fmt.Fprintf(s.out, "Within two hours, run on %s:\n  sudo parterre setup %s\n", hosts, token)
	return err
}
