package setup

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

// This file has the checks of `parterre setup` that concern the node which the host may have already.

// checkPresentNode returns an error if the flags for the API do not fit the host, or its node has lost its address.
func (s *setupRun) checkPresentNode(ctx context.Context) error {
	if s.hasData() && s.isFoundedByHand() { // plan refuses the flags
		return s.settings.CheckAddresses()
	}
	if err := s.checkAPIFlags(s.settings, server.Exists(server.ShopSettings)); err != nil {
		return err
	}
	if !s.hasData() || !s.isFromSetup() {
		return nil
	}

	if s.token != nil && s.hasHTTPNames { // a repeated joining keeps the names that the cluster has given
		if err := s.addHTTPNames(s.settings[node.HTTPNamesSetting]); err != nil {
			return err
		}
	}
	if err := s.wantedSettings().CheckAddresses(); err != nil {
		return err
	}
	return s.checkAPIChange(ctx)
}

// isFoundedByHand reports whether no setup has made the node, and it is more than a single server on loopback.
func (s *setupRun) isFoundedByHand() bool {
	if s.isFromSetup() {
		return false
	}

	host := peerHost(s.settings)
	isOnLoopback := s.settings["peer"] == "" || host == "localhost" || net.ParseIP(host).IsLoopback()
	return !isOnLoopback || s.settings["cluster"] != "" || s.settings["join"] != "" || s.settings["peer-cert"] != ""
}

// refuseOtherNode returns the error for a command line that does not fit a node which no setup has made.
func (s *setupRun) refuseOtherNode() error {
	if s.isFoundedByHand() {
		return errors.New("this node's cluster was founded by hand, so only `setup --backup` works here. For " +
			"certificates that renew themselves, join tokens and restores at new addresses, follow " +
			`"From a hand-made cluster to setup" on the manual's page "Upgrade, and go back"`)
	}
	return fmt.Errorf("%s has a node's data already. To make a single server the first node of a cluster, add "+
		"--address with this host's address", s.settings.Data())
}
