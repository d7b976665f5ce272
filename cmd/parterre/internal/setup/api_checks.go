package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/parterre/internal/node"
)

// This file checks that a new address of the API neither opens sales to strangers, nor takes a node from the shop.

// checkAPIMove returns an error if the API of an existing node must not move to the address of --http-address.
func (s *setupRun) checkAPIMove(ctx context.Context) error {
	if s.wantedSettings()["http"] == s.settings["http"] {
		return nil
	}

	list, err := s.currentMembers(ctx)
	if err != nil {
		return fmt.Errorf("this host's node does not answer (%w), so its API cannot be moved safely: run `systemctl "+
			"start parterre`. If it cannot start, correct http in its settings", err)
	}
	var peers []string
	for _, m := range list.Members {
		peers = append(peers, m.Peer)
	}
	if err := s.checkShopKeepsAPI(peerHost(s.settings), s.settings["trusted-proxies"], peers); err != nil {
		return err
	}
	return s.checkKeysAreRequired(ctx)
}

// checkShopKeepsAPI returns an error if the API is to leave its node's own host address, although a member's host has
// a shop. The sign of a shop is that the proxies name the host of one of the peers.
func (a *apiFlags) checkShopKeepsAPI(ownHost, proxies string, peers []string) error {
	if !a.httpAddress.IsValid() || a.httpAddress.IsUnspecified() || a.httpAddress.String() == ownHost {
		return nil
	}

	for _, peer := range peers {
		host, _, _ := net.SplitHostPort(peer)
		if slices.Contains(cli.List(proxies), host) {
			return node.FlagError(httpAddressFlag, "trusted-proxies names the member at %s, as for a shop, which needs "+
				"each API at the nodes' address: give 0.0.0.0, and add %s to --http-names", host, a.httpAddress)
		}
	}
	return nil
}

// checkKeysAreRequired returns an error if the node, which further hosts are to reach, serves requests without a key.
func (s *setupRun) checkKeysAreRequired(ctx context.Context) error {
	access, err := s.api.Access(ctx)
	if err != nil {
		return err
	}
	if access.Mode != "on" {
		return errors.New("the node allows requests without a key, and other hosts will reach it: give each of its clients " +
			"a key, and run `parterre access on`")
	}
	if cmp.Or(access.NodeMode, access.Mode) != "on" {
		return errors.New("the node's setting auth allows requests without a key, and other hosts will reach it: give " +
			"each of its clients a key, remove that setting, and restart the node")
	}
	return nil
}
