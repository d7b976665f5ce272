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
// operator what is left to do. s.node has the node's settings.

// maxLearnerWait is how long a setup waits for other learners. Two hosts that join at once hear of each other's
// readiness a moment late: without this wait, each could leave the promotion to the other.
const maxLearnerWait = 10 * time.Second

// roster sorts the cluster's members into voters, learners that have caught up with the log, and learners that are
// behind. It leaves out gateways, which never vote. (It is unrelated to the roster of a hold.)
type roster struct {
	voters, caughtUp, behind []client.Member
	isChanging               bool // a member is being promoted
}

func rosterOf(members []client.Member) (r roster) {
	for _, m := range members {
		switch state := cluster.MemberState(m.State); {
		case m.Role != string(cluster.RoleVoter), state == cluster.MemberLeaving: // it will never vote
		case state == cluster.MemberVoter, state == cluster.MemberPromoting:
			r.voters = append(r.voters, m)
			r.isChanging = r.isChanging || m.UnderWay()
		case m.Ready:
			r.caughtUp = append(r.caughtUp, m)
		default:
			r.behind = append(r.behind, m)
		}
	}
	return r
}

// growsWith reports whether so many learners bring the voters to three or five. An even number tolerates no further
// loss, and two voters stop if either fails.
func (r roster) growsWith(learners int) bool {
	voters := len(r.voters)
	reachesThree := voters < 3 && voters+learners >= 3
	reachesFive := voters < 5 && voters+learners >= 5
	return reachesThree || reachesFive
}

func (r roster) votes(node string) bool {
	return slices.ContainsFunc(r.voters, func(m client.Member) bool { return m.Node == node })
}

func (s *settingUp) roster(ctx context.Context) (roster, error) {
	list, err := s.api.Members(ctx)
	if err != nil {
		return roster{}, err
	}
	return rosterOf(list.Members), nil
}

// resume starts a node that already has its files, and then does the last steps of the setup.
func (s *settingUp) resume(ctx context.Context) error {
	if err := s.startNode(ctx); err != nil {
		return err
	}
	return s.settle(ctx)
}

// settle does the last steps of the setup. It promotes learners, revokes the tokens for joining when that is due, and
// gives the host's node and shop the addresses of the members.
func (s *settingUp) settle(ctx context.Context) error {
	members, hasPromoted, err := s.promote(ctx)
	if err != nil {
		return fmt.Errorf("the new nodes do not vote yet (%w): `parterre member list` shows their state", err)
	}

	// A token lets any host join, so it ends once the cluster is complete. Another host may have promoted this node.
	hasJoined := s.pending == taskJoin && members.votes(s.node["node"])
	endsTokens := (hasPromoted || hasJoined) && len(members.voters) >= 3
	if endsTokens {
		if err := server.Await(ctx, s.revokeTokens); err != nil {
			return fmt.Errorf("the token was not revoked: %w", err)
		}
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

	fmt.Fprint(s.out, members.describe(s.node["node"]))
	if endsTokens {
		fmt.Fprintln(s.out, "The token has ended.")
	}
	if s.token != nil { // only a setup that was started without a token invites further hosts
		return nil
	}
	return s.invite(ctx)
}

// promote gives learners their votes if that makes three or five voters. Other hosts may do the same meanwhile, so it
// reads the members again after each change.
func (s *settingUp) promote(ctx context.Context) (members roster, hasPromoted bool, err error) {
	began := time.Now()
	err = server.Await(ctx, func(ctx context.Context) (err error) {
		members, err = s.roster(ctx)
		if err != nil {
			return err
		}

		// Await repeats this function for as long as it returns an error.
		switch {
		case members.isChanging: // one change at a time
		case members.growsWith(len(members.caughtUp)):
			hasPromoted = true
			if _, err := s.api.PromoteMember(ctx, members.caughtUp[0].Node); err != nil {
				return err
			}
		case !members.growsWith(len(members.caughtUp) + len(members.behind)): // no learner is worth waiting for
			return nil
		case !hasPromoted && time.Since(began) > maxLearnerWait:
			// Stop waiting for slow learners. After a promotion the wait goes on, since the voters may be even in number.
			return nil
		}
		return errors.New("a change of members is under way")
	})
	return members, hasPromoted, err
}

// revokeTokens ends all tokens, also those that an interrupted or repeated setup has made.
func (s *settingUp) revokeTokens(ctx context.Context) error {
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
// it writes its own address.
func (s *settingUp) updateJoin(members roster) error {
	var peers []string
	for _, m := range members.voters {
		if m.Node != s.node["node"] || len(members.voters) == 1 { // an empty `join` would let the node found a cluster
			peers = append(peers, m.Peer)
		}
	}
	return s.set(server.Settings{"join": strings.Join(peers, ",")})
}

// describe tells a node's operator which nodes vote, and which need care.
func (r roster) describe(own string) string {
	var names []string
	for _, m := range r.voters {
		names = append(names, m.Node)
	}

	trouble := ""
	for _, m := range slices.Concat(r.voters, r.behind) {
		if !m.Reachable {
			trouble += fmt.Sprintf("%s does not answer at %s. If it is lost, run `parterre member remove %[1]s`, and then "+
				"`parterre setup` here.\n", m.Node, m.Peer)
		}
	}
	for _, m := range r.behind {
		if m.Reachable && r.growsWith(len(r.caughtUp)+len(r.behind)) {
			trouble += m.Node + " is still catching up. If its setup has stopped, repeat it there.\n"
		}
	}

	switch {
	case !r.votes(own) && len(names) < 3:
		return own + " has caught up. It votes once a third node has joined.\n" + trouble
	case !r.votes(own) && len(names) < 5:
		return own + " has caught up. It votes once a fifth node has joined.\n" + trouble
	case !r.votes(own):
		return fmt.Sprintf("%s has caught up. To let it vote, run `parterre member promote %[1]s`.\n%s", own, trouble)
	case len(names) == 2:
		return "Only " + strings.Join(names, " and ") + " vote, so sales stop if either fails: add a third node now.\n" + trouble
	case len(names) < 2:
		return trouble
	}

	voters := strings.Join(names[:len(names)-1], ", ") + " and " + names[len(names)-1]
	switch {
	case trouble != "":
		return voters + " vote.\n" + trouble
	case len(names) < 5:
		return voters + " vote: any one may fail.\n"
	}
	return voters + " vote: any two may fail.\n"
}

// invite prints a new token, if the cluster needs more nodes to have three.
func (s *settingUp) invite(ctx context.Context) error {
	members, err := s.roster(ctx)
	if err != nil {
		return err
	}
	nodes := len(members.voters) + len(members.caughtUp)
	if nodes >= 3 {
		return nil
	}

	var token enrol.Token
	err = server.Await(ctx, func(ctx context.Context) (err error) {
		token, err = enrol.RequestToken(ctx, filepath.Join(s.node.Data(), node.OwnerSocket), enrol.DefaultLife)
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
