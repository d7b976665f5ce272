package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	"github.com/parterre/parterre/actors/feature"
	"github.com/parterre/parterre/cluster"
	"github.com/parterre/parterre/cmd/cli"
	"github.com/parterre/parterre/cmd/internal/server"
	"github.com/parterre/parterre/httpapi/client"
	"github.com/parterre/parterre/raftlog"
)

// This file has `parterre setup --address` on a single server, whose node listens only on loopback. The node moves to
// the host's network address and gets TLS, so that other hosts can join it. A shop on the same host is then pointed at
// the nodes.

// checkGrowing returns all reasons why a single node on loopback cannot become the first node of a cluster. It also
// chooses the host's address.
func (s *setupRun) checkGrowing(ctx context.Context) error {
	err := errors.Join(s.checkNotHandMade(), s.checkNoAuthority(), s.checkNoConflict(s.flagSettings()),
		s.chooseAddress())
	if err != nil {
		return err
	}
	return errors.Join(s.checkSingleNode(ctx), s.checkSamePartitions(ctx), s.checkPorts(ctx), s.checkShopUsesNode())
}

// checkGrowingAgain checks the command line when an earlier run was interrupted in grow. The node may be stopped.
func (s *setupRun) checkGrowingAgain(ctx context.Context) error {
	if s.isFromSetup() { // the earlier run has already written the node's new settings
		return s.checkSameFlags(ctx)
	}
	return errors.Join(s.checkNoConflict(s.flagSettings()), s.chooseAddress())
}

// checkSingleNode returns an error unless the node runs alone, can make tokens, and demands keys from other hosts.
func (s *setupRun) checkSingleNode(ctx context.Context) error {
	status, err := s.currentStatus(ctx)
	switch {
	case errors.Is(err, errNotCaughtUp):
		return err
	case err != nil:
		return fmt.Errorf("this server's node does not answer (%w): run `systemctl start parterre`", err)
	case len(status.Nodes) > 1:
		return errors.New(`this node has other members already: follow the manual's page "Add, remove and replace nodes"`)
	case status.FeatureLevel < int(feature.Newest):
		return fmt.Errorf("the node is still at feature level %d. Finish its upgrade: run `systemctl restart parterre`, and "+
			"then `parterre member raise-level`", status.FeatureLevel)
	}

	return s.checkKeysAreRequired(ctx)
}

// overridingShopLine matches the lines of the shop's systemd unit and environment file that would keep the shop at the
// node's old address.
var overridingShopLine = regexp.MustCompile(`(?m)^[^#\n]*(PARTERRE_SHOP_(?:ENDPOINTS|CA)|--endpoints|--ca)[= ]`)

// checkShopUsesNode returns an error if this host has a shop whose address for the node the setup cannot change.
func (s *setupRun) checkShopUsesNode() error {
	if !server.Exists(server.ShopSettings) {
		return nil
	}

	shop, err := server.ReadSettings(server.ShopSettings)
	if want := "http://" + s.settings["http"]; err == nil && shop["endpoints"] != want {
		return fmt.Errorf("%s has its own value for endpoints: if the shop uses this server's node, write `endpoints: %s`",
			server.ShopSettings, want)
	}

	const ownUnit = "/etc/systemd/system/" + server.ShopUnit
	return errors.Join(err, checkNoOverrides(overridingShopLine, server.ShopUnit, server.ShopEnvironment, ownUnit))
}

// grow backs a single server up, and moves its node from loopback to the host's address.
func (s *setupRun) grow(ctx context.Context) error {
	// A repeated run makes no second backup: the node may be stopped, or half moved.
	if s.pendingTask != taskGrow {
		// An access of the fence may still hang on the share. moveNode would then freeze, after it has stopped the node.
		if s.unfenced != nil && s.archiveAddress().directory() != "" {
			return errors.New("the server runs as before: it can grow to a cluster only once its backup directory works")
		}

		if err := server.Systemctl(ctx, "start", "parterre-shop-backup.service", "parterre-backup.service"); err != nil {
			return fmt.Errorf("the backup has failed, and the server runs as before: %w", err)
		}
		fmt.Fprintf(s.out, "A new backup is in %s. Sales pause while the services restart.\n", server.Backups)
		if err := s.beginTask(taskGrow); err != nil {
			return err
		}
	}

	if err := s.createAuthority(); err != nil {
		return err
	}
	if err := s.moveNode(ctx); err != nil {
		return err
	}

	if err := s.startNode(ctx); err != nil {
		return err
	}
	if err := server.Await(ctx, s.checkMoved); err != nil {
		return err
	}
	if err := s.finishMembership(ctx); err != nil { // it also calls updateShop
		return err
	}

	if server.Exists(server.ShopSettings) {
		fmt.Fprintln(s.out, "Then run `sudo parterre setup` here again: it gives the shop all three addresses.")
	}
	fmt.Fprintln(s.out, "Other clients of the node, such as a relay, need its new address now.")
	return nil
}

// moveNode stops the node, and gives it the host's address. It writes the settings last. So if they are written, an
// earlier run has done the whole move.
func (s *setupRun) moveNode(ctx context.Context) error {
	if s.isFromSetup() {
		return nil
	}

	own := s.ownSettings(s.settings["node"])
	if server.Exists(server.ShopSettings) { // the shop forwards its customers' addresses, so it is a proxy
		proxies := s.settings["trusted-proxies"] + "," + s.address.String()
		own["trusted-proxies"] = strings.TrimPrefix(proxies, ",") // the list may have been empty
	}

	// The node's data has its peer address, too. The node's own user rewrites it, so that the files keep their owner.
	if err := server.Systemctl(ctx, "stop", server.NodeUnit); err != nil {
		return err
	}
	moved := []raftlog.Member{{Node: own["node"], Peer: own["peer"]}}
	if err := s.user.Do(func() error { return cluster.Readdress(s.settings.Data(), moved) }); err != nil {
		return err
	}
	return s.changeSettings(own)
}

// checkMoved returns an error until the list of members has the node's new address. The tokens with which other hosts
// join need that address.
func (s *setupRun) checkMoved(ctx context.Context) error {
	members, err := s.readMembership(ctx)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(members.voters, func(m client.Member) bool { return m.Peer == s.settings["peer"] }) {
		return errors.New("the node has not stored its new address: `journalctl -u parterre` says more")
	}
	return nil
}

// updateShop gives this host's shop the addresses of all voters, and restarts it. It leaves a shop alone that reaches
// the cluster in another way, as through a load balancer.
func (s *setupRun) updateShop(ctx context.Context, members membership) error {
	if !server.Exists(server.ShopSettings) {
		return nil
	}
	shop, err := server.ReadSettings(server.ShopSettings)
	if err != nil {
		return err
	}

	endpoints := s.endpointsOf(members)
	changes := server.Settings{"endpoints": strings.Join(endpoints, ",")}
	// A shop whose host has joined a restored cluster may know no other member than this host's learner.
	direct := append([]string{s.apiURL(apiAddress(s.settings))}, endpoints...)
	isMember := func(endpoint string) bool { return slices.Contains(direct, endpoint) }

	switch {
	case s.pendingTask == taskGrow: // so far, the shop has reached its node on loopback, without TLS
		changes["ca"] = server.TrustedAuthority
	case !slices.ContainsFunc(cli.List(shop["endpoints"]), isMember): // the shop names no member directly
		return nil
	case s.pendingTask == "" && shop["endpoints"] == changes["endpoints"]: // nothing changes, and no restart is owed
		return nil
	}

	// The task comes first. Without it, a run after a crash would find the settings right, and skip the restart.
	if err := s.beginTask(cmp.Or(s.pendingTask, taskRestartShop)); err != nil {
		return err
	}
	if err := server.Set(server.ShopSettings, changes); err != nil {
		return err
	}
	if err := server.Systemctl(ctx, "try-restart", server.ShopUnit); err != nil {
		return err
	}

	fmt.Fprintf(s.out, "The shop uses %s.\n", strings.Join(endpoints, ", "))
	return nil
}

// endpointsOf returns the URLs of the voters. A voter that has not reported its address gets this node's port.
func (s *setupRun) endpointsOf(members membership) (endpoints []string) {
	_, port, _ := net.SplitHostPort(s.settings["http"])
	for _, m := range members.voters {
		endpoints = append(endpoints, s.apiURL(reachableAddress(cmp.Or(m.HTTP, ":"+port), m.Peer)))
	}
	return endpoints
}
