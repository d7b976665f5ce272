package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/parterre/parterre/cluster/access"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
)

// This file checks that an address of the API neither opens sales to strangers, nor takes a node from the shop. A
// running node, a joining host and a restore pass the same checks. The address of the node's peer port always passes
// them on a new host, so they never keep an operator from replacing a node or a cluster.

// apiPlan has the facts that decide whether a node's API may listen at an address.
type apiPlan struct {
	settings    server.Settings // as the node will have them
	peers       []string        // the peer addresses of the members
	clusterMode access.Mode     // "" = the cluster has not said it
	nodeMode    access.Mode     // "" = the cluster's mode applies
}

// check returns an error unless the shop keeps this API, and strangers cannot use it.
func (p apiPlan) check() error {
	return cmp.Or(p.checkShopKeepsAPI(), checkModes(p.clusterMode, p.nodeMode))
}

// isAtPeerHost reports whether the API listens only at the address at which the nodes reach each other.
func (p apiPlan) isAtPeerHost() bool {
	host, _, _ := net.SplitHostPort(p.settings["http"])
	return host == peerHost(p.settings)
}

// checkShopKeepsAPI returns an error if the API is to leave its node's own host address, although a member's host has
// a shop. The sign of a shop is that the proxies name the host of one of the peers.
func (p apiPlan) checkShopKeepsAPI() error {
	if p.isAtPeerHost() || listensEverywhere(p.settings["http"]) {
		return nil
	}

	wanted, _, _ := net.SplitHostPort(p.settings["http"])
	for _, peer := range p.peers {
		host, _, _ := net.SplitHostPort(peer)
		if slices.Contains(cli.List(p.settings["trusted-proxies"]), host) {
			return fmt.Errorf("trusted-proxies names the member at %s, as for a shop, which needs each API at the nodes' "+
				"address: give --http-address 0.0.0.0, and add %s to --http-names", host, wanted)
		}
	}
	return nil
}

// checkModes returns an error if a node, which further hosts are to reach, would serve requests without a key.
func checkModes(ofCluster, ofNode access.Mode) error {
	switch {
	case ofCluster == "":
		return errors.New("the member that was asked runs an older release, and does not say whether requests need a key")
	case ofCluster != access.On:
		return errors.New("the node allows requests without a key, and other hosts will reach it: give each of its clients " +
			"a key, and run `parterre access on`")
	case ofNode != "" && ofNode != access.On:
		return errors.New("the node's setting auth allows requests without a key, and other hosts will reach it: give " +
			"each of its clients a key, remove that setting, and restart the node")
	}
	return nil
}

// checkKeysAreRequired returns an error if the running node serves requests without a key.
func (s *setupRun) checkKeysAreRequired(ctx context.Context) error {
	modes, err := s.api.Access(ctx)
	if err != nil {
		return err
	}
	return checkModes(access.Mode(modes.Mode), access.Mode(modes.NodeMode))
}

// checkAPIMove returns an error if the API of an existing node must not move to the address of --http-address.
func (s *setupRun) checkAPIMove(ctx context.Context) error {
	plan := apiPlan{settings: s.wantedSettings()}
	if plan.settings["http"] == s.settings["http"] {
		return nil
	}

	list, err := s.currentMembers(ctx)
	if errors.Is(err, errNotCaughtUp) {
		return err
	}
	if err != nil {
		return fmt.Errorf("this host's node does not answer (%w), so its API cannot be moved safely: run `systemctl "+
			"start parterre`. If it cannot start, correct http in its settings", err)
	}
	for _, m := range list.Members {
		plan.peers = append(plan.peers, m.Peer)
	}

	if err := plan.checkShopKeepsAPI(); err != nil {
		return err
	}
	return s.checkKeysAreRequired(ctx)
}

// settleNewAPI checks the API's address of a node that joins or is restored. It refuses an address of --http-address.
// An address that only comes from former settings gives way to the address of the peer port instead.
func (s *setupRun) settleNewAPI(plan apiPlan) error {
	host, _, _ := net.SplitHostPort(plan.settings["http"])
	if plan.isAtPeerHost() || net.ParseIP(host).IsLoopback() { // no further host reaches it
		return nil
	}
	reason := plan.check()
	if reason == nil {
		return nil
	}

	if s.httpAddress.IsValid() {
		return fmt.Errorf("the API cannot listen at %s: %w.\nOr leave --http-address out for now: it also works on a "+
			"running node", s.httpAddress, reason)
	}
	fmt.Fprintf(s.out, "The API will listen at %s, and not at %s as before: %v.\nOnce the node runs, --http-address moves it.\n",
		s.address, plan.settings["http"], reason)
	s.httpAddress = s.address
	return nil
}
